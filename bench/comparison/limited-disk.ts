import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

export const LIMITED_BYTES_PER_SECOND = 125e6;
/** Half a second of writing. By default, the page cache would take gigabytes before the limit is felt. */
const DIRTY_BYTES_MAX = 64 << 20;
/** Version 1 charges writeback to the root group, so only a limit there holds for buffered and direct writes alike. */
const THROTTLE = '/sys/fs/cgroup/blkio/blkio.throttle.write_bps_device';

function run(program: string, ...parameters: string[]): string {
  return execFileSync(program, parameters, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();
}

/** Formats and mounts the file `image`, whose space is freed with the device. Returns the device's number. */
export function mountImage(image: string, path: string, files: number, onClose: (undo: () => void) => void): string {
  const device = run('losetup', '--find', '--show', '--direct-io=on', image);
  onClose(() => run('losetup', '--detach', device));
  rmSync(image);
  // Lazy initialisation would write during the rounds.
  run('mkfs.ext4', '-q', '-m', '0', '-E', 'nodiscard,lazy_itable_init=0,lazy_journal_init=0', '-N', `${files}`, device);
  run('mount', device, path);
  onClose(() => run('umount', '--lazy', path));
  return readFileSync(`/sys/block/${basename(device)}/dev`, 'utf8').trim();
}

/**
 * Mounts a loop device with a limited write rate in `directory`, and returns the mount point. No other device is affected.
 * `onClose` receives the steps that undo it, to be run in reverse order.
 */
export function mountLimitedDisk(directory: string, onClose: (undo: () => void) => void): string {
  if (process.getuid?.() !== 0 || !existsSync(THROTTLE))
    throw new Error('limiting a disk needs root and the blkio controller of cgroup v1');
  const image = join(directory, 'disk.img');
  const path = join(directory, 'disk');
  mkdirSync(path);
  run('fallocate', '-l', '10G', image);
  const number = mountImage(image, path, 20_000, onClose);
  writeFileSync(THROTTLE, `${number} ${LIMITED_BYTES_PER_SECOND}`);
  onClose(() => writeFileSync(THROTTLE, `${number} 0`));
  const cache = `/sys/class/bdi/${number}`;
  for (const name of ['strict_limit', 'max_ratio']) {
    const before = readFileSync(`${cache}/${name}`);
    onClose(() => writeFileSync(`${cache}/${name}`, before));
  }
  writeFileSync(`${cache}/strict_limit`, '1');
  writeFileSync(`${cache}/max_bytes`, `${DIRTY_BYTES_MAX}`);
  return path;
}

/** Returns the MB/s of `dd` with this flag, and throws if it escapes the limit. `enter` runs it in a cgroup. */
export function limitedSpeed(path: string, flag: string, enter: readonly string[] = []): number {
  const file = join(path, 'probe');
  const mebibytes = 256;
  const began = performance.now();
  run('env', ...enter, 'dd', 'if=/dev/zero', `of=${file}`, 'bs=4M', `count=${mebibytes / 4}`, flag);
  const bytesPerSecond = (mebibytes * 2 ** 20) / ((performance.now() - began) / 1000);
  rmSync(file);
  if (bytesPerSecond > 1.1 * LIMITED_BYTES_PER_SECOND)
    throw new Error(`the disk's limit has no effect: dd with ${flag} wrote ${Math.round(bytesPerSecond / 1e6)} MB/s`);
  return Math.round(bytesPerSecond / 1e6);
}

/** Returns the MB/s with direct and with buffered writes, and throws if either escapes the limit. */
export function verifyLimit(path: string): { direct: number; buffered: number } {
  return { direct: limitedSpeed(path, 'oflag=direct'), buffered: limitedSpeed(path, 'conv=fsync') };
}
