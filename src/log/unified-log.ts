import { type LogEvent, NO_ITEMS, type SharedBuffer } from '../base/index.ts';
import { type Entry, EntryKind, type HardState, type Index, type MembershipConfig, type Term } from '../raft/index.ts';
import type { CheckpointedLog } from './checkpoint/checkpoint-types.ts';
import type { LogContext } from './context.ts';
import { SegmentRepairs } from './damage/segment-repairs.ts';
import type { LogDamage } from './damage/types.ts';
import { EntryLog, flushedEnd } from './entries/entry-log.ts';
import type { EntryLogEvents } from './entries/types.ts';
import type { LinkNote } from './link-note.ts';
import { LogReader } from './log-reader.ts';
import type { LogStart } from './log-start.ts';
import type { PartitionLog } from './partition-log.ts';
import type { AppendOptions, EntriesRead, LogProgress, LogSnapshot, SnapshotInstall } from './raft-log-storage.ts';
import type {
  AbortedTransaction,
  ActiveProducer,
  EpochEnd,
  LogRead,
  LogReadRequest,
  ProducerStates,
  TimestampOffset,
} from './record-log.ts';
import type { RemoteHead } from './remote-head.ts';
import type { Pin } from './segment/pins.ts';
import { SegmentSet } from './segment/segment-set.ts';
import { SegmentAccess } from './segment-access.ts';
import { SegmentOwner } from './segment-owner.ts';
import type { LogExtent, SegmentsToUpload } from './segments-to-upload.ts';
import { LogSnapshots } from './snapshot/log-snapshots.ts';
import { DerivedState } from './state/derived-state.ts';
import type { LogFacts, LogImage } from './state/log-image.ts';
import { ProducerStateRebuild } from './state/producer-state-rebuild.ts';
import type { ProducerChanges } from './state/producer-table.ts';
import { StoredRecords } from './stored-records.ts';
import { MemoryTail } from './tail/memory-tail.ts';
import { holdEntries, type TailEntry } from './tail/tail-entry.ts';
import { type LeaderEpoch, LogError, type LogId, type LogSettings, type Offset, type TimestampMs } from './types.ts';

/**
 * The log of a partition, on disk or in memory only (Kafka's UnifiedLog). Its parts do the work: `entryLog` appends and
 * commits, `segments` lists the files, `owner` removes and replaces them, `access` reads them, `stored` is the part in an
 * object store, `reader` finds entries and records in all of these, and `snapshots` copies the log between nodes.
 */
export class UnifiedLog implements PartitionLog, CheckpointedLog, EntryLogEvents {
  readonly entryLog: EntryLog;
  readonly segments: SegmentSet;
  readonly owner: SegmentOwner;
  readonly stored: StoredRecords;
  readonly access: SegmentAccess;
  readonly reader: LogReader;
  readonly snapshots: LogSnapshots;
  lastCompactionMs = -1;
  isBeingCompacted = false;
  /** See PartitionLog.setStartProposer. */
  proposeStart: ((offset: Offset) => void) | undefined;
  readonly #context: LogContext;
  #isApplyingStart = false;
  #onStartRaised: (() => void) | undefined;
  /** The state on which the last checkpoint was based, to detect changes. */
  #checkpointed: readonly unknown[] = NO_ITEMS;

  /** `folder`: name of its folder on the disk. */
  constructor(context: LogContext, image: LogImage, settings: LogSettings, folder: string) {
    const tail = new MemoryTail(context.budget, flushedEnd(image), context.limits);
    const state = new DerivedState(image, context.producerLimit, context.limits);
    this.segments = new SegmentSet(folder, image, settings, tail, state, context.disk.blockBytes, context.clock);
    this.#context = context;
    this.entryLog = new EntryLog(context, image, tail, state, this);
    this.owner = new SegmentOwner(context, this.entryLog, this.segments);
    this.stored = new StoredRecords(context.openRemote, this.entryLog, this.segments);
    this.access = new SegmentAccess(context, this);
    this.reader = new LogReader(context, this);
    this.snapshots = new LogSnapshots(context, this);
  }

  get id(): LogId {
    return this.entryLog.id;
  }
  /** Number of the log in the write-ahead log. */
  get number(): number {
    return this.entryLog.number;
  }
  get replicaId(): number {
    return this.entryLog.replicaId;
  }
  get failure(): LogError | undefined {
    return this.entryLog.failure;
  }

  onTruncated(entries: readonly TailEntry[]): void {
    this.segments.noteTruncated(entries);
  }

  onFlushable(): void {
    this.#context.onFlushable(this);
    if (this.#isApplyingStart || this.#startToApply === undefined) return;
    // After a failure, the next commit or round of retention tries again.
    this.applyCommittedStart().catch(() => undefined);
  }

  // --- Raft: entries by index ---

  get hardState(): HardState {
    return this.entryLog.hardState;
  }
  get durableHardState(): HardState {
    return this.entryLog.durableHardState;
  }
  get firstIndex(): Index {
    return this.segments.firstIndex;
  }
  get lastIndex(): Index {
    return this.entryLog.lastIndex;
  }
  get lastTerm(): Term {
    return this.entryLog.lastTerm;
  }
  get durableIndex(): Index {
    return this.entryLog.durableIndex;
  }
  get lastAppend(): number {
    return this.entryLog.lastAppend;
  }
  get uncommittedBytes(): number {
    return this.entryLog.uncommittedBytes;
  }
  get durableAppend(): number {
    return this.entryLog.durableAppend;
  }
  get commitIndex(): Index {
    return this.entryLog.commitIndex;
  }
  get membership(): MembershipConfig {
    return this.entryLog.state.members.config;
  }
  get membershipIndex(): Index {
    return this.entryLog.state.members.index;
  }
  get memoryFrom(): Index {
    return this.entryLog.tail.first?.index ?? this.lastIndex + 1;
  }
  get lastBatchMs(): number | undefined {
    return this.entryLog.lastBatchMs;
  }
  get isMemoryFull(): boolean {
    return this.#context.budget.isFull;
  }
  get peerNextIndex(): Index {
    return this.entryLog.tail.peerNextIndex;
  }
  set peerNextIndex(index: Index) {
    this.entryLog.tail.peerNextIndex = index;
  }
  get lacksQuorum(): boolean {
    return this.entryLog.tail.lacksQuorum;
  }
  set lacksQuorum(lacksQuorum: boolean) {
    this.entryLog.tail.lacksQuorum = lacksQuorum;
  }

  append(entries: readonly Entry[], hardState?: HardState, options?: AppendOptions): number {
    const limits = options?.mayWait === true ? this.segments.settings.writeCaching : undefined;
    return this.entryLog.append(entries, hardState, options?.memory, limits);
  }

  propose(batch: Buffer, memory: SharedBuffer | undefined, mayWait: boolean, nowMs: TimestampMs): Entry {
    return this.entryLog.propose(batch, memory, nowMs, mayWait ? this.segments.settings.writeCaching : undefined);
  }

  countAsLeader(): void {
    this.entryLog.tail.countAs('leader', 0);
  }

  countAsFollower(isWorking: boolean): void {
    this.entryLog.tail.countAs('follower', isWorking ? this.commitIndex : 0);
  }

  flushCached(): void {
    this.entryLog.queue.flush();
  }

  exposeTo(index: Index): void {
    this.entryLog.exposeTo(index);
  }

  commitTo(index: Index): void {
    this.entryLog.commitTo(index);
  }

  resume(): Promise<void> {
    return this.entryLog.resume();
  }

  setProgressListener(listener: LogProgress): void {
    this.entryLog.setProgressListener(listener);
  }

  setMembership(index: Index, membership: MembershipConfig): void {
    this.entryLog.setMembership(index, membership);
  }

  confChangesAfter(index: Index): readonly Entry[] {
    return this.entryLog.state.members.after(index);
  }

  confChangeHistory(): readonly Entry[] {
    const stored = this.segments.all.flatMap(({ ownEntries }) => ownEntries);
    return [...stored, ...this.entryLog.unflushed()]
      .filter(({ index, kind }) => kind === EntryKind.ConfChange && index >= this.firstIndex)
      .map(({ index, term, kind, data }) => {
        return { index, term, kind, data: typeof data === 'string' ? Buffer.from(data, 'base64') : Buffer.from(data) };
      });
  }

  termAt(index: Index): Term | undefined {
    if (index < this.firstIndex - 1 || index > this.lastIndex) return undefined;
    return this.entryLog.state.terms.termAt(index);
  }

  entries(from: Index, to: Index, bytesMax: number): Promise<EntriesRead> | EntriesRead {
    return this.reader.entries(from, to, bytesMax);
  }

  entriesInMemory(from: Index, to: Index, bytesMax: number): readonly Entry[] | undefined {
    const { tail } = this.entryLog;
    if (this.failure !== undefined || from < this.firstIndex || tail.at(from) === undefined) return undefined;
    return tail.entries(from, Math.min(to, this.lastIndex + 1), bytesMax);
  }

  hold(entries: readonly Entry[]): (() => void) | undefined {
    return holdEntries(entries);
  }

  exportSnapshot(isWhole = false): Promise<LogSnapshot> {
    return this.snapshots.export(isWhole);
  }

  keepEntries(from: Index): () => void {
    return this.snapshots.keepEntries(from);
  }

  installSnapshot(manifest: Buffer): Promise<SnapshotInstall> {
    return this.snapshots.install(manifest);
  }

  // --- Kafka: records by offset ---

  get logStartOffset(): Offset {
    return Math.max(this.stored.logStartOffset, this.committedStart?.offset ?? 0);
  }
  get committedStart(): LogStart | undefined {
    const { state, commitIndex, committedOffset } = this.entryLog;
    const start = state.remote.image?.start;
    // A checkpoint or snapshot can name an entry that this replica has yet to get.
    return start !== undefined && start.index <= commitIndex && start.offset <= committedOffset ? start : undefined;
  }
  get commitsStart(): boolean {
    return this.#context.commitsLogStart();
  }
  get isDiskFull(): boolean {
    return this.#context.space.isFull;
  }
  get localStartOffset(): Offset {
    return this.segments.startOffset;
  }
  get deletedOffset(): Offset {
    return this.segments.deletedOffset;
  }
  get logEndOffset(): Offset {
    return this.entryLog.logEndOffset;
  }
  get highWatermark(): Offset {
    return this.entryLog.highWatermark;
  }
  get committedOffset(): Offset {
    return this.entryLog.committedOffset;
  }
  get lastStableOffset(): Offset {
    const { highWatermark, state } = this.entryLog;
    const stable = Math.min(highWatermark, state.transactions.oldest?.firstOffset ?? highWatermark);
    // The first records of an open transaction may have been deleted.
    return Math.max(stable, this.logStartOffset);
  }
  get oldestTransaction(): ActiveProducer | undefined {
    const { transactions, producers } = this.entryLog.state;
    const oldest = transactions.oldest;
    return oldest === undefined ? undefined : producers.find(oldest.producerId);
  }
  get latestEpoch(): LeaderEpoch {
    return this.logEndOffset === 0 ? 0 : this.entryLog.state.terms.epochAt(this.logEndOffset - 1);
  }
  get producers(): ProducerStates {
    return this.entryLog.state.producers;
  }
  get sizeBytes(): number {
    return this.segments.sizeBytes + this.entryLog.tail.unflushedBatchBytes;
  }
  extentFrom(offset: Offset): LogExtent {
    return this.segments.extentFrom(offset, this.entryLog.tail.unflushedBatchBytes);
  }
  get flushedOffset(): Offset {
    return this.entryLog.flushedOffset;
  }
  get cleanOffset(): Offset {
    return this.segments.cleanOffset;
  }
  get segmentCount(): number {
    return Math.max(1, this.segments.all.length);
  }
  get lastReadMs(): number {
    return this.reader.lastReadMs;
  }

  endOffsetAt(index: Index): Offset | undefined {
    return index >= this.lastIndex ? this.logEndOffset : this.entryLog.tail.at(index + 1)?.baseOffset;
  }

  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEnd {
    return this.reader.endOffsetForEpoch(leaderEpoch);
  }

  read(request: LogReadRequest): LogRead | Promise<LogRead> {
    const start = this.committedStart?.offset ?? 0;
    if (request.offset < start && this.failure === undefined) {
      const reason = `offset ${request.offset} is not in [${this.logStartOffset}, ${this.logEndOffset}]`;
      throw new LogError('offset-out-of-range', `${this.entryLog.name}: ${reason}`);
    }
    return this.reader.read(request);
  }

  offsetForTimestamp(timestamp: TimestampMs, endOffset: Offset): Promise<TimestampOffset | undefined> {
    return this.reader.offsetForTimestamp(timestamp, this.logStartOffset, endOffset);
  }

  maxTimestamp(endOffset: Offset): Promise<TimestampOffset | undefined> {
    return this.reader.maxTimestamp(this.logStartOffset, endOffset);
  }

  abortedTransactions(
    from: Offset,
    to: Offset,
  ): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]> {
    return this.reader.abortedTransactions(from, to);
  }

  verifySome(bytesMax: number, dueBeforeMs = 0): Promise<number> {
    return this.access.verifySome(bytesMax, dueBeforeMs);
  }

  async holdCompaction(): Promise<Pin> {
    // The pin lies beyond all segments, so that retention goes on.
    const pin = this.owner.pin(Number.MAX_SAFE_INTEGER);
    await this.owner.settled();
    return pin;
  }

  get isChecked(): boolean {
    return this.failure === undefined && this.access.isChecked;
  }

  get trackedEnd(): PartitionLog['trackedEnd'] {
    return this.entryLog.state.trackedEnd(this.lastIndex, this.logEndOffset);
  }

  beginProducerRebuild(): ProducerStateRebuild | undefined {
    const { state, lastIndex, mayHoldReplaced } = this.entryLog;
    if (state.trackedIndex <= lastIndex && !mayHoldReplaced) return undefined;
    const sharedEnd = mayHoldReplaced ? this.committedOffset : this.logEndOffset;
    const checkpoint = (): Promise<void> => {
      this.#checkpointed = NO_ITEMS;
      return this.#context.checkpoint();
    };
    const startOffset = Math.max(this.segments.startOffset, this.logStartOffset);
    return new ProducerStateRebuild(
      { state, lastIndex, startOffset, sharedEnd, checkpoint },
      this.#context.producerLimit,
      this.#context.limits,
    );
  }

  get damage(): LogDamage {
    return new SegmentRepairs(this.#context, this);
  }

  markDamaged(message: string, event?: LogEvent): void {
    this.entryLog.failForGood(message, event);
  }

  halt(message: string): void {
    this.entryLog.fail(new LogError('diverged', message));
  }

  setStartListener(listener: () => void): void {
    this.#onStartRaised = listener;
  }

  setStartProposer(propose: (offset: Offset) => void): void {
    this.proposeStart = propose;
  }

  get settings(): LogSettings {
    return this.segments.settings;
  }

  updateSettings(settings: LogSettings): void {
    this.segments.settings = settings;
  }

  // --- records in an object store ---

  get remoteHead(): RemoteHead | undefined {
    return this.entryLog.state.remote.head;
  }

  get linkNote(): LinkNote | undefined {
    return this.entryLog.state.remote.linkNote;
  }

  get committedLinkNote(): LinkNote | undefined {
    return this.entryLog.state.remote.image?.link;
  }

  prepareRead(offset: Offset, bytesMax: number): Promise<void> | undefined {
    return this.reader.prepare(offset, bytesMax);
  }

  copySegments(from: Offset, withOpen?: boolean): Promise<SegmentsToUpload> {
    return this.snapshots.copySegments(from, withOpen);
  }

  get revision(): string {
    return `${this.segments.installCount}.${this.segments.cleanCount}`;
  }

  get compactedTo(): Offset {
    return this.segments.compactedTo;
  }

  /** Whether the node has an object store. */
  get hasStore(): boolean {
    return this.#context.openRemote !== undefined;
  }

  /** Whether the log begins with records that this node does not have. */
  get beginsInStore(): boolean {
    return this.stored.hasOlder;
  }

  /** Whether the log start would fall if another replica uploaded the records before it. */
  get startMayFall(): boolean {
    return (
      this.hasStore && this.stored.logStartOffset > Math.max(this.deletedOffset, this.remoteHead?.startOffset ?? 0)
    );
  }

  closeDueSegments(): Promise<TimestampMs> {
    return this.snapshots.closeDueSegments();
  }

  closeSegment(): Promise<void> {
    return this.snapshots.closeSegment();
  }

  epochsIn(from: Offset, to: Offset): readonly (readonly [LeaderEpoch, Offset])[] {
    return this.entryLog.state.terms.epochsIn(from, to);
  }

  // --- changes that are durable before they take effect ---

  deleteRecordsBefore(offset: Offset): Promise<void> {
    return this.#raiseStart(offset, this.deletedOffset, true);
  }

  /** As `deleteRecordsBefore`, for retention, which applies to the segments of this node. */
  expireBefore(offset: Offset): Promise<void> {
    return this.#raiseStart(offset, this.localStartOffset, false);
  }

  /**
   * Makes the committed log start that of the segments. Its frame tells replay that the entry was committed, and
   * follows everything before that entry. Errors: LogError.
   */
  async applyCommittedStart(): Promise<void> {
    if (this.#isApplyingStart) return;
    this.#isApplyingStart = true;
    try {
      for (let start = this.#startToApply; start !== undefined; start = this.#startToApply) {
        await this.owner.raiseStart(start.offset, true, this.#writtenCommit);
        this.#noteStart(true);
      }
    } finally {
      this.#isApplyingStart = false;
    }
  }

  get #startToApply(): LogStart | undefined {
    const start = this.committedStart;
    if (start === undefined || start.offset <= this.deletedOffset || start.index > this.durableIndex) return undefined;
    return this.failure === undefined && !this.entryLog.removed ? start : undefined;
  }

  /**
   * Stored with a log start, since the entries that permit it must count at once after a restart: a head, without which
   * the records in the object store would seem to be deleted, or the snapshot of the metadata.
   */
  get #writtenCommit(): Index {
    return Math.min(this.entryLog.writtenIndex, this.commitIndex);
  }

  async #raiseStart(offset: Offset, present: Offset, isDeletion: boolean): Promise<void> {
    const { entryLog } = this;
    entryLog.throwIfFailed();
    if (offset > this.committedOffset) {
      const reason = `offset ${offset} is above the high watermark, ${this.committedOffset}`;
      throw new LogError('offset-out-of-range', `${entryLog.name}: ${reason}`);
    }
    // Not beyond what is written: entries that others committed, but this disk refused, would be missing after a crash.
    const reached = Math.min(offset, entryLog.writtenOffset);
    if (reached <= present) return;
    await this.owner.raiseStart(reached, isDeletion, this.#writtenCommit);
    this.#noteStart(isDeletion);
  }

  #noteStart(isDeletion: boolean): void {
    this.#onStartRaised?.();
    if (isDeletion && this.commitsStart) this.#context.onDeleted(this.number);
  }

  // --- checkpoints ---

  /** Detects unchanged logs, so that idle ones cost a checkpoint almost nothing. */
  takeChanges(all: boolean): { readonly facts: LogFacts | undefined; readonly producers: ProducerChanges } {
    const { entryLog, segments } = this;
    const present = [
      entryLog.durableHardState,
      entryLog.flushedIndex,
      entryLog.commitIndex,
      segments.startOffset,
      segments.deletedOffset,
      segments.reads.replacements,
      segments.sideFileWrites,
      this.failure,
      entryLog.isReplacing,
      segments.open !== undefined,
      segments.cleanOffset,
      this.membership,
      this.membershipIndex <= entryLog.durableIndex,
      entryLog.state.remote.image,
    ];
    const isChanged = all || present.some((fact, at) => fact !== this.#checkpointed[at]);
    this.#checkpointed = present;
    return { facts: isChanged ? this.facts() : undefined, producers: entryLog.state.producers.takeChanges(all) };
  }

  facts(): LogFacts {
    const { topic, topicId, partition } = this.id;
    const entries = this.entryLog.facts();
    const segments = this.segments.facts();
    // Spreads or `Object.assign` would take ten times as long, for each of thousands of logs in a checkpoint.
    return {
      number: this.number,
      topic,
      topicId,
      partition,
      replicaId: entries.replicaId,
      hardState: entries.hardState,
      flushedIndex: entries.flushedIndex,
      flushedTerm: entries.flushedTerm,
      flushedOffset: entries.flushedOffset,
      isReplacing: entries.isReplacing,
      terms: entries.terms,
      committedIndex: entries.committedIndex,
      transactions: entries.transactions,
      membership: entries.membership,
      remote: entries.remote,
      failure: entries.failure,
      firstIndex: segments.firstIndex,
      logStartOffset: segments.logStartOffset,
      deletedOffset: segments.deletedOffset,
      segments: segments.segments,
      cleanOffset: segments.cleanOffset,
      cleanCount: segments.cleanCount,
      installCount: segments.installCount,
    };
  }
}
