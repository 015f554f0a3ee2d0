import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, RecordsError, validateBatch } from '../protocol/index.ts';
import {
  decodeSegmentIndex,
  encodeSegmentIndex,
  RemoteFormatError,
  type RemoteSegment,
  type SegmentIndex,
  type SegmentIndexBuilder,
} from '../tiering/index.ts';
import { BackupError } from './errors.ts';

/** Size of one read; the next piece is prefetched. */
const PIECE_BYTES = 4 * 1024 * 1024;

/**
 * Reads and verifies the batches of a segment, a few MiB of whole batches at a time. Throws BackupError with file and
 * position at the first invalid one.
 */
export async function* readSegment(
  store: ObjectStore,
  segment: RemoteSegment,
  signal?: AbortSignal,
): AsyncGenerator<Buffer> {
  const { key, recordsBytes } = segment;
  const check = new SegmentCheck(store, segment);
  const readFrom = (from: number): Promise<Buffer> | undefined => {
    if (from >= recordsBytes) return undefined;
    const reading = store.get(key, { from, to: Math.min(from + PIECE_BYTES, recordsBytes) }, signal);
    reading.catch(() => {});
    return reading;
  };
  let rest: Buffer = Buffer.alloc(0);
  let position = 0;
  for (let next = readFrom(0); next !== undefined; ) {
    const piece = await next;
    const readTo = position + rest.length + piece.length;
    if (piece.length === 0) throw check.error(readTo, `ends here instead of at ${recordsBytes + segment.indexBytes}`);
    next = readFrom(readTo);
    const bytes = rest.length === 0 ? piece : Buffer.concat([rest, piece]);
    const end = check.batches(bytes, position);
    rest = bytes.subarray(end);
    position += end;
    if (end > 0) yield bytes.subarray(0, end);
  }
  if (rest.length > 0) throw check.error(position, 'has an incomplete record batch');
  check.end();
}

/** Throws BackupError if the index of a segment is damaged. */
export async function readIndex(
  store: ObjectStore,
  segment: RemoteSegment,
  signal?: AbortSignal,
): Promise<SegmentIndex> {
  const { key, recordsBytes, indexBytes } = segment;
  const bytes = await store.get(key, { from: recordsBytes, to: recordsBytes + indexBytes }, signal);
  try {
    return decodeSegmentIndex(bytes, key);
  } catch (failure) {
    if (!(failure instanceof RemoteFormatError)) throw failure;
    throw indexError(store, segment, failure.message);
  }
}

function indexError(store: ObjectStore, { key, recordsBytes }: RemoteSegment, problem: string): BackupError {
  return new BackupError(`${store.description}/${key}, byte ${recordsBytes}: ${problem}`);
}

/** Checks that the index of a segment matches its batches. */
export async function checkIndex(
  store: ObjectStore,
  segment: RemoteSegment,
  places: SegmentIndexBuilder,
  signal?: AbortSignal,
): Promise<void> {
  const { baseOffset, nextOffset } = segment;
  const index = await readIndex(store, segment, signal);
  const whole = places.build(baseOffset, nextOffset, index.abortedTransactions);
  // A cluster leaves out the points that do not fit the size which it has announced.
  const isThinned = index.offsets.length < whole.offsets.length;
  const expected = isThinned ? decodeSegmentIndex(encodeSegmentIndex(whole, segment.indexBytes), segment.key) : whole;
  const isSame =
    index.baseOffset === baseOffset &&
    index.nextOffset === nextOffset &&
    isEqual(index.offsets, expected.offsets) &&
    isEqual(index.positions, expected.positions) &&
    isEqual(index.timestamps, expected.timestamps);
  if (!isSame) throw indexError(store, segment, 'the index does not belong to the record batches before it');
}

function isEqual(a: Float64Array, b: Float64Array): boolean {
  return a.length === b.length && a.every((value, at) => value === b[at]);
}

class SegmentCheck {
  readonly #store: ObjectStore;
  readonly #segment: RemoteSegment;
  #next: number;
  #recordsCount = 0;

  constructor(store: ObjectStore, segment: RemoteSegment) {
    this.#store = store;
    this.#segment = segment;
    this.#next = segment.baseOffset;
  }

  /** Checks the whole batches in `bytes`, which begin at `position` of the object. Returns where they end. */
  batches(bytes: Buffer, position: number): number {
    let at = 0;
    while (bytes.length - at >= batchHeader.HEADER_BYTES) {
      const sizeBytes = batchHeader.sizeBytes(bytes, at);
      if (sizeBytes > this.#segment.recordsBytes - position - at)
        throw this.error(position + at, `has a record batch of ${sizeBytes} bytes, which is more than there is`);
      if (sizeBytes > bytes.length - at && sizeBytes >= batchHeader.HEADER_BYTES) break;
      this.#check(bytes, at, position + at);
      at += sizeBytes;
    }
    return at;
  }

  end(): void {
    const { nextOffset, recordsBytes, recordsCount } = this.#segment;
    if (this.#next !== nextOffset)
      throw this.error(recordsBytes, `ends before offset ${this.#next}, not before ${nextOffset} as its manifest says`);
    if (this.#recordsCount !== recordsCount)
      throw this.error(recordsBytes, `has ${this.#recordsCount} records, not ${recordsCount} as its manifest says`);
  }

  error(position: number, problem: string): BackupError {
    return new BackupError(`${this.#store.description}/${this.#segment.key}, byte ${position}: the file ${problem}`);
  }

  #check(bytes: Buffer, at: number, position: number): void {
    try {
      validateBatch(bytes, at, bytes.length);
    } catch (error) {
      if (!(error instanceof RecordsError)) throw error;
      throw this.error(position, `is damaged after offset ${this.#next - 1}: ${error.message}`);
    }
    // The first batch may begin earlier, if the last deletion ended within it.
    const offset = position === 0 ? batchHeader.lastOffset(bytes, at) : batchHeader.baseOffset(bytes, at);
    if (offset < this.#next) throw this.error(position, `has offset ${offset} where ${this.#next} or more must follow`);
    this.#next = batchHeader.lastOffset(bytes, at) + 1;
    this.#recordsCount += batchHeader.recordsCount(bytes, at);
  }
}
