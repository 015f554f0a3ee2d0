import type { EntryKind } from '../../raft/index.ts';
import type { TailEntry } from '../tail/tail-entry.ts';
import type { FrameQueue } from '../wal/wal.ts';
import { FLAG_CARRIED, FrameType } from '../wal/wal-format.ts';
import type { WalItem, WalOwner } from '../wal/wal-item.ts';

/** Copies an entry that cannot be flushed yet to the current WAL file, so that the old file can be reused. */
export class CarriedItem implements WalItem {
  readonly type: FrameType = FrameType.Entry;
  readonly flags = FLAG_CARRIED;
  readonly entry: TailEntry;
  /** Whether all other entries that are copied with it are written before it. */
  readonly isLast: boolean;
  generation = 0;

  /** Retains the entry, which may be flushed and evicted from memory before this is written. */
  constructor(entry: TailEntry, isLast: boolean) {
    this.entry = entry;
    this.isLast = isLast;
    entry.retain();
  }

  get kind(): EntryKind {
    return this.entry.kind;
  }
  get payload(): Buffer {
    return this.entry.payload;
  }
  get payloadCrc(): number {
    return this.entry.payloadCrc;
  }
  get owner(): WalOwner {
    return this.entry.owner;
  }
  get logNumber(): number {
    return this.entry.logNumber;
  }
  get index(): number {
    return this.entry.index;
  }
  get term(): number {
    return this.entry.term;
  }
  get extra(): number {
    return this.entry.extra;
  }
}

/**
 * Writes the unflushed entries of a log to the write-ahead log again, so that the files that hold them now can be
 * reused.
 */
export class CarriedEntries {
  /** Durable in a newer WAL file, while others of the same call of `push` are not. */
  readonly #durable: CarriedItem[] = [];
  /** Copies that are queued or being written. */
  #waiting = 0;
  #lastGeneration = Number.NEGATIVE_INFINITY;

  /** Generation of the WAL file with the newest copy; infinite while one waits. */
  get lastGeneration(): number {
    return this.#waiting > 0 ? Number.POSITIVE_INFINITY : this.#lastGeneration;
  }

  push(entries: readonly TailEntry[], queue: Pick<FrameQueue, 'push'>): void {
    this.#waiting += entries.length;
    for (const entry of entries) queue.push(new CarriedItem(entry, entry === entries.at(-1)));
  }

  /** The old WAL files are needed until all entries are in newer ones, so all generations change at once. */
  onDurable(item: CarriedItem): void {
    this.#waiting--;
    this.#lastGeneration = item.generation;
    this.#durable.push(item);
    if (!item.isLast) return;
    for (const { entry, generation } of this.#durable.splice(0)) {
      entry.generation = generation;
      entry.release();
    }
  }

  /** Called when a write failed: `items` and those after them are dropped. */
  onFailed(items: readonly WalItem[]): void {
    this.#waiting = 0;
    for (const { entry } of this.#durable.splice(0)) entry.release();
    for (const item of items) if (item instanceof CarriedItem) item.entry.release();
  }
}
