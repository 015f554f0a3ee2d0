import { READ_BYTES_MAX } from '../disk/read-buffers.ts';
import type { Pin } from '../segment/pins.ts';
import type { Segment } from '../segment/segment.ts';
import type { Chunk } from '../segment/segment-chunk.ts';
import type { BatchPlace, SegmentAccess } from '../segment-access.ts';
import type { SegmentToUpload } from '../segments-to-upload.ts';
import type { AbortedRange } from '../state/aborted-transactions.ts';
import type { Offset, TimestampMs } from '../types.ts';

/** A segment, or some of its batches, that is being copied elsewhere. */
export class CopiedSegment implements SegmentToUpload {
  readonly baseOffset: Offset;
  readonly nextOffset: Offset;
  readonly sizeBytes: number;
  readonly maxTimestamp: TimestampMs;
  readonly maxTimestampOffset: Offset;
  readonly writtenMs: TimestampMs;
  readonly abortedTransactions: readonly AbortedRange[];
  readonly #access: SegmentAccess;
  readonly #pin: Pin;
  readonly #segment: Segment;
  readonly #start: number;
  readonly #end: BatchPlace;
  readonly #verifyTo: (position: number) => Promise<unknown>;

  /** Copies the batches from `start` to `end`. */
  constructor(
    access: SegmentAccess,
    pin: Pin,
    segment: Segment,
    start: BatchPlace,
    end: BatchPlace,
    abortedTransactions: readonly AbortedRange[],
  ) {
    this.baseOffset = start.offset;
    this.nextOffset = end.offset;
    this.sizeBytes = end.position - start.position;
    this.maxTimestamp = segment.maxTimestamp;
    this.maxTimestampOffset = segment.maxTimestampOffset;
    this.writtenMs = segment.writtenMs;
    this.abortedTransactions = abortedTransactions;
    this.#access = access;
    this.#pin = pin;
    this.#segment = segment;
    this.#start = start.position;
    this.#end = end;
    this.#verifyTo = access.verifier(segment, start.position, end.position);
  }

  async from(offset: Offset): Promise<SegmentToUpload> {
    const start = await this.#access.placeOf(this.#segment, offset);
    const aborted = this.abortedTransactions.filter(({ lastOffset }) => lastOffset >= start.offset);
    return new CopiedSegment(this.#access, this.#pin, this.#segment, start, this.#end, aborted);
  }

  async read(position: number): Promise<Chunk> {
    const length = Math.min(READ_BYTES_MAX, this.sizeBytes - position);
    await this.#verifyTo(this.#start + position + length);
    this.#pin.progress();
    return this.#access.readPiece(this.#segment, this.#start + position, length);
  }
}
