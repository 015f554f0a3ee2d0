import type { Index } from '../raft/index.ts';
import type { LeaderEpoch, LogError, LogId, Offset, ProducerId, TimestampMs } from './types.ts';

/** Whole batches in offset order, as stored. Views, valid until `release`, which must be called exactly once. */
export interface LogRead {
  readonly buffers: readonly Buffer[];
  readonly sizeBytes: number;
  /** Offset after the last returned record; the requested offset if nothing was returned. */
  readonly nextOffset: Offset;
  /**
   * For records from an object store: their aborted transactions, to be used instead of
   * `RecordLog.abortedTransactions`. That could look at newer objects, from which compaction has removed a transaction
   * together with its records.
   */
  readonly abortedTransactions?: () => readonly AbortedTransaction[];
  release(): void;
}

export interface LogReadRequest {
  /** First offset wanted; the batch that contains it is returned whole. In [logStartOffset, logEndOffset]. */
  readonly offset: Offset;
  /**
   * Exclusive upper bound (highWatermark or lastStableOffset): a batch with a record at or above it is not returned.
   */
  readonly endOffset: Offset;
  /** Limit for the returned bytes. With `atLeastOneBatch`, the first batch is returned even if it is larger. */
  readonly bytesMax: number;
  readonly atLeastOneBatch: boolean;
}

export interface TimestampOffset {
  readonly offset: Offset;
  readonly timestamp: TimestampMs;
  readonly leaderEpoch: LeaderEpoch;
}

export interface EpochEnd {
  /** The largest known epoch at or below the requested one; -1 if none. */
  readonly leaderEpoch: LeaderEpoch;
  /** End of that epoch: start offset of the next one, or the log end offset; -1 if none. */
  readonly endOffset: Offset;
}

export interface AbortedTransaction {
  /** At run time a bigint if it is above 2^53; the codec writes it exactly. */
  readonly producerId: number;
  readonly firstOffset: Offset;
}

/** One row of DescribeProducers. */
export interface ActiveProducer {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestampMs: TimestampMs;
  readonly coordinatorEpoch: number;
  /** -1 when no transaction is open. */
  readonly currentTxnStartOffset: Offset;
}

/** Result of validating a batch against the last five of its producer (KIP-98; Kafka's ProducerStateManager). */
export type SequenceCheck =
  /** `inTransaction`: the producer has an open transaction. */
  | { readonly kind: 'ok'; readonly inTransaction?: boolean }
  | {
      readonly kind: 'duplicate';
      readonly baseOffset: Offset;
      readonly appendTimeMs: TimestampMs;
      readonly lastIndex: Index;
    }
  | { readonly kind: 'out-of-order-sequence'; readonly message: string }
  | { readonly kind: 'invalid-producer-epoch'; readonly message: string };

export interface ProducerStates {
  /** Validates a batch without changing the state; the log's `append` does that in the same synchronous step. */
  checkSequence(
    producerId: ProducerId,
    producerEpoch: number,
    baseSequence: number,
    lastSequence: number,
  ): SequenceCheck;
  /** Undefined if the log does not know the producer. */
  find(producerId: ProducerId): ActiveProducer | undefined;
  list(): readonly ActiveProducer[];
}

/** The log of a partition as Kafka's requests use it: records by offset, as far as Raft has committed them. */
export interface RecordLog {
  readonly id: LogId;
  /** The error that took this partition offline; reads and writes fail with it. */
  readonly failure: LogError | undefined;
  /** First offset that can be read. */
  readonly logStartOffset: Offset;
  /** First offset that is on this node. Above `logStartOffset` if older records are only in remote segments. */
  readonly localStartOffset: Offset;
  /** Records below it were deleted for all replicas and the object store, not only on this node; 0 if none were. Survives restarts. */
  readonly deletedOffset: Offset;
  readonly highWatermark: Offset;
  /** Offset after the last committed record. Below `highWatermark` while records are cached (`write.caching`). */
  readonly committedOffset: Offset;
  readonly lastStableOffset: Offset;
  /** The producer whose transaction holds back `lastStableOffset`; undefined if none does. */
  readonly oldestTransaction: ActiveProducer | undefined;
  readonly logEndOffset: Offset;
  /**
   * The log end offset if the log ended with the entry at `index`; undefined if the entry after it is not in memory.
   */
  endOffsetAt(index: Index): Offset | undefined;
  /**
   * Synchronous if the records are in memory, else reads the disk. Throws LogError('offset-out-of-range') if outside.
   */
  read(request: LogReadRequest): LogRead | Promise<LogRead>;
  /** First record with a timestamp at or after `timestamp` and an offset below `endOffset`; undefined if none. */
  offsetForTimestamp(timestamp: TimestampMs, endOffset: Offset): Promise<TimestampOffset | undefined>;
  /** The record with the largest timestamp (ListOffsets -3); undefined for an empty log. */
  maxTimestamp(endOffset: Offset): Promise<TimestampOffset | undefined>;
  /** KIP-101/320: where the largest epoch at or below `leaderEpoch` ends. */
  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEnd;
  /** Epoch of the last record; 0 when there is none. */
  readonly latestEpoch: LeaderEpoch;
  /** Aborted transactions that overlap [from, to); for read_committed fetches. */
  abortedTransactions(from: Offset, to: Offset): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]>;
  /** State of all producers, including uncommitted batches: the next append is validated against it. */
  readonly producers: ProducerStates;
  /** DeleteRecords: raises logStartOffset to at most `committedOffset`, durably. */
  deleteRecordsBefore(offset: Offset): Promise<void>;
}
