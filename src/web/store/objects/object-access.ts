import { setTimeout as sleep } from 'node:timers/promises';
import { Limiter } from '../../../base/index.ts';
import type { ObjectStore, Traffic } from '../../../object-store/index.ts';
import type { StoreRequest, WebHost } from '../../api/index.ts';

const READS_MAX = 48;
/** A range that takes longer counts as a failure of the store: a search has 25 s. */
const READ_MS = 10_000;
/** The time for finding the size of an object whose range was refused. */
const SIZE_MS = 2_000;
/** After a failure, reads fail at once for this long, so that each search does not wait for the retries again. */
const PAUSE_MS = 2_000;
const WARNING_MS = 60_000;
/** The node's metrics get the requests of this time together. */
const TRAFFIC_MS = 1_000;
const READ_LIMIT = 'remote.log.manager.fetch.max.bytes.per.second';

type Host = Pick<WebHost, 'config' | 'logger' | 'ownNode'>;

export interface ObjectRange {
  readonly key: string;
  readonly from: number;
  readonly to: number;
}

/** `damaged`: the object ends before the range. `down`: the store gives no answer about it. */
export type ReadFailure = 'missing' | 'damaged' | 'down';

/** The states of `readInto`. 0 stands for none yet. */
export const READ_STATES = [undefined, 'done', 'missing', 'damaged', 'down'] as const;

/** The methods of the main thread by which other threads reach the parts in the object store. */
export interface ObjectMethods {
  /** Gives fewer bytes if the object ends within the range. */
  readonly readObject: (range: ObjectRange) => Promise<Uint8Array | ReadFailure>;
  /** For a thread that blocks: fills `into`, and then notifies element 0 of `state`. */
  readonly readInto: (read: ObjectRange & { readonly into: Uint8Array; readonly state: Int32Array }) => Promise<void>;
  readonly downloadObject: (object: {
    readonly key: string;
    readonly bytes: number;
  }) => Promise<Uint8Array | 'missing'>;
  readonly listObjects: (which: { readonly prefix: string; readonly after: string }) => Promise<string[]>;
  readonly putObject: (object: { readonly key: string; readonly bytes: Uint8Array }) => Promise<void>;
}

/** The server's object store, which is opened at its first use. Only the node deletes from it. */
export class ObjectAccess {
  readonly methods: ObjectMethods = {
    readObject: (range) => this.#reads.run(() => this.#read(range)),
    // It passes the queue, since its thread serves nobody meanwhile.
    readInto: async ({ into, state, ...range }) => {
      const read = await this.#read(range);
      if (typeof read !== 'string') into.set(read.subarray(0, into.length));
      const outcome = typeof read === 'string' ? read : read.length < into.length ? 'damaged' : 'done';
      Atomics.store(state, 0, READ_STATES.indexOf(outcome));
      Atomics.notify(state, 0);
    },
    downloadObject: async ({ key, bytes }) => {
      await this.#turnFor({ kind: 'refill', bytes });
      return (await this.#open()).get(key).catch((error: unknown) => {
        if (reasonOf(error) === 'missing') return 'missing' as const;
        throw error;
      });
    },
    listObjects: async ({ prefix, after }) => {
      const keys: string[] = [];
      for await (const { key } of (await this.#open()).list(prefix, after)) keys.push(key);
      return keys;
    },
    // One request, so that a crash leaves no unfinished upload.
    putObject: async ({ key, bytes }) =>
      (await this.#open()).put(key, Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)),
  };
  readonly #host: Host;
  readonly #traffic: Traffic[] = [];
  readonly #reads = new Limiter(READS_MAX);
  #store: Promise<ObjectStore> | undefined;
  #failedMs = Number.NEGATIVE_INFINITY;
  #warnedMs = Number.NEGATIVE_INFINITY;

  /** `store` replaces the configured one. */
  constructor(host: Host, store?: ObjectStore) {
    this.#host = host;
    this.#store = store && Promise.resolve(store);
  }

  async close(): Promise<void> {
    const store = this.#store;
    this.#store = Promise.reject(new Error('the web process ends'));
    this.#store.catch(() => {});
    await (await store?.catch(() => undefined))?.close();
  }

  #open(): Promise<ObjectStore> {
    this.#store ??= import('../../../object-store/index.ts').then(({ configuredObjectStore, openObjectStore }) => {
      const settings = configuredObjectStore(this.#host.config);
      if (settings === undefined) throw new Error('this node has no object store: set object.store.url');
      return openObjectStore(settings, { exists: true, metrics: { add: (traffic) => this.#count(traffic) } });
    });
    return this.#store;
  }

  #count(traffic: Traffic): void {
    const tell = (): void => void this.#host.ownNode.ask('storeTraffic', this.#traffic.splice(0)).catch(() => {});
    if (this.#traffic.push(traffic) === 1) setTimeout(tell, TRAFFIC_MS).unref();
  }

  /** Without a limit, a search saves the question. */
  async #turnFor(read: StoreRequest): Promise<void> {
    const { config, ownNode } = this.#host;
    if (Number.isSafeInteger(config.number(READ_LIMIT))) await ownNode.ask('storeTurn', read);
  }

  async #read({ key, from, to }: ObjectRange): Promise<Uint8Array | ReadFailure> {
    if (performance.now() - this.#failedMs < PAUSE_MS) return 'down';
    try {
      await this.#turnFor({ kind: 'read', bytes: to - from });
      return await (await this.#open()).get(key, { from, to }, AbortSignal.timeout(READ_MS));
    } catch (error) {
      if (reasonOf(error) === 'missing') return 'missing';
      if (reasonOf(error) === 'invalid' && (await this.#endsBefore(key, from))) return 'damaged';
      this.#failedMs = performance.now();
      if (this.#failedMs - this.#warnedMs < WARNING_MS) return 'down';
      this.#warnedMs = this.#failedMs;
      const problem = `cannot read the search index in the object store, so queries scan: ${(error as Error).message}`;
      this.#host.logger.warn({ key }, problem);
      return 'down';
    }
  }

  /** `invalid` is also the reason for unknown answers, such as a proxy's, so only the object's size proves damage. */
  #endsBefore(key: string, from: number): Promise<boolean> {
    const ask = async (): Promise<boolean> => {
      for await (const found of (await this.#open()).list(key)) return found.key === key && found.sizeBytes <= from;
      return false;
    };
    return Promise.race([ask().catch(() => false), sleep(SIZE_MS, false, { ref: false })]);
  }
}

function reasonOf(error: unknown): unknown {
  return (error as { readonly reason?: unknown } | undefined)?.reason;
}
