/**
 * Finds the frames of zstd data (RFC 8878, section 3.1). Versions of Node differ in whether they read more than one
 * frame, and in whether they notice one that is cut off.
 */
import type { CodecOutput, Decoding } from './codec-output.ts';
import { RecordsError } from './records-error.ts';
import { ZlibContext } from './zlib-context.ts';

const MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a50;
const FRAME_BYTES_MIN = 8;
const WINDOW_AT = 5;
const BLOCK_HEADER_BYTES = 3;
const RUN_LENGTH_BLOCK = 1;
/** Clients write one frame. Each can make the decoder allocate a window, so a megabyte of empty ones must be rejected. */
const FRAMES_MAX = 64;
/** The default limit of the zstd library. */
const WINDOW_BYTES_MAX = 2 ** 27;

export function* decodeZstd(input: Buffer, output: CodecOutput): Decoding {
  for (let at = 0, frames = 0; at < input.length || frames === 0; frames++) {
    if (frames === FRAMES_MAX) throw corrupt('too many frames');
    if (input.length - at < FRAME_BYTES_MIN) throw corrupt('an end in the middle of a frame');
    const magic = input.readUInt32LE(at);
    const isSkippable = magic >>> 4 === SKIPPABLE_MAGIC >>> 4;
    if (magic !== MAGIC && !isSkippable) throw corrupt(`magic ${magic.toString(16)} at ${at}`);
    const { end, needsLargerWindow } = isSkippable
      ? { end: at + 8 + input.readUInt32LE(at + 4), needsLargerWindow: false }
      : measureFrame(input, at + 4, output);
    if (end > input.length) throw corrupt('an end in the middle of a frame');
    const frame = needsLargerWindow ? withLargestWindow(input.subarray(at, end)) : input.subarray(at, end);
    if (!isSkippable) yield* ZlibContext.take('zstdDecompress').decompress(frame, output);
    at = end;
  }
}

interface Frame {
  /** Behind the input if the frame is cut off. */
  readonly end: number;
  /**
   * The frame states its content size and has a block larger than its window.
   * Node.js 24 accepts such frames, so logs may contain them; Node.js 26 rejects them.
   */
  readonly needsLargerWindow: boolean;
}

/**
 * Checks the window, which the library may ignore if a frame states its size and fits into the output. Java's output is
 * smaller than ours.
 */
function measureFrame(input: Buffer, descriptorAt: number, output: CodecOutput): Frame {
  const descriptor = input[descriptorAt]!;
  const windowBytes = (descriptor & 0x20) === 0 ? 1 : 0;
  const dictionaryIdBytes = (1 << (descriptor & 3)) >> 1;
  const contentSizeBytes = descriptor >> 6 === 0 ? 1 - windowBytes : 1 << (descriptor >> 6);
  const checksumBytes = (descriptor & 0x04) === 0 ? 0 : 4;
  const windowCode = input[descriptorAt + 1]!;
  const window = windowBytes === 0 ? WINDOW_BYTES_MAX : 2 ** (7 + (windowCode >> 3)) * (8 + (windowCode & 7));
  if (window > WINDOW_BYTES_MAX) output.unreadableInJava('zstd data with a window above 128 MiB');
  let at = descriptorAt + 1 + windowBytes + dictionaryIdBytes + contentSizeBytes;
  let needsLargerWindow = false;
  while (at + BLOCK_HEADER_BYTES <= input.length) {
    const block = input.readUIntLE(at, BLOCK_HEADER_BYTES);
    if (block >> 3 > window) {
      output.unreadableInJava('zstd data with a block larger than its window');
      needsLargerWindow = contentSizeBytes > 0;
    }
    at += BLOCK_HEADER_BYTES + (((block >> 1) & 3) === RUN_LENGTH_BLOCK ? 1 : block >> 3);
    if ((block & 1) !== 0) return { end: at + checksumBytes, needsLargerWindow };
  }
  return { end: input.length + 1, needsLargerWindow };
}

/** The decoder allocates no more than the stated size of the content. */
function withLargestWindow(frame: Buffer): Buffer {
  const copy = Buffer.from(frame);
  copy[WINDOW_AT] = (Math.log2(WINDOW_BYTES_MAX) - 10) << 3;
  return copy;
}

function corrupt(what: string): RecordsError {
  return new RecordsError('undecodable', `zstd data with ${what}`);
}
