import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { Channel, workerFile } from '../../../base/index.ts';
import { memoryPlan } from '../../../config/index.ts';
import { schemaMethods } from '../../../schemas/index.ts';
import type { SearchablePartition, WebHost } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import type { IndexAnswer, IndexQuery, SearchIndex } from '../engine/search-index.ts';
import type {
  FromIndexer,
  HostMethods,
  LookUp,
  LookUpMethods,
  LookUpResult,
  PartitionState,
  ToIndexer,
  WorkerSetup,
} from './messages.ts';
import type { IndexStatus } from './status.ts';

/** Interval for polling the server for new records. */
const FOLLOW_MS = 400;
/** Interval for polling whether any topic has an index. */
const POLL_INTERVAL_MS = 5_000;
/** Records per index file: retention deletes whole files, but each search opens all of them. */
const FILE_RECORDS = 1_000_000;
/** Folder in the data folder of the server. */
const FOLDER = 'search';

interface Thread {
  readonly worker: Worker;
  readonly channel: Channel<LookUpMethods>;
}

/**
 * The search indexes of this node: one for each partition with a replica here. Every node indexes its own replicas,
 * from its own disk.
 */
export class SearchIndexes implements SearchIndex {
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
    this.#setup = { facts, folder: join(facts.dataDir, FOLDER), fileRecords };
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

  async lookUp(
    search: IndexQuery,
    ranges: readonly ScanRange[],
    signal: AbortSignal,
  ): Promise<IndexAnswer | undefined> {
    const { task } = search;
    const ofTopic = new Map(
      this.#partitions.filter(({ topicId }) => topicId === search.topicId).map((each) => [each.partition, each]),
    );
    const partitions = ranges.flatMap((range) => {
      const own = ofTopic.get(range.partition);
      if (own === undefined) return [];
      return [
        {
          ...range,
          folder: join(this.#setup!.folder, `${own.topicId}-${own.partition}`),
          isCompacted: own.isCompacted,
        },
      ];
    });
    if (partitions.length === 0) return undefined;
    const stop = new Int32Array(new SharedArrayBuffer(4));
    const end = (): void => void Atomics.store(stop, 0, 1);
    signal.addEventListener('abort', end, { once: true });
    try {
      const result = await this.#search({ ...search, partitions, stop });
      for (const path of result.damaged) this.#tell({ kind: 'damaged', path });
      const elsewhere = ranges.filter(({ partition }) => !partitions.some((own) => own.partition === partition));
      const { findings, rest, records, isComplete } = result;
      return { findings: [findings], rest: [...rest, ...elsewhere], records, isComplete };
    } catch (error) {
      this.#host.logger.warn(
        { err: error, topic: task.topic },
        'the search index gives no answer; the topic is scanned',
      );
      return undefined;
    } finally {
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
      if (this.#partitions.length > 0 || this.#indexer !== undefined)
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

  #search(lookUp: LookUp): Promise<LookUpResult> {
    this.#lookUps ??= this.#start('web/search/index/look-up', () => {
      this.#lookUps = undefined;
    });
    return this.#lookUps.channel.call('search', lookUp);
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
      else logger.warn({}, message.message);
    });
    worker.once('error', (error) => logger.error({ err: error }, `the thread ${program} has failed and starts again`));
    worker.once('exit', () => {
      onEnd();
      channel.fail(new Error(`the thread ${program} has ended`));
    });
    return { worker, channel };
  }
}
