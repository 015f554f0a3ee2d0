import { assert } from '../../src/base/index.ts';
import { entrySizeBytes } from '../../src/raft/entry-ring.ts';
import {
  type Entry,
  EntryKind,
  type HardState,
  type Index,
  type MembershipConfig,
  type Snapshot,
  type Storage,
  type Term,
} from '../../src/raft/index.ts';

const NO_MEMBERS: MembershipConfig = {
  voters: [],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

/** A log in memory, where everything is durable at once, for tests, scenarios and benchmarks of the core alone. */
export class MemoryStorage implements Storage {
  hardState: HardState = { term: 0, vote: 0, commit: 0 };
  /** Sent to a node that is too far behind. The caller keeps it up to date. */
  newestSnapshot: Snapshot | undefined;
  /** The membership according to the applied entries. */
  membership: MembershipConfig = NO_MEMBERS;
  /** Index and term of the entry before the first one, whose data has been removed. */
  #baseIndex: Index = 0;
  #baseTerm: Term = 0;
  #entries: Entry[] = [];

  initialState(): { hardState: HardState; membership: MembershipConfig } {
    return { hardState: this.hardState, membership: this.membership };
  }

  get firstIndex(): Index {
    return this.#baseIndex + 1;
  }

  get lastIndex(): Index {
    return this.#baseIndex + this.#entries.length;
  }

  term(index: Index): Term | undefined {
    return index === this.#baseIndex ? this.#baseTerm : this.#entries[index - this.firstIndex]?.term;
  }

  entries(from: Index, to: Index, bytesMax: number): readonly Entry[] {
    const start = from - this.firstIndex;
    let end = start;
    let bytes = 0;
    while (end < to - this.firstIndex) {
      bytes += entrySizeBytes(this.#entries[end]!);
      if (bytes > bytesMax && end > start) break;
      end++;
    }
    return this.#entries.slice(start, end);
  }

  confChangeHistory(): readonly Entry[] {
    return this.#entries.filter(({ kind }) => kind === EntryKind.ConfChange);
  }

  snapshot(): Snapshot | undefined {
    return this.newestSnapshot;
  }

  /** Replaces everything from the first of `entries` on. */
  append(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const from = entries[0]!.index - this.firstIndex;
    assert(from >= 0 && from <= this.#entries.length, 'entries follow what is stored');
    this.#entries.length = from;
    for (const entry of entries) this.#entries.push(entry);
  }

  /** Replaces everything by a snapshot. */
  install(snapshot: Snapshot): void {
    this.#entries = [];
    this.#baseIndex = snapshot.index;
    this.#baseTerm = snapshot.term;
    this.membership = snapshot.membership;
  }

  /** Removes the entries up to and including `index`. */
  compact(index: Index): void {
    const term = this.term(index);
    assert(term !== undefined && index > this.#baseIndex, 'the log is compacted up to an entry that it holds');
    this.#entries = this.#entries.slice(index - this.#baseIndex);
    this.#baseIndex = index;
    this.#baseTerm = term;
  }

  all(): readonly Entry[] {
    return this.#entries;
  }
}
