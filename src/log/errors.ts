import { DiskError, isNoRoom } from './disk/disk.ts';
import { LogError } from './types.ts';

/** A failed sync is never tried again: the page cache cannot be trusted afterwards. */
export function isFatal(error: unknown): boolean {
  return error instanceof DiskError && error.code === 'ESYNC';
}

/** Converts an error of the disk to a LogError. */
export function toLogError(error: unknown, about: string): LogError {
  if (error instanceof LogError) return error;
  const message = error instanceof Error ? error.message : String(error);
  const reason = isNoRoom(error) ? 'disk-full' : 'io-error';
  return new LogError(reason, `${about}: ${message}`, { cause: error });
}

/** Error for a file of an unknown version: reading it like a known one would lose data. */
export function otherVersion(found: string, known: string): LogError {
  return new LogError('damaged', `${found}; this program reads ${known} only: use the program that wrote it`);
}

/** Ignores a write's failure on a full disk, so that the steps after it, such as removing segments, still run. */
export async function unlessFull(writing: Promise<void>): Promise<void> {
  try {
    await writing;
  } catch (error) {
    if (!isNoRoom(error)) throw error;
  }
}
