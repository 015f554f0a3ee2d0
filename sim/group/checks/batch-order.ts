import { check } from '../../run/violation.ts';
import { isGap, keyOf, offsetsOf } from '../payload.ts';
import type { CommittedBatches } from '../storage/replica-disk.ts';

interface Batch {
  readonly base: number;
  readonly next: number;
  readonly bytes: Buffer;
}

/** The committed batches in offset order, to compare with what consumers would receive. */
export class BatchOrder implements CommittedBatches {
  nextOffset = 0;
  private readonly isCompacted: boolean;
  private readonly batches: Batch[] = [];
  private readonly newestOfKey = new Map<number, Batch>();

  /** `isCompacted`: a batch may be missing if a later one has its keys. */
  constructor(isCompacted: boolean) {
    this.isCompacted = isCompacted;
  }

  add(bytes: Buffer): void {
    const { base, next } = offsetsOf(bytes);
    check(
      base === this.nextOffset,
      'log matching',
      () => `a batch of offsets ${base} to ${next} is committed after ${this.nextOffset}`,
    );
    const batch = { base, next, bytes: Buffer.from(bytes) };
    this.batches.push(batch);
    this.newestOfKey.set(keyOf(bytes), batch);
    this.nextOffset = next;
  }

  compare(nodeId: number, bytes: Buffer, offset: number, nextOffset: number, endOffset: number): void {
    if (isGap(bytes)) {
      const skipped = this.batches.filter(({ base, next }) => next > offset && base < nextOffset);
      const isRight =
        nextOffset > offset && nextOffset <= endOffset && skipped.every((each) => this.mayBeMissing(each));
      check(isRight, 'follower reads up to the commit', () => {
        return `node ${nodeId} skips the offsets from ${offset} to ${nextOffset}, high watermark ${endOffset}`;
      });
      return;
    }
    let position = this.batches.findIndex(({ next }) => next > offset);
    let at = 0;
    for (; at < bytes.length; position++) {
      const batch = this.batches[position];
      const isCommitted = batch !== undefined && batch.next <= endOffset;
      const isRead = isCommitted && batch.bytes.equals(bytes.subarray(at, at + batch.bytes.length));
      check(isRead || (isCommitted && this.mayBeMissing(batch)), 'follower reads up to the commit', () => {
        return `node ${nodeId} reads something else than what is committed at offset ${batch?.base ?? offset}, high watermark ${endOffset}`;
      });
      if (isRead) at += batch.bytes.length;
    }
    const expectedNext = at === 0 ? offset : this.batches[position - 1]!.next;
    check(nextOffset === expectedNext, 'follower reads up to the commit', () => {
      return `node ${nodeId} says that offset ${nextOffset} follows what it read, not ${expectedNext}`;
    });
    check(at > 0 || offset >= endOffset, 'follower reads up to the commit', () => {
      return `node ${nodeId} reads nothing at offset ${offset} below its high watermark ${endOffset}`;
    });
  }

  private mayBeMissing(batch: Batch): boolean {
    return this.isCompacted && this.newestOfKey.get(keyOf(batch.bytes)) !== batch;
  }
}
