export interface UnsyncedWrite {
  readonly position: number;
  readonly bytes: Buffer;
}

/** The bytes of a file. Its memory grows in large steps, so that appending does not copy the file each time. */
class FileContent {
  sizeBytes = 0;
  /** At least `sizeBytes` long, with zeros beyond. */
  #memory = Buffer.alloc(0);

  write(position: number, bytes: Buffer): void {
    if (position + bytes.length > this.sizeBytes) this.resize(position + bytes.length);
    bytes.copy(this.#memory, position);
  }

  resize(sizeBytes: number): void {
    if (sizeBytes > this.#memory.length) {
      const larger = Buffer.alloc(Math.max(sizeBytes, 2 * this.#memory.length));
      this.#memory.copy(larger, 0, 0, this.sizeBytes);
      this.#memory = larger;
    }
    if (sizeBytes < this.sizeBytes) this.#memory.fill(0, sizeBytes, this.sizeBytes);
    this.sizeBytes = sizeBytes;
  }

  /** A view that is valid until the next change. */
  view(): Buffer {
    return this.#memory.subarray(0, this.sizeBytes);
  }

  copy(): FileContent {
    const copy = new FileContent();
    copy.write(0, this.view());
    return copy;
  }
}

/** A file's contents as the process sees them, and as they would be found after a power failure. */
export class Inode {
  /** Writes that a power failure may undo, oldest first. */
  unsynced: UnsyncedWrite[] = [];
  /** Position that can no longer be read. */
  lostAt: number | undefined;
  #seen = new FileContent();
  #durable = new FileContent();
  #isCut = false;

  get sizeBytes(): number {
    return this.#seen.sizeBytes;
  }

  /** What a process reads. Valid until the next change. */
  get contents(): Buffer {
    return this.#seen.view();
  }

  write(position: number, bytes: Buffer): void {
    this.#seen.write(position, bytes);
    this.unsynced.push({ position, bytes });
  }

  sync(): void {
    if (this.#isCut) {
      this.#durable = this.#seen.copy();
      this.#isCut = false;
      this.unsynced = [];
    } else {
      this.keep(this.unsynced);
    }
  }

  truncate(sizeBytes: number): void {
    // The journal orders the truncation before what follows. The durable contents cover that it may be lost with the
    // rest.
    this.#isCut = true;
    this.#seen.resize(sizeBytes);
    this.unsynced = this.unsynced.filter((write) => write.position < sizeBytes);
  }

  /** Of the unsynced writes, only these reach the disk. */
  keep(writes: readonly UnsyncedWrite[]): void {
    for (const { position, bytes } of writes) this.#durable.write(position, bytes);
    this.unsynced = [];
  }

  /** From now on a process reads what is on the disk. */
  revert(): void {
    this.#seen = this.#durable.copy();
  }

  /** Flips bits of one byte, in the page cache and on the disk. */
  rot(position: number, mask: number): void {
    this.#seen.view()[position]! ^= mask;
    this.#durable = this.#seen.copy();
  }
}
