import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { posix } from 'node:path';

/** The lines of memory.stat that the kernel cannot reclaim without swap, by the version of cgroups. */
const USED_V1 = /^total_(?:rss|shmem) (\d+)/gm;
const USED_V2 = /^(?:anon|shmem|sock|kernel_stack|pagetables|slab_unreclaimable) (\d+)/gm;

/** The cgroup with the lowest memory limit among that of this process and its ancestors. */
export interface ContainerMemory {
  readonly limitBytes: number;
  /** What all its processes use now, without the page cache. */
  usedBytes(): number;
}

/**
 * Undefined without a limit below the machine's memory. `process.constrainedMemory()` misses the limit of a parent,
 * such as a systemd slice, and `process.availableMemory()` counts the page cache as used.
 */
export function containerMemory(read = textOrEmpty, machineBytes = totalmem()): ContainerMemory | undefined {
  const memberships = read('/proc/self/cgroup');
  const v1 = /^\d+:(?:\w+,)*memory(?:,\w+)*:(\/.*)/m.exec(memberships)?.[1];
  const path = v1 ?? /^0::(\/.*)/m.exec(memberships)?.[1];
  const type = v1 === undefined ? / - cgroup2 / : / - cgroup \S+ \S*\bmemory\b/;
  const mount = read('/proc/self/mountinfo')
    .split('\n')
    .findLast((line) => type.test(line));
  if (path === undefined || mount === undefined) return undefined;
  // A container may have only its own part of the hierarchy mounted.
  const [root, mountPoint] = mount.replaceAll('\\134', '\\').split(' ').slice(3, 5) as [string, string];
  const names = posix.relative(root, path).split('/');
  let found: ContainerMemory | undefined;
  // From the top: of two equal limits, the outer one is reached first.
  for (let depth = 0; depth <= names.length; depth++) {
    const file = (name: string): string => read(posix.join(mountPoint, ...names.slice(0, depth), name));
    const limits =
      v1 === undefined
        ? [file('memory.max'), file('memory.high')]
        : [file('memory.limit_in_bytes'), /^hierarchical_memory_limit (\d+)/m.exec(file('memory.stat'))?.[1]];
    const limitBytes = Math.min(...limits.map((text) => Number(text) || Infinity));
    const usedBytes = (): number =>
      [...file('memory.stat').matchAll(v1 === undefined ? USED_V2 : USED_V1)].reduce(
        (sum, [, bytes]) => sum + Number(bytes),
        0,
      );
    if (limitBytes < (found?.limitBytes ?? machineBytes)) found = { limitBytes, usedBytes };
  }
  return found;
}

function textOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // Not Linux, or this level has no such file.
    return '';
  }
}
