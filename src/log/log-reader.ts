import { assert, type Clock, type Logger } from '../base/index.ts';
import { batchHeader, buildEmptyBatch } from '../protocol/index.ts';
import type { Index, Term } from '../raft/index.ts';
import { isStillDamaged } from './damage/damage-survey.ts';
import { KnownDamage } from './damage/known-damage.ts';
import { DamagedRecordsError, type OffsetRange } from './damage/types.ts';
import type { DamageReports } from './damage-reports.ts';
import { DiskError } from './disk/disk.ts';
import { READ_BYTES_MAX } from './disk/read-buffers.ts';
import type { EntryLog } from './entries/entry-log.ts';
import { toLogError } from './errors.ts';
import type { LogManagerOptions } from './options.ts';
import type { EntriesRead } from './raft-log-storage.ts';
import type { AbortedTransaction, EpochEnd, LogRead, LogReadRequest, TimestampOffset } from './record-log.ts';
import type { RemoteHead } from './remote-head.ts';
import type { RemoteSegments } from './remote-segments.ts';
import { EntryReader, type EntryReaderOptions } from './segment/entry-reader.ts';
import type { Segment } from './segment/segment.ts';
import { verifySegment } from './segment/segment-check.ts';
import type { Chunk } from './segment/segment-chunk.ts';
import { completeIndex } from './segment/segment-files.ts';
import { type IntactPart, SegmentReader, type SegmentReaderOptions } from './segment/segment-reader.ts';
import type { SegmentSet } from './segment/segment-set.ts';
import { walkBatches } from './segment/segment-walk.ts';
import { movesToStore } from './segment/tiered-settings.ts';
import { findMaxTimestamp, findTimestamp, type SearchedLog } from './segment/timestamp-search.ts';
import { holdEntries } from './tail/tail-entry.ts';
import { type LeaderEpoch, LogError, type Offset, type TimestampMs } from './types.ts';

/** Each check reads up to a megabyte more than it covers, so copies are checked in larger steps. */
const VERIFY_BYTES_MIN = 16 << 20;

/** Only reads of `records` avoid known damage. */
type Purpose = 'records' | 'scrub' | 'other';

/** The start of a batch in a segment. */
export interface BatchPlace {
  readonly position: number;
  readonly offset: Offset;
}

export interface LogReaderOptions extends EntryReaderOptions, SegmentReaderOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly damage: DamageReports;
  /** See LogManagerOptions. */
  readonly openRemote: LogManagerOptions['openRemote'];
}

/**
 * Reads a log: from the memory tail if the entries are there, else from segments, and what is older than these from
 * remote segments. Every batch from a segment is checked. Damage fails only the reads that need the damaged batches.
 */
export class LogReader {
  /** Duration of the newest read that was not served from memory; -1 if there was none. */
  lastReadMs = -1;
  readonly #options: LogReaderOptions;
  readonly #entryLog: EntryLog;
  readonly #segments: SegmentSet;
  readonly #expireBefore: (offset: Offset) => Promise<void>;
  /** These two remember positions of sequential readers. Most logs are only read from memory. */
  #segmentReader: SegmentReader | undefined;
  #entryReader: EntryReader | undefined;
  #damage: KnownDamage | undefined;
  /** The end of the last damaged segment that was left to the object store. */
  #leftTo: Offset = 0;
  #remote: RemoteSegments | undefined;
  /** The local start when `#remote` was opened. */
  #remoteTo: Offset = 0;
  #attachedManifest: string | undefined;
  /** The end of the uploads that were found in this node's store. */
  #foundTo: Offset = 0;
  #storeLacks = false;

  constructor(
    options: LogReaderOptions,
    entryLog: EntryLog,
    segments: SegmentSet,
    expireBefore: (offset: Offset) => Promise<void>,
  ) {
    this.#options = options;
    this.#expireBefore = expireBefore;
    this.#entryLog = entryLog;
    this.#segments = segments;
  }

  get damage(): KnownDamage {
    this.#damage ??= new KnownDamage(this.#options, this.#entryLog, this.#segments);
    return this.#damage;
  }

  // --- records by offset ---

  /**
   * First offset that can be read. The same on all replicas of a tiered partition, even if they keep different
   * segments.
   */
  get startOffset(): Offset {
    const { startOffset, deletedOffset } = this.#segments;
    const { head, beginAt } = this.#entryLog.state.remote;
    if (head === undefined) return startOffset;
    // Records between the copies and the local ones are missing, and not because the log never had them.
    if (startOffset > head.endOffset && startOffset > beginAt) return startOffset;
    return Math.max(head.startOffset, deletedOffset);
  }

  /** See PartitionLog.prepareRead. */
  prepare(offset: Offset, bytesMax: number): Promise<void> | undefined {
    if (offset >= this.#copiedTo || offset < this.startOffset) return undefined;
    return this.#openRemote()?.prepare(offset, bytesMax);
  }

  /** See RecordLog. */
  read(request: LogReadRequest): LogRead | Promise<LogRead> {
    const { offset } = request;
    const { tail } = this.#entryLog;
    this.#entryLog.throwIfFailed();
    if (offset < this.#segments.startOffset) return this.#readRemote(request);
    if (offset > tail.endOffset) throw this.#outside(offset);
    if (offset >= Math.min(request.endOffset, tail.endOffset)) return emptyRead(offset);
    const tailStart = tail.first;
    if (tailStart !== undefined && tailStart.baseOffset <= offset) return this.#readTail(request);
    return this.#readDisk(request);
  }

  #readTail(request: LogReadRequest): LogRead {
    const read = this.#entryLog.tail.read(request);
    this.#options.metrics.readBytesFromMemory += read.sizeBytes;
    return orGap(request, read);
  }

  async #readDisk(request: LogReadRequest): Promise<LogRead> {
    const read = await this.#stable(() => this.#readSegments(request), 'records');
    // The log start has moved since the read was requested.
    return read ?? (await this.#readRemote(request));
  }

  /** Undefined if the offset is below the local start. */
  async #readSegments(request: LogReadRequest, startOffset = this.#segments.startOffset): Promise<LogRead | undefined> {
    const { all, settings } = this.#segments;
    if (request.offset < startOffset) return undefined;
    // Behind a gap, the next segment may have only Raft's own entries.
    const segment = all.find(({ nextOffset, sizeBytes }) => nextOffset > request.offset && sizeBytes > 0);
    if (segment === undefined) return this.#readTail(request);
    const { clock } = this.#options;
    const startedMs = clock.monotonicMs();
    this.#segmentReader ??= new SegmentReader(this.#options);
    const part = this.#damage?.of(segment) && (await this.#intactPart(segment, request.offset));
    const read = await this.#segmentReader.read(segment, request, settings.indexIntervalBytes, part);
    this.lastReadMs = clock.monotonicMs() - startedMs;
    return orGap(request, read);
  }

  /** Throws DamagedRecordsError if the offset is in a damaged range. */
  async #intactPart(segment: Segment, offset: Offset): Promise<IntactPart | undefined> {
    const { ranges, cause, message } = this.damage.of(segment)!;
    const next = ranges.find(({ toOffset }) => toOffset > offset);
    if (next === undefined || next.fromOffset > offset) {
      const from = ranges.findLast(({ toOffset }) => toOffset <= offset)?.toPosition ?? 0;
      return { from, to: next?.fromPosition ?? Number.POSITIVE_INFINITY };
    }
    if (await isStillDamaged(this.#options.files, segment, next)) throw new DamagedRecordsError(message);
    await this.damage.survey(segment, cause);
    this.#throwIfGone(segment);
    return this.damage.of(segment) && (await this.#intactPart(segment, offset));
  }

  /** See LogDamage.supply. A segment is repaired as a whole, so this includes its batches below the log start. */
  async readForPeer({ fromOffset: offset, toOffset: endOffset }: OffsetRange): Promise<Buffer> {
    this.#entryLog.throwIfFailed();
    const request = { offset, endOffset, bytesMax: READ_BYTES_MAX, atLeastOneBatch: true };
    const segments = this.#segments;
    const readFiles = () => this.#readSegments(request, segments.all[0]?.baseOffset ?? segments.startOffset);
    let read = offset < this.#entryLog.flushedOffset ? await this.#stable(readFiles, 'records') : undefined;
    if (read === undefined && offset >= this.startOffset) {
      await this.prepare(offset, READ_BYTES_MAX);
      read = await this.read(request);
    }
    const batches = Buffer.concat(read?.buffers ?? []);
    read?.release();
    return batches;
  }

  /** The first batches of a range from memory or the object store, if one of them has it. Errors: LogError. */
  async readElsewhere({ fromOffset: offset, toOffset: endOffset }: OffsetRange): Promise<Buffer | undefined> {
    const { tail, state } = this.#entryLog;
    const { head } = state.remote;
    const request = { offset, endOffset, bytesMax: READ_BYTES_MAX, atLeastOneBatch: true };
    let read: LogRead | undefined;
    if (tail.first !== undefined && tail.first.baseOffset <= offset) read = tail.read(request);
    else if (head !== undefined && head.startOffset <= offset && offset < head.endOffset) {
      await this.#remoteSegments().prepare(offset, READ_BYTES_MAX);
      read = await this.#remoteSegments().read(request, head.endOffset);
      if (read.nextOffset <= offset) {
        read.release();
        throw new LogError('busy', `${this.#entryLog.name}: the object store is slow; try again`);
      }
    }
    const batches = read && Buffer.concat(read.buffers);
    read?.release();
    return batches;
  }

  #readRemote(request: LogReadRequest): LogRead | Promise<LogRead> {
    const { offset, endOffset } = request;
    if (offset < this.startOffset || offset >= this.#segments.startOffset) throw this.#outside(offset);
    if (offset >= endOffset) return emptyRead(offset);
    if (offset >= this.#copiedTo) {
      // The offsets from there to the local records were lost with an earlier log.
      const next = this.#segments.startOffset;
      return next >= endOffset ? gapRead(offset, endOffset) : this.read({ ...request, offset: next });
    }
    const read = this.#remoteSegments().read(request, this.#copiedTo);
    return read instanceof Promise ? read.then((found) => this.#orNext(request, found)) : this.#orNext(request, read);
  }

  /**
   * Goes on behind a gap that compaction has left. Leaves out what this node has itself: the copy may be compacted
   * further, and lack the markers of transactions that this node reports as aborted.
   */
  #orNext(request: LogReadRequest, remote: LogRead): LogRead | Promise<LogRead> {
    const read = readBefore(remote, Math.max(request.offset, this.#segments.startOffset));
    if (read.sizeBytes > 0) return this.#withAborted(request.offset, read, remote.abortedTransactions);
    if (read.nextOffset <= request.offset || read.nextOffset >= request.endOffset) return orGap(request, read);
    read.release();
    return this.read({ ...request, offset: read.nextOffset });
  }

  /** Adds the aborted transactions of this node to those that the store's objects name. */
  #withAborted(from: Offset, read: LogRead, stored: LogRead['abortedTransactions']): LogRead {
    if (stored === undefined) return read;
    const { transactions } = this.#entryLog.state;
    const abortedTransactions = (): readonly AbortedTransaction[] => {
      const older = stored().filter(({ firstOffset }) => firstOffset < read.nextOffset);
      return joinAborted(older, transactions.abortedIn(from, read.nextOffset));
    };
    return { ...read, abortedTransactions };
  }

  #outside(offset: Offset): LogError {
    return this.#outOfRange(`offset ${offset} is not in [${this.startOffset}, ${this.#entryLog.logEndOffset}]`);
  }

  /** See RecordLog. `from`: the log start, which may be ahead of that of the segments. */
  offsetForTimestamp(timestamp: TimestampMs, from: Offset, endOffset: Offset): Promise<TimestampOffset | undefined> {
    return this.#inBothTiers(async () => {
      const to = Math.min(endOffset, this.#copiedTo);
      const older = this.hasOlder
        ? await this.#remoteSegments().offsetForTimestamp(timestamp, Math.max(from, this.startOffset), to)
        : undefined;
      return (
        older ??
        (await this.#stable(() => findTimestamp(this.#options.files, this.#searched(from), timestamp, endOffset)))
      );
    });
  }

  /** See RecordLog. */
  maxTimestamp(from: Offset, endOffset: Offset): Promise<TimestampOffset | undefined> {
    return this.#inBothTiers(async () => {
      const to = Math.min(endOffset, this.#copiedTo);
      const local = await this.#stable(() => findMaxTimestamp(this.#options.files, this.#searched(from), endOffset));
      if (!this.hasOlder) return local;
      // If two records have the same timestamp, the earlier one is returned.
      return (
        (await this.#remoteSegments().maxTimestamp(Math.max(from, this.startOffset), to, local?.timestamp ?? 0)) ??
        local
      );
    });
  }

  /** Repeats a search if segments have left the node meanwhile, since neither of its two parts has seen them. */
  async #inBothTiers<Found>(search: () => Promise<Found>): Promise<Found> {
    for (;;) {
      this.#entryLog.throwIfFailed();
      const copiedTo = this.#copiedTo;
      const found = await search();
      if (this.#copiedTo === copiedTo) return found;
    }
  }

  /** See RecordLog. */
  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEnd {
    const { terms } = this.#entryLog.state;
    const known = terms.endOffsetForEpoch(leaderEpoch, this.#entryLog.logEndOffset);
    const { head } = this.#entryLog.state.remote;
    const isOlder = known.leaderEpoch === -1 && leaderEpoch < terms.lastTerm;
    if (!isOlder || head === undefined) return known;
    // Records that were deleted before their upload lie between the copies and the first local epoch.
    const end = endOfRemoteEpoch(head, leaderEpoch, Math.max(head.endOffset, terms.starts[0]!.startOffset));
    // Their epochs are unknown. An older one in the answer would tell a consumer that has read them that its log diverges.
    return end.leaderEpoch < leaderEpoch && end.endOffset <= this.startOffset ? known : end;
  }

  /** See RecordLog. */
  abortedTransactions(
    from: Offset,
    to: Offset,
  ): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]> {
    const local = this.#entryLog.state.transactions.abortedIn(from, to);
    if (!this.hasOlder || from >= this.#segments.startOffset) return local;
    return this.#remoteSegments()
      .abortedTransactions(from, to)
      .then((older) => joinAborted(older, local));
  }

  /**
   * Whether this node's object store lacks the uploads before `offset`, as with a folder that the nodes do not share.
   * While the store does not answer, its last answer holds, so that a full disk can still be freed.
   */
  async storeLacks(offset: Offset): Promise<boolean> {
    const { head } = this.#entryLog.state.remote;
    if (head === undefined || head.manifest === '' || offset <= this.#foundTo) return false;
    const remote = this.#openRemote();
    if (remote === undefined) return true;
    const isPresent = await remote.isPresent?.(head.manifest);
    if (isPresent === true) this.#foundTo = head.endOffset;
    if (isPresent !== undefined) this.#storeLacks = !isPresent;
    return this.#storeLacks;
  }

  /** Whether there are records that only the object store has. */
  get hasOlder(): boolean {
    return this.startOffset < this.#copiedTo;
  }

  /** End of the records that must be read from the object store. */
  get #copiedTo(): Offset {
    return Math.min(this.#entryLog.state.remote.head?.endOffset ?? 0, this.#segments.startOffset);
  }

  #openRemote(): RemoteSegments | undefined {
    const { remote } = this.#entryLog.state;
    // Otherwise the remote reader would combine the manifest that it knows with a newer one, which may lack the
    // tombstones for its values.
    const { startOffset } = this.#segments;
    // The source of an attached topic compacts the stored records without adding any.
    const attached = remote.head?.endOffset === remote.head?.beginAt ? remote.head?.manifest : undefined;
    if (this.#remoteTo !== startOffset || this.#attachedManifest !== attached) this.#remote = undefined;
    this.#remoteTo = startOffset;
    this.#attachedManifest = attached;
    this.#remote ??= this.#options.openRemote?.(this.#entryLog.id, () => remote.head!);
    return this.#remote;
  }

  #remoteSegments(): RemoteSegments {
    const opened = this.#openRemote();
    if (opened !== undefined) return opened;
    const what = `records before offset ${this.#segments.startOffset} are in an object store`;
    throw new LogError('busy', `${this.#entryLog.name}: ${what}, and this node has none in its settings`);
  }

  #searched(from: Offset): SearchedLog {
    return {
      segments: this.#segments.all,
      unflushed: () => this.#entryLog.unflushed(),
      logStartOffset: Math.max(from, this.#segments.startOffset),
      indexIntervalBytes: this.#segments.settings.indexIntervalBytes,
    };
  }

  // --- entries by index ---

  /** See RaftLogStorage. */
  entries(from: Index, to: Index, bytesMax: number): Promise<EntriesRead> | EntriesRead {
    this.#entryLog.throwIfFailed();
    const { tail } = this.#entryLog;
    const { firstIndex } = this.#segments;
    const end = Math.min(to, tail.lastIndex + 1);
    if (from >= firstIndex && from >= end) return { entries: [], release: releaseNothing };
    if (from >= firstIndex && tail.at(from) !== undefined) {
      const entries = tail.entries(from, end, bytesMax);
      return { entries, release: holdEntries(entries) ?? releaseNothing };
    }
    return this.#stable(() => this.#segmentEntries(from, end, bytesMax));
  }

  async #segmentEntries(from: Index, to: Index, bytesMax: number): Promise<EntriesRead> {
    const { firstIndex, settings, all } = this.#segments;
    if (from < firstIndex) throw this.#outOfRange(`index ${from} is below the first one, ${firstIndex}`);
    const segment = all.find((candidate) => candidate.lastIndex >= from);
    assert(segment !== undefined && segment.firstIndex <= from, 'an entry that is not in memory is in a segment');
    const termAt = (index: Index): Term => this.#entryLog.state.terms.termAt(index);
    const { indexIntervalBytes } = settings;
    this.#entryReader ??= new EntryReader(this.#options);
    return await this.#entryReader.read(segment, { from, to, bytesMax, termAt, indexIntervalBytes });
  }

  // --- segments as files ---

  /**
   * For copies of [from, to) of a segment, which are read in pieces that ignore batches: returns a function that checks
   * the batches up to a position, each of them once. Errors: LogError.
   */
  verifier(segment: Segment, from: number, to: number): (position: number) => Promise<unknown> {
    let checked = Promise.resolve(from);
    return (position) => {
      checked = checked.then((at) =>
        at >= position ? at : this.#verify(segment, at, to, Math.max(VERIFY_BYTES_MIN, position - at), 'other'),
      );
      return checked;
    };
  }

  /** See PartitionLog. */
  async verifySome(bytesMax: number, dueBeforeMs: TimestampMs): Promise<number> {
    this.#entryLog.throwIfFailed();
    const { all, startOffset } = this.#segments;
    const segment = all.find(
      (each) => each.checkedMs < dueBeforeMs && each.sizeBytes > 0 && each.nextOffset > startOffset,
    );
    if (segment === undefined) return 0;
    const { checkedTo: from, sizeBytes } = segment;
    const finish = (): void => {
      segment.checkedTo = 0;
      segment.checkedMs = Math.max(dueBeforeMs, this.#options.clock.wallMs());
    };
    try {
      const to = await this.#verify(segment, from, sizeBytes, bytesMax, 'scrub');
      segment.checkedTo = to;
      if (to < sizeBytes) return to - from;
      finish();
      const known = this.#damage?.of(segment);
      if (known !== undefined) await this.#stable(() => this.damage.survey(segment, known.cause));
      return to - from;
    } catch (error) {
      // The survey has read all of it.
      if (error instanceof DamagedRecordsError) finish();
      // Due again in the next round, so that it does not hide the segments behind it.
      else if (error instanceof LogError && error.reason === 'io-error') segment.checkedMs = dueBeforeMs;
      throw error;
    }
  }

  #verify(segment: Segment, from: number, to: number, bytesMax: number, purpose: Purpose): Promise<number> {
    return this.#stable(async () => {
      this.#throwIfGone(segment);
      return await verifySegment(this.#options.files, segment, from, to, bytesMax);
    }, purpose);
  }

  /** The first batch of a segment that ends at or behind `offset`. Errors: LogError. */
  placeOf(segment: Segment, offset: Offset): Promise<BatchPlace> {
    if (offset <= segment.baseOffset) return Promise.resolve({ position: 0, offset: segment.baseOffset });
    return this.#stable(async () => {
      this.#throwIfGone(segment);
      const { files } = this.#options;
      const index = await completeIndex(files, segment, this.#segments.settings.indexIntervalBytes);
      const start = index.placeForOffset(offset) ?? { position: 0, index: segment.firstIndex };
      let found = { position: segment.sizeBytes, offset: segment.nextOffset };
      await walkBatches(files, segment, start, segment.sizeBytes, ({ lastOffset, position, baseOffset }) => {
        if (lastOffset < offset) return true;
        found = { position, offset: baseOffset };
        return false;
      });
      return found;
    });
  }

  /** Reads up to READ_BYTES_MAX of a segment's file. Errors: LogError. */
  readPiece(segment: Segment, position: number, sizeBytes: number): Promise<Chunk> {
    return this.#stable(async () => {
      this.#throwIfGone(segment);
      this.#segmentReader ??= new SegmentReader(this.#options);
      return await this.#segmentReader.piece(segment, position, sizeBytes);
    });
  }

  /**
   * Throws if the segment is no longer in the log: a snapshot replaced the log, or the export was released, and
   * compaction or retention removed the segment.
   */
  #throwIfGone(segment: Segment): void {
    this.#entryLog.throwIfFailed();
    if (!this.#segments.all.includes(segment)) throw new LogError('closed', `${segment.path} left the log`);
  }

  /** Runs a read of segments, again if they were replaced meanwhile, or once it is known where they are damaged. */
  async #stable<T>(read: () => Promise<T>, purpose: Purpose = 'other'): Promise<T> {
    const surveyed = new Set<Segment>();
    for (;;) {
      try {
        return await this.#segments.reads.run(read);
      } catch (error) {
        this.#entryLog.throwIfRemoved();
        const refusal = await this.#onError(error, purpose, surveyed);
        if (refusal instanceof DamagedRecordsError && purpose !== 'scrub') this.damage.refusedReads++;
        if (refusal !== undefined) throw refusal;
      }
    }
  }

  /** Returns the error for the reader; undefined if it is to read again. `surveyed`: for this read, so far. */
  async #onError(error: unknown, purpose: Purpose, surveyed: Set<Segment>): Promise<LogError | undefined> {
    const { name } = this.#entryLog;
    const failure = isMissing(error) ? new LogError('damaged', error.message) : toLogError(error, name);
    if (failure.reason !== 'damaged' || failure instanceof DamagedRecordsError) return failure;
    const segment = this.#segments.namedIn(failure);
    if (segment !== undefined && this.#startWithout(segment) !== undefined) {
      const isMissingThere = await this.storeLacks(segment.nextOffset);
      if (!this.#segments.all.includes(segment)) return new LogError('busy', failure.message);
      const start = this.#startWithout(segment);
      if (!isMissingThere && start !== undefined) return this.#leaveToStore(start, failure);
    }
    const known = segment && this.#damage?.of(segment);
    const isSurveyed = segment !== undefined && surveyed.has(segment);
    if (known !== undefined && (isSurveyed || purpose !== 'records')) return new DamagedRecordsError(known.message);
    // The damage cannot be located, or the log cannot be continued.
    if (segment === undefined || isSurveyed || (isMissing(error) && !segment.sealed)) {
      this.#entryLog.fail(failure);
      return failure;
    }
    surveyed.add(segment);
    return await this.damage.survey(segment, failure.message).then(
      () => undefined,
      (cause: unknown) => toLogError(cause, name),
    );
  }

  /** Lets the local log begin behind a damaged segment. Returns the error for the reader. */
  #leaveToStore(start: Offset, { message }: LogError): LogError {
    const { damage, logger } = this.#options;
    const { id } = this.#entryLog;
    const isOver = (): boolean => this.#entryLog.removed || start <= this.#segments.startOffset;
    if (!isOver() && this.#leftTo !== start) {
      this.#leftTo = start;
      damage.found(id, 'unrepaired', message, () => isOver() && this.damage.list().length === 0);
      logger.error({ topic: id.topic, partition: id.partition }, `${message}. The object store replaces it`);
    }
    // If the new start cannot be written, the next read tries again.
    this.#expireBefore(start).then(
      () => this.damage.list().length === 0 && damage.repaired(id, message),
      () => {},
    );
    return new LogError('busy', `${message}; the object store replaces it`);
  }

  /** The local start at which the object store serves the records of the segment; undefined if it cannot. */
  #startWithout(segment: Segment): Offset | undefined {
    const { all, settings, compactedTo } = this.#segments;
    const copiedTo = this.#entryLog.state.remote.head?.endOffset ?? 0;
    if (this.#options.openRemote === undefined || !movesToStore(settings)) return undefined;
    if (!segment.sealed || segment.nextOffset > copiedTo) return undefined;
    const start = Math.min(copiedTo, all[all.indexOf(segment) + 1]?.baseOffset ?? this.#entryLog.flushedOffset);
    // As for retention, the store must not replace only some of the compacted segments.
    return start < compactedTo ? undefined : start;
  }

  #outOfRange(what: string): LogError {
    return new LogError('offset-out-of-range', `${this.#entryLog.name}: ${what}`);
  }
}

/** As TermHistory.endOffsetForEpoch, for the epochs of the records that an object store has. */
function endOfRemoteEpoch({ epochs }: RemoteHead, leaderEpoch: LeaderEpoch, endOffset: Offset): EpochEnd {
  const at = epochs.findLastIndex(([epoch]) => epoch <= leaderEpoch);
  if (at === -1) return { leaderEpoch: -1, endOffset: -1 };
  return { leaderEpoch: epochs[at]![0], endOffset: epochs[at + 1]?.[1] ?? endOffset };
}

/** The file of a segment is missing, although the checkpoint says that it was written and synced. */
function isMissing(error: unknown): error is DiskError {
  return error instanceof DiskError && error.code === 'ENOENT';
}

/** `read` without the batches from `offset` on. */
function readBefore(read: LogRead, offset: Offset): LogRead {
  if (read.nextOffset <= offset) return read;
  const buffers: Buffer[] = [];
  let nextOffset = offset;
  for (const buffer of read.buffers) {
    let end = 0;
    while (end < buffer.length && batchHeader.baseOffset(buffer, end) < offset) {
      nextOffset = batchHeader.lastOffset(buffer, end) + 1;
      end += batchHeader.sizeBytes(buffer, end);
    }
    if (end > 0) buffers.push(buffer.subarray(0, end));
  }
  const sizeBytes = buffers.reduce((sum, { length }) => sum + length, 0);
  return { buffers, sizeBytes, nextOffset, release: () => read.release() };
}

function releaseNothing(): void {}

/**
 * Consumers only get past offsets without records through a later batch, so a gap at the end is returned as an empty
 * one.
 */
function gapRead(from: Offset, to: Offset): LogRead {
  const batch = buildEmptyBatch(from, to);
  return { buffers: [batch], sizeBytes: batch.length, nextOffset: to, release: releaseNothing };
}

/** Replaces a read that has found only a gap up to the end of the request. */
function orGap({ offset, endOffset }: LogReadRequest, read: LogRead): LogRead {
  if (read.sizeBytes > 0 || read.nextOffset < endOffset) return read;
  read.release();
  return gapRead(offset, endOffset);
}

/** The store and the node both know the transactions that ended in a segment that both have. */
function joinAborted(older: readonly AbortedTransaction[], local: readonly AbortedTransaction[]): AbortedTransaction[] {
  const key = ({ producerId, firstOffset }: AbortedTransaction): string => `${producerId} ${firstOffset}`;
  const known = new Set(older.map(key));
  return [...older, ...local.filter((each) => !known.has(key(each)))];
}

function emptyRead(offset: Offset): LogRead {
  return { buffers: [], sizeBytes: 0, nextOffset: offset, release: releaseNothing };
}
