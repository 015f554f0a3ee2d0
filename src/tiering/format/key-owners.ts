import { parseObjectKey } from './object-keys.ts';

/** The keys of a backup have its time in seconds in place of a term. */
export const BACKUP_TERM_MIN = 1_000_000_000;

export function isBackupKey(key: string): boolean {
  return (parseObjectKey(key)?.term ?? 0) >= BACKUP_TERM_MIN;
}
