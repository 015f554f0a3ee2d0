/**
 * Reads and writes LZ4 frames: with or without content size and checksums, one or many blocks, independent or linked
 * blocks, several frames in a row, and skippable frames. The decoder is our own because the native one cannot write to a
 * given buffer, which makes it slower, and does not read all of these. Java reads one frame with independent blocks.
 */
import { type CodecOutput, copyLiterals, copyMatch, type Decoding, viewOf } from './codec-output.ts';
import { decodeRegularBlock } from './lz4-block.ts';
import { native } from './native.ts';
import { RecordsError } from './records-error.ts';
import { xxhash32 } from './xxhash32.ts';

const MAGIC = 0x184d2204;
const SKIPPABLE_MAGIC = 0x184d2a50;
const MATCH_MIN = 4;
/** The format's rules for the end of a block: literals behind the last match, and bytes from its start to the block size. */
const LAST_LITERALS_MIN = 5;
const LAST_MATCH_MARGIN = 12;
/** A byte of a block adds at most this much to a length. */
const GROWTH_MAX = 255;
/** Largest distance of a match. */
const WINDOW_BYTES = 65536;

/** The parts before and behind the blocks of a frame that `compressLz4` writes. */
export const LZ4_HEAD_BYTES = 7;
export const LZ4_END_BYTES = 4;

/**
 * Compresses to one frame with independent blocks, which Java's reader requires. The library would choose blocks of up to
 * 4 MiB for a larger input, and every reader would allocate that much.
 */
export function compressLz4(bytes: Buffer): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0; at === 0 || at < bytes.length; at += WINDOW_BYTES) {
    const frame = native.lz4().compressFrameSync(bytes.subarray(at, at + WINDOW_BYTES));
    parts.push(frame.subarray(at === 0 ? 0 : LZ4_HEAD_BYTES, -LZ4_END_BYTES));
  }
  return Buffer.concat([...parts, Buffer.alloc(LZ4_END_BYTES)]);
}

export function decodeLz4(input: Buffer, output: CodecOutput): Decoding {
  return new FrameDecoder(input, output).frames();
}

class FrameDecoder {
  readonly #in: Buffer;
  readonly #out: CodecOutput;
  #at = 0;
  /** Java ignores all that follows the first end mark or empty block. This is the size of the content up to there. */
  #javaEnd: number | undefined;

  constructor(input: Buffer, output: CodecOutput) {
    this.#in = input;
    this.#out = output;
  }

  *frames(): Decoding {
    const out = this.#out;
    while (this.#at < this.#in.length) {
      const magic = this.#uint32();
      if (magic === MAGIC) yield* this.#frame();
      else if ((magic & 0xfffffff0) === (SKIPPABLE_MAGIC | 0)) this.#skip(this.#uint32());
      else throw corrupt(`magic ${magic.toString(16)} at ${this.#at - 4}`);
      if (this.#javaEnd === undefined) out.unreadableInJava('LZ4 data that begins with a skippable frame');
    }
    if (out.size > (this.#javaEnd ?? 0))
      out.unreadableInJava('LZ4 data with records in a second frame, or behind an empty block', 'invalid');
  }

  *#frame(): Decoding {
    const out = this.#out;
    const descriptorAt = this.#at;
    const flags = this.#uint8();
    const blockDescriptor = this.#uint8();
    if (flags >> 6 !== 1 || (flags & 0x02) !== 0) throw corrupt(`frame flags ${flags}`);
    const blockBytesMax = 1 << (8 + 2 * ((blockDescriptor >> 4) & 7));
    if (blockBytesMax < WINDOW_BYTES) throw corrupt(`block size code ${blockDescriptor >> 4}`);
    const independent = (flags & 0x20) !== 0;
    if (this.#javaEnd === undefined) {
      if (!independent) out.unreadableInJava('LZ4 data with linked blocks instead of independent ones');
      if ((blockDescriptor & 0x8f) !== 0) out.unreadableInJava('LZ4 data with reserved bits in its header');
    }
    const contentBytes = (flags & 0x08) !== 0 ? this.#uint32() + this.#uint32() * 0x100000000 : -1;
    if (contentBytes > out.room) throw out.tooLarge();
    if ((flags & 0x01) !== 0) throw corrupt('a dictionary');
    const headerSum = (xxhash32(this.#in, descriptorAt, this.#at) >>> 8) & 0xff;
    if (this.#uint8() !== headerSum) throw corrupt('wrong checksum of the frame header');
    const from = out.dropped + out.size;
    for (;;) {
      const sizeField = this.#uint32();
      if (sizeField === 0) break;
      const length = sizeField & 0x7fffffff;
      if (length > blockBytesMax || length > this.#in.length - this.#at) throw corrupt(`block of ${length} bytes`);
      const blockAt = this.#at;
      this.#at += length;
      if ((flags & 0x10) !== 0 && this.#uint32() !== xxhash32(this.#in, blockAt, blockAt + length)) {
        throw corrupt('wrong checksum of a block');
      }
      const start = out.size;
      const floor = independent ? start : Math.max(0, from - out.dropped);
      const block = this.#in.subarray(blockAt, blockAt + length);
      if (sizeField > 0x7fffffff) out.append(block);
      else decodeBlock(block, out, floor, blockBytesMax);
      if (out.size === start) this.#javaEnd ??= start;
      yield WINDOW_BYTES;
    }
    this.#javaEnd ??= out.size;
    if ((flags & 0x04) !== 0) {
      const checksum = this.#uint32();
      if (out.dropped === 0 && checksum !== xxhash32(out.bytes, from, out.size))
        throw corrupt('wrong checksum of the content');
    }
    if (contentBytes >= 0 && out.dropped + out.size - from !== contentBytes)
      throw corrupt('content of another size than stated');
  }

  #uint8(): number {
    if (this.#at >= this.#in.length) throw corrupt('an end in the middle of a frame');
    return this.#in[this.#at++]!;
  }

  #uint32(): number {
    if (this.#in.length - this.#at < 4) throw corrupt('an end in the middle of a frame');
    const value = this.#in.readUInt32LE(this.#at);
    this.#at += 4;
    return value;
  }

  #skip(length: number): void {
    if (length > this.#in.length - this.#at) throw corrupt('an end in the middle of a frame');
    this.#at += length;
  }
}

/** Matches may refer back to `floor`. */
function decodeBlock(block: Buffer, output: CodecOutput, floor: number, blockBytesMax: number): void {
  const room = Math.min(output.room, blockBytesMax, block.length * GROWTH_MAX);
  const content = floor === output.size && decodeRegularBlock(block, room, blockBytesMax - LAST_MATCH_MARGIN);
  if (content) {
    output.append(content);
    return;
  }
  output.reserve(room);
  const size = decodeSequences(viewOf(block), output, floor, output.size + room, blockBytesMax);
  if (size === -1) throw room === output.room ? output.tooLarge() : corrupt('a block of more than the stated size');
  output.size = size;
}

/** Writes behind the output's content. Returns the new size, or -1 if it would exceed `limit`. */
function decodeSequences(
  input: DataView,
  output: CodecOutput,
  floor: number,
  limit: number,
  blockBytesMax: number,
): number {
  const { view: out, size: start } = output;
  const end = input.byteLength;
  let size = start;
  let matchAt = -1;
  let matchEnd = -1;
  for (let at = 0; at < end;) {
    const token = input.getUint8(at++);
    let literals = token >> 4;
    if (literals === 15) {
      let byte: number;
      do {
        if (at >= end) throw corrupt('a block that ends in a length');
        byte = input.getUint8(at++);
        literals += byte;
      } while (byte === 255);
    }
    if (literals > end - at) throw corrupt('literals beyond the block');
    if (literals > limit - size) return -1;
    copyLiterals(input, at, end, out, size, literals);
    size += literals;
    at += literals;
    // The last sequence has only literals.
    if (at === end) break;
    if (end - at < 2) throw corrupt('a block that ends in an offset');
    const distance = input.getUint16(at, true);
    at += 2;
    let match = (token & 15) + MATCH_MIN;
    if (match === 15 + MATCH_MIN) {
      let byte: number;
      do {
        if (at >= end) throw corrupt('a block that ends in a length');
        byte = input.getUint8(at++);
        match += byte;
      } while (byte === 255);
    }
    if (distance === 0 || distance > size - floor) throw corrupt('a match before the start of the output');
    if (match > limit - size) return -1;
    copyMatch(out, size, distance, match);
    matchAt = size;
    size += match;
    matchEnd = size;
  }
  if (matchAt !== -1 && (size - matchEnd < LAST_LITERALS_MIN || matchAt - start > blockBytesMax - LAST_MATCH_MARGIN))
    output.unreadableInJava('LZ4 data with a match too close to the end of its block');
  return size;
}

function corrupt(what: string): RecordsError {
  return new RecordsError('undecodable', `LZ4 data with ${what}`);
}
