import type { NodeId } from '../../raft/index.ts';
import type { Budgets, SendBudget } from '../../transport/index.ts';

const PIECE_BYTES_MAX = 1 << 20;
/** A message takes at most this share of a budget, so that several are under way. */
const PIECE_SHARE = 1 / 4;
/** Catching up leaves this share of the budget free, so that live entries find room at once. */
const LIVE_SHARE = 1 / 2;
/** While both wait, catching up gets one byte for this many live ones. */
const LIVE_BYTES_PER_OLD = 3;
/** Number of groups that get a turn within one turn of the event loop. */
const TURNS_AT_ONCE = 64;

/** A group that has entries in memory for the peer. */
export interface LiveSender {
  /** Sends before it returns, if it still has something to send. */
  takeTurn(peer: NodeId): void;
}

/** Room in a budget for entries that are about to be read from disk. */
export interface Reservation {
  readonly bytesMax: number;
  /** To be called once, after the entries were sent. */
  end(sentBytes: number): void;
}

/** Receives undefined if nothing can be sent to the peer. */
export type OldSender = (reservation: Reservation | undefined) => void;

/**
 * Decides which group uses the budget of one peer next. Groups wait in order for one message each: those with entries in
 * memory (live) in one queue, those with entries on disk (old) in another. A group is in each queue at most once.
 */
export class PeerTurns {
  readonly #peer: NodeId;
  readonly #budgets: Pick<Budgets, 'to'> | undefined;
  readonly #defer: (callback: () => void) => void;
  readonly #live = new Set<LiveSender>();
  readonly #old = new Map<object, OldSender>();
  /** Promised to groups, and not yet counted by the transport. */
  #reservedBytes = 0;
  /** The part of that for entries that are being read from disk. */
  #readingBytes = 0;
  /** Bytes of old entries that may go before live ones, earned while they waited. See `LIVE_BYTES_PER_OLD`. */
  #owedBytes = 0;
  #current: LiveSender | undefined;
  #isScheduled = false;

  constructor(peer: NodeId, budgets: Pick<Budgets, 'to'> | undefined, defer: (callback: () => void) => void) {
    this.#peer = peer;
    this.#budgets = budgets;
    this.#defer = defer;
  }

  /** Returns the size of the message that `sender` may send now. After 0, it gets a turn later. */
  admit(sender: LiveSender): number {
    const budget = this.#budgets?.to(this.#peer);
    // The transport drops the message, from which Raft learns that it must probe.
    if (budget === undefined) return PIECE_BYTES_MAX;
    const isNext = this.#live.size === 0 || sender === this.#current;
    if (isNext && budget.freeBytes > this.#reservedBytes) {
      this.#current = undefined;
      return pieceBytesOf(budget);
    }
    this.#live.add(sender);
    return 0;
  }

  /** Counts a live message until `release`. */
  reserve(bytes: number): void {
    this.#reservedBytes += bytes;
    if (this.#old.size > 0) this.#owedBytes += bytes / LIVE_BYTES_PER_OLD;
  }

  release(bytes: number): void {
    this.#reservedBytes -= bytes;
    this.wake();
  }

  /** Calls `sender` when it is the turn of `group` to read old entries. Cancels its earlier request. */
  awaitOld(group: object, sender: OldSender): void {
    this.#old.get(group)?.(undefined);
    this.#old.set(group, sender);
    this.wake();
  }

  leave(group: LiveSender): void {
    this.#live.delete(group);
    this.#old.get(group)?.(undefined);
    this.#old.delete(group);
  }

  /** To be called when the budget may have grown. */
  wake(): void {
    if (this.#isScheduled || this.#live.size + this.#old.size === 0) return;
    this.#isScheduled = true;
    this.#defer(() => {
      let turns = 0;
      while (turns < TURNS_AT_ONCE && this.#giveTurn()) turns++;
      this.#isScheduled = false;
      if (turns === TURNS_AT_ONCE) this.wake();
    });
  }

  #giveTurn(): boolean {
    const budget = this.#budgets?.to(this.#peer);
    if (budget === undefined) return this.#giveLiveTurn() || this.#giveOldTurn(undefined, false);
    const freeBytes = budget.freeBytes - this.#reservedBytes;
    if (freeBytes <= 0) return false;
    // Slow reads must not take up the whole budget, nor earn a long run of turns.
    const oldBytesMax = budget.sizeBytes * (1 - LIVE_SHARE);
    this.#owedBytes = Math.min(this.#owedBytes, oldBytesMax);
    if (this.#readingBytes >= oldBytesMax) return this.#giveLiveTurn();
    if (this.#owedBytes >= pieceBytesOf(budget) && this.#giveOldTurn(budget, true)) return true;
    return this.#giveLiveTurn() || (freeBytes > budget.sizeBytes * LIVE_SHARE && this.#giveOldTurn(budget, false));
  }

  #giveLiveTurn(): boolean {
    const [sender] = this.#live;
    if (sender === undefined) return false;
    this.#live.delete(sender);
    this.#current = sender;
    sender.takeTurn(this.#peer);
    this.#current = undefined;
    return true;
  }

  #giveOldTurn(budget: SendBudget | undefined, isOwed: boolean): boolean {
    const [first] = this.#old;
    if (first === undefined || !isOwed) this.#owedBytes = 0;
    if (first === undefined) return false;
    const [group, sender] = first;
    this.#old.delete(group);
    sender(budget && this.#reserveOld(pieceBytesOf(budget), isOwed));
    return true;
  }

  #reserveOld(bytesMax: number, isOwed: boolean): Reservation {
    this.#reservedBytes += bytesMax;
    this.#readingBytes += bytesMax;
    if (isOwed) this.#owedBytes -= bytesMax;
    const end = (sentBytes: number): void => {
      if (isOwed) this.#owedBytes += bytesMax - sentBytes;
      this.#readingBytes -= bytesMax;
      this.release(bytesMax);
    };
    return { bytesMax, end };
  }
}

function pieceBytesOf({ sizeBytes }: SendBudget): number {
  return Math.min(PIECE_BYTES_MAX, Math.ceil(sizeBytes * PIECE_SHARE));
}
