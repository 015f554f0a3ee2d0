import * as fs from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { cannotSyncFolders, PRIVATE_FOLDER, syncHandle, volumeSize } from '../../base/index.ts';
import { AlignedMemory, addressSpaceWarning } from './aligned-memory.ts';
import {
  type Disk,
  DiskError,
  type DiskFile,
  type DiskLock,
  type DiskSize,
  LostDiskError,
  lacksHandles,
  type OpenOptions,
} from './disk.ts';
import { NodeFile, reasonOf, toDiskError } from './node-file.ts';
import { FolderInUse, LockedFolder } from './node-lock.ts';
import { WindowsRenames } from './windows-renames.ts';

/** Records, password hashes and secret settings are for the server's account only. */
const FILE_MODE = 0o600;

const NO_FOLDER_CODES: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR']);
const HANDLE_RETRY_MS = 100;

/**
 * A folder of the operating system's file system. Direct writes use O_DIRECT where the file system has it.
 */
class NodeDisk implements Disk {
  readonly description: string;
  readonly blockBytes = 4096;
  readonly persistent = true;
  readonly detach: Disk['detach'] =
    process.platform === 'linux' ? (path) => this.#try('remove', path, (full) => this.#detach(path, full)) : undefined;
  readonly #root: string;
  readonly #warn: (message: string) => void;
  #locked: LockedFolder | undefined;
  readonly #windows = process.platform === 'win32' ? new WindowsRenames() : undefined;
  /** Windows cannot sync a folder; NTFS has a journal for names. */
  #syncsFolders = this.#windows === undefined;
  readonly #memory = new AlignedMemory(undefined, () => {
    // Other systems never tell the address of a buffer.
    if (process.platform !== 'linux') return;
    this.#warn(
      'cannot read /proc/thread-self/syscall, as in some sandboxes and emulators: the buffers of the log reserve 8 GB of addresses and get no huge pages, so writes take more CPU time',
    );
  });

  constructor(root: string, warn: (message: string) => void) {
    this.#root = root;
    this.#warn = warn;
    this.description = root;
  }

  get ignoresCase(): boolean {
    return this.#locked?.distinguishesCase === false;
  }

  /** The path for system calls. It leads to the locked folder even if another one has taken its name. */
  #at(path: string): string {
    return within(this.#locked?.base ?? this.#root, path);
  }

  allocate(sizeBytes: number): Buffer {
    return this.#memory.take(sizeBytes);
  }

  async open(path: string, options: OpenOptions): Promise<DiskFile> {
    const { O_CREAT, O_DIRECT, O_DSYNC, O_RDONLY, O_RDWR } = fs.constants;
    const full = this.#at(path);
    const name = within(this.#root, path);
    let flags = options.write === true || options.create === true ? O_RDWR : O_RDONLY;
    if (options.create === true) flags |= O_CREAT;
    // On macOS, O_DSYNC leaves the data in the cache of the drive. Node's fdatasync empties that, with F_FULLFSYNC.
    const syncsWrites = options.dataSync === true && (O_DSYNC === undefined || process.platform === 'darwin');
    if (options.dataSync === true && !syncsWrites) flags |= O_DSYNC;
    if (options.direct === true && O_DIRECT !== undefined) {
      try {
        return new NodeFile(await openDescriptor(full, flags | O_DIRECT), name, { isDirect: true, syncsWrites });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw await this.#errorOf(error, 'open', path);
      }
    }
    return this.#try('open', path, async () => {
      const descriptor = await openDescriptor(full, flags);
      return new NodeFile(descriptor, name, { isDirect: false, syncsWrites, onClosed: this.#windows?.opened(full) });
    });
  }

  async list(folder: string): Promise<readonly string[]> {
    return this.#try('list', folder, async (full) => {
      try {
        return (await fs.promises.readdir(full)).sort();
      } catch (error) {
        if (NO_FOLDER_CODES.has((error as NodeJS.ErrnoException).code ?? '')) return [];
        throw error;
      }
    });
  }

  async makeFolder(path: string): Promise<void> {
    const names = path.split('/');
    // Not `recursive`: Node would retry for ever in a deleted folder.
    for (let count = 1; count <= names.length; count++) {
      await this.#try('make folder', names.slice(0, count).join('/'), makeOneFolder);
    }
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#try('rename', from, (full) => (this.#windows ?? fs.promises).rename(full, this.#at(to)));
  }

  async remove(path: string): Promise<void> {
    await this.#try('remove', path, (full) => fs.promises.rm(full, { force: true }));
  }

  async #detach(path: string, full: string): Promise<DiskFile | undefined> {
    const descriptor = await openDescriptor(full, fs.constants.O_RDWR);
    const file = new NodeFile(descriptor, join(this.#root, path), { isDirect: false, syncsWrites: false });
    let hasName = true;
    try {
      await fs.promises.unlink(full);
      hasName = (await promisify(fs.fstat)(descriptor)).nlink > 0;
    } finally {
      if (hasName) await file.close();
    }
    return hasName ? undefined : file;
  }

  async removeFolder(path: string): Promise<void> {
    await this.#try('remove folder', path, (full) => fs.promises.rm(full, { force: true, recursive: true }));
  }

  async syncFolder(path: string): Promise<void> {
    if (!this.#syncsFolders) return;
    try {
      const folder = await this.#openFolder(path);
      try {
        await syncHandle(folder);
      } finally {
        await folder.close();
      }
    } catch (error) {
      const reason = reasonOf(error as Error);
      if (!cannotSyncFolders(error)) {
        throw new DiskError('ESYNC', `cannot sync ${join(this.#root, path)}: ${reason}`, { cause: error });
      }
      this.#syncsFolders = false;
      this.#warn(
        `the file system of ${this.#root} cannot sync folders (${reason}): after a loss of power, files that were new may be missing, ` +
          'and acknowledged records with them; use a local disk for data that matters',
      );
    }
  }

  /**
   * Waits while there is no file handle. To fail as on a full disk would not be safe: callers have renamed files by now,
   * and what they write next relies on the new names.
   */
  async #openFolder(path: string): Promise<fs.promises.FileHandle> {
    for (let isFirst = true; ; isFirst = false) {
      try {
        return await fs.promises.open(this.#at(path), 'r');
      } catch (error) {
        if (!lacksHandles(error)) throw error;
      }
      if (isFirst) {
        this.#warn(
          `the sync of ${join(this.#root, path)} waits, because there are too many open files: raise the limit (ulimit -n) or lower max.connections`,
        );
      }
      await sleep(HANDLE_RETRY_MS);
    }
  }

  async lock(name: string): Promise<DiskLock> {
    const locked = await this.#try('open', name, () => LockedFolder.lock(this.#root, name));
    if (!locked.isExclusive) {
      this.#warn(
        `the file system of ${this.#root} has no file locks: nothing keeps a second server out of the folder, which would destroy the data`,
      );
    }
    this.#locked = locked;
    return { release: () => this.#release(locked) };
  }

  async lost(): Promise<LostDiskError | undefined> {
    const what = await this.#locked?.lost();
    return what === undefined ? undefined : new LostDiskError(what);
  }

  async space(): Promise<DiskSize | undefined> {
    const stats = await fs.promises.statfs(this.#at('')).catch(() => undefined);
    if (stats === undefined || stats.blocks === 0) return undefined;
    return volumeSize(stats);
  }

  async #release(locked: LockedFolder): Promise<void> {
    const lost = await this.lost();
    this.#locked = undefined;
    await locked.release();
    if (lost !== undefined) throw lost;
  }

  async #try<T>(operation: string, path: string, action: (full: string) => Promise<T>): Promise<T> {
    try {
      return await action(this.#at(path));
    } catch (error) {
      throw await this.#errorOf(error, operation, path);
    }
  }

  async #errorOf(error: unknown, operation: string, path: string): Promise<DiskError> {
    if (error instanceof DiskError) return error;
    if (error instanceof FolderInUse) return new DiskError('EBUSY', error.message);
    const refusal = toDiskError(error, operation, join(this.#root, path));
    const lost = refusal.code === 'ENOENT' ? await this.lost() : undefined;
    return lost ?? refusal;
  }
}

async function makeFolders(path: string): Promise<void> {
  try {
    await fs.promises.mkdir(path, PRIVATE_FOLDER);
  } catch (error) {
    // With `recursive`, Node also reports ENOENT for a file system that cannot be written, instead of
    // the actual reason.
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    await fs.promises.mkdir(path, PRIVATE_FOLDER.mode);
  }
}

async function makeOneFolder(path: string): Promise<void> {
  try {
    await fs.promises.mkdir(path, PRIVATE_FOLDER.mode);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || !(await fs.promises.stat(path)).isDirectory())
      throw error;
  }
}

function openDescriptor(path: string, flags: number): Promise<number> {
  return new Promise((resolve, reject) => {
    fs.open(path, flags, FILE_MODE, (error, descriptor) => (error === null ? resolve(descriptor) : reject(error)));
  });
}

/**
 * Opens a disk in `folder`, which is created if it is missing. Calls `warn` once for each thing that the file system
 * cannot do, with the consequences, and for each sync that waits for a file handle. Errors: DiskError with the reason for the operator.
 */
export async function nodeDisk(folder: string, warn: (message: string) => void = () => {}): Promise<Disk> {
  const root = resolve(folder);
  try {
    await makeFolders(root);
  } catch (error) {
    throw toDiskError(error, 'make folder', root);
  }
  const warning = await addressSpaceWarning();
  if (warning !== undefined) warn(warning);
  return new NodeDisk(root, warn);
}

/** As `join`, which takes as long as opening the file, for a path of the log: that needs no normalization. */
function within(folder: string, path: string): string {
  return sep === '/' && path !== '' && !folder.endsWith('/') ? `${folder}/${path}` : join(folder, path);
}
