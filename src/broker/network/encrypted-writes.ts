import type { ClientSocket } from './client-socket.ts';

/** A connection keeps about two buffers of this size for its encrypted bytes, and uses them again. */
const PIECE_BYTES = 256 << 10;
/** Smaller chunks in a row are copied together: a record and a system call for each would cost more. */
const SMALL_BYTES = 16 << 10;

/**
 * Makes an encrypted socket write one piece after the other. Node would copy all that wait into one buffer and encrypt
 * that into another, both in fresh memory: for a large response, page faults then take half of the time, in one turn of
 * the event loop.
 */
export function writeOneByOne(socket: ClientSocket): void {
  Object.assign(socket, { _writev: undefined });
}

/** Splits the bytes into pieces for {@link writeOneByOne}. */
export function encryptedPieces(chunks: readonly Buffer[]): Buffer[] {
  const pieces: Buffer[] = [];
  let small: Buffer[] = [];
  let smallBytes = 0;
  const endSmall = (): void => {
    if (small.length > 0) pieces.push(small.length === 1 ? small[0]! : Buffer.concat(small));
    small = [];
    smallBytes = 0;
  };
  for (const chunk of chunks) {
    if (chunk.length < SMALL_BYTES) {
      small.push(chunk);
      smallBytes += chunk.length;
      if (smallBytes >= 2 * SMALL_BYTES) endSmall();
      continue;
    }
    endSmall();
    for (let at = 0; at < chunk.length; at += PIECE_BYTES) pieces.push(chunk.subarray(at, at + PIECE_BYTES));
  }
  endSmall();
  return pieces;
}
