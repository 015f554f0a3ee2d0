import { type FileHandle, mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cannotSyncFolders, syncHandle } from '../base/index.ts';
import { isMissing } from './folder-errors.ts';

/** How often a folder may vanish between its creation and its first file, because others delete empty ones. */
const ATTEMPTS = 20;

/**
 * Writes a file that appears at `path` complete and on disk, or not at all. `write` fills it under the name
 * `unfinished`, which must be on the same file system. New folders get `folderMode`, and the file the same rights.
 */
export async function writeAtomically(
  path: string,
  unfinished: string,
  folderMode: number,
  write: (file: FileHandle) => Promise<void>,
): Promise<void> {
  try {
    const file = await open(unfinished, 'wx', folderMode & 0o666);
    try {
      await write(file);
      await syncHandle(file);
    } finally {
      await file.close();
    }
    await moveInto(path, unfinished, folderMode);
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  }
}

async function moveInto(path: string, unfinished: string, mode: number): Promise<void> {
  const folder = dirname(path);
  for (let attempt = 1; ; attempt++) {
    const created = await mkdir(folder, { recursive: true, mode });
    try {
      await rename(unfinished, path);
    } catch (error) {
      if (isMissing(error) && attempt < ATTEMPTS) continue;
      throw error;
    }
    await syncFolders(folder, created === undefined ? folder : dirname(created)).catch((error: unknown) => {
      if (!cannotSyncFolders(error)) throw error;
    });
    return;
  }
}

/** Makes the names in `folder` and its parents up to `top` durable. */
async function syncFolders(folder: string, top: string): Promise<void> {
  for (let each = folder; ; each = join(each, '..')) {
    const handle = await open(each, 'r');
    try {
      await syncHandle(handle);
    } finally {
      await handle.close();
    }
    if (each === top || each === dirname(each)) return;
  }
}
