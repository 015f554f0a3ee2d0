/**
 * Reads and writes Snappy in both formats that producers use: raw, and in the framing of xerial's snappy-java, which
 * Java's consumer requires: a header of 16 bytes, then blocks, each with its compressed length as int32.
 */
import { freeOwnMemory } from '../../base/index.ts';
import { type CodecOutput, type Decoding, EMPTY_STREAMS_MAX } from './codec-output.ts';
import { native } from './native.ts';
import { RecordsError } from './records-error.ts';

const XERIAL_MAGIC = Buffer.from('82534e4150505900', 'hex');
/** The first four bytes of the magic in place of a block's length: another stream follows. */
const XERIAL_MAGIC_INT32 = XERIAL_MAGIC.readInt32BE(0);
const XERIAL_HEADER = Buffer.concat([XERIAL_MAGIC, Buffer.from('0000000100000001', 'hex')]);
const XERIAL_BLOCK_BYTES = 32768;
/** A copy of 64 bytes takes 3 bytes, so no valid block grows by more than this factor. */
const GROWTH_MAX = 22;
const copied = { copyOutputData: true };

/** Compresses to xerial framing with blocks of 32 KiB, as the Java client does. */
export function compressSnappy(bytes: Buffer): Buffer {
  const parts: Buffer[] = [XERIAL_HEADER];
  for (let at = 0; at < bytes.length; at += XERIAL_BLOCK_BYTES) {
    const block = native.snappy().compressSync(bytes.subarray(at, at + XERIAL_BLOCK_BYTES), copied);
    const length = Buffer.allocUnsafe(4);
    length.writeInt32BE(block.length);
    parts.push(length, block);
  }
  return Buffer.concat(parts);
}

/** Decodes either format. A block that would exceed the limit is rejected before memory is allocated for it. */
export function* decodeSnappy(bytes: Buffer, output: CodecOutput): Decoding {
  const isFramed = bytes.length >= XERIAL_MAGIC.length && XERIAL_MAGIC.compare(bytes, 0, XERIAL_MAGIC.length) === 0;
  for (const { from, to } of isFramed ? xerialBlocks(bytes, output) : [{ from: 0, to: bytes.length }]) {
    if (uncompressedBytes(bytes, from, to) > output.room) throw output.tooLarge();
    const block = uncompress(bytes.subarray(from, to));
    output.append(block);
    freeOwnMemory(block);
    yield 0;
  }
}

function xerialBlocks(bytes: Buffer, output: CodecOutput): { from: number; to: number }[] {
  if (bytes.length < XERIAL_HEADER.length) throw corrupt('a header that is cut off');
  const blocks: { from: number; to: number }[] = [];
  let at = XERIAL_HEADER.length;
  let emptyStreams = 0;
  while (at < bytes.length) {
    if (bytes.length - at < 4) throw corrupt('a length that is cut off');
    const length = bytes.readInt32BE(at);
    if (length === XERIAL_MAGIC_INT32) {
      if (bytes.length - at < XERIAL_HEADER.length) throw corrupt('a header that is cut off');
      // Java checks the version in all headers but the first.
      if (bytes.readInt32BE(at + XERIAL_MAGIC.length) < 1) output.unreadableInJava('snappy data of a version below 1');
      if (++emptyStreams > EMPTY_STREAMS_MAX) output.unreadableInJava('snappy data with so many empty streams');
      at += XERIAL_HEADER.length;
      continue;
    }
    emptyStreams = 0;
    at += 4;
    if (length <= 0 || length > bytes.length - at) throw corrupt(`a block of ${length} bytes`);
    blocks.push({ from: at, to: at + length });
    at += length;
  }
  return blocks;
}

/** The uncompressed size that a raw block states in its first bytes. */
function uncompressedBytes(bytes: Buffer, from: number, to: number): number {
  let size = 0;
  for (let at = from, scale = 1; ; at++, scale *= 128) {
    if (at >= to || at - from >= 5) throw corrupt('no size');
    const byte = bytes[at]!;
    size += (byte & 0x7f) * scale;
    if (byte < 0x80) break;
  }
  if (size > (to - from) * GROWTH_MAX) throw corrupt(`a block of ${to - from} bytes that states a size of ${size}`);
  return size;
}

function uncompress(block: Buffer): Buffer {
  try {
    return native.snappy().uncompressSync(block, { asBuffer: true, ...copied }) as Buffer;
  } catch (error) {
    throw undecodable(error);
  }
}

function undecodable(error: unknown): RecordsError {
  return new RecordsError('undecodable', `snappy data cannot be decompressed: ${(error as Error).message}`, {
    cause: error,
  });
}

function corrupt(what: string): RecordsError {
  return new RecordsError('undecodable', `snappy data with ${what}`);
}
