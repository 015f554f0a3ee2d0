import { type Clock, copyToShared, systemClock } from '../base/index.ts';
import { checkKey } from './keys.ts';
import { exactly } from './parts.ts';
import { type ByteRange, type ObjectStore, ObjectStoreError, type StoredObject } from './types.ts';

/** An object store in memory, for tests. */
export function memoryStore(clock: Clock = systemClock): ObjectStore {
  return new MemoryStore(clock);
}

class MemoryStore implements ObjectStore {
  readonly description = 'memory';
  readonly #objects = new Map<string, { readonly body: Buffer; readonly modifiedMs: number }>();
  readonly #clock: Clock;
  #closed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async put(key: string, body: Buffer, signal?: AbortSignal): Promise<void> {
    this.#begin([key], signal);
    this.#objects.set(key, { body: Buffer.from(body), modifiedMs: this.#clock.wallMs() });
  }

  async upload(key: string, sizeBytes: number, parts: AsyncIterable<Buffer>, signal?: AbortSignal): Promise<void> {
    this.#begin([key], signal);
    const taken: Buffer[] = [];
    for await (const part of exactly(parts, key, sizeBytes)) {
      signal?.throwIfAborted();
      taken.push(takeOver(part));
    }
    this.#begin([key], signal);
    this.#objects.set(key, { body: Buffer.concat(taken), modifiedMs: this.#clock.wallMs() });
  }

  async get(key: string, range?: ByteRange, signal?: AbortSignal): Promise<Buffer> {
    this.#begin([key], signal);
    const body = this.#find(key).body;
    if (range !== undefined && range.from >= body.length && range.to > range.from)
      throw new ObjectStoreError('invalid', `${key} has ${body.length} bytes and none at ${range.from}.`);
    const found = range === undefined ? body : body.subarray(range.from, range.to);
    const into = range?.into;
    if (into === undefined) return Buffer.from(found);
    return Buffer.from(into.buffer, into.byteOffset, copyToShared(found, into, 0));
  }

  async *list(prefix: string, after = ''): AsyncIterable<StoredObject> {
    this.#begin([]);
    const keys = [...this.#objects.keys()].filter((key) => key.startsWith(prefix) && key > after).sort();
    for (const key of keys) {
      const found = this.#objects.get(key);
      if (found !== undefined) yield { key, sizeBytes: found.body.length, modifiedMs: found.modifiedMs };
    }
  }

  async remove(keys: readonly string[]): Promise<void> {
    this.#begin(keys);
    for (const key of keys) this.#objects.delete(key);
  }

  async copy(from: string, to: string): Promise<void> {
    this.#begin([from, to]);
    this.#objects.set(to, { body: this.#find(from).body, modifiedMs: this.#clock.wallMs() });
  }

  async close(): Promise<void> {
    this.#closed = true;
  }

  #begin(keys: readonly string[], signal?: AbortSignal): void {
    if (this.#closed) throw new ObjectStoreError('invalid', 'The object store in memory is closed.');
    for (const key of keys) checkKey(key);
    signal?.throwIfAborted();
  }

  #find(key: string): { readonly body: Buffer } {
    const found = this.#objects.get(key);
    if (found === undefined) throw new ObjectStoreError('missing', `There is no ${key} in the object store in memory.`);
    return found;
  }
}

/** Empties the caller's buffer where another thread would take its memory, so that tests notice who still uses it. */
function takeOver(part: Buffer): Buffer {
  const copy = Buffer.from(part);
  if (part.length === part.buffer.byteLength) part.fill(0xdd);
  return copy;
}
