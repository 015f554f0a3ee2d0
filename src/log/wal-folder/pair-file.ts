import { nextOf, putInPlace, writeFile } from '../checkpoint/checkpoint-files.ts';
import type { Disk } from '../disk/disk.ts';
import { readText } from '../disk/text-file.ts';
import { LogError } from '../types.ts';

/** The file in the data folder that names the folder of the write-ahead log, and its counterpart there. */
export const IN_DATA_FOLDER = 'wal-folder';
export const IN_WAL_FOLDER = 'data-folder';
/** Count of a folder whose write-ahead log is incomplete. */
export const INCOMPLETE = 0;

const COUNT_DIGITS = 16;
const FILE_BYTES_MAX = 16_384;
const LAYOUT = /^(\d{16})\n([0-9a-f]+)\n(.+)\n$/s;

/** What each of the two folders knows about the pair; one line for each field. */
export interface PairRecord {
  /** Rises in both folders in turns, so that they never differ by more than 1 unless one is an old copy. */
  readonly count: number;
  /** Random, and the same in both folders. */
  readonly id: string;
  /** Path of the other folder when they were last used. */
  readonly other: string;
}

/** Undefined if the file is missing. Errors: DiskError, LogError('damaged'). */
export async function readPair(disk: Disk, name: string): Promise<PairRecord | undefined> {
  const text = await readText(disk, name, FILE_BYTES_MAX);
  if (text === undefined) return undefined;
  const [, count, id, other] = LAYOUT.exec(text) ?? [];
  if (other !== undefined) return { count: Number(count), id: id!, other };
  throw new LogError('damaged', `${disk.description}/${name} is damaged; restore the data folder and wal.dir together`);
}

/** Makes durable what a process has written that died before its sync. Errors: DiskError. */
export async function syncPair(disk: Disk, name: string): Promise<void> {
  await disk.syncFolder('');
  if ((await disk.list('')).includes(name)) await writeFile(disk, name, false, (file) => file.sync());
}

/** Replaces the file atomically. Errors: DiskError. */
export async function writePair(disk: Disk, name: string, { count, id, other }: PairRecord): Promise<void> {
  await writeSynced(disk, nextOf(name), true, `${countText(count)}\n${id}\n${other}\n`);
  await putInPlace(disk, name);
}

/** Overwrites the count, which lies within one sector and needs no free space. Errors: DiskError. */
export function writeCount(disk: Disk, name: string, count: number): Promise<void> {
  return writeSynced(disk, name, false, countText(count));
}

function countText(count: number): string {
  return String(count).padStart(COUNT_DIGITS, '0');
}

function writeSynced(disk: Disk, path: string, isNew: boolean, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  return writeFile(disk, path, isNew, async (file) => {
    await file.write(bytes, 0, bytes.length, 0);
    await file.sync();
  });
}
