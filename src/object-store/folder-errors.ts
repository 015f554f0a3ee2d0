import { systemErrorCode } from '../base/index.ts';
import { ObjectStoreError, type ObjectStoreFailure } from './types.ts';

const CAUSES: Readonly<Record<string, readonly [reason: ObjectStoreFailure, advice: string]>> = {
  EACCES: ['denied', 'the user of the server lacks permission: change the owner or mode of the folder'],
  EPERM: ['denied', 'the user of the server lacks permission: change the owner or mode of the folder'],
  EROFS: ['denied', 'its file system is mounted read-only'],
  ENOSPC: ['busy', 'its disk is full: free some space'],
  EDQUOT: ['busy', 'the disk quota of the user is used up'],
  EMFILE: ['busy', 'the process has too many open files: raise its limit (ulimit -n)'],
  ENFILE: ['busy', 'the machine has too many open files'],
  ENOTDIR: ['invalid', 'a part of its path is a file'],
  EISDIR: ['invalid', 'there is a folder with this name'],
  EEXIST: ['invalid', 'a part of its path is a file'],
};

/** Explains an error of the file system. */
export function folderError(error: unknown, doing: string, folder: string): ObjectStoreError {
  if (error instanceof ObjectStoreError) return error;
  const [reason, advice] = CAUSES[systemErrorCode(error) ?? ''] ?? ['unreachable', (error as Error).message];
  return new ObjectStoreError(reason, `Cannot ${doing} in the folder ${folder}: ${advice}.`, { cause: error });
}

export function isMissing(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT';
}
