import type { Uuid } from '../../base/index.ts';
import type { NewTopic } from '../../metadata/index.ts';
import type { TransactionMarker, Writer } from '../../protocol/index.ts';
import type { TransactionGuard, TransactionVersion } from '../../replication/index.ts';
import type { Timers } from './timers.ts';

/**
 * Describes one kind of coordinator to the runtime. `Core` is its state machine for one partition of the topic: it does
 * no I/O, and changes its state only by records. `Rec` is a decoded record.
 */
export interface CoordinatorDefinition<Core, Rec> {
  /** Used in metric names: `chronik_<name>_coordinator_…`. */
  readonly name: string;
  /** The compacted topic that contains the records. */
  readonly topic: string;
  /** The topic's contents, for log messages and metrics, such as "groups and offsets". */
  readonly contents: string;
  readonly codec: RecordCodec<Rec>;
  /** Whose state a record holds, for log messages, such as "the group billing". */
  subjectOf(record: Rec): string;
  /** The topic with its settings, for its creation. */
  newTopic(): NewTopic;
  /** How long to wait until an append is committed, milliseconds. */
  appendTimeoutMs(): number;

  /** Creates an empty state machine, which uses `context` for all its effects. */
  newCore(context: CoordinatorContext<Rec>): Core;
  /**
   * Applies a record of the log while loading. `transaction`: the producer of a transactional batch, whose records take
   * effect only if the transaction is committed.
   */
  replay(core: Core, record: Rec, transaction: TransactionalProducer | undefined): void;
  /** Applies the end of a transaction while loading. Needed only if records are written in transactions. */
  replayTransactionEnd?(core: Core, end: TransactionEnd): void;
  /** Loads what the state machine needs before it can serve requests. */
  prepare?(core: Core): Promise<void>;
  /** Starts the timers of a loaded state machine. Yields between its pieces of work. */
  onLoaded?(core: Core): Iterable<void>;
  /** Ends waiting requests with `errorCode`. The timers are cancelled already. */
  onUnloaded?(core: Core, errorCode: number): void;

  /**
   * Deletes what refers to deleted topics. Yields between its pieces of work. Called again after loading, because the
   * previous coordinator may not have finished.
   */
  onTopicsDeleted?(core: Core, topics: readonly DeletedTopic[]): Iterable<void>;
  readonly periodicTasks?: readonly PeriodicTask<Core>[];
}

/** Encodes and decodes the records of a coordinator's topic. */
export interface RecordCodec<Rec> {
  /** Key and value may be views of the writer's memory. */
  encode(record: Rec, writer: Writer): { readonly key: Buffer; readonly value: Buffer | null };
  /**
   * Returns undefined for kinds of records that the coordinator does not use. The result must not refer to the buffers.
   * Throws CodecError if the bytes do not match their type.
   */
  decode(key: Buffer, value: Buffer | null): Rec | undefined;
}

/** All effects that a state machine may use, besides those that its own module adds. */
export interface CoordinatorContext<Rec> {
  readonly timers: Timers;
  /** The leader epoch in which this node coordinates the partition. */
  readonly coordinatorEpoch: number;
  /** Milliseconds since the epoch, for timestamps in records. */
  wallMs(): number;
  /**
   * Writes `records` to the partition's log as one atomic batch and calls `done` once: with 0 when they are committed,
   * otherwise with the error code for the client. Without records, calls `done` when all that was persisted before is
   * committed. `isApplied`: the state already contains the records, and is discarded if one is too large for the log.
   */
  persist(records: readonly Rec[], done: (errorCode: number) => void, isApplied?: boolean): void;
  /**
   * Writes `records` as one batch of a transaction. Apply them in `done` and not before, because the log may refuse
   * them: that of a fenced producer fails with INVALID_PRODUCER_EPOCH, and the state stays loaded. `done` is called in
   * the order of the log.
   */
  persistInTransaction(
    producer: TransactionalProducer,
    records: readonly Rec[],
    done: (errorCode: number) => void,
  ): void;
  /** Writes the marker that ends a transaction in this partition. Apply it in `done`, as above. */
  persistTransactionEnd(end: TransactionEnd, done: (errorCode: number) => void): void;
}

export interface TransactionalProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Refuses the records if the transaction has ended since the guard was taken; see Partition.guardTransaction. */
  readonly guard?: TransactionGuard | undefined;
}

/** The end of a transaction in one partition: a marker in its log. */
export interface TransactionEnd extends Omit<TransactionMarker, 'timestampMs'> {
  /** The transaction version is not known for markers that are read from the log. Default: 1. */
  readonly transactionVersion?: TransactionVersion | undefined;
}

export interface DeletedTopic {
  readonly name: string;
  readonly id: Uuid;
  /** The deletion is repeated after loading, so the name may belong to another topic by now. */
  readonly isRepeated?: boolean;
}

/** Work on all loaded state that is repeated, such as deleting what has expired. */
export interface PeriodicTask<Core> {
  /** The time from the end of one run to the start of the next, milliseconds. */
  intervalMs(): number;
  /** Yields between its pieces of work. `confirmedMs`: the time by which state expires. */
  run(core: Core, confirmedMs: number): Iterable<void>;
}
