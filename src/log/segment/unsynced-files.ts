import { allEnded } from '../disk/all-ended.ts';
import type { Disk } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import type { LogMetrics } from '../metrics.ts';

/**
 * Files synced at the same time. The file system commits them together; more would occupy the I/O threads that
 * acknowledgements wait for.
 */
const SYNCS_AT_ONCE = 2;

export interface UnsyncedFilesOptions {
  readonly disk: Disk;
  readonly files: FileCache;
  readonly metrics: LogMetrics;
}

/** Segment files and folders with changes that a power loss would take. */
export class UnsyncedFiles {
  readonly #options: UnsyncedFilesOptions;
  /** Paths of files, by folder. */
  readonly #paths = new Map<string, Set<string>>();
  /** Folders with new files. */
  readonly #folders = new Set<string>();

  constructor(options: UnsyncedFilesOptions) {
    this.#options = options;
  }

  add(path: string): void {
    const folder = folderOf(path);
    const paths = this.#paths.get(folder);
    if (paths === undefined) this.#paths.set(folder, new Set([path]));
    else paths.add(path);
  }

  /** Notes a new file in the folder. */
  addFolder(folder: string): void {
    this.#folders.add(folder);
  }

  /** Called when a file was or will be removed. */
  delete(path: string): void {
    this.#paths.get(folderOf(path))?.delete(path);
  }

  deleteFolder(folder: string): void {
    this.#folders.delete(folder);
    this.#paths.delete(folder);
  }

  /** Syncs all of them, `atOnce` at a time. Errors: DiskError, which must stop the node. */
  async sync(atOnce = SYNCS_AT_ONCE): Promise<void> {
    const paths = [...this.#paths.values()].flatMap((some) => [...some]).values();
    const syncFiles = async (): Promise<void> => {
      for (const path of paths) await this.#syncFile(path);
    };
    await allEnded(Array.from({ length: atOnce }, syncFiles));
    this.#paths.clear();
    const folders = [...this.#folders].values();
    const syncFolders = async (): Promise<void> => {
      for (const folder of folders) await this.#syncName(folder);
    };
    await allEnded(Array.from({ length: atOnce }, syncFolders));
  }

  /** Like `sync`, for one folder. */
  async syncFolder(folder: string): Promise<void> {
    for (const path of this.#paths.get(folder) ?? []) await this.#syncFile(path);
    this.#paths.delete(folder);
    if (this.#folders.has(folder)) await this.#syncName(folder);
  }

  async #syncFile(path: string): Promise<void> {
    await this.#options.files.use(path, {}, (file) => file.sync());
    this.#options.metrics.segmentSyncCount++;
  }

  async #syncName(folder: string): Promise<void> {
    await this.#options.disk.syncFolder(folder);
    this.#folders.delete(folder);
  }
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}
