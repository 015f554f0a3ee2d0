import type { Clock } from '../../base/index.ts';
import type { Segment } from './segment.ts';
import type { Chunk } from './segment-chunk.ts';

/** A chunk that nobody has taken for this long gives up its place to another. */
const UNUSED_MS_MAX = 5_000;

interface Waiting {
  readonly sinceMs: number;
  readonly segment: Segment;
  readonly position: number;
  readonly loading: Promise<Chunk | undefined>;
}

/**
 * Chunks that are read ahead for sequential readers, at most `chunksMax` on the node. Further readers get none: they
 * take turns, so the oldest chunk is the one that is needed next.
 */
export class ReadAhead {
  readonly #clock: Clock;
  readonly #chunksMax: number;
  #waiting: Waiting[] = [];

  constructor(clock: Clock, chunksMax: number) {
    this.#clock = clock;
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

  /**
   * Reads the chunk that begins at `position`, unless that has been started already. Resolves to undefined if reading
   * fails, or there is no room. The caller does not own the chunk, and may look at it only in the step in which this
   * resolves.
   */
  begin(segment: Segment, position: number, load: () => Promise<Chunk>): Promise<Chunk | undefined> {
    const begun = this.#waiting.find((waiting) => waiting.segment === segment && waiting.position === position);
    if (begun !== undefined) return begun.loading;
    const nowMs = this.#clock.monotonicMs();
    if (this.#waiting.length >= this.#chunksMax) {
      if (nowMs - this.#waiting[0]!.sinceMs < UNUSED_MS_MAX) return Promise.resolve(undefined);
      void discard(this.#waiting.shift()!);
    }
    // On failure, the reader that takes the result reads again and gets the error.
    const loading = load().catch(() => undefined);
    this.#waiting.push({ sinceMs: nowMs, segment, position, loading });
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
