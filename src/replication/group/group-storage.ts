import type { PartitionLog } from '../../log/index.ts';
import type { Entry, Index, MembershipConfig, NodeId, ReplicaId, Snapshot, Storage, Term } from '../../raft/index.ts';
import { batchToCeiling } from '../append/offset-ceiling.ts';

const NO_ENTRIES: readonly Entry[] = [];

export interface StorageOwner {
  /** Returns a snapshot for followers that need entries which the log no longer has. */
  offerSnapshot(): Snapshot | undefined;
  /** Receives the entries that the Raft node reads, to keep their memory as long as it may use them. */
  onRead(entries: readonly Entry[]): void;
  /** Whether the log is known to have every entry that was acknowledged from memory, whatever its hard state says. */
  readonly hasAllCached: boolean;
  /** See Storage.isOnlyPeer. */
  isOnlyPeer(node: NodeId): boolean;
}

/** Implements the Raft node's `Storage` with the log of a partition. */
export class GroupStorage implements Storage {
  readonly #log: PartitionLog;
  readonly #membership: MembershipConfig;
  readonly #owner: StorageOwner;

  constructor(log: PartitionLog, membership: MembershipConfig, owner: StorageOwner) {
    this.#log = log;
    this.#membership = membership;
    this.#owner = owner;
  }

  snapshot(): Snapshot | undefined {
    return this.#owner.offerSnapshot();
  }

  dataAfterLoss(term: Term): Buffer | undefined {
    return this.#owner.hasAllCached ? undefined : batchToCeiling(this.#log, term);
  }

  isOnlyPeer(node: NodeId): boolean {
    return this.#owner.isOnlyPeer(node);
  }

  initialState(): ReturnType<Storage['initialState']> {
    const { hardState, commitIndex, lastIndex, lastTerm } = this.#log;
    // A failed write can take the term of entries that stay because they are committed. No vote in that term was sent.
    const raised = hardState.term < lastTerm ? { term: lastTerm, vote: 0 } : undefined;
    const commit = Math.min(commitIndex, lastIndex);
    return { hardState: { ...hardState, ...raised, commit }, membership: this.#membership };
  }

  get replicaId(): ReplicaId {
    return this.#log.replicaId;
  }

  get firstIndex(): Index {
    return this.#log.firstIndex;
  }

  get lastIndex(): Index {
    return this.#log.lastIndex;
  }

  term(index: Index): Term | undefined {
    return this.#log.termAt(index);
  }

  entries(from: Index, to: Index, bytesMax: number): readonly Entry[] | undefined {
    const entries = this.#log.failure === undefined ? this.#log.entriesInMemory(from, to, bytesMax) : undefined;
    if (entries !== undefined) this.#owner.onRead(entries);
    return entries;
  }

  confChangeHistory(): readonly Entry[] {
    return this.#log.confChangeHistory();
  }

  confChanges(from: Index, to: Index): readonly Entry[] {
    const changes = this.#log.confChangesAfter(from - 1);
    return changes.length === 0 ? NO_ENTRIES : changes.filter(({ index }) => index < to);
  }
}
