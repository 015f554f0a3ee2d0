/** The number of offsets in ranges that do not overlap. */
export function offsetCount(ranges: readonly { readonly from: number; readonly to: number }[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from, 0);
}
