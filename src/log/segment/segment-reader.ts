import type { Limits } from '../../base/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import type { Disk } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import { READ_BYTES_MAX, type ReadBuffers } from '../disk/read-buffers.ts';
import type { LogMetrics } from '../metrics.ts';
import type { LogRead, LogReadRequest } from '../record-log.ts';
import type { Offset } from '../types.ts';
import type { IndexReader } from './index-reader.ts';
import type { ReadAhead } from './read-ahead.ts';
import type { Segment } from './segment.ts';
import { type Chunk, readChunk, useChunk } from './segment-chunk.ts';
import {
  checkBatch,
  checkedBatchBytes,
  checkNextHeader,
  damaged,
  expectedAt,
  mayHaveGaps,
  walkBatches,
} from './segment-walk.ts';

/**
 * Chunks that are read ahead for a sequential reader. With only one, the disk would be idle while the reader uses it.
 */
const READ_AHEAD_CHUNKS = 3;

interface Cut {
  /** Range of whole batches within the buffer. */
  readonly start: number;
  readonly end: number;
  readonly nextOffset: Offset;
  /** Size of a batch at `end` that was not read completely; 0 if there is none. */
  readonly largerBatchBytes: number;
}

/** Start of a read in a segment file. `expected`: the first offset there, if it is known. */
interface ReadStart {
  readonly position: number;
  readonly expected: Offset | undefined;
}

/** The positions [from, to) of a segment, between its damaged batches. */
export interface IntactPart {
  readonly from: number;
  readonly to: number;
}

/** How a read has looked for its first batch. */
interface Search {
  readonly offset: Offset;
  readonly isSequential: boolean;
  readonly part: IntactPart;
}

const WHOLE: IntactPart = { from: 0, to: Number.POSITIVE_INFINITY };

export interface SegmentReaderOptions {
  readonly disk: Disk;
  readonly files: FileCache;
  readonly readBuffers: ReadBuffers;
  readonly readAhead: ReadAhead;
  readonly metrics: LogMetrics;
  readonly limits: Limits;
}

/** Reads the segments of one log by offset. */
export class SegmentReader {
  readonly #files: FileCache;
  readonly #limits: Limits;
  readonly #buffers: ReadBuffers;
  readonly #metrics: LogMetrics;
  readonly #readAhead: ReadAhead;
  readonly #indexes: IndexReader;
  readonly #blockBytes: number;
  /** Position of the batch that follows the last one returned to a reader, by that batch's offset; oldest first. */
  readonly #cursors = new Map<Offset, { readonly segment: Segment; readonly position: number }>();

  constructor({ disk, files, readBuffers, readAhead, metrics, limits }: SegmentReaderOptions, indexes: IndexReader) {
    this.#limits = limits;
    this.#indexes = indexes;
    this.#blockBytes = disk.blockBytes;
    this.#files = files;
    this.#buffers = readBuffers;
    this.#readAhead = readAhead;
    this.#metrics = metrics;
  }

  /**
   * Reads whole batches of one segment, starting with the one that contains `request.offset`. Empty if the first one
   * exceeds `bytesMax` without `atLeastOneBatch`, or ends behind `endOffset`; if it also begins there, `nextOffset` is
   * `endOffset`. `part` must contain that batch. Errors: DiskError, LogError('damaged').
   */
  async read(segment: Segment, request: LogReadRequest, indexIntervalBytes: number, part = WHOLE): Promise<LogRead> {
    const isSequential = this.#cursors.get(request.offset)?.segment === segment;
    const usual = Math.min(READ_BYTES_MAX, Math.max(request.bytesMax, indexIntervalBytes * 4));
    let start = Math.max(part.from, await this.#locate(segment, request.offset));
    // A sequential reader continues exactly at a batch.
    let expected = isSequential ? request.offset : expectedAt(segment, start);
    const restFrom = (position: number): number => Math.min(part.to, segment.sizeBytes) - position;
    let wanted = Math.min(restFrom(start), usual);
    for (;;) {
      const chunk = (await this.#readAhead.take(segment, start)) ?? (await this.#load(segment, start, wanted));
      const from = { position: start, expected };
      const cut = useChunk(chunk, (bytes) =>
        this.#cut(segment, bytes.subarray(0, restFrom(from.position)), from, request),
      );
      if (cut.end === cut.start && cut.largerBatchBytes > 0) {
        chunk.release();
        if (cut.start > 0) expected = undefined;
        start += cut.start;
        wanted = Math.min(restFrom(start), Math.max(usual, cut.largerBatchBytes));
        if (wanted < batchHeader.HEADER_BYTES) throw damaged(segment, start, `no batch has offset ${request.offset}`);
        continue;
      }
      const sizeBytes = cut.end - cut.start;
      if (mayHaveGaps(segment)) {
        const search = { offset: request.offset, isSequential, part };
        await this.#confirmOffsets(segment, chunk, cut, search).catch((error: unknown) => {
          chunk.release();
          throw error;
        });
      }
      if (sizeBytes > 0) this.#remember(segment, cut.nextOffset, start + cut.end);
      if (isSequential && sizeBytes > 0) {
        void this.#startReadAhead(segment, start + cut.end, usual, request.bytesMax, READ_AHEAD_CHUNKS);
      }
      this.#metrics.readBytesFromDisk += sizeBytes;
      return {
        buffers: sizeBytes > 0 ? [chunk.bytes.subarray(cut.start, cut.end)] : [],
        sizeBytes,
        nextOffset: cut.nextOffset,
        release: () => chunk.release(),
      };
    }
  }

  /** Reads [position, position + sizeBytes) of the file; at most READ_BYTES_MAX. */
  piece(segment: Segment, position: number, sizeBytes: number): Promise<Chunk> {
    return this.#load(segment, position, sizeBytes);
  }

  /**
   * No CRC covers an offset, so where gaps are possible, only its neighbours show that damage has changed it. Checks the
   * batches on both sides of a gap that the reader is about to cross, and the header behind the batches that it gets.
   */
  async #confirmOffsets(segment: Segment, { bytes, position }: Chunk, cut: Cut, search: Search): Promise<void> {
    const { offset, isSequential, part } = search;
    const to = Math.min(part.to, segment.sizeBytes);
    const hasHeaderAt = (at: number): boolean => position + at < to && at + batchHeader.HEADER_BYTES <= bytes.length;
    const isEmpty = cut.end === cut.start;
    const isFound = hasHeaderAt(cut.start);
    if ((isEmpty || !isSequential) && (!isFound || batchHeader.baseOffset(bytes, cut.start) > offset)) {
      const { position: before } = await this.#indexes.placeForOffset(segment, offset - 1);
      const behind = isFound ? position + cut.start + batchHeader.sizeBytes(bytes, cut.start) : to;
      // The Raft index is not used here.
      const from = { position: Math.max(part.from, before), index: segment.firstIndex };
      const end = Math.min(to, behind + batchHeader.HEADER_BYTES);
      await walkBatches(this.#files, segment, from, end, (batch) => batch.lastOffset < offset, { checkContents: true });
    }
    if (isEmpty || hasHeaderAt(cut.end) || position + cut.end >= to) return;
    await this.#files.use(segment.path, {}, (file) =>
      checkNextHeader(file, segment, position + cut.end, cut.nextOffset),
    );
  }

  #load(segment: Segment, position: number, sizeBytes: number): Promise<Chunk> {
    return readChunk(this.#files, this.#buffers, this.#blockBytes, segment, position, sizeBytes);
  }

  /** Reads up to `chunks` chunks ahead, each from where a reader would continue after the one before. */
  async #startReadAhead(
    segment: Segment,
    position: number,
    usual: number,
    bytesMax: number,
    chunks: number,
  ): Promise<void> {
    let next = position;
    for (let ahead = 0; ahead < chunks; ahead++) {
      const from = next;
      const sizeBytes = Math.min(usual, segment.sizeBytes - from);
      if (sizeBytes <= 0) return;
      const chunk = await this.#readAhead.begin(segment, from, () => this.#load(segment, from, sizeBytes));
      const taken = chunk === undefined ? 0 : wholeBatchBytes(chunk.bytes, bytesMax);
      if (taken === 0) return;
      next += taken;
    }
  }

  async #locate(segment: Segment, offset: Offset): Promise<number> {
    if (offset <= segment.baseOffset) return 0;
    const cursor = this.#cursors.get(offset);
    if (cursor?.segment === segment) return cursor.position;
    return (await this.#indexes.placeForOffset(segment, offset)).position;
  }

  #remember(segment: Segment, nextOffset: Offset, position: number): void {
    this.#cursors.delete(nextOffset);
    this.#cursors.set(nextOffset, { segment, position });
    if (this.#cursors.size > this.#limits.readCursorsMax) {
      for (const oldest of this.#cursors.keys()) {
        this.#cursors.delete(oldest);
        break;
      }
    }
  }

  #cut(segment: Segment, bytes: Buffer, from: ReadStart, request: LogReadRequest): Cut {
    const cut = cutBatches(segment, bytes, from, request);
    for (let at = cut.start; at < cut.end; at += batchHeader.sizeBytes(bytes, at)) {
      checkBatch(segment, bytes, at, from.position + at);
    }
    return cut;
  }
}

/**
 * Size of the whole batches at the start of `buffer` that one read returns: up to `bytesMax`, but at least one batch.
 */
function wholeBatchBytes(buffer: Buffer, bytesMax: number): number {
  let at = 0;
  while (at + batchHeader.HEADER_BYTES <= buffer.length) {
    const sizeBytes = batchHeader.sizeBytes(buffer, at);
    if (sizeBytes < batchHeader.HEADER_BYTES || at + sizeBytes > buffer.length) break;
    if (at > 0 && at + sizeBytes > bytesMax) break;
    at += sizeBytes;
  }
  return at;
}

/** A damaged offset in a batch or in the index must not make a reader skip records. */
function checkNoGap(segment: Segment, baseOffset: Offset, position: number, wanted: Offset): void {
  if (mayHaveGaps(segment) || baseOffset <= Math.max(wanted, segment.baseOffset)) return;
  throw damaged(segment, position, `a batch has offset ${baseOffset}, not ${wanted}`);
}

/** Finds the whole batches in `buffer`, which begins at `from`, that the request asks for. */
function cutBatches(segment: Segment, buffer: Buffer, from: ReadStart, request: LogReadRequest): Cut {
  const { position } = from;
  let { expected } = from;
  const count = buffer.length;
  let at = 0;
  let start = -1;
  let nextOffset = request.offset;
  let largerBatchBytes = 0;
  while (at < count) {
    if (at + batchHeader.HEADER_BYTES > count) {
      largerBatchBytes = batchHeader.HEADER_BYTES;
      break;
    }
    const sizeBytes = checkedBatchBytes(segment, buffer, at, position + at, expected);
    const batchEnd = batchHeader.lastOffset(buffer, at) + 1;
    expected = batchEnd;
    if (batchEnd <= request.offset) {
      at += sizeBytes;
      continue;
    }
    if (start === -1) {
      checkNoGap(segment, batchHeader.baseOffset(buffer, at), position + at, request.offset);
      start = at;
    }
    const isFirst = at === start;
    if (isFirst && batchHeader.baseOffset(buffer, at) >= request.endOffset) nextOffset = request.endOffset;
    if (batchEnd > request.endOffset) break;
    if (at + sizeBytes - start > request.bytesMax && !(isFirst && request.atLeastOneBatch)) break;
    if (at + sizeBytes > count) {
      largerBatchBytes = sizeBytes;
      break;
    }
    at += sizeBytes;
    nextOffset = batchEnd;
  }
  if (start === -1) {
    // The buffer has only batches before the requested offset: continue behind them.
    const missing = at >= count && position + at < segment.sizeBytes;
    return { start: at, end: at, nextOffset, largerBatchBytes: missing ? batchHeader.HEADER_BYTES : largerBatchBytes };
  }
  return { start, end: Math.max(start, at), nextOffset, largerBatchBytes };
}
