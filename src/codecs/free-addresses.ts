import { readFileSync } from 'node:fs';

/** The address space that `ulimit -v` leaves to this process, in bytes. Infinite without a limit, and outside of Linux. */
export function freeAddressBytes(): number {
  try {
    const limit = /^Max address space +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'));
    const used = /^VmSize:\s+(\d+) kB/m.exec(readFileSync('/proc/self/status', 'utf8'));
    return limit === null || used === null ? Number.POSITIVE_INFINITY : Number(limit[1]) - Number(used[1]) * 1024;
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
