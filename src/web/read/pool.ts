import { availableParallelism } from 'node:os';
import { memoryPlan } from '../../config/index.ts';
import type { UserName, WebHost } from '../api/index.ts';
import { type Store, type StoredPartition, type StoreThread, sharedStore } from '../store/index.ts';
import type { Collected } from './collector.ts';
import type { ReadMethods, ReadSetup } from './messages.ts';
import type { Read } from './read.ts';

const THREADS_MAX = 8;
/** The columns that each thread keeps, on a node with enough memory. */
const CACHE_BYTES = 192 * 2 ** 20;
/** As for scans. The first thread and the reserved one have none, since it delays each short answer on a busy machine. */
const NICENESS = 5;

export interface PoolRead extends Omit<Read, 'stop'> {
  /** A program (workerFile) whose default export is a MakeCollector, and what that gets. */
  readonly program: URL;
  readonly task: unknown;
  readonly user: UserName;
  /**
   * `reserved`: a thread for short reads, which no search delays. `first`: always the same thread, for a collector that
   * keeps much between reads. Default: the least busy one.
   */
  readonly thread?: 'reserved' | 'first';
}

/** Its thread starts with its first read. */
interface Lane {
  thread?: StoreThread<ReadMethods> | undefined;
  /** The user of each open read. */
  readonly users: UserName[];
}

/** The threads that read the parts of the store. */
export class ReadPool {
  readonly #host: WebHost;
  readonly #store: Store;
  readonly #lanes: readonly Lane[];
  readonly #reserved: Lane = { users: [] };
  /** For a user who finds all other threads busy with the reads of others. */
  readonly #spare: Lane = { users: [] };

  constructor(host: WebHost, store: Store) {
    this.#host = host;
    this.#store = store;
    const length = Math.min(THREADS_MAX, availableParallelism(), memoryPlan(host.config).threadsMax);
    this.#lanes = Array.from({ length }, () => ({ users: [] }));
  }

  /** The next so many reads each get a thread of their own. */
  get idleThreads(): number {
    return this.#lanes.filter(({ users }) => users.length === 0).length;
  }

  hasStore(topic: string): boolean {
    return this.#store.topics().includes(topic);
  }

  /** Without an id, those of the topic that has this name as far as the store knows. Never rejects. */
  partitionsOf(topic: string, topicId?: string): Promise<readonly StoredPartition[]> {
    return this.#store.partitionsOf(topic, topicId).catch((error: unknown) => this.#noAnswer(topic, error) ?? []);
  }

  /** `names`: by topic id. Never rejects. */
  partitionsOfAll(names: ReadonlyMap<string, string>): Promise<readonly StoredPartition[]> {
    const [first = ''] = names.values();
    return this.#store.partitionsOfAll(names).catch((error: unknown) => this.#noAnswer(first, error) ?? []);
  }

  /** Runs a collector in one thread, and rejects as soon as `signal` aborts. The caller checks that its user may read the topic. */
  run<Result>(read: PoolRead, signal: AbortSignal): Promise<Collected<Result>> {
    signal.throwIfAborted();
    return this.#call(read, signal, signal);
  }

  /** As `run`, for a caller that can scan instead. An abort gives the result so far, and an error undefined. */
  attempt<Result>(read: PoolRead, signal: AbortSignal): Promise<Collected<Result> | undefined> {
    return this.#call<Result>(read, signal).catch((error: unknown) => this.#noAnswer(read.topic, error));
  }

  async close(): Promise<void> {
    await Promise.all([...this.#lanes, this.#reserved, this.#spare].map(({ thread }) => thread?.close()));
  }

  #noAnswer(topic: string, error: unknown): undefined {
    this.#host.logger.warn({ err: error, topic }, 'the search index gives no answer; the topic is scanned');
  }

  async #call<Result>(
    { program, task, user, thread, ...read }: PoolRead,
    signal: AbortSignal,
    rejectsAt?: AbortSignal,
  ): Promise<Collected<Result>> {
    const stop = new Int32Array(new SharedArrayBuffer(4));
    const end = (): void => void Atomics.store(stop, 0, 1);
    if (signal.aborted) end();
    signal.addEventListener('abort', end, { once: true });
    const lane = this.#laneFor(thread, user);
    lane.users.push(user);
    try {
      const call = { program: program.href, task, read: { ...read, stop } };
      return (await this.#threadOf(lane).call('read', call, rejectsAt)) as Collected<Result>;
    } finally {
      lane.users.splice(lane.users.indexOf(user), 1);
      // After an error in one partition, the thread may still be reading others.
      end();
      signal.removeEventListener('abort', end);
    }
  }

  /** The first threads are preferred, since they have compiled code and columns at hand. */
  #laneFor(thread: PoolRead['thread'], user: UserName): Lane {
    if (thread !== undefined) return thread === 'reserved' ? this.#reserved : this.#lanes[0]!;
    const best = this.#lanes.reduce((best, lane) => (lane.users.length < best.users.length ? lane : best));
    const isShutOut = best.users.length > 0 && !this.#lanes.some(({ users }) => users.includes(user));
    return isShutOut && this.#spare.users.length < best.users.length ? this.#spare : best;
  }

  #threadOf(lane: Lane): StoreThread<ReadMethods> {
    if (lane.thread !== undefined) return lane.thread;
    const share = memoryPlan(this.#host.config).scale ** 2 / (this.#lanes.includes(lane) ? 1 : 4);
    const niceness = this.#lanes.indexOf(lane) > 0 ? NICENESS : 0;
    const setup: ReadSetup = { cacheBytes: Math.floor(CACHE_BYTES * share), niceness };
    lane.thread = this.#store.newThread('web/read/read', setup);
    return lane.thread;
  }
}

/** The threads of the process, for `host.shared`. */
export function sharedReadPool(host: WebHost): ReadPool {
  return new ReadPool(host, host.shared.get(sharedStore));
}
