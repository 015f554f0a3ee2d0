import { AclOperation } from '../../api/index.ts';
import type { Uuid } from '../../base/index.ts';
import type { AbortedTransaction, EpochEnd, LogRead } from '../../log/index.ts';
import { DamagedRecordsError, LogError } from '../../log/index.ts';
import { batchHeader, ErrorCode, iterateBatches } from '../../protocol/index.ts';
import type { Partition, PartitionStatus } from '../../replication/index.ts';
import { epochEnd } from '../partitions/leader-epochs.ts';
import { epochError, findPartition, findPartitionById, restoringError } from '../partitions/partition-lookup.ts';
import type { HandlerServices } from '../types.ts';
import type { FetchTerms } from './fetch-terms.ts';
import { preferredReadReplica } from './read-replica.ts';
import type { PartitionOutcome, PartitionRequest, SessionPartition } from './session.ts';

/** Batches without records, up to this size, are not worth a response of their own. */
const EMPTY_BYTES_MAX = 64 * batchHeader.HEADER_BYTES;

type Aborted = ReturnType<Partition['abortedTransactions']>;

/**
 * One partition of one fetch. Reads the partition, and again when it has advanced: then it keeps the earlier reads and
 * adds the new records. {@link release} releases the reads.
 */
export class PartitionFetch implements PartitionOutcome {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly request: PartitionRequest;
  readonly session: SessionPartition | undefined;
  errorCode: number = ErrorCode.NONE;
  highWatermark = -1;
  lastStableOffset = -1;
  logStartOffset = -1;
  divergingEpoch: EpochEnd | undefined;
  /** The replica that the consumer should read from instead; nothing was read here then. */
  preferredReadReplica: number | undefined;
  /** Undefined for read_uncommitted. */
  abortedTransactions: readonly AbortedTransaction[] | undefined;
  sizeBytes = 0;
  partition: Partition | undefined;
  /** Set while the records must be loaded from an object store first. Resolves when it makes sense to read again. */
  loading: Promise<void> | undefined;
  readonly reads: LogRead[] = [];
  /** The aborted transactions of each read; only with read_committed. */
  #aborted: Aborted[] | undefined;
  #nextOffset: number;
  #endOffset = 0;
  #caughtUp = false;
  #hasRecords = false;
  /** Records from the store came with aborted transactions. A restored log can lack their markers, so nothing may follow. */
  #isComplete = false;
  /** The partition's status when it was last read, which takes as long as a read from memory. */
  #status: PartitionStatus | undefined;
  /** The error is that of an unfinished restore. It waits like an empty response, since clients ask again at once. */
  #isRestoring = false;

  constructor(topic: string, topicId: Uuid, request: PartitionRequest, session: SessionPartition | undefined) {
    this.topic = topic;
    this.topicId = topicId;
    this.request = request;
    this.session = session;
    this.#nextOffset = request.fetchOffset;
  }

  get diverging(): boolean {
    return this.divergingEpoch !== undefined;
  }

  /**
   * The bytes that were read; 0 while they are only batches without records. Some clients do not advance over these,
   * and ask again at once, until a record follows in the same response.
   */
  get usefulBytes(): number {
    return this.#hasRecords ? this.sizeBytes : 0;
  }

  /** The partition has more records than this fetch has read. */
  get hasBacklog(): boolean {
    return this.#nextOffset < this.#endOffset;
  }

  /** There is no news until the partition advances. False for a follower without a leader, which may never advance. */
  get quiet(): boolean {
    const waits = this.fromFollower && this.#status!.leaderId < 0;
    return !this.urgent && !this.#isRestoring && this.sizeBytes === 0 && this.#caughtUp && !waits;
  }

  /** The partition has changed since it was read. */
  get outdated(): boolean {
    const { partition } = this;
    if (partition === undefined) return false;
    const { highWatermark, lastStableOffset, logStartOffset, leaderEpoch, leaderId, isLeader } = partition.status;
    return (
      highWatermark !== this.highWatermark ||
      lastStableOffset !== this.lastStableOffset ||
      logStartOffset !== this.logStartOffset ||
      leaderEpoch !== this.#status!.leaderEpoch ||
      leaderId !== this.#status!.leaderId ||
      isLeader !== this.#status!.isLeader
    );
  }

  /** The response must leave at once, however few records there are. */
  get urgent(): boolean {
    return (
      (this.errorCode !== ErrorCode.NONE && !this.#isRestoring) ||
      this.divergingEpoch !== undefined ||
      this.preferredReadReplica !== undefined
    );
  }

  /** A replica that does not lead serves this partition. */
  get fromFollower(): boolean {
    return this.#status?.isLeader === false && this.errorCode === ErrorCode.NONE;
  }

  /**
   * Checks the partition and reads new records, up to `bytesMax` bytes. `atLeastOneBatch` allows the first batch to be
   * larger. Synchronous if the read of the log is.
   */
  advance(
    services: HandlerServices,
    terms: FetchTerms,
    bytesMax: number,
    atLeastOneBatch: boolean,
  ): undefined | Promise<void> {
    this.loading = undefined;
    if (this.#isRestoring) return undefined;
    const partition = this.#find(services, terms);
    if (partition === undefined) return undefined;
    const status = this.#status!;
    this.#takeOffsets(status);
    this.#endOffset = terms.readCommitted ? this.lastStableOffset : this.highWatermark;
    this.#caughtUp = this.#nextOffset >= this.#endOffset;
    if (this.preferredReadReplica !== undefined) return undefined;
    if (this.#caughtUp && this.sizeBytes === 0 && !status.isLeader && isCutOff(services, partition)) {
      services.leaderContact.noteStaleRead(partition);
      return this.#fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    const room = Math.min(this.request.partitionMaxBytes - this.sizeBytes, bytesMax);
    if (this.#caughtUp || this.#isComplete || (room <= 0 && !atLeastOneBatch)) return undefined;
    if (this.#nextOffset < status.localStartOffset) {
      this.loading = partition.prepareRead(this.#nextOffset, Math.max(room, 0));
      if (this.loading !== undefined) return undefined;
    }
    try {
      const read = partition.read(this.#nextOffset, Math.max(room, 0), atLeastOneBatch, terms.readCommitted);
      if (!(read instanceof Promise)) {
        return this.#take(partition, read, terms)
          ? this.advance(services, terms, bytesMax, atLeastOneBatch)
          : undefined;
      }
      return this.#takeLater(
        partition,
        read,
        terms,
        this.advance.bind(this, services, terms, bytesMax, atLeastOneBatch),
      );
    } catch (error) {
      return this.#failRead(error);
    }
  }

  #takeLater(
    partition: Partition,
    read: Promise<LogRead>,
    terms: FetchTerms,
    readOn: () => undefined | Promise<void>,
  ): Promise<void> {
    return read.then(
      (result) => (this.#take(partition, result, terms) ? readOn() : undefined),
      (error: unknown) => this.#failRead(error),
    );
  }

  /** For read_committed: sets the aborted transactions. Synchronous if the log of this node knows them. */
  findAborted(): undefined | Promise<void> {
    const found = this.#aborted ?? [];
    if (found.some((each) => each instanceof Promise)) {
      return Promise.all(found).then((each) => {
        this.abortedTransactions = joinAborted(each);
      });
    }
    this.abortedTransactions = joinAborted(found as (readonly AbortedTransaction[])[]);
    return undefined;
  }

  release(): void {
    for (const read of this.reads) read.release();
    this.reads.length = 0;
  }

  /**
   * Finds the partition and checks the epochs and the offset of the request. Undefined after an error or a divergence.
   */
  #find(services: HandlerServices, terms: FetchTerms): Partition | undefined {
    const { request } = this;
    const partition = terms.byTopicId
      ? findPartitionById(services, terms.context, AclOperation.Read, this.topicId, request.partition)
      : findPartition(services, terms.context, AclOperation.Read, this.topic, request.partition);
    if (typeof partition === 'number') return this.#fail(partition);
    const restoring = restoringError(partition, terms.replicaId);
    if (restoring !== ErrorCode.NONE) {
      this.#isRestoring = true;
      return this.#fail(restoring);
    }
    this.partition = partition;
    const { status } = partition;
    this.#status = status;
    const { failure, isLeader, hasCaughtUp, logStartOffset, logEndOffset } = status;
    if (failure !== undefined) return this.#fail(ErrorCode.KAFKA_STORAGE_ERROR);
    const staleEpoch = epochError({ status }, request.currentLeaderEpoch);
    if (staleEpoch !== ErrorCode.NONE) return this.#fail(staleEpoch);
    const servesAsFollower = terms.anyReplica && services.followerReads && hasCaughtUp;
    if (!isLeader && !servesAsFollower) return this.#fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    // Later reads continue where this fetch stopped; its offset was checked by the first one.
    if (this.reads.length > 0) return partition;
    if (request.lastFetchedEpoch >= 0 && !this.#followsOn(services, partition)) return undefined;
    // A follower that lags cannot know whether an offset beyond its end exists, so it returns no records for now.
    const beyond = isLeader && request.fetchOffset > logEndOffset;
    if (request.fetchOffset < logStartOffset || beyond) return this.#fail(ErrorCode.OFFSET_OUT_OF_RANGE);
    this.preferredReadReplica = preferredReadReplica(services, partition, terms.rack, request.fetchOffset);
    return partition;
  }

  /** Checks whether the log still has what the client read last (truncation check of KIP-595). */
  #followsOn(services: HandlerServices, partition: Partition): boolean {
    const { lastFetchedEpoch, fetchOffset } = this.request;
    const { isLeader, highWatermark, leaderEpoch } = this.#status!;
    // The usual case: the current epoch has not ended.
    if (lastFetchedEpoch === leaderEpoch && fetchOffset <= highWatermark) return true;
    const end = epochEnd(services.metadata, partition, lastFetchedEpoch);
    // A follower may lack records that the client has read elsewhere, and may have to truncate those above its commit
    // index.
    const isCertain = end.leaderEpoch >= 0 && end.endOffset < highWatermark;
    if (!isLeader && !isCertain) return true;
    if (end.leaderEpoch < 0) {
      this.#fail(ErrorCode.OFFSET_OUT_OF_RANGE);
      return false;
    }
    if (end.leaderEpoch >= lastFetchedEpoch && end.endOffset >= fetchOffset) return true;
    this.divergingEpoch = end;
    this.#takeOffsets(this.#status!);
    return false;
  }

  #takeOffsets(status: PartitionStatus): void {
    this.highWatermark = status.highWatermark;
    this.lastStableOffset = status.lastStableOffset;
    this.logStartOffset = status.logStartOffset;
  }

  /** Returns whether to read on: there were only batches without records. */
  #take(partition: Partition, read: LogRead, { readCommitted }: FetchTerms): boolean {
    if (read.sizeBytes === 0) {
      read.release();
      return false;
    }
    this.reads.push(read);
    this.sizeBytes += read.sizeBytes;
    this.#hasRecords ||= this.sizeBytes > EMPTY_BYTES_MAX || read.buffers.some(hasRecords);
    const from = this.#nextOffset;
    this.#nextOffset = read.nextOffset;
    if (readCommitted) {
      // The log forgets aborted transactions when their records were deleted. So they are looked up now, and records
      // that were deleted while they were read are not returned.
      if (from < partition.status.logStartOffset) this.#fail(ErrorCode.OFFSET_OUT_OF_RANGE);
      else if (this.#hasRecords) {
        const stored = read.abortedTransactions?.();
        this.#isComplete = stored !== undefined && stored.length > 0;
        this.#noteAborted(stored ?? partition.abortedTransactions(from, read.nextOffset));
      }
    }
    return !this.#hasRecords && !this.urgent && this.#nextOffset < this.#endOffset;
  }

  #noteAborted(found: Aborted): void {
    if (!(found instanceof Promise) && found.length === 0) return;
    this.#aborted ??= [];
    this.#aborted.push(found);
  }

  #fail(errorCode: number): undefined {
    this.errorCode = errorCode;
    this.highWatermark = -1;
    this.lastStableOffset = -1;
    this.logStartOffset = -1;
    this.release();
    this.#aborted = undefined;
    this.sizeBytes = 0;
    return undefined;
  }

  #failRead(error: unknown): undefined {
    if (!(error instanceof LogError)) throw error;
    if (error instanceof DamagedRecordsError) {
      // The consumer gets the records before the damage first.
      if (this.sizeBytes > 0) return undefined;
      // As in Kafka. Consumers do not retry that, so it is not for damage that another replica will repair.
      if (this.partition!.status.membership.voters.length === 1) return this.#fail(ErrorCode.CORRUPT_MESSAGE);
    }
    return this.#fail(
      error.reason === 'offset-out-of-range' ? ErrorCode.OFFSET_OUT_OF_RANGE : ErrorCode.KAFKA_STORAGE_ERROR,
    );
  }
}

/** Clients expect each transaction once. A read of a compacted segment can lack one that a later read has. */
function joinAborted(lists: readonly (readonly AbortedTransaction[])[]): readonly AbortedTransaction[] {
  if (lists.length <= 1) return lists[0] ?? [];
  return [...new Map(lists.flat().map((each) => [`${each.producerId} ${each.firstOffset}`, each])).values()];
}

function hasRecords(batches: Buffer): boolean {
  if (batches.length % batchHeader.HEADER_BYTES !== 0) return true;
  for (const at of iterateBatches(batches)) if (batchHeader.recordsCount(batches, at) > 0) return true;
  return false;
}

/**
 * Whether a follower has been without a leader for so long that it cannot know what it misses. Its consumers must find
 * the leader.
 */
function isCutOff(services: HandlerServices, partition: Partition): boolean {
  const patienceMs = services.config.number('follower.read.max.wait.ms');
  return services.leaderContact.isLost(partition, services.clock.monotonicMs(), patienceMs);
}
