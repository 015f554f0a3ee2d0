import { execFileSync } from 'node:child_process';

/** A seed that follows from the checked-out commit, so that each commit tries new cases. 1 outside a Git checkout. */
export function commitSeed(): number {
  try {
    const hash = execFileSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
    // 28 bits, so that a range of seeds stays within the 31 bits that the clients' generators take.
    return Number.parseInt(hash.slice(0, 7), 16);
  } catch {
    return 1;
  }
}
