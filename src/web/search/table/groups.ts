import { ZONE } from '../../store/index.ts';
import type { Leaf } from '../../values/index.ts';
import { extremesOf, type Numbers } from './numbers.ts';
import { firstFrom, NO_ROWS, type Rows, scratch, sortedByGroup, union } from './rows.ts';
import type { Vector } from './vector.ts';

/** The group of values without a key. The others are numbered from 1. */
const NO_GROUP = 0;
const UNKNOWN = -1;
/** Times mostly ascend, so this many neighbors are often in one group. */
const BLOCK = 128;
/** Numbers without an order are put into this many cells of equal width, most of which lie within one group. */
const CELLS = 1_024;

/** Gives the key of a value; undefined if it belongs to no group. */
export interface Grouping<Key> {
  readonly ofLeaf: (leaf: Leaf) => Key | undefined;
  /**
   * The same for the milliseconds of a date. Without it, dates are passed to `ofLeaf`. With it, all numbers between two
   * of a group are in that group, unless `isSteady` denies it.
   */
  readonly ofTime?: (ms: number) => Key;
  readonly isSteady?: ((min: number, max: number) => boolean) | undefined;
}

/** The key of all numbers from `min` to `max`; undefined if they may have several. */
type KeyOfAll<Key> = (min: number, max: number) => Key | undefined;

function commonKey<Key>(keyOf: (value: number) => Key | undefined, { isSteady }: Grouping<Key>): KeyOfAll<Key> {
  return (min, max) => {
    const key = keyOf(min);
    return key === keyOf(max) && isSteady?.(min, max) !== false ? key : undefined;
  };
}

export type Group<Key> = readonly [key: Key, rows: Rows];

/** Splits rows by the keys of their values. A row comes once with each of its keys; a key may come several times. */
export function groupRows<Key>(vectors: readonly Vector[], rows: Rows, grouping: Grouping<Key>): Group<Key>[] {
  const [vector] = vectors;
  const own = vectors.length === 1 && grouping.ofTime !== undefined ? (vector!.times ?? vector) : undefined;
  if (own?.bounds === undefined || own.inEachRow() === undefined) return [...byValues(vectors, rows, grouping)];
  const { runs, mixed } = byBounds(own, rows, commonKey(own === vector ? grouping.ofLeaf : grouping.ofTime!, grouping));
  return mixed.length === 0 ? runs : [...runs, ...byValues(vectors, mixed, grouping)];
}

/** Finds the runs of rows for which the bounds of the part or of their zones decide, without a look at their values. */
function byBounds<Key>(
  vector: Vector,
  rows: Rows,
  keyOfAll: KeyOfAll<Key>,
): { readonly runs: Group<Key>[]; readonly mixed: Rows } {
  const only = keyOfAll(...vector.bounds!);
  if (only !== undefined) return { runs: [[only, rows]], mixed: NO_ROWS };
  const { mins, maxes } = vector.zones;
  const runs: Group<Key>[] = [];
  const mixed = scratch(rows.length);
  let count = 0;
  let start = 0;
  let key: Key | undefined;
  const endRun = (end: number): void => {
    if (start === end) return;
    if (key !== undefined) runs.push([key, rows.subarray(start, end)]);
    else {
      mixed.set(rows.subarray(start, end), count);
      count += end - start;
    }
    start = end;
  };
  // Few rows skip most zones, and many need no search for the first row of each.
  const areFew = rows.length < mins.length;
  for (let zone = Math.floor(rows[0]! / ZONE); zone * ZONE <= rows[rows.length - 1]!; zone++) {
    if (areFew) zone = Math.floor(rows[firstFrom(rows, zone * ZONE)]! / ZONE);
    const next = keyOfAll(mins[zone]!, maxes[zone]!);
    if (next !== key) endRun(firstFrom(rows, zone * ZONE));
    key = next;
  }
  endRun(rows.length);
  return { runs, mixed: mixed.slice(0, count) };
}

function byValues<Key>(vectors: readonly Vector[], rows: Rows, grouping: Grouping<Key>): Map<Key, Rows> {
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
    const codes = times === undefined ? own.codes : undefined;
    const ofNumber = times === undefined ? grouping.ofLeaf : grouping.ofTime!;
    const groupAt = (at: number): number =>
      numberOf(own.hasNumbers ? ofNumber(own.leaf(at) as number) : grouping.ofLeaf(own.leaf(at)));
    let groups: Int32Array;
    if (codes !== undefined) groups = groupsByCode(positions, codes, own.distinctCount, groupAt);
    else if (own.hasNumbers) {
      const [values, keyOfAll] = [own.numbersAt(positions), grouping.ofTime && commonKey(ofNumber, grouping)];
      const groupOf = (value: number): number => numberOf(ofNumber(value));
      const groupOfAll: GroupOfAll | undefined = keyOfAll && ((min, max) => numberOf(keyOfAll(min, max)));
      groups =
        groupOfAll !== undefined && own.bounds !== undefined && positions.length > 4 * CELLS
          ? groupsByCell(positions, values, groupOf, groupOfAll)
          : groupsByBlock(positions, values, groupOf, groupOfAll);
    } else groups = positions.map(groupAt);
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

/** As `KeyOfAll`, with {@link NO_GROUP} for undefined. */
type GroupOfAll = (min: number, max: number) => number;

function groupsByBlock(
  positions: Int32Array,
  numbers: Numbers,
  groupOf: (value: number) => number,
  groupOfAll: GroupOfAll | undefined,
): Int32Array {
  const groups = new Int32Array(positions.length);
  for (let from = 0; from < positions.length; from += BLOCK) {
    const to = Math.min(positions.length, from + BLOCK);
    const group = groupOfAll?.(...extremesOf(numbers, positions, from, to)) ?? NO_GROUP;
    if (group !== NO_GROUP) groups.fill(group, from, to);
    else for (let index = from; index < to; index++) groups[index] = groupOf(numbers[positions[index]!]!);
  }
  return groups;
}

/** For finite numbers. */
function groupsByCell(
  positions: Int32Array,
  numbers: Numbers,
  groupOf: (value: number) => number,
  groupOfAll: GroupOfAll,
): Int32Array {
  const [mins, maxes] = [new Float64Array(CELLS).fill(Infinity), new Float64Array(CELLS).fill(-Infinity)];
  const groups = cellsOf(positions, numbers, mins, maxes);
  const byCell = Int32Array.from(mins, (min, cell) => (min === Infinity ? NO_GROUP : groupOfAll(min, maxes[cell]!)));
  for (const index of replaceCells(groups, byCell)) groups[index] = groupOf(numbers[positions[index]!]!);
  return groups;
}

/** Also finds the bounds of each cell. They decide, so rounding cannot put a number into a wrong group. */
function cellsOf(positions: Int32Array, numbers: Numbers, mins: Float64Array, maxes: Float64Array): Int32Array {
  const [min, max] = extremesOf(numbers, positions, 0, positions.length);
  const scale = (CELLS - 1) / (max - min);
  const cells = new Int32Array(positions.length);
  for (let index = 0; index < positions.length; index++) {
    const value = numbers[positions[index]!]!;
    const cell = ((value - min) * scale) & (CELLS - 1);
    cells[index] = cell;
    if (value < mins[cell]!) mins[cell] = value;
    if (value > maxes[cell]!) maxes[cell] = value;
  }
  return cells;
}

/** Returns the indexes whose cell has several groups. */
function replaceCells(cells: Int32Array, byCell: Int32Array): Int32Array {
  const mixed = scratch(cells.length);
  let count = 0;
  for (let index = 0; index < cells.length; index++) {
    const group = byCell[cells[index]!]!;
    cells[index] = group;
    mixed[count] = index;
    count += Number(group === NO_GROUP);
  }
  return mixed.slice(0, count);
}

function dropRepeats(owners: Int32Array, groups: Int32Array, groupCount: number): void {
  const lastRows = new Int32Array(groupCount + 1).fill(-1);
  for (let index = 0; index < groups.length; index++) {
    const group = groups[index]!;
    if (lastRows[group] === owners[index]) groups[index] = NO_GROUP;
    lastRows[group] = owners[index]!;
  }
}
