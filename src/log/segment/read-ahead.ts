import type { Segment } from './segment.ts';
import type { Chunk } from './segment-chunk.ts';

interface Waiting {
  readonly segment: Segment;
  readonly position: number;
  readonly loading: Promise<Chunk | undefined>;
}

/**
 * Chunks that are read ahead for sequential readers, at most `chunksMax` on the node. At the limit, the oldest is
 * dropped for the next chunk of a reader, but not for chunks further ahead.
 */
export class ReadAhead {
  readonly #chunksMax: number;
  #waiting: Waiting[] = [];

  constructor(chunksMax: number) {
    this.#chunksMax = chunksMax;
  }

  /**
   * Returns the chunk that begins at `position`, if it was read ahead; the caller must release it. Resolves to
   * undefined if reading it failed.
   */
  take(segment: Segment, position: number): Promise<Chunk | undefined> | undefined {
    const at = this.#waiting.findIndex((waiting) => waiting.segment === segment && waiting.position === position);
    return at === -1 ? undefined : this.#waiting.splice(at, 1)[0]!.loading;
  }

  /** Whether a chunk can be read ahead without dropping another one. */
  get hasRoom(): boolean {
    return this.#waiting.length < this.#chunksMax;
  }

  /**
   * Reads the chunk that begins at `position`, unless that has been started already. Resolves to undefined if reading
   * fails. The caller does not own the chunk, and may look at it only in the step in which this resolves.
   */
  begin(segment: Segment, position: number, load: () => Promise<Chunk>): Promise<Chunk | undefined> {
    const begun = this.#waiting.find((waiting) => waiting.segment === segment && waiting.position === position);
    if (begun !== undefined) return begun.loading;
    if (!this.hasRoom) discard(this.#waiting.shift()!);
    // On failure, the reader that takes the result reads again and gets the error.
    const loading = load().catch(() => undefined);
    this.#waiting.push({ segment, position, loading });
    return loading;
  }

  /** Releases all chunks; resolves when nothing is being read any more. */
  async close(): Promise<void> {
    await Promise.all(this.#waiting.splice(0).map(discard));
  }
}

async function discard({ loading }: Waiting): Promise<void> {
  (await loading)?.release();
}
