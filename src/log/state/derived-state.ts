import type { Limits } from '../../base/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import { type Entry, EntryKind, type Index, type Term } from '../../raft/index.ts';
import type { Offset, TimestampMs, TrackedEnd } from '../types.ts';
import type { LogFacts, LogImage } from './log-image.ts';
import { MembershipRecord, NO_MEMBERSHIP } from './membership-record.ts';
import { ProducerTable, type TableLimit } from './producer-table.ts';
import { RemoteRecord } from './remote-record.ts';
import { TermHistory } from './term-history.ts';
import { TransactionTable } from './transaction-table.ts';

/** The part that a checkpoint stores, without the producers. */
type DerivedFacts = Pick<LogFacts, 'terms' | 'committedIndex' | 'transactions' | 'membership' | 'remote'>;
type DerivedImage = DerivedFacts & Pick<LogImage, 'producers'>;

/**
 * State that follows from the entries of a log: terms, producers, transactions and membership. Updated in the same step
 * as each append and truncation.
 */
export class DerivedState {
  readonly producers: ProducerTable;
  terms!: TermHistory;
  transactions!: TransactionTable;
  members!: MembershipRecord;
  readonly remote = new RemoteRecord();
  /** Called when a committed entry says that the log begins at an offset. */
  onBegin: ((offset: Offset) => void) | undefined;
  /** Producers and transactions already include the entries up to this index; only replay appends older ones. */
  #trackedIndex!: Index;
  /** The term of the last entry, or -1 if that is not known. With the next field, a usual batch needs only `producers`. */
  #lastTerm: Term = -1;
  /** Whether `transactions` or `remote` may wait for a commit. */
  #mayAwaitCommit = true;
  readonly #limits: Limits;

  constructor(image: DerivedImage, limit: TableLimit, limits: Limits) {
    this.#limits = limits;
    this.producers = new ProducerTable(limit, limits);
    this.load(image);
  }

  /** Replaces the whole state by `image`. */
  load({ terms, committedIndex, producers, transactions, membership, remote }: DerivedImage): void {
    this.terms = new TermHistory(terms);
    this.transactions = new TransactionTable(this.#limits);
    this.transactions.load(transactions);
    this.producers.load(producers);
    this.members = new MembershipRecord(membership ?? NO_MEMBERSHIP);
    this.remote.load(remote);
    this.#trackedIndex = committedIndex;
    this.#lastTerm = -1;
    this.#mayAwaitCommit = true;
  }

  get trackedIndex(): Index {
    return this.#trackedIndex;
  }

  /** Takes the producers and transactions of `other`, which include the entries up to `index`. */
  adopt(other: DerivedState, index: Index): void {
    this.transactions = new TransactionTable(this.#limits);
    this.transactions.load(other.transactions.image(index));
    this.producers.load(other.producers.committed());
    this.#trackedIndex = Math.max(this.#trackedIndex, index);
    this.#mayAwaitCommit = true;
  }

  /** See PartitionLog.trackedEnd. */
  trackedEnd(lastIndex: Index, endOffset: Offset): TrackedEnd {
    const { open } = this.transactions.image(Number.POSITIVE_INFINITY);
    const lastAborted = this.transactions.abortedRanges(endOffset, Number.POSITIVE_INFINITY).at(-1)?.lastOffset ?? -1;
    const startOffset = this.remote.image?.start?.offset ?? 0;
    const offset = Math.max(endOffset, startOffset, lastAborted + 1, (open.at(-1)?.firstOffset ?? -1) + 1);
    return { index: Math.max(lastIndex, this.#trackedIndex), offset, startOffset };
  }

  /** Applies an appended entry. `nextRecordOffset`: the log end offset before it. */
  append(entry: Entry, nextRecordOffset: Offset, nowMs: TimestampMs): void {
    if (entry.term !== this.#lastTerm) this.terms.append(entry.index, entry.term, nextRecordOffset);
    this.#lastTerm = entry.term;
    if (entry.kind !== EntryKind.Data) {
      this.members.append(entry);
      this.remote.append(entry);
      this.#mayAwaitCommit = true;
    } else if (entry.index > this.#trackedIndex) this.track(entry.index, entry.data, nowMs);
  }

  commitTo(index: Index): void {
    this.producers.commitTo(index);
    if (!this.#mayAwaitCommit) return;
    this.transactions.commitTo(index);
    const hasNewHead = this.remote.commitTo(index);
    this.#mayAwaitCommit = this.transactions.awaitsCommit || this.remote.awaitsCommit;
    if (hasNewHead && this.remote.beginAt > 0) this.onBegin?.(this.remote.beginAt);
  }

  truncateFrom(index: Index): void {
    this.#lastTerm = -1;
    this.terms.truncateFrom(index);
    this.producers.truncateFrom(index);
    this.transactions.truncateFrom(index);
    this.members.truncateFrom(index);
    this.remote.truncateFrom(index);
  }

  facts(flushedIndex: Index, durableIndex: Index, commitIndex: Index): DerivedFacts {
    return {
      terms: this.terms.starts.filter((start) => start.startIndex <= flushedIndex),
      // After a restart or a snapshot, the state can include entries that are not known to be committed again yet.
      committedIndex: Math.max(commitIndex, this.#trackedIndex),
      transactions: this.transactions.image(commitIndex),
      membership: this.members.image(flushedIndex, durableIndex),
      remote: this.remote.image,
    };
  }

  /** Applies a batch to producers and transactions. */
  track(index: Index, data: Buffer, nowMs?: TimestampMs): void {
    const producerId = batchHeader.exactProducerId(data, 0);
    if (producerId === -1) return;
    if (!batchHeader.isTransactional(data, 0)) {
      this.producers.append(index, data, nowMs);
      return;
    }
    this.#mayAwaitCommit = true;
    const wasOpen = this.producers.hasOpenTransaction(producerId);
    const end = this.producers.append(index, data, nowMs);
    if (end !== undefined) this.transactions.end(index, end);
    else if (!wasOpen && this.producers.hasOpenTransaction(producerId))
      this.transactions.begin(index, producerId, batchHeader.baseOffset(data, 0));
  }
}
