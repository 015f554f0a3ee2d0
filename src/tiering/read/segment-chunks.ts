import type { LeaderEpoch, Offset } from '../../log/index.ts';
import { placeOfOffset, type RemoteSegment, type SegmentIndex } from '../format/index.ts';

export type Epochs = readonly (readonly [LeaderEpoch, Offset])[];

/** Consecutive whole batches of a segment object, which are loaded with one request. */
export interface Chunk {
  readonly objectKey: string;
  /** The object's bytes [from, to) are batches, and the request continues to `loadTo`. */
  readonly from: number;
  readonly to: number;
  readonly loadTo: number;
  /** Offset of the first batch. */
  readonly firstOffset: Offset;
  /** First offset of the next chunk or segment. */
  readonly nextOffset: Offset;
  /** Leader epochs of the partition, to check the batches. */
  readonly epochs: Epochs;
}

/** A chunk, and where in it to begin the search for a batch. */
export interface ChunkPlace {
  readonly chunk: Chunk;
  /** Position of a batch in the chunk, before the wanted one or at it. */
  readonly position: number;
  /** The index of the chunk's segment. */
  readonly index: SegmentIndex;
}

/** Names a chunk in caches. */
export function chunkKey({ objectKey, from, loadTo }: Chunk): string {
  return `${objectKey} ${from} ${loadTo}`;
}

/** Small segments are loaded as a whole, with their index: one request instead of two. */
export function isSmall({ recordsBytes, indexBytes }: RemoteSegment, chunkBytes: number): boolean {
  return recordsBytes + indexBytes <= chunkBytes;
}

/** All batches of a small segment as one chunk. */
export function wholeSegment(segment: RemoteSegment, epochs: Epochs): Chunk {
  const { key, recordsBytes, indexBytes, baseOffset, nextOffset } = segment;
  const loadTo = recordsBytes + indexBytes;
  return { objectKey: key, from: 0, to: recordsBytes, loadTo, firstOffset: baseOffset, nextOffset, epochs };
}

/** The batches of a chunk between the two points of the index around `offset`. A small segment is still loaded as a whole. */
export function narrowed(place: ChunkPlace, offset: Offset): ChunkPlace {
  const { chunk, index } = place;
  if (chunk.loadTo > chunk.to) return place;
  const point = placeOfOffset(index, offset);
  const to = Math.min(index.positions[point + 1] ?? chunk.to, chunk.to);
  const nextOffset = to < chunk.to ? index.offsets[point + 1]! : chunk.nextOffset;
  const narrow = {
    ...chunk,
    from: index.positions[point]!,
    to,
    loadTo: to,
    firstOffset: index.offsets[point]!,
    nextOffset,
  };
  return { chunk: narrow, position: 0, index };
}

/** Divides a segment into chunks that begin at points of its index, always in the same way. */
export class SegmentChunks {
  readonly segment: RemoteSegment;
  readonly index: SegmentIndex;
  readonly #isSmall: boolean;
  /** Numbers of the index points at which chunks begin. */
  readonly #starts: readonly number[];

  /** A chunk has at most `chunkBytes`, unless its first batches are larger. */
  constructor(segment: RemoteSegment, index: SegmentIndex, chunkBytes: number) {
    this.segment = segment;
    this.index = index;
    this.#isSmall = isSmall(segment, chunkBytes);
    this.#starts = this.#isSmall ? [0] : startsOf(index.positions, segment.recordsBytes, chunkBytes);
  }

  /** Memory that this takes, roughly. */
  get sizeBytes(): number {
    const { offsets, abortedTransactions } = this.index;
    return 500 + offsets.length * 24 + abortedTransactions.length * 60;
  }

  /** The chunk with the first batch that ends behind `offset`, which is in the segment. */
  at(offset: Offset, epochs: Epochs): ChunkPlace {
    const { index } = this;
    const { offsets, positions } = index;
    const place = placeOfOffset(index, offset);
    const start = this.#startBefore(place);
    const position = (positions[place] ?? 0) - (positions[this.#starts[start]!] ?? 0);
    if (this.#isSmall) return { chunk: wholeSegment(this.segment, epochs), position, index };
    const first = this.#starts[start]!;
    const end = this.#starts[start + 1];
    const to = end === undefined ? this.segment.recordsBytes : positions[end]!;
    const chunk = {
      objectKey: this.segment.key,
      from: positions[first]!,
      to,
      loadTo: to,
      firstOffset: offsets[first]!,
      nextOffset: end === undefined ? this.segment.nextOffset : offsets[end]!,
      epochs,
    };
    return { chunk, position, index };
  }

  /** Number of the last chunk that begins at or before an index point. */
  #startBefore(place: number): number {
    let [low, high] = [0, this.#starts.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#starts[middle]! <= place) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}

function startsOf(positions: Float64Array, recordsBytes: number, chunkBytes: number): number[] {
  const starts = [0];
  let startAt = 0;
  for (let place = 1; place < positions.length; place++) {
    const end = positions[place + 1] ?? recordsBytes;
    if (end - startAt <= chunkBytes) continue;
    starts.push(place);
    startAt = positions[place]!;
  }
  return starts;
}
