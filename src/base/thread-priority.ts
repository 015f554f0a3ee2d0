import { readlinkSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';

/**
 * Adds to the niceness of the calling thread, so that others go first; by default as much as possible. Only Linux has a
 * priority for each thread; elsewhere nothing changes.
 */
export function lowerThreadPriority(niceness = Number.POSITIVE_INFINITY): void {
  try {
    const thread = Number(readlinkSync('/proc/thread-self').split('/').at(-1));
    setPriority(thread, Math.min(constants.priority.PRIORITY_LOW, getPriority(thread) + niceness));
  } catch {
    // Not supported, or not allowed.
  }
}
