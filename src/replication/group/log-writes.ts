import type { SharedBuffer } from '../../base/index.ts';
import type { PartitionLog, TimestampMs } from '../../log/index.ts';
import type { AppendWork, Entry, HardState, Index } from '../../raft/index.ts';
import type { GroupMetrics } from '../metrics.ts';

interface PendingWork {
  readonly work: AppendWork;
  /** The number of the log's append that makes the work durable. */
  readonly appendNumber: number;
  onEnded: (() => void) | undefined;
  next: PendingWork | undefined;
}

export interface WritesOwner {
  /** Entries from this index on are about to be truncated. */
  onTruncating(from: Index): void;
}

/**
 * Writes what the Raft node hands out: appends the entries that the log does not have yet, and returns each work, in
 * order, when it is durable. Bounded by the unwritten entries that the log may hold.
 */
export class LogWrites {
  readonly #log: PartitionLog;
  readonly #metrics: GroupMetrics;
  readonly #owner: WritesOwner;
  #oldest: PendingWork | undefined;
  #newest: PendingWork | undefined;
  /** The number of the newest append to the log. */
  #lastAppend: number;
  /** The number of the append of the newest proposal, until it is durable; else 0. */
  #proposedAppend = 0;

  constructor(log: PartitionLog, metrics: GroupMetrics, owner: WritesOwner) {
    this.#log = log;
    this.#metrics = metrics;
    this.#owner = owner;
    this.#lastAppend = log.durableAppend;
  }

  /** Appends a batch of this leader, which is in no work. See RaftLogStorage.propose. */
  propose(batch: Buffer, memory: SharedBuffer | undefined, mayWait: boolean, nowMs: TimestampMs): Entry {
    const entry = this.#log.propose(batch, memory, mayWait, nowMs);
    this.#lastAppend = this.#log.lastAppend;
    this.#proposedAppend = this.#lastAppend;
    return entry;
  }

  /** Called when more of the log is durable. Returns whether that may concern proposals. */
  takeProposed(): boolean {
    if (this.#proposedAppend === 0) return false;
    if (this.#proposedAppend <= this.#log.durableAppend) this.#proposedAppend = 0;
    return true;
  }

  /** `memory`: the buffer that has the work's entries, if they have just been received. */
  add(work: AppendWork, memory: SharedBuffer | undefined): void {
    if (!work.mayWait) this.#log.flushCached();
    const pending = { work, appendNumber: this.#append(work, memory), onEnded: undefined, next: undefined };
    if (this.#newest === undefined) this.#oldest = pending;
    else this.#newest.next = pending;
    this.#newest = pending;
  }

  /** Undefined if all works are durable. */
  get newest(): AppendWork | undefined {
    return this.#newest?.work;
  }

  /** Calls `onEnded` when the newest work is durable or dropped. */
  afterNewest(onEnded: () => void): void {
    const pending = this.#newest!;
    // If the newest work has a callback, it is an earlier message's: this message has added nothing to wait for.
    if (pending.onEnded === undefined) pending.onEnded = onEnded;
    else onEnded();
  }

  /** Removes and returns the next work if it is durable; undefined otherwise. */
  takeDurable(): AppendWork | undefined {
    const pending = this.#oldest;
    if (pending === undefined || pending.appendNumber > this.#log.durableAppend) return undefined;
    this.#oldest = pending.next;
    if (pending === this.#newest) this.#newest = undefined;
    pending.onEnded?.();
    return pending.work;
  }

  /** Drops all works and proposals: nobody waits for them any more. */
  clear(): void {
    for (let pending = this.#oldest; pending !== undefined; pending = pending.next) pending.onEnded?.();
    this.#oldest = undefined;
    this.#newest = undefined;
    this.#proposedAppend = 0;
  }

  /** For a group that is closed with all its entries in the log: writes them, then removes `HardState.isCaching`. */
  endCaching(): void {
    const { term, vote, commit, isCaching } = this.#log.hardState;
    if (isCaching === true) this.#log.append([], { term, vote, commit });
  }

  /** Called when the whole log is durable, whatever was appended before. */
  restart(): void {
    this.#lastAppend = this.#log.durableAppend;
  }

  /**
   * Appends the entries that the log does not have yet. Returns the number of the append to wait for.
   */
  #append({ entries, hardState, mayWait }: AppendWork, memory: SharedBuffer | undefined): number {
    const log = this.#log;
    let known = 0;
    const { lastIndex } = log;
    for (; known < entries.length; known++) {
      const { index, term } = entries[known]!;
      if (index > lastIndex || log.termAt(index) !== term) break;
    }
    // A commit index alone is not written, because others would wait for that write: a later append includes it.
    if (known === entries.length && !this.#changesMoreThanCommit(hardState)) return this.#lastAppend;
    const added = known === 0 ? entries : entries.slice(known);
    const first = added[0]?.index ?? 0;
    if (first > 0 && first <= log.lastIndex) {
      this.#metrics.truncations++;
      this.#owner.onTruncating(first);
    }
    this.#metrics.entriesAppended += added.length;
    this.#lastAppend = log.append(added, hardState, { memory, mayWait });
    return this.#lastAppend;
  }

  #changesMoreThanCommit(hardState: HardState | undefined): boolean {
    if (hardState === undefined) return false;
    const { term, vote, isCaching } = this.#log.hardState;
    return hardState.term !== term || hardState.vote !== vote || hardState.isCaching !== isCaching;
  }
}
