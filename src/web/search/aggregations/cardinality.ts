import { type Leaf, scalarOf } from '../../values/index.ts';
import { firstOfEachCode, type Rows } from '../table/rows.ts';
import type { Vector } from '../table/vector.ts';
import { type Aggregation, aggregation } from './aggregation.ts';
import type { Entries } from './entries.ts';
import type { ValueSource } from './source.ts';

/** Maximum number of distinct values counted exactly. Beyond that, a sample gives an error of about 1 %. */
const SAMPLE_MAX = 10_000;

interface Sample {
  /** The sampled hashes: those divisible by 2^level. */
  readonly hashes: Set<number>;
  level: number;
}

/** Counts distinct values by adaptive sampling, which keeps a known share of all hashes. */
export function cardinality(source: ValueSource, entries: Entries): Aggregation {
  const add = (state: Sample, hash: number): void => {
    if (!isSampled(hash, state.level) || state.hashes.has(hash)) return;
    entries.take();
    state.hashes.add(hash);
    while (state.hashes.size > SAMPLE_MAX) {
      state.level++;
      thinOut(state);
    }
  };
  const hashOfLeaf = (leaf: Leaf): number => {
    const value = source.dateOf(leaf) ?? scalarOf(leaf);
    return value === undefined ? Number.NaN : hashOf(`${typeof value}${value}`);
  };
  const addLeaf = (state: Sample, leaf: Leaf): void => {
    const hash = hashOfLeaf(leaf);
    if (!Number.isNaN(hash)) add(state, hash);
  };
  const addVector = (state: Sample, vector: Vector, rows: Rows): void => {
    const hashes = vector.notes(source.field.isKeyword ? 'hashes of keywords' : 'hashes');
    const { positions: all } = vector.valuesIn(rows);
    const { codes } = vector.column;
    const positions = codes === undefined ? all : firstOfEachCode(all, codes, hashes.length);
    for (let index = 0; index < positions.length; index++) {
      const position = positions[index]!;
      const at = codes === undefined ? position : codes[position]!;
      if (hashes[at] === 0) hashes[at] = hashOfLeaf(vector.leaf(position));
      const hash = hashes[at]!;
      if (isSampled(hash, state.level) && !Number.isNaN(hash)) add(state, hash);
    }
  };
  return aggregation<Sample>({
    start: () => ({ hashes: new Set(), level: 0 }),
    add(state, document) {
      for (const leaf of source.leaves(document)) addLeaf(state, leaf);
    },
    addRows(state, table, rows) {
      const vectors = source.vectors(table);
      for (const vector of vectors ?? []) addVector(state, vector, rows);
      return vectors !== undefined;
    },
    merge(into, from) {
      if (from.level > into.level) {
        into.level = from.level;
        thinOut(into);
      }
      for (const hash of from.hashes) add(into, hash);
    },
    finish: ({ hashes, level }) => ({ value: hashes.size * 2 ** level }),
  });
}

function thinOut({ hashes, level }: Sample): void {
  for (const hash of hashes) if (!isSampled(hash, level)) hashes.delete(hash);
}

function isSampled(hash: number, level: number): boolean {
  return (hash & ((1 << level) - 1)) === 0;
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
