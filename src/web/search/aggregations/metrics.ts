import { type Field, findField } from '../document/field.ts';
import { type Leaf, scalarOf } from '../document/values.ts';
import type { Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Aggregation, aggregation } from './aggregation.ts';
import type { Entries } from './entries.ts';

interface Stats {
  count: number;
  sum: number;
  min: number;
  max: number;
}

/** The field that an aggregation is about, and what counts for documents without it. */
export interface ValueSource {
  readonly field: Field;
  readonly missing: Leaf | undefined;
}

export function valueSource(options: Options, name: string): ValueSource {
  const asked = options.string('field');
  if (asked === undefined) throw new SearchError(`[${name}] needs a [field]`);
  const missing = options.any('missing') as Leaf | undefined;
  options.accept('value_type', 'format');
  return { field: findField(asked), missing };
}

export function leavesOf({ field, missing }: ValueSource, document: Parameters<Field['leaves']>[0]): readonly Leaf[] {
  const leaves = field.leaves(document);
  return leaves.length > 0 || missing === undefined ? leaves : [missing];
}

/** Only numbers count; text never does, not even if it is written like a number. */
function numericMetric(
  finish: (stats: Stats) => Readonly<Record<string, unknown>>,
): (source: ValueSource) => Aggregation {
  return (source) =>
    aggregation<Stats>({
      start: () => ({ count: 0, sum: 0, min: Number.POSITIVE_INFINITY, max: Number.NEGATIVE_INFINITY }),
      add(stats, document) {
        for (const leaf of leavesOf(source, document)) {
          const value = typeof leaf === 'number' ? leaf : typeof leaf === 'string' ? undefined : scalarOf(leaf);
          if (typeof value !== 'number') continue;
          stats.count++;
          stats.sum += value;
          if (value < stats.min) stats.min = value;
          if (value > stats.max) stats.max = value;
        }
      },
      merge(into, { count, sum, min, max }) {
        into.count += count;
        into.sum += sum;
        into.min = Math.min(into.min, min);
        into.max = Math.max(into.max, max);
      },
      finish,
      isPlace: source.field.place !== undefined,
    });
}

const orNull = (value: number, { count }: Stats): number | null => (count === 0 ? null : value);

export const numericMetrics: Readonly<Record<string, (source: ValueSource) => Aggregation>> = {
  avg: numericMetric((stats) => ({ value: orNull(stats.sum / stats.count, stats) })),
  min: numericMetric((stats) => ({ value: orNull(stats.min, stats) })),
  max: numericMetric((stats) => ({ value: orNull(stats.max, stats) })),
  sum: numericMetric(({ sum }) => ({ value: sum })),
  stats: numericMetric((stats) => ({
    count: stats.count,
    min: orNull(stats.min, stats),
    max: orNull(stats.max, stats),
    avg: orNull(stats.sum / stats.count, stats),
    sum: stats.sum,
  })),
};

export function valueCount(source: ValueSource): Aggregation {
  return aggregation<{ count: number }>({
    start: () => ({ count: 0 }),
    add(state, document) {
      state.count += leavesOf(source, document).length;
    },
    merge(into, { count }) {
      into.count += count;
    },
    finish: ({ count }) => ({ value: count }),
    isPlace: source.field.place !== undefined,
  });
}

/** Different values that are counted exactly. Beyond that a sample of them is kept: the error is about 1 %. */
const SAMPLE_MAX = 10_000;

interface Sample {
  /** Hashes that can be divided by 2^level. */
  hashes: Set<number>;
  level: number;
}

/** Counts different values (adaptive sampling: of all hashes, a known share is kept). */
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
  return aggregation<Sample>({
    start: () => ({ hashes: new Set(), level: 0 }),
    add(state, document) {
      for (const leaf of leavesOf(source, document)) {
        const value = scalarOf(leaf);
        if (value !== undefined) add(state, hashOf(`${typeof value}${value}`));
      }
    },
    merge(into, from) {
      if (from.level > into.level) {
        into.level = from.level;
        into.hashes = new Set([...into.hashes].filter((each) => each % 2 ** into.level === 0));
      }
      for (const hash of from.hashes) add(into, hash);
    },
    finish: ({ hashes, level }) => ({ value: hashes.size * 2 ** level }),
    isPlace: source.field.place !== undefined,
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
