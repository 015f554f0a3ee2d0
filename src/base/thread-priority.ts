import { execFileSync } from 'node:child_process';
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

/**
 * Lets the calling thread run only on a core that is idle. With the lowest niceness alone, Linux lets it finish its time
 * slice when another thread wakes up, which costs producers a tenth of their throughput. Node.js cannot set that
 * policy, so `chrt` does, where it is installed.
 */
export function makeThreadIdle(): void {
  lowerThreadPriority(Number.POSITIVE_INFINITY);
  try {
    const thread = ownThread();
    if (getPriority(thread) === constants.priority.PRIORITY_LOW)
      execFileSync('chrt', ['-i', '-p', '0', String(thread)], { stdio: 'ignore' });
  } catch {
    // Not supported, or not allowed.
  }
}

function ownThread(): number {
  return Number(readlinkSync('/proc/thread-self').split('/').at(-1));
}
