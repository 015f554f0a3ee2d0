import type { SharedBuffer } from '../base/index.ts';
import type { BatchCheck } from '../codecs/index.ts';
import type { TopicSettings as PartitionSettings } from '../config/index.ts';
import type {
  AbortedTransaction,
  ActiveProducer,
  EpochEnd,
  LeaderEpoch,
  LogDamage,
  LogError,
  LogRead,
  Offset,
  Pin,
  ProducerId,
  RemoteHead,
  TimestampMs,
  TimestampOffset,
} from '../log/index.ts';
import type { MembershipConfig, NodeId, Term } from '../raft/index.ts';
import type { Acks, AppendResult, Moment, PendingAppend } from './append/pending-append.ts';

/**
 * Result of an append. `errorCode` is Kafka's; 0 means that the records are appended, and acknowledged as requested.
 */
export type { Acks, AppendResult, PartitionSettings };

/** The result of the broker's validation of the records in a client's batch. */
export interface RecordsVerdict {
  /** The result of `checkBatch`. Without it, the partition checks the records itself, on the event loop. */
  readonly check?: BatchCheck | undefined;
  /** Applies if the partition finds no other fault, and the batch is no duplicate. */
  readonly refusal?: Pick<AppendResult, 'errorCode' | 'recordErrors'> & { readonly errorMessage: string };
}

export interface AppendOptions {
  readonly acks: Acks;
  /**
   * Batches of a 'client' are validated completely. Those of a 'coordinator' (offsets, markers) are trusted and may be
   * control batches; only their producer is checked, if they have one.
   */
  readonly origin: 'client' | 'coordinator';
  /**
   * How long to wait for the acknowledgement (REQUEST_TIMED_OUT after that). The records may still be committed later.
   */
  readonly timeoutMs: number;
  /** Version of the Produce request, for rules that depend on it (zstd needs 7); -1 for internal appends. */
  readonly apiVersion: number;
  /** Set by a caller that appends several batches in one step, so that the clocks are read once. */
  readonly moment?: Moment | undefined;
  /** For a batch of a transaction; without it, a client's is refused. */
  readonly guard?: TransactionGuard | undefined;
  /**
   * The client sent the batch before this one on the same connection, and still waits for its response or will send it
   * again. If the log lacks that one, this one gets a retriable error. OUT_OF_ORDER_SEQUENCE_NUMBER would make
   * librdkafka renumber all its unacknowledged batches under a new epoch, so that those that are stored already are
   * stored twice.
   */
  readonly followsUnacknowledged?: boolean | undefined;
  /** Set if the batch needs a codec, or the topic has schema validation. */
  readonly recordsVerdict?: RecordsVerdict | undefined;
  /** Applies to markers; see TransactionVersion. Default: 1. */
  readonly transactionVersion?: TransactionVersion | undefined;
  /**
   * Only for a 'coordinator' that copies another log: the offset of the first record, not below the log end. The batch
   * is stored as it is. Copy no transaction without its marker: nobody would end it.
   */
  readonly baseOffset?: Offset | undefined;
  /**
   * Required with `baseOffset`: the log end that the copier expects. The batch is refused if the log ends elsewhere, so
   * that a refused or lost batch cannot become a gap.
   */
  readonly copiedTo?: Offset | undefined;
  /** The batch comes from the copier of a link, and is refused after the fence of a promotion. */
  readonly isMirrored?: boolean | undefined;
}

/**
 * Kafka's transaction.version. 1: the transactions of a producer can have the same epoch. 2: the marker that ends a
 * transaction raises the epoch by one, so a late batch or marker cannot be taken for one of the next transaction
 * (KIP-890).
 */
export type TransactionVersion = 1 | 2;

/** The producer of a batch for `guardTransaction`. */
export interface GuardedProducer {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
  /** Sequence number of the batch; -1 if it has none. */
  readonly baseSequence: number;
  readonly transactionVersion: TransactionVersion;
}

/**
 * Ensures that a late batch does not open a transaction that nobody ends: it must be taken before the coordinator is
 * asked whether the partition is in the transaction, and `append` refuses the batch if a marker came after that.
 */
export interface TransactionGuard {
  readonly producer: GuardedProducer;
  /** False: the result is known here, so append the batch without asking the coordinator. */
  readonly needsVerification: boolean;
  /**
   * Must be called once: after `append` was called, or if there is nothing to append. `isRetried`: the coordinator did
   * not respond, so the client sends the batch again, and later ones must not overtake it.
   */
  release(isRetried?: boolean): void;
}

/** Why a partition is offline. */
export type PartitionFailure = Pick<LogError, 'reason' | 'message'>;

/** The state of a partition at one moment, as this node knows it. */
export interface PartitionStatus {
  /** -1 while there is no leader. */
  readonly leaderId: NodeId | -1;
  readonly leaderEpoch: Term;
  /** Whether this node leads. */
  readonly isLeader: boolean;
  /** Voters in the order in which they should lead. The same array until something changes. */
  readonly replicas: readonly NodeId[];
  /**
   * The in-sync replicas: voters whose log reached the leader's end within `replica.lag.time.max.ms`, including the
   * leader. Only the leader knows them; other nodes return all voters. The same array until something changes.
   */
  readonly isr: readonly NodeId[];
  /** Voters and learners, as applied on this node; no voters before the group has reached this node. */
  readonly membership: MembershipConfig;
  /** The replicas that the metadata wants, preferred leader first. The leader changes the membership accordingly. */
  readonly target: readonly NodeId[];
  /**
   * False on a replica whose log was empty when it was opened (new, lost or rebuilt), until it has everything that was
   * committed when its leader first wrote to it. Before that, it may lack records that were read from it earlier.
   */
  readonly hasCaughtUp: boolean;
  /** The log has no entries, not even internal ones: the replica is new, or has lost its data. */
  readonly isEmpty: boolean;
  /** The id with which the log was created. */
  readonly replicaId: number;
  /** The first offset that can be read. */
  readonly logStartOffset: Offset;
  /** The first offset that is on the disk of this node. */
  readonly localStartOffset: Offset;
  /** The partition's contents in the object store; undefined if there are none. */
  readonly remoteHead: RemoteHead | undefined;
  /** The offset after the last committed record that this node knows of, leader or follower. */
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly logEndOffset: Offset;
  /** Size of the log on this node. */
  readonly sizeBytes: number;
  /** Undefined unless the partition is offline on this node: reads and writes fail then. */
  readonly failure: PartitionFailure | undefined;
}

export type Leadership = Pick<PartitionStatus, 'leaderId' | 'leaderEpoch' | 'isLeader' | 'isr' | 'failure'>;

/**
 * One partition on this node: a Raft group with its log. All records are written and read through it. Synchronous
 * results are immutable data, which a partition on another thread could serve from the latest snapshot that it
 * received. Everything that needs the log itself may return a promise.
 */
export interface Partition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly settings: PartitionSettings;
  /** An immutable snapshot, replaced only when something changes: read it again after an `await`. */
  readonly status: PartitionStatus;
  /** A part of `status` that is several times cheaper to read, for callers that look at thousands of partitions. */
  readonly leadership: Leadership;
  /** Whether this replica needs a snapshot that does not fit on its disk. */
  readonly lacksRoomForCopy?: boolean;
  /** See PartitionLog.isChecked. */
  readonly isChecked?: boolean;
  /** See PartitionLog.holdCompaction. */
  holdCompaction?(): Promise<Pin>;

  /**
   * Validates one record batch, assigns its offsets and proposes it. May change `records` in place (base offset, leader
   * epoch). The batch gets its position in the log before the call returns, so batches are appended in the order of the
   * calls. `pending` is settled once, during the call or later; operating errors are error codes there. If the batch
   * lies in `memory`, the log keeps it there, and nobody may change it any more. Otherwise the log copies it.
   */
  submit(records: Buffer, options: AppendOptions, pending: PendingAppend, memory?: SharedBuffer): void;
  /** `submit` for a caller with a single batch. The promise never rejects because of operating errors. */
  append(records: Buffer, options: AppendOptions): Promise<AppendResult>;
  /** To be called before a batch of a transaction is appended. Costs little if the transaction is open here already. */
  guardTransaction(producer: GuardedProducer): TransactionGuard;

  /**
   * Reads committed data: up to the last stable offset if `readCommitted`, else up to the high watermark. Synchronous
   * if the records are in memory. Throws or rejects with LogError: 'offset-out-of-range' outside of the log.
   */
  read(offset: Offset, bytesMax: number, atLeastOneBatch: boolean, readCommitted: boolean): LogRead | Promise<LogRead>;
  /**
   * Starts to load records that only an object store has, for a `read` that follows, so that the partitions of one
   * fetch do not wait for each other. Undefined: nothing is missing. Else resolves when it makes sense to read.
   */
  prepareRead(offset: Offset, bytesMax: number): Promise<void> | undefined;
  /**
   * The first record that `read` would return with a timestamp at or after `timestamp`; undefined if there is none.
   * Rejects with LogError.
   */
  offsetForTimestamp(timestamp: TimestampMs, readCommitted: boolean): Promise<TimestampOffset | undefined>;
  /** The record with the largest timestamp among those that `read` would return; undefined if there are none. */
  maxTimestamp(readCommitted: boolean): Promise<TimestampOffset | undefined>;
  /** The end of the largest epoch in the log that is at or below `leaderEpoch` (KIP-101); -1, -1 if all are above. */
  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEnd;
  /** Aborted transactions that overlap [from, to). */
  abortedTransactions(from: Offset, to: Offset): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]>;
  /** The idempotent producers that the log remembers, with the start offsets of open transactions. */
  activeProducers(): Promise<readonly ActiveProducer[]>;

  /**
   * DeleteRecords, on the leader: commits the new log start offset. Without room for that entry,
   * it is raised durably on this node, and on the followers that can be reached (the others follow when they are back).
   * Deletes everything before `offset` or nothing. Returns the new log start offset. Rejects with LogError:
   * 'offset-out-of-range' above the high watermark.
   */
  deleteRecordsBefore(offset: Offset): Promise<Offset>;
  /** The damaged records of this replica. */
  readonly damage: Pick<LogDamage, 'find' | 'skip'>;
  /**
   * Lets the owner of the log replace damaged records by appending its whole state. Called on the leader after each
   * failed repair, with the end of the damaged records; appends then go to a later segment.
   */
  onUnrepaired?: ((endOffset: Offset) => void) | undefined;

  /**
   * Asks the leader, on this or another node, to transfer leadership to the voter `to`. Resolves with true when `to`
   * leads, and with false if it does not within about two election timeouts. Never rejects.
   */
  transferLeadership(to: NodeId): Promise<boolean>;
  /**
   * Resolves with true when a majority has confirmed, after this call, that this node leads: no other node led before
   * the call, so data that was read here is the newest. Resolves with false when leadership is lost; a leader that is
   * cut off notices that within about an election timeout. Never rejects.
   */
  confirmLeadership(): Promise<boolean>;
  /**
   * Resolves with true when this leader and a majority of the voters have stored that the present membership is
   * committed. Rejects with LogError.
   */
  storeMembership(): Promise<boolean>;
  /**
   * The state of each member as the leader knows it, itself included, in the order of `replicas` and then learners.
   * Empty on other nodes.
   */
  followerState(): readonly FollowerState[];

  /**
   * Calls `listener` after a change of the high watermark, last stable offset, leadership, membership, ISR or failure,
   * or of the log start, at most once per turn of the event loop. Returns the function that removes the listener.
   * `readCommitted`: not when only the high watermark has changed.
   */
  onAdvance(listener: () => void, readCommitted?: boolean): () => void;
  /** Like `onAdvance`, but not when only records were committed or deleted. */
  onStateChange(listener: () => void): () => void;
}

/** Progress of one member of a group, as its leader knows it. */
export interface FollowerState {
  readonly nodeId: NodeId;
  readonly isLearner: boolean;
  /** Entries of the leader that the member has not acknowledged. */
  readonly lagEntries: number;
  /** Time since its log last reached the leader's end, in milliseconds; 0 while it does. */
  readonly lagMs: number;
  /** When its log last reached the leader's end, on the wall clock; -1 if it has not since this node leads. */
  readonly lastCaughtUpMs: TimestampMs;
  /**
   * End of its log as far as it was acknowledged; -1 if it is so far behind that the leader no longer has the next
   * entries in memory.
   */
  readonly logEndOffset: Offset;
  /** The replica's node is connected and was heard from recently. */
  readonly isActive: boolean;
}

/** The partitions that this node holds. */
export interface PartitionDirectory {
  get(topic: string, partition: number): Partition | undefined;
  all(): Iterable<Partition>;
  /**
   * Undefined: there is memory for more records. Otherwise resolves when there may be some; until then, nothing should
   * be appended for clients. Internal appends are few and do not wait.
   */
  waitForRoom(): Promise<void> | undefined;
}
