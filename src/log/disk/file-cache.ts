import { type Disk, DiskError, type DiskFile } from './disk.ts';

/** How a file is opened, see OpenOptions. */
export interface FileUse {
  readonly create?: boolean;
  readonly direct?: boolean;
  readonly dataSync?: boolean;
}

interface CachedFile {
  readonly opening: Promise<DiskFile>;
  /** Set once it is open. */
  file: DiskFile | undefined;
  users: number;
}

/** Key suffixes, since a file can be open several times: also past the page cache, and with synced writes. */
const DIRECT = '\0direct';
const SYNCED = '\0synced';

/**
 * Cache of open segment files. Above `filesMax` it closes the least recently used; only files in use can exceed that.
 */
export class FileCache {
  readonly #disk: Disk;
  readonly #filesMax: number;
  /** Cached files in order of use, oldest first. */
  readonly #files = new Map<string, CachedFile>();
  /** Renamed or removed files that are still in use. Each is closed when its last user is done. */
  readonly #forgottenInUse = new Set<CachedFile>();
  readonly #closing = new Set<Promise<unknown>>();

  constructor(disk: Disk, filesMax: number) {
    this.#disk = disk;
    this.#filesMax = filesMax;
  }

  get openCount(): number {
    return this.#files.size;
  }

  /** Whether somebody still uses a file that has been renamed or removed. */
  get usesForgottenFile(): boolean {
    return this.#forgottenInUse.size > 0;
  }

  /** Runs `action` with the file open for reading and writing; creates it if `create`. Errors: DiskError. */
  async use<T>(path: string, use: FileUse, action: (file: DiskFile) => Promise<T>): Promise<T> {
    const key = path + (use.direct === true ? DIRECT : '') + (use.dataSync === true ? SYNCED : '');
    let cached = this.#files.get(key);
    // A reader may be failing to open the file that is to be created.
    while (use.create === true && cached !== undefined && cached.file === undefined) {
      await cached.opening.catch(() => undefined);
      cached = this.#files.get(key);
    }
    if (cached === undefined) {
      cached = { opening: this.#disk.open(path, { write: true, ...use }), file: undefined, users: 0 };
    } else {
      this.#files.delete(key);
    }
    this.#files.set(key, cached);
    cached.users++;
    if (this.#files.size > this.#filesMax) this.#closeOldest();
    try {
      cached.file ??= await cached.opening;
      return await action(cached.file);
    } catch (error) {
      // Do not cache a file that could not be opened.
      if (cached.file === undefined && this.#files.get(key) === cached) this.#files.delete(key);
      throw error;
    } finally {
      cached.users--;
      if (cached.users === 0 && this.#forgottenInUse.delete(cached)) await closeQuietly(cached);
      if (this.#files.size > this.#filesMax) this.#closeOldest();
    }
  }

  /**
   * Reads a part of a file, or all of it, for a caller that checks the bytes. Returns fewer if the file is shorter,
   * missing, or unreadable there. Errors: DiskError.
   */
  async read(path: string, position = 0, sizeBytes?: number): Promise<Buffer> {
    try {
      return await this.use(path, {}, async (file) => {
        const bytes = Buffer.allocUnsafeSlow(sizeBytes ?? (await file.sizeBytes()));
        return bytes.subarray(0, await file.read(bytes, 0, bytes.length, position));
      });
    } catch (error) {
      if (error instanceof DiskError && (error.code === 'ENOENT' || error.code === 'EMEDIUM')) return Buffer.alloc(0);
      throw error;
    }
  }

  /**
   * Closes the file, now or after its last user. Call this after the path was renamed, removed or reused, not before:
   * until then somebody may open it again, and the cache would keep the old file under this path.
   */
  async forget(path: string): Promise<void> {
    await this.#forget(path);
    await this.#forget(path + DIRECT);
    await this.#forget(path + SYNCED);
    await this.#forget(path + DIRECT + SYNCED);
  }

  /** Like `forget`, for all files of a folder. */
  async forgetFolder(folder: string): Promise<void> {
    for (const key of [...this.#files.keys()]) if (key.startsWith(`${folder}/`)) await this.#forget(key);
  }

  async #forget(key: string): Promise<void> {
    const cached = this.#files.get(key);
    if (cached === undefined) return;
    this.#files.delete(key);
    if (cached.users > 0) this.#forgottenInUse.add(cached);
    else await closeQuietly(cached);
  }

  async close(): Promise<void> {
    for (const key of [...this.#files.keys()]) await this.#forget(key);
    await Promise.all(this.#closing);
  }

  /** Does not wait for the file to close: on a busy node, each turn of the event loop would delay a flush or a read. */
  #closeOldest(): void {
    for (const [key, cached] of this.#files) {
      if (cached.users > 0) continue;
      const closing: Promise<unknown> = this.#forget(key).then(() => this.#closing.delete(closing));
      this.#closing.add(closing);
      return;
    }
  }
}

/** Closing reports only errors of earlier writes, and those were awaited when they were synced. */
async function closeQuietly(cached: CachedFile): Promise<void> {
  await cached.opening.then((file) => file.close()).catch(() => undefined);
}
