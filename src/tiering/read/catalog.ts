import { type Clock, sleep } from '../../base/index.ts';
import type { Offset, RemoteHead } from '../../log/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { RemoteFormatError, type RemoteManifest } from '../format/index.ts';
import type { IndexCache } from './index-cache.ts';
import type { ChunkPlace } from './segment-chunks.ts';
import { segmentAt } from './segment-search.ts';

/** How long to wait for a newer head after an object was missing. */
const NEWER_HEAD_MS = 2_000;
const LOOK_MS = 100;

/** Knows where the object store has the records of a partition. */
export class Catalog {
  readonly #clock: Clock;
  readonly #indexes: IndexCache;
  readonly #head: () => RemoteHead;
  /** The manifest in use: an older one does as long as it reaches far enough, and its objects exist. */
  #manifestKey = '';

  constructor(clock: Clock, indexes: IndexCache, head: () => RemoteHead) {
    this.#clock = clock;
    this.#indexes = indexes;
    this.#head = head;
  }

  get endOffset(): Offset {
    return this.#head().endOffset;
  }

  /**
   * The chunk with the first batch that ends behind `offset`; 'end' if there is none. Undefined if something must be
   * loaded first, see `load`.
   */
  find(offset: Offset): ChunkPlace | 'end' | undefined {
    for (let from = offset; from < this.endOffset;) {
      const manifest = this.#indexes.manifest(this.#manifestKey);
      if (manifest === undefined || manifest.endOffset <= from) return undefined;
      const segment = manifest.segments[segmentAt(manifest.segments, from)];
      if (segment !== undefined) return this.#indexes.index(segment)?.at(from, manifest.epochs);
      // Compaction has removed the last records of this manifest, but a newer one may continue.
      from = manifest.endOffset;
    }
    return 'end';
  }

  /** Like `find`, but loads what is missing. `isWanted`: somebody waits for it. */
  async load(offset: Offset, isWanted: boolean): Promise<ChunkPlace | 'end'> {
    for (;;) {
      const found = this.find(offset);
      if (found !== undefined) return found;
      const manifest = await this.manifest(offset, isWanted);
      const segment = manifest.segments[segmentAt(manifest.segments, offset)];
      if (segment === undefined)
        return manifest.endOffset < this.endOffset ? this.load(manifest.endOffset, isWanted) : 'end';
      await this.#indexes.loadIndex(segment, manifest.epochs, isWanted);
    }
  }

  /** A manifest with the record at `offset`. */
  async manifest(offset: Offset, isWanted = true): Promise<RemoteManifest> {
    const known = this.#indexes.manifest(this.#manifestKey);
    if (known !== undefined && known.endOffset > offset) return known;
    const { manifest: key, beginAt = 0 } = this.#head();
    const manifest = await this.#indexes.loadManifest(key, isWanted);
    this.#manifestKey = key;
    if (manifest.endOffset > offset) return manifest;
    const message = `The manifest ${key} ends at offset ${manifest.endOffset}, but should have ${offset}.`;
    // These are records of another log, as in an attached topic.
    if (offset < beginAt) throw new ObjectStoreError('busy', `${message} Its source may upload the records again.`);
    throw new RemoteFormatError(message);
  }

  /**
   * Runs a read. If an object is missing, the leader may have replaced it: then runs it again with the next manifest,
   * which this node learns of a moment after the leader.
   */
  async run<Result>(read: () => Promise<Result>): Promise<Result> {
    for (;;) {
      const newest = this.#head().manifest;
      // Another read may change it meanwhile.
      const first = this.#manifestKey;
      try {
        return await read();
      } catch (error) {
        if (!(error instanceof ObjectStoreError) || error.reason !== 'missing') throw error;
        // Without any, it was the newest manifest that is missing.
        const used = [first, this.#manifestKey].map((key) => (key === '' ? newest : key));
        const isNewer = (): boolean => used.some((key) => key !== this.#head().manifest);
        for (let waitedMs = 0; !isNewer() && waitedMs < NEWER_HEAD_MS; waitedMs += LOOK_MS) await this.#pause();
        if (!isNewer()) throw error;
        this.#manifestKey = '';
      }
    }
  }

  #pause(): Promise<void> {
    return sleep(this.#clock, LOOK_MS);
  }
}
