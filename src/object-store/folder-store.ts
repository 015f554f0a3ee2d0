import { constants, type Stats } from 'node:fs';
import { copyFile, type FileHandle, lstat, mkdir, open, readdir, rm, rmdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { type Clock, freeOwnMemory, type Random } from '../base/index.ts';
import { writeAtomically } from './atomic-file.ts';
import { folderError, isMissing } from './folder-errors.ts';
import { checkKey, isKey } from './keys.ts';
import { errorOfCaller, exactly, marked } from './parts.ts';
import { type ByteRange, type ObjectStore, ObjectStoreError, type StoredObject } from './types.ts';

/**
 * Objects are written here first. No key leads here. New objects get the rights of this folder, so a store that its
 * owner has opened to others stays open.
 */
const UNFINISHED = '.~unfinished';
/** Files of processes that ended meanwhile. Others, on this machine or another, may still write younger ones. */
const ABANDONED_AFTER_MS = 24 * 60 * 60 * 1000;
const OWNER_ONLY = 0o700;

/** Objects as files of a folder, which several nodes may share. The first write creates the folder. */
export class FolderStore implements ObjectStore {
  readonly description: string;
  readonly #root: string;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #closing = new AbortController();
  #prepared: Promise<void> | undefined;
  #hasFolder: boolean;
  #hasListedObjects = false;

  constructor(folder: string, { clock, random }: { readonly clock: Clock; readonly random: Random }, exists = false) {
    this.#hasFolder = exists;
    this.#root = resolve(folder);
    this.description = `file://${this.#root}`;
    this.#clock = clock;
    this.#random = random;
  }

  put(key: string, body: Buffer, signal?: AbortSignal): Promise<void> {
    return this.#write(key, signal, (file) => file.writeFile(body));
  }

  upload(key: string, sizeBytes: number, parts: AsyncIterable<Buffer>, signal?: AbortSignal): Promise<void> {
    return this.#write(key, signal, async (file) => {
      for await (const part of marked(exactly(parts, key, sizeBytes))) {
        this.#throwIfEnded(signal);
        await file.writeFile(part);
        freeOwnMemory(part);
      }
    });
  }

  async get(key: string, range?: ByteRange, signal?: AbortSignal): Promise<Buffer> {
    return this.#run(`read ${key}`, [key], signal, async () => {
      const file = await this.#openObject(key);
      try {
        return await readRange(file, key, range);
      } finally {
        await file.close();
      }
    });
  }

  async *list(prefix: string, after = ''): AsyncIterable<StoredObject> {
    this.#throwIfEnded();
    const start = prefix.slice(0, prefix.lastIndexOf('/') + 1);
    if (start !== '') checkKey(start.slice(0, -1));
    try {
      await this.#noteFolder();
      yield* this.#walk(join(this.#root, start), start, { prefix, after });
      await this.#confirmFolder();
    } catch (error) {
      if (isMissing(error)) throw this.#vanished(`list ${prefix}`, error);
      throw folderError(error, `list ${prefix}`, this.#root);
    }
  }

  async remove(keys: readonly string[]): Promise<void> {
    for (const key of keys) {
      await this.#run(`delete ${key}`, [key], undefined, async () => {
        const path = this.#path(key);
        await rm(path, { force: true });
        await this.#confirmFolder();
        await this.#removeEmptyFolders(dirname(path));
      });
    }
  }

  async copy(from: string, to: string): Promise<void> {
    await this.#run(`copy ${from}`, [from], undefined, async () => {
      await (await this.#openObject(from)).close();
    });
    // Copies on top of the file that was opened, and instantly where the file system can share the blocks.
    await this.#write(to, undefined, (_, path) => copyFile(this.#path(from), path, constants.COPYFILE_FICLONE));
  }

  async close(): Promise<void> {
    this.#closing.abort(new ObjectStoreError('invalid', `The object store ${this.description} is closed.`));
  }

  #write(
    key: string,
    signal: AbortSignal | undefined,
    write: (file: FileHandle, path: string) => Promise<void>,
  ): Promise<void> {
    return this.#run(`write ${key}`, [key], signal, async () => {
      this.#prepared ??= this.#prepare();
      await this.#prepared.catch((error: unknown) => {
        this.#prepared = undefined;
        throw error;
      });
      const unfinished = join(this.#root, UNFINISHED, this.#random.bytes(16).toString('hex'));
      const { mode } = await stat(dirname(unfinished));
      await writeAtomically(this.#path(key), unfinished, mode & 0o777, async (file) => {
        await write(file, unfinished);
        this.#throwIfEnded(signal);
      });
    });
  }

  async #run<T>(
    doing: string,
    keys: readonly string[],
    signal: AbortSignal | undefined,
    work: () => Promise<T>,
  ): Promise<T> {
    for (const key of keys) checkKey(key);
    this.#throwIfEnded(signal);
    try {
      return await work();
    } catch (error) {
      this.#throwIfEnded(signal);
      const callers = errorOfCaller(error);
      if (callers !== undefined) throw callers.thrown;
      if (isMissing(error)) throw this.#vanished(doing, error);
      throw folderError(error, doing, this.#root);
    }
  }

  #throwIfEnded(signal?: AbortSignal): void {
    this.#closing.signal.throwIfAborted();
    signal?.throwIfAborted();
  }

  #path(key: string): string {
    return join(this.#root, key);
  }

  /** Creates the folders and deletes what an ended process has left. */
  async #prepare(): Promise<void> {
    const folder = join(this.#root, UNFINISHED);
    // A folder that was there before must not be created again below an unmounted disk.
    if (!this.#hasFolder) await mkdir(folder, { recursive: true, mode: OWNER_ONLY });
    this.#hasFolder = true;
    for (const name of await readdir(folder)) {
      const path = join(folder, name);
      const { mtimeMs } = await stat(path).catch(() => ({ mtimeMs: Number.POSITIVE_INFINITY }));
      if (mtimeMs < this.#clock.wallMs() - ABANDONED_AFTER_MS) await rm(path, { force: true });
    }
  }

  async #openObject(key: string): Promise<FileHandle> {
    await this.#noteFolder();
    try {
      return await open(this.#path(key), 'r');
    } catch (error) {
      if (!isMissing(error)) throw error;
      await this.#confirmLinks(key);
      await this.#confirmFolder();
      throw new ObjectStoreError('missing', `There is no ${key} in the folder ${this.#root}.`, { cause: error });
    }
  }

  /** Lets a store that has not written, such as the source of a restore, notice when its folder vanishes. */
  async #noteFolder(): Promise<void> {
    if (this.#hasFolder) return;
    if ((await stat(join(this.#root, UNFINISHED)).catch(ignoreMissing)) !== undefined) this.#hasFolder = true;
  }

  /** An unmounted disk leaves an empty folder: its objects are neither lost nor deleted. */
  async #confirmFolder(): Promise<void> {
    // The copy of a bucket has no folder for unfinished objects, so any entry counts there.
    const needsFolder = this.#hasFolder || (this.#hasListedObjects && (await readdir(this.#root)).length === 0);
    if (needsFolder) await stat(join(this.#root, UNFINISHED));
  }

  /** Objects behind a symbolic link that leads nowhere are not missing: their disk may be unmounted. */
  async #confirmLinks(key: string): Promise<void> {
    for (let path = this.#path(key); ; path = dirname(path)) {
      const found = await lstat(path).catch(ignoreMissing);
      if (found?.isSymbolicLink()) await linkTarget(path);
      if (found !== undefined || path === this.#root) return;
    }
  }

  #vanished(doing: string, error: unknown): ObjectStoreError {
    return new ObjectStoreError(
      'unreachable',
      `Cannot ${doing}: the folder ${this.#root} has vanished. Is its disk mounted? If only the empty folder ${UNFINISHED} in it was removed, create that again.`,
      { cause: error },
    );
  }

  async *#walk(folder: string, start: string, wanted: { prefix: string; after: string }): AsyncIterable<StoredObject> {
    let passed = '';
    const vanished = new Set<string>();
    // An object that vanishes may have been replaced by a later one, so the rest of its folder is read again.
    for (let known = -1; vanished.size > known;) {
      this.#throwIfEnded();
      known = vanished.size;
      for (const key of await keysIn(folder, start, wanted.prefix)) {
        if (key <= passed) continue;
        const path = this.#path(key);
        if (key.endsWith('/')) {
          passed = key;
          if (key > wanted.after || wanted.after.startsWith(key)) yield* this.#walk(path, key, wanted);
        } else if (key > wanted.after) {
          const found = await stat(path).catch(ignoreMissing);
          if (found === undefined) {
            vanished.add(key);
            continue;
          }
          passed = key;
          this.#hasListedObjects = true;
          yield { key, sizeBytes: found.size, modifiedMs: Math.floor(found.mtimeMs) };
        }
      }
    }
    await this.#confirmLinks(start.slice(0, -1));
  }

  async #removeEmptyFolders(folder: string): Promise<void> {
    for (let each = folder; each !== this.#root; each = dirname(each)) {
      const isEmpty = await rmdir(each).then(
        () => true,
        (error: unknown) => isMissing(error),
      );
      if (!isEmpty) return;
    }
  }
}

/** The sorted keys in a folder that begin with `prefix`. Those of folders end with a slash. */
async function keysIn(folder: string, start: string, prefix: string): Promise<string[]> {
  const keys: string[] = [];
  for (const entry of (await readdir(folder, { withFileTypes: true }).catch(ignoreMissing)) ?? []) {
    const key = start + entry.name;
    if (!key.startsWith(prefix) || !isKey(key)) continue;
    const target = entry.isSymbolicLink() ? await linkTarget(join(folder, entry.name)) : entry;
    if (target.isDirectory()) keys.push(`${key}/`);
    else if (target.isFile()) keys.push(key);
  }
  return keys.sort();
}

async function linkTarget(path: string): Promise<Stats> {
  const target = await stat(path).catch(ignoreMissing);
  if (target !== undefined) return target;
  throw new ObjectStoreError('unreachable', `The symbolic link ${path} leads nowhere: mount its disk, or delete it.`);
}

function ignoreMissing(error: unknown): undefined {
  if (!isMissing(error)) throw error;
}

async function readRange(file: FileHandle, key: string, range: ByteRange | undefined): Promise<Buffer> {
  const { size } = await file.stat();
  const { from, to } = range ?? { from: 0, to: size };
  if (from >= size && to > from) throw new ObjectStoreError('invalid', `${key} has ${size} bytes and none at ${from}.`);
  const length = Math.max(0, Math.min(to, size) - from);
  const into = range?.into;
  const bytes = into === undefined ? Buffer.allocUnsafeSlow(length) : Buffer.from(into.buffer, into.byteOffset, length);
  let filled = 0;
  while (filled < bytes.length) {
    const { bytesRead } = await file.read(bytes, filled, bytes.length - filled, from + filled);
    if (bytesRead === 0) throw new ObjectStoreError('invalid', `${key} became shorter while it was read.`);
    filled += bytesRead;
  }
  return bytes;
}
