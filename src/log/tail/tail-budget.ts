import { assert, type Clock, type Timer } from '../../base/index.ts';
import type { Index } from '../../raft/index.ts';
import type { LogMetrics } from '../metrics.ts';

/**
 * Producers wait for a peer only while it frees at least this share of the limit (20 MB/s with the default) per period
 * of `PEER_WAIT_MS_MAX`.
 */
const PEER_SHARE_MIN = 1 / 16;
const PEER_WAIT_MS_MAX = 200;
/** Shares of the limit that producers, and the committed entries of followers, get however much the other side holds. */
const PRODUCER_SHARE = 1 / 4;
const FOLLOWER_SHARE = 1 / 2;
/** Leaders on other nodes wait from here on: after the flusher has begun, and before producers wait. */
const LEADERS_WAIT_SHARE = 3 / 4;
/** The budgets of all peers together. */
const GRANTED_SHARE = 1 / 2;

/** A log whose flushed entries can be evicted from memory. */
export interface TailHolder {
  /** Whether a peer that keeps up still needs entries up to `index`. */
  isNeededByPeer(index: Index): boolean;
  /** Evicts entries up to and including `index`; returns the freed bytes. */
  dropFlushed(index: Index): number;
}

interface FlushedPiece {
  readonly holder: TailHolder;
  readonly throughIndex: Index;
}

/**
 * Limits the memory of the tails of all logs of a node. Flushed entries stay as a cache until the limit is reached; the
 * oldest are evicted first. Unflushed entries cannot be evicted: when they alone reach the limit, producers must wait.
 *
 * Leaders on other nodes wait too, but only for committed entries, which the disk alone can free: to commit the others
 * may take further entries. Neither side waits while it has less than its share, so neither can starve the other.
 *
 * Producers also wait while the memory is full of entries that must still be sent to a peer that keeps up, as Kafka's
 * wait for every in-sync replica. Without its entries in memory, the peer would be served from disk, more slowly than
 * new records arrive, and never catch up. Producers do not wait for a peer that is much slower: a majority suffices.
 *
 * Entries that no majority can commit, which may last for hours, do not make producers wait: they are allowed in
 * addition to the limit, up to the same size again.
 */
export class TailBudget {
  readonly bytesMax: number;
  readonly #metrics: LogMetrics;
  readonly #clock: Clock;
  #flushed: FlushedPiece[] = [];
  #head = 0;
  /** Evictable, but a peer still needs them; oldest first. */
  #neededByPeers: FlushedPiece[] = [];
  /**
   * Runs while memory is over its limit because of `#neededByPeers`. `#freedBytes` counts what was freed since it was
   * set.
   */
  #peerTimer: Timer | undefined;
  #freedBytes = 0;
  #waiting: (() => void)[] = [];
  #waitingLeaders: (() => void)[] = [];
  /** Unflushed bytes of the logs that this node does not lead, and the committed part of them. */
  #followerBytes = 0;
  #followerCommittedBytes = 0;
  /** Unflushed bytes that no majority can commit at present. */
  #bytesWithoutQuorum = 0;
  /** True while waiting for room would never end (full disk): appends are accepted, and fail. */
  #isUnlimited = false;

  constructor(bytesMax: number, metrics: LogMetrics, clock: Clock) {
    this.bytesMax = bytesMax;
    this.#metrics = metrics;
    this.#clock = clock;
  }

  /** Bytes to be flushed, without those that are allowed in addition to the limit. */
  get unflushedBytes(): number {
    return this.#metrics.unflushedBytes - this.#exemptBytes;
  }

  /** Whether producers or leaders depend on a flush. */
  get isFull(): boolean {
    return this.unflushedBytes >= this.bytesMax || this.mustLeadersWait;
  }

  get grantedBytes(): number {
    return this.bytesMax * GRANTED_SHARE;
  }

  /** Undefined if there is room for entries from other nodes now. */
  waitAsFollower(): Promise<void> | undefined {
    return this.mustLeadersWait ? new Promise((resolve) => this.#waitingLeaders.push(resolve)) : undefined;
  }

  /** More of the unflushed bytes (fewer if negative) belong to followers. Admits nobody: see `update`. */
  addOfFollower(bytes: number, committedBytes: number): void {
    this.#followerBytes += bytes;
    this.#followerCommittedBytes += committedBytes;
  }

  /** Undefined if there is room now. */
  waitForRoom(): Promise<void> | undefined {
    if (this.#hasRoom || this.#isUnlimited) return undefined;
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  setUnlimited(open: boolean): void {
    this.#isUnlimited = open;
    if (!open) return;
    admit(this.#waiting);
    admit(this.#waitingLeaders);
  }

  added(bytes: number): void {
    this.#metrics.tailBytes += bytes;
    this.#metrics.unflushedBytes += bytes;
    if (this.#isOver) this.#evict();
  }

  /** A peer needs fewer entries than before. */
  onPeerProgress(): void {
    if (this.#neededByPeers.length > 0) this.update();
  }

  /** `bytes` more (fewer if negative) wait for a majority that is missing. */
  addWithoutQuorum(bytes: number): void {
    this.#bytesWithoutQuorum += bytes;
    this.update();
  }

  close(): void {
    this.#peerTimer?.cancel();
  }

  /** `bytes` of `holder`, up to `throughIndex`, were flushed. */
  flushed(holder: TailHolder, throughIndex: Index, bytes: number): void {
    this.#metrics.unflushedBytes -= bytes;
    this.#flushed.push({ holder, throughIndex });
    this.update();
  }

  /** `bytes` of unflushed entries were removed. */
  truncated(bytes: number): void {
    this.#metrics.tailBytes -= bytes;
    this.#metrics.unflushedBytes -= bytes;
    this.update();
  }

  /** `bytes` of flushed entries left memory without being evicted. */
  released(bytes: number): void {
    this.#metrics.tailBytes -= bytes;
    this.update();
  }

  get #hasRoom(): boolean {
    if (this.#peerTimer !== undefined) return false;
    const ownBytes = this.#metrics.unflushedBytes - this.#followerBytes;
    return this.unflushedBytes < this.bytesMax || ownBytes < this.bytesMax * PRODUCER_SHARE;
  }

  get mustLeadersWait(): boolean {
    if (this.#isUnlimited || this.#followerCommittedBytes < this.bytesMax * FOLLOWER_SHARE) return false;
    return this.unflushedBytes >= this.bytesMax * LEADERS_WAIT_SHARE;
  }

  /** Evicts what is over the limit, and admits those who need not wait any more. */
  update(): void {
    assert(this.#metrics.unflushedBytes >= 0, 'unflushed bytes are never negative');
    this.#evict();
    if (this.#hasRoom) admit(this.#waiting);
    if (!this.mustLeadersWait) admit(this.#waitingLeaders);
  }

  get #isOver(): boolean {
    return this.#metrics.tailBytes - this.#exemptBytes > this.bytesMax;
  }

  get #exemptBytes(): number {
    return Math.min(this.#bytesWithoutQuorum, this.bytesMax);
  }

  #evict(): void {
    this.#freedBytes += this.#dropNeeded(isUnneeded);
    while (this.#isOver && this.#head < this.#flushed.length) {
      const piece = this.#flushed[this.#head++]!;
      if (piece.holder.isNeededByPeer(piece.throughIndex)) this.#neededByPeers.push(piece);
      else this.#drop(piece);
    }
    if (this.#head > 1024 && this.#head * 2 > this.#flushed.length) {
      this.#flushed = this.#flushed.slice(this.#head);
      this.#head = 0;
    }
    this.#limitPeerWait();
  }

  /**
   * Evicts the oldest pieces of `#neededByPeers` that `canDrop` allows, while memory is over its limit; returns
   * the freed bytes.
   */
  #dropNeeded(canDrop: (piece: FlushedPiece) => boolean): number {
    let bytes = 0;
    let count = 0;
    while (this.#isOver && count < this.#neededByPeers.length && canDrop(this.#neededByPeers[count]!)) {
      bytes += this.#drop(this.#neededByPeers[count++]!);
    }
    if (count > 0) this.#neededByPeers.splice(0, count);
    return bytes;
  }

  #drop({ holder, throughIndex }: FlushedPiece): number {
    const bytes = holder.dropFlushed(throughIndex);
    this.#metrics.tailBytes -= bytes;
    return bytes;
  }

  #limitPeerWait(): void {
    const mustWait = this.#isOver && this.#neededByPeers.length > 0;
    const makesProgress = this.#freedBytes >= this.bytesMax * PEER_SHARE_MIN;
    if (mustWait && this.#peerTimer !== undefined && !makesProgress) return;
    this.#peerTimer?.cancel();
    this.#freedBytes = 0;
    this.#peerTimer = mustWait ? this.#clock.setTimer(PEER_WAIT_MS_MAX, () => this.#endPeerWait()) : undefined;
  }

  /** Evicts what slow peers still need: they are served from segments from now on. */
  #endPeerWait(): void {
    this.#peerTimer = undefined;
    this.#dropNeeded(() => true);
    this.update();
  }
}

function admit(waiting: (() => void)[]): void {
  if (waiting.length > 0) for (const resolve of waiting.splice(0)) resolve();
}

function isUnneeded({ holder, throughIndex }: FlushedPiece): boolean {
  return !holder.isNeededByPeer(throughIndex);
}
