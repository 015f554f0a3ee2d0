import { execFileSync } from 'node:child_process';

export const ADMIN = '/etc/chronik/bin/admin';

/** The cluster as a ready node sees it. Throws if none answers in time. */
export function clusterStatus(timeout) {
  const stdio = ['ignore', 'pipe', 'inherit'];
  return JSON.parse(
    execFileSync(ADMIN, ['cluster', 'status', '--output', 'json'], { timeout, stdio, maxBuffer: 1 << 28 }),
  );
}
