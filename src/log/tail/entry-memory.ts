import { type BufferPool, type SharedBuffer, SharedCopies } from '../../base/index.ts';
import { ENTRY_OVERHEAD_BYTES, type EntryBuffer, type TailEntry } from './tail-entry.ts';

/** Unused memory in the buffers of entries, as a share of the tail's limit, from which buffers are emptied. */
const UNUSED_SHARE_MAX = 1 / 4;
/** A buffer is emptied if its entries use less than this share. At `UNUSED_SHARE_MAX`, at least one does. */
const USED_SHARE_MIN = 1 / (1 + UNUSED_SHARE_MAX);
/** Larger entries are never moved, since the write-ahead log may take several writes to read their bytes. */
const MOVED_BYTES_MAX = 1 << 20;
/** Smaller entries are copied into the messages to peers, so nobody holds them for long. */
const SENT_BYTES_MIN = 64 << 10;
/** An entry that fills less of its buffer is copied for a peer or consumer. A slow one would keep the whole buffer. */
export const LENT_SHARE_MIN = 1 / 4;
/** Limits the work for one new buffer. */
const VISITS_MAX = 32;

/**
 * Keeps the bytes of the entries of all tails. They stay in the buffer in which they arrived, be it a request or a
 * leader's frame, and that buffer returns to the pool with its last entry.
 *
 * Example: a request of 1 MB has one small batch of a quiet partition, which is not flushed for minutes. When too much
 * memory is held like that, the remaining entries of the oldest such buffers are copied together.
 */
export class EntryMemory {
  readonly pool: BufferPool;
  readonly #copies: SharedCopies;
  readonly #tailBytesMax: number;
  /** In the order in which they are visited. */
  readonly #buffers = new Map<SharedBuffer, EntryBuffer>();
  /** Saves a look-up for all but the first batch of a request. */
  #latest: EntryBuffer | undefined;
  /** The request or frame that has last brought entries. */
  #arrived: SharedBuffer | undefined;
  #heldBytes = 0;
  #usedBytes = 0;

  constructor(pool: BufferPool, tailBytesMax: number) {
    this.pool = pool;
    this.#copies = new SharedCopies(pool);
    this.#tailBytesMax = tailBytesMax;
  }

  /** Memory that the entries keep from the pool, with what they do not use of it. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Gives a new entry its bytes: `data` itself if that lies in `shared`, else a copy. */
  keep(entry: TailEntry, data: Buffer, shared: SharedBuffer | undefined): void {
    const count = this.#buffers.size;
    const at = shared === undefined ? -1 : positionIn(shared.bytes, data);
    const wouldWaste = at !== -1 && data.length > MOVED_BYTES_MAX && 2 * data.length < shared!.bytes.length;
    if (at === -1 || wouldWaste) this.#copy(entry, data, 0);
    else {
      entry.place(this.#add(entry, shared!), at, data);
      if (shared !== this.#arrived) this.#onArrived(shared!);
    }
    if (this.#buffers.size > count) this.#emptySparseBuffers();
  }

  /** Called before `entry` is retained for a peer. */
  separate(entry: TailEntry, buffer: EntryBuffer): void {
    if (entry.sizeBytes > SENT_BYTES_MIN && entry.sizeBytes < buffer.bytes.length * LENT_SHARE_MIN)
      this.#move(entry, buffer);
  }

  /** A request may be sparse from the beginning, and must not wait for its turn behind thousands of full ones. */
  #onArrived(shared: SharedBuffer): void {
    const before = this.#arrived && this.#buffers.get(this.#arrived);
    this.#arrived = shared;
    if (before !== undefined && this.#isWasteful) this.#emptyIfSparse(before);
  }

  /** `entry` no longer needs its bytes in `buffer`. */
  remove(entry: TailEntry, buffer: EntryBuffer): void {
    this.#usedBytes -= entry.memoryBytes;
    buffer.usedBytes -= entry.memoryBytes;
    if (buffer.usedBytes > 0) return;
    this.#heldBytes -= heldBytesOf(buffer);
    this.#buffers.delete(buffer.shared);
    if (this.#latest === buffer) this.#latest = undefined;
    buffer.shared.release();
  }

  #copy(entry: TailEntry, source: Buffer, start: number): void {
    const shared = this.#copies.copy(source, start, start + entry.sizeBytes);
    entry.place(this.#add(entry, shared), this.#copies.at, undefined);
    shared.release();
  }

  #add(entry: TailEntry, shared: SharedBuffer): EntryBuffer {
    const buffer = this.#latest?.shared === shared ? this.#latest : this.#bufferOf(shared);
    this.#latest = buffer;
    buffer.entries[buffer.count++] = entry;
    buffer.usedBytes += entry.memoryBytes;
    this.#usedBytes += entry.memoryBytes;
    this.#heldBytes += ENTRY_OVERHEAD_BYTES;
    return buffer;
  }

  #bufferOf(shared: SharedBuffer): EntryBuffer {
    let buffer = this.#buffers.get(shared);
    if (buffer === undefined) {
      // Requests resemble each other, and a list that grows allocates three places for each entry.
      const entries = new Array<TailEntry>(Math.min(this.#latest?.count ?? 1, shared.bytes.length >> 8));
      buffer = { bytes: shared.bytes, shared, entries, count: 0, usedBytes: 0, memory: this };
      shared.retain();
      this.#buffers.set(shared, buffer);
      this.#heldBytes += heldBytesOf(buffer);
    }
    return buffer;
  }

  get #isWasteful(): boolean {
    return this.#heldBytes - this.#usedBytes > Math.max(this.#tailBytesMax, this.#usedBytes) * UNUSED_SHARE_MAX;
  }

  #emptySparseBuffers(): void {
    if (!this.#isWasteful) return;
    // The newest buffer is still getting its entries.
    const newest = this.#latest;
    for (const buffer of this.#buffers.values().take(Math.min(VISITS_MAX, this.#buffers.size))) {
      if (buffer !== newest) this.#emptyIfSparse(buffer);
      if (this.#buffers.delete(buffer.shared)) this.#buffers.set(buffer.shared, buffer);
      if (!this.#isWasteful) return;
    }
  }

  #emptyIfSparse(buffer: EntryBuffer): void {
    if (buffer.usedBytes >= heldBytesOf(buffer) * USED_SHARE_MIN || this.#copies.isFilling(buffer.shared)) return;
    for (let at = 0; at < buffer.count; at++) this.#move(buffer.entries[at]!, buffer);
  }

  #move(entry: TailEntry, buffer: EntryBuffer): void {
    if (!entry.isMovableFrom(buffer) || entry.sizeBytes > MOVED_BYTES_MAX) return;
    this.#copy(entry, buffer.bytes, entry.at);
    this.remove(entry, buffer);
  }
}

function heldBytesOf({ bytes, count }: EntryBuffer): number {
  return bytes.length + count * ENTRY_OVERHEAD_BYTES;
}

/** Where `part` begins in `whole`; -1 if it lies elsewhere. */
function positionIn(whole: Buffer, part: Buffer): number {
  const at = part.byteOffset - whole.byteOffset;
  return part.buffer === whole.buffer && at >= 0 && at + part.length <= whole.length ? at | 0 : -1;
}
