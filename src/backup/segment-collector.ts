import type { AbortedProducer } from '../client/index.ts';
import { batchHeader, inspectRecords, STORED_UNCOMPRESSED_BYTES_MAX } from '../protocol/index.ts';
import {
  type AbortedTransactionRange,
  encodeSegmentIndex,
  type RemoteSegment,
  SegmentIndexBuilder,
} from '../tiering/index.ts';

const decompression = { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX, gapsAllowed: true };

/** The content of a segment object: whole batches, then their index. */
export interface CollectedSegment extends Omit<RemoteSegment, 'key' | 'copiedMs'> {
  readonly parts: readonly Buffer[];
}

interface TimedBatch {
  readonly bytes: Buffer;
  readonly at: number;
  readonly maxTimestamp: number;
}

interface Aborted {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Offset of the marker; Infinity until it is read. */
  lastOffset: number;
}

/** Collects the batches of a partition, in order, into one segment after the other. */
export class SegmentCollector {
  #index = new SegmentIndexBuilder();
  #parts: Buffer[] = [];
  #recordsBytes = 0;
  #recordsCount = 0;
  #baseOffset = 0;
  #nextOffset = 0;
  #newest: TimedBatch | undefined;
  /** Aborted transactions reported by the broker, kept until a segment after their marker begins. */
  #aborted: Aborted[] = [];

  get recordsBytes(): number {
    return this.#recordsBytes;
  }

  /** Whether the next fetch, which lists `aborted`, leaves out a transaction whose marker has not arrived. */
  lacksMarker(aborted: readonly AbortedProducer[]): boolean {
    const hasBegun = ({ firstOffset }: AbortedProducer): boolean => firstOffset < this.#nextOffset;
    const listed = new Set(aborted.filter(hasBegun).map(({ producerId }) => producerId));
    return this.#aborted.some((each) => each.lastOffset >= this.#nextOffset && !listed.has(each.producerId));
  }

  /** Adds validated batches. `aborted`: the aborted transactions that the broker returned with them. */
  add(bytes: Buffer, positions: readonly number[], aborted: readonly AbortedProducer[]): void {
    for (const { producerId, firstOffset } of aborted) {
      const isKnown = this.#aborted.some((each) => each.producerId === producerId && each.firstOffset === firstOffset);
      if (!isKnown) this.#aborted.push({ producerId, firstOffset, lastOffset: Number.POSITIVE_INFINITY });
    }
    for (const at of positions) {
      const baseOffset = batchHeader.baseOffset(bytes, at);
      const maxTimestamp = batchHeader.maxTimestamp(bytes, at);
      if (this.#parts.length === 0 && at === positions[0]) this.#baseOffset = baseOffset;
      this.#index.add(this.#recordsBytes + at, baseOffset, maxTimestamp);
      this.#nextOffset = batchHeader.lastOffset(bytes, at) + 1;
      this.#recordsCount += batchHeader.recordsCount(bytes, at);
      if (batchHeader.isControl(bytes, at)) this.#noteMarker(batchHeader.producerId(bytes, at), baseOffset);
      else if (batchHeader.recordsCount(bytes, at) > 0 && maxTimestamp > (this.#newest?.maxTimestamp ?? -1))
        this.#newest = { bytes, at, maxTimestamp };
    }
    // A broker may list transactions behind these batches. It lists them again if they still exist then.
    this.#aborted = this.#aborted.filter(({ firstOffset }) => firstOffset < this.#nextOffset);
    this.#parts.push(bytes);
    this.#recordsBytes += bytes.length;
  }

  /** Ends the segment and begins the next one. */
  take(): CollectedSegment {
    const [baseOffset, nextOffset] = [this.#baseOffset, this.#nextOffset];
    const aborted = this.#aborted
      .filter(({ firstOffset, lastOffset }) => firstOffset < nextOffset && lastOffset >= baseOffset)
      .map((each): AbortedTransactionRange => ({ ...each, lastOffset: Math.min(each.lastOffset, nextOffset) }))
      .sort((a, b) => a.lastOffset - b.lastOffset);
    const index = encodeSegmentIndex(this.#index.build(baseOffset, nextOffset, aborted));
    const segment = {
      baseOffset,
      nextOffset,
      recordsBytes: this.#recordsBytes,
      indexBytes: index.length,
      recordsCount: this.#recordsCount,
      maxTimestamp: this.#newest?.maxTimestamp ?? -1,
      maxTimestampOffset: this.#newest === undefined ? -1 : offsetOfNewest(this.#newest),
      parts: [...this.#parts, index],
    };
    this.#index = new SegmentIndexBuilder();
    this.#parts = [];
    this.#recordsBytes = 0;
    this.#recordsCount = 0;
    this.#newest = undefined;
    this.#aborted = this.#aborted.filter(({ lastOffset }) => lastOffset >= nextOffset);
    return segment;
  }

  /** A marker ends the transaction of its producer that began before it. */
  #noteMarker(producerId: number, offset: number): void {
    for (const each of this.#aborted)
      if (each.producerId === producerId && each.firstOffset < offset && each.lastOffset > offset)
        each.lastOffset = offset;
  }
}

function offsetOfNewest({ bytes, at }: TimedBatch): number {
  const baseOffset = batchHeader.baseOffset(bytes, at);
  if (batchHeader.isLogAppendTime(bytes, at)) return baseOffset;
  return baseOffset + Math.max(0, inspectRecords(bytes, at, decompression).maxTimestampOffsetDelta);
}

/** The parts of a segment, as a store takes them. */
export async function* inOrder(parts: readonly Buffer[]): AsyncGenerator<Buffer> {
  yield* parts;
}
