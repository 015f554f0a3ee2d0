import { crc32c } from '@node-rs/crc32';
import { XOR_STEP_BYTES, type XorKernel, xorKernel } from './xor-kernel.ts';

// A CRC is the remainder of a division by a polynomial, so adding a multiple of that polynomial to the data does not
// change it. One multiple of CRC-32C's has only four terms: with y for a shift by one byte, y^5321 + y^3574 + y^2491 + 1.
// Therefore a byte can be dropped if it is XORed into those 1,747, 2,830 and 5,321 places behind it. Done from the first
// byte on, this leaves 5,321 bytes with the CRC of all, and needs nothing but XOR (Russell, "Chorba", 2024).

const DISTANCES = [1_747, 2_830, 5_321];
const REST_BYTES = 5_321;
/** Stays in the processor's cache between the copy and the XOR. */
const PIECE_BYTES = 64 << 10;

// The kernel's memory: the end of what was folded before, the piece, zeros behind the last piece, the rest.
const PIECE_AT = Math.ceil(REST_BYTES / XOR_STEP_BYTES) * XOR_STEP_BYTES;
const REST_AT = PIECE_AT + PIECE_BYTES + PIECE_AT;
const MEMORY_BYTES = REST_AT + PIECE_AT;
const ALL_BITS = 0xffff_ffff;

/** Created with the first large batch. Null: this process cannot have it. */
let kernel: XorKernel | null | undefined;

/** CRC-32C of at least 24 KiB, in two thirds of the library's time. */
export function foldedCrc(data: Buffer): number {
  if (kernel === undefined) kernel = newKernel();
  // The initial value is in the folded data.
  return kernel === null ? crc32c(data) : crc32c(folded(data, kernel), ALL_BITS);
}

function newKernel(): XorKernel | null {
  try {
    const offsets = DISTANCES.map((distance) => REST_BYTES - distance);
    return xorKernel(offsets, MEMORY_BYTES);
  } catch {
    return null;
  }
}

/** Returns the rest, which is valid until the next call. */
function folded(data: Buffer, { memory, xor }: XorKernel): Buffer {
  const droppedBytes = data.length - REST_BYTES;
  let end = PIECE_AT;
  memory.fill(0, 0, PIECE_AT);
  for (let from = 0; from < droppedBytes; from += PIECE_BYTES) {
    if (from > 0) memory.copyWithin(0, end - PIECE_AT, end);
    end = PIECE_AT + data.copy(memory, PIECE_AT, from, Math.min(from + PIECE_BYTES, droppedBytes));
    // CRC-32C begins with all bits set, which is the same as inverting the first four bytes.
    if (from === 0) memory.writeInt32LE(~memory.readInt32LE(PIECE_AT), PIECE_AT);
    xor(PIECE_AT, end, PIECE_AT - REST_BYTES);
  }
  // The rest receives from the dropped bytes, but not from itself.
  memory.fill(0, end, end + PIECE_AT);
  data.copy(memory, REST_AT, droppedBytes);
  xor(REST_AT, REST_AT + REST_BYTES, end - REST_BYTES);
  return memory.subarray(REST_AT, REST_AT + REST_BYTES);
}
