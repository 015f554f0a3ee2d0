import type { PartitionLog } from '../../log/index.ts';
import type { Index } from '../../raft/index.ts';
import type { GroupEvents } from './group-events.ts';
import type { GroupTimes } from './group-times.ts';

/** How far a group's entries are committed and acknowledged. Tells the log first, and then the listeners. */
export class CommitPosition {
  readonly #log: PartitionLog;
  readonly #times: GroupTimes;
  readonly #events: GroupEvents;
  #committed: Index;
  /** The last index that a majority has cached. */
  #cached: Index = 0;
  /**
   * The commit index that a leader sent with its first append to an empty log; 0 if the log was not empty. Undefined
   * before.
   */
  #emptyUpTo: Index | undefined;

  constructor(log: PartitionLog, times: GroupTimes, events: GroupEvents) {
    this.#log = log;
    this.#times = times;
    this.#events = events;
    this.#committed = log.commitIndex;
    if (log.lastIndex > 0) this.#emptyUpTo = 0;
  }

  get committed(): Index {
    return this.#committed;
  }
  /** The index up to which producers get their acknowledgement, and consumers read. */
  get acknowledged(): Index {
    return Math.max(this.#committed, this.#cached);
  }
  /** Whether a log that began empty has what was committed when its leader first wrote to it. */
  get isFilled(): boolean {
    return this.#committed >= (this.#emptyUpTo ?? Number.POSITIVE_INFINITY);
  }

  onAppend(leaderCommit: Index): void {
    this.#emptyUpTo ??= leaderCommit;
  }

  commitTo(commitIndex: Index): void {
    const index = Math.min(commitIndex, this.#log.lastIndex);
    if (index <= this.#committed) return;
    this.#times.committed(index, index - this.#committed);
    this.#committed = index;
    this.#log.commitTo(index);
    this.#events.committed(index);
  }

  cacheTo(index: Index): void {
    if (index <= this.acknowledged) return;
    this.#cached = index;
    this.#log.exposeTo(index);
    this.#events.cached(index);
  }

  onTruncating(from: Index): void {
    this.#cached = Math.min(this.#cached, from - 1);
    this.#events.truncated(from);
  }

  /** A snapshot has replaced the log. */
  onReplaced(): void {
    this.#committed = Math.max(this.#committed, this.#log.commitIndex);
    this.#cached = 0;
  }
}
