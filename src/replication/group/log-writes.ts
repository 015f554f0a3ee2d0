import type { Limits } from '../../base/index.ts';
import type { PartitionLog } from '../../log/index.ts';
import type { AppendWork, Entry, HardState, Index } from '../../raft/index.ts';
import type { GroupMetrics } from '../metrics.ts';
import type { KeptBatch } from './batch-memory.ts';
import type { GroupMemory } from './group-memory.ts';

interface PendingWork {
  readonly work: AppendWork;
  /** The number of the log's append that makes the work durable. */
  readonly appendNumber: number;
  onEnded: (() => void) | undefined;
}

export interface WritesOwner {
  /** Entries from this index on are about to be truncated. */
  onTruncating(from: Index): void;
}

/** Never written to. */
const NO_WORKS: PendingWork[] = [];

/**
 * Writes what the Raft node hands out: appends the entries that the log does not have yet, and returns each work, in
 * order, when it is durable. Bounded by the unwritten entries that the log may hold.
 */
export class LogWrites {
  readonly #log: PartitionLog;
  readonly #limits: Limits;
  readonly #memory: GroupMemory;
  readonly #metrics: GroupMetrics;
  readonly #owner: WritesOwner;
  #works = NO_WORKS;
  #head = 0;
  /** The number of the newest append to the log. */
  #lastAppend: number;

  constructor(log: PartitionLog, memory: GroupMemory, metrics: GroupMetrics, owner: WritesOwner, limits: Limits) {
    this.#limits = limits;
    this.#log = log;
    this.#memory = memory;
    this.#metrics = metrics;
    this.#owner = owner;
    this.#lastAppend = log.durableAppend;
  }

  /**
   * Appends a proposal before the Raft node hands it out, so that it is in the log when the call returns. `kept`: the
   * memory that contains it; undefined if the log copies it.
   */
  propose(entry: Entry, kept: KeptBatch | undefined, mayWait = false): void {
    const options = { owned: kept !== undefined, onReleased: kept?.onReleased, mayWait };
    this.#lastAppend = this.#log.append([entry], this.#commitHint(), options);
  }

  add(work: AppendWork): void {
    if (!work.mayWait) this.#log.flushCached();
    const pending = { work, appendNumber: this.#append(work), onEnded: undefined };
    // Usually it is the only one, and `push` would make room for 16 more.
    if (this.#works.length === 0) this.#works = [pending];
    else this.#works.push(pending);
  }

  /** Undefined if all works are durable. */
  get newest(): AppendWork | undefined {
    return this.#works.at(-1)?.work;
  }

  /** Calls `onEnded` when the newest work is durable or dropped. */
  afterNewest(onEnded: () => void): void {
    const pending = this.#works.at(-1)!;
    // If the newest work has a callback, it is an earlier message's: this message has added nothing to wait for.
    if (pending.onEnded === undefined) pending.onEnded = onEnded;
    else onEnded();
  }

  /** Removes and returns the next work if it is durable; undefined otherwise. */
  takeDurable(): AppendWork | undefined {
    const pending = this.#works[this.#head];
    if (pending === undefined || pending.appendNumber > this.#log.durableAppend) return undefined;
    this.#head++;
    if (this.#head === this.#works.length) this.clear();
    // Under steady load the list is never empty, and finished works would keep their entries in memory.
    else if (this.#head * 2 >= this.#works.length) {
      this.#works = this.#works.slice(this.#head);
      this.#head = 0;
    }
    pending.onEnded?.();
    return pending.work;
  }

  /** Drops all works: nobody waits for them any more. */
  clear(): void {
    for (let at = this.#head; at < this.#works.length; at++) this.#works[at]!.onEnded?.();
    this.#works = NO_WORKS;
    this.#head = 0;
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
   * Appends the entries that the log does not have yet: proposals of this node are already there. Returns the number of
   * the append to wait for.
   */
  #append({ entries, hardState, mayWait }: AppendWork): number {
    const log = this.#log;
    let known = 0;
    const last = entries.at(-1);
    if (last !== undefined && last.index <= log.lastIndex && log.termAt(last.index) === last.term)
      known = entries.length;
    while (known < entries.length && log.termAt(entries[known]!.index) === entries[known]!.term) known++;
    // A commit index alone is not written, because others would wait for that write: a later append includes it.
    if (known === entries.length && !this.#changesMoreThanCommit(hardState)) return this.#lastAppend;
    const added = known === 0 ? entries : entries.slice(known);
    const first = added[0]?.index ?? 0;
    if (first > 0 && first <= log.lastIndex) {
      this.#metrics.truncations++;
      this.#memory.detach();
      this.#owner.onTruncating(first);
    }
    this.#metrics.entriesAppended += added.length;
    const options = this.#memory.received.takeOwnership(added);
    this.#lastAppend = log.append(added, hardState, mayWait ? { ...options, mayWait } : options);
    return this.#lastAppend;
  }

  #changesMoreThanCommit(hardState: HardState | undefined): boolean {
    if (hardState === undefined) return false;
    const { term, vote, isCaching } = this.#log.hardState;
    return hardState.term !== term || hardState.vote !== vote || hardState.isCaching !== isCaching;
  }

  /**
   * From time to time, the commit index to store with an append: after a restart, the node then knows at once which
   * records it can serve.
   */
  #commitHint(): HardState | undefined {
    const { hardState, commitIndex } = this.#log;
    return commitIndex - hardState.commit < this.#limits.commitHintEntries
      ? undefined
      : { ...hardState, commit: commitIndex };
  }
}
