import { EntryKind } from '../../raft/index.ts';
import type { TailEntry } from '../tail/tail-entry.ts';

/** What an entry adds to the file of its segment. */
export function segmentBytes({ kind, sizeBytes }: TailEntry): number {
  return kind === EntryKind.Data ? sizeBytes : 0;
}

/** The bytes that consecutive entries have in a range of their segment's file, to be copied in pieces. */
export class EntryBytes {
  /** Position of the next byte in the file. */
  position: number;
  readonly #entries: readonly TailEntry[];
  readonly #to: number;
  /** The entry that may have the next byte, and its position. */
  #next = 0;
  #nextPosition: number;

  /** `entries` begin at the position `begin`, and cover [from, to). */
  constructor(entries: readonly TailEntry[], begin: number, from: number, to: number) {
    this.position = from;
    this.#entries = entries;
    this.#to = to;
    this.#nextPosition = begin;
  }

  get leftBytes(): number {
    return this.#to - this.position;
  }

  /** Copies the next bytes, at most `bytesMax`, to the start of `target`. Returns their number. */
  take(target: Buffer, bytesMax: number): number {
    const from = this.position;
    const to = Math.min(this.#to, from + bytesMax);
    while (this.position < to) {
      const entry = this.#entries[this.#next]!;
      const begin = this.#nextPosition;
      const end = begin + segmentBytes(entry);
      if (end > this.position)
        this.position += entry.copyTo(target, this.position - from, this.position - begin, Math.min(end, to) - begin);
      if (end > to) break;
      this.#next++;
      this.#nextPosition = end;
    }
    return to - from;
  }
}
