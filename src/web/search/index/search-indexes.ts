import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { workerFile } from '../../../base/index.ts';
import type { SearchablePartition, WebServices } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import type { IndexAnswer, SearchIndex } from '../engine/running-search.ts';
import type { SearchTask } from '../request/task.ts';
import type {
  FromIndexer,
  FromLookUp,
  LookUpResult,
  PartitionState,
  SchemaAnswer,
  ToIndexer,
  ToLookUp,
  WorkerSetup,
} from './messages.ts';
import type { IndexStatus } from './status.ts';
import { answerSchema } from './worker-schemas.ts';

/** How often the server is asked for new records. */
const FOLLOW_MS = 400;
/** How often it is asked whether there is any topic with an index. */
const LOOK_MS = 5_000;
const HEAP_MB_MAX = 512;
/** Retention deletes whole files, and each search opens all of them. */
const SLICE_RECORDS = 1_000_000;
/** Folder in the data folder of the server. */
const FOLDER = 'search';

/** The search indexes of this node: one for each partition with a replica here. Every node indexes its own replicas, from its own disk. */
export class SearchIndexes implements SearchIndex {
  readonly #services: WebServices;
  readonly #setup: WorkerSetup | undefined;
  readonly #waiting = new Map<number, PromiseWithResolvers<LookUpResult>>();
  #partitions: readonly SearchablePartition[] = [];
  #states: readonly PartitionState[] = [];
  #indexer: Worker | undefined;
  #lookUps: Worker | undefined;
  #timer: NodeJS.Timeout | undefined;
  #lastId = 0;
  #isClosed = false;

  constructor(services: WebServices, sliceRecords = SLICE_RECORDS) {
    this.#services = services;
    const { dataDir, kafka, nodeId, login } = services.node.facts;
    // Each visitor who has logged in has services of their own, and an index has everything that is in its topic.
    if (dataDir === null || login !== undefined) return;
    this.#setup = { source: { address: kafka, dataDir, nodeId }, folder: join(dataDir, FOLDER), sliceRecords };
    this.#timer = setTimeout(() => void this.#follow(), 0);
  }

  /** Topics are followed, also if nobody is connected. */
  get isBusy(): boolean {
    return this.#partitions.length > 0;
  }

  statusOf(topic: string): IndexStatus | undefined {
    const own = this.#partitions.filter((each) => each.topic === topic);
    if (own.length === 0) return undefined;
    const states = this.#states.filter((each) => each.topicId === own[0]!.topicId);
    const sum = (of: (state: PartitionState) => number): number =>
      states.reduce((total, state) => total + of(state), 0);
    // The thread reports a little later.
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

  async lookUp(task: SearchTask, ranges: readonly ScanRange[], signal: AbortSignal): Promise<IndexAnswer | undefined> {
    const partitions = ranges.flatMap((range) => {
      const own = this.#partitions.find(
        ({ topic, partition }) => topic === task.topic && partition === range.partition,
      );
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
      const result = await this.#ask({ kind: 'search', id: ++this.#lastId, lookUp: { task, partitions, stop } });
      for (const path of result.damaged) this.#tell({ kind: 'damaged', path });
      const elsewhere = ranges.filter(({ partition }) => !partitions.some((own) => own.partition === partition));
      const { findings, rest, records, isComplete } = result;
      return { findings: [findings], rest: [...rest, ...elsewhere], records, isComplete };
    } catch (error) {
      this.#services.logger.warn(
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
    await Promise.all([this.#indexer?.terminate(), this.#lookUps?.terminate()]);
  }

  async #follow(): Promise<void> {
    try {
      this.#partitions = await this.#services.node.ask('searchable', null);
      if (this.#partitions.length > 0 || this.#indexer !== undefined)
        this.#tell({ kind: 'partitions', partitions: this.#partitions });
    } catch (error) {
      this.#services.logger.debug({ err: error }, 'the server does not say which topics have a search index');
    }
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => void this.#follow(), this.isBusy ? FOLLOW_MS : LOOK_MS);
    this.#timer.unref();
  }

  #tell(message: ToIndexer): void {
    if (this.#isClosed) return;
    this.#indexer ??= this.#start(
      'web/search/index/indexer',
      (message: FromIndexer, worker) => {
        if (message.kind === 'states') this.#states = message.states;
        else if (message.kind === 'problem') this.#services.logger.warn({}, message.message);
        else
          void answerSchema(this.#services.schemas, message).then((answer: SchemaAnswer) => worker.postMessage(answer));
      },
      () => {
        this.#indexer = undefined;
      },
    );
    this.#indexer.postMessage(message);
  }

  #ask(message: ToLookUp & { kind: 'search' }): Promise<LookUpResult> {
    this.#lookUps ??= this.#start(
      'web/search/index/look-up',
      (message: FromLookUp, worker) => {
        if (message.kind === 'schema') {
          void answerSchema(this.#services.schemas, message).then((answer: SchemaAnswer) => worker.postMessage(answer));
          return;
        }
        const waiting = this.#waiting.get(message.id);
        this.#waiting.delete(message.id);
        if (message.kind === 'found') waiting?.resolve(message.result);
        else waiting?.reject(new Error(message.error));
      },
      (reason) => {
        this.#lookUps = undefined;
        for (const { reject } of this.#waiting.values()) reject(new Error(reason));
        this.#waiting.clear();
      },
    );
    const waiting = Promise.withResolvers<LookUpResult>();
    this.#waiting.set(message.id, waiting);
    this.#lookUps.postMessage(message);
    return waiting.promise;
  }

  #start<Message>(
    program: string,
    onMessage: (message: Message, worker: Worker) => void,
    onEnd: (reason: string) => void,
  ): Worker {
    const worker = new Worker(workerFile(program), {
      workerData: this.#setup,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
    });
    worker.unref();
    worker.on('message', (message: Message) => onMessage(message, worker));
    worker.once('error', (error) => {
      this.#services.logger.error({ err: error }, `the thread ${program} has failed and starts again`);
    });
    worker.once('exit', () => onEnd(`the thread ${program} has ended`));
    return worker;
  }
}
