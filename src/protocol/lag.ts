// The definition of a group's lag, for the console, the commands, SQL, MCP and the metrics.

/**
 * The lag in one partition, as `kafka-consumer-groups` computes it: the high watermark minus the committed offset.
 *
 * Null means unknown. Without a commit, only the consumer knows its position (`auto.offset.reset`), so the lag is known
 * only if the partition is empty. The lag is never negative: a recreated topic can end before the committed offset.
 */
export function lagOf(
  committed: number | null,
  endOffset: number | null,
  logStartOffset: number | null = null,
): number | null {
  if (endOffset === null) return null;
  if (committed === null) return logStartOffset === endOffset ? 0 : null;
  return Math.max(0, endOffset - committed);
}

/** The sum of the known lags. Null if some are unknown and no commit gives a known one: 0 would claim "caught up". */
export function totalLagOf(
  partitions: readonly { readonly committed: number | null; readonly lag: number | null }[],
): number | null {
  const isMeasured = partitions.some(({ committed, lag }) => committed !== null && lag !== null);
  if (!isMeasured && partitions.some(({ lag }) => lag === null)) return null;
  return partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0);
}
