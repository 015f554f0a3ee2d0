import type { Leaf } from '../../values/index.ts';
import { type Rows, union } from './rows.ts';
import type { Vector } from './vector.ts';

/** The group of values without a key. The others are numbered from 1. */
const NO_GROUP = 0;
const UNKNOWN = -1;

/** Gives the key of a value; undefined if it belongs to no group. */
export interface Grouping<Key> {
  readonly ofLeaf: (leaf: Leaf) => Key | undefined;
  /** The same for the milliseconds of a date. Without it, dates are passed to `ofLeaf`. */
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
    else if (own.hasNumbers) groups = groupsByNumber(positions, own.numbers, ofNumber, numberOf);
    else groups = positions.map(groupAt);
    if (owners !== rows) dropRepeats(owners, groups, numbers.size);
    const ends = startsOf(groups, numbers.size);
    const sorted = scatter(owners, groups, ends);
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
  numbers: Int32Array | Float64Array,
  keyOf: (value: number) => Key | undefined,
  numberOf: (key: Key | undefined) => number,
): Int32Array {
  const groups = new Int32Array(positions.length);
  let lastKey: Key | undefined;
  let lastGroup = NO_GROUP;
  for (let index = 0; index < positions.length; index++) {
    const key = keyOf(numbers[positions[index]!]!);
    if (key !== lastKey) lastGroup = numberOf(key);
    lastKey = key;
    groups[index] = lastGroup;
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

/** Where each group begins among the sorted rows. */
function startsOf(groups: Int32Array, groupCount: number): Int32Array {
  const starts = new Int32Array(groupCount + 2);
  for (let index = 0; index < groups.length; index++) starts[groups[index]! + 1]!++;
  for (let group = 1; group < starts.length; group++) starts[group]! += starts[group - 1]!;
  return starts;
}

/** Sorts rows by their groups, and moves each start to the end of its group. */
function scatter(owners: Int32Array, groups: Int32Array, starts: Int32Array): Int32Array {
  const sorted = new Int32Array(groups.length);
  for (let index = 0; index < groups.length; index++) sorted[starts[groups[index]!]!++] = owners[index]!;
  return sorted;
}
