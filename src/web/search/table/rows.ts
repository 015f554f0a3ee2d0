/** Numbers of rows of a table, in ascending order. They are never changed. */
export type Rows = Int32Array;

export const NO_ROWS: Rows = new Int32Array(0);

export function union(a: Rows, b: Rows): Rows {
  if (a.length === 0 || b.length === 0) return a.length === 0 ? b : a;
  const both = new Int32Array(a.length + b.length);
  let [left, right, count] = [0, 0, 0];
  while (left < a.length || right < b.length) {
    const row = right === b.length || (left < a.length && a[left]! <= b[right]!) ? a[left++]! : b[right++]!;
    if (count === 0 || both[count - 1] !== row) both[count++] = row;
  }
  return both.subarray(0, count);
}

export function intersection(a: Rows, b: Rows): Rows {
  const [first = 0, last = -1] = [a[0], a.at(-1)];
  if (last - first + 1 === a.length) return b.subarray(firstFrom(b, first), firstFrom(b, last + 1));
  return sieve(a, b, true);
}

export function without(a: Rows, b: Rows): Rows {
  return b.length === 0 ? a : sieve(a, b, false);
}

function sieve(a: Rows, b: Rows, keepsCommon: boolean): Rows {
  const kept = new Int32Array(a.length);
  let [other, count] = [0, 0];
  for (let at = 0; at < a.length; at++) {
    while (other < b.length && b[other]! < a[at]!) other++;
    if ((other < b.length && b[other] === a[at]) === keepsCommon) kept[count++] = a[at]!;
  }
  return kept.subarray(0, count);
}

/** The position of the first number that is at least `min`, in ascending numbers. */
export function firstFrom(numbers: ArrayLike<number>, min: number): number {
  let [low, high] = [0, numbers.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (numbers[middle]! < min) low = middle + 1;
    else high = middle;
  }
  return low;
}
