import type { BufferPool } from '../../base/index.ts';
import { EntryKind } from '../../raft/index.ts';
import type { LogRead, LogReadRequest } from '../record-log.ts';
import { LENT_SHARE_MIN } from './entry-memory.ts';
import type { MemoryTail } from './memory-tail.ts';
import type { TailEntry } from './tail-entry.ts';

/** Smaller batches are copied, since another buffer in a write to a socket costs more. */
const LENT_BYTES_MIN = 4096;

function releaseNothing(): void {}

/** Reads whole batches from memory, starting with the one that contains `offset`. */
export function readTail(tail: MemoryTail, request: LogReadRequest, pool: BufferPool): LogRead {
  const { offset, endOffset, bytesMax, atLeastOneBatch } = request;
  const batches: TailEntry[] = [];
  let sizeBytes = 0;
  let copiedBytes = 0;
  let nextOffset = offset;
  for (let entry = tail.firstPast(offset); entry !== undefined; entry = tail.at(entry.index + 1)) {
    if (entry.kind !== EntryKind.Data) continue;
    if (sizeBytes === 0 && entry.baseOffset >= endOffset) nextOffset = endOffset;
    if (entry.nextOffset > endOffset) break;
    if (sizeBytes + entry.sizeBytes > bytesMax && !(sizeBytes === 0 && atLeastOneBatch)) break;
    batches.push(entry);
    sizeBytes += entry.sizeBytes;
    if (!isLent(entry)) copiedBytes += entry.sizeBytes;
    nextOffset = entry.nextOffset;
  }
  const isPooled = pool.holds(copiedBytes);
  const copies = isPooled ? pool.acquire(copiedBytes) : Buffer.allocUnsafe(copiedBytes);
  const buffers = gather(batches, copies);
  if (!isPooled && copiedBytes === sizeBytes) return { buffers, sizeBytes, nextOffset, release: releaseNothing };
  const lent = batches.filter(isLent);
  for (const entry of lent) entry.retain();
  const release = (): void => {
    for (const entry of lent) entry.release();
    if (isPooled) pool.release(copies);
  };
  return { buffers, sizeBytes, nextOffset, release };
}

function isLent({ sizeBytes, bufferBytes }: TailEntry): boolean {
  return sizeBytes >= LENT_BYTES_MIN && sizeBytes >= bufferBytes * LENT_SHARE_MIN;
}

/** Returns the batches in order: each lent one by itself, and the others joined in `copies`. */
function gather(batches: readonly TailEntry[], copies: Buffer): Buffer[] {
  const buffers: Buffer[] = [];
  let from = 0;
  let to = 0;
  for (const entry of batches) {
    if (!isLent(entry)) {
      to += entry.copyTo(copies, to);
      continue;
    }
    if (to > from) buffers.push(copies.subarray(from, to));
    from = to;
    buffers.push(entry.data);
  }
  if (to > from) buffers.push(to - from === copies.length ? copies : copies.subarray(from, to));
  return buffers;
}
