import type { Offset } from '../../log/index.ts';
import type { Catalog } from './catalog.ts';
import type { ChunkCache } from './chunk-cache.ts';
import type { Chunk } from './segment-chunks.ts';
import { type SequentialReader, SequentialReaders } from './sequential-readers.ts';

/** This many requests at the same time hide the latency of a distant store. */
const DEPTH_MAX = 12;

/**
 * Loads what the sequential readers of a log will ask for next: one chunk when a reader continues for the first time,
 * and twice as many whenever it reaches one of them.
 */
export class ReadAhead {
  readonly #chunks: ChunkCache;
  readonly #catalog: Catalog;
  readonly #readers = new SequentialReaders();

  constructor(chunks: ChunkCache, catalog: Catalog) {
    this.#chunks = chunks;
    this.#catalog = catalog;
  }

  /** Notes a read of [from, to), which ended in `chunk`. Nothing is loaded from `endOffset` on. */
  note(from: Offset, to: Offset, chunk: Chunk, endOffset: Offset): void {
    const reader = this.#readers.note(from, to);
    if (reader === undefined) return;
    let reached = 0;
    while (reached < reader.ahead.length && reader.ahead[reached]! < to) reached++;
    reader.ahead.splice(0, reached);
    if (reader.depth === 0) reader.depth = 1;
    else if (reached > 0) reader.depth = Math.min(DEPTH_MAX, reader.depth * 2);
    reader.aheadTo = Math.max(reader.aheadTo, chunk.nextOffset);
    if (!reader.isLoading && reader.ahead.length < reader.depth) void this.#load(reader, endOffset);
  }

  async #load(reader: SequentialReader, endOffset: Offset): Promise<void> {
    reader.isLoading = true;
    try {
      while (reader.ahead.length < reader.depth && reader.aheadTo < endOffset) {
        const from = reader.aheadTo;
        const place = await this.#catalog.load(from, false);
        // The reader may have overtaken this.
        if (reader.aheadTo !== from) continue;
        if (place === 'end' || !this.#chunks.readAhead(place.chunk)) return;
        reader.ahead.push(from);
        reader.aheadTo = place.chunk.nextOffset;
      }
    } catch {
      // The reader gets the error when it comes here.
    } finally {
      reader.isLoading = false;
    }
  }
}
