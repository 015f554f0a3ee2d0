import type { Limits } from '../../base/index.ts';
import type { DiskFile } from '../disk/disk.ts';
import type { Segment } from '../segment/segment.ts';
import type { CompactedBatch } from './batch-compactor.ts';

/** One sync for a whole segment would keep the disk from commits for seconds. */
const SYNC_BYTES = 4 << 20;

/** Writes batches to a new segment file and indexes them. */
export class SegmentOutput {
  readonly #target: Segment;
  readonly #indexIntervalBytes: number;
  readonly #pending: Buffer;
  #pendingBytes = 0;
  #syncedBytes = 0;

  constructor(target: Segment, indexIntervalBytes: number, limits: Limits) {
    this.#pending = Buffer.allocUnsafeSlow(limits.compactionWriteBytes);
    this.#target = target;
    this.#indexIntervalBytes = indexIntervalBytes;
  }

  /** The caller may reuse the memory of the batch once this has resolved. */
  async add(file: DiskFile, { bytes, lastOffset, maxTimestamp }: CompactedBatch): Promise<void> {
    const target = this.#target;
    const position = target.sizeBytes;
    // The Raft index of a compacted batch is unknown and never needed.
    target.index.noteBatch(target, lastOffset, Number.POSITIVE_INFINITY, this.#indexIntervalBytes);
    if (position === 0) target.firstTimestamp = maxTimestamp;
    if (maxTimestamp > target.maxTimestamp) {
      target.maxTimestamp = maxTimestamp;
      target.maxTimestampOffset = lastOffset;
    }
    target.nextOffset = lastOffset + 1;
    if (this.#pendingBytes + bytes.length > this.#pending.length) await this.#write(file);
    if (bytes.length > this.#pending.length) await file.write(bytes, 0, bytes.length, position);
    else this.#pendingBytes += bytes.copy(this.#pending, this.#pendingBytes);
    target.sizeBytes += bytes.length;
    if (position - this.#syncedBytes < SYNC_BYTES) return;
    this.#syncedBytes = position;
    await file.sync();
  }

  async finish(file: DiskFile): Promise<void> {
    await this.#write(file);
    await file.sync();
  }

  async #write(file: DiskFile): Promise<void> {
    const bytes = this.#pendingBytes;
    this.#pendingBytes = 0;
    if (bytes > 0) await file.write(this.#pending, 0, bytes, this.#target.sizeBytes - bytes);
  }
}
