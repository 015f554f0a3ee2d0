import { readFileSync } from 'node:fs';

/** The logs' share of the limit. The rest is for connections, and for the program that embeds a server. */
const SHARE = 1 / 4;
const FILES_MIN = 512;
const FILES_MAX = 4_096;

/** How many segment files each of `loops` keeps open. A busy partition uses up to three. Only Linux tells the limit. */
export function openFilesMax(loops: number, limitsPath = '/proc/self/limits'): number {
  try {
    const limit = Number(/^Max open files +(\d+)/m.exec(readFileSync(limitsPath, 'utf8'))?.[1] ?? 0);
    return Math.min(FILES_MAX, Math.max(FILES_MIN, Math.floor((limit * SHARE) / loops)));
  } catch {
    return FILES_MIN;
  }
}
