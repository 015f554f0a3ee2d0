import { batchHeader } from '../../protocol/index.ts';
import { type Disk, DiskError } from '../disk/disk.ts';
import { READ_BYTES_MAX } from '../disk/read-buffers.ts';
import { receivedNumber } from '../segment/segment.ts';
import type { Offset } from '../types.ts';

interface KeptFile {
  readonly path: string;
  readonly baseOffset: Offset;
  /** Number of the copy that wrote it. */
  readonly number: number;
  readonly sizeBytes: number;
}

/**
 * The files of interrupted copies, as a source of bytes for the next one. They are read by offset, since its sender may
 * have cut the segments elsewhere. Nothing in them is trusted: they may be torn, or compacted differently.
 */
export class KeptFiles {
  /** The highest number in their names; 0 if there are none. */
  readonly lastNumber: number;
  readonly #disk: Disk;
  /** In the order of their offsets. */
  #files: readonly KeptFile[];

  private constructor(disk: Disk, files: readonly KeptFile[]) {
    this.#disk = disk;
    this.#files = files;
    this.lastNumber = files.reduce((last, { number }) => Math.max(last, number), 0);
  }

  /** Finds the files of the copies after number `after`, and removes their indexes. Errors: DiskError. */
  static async find(disk: Disk, folder: string, after: number): Promise<KeptFiles> {
    const files: KeptFile[] = [];
    for (const name of await disk.list(folder)) {
      const number = receivedNumber(name);
      if (!(number > after)) continue;
      const [base, suffix] = name.split('.');
      const path = `${folder}/${name}`;
      const sizeBytes = suffix === 'log' ? await sizeOf(disk, path) : 0;
      if (sizeBytes === 0) await disk.remove(path);
      else files.push({ path, baseOffset: Number(base), number, sizeBytes });
    }
    return new KeptFiles(disk, files);
  }

  get sizeBytes(): number {
    return this.#files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  }

  /** The kept batches that begin in [from, to), a few at a time, as far as the files have them. */
  async *batches(from: Offset, to: Offset): AsyncIterable<Buffer> {
    const unread = new Set(this.#files.filter(({ baseOffset }) => baseOffset < to));
    for (let next = from; next < to && unread.size > 0;) {
      const candidates = [...unread];
      // Compaction may have removed the records before the first file.
      const file = candidates.findLast(({ baseOffset }) => baseOffset <= next) ?? candidates[0]!;
      unread.delete(file);
      for await (const bytes of wholeBatches(this.#disk, file)) {
        let start = 0;
        let end = 0;
        while (end < bytes.length && batchHeader.baseOffset(bytes, end) < to) {
          const isWanted = end > start || batchHeader.baseOffset(bytes, end) >= next;
          if (isWanted) next = batchHeader.lastOffset(bytes, end) + 1;
          end += batchHeader.sizeBytes(bytes, end);
          if (!isWanted) start = end;
        }
        if (end > start) yield bytes.subarray(start, end);
        if (end < bytes.length) return;
      }
    }
  }

  /** Removes the files that have only records before `offset`. Errors: DiskError. */
  removeBefore(offset: Offset): Promise<void> {
    const reached = this.#files.filter(({ baseOffset }) => baseOffset <= offset);
    const lastOfCopy = new Map(reached.map((file) => [file.number, file]));
    return this.#remove(reached.filter((file) => lastOfCopy.get(file.number) !== file));
  }

  /** Errors: DiskError. */
  removeAll(): Promise<void> {
    return this.#remove(this.#files);
  }

  async #remove(files: readonly KeptFile[]): Promise<void> {
    const removed = new Set(files);
    this.#files = this.#files.filter((file) => !removed.has(file));
    for (const { path } of files) await this.#disk.remove(path);
  }
}

async function sizeOf(disk: Disk, path: string): Promise<number> {
  const file = await disk.open(path, {});
  try {
    return await file.sizeBytes();
  } finally {
    await file.close();
  }
}

/** Reads a file in pieces of whole batches, up to the first that is incomplete or cannot be read. */
async function* wholeBatches(disk: Disk, { path, sizeBytes }: KeptFile): AsyncIterable<Buffer> {
  let wanted = READ_BYTES_MAX;
  for (let position = 0; position + batchHeader.HEADER_BYTES <= sizeBytes;) {
    const bytes = await readAt(disk, path, position, Math.min(wanted, sizeBytes - position));
    if (bytes === undefined) return;
    let end = 0;
    let batchBytes = 0;
    while (end + batchHeader.HEADER_BYTES <= bytes.length) {
      batchBytes = batchHeader.magic(bytes, end) === batchHeader.MAGIC ? batchHeader.sizeBytes(bytes, end) : 0;
      if (batchBytes < batchHeader.HEADER_BYTES || end + batchBytes > bytes.length) break;
      end += batchBytes;
    }
    if (end > 0) yield bytes.subarray(0, end);
    else if (batchBytes < batchHeader.HEADER_BYTES || position + batchBytes > sizeBytes) return;
    position += end;
    wanted = end > 0 ? READ_BYTES_MAX : batchBytes;
  }
}

async function readAt(disk: Disk, path: string, position: number, length: number): Promise<Buffer | undefined> {
  try {
    const file = await disk.open(path, {});
    try {
      const bytes = Buffer.allocUnsafeSlow(length);
      return (await file.read(bytes, 0, length, position)) === length ? bytes : undefined;
    } finally {
      await file.close();
    }
  } catch (error) {
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}
