import * as fs from 'node:fs';
import { join } from 'node:path';

const SQLITE_BUSY = 5;
/** A path below it leads into the folder of an open handle, even if another folder has taken its name (Linux). */
const HANDLES = '/proc/self/fd';
const GONE_CODES: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR', 'ESTALE']);
const GONE = 'gone';
const ID_OPTIONS = { bigint: true } as const;

/** Another server, in this process or another, has locked the folder. */
export class FolderInUse extends Error {}

interface Held {
  readonly root: string;
  readonly lockPath: string;
  readonly database: { close(): void };
  readonly handle: fs.promises.FileHandle | undefined;
  readonly lockId: string;
  /** False: the file system has no locks, so nothing keeps a second server out. */
  readonly isExclusive: boolean;
  /** Whether `a` and `A` are different files. */
  readonly distinguishesCase: boolean;
}

/**
 * A folder that this process has locked until `release` or its end. Folder and lock file stay open, so that the
 * operating system does not reuse their inode numbers: a folder that has replaced this one has another number.
 */
export class LockedFolder {
  readonly #held: Held;
  /**
   * Path of the folder's files. Never leads to a folder that took its name later, except on systems without `/proc`.
   */
  readonly base: string;

  private constructor(held: Held) {
    this.#held = held;
    const base = `${HANDLES}/${held.handle?.fd}`;
    this.base = fs.existsSync(base) ? base : held.root;
  }

  get isExclusive(): boolean {
    return this.#held.isExclusive;
  }

  get distinguishesCase(): boolean {
    return this.#held.distinguishesCase;
  }

  /** Errors: FolderInUse, or the system's own. */
  static async lock(root: string, name: string): Promise<LockedFolder> {
    const lockPath = join(root, name);
    await mayWrite(root);
    await mayWrite(lockPath);
    const handle = await openFolder(root);
    let database: Database | undefined;
    try {
      database = await openDatabase(lockPath);
      const isExclusive = await lockOrProbe(database, root, lockPath);
      const lockId = await idAt(lockPath);
      const distinguishesCase = (await idAt(join(root, name.toUpperCase()))) !== lockId;
      return new LockedFolder({ root, lockPath, database, handle, lockId, isExclusive, distinguishesCase });
    } catch (error) {
      database?.close();
      await handle?.close();
      throw error;
    }
  }

  /** Returns what happened to the folder if its path no longer leads to it; otherwise undefined. */
  async lost(): Promise<string | undefined> {
    const { root, lockPath, lockId, handle } = this.#held;
    const meanwhile = 'while the server was using it';
    try {
      const [folder, lock, held] = await Promise.all([idAt(root), idAt(lockPath), handle?.stat(ID_OPTIONS)]);
      if (folder === GONE) return `${root} was deleted, renamed or unmounted ${meanwhile}`;
      if (held !== undefined && folder !== idOf(held)) return `another folder took the place of ${root} ${meanwhile}`;
      return lock === lockId ? undefined : `the contents of ${root} were deleted or replaced ${meanwhile}`;
    } catch {
      // A failed check proves nothing about the folder; if the reason persists, reads and writes fail too.
      return undefined;
    }
  }

  async release(): Promise<void> {
    this.#held.database.close();
    await this.#held.handle?.close();
  }
}

type Database = InstanceType<typeof import('node:sqlite')['DatabaseSync']>;

async function openDatabase(path: string): Promise<Database> {
  const { DatabaseSync } = await import('node:sqlite');
  return new DatabaseSync(path);
}

/**
 * Node has no flock. SQLite's exclusive lock is the kernel's record lock on the file, so it ends with the process,
 * however that dies, and SQLite itself refuses a second holder within the process.
 */
function takeLock(database: Database): void {
  database.exec('PRAGMA journal_mode = OFF; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE');
}

/**
 * Returns false if the file system has no locks. SQLite calls that "busy" too, but a new file that nobody else knows
 * cannot be busy: the probe tells the two apart.
 */
async function lockOrProbe(database: Database, root: string, lockPath: string): Promise<boolean> {
  try {
    takeLock(database);
    return true;
  } catch (error) {
    const probePath = `${lockPath}.${process.pid}`;
    const probe = await openDatabase(probePath);
    try {
      takeLock(probe);
    } catch {
      return false;
    } finally {
      probe.close();
      await fs.promises.rm(probePath, { force: true });
    }
    if ((error as { errcode?: number }).errcode !== SQLITE_BUSY) throw error;
    throw new FolderInUse(`${root} is in use by another server; stop it or choose another folder`);
  }
}

function idOf({ dev, ino }: fs.BigIntStats): string {
  return `${dev}:${ino}`;
}

async function idAt(path: string): Promise<string> {
  try {
    return idOf(await fs.promises.stat(path, ID_OPTIONS));
  } catch (error) {
    if (GONE_CODES.has((error as NodeJS.ErrnoException).code ?? '')) return GONE;
    throw error;
  }
}

/** Undefined if the system cannot open folders. */
async function openFolder(path: string): Promise<fs.promises.FileHandle | undefined> {
  try {
    return await fs.promises.open(path, fs.constants.O_RDONLY | fs.constants.O_DIRECTORY);
  } catch {
    return undefined;
  }
}

/**
 * Throws the system's reason if this user may not write to `path`; SQLite does not report it. Does not open the file,
 * since closing it would end the lock of another holder in this process.
 */
async function mayWrite(path: string): Promise<void> {
  try {
    await fs.promises.access(path, fs.constants.R_OK | fs.constants.W_OK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
