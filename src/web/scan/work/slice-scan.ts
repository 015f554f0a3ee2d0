import { batchHeader, RecordsError } from '../../../protocol/index.ts';
import type { Match } from '../matcher.ts';
import { COMPRESSION_BITS } from '../reading/batch-span.ts';
import type { PartitionReader, Piece } from '../reading/partition-reader.ts';
import { BatchRecords, uncompressedBatch } from './batch-records.ts';
import { HitPacker } from './hit-pack.ts';
import type { SliceOrder, SliceResult } from './messages.ts';
import type { WatchedMatcher } from './watched-matcher.ts';

/** Maximum size of the batches passed to `canSkip` together. Strings up to this size are cheap to create. */
const RUN_BYTES = 64 * 1024;
/** In an oldest-first scan, a slice ends early after this time, or at this many bytes of hits. */
const SLICE_MS_MAX = 200;
const HIT_BYTES_MAX = 8 * 1024 * 1024;
/** In a newest-first scan, the oldest hits beyond this size are dropped, and their range is scanned again later. */
const NEWEST_HIT_BYTES_MAX = 32 * 1024 * 1024;

/** Scans one slice of a partition. */
export class SliceScan {
  readonly #order: SliceOrder;
  readonly #reader: PartitionReader;
  readonly #matcher: WatchedMatcher;
  readonly #hits = new HitPacker();
  /** The completed range. */
  #from: number;
  #to: number;
  #isFull = false;
  readonly #startMs = performance.now();
  #bytes = 0;
  #uncompressedBytes = 0;
  #firstTimestampMs = -1;
  #lastTimestampMs = -1;
  #gap: SliceResult['gap'];
  #unreadable: SliceResult['unreadable'];

  constructor(order: SliceOrder, reader: PartitionReader, matcher: WatchedMatcher) {
    this.#order = order;
    this.#reader = reader;
    this.#matcher = matcher;
    this.#from = order.range.from;
    this.#to = order.range.from;
  }

  /** Throws KafkaError, CancelledError, and HttpError if the matcher throws. */
  async run(): Promise<SliceResult> {
    const { range } = this.#order;
    for (;;) {
      const piece = await this.#reader.next();
      if (piece === undefined) this.#to = range.to;
      else await this.#scanPiece(piece);
      if (piece === undefined || this.#isFull) break;
      this.#to = Math.min(piece.nextOffset, range.to);
      if (this.#isLate) break;
    }
    return {
      range: { partition: range.partition, from: this.#from, to: this.#to },
      packed: this.#hits.finish(),
      bytes: this.#bytes,
      uncompressedBytes: this.#uncompressedBytes,
      elapsedMs: performance.now() - this.#startMs,
      firstTimestampMs: this.#firstTimestampMs,
      lastTimestampMs: this.#lastTimestampMs,
      ...(this.#gap && { gap: this.#gap }),
      ...(this.#unreadable && { unreadable: this.#unreadable }),
    };
  }

  /** Always false in a newest-first scan, where a slice must reach its end. */
  get #isLate(): boolean {
    return !this.#order.task.isNewestFirst && performance.now() - this.#startMs > SLICE_MS_MAX;
  }

  async #scanPiece({ views, attributes, sizeBytes }: Piece): Promise<void> {
    this.#bytes += sizeBytes;
    const mayGroup = this.#matcher.canSkipBatches && (attributes & COMPRESSION_BITS) === 0;
    for (const view of views) {
      this.#matcher.throwIfCancelled();
      if (this.#firstTimestampMs < 0) this.#firstTimestampMs = batchHeader.maxTimestamp(view, 0);
      if (batchHeader.recordsCount(view, 0) === 0 && batchHeader.baseOffset(view, 0) <= this.#order.range.from) {
        this.#gap = { from: batchHeader.baseOffset(view, 0), to: batchHeader.lastOffset(view, 0) + 1 };
      }
      if (mayGroup) await this.#scanRuns(view);
      else await this.#scanBatches(view, this.#matcher.canSkipBatches);
      if (this.#isFull) return;
    }
  }

  /** Lets the matcher skip several batches at once. */
  async #scanRuns(view: Buffer): Promise<void> {
    for (let from = 0; from < view.length && !this.#isFull;) {
      let to = from + batchHeader.sizeBytes(view, from);
      let count = 1;
      for (; to < view.length; count++) {
        const next = to + batchHeader.sizeBytes(view, to);
        if (next - from > RUN_BYTES) break;
        to = next;
      }
      const run = view.subarray(from, to);
      if (this.#canSkip(run)) {
        this.#uncompressedBytes += run.length;
        this.#lastTimestampMs = batchHeader.maxTimestamp(run, 0);
      } else await this.#scanBatches(run, count > 1);
      from = to;
    }
  }

  async #scanBatches(view: Buffer, maySkip: boolean, isFirstTry = true): Promise<void> {
    for (let at = 0; at < view.length && !this.#isFull; at += batchHeader.sizeBytes(view, at)) {
      this.#lastTimestampMs = batchHeader.maxTimestamp(view, at);
      try {
        // Await only if the matcher is asynchronous, since there can be many small batches.
        const waiting = this.#scanBatch(view, at, maySkip);
        if (waiting !== undefined) await waiting;
        if (!this.#isFull && this.#isLate) {
          this.#isFull = true;
          this.#to = Math.min(batchHeader.lastOffset(view, at) + 1, this.#order.range.to);
        }
      } catch (error) {
        if (!(error instanceof RecordsError)) throw error;
        if (error.fault === 'corrupt' && isFirstTry) {
          // The file may be damaged here; the leader checks what it reads, and a replica can replace it.
          const again = await this.#reader.readAgain(batchHeader.baseOffset(view, at));
          await this.#scanBatches(again, maySkip, false);
          continue;
        }
        const first = this.#unreadable ?? { count: 0, offset: batchHeader.baseOffset(view, at), reason: error.message };
        this.#unreadable = { ...first, count: first.count + 1 };
      }
    }
  }

  #scanBatch(view: Buffer, at: number, maySkip: boolean): undefined | Promise<void> {
    if (!batchHeader.hasValidCrc(view, at)) {
      throw new RecordsError('corrupt', 'the CRC of the batch is wrong');
    }
    const batch = uncompressedBatch(view, at);
    this.#uncompressedBytes += batch.length;
    if (maySkip && this.#canSkip(batch)) return undefined;
    const records = new BatchRecords(batch);
    const waiting = this.#matchSome(records);
    return waiting && this.#matchRest(records, waiting);
  }

  async #matchRest(records: BatchRecords, first: Promise<Match>): Promise<void> {
    for (let waiting: Promise<Match> | undefined = first; waiting !== undefined; waiting = this.#matchSome(records)) {
      this.#take(records, await waiting);
    }
  }

  /** Returns the match of the current record if it has to be waited for, and undefined after the last one. */
  #matchSome(records: BatchRecords): undefined | Promise<Match> {
    const { from, to } = this.#order.range;
    const first = Math.max(from, this.#reader.logStartOffset);
    while (!this.#isFull && records.next()) {
      if (records.offset < first || records.offset >= to) continue;
      const match = this.#matcher.match(records);
      if (match instanceof Promise) return match;
      this.#take(records, match);
    }
    return undefined;
  }

  #take(record: BatchRecords, match: Match): void {
    if (match === false) return;
    const hits = this.#hits;
    const { hitsMax, task } = this.#order;
    hits.add(record, match);
    if (!task.isNewestFirst) {
      this.#isFull = hits.count >= hitsMax || hits.sizeBytes > HIT_BYTES_MAX;
      if (this.#isFull) this.#to = record.offset + 1;
    } else {
      if (hits.count >= 2 * hitsMax) hits.keep(hitsMax);
      if (hits.sizeBytes > NEWEST_HIT_BYTES_MAX && hits.count > 1) this.#from = hits.keep(hits.count >> 1);
    }
  }

  #canSkip(batches: Buffer): boolean {
    return this.#matcher.canSkip(batches, this.#to);
  }
}
