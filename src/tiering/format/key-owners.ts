import { parseObjectKey } from './object-keys.ts';

/** The keys of a backup have its time in seconds in place of a term. */
export const BACKUP_TERM_MIN = 1_000_000_000;

export function isBackupKey(key: string): boolean {
  return (parseObjectKey(key)?.term ?? 0) >= BACKUP_TERM_MIN;
}

/** Whether a partition's leader has uploaded the object. Term 0 is the part that a restore has left in the store. */
export function isLeaderKey(key: string): boolean {
  return (parseObjectKey(key)?.term ?? 0) > 0 && !isBackupKey(key);
}

/**
 * Orders the manifests of a partition, oldest first. The keys of a backup sort last, but a cluster that was restored
 * from it in the same store continues it.
 */
export function manifestsByAge(a: string, b: string): number {
  return Number(isLeaderKey(a)) - Number(isLeaderKey(b)) || Number(a > b) - Number(a < b);
}
