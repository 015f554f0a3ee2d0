import type { Offset } from '../../log/index.ts';

/** Readers whose position is remembered for each log. */
const READERS_MAX = 32;

/** A reader that continues where it stopped. */
export interface SequentialReader {
  /** How many chunks are loaded before it asks for them. */
  depth: number;
  /** Start offsets of the prefetched chunks that the reader has not reached yet, oldest first. */
  readonly ahead: Offset[];
  /** Start offset of the first chunk that is not loaded yet. */
  aheadTo: Offset;
  isLoading: boolean;
}

/** Recognizes readers by the offset at which they continue. */
export class SequentialReaders {
  readonly #byNext = new Map<Offset, SequentialReader>();

  /** Notes a read of [from, to). Returns the reader if it continues an earlier read. */
  note(from: Offset, to: Offset): SequentialReader | undefined {
    const known = this.#byNext.get(from);
    this.#byNext.delete(from);
    this.#byNext.delete(to);
    this.#byNext.set(to, known ?? { depth: 0, ahead: [], aheadTo: 0, isLoading: false });
    if (this.#byNext.size > READERS_MAX) {
      for (const oldest of this.#byNext.keys()) {
        this.#byNext.delete(oldest);
        break;
      }
    }
    return known;
  }
}
