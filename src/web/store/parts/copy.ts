import { crc32c } from '@node-rs/crc32';
import { DamagedStoreError, type Description, FORMAT, HEAD_BYTES, type Origin } from './part-file.ts';

/**
 * Gives the bytes of another replica's part the revision of this one. False if the part is outdated there, or has
 * another analyzer. Throws DamagedStoreError, also for a part of another release. Readers check the other bytes.
 */
export function adoptPart(bytes: Buffer, theirRevision: string, own: Pick<Origin, 'revision' | 'analyzer'>): boolean {
  const text = bytes.subarray(HEAD_BYTES, bytes.length < HEAD_BYTES ? 0 : HEAD_BYTES + bytes.readUInt32LE(4));
  const isIntact = text.length > 0 && crc32c(text) === bytes.readUInt32LE(8);
  const description = isIntact ? (JSON.parse(text.toString()) as Description) : undefined;
  if (description?.format !== FORMAT) throw new DamagedStoreError('the part is damaged, or of another release');
  const adopted = Buffer.from(JSON.stringify({ ...description, revision: own.revision }));
  if (description.revision !== theirRevision || description.analyzer !== own.analyzer || adopted.length > text.length)
    return false;
  text.fill(' ').set(adopted);
  bytes.writeUInt32LE(crc32c(text), 8);
  return true;
}
