import type { Uuid } from '../../base/index.ts';
import type { Partition } from '../../replication/index.ts';

/** A client's request for one partition. Sizes in bytes. */
export interface PartitionRequest {
  readonly partition: number;
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  readonly partitionMaxBytes: number;
}

/** The state of one partition in the latest response. */
export interface PartitionOutcome {
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly sizeBytes: number;
  readonly diverging: boolean;
  /** The replica that the client should read from instead (KIP-392). */
  readonly preferredReadReplica: number | undefined;
}

/** A partition of a session: the request, and the state that the client knows. */
export class SessionPartition {
  readonly key: string;
  readonly topic: string;
  readonly topicId: Uuid;
  request: PartitionRequest;
  /** Stops listening for the partition's next advance; undefined if nothing listens. */
  disarm: (() => void) | undefined;
  #highWatermark = -1;
  #logStartOffset = -1;

  constructor(key: string, topic: string, topicId: Uuid, request: PartitionRequest) {
    this.key = key;
    this.topic = topic;
    this.topicId = topicId;
    this.request = request;
  }

  /** Whether an incremental response must include this partition. Remembers the outcome as known to the client. */
  report(outcome: PartitionOutcome): boolean {
    const hasChanged =
      outcome.sizeBytes > 0 ||
      outcome.highWatermark !== this.#highWatermark ||
      outcome.logStartOffset !== this.#logStartOffset ||
      outcome.errorCode !== 0 ||
      outcome.diverging ||
      outcome.preferredReadReplica !== undefined;
    this.#logStartOffset = outcome.logStartOffset;
    // After an error the partition is sent again once the error is gone, whatever its high watermark is.
    this.#highWatermark = outcome.errorCode !== 0 || outcome.diverging ? -1 : outcome.highWatermark;
    return hasChanged;
  }
}

/** Epoch of a request that creates a session. */
const INITIAL_EPOCH = 0;
const EPOCH_MAX = 2 ** 31 - 1;

/** Returns the next epoch. The largest epoch is followed by 1, because 0 would create a new session. */
export function nextEpoch(epoch: number): number {
  return epoch >= EPOCH_MAX ? 1 : epoch + 1;
}

/** A waiting fetch of a session. */
export interface SessionWaiter {
  onAdvance(partition: SessionPartition): void;
  /** A newer fetch has replaced this one. */
  onSuperseded(): void;
}

/**
 * A fetch session: remembers what a client fetches, so that requests and responses carry only changes (KIP-227).
 *
 * A fetch reads only the partitions that are due: those that the client changed, that had news, or that have advanced
 * since. The session listens for the others to advance, so that a fetch of a thousand quiet partitions costs nothing.
 */
export class FetchSession {
  readonly id: number;
  /** Created by a request of version 13 or later, which identifies topics by id; earlier versions use names. */
  readonly byTopicId: boolean;
  readonly createdMs: number;
  lastUsedMs: number;
  /** Epoch that the next request must have. */
  epoch = nextEpoch(INITIAL_EPOCH);
  readonly partitions = new Map<string, SessionPartition>();
  /** Number of partitions that the cache has counted. */
  countedPartitions = 0;
  /** Partitions that a follower served last. */
  readonly followed = new Set<SessionPartition>();
  /**
   * Partitions that the next fetch reads, in this order. A partition that returned records goes last, so that none
   * starves.
   */
  #due = new Set<SessionPartition>();
  #waiter: SessionWaiter | undefined;
  #readCommitted = false;
  #closed = false;

  constructor(id: number, byTopicId: boolean, nowMs: number) {
    this.id = id;
    this.byTopicId = byTopicId;
    this.createdMs = nowMs;
    this.lastUsedMs = nowMs;
  }

  /** Adds a partition, or changes its request. */
  update(topic: string, topicId: Uuid, request: PartitionRequest): void {
    const key = partitionKey(this.byTopicId ? topicId : topic, request.partition);
    let partition = this.partitions.get(key);
    if (partition === undefined) {
      partition = new SessionPartition(key, topic, topicId, request);
      this.partitions.set(key, partition);
    } else partition.request = request;
    this.#due.add(partition);
  }

  forget(topic: string, topicId: Uuid, index: number): void {
    const key = partitionKey(this.byTopicId ? topicId : topic, index);
    const partition = this.partitions.get(key);
    if (partition === undefined) return;
    partition.disarm?.();
    this.partitions.delete(key);
    this.followed.delete(partition);
    this.#due.delete(partition);
  }

  /** Begins a fetch: ends the previous one if it still waits, and returns the due partitions. */
  begin(readCommitted: boolean): SessionPartition[] {
    this.#supersede();
    if (readCommitted !== this.#readCommitted) {
      // A partition without new records at one isolation level may have some at the other.
      this.#readCommitted = readCommitted;
      for (const partition of this.partitions.values()) {
        partition.disarm?.();
        this.#due.add(partition);
      }
    }
    const due = [...this.#due];
    this.#due.clear();
    return due;
  }

  /** Marks a partition to be read (again) by the next fetch, or by the waiting one. */
  makeDue(partition: SessionPartition): void {
    if (this.#closed || this.partitions.get(partition.key) !== partition) return;
    if (this.#waiter !== undefined) this.#waiter.onAdvance(partition);
    else this.#due.add(partition);
  }

  /** Listens for the next advance of a partition, once. */
  arm(partition: SessionPartition, log: Pick<Partition, 'onAdvance'>): void {
    if (this.#closed || partition.disarm !== undefined) return;
    const end = log.onAdvance(() => {
      partition.disarm?.();
      this.makeDue(partition);
    }, this.#readCommitted);
    partition.disarm = () => {
      partition.disarm = undefined;
      end();
    };
  }

  /** Reports partitions that become due to the waiter, until the returned function is called. */
  wait(waiter: SessionWaiter): () => void {
    this.#waiter = waiter;
    return () => {
      if (this.#waiter === waiter) this.#waiter = undefined;
    };
  }

  /** Stops listening to all partitions, and ignores later changes. */
  close(): void {
    this.#closed = true;
    for (const partition of this.partitions.values()) partition.disarm?.();
    this.#due.clear();
    this.#supersede();
  }

  #supersede(): void {
    const waiter = this.#waiter;
    this.#waiter = undefined;
    waiter?.onSuperseded();
  }
}

function partitionKey(topic: string, partition: number): string {
  return `${partition}:${topic}`;
}
