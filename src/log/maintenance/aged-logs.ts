import type { MaintainedLog } from './maintained-log.ts';

/** So many logs are flushed for each WAL file in any case, so that the carried entries do not pile up. */
const FLUSHED_LOGS_MIN = 32;
/** Carried entries take at most this share of a WAL file. */
const CARRIED_SHARE = 1 / 4;
/** What an entry costs beside its data, in the WAL and in memory. */
const ENTRY_BYTES = 200;

/**
 * Decides how logs leave a WAL file that is to be reused. A flush costs a file sync, however little it writes. So if
 * there are many, the smallest are carried to the newest WAL file instead, where they share one write.
 */
export function divideAged(
  logs: readonly MaintainedLog[],
  slotBytes: number,
): Record<'carried' | 'flushed', readonly MaintainedLog[]> {
  const sorted = logs.toSorted((left, right) => carryBytes(left) - carryBytes(right));
  let count = 0;
  for (let bytes = 0; count < sorted.length - FLUSHED_LOGS_MIN; count++) {
    bytes += carryBytes(sorted[count]!);
    if (bytes > slotBytes * CARRIED_SHARE) break;
  }
  return { carried: sorted.slice(0, count), flushed: sorted.slice(count) };
}

function carryBytes({ entryLog }: MaintainedLog): number {
  return entryLog.unflushedBytes + ENTRY_BYTES * (entryLog.lastIndex - entryLog.flushedIndex);
}
