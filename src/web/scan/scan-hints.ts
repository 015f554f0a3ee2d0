import { counted } from '../../base/index.ts';
import type { WebServices } from '../api/index.ts';

/** A scan is slow from this time on, unless it has read so little that the time was spent on something else. */
const SLOW_MS = 1_000;
const FEW_RECORDS = 10_000;
/** A scan of this many records is worth a hint on any machine. */
const MANY_RECORDS = 200_000;
const NAMED_MAX = 3;

/**
 * Says why a slow scan was needed. `scanned`: the number of records that the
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
  const names = slow.map(([topic]) => topic);
  // A hint must not fail a query that has its result.
  const unsearchable: readonly string[] = await host.ownNode.ask('unsearchableTopics', names).catch(() => []);
  const hints = unsearchable.map(
    (topic) =>
      `${topic} had to be scanned. Queries are faster if it is searchable: chronik topic alter ${topic} --config searchable=true`,
  );
  for (const [topic, records] of slow)
    if (!unsearchable.includes(topic) && !topic.startsWith('__'))
      hints.push(
        `${counted(records, 'record')} of ${topic} had to be scanned: the index does not have them yet or any more, or cannot answer this query`,
      );
  return hints.slice(0, NAMED_MAX);
}
