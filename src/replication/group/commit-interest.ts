import { type AppendResponseMessage, type Entry, EntryKind, type Index } from '../../raft/index.ts';
import type { GroupContext } from './group-types.ts';

/** With a longer heartbeat interval, a follower would be too far behind for its first reader. */
const DELAY_MS_MAX = 100;
/** A consumer does not wait at the follower between two fetches. */
const READER_MS = 1_000;

/**
 * Decides whether a follower needs each new commit index at once. Otherwise it learns it from the next append or
 * heartbeat, which halves the messages for a single record.
 */
export class CommitInterest {
  readonly #context: GroupContext;
  /** A recovery commits a transaction only if the surviving replica knew that the decision was committed. */
  readonly #isInternal: boolean;
  #readMs: number | undefined;
  /** The last entry that takes effect only when it is committed, such as a membership change. */
  #urgentIndex: Index = 0;

  constructor(context: GroupContext, topic: string) {
    this.#context = context;
    this.#isInternal = context.isInternal(topic);
  }

  noteRead(): void {
    this.#readMs = this.#context.clock.monotonicMs();
  }

  noteEntries(entries: readonly Entry[]): void {
    for (const { kind, index } of entries) if (kind !== EntryKind.Data) this.#urgentIndex = index;
  }

  /** Returns the response to send. `isWatched`: someone waits for the next committed record. */
  mark(response: AppendResponseMessage, commitIndex: Index, isWatched: boolean): AppendResponseMessage {
    const { clock, settings } = this.#context;
    if (response.reject || isWatched || this.#isInternal || this.#urgentIndex > commitIndex) return response;
    if (settings.heartbeatIntervalMs > DELAY_MS_MAX) return response;
    if (this.#readMs !== undefined && clock.monotonicMs() < this.#readMs + READER_MS) return response;
    if (response.toReplica !== undefined) return { ...response, commitMayWait: true };
    // A spread that adds a property takes several times as long.
    const { type, from, to, term, index, reject, hintIndex, hintTerm } = response;
    return { type, from, to, term, index, reject, hintIndex, hintTerm, commitMayWait: true };
  }
}
