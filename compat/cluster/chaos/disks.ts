import { execFileSync } from 'node:child_process';
import { closeSync, ftruncateSync, mkdirSync, openSync, rmSync, statfsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { ProcessFaults } from './process-faults.ts';

const chunk = Buffer.alloc(1 << 20);

/**
 * A separate disk for one node, with faults. It is a mounted file, or memory where mounting a file is not permitted.
 */
export class TestDisk extends ProcessFaults {
  readonly path: string;
  readonly #ballast: string;

  /** The mount point is created in `directory`. The disk's file is unlinked once it is mounted. */
  constructor(directory: string, node: number, sizeMegabytes: number) {
    super(directory, node);
    this.path = join(directory, `disk-${node}`);
    this.#ballast = join(this.path, 'ballast');
    mkdirSync(this.path, { recursive: true });
    const image = join(directory, `disk-${node}.img`);
    if (!mountImage(image, this.path, sizeMegabytes)) {
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${sizeMegabytes}m`, 'none', this.path]);
    }
  }

  /** Uses up all free space. */
  fill(): void {
    const { bavail, bsize } = statfsSync(this.path);
    // Allocates most of the space at once, without writing to it.
    execFileSync('fallocate', ['-l', `${Math.max(1, Math.floor(bavail * 0.99)) * bsize}`, this.#ballast]);
    const file = openSync(this.#ballast, 'a');
    try {
      for (;;) writeSync(file, chunk);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    } finally {
      closeSync(file);
    }
  }

  /** Releases the space again. */
  free(): void {
    rmSync(this.#ballast, { force: true });
  }
}

function mountImage(image: string, path: string, sizeMegabytes: number): boolean {
  const file = openSync(image, 'w');
  ftruncateSync(file, sizeMegabytes * 1024 * 1024);
  closeSync(file);
  try {
    execFileSync('mkfs.ext4', ['-q', '-m', '0', '-E', 'nodiscard', image], { stdio: 'ignore' });
    execFileSync('mount', ['-o', 'loop', image, path], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  } finally {
    rmSync(image);
  }
}
