import { existsSync } from 'node:fs';
import { open, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { type Logger, syncHandle } from '../../base/index.ts';
import { type Disk, nodeDisk } from '../../log/index.ts';
import { orStartError, StartError } from '../start-error.ts';

/** Opens the folder of `wal.dir`; undefined without one. `dataDir` is undefined in memory. Throws StartError. */
export async function openWalDisk(
  walDir: string,
  dataDir: string | undefined,
  logger: Logger,
): Promise<Disk | undefined> {
  if (walDir === '') return undefined;
  if (dataDir === undefined) {
    throw new StartError(`wal.dir is ${walDir}, but this server keeps its data in memory. Remove the setting.`);
  }
  const [wal, data] = [await realPath(walDir), await realPath(dataDir)];
  if (isWithin(wal, data) || isWithin(data, wal)) {
    throw new StartError(
      `wal.dir (${walDir}) and the data folder (${dataDir}) overlap. Name a folder on another disk, or remove wal.dir.`,
    );
  }
  const created = missingFolders(wal);
  const disk = await orStartError(nodeDisk(walDir, (warning) => logger.warn({}, warning)));
  for (const folder of created) await syncIfPossible(dirname(folder));
  if ((await stat(wal)).dev === (await stat(data)).dev) {
    logger.warn({}, `wal.dir (${walDir}) is on the file system of the data folder. Check that its disk is mounted`);
  }
  return disk;
}

/** Opens a folder that a data folder or its write-ahead log names, without creating it. */
export async function findFolder(path: string): Promise<Disk | undefined> {
  return existsSync(path) ? nodeDisk(path) : undefined;
}

/** Resolves links in the part of the path that exists. */
async function realPath(path: string): Promise<string> {
  const full = resolve(path);
  if (full === dirname(full)) return full;
  return realpath(full).catch(async () => join(await realPath(dirname(full)), basename(full)));
}

function isWithin(path: string, folder: string): boolean {
  return join(path, sep).startsWith(join(folder, sep));
}

function missingFolders(path: string): readonly string[] {
  return existsSync(path) || path === dirname(path) ? [] : [path, ...missingFolders(dirname(path))];
}

/** Makes the name of a new folder durable. The log warns of file systems that cannot sync folders. */
async function syncIfPossible(folder: string): Promise<void> {
  const handle = await open(folder, 'r').catch(() => undefined);
  if (handle === undefined) return;
  await syncHandle(handle).catch(() => {});
  await handle.close();
}
