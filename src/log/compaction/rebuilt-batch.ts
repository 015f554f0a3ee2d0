import {
  batchHeader,
  type Compression,
  type ScannedRecord,
  varintBytes,
  varlongBytes,
  writeVarint,
  writeVarlong,
} from '../../protocol/index.ts';
import type { TimestampMs } from '../types.ts';
import type { Compressor } from './batch-records.ts';

const PIECE_BYTES = 65_536;
/** Largest size of the length, the attributes and the timestamp of a record. */
const HEAD_BYTES_MAX = 16;

/** Builds a batch with some of the records of another one, at the same offsets and with the same header otherwise. */
export class RebuiltBatch {
  readonly #source: Buffer;
  readonly #compressor: Compressor;
  /** The new base timestamp, if it changes: the timestamps of the records are relative to it. */
  readonly #newHorizonMs: TimestampMs | undefined;
  #piece: Buffer;
  #filled = 0;
  #count = 0;
  #maxTimestamp = -1;

  /**
   * `source` must not change before `build`. `newHorizonMs`: the delete horizon of its tombstones, if it has
   * none yet (KIP-534).
   */
  constructor(source: Buffer, compressor: Compressor, newHorizonMs: TimestampMs | undefined) {
    this.#source = source;
    this.#newHorizonMs = newHorizonMs;
    this.#compressor = compressor;
    this.#piece = Buffer.allocUnsafeSlow(Math.min(PIECE_BYTES, source.length + HEAD_BYTES_MAX));
  }

  /** Resolves when there is room for another record; undefined if there is already. */
  add(record: ScannedRecord): Promise<void> | undefined {
    this.#count++;
    this.#maxTimestamp = Math.max(this.#maxTimestamp, record.timestamp);
    if (this.#newHorizonMs === undefined) return this.#write(record.bytes, record.from, record.to);
    const delta = Math.max(record.timestamp - this.#newHorizonMs, -(2 ** 63));
    const length = 1 + varlongBytes(delta) + record.to - record.restFrom;
    const head = Buffer.allocUnsafe(varintBytes(length) + 1 + varlongBytes(delta));
    const at = writeVarint(head, 0, length);
    head[at] = 0;
    writeVarlong(head, at + 1, delta);
    const wait = this.#write(head, 0, head.length);
    // `record` stays valid while the scan waits for this promise.
    if (wait === undefined) return this.#write(record.bytes, record.restFrom, record.to);
    const { bytes, restFrom, to } = record;
    return wait.then(() => this.#write(bytes, restFrom, to));
  }

  async build(): Promise<Buffer> {
    await this.#compressor.add(this.#piece.subarray(0, this.#filled));
    const source = this.#source;
    const batch = Buffer.concat([Buffer.alloc(batchHeader.HEADER_BYTES), ...(await this.#compressor.finish())]);
    const isLogAppendTime = batchHeader.isLogAppendTime(source, 0);
    batchHeader.write(batch, 0, {
      baseOffset: batchHeader.baseOffset(source, 0),
      partitionLeaderEpoch: batchHeader.partitionLeaderEpoch(source, 0),
      compression: batchHeader.compression(source, 0) as Compression,
      logAppendTime: isLogAppendTime,
      transactional: batchHeader.isTransactional(source, 0),
      control: batchHeader.isControl(source, 0),
      deleteHorizon: this.#newHorizonMs !== undefined || batchHeader.hasDeleteHorizon(source, 0),
      lastOffsetDelta: batchHeader.lastOffsetDelta(source, 0),
      baseTimestamp: this.#newHorizonMs ?? batchHeader.baseTimestamp(source, 0),
      maxTimestamp: isLogAppendTime ? batchHeader.maxTimestamp(source, 0) : this.#maxTimestamp,
      // Copied below, because a number may not hold it exactly.
      producerId: -1,
      producerEpoch: batchHeader.producerEpoch(source, 0),
      baseSequence: batchHeader.baseSequence(source, 0),
      recordsCount: this.#count,
    });
    batchHeader.copyProducerId(source, batch);
    return batch;
  }

  #write(bytes: Buffer, from: number, to: number): Promise<void> | undefined {
    const copied = bytes.copy(this.#piece, this.#filled, from, to);
    this.#filled += copied;
    return from + copied < to ? this.#writeRest(bytes, from + copied, to) : undefined;
  }

  async #writeRest(bytes: Buffer, from: number, to: number): Promise<void> {
    for (let at = from; at < to;) {
      await this.#compressor.add(this.#piece.subarray(0, this.#filled));
      this.#piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
      this.#filled = bytes.copy(this.#piece, 0, at, to);
      at += this.#filled;
    }
  }
}
