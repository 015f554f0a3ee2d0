import { type Disk, type DiskFile, isNoRoom } from '../disk/disk.ts';

export const CHECKPOINT_FILE = 'checkpoint';
export const CHECKPOINT_COPY = 'checkpoint.copy';
const COPY_BYTES = 256 << 10;

/** The name under which a new file is written, before it replaces `path`. */
export function nextOf(path: string): string {
  return `${path}.next`;
}

/** Replaces `path` with the finished file `nextOf(path)`. Errors: DiskError. */
export async function putInPlace(disk: Disk, path: string): Promise<void> {
  await disk.rename(nextOf(path), path);
  await disk.syncFolder('');
}

/** Syncs the copies that exist. Errors: DiskError. */
export async function syncCheckpoint(disk: Disk): Promise<void> {
  for (const name of await disk.list('')) {
    if (name === CHECKPOINT_FILE || name === CHECKPOINT_COPY) await writeFile(disk, name, false, (file) => file.sync());
  }
}

/**
 * Opens a file for `write` and closes it afterwards. A new file is empty then, and is removed if the disk has no room
 * for it. Errors: DiskError, and those of `write`.
 */
export async function writeFile<T>(
  disk: Disk,
  path: string,
  isNew: boolean,
  write: (file: DiskFile) => Promise<T>,
): Promise<T> {
  const file = await disk.open(path, { create: isNew, write: true });
  try {
    if (isNew) await file.truncate(0);
    return await write(file);
  } catch (error) {
    if (isNew && isNoRoom(error)) await disk.remove(path);
    throw error;
  } finally {
    await file.close();
  }
}

/**
 * Makes the second copy equal to the first, which is the same up to `from`. `endAt`: what lies from here on makes the
 * rest valid, so it is written last. Errors: DiskError.
 */
export async function copyCheckpoint(disk: Disk, from: number, endAt: number, sizeBytes: number): Promise<void> {
  const isNew = from === 0;
  const source = await disk.open(CHECKPOINT_FILE, {});
  try {
    await writeFile(disk, isNew ? nextOf(CHECKPOINT_COPY) : CHECKPOINT_COPY, isNew, async (target) => {
      await copyBytes(source, target, from, endAt);
      if (!isNew) await target.sync();
      await copyBytes(source, target, endAt, sizeBytes);
      await target.sync();
    });
  } finally {
    await source.close();
  }
  if (isNew) await putInPlace(disk, CHECKPOINT_COPY);
}

async function copyBytes(source: DiskFile, target: DiskFile, from: number, to: number): Promise<void> {
  const buffer = Buffer.allocUnsafeSlow(Math.min(COPY_BYTES, to - from));
  for (let at = from; at < to;) {
    const count = await source.read(buffer, 0, Math.min(buffer.length, to - at), at);
    if (count === 0) throw new Error(`the checkpoint ends at ${at} instead of ${to}`);
    await target.write(buffer, 0, count, at);
    at += count;
  }
}
