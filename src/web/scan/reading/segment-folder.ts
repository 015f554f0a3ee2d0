import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type ReadFile, SegmentFile } from './segment-file.ts';

const LOG_FILE = /^\d{20}\.log$/;

/** The segment files of a partition on this machine. */
export class SegmentFolder {
  readonly #path: string;
  readonly #flushedOffset: number;
  readonly #read: ReadFile;

  /**
   * `flushedOffset`: the server says that everything before it is in segments. With -1 (unknown), only segments that
   * have a successor are read: these are complete.
   */
  constructor(path: string, flushedOffset: number, read: ReadFile) {
    this.#path = path;
    this.#flushedOffset = flushedOffset;
    this.#read = read;
  }

  /** Opens the file that has `offset`, if there is one. */
  open(offset: number): SegmentFile | undefined {
    if (this.#flushedOffset >= 0 && offset >= this.#flushedOffset) return undefined;
    try {
      const names = readdirSync(this.#path).filter((name) => LOG_FILE.test(name));
      // Twenty digits each, so the order of names is that of offsets.
      const bases = names.sort().map((name) => Number(name.slice(0, -'.log'.length)));
      const index = bases.findLastIndex((base) => base <= offset);
      if (index < 0) return undefined;
      const next = bases[index + 1] ?? Math.max(0, this.#flushedOffset);
      const end = this.#flushedOffset < 0 ? next : Math.min(next, this.#flushedOffset);
      if (end <= offset) return undefined;
      return new SegmentFile(join(this.#path, names[index]!), bases[index]!, end, this.#read);
    } catch {
      // The log is not on this machine, or the file has just been removed.
      return undefined;
    }
  }
}
