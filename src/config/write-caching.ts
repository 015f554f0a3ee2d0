import { LONG_MAX } from './schema/setting.ts';
import type { WriteCaching } from './types.ts';

/** Takes the place of Kafka's default of `flush.ms`, which is "never". */
const FLUSH_MS_DEFAULT = 100;
/** Elections, membership changes and DeleteRecords can wait for the write. */
const FLUSH_MS_MAX = 1_000;

/** The limits of a topic with `write.caching`; undefined if they let no record wait. */
export function writeCachingOf(number: (name: string) => number): WriteCaching | undefined {
  const wantedMs = number('flush.ms');
  const flushMs = wantedMs < 0 || wantedMs >= Number(LONG_MAX) ? FLUSH_MS_DEFAULT : Math.min(wantedMs, FLUSH_MS_MAX);
  const flushBytes = number('flush.bytes');
  const flushRecords = number('flush.messages');
  return flushMs === 0 || flushBytes === 0 || flushRecords === 1 ? undefined : { flushMs, flushBytes, flushRecords };
}
