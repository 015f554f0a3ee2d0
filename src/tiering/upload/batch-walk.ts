import { LogError } from '../../log/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import type { SegmentIndexBuilder } from '../format/index.ts';

const { HEADER_BYTES } = batchHeader;

/**
 * Follows the batches of a segment through pieces that end anywhere, and indexes them. Does not compute their
 * checksums: the log has verified them, and readers of the object verify them again.
 */
export class BatchWalk {
  readonly #index: SegmentIndexBuilder;
  readonly #name: string;
  /** The header of the present batch, as far as it was seen. */
  readonly #header = Buffer.alloc(HEADER_BYTES);
  #headerBytes = 0;
  /** Bytes of the present batch after its header that are still to come. */
  #restBytes = 0;
  #position = 0;
  recordsCount = 0;
  hasTransactions = false;
  /** Largest timestamp, and the offset of the first batch with it; -1 if there is none. */
  maxTimestamp = -1;
  maxTimestampOffset = -1;

  /** `name`: of the partition, for errors. */
  constructor(index: SegmentIndexBuilder, name: string) {
    this.#index = index;
    this.#name = name;
  }

  /** Throws LogError if a batch is damaged. */
  add(piece: Buffer): void {
    for (let at = 0; at < piece.length;) {
      at += this.#headerBytes < HEADER_BYTES ? this.#addHeader(piece, at) : this.#skipRecords(piece, at);
      if (this.#headerBytes === HEADER_BYTES && this.#restBytes === 0) this.#headerBytes = 0;
    }
    this.#position += piece.length;
  }

  /** Call this after the last piece. */
  end(): void {
    if (this.#headerBytes > 0) throw this.#damaged('ends within a batch');
  }

  #addHeader(piece: Buffer, at: number): number {
    const count = piece.copy(this.#header, this.#headerBytes, at);
    this.#headerBytes += count;
    if (this.#headerBytes < HEADER_BYTES) return count;
    const header = this.#header;
    this.#restBytes = batchHeader.sizeBytes(header, 0) - HEADER_BYTES;
    if (this.#restBytes < 0 || batchHeader.magic(header, 0) !== batchHeader.MAGIC) throw this.#damaged('has no batch');
    const baseOffset = batchHeader.baseOffset(header, 0);
    const maxTimestamp = batchHeader.maxTimestamp(header, 0);
    this.#index.add(this.#position + at + count - HEADER_BYTES, baseOffset, maxTimestamp);
    if (maxTimestamp > this.maxTimestamp) {
      this.maxTimestamp = maxTimestamp;
      this.maxTimestampOffset = baseOffset;
    }
    this.hasTransactions ||= batchHeader.isTransactional(header, 0);
    this.recordsCount += batchHeader.recordsCount(header, 0);
    return count;
  }

  #skipRecords(piece: Buffer, at: number): number {
    const count = Math.min(this.#restBytes, piece.length - at);
    this.#restBytes -= count;
    return count;
  }

  #damaged(what: string): LogError {
    const offset = batchHeader.baseOffset(this.#header, 0);
    return new LogError('damaged', `${this.#name}: the segment ${what} at offset ${offset}, and was not copied`);
  }
}
