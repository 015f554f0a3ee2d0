import type { Disk } from '../disk/disk.ts';
import { COMMIT_HEADER_BYTES, peekHeader } from '../wal/wal-format.ts';
import { walFiles } from './wal-files.ts';

/** The file in the data folder with which an operator gives up a lost write-ahead log. */
export const GIVEN_UP_FILE = 'wal-given-up';

/**
 * Whether the operator has given up the write-ahead log, and it is really gone. Files without a commit do not count,
 * since an interrupted start leaves such. Errors: DiskError.
 */
export async function isWalGivenUp(data: Disk, wal: Disk, salt: Buffer): Promise<boolean> {
  if (!(await data.list('')).includes(GIVEN_UP_FILE)) return false;
  for (const path of await walFiles(wal)) {
    const head = Buffer.alloc(COMMIT_HEADER_BYTES);
    const file = await wal.open(path, {});
    await file.read(head, 0, head.length, 0).finally(() => file.close());
    if (peekHeader(head, salt) !== undefined) return false;
  }
  return true;
}

/** Removes the file, also an unused one, which would permit a later loss. Errors: DiskError. */
export async function removeGivenUpFile(data: Disk): Promise<void> {
  if (!(await data.list('')).includes(GIVEN_UP_FILE)) return;
  await data.remove(GIVEN_UP_FILE);
  await data.syncFolder('');
}
