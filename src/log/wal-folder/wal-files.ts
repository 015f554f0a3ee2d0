import { writeFile } from '../checkpoint/checkpoint-files.ts';
import { type Disk, DiskError, isNoRoom } from '../disk/disk.ts';
import { WAL_FOLDER } from '../wal/wal-slots.ts';

const COPY_BYTES = 1 << 20;

/** Paths of the files of the write-ahead log on a disk. */
export async function walFiles(disk: Disk): Promise<readonly string[]> {
  const names = await disk.list(WAL_FOLDER);
  return names.filter((name) => name.endsWith('.wal')).map((name) => `${WAL_FOLDER}/${name}`);
}

/** Errors: DiskError. */
export async function removeWalFiles(disk: Disk): Promise<void> {
  const paths = await walFiles(disk);
  for (const path of paths) await disk.remove(path);
  if (paths.length > 0) await disk.syncFolder(WAL_FOLDER);
}

/** Replaces the write-ahead log on `to` by a durable copy of that on `from`. Errors: DiskError. */
export async function copyWalFiles(from: Disk, to: Disk): Promise<void> {
  await to.makeFolder(WAL_FOLDER);
  await removeWalFiles(to);
  const buffer = Buffer.allocUnsafeSlow(COPY_BYTES);
  try {
    for (const path of await walFiles(from)) await copyFile(from, to, path, buffer);
  } catch (error) {
    if (!isNoRoom(error)) throw error;
    await removeWalFiles(to);
    const message = `${to.description} has no room for the write-ahead log, which stays in ${from.description}`;
    throw new DiskError('ENOSPC', `${message}; free some space, or undo the change of wal.dir`, { cause: error });
  }
  await to.syncFolder(WAL_FOLDER);
  await to.syncFolder('');
}

async function copyFile(from: Disk, to: Disk, path: string, buffer: Buffer): Promise<void> {
  const source = await from.open(path, {});
  try {
    await writeFile(to, path, true, async (target) => {
      for (let at = 0; ;) {
        const count = await source.read(buffer, 0, buffer.length, at);
        if (count === 0) break;
        await target.write(buffer, 0, count, at);
        at += count;
      }
      await target.sync();
    });
  } finally {
    await source.close();
  }
}
