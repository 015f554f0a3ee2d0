/** Readers cross shorter gaps as fast with their ordinary steps. */
export const LONG_GAP_OFFSETS = 10_000;

/**
 * For reading backwards: returns an offset from which there are no records up to `to`, and which is close behind the
 * last record before `to`, or to `from`. A recovery leaves a gap of a billion offsets: small steps would take long to
 * cross it, and a large one would read the whole log before it. `read` yields the records of a range.
 */
export async function gapStart(
  from: number,
  to: number,
  read: (from: number, to: number) => AsyncIterable<readonly unknown[]>,
): Promise<number> {
  let [low, high] = [from, to];
  while (high - low > LONG_GAP_OFFSETS) {
    const middle = low + Math.floor((high - low) / 2);
    if (await hasAny(read(middle, high))) low = middle;
    else high = middle;
  }
  return high;
}

async function hasAny(lists: AsyncIterable<readonly unknown[]>): Promise<boolean> {
  for await (const { length } of lists) if (length > 0) return true;
  return false;
}
