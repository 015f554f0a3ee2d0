/**
 * Errors that the log treats differently; everything else is 'EIO'.
 * - 'ESYNC': a sync failed, for whatever reason. It is unknown which earlier writes are on disk; never repeat the sync.
 * - 'EMEDIUM': the disk has lost the data at the position that was read.
 */
export type DiskErrorCode = 'ESYNC' | 'EMEDIUM' | 'ENOSPC' | 'ENOENT' | 'EEXIST' | 'EACCES' | 'EBUSY' | 'EIO';

/** A failed disk operation. `message` names the operation and the path. */
export class DiskError extends Error {
  override readonly name = 'DiskError';
  readonly code: DiskErrorCode;
  constructor(code: DiskErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** Whether an operation has failed for lack of space, quota or file handles, so that it can be repeated. */
export function isNoRoom(error: unknown): error is DiskError & { readonly code: 'ENOSPC' } {
  return error instanceof DiskError && error.code === 'ENOSPC';
}

/** Whether this error, or one that caused it, is a lack of file handles. Removing files does not help then. */
export function lacksHandles(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EMFILE' || code === 'ENFILE' || lacksHandles(error.cause);
}

/** The path no longer leads to this disk: a restart would find another one, or an empty one, and continue with that. */
export class LostDiskError extends DiskError {
  /** Supervisors must not restart the server before an operator has looked. */
  readonly needsOperator = true;
  constructor(what: string, options?: ErrorOptions) {
    super('EIO', `${what}; look at what is there before you start the server again`, options);
  }
}

export const LOCK_FILE = 'lock';

export interface OpenOptions {
  /** Creates the file if it does not exist; without it a missing file is ENOENT. */
  readonly create?: boolean;
  readonly write?: boolean;
  /**
   * Bypasses the page cache. Needs buffers from {@link Disk.allocate}, and positions and lengths in whole blocks. A
   * hint: disks may ignore it.
   */
  readonly direct?: boolean;
  /** A write resolves when its data is on disk. */
  readonly dataSync?: boolean;
}

/**
 * An open file. Operations on one file may overlap; the caller orders those on the same bytes. Errors:
 * {@link DiskError}.
 */
export interface DiskFile {
  /** Writes all of `buffer[offset, offset + length)` at `position`. */
  write(buffer: Buffer, offset: number, length: number, position: number): Promise<void>;
  /** Reads up to `length` bytes; fewer only at the end of the file. */
  read(buffer: Buffer, offset: number, length: number, position: number): Promise<number>;
  /** Resolves when all data written so far, and the size, is on disk. Error: DiskError('ESYNC'). */
  sync(): Promise<void>;
  truncate(sizeBytes: number): Promise<void>;
  sizeBytes(): Promise<number>;
  close(): Promise<void>;
}

/**
 * The file operations that the log needs. Paths are relative to the disk's folder, with '/' between names. Errors:
 * {@link DiskError}.
 */
export interface Disk {
  /** Names the disk in messages. */
  readonly description: string;
  /** Writes to files opened as `direct` must start and end at multiples of this; 1 if there is no such rule. */
  readonly blockBytes: number;
  /** False if nothing outlives the process: then there is nothing to replay and nothing to sync. */
  readonly persistent: boolean;
  /** Whether names that differ only in case lead to the same file. Known once the disk is locked. Missing: false. */
  readonly ignoresCase?: boolean;
  /** Allocates memory for direct writes, with any contents. It is never freed, so call this rarely. */
  allocate(sizeBytes: number): Buffer;
  open(path: string, options: OpenOptions): Promise<DiskFile>;
  /** Names in a folder, sorted; empty if it is missing or not a folder. */
  list(folder: string): Promise<readonly string[]>;
  /** Creates the folder and its parents; no error if it exists. */
  makeFolder(path: string): Promise<void>;
  /** Replaces a file at `to`. Durable after {@link Disk.syncFolder} of the parents. */
  rename(from: string, to: string): Promise<void>;
  /** No error if it is missing. */
  remove(path: string): Promise<void>;
  /**
   * Removes a file, and returns it open, so that the caller can free its space in pieces. Undefined if it has another
   * name, as a hard link in a backup. Only real disks on Linux have this method.
   */
  readonly detach?: ((path: string) => Promise<DiskFile | undefined>) | undefined;
  /** Removes the folder and its contents; no error if it is missing. */
  removeFolder(path: string): Promise<void>;
  /** Errors: DiskError('ESYNC') as for a file. */
  syncFolder(path: string): Promise<void>;
  /** Locks the disk until `release` or the end of the process; EBUSY if it is already locked. */
  lock(path: string): Promise<DiskLock>;
  /**
   * Checks that the path still leads to the locked disk. If it was deleted, replaced or unmounted, returns
   * what happened: the next start will not find what is written now. Undefined while all is well. Missing
   * where that cannot happen.
   */
  lost?(): Promise<LostDiskError | undefined>;
  /** Measures the file system. Undefined, or missing, if its size is unknown. Never rejects. */
  space?(): Promise<DiskSize | undefined>;
}

export interface DiskSize {
  readonly totalBytes: number;
  /** What this process may still write. */
  readonly freeBytes: number;
}

export interface DiskLock {
  /** Errors: DiskError if the disk was lost meanwhile, see {@link Disk.lost}. */
  release(): Promise<void>;
}
