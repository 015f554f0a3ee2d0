import type { Offset, TimestampMs } from '../types.ts';

/**
 * A log as it was before its settings were confirmed. They may change again right afterwards, unnoticed by this node. So
 * a round of retention or compaction takes no account of what has happened since, however long it runs.
 */
export interface Basis {
  readonly nowMs: TimestampMs;
  readonly sizeBytes: number;
  readonly committedOffset: Offset;
}

export function basesOf<Log extends Omit<Basis, 'nowMs'>>(logs: Iterable<Log>, nowMs: TimestampMs): Map<Log, Basis> {
  const bases = new Map<Log, Basis>();
  for (const log of logs) bases.set(log, { nowMs, sizeBytes: log.sizeBytes, committedOffset: log.committedOffset });
  return bases;
}
