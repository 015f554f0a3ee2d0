import { join } from 'node:path';
import { type AbortedTransaction, type ReadNetwork, TransactionBatches } from '../../../client/index.ts';
import { batchHeader } from '../../../protocol/index.ts';
import { committedRuns } from '../held.ts';
import type { Held } from '../types.ts';
import { findBatch } from './batch-search.ts';
import { spanBatches, TRANSACTION_BITS } from './batch-span.ts';
import { LeaderReader, type ReadPartition } from './leader-reader.ts';
import type { ReadFile, SegmentFile } from './segment-file.ts';
import { SegmentFolder } from './segment-folder.ts';

/** Size of a file read; small enough for the bytes to stay in the processor's cache. */
const PIECE_BYTES = 512 * 1024;
/** Larger read size for transactional data, since each piece costs requests to the leader. */
const TRANSACTIONS_PIECE_BYTES = 8 * 1024 * 1024;
/**
 * Size of the first read from the leader, whose last batch is then located in the files. Larger without local files.
 */
const FIRST_READ_BYTES = 64 * 1024;
const FIRST_REMOTE_BYTES = 1024 * 1024;
/** Estimated record size, which avoids reading far beyond a short range. */
const RECORD_BYTES = 1_000;
/** Maximum size of a read from the leader; small, so that it hardly delays the broker's other requests. */
const LEADER_READ_BYTES_MAX = 1024 * 1024;
/** Larger batches are read from the leader, which has its own limits. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024;
/** After this many files that differ from the leader's log, everything comes from the leader. */
const MISSES_MAX = 8;
/** Maximum number of consecutive empty reads; each waits half a second. */
const EMPTY_READS_MAX = 30;

type Aborted = readonly AbortedTransaction[] | undefined;

/** Consecutive batches, without those that a consumer would not receive. */
export interface Piece {
  /** Views of whole batches. With `reusesBuffers`, valid until the next piece is read. */
  readonly views: readonly Buffer[];
  /** Bitwise OR of the attributes of all batches. */
  readonly attributes: number;
  /** Size of all batches that were read. */
  readonly sizeBytes: number;
  /** The offset at which the next piece begins. */
  readonly nextOffset: number;
}

export interface LocalLog {
  readonly dataDir: string;
  /** See SegmentFolder. */
  readonly flushedOffset: number;
  readonly read: ReadFile;
  /** Whether a piece may reuse the buffer of the previous one. */
  readonly reusesBuffers: boolean;
}

/**
 * Reads a committed range of a partition, oldest first: from local segment files where possible, otherwise from the
 * leader. Reading in a file always starts from a batch that the leader has just sent. This proves that the file belongs
 * to this log, not to an earlier topic of the same name, and needs no index.
 */
export class PartitionReader {
  readonly #leader: LeaderReader;
  readonly #readUncommitted: boolean;
  /** The offsets behind an open transaction, which the leader sends only as uncommitted. */
  readonly #behind: { readonly held: Held; readonly leader: LeaderReader } | undefined;
  readonly #folder: SegmentFolder | undefined;
  readonly #reusesBuffers: boolean;
  #offset: number;
  #toOffset: number;
  #logStartOffset = 0;
  #file: SegmentFile | undefined;
  #position = 0;
  #buffer: Buffer | undefined;
  #pieceBytes = PIECE_BYTES;
  #leaderBytes = FIRST_READ_BYTES;
  #misses = 0;
  #emptyReads = 0;

  constructor(
    network: ReadNetwork,
    partition: ReadPartition & { readonly held?: Held | undefined },
    range: { readonly from: number; readonly to: number },
    local: LocalLog | undefined,
  ) {
    this.#leader = new LeaderReader(network, partition);
    this.#readUncommitted = partition.readUncommitted;
    const held = partition.readUncommitted ? undefined : partition.held;
    this.#behind = held && { held, leader: new LeaderReader(network, { ...partition, readUncommitted: true }) };
    this.#offset = range.from;
    this.#toOffset = range.to;
    this.#reusesBuffers = local?.reusesBuffers ?? false;
    if (local !== undefined) {
      const path = join(local.dataDir, `${partition.topic}-${partition.partition}`);
      this.#folder = new SegmentFolder(path, local.flushedOffset, local.read);
    }
    if (local === undefined || (local.flushedOffset >= 0 && range.from >= local.flushedOffset)) {
      const expected = (range.to - range.from) * RECORD_BYTES;
      this.#leaderBytes = Math.max(FIRST_READ_BYTES, Math.min(FIRST_REMOTE_BYTES, expected));
    }
  }

  /** The highest log start offset that the leader has reported. */
  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  /** The next batches; undefined at the end of the range. Throws KafkaError. */
  async next(): Promise<Piece | undefined> {
    while (this.#offset < this.#toOffset) {
      const piece = (await this.#readFile()) ?? (await this.#readLeader());
      if (piece !== undefined) return piece;
    }
    return undefined;
  }

  /** The batch with this offset from the leader, or none if it was deleted or compacted away. */
  async readAgain(offset: number): Promise<Buffer> {
    const { bytes: records } = await this.#leaderAt(offset).read(offset, 1);
    return records.length === 0 || batchHeader.baseOffset(records, 0) > offset ? records.subarray(0, 0) : records;
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  #leaderAt(offset: number): LeaderReader {
    return this.#behind !== undefined && offset >= this.#behind.held.from ? this.#behind.leader : this.#leader;
  }

  /** Where the next piece ends at the latest: it lies either before the held offsets, or within them. */
  get #pieceEnd(): number {
    const held = this.#behind?.held.from ?? 0;
    return this.#offset < held ? Math.min(held, this.#toOffset) : this.#toOffset;
  }

  /** Returns undefined at the end of the file and at unexpected data; reading then continues from the leader. */
  async #readFile(): Promise<Piece | undefined> {
    const file = this.#file;
    if (file === undefined) return undefined;
    const from = this.#offset;
    const end = this.#pieceEnd;
    const to = Math.min(end, file.endOffset);
    for (;;) {
      this.#buffer ??= Buffer.allocUnsafeSlow(this.#pieceBytes);
      const length = await file.read(this.#buffer, this.#buffer.length, this.#position);
      const span = spanBatches(this.#buffer, length, from, to);
      if (span.sizeBytes > 0) {
        const batches = this.#buffer.subarray(0, span.sizeBytes);
        this.#position += span.sizeBytes;
        if (!this.#reusesBuffers) this.#buffer = undefined;
        this.#offset = span.nextOffset;
        const piece = await this.#piece(batches, span.attributes, (offsets) => this.#abortedAt(offsets));
        if (piece !== undefined) return piece;
        this.#offset = from;
        this.#misses++;
        break;
      }
      if (span.end === 'offset' && to === end) this.#offset = to;
      // A short read is the end of the file, which the node shortens after it has deleted the segment.
      const isLarger = length === this.#buffer.length && span.largerBatchBytes > length;
      const isCut = isLarger && this.#position + span.largerBatchBytes <= file.sizeBytes;
      if (span.end !== 'bytes' || !isCut || span.largerBatchBytes > BATCH_BYTES_MAX) break;
      this.#buffer = Buffer.allocUnsafeSlow(span.largerBatchBytes);
    }
    this.close();
    return undefined;
  }

  /** Undefined if there is nothing at this offset, or nothing yet. */
  async #readLeader(): Promise<Piece | undefined> {
    const from = this.#offset;
    const end = this.#pieceEnd;
    if (from >= end) return undefined;
    const {
      bytes: records,
      aborted = [],
      logStartOffset,
      nextOffset,
    } = await this.#leaderAt(from).read(from, this.#leaderBytes);
    this.#logStartOffset = Math.max(this.#logStartOffset, logStartOffset);
    if (records.length === 0) {
      if (nextOffset > from) this.#offset = nextOffset;
      // Otherwise the leader is new and does not know the high watermark yet.
      else if (++this.#emptyReads > EMPTY_READS_MAX)
        throw new Error(`offset ${from} can't be read: the leader says that the log ends before it`);
      return undefined;
    }
    this.#emptyReads = 0;
    const span = spanBatches(records, records.length, 0, end);
    if (span.sizeBytes === 0) {
      if (span.end === 'broken') throw new Error(`the leader returns something else than a batch for offset ${from}`);
      // The next record is beyond the range.
      this.#offset = end;
      return undefined;
    }
    this.#offset = span.nextOffset;
    this.#leaderBytes = Math.min(this.#leaderBytes * 4, LEADER_READ_BYTES_MAX);
    if (this.#offset < this.#toOffset) await this.#seekAfter(records.subarray(span.lastAt));
    return this.#piece(records.subarray(0, span.sizeBytes), span.attributes, () => aborted);
  }

  /** Locates this batch in a segment file, so that the next piece is read from the file, right after the batch. */
  async #seekAfter(batch: Buffer): Promise<void> {
    if (this.#misses >= MISSES_MAX) return;
    const file = this.#folder?.open(batchHeader.baseOffset(batch, 0));
    if (file === undefined) return;
    const position = await findBatch(file, batch);
    if (position === undefined) {
      this.#misses++;
      file.close();
      return;
    }
    this.#file = file;
    this.#position = position + batchHeader.sizeBytes(batch, 0);
    this.#leaderBytes = FIRST_READ_BYTES;
  }

  /** Undefined if the outcome of a transaction is unknown. */
  async #piece(
    batches: Buffer,
    attributes: number,
    findAborted: (openOffsets: readonly number[]) => Aborted | Promise<Aborted>,
  ): Promise<Piece | undefined> {
    const common = { attributes, sizeBytes: batches.length, nextOffset: this.#offset };
    if ((attributes & TRANSACTION_BITS) === 0) return { ...common, views: [batches] };
    if (this.#pieceBytes < TRANSACTIONS_PIECE_BYTES) {
      this.#pieceBytes = TRANSACTIONS_PIECE_BYTES;
      // `batches` may be a view of the buffer: the next piece gets a larger one.
      this.#buffer = undefined;
    }
    const found = new TransactionBatches(batches);
    if (this.#readUncommitted) return { ...common, views: found.visible(undefined) };
    const held = this.#behind?.held;
    if (held !== undefined && batchHeader.baseOffset(batches, 0) >= held.from)
      return { ...common, views: found.visible(undefined).flatMap((view) => committedRuns(view, held)) };
    const aborted = await findAborted(found.openOffsets);
    return aborted && { ...common, views: found.visible(aborted) };
  }

  /**
   * The aborted transactions with a batch at one of these offsets. Undefined if the leader lacks the records of one:
   * it forgets an aborted transaction when its compaction removes them.
   */
  async #abortedAt(offsets: readonly number[]): Promise<Aborted> {
    const all: AbortedTransaction[] = [];
    for (const offset of offsets) {
      const { bytes, aborted = [], logStartOffset } = await this.#leader.read(offset, 1);
      this.#logStartOffset = Math.max(this.#logStartOffset, logStartOffset);
      const isThere = bytes.length > 0 && batchHeader.baseOffset(bytes, 0) === offset;
      if (!isThere || batchHeader.recordsCount(bytes, 0) === 0) return undefined;
      for (const transaction of aborted) all.push(transaction);
    }
    return all;
  }
}
