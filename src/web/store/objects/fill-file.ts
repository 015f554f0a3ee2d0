import { open } from 'node:fs/promises';
import type { ObjectMethods, ReadFailure } from './object-access.ts';
import { type ByteRange, joinedRanges } from './object-bytes.ts';

/** Ranges of an object, for the same places of a file that exists. The last may reach beyond the object. */
export interface FileFilling {
  readonly key: string;
  readonly path: string;
  readonly ranges: readonly ByteRange[];
}

/** For DuckDB, which reads only files. The rest of the file takes no disk space. Throws errors of the file system. */
export async function fillFile(
  readObject: ObjectMethods['readObject'],
  { key, path, ranges }: FileFilling,
): Promise<ReadFailure | undefined> {
  await using file = await open(path, 'r+');
  const pieces = await Promise.all(
    joinedRanges(ranges).map(async (range) => [range.from, await readObject({ key, ...range })] as const),
  );
  for (const [at, bytes] of pieces) {
    if (typeof bytes === 'string') return bytes;
    const { bytesWritten } = await file.write(bytes, 0, bytes.length, at);
    if (bytesWritten < bytes.length) throw new Error(`the disk has no room for ${path}`);
  }
  return undefined;
}
