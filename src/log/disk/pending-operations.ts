import type { Disk, DiskFile } from './disk.ts';

/** Writes and syncs that count as one step of progress. */
const STEP_WRITES = 256;

/**
 * Tracks the operations on disks that have not ended, so that a disk that hangs is noticed. Removals and truncations
 * are left out, since they take as long as their files are large.
 */
export class PendingOperations {
  /** In the order of their start. */
  readonly #pending = new Set<number>();
  #count = 0;
  #written = 0;

  /** The number of the oldest operation that has not ended. */
  get oldest(): number | undefined {
    return this.#pending.values().next().value;
  }

  /** Rises as long as writes and syncs succeed. Reads may come from the page cache. */
  get steps(): number {
    return Math.floor(this.#written / STEP_WRITES);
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
      syncFolder: (path) => this.#track(disk.syncFolder(path), 1),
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
      write: (buffer, offset, length, position) => this.#track(file.write(buffer, offset, length, position), 1),
      read: (buffer, offset, length, position) => this.#track(file.read(buffer, offset, length, position)),
      sync: () => this.#track(file.sync(), 1),
      truncate: (sizeBytes) => file.truncate(sizeBytes),
      sizeBytes: () => this.#track(file.sizeBytes()),
      close: () => file.close(),
    };
  }

  #track<Result>(operation: Promise<Result>, writes = 0): Promise<Result> {
    const number = ++this.#count;
    const end = (): void => void this.#pending.delete(number);
    this.#pending.add(number);
    operation.then(() => {
      this.#written += writes;
      end();
    }, end);
    return operation;
  }
}
