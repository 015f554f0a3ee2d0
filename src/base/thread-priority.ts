import { readlinkSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';

/**
 * Adds to the niceness of the calling thread, so that others go first. Only Linux has a priority for each thread;
 * elsewhere nothing changes.
 */
export function lowerThreadPriority(niceness: number): void {
  try {
    const thread = ownThread();
    setPriority(thread, Math.min(constants.priority.PRIORITY_LOW, getPriority(thread) + niceness));
  } catch {
    // Not supported, or not allowed.
  }
}

function ownThread(): number {
  return Number(readlinkSync('/proc/thread-self').split('/').at(-1));
}
