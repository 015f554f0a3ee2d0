import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { Channel, workerFile } from '../../../base/index.ts';
import { existingTopics, type KafkaClient, mayRead } from '../../../client/index.ts';
import { memoryPlan } from '../../../config/index.ts';
import { schemaMethods } from '../../../schemas/index.ts';
import { hasIndexes, indexFolder, type SearchablePartition, type WebHost } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import type { InvalidFile, StoredPartition } from '../../store/index.ts';
import { LINK_FOLDER } from '../../store/index.ts';
import type { IndexQuery, SearchIndex } from '../engine/search-index.ts';
import type {
  FindTask,
  FromIndexer,
  HostMethods,
  LookUpMethods,
  PartitionState,
  ToIndexer,
  WorkerSetup,
} from './messages.ts';
import type { LookUp } from './part-reader.ts';
import type { IndexStatus } from './status.ts';

/** Interval for polling the server for new records. */
const FOLLOW_MS = 400;
/** Interval for polling whether any topic has an index. */
const POLL_INTERVAL_MS = 5_000;
/** Records per index file: retention deletes whole files, but each search opens all of them. */
const FILE_RECORDS = 1_000_000;

type Question<Name extends keyof LookUpMethods> = Omit<Parameters<LookUpMethods[Name]>[0], 'partitions' | 'stop'> &
  Pick<LookUp, 'topic'>;
type Answer<Name extends keyof LookUpMethods> = Awaited<ReturnType<LookUpMethods[Name]>>;

interface Thread {
  readonly worker: Worker;
  readonly channel: Channel<LookUpMethods>;
}

/**
 * The search indexes of this node: one for each partition with a replica here. Every node indexes its own replicas,
 * from its own disk.
 */
export class SearchIndexes implements SearchIndex {
  /** For hard links to the parts that SQL queries are reading. */
  readonly linkFolder: string | undefined;
  readonly #host: WebHost;
  readonly #setup: WorkerSetup | undefined;
  #partitions: readonly SearchablePartition[] = [];
  #states: readonly PartitionState[] = [];
  #indexer: Thread | undefined;
  #lookUps: Thread | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(host: WebHost, fileRecords = FILE_RECORDS) {
    this.#host = host;
    const { facts } = host;
    if (facts.dataDir === null) return;
    this.#setup = { facts, folder: indexFolder(facts.dataDir), fileRecords };
    this.linkFolder = join(this.#setup.folder, LINK_FOLDER);
    try {
      // A crash may have left links, which keep deleted records on the disk.
      rmSync(this.linkFolder, { recursive: true, force: true });
    } catch (error) {
      host.logger.warn({ err: error }, `cannot delete ${this.linkFolder}; delete it by hand`);
    }
    this.#timer = setTimeout(() => void this.#follow(), 0);
  }

  /** Topics are indexed even while no client is connected. */
  get isBusy(): boolean {
    return this.#partitions.length > 0;
  }

  statusOf(topic: string): IndexStatus | undefined {
    const own = this.#partitions.filter((each) => each.topic === topic);
    if (own.length === 0) return undefined;
    const states = this.#states.filter((each) => each.topicId === own[0]!.topicId);
    const sum = (of: (state: PartitionState) => number): number =>
      states.reduce((total, state) => total + of(state), 0);
    // The indexer thread reports new partitions with a delay.
    const unknown = own.filter(({ partition }) => !states.some((state) => state.partition === partition));
    return {
      sizeBytes: sum(({ sizeBytes }) => sizeBytes),
      indexedRecords: sum(({ records }) => records),
      lagRecords: unknown.reduce(
        (lag, { from, to }) => lag + to - from,
        sum(({ lag }) => lag),
      ),
    };
  }

  topics(): readonly string[] {
    return [...new Set(this.#partitions.map(({ topic }) => topic))];
  }

  lookUp({ task, topicId, address }: IndexQuery, ranges: readonly ScanRange[], signal: AbortSignal) {
    return this.#ask('search', { topic: task.topic, analyzer: task.analyzer, ranges, task, address }, topicId, signal);
  }

  count({ task, topicId }: IndexQuery, ranges: readonly ScanRange[], signal: AbortSignal) {
    return this.#ask('count', { topic: task.topic, analyzer: task.analyzer, ranges, task }, topicId, signal);
  }

  /** Offsets without a match, which a scan for the query's first hits can skip. */
  async skipsFor(
    kafka: KafkaClient,
    task: FindTask,
    ranges: readonly ScanRange[],
    signal: AbortSignal,
  ): Promise<readonly ScanRange[]> {
    const { topic, analyzer, keyFormat, valueFormat } = task.filter;
    if (keyFormat !== undefined || valueFormat !== undefined || !this.topics().includes(topic)) return [];
    const [description] = await existingTopics(kafka, [topic], true);
    if (!mayRead(description!)) return [];
    return (await this.#ask('find', { ...task, topic, analyzer, ranges }, description!.topicId, signal)) ?? [];
  }

  /**
   * The partitions of a topic that have a store here. The server is asked each time, so that no query sees what was
   * compacted before it began. The caller checks that its user may read the topic.
   */
  async partitionsOf(topic: string, topicId: string): Promise<readonly StoredPartition[]> {
    if (!this.#partitions.some((each) => each.topicId === topicId)) return [];
    const all = await this.#host.ownNode.ask('searchable', topic);
    return all
      .filter((each) => each.topicId === topicId)
      .map((each) => ({ ...each, folder: join(this.#setup!.folder, `${topicId}-${each.partition}`) }));
  }

  /** Has an index file built again. */
  invalidate(file: InvalidFile): void {
    this.#tell(file);
  }

  /** For the methods that also read the log, and so work for any topic. The caller checks that its user may read it. */
  async read<Name extends 'key' | 'current' | 'nearest'>(
    name: Name,
    question: Question<Name> & { readonly topicId: string },
    signal: AbortSignal,
  ): Promise<Answer<Name>> {
    const partitions = await this.partitionsOf(question.topic, question.topicId);
    signal.throwIfAborted();
    // The thread may be slow to notice the end of a request that waits for its turn.
    return this.#call(name, question, partitions, signal, signal);
  }

  async #ask<Name extends keyof LookUpMethods>(
    name: Name,
    question: Question<Name>,
    topicId: string,
    signal: AbortSignal,
  ): Promise<Answer<Name> | undefined> {
    const { topic } = question;
    try {
      const partitions = await this.partitionsOf(topic, topicId);
      return partitions.length === 0 ? undefined : await this.#call(name, question, partitions, signal);
    } catch (error) {
      this.#host.logger.warn({ err: error, topic }, 'the search index gives no answer; the topic is scanned');
      return undefined;
    }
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
    try {
      this.#lookUps ??= this.#start('web/search/index/look-up', () => {
        this.#lookUps = undefined;
      });
      return await this.#lookUps.channel.call(name, { ...question, partitions, stop } as never, rejectsAt);
    } finally {
      // After an error in one partition, the thread may still be reading others.
      end();
      signal.removeEventListener('abort', end);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await Promise.all([this.#indexer?.worker.terminate(), this.#lookUps?.worker.terminate()]);
  }

  async #follow(): Promise<void> {
    try {
      this.#partitions = await this.#host.ownNode.ask('searchable', null);
      if (this.#partitions.length > 0 || this.#indexer !== undefined || hasIndexes(this.#host.facts.dataDir!))
        this.#tell({ kind: 'partitions', partitions: this.#partitions });
    } catch (error) {
      this.#host.logger.debug({ err: error }, 'the server does not say which topics have a search index');
    }
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => void this.#follow(), this.isBusy ? FOLLOW_MS : POLL_INTERVAL_MS);
    this.#timer.unref();
  }

  #tell(message: ToIndexer): void {
    if (this.#isClosed) return;
    this.#indexer ??= this.#start('web/search/index/indexer', () => {
      this.#indexer = undefined;
    });
    this.#indexer.worker.postMessage(message);
  }

  #start(program: string, onEnd: () => void): Thread {
    const { schemas, ownNode, logger } = this.#host;
    const worker = new Worker(workerFile(program), {
      workerData: this.#setup,
      resourceLimits: { maxOldGenerationSizeMb: memoryPlan(this.#host.config).heapMegabytes },
    });
    const methods: HostMethods = { ...schemaMethods(schemas), relay: (request) => ownNode.ask('relay', request) };
    const channel = new Channel<LookUpMethods>((message) => worker.postMessage(message), methods);
    worker.unref();
    worker.on('message', (message: FromIndexer) => {
      if (channel.receive(message)) return;
      if (message.kind === 'states') this.#states = message.states;
      else if (message.kind === 'problem') logger.warn({}, message.message);
      else this.invalidate(message);
    });
    worker.once('error', (error) => logger.error({ err: error }, `the thread ${program} has failed and starts again`));
    worker.once('exit', () => {
      onEnd();
      channel.fail(new Error(`the thread ${program} has ended`));
    });
    return { worker, channel };
  }
}

/** The indexes of the process, for `host.shared`. */
export function sharedIndexes(host: WebHost): SearchIndexes {
  return new SearchIndexes(host);
}
