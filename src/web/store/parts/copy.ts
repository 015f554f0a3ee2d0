import { crc32c } from '@node-rs/crc32';
import { descriptionText, HEAD_BYTES, headIn, type Origin } from './part-file.ts';

/**
 * Gives the bytes of another replica's part the revision of this one. False if the part is outdated there, or has
 * another analyzer. Throws DamagedStoreError, also for a part of another release. Readers check the other bytes.
 * `theirRevision`: undefined for an object, which is valid in every revision.
 */
export function adoptPart(
  bytes: Buffer,
  theirRevision: string | undefined,
  own: Pick<Origin, 'revision' | 'analyzer'>,
): boolean {
  const { description, dataAt } = headIn(bytes, 'the copy of a part');
  const text = bytes.subarray(HEAD_BYTES, dataAt);
  const adopted = Buffer.from(descriptionText({ ...description, revision: own.revision }));
  const isCurrent = description.revision === (theirRevision ?? description.revision);
  if (!isCurrent || description.analyzer !== own.analyzer || adopted.length > text.length) return false;
  text.fill(' ').set(adopted);
  bytes.writeUInt32LE(crc32c(text), 8);
  return true;
}
