/**
 * Like `source.copy(target, at, from)`, for a target in a SharedArrayBuffer. V8 copies to such memory with atomic
 * operations, byte by byte if the positions are not aligned, which takes ten times as long as the `memcpy` of `fill`.
 */
export function copyToShared(source: Buffer, target: Uint8Array, at: number, from = 0): number {
  const count = Math.min(source.length - from, target.length - at);
  if (count > 0) Buffer.from(target.buffer, target.byteOffset + at, count).fill(source.subarray(from, from + count));
  return count;
}
