import { batchHeader } from '../../protocol/index.ts';
import { DiskError } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import { READ_BYTES_MAX } from '../disk/read-buffers.ts';
import type { Segment } from '../segment/segment.ts';
import { checkBatch, checkedBatchBytes, expectedAt } from '../segment/segment-walk.ts';
import { LogError, type Offset } from '../types.ts';

const { HEADER_BYTES } = batchHeader;
/** What a disk loses at a time. */
const SECTOR_BYTES = 4_096;
const MAGIC_AT = 16;

/** Neighbouring batches of a segment that cannot be read: [fromPosition, toPosition) held [fromOffset, toOffset). */
export interface DamagedRange {
  readonly fromPosition: number;
  readonly toPosition: number;
  readonly fromOffset: Offset;
  readonly toOffset: Offset;
}

interface Place {
  readonly position: number;
  readonly offset: Offset;
}

/** Reads a whole segment, and returns its damaged ranges in order. Errors: DiskError. */
export async function surveySegment(files: FileCache, segment: Segment): Promise<readonly DamagedRange[]> {
  const survey = new Survey(new Remains(files, segment), segment);
  const ranges: DamagedRange[] = [];
  for (let bad = await survey.firstBad({ position: 0, offset: segment.baseOffset }); bad !== undefined;) {
    const { from } = bad;
    const to = await survey.firstGood({ position: bad.position, offset: from.offset });
    ranges.push({ fromPosition: from.position, toPosition: to.position, fromOffset: from.offset, toOffset: to.offset });
    bad = await survey.firstBad(to);
  }
  return ranges;
}

/** Whether a range is still damaged. Errors: DiskError. */
export async function isStillDamaged(files: FileCache, segment: Segment, range: DamagedRange): Promise<boolean> {
  const survey = new Survey(new Remains(files, segment), segment);
  return (
    (await survey.firstBad({ position: range.fromPosition, offset: range.fromOffset }, range.toPosition)) !== undefined
  );
}

/** What is left of a segment's file. Bytes that are missing or unreadable are zeros. */
export class Remains {
  readonly #files: FileCache;
  readonly #segment: Segment;
  #position = 0;
  #window = Buffer.alloc(0);

  constructor(files: FileCache, segment: Segment) {
    this.#files = files;
    this.#segment = segment;
  }

  /** The bytes from `position` on, at least `length`. Errors: DiskError. */
  async from(position: number, length: number): Promise<Buffer> {
    if (position < this.#position || position + length > this.#position + this.#window.length) {
      const start = position - (position % SECTOR_BYTES);
      const rest = Math.min(READ_BYTES_MAX, this.#segment.sizeBytes - start);
      const window = Buffer.alloc(Math.max(position + length - start, rest));
      await this.#read(window, start);
      this.#window = window;
      this.#position = start;
    }
    return this.#window.subarray(position - this.#position);
  }

  async #read(target: Buffer, position: number): Promise<void> {
    try {
      await this.#files.use(this.#segment.path, {}, (file) => file.read(target, 0, target.length, position));
    } catch (error) {
      if (!(error instanceof DiskError) || (error.code !== 'EMEDIUM' && error.code !== 'ENOENT')) throw error;
      target.fill(0);
      if (error.code === 'ENOENT' || target.length <= SECTOR_BYTES) return;
      for (let at = 0; at < target.length; at += SECTOR_BYTES)
        await this.#read(target.subarray(at, at + SECTOR_BYTES), position + at);
    }
  }
}

class Survey {
  readonly #remains: Remains;
  readonly #segment: Segment;
  /** An open segment grows meanwhile. */
  readonly #end: Place;

  constructor(remains: Remains, segment: Segment) {
    this.#remains = remains;
    this.#segment = segment;
    this.#end = { position: segment.sizeBytes, offset: segment.nextOffset };
  }

  /** The position of the first batch from `start` on that fails its check, and the place from which none can be trusted. */
  async firstBad(
    start: Place,
    toPosition = this.#end.position,
  ): Promise<{ readonly position: number; readonly from: Place } | undefined> {
    let place = start;
    let behindGap: Place | undefined;
    while (place.position < toPosition) {
      const batch = await this.batchAt(place.position, place.offset);
      if (batch === undefined) {
        // No CRC covers an offset: if only the order is wrong, damage may have raised that of the batch before.
        const isOutOfOrder = behindGap && (await this.batchAt(place.position, behindGap.offset));
        return { position: place.position, from: isOutOfOrder ? behindGap! : place };
      }
      behindGap = batchHeader.baseOffset(batch, 0) > place.offset ? place : undefined;
      place = { position: place.position + batch.length, offset: batchHeader.lastOffset(batch, 0) + 1 };
    }
    return undefined;
  }

  /** The first intact batch behind a damaged one, or the end of the segment. */
  async firstGood(bad: Place): Promise<Place> {
    // Trust an intact header first: the value of a record may look like a batch.
    let place = bad;
    for (let next = await this.#after(place); next !== undefined; next = await this.#after(place)) {
      if (next.position >= this.#end.position) return this.#end;
      const batch = await this.batchAt(next.position, next.offset);
      if (batch !== undefined) return { position: next.position, offset: batchHeader.baseOffset(batch, 0) };
      place = next;
    }
    for (let position = bad.position + HEADER_BYTES; position + HEADER_BYTES <= this.#end.position; position++) {
      const bytes = await this.#remains.from(position, HEADER_BYTES);
      const magicAt = bytes.indexOf(batchHeader.MAGIC, MAGIC_AT);
      position += (magicAt === -1 ? bytes.length - 1 : magicAt) - MAGIC_AT;
      const offset = magicAt === -1 ? undefined : await this.#offsetOfIntact(position, bad.offset);
      if (offset !== undefined) return { position, offset };
    }
    return this.#end;
  }

  /** The batch at `position`, if it is intact. `expected`: as for checkedBatchBytes. */
  async batchAt(position: number, expected: Offset | undefined): Promise<Buffer | undefined> {
    const sizeBytes = await this.#sizeAt(position, expected ?? expectedAt(this.#segment, position));
    if (sizeBytes === undefined) return undefined;
    const batch = (await this.#remains.from(position, sizeBytes)).subarray(0, sizeBytes);
    return unlessDamaged(() => {
      checkBatch(this.#segment, batch, 0, position);
      return batch;
    });
  }

  /** The offset of an intact batch at `position`. No CRC covers it, so what follows the batch must confirm it. */
  async #offsetOfIntact(position: number, above: Offset): Promise<Offset | undefined> {
    const batch = await this.batchAt(position, undefined);
    const offset = batch && batchHeader.baseOffset(batch, 0);
    if (batch === undefined || offset === undefined || offset <= above) return undefined;
    const next = { position: position + batch.length, offset: batchHeader.lastOffset(batch, 0) + 1 };
    const isLast = next.position === this.#end.position && next.offset === this.#end.offset;
    return isLast || (await this.#after(next)) !== undefined ? offset : undefined;
  }

  /** Where the header at `place` says that the next batch begins; undefined if it cannot be right. */
  async #after({ position, offset }: Place): Promise<Place | undefined> {
    const sizeBytes = await this.#sizeAt(position, offset);
    if (sizeBytes === undefined) return undefined;
    const header = await this.#remains.from(position, HEADER_BYTES);
    return { position: position + sizeBytes, offset: batchHeader.lastOffset(header, 0) + 1 };
  }

  async #sizeAt(position: number, expected: Offset | undefined): Promise<number | undefined> {
    if (position + HEADER_BYTES > this.#end.position) return undefined;
    const header = await this.#remains.from(position, HEADER_BYTES);
    // Most candidates of a search end here, without the cost of an error.
    const offset = batchHeader.baseOffset(header, 0);
    if (!(offset >= this.#segment.baseOffset && offset < this.#end.offset)) return undefined;
    return unlessDamaged(() => checkedBatchBytes(this.#segment, header, 0, position, expected));
  }
}

/** The result of `check`; undefined if it finds damage. */
export function unlessDamaged<Result>(check: () => Result): Result | undefined {
  try {
    return check();
  } catch (error) {
    if (error instanceof LogError) return undefined;
    throw error;
  }
}
