import type { Disk, DiskFile } from './disk.ts';

/** A disk that manages fewer operations than this in a few seconds is of no use. */
const STEP_OPERATIONS = 256;

/**
 * Tracks the operations on disks that have not ended, so that a disk that hangs is noticed. Removals and truncations
 * are left out, since they take as long as their files are large.
 */
export class PendingOperations {
  /** In the order of their start. */
  readonly #pending = new Set<number>();
  #count = 0;

  /** The number of the oldest operation that has not ended. */
  get oldest(): number | undefined {
    return this.#pending.values().next().value;
  }

  /** Rises as long as the disk gets work done. */
  get steps(): number {
    return Math.floor((this.#count - this.#pending.size) / STEP_OPERATIONS);
  }

  /** Returns the same disk, with its operations tracked. */
  watch(disk: Disk): Disk {
    return {
      description: disk.description,
      blockBytes: disk.blockBytes,
      persistent: disk.persistent,
      get ignoresCase() {
        return disk.ignoresCase === true;
      },
      allocate: (sizeBytes) => disk.allocate(sizeBytes),
      open: async (path, options) => this.#watchFile(await this.#track(disk.open(path, options))),
      list: (folder) => this.#track(disk.list(folder)),
      makeFolder: (path) => this.#track(disk.makeFolder(path)),
      rename: (from, to) => this.#track(disk.rename(from, to)),
      syncFolder: (path) => this.#track(disk.syncFolder(path)),
      remove: (path) => disk.remove(path),
      removeFolder: (path) => disk.removeFolder(path),
      detach: disk.detach?.bind(disk),
      lock: (path) => disk.lock(path),
      ...(disk.lost && { lost: () => disk.lost!() }),
      ...(disk.space && { space: () => disk.space!() }),
    };
  }

  #watchFile(file: DiskFile): DiskFile {
    return {
      write: (buffer, offset, length, position) => this.#track(file.write(buffer, offset, length, position)),
      read: (buffer, offset, length, position) => this.#track(file.read(buffer, offset, length, position)),
      sync: () => this.#track(file.sync()),
      truncate: (sizeBytes) => file.truncate(sizeBytes),
      sizeBytes: () => this.#track(file.sizeBytes()),
      close: () => file.close(),
    };
  }

  #track<Result>(operation: Promise<Result>): Promise<Result> {
    const number = ++this.#count;
    const end = (): void => void this.#pending.delete(number);
    this.#pending.add(number);
    operation.then(end, end);
    return operation;
  }
}
