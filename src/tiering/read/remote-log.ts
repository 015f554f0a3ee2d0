import { type Clock, sleep } from '../../base/index.ts';
import {
  type AbortedTransaction,
  BatchTimes,
  type LogError,
  type LogId,
  type LogRead,
  type LogReadRequest,
  type Offset,
  type RemoteHead,
  type RemoteSegments,
  type TimestampMs,
  type TimestampOffset,
} from '../../log/index.ts';
import type { SegmentIndex } from '../format/index.ts';
import { cutBatches } from './batch-cut.ts';
import { Catalog } from './catalog.ts';
import type { ChunkCache } from './chunk-cache.ts';
import type { IndexCache } from './index-cache.ts';
import type { RemoteReadMetrics } from './metrics.ts';
import { ReadAhead } from './read-ahead.ts';
import type { RequestQueue } from './request-queue.ts';
import { type Chunk, type ChunkPlace, narrowed } from './segment-chunks.ts';
import { segmentsIn } from './segment-search.ts';
import type { RemoteReadSettings } from './settings.ts';
import type { StorePresence } from './store-presence.ts';
import { findMaxTimestamp, findTimestamp, type SearchedObjects } from './timestamp-search.ts';

/** After a failure, reads at the same offset fail at once for this long: clients try again immediately. */
const FAILURE_MS = 1_000;
const FAILURES_MAX = 16;
/** A read with this limit wants a single batch, as for the hit of a search. */
const ONE_BATCH = 1;

/** Caches and services that all remote logs of a node share. */
export interface SharedReads {
  readonly indexes: IndexCache;
  readonly chunks: ChunkCache;
  readonly queue: RequestQueue;
  readonly presence: StorePresence;
  readonly clock: Clock;
  readonly metrics: RemoteReadMetrics;
  readonly settings: () => RemoteReadSettings;
  /** Converts an error of the store to one of the log, and tells the operator. */
  readonly failed: (id: LogId, error: unknown) => LogError;
}

/** Reads what the object store has of one partition. */
export class RemoteLog implements RemoteSegments {
  readonly #id: LogId;
  readonly #shared: SharedReads;
  readonly #catalog: Catalog;
  readonly #readAhead: ReadAhead;
  readonly #failures = new Map<Offset, { readonly error: LogError; readonly untilMs: number }>();

  constructor(id: LogId, head: () => RemoteHead, shared: SharedReads) {
    this.#id = id;
    this.#shared = shared;
    this.#catalog = new Catalog(shared.clock, shared.indexes, head);
    this.#readAhead = new ReadAhead(shared.chunks, this.#catalog);
  }

  /** See RemoteSegments. */
  read(request: LogReadRequest, localStartOffset: Offset): LogRead | Promise<LogRead> {
    this.#shared.metrics.topic(this.#id.topic).requests++;
    const read = this.#take(request, localStartOffset);
    return typeof read === 'number' ? this.#readLater(request, localStartOffset, read) : read;
  }

  /** See RemoteSegments. */
  isPresent(manifest: string): Promise<boolean | undefined> {
    return this.#shared.presence.has(manifest);
  }

  /** See RemoteSegments. */
  prepare(offset: Offset, bytesMax: number): Promise<void> | undefined {
    const missing = this.#missingAt(offset, bytesMax);
    if (missing === undefined || this.#failureAt(offset) !== undefined) return undefined;
    return this.#load(offset, missing, bytesMax);
  }

  /** See RemoteSegments. */
  offsetForTimestamp(timestamp: TimestampMs, from: Offset, to: Offset): Promise<TimestampOffset | undefined> {
    return this.#ask(to, (objects) => findTimestamp(objects, timestamp, from, to));
  }

  /** See RemoteSegments. */
  maxTimestamp(from: Offset, to: Offset, least: TimestampMs): Promise<TimestampOffset | undefined> {
    return this.#ask(to, (objects) => findMaxTimestamp(objects, from, to, least));
  }

  /** See RemoteSegments. */
  abortedTransactions(from: Offset, to: Offset): Promise<readonly AbortedTransaction[]> {
    return this.#ask(to, async ({ manifest, loadIndex }) => {
      const indexes: SegmentIndex[] = [];
      for (const segment of segmentsIn(manifest, from, to)) indexes.push((await loadIndex(segment)).index);
      return abortedIn(indexes, from, to);
    });
  }

  /**
   * Returns records that are in memory; without any, the offset from which they must be loaded. If compaction has left
   * nothing to return, `nextOffset` says where to go on.
   */
  #take(request: LogReadRequest, localStartOffset: Offset): LogRead | Offset {
    const { chunks, metrics } = this.#shared;
    const buffers: Buffer[] = [];
    const releases: (() => void)[] = [];
    const indexes = new Set<SegmentIndex>();
    let sizeBytes = 0;
    let nextOffset = request.offset;
    /** End of the last batch; compaction may have removed what follows it. */
    let readTo = request.offset;
    let last: Chunk | undefined;
    let lastIndex: SegmentIndex | undefined;
    while (nextOffset < request.endOffset && nextOffset < localStartOffset) {
      const place = this.#find(nextOffset, request.bytesMax);
      const loaded = place === undefined || place === 'end' ? undefined : chunks.get(place.chunk);
      if (loaded === undefined && place !== 'end' && sizeBytes === 0) return nextOffset;
      if (place === 'end') {
        nextOffset = localStartOffset;
        break;
      }
      if (loaded === undefined || place === undefined) break;
      // A restored log can lack the marker of an aborted transaction that goes beyond its segment. In one response with
      // the next segment, clients would skip the next transactions of its producer.
      if (place.index !== lastIndex && lastIndex?.abortedTransactions.some(({ lastOffset }) => lastOffset >= readTo))
        break;
      const wanted = {
        offset: nextOffset,
        endOffset: request.endOffset,
        bytesMax: request.bytesMax - sizeBytes,
        atLeastOneBatch: request.atLeastOneBatch && sizeBytes === 0,
      };
      const { start, end, nextOffset: next, isDone } = cutBatches(loaded.batches, place.position, wanted);
      if (end > start) {
        buffers.push(loaded.batches.subarray(start, end));
        releases.push(chunks.pin(loaded, nextOffset, next));
        sizeBytes += end - start;
        indexes.add(place.index);
        last = place.chunk;
        lastIndex = place.index;
        readTo = next;
      }
      nextOffset = isDone ? next : place.chunk.nextOffset;
      if (isDone) break;
    }
    if (last !== undefined) this.#readAhead.note(request.offset, readTo, last, localStartOffset);
    metrics.topic(this.#id.topic).bytes += sizeBytes;
    const release = (): void => {
      for (const each of releases) each();
    };
    const abortedTransactions = (): AbortedTransaction[] => abortedIn(indexes, request.offset, readTo);
    return { buffers, sizeBytes, nextOffset: sizeBytes > 0 ? readTo : nextOffset, abortedTransactions, release };
  }

  /** Waits for the store, but not long: the client asks again, and gets then what has been loaded meanwhile. */
  async #readLater(request: LogReadRequest, localStartOffset: Offset, missing: Offset): Promise<LogRead> {
    const { clock, metrics, settings } = this.#shared;
    const { offset } = request;
    const patience = Promise.withResolvers<void>();
    let isLate = false;
    const timer = clock.setTimer(settings().waitMsMax, () => {
      isLate = true;
      patience.resolve();
    });
    metrics.waiting++;
    try {
      for (let from = missing; ;) {
        const failure = this.#failureAt(offset);
        if (failure !== undefined) throw failure;
        await Promise.race([this.#load(offset, from, request.bytesMax), patience.promise]);
        const read = this.#take(request, localStartOffset);
        if (typeof read !== 'number') return read;
        from = read;
        if (!isLate) continue;
        metrics.tooSlow++;
        return { buffers: [], sizeBytes: 0, nextOffset: offset, release: () => {} };
      }
    } finally {
      metrics.waiting--;
      timer.cancel();
    }
  }

  #find(offset: Offset, bytesMax: number): ReturnType<Catalog['find']> {
    const place = this.#catalog.find(offset);
    return place === undefined || place === 'end' ? place : this.#fitted(place, offset, bytesMax);
  }

  /** A single batch is not worth a whole chunk, unless that is in memory. */
  #fitted(place: ChunkPlace, offset: Offset, bytesMax: number): ChunkPlace {
    return bytesMax === ONE_BATCH && this.#shared.chunks.get(place.chunk) === undefined
      ? narrowed(place, offset)
      : place;
  }

  /** The offset from which a read at `offset` needs something that is not in memory. */
  #missingAt(offset: Offset, bytesMax: number): Offset | undefined {
    const place = this.#find(offset, bytesMax);
    if (place === 'end') return undefined;
    return place !== undefined && this.#shared.chunks.get(place.chunk) !== undefined ? undefined : offset;
  }

  /** Loads the chunk with the record at `from` for a read at `offset`, which fails if this does. Never rejects. */
  async #load(offset: Offset, from: Offset, bytesMax: number): Promise<void> {
    const { queue, chunks, clock, settings, failed, metrics } = this.#shared;
    const { waitingMax, waitMsMax } = settings();
    if (queue.size + chunks.waiting >= waitingMax) {
      // Too many loads are waiting already: the client retries.
      await sleep(clock, waitMsMax);
      return;
    }
    try {
      await this.#catalog.run(async () => {
        const place = await this.#catalog.load(from, true);
        if (place !== 'end') await chunks.load(this.#fitted(place, from, bytesMax).chunk);
      });
    } catch (error) {
      metrics.topic(this.#id.topic).errors++;
      this.#failures.set(offset, { error: failed(this.#id, error), untilMs: clock.monotonicMs() + FAILURE_MS });
      if (this.#failures.size > FAILURES_MAX) this.#failures.delete(this.#failures.keys().next().value!);
    }
  }

  #failureAt(offset: Offset): LogError | undefined {
    const failure = this.#failures.get(offset);
    if (failure === undefined || failure.untilMs > this.#shared.clock.monotonicMs()) return failure?.error;
    this.#failures.delete(offset);
    return undefined;
  }

  /** Runs a look-up in the records before `to`. */
  async #ask<Result>(to: Offset, lookUp: (objects: SearchedObjects) => Promise<Result>): Promise<Result> {
    const { indexes, failed, clock } = this.#shared;
    try {
      return await this.#catalog.run(async () => {
        const manifest = await this.#catalog.manifest(Math.min(to, this.#catalog.endOffset) - 1);
        const loadIndex: SearchedObjects['loadIndex'] = (segment) => indexes.loadIndex(segment, manifest.epochs);
        const times = new BatchTimes(clock);
        return lookUp({ manifest, times, loadIndex, use: (chunk, visit) => this.#use(chunk, visit) });
      });
    } catch (error) {
      throw failed(this.#id, error);
    }
  }

  async #use<Result>(chunk: Chunk, visit: (batches: Buffer) => Promise<Result>): Promise<Result> {
    const { chunks, clock } = this.#shared;
    for (;;) {
      await chunks.load(chunk);
      const loaded = chunks.get(chunk);
      if (loaded === undefined) continue;
      const release = chunks.pin(loaded, chunk.firstOffset, chunk.firstOffset);
      try {
        return await visit(loaded.batches);
      } finally {
        // The release can evict the chunk, so others that have waited for it go first.
        clock.setTimer(0, release);
      }
    }
  }
}

/** The aborted transactions that reach into [from, to). */
function abortedIn(indexes: Iterable<SegmentIndex>, from: Offset, to: Offset): AbortedTransaction[] {
  const found = new Map<string, AbortedTransaction>();
  for (const { abortedTransactions } of indexes) {
    for (const { producerId, firstOffset, lastOffset } of abortedTransactions) {
      if (lastOffset < from || firstOffset >= to) continue;
      // One that ends in a later segment is in the index of both.
      found.set(`${producerId} ${firstOffset}`, { producerId: producerId as number, firstOffset });
    }
  }
  return [...found.values()];
}
