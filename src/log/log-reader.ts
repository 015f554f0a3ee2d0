import { assert, type Clock } from '../base/index.ts';
import { batchHeader, buildEmptyBatch } from '../protocol/index.ts';
import type { Index, Term } from '../raft/index.ts';
import type { OffsetRange } from './damage/types.ts';
import { READ_BYTES_MAX } from './disk/read-buffers.ts';
import type { EntryLog } from './entries/entry-log.ts';
import type { EntriesRead } from './raft-log-storage.ts';
import type { AbortedTransaction, EpochEnd, LogRead, LogReadRequest, TimestampOffset } from './record-log.ts';
import type { RemoteHead } from './remote-head.ts';
import { BatchTimes } from './segment/batch-times.ts';
import { EntryReader, type EntryReaderOptions } from './segment/entry-reader.ts';
import type { SegmentReaderOptions } from './segment/segment-reader.ts';
import type { SegmentSet } from './segment/segment-set.ts';
import { findMaxTimestamp, findTimestamp, type SearchedLog } from './segment/timestamp-search.ts';
import type { SegmentAccess } from './segment-access.ts';
import type { StoredRecords } from './stored-records.ts';
import type { EntryMemory } from './tail/entry-memory.ts';
import { holdEntries } from './tail/tail-entry.ts';
import { readTail } from './tail/tail-read.ts';
import { type LeaderEpoch, LogError, type Offset, type TimestampMs } from './types.ts';

export interface LogReaderOptions extends EntryReaderOptions, SegmentReaderOptions {
  readonly clock: Clock;
  readonly entryMemory: EntryMemory;
}

/** The parts of the log that is read. */
interface ReadLog {
  readonly entryLog: EntryLog;
  readonly segments: SegmentSet;
  readonly access: SegmentAccess;
  readonly stored: StoredRecords;
}

/**
 * Reads a log: from the memory tail if the entries are there, else from segments, and what is older than these from
 * remote segments.
 */
export class LogReader {
  /** Duration of the newest read that was not served from memory; -1 if there was none. */
  lastReadMs = -1;
  readonly #options: LogReaderOptions;
  readonly #entryLog: EntryLog;
  readonly #segments: SegmentSet;
  readonly #access: SegmentAccess;
  readonly #stored: StoredRecords;
  /** Remembers the positions of sequential readers. Most logs are only read from memory. */
  #entryReader: EntryReader | undefined;

  constructor(options: LogReaderOptions, { entryLog, segments, access, stored }: ReadLog) {
    this.#options = options;
    this.#entryLog = entryLog;
    this.#segments = segments;
    this.#access = access;
    this.#stored = stored;
  }

  // --- records by offset ---

  /** See PartitionLog.prepareRead. */
  prepare(offset: Offset, bytesMax: number): Promise<void> | undefined {
    if (offset >= this.#stored.endOffset || offset < this.#stored.logStartOffset) return undefined;
    return this.#stored.open()?.prepare(offset, bytesMax);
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
    const read = readTail(this.#entryLog.tail, request, this.#options.entryMemory.pool);
    this.#options.metrics.readBytesFromMemory += read.sizeBytes;
    return orGap(request, read);
  }

  async #readDisk(request: LogReadRequest): Promise<LogRead> {
    const read = await this.#access.guard(() => this.#readSegments(request), 'records');
    const isInStore = request.offset < this.#segments.startOffset && request.offset >= this.#stored.logStartOffset;
    if (read !== undefined && !isInStore) return read;
    // The local start has moved meanwhile. The store names the aborted transactions then, and must supply the batches too.
    read?.release();
    return await this.#readRemote(request);
  }

  /** Undefined if the offset is below the local start. */
  async #readSegments(request: LogReadRequest, startOffset = this.#segments.startOffset): Promise<LogRead | undefined> {
    const { all } = this.#segments;
    if (request.offset < startOffset) return undefined;
    // Behind a gap, the next segment may have only Raft-only entries.
    const segment = all.find(({ nextOffset, sizeBytes }) => nextOffset > request.offset && sizeBytes > 0);
    if (segment === undefined) return this.#readTail(request);
    const { clock } = this.#options;
    const startedMs = clock.monotonicMs();
    const read = await this.#access.readRecords(segment, request);
    this.lastReadMs = clock.monotonicMs() - startedMs;
    return orGap(request, read);
  }

  /** See LogDamage.supply. A segment is repaired as a whole, so this includes its batches below the log start. */
  async readForPeer({ fromOffset: offset, toOffset: endOffset }: OffsetRange): Promise<Buffer> {
    this.#entryLog.throwIfFailed();
    const request = { offset, endOffset, bytesMax: READ_BYTES_MAX, atLeastOneBatch: true };
    const segments = this.#segments;
    const readFiles = () => this.#readSegments(request, segments.all[0]?.baseOffset ?? segments.startOffset);
    let read = offset < this.#entryLog.flushedOffset ? await this.#access.guard(readFiles, 'records') : undefined;
    if (read === undefined && offset >= this.#stored.logStartOffset) {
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
    if (tail.first !== undefined && tail.first.baseOffset <= offset)
      read = readTail(tail, request, this.#options.entryMemory.pool);
    else if (head !== undefined && head.startOffset <= offset && offset < head.endOffset) {
      await this.#stored.segments.prepare(offset, READ_BYTES_MAX);
      read = await this.#stored.segments.read(request, head.endOffset);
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
    if (offset < this.#stored.logStartOffset || offset >= this.#segments.startOffset) throw this.#outside(offset);
    if (offset >= endOffset) return emptyRead(offset);
    if (offset >= this.#stored.endOffset) {
      // The offsets from there to the local records were lost with an earlier log.
      const next = this.#segments.startOffset;
      return next >= endOffset ? gapRead(offset, endOffset) : this.read({ ...request, offset: next });
    }
    const read = this.#stored.segments.read(request, this.#stored.endOffset);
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
    const offset = read.nextOffset;
    const next = this.read({ ...request, offset });
    if (offset < this.#segments.startOffset) return next;
    // Exclude the aborted transactions of the gap: a less compacted manifest may list some without a marker in this read.
    const named = (found: LogRead): LogRead =>
      this.#withAborted(offset, found, found.abortedTransactions ?? (() => []));
    return next instanceof Promise ? next.then(named) : named(next);
  }

  /** Adds the aborted transactions of this node to those that the store's objects name. */
  #withAborted(from: Offset, read: LogRead, stored: LogRead['abortedTransactions']): LogRead {
    if (stored === undefined) return read;
    const abortedTransactions = (): readonly AbortedTransaction[] => {
      const older = stored().filter(({ firstOffset }) => firstOffset < read.nextOffset);
      return joinAborted(older, this.#localAborted(from, read.nextOffset));
    };
    return { ...read, abortedTransactions };
  }

  #outside(offset: Offset): LogError {
    return this.#outOfRange(
      `offset ${offset} is not in [${this.#stored.logStartOffset}, ${this.#entryLog.logEndOffset}]`,
    );
  }

  /** See RecordLog. `from`: the log start, which may be ahead of that of the segments. */
  offsetForTimestamp(timestamp: TimestampMs, from: Offset, endOffset: Offset): Promise<TimestampOffset | undefined> {
    return this.#inBothTiers(async () => {
      const to = Math.min(endOffset, this.#stored.endOffset);
      const older = this.#stored.hasOlder
        ? await this.#stored.segments.offsetForTimestamp(timestamp, Math.max(from, this.#stored.logStartOffset), to)
        : undefined;
      return (
        older ??
        (await this.#access.guard(() => findTimestamp(this.#options.files, this.#searched(from), timestamp, endOffset)))
      );
    });
  }

  /** See RecordLog. */
  maxTimestamp(from: Offset, endOffset: Offset): Promise<TimestampOffset | undefined> {
    return this.#inBothTiers(async () => {
      const to = Math.min(endOffset, this.#stored.endOffset);
      const local = await this.#access.guard(() =>
        findMaxTimestamp(this.#options.files, this.#searched(from), endOffset),
      );
      if (!this.#stored.hasOlder) return local;
      // If two records have the same timestamp, the earlier one is returned.
      return (
        (await this.#stored.segments.maxTimestamp(
          Math.max(from, this.#stored.logStartOffset),
          to,
          local?.timestamp ?? 0,
        )) ?? local
      );
    });
  }

  /** Repeats a search if a segment has left the node meanwhile: both the remote and the local search can miss it. */
  async #inBothTiers<Found>(search: () => Promise<Found>): Promise<Found> {
    for (;;) {
      this.#entryLog.throwIfFailed();
      const copiedTo = this.#stored.endOffset;
      const found = await search();
      if (this.#stored.endOffset === copiedTo) return found;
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
    return end.leaderEpoch < leaderEpoch && end.endOffset <= this.#stored.logStartOffset ? known : end;
  }

  /** See RecordLog. */
  abortedTransactions(
    from: Offset,
    to: Offset,
  ): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]> {
    const local = this.#localAborted(from, to);
    if (!this.#stored.hasOlder || from >= this.#segments.startOffset) return local;
    return this.#stored.segments.abortedTransactions(from, to).then((older) => joinAborted(older, local));
  }

  /**
   * Aborted transactions that end at or after the local start. Earlier ones come from the object store's indexes,
   * because compaction may have removed their markers from the stored segments.
   */
  #localAborted(from: Offset, to: Offset): AbortedTransaction[] {
    return this.#entryLog.state.transactions.abortedIn(Math.max(from, this.#segments.startOffset), to);
  }

  #searched(from: Offset): SearchedLog {
    return {
      segments: this.#segments.all,
      unflushed: () => this.#entryLog.unflushed(),
      logStartOffset: Math.max(from, this.#segments.startOffset),
      indexes: this.#access.indexes,
      times: new BatchTimes(this.#options.clock),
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
    return this.#access.guard(() => this.#segmentEntries(from, end, bytesMax));
  }

  async #segmentEntries(from: Index, to: Index, bytesMax: number): Promise<EntriesRead> {
    const { firstIndex, all } = this.#segments;
    if (from < firstIndex) throw this.#outOfRange(`index ${from} is below the first one, ${firstIndex}`);
    const segment = all.find((candidate) => candidate.lastIndex >= from);
    assert(segment !== undefined && segment.firstIndex <= from, 'an entry that is not in memory is in a segment');
    const termAt = (index: Index): Term => this.#entryLog.state.terms.termAt(index);
    this.#entryReader ??= new EntryReader(this.#options, this.#access.indexes);
    const read = await this.#entryReader.read(segment, { from, to, bytesMax, termAt });
    if (read !== undefined) return read;
    this.#access.giveUpEntries(segment);
    throw this.#outOfRange(`the entry with index ${from} is lost`);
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
