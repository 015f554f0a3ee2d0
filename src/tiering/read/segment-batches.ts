import type { ObjectStore } from '../../object-store/index.ts';
import { batchHeader, RecordsError, validateBatch } from '../../protocol/index.ts';
import { isBackupKey, type RemoteSegment } from '../format/index.ts';

export interface SegmentReading {
  /** Size of one read, and approximately of each returned buffer. The next piece is prefetched. */
  readonly pieceBytes: number;
  /** Makes the error for a message with object and position. */
  readonly damaged: (message: string) => Error;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Reads and verifies the batches of a segment. The CRC does not cover the offset of a batch, so each is returned only
 * after it has been compared with both its neighbours.
 */
export async function* segmentBatches(
  store: ObjectStore,
  segment: RemoteSegment,
  { pieceBytes, damaged, signal }: SegmentReading,
): AsyncGenerator<Buffer> {
  const { key, recordsBytes, indexBytes } = segment;
  const error: ErrorAt = (at, problem) => damaged(`${store.description}/${key}, byte ${at}: the file ${problem}`);
  const check = new SegmentCheck(segment, error);
  const readFrom = (from: number): Promise<Buffer> | undefined => {
    if (from >= recordsBytes) return undefined;
    const reading = store.get(key, { from, to: Math.min(from + pieceBytes, recordsBytes) }, signal);
    reading.catch(() => {});
    return reading;
  };
  let rest: Buffer = Buffer.alloc(0);
  let position = 0;
  for (let next = readFrom(0); next !== undefined;) {
    const piece = await next;
    const readTo = position + rest.length + piece.length;
    if (piece.length === 0) throw error(readTo, `ends here instead of at ${recordsBytes + indexBytes}`);
    next = readFrom(readTo);
    rest = rest.length === 0 ? piece : Buffer.concat([rest, piece]);
    const end = check.batches(rest, position) - position;
    if (next === undefined) break;
    if (end > 0) yield rest.subarray(0, end);
    rest = rest.subarray(end);
    position += end;
  }
  check.end();
  if (rest.length > 0) yield rest;
}

type ErrorAt = (position: number, problem: string) => Error;

class SegmentCheck {
  readonly #segment: RemoteSegment;
  readonly #error: ErrorAt;
  /** Where the last checked batch begins and ends in the object. */
  #lastPosition = 0;
  #position = 0;
  #next: number;
  #recordsCount = 0;

  constructor(segment: RemoteSegment, error: ErrorAt) {
    this.#segment = segment;
    this.#error = error;
    this.#next = segment.baseOffset;
  }

  /** Checks the new whole batches in `bytes`, which begin at `from` in the object. Returns the position of the last. */
  batches(bytes: Buffer, from: number): number {
    for (let at = this.#position - from; bytes.length - at >= batchHeader.HEADER_BYTES; at = this.#position - from) {
      const sizeBytes = batchHeader.sizeBytes(bytes, at);
      if (sizeBytes > this.#segment.recordsBytes - this.#position)
        throw this.#error(this.#position, `has a record batch of ${sizeBytes} bytes, which is more than there is`);
      if (sizeBytes > bytes.length - at) break;
      this.#check(bytes, at);
      this.#lastPosition = this.#position;
      this.#position += sizeBytes;
    }
    return this.#lastPosition;
  }

  end(): void {
    const { key, nextOffset, recordsBytes, recordsCount } = this.#segment;
    if (this.#position < recordsBytes) throw this.#error(this.#position, 'has an incomplete record batch');
    // A cluster may have cut the segment within a gap, or behind it.
    if (this.#next !== nextOffset && isBackupKey(key))
      throw this.#error(
        recordsBytes,
        `ends before offset ${this.#next}, not before ${nextOffset} as its manifest says`,
      );
    if (this.#recordsCount !== recordsCount)
      throw this.#error(recordsBytes, `has ${this.#recordsCount} records, not ${recordsCount} as its manifest says`);
  }

  #check(bytes: Buffer, at: number): void {
    const damaged = (problem: string): Error =>
      this.#error(this.#position, `is damaged after offset ${this.#next - 1}: ${problem}`);
    try {
      validateBatch(bytes, at, bytes.length);
    } catch (error) {
      throw error instanceof RecordsError ? damaged(error.message) : error;
    }
    const { baseOffset, nextOffset, recordsCount } = this.#segment;
    const [first, last] = [batchHeader.baseOffset(bytes, at), batchHeader.lastOffset(bytes, at)];
    const hasGaps = recordsCount !== nextOffset - baseOffset;
    // The first batch may begin earlier, if the last deletion ended within it.
    const follows = hasGaps ? (this.#position === 0 ? last : first) >= this.#next : first === this.#next;
    if (!follows || last >= nextOffset)
      throw damaged(`the next batch has offsets ${first} to ${last}, in a segment that ends before ${nextOffset}`);
    this.#next = last + 1;
    this.#recordsCount += batchHeader.recordsCount(bytes, at);
  }
}
