import { type Clock, freeMemory, type Timer } from '../../base/index.ts';
import type { Offset } from '../../log/index.ts';
import { checkChunk } from './chunk-check.ts';
import { ChunkMemory } from './chunk-memory.ts';
import { EvictionOrder } from './eviction-order.ts';
import type { RemoteReadMetrics } from './metrics.ts';
import type { ObjectReader } from './object-reader.ts';
import type { Urgency } from './request-queue.ts';
import { type Chunk, chunkKey } from './segment-chunks.ts';
import type { RemoteReadSettings } from './settings.ts';

/**
 * How long a chunk waits for its reader to come (back), until it has been read to the end. Else more readers than there
 * is memory for would take it from each other for ever.
 */
const KEPT_MS = 3_000;
/** Clients that do not take their response for this long keep its memory, but not their share of the cache. */
const STALLED_MS = 30_000;
/** Share of the memory for what is read ahead. */
const AHEAD_SHARE = 0.5;
/** Chunks that nobody has used for this long are dropped. */
const IDLE_MS = 60_000;
const CHECK_MS = 1_000;
/** Smaller buffers may share their memory with others. */
const OWN_MEMORY_BYTES = 64 << 10;

/** A chunk in memory. */
export class LoadedChunk {
  readonly chunk: Chunk;
  readonly sizeBytes: number;
  /** Readers, and the disk cache while it copies the bytes. */
  pins = 0;
  isDropped = false;
  /** End of what was read so far. A read that begins before it is one of another reader. */
  readTo: Offset = -1;
  usedMs: number;
  /** The chunk was read ahead, and no reader has requested it yet. */
  isAhead: boolean;
  readonly #bytes: Buffer;

  constructor(chunk: Chunk, bytes: Buffer, isAhead: boolean, nowMs: number) {
    this.chunk = chunk;
    this.#bytes = bytes;
    this.sizeBytes = Math.max(bytes.length, OWN_MEMORY_BYTES);
    this.isAhead = isAhead;
    this.usedMs = nowMs;
  }

  /** The batches. */
  get batches(): Buffer {
    return this.#bytes.subarray(0, this.chunk.to - this.chunk.from);
  }

  /** Everything that was loaded: for a small segment also its index. */
  get bytes(): Buffer {
    return this.#bytes;
  }

  free(memory: ChunkMemory): void {
    if (this.#bytes.buffer instanceof SharedArrayBuffer) {
      memory.give(this.#bytes);
      return;
    }
    const ownsMemory = this.#bytes.length >= OWN_MEMORY_BYTES && this.#bytes.length === this.#bytes.buffer.byteLength;
    if (ownsMemory) freeMemory(this.#bytes);
  }
}

interface Loading {
  readonly urgency: Urgency;
  readonly sizeBytes: number;
  readonly done: Promise<void>;
}

export interface ChunkCacheOptions {
  readonly reader: ObjectReader;
  readonly clock: Clock;
  readonly metrics: RemoteReadMetrics;
  readonly settings: () => RemoteReadSettings;
}

/** Chunks of all logs in memory. Each is loaded once, however many wait for it, and the memory is limited. */
export class ChunkCache {
  readonly #options: ChunkCacheOptions;
  readonly #loaded: EvictionOrder<LoadedChunk>;
  readonly #memory = new ChunkMemory();
  readonly #loading = new Map<string, Loading>();
  #loadingBytes = 0;
  /** Loads that wait for memory. */
  readonly #hungry = new Set<() => boolean>();
  #timer: Timer | undefined;

  constructor(options: ChunkCacheOptions) {
    this.#options = options;
    this.#loaded = new EvictionOrder(() => options.settings().memoryBytesMax);
  }

  get sizeBytes(): number {
    return this.#loaded.sizeBytes + this.#loadingBytes;
  }

  /** Loads that wait for memory. */
  get waiting(): number {
    return this.#hungry.size;
  }

  get(chunk: Chunk): LoadedChunk | undefined {
    return this.#loaded.get(chunkKey(chunk));
  }

  /** Keeps a chunk in memory while [from, to) is read. Returns the function that ends that; must be called once. */
  pin(loaded: LoadedChunk, from: Offset, to: Offset): () => void {
    const isReuse = loaded.readTo > from;
    loaded.readTo = Math.max(loaded.readTo, to);
    loaded.isAhead = false;
    loaded.usedMs = this.#options.clock.monotonicMs();
    loaded.pins++;
    this.#loaded.use(chunkKey(loaded.chunk), isReuse);
    return () => this.#unpin(loaded);
  }

  /** Resolves when the chunk is in memory, where it stays for a while. Throws as `ObjectReader.read`. */
  async load(chunk: Chunk): Promise<void> {
    const { metrics } = this.#options;
    const key = chunkKey(chunk);
    const loading = this.#loading.get(key);
    if (loading !== undefined) {
      metrics.hits.memory++;
      loading.urgency.isWanted = true;
      return loading.done;
    }
    if (this.#loaded.get(key) !== undefined) {
      metrics.hits.memory++;
      return;
    }
    metrics.misses.memory++;
    await this.#begin(chunk, key, { isWanted: true }, this.#waitForRoom(chunk.loadTo - chunk.from));
  }

  /** Begins to load a chunk that a reader will need soon, if it is not there. False: there is no memory for it now. */
  readAhead(chunk: Chunk): boolean {
    const key = chunkKey(chunk);
    if (this.#loading.has(key) || this.#loaded.get(key) !== undefined) return true;
    const sizeBytes = chunk.loadTo - chunk.from;
    if (this.#hungry.size > 0 || !this.#hasRoomAhead(sizeBytes) || !this.#reserve(sizeBytes, false)) return false;
    this.#options.metrics.aheadBytes += sizeBytes;
    // On failure, the reader that needs the chunk loads it again and gets the error.
    this.#begin(chunk, key, { isWanted: false }, undefined).catch(() => {});
    return true;
  }

  close(): void {
    this.#timer?.cancel();
    for (const [key, loaded] of this.#loaded) this.#drop(key, loaded);
  }

  /** `room`: resolves when the memory is reserved, if it is not yet. */
  #begin(chunk: Chunk, key: string, urgency: Urgency, room: Promise<void> | undefined): Promise<void> {
    const sizeBytes = chunk.loadTo - chunk.from;
    const done = this.#load(chunk, key, urgency, room).finally(() => {
      this.#loading.delete(key);
      this.#feed();
    });
    this.#loading.set(key, { urgency, sizeBytes, done });
    return done;
  }

  async #load(chunk: Chunk, key: string, urgency: Urgency, room: Promise<void> | undefined): Promise<void> {
    const { reader, clock } = this.#options;
    if (room !== undefined) await room;
    let bytes: Buffer;
    // An index may be kept longer than its chunk.
    const into = chunk.loadTo === chunk.to ? this.#memory.take(chunk.to - chunk.from) : undefined;
    const part = { objectKey: chunk.objectKey, from: chunk.from, to: chunk.loadTo, into };
    try {
      ({ bytes } = await reader.read(part, (found) => checkChunk(found, chunk), urgency));
    } finally {
      this.#loadingBytes -= chunk.loadTo - chunk.from;
    }
    if (into !== undefined && bytes.buffer !== into.buffer) this.#memory.give(into);
    const loaded = new LoadedChunk(chunk, bytes, !urgency.isWanted, clock.monotonicMs());
    this.#loaded.add(key, loaded);
    this.#watch();
    const kept = reader.keep(part, bytes);
    if (kept === undefined) return;
    loaded.pins++;
    void kept.finally(() => this.#unpin(loaded));
  }

  #hasRoomAhead(sizeBytes: number): boolean {
    let aheadBytes = sizeBytes;
    for (const loading of this.#loading.values()) if (!loading.urgency.isWanted) aheadBytes += loading.sizeBytes;
    for (const [, loaded] of this.#loaded) if (loaded.isAhead) aheadBytes += loaded.sizeBytes;
    return aheadBytes <= this.#options.settings().memoryBytesMax * AHEAD_SHARE;
  }

  #waitForRoom(sizeBytes: number): Promise<void> | undefined {
    if (this.#hungry.size === 0 && this.#reserve(sizeBytes, true)) return undefined;
    return new Promise((resolve) => {
      this.#hungry.add(() => {
        if (!this.#reserve(sizeBytes, true)) return false;
        resolve();
        return true;
      });
      this.#watch();
    });
  }

  /** Lets loads that wait for memory begin, in the order in which they came. */
  #feed(): void {
    for (const begin of this.#hungry) {
      if (!begin()) return;
      this.#hungry.delete(begin);
    }
  }

  #reserve(sizeBytes: number, isWanted: boolean): boolean {
    const hasRoom = this.#makeRoom(sizeBytes, isWanted);
    if (hasRoom) this.#loadingBytes += sizeBytes;
    return hasRoom;
  }

  /** Evicts chunks until there is memory for `sizeBytes`. `isWanted`: also those that were only read ahead. */
  #makeRoom(sizeBytes: number, isWanted: boolean): boolean {
    const bytesMax = this.#options.settings().memoryBytesMax;
    const wanted = Math.min(sizeBytes, bytesMax);
    for (const mayTakeAhead of isWanted ? [false, true] : [false]) {
      if (this.sizeBytes + wanted <= bytesMax) return true;
      for (const [key, loaded] of this.#loaded) {
        if (!this.#mayLeave(loaded, mayTakeAhead)) continue;
        this.#drop(key, loaded);
        if (this.sizeBytes + wanted <= bytesMax) return true;
      }
    }
    return false;
  }

  #mayLeave(loaded: LoadedChunk, mayTakeAhead: boolean): boolean {
    const unusedMs = this.#options.clock.monotonicMs() - loaded.usedMs;
    if (loaded.pins > 0) return unusedMs > STALLED_MS;
    // A search for a timestamp pins an empty range at the start, and does not come back for the rest.
    if (loaded.readTo === loaded.chunk.firstOffset) return true;
    return loaded.readTo >= loaded.chunk.nextOffset || unusedMs > KEPT_MS || (mayTakeAhead && loaded.isAhead);
  }

  #drop(key: string, loaded: LoadedChunk): void {
    if (loaded.isAhead) this.#options.metrics.wastedBytes += loaded.sizeBytes;
    this.#loaded.delete(key);
    loaded.isDropped = true;
    if (loaded.pins === 0) loaded.free(this.#memory);
  }

  #unpin(loaded: LoadedChunk): void {
    loaded.pins--;
    if (loaded.pins > 0) return;
    if (loaded.isDropped) loaded.free(this.#memory);
    else if (this.#hungry.size > 0) this.#feed();
  }

  /** Drops what nobody uses any more, and looks again for memory that somebody waits for. */
  #watch(): void {
    const { clock } = this.#options;
    this.#timer ??= clock.setTimer(CHECK_MS, () => {
      this.#timer = undefined;
      const nowMs = clock.monotonicMs();
      for (const [key, loaded] of this.#loaded) {
        if (loaded.pins === 0 && nowMs - loaded.usedMs > IDLE_MS) this.#drop(key, loaded);
      }
      this.#feed();
      if (this.#hungry.size > 0 || this.#loaded.count > 0) this.#watch();
      else this.#memory.clear();
    });
  }
}
