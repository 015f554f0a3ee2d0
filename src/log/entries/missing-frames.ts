import { NO_ITEMS } from '../../base/index.ts';
import type { ReplicaId } from '../../raft/index.ts';
import type { DerivedState } from '../state/derived-state.ts';
import type { TailEntry } from '../tail/tail-entry.ts';
import type { LogId, Offset } from '../types.ts';
import type { FrameQueue } from '../wal/wal.ts';
import type { WalOwner } from '../wal/wal-item.ts';
import { NoteItem } from './log-items.ts';

/** The part of a log that `MissingFrames` needs. */
interface IncompleteLog extends WalOwner {
  readonly id: LogId;
  readonly number: number;
  readonly replicaId: ReplicaId;
  readonly state: DerivedState;
}

/**
 * Frames that the write-ahead log must contain before anything else of a log: its creation, its membership, and entries
 * that the other replicas committed while the local disk was full. After a failed write they are queued again.
 */
export class MissingFrames {
  readonly #log: IncompleteLog;
  readonly #queue: Pick<FrameQueue, 'push'>;
  /** True while neither the write-ahead log nor the checkpoint contains the log. */
  #needsCreation = false;
  #needsMembership = false;
  /** Oldest first. */
  #entries: readonly TailEntry[] = NO_ITEMS;

  constructor(log: IncompleteLog, queue: Pick<FrameQueue, 'push'>) {
    this.#log = log;
    this.#queue = queue;
  }

  get firstIndex(): number | undefined {
    return this.#entries[0]?.index;
  }

  /** Offset of the first missing record; undefined if there is none. */
  get firstOffset(): Offset | undefined {
    return this.#entries[0]?.baseOffset;
  }

  addCreation(): void {
    this.#needsCreation = true;
  }

  /** Returns false if it is missing already. */
  addMembership(): boolean {
    if (this.#needsMembership) return false;
    this.#needsMembership = true;
    return true;
  }

  /** `entries` replace those that were missing before. */
  setEntries(entries: readonly TailEntry[]): void {
    this.#entries = entries;
  }

  /** Called when a snapshot has replaced the log: it is on disk with its membership. */
  forget(): void {
    this.#needsMembership = false;
    this.#entries = NO_ITEMS;
  }

  /** Queues all missing frames; called before each append. */
  push(): void {
    this.pushCreation();
    if (this.#entries !== NO_ITEMS) this.#pushEntries();
    // Last, because a membership implies that its entry is committed. Before these entries, it would seem to refer to
    // those that they replace.
    if (this.#needsMembership) this.#pushMembership();
  }

  /** Queues the creation if it is missing: replay ignores all frames of a log before it. */
  pushCreation(): void {
    if (this.#needsCreation) this.#pushCreation();
  }

  #pushCreation(): void {
    this.#needsCreation = false;
    const { id, number, replicaId } = this.#log;
    const created = replicaId === 0 ? id : { ...id, replicaId };
    const onFailed = (): void => this.addCreation();
    this.#queue.push(NoteItem.create(this.#log, number, created, { onDurable: () => undefined, onFailed }));
  }

  #pushEntries(): void {
    const entries = this.#entries;
    this.#entries = NO_ITEMS;
    for (const entry of entries) this.#queue.push(entry);
  }

  #pushMembership(): void {
    this.#needsMembership = false;
    const { number, state } = this.#log;
    const { index, config } = state.members;
    const onFailed = (): void => void this.addMembership();
    this.#queue.push(NoteItem.membership(this.#log, number, index, config, { onDurable: () => undefined, onFailed }));
  }
}
