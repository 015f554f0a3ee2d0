/** Numbers of rows of a table, in ascending order. They are never changed. */
export type Rows = Int32Array;

export const NO_ROWS: Rows = new Int32Array(0);

/** A binary search for one row costs as much as marking this many. */
const SEARCH_COST = 64;

let spare = new Int32Array(0);

/** Room for a result of unknown size, until the next call. A copy of the used part costs less than a large new array. */
export function scratch(length: number): Int32Array {
  if (spare.length <= length) spare = new Int32Array(2 * length + 1);
  return spare;
}

export function union(a: Rows, b: Rows): Rows {
  if (a.length === 0 || b.length === 0) return a.length === 0 ? b : a;
  const both = scratch(a.length + b.length);
  let left = 0;
  let right = 0;
  let count = 0;
  while (left < a.length && right < b.length) {
    const row = Math.min(a[left]!, b[right]!);
    both[count++] = row;
    left += Number(a[left] === row);
    right += Number(b[right] === row);
  }
  const rest = left < a.length ? a.subarray(left) : b.subarray(right);
  both.set(rest, count);
  return both.slice(0, count + rest.length);
}

/** Joins halves, so that each row is copied only a few times however many lists there are. */
export function unionOf(all: readonly Rows[]): Rows {
  if (all.length <= 1) return all[0] ?? NO_ROWS;
  return union(unionOf(all.slice(0, all.length >> 1)), unionOf(all.slice(all.length >> 1)));
}

export function intersection(a: Rows, b: Rows): Rows {
  if (a.length === 0 || b.length === 0) return NO_ROWS;
  if (isRun(a)) return b.subarray(firstFrom(b, a[0]!), firstFrom(b, a[0]! + a.length));
  if (isRun(b)) return intersection(b, a);
  return a.length < b.length ? sieve(a, b, true) : sieve(b, a, true);
}

/** Whether no row is missing between the first and the last. */
export function isRun(rows: Rows): boolean {
  return rows.length > 0 && rows[rows.length - 1]! - rows[0]! + 1 === rows.length;
}

export function without(a: Rows, b: Rows): Rows {
  return b.length === 0 ? a : sieve(a, b, false);
}

/** By row, and all 0 between two calls of `sieve`. */
let marks = new Uint8Array(0);

function sieve(a: Rows, b: Rows, keepsCommon: boolean): Rows {
  if (a.length === 0) return a;
  const others = b.subarray(firstFrom(b, a[0]!), firstFrom(b, a.at(-1)! + 1));
  if (others.length > SEARCH_COST * a.length)
    return a.filter((row) => (others[firstFrom(others, row)] === row) === keepsCommon);
  if (marks.length <= a.at(-1)!) marks = new Uint8Array(2 * a.at(-1)! + 1);
  mark(marks, others);
  const kept = withoutMark(a, marks, Number(!keepsCommon));
  marks.fill(0, a[0], a.at(-1)! + 1);
  return kept;
}

function mark(marks: Uint8Array, rows: Rows): void {
  for (let at = 0; at < rows.length; at++) marks[rows[at]!] = 1;
}

/** It has no branch, which the processor could not predict. */
function withoutMark(rows: Rows, marks: Uint8Array, unwanted: number): Rows {
  const kept = scratch(rows.length);
  let count = 0;
  for (let at = 0; at < rows.length; at++) {
    const row = rows[at]!;
    kept[count] = row;
    count += marks[row]! ^ unwanted;
  }
  return kept.slice(0, count);
}

/** The position of the first number that is at least `min`, in ascending numbers. */
export function firstFrom(numbers: ArrayLike<number>, min: number): number {
  let low = 0;
  let high = numbers.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (numbers[middle]! < min) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** A counting sort. The rows of a group stay in their order, and end at its number in `ends`. */
export function sortedByGroup(
  rows: Int32Array,
  groups: Int32Array | Uint16Array | Uint8Array,
  groupCount: number,
): { readonly sorted: Int32Array; readonly ends: Int32Array } {
  const ends = new Int32Array(groupCount + 1);
  for (let index = 0; index < groups.length; index++) ends[groups[index]! + 1]!++;
  for (let group = 1; group < ends.length; group++) ends[group]! += ends[group - 1]!;
  const sorted = new Int32Array(groups.length);
  for (let index = 0; index < groups.length; index++) sorted[ends[groups[index]!]!++] = rows[index]!;
  return { sorted, ends };
}

/** How often each code occurs at the positions. */
export function countCodes(positions: Int32Array, codes: Uint8Array | Uint16Array, size: number): Int32Array {
  const counts = new Int32Array(size);
  for (let at = 0; at < positions.length; at++) counts[codes[positions[at]!]!]!++;
  return counts;
}

/** The first position with each code. */
export function firstOfEachCode(positions: Int32Array, codes: Uint8Array | Uint16Array, size: number): Int32Array {
  const [isSeen, firsts] = [new Uint8Array(size), scratch(size)];
  let count = 0;
  for (let at = 0; at < positions.length; at++) {
    const position = positions[at]!;
    const code = codes[position]!;
    firsts[count] = position;
    count += 1 - isSeen[code]!;
    isSeen[code] = 1;
  }
  return firsts.slice(0, count);
}

/** Whether looking up each of the rows costs less than a pass over a table. */
export function areFew({ length }: { readonly length: number }, rowCount: number): boolean {
  return 32 * length <= rowCount;
}
