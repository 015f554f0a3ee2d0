import type { Leaf } from '../document/values.ts';
import type { Rows } from './rows.ts';
import type { Vector } from './vector.ts';

const [UNKNOWN, NO_GROUP] = [0, -1];

/** Gives the key of a value; undefined if it belongs to no group. */
export interface Grouping<Key> {
  readonly ofLeaf: (leaf: Leaf) => Key | undefined;
  /** The same for the milliseconds of a date. Without it, dates are passed to `ofLeaf`. */
  readonly ofTime?: (ms: number) => Key;
}

/** Splits rows by the keys of their values, in the order of first appearance. A row is in each of its groups once. */
export function groupRows<Key>(vectors: readonly Vector[], rows: Rows, grouping: Grouping<Key>): Map<Key, Rows> {
  /** Groups are numbered from 1. */
  const numbers = new Map<Key, number>();
  const [counts, lastRows] = [[0], [-1]];
  const numberOf = (key: Key | undefined): number => {
    if (key === undefined) return NO_GROUP;
    const known = numbers.get(key);
    if (known !== undefined) return known;
    numbers.set(key, counts.length);
    lastRows.push(-1);
    return counts.push(0) - 1;
  };
  const own = vectors.map((vector) => (grouping.ofTime === undefined ? vector : (vector.times ?? vector)));
  const groupers = own.map((vector, at) => grouperOf(vector, vector !== vectors[at], grouping, numberOf));
  const allStarts = own.map(({ column }) => column.starts);
  const size = valuesIn(allStarts, rows);
  const [pairRows, pairGroups] = [new Int32Array(size), new Int32Array(size)];
  let pairs = 0;
  for (let index = 0; index < rows.length; index++) {
    const row = rows[index]!;
    for (let each = 0; each < groupers.length; each++) {
      const starts = allStarts[each]!;
      for (let at = starts[row]!, end = starts[row + 1]!; at < end; at++) {
        const group = groupers[each]!(at);
        if (group === NO_GROUP || lastRows[group] === row) continue;
        lastRows[group] = row;
        counts[group]!++;
        pairRows[pairs] = row;
        pairGroups[pairs++] = group;
      }
    }
  }
  const ends = new Int32Array(counts.length);
  for (let group = 1; group < counts.length; group++) ends[group] = ends[group - 1]! + counts[group - 1]!;
  const sorted = new Int32Array(pairs);
  for (let at = 0; at < pairs; at++) sorted[ends[pairGroups[at]!]!++] = pairRows[at]!;
  return new Map(
    [...numbers].map(([key, group]) => [key, sorted.subarray(ends[group]! - counts[group]!, ends[group])]),
  );
}

function valuesIn(allStarts: readonly Int32Array[], rows: Rows): number {
  let count = 0;
  for (const starts of allStarts)
    for (let index = 0; index < rows.length; index++) count += starts[rows[index]! + 1]! - starts[rows[index]!]!;
  return count;
}

/** Returns a function from the position of a value to its group. It finds the key of equal values only once. */
function grouperOf<Key>(
  vector: Vector,
  isTime: boolean,
  { ofLeaf, ofTime }: Grouping<Key>,
  numberOf: (key: Key | undefined) => number,
): (at: number) => number {
  const { codes, values } = vector.column;
  const numbers = vector.hasNumbers && (isTime || codes === undefined) ? vector.numbers : undefined;
  const keyAt = (at: number): Key | undefined =>
    numbers === undefined ? ofLeaf(vector.leaf(at)) : isTime ? ofTime!(numbers[at]!) : ofLeaf(numbers[at]!);
  if (codes === undefined) {
    let [lastKey, lastGroup]: [Key | undefined, number] = [undefined, NO_GROUP];
    return (at) => {
      const key = keyAt(at);
      if (key !== lastKey) [lastKey, lastGroup] = [key, numberOf(key)];
      return lastGroup;
    };
  }
  const byCode = new Int32Array(values.length);
  return (at) => {
    const code = codes[at]!;
    if (byCode[code] === UNKNOWN) byCode[code] = numberOf(keyAt(at));
    return byCode[code]!;
  };
}
