import { join } from 'node:path';
import { type AbortedTransaction, type ReadNetwork, TransactionBatches } from '../../../client/index.ts';
import { batchHeader } from '../../../protocol/index.ts';
import { findBatch } from './batch-search.ts';
import { spanBatches, TRANSACTION_BITS } from './batch-span.ts';
import { LeaderReader, type ReadPartition } from './leader-reader.ts';
import type { ReadFile, SegmentFile } from './segment-file.ts';
import { SegmentFolder } from './segment-folder.ts';

/** Read at once from a file: fits into the processor's cache, so that the bytes need not come from memory again. */
const PIECE_BYTES = 512 * 1024;
/** With transactions, the leader is asked once for each piece. */
const TRANSACTIONS_PIECE_BYTES = 8 * 1024 * 1024;
/** Of the first read from the leader, whose last batch is then looked for in the files. More where there are no files. */
const FIRST_READ_BYTES = 64 * 1024;
const FIRST_REMOTE_BYTES = 1024 * 1024;
/** A guess for short ranges, so that not much more is read. */
const RECORD_BYTES = 1_000;
/** Small, so that other requests of the broker hardly wait for it. */
const LEADER_READ_BYTES_MAX = 1024 * 1024;
/** Larger ones are read from the leader, which has limits of its own. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024;
/** After this many files in which a batch of the leader is not found, everything comes from the leader. */
const MISSES_MAX = 8;
/** Each waits half a second. */
const EMPTY_READS_MAX = 30;

/** Batches that follow each other, without those that a consumer does not get. */
export interface Piece {
  /** Views of whole batches. With `reusesBuffers`, valid until the next piece is read. */
  readonly views: readonly Buffer[];
  /** The attributes of all batches, joined by "or". */
  readonly attributes: number;
  /** Size of all batches that were read. */
  readonly sizeBytes: number;
  /** Where the next piece begins. */
  readonly nextOffset: number;
}

export interface LocalLog {
  readonly dataDir: string;
  /** See SegmentFolder. */
  readonly flushedOffset: number;
  readonly read: ReadFile;
  /** Whether a piece may take the memory of the one before it. */
  readonly reusesBuffers: boolean;
}

/**
 * Reads a range of a partition that is committed, oldest first: from this machine's segment files as far as possible, else from the leader.
 * Each file, and each start within one, must have a batch that the leader has just sent. So it is known to belong to this log and not to an
 * earlier topic of the same name, and no index is needed.
 */
export class PartitionReader {
  readonly #leader: LeaderReader;
  readonly #readUncommitted: boolean;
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
    partition: ReadPartition,
    range: { readonly from: number; readonly to: number },
    local: LocalLog | undefined,
  ) {
    this.#leader = new LeaderReader(network, partition);
    this.#readUncommitted = partition.readUncommitted;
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

  /** Records before it were deleted, as far as the leader has said it. */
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
    const { bytes: records } = await this.#leader.read(offset, 1);
    return records.length === 0 || batchHeader.baseOffset(records, 0) > offset ? records.subarray(0, 0) : records;
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  /** Undefined at the end of the file, and at something that does not fit: the leader knows how it goes on. */
  async #readFile(): Promise<Piece | undefined> {
    const file = this.#file;
    if (file === undefined) return undefined;
    const from = this.#offset;
    const to = Math.min(this.#toOffset, file.endOffset);
    for (;;) {
      this.#buffer ??= Buffer.allocUnsafeSlow(this.#pieceBytes);
      const length = await file.read(this.#buffer, this.#buffer.length, this.#position);
      const span = spanBatches(this.#buffer, length, from, to);
      if (span.sizeBytes > 0) {
        const batches = this.#buffer.subarray(0, span.sizeBytes);
        this.#position += span.sizeBytes;
        if (!this.#reusesBuffers) this.#buffer = undefined;
        this.#offset = span.nextOffset;
        const lastOffset = batchHeader.baseOffset(batches, span.lastAt);
        const piece = await this.#piece(batches, span.attributes, () => this.#abortedAt(lastOffset));
        // When compaction has replaced the file, the leader may have forgotten transactions whose records were removed.
        if ((span.attributes & TRANSACTION_BITS) === 0 || file.isCurrent) return piece;
        this.#offset = from;
        break;
      }
      if (span.end === 'offset' && to === this.#toOffset) this.#offset = to;
      const isCut = span.largerBatchBytes > length && this.#position + span.largerBatchBytes <= file.sizeBytes;
      if (span.end !== 'bytes' || !isCut || span.largerBatchBytes > BATCH_BYTES_MAX) break;
      this.#buffer = Buffer.allocUnsafeSlow(span.largerBatchBytes);
    }
    this.close();
    return undefined;
  }

  /** Undefined if there is nothing at this offset, or nothing yet. */
  async #readLeader(): Promise<Piece | undefined> {
    const from = this.#offset;
    if (from >= this.#toOffset) return undefined;
    const {
      bytes: records,
      aborted = [],
      logStartOffset,
      nextOffset,
    } = await this.#leader.read(from, this.#leaderBytes);
    this.#logStartOffset = Math.max(this.#logStartOffset, logStartOffset);
    if (records.length === 0) {
      if (nextOffset > from) this.#offset = nextOffset;
      // Else the leader is so new that it does not know yet what is committed.
      else if (++this.#emptyReads > EMPTY_READS_MAX)
        throw new Error(`offset ${from} can't be read: the leader says that the log ends before it`);
      return undefined;
    }
    this.#emptyReads = 0;
    const span = spanBatches(records, records.length, 0, this.#toOffset);
    if (span.sizeBytes === 0) {
      if (span.end === 'broken') throw new Error(`the leader returns something else than a batch for offset ${from}`);
      // The next record is behind the range.
      this.#offset = this.#toOffset;
      return undefined;
    }
    this.#offset = span.nextOffset;
    this.#leaderBytes = Math.min(this.#leaderBytes * 4, LEADER_READ_BYTES_MAX);
    if (this.#offset < this.#toOffset) await this.#findPlace(records.subarray(span.lastAt));
    return this.#piece(records.subarray(0, span.sizeBytes), span.attributes, () => aborted);
  }

  /** Lets the next piece come from the file that has this batch, from behind it. */
  async #findPlace(batch: Buffer): Promise<void> {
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

  async #piece(
    batches: Buffer,
    attributes: number,
    findAborted: () => readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]>,
  ): Promise<Piece> {
    const common = { attributes, sizeBytes: batches.length, nextOffset: this.#offset };
    if ((attributes & TRANSACTION_BITS) === 0) return { ...common, views: [batches] };
    if (this.#pieceBytes < TRANSACTIONS_PIECE_BYTES) {
      this.#pieceBytes = TRANSACTIONS_PIECE_BYTES;
      // `batches` may be a view of the buffer: the next piece gets a larger one.
      this.#buffer = undefined;
    }
    const found = new TransactionBatches(batches);
    if (this.#readUncommitted) return { ...common, views: found.visible(undefined) };
    return { ...common, views: found.visible(found.isOpen ? await findAborted() : []) };
  }

  /** The aborted transactions that were open at this offset. */
  async #abortedAt(offset: number): Promise<readonly AbortedTransaction[]> {
    const { aborted = [], logStartOffset } = await this.#leader.read(offset, 1);
    this.#logStartOffset = Math.max(this.#logStartOffset, logStartOffset);
    return aborted;
  }
}
