import { assert } from '../../base/index.ts';
import type { Disk, DiskFile } from './disk.ts';

/**
 * Writes byte ranges to files opened for direct writes: collects the parts in aligned memory and writes whole blocks,
 * the last one padded with zeros. Not for concurrent use.
 */
export class BlockWriter {
  readonly #staging: Buffer;
  readonly #blockBytes: number;
  /** Bytes at the start of `#staging` that precede the next position within its block. */
  #heldBytes = 0;

  /** Allocates `stagingBytes`, which is also the size of the largest single write. */
  constructor(disk: Disk, stagingBytes: number) {
    this.#blockBytes = disk.blockBytes;
    assert(stagingBytes % disk.blockBytes === 0, 'a staging area is whole blocks');
    this.#staging = disk.allocate(stagingBytes);
  }

  /** Aligned memory of whole blocks, which others may use until the next write. */
  get scratch(): Buffer {
    return this.#staging.subarray(this.#blockBytes);
  }

  /** The next write starts at the beginning of a block. */
  startAtBlock(): void {
    this.#heldBytes = 0;
  }

  /** The next write starts at `position`: reads the bytes before it in the same block, which are written again. */
  async startAt(file: DiskFile, position: number): Promise<void> {
    this.#heldBytes = position % this.#blockBytes;
    if (this.#heldBytes === 0) return;
    const count = await file.read(this.#staging, 0, this.#blockBytes, position - this.#heldBytes);
    assert(count >= this.#heldBytes, 'a file holds what was written to it');
  }

  /**
   * Writes `parts` one after the other at `position`. If they exceed the staging area, it takes several writes, each
   * started after the one before has ended. After an error the same position can be written again.
   */
  async write(file: DiskFile, position: number, parts: readonly Buffer[]): Promise<void> {
    const staging = this.#staging;
    const held = this.#heldBytes;
    assert(position % this.#blockBytes === held, 'a write continues the block that the last one began');
    let filePosition = position - held;
    let filled = held;
    for (let at = 0; at < parts.length; at++) {
      const part = parts[at]!;
      if (filled + part.length < staging.length) {
        staging.set(part, filled);
        filled += part.length;
        continue;
      }
      let from = 0;
      while (from < part.length) {
        const count = part.copy(staging, filled, from);
        from += count;
        filled += count;
        if (filled === staging.length) {
          await file.write(staging, 0, filled, filePosition);
          filePosition += filled;
          filled = 0;
        }
      }
    }
    const rest = filled % this.#blockBytes;
    if (filled > 0) {
      const end = rest === 0 ? filled : filled - rest + this.#blockBytes;
      staging.fill(0, filled, end);
      await file.write(staging, 0, end, filePosition);
      if (rest > 0 && filled > rest) staging.copyWithin(0, filled - rest, filled);
    }
    this.#heldBytes = rest;
  }
}
