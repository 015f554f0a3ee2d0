import { assert, keptItems, NO_ITEMS, withItem } from '../../base/index.ts';
import { type Entry, EntryKind, type Index, type MembershipConfig, type Term } from '../../raft/index.ts';

/** A ConfChange entry in a checkpoint. */
interface StoredChange {
  readonly index: Index;
  readonly term: Term;
  /** Base64. */
  readonly data: string;
}

/** State in a checkpoint: the membership, and the later changes that are in segments. */
export interface MembershipImage {
  readonly index: Index;
  readonly config: MembershipConfig;
  readonly changes: readonly StoredChange[];
}

const NOBODY: MembershipConfig = { voters: [], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };

/** The membership of a log that never had one set. */
export const NO_MEMBERSHIP: MembershipImage = { index: 0, config: NOBODY, changes: [] };

/**
 * The last applied membership, and all later changes in the log, applied or not. So a Raft node starts without reading
 * segments, and no change is missed when its segment was deleted or compacted.
 */
export class MembershipRecord {
  #index: Index;
  #config: MembershipConfig;
  /** Oldest first; only those that are not applied: usually none, never two that are not committed. */
  #changes: readonly Entry[];
  /**
   * The previous state, kept while the entries that led to the current membership are not on disk: after a crash,
   * others may replace them.
   */
  #before: { readonly index: Index; readonly config: MembershipConfig; readonly changes: readonly Entry[] } | undefined;

  constructor({ index, config, changes }: MembershipImage) {
    this.#index = index;
    this.#config = config;
    this.#changes =
      changes.length === 0
        ? NO_ITEMS
        : changes.map((change) => ({
            index: change.index,
            term: change.term,
            kind: EntryKind.ConfChange,
            data: Buffer.from(change.data, 'base64'),
          }));
  }

  get index(): Index {
    return this.#index;
  }

  get config(): MembershipConfig {
    return this.#config;
  }

  /** The newest change that is not applied; undefined if there is none. */
  get newestChange(): Entry | undefined {
    return this.#changes.at(-1);
  }

  /** `durableIndex`: the last entry on disk. */
  set(index: Index, config: MembershipConfig, durableIndex: Index): void {
    assert(index >= this.#index, 'memberships are applied in the order of the log');
    if (this.#index <= durableIndex) {
      this.#before = { index: this.#index, config: this.#config, changes: this.#changes };
    }
    this.#index = index;
    this.#config = config;
    this.#changes = this.after(index);
  }

  /** Records an appended entry if it is a ConfChange. Copies its data. */
  append({ index, term, kind, data }: Entry): void {
    if (kind !== EntryKind.ConfChange || index <= this.#index) return;
    this.#changes = withItem(this.#changes, { index, term, kind, data: Buffer.from(data) });
  }

  truncateFrom(index: Index): void {
    this.#changes = keptItems(this.#changes, (change) => change.index < index);
  }

  after(index: Index): readonly Entry[] {
    assert(index >= this.#index, 'older changes are part of the membership');
    return keptItems(this.#changes, (change) => change.index > index);
  }

  /** State as of the last flushed entry; later changes are in the write-ahead log. */
  image(flushedIndex: Index, durableIndex: Index): MembershipImage {
    const present = { index: this.#index, config: this.#config, changes: this.#changes };
    const known = this.#index > durableIndex ? (this.#before ?? present) : present;
    const flushed = known.changes.filter((change) => change.index <= flushedIndex);
    const changes = flushed.map(({ index, term, data }) => ({ index, term, data: data.toString('base64') }));
    return { index: known.index, config: known.config, changes };
  }
}
