import { randomUUID } from 'node:crypto';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { memoryPlan } from '../../config/index.ts';
import type { WebHost } from '../api/index.ts';

const MIB = 1024 * 1024;
/** For all connections together, in a node with enough memory. */
const MEMORY_BYTES = 128 * MIB;
/** Of a larger result, the rest is sent as the engine produces it. */
const RESULT_BYTES_MAX = 256 * MIB;
/** What the file system has for the errors of a full or read-only disk. */
const NO_ROOM = ['ENOSPC', 'EDQUOT', 'EROFS', 'EACCES', 'ENOENT', 'EMFILE'];

/** Whole DataRow messages. */
export interface Rows {
  readonly bytes: Uint8Array;
  readonly rowCount: number;
}

/** The memory and disk space that the results of all connections share. */
export class SpoolSpace {
  memoryBytes: number;
  diskBytes: number;
  readonly resultBytesMax: number;

  constructor({ config }: Pick<WebHost, 'config'>) {
    this.memoryBytes = MEMORY_BYTES * memoryPlan(config).scale;
    this.diskBytes = config.number('sql.spill.bytes');
    this.resultBytesMax = Math.min(RESULT_BYTES_MAX, this.diskBytes);
  }
}

interface Piece {
  /** Where they are in the file, if they are not in memory. */
  readonly bytes: Uint8Array | number;
  readonly length: number;
  readonly rowCount: number;
}

/** Keeps the rows of a result until the client fetches them: in memory while there is some, and then in a file. */
export class Spool {
  readonly #space: SpoolSpace;
  #pieces: Piece[] = [];
  #file: FileHandle | undefined;
  #fileBytes = 0;
  #bytes = 0;

  constructor(space: SpoolSpace) {
    this.#space = space;
  }

  get isEmpty(): boolean {
    return this.#pieces.length === 0;
  }

  /** Keeps the rows in any case. Resolves with false if there is no room for more. */
  async add({ bytes, rowCount }: Rows): Promise<boolean> {
    const { length } = bytes;
    const space = this.#space;
    const hasRoom = space.memoryBytes >= length;
    const position = hasRoom || space.diskBytes < length ? undefined : await this.#write(bytes);
    if (position === undefined) space.memoryBytes -= length;
    this.#pieces.push({ bytes: position ?? bytes, length, rowCount });
    this.#bytes += length;
    return (hasRoom || position !== undefined) && this.#bytes < space.resultBytesMax;
  }

  async take(): Promise<Rows> {
    const { bytes, length, rowCount } = this.#pieces.shift()!;
    if (typeof bytes === 'number')
      return { bytes: (await this.#file!.read(Buffer.allocUnsafe(length), 0, length, bytes)).buffer, rowCount };
    this.#space.memoryBytes += length;
    return { bytes, rowCount };
  }

  /** Discards all rows, and gives their space back. */
  async clear(): Promise<void> {
    const file = this.#file;
    for (const { bytes, length } of this.#pieces) if (typeof bytes !== 'number') this.#space.memoryBytes += length;
    this.#space.diskBytes += this.#fileBytes;
    [this.#pieces, this.#file, this.#fileBytes, this.#bytes] = [[], undefined, 0, 0];
    await file?.close();
  }

  /** Resolves with the position, or with undefined if the disk has no room. */
  async #write(bytes: Uint8Array): Promise<number | undefined> {
    const position = this.#fileBytes;
    this.#fileBytes += bytes.length;
    this.#space.diskBytes -= bytes.length;
    try {
      if (this.#file === undefined) {
        const path = join(tmpdir(), `chronik-rows-${randomUUID()}`);
        this.#file = await open(path, 'wx+', 0o600);
        // Without a name, the file ends with this process.
        await rm(path);
      }
      const { bytesWritten } = await this.#file.write(bytes, 0, bytes.length, position);
      return bytesWritten === bytes.length ? position : undefined;
    } catch (error) {
      if (NO_ROOM.includes((error as NodeJS.ErrnoException).code!)) return undefined;
      throw error;
    }
  }
}
