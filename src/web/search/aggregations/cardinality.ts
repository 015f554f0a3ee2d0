import { type Leaf, scalarOf } from '../../values/index.ts';
import { groupRows } from '../table/groups.ts';
import { type Aggregation, aggregation } from './aggregation.ts';
import type { Entries } from './entries.ts';
import type { ValueSource } from './source.ts';

/** Maximum number of distinct values counted exactly. Beyond that, a sample gives an error of about 1 %. */
const SAMPLE_MAX = 10_000;

interface Sample {
  /** The sampled hashes: those divisible by 2^level. */
  hashes: Set<number>;
  level: number;
}

/** Counts distinct values by adaptive sampling, which keeps a known share of all hashes. */
export function cardinality(source: ValueSource, entries: Entries): Aggregation {
  const add = (state: Sample, hash: number): void => {
    if (hash % 2 ** state.level !== 0 || state.hashes.has(hash)) return;
    entries.take();
    state.hashes.add(hash);
    while (state.hashes.size > SAMPLE_MAX) {
      state.level++;
      state.hashes = new Set([...state.hashes].filter((each) => each % 2 ** state.level === 0));
    }
  };
  const addLeaf = (state: Sample, leaf: Leaf): void => {
    const value = source.dateOf(leaf) ?? scalarOf(leaf);
    if (value !== undefined) add(state, hashOf(`${typeof value}${value}`));
  };
  return aggregation<Sample>({
    start: () => ({ hashes: new Set(), level: 0 }),
    add(state, document) {
      for (const leaf of source.leaves(document)) addLeaf(state, leaf);
    },
    addRows(state, table, rows) {
      const vectors = source.vectors(table);
      // Without a key, no groups are built, but each value of a dictionary is still visited only once.
      if (vectors !== undefined) groupRows(vectors, rows, { ofLeaf: (leaf) => void addLeaf(state, leaf) });
      return vectors !== undefined;
    },
    merge(into, from) {
      if (from.level > into.level) {
        into.level = from.level;
        into.hashes = new Set([...into.hashes].filter((each) => each % 2 ** into.level === 0));
      }
      for (const hash of from.hashes) add(into, hash);
    },
    finish: ({ hashes, level }) => ({ value: hashes.size * 2 ** level }),
  });
}

/** 52 bits from two 32-bit hashes (FNV-1a and a multiplicative one, mixed at the end). */
function hashOf(text: string): number {
  let a = 0x811c9dc5;
  let b = 0x9e3779b1;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    a = Math.imul(a ^ code, 0x01000193);
    b = Math.imul(b + code, 0x85ebca6b) ^ (b >>> 15);
  }
  return (mixed(a) >>> 12) * 2 ** 32 + (mixed(b ^ a) >>> 0);
}

function mixed(hash: number): number {
  const first = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
  const second = Math.imul(first ^ (first >>> 15), 0x846ca68b);
  return second ^ (second >>> 16);
}
