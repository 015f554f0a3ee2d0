import { NO_ITEMS } from '../base/index.ts';
import type { ReadState } from './ready.ts';
import type { Index, NodeId } from './types.ts';

/** A read that waits for the confirmation that its node still leads. */
interface PendingRead {
  /** The attempt that confirms the read once a quorum has acknowledged its heartbeats. */
  readonly readId: number;
  /** The node that requested it (this one or a follower), and that node's number for the request. */
  readonly from: NodeId;
  readonly requestId: number;
  readonly index: Index;
}

/**
 * The reads of one node. Those that it must confirm as leader wait in order of arrival; the results of its own reads
 * are collected for `ready()`.
 */
export class ReadQueue {
  /** Numbers continue through all terms of this node, so that no late response confirms a newer read. */
  #lastReadId = 0;
  #lastRequestId: number;
  readonly #pending: PendingRead[] = [];
  /** Requested before the leader had committed an entry of its term. */
  readonly #postponed: { readonly from: NodeId; readonly requestId: number }[] = [];
  /** No heartbeat has been sent since the newest pending reads arrived. */
  #attemptDue = false;
  states: ReadState[] = [];
  dropped: number[] = [];

  constructor(requestIdBase: number) {
    this.#lastRequestId = requestIdBase;
  }

  newRequestId(): number {
    return ++this.#lastRequestId;
  }

  get waiting(): number {
    return this.#pending.length + this.#postponed.length;
  }

  postpone(from: NodeId, requestId: number): void {
    this.#postponed.push({ from, requestId });
  }

  takePostponed(): readonly { readonly from: NodeId; readonly requestId: number }[] {
    return this.#postponed.length === 0 ? NO_ITEMS : this.#postponed.splice(0);
  }

  /** Adds a read that the next attempt confirms, whose heartbeats have not been sent yet. */
  add(from: NodeId, requestId: number, index: Index): void {
    this.#pending.push({ readId: this.#lastReadId + 1, from, requestId, index });
    this.#attemptDue = true;
  }

  get attemptDue(): boolean {
    return this.#attemptDue;
  }

  /**
   * The attempt number for a heartbeat that is sent now: a new attempt if one is due, otherwise the newest one that
   * reads wait for; 0: none.
   */
  attemptForHeartbeat(): number {
    if (this.#attemptDue) {
      this.#lastReadId++;
      this.#attemptDue = false;
    }
    return this.#pending.length === 0 ? 0 : this.#lastReadId;
  }

  /** Removes and returns, in order, the reads for which `isConfirmed` returns true. */
  takeConfirmed(isConfirmed: (readId: number) => boolean): readonly PendingRead[] {
    let count = 0;
    while (count < this.#pending.length && isConfirmed(this.#pending[count]!.readId)) count++;
    return count === 0 ? [] : this.#pending.splice(0, count);
  }

  /** Leadership is lost: this node's own reads are reported as dropped, those of other nodes time out. */
  dropAll(self: NodeId): void {
    for (const read of this.#pending) if (read.from === self) this.dropped.push(read.requestId);
    for (const read of this.#postponed) if (read.from === self) this.dropped.push(read.requestId);
    this.#pending.length = 0;
    this.#postponed.length = 0;
    this.#attemptDue = false;
  }
}
