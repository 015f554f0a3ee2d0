import { batchHeader } from '../../protocol/index.ts';
import type { Index } from '../../raft/index.ts';
import { DiskError, type DiskFile } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import { READ_BYTES_MAX } from '../disk/read-buffers.ts';
import type { RaftOnlyEntry } from '../state/segment-image.ts';
import { LogError, type Offset, type TimestampMs } from '../types.ts';
import type { IndexedPlace } from './index-rows.ts';
import type { Segment } from './segment.ts';

/**
 * A batch found by `walkBatches`. `bytes` is a view that is valid only during the visit, and may end before the batch
 * unless whole batches were requested.
 */
export interface WalkedBatch {
  readonly position: number;
  readonly sizeBytes: number;
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  readonly maxTimestamp: TimestampMs;
  /** Raft index. Meaningless without the option `ownEntries`, and in a segment that serves no entries. */
  readonly index: Index;
  readonly bytes: Buffer;
}

/**
 * Error for bytes that cannot be a batch at this position of the segment. That is damage, because the checkpoint says
 * that they were written and synced.
 */
export function damaged(segment: Segment, position: number, what: string): LogError {
  return new LogError('damaged', `${segment.path} is damaged at position ${position}: ${what}`);
}

/** The base offset of a batch at `position`, if the position alone determines it. */
export function expectedAt(segment: Segment, position: number): Offset | undefined {
  return position === 0 ? segment.baseOffset : undefined;
}

/**
 * Returns the size of the batch at `at`, after checking that its header is possible at `position` of the segment.
 * `expected`: the offset after the batch before it. Throws LogError('damaged') if not, so that no reader returns or
 * skips garbage. `at + batchHeader.HEADER_BYTES` must be within `buffer`.
 */
export function checkedBatchBytes(
  segment: Segment,
  buffer: Buffer,
  at: number,
  position: number,
  expected: Offset | undefined,
): number {
  if (batchHeader.magic(buffer, at) !== batchHeader.MAGIC) throw damaged(segment, position, 'there is no record batch');
  const sizeBytes = batchHeader.sizeBytes(buffer, at);
  if (sizeBytes < batchHeader.HEADER_BYTES || position + sizeBytes > segment.sizeBytes) {
    throw damaged(segment, position, `a batch of ${sizeBytes} bytes does not fit into the segment`);
  }
  const baseOffset = batchHeader.baseOffset(buffer, at);
  const lastOffset = batchHeader.lastOffset(buffer, at);
  if (baseOffset < segment.baseOffset || lastOffset < baseOffset || lastOffset >= segment.nextOffset) {
    throw damaged(
      segment,
      position,
      `a batch has offsets ${baseOffset} to ${lastOffset}, which are not in the segment`,
    );
  }
  // The CRC of a batch does not cover its offset.
  if (expected !== undefined && (mayHaveGaps(segment) ? baseOffset < expected : baseOffset !== expected)) {
    throw damaged(segment, position, `a batch has offset ${baseOffset}, not ${expected}`);
  }
  if (position + sizeBytes === segment.sizeBytes && lastOffset + 1 !== segment.nextOffset) {
    throw damaged(segment, position, `the last batch ends at offset ${lastOffset}, not ${segment.nextOffset - 1}`);
  }
  return sizeBytes;
}

/**
 * Throws LogError('damaged') unless the batch at `at`, which is whole in `buffer`, matches its CRC and has the right
 * leader epoch, which the CRC does not cover.
 */
export function checkBatch(segment: Segment, buffer: Buffer, at: number, position: number): void {
  const epoch = segment.epochAt(batchHeader.baseOffset(buffer, at));
  if (epoch > 0 && batchHeader.partitionLeaderEpoch(buffer, at) !== epoch) {
    throw damaged(segment, position, `the leader epoch of the batch is not ${epoch}`);
  }
  if (!batchHeader.hasValidCrc(buffer, at)) {
    throw damaged(segment, position, 'the CRC of the batch is wrong');
  }
}

/**
 * Where offsets may have gaps, only the next batch shows whether damage has raised an offset. So a read that ends at
 * `position`, before `nextOffset`, checks the header there. Errors: DiskError, LogError('damaged').
 */
export async function checkNextHeader(
  file: DiskFile,
  segment: Segment,
  position: number,
  nextOffset: Offset,
): Promise<void> {
  const buffer = Buffer.alloc(batchHeader.HEADER_BYTES);
  await readSegment(file, segment, { buffer, at: 0 }, position, buffer.length);
  checkedBatchBytes(segment, buffer, 0, position, nextOffset);
}

export function mayHaveGaps({ compacted, hasGaps }: Segment): boolean {
  return compacted || hasGaps;
}

/**
 * Reads from a segment file. Reports a region that the disk cannot read as damage. Errors: DiskError,
 * LogError('damaged').
 */
export async function readSegment(
  file: DiskFile,
  segment: Segment,
  target: { readonly buffer: Buffer; readonly at: number },
  position: number,
  sizeBytes: number,
): Promise<number> {
  try {
    return await file.read(target.buffer, target.at, sizeBytes, position);
  } catch (error) {
    if (error instanceof DiskError && error.code === 'EMEDIUM') throw damaged(segment, position, error.message);
    throw error;
  }
}

interface WalkOptions {
  readonly whole?: boolean;
  readonly checkContents?: boolean;
  /** All of the Raft-only entries in the segment, which take Raft indexes between the batches. */
  readonly ownEntries?: readonly RaftOnlyEntry[] | undefined;
}

/**
 * Visits the batches of [start, endPosition) in order, reading the file in pieces of 1 MiB, until `visit` returns
 * false. `bytes` has the whole batch if that is within the piece, or if `whole` or `checkContents` is set.
 */
export async function walkBatches(
  files: FileCache,
  segment: Segment,
  start: IndexedPlace,
  endPosition: number,
  visit: (batch: WalkedBatch) => boolean | Promise<boolean>,
  options: WalkOptions = {},
): Promise<void> {
  let buffer = Buffer.allocUnsafeSlow(Math.max(1, Math.min(READ_BYTES_MAX, endPosition - start.position)));
  let position = start.position;
  let index = start.index;
  let expected = expectedAt(segment, start.position);
  const { ownEntries = [] } = options;
  let ownAt = ownEntries.findIndex((own) => own.index >= index);
  const skipRaftOnlyEntries = (): void => {
    while (ownAt >= 0 && ownEntries[ownAt]?.index === index) {
      index++;
      ownAt++;
    }
  };
  const needWhole = options.whole === true || options.checkContents === true;
  await files.use(segment.path, {}, async (file) => {
    while (position < endPosition) {
      const wanted = Math.min(buffer.length, endPosition - position);
      const count = await readSegment(file, segment, { buffer, at: 0 }, position, wanted);
      if (count < batchHeader.HEADER_BYTES) throw damaged(segment, position, 'the file ends early');
      let at = 0;
      while (at + batchHeader.HEADER_BYTES <= count && position + at < endPosition) {
        const sizeBytes = checkedBatchBytes(segment, buffer, at, position + at, expected);
        const end = at + sizeBytes;
        if (end > count && needWhole) {
          if (position + end > endPosition) throw damaged(segment, position + at, `a batch ends behind ${endPosition}`);
          if (sizeBytes > buffer.length) buffer = Buffer.allocUnsafeSlow(sizeBytes);
          break;
        }
        if (options.checkContents === true) checkBatch(segment, buffer, at, position + at);
        skipRaftOnlyEntries();
        const lastOffset = batchHeader.lastOffset(buffer, at);
        expected = lastOffset + 1;
        const more = visit({
          position: position + at,
          sizeBytes,
          baseOffset: batchHeader.baseOffset(buffer, at),
          lastOffset,
          maxTimestamp: batchHeader.maxTimestamp(buffer, at),
          index,
          bytes: buffer.subarray(at, Math.min(end, count)),
        });
        if (!(typeof more === 'boolean' ? more : await more)) {
          const isFollowed = mayHaveGaps(segment) && position + end < endPosition;
          return isFollowed ? await checkNextHeader(file, segment, position + end, expected) : undefined;
        }
        index++;
        at = end;
      }
      if (at === 0 && count < wanted) throw damaged(segment, position, 'the file ends early');
      position += at;
    }
  });
}
