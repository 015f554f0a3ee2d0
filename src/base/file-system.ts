import fs from 'node:fs';
import { constants } from 'node:os';

/** Replaces `FileHandle.sync`, which throws in the handles that Yarn's Plug'n'Play puts in place of Node's. */
export function syncHandle({ fd }: { readonly fd: number }): Promise<void> {
  return new Promise((resolve, reject) => fs.fsync(fd, (error) => (error === null ? resolve() : reject(error))));
}

/** The code of a system error. Node has no name for an exhausted quota: it reports "Unknown system error -122". */
export function systemErrorCode(error: unknown): string | undefined {
  const { code, errno } = error as NodeJS.ErrnoException;
  return errno === -constants.errno.EDQUOT ? 'EDQUOT' : code;
}

/** Whether a call of the operating system has failed, so that the error says nothing about the data being processed. */
export function isSystemError(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error;
}

/** Whether an error of the file system says that a path does not exist, as opposed to that it cannot be read. */
export function isMissingPath(error: unknown): boolean {
  const code = systemErrorCode(error);
  return code === 'ENOENT' || code === 'ENOTDIR';
}

interface Blocks {
  readonly blocks: number;
  readonly bavail: number;
  readonly bsize: number;
  /** Missing in older releases of Node. */
  readonly frsize?: number;
}

/** Converts the result of `statfs`. Its counts are in units of `frsize`; on virtiofs, `bsize` is 256 times that. */
export function volumeSize({ blocks, bavail, bsize, frsize }: Blocks): { totalBytes: number; freeBytes: number } {
  const blockBytes = frsize || bsize;
  return { totalBytes: blocks * blockBytes, freeBytes: bavail * blockBytes };
}

/** Options of `mkdir` for a folder with users' data, which other accounts must not read. */
export const PRIVATE_FOLDER = { recursive: true, mode: 0o700 } as const;

/**
 * The free space at which a node refuses records. `setting`: `disk.reserve.bytes`. The default does not grow with the
 * disk: a large disk that is 99 % full still has room for many records.
 */
export function diskReserve(setting: number, totalBytes: number): number {
  return setting < 0 ? Math.min(256 << 20, Math.floor(totalBytes / 10)) : setting;
}
