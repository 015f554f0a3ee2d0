import { type Limits, NO_ITEMS } from '../../base/index.ts';
import { NumberReader, NumberWriter } from '../checkpoint/packed-numbers.ts';
import type { Offset, ProducerId } from '../types.ts';

/** An aborted transaction whose marker is committed. `lastOffset` is the marker's. */
export interface AbortedRange<Id = ProducerId> {
  readonly producerId: Id;
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
}

/** Aborted transactions in the order of their markers, which do not change. */
export interface AbortedRanges<Id = ProducerId> extends Iterable<AbortedRange<Id>> {
  readonly length: number;
}

interface BoundedRange extends AbortedRange {
  /** No transaction that is aborted later begins below this offset. */
  readonly laterFrom: Offset;
}

interface Piece {
  readonly bytes: Buffer;
  readonly count: number;
}

interface Block extends Piece {
  /** Last offset of the block's last range. */
  readonly lastOffset: Offset;
  readonly laterFrom: Offset;
}

/**
 * The aborted transactions of one log, in the order of their markers. A producer that aborts all the time leaves
 * millions of them before retention deletes its records, so all but the newest are packed, in about 12 bytes each.
 */
export class AbortedTransactions {
  /** Counts the ranges of `push`, also those that are forgotten. */
  pushedCount = 0;
  /** Oldest first. */
  #blocks: readonly Block[] = NO_ITEMS;
  #newest: BoundedRange[] = [];
  /** The block that was unpacked last: compaction and readers go through the log in order. */
  #unpacked: { readonly block: Block; readonly ranges: readonly AbortedRange[] } | undefined;
  readonly #limits: Limits;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /**
   * Adds transactions in the order of their markers. `oldestOpen`: the first offset of the oldest transaction that is
   * open; Infinity if there is none.
   */
  push(ranges: readonly AbortedRange[], oldestOpen: Offset): void {
    const bounded = new Array<BoundedRange>(ranges.length);
    let laterFrom = oldestOpen;
    for (let at = ranges.length - 1; at >= 0; at--) {
      const { producerId, firstOffset, lastOffset } = ranges[at]!;
      bounded[at] = { producerId, firstOffset, lastOffset, laterFrom: Math.min(laterFrom, lastOffset) };
      laterFrom = Math.min(laterFrom, firstOffset);
    }
    this.pushedCount += ranges.length;
    for (const range of bounded) {
      this.#newest.push(range);
      if (this.#newest.length === this.#limits.abortedRangesPerBlock) this.#pack();
    }
  }

  /** Adds the ranges with which a log begins. Unpacks only one block at a time, since there may be millions. */
  load(ranges: AbortedRanges, oldestOpen: Offset): void {
    const blocks: { readonly block: Block; readonly from: Offset }[] = [];
    const firstOf = (some: readonly AbortedRange[]): Offset => Math.min(...some.map(({ firstOffset }) => firstOffset));
    let rest: AbortedRange[] = [];
    for (const range of ranges) {
      if (rest.push(range) < this.#limits.abortedRangesPerBlock) continue;
      blocks.push({ block: packed(rest, range.lastOffset), from: firstOf(rest) });
      rest = [];
    }
    let laterFrom = Math.min(oldestOpen, firstOf(rest));
    const bounded = blocks.reverse().map(({ block, from }) => {
      const result = { ...block, laterFrom: Math.min(laterFrom, block.laterFrom) };
      laterFrom = Math.min(laterFrom, from);
      return result;
    });
    if (bounded.length > 0) this.#blocks = bounded.reverse();
    this.push(rest, oldestOpen);
  }

  /** Yields the aborted transactions that overlap [from, to). */
  *overlapping(from: Offset, to: Offset): Generator<AbortedRange, void> {
    const blocks = this.#blocks;
    for (let at = positionOf(blocks, from); at < blocks.length; at++) {
      const block = blocks[at]!;
      for (const range of this.#unpack(block)) if (range.lastOffset >= from && range.firstOffset < to) yield range;
      if (block.laterFrom >= to) return;
    }
    const newest = this.#newest;
    for (let at = positionOf(newest, from); at < newest.length; at++) {
      const range = newest[at]!;
      if (range.firstOffset < to) yield range;
      if (range.laterFrom >= to) return;
    }
  }

  /**
   * Forgets those that ended below `offset`, and no others: compaction removes the markers of those that are forgotten,
   * and without its marker a reader would not know where an aborted transaction ends.
   */
  forgetBefore(offset: Offset): void {
    if (this.#blocks.length === 0 && this.#newest.length === 0) return;
    const blocks = this.#blocks.slice(positionOf(this.#blocks, offset));
    const first = blocks[0];
    if (first !== undefined) {
      const ranges = this.#unpack(first);
      const kept = ranges.slice(positionOf(ranges, offset));
      if (kept.length < ranges.length) blocks[0] = packed(kept, first.laterFrom);
    }
    this.#blocks = blocks;
    const count = positionOf(this.#newest, offset);
    if (count > 0) this.#newest = this.#newest.slice(count);
  }

  /** The present content, which later changes do not affect. Copies only the newest. */
  image(): PackedRanges {
    return new PackedRanges(this, this.#blocks, [...this.#newest]);
  }

  #pack(): void {
    this.#blocks = [...this.#blocks, packed(this.#newest, this.#newest.at(-1)!.laterFrom)];
    this.#newest = [];
  }

  #unpack(block: Block): readonly AbortedRange[] {
    if (this.#unpacked?.block !== block) this.#unpacked = { block, ranges: [...rangesIn(block)] };
    return this.#unpacked.ranges;
  }
}

/** Aborted transactions for a checkpoint, which stores them as they are packed. */
export class PackedRanges implements AbortedRanges {
  readonly #source: AbortedTransactions;
  readonly #pushedCount: number;
  readonly #blocks: readonly Block[];
  readonly #newest: readonly AbortedRange[];

  constructor(source: AbortedTransactions, blocks: readonly Block[], newest: readonly AbortedRange[]) {
    this.#source = source;
    this.#pushedCount = source.pushedCount;
    this.#blocks = blocks;
    this.#newest = newest;
  }

  get length(): number {
    return this.#blocks.reduce((sum, { count }) => sum + count, this.#newest.length);
  }

  *[Symbol.iterator](): Iterator<AbortedRange> {
    for (const block of this.#blocks) yield* rangesIn(block);
    yield* this.#newest;
  }

  /**
   * The ranges that were added since the image `before`. The remaining ranges of this image are the end of `before`.
   */
  since(before: AbortedRanges): AbortedRanges {
    if (!(before instanceof PackedRanges) || before.#source !== this.#source) return this;
    const added = this.#pushedCount - before.#pushedCount;
    let first = this.#blocks.length;
    for (let count = this.#newest.length; first > 0 && count < added;) count += this.#blocks[--first]!.count;
    const last = [...this.#blocks.slice(first).flatMap((block) => [...rangesIn(block)]), ...this.#newest];
    return last.slice(Math.max(0, last.length - added));
  }

  writeTo(writer: NumberWriter): void {
    for (const { bytes } of this.#blocks) writer.packed(bytes);
    for (const range of this.#newest) writeRange(writer, range);
  }
}

/** Aborted transactions from the records of a checkpoint, still packed. */
export class CheckpointedRanges implements AbortedRanges {
  length: number;
  readonly #pieces: Piece[];
  #droppedCount = 0;

  /** Reads a count, and this many ranges. */
  constructor(reader: NumberReader) {
    const count = reader.uint();
    const skipAll = (): void => {
      for (let at = 0; at < count; at++) readRange(reader);
    };
    this.#pieces = count === 0 ? [] : [{ bytes: reader.copyOf(skipAll), count }];
    this.length = count;
  }

  /** Drops the first `count`, and appends those of a later record. */
  change(count: number, added: CheckpointedRanges): void {
    this.#droppedCount += count;
    this.#pieces.push(...added.#pieces);
    this.length += added.length - count;
  }

  *[Symbol.iterator](): Iterator<AbortedRange> {
    let at = 0;
    for (const piece of this.#pieces) for (const range of rangesIn(piece)) if (at++ >= this.#droppedCount) yield range;
  }
}

export function writeRange(writer: NumberWriter, { producerId, firstOffset, lastOffset }: AbortedRange): void {
  writer.producerId(producerId);
  writer.uint(firstOffset);
  writer.uint(lastOffset - firstOffset);
}

function readRange(reader: NumberReader): AbortedRange {
  const producerId = reader.producerId();
  const firstOffset = reader.uint();
  return { producerId, firstOffset, lastOffset: firstOffset + reader.uint() };
}

function packed(ranges: readonly AbortedRange[], laterFrom: Offset): Block {
  const writer = new NumberWriter();
  for (const range of ranges) writeRange(writer, range);
  const bytes = Buffer.allocUnsafeSlow(writer.position);
  writer.bytes.copy(bytes, 0, 0, writer.position);
  return { bytes, count: ranges.length, lastOffset: ranges.at(-1)!.lastOffset, laterFrom };
}

function* rangesIn({ bytes, count }: Piece): Generator<AbortedRange, void> {
  const reader = new NumberReader(bytes);
  for (let at = 0; at < count; at++) yield readRange(reader);
}

/** Position of the first that ends at or after `offset`. */
function positionOf(sorted: readonly { readonly lastOffset: Offset }[], offset: Offset): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]!.lastOffset < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}
