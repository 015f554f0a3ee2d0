import type { LogSettings } from '../types.ts';

export function isCopied({ remoteEnabled, remoteCopyDisabled }: LogSettings): boolean {
  return remoteEnabled && !remoteCopyDisabled;
}

/** Whether segments leave the node after the local retention. Compaction needs all, even if the store has a copy. */
export function movesToStore(settings: LogSettings): boolean {
  return isCopied(settings) && !settings.cleanupCompact;
}
