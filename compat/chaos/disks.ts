import { execFileSync } from 'node:child_process';
import { closeSync, ftruncateSync, mkdirSync, openSync, rmSync, statfsSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { cacheRoot } from '../../test/support/system/paths.ts';

const chunk = Buffer.alloc(1 << 20);

/**
 * A separate disk for one node, with faults. It is a mounted file, or memory where mounting a file is not permitted.
 */
export class TestDisk {
  readonly path: string;
  readonly environment: Readonly<Record<string, string>>;
  /** How far the wall clock of the node's processes is ahead. */
  clockShiftSeconds = 0;
  readonly #faults: string;
  readonly #ballast: string;

  /** The mount point is created in `directory`. The disk's file is unlinked once it is mounted. */
  constructor(directory: string, node: number, sizeMegabytes: number) {
    this.path = join(directory, `disk-${node}`);
    this.#ballast = join(this.path, 'ballast');
    mkdirSync(this.path, { recursive: true });
    const image = join(directory, `disk-${node}.img`);
    if (!mountImage(image, this.path, sizeMegabytes)) {
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${sizeMegabytes}m`, 'none', this.path]);
    }
    this.#faults = join(directory, `faults-${node}`);
    writeFileSync(this.#faults, Buffer.alloc(24));
    this.environment = { CHAOS_FAULTS: this.#faults, LD_PRELOAD: join(cacheRoot, 'bin', 'faults.so') };
  }

  /** Delays every sync and every write to a file. */
  slow(milliseconds: number): void {
    this.#set(1, milliseconds * 1000);
    this.#set(2, milliseconds * 1000);
  }

  /** Shifts the wall clock of the node's processes relative to the real time. */
  shiftClock(seconds: number): void {
    this.clockShiftSeconds = seconds;
    this.#set(0, seconds * 1e9);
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

  #set(position: number, value: number): void {
    const number = Buffer.alloc(8);
    number.writeBigInt64LE(BigInt(value));
    const file = openSync(this.#faults, 'r+');
    writeSync(file, number, 0, 8, position * 8);
    closeSync(file);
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
