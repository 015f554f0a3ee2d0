import type { Dirent } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { isMissingPath } from '../../base/index.ts';
import { toDiskError } from '../../log/index.ts';
import { StartError } from '../start-error.ts';

/** The entries of a folder; none if it does not exist. Throws StartError if it cannot be read. */
export async function listFolder(folder: string): Promise<readonly Dirent[]> {
  try {
    return await readdir(folder, { withFileTypes: true });
  } catch (error) {
    if (isMissingPath(error)) return [];
    const cause = toDiskError(error, 'list', folder);
    throw new StartError(cause.message, { cause });
  }
}
