import type { AbortedTransaction, LogRead, LogReadRequest, TimestampOffset } from './record-log.ts';
import type { Offset, TimestampMs } from './types.ts';

/**
 * Reads the records of one partition that an object store has (KIP-405). The log asks for those that its own segments
 * no longer have; all offsets are within its `RemoteHead`. Errors are LogErrors of the call; they do not take the log
 * offline.
 */
export interface RemoteSegments {
  /**
   * As `RecordLog.read`. May end before `endOffset`, and return nothing while the store is slow: ask again then. If
   * there is nothing to return because compaction has removed it, `nextOffset` says where to go on. From
   * `localStartOffset` on, the log has the records itself.
   */
  read(request: LogReadRequest, localStartOffset: Offset): LogRead | Promise<LogRead>;
  /**
   * Starts to load what `read` will need, so that several partitions do so at the same time. Undefined: nothing is
   * missing. Else resolves when `read` has a result: records or an error.
   */
  prepare(offset: Offset, bytesMax: number): Promise<void> | undefined;
  /** Whether this node's store has the manifest, or a newer one. Undefined if the store does not answer soon. */
  isPresent?(manifest: string): Promise<boolean | undefined>;
  /** First record in [from, to) with a timestamp at or after `timestamp`; undefined if there is none. */
  offsetForTimestamp(timestamp: TimestampMs, from: Offset, to: Offset): Promise<TimestampOffset | undefined>;
  /** First record in [from, to) with the largest timestamp; undefined if there is none, or if that is below `least`. */
  maxTimestamp(from: Offset, to: Offset, least: TimestampMs): Promise<TimestampOffset | undefined>;
  /** See RecordLog.abortedTransactions. */
  abortedTransactions(from: Offset, to: Offset): Promise<readonly AbortedTransaction[]>;
}
