import { assert, type LogEvent, type SharedBuffer } from '../../base/index.ts';
import type { WriteCaching } from '../../config/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import {
  type Entry,
  EntryKind,
  type HardState,
  type Index,
  type MembershipConfig,
  type ReplicaId,
  type Term,
} from '../../raft/index.ts';
import type { LogProgress } from '../raft-log-storage.ts';
import type { DerivedState } from '../state/derived-state.ts';
import type { LogImage } from '../state/log-image.ts';
import type { FlushedEnd, MemoryTail } from '../tail/memory-tail.ts';
import { TailEntry } from '../tail/tail-entry.ts';
import { LogError, type LogId, type Offset, type TimestampMs } from '../types.ts';
import type { WalItem, WalOwner } from '../wal/wal-item.ts';
import { LogQueue } from '../wal/write-cache.ts';
import { CarriedEntries, CarriedItem } from './carried-entries.ts';
import { HardStateItem, type NoteCallbacks, NoteItem } from './log-items.ts';
import { MissingFrames } from './missing-frames.ts';
import type { EntryFacts, EntryLogContext, EntryLogEvents } from './types.ts';

/**
 * The entries of a log on their way from `append` to the segments: keeps them in the memory tail, writes them and the
 * hard states to the write-ahead log, and tracks what is durable and what is committed.
 */
export class EntryLog implements WalOwner {
  readonly id: LogId;
  readonly number: number;
  readonly replicaId: ReplicaId;
  /** Topic and partition, as in `orders-0`. */
  readonly name: string;
  readonly tail: MemoryTail;
  readonly state: DerivedState;
  readonly queue: LogQueue;
  /** The error that took the log offline: reads and writes fail with it. */
  failure: LogError | undefined;
  /** Set when the log is deleted: it accepts and returns nothing any more. */
  removed = false;
  /** Set while a snapshot is replacing the log. */
  isBeingReplaced = false;
  /** Wall time at which the last batch was appended; undefined if there was none since the log was opened. */
  lastBatchMs: number | undefined;
  /** See WalOwner. */
  lastRow = 0;
  /** Size of the entries above the commit index. */
  uncommittedBytes = 0;

  readonly #context: EntryLogContext;
  readonly #events: EntryLogEvents;
  #listener: LogProgress | undefined;
  #hardState: HardState;
  #durableHardState: HardState;
  #durableIndex: Index;
  #commitIndex: Index;
  #replayedCommit: Index = 0;
  #committedOffset: Offset;
  /** The last entry that consumers see before it is committed. */
  #exposed: TailEntry | undefined;
  /** Entries from this index on were truncated. Their replacements are on disk once `durableIndex` has reached it. */
  #replacedFrom: Index;
  /** The checkpoint from which the log was restored was written during a replacement. */
  #wasReplacing: boolean;
  #appendCount = 0;
  #durableAppend = 0;
  readonly #missing: MissingFrames;
  readonly #carried = new CarriedEntries();
  /** The last entry that was committed and durable when `onFlushable` was called. */
  #flushableIndex: Index = -1;
  #writtenHardState: HardState | undefined;
  #writtenEntry: TailEntry | undefined;
  /** Whether the current commit made an append durable. */
  #hasProgressed = false;
  #lastingFailure: string | null = null;

  /** `tail` and `state` are those of `image`. */
  constructor(
    context: EntryLogContext,
    image: LogImage,
    tail: MemoryTail,
    state: DerivedState,
    events: EntryLogEvents,
  ) {
    this.#context = context;
    this.#events = events;
    this.id = { topic: image.topic, topicId: image.topicId, partition: image.partition };
    this.number = image.number;
    this.replicaId = image.replicaId ?? 0;
    this.name = `${image.topic}-${image.partition}`;
    this.tail = tail;
    this.state = state;
    this.queue = new LogQueue(context.writeCache);
    this.#missing = new MissingFrames(this, this.queue);
    this.#hardState = image.hardState;
    this.#durableHardState = image.hardState;
    this.#durableIndex = image.flushedIndex;
    this.#commitIndex = image.flushedIndex;
    this.#committedOffset = image.flushedOffset;
    this.#replacedFrom = image.isReplacing === true ? image.flushedIndex + 1 : 0;
    this.#wasReplacing = image.isReplacing === true;
    if (image.failure !== null) this.failForGood(image.failure);
  }

  get hardState(): HardState {
    return this.#hardState;
  }
  get durableHardState(): HardState {
    return this.#durableHardState;
  }
  get lastIndex(): Index {
    return this.tail.lastIndex;
  }
  get lastTerm(): Term {
    return this.tail.lastTerm;
  }
  get logEndOffset(): Offset {
    return this.tail.endOffset;
  }
  get durableIndex(): Index {
    return this.#durableIndex;
  }
  get lastAppend(): number {
    return this.#appendCount;
  }
  get durableAppend(): number {
    return this.#durableAppend;
  }
  get commitIndex(): Index {
    return this.#commitIndex;
  }
  get highWatermark(): Offset {
    return this.#exposed?.nextOffset ?? this.#committedOffset;
  }
  get committedOffset(): Offset {
    return this.#committedOffset;
  }
  get flushedIndex(): Index {
    return this.tail.flushed.index;
  }
  /** Offset after the last record in segments. */
  get flushedOffset(): Offset {
    return this.tail.flushed.nextOffset;
  }
  get isFollower(): boolean {
    return this.tail.isOfFollower;
  }
  get unflushedBytes(): number {
    return this.tail.unflushedBytes;
  }
  /** Whether a crash would bring back truncated entries, so that their bytes must not be overwritten. */
  get isReplacing(): boolean {
    return this.#durableIndex < this.#replacedFrom;
  }
  /** Whether a crash may have brought back truncated entries, while the state includes their replacements. */
  get mayHoldReplaced(): boolean {
    return this.#wasReplacing && this.#commitIndex < this.state.trackedIndex;
  }
  /** Offset after the last record that is on disk, or will be there before anything that is queued from now on. */
  get writtenOffset(): Offset {
    return this.#missing.firstOffset ?? this.logEndOffset;
  }
  /** Index of the last entry that is on disk, or will be there before anything that is queued from now on. */
  get writtenIndex(): Index {
    return (this.#missing.firstIndex ?? this.lastIndex + 1) - 1;
  }

  setProgressListener(listener: LogProgress): void {
    this.#listener = listener;
  }

  // --- appends ---

  /** See RaftLogStorage. With `limits`, the write waits for one of them. */
  append(entries: readonly Entry[], hardState?: HardState, memory?: SharedBuffer, limits?: WriteCaching): number {
    assert(!this.removed, 'nothing is appended to a deleted log');
    assert(!this.isBeingReplaced, 'appends wait while a snapshot replaces the log');
    if (entries.length === 0 && hardState === undefined) return this.#appendCount;
    const number = ++this.#appendCount;
    if (this.failure !== undefined) {
      const failure = this.failure;
      this.#context.defer(() => this.#listener?.onFailed(failure));
      return number;
    }
    this.#missing.push();
    // The write of a replacement cannot wait: a crash would bring back the truncated entries.
    const delay = (entries[0]?.index ?? 0) > this.lastIndex ? limits : undefined;
    if (hardState !== undefined) this.#pushHardState(hardState, entries.length === 0 ? number : 0, delay);
    if (entries.length > 0) this.#appendEntries(entries, number, memory, delay);
    return number;
  }

  /** See RaftLogStorage. With `limits`, the write waits for one of them. */
  propose(batch: Buffer, memory: SharedBuffer | undefined, nowMs: TimestampMs, limits?: WriteCaching): Entry {
    assert(!this.removed && !this.isBeingReplaced && this.failure === undefined, 'only a working log gets proposals');
    this.#missing.push();
    // After a restart, the node then knows at once which records it can serve.
    if (this.#commitIndex - this.#hardState.commit >= this.#context.limits.commitHintEntries)
      this.#pushHardState({ ...this.#hardState, commit: this.#commitIndex }, 0, limits);
    const term = batchHeader.partitionLeaderEpoch(batch, 0);
    const entry = this.#add(this.tail.lastIndex + 1, term, EntryKind.Data, batch, memory, nowMs);
    this.lastBatchMs = nowMs;
    this.#pushEntry(entry, ++this.#appendCount, limits);
    return entry;
  }

  #appendEntries(entries: readonly Entry[], number: number, memory?: SharedBuffer, delay?: WriteCaching): void {
    const first = entries[0]!.index;
    const { lastIndex } = this;
    assert(first > this.#commitIndex, 'committed entries are never truncated');
    assert(first <= lastIndex + 1, 'entries are contiguous');
    if (first <= lastIndex) this.truncateFrom(first);
    const nowMs = this.#context.clock.wallMs();
    for (let at = 0; at < entries.length; at++) {
      const { index, term, kind, data } = entries[at]!;
      if (kind === EntryKind.Data) this.lastBatchMs = nowMs;
      this.#pushEntry(this.#add(index, term, kind, data, memory, nowMs), at === entries.length - 1 ? number : 0, delay);
    }
  }

  /** `append`: the number of the append that ends with this frame, or 0. */
  #pushHardState(hardState: HardState, append: number, delay: WriteCaching | undefined): void {
    this.#hardState = hardState;
    const item = new HardStateItem(this, this.number, hardState);
    item.append = append;
    this.queue.push(item, delay);
  }

  #pushEntry(entry: TailEntry, append: number, delay: WriteCaching | undefined): void {
    entry.append = append;
    entry.isCached = delay !== undefined;
    this.queue.push(entry, delay, entry.nextOffset - entry.baseOffset);
  }

  #add(
    index: Index,
    term: Term,
    kind: EntryKind,
    data: Buffer,
    memory: SharedBuffer | undefined,
    nowMs: TimestampMs,
  ): TailEntry {
    const { endOffset } = this.tail;
    if (kind === EntryKind.Data) assertBatch(data, term, endOffset);
    const entry = new TailEntry(this, index, term, kind, data, endOffset);
    this.#context.entryMemory.keep(entry, data, memory);
    this.state.append(entry, endOffset, nowMs);
    this.tail.push(entry);
    this.uncommittedBytes += entry.sizeBytes;
    return entry;
  }

  /** Removes the entries from `index` on, none of which is committed. */
  truncateFrom(index: Index): void {
    assert(index > this.#commitIndex, 'committed entries are never truncated');
    const truncated = this.tail.truncateFrom(index);
    for (const { sizeBytes } of truncated) this.uncommittedBytes -= sizeBytes;
    this.#events.onTruncated(truncated);
    if (this.#exposed?.dropped === true) this.#exposed = index - 1 > this.#commitIndex ? this.tail.last : undefined;
    this.state.truncateFrom(index);
    this.#replacedFrom = this.isReplacing ? Math.min(this.#replacedFrom, index) : index;
    this.#durableIndex = Math.min(this.#durableIndex, index - 1);
  }

  /** See RaftLogStorage. */
  commitTo(index: Index): void {
    if (index <= this.#commitIndex) return;
    assert(!this.isBeingReplaced, 'commits wait while a snapshot replaces the log');
    assert(index <= this.lastIndex, 'only entries in the log are committed');
    for (let at = this.#commitIndex + 1; at <= index; at++) this.uncommittedBytes -= this.tail.at(at)!.sizeBytes;
    this.#commitIndex = index;
    this.#committedOffset = this.tail.at(index)!.nextOffset;
    if (this.#exposed !== undefined && this.#exposed.index <= index) this.#exposed = undefined;
    this.state.commitTo(index);
    this.#noteFlushable();
  }

  #noteFlushable(): void {
    const index = Math.min(this.#commitIndex, this.#durableIndex);
    if (index === this.#flushableIndex) return;
    this.#flushableIndex = index;
    this.#events.onFlushable();
  }

  /** See RaftLogStorage. */
  exposeTo(index: Index): void {
    if (index > (this.#exposed?.index ?? this.#commitIndex)) this.#exposed = this.tail.at(index);
  }

  /** See RaftLogStorage. */
  setMembership(index: Index, membership: MembershipConfig): void {
    assert(index <= this.#commitIndex, 'only committed entries are applied');
    this.state.members.set(index, membership, this.#durableIndex);
    if (!this.#missing.addMembership()) return;
    // Deferred, because creating a group applies several changes in a row.
    this.#context.defer(() => {
      if (!this.removed && this.failure === undefined) this.#missing.push();
    });
  }

  /** See RaftLogStorage. */
  async resume(): Promise<void> {
    if (this.failure !== undefined) throw this.failure;
    const refusal = this.#context.refusal();
    if (refusal !== undefined) throw refusal;
    this.#missing.push();
    // This frame changes nothing; it is durable only after everything that was queued before it.
    const { index, config } = this.state.members;
    await this.pushNote(
      (callbacks) => NoteItem.membership(this, this.number, index, config, callbacks),
      () => undefined,
    );
  }

  /** Adds the log to the write-ahead log; if that fails, the next `append` tries again. */
  register(): void {
    this.#missing.addCreation();
    this.#missing.push();
  }

  /**
   * Queues a note and resolves when it is durable. `apply` runs in the same step, so that no checkpoint comes between.
   */
  pushNote(make: (callbacks: NoteCallbacks) => NoteItem, apply: () => void): Promise<void> {
    this.#missing.pushCreation();
    return new Promise((resolve, reject) => {
      const onDurable = (): void => {
        apply();
        resolve();
      };
      this.queue.push(make({ onDurable, onFailed: reject }));
    });
  }

  // --- callbacks of the write-ahead log ---

  onItemDurable(item: WalItem): void {
    if (item instanceof TailEntry) {
      item.forgetView();
      this.#writtenEntry = item.dropped ? this.#writtenEntry : item;
      this.#noteAppend(item.append);
    } else if (item instanceof HardStateItem) {
      this.#writtenHardState = item.hardState;
      this.#noteAppend(item.append);
    } else if (item instanceof CarriedItem) this.#carried.onDurable(item);
    else if (item instanceof NoteItem) item.callbacks.onDurable();
  }

  #noteAppend(number: number): void {
    this.#hasProgressed = true;
    if (number > this.#durableAppend) this.#durableAppend = number;
  }

  onCommitDurable(): void {
    const entry = this.#writtenEntry;
    const hardState = this.#writtenHardState;
    this.#writtenEntry = undefined;
    this.#writtenHardState = undefined;
    const hasProgressed = this.#hasProgressed;
    this.#hasProgressed = false;
    if (this.removed || !hasProgressed) return;
    this.#durableHardState = hardState ?? this.#durableHardState;
    if (entry !== undefined && entry.index > this.#durableIndex) this.#durableIndex = entry.index;
    const index = entry?.index ?? this.#durableIndex;
    const term = entry?.term ?? this.state.terms.termAt(index);
    this.#listener?.onWritten(index, term);
    this.#listener?.onDurable(index, term);
    this.#noteFlushable();
  }

  onItemsFailed(items: readonly WalItem[], error: LogError): void {
    // Waiting frames would leave a gap after the failed ones.
    this.queue.take();
    this.#carried.onFailed(items);
    for (const item of items) if (item instanceof NoteItem) item.callbacks.onFailed(error);
    if (this.removed) return;
    this.#hardState = this.#durableHardState;
    const keptIndex = Math.max(this.#durableIndex, this.#exposed?.index ?? this.#commitIndex);
    if (keptIndex < this.lastIndex) this.truncateFrom(keptIndex + 1);
    // Entries that were acknowledged from memory, or that the other replicas committed, while the local disk was full.
    this.#missing.setEntries([...this.tail.from(this.#durableIndex + 1)]);
    if (error.reason !== 'disk-full') this.failure = error;
    this.#listener?.onFailed(error);
  }

  // --- flushing to segments ---

  unflushed(): Iterable<TailEntry> {
    return this.tail.unflushed();
  }

  /**
   * Committed and durable entries that are not flushed, oldest first, up to `bytesMax` but at least one,
   * if there is any.
   */
  flushable(bytesMax: number): readonly TailEntry[] {
    if (this.removed || this.failure !== undefined) return [];
    const last = Math.min(this.#commitIndex, this.#durableIndex);
    return this.tail.entries(this.flushedIndex + 1, last + 1, bytesMax);
  }

  get hasFlushable(): boolean {
    return this.flushedIndex < Math.min(this.#commitIndex, this.#durableIndex);
  }

  /** Entries up to and including `last` were written to a segment. */
  onFlushed(last: TailEntry, bytes: number): void {
    if (!this.removed) this.tail.onFlushed(last, bytes);
  }

  /** Writes all unflushed entries to the write-ahead log again, so that the files that hold them now can be reused. */
  carryForward(): void {
    // Behind the frame of a snapshot, replay would take them for its successors.
    if (this.isBeingReplaced) return;
    // Replay skips the copy of a flushed entry, so the entry itself must truncate those that it replaces.
    this.#missing.push();
    this.#carried.push([...this.unflushed()], this.queue);
  }

  /** Generation of the WAL file in which `carryForward` has last ended; infinite while it is in progress. */
  get carriedGeneration(): number {
    return this.#carried.lastGeneration;
  }

  /** Generation of the oldest WAL file that holds an unflushed entry; undefined if there is none. */
  oldestGeneration(): number | undefined {
    const entry = this.tail.at(this.flushedIndex + 1);
    return entry === undefined || entry.index > this.#durableIndex ? undefined : entry.generation;
  }

  // --- failure, deletion, replacement ---

  /** Takes the log offline: all later calls fail with `error`. */
  fail(error: LogError, event?: LogEvent): void {
    if (this.failure !== undefined) return;
    this.failure = error;
    const { topic, partition } = this.id;
    this.#context.logger.error({ event, topic, partition, reason: error.reason }, error.message);
    if (error.reason === 'damaged' || error.reason === 'diverged')
      this.#context.damage.found(this.id, 'offline', error.message, () => this.removed);
    // Synchronously, so that the owner assigns no offset to another entry that this log will not store.
    this.#listener?.onFailed(error);
  }

  /**
   * As `fail`, but the log stays offline after restarts too. For damage that a restart would not find, because the
   * damaged bytes will be gone.
   */
  failForGood(message: string, event?: LogEvent): void {
    this.#lastingFailure = message;
    this.fail(new LogError('damaged', message), event);
  }

  throwIfFailed(): void {
    if (this.failure !== undefined) throw this.failure;
    this.throwIfRemoved();
  }

  throwIfRemoved(): void {
    if (this.removed) throw new LogError('closed', `${this.name} was deleted`);
  }

  /** Removes the log from memory; it must not be used any more. */
  remove(): void {
    this.removed = true;
    this.queue.take();
    this.#exposed = undefined;
    this.uncommittedBytes = 0;
    this.state.producers.clear();
    this.#events.onTruncated(this.tail.clear(this.tail.flushed));
  }

  /** Replaces all entries and the state by those of `image`, which end in a segment. */
  replaceBy(image: LogImage): void {
    this.#events.onTruncated(this.tail.clear(flushedEnd(image)));
    this.state.load(image);
    this.#hardState = image.hardState;
    this.#durableHardState = image.hardState;
    this.#durableIndex = image.flushedIndex;
    this.#commitIndex = image.flushedIndex;
    this.#committedOffset = image.flushedOffset;
    this.#exposed = undefined;
    this.uncommittedBytes = 0;
    this.#replacedFrom = 0;
    this.#wasReplacing = false;
    this.#missing.forget();
    this.#writtenEntry = undefined;
    this.#writtenHardState = undefined;
  }

  /** The part of a checkpoint that concerns the entries. */
  facts(): EntryFacts {
    const { index, term, nextOffset } = this.tail.flushed;
    const derived = this.state.facts(index, this.#durableIndex, this.#commitIndex);
    return {
      replicaId: this.replicaId || undefined,
      hardState: this.#durableHardState,
      flushedIndex: index,
      flushedTerm: term,
      flushedOffset: nextOffset,
      isReplacing: this.isReplacing || this.mayHoldReplaced || undefined,
      terms: derived.terms,
      committedIndex: derived.committedIndex,
      transactions: derived.transactions,
      membership: derived.membership,
      remote: derived.remote,
      failure: this.#lastingFailure,
    };
  }

  // --- replay of the write-ahead log at the start ---

  /** Whether the log has an entry of `term` at `index`. */
  holds(index: Index, term: Term): boolean {
    return index <= this.lastIndex && this.state.terms.termAt(index) === term;
  }

  /** See ReplayedLog. */
  restore({ index, term, kind, data }: Entry, generation: number, segmentBase: Offset): void {
    const added = this.#add(index, term, kind, data, undefined, this.#context.clock.wallMs());
    added.generation = generation;
    added.segmentBase = segmentBase;
    this.#durableIndex = index;
  }

  restoreHardState(hardState: HardState): void {
    this.#hardState = hardState;
    this.#durableHardState = hardState;
  }

  /** The entries up to `index` were committed, whatever the hard state says. */
  restoreCommit(index: Index): void {
    this.#replayedCommit = Math.max(this.#replayedCommit, index);
  }

  restoreMembership(index: Index, membership: MembershipConfig): void {
    if (index >= this.state.members.index) this.state.members.set(index, membership, this.#durableIndex);
  }

  /** After replay: commits what is known to be committed. That includes deleted records, those below `startOffset`. */
  finishReplay(startOffset: Offset): void {
    // The commit index is a hint: it can refer to entries that a crash took, and lag behind membership and log start.
    const hint = Math.max(this.#hardState.commit, this.#replayedCommit);
    const known = Math.max(hint, this.state.members.index, this.tail.unflushedBelow(startOffset));
    const commit = Math.max(this.flushedIndex, Math.min(known, this.lastIndex));
    this.restoreHardState({ ...this.#hardState, commit });
    this.commitTo(commit);
  }
}

/** The end of the entries in the segments of `image`. */
export function flushedEnd({ flushedIndex, flushedTerm, flushedOffset }: LogImage): FlushedEnd {
  return { index: flushedIndex, term: flushedTerm, nextOffset: flushedOffset };
}

function assertBatch(data: Buffer, term: Term, endOffset: Offset): void {
  assert(data.length >= batchHeader.HEADER_BYTES, 'the data of an entry is a record batch');
  assert(batchHeader.magic(data, 0) === batchHeader.MAGIC, 'a batch has the format that is stored');
  assert(batchHeader.sizeBytes(data, 0) === data.length, 'an entry is one whole batch');
  assert(batchHeader.baseOffset(data, 0) >= endOffset, 'offsets increase');
  assert(batchHeader.partitionLeaderEpoch(data, 0) === term, 'the epoch of a batch is the term of its entry');
}
