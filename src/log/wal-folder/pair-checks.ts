import { FORMAT_FILE, readFormat } from '../checkpoint/format-file.ts';
import { type Disk, DiskError, LOCK_FILE } from '../disk/disk.ts';
import { LogError } from '../types.ts';
import { IN_DATA_FOLDER, IN_WAL_FOLDER, type PairRecord, readPair } from './pair-file.ts';
import { walFiles } from './wal-files.ts';

const IF_LOST = 'If it is lost, see "The write-ahead log is refused" in the runbook';

/** Opens a folder by its path; undefined if there is none. */
export type FindFolder = (path: string) => Promise<Disk | undefined>;

export function refusal(message: string): LogError {
  return new LogError('damaged', message);
}

/** Whether `found` is the record of the current write-ahead log of the data folder with `own`. */
export function isCurrent(own: PairRecord, found: PairRecord | undefined): found is PairRecord {
  return found?.id === own.id && Math.abs(found.count - own.count) <= 1;
}

/** Reads the record of a data folder whose write-ahead log is elsewhere. Errors: DiskError, LogError('damaged'). */
export async function readOwnPair(data: Disk): Promise<PairRecord> {
  const own = await readPair(data, IN_DATA_FOLDER);
  if (own !== undefined) return own;
  throw refusal(`${data.description}/${IN_DATA_FOLDER} is missing; restore the data folder and wal.dir together`);
}

/** Throws if `wal` holds something that this data folder may neither use nor overwrite. */
export async function refuseForeignWal(
  data: Disk,
  own: PairRecord | undefined,
  wal: Disk,
  found: PairRecord | undefined,
): Promise<void> {
  if (found === undefined) {
    const isDataFolder = (await wal.list('')).includes(FORMAT_FILE);
    if (!isDataFolder && (await walFiles(wal)).length === 0) return;
    const what = isDataFolder ? 'is a data folder' : 'holds an unknown write-ahead log';
    throw refusal(`wal.dir ${wal.description} ${what}; name an empty folder`);
  }
  if (found.id !== own?.id) {
    throw refusal(
      `${wal.description} holds the write-ahead log of another data folder than ${data.description}, last seen at ${found.other}. ` +
        "Check that the data folder's disk is mounted, and that each node has a wal.dir of its own. " +
        `If that data was given up, empty ${wal.description} too`,
    );
  }
  if (found.count > own.count + 1) {
    throw refusal(
      `${data.description} is an older copy than its write-ahead log in ${wal.description}. ` +
        'Use the current data folder, or restore both folders from the same moment',
    );
  }
}

/** Throws if the data folder is a copy of one that still uses `wal`, and would make that one unusable. */
export async function refuseSharedWal(data: Disk, wal: Disk, found: PairRecord, find: FindFolder): Promise<void> {
  const former = found.other === data.description ? undefined : await find(found.other);
  if (former === undefined) return;
  const its = await readPair(former, IN_DATA_FOLDER);
  if (its?.other !== wal.description || !isCurrent(its, found)) return;
  // Another server would have locked `wal` too, so a locked folder is this data folder under another path.
  if (await isLocked(former)) return;
  throw refusal(
    `${wal.description} is the write-ahead log of ${found.other}, and ${data.description} has the same data. ` +
      `Give a copy its own copy of wal.dir. If it replaces ${found.other}, rename that first, ` +
      `and empty ${wal.description} if the copy has already run with a wal.dir of its own`,
  );
}

/**
 * Throws if the data folder still has a write-ahead log of its own, and `wal` was last used by another data folder. Two
 * copies that have both run can have equal counts by chance.
 */
export async function refuseCrossedWal(
  data: Disk,
  own: PairRecord,
  wal: Disk,
  found: PairRecord,
  find: FindFolder,
): Promise<void> {
  if (own.other === wal.description || found.other === data.description) return;
  // The former disk may have failed, which must not prevent the start of a rescued pair.
  const recorded = await find(own.other)
    .then((disk) => disk && readPair(disk, IN_WAL_FOLDER))
    .catch(() => undefined);
  if (recorded?.other !== data.description || !isCurrent(own, recorded)) return;
  throw refusal(
    `${wal.description} is the write-ahead log of ${found.other}, and that of ${data.description} is in ${own.other}. ` +
      `Set wal.dir=${own.other}, or name an empty folder to move it there`,
  );
}

async function isLocked(disk: Disk): Promise<boolean> {
  try {
    await (await disk.lock(LOCK_FILE)).release();
    return false;
  } catch (error) {
    if (error instanceof DiskError && error.code === 'EBUSY') return true;
    throw error;
  }
}

/** Throws unless `wal`, which the data folder names, holds its current write-ahead log. */
export async function checkRecordedWal(data: Disk, own: PairRecord, wal: Disk | undefined): Promise<Disk> {
  const found = wal && (await readPair(wal, IN_WAL_FOLDER));
  if (wal === undefined || found?.id !== own.id) {
    throw refusal(
      `the write-ahead log of ${data.description}, with its newest records, is not in ${own.other}. ` +
        `Mount that disk, or set wal.dir to where the folder is now. ${IF_LOST}`,
    );
  }
  await refuseForeignWal(data, own, wal, found);
  if (!isCurrent(own, found)) {
    throw refusal(
      `the write-ahead log in ${own.other} is an older copy than ${data.description}, and lacks records. ` +
        `Use the current one, or restore both folders from the same moment. ${IF_LOST}`,
    );
  }
  if (found.other === data.description) return wal;
  throw refusal(
    `the write-ahead log in ${own.other} was last used by ${found.other}, not by ${data.description}. ` +
      `If the data folder was moved, start once with wal.dir=${own.other}; if it was copied, with a copy of that folder`,
  );
}

/**
 * Returns the folder that a data folder names for its write-ahead log, for commands that must not move the log;
 * undefined if that is in the data folder. Errors: DiskError, LogError('damaged').
 */
export async function recordedWalDisk(data: Disk, find: FindFolder): Promise<Disk | undefined> {
  if ((await readFormat(data))?.isWalOutside !== true) return undefined;
  const own = await readOwnPair(data);
  return checkRecordedWal(data, own, await find(own.other));
}
