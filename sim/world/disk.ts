import { assert } from '../../src/base/index.ts';
import {
  type Disk,
  DiskError,
  type DiskFile,
  type DiskLock,
  type DiskSize,
  type OpenOptions,
} from '../../src/log/index.ts';
import { Inode, type UnsyncedWrite } from './inode.ts';
import type { SeededRandom } from './random.ts';

/** A sector is written completely or not at all. */
const SECTOR_BYTES = 512;
const BLOCK_BYTES = 4096;

type NameChange =
  | { readonly kind: 'add'; readonly path: string; readonly inode: Inode }
  | { readonly kind: 'remove'; readonly path: string }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string };

function apply(names: Map<string, Inode>, change: NameChange): void {
  if (change.kind === 'add') names.set(change.path, change.inode);
  else if (change.kind === 'remove') names.delete(change.path);
  else {
    for (const [path, inode] of [...names]) {
      if (path !== change.from && !path.startsWith(`${change.from}/`)) continue;
      names.delete(path);
      names.set(change.to + path.slice(change.from.length), inode);
    }
  }
}

function parentOf(path: string): string {
  return path.includes('/') ? path.slice(0, path.lastIndexOf('/')) : '';
}

export interface SimulatedDiskOptions {
  readonly random: SeededRandom;
  /** Delay of each operation; by default until the next microtask. */
  readonly delay?: () => Promise<void>;
}

/**
 * A disk that keeps only synced data when power fails. Of the rest it keeps what does most harm: any subset of the
 * sectors of unsynced writes, and any prefix of a folder's unsynced directory changes. It can also be full, fail syncs
 * and damage data. Its random generator makes all decisions.
 */
export class SimulatedDisk {
  /** Capacity in bytes. */
  capacityBytes = Number.POSITIVE_INFINITY;
  /** The next sync, or write to a file that syncs each write, fails, and the data that it covers may be lost. */
  failsNextSync = false;
  /** Files cannot be overwritten either, as on a full file system that copies on write. */
  refusesWrites = false;
  /** Number of operations so far, across all restarts. */
  operationCount = 0;
  readonly #options: SimulatedDiskOptions;
  #seen = new Map<string, Inode>();
  #durable = new Map<string, Inode>();
  /** Folders that were created and may be empty. A power failure removes them. */
  readonly #folders = new Set<string>();
  /** Unsynced directory changes by folder, in order. */
  #changes = new Map<string, NameChange[]>();
  readonly #memory: { life: number; readonly buffer: Buffer }[] = [];
  #life = 0;
  #locked = false;
  #crashAt = Number.POSITIVE_INFINITY;
  #onCrash: () => void = () => undefined;

  constructor(options: SimulatedDiskOptions) {
    this.#options = options;
  }

  /** The disk for a starting process. */
  mount(): Disk {
    return new MountedDisk(this, this.#life);
  }

  /** Cuts the power within the `operations`-th operation from now, then calls `onCrash`. */
  crashAfter(operations: number, onCrash: () => void): void {
    this.#crashAt = this.operationCount + operations;
    this.#onCrash = onCrash;
  }

  /** Ends the process. The operating system keeps all data that it received; operations in progress never complete. */
  kill(): void {
    this.#life++;
    this.#locked = false;
    this.#crashAt = Number.POSITIVE_INFINITY;
  }

  /** Cuts the power. */
  crash(): void {
    this.kill();
    const { random } = this.#options;
    for (const changes of this.#changes.values()) {
      const kept = random.below(changes.length + 1);
      for (const change of changes.slice(0, kept)) apply(this.#durable, change);
    }
    this.#changes.clear();
    this.#folders.clear();
    this.#seen = new Map(this.#durable);
    for (const inode of new Set(this.#seen.values())) {
      inode.keep(this.#survivors(inode.unsynced));
      inode.revert();
    }
  }

  /** Flips bits of one byte, in the page cache and on the disk. */
  rot(path: string, position: number, mask = 0xff): void {
    const inode = this.#seen.get(path);
    assert(inode !== undefined && position < inode.sizeBytes, 'only what is there can rot');
    inode.rot(position, mask);
  }

  /** Makes the data at `position` unreadable. */
  lose(path: string, position: number): void {
    this.#inode(path).lostAt = position;
  }

  /** The paths of all files, sorted. */
  paths(): string[] {
    return [...this.#seen.keys()].sort();
  }

  /** The contents of a file as a process would read them. */
  contents(path: string): Buffer {
    return Buffer.from(this.#inode(path).contents);
  }

  /** Copies all files, as a snapshot of the volume does. Returns a function that puts the copy back on a stopped machine. */
  snapshot(): () => void {
    const files = this.paths().map((path) => [path, this.contents(path)] as const);
    return () => {
      this.#changes.clear();
      this.#folders.clear();
      this.#durable = new Map();
      for (const [path, bytes] of files) {
        const inode = new Inode();
        inode.write(0, bytes);
        inode.sync();
        this.#durable.set(path, inode);
      }
      this.#seen = new Map(this.#durable);
    };
  }

  /** Takes files from a machine without power. Returns a function that puts them back, in place of newer ones. */
  setAside(pattern: RegExp): () => void {
    const take = (): [string, Inode][] => {
      const files = [...this.#seen].filter(([path]) => pattern.test(path));
      for (const [path] of files) this.removeFile(path);
      return files;
    };
    const files = take();
    return () => {
      take();
      for (const [path, inode] of files) for (const names of [this.#seen, this.#durable]) names.set(path, inode);
    };
  }

  removeFile(path: string): void {
    this.#seen.delete(path);
    this.#durable.delete(path);
  }

  get usedBytes(): number {
    let bytes = 0;
    for (const inode of this.#seen.values()) bytes += inode.sizeBytes;
    return bytes;
  }

  // --- for the mounted disk ---

  /** Reuses memory of earlier processes, since nothing of them runs any more and most runs have many restarts. */
  allocate(life: number, sizeBytes: number): Buffer {
    const spare = this.#memory.find((piece) => piece.life < life && piece.buffer.length === sizeBytes);
    if (spare === undefined) {
      const buffer = Buffer.allocUnsafeSlow(sizeBytes);
      this.#memory.push({ life, buffer });
      return buffer;
    }
    spare.life = life;
    return spare.buffer;
  }

  /**
   * Runs one operation of a process: calls `act` after the delay, in the same step as the check that the process still
   * runs. Never resolves for a process that has ended. `torn` is called instead if power fails within the operation.
   */
  async operation<T>(life: number, act: () => T, torn?: () => void): Promise<T> {
    await (this.#options.delay?.() ?? Promise.resolve());
    if (life !== this.#life) return new Promise<never>(() => undefined);
    this.operationCount++;
    if (this.operationCount < this.#crashAt) return act();
    torn?.();
    this.crash();
    this.#onCrash();
    return new Promise<never>(() => undefined);
  }

  open(path: string, create: boolean): Inode {
    const present = this.#seen.get(path);
    if (present !== undefined) return present;
    const folder = parentOf(path);
    const hasFolder = folder === '' || this.#folders.has(folder) || this.names(folder).length > 0;
    if (!create || !hasFolder) throw new DiskError('ENOENT', `cannot open ${path}: no such file`);
    const inode = new Inode();
    this.#change(folder, { kind: 'add', path, inode });
    return inode;
  }

  /** Throws if there is not enough room, after writing a part of the data. */
  write(inode: Inode, path: string, position: number, bytes: Buffer): void {
    if (this.refusesWrites) throw new DiskError('ENOSPC', `cannot write ${path}: no space left on device`);
    const growth = Math.max(0, position + bytes.length - inode.sizeBytes);
    const isUnlimited = growth === 0 || this.capacityBytes === Number.POSITIVE_INFINITY;
    const room = isUnlimited ? growth : this.capacityBytes - this.usedBytes;
    if (growth <= room) {
      inode.write(position, bytes);
      return;
    }
    const taken = Math.max(0, bytes.length - growth + Math.max(0, room));
    if (taken > 0) inode.write(position, bytes.subarray(0, this.#options.random.below(taken + 1)));
    throw new DiskError('ENOSPC', `cannot write ${path}: no space left on device`);
  }

  sync(inode: Inode, path: string, isDirect = false): void {
    if (this.failsNextSync) {
      this.failsNextSync = false;
      // The page cache now considers the pages clean, although the disk has only some of them.
      inode.keep(this.#survivors(inode.unsynced));
      // Direct writes bypass the page cache, so the next read returns what the disk has.
      if (isDirect) inode.revert();
      throw new DiskError('ESYNC', `cannot sync ${path}: input/output error`);
    }
    inode.sync();
  }

  names(folder: string): string[] {
    const prefix = folder === '' ? '' : `${folder}/`;
    const paths = [...this.#seen.keys()].filter((path) => path.startsWith(prefix));
    return [...new Set(paths.map((path) => path.slice(prefix.length).split('/')[0]!))].sort();
  }

  makeFolder(path: string): void {
    this.#folders.add(path);
  }

  rename(from: string, to: string): void {
    const isThere = this.#folders.has(from) || this.#seen.has(from) || this.names(from).length > 0;
    assert(isThere, `only what is there is renamed: ${from}`);
    if (this.#folders.delete(from)) this.#folders.add(to);
    this.#change(parentOf(to), { kind: 'rename', from, to });
  }

  remove(path: string): void {
    if (this.#seen.has(path)) this.#change(parentOf(path), { kind: 'remove', path });
  }

  removeFolder(folder: string): void {
    this.#folders.delete(folder);
    for (const path of [...this.#seen.keys()]) if (path.startsWith(`${folder}/`)) this.remove(path);
  }

  syncFolder(folder: string): void {
    for (const change of this.#changes.get(folder) ?? []) apply(this.#durable, change);
    this.#changes.delete(folder);
  }

  lock(): DiskLock {
    if (this.#locked) throw new DiskError('EBUSY', 'the simulated disk is in use by another server');
    this.#locked = true;
    return {
      release: async () => {
        this.#locked = false;
      },
    };
  }

  #inode(path: string): Inode {
    const inode = this.#seen.get(path);
    assert(inode !== undefined, `${path} is there`);
    return inode;
  }

  #change(folder: string, change: NameChange): void {
    apply(this.#seen, change);
    this.#changes.set(folder, [...(this.#changes.get(folder) ?? []), change]);
  }

  /** Chooses which unsynced writes, or sectors of them, reach the disk. */
  #survivors(writes: readonly UnsyncedWrite[]): UnsyncedWrite[] {
    const { random } = this.#options;
    const fate = random.below(4);
    if (fate === 0) return [];
    if (fate === 1) return [...writes];
    if (fate === 2) return writes.slice(0, random.below(writes.length + 1));
    return writes.flatMap((write) => {
      const sectors: UnsyncedWrite[] = [];
      for (let at = 0; at < write.bytes.length;) {
        const end = Math.min(write.bytes.length, at + SECTOR_BYTES - ((write.position + at) % SECTOR_BYTES));
        if (random.below(2) === 0)
          sectors.push({ position: write.position + at, bytes: write.bytes.subarray(at, end) });
        at = end;
      }
      return sectors;
    });
  }
}

/** The disk as one process sees it, until that process ends. */
class MountedDisk implements Disk {
  readonly description = 'simulated';
  readonly blockBytes = BLOCK_BYTES;
  readonly persistent = true;
  readonly #disk: SimulatedDisk;
  readonly #life: number;

  constructor(disk: SimulatedDisk, life: number) {
    this.#disk = disk;
    this.#life = life;
  }

  allocate(sizeBytes: number): Buffer {
    return this.#disk.allocate(this.#life, sizeBytes);
  }

  async open(path: string, options: OpenOptions): Promise<DiskFile> {
    const inode = await this.#operation(() => this.#disk.open(path, options.create === true));
    return new SimulatedFile(this.#disk, this.#life, path, inode, options);
  }

  async list(folder: string): Promise<readonly string[]> {
    return this.#operation(() => this.#disk.names(folder));
  }

  async makeFolder(path: string): Promise<void> {
    await this.#operation(() => this.#disk.makeFolder(path));
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#operation(() => this.#disk.rename(from, to));
  }

  async remove(path: string): Promise<void> {
    await this.#operation(() => this.#disk.remove(path));
  }

  async removeFolder(path: string): Promise<void> {
    await this.#operation(() => this.#disk.removeFolder(path));
  }

  async syncFolder(path: string): Promise<void> {
    await this.#operation(() => this.#disk.syncFolder(path));
  }

  async lock(): Promise<DiskLock> {
    return this.#disk.lock();
  }

  async space(): Promise<DiskSize | undefined> {
    const totalBytes = this.#disk.capacityBytes;
    if (totalBytes === Number.POSITIVE_INFINITY) return undefined;
    return { totalBytes, freeBytes: Math.max(0, totalBytes - this.#disk.usedBytes) };
  }

  #operation<T>(act: () => T): Promise<T> {
    return this.#disk.operation(this.#life, act);
  }
}

class SimulatedFile implements DiskFile {
  readonly #disk: SimulatedDisk;
  readonly #life: number;
  readonly #path: string;
  readonly #inode: Inode;
  readonly #options: OpenOptions;

  constructor(disk: SimulatedDisk, life: number, path: string, inode: Inode, options: OpenOptions) {
    this.#disk = disk;
    this.#life = life;
    this.#path = path;
    this.#inode = inode;
    this.#options = options;
  }

  async write(buffer: Buffer, offset: number, length: number, position: number): Promise<void> {
    const { direct, dataSync } = this.#options;
    assert(
      direct !== true || (position % BLOCK_BYTES === 0 && length % BLOCK_BYTES === 0),
      'direct writes are whole blocks',
    );
    const bytes = Buffer.from(buffer.subarray(offset, offset + length));
    const write = (): void => {
      assert(bytes.equals(buffer.subarray(offset, offset + length)), 'a buffer is not touched while it is written');
      this.#disk.write(this.#inode, this.#path, position, bytes);
    };
    await this.#operation(write, () => this.#inode.write(position, bytes));
    // If the process dies here, the next one can read the bytes, but a power failure can still remove them.
    if (dataSync === true) await this.sync();
  }

  async read(buffer: Buffer, offset: number, length: number, position: number): Promise<number> {
    return this.#operation(() => {
      const { contents, lostAt = -1 } = this.#inode;
      if (lostAt >= position && lostAt < position + length) {
        throw new DiskError('EMEDIUM', `cannot read ${this.#path} at ${position}: simulated`);
      }
      if (position >= contents.length) return 0;
      return contents.copy(buffer, offset, position, Math.min(contents.length, position + length));
    });
  }

  async sync(): Promise<void> {
    await this.#operation(() => this.#disk.sync(this.#inode, this.#path));
  }

  async truncate(sizeBytes: number): Promise<void> {
    await this.#operation(() => this.#inode.truncate(sizeBytes));
  }

  async sizeBytes(): Promise<number> {
    return this.#operation(() => this.#inode.sizeBytes);
  }

  async close(): Promise<void> {
    await this.#operation(() => undefined);
  }

  #operation<T>(act: () => T, torn?: () => void): Promise<T> {
    return this.#disk.operation(this.#life, act, torn);
  }
}
