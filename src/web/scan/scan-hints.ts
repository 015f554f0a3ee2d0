import type { WebServices } from '../api/index.ts';

/** A scan is slow from this time on, unless it has read so little that the time was spent on something else. */
const SLOW_MS = 1_000;
const FEW_RECORDS = 10_000;
/** A scan of this many records is worth a hint on any machine. */
const MANY_RECORDS = 200_000;
const NAMED_MAX = 3;

/**
 * Says how to speed up a slow scan, for the topics that are not searchable. `scanned`: the number of records that the
 * user has read, by topic. A quick scan costs no request.
 */
export async function scanHints(
  { host }: WebServices,
  scanned: ReadonlyMap<string, number>,
  elapsedMs: number,
): Promise<string[]> {
  const least = elapsedMs < SLOW_MS ? MANY_RECORDS : FEW_RECORDS;
  const slow = [...scanned].filter(([, records]) => records >= least).sort(([, a], [, b]) => b - a);
  if (slow.length === 0) return [];
  // A hint must not fail a query that has its result.
  const topics = await host.ownNode
    .ask(
      'unsearchableTopics',
      slow.map(([topic]) => topic),
    )
    .catch(() => []);
  return topics
    .slice(0, NAMED_MAX)
    .map(
      (topic) =>
        `${topic} had to be scanned. Queries are faster if it is searchable: chronik topic alter ${topic} --config searchable=true`,
    );
}
