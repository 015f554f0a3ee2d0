import { accessSync, constants, existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { DiskError } from '../../log/index.ts';
import { StartError } from '../start-error.ts';

/** If a start has failed for lack of permission in one of `folders`, adds whose folder that is, and what to do. */
export function withOwnerAdvice(error: unknown, folders: readonly string[], inContainer: boolean): unknown {
  const cause = error instanceof StartError ? error.cause : error;
  const user = process.getuid?.();
  if (!(cause instanceof DiskError) || cause.code !== 'EACCES' || user === undefined) return error;
  const path = folders.map((folder) => forbiddenPath(resolve(folder))).find((each) => each !== undefined);
  if (path === undefined) return error;
  const { uid, gid, mode } = statSync(path);
  const facts = `${path} belongs to user ${uid} (mode ${(mode & 0o777).toString(8)}), and the server runs as user ${user}`;
  const own = `chown -R ${user} on ${inContainer ? "the mount's folder of the host" : 'the folder'}`;
  const remedy =
    uid === user
      ? 'Let its owner read and write it'
      : inContainer
        ? `Add user: "${uid}:${gid}" to the service, use a named volume, or run ${own}`
        : `Run the server as its owner, name another folder, or run ${own}`;
  return new StartError(`${cause.message}. ${facts}. ${remedy}.`, { cause });
}

/** The folder, the parent in which it would be made, or one of its entries, if this process may not use that. */
function forbiddenPath(folder: string): string | undefined {
  if (!existsSync(folder)) {
    const parent = dirname(folder);
    if (!existsSync(parent)) return forbiddenPath(parent);
    return isForbidden(parent) ? parent : undefined;
  }
  if (isForbidden(folder)) return folder;
  return readdirSync(folder)
    .filter((name) => name !== 'lost+found')
    .map((name) => join(folder, name))
    .find(isForbidden);
}

function isForbidden(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK | (statSync(path).isDirectory() ? constants.X_OK : 0));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}
