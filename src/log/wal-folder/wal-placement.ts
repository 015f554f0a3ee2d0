import type { Logger, Random } from '../../base/index.ts';
import { type Disk, LOCK_FILE } from '../disk/disk.ts';
import {
  checkRecordedWal,
  type FindFolder,
  isCurrent,
  readOwnPair,
  refusal,
  refuseCrossedWal,
  refuseForeignWal,
  refuseSharedWal,
} from './pair-checks.ts';
import {
  IN_DATA_FOLDER,
  IN_WAL_FOLDER,
  INCOMPLETE,
  type PairRecord,
  readPair,
  syncPair,
  writeCount,
  writePair,
} from './pair-file.ts';
import { copyWalFiles, removeWalFiles, walFiles } from './wal-files.ts';

const ID_BYTES = 16;
/** Added to the count when the log leaves the data folder, so that no copy from an earlier move passes for current. */
const COUNT_STEP = 4;

/** The note in the data folder's format that says whether the write-ahead log is elsewhere. */
export interface WalNote {
  readonly isWalOutside: boolean;
  noteWalOutside(isOutside: boolean): Promise<void>;
}

export interface Placement {
  readonly data: Disk;
  /** Where the write-ahead log is to be; undefined: in the data folder. */
  readonly wal: Disk | undefined;
  readonly note: WalNote;
  readonly find: FindFolder;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Checks that the write-ahead log belongs to the data folder, and moves it if it is not where it is to be. Both folders
 * must be locked. Returns the data folder's count. Errors: DiskError, LogError('damaged').
 *
 * A move copies the files, switches with one rename in the data folder, and then removes the old ones; the caller does
 * that in the data folder. A crash leaves at worst a copy that is not used.
 */
export async function placeWal(placement: Placement): Promise<number> {
  const { data, wal, note, find } = placement;
  await syncPair(data, IN_DATA_FOLDER);
  if (wal !== undefined) await syncPair(wal, IN_WAL_FOLDER);
  if (!note.isWalOutside) return moveOut(placement, wal!);
  const own = await readOwnPair(data);
  if (wal !== undefined) {
    const found = await readPair(wal, IN_WAL_FOLDER);
    await refuseForeignWal(data, own, wal, found);
    if (found !== undefined) await refuseSharedWal(data, wal, found, find);
    if (isCurrent(own, found)) {
      await refuseCrossedWal(data, own, wal, found, find);
      if (found.other !== data.description) await writePair(wal, IN_WAL_FOLDER, { ...found, other: data.description });
      if (own.other !== wal.description) await writePair(data, IN_DATA_FOLDER, { ...own, other: wal.description });
      return own.count;
    }
  }
  await moveFrom(await checkRecordedWal(data, own, await find(own.other)), placement, own);
  return own.count;
}

async function moveOut({ data, note, find, random, logger }: Placement, wal: Disk): Promise<number> {
  const before = await readPair(data, IN_DATA_FOLDER);
  const found = await readPair(wal, IN_WAL_FOLDER);
  await refuseForeignWal(data, before, wal, found);
  if (found !== undefined) await refuseSharedWal(data, wal, found, find);
  const hasFiles = (await walFiles(data)).length > 0;
  if (!hasFiles && (await walFiles(wal)).length > 0) {
    throw refusal(
      `${data.description} does not expect the write-ahead log in ${wal.description}. ` +
        `Restore both folders together, or empty ${wal.description} if its records were given up`,
    );
  }
  const id = before?.id ?? random.bytes(ID_BYTES).toString('hex');
  const own = { count: (before?.count ?? 0) + COUNT_STEP, id, other: wal.description };
  await writePair(data, IN_DATA_FOLDER, own);
  await fill(wal, data, { ...own, other: data.description });
  await note.noteWalOutside(true);
  if (hasFiles)
    logger.info({ event: 'wal moved' }, `the write-ahead log was moved from ${data.description} to ${wal.description}`);
  return own.count;
}

async function moveFrom(source: Disk, { data, wal, note, logger }: Placement, own: PairRecord): Promise<void> {
  const lock = await source.lock(LOCK_FILE);
  try {
    if (wal === undefined) {
      await copyWalFiles(source, data);
      await note.noteWalOutside(false);
    } else {
      await fill(wal, source, { ...own, other: data.description });
      await writePair(data, IN_DATA_FOLDER, { ...own, other: wal.description });
    }
    await writeCount(source, IN_WAL_FOLDER, INCOMPLETE);
    await removeWalFiles(source);
    await source.remove(IN_WAL_FOLDER);
    logger.info(
      { event: 'wal moved' },
      `the write-ahead log was moved from ${source.description} to ${(wal ?? data).description}`,
    );
  } finally {
    await lock.release();
  }
}

/** The record comes first, so that the next start recognizes an interrupted copy as its own. */
async function fill(wal: Disk, source: Disk, record: PairRecord): Promise<void> {
  await writePair(wal, IN_WAL_FOLDER, { ...record, count: INCOMPLETE });
  await copyWalFiles(source, wal);
  await writeCount(wal, IN_WAL_FOLDER, record.count);
}
