import { ByteReader, DecodeError } from '../values/byte-reader.ts';

export const FIRST: readonly number[] = [0];

export function headerIndexes(bytes: Buffer): readonly number[] {
  return bytes.length === 0 ? FIRST : readIndexes(new ByteReader(bytes));
}

/** The position of the message in its file: a count and that many indexes; a count of 0 is the first message. */
export function readIndexes(reader: ByteReader): readonly number[] {
  const count = reader.safeZigzag();
  if (count === 0) return FIRST;
  if (count < 0 || count > reader.left) throw new DecodeError('it has no indexes that name its message');
  return Array.from({ length: count }, () => reader.safeZigzag());
}
