import type { Offset, TimestampMs } from '../types.ts';

/**
 * A log as it was before its settings were confirmed. They may change again right afterwards, unnoticed by this node. So
 * a round of retention or compaction takes no account of what has happened since, however long it runs.
 */
export interface CleanupBaseline {
  readonly nowMs: TimestampMs;
  readonly sizeBytes: number;
  readonly committedOffset: Offset;
}

export function baselinesOf<Log extends Omit<CleanupBaseline, 'nowMs'>>(
  logs: Iterable<Log>,
  nowMs: TimestampMs,
): Map<Log, CleanupBaseline> {
  const baselines = new Map<Log, CleanupBaseline>();
  for (const log of logs) baselines.set(log, { nowMs, sizeBytes: log.sizeBytes, committedOffset: log.committedOffset });
  return baselines;
}
