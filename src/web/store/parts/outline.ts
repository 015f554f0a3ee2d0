import { crc32c } from '@node-rs/crc32';
import { type Description, descriptionText, HEAD_BYTES, type Head, MAGIC } from './part-file.ts';
import { writeWhole } from './part-writer.ts';

/**
 * An outline is what remains of a part that has left the disk: its description, with the bounds of all columns. So a
 * search for other times need not scan its records, and the indexer does not take them for new ones.
 */
export function writeOutline(path: string, description: Description): void {
  writeDescription(path, { ...description, isOutline: true });
}

/** A stub is the description of a part whose data is in the object store, or on another node. Queries read it like the part itself. */
export function writeStub(path: string, { description, dataAt }: Head, key: string, revision: string): void {
  writeDescription(path, { ...description, revision, object: { key, dataAt } });
}

export function writeDescription(path: string, description: Description): void {
  const text = Buffer.from(descriptionText(description));
  const head = Buffer.alloc(HEAD_BYTES);
  head.write(MAGIC);
  head.writeUInt32LE(text.length, 4);
  head.writeUInt32LE(crc32c(text), 8);
  writeWhole(path, [head, text]);
}
