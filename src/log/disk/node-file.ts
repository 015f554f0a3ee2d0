import * as fs from 'node:fs';
import { systemErrorCode } from '../../base/index.ts';
import { DiskError, type DiskErrorCode, type DiskFile } from './disk.ts';

const DIRECT_UNIT_BYTES = 512;
const KNOWN_CODES: ReadonlySet<string> = new Set(['ENOSPC', 'ENOENT', 'EEXIST', 'EACCES', 'EBUSY']);
/** Treated like a full disk, since a retry can succeed: connections take file handles too, and give them back. */
const NO_ROOM_CODES: ReadonlySet<string> = new Set(['EDQUOT', 'EMFILE', 'ENFILE']);

/** Converts an error of the operating system. */
export function toDiskError(error: unknown, operation: string, path: string): DiskError {
  const system = error as NodeJS.ErrnoException;
  let code: DiskErrorCode = 'EIO';
  if (NO_ROOM_CODES.has(systemErrorCode(error) ?? '')) code = 'ENOSPC';
  else if (system.code === 'EPERM' || system.code === 'EROFS') code = 'EACCES';
  else if (system.code !== undefined && KNOWN_CODES.has(system.code)) code = system.code as DiskErrorCode;
  return new DiskError(code, `cannot ${operation} ${path}: ${reasonOf(system)}`, { cause: error });
}

/** Omits the system call and its path, which may make sense only within this process. */
export function reasonOf(error: Error): string {
  if (systemErrorCode(error) === 'EDQUOT') return 'EDQUOT: the disk quota is used up';
  return error.message.replace(/, \w+ '.*'$/s, '');
}

interface FileTraits {
  readonly isDirect: boolean;
  /** The operating system has no O_DSYNC that reaches the medium, so each write is followed by a sync. */
  readonly syncsWrites: boolean;
  readonly onClosed?: (() => void) | undefined;
}

/** An open file of the operating system. */
export class NodeFile implements DiskFile {
  readonly #descriptor: number;
  readonly #path: string;
  readonly #isDirect: boolean;
  readonly #syncsWrites: boolean;
  readonly #onClosed: (() => void) | undefined;

  constructor(descriptor: number, path: string, { isDirect, syncsWrites, onClosed }: FileTraits) {
    this.#onClosed = onClosed;
    this.#syncsWrites = syncsWrites;
    this.#descriptor = descriptor;
    this.#path = path;
    this.#isDirect = isDirect;
  }

  write(buffer: Buffer, offset: number, length: number, position: number): Promise<void> {
    const written = this.#write(buffer, offset, length, position);
    return this.#syncsWrites ? written.then(() => this.sync()) : written;
  }

  #write(buffer: Buffer, offset: number, length: number, position: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const step = (from: number): void => {
        fs.write(this.#descriptor, buffer, offset + from, length - from, position + from, (error, written) => {
          if (error !== null) reject(toDiskError(error, 'write', this.#path));
          else if (from + written === length) resolve();
          else if (written === 0) reject(new DiskError('EIO', `cannot write ${this.#path}: the system wrote nothing`));
          else step(from + written);
        });
      };
      step(0);
    });
  }

  read(buffer: Buffer, offset: number, length: number, position: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const step = (from: number): void => {
        fs.read(this.#descriptor, buffer, offset + from, length - from, position + from, (error, count) => {
          if (error?.code === 'EIO') reject(this.#lost(error, position + from));
          else if (error !== null) reject(toDiskError(error, 'read', this.#path));
          else if (count === 0 || from + count === length || this.#endsWithin(count)) resolve(from + count);
          else step(from + count);
        });
      };
      step(0);
    });
  }

  #lost(error: Error, position: number): DiskError {
    return new DiskError('EMEDIUM', `cannot read ${this.#path} at ${position}: ${error.message}`, { cause: error });
  }

  /** A direct read that ends within a unit of the device has reached the end of the file, and cannot continue there. */
  #endsWithin(count: number): boolean {
    return this.#isDirect && count % DIRECT_UNIT_BYTES !== 0;
  }

  sync(): Promise<void> {
    return new Promise((resolve, reject) => {
      fs.fdatasync(this.#descriptor, (error) => {
        if (error === null) resolve();
        else reject(new DiskError('ESYNC', `cannot sync ${this.#path}: ${error.message}`, { cause: error }));
      });
    });
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#call('truncate', (done) => fs.ftruncate(this.#descriptor, sizeBytes, done));
  }

  sizeBytes(): Promise<number> {
    return new Promise((resolve, reject) => {
      fs.fstat(this.#descriptor, (error, stats) => {
        if (error !== null) reject(toDiskError(error, 'stat', this.#path));
        else resolve(stats.size);
      });
    });
  }

  close(): Promise<void> {
    return this.#call('close', (done) => fs.close(this.#descriptor, done)).finally(this.#onClosed);
  }

  #call(operation: string, start: (done: (error: NodeJS.ErrnoException | null) => void) => void): Promise<void> {
    return new Promise((resolve, reject) => {
      start((error) => (error === null ? resolve() : reject(toDiskError(error, operation, this.#path))));
    });
  }
}
