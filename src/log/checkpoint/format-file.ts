import type { Disk } from '../disk/disk.ts';
import { readText } from '../disk/text-file.ts';
import { otherVersion } from '../errors.ts';

/**
 * Version of the data folder. 1 has the checkpoints of release 0.1, and 2 binary ones. 3 may have replica ids and entries
 * with a log start: release 0.4 would drop them in its first checkpoint, before it finds the feature level too high. 4 may
 * have `.entries` files and `LogChanges` records in checkpoints, which release 0.5 does not know.
 */
export type FormatVersion = 1 | 2 | 3 | 4;

export interface Format {
  readonly version: FormatVersion;
  /** Releases without `wal.dir` do not know the text for this, so they refuse the folder instead of losing records. */
  readonly isWalOutside: boolean;
}

export const FORMAT_FILE = 'format';
const FORMAT_TEXT = /^chronik-log ([1-4])( with wal\.dir)?\n$/;

/** Undefined on a new disk. Throws LogError('damaged') if the format is unknown. Errors: DiskError. */
export async function readFormat(disk: Disk): Promise<Format | undefined> {
  const found = await readText(disk, FORMAT_FILE, 4096);
  if (found === undefined || found === '') return undefined;
  const [, version, outside] = FORMAT_TEXT.exec(found) ?? [];
  if (version !== undefined) return { version: Number(version) as FormatVersion, isWalOutside: outside !== undefined };
  const text = found.trim().slice(0, 40);
  throw otherVersion(`${disk.description}/${FORMAT_FILE} says "${text}"`, '"chronik-log 1" to "chronik-log 4"');
}

/** As `readFormat`, but a new disk gets version 2. */
export async function checkFormat(disk: Disk): Promise<Format> {
  const found = await readFormat(disk);
  if (found !== undefined) return found;
  const format: Format = { version: 2, isWalOutside: false };
  await writeFormat(disk, FORMAT_FILE, format);
  return format;
}

/** Changes the format atomically. Call this before writing anything that older releases cannot read. Errors: DiskError. */
export async function replaceFormat(disk: Disk, format: Format): Promise<void> {
  // One name for each length of the text, since a crash may have left the file.
  const next = `${FORMAT_FILE}${format.isWalOutside ? '.wal' : ''}.next`;
  await writeFormat(disk, next, format);
  await disk.rename(next, FORMAT_FILE);
  await disk.syncFolder('');
}

async function writeFormat(disk: Disk, path: string, { version, isWalOutside }: Format): Promise<void> {
  const text = Buffer.from(`chronik-log ${version}${isWalOutside ? ' with wal.dir' : ''}\n`);
  const file = await disk.open(path, { create: true });
  try {
    await file.write(text, 0, text.length, 0);
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.syncFolder('');
}
