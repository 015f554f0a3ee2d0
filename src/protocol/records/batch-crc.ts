import { crc32c } from '@node-rs/crc32';

/** Up to this size, the call of the library takes longer than a loop. */
const LOOP_BYTES_MAX = 512;
/** The CRC-32C polynomial, lowest bit first. */
const POLYNOMIAL = 0x82f6_3b78;

/** At `256 * n + byte`: the remainder of that byte followed by n zero bytes, so that four bytes take one step. */
const REMAINDERS = new Int32Array(4 * 256);
for (let at = 0; at < REMAINDERS.length; at++) {
  let remainder = at < 256 ? at : REMAINDERS[at - 256]!;
  for (let bit = 0; bit < 8; bit++) remainder = (remainder >>> 1) ^ (POLYNOMIAL & -(remainder & 1));
  REMAINDERS[at] = remainder;
}

/** CRC-32C of [from, to), which must be within `bytes`, by the fastest method for that size. */
export function batchCrc(bytes: Buffer, from: number, to: number): number {
  return to - from <= LOOP_BYTES_MAX ? loopCrc(bytes, from, to) : crc32c(bytes.subarray(from, to));
}

function loopCrc(bytes: Buffer, from: number, to: number): number {
  let crc = -1;
  let at = from;
  for (; at + 4 <= to; at += 4) {
    crc =
      REMAINDERS[768 + ((crc ^ bytes[at]!) & 255)]! ^
      REMAINDERS[512 + (((crc >>> 8) ^ bytes[at + 1]!) & 255)]! ^
      REMAINDERS[256 + (((crc >>> 16) ^ bytes[at + 2]!) & 255)]! ^
      REMAINDERS[(crc >>> 24) ^ bytes[at + 3]!]!;
  }
  for (; at < to; at++) crc = (crc >>> 8) ^ REMAINDERS[(crc ^ bytes[at]!) & 255]!;
  return ~crc >>> 0;
}
