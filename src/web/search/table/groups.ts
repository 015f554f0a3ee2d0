import type { Leaf } from '../../values/index.ts';
import { extremesOf, type Numbers } from './numbers.ts';
import { type Rows, sortedByGroup, union } from './rows.ts';
import type { Vector } from './vector.ts';

/** The group of values without a key. The others are numbered from 1. */
const NO_GROUP = 0;
const UNKNOWN = -1;
/** Times mostly ascend, so this many neighbors are often in one group. */
const BLOCK = 128;

/** Gives the key of a value; undefined if it belongs to no group. */
export interface Grouping<Key> {
  readonly ofLeaf: (leaf: Leaf) => Key | undefined;
  /**
   * The same for the milliseconds of a date. Without it, dates are passed to `ofLeaf`. With it, all numbers between two
   * of a group are in that group.
   */
  readonly ofTime?: (ms: number) => Key;
}

/** Splits rows by the keys of their values. A row is in each of its groups once. */
export function groupRows<Key>(vectors: readonly Vector[], rows: Rows, grouping: Grouping<Key>): Map<Key, Rows> {
  const all = new Map<Key, Rows>();
  for (const vector of vectors) {
    const numbers = new Map<Key, number>();
    const numberOf = (key: Key | undefined): number => {
      if (key === undefined) return NO_GROUP;
      return numbers.get(key) ?? numbers.set(key, numbers.size + 1).size;
    };
    const times = grouping.ofTime && vector.times;
    const own = times ?? vector;
    const { owners, positions } = own.valuesIn(rows);
    const { codes, values } = times === undefined ? own.column : { codes: undefined, values: [] };
    const ofNumber = times === undefined ? grouping.ofLeaf : grouping.ofTime!;
    const groupAt = (at: number): number =>
      numberOf(own.hasNumbers ? ofNumber(own.leaf(at) as number) : grouping.ofLeaf(own.leaf(at)));
    let groups: Int32Array;
    if (codes !== undefined) groups = groupsByCode(positions, codes, values.length, groupAt);
    else if (own.hasNumbers)
      groups = groupsByNumber(positions, own.numbers, ofNumber, numberOf, grouping.ofTime !== undefined);
    else groups = positions.map(groupAt);
    if (owners !== rows) dropRepeats(owners, groups, numbers.size);
    const { sorted, ends } = sortedByGroup(owners, groups, numbers.size + 1);
    for (const [key, group] of numbers) {
      const found = sorted.subarray(ends[group - 1], ends[group]);
      all.set(key, all.has(key) ? union(all.get(key)!, found) : found);
    }
  }
  return all;
}

// Each loop is a function of its own, which the compiler optimizes for just that loop.

/** Finds the key of equal values only once. */
function groupsByCode(
  positions: Int32Array,
  codes: Uint8Array | Uint16Array,
  codeCount: number,
  groupAt: (at: number) => number,
): Int32Array {
  const byCode = new Int32Array(codeCount).fill(UNKNOWN);
  const groups = new Int32Array(positions.length);
  for (let index = 0; index < positions.length; index++) {
    const code = codes[positions[index]!]!;
    if (byCode[code] === UNKNOWN) byCode[code] = groupAt(positions[index]!);
    groups[index] = byCode[code]!;
  }
  return groups;
}

function groupsByNumber<Key>(
  positions: Int32Array,
  numbers: Numbers,
  keyOf: (value: number) => Key | undefined,
  numberOf: (key: Key | undefined) => number,
  areIntervals: boolean,
): Int32Array {
  const groups = new Int32Array(positions.length);
  for (let from = 0; from < positions.length; from += BLOCK) {
    const to = Math.min(positions.length, from + BLOCK);
    const [min, max] = areIntervals ? extremesOf(numbers, positions, from, to) : [];
    const key = min === undefined ? undefined : keyOf(min);
    if (key !== undefined && key === keyOf(max!)) groups.fill(numberOf(key), from, to);
    else for (let index = from; index < to; index++) groups[index] = numberOf(keyOf(numbers[positions[index]!]!));
  }
  return groups;
}

function dropRepeats(owners: Int32Array, groups: Int32Array, groupCount: number): void {
  const lastRows = new Int32Array(groupCount + 1).fill(-1);
  for (let index = 0; index < groups.length; index++) {
    const group = groups[index]!;
    if (lastRows[group] === owners[index]) groups[index] = NO_GROUP;
    lastRows[group] = owners[index]!;
  }
}

export function countCodes(positions: Int32Array, codes: Uint8Array | Uint16Array, size: number): Int32Array {
  const counts = new Int32Array(size);
  for (let at = 0; at < positions.length; at++) counts[codes[positions[at]!]!]!++;
  return counts;
}
