import { mkdirSync, statfsSync } from 'node:fs';
import { PRIVATE_FOLDER, volumeSize } from '../../../base/index.ts';

/** Disk space left free for the log: a share of the disk, up to a maximum in bytes. */
const FREE_SHARE = 0.05;
const FREE_BYTES_MAX = 10 * 2 ** 30;
/** Maximum share of the disk that the store takes. */
const STORE_SHARE = 0.5;

/** 'none': the store must not grow. 'short': the log has taken half of what was left for it, so the store must shrink. */
export type Room = 'enough' | 'none' | 'short';

export function roomFor(folder: string, storeBytes: number): Room {
  // The folder may have been deleted.
  mkdirSync(folder, PRIVATE_FOLDER);
  return roomOn(volumeSize(statfsSync(folder)), storeBytes);
}

export function roomOn({ totalBytes, freeBytes }: ReturnType<typeof volumeSize>, storeBytes: number): Room {
  const reserve = Math.min(FREE_BYTES_MAX, totalBytes * FREE_SHARE);
  if (freeBytes < reserve / 2) return 'short';
  return freeBytes > reserve && storeBytes < totalBytes * STORE_SHARE ? 'enough' : 'none';
}
