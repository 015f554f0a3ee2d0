import type { Limits } from '../../base/index.ts';
import type { MaintainedLog } from './maintained-log.ts';

// Which logs are flushed next.

/** Carried entries take at most this share of a WAL file. */
const CARRIED_SHARE = 1 / 4;
/** What an entry costs beside its data, in the WAL and in memory. */
const ENTRY_BYTES = 200;
/** A flush of less than this share of the largest one would cost a file sync, and free next to no memory. */
const FREED_SHARE_MIN = 1 / 64;
/** Maximum number of logs flushed before they are sorted by size again. */
const FREED_AT_ONCE = 256;
/** Share of the memory tail above which small logs are flushed despite `FREED_SHARE_MIN`. */
const SMALL_LOGS_SHARE = 1 / 4;
/**
 * Logs with cached entries that get a new segment at the same time. Each takes a dozen turns of the event loop, and is
 * written twice until then.
 */
const STARTING_AT_ONCE = 16;
/** Limits the search for them, which precedes each job. */
const STARTING_LOOKED_AT = 256;

export function awaitingSegment(logs: Iterable<MaintainedLog>): readonly MaintainedLog[] {
  const found: MaintainedLog[] = [];
  let count = 0;
  for (const log of logs) {
    const { open, settings } = log.segments;
    if (settings.writeCaching !== undefined && open?.isNameDurable !== true) found.push(log);
    if (found.length === STARTING_AT_ONCE || ++count === STARTING_LOOKED_AT) break;
  }
  return found;
}

/** The logs with the most unflushed bytes, largest first, and those among them that are worth a flush. */
export function largestLogs(
  logs: readonly MaintainedLog[],
  tailBytesMax: number,
): Record<'largest' | 'chosen', readonly MaintainedLog[]> {
  const sorted = logs.toSorted((left, right) => right.entryLog.unflushedBytes - left.entryLog.unflushedBytes);
  const bytesMin = (sorted[0]?.entryLog.unflushedBytes ?? 0) * FREED_SHARE_MIN;
  const isSmall = ({ entryLog }: MaintainedLog): boolean => entryLog.unflushedBytes < bytesMin;
  const smallBytes = sorted.reduce((sum, log) => sum + (isSmall(log) ? heldBytes(log) : 0), 0);
  const largest = sorted.slice(0, FREED_AT_ONCE);
  const chosen = smallBytes > tailBytesMax * SMALL_LOGS_SHARE ? largest : largest.filter((log) => !isSmall(log));
  return { largest, chosen };
}

/**
 * Decides how logs leave a WAL file that is to be reused. A flush costs a file sync, however little it writes. So if
 * there are many, the smallest are carried to the newest WAL file instead, where they share one write.
 */
export function divideAged(
  logs: readonly MaintainedLog[],
  slotBytes: number,
  limits: Limits,
): Record<'carried' | 'flushed', readonly MaintainedLog[]> {
  const sorted = logs.toSorted((left, right) => heldBytes(left) - heldBytes(right));
  let count = 0;
  for (let bytes = 0; count < sorted.length - limits.flushedLogsMin; count++) {
    bytes += heldBytes(sorted[count]!);
    if (bytes > slotBytes * CARRIED_SHARE) break;
  }
  return { carried: sorted.slice(0, count), flushed: sorted.slice(count) };
}

function heldBytes({ entryLog }: MaintainedLog): number {
  return entryLog.unflushedBytes + ENTRY_BYTES * (entryLog.lastIndex - entryLog.flushedIndex);
}
