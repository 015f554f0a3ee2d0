// The bytes that one thread has read of the parts in the object store.
import { LRUCache } from 'lru-cache';
import type { Channel } from '../../../base/index.ts';
import { type ObjectMethods, type ObjectRange, READ_STATES, type ReadFailure } from './object-access.ts';

/** Ranges that are at most this far apart are read together, since a request costs more than these bytes. */
const GAP_BYTES = 4_096;
/** Bytes are forgotten this long after their last use, since their records may be deleted. */
const KEPT_MS = 600_000;
const STOP_CHECK_MS = 50;

export type ByteRange = Omit<ObjectRange, 'key'>;

/** A part could not be read from the object store. */
export class ObjectReadError extends Error {
  override readonly name = 'ObjectReadError';
  readonly failure: ReadFailure;

  constructor(key: string, failure: ReadFailure) {
    super(failure === 'down' ? `the object store does not give ${key}` : `${key} is ${failure}`);
    this.failure = failure;
  }
}

export interface ObjectSource {
  readonly read: ObjectMethods['readObject'];
  /** Blocks the thread. */
  readonly readNow: (range: ObjectRange, isStopped: () => boolean) => Uint8Array | ReadFailure;
}

/** What happens to the reads of a part: see `ObjectBytes.watched`. */
export interface ReadWatch {
  /** Called before each read. If it throws, the thread does not wait for bytes that are not loaded. */
  readonly onRead: (range: ByteRange, isLoaded: boolean) => void;
  readonly isStopped: () => boolean;
}

let source: ObjectSource = { read: async () => 'down', readNow: () => 'down' };
let cache: LRUCache<string, { readonly bytes: ObjectBytes }> | undefined;
let current: (ReadWatch & { readonly bytes: ObjectBytes }) | undefined;

/** Lets this thread read the parts in the object store, and keep up to `cacheBytes` of them. */
export function useObjects(objects: ObjectSource, cacheBytes = 0): void {
  source = objects;
  cache =
    cacheBytes < 1 ? undefined : new LRUCache({ maxSize: Math.floor(cacheBytes), ttl: KEPT_MS, ttlAutopurge: true });
}

/** Reads through the main thread. */
export function objectsOf(channel: Pick<Channel<ObjectMethods>, 'call'>): ObjectSource {
  return {
    read: (range) => channel.call('readObject', range),
    readNow(range, isStopped) {
      const memory = new SharedArrayBuffer(4 + range.to - range.from);
      const [state, into] = [new Int32Array(memory, 0, 1), new Uint8Array(memory, 4)];
      channel.call('readInto', { ...range, into, state }).catch(() => {});
      while (Atomics.wait(state, 0, 0, STOP_CHECK_MS) === 'timed-out') if (isStopped()) return 'down';
      const outcome = READ_STATES[Atomics.load(state, 0)]!;
      return outcome === 'done' ? into : outcome;
    },
  };
}

/** Some ranges of one object. Readers check them. Its methods throw ObjectReadError. */
export class ObjectBytes {
  sizeBytes = 0;
  readonly #key: string;
  readonly #pieces: (ByteRange & { readonly bytes: Uint8Array })[] = [];

  private constructor(key: string) {
    this.#key = key;
  }

  static of(key: string): ObjectBytes {
    if (current !== undefined && current.bytes.#key === key) return current.bytes;
    return cache?.get(key)?.bytes ?? new ObjectBytes(key);
  }

  /** Loads what is missing of the ranges, all at once. */
  async load(ranges: readonly ByteRange[]): Promise<void> {
    const missing = joinedRanges(ranges.filter((range) => this.#find(range) === undefined));
    await Promise.all(missing.map(async (range) => this.#add(range, await source.read({ key: this.#key, ...range }))));
  }

  /** Blocks the thread for bytes that are not loaded. They must not be changed. */
  read(range: ByteRange): Uint8Array {
    const [watch, found] = [current?.bytes === this ? current : undefined, this.#find(range)];
    watch?.onRead(range, found !== undefined);
    return found ?? this.#add(range, source.readNow({ key: this.#key, ...range }, watch?.isStopped ?? (() => false)));
  }

  /** While `work` runs, the part is read from these bytes, also if the cache has dropped them. */
  watched<Result>(watch: ReadWatch, work: () => Result): Result {
    current = { ...watch, bytes: this };
    try {
      return work();
    } finally {
      current = undefined;
    }
  }

  /** The bytes may be wrong. */
  forget(): void {
    cache?.delete(this.#key);
  }

  #find({ from, to }: ByteRange): Uint8Array | undefined {
    if (from >= to) return new Uint8Array();
    const piece = this.#pieces.find((each) => each.from <= from && each.to >= to);
    return piece?.bytes.subarray(from - piece.from, to - piece.from);
  }

  #add(range: ByteRange, bytes: Uint8Array | ReadFailure): Uint8Array {
    if (typeof bytes === 'string') throw new ObjectReadError(this.#key, bytes);
    if (bytes.length !== range.to - range.from) throw new ObjectReadError(this.#key, 'damaged');
    this.#pieces.push({ ...range, bytes });
    this.sizeBytes += bytes.length;
    // The cache takes a new size only with a new value.
    cache?.set(this.#key, { bytes: this }, { size: this.sizeBytes });
    return bytes;
  }
}

/** The requests for some ranges. */
export function joinedRanges(ranges: readonly ByteRange[]): ByteRange[] {
  const joined: { from: number; to: number }[] = [];
  for (const { from, to } of ranges.toSorted((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (last !== undefined && from <= last.to + GAP_BYTES) last.to = Math.max(last.to, to);
    else joined.push({ from, to });
  }
  return joined;
}
