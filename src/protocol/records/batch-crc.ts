import { crc32c } from '@node-rs/crc32';
import { CRC_FOLD_CODE } from './crc-fold-code.ts';
import { loadWasm, type WasmProgram } from './wasm.ts';

/** Up to this size, the call of the library takes longer than a loop. */
const LOOP_BYTES_MAX = 512;
/** From this size on, it is faster to fold the bytes first. The library calls a function for every eight of them. */
const FOLD_BYTES_MIN = 4096;
/** The CRC-32C polynomial, lowest bit first. */
const POLYNOMIAL = 0x82f6_3b78;

/** At `256 * n + byte`: the remainder of that byte followed by n zero bytes, so that four bytes take one step. */
const REMAINDERS = new Int32Array(4 * 256);
for (let at = 0; at < REMAINDERS.length; at++) {
  let remainder = at < 256 ? at : REMAINDERS[at - 256]!;
  for (let bit = 0; bit < 8; bit++) remainder = (remainder >>> 1) ^ (POLYNOMIAL & -(remainder & 1));
  REMAINDERS[at] = remainder;
}

/** See crc-fold.wat. Its memory has the result, zeros, and one piece of the input, which fits into a processor's cache. */
const RESULT_BYTES = 836;
const STEP_BYTES = 32;
const PIECE_AT = 2048;
const PIECE_BYTES_MAX = 64 << 10;

interface Folder {
  readonly fold: (at: number, foldedBytes: number) => void;
}

/** One for each thread; null where it cannot run. */
let folder: WasmProgram<Folder> | null | undefined;

/**
 * CRC-32C of [from, to), which must be within `bytes`, by the fastest method for that size. Continues `before`. The
 * result is an int32, since V8 allocates for larger numbers.
 */
export function batchCrc(bytes: Buffer, from: number, to: number, before = 0): number {
  if (to - from <= LOOP_BYTES_MAX) return loopCrc(bytes, from, to, before);
  let crc = before;
  for (let at = from; at < to; at += PIECE_BYTES_MAX)
    crc = continueCrc(bytes.subarray(at, Math.min(to, at + PIECE_BYTES_MAX)), crc);
  return crc | 0;
}

function continueCrc(piece: Buffer, before: number): number {
  if (piece.length < FOLD_BYTES_MIN) return crc32c(piece, before);
  if (folder === undefined) folder = loadWasm<Folder>(CRC_FOLD_CODE);
  if (folder === null) return crc32c(piece, before);
  const { memory } = folder;
  // Leading zeros change no remainder, so they fill the first step.
  const zeros = (RESULT_BYTES - piece.length) & (STEP_BYTES - 1);
  const at = PIECE_AT + zeros;
  for (let each = PIECE_AT; each < at; each++) memory[each] = 0;
  memory.set(piece, at);
  // A CRC begins with its inverted previous value, added to the first bytes. The library then has to add nothing.
  memory.writeInt32LE(memory.readInt32LE(at) ^ ~before, at);
  folder.fold(PIECE_AT - RESULT_BYTES, zeros + piece.length - RESULT_BYTES);
  return crc32c(memory.subarray(0, RESULT_BYTES), 0xffff_ffff);
}

function loopCrc(bytes: Buffer, from: number, to: number, before: number): number {
  let crc = ~before;
  let at = from;
  for (; at + 4 <= to; at += 4) {
    crc =
      REMAINDERS[768 + ((crc ^ bytes[at]!) & 255)]! ^
      REMAINDERS[512 + (((crc >>> 8) ^ bytes[at + 1]!) & 255)]! ^
      REMAINDERS[256 + (((crc >>> 16) ^ bytes[at + 2]!) & 255)]! ^
      REMAINDERS[(crc >>> 24) ^ bytes[at + 3]!]!;
  }
  for (; at < to; at++) crc = (crc >>> 8) ^ REMAINDERS[(crc ^ bytes[at]!) & 255]!;
  return ~crc;
}
