import {
  decodeManifest,
  decodeSegmentIndex,
  type RemoteManifest,
  type RemoteSegment,
  type SegmentIndex,
} from '../format/index.ts';
import type { ChunkCache } from './chunk-cache.ts';
import { EvictionOrder } from './eviction-order.ts';
import type { RemoteReadMetrics } from './metrics.ts';
import type { ObjectReader } from './object-reader.ts';
import type { Urgency } from './request-queue.ts';
import { type Epochs, isSmall, SegmentChunks, wholeSegment } from './segment-chunks.ts';
import type { RemoteReadSettings } from './settings.ts';

/** Memory for one segment in a manifest, roughly. */
const SEGMENT_BYTES = 300;

type Kind = 'manifest' | 'index';
type Cached = { readonly sizeBytes: number; readonly value: RemoteManifest | SegmentChunks };

export interface IndexCacheOptions {
  readonly reader: ObjectReader;
  readonly chunks: ChunkCache;
  readonly metrics: RemoteReadMetrics;
  readonly settings: () => RemoteReadSettings;
  /** See SegmentChunks. */
  readonly chunkBytes: number;
}

/**
 * Manifests, and the indexes of segments. Each is loaded once, however many wait for it, and their memory is limited.
 */
export class IndexCache {
  readonly #options: IndexCacheOptions;
  readonly #cached: EvictionOrder<Cached>;
  readonly #loading = new Map<string, { readonly urgency: Urgency; readonly done: Promise<Cached['value']> }>();
  readonly #latest: Record<Kind, string> = { manifest: '', index: '' };

  constructor(options: IndexCacheOptions) {
    this.#options = options;
    this.#cached = new EvictionOrder(() => options.settings().indexBytesMax);
  }

  get sizeBytes(): number {
    return this.#cached.sizeBytes;
  }

  /** Undefined if it must be loaded. */
  manifest(key: string): RemoteManifest | undefined {
    // Each manifest is used for all segments, so a scan does not replace them.
    return this.#get(key, true) as RemoteManifest | undefined;
  }

  index(segment: RemoteSegment): SegmentChunks | undefined {
    return this.#get(segment.key, false) as SegmentChunks | undefined;
  }

  /** Throws ObjectStoreError and RemoteFormatError. */
  async loadManifest(key: string, isWanted = true): Promise<RemoteManifest> {
    const load = async (urgency: Urgency): Promise<Cached> => {
      const value = await this.#options.reader.readWhole(key, (bytes) => decodeManifest(bytes, key), urgency);
      return { value, sizeBytes: 1_000 + value.segments.length * SEGMENT_BYTES };
    };
    return (await this.#load(key, 'manifest', isWanted, load)) as RemoteManifest;
  }

  /** Throws ObjectStoreError and RemoteFormatError. */
  async loadIndex(segment: RemoteSegment, epochs: Epochs, isWanted = true): Promise<SegmentChunks> {
    const load = async (urgency: Urgency): Promise<Cached> => {
      const { chunkBytes } = this.#options;
      const isWhole = isSmall(segment, chunkBytes);
      const index = isWhole ? await this.#ofSmall(segment, epochs) : await this.#ofLarge(segment, urgency);
      const value = new SegmentChunks(segment, index, chunkBytes);
      return { value, sizeBytes: value.sizeBytes };
    };
    return (await this.#load(segment.key, 'index', isWanted, load)) as SegmentChunks;
  }

  #get(key: string, isReuse: boolean): Cached['value'] | undefined {
    const cached = this.#cached.get(key);
    if (cached !== undefined) this.#cached.use(key, isReuse);
    return cached?.value;
  }

  async #load(
    key: string,
    kind: Kind,
    isWanted: boolean,
    load: (urgency: Urgency) => Promise<Cached>,
  ): Promise<Cached['value']> {
    const { metrics } = this.#options;
    const cached = this.#get(key, kind === 'manifest');
    const loading = this.#loading.get(key);
    if (cached !== undefined || loading !== undefined) metrics.hits[kind]++;
    if (cached !== undefined) return cached;
    if (loading !== undefined) {
      loading.urgency.isWanted ||= isWanted;
      return loading.done;
    }
    metrics.misses[kind]++;
    const urgency = { isWanted };
    const done = load(urgency)
      .then((loaded) => {
        this.#add(key, kind, loaded);
        return loaded.value;
      })
      .finally(() => this.#loading.delete(key));
    this.#loading.set(key, { urgency, done });
    return done;
  }

  /** A reader needs a manifest and an index at once, so the latest of each stay even beyond the memory limit. */
  #add(key: string, kind: Kind, loaded: Cached): void {
    const bytesMax = this.#options.settings().indexBytesMax - loaded.sizeBytes;
    this.#latest[kind] = key;
    for (const [oldest] of this.#cached) {
      if (this.#cached.sizeBytes <= bytesMax) break;
      if (oldest !== this.#latest.manifest && oldest !== this.#latest.index) this.#cached.delete(oldest);
    }
    this.#cached.add(key, loaded);
  }

  /** The index comes with the records. */
  async #ofSmall(segment: RemoteSegment, epochs: Epochs): Promise<SegmentIndex> {
    const { chunks } = this.#options;
    const whole = wholeSegment(segment, epochs);
    for (;;) {
      await chunks.load(whole);
      const loaded = chunks.get(whole);
      if (loaded !== undefined) return decodeSegmentIndex(loaded.bytes, segment.key);
    }
  }

  async #ofLarge({ key, recordsBytes, indexBytes }: RemoteSegment, urgency: Urgency): Promise<SegmentIndex> {
    const { reader } = this.#options;
    const part = { objectKey: key, from: recordsBytes, to: recordsBytes + indexBytes };
    const { bytes, value } = await reader.read(part, (found) => decodeSegmentIndex(found, key), urgency);
    void reader.keep(part, bytes);
    return value;
  }
}
