import { availableParallelism } from 'node:os';
import { existingTopics, mayRead } from '../../../client/index.ts';
import { memoryPlan } from '../../../config/index.ts';
import type { UserName, WebHost, WebServices } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { type Store, type StoredPartition, type StoreThread, sharedStore } from '../../store/index.ts';
import type { IndexQuery, SearchIndex } from '../engine/search-index.ts';
import type { FindTask, LookUpMethods, LookUpSetup } from './messages.ts';
import type { LookUp } from './part-reader.ts';

const THREADS_MAX = 8;
/** The columns that each thread keeps, on a node with enough memory. */
const CACHE_BYTES = 192 * 2 ** 20;
/** As for scans. The first thread and that for keys have none, since it delays each short answer on a busy machine. */
const NICENESS = 5;

type Question<Name extends keyof LookUpMethods> = Omit<Parameters<LookUpMethods[Name]>[0], 'partitions' | 'stop'> &
  Pick<LookUp, 'topic'> & { readonly user?: UserName };
type Answer<Name extends keyof LookUpMethods> = Awaited<ReturnType<LookUpMethods[Name]>>;

/** Its thread starts with its first question. */
interface Lane {
  thread?: StoreThread<LookUpMethods> | undefined;
  /** The user of each open question. */
  readonly askers: UserName[];
}

/** Runs the threads that answer searches from the store. */
export class LookUps implements SearchIndex {
  readonly #host: WebHost;
  readonly #store: Store;
  readonly #lanes: readonly Lane[];
  /** Keys have a thread of their own, so that no search delays them. */
  readonly #forKeys: Lane = { askers: [] };
  /** For a user who finds all other threads busy with the questions of others. */
  readonly #spare: Lane = { askers: [] };

  constructor(host: WebHost, store: Store) {
    this.#host = host;
    this.#store = store;
    const length = Math.min(THREADS_MAX, availableParallelism(), memoryPlan(host.config).threadsMax);
    this.#lanes = Array.from({ length }, () => ({ askers: [] }));
  }

  get idleThreads(): number {
    return this.#lanes.filter(({ askers }) => askers.length === 0).length;
  }

  partitionsOf(topic: string, topicId?: string): Promise<readonly StoredPartition[]> {
    return this.#store.partitionsOf(topic, topicId).catch((error: unknown) => this.#noAnswer(topic, error) ?? []);
  }

  lookUp({ task, stored, address, user }: IndexQuery, ranges: readonly ScanRange[], signal: AbortSignal) {
    return this.#ask(
      'search',
      { topic: task.topic, analyzer: task.analyzer, ranges, task, address, user },
      stored,
      signal,
    );
  }

  count({ task, stored, user }: IndexQuery, ranges: readonly ScanRange[], signal: AbortSignal) {
    return this.#ask('count', { topic: task.topic, analyzer: task.analyzer, ranges, task, user }, stored, signal);
  }

  /** Offsets without a match, which a scan for the query's first hits can skip. */
  async skipsFor(
    { kafka, user }: WebServices,
    task: FindTask,
    ranges: readonly ScanRange[],
    signal: AbortSignal,
  ): Promise<readonly ScanRange[]> {
    const { topic, analyzer, keyFormat, valueFormat } = task.filter;
    if (keyFormat !== undefined || valueFormat !== undefined || !this.#store.topics().includes(topic)) return [];
    const [description] = await existingTopics(kafka, [topic], true);
    if (!mayRead(description!)) return [];
    const stored = await this.partitionsOf(topic, description!.topicId);
    return (await this.#ask('find', { ...task, topic, analyzer, ranges, user: user?.name }, stored, signal)) ?? [];
  }

  /** For the methods that also read the log, and so work for any topic. The caller checks that its user may read it. */
  async read<Name extends 'run'>(
    name: Name,
    question: Question<Name> & { readonly topicId: string },
    signal: AbortSignal,
  ): Promise<Answer<Name>> {
    const partitions = await this.#store.partitionsOf(question.topic, question.topicId);
    signal.throwIfAborted();
    return this.#call(name, question, partitions, signal, signal);
  }

  async #ask<Name extends keyof LookUpMethods>(
    name: Name,
    question: Question<Name>,
    stored: readonly StoredPartition[],
    signal: AbortSignal,
  ): Promise<Answer<Name> | undefined> {
    if (stored.length === 0) return undefined;
    return this.#call(name, question, stored, signal).catch((error: unknown) => this.#noAnswer(question.topic, error));
  }

  #noAnswer(topic: string, error: unknown): undefined {
    this.#host.logger.warn({ err: error, topic }, 'the search index gives no answer; the topic is scanned');
  }

  async #call<Name extends keyof LookUpMethods>(
    name: Name,
    question: Question<Name>,
    partitions: readonly StoredPartition[],
    signal: AbortSignal,
    rejectsAt?: AbortSignal,
  ): Promise<Answer<Name>> {
    const stop = new Int32Array(new SharedArrayBuffer(4));
    const end = (): void => void Atomics.store(stop, 0, 1);
    if (signal.aborted) end();
    signal.addEventListener('abort', end, { once: true });
    const lane = this.#laneFor(name, question.user, question);
    lane.askers.push(question.user);
    try {
      return await this.#threadOf(lane).call(name, { ...question, partitions, stop } as never, rejectsAt);
    } finally {
      lane.askers.splice(lane.askers.indexOf(question.user), 1);
      // After an error in one partition, the thread may still be reading others.
      end();
      signal.removeEventListener('abort', end);
    }
  }

  /** The first threads are preferred, since they have compiled code and columns at hand. */
  #laneFor(name: keyof LookUpMethods, user: UserName, question: object): Lane {
    if ('key' in question) return this.#forKeys;
    // These keep large results between questions, which should exist only once.
    if (name === 'run') return this.#lanes[0]!;
    const best = this.#lanes.reduce((best, lane) => (lane.askers.length < best.askers.length ? lane : best));
    const isShutOut = best.askers.length > 0 && !this.#lanes.some(({ askers }) => askers.includes(user));
    return isShutOut && this.#spare.askers.length < best.askers.length ? this.#spare : best;
  }

  #threadOf(lane: Lane): StoreThread<LookUpMethods> {
    if (lane.thread !== undefined) return lane.thread;
    const share = memoryPlan(this.#host.config).scale ** 2 / (this.#lanes.includes(lane) ? 1 : 4);
    const niceness = this.#lanes.indexOf(lane) > 0 ? NICENESS : 0;
    const setup: LookUpSetup = { cacheBytes: Math.floor(CACHE_BYTES * share), niceness };
    lane.thread = this.#store.newThread('web/search/index/look-up', setup);
    return lane.thread;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#lanes, this.#forKeys, this.#spare].map(({ thread }) => thread?.close()));
  }
}

/** The threads of the process, for `host.shared`. */
export function sharedLookUps(host: WebHost): LookUps {
  return new LookUps(host, host.shared.get(sharedStore));
}
