import { type CodecOutput, type Decoding, EMPTY_STREAMS_MAX } from './codec-output.ts';
import { ZlibContext } from './zlib-context.ts';

const MAGIC = Buffer.from('1f8b08', 'hex');
const MEMBER_BYTES_MIN = 20;
/** Checksum and size, which are zeros in an empty member. */
const TRAILER_BYTES = 8;

export function decodeGzip(input: Buffer, output: CodecOutput): Decoding {
  if (output.isStrict && hasManyEmptyMembers(input)) output.unreadableInJava('gzip data with so many empty members');
  return ZlibContext.take('gunzip').decompress(input, output);
}

/** Searches the bytes, because Node passes from one member to the next without telling. */
function hasManyEmptyMembers(input: Buffer): boolean {
  if (input.length < EMPTY_STREAMS_MAX * MEMBER_BYTES_MIN) return false;
  for (let count = 0, at = TRAILER_BYTES; count <= EMPTY_STREAMS_MAX;) {
    at = input.indexOf(MAGIC, at + 1);
    if (at === -1) return false;
    if (input.readBigInt64LE(at - TRAILER_BYTES) === 0n) count++;
  }
  return true;
}
