import type { Index } from '../../raft/index.ts';
import type { Offset, TimestampMs } from '../types.ts';
import { fitsRow, type IndexBase, type IndexRow, ROW_BYTES, readRow, writeRow } from './index-rows.ts';

const NO_ROWS: Buffer = Buffer.alloc(0);
/** V8 keeps buffers of up to 64 bytes in its heap, which is cheaper for thousands of quiet partitions. */
const FIRST_ROWS = 2;

/** The batches of a segment before the one that is added. */
export interface EarlierBatches {
  sizeBytes: number;
  maxTimestamp: TimestampMs;
  maxTimestampOffset: Offset;
}

let lastId = 0;

/** The sparse index of a segment: how many rows its file has, and the newer rows, which are only in memory. */
export class SegmentIndex {
  /** Identifies its pages in the cache. An index that is built again is a new object. */
  readonly id = ++lastId;
  readonly #base: IndexBase;
  #storedRows: number;
  #pending = NO_ROWS;
  #pendingRows = 0;
  /** The first batch, and the first after a restart, always get a row. */
  #lastPosition = Number.NEGATIVE_INFINITY;

  constructor(base: IndexBase, storedRows = 0) {
    this.#base = base;
    this.#storedRows = storedRows;
  }

  get rowCount(): number {
    return this.#storedRows + this.#pendingRows;
  }

  get storedRows(): number {
    return this.#storedRows;
  }

  /** The rows that follow those in the file. Later calls do not change these bytes. */
  get pending(): Buffer {
    return this.#pending.subarray(0, this.#pendingRows * ROW_BYTES);
  }

  /** The row with this number, which is in [storedRows, rowCount). */
  pendingRow(number: number): IndexRow {
    return readRow(this.#pending, (number - this.#storedRows) * ROW_BYTES, this.#base);
  }

  /** Indexes the batch that follows `earlier`, if more than `intervalBytes` have passed since the last row. */
  noteBatch(earlier: Readonly<EarlierBatches>, lastOffset: Offset, index: Index, intervalBytes: number): void {
    const { sizeBytes: position, maxTimestamp, maxTimestampOffset } = earlier;
    if (position - this.#lastPosition > intervalBytes)
      this.add({ lastOffset, position, index, maxTimestamp, maxTimestampOffset });
  }

  /** Ignores a row that does not lie behind the last one. */
  add(row: IndexRow): void {
    if (row.position <= this.#lastPosition || !fitsRow(row.position)) return;
    const at = this.#pendingRows * ROW_BYTES;
    if (at === this.#pending.length) {
      const grown = Buffer.alloc(Math.max(FIRST_ROWS * ROW_BYTES, 2 * at));
      this.#pending.copy(grown);
      this.#pending = grown;
    }
    writeRow(this.#pending, at, this.#base, row);
    this.#pendingRows++;
    this.#lastPosition = row.position;
  }

  /** Called when the pending rows were written to the file. None may have been added meanwhile. */
  noteStored(): void {
    this.#storedRows += this.#pendingRows;
    this.#pending = NO_ROWS;
    this.#pendingRows = 0;
  }
}
