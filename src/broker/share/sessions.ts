import type { Uuid } from '../../base/index.ts';
import { ErrorCode } from '../../protocol/index.ts';

/** Limit for the partitions of all sessions together. */
const PARTITIONS_MAX = 1_000_000;
const EPOCH_MAX = 2 ** 31 - 1;

export const OPENING_EPOCH = 0;
export const CLOSING_EPOCH = -1;

/** A partition that a share consumer fetches. */
export interface SessionPartition {
  readonly topicId: Uuid;
  readonly partition: number;
  /** The partition's error code in the last response; undefined if none has mentioned it. */
  reportedError: number | undefined;
}

/** The partitions that a share consumer fetches, remembered by the broker between its requests (KIP-932). */
export class ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  /** The epoch that the next request must have. */
  epoch = 1;
  isClosed = false;
  /** In the order in which they are read: those that returned records come last. */
  readonly partitions = new Map<string, SessionPartition>();
  /** The number of partitions that count towards the limit of all sessions. */
  countedPartitions = 0;
  /** Stops watching the connection. */
  endWatch: () => void = () => {};

  constructor(groupId: string, memberId: string) {
    this.groupId = groupId;
    this.memberId = memberId;
  }

  add(topicId: Uuid, partition: number): void {
    const key = `${topicId}:${partition}`;
    if (!this.partitions.has(key)) this.partitions.set(key, { topicId, partition, reportedError: undefined });
  }

  forget(topicId: Uuid, partition: number): void {
    this.partitions.delete(`${topicId}:${partition}`);
  }

  moveToEnd(partition: SessionPartition): void {
    const key = `${partition.topicId}:${partition.partition}`;
    if (this.partitions.delete(key)) this.partitions.set(key, partition);
  }
}

/**
 * The sessions of all share consumers of this node. None is evicted: at the limit, new ones are refused, as in Kafka.
 */
export class ShareSessions {
  readonly #sessionsMax: () => number;
  readonly #onClosed: (session: ShareSession) => void;
  /** Sessions by group, then by member. */
  readonly #groups = new Map<string, Map<string, ShareSession>>();
  #count = 0;
  #partitions = 0;

  /** `onClosed` is called when a consumer has left. */
  constructor(sessionsMax: () => number, onClosed: (session: ShareSession) => void) {
    this.#sessionsMax = sessionsMax;
    this.#onClosed = onClosed;
  }

  get size(): number {
    return this.#count;
  }

  has(groupId: string): boolean {
    return this.#groups.has(groupId);
  }

  /**
   * Opens a session, which ends with the connection, and replaces an earlier one of the same consumer. Returns the
   * error code if there are too many, or if the connection has closed while the request waited.
   */
  open(groupId: string, memberId: string, connection: AbortSignal): ShareSession | number {
    if (connection.aborted) return ErrorCode.SHARE_SESSION_NOT_FOUND;
    const earlier = this.#groups.get(groupId)?.get(memberId);
    if (earlier !== undefined) this.#remove(earlier);
    else if (this.#count >= this.#sessionsMax()) return ErrorCode.SHARE_SESSION_LIMIT_REACHED;
    const session = new ShareSession(groupId, memberId);
    const onGone = (): void => this.close(session);
    connection.addEventListener('abort', onGone);
    session.endWatch = () => connection.removeEventListener('abort', onGone);
    const group = this.#groups.get(groupId) ?? new Map<string, ShareSession>();
    this.#groups.set(groupId, group);
    group.set(memberId, session);
    this.#count++;
    return session;
  }

  /** Finds the session for a request with this epoch, or returns the error code. Closing requests have no epoch. */
  next(groupId: string, memberId: string, epoch: number): ShareSession | number {
    const session = this.#groups.get(groupId)?.get(memberId);
    if (session === undefined) return ErrorCode.SHARE_SESSION_NOT_FOUND;
    if (epoch === CLOSING_EPOCH) return session;
    if (epoch !== session.epoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    session.epoch = epoch === EPOCH_MAX ? 1 : epoch + 1;
    return session;
  }

  /** To be called after the partitions of a session have changed. False: there are too many, and it was closed. */
  touch(session: ShareSession): boolean {
    this.#partitions += session.partitions.size - session.countedPartitions;
    session.countedPartitions = session.partitions.size;
    if (this.#partitions <= PARTITIONS_MAX) return true;
    this.close(session);
    return false;
  }

  close(session: ShareSession): void {
    if (session.isClosed) return;
    this.#remove(session);
    this.#onClosed(session);
  }

  closeAll(): void {
    for (const group of [...this.#groups.values()]) for (const session of [...group.values()]) this.close(session);
  }

  #remove(session: ShareSession): void {
    const { groupId, memberId } = session;
    session.isClosed = true;
    session.endWatch();
    const group = this.#groups.get(groupId)!;
    group.delete(memberId);
    if (group.size === 0) this.#groups.delete(groupId);
    this.#count--;
    this.#partitions -= session.countedPartitions;
    session.countedPartitions = 0;
  }
}
