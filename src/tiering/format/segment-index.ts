import { assert } from '../../base/index.ts';
import type { Offset, ProducerId, TimestampMs } from '../../log/index.ts';
import { PackedKind, PackedReader, PackedWriter } from './packed-bytes.ts';

const VERSION = 1;
const PLACE_BYTES_MIN = 3;
const ABORTED_BYTES_MIN = 3;
/** Space for the offsets and the first index point, whose fields are absolute. */
const HEAD_BYTES_MAX = 64;
/** An index point is added for the first batch after this many bytes. */
const PLACE_INTERVAL_BYTES = 64 * 1024;
/** Larger timestamps, which are no times, count as this one, so that differences are exact. */
const TIMESTAMP_MAX = 2 ** 51;

/** An aborted transaction. `lastOffset` is its marker's: the producer's later records do not belong to it. */
export interface AbortedTransactionRange {
  readonly producerId: ProducerId;
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
}

/**
 * The index at the end of a segment object. Element `i` of the arrays describes index point `i` ("place" in names), the
 * start of a batch. The first point is the first batch.
 */
export interface SegmentIndex {
  readonly baseOffset: Offset;
  readonly nextOffset: Offset;
  /** Base offset of the batch. */
  readonly offsets: Float64Array;
  /** Position of the batch in the object. */
  readonly positions: Float64Array;
  /** Largest timestamp of all records before the batch; -1 if there is none. */
  readonly timestamps: Float64Array;
  /** Aborted transactions that overlap the segment, in the order of their markers. */
  readonly abortedTransactions: readonly AbortedTransactionRange[];
}

/** The index point from which to read the batch with the record at `offset`. */
export function placeOfOffset(index: SegmentIndex, offset: Offset): number {
  return Math.max(0, countUntil(index.offsets, (value) => value <= offset) - 1);
}

/** The index point from which to look for the first record with a timestamp at or after `timestamp`. */
export function placeOfTimestamp(index: SegmentIndex, timestamp: TimestampMs): number {
  const wanted = Math.min(timestamp, TIMESTAMP_MAX);
  return Math.max(0, countUntil(index.timestamps, (value) => value < wanted) - 1);
}

/** Collects the index points of a segment while its batches pass. */
export class SegmentIndexBuilder {
  readonly #places: { readonly offset: Offset; readonly position: number; readonly timestamp: TimestampMs }[] = [];
  #nextPlaceAt = 0;
  #maxTimestamp: TimestampMs = -1;

  /** Call this for each batch, in order. */
  add(position: number, baseOffset: Offset, maxTimestamp: TimestampMs): void {
    if (position >= this.#nextPlaceAt) {
      this.#places.push({ offset: baseOffset, position, timestamp: this.#maxTimestamp });
      this.#nextPlaceAt = position + PLACE_INTERVAL_BYTES;
    }
    this.#maxTimestamp = Math.min(TIMESTAMP_MAX, Math.max(this.#maxTimestamp, maxTimestamp));
  }

  build(baseOffset: Offset, nextOffset: Offset, abortedTransactions: readonly AbortedTransactionRange[]): SegmentIndex {
    return {
      baseOffset,
      nextOffset,
      offsets: Float64Array.from(this.#places, ({ offset }) => offset),
      positions: Float64Array.from(this.#places, ({ position }) => position),
      timestamps: Float64Array.from(this.#places, ({ timestamp }) => timestamp),
      abortedTransactions,
    };
  }
}

/** Bytes reserved for each index point; enough for nearly all. */
const PLACE_BYTES = 10;

/**
 * Space for the index of a segment, which must be known before the segment was read. `recordsBytes`: size of its
 * batches. 160 KB for 1 GiB.
 */
export function indexBytesFor(recordsBytes: number, abortedTransactions: readonly AbortedTransactionRange[]): number {
  const writer = new PackedWriter();
  writeAborted(writer, abortedTransactions);
  return writer.sizeBytes + HEAD_BYTES_MAX + PLACE_BYTES * (Math.ceil(recordsBytes / PLACE_INTERVAL_BYTES) + 1);
}

/**
 * Encodes an index. With `sizeBytes`, it has exactly this size: index points are left out if it needs more, and the
 * beginning is filled otherwise.
 */
export function encodeSegmentIndex(index: SegmentIndex, sizeBytes?: number): Buffer {
  if (sizeBytes === undefined) return encodeEvery(1, index);
  for (let step = 1; ; step *= 2) {
    const packed = encodeEvery(step, index);
    if (packed.length <= sizeBytes) return Buffer.concat([Buffer.alloc(sizeBytes - packed.length), packed]);
    assert(step <= index.offsets.length, 'an index without places fits its space');
  }
}

/** Encodes the index with only every `step`-th point. */
function encodeEvery(step: number, index: SegmentIndex): Buffer {
  const writer = new PackedWriter();
  writer.uint(index.baseOffset);
  writer.uint(index.nextOffset - index.baseOffset);
  writer.uint(Math.ceil(index.offsets.length / step));
  let [offset, position, timestamp] = [index.baseOffset, 0, 0];
  for (let place = 0; place < index.offsets.length; place += step) {
    writer.int(index.offsets[place]! - offset);
    writer.uint(index.positions[place]! - position);
    writer.int(index.timestamps[place]! - timestamp);
    offset = index.offsets[place]!;
    position = index.positions[place]!;
    timestamp = index.timestamps[place]!;
  }
  writeAborted(writer, index.abortedTransactions);
  return writer.seal(PackedKind.SegmentIndex, VERSION);
}

function writeAborted(writer: PackedWriter, abortedTransactions: readonly AbortedTransactionRange[]): void {
  writer.uint(abortedTransactions.length);
  for (const { producerId, firstOffset, lastOffset } of abortedTransactions) {
    writer.int64(producerId);
    writer.uint(firstOffset);
    writer.uint(lastOffset - firstOffset);
  }
}

/**
 * Reads the index at the end of `bytes`, which may begin anywhere before it in the segment object `key`. Throws
 * RemoteFormatError if it cannot be used.
 */
export function decodeSegmentIndex(bytes: Buffer, key: string): SegmentIndex {
  const reader = new PackedReader(bytes, PackedKind.SegmentIndex, VERSION, `The index of ${key} in the object store`);
  const baseOffset = reader.uint();
  const nextOffset = baseOffset + reader.uint();
  const length = reader.count(PLACE_BYTES_MIN);
  const offsets = new Float64Array(length);
  const positions = new Float64Array(length);
  const timestamps = new Float64Array(length);
  let [offset, position, timestamp] = [baseOffset, 0, 0];
  for (let place = 0; place < length; place++) {
    offsets[place] = offset += reader.int();
    positions[place] = position += reader.uint();
    timestamps[place] = timestamp += reader.int();
  }
  const aborted = reader.count(ABORTED_BYTES_MIN);
  const abortedTransactions: AbortedTransactionRange[] = [];
  for (let at = 0; at < aborted; at++) {
    const producerId = reader.int64();
    const firstOffset = reader.uint();
    abortedTransactions.push({ producerId, firstOffset, lastOffset: firstOffset + reader.uint() });
  }
  return { baseOffset, nextOffset, offsets, positions, timestamps, abortedTransactions };
}

/** Number of values at the beginning for which `holds` is true; `values` has those first. */
function countUntil(values: Float64Array, holds: (value: number) => boolean): number {
  let [low, high] = [0, values.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(values[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
