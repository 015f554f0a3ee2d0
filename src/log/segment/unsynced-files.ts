import { allEnded } from '../disk/all-ended.ts';
import { type Disk, DiskError } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import type { LogMetrics } from '../metrics.ts';

export interface UnsyncedFilesOptions {
  readonly disk: Disk;
  readonly files: FileCache;
  readonly metrics: LogMetrics;
}

/** Segment files and folders with changes that a power loss would take. They may change again during a sync. */
export class UnsyncedFiles {
  readonly #options: UnsyncedFilesOptions;
  /** Paths of files by folder, each with the number of its last change. */
  readonly #paths = new Map<string, Map<string, number>>();
  /** Folders with new files, each with the number of its last change. */
  readonly #folders = new Map<string, number>();
  #changes = 0;

  constructor(options: UnsyncedFilesOptions) {
    this.#options = options;
  }

  /** Call this when the write has ended. */
  add(path: string): void {
    if (!this.#options.disk.persistent) return;
    const folder = folderOf(path);
    const paths = this.#paths.get(folder) ?? new Map<string, number>();
    this.#paths.set(folder, paths.set(path, ++this.#changes));
  }

  /** Notes a new file in the folder. */
  addFolder(folder: string): void {
    this.#folders.set(folder, ++this.#changes);
  }

  /** Called when a file was or will be removed. */
  delete(path: string): void {
    const folder = folderOf(path);
    const paths = this.#paths.get(folder);
    if (paths?.delete(path) === true && paths.size === 0) this.#paths.delete(folder);
  }

  deleteFolder(folder: string): void {
    this.#folders.delete(folder);
    this.#paths.delete(folder);
  }

  /**
   * Syncs all files and folders that have changed before the call. `atOnce`: the number of concurrent syncs, which may
   * change meanwhile. Each sync first waits for `turn`, which is told the total number of syncs. Errors: DiskError, which
   * must stop the node.
   */
  async sync(atOnce: () => number, turn: (count: number) => Promise<void> | undefined): Promise<void> {
    const paths = [...this.#paths.values()].flatMap((some) => [...some.keys()]);
    const folders = [...this.#folders.keys()];
    const paced = async (): Promise<void> => turn(paths.length + folders.length);
    await syncAll(paths, (path) => paced().then(() => this.#syncFile(path)), atOnce);
    await syncAll(folders, (folder) => paced().then(() => this.#syncName(folder)), atOnce);
  }

  /** Like `sync`, for one folder. */
  async syncFolder(folder: string): Promise<void> {
    for (const path of [...(this.#paths.get(folder)?.keys() ?? [])]) await this.#syncFile(path);
    if (this.#folders.has(folder)) await this.#syncName(folder);
  }

  async #syncFile(path: string): Promise<void> {
    const lastChange = (): number | undefined => this.#paths.get(folderOf(path))?.get(path);
    const synced = lastChange();
    if (synced === undefined) return;
    try {
      await this.#options.files.use(path, {}, (file) => file.sync());
    } catch (error) {
      // A missing side file is no error here: it was removed with its segment, or its readers will notice the loss.
      if (!(error instanceof DiskError && error.code === 'ENOENT') || /\/\d+\.log[^/]*$/.test(path)) throw error;
    }
    if (lastChange() === synced) this.delete(path);
    this.#options.metrics.segmentSyncCount++;
  }

  async #syncName(folder: string): Promise<void> {
    const synced = this.#folders.get(folder);
    await this.#options.disk.syncFolder(folder);
    if (this.#folders.get(folder) === synced) this.#folders.delete(folder);
  }
}

async function syncAll(
  paths: readonly string[],
  sync: (path: string) => Promise<void>,
  atOnce: () => number,
): Promise<void> {
  const workers: Promise<void>[] = [];
  let [at, running] = [0, 0];
  const work = async (): Promise<void> => {
    running++;
    while (at < paths.length && running <= atOnce()) {
      const syncing = sync(paths[at++]!);
      if (running < atOnce()) start();
      await syncing;
    }
    running--;
  };
  const start = (): void => {
    const worker = work();
    workers.push(worker);
    worker.catch(() => {
      at = paths.length;
    });
  };
  start();
  // Includes the workers that start meanwhile.
  for (const worker of workers) await Promise.allSettled([worker]);
  await allEnded(workers);
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}
