/** The delay before a retry: `minMs` after the first failure, doubled for each further one, at most `maxMs`. */
export function backoffMs(failures: number, minMs: number, maxMs = Number.POSITIVE_INFINITY): number {
  return Math.min(maxMs, minMs * 2 ** Math.min(Math.max(0, failures - 1), 32));
}
