// A spread in a call puts each item on the stack, and throws a RangeError from about 120,000 items on. These functions
// are for lists whose length depends on data.

/** Like `Math.max(least, ...values)`. */
export function maxOf(values: Iterable<number>, least = Number.NEGATIVE_INFINITY): number {
  let max = least;
  for (const value of values) max = Math.max(max, value);
  return max;
}

/** Like `Math.min(most, ...values)`. */
export function minOf(values: Iterable<number>, most = Number.POSITIVE_INFINITY): number {
  let min = most;
  for (const value of values) min = Math.min(min, value);
  return min;
}

/** Like `list.push(...items)`. */
export function pushAll<Item>(list: Item[], items: Iterable<Item>): void {
  for (const item of items) list.push(item);
}
