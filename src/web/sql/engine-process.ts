import { type ChildProcess, fork } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Channel, type ChannelMessage, onChildEnd, PRIVATE_FOLDER, sendToChild, workerFile } from '../../base/index.ts';
import { memoryPlan } from '../../config/index.ts';
import { schemaMethods } from '../../schemas/index.ts';
import type { WebServices } from '../api/index.ts';
import {
  createMemoryWatch,
  EndRank,
  isBloated,
  type MemoryExcess,
  processBytesMax,
  SMALL_HEAP,
  type WatchRecord,
} from '../duckdb/index.ts';
import { scanSource } from '../scan/index.ts';
import { topicTimeFields } from '../search/index.ts';
import type { EngineLimits, EngineQuery, EngineQuestions, FromEngine, SqlFailure, ToEngine } from './messages.ts';
import { SqlError } from './sql-error.ts';
import { linkFolder, storeAnswers } from './stored/store-access.ts';

/** The process is killed if a cancelled query has not ended after this time. */
const CANCEL_MS_MAX = 1_000;
/** The memory that PostgreSQL's catalogue takes while it starts. */
const CATALOGUE_BYTES = 320 * 1024 * 1024;

/** The events of a query, except its failure. */
export type EngineEvent = Exclude<FromEngine, { readonly kind: 'failed' } | ChannelMessage>;

/** A process that runs one query at a time. It holds one user's credentials and caches, and serves no other user. */
export class EngineProcess {
  readonly services: WebServices;
  readonly #child: ChildProcess;
  readonly #folder: string;
  readonly #linkFolder: string | null;
  readonly #channel: Channel<object>;
  readonly #watched: WatchRecord;
  #events: Exclude<FromEngine, ChannelMessage>[] = [];
  #onEvent = (): void => {};
  #querySignal = new AbortController().signal;
  #hasEnded = false;
  #catalogueBytes = 0;

  private constructor(child: ChildProcess, folder: string, services: WebServices, bytesMax: number) {
    this.#child = child;
    this.#folder = folder;
    this.#linkFolder = linkFolder(services, basename(folder));
    this.services = services;
    const methods: EngineQuestions = {
      ...schemaMethods(services.schemas),
      ...storeAnswers(services, this.#linkFolder, () => this.#querySignal),
      source: (topic) => scanSource(services, topic),
      views: () => services.host.ownNode.ask('savedViews', { user: services.user }),
      compacted: async (topics) =>
        (await services.host.ownNode.ask('topicTimes', topics)).flatMap((each) => (each.isCompacted ? each.topic : [])),
      timeFields: (topic) => topicTimeFields(services.host, topic),
    };
    this.#channel = new Channel((message) => this.#send(message), methods);
    child.on('message', (message: FromEngine) => this.#receive(message));
    this.#watched = services.host.shared.get(createMemoryWatch).add(child, bytesMax, EndRank.IdleEngine);
    onChildEnd(child, () => this.#end());
  }

  static async start(services: WebServices, limits: EngineLimits): Promise<EngineProcess> {
    const folder = await ownFolder(services.node.facts.dataDir);
    const { heapMegabytes } = memoryPlan(services.config);
    const child = fork(fileURLToPath(workerFile('web/sql/engine')), [], {
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      execArgv: [
        '--disable-warning=ExperimentalWarning',
        `--max-old-space-size=${heapMegabytes}`,
        ...(heapMegabytes < 256 ? SMALL_HEAP : []),
      ],
    });
    const engine = new EngineProcess(child, folder, services, processBytesMax(limits.memoryBytes));
    engine.#send({
      kind: 'start',
      start: { address: services.node.facts.kafka, limits, folder, linkFolder: engine.#linkFolder },
    });
    return engine;
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  get hasEnded(): boolean {
    return this.#hasEnded || this.#watched.excess !== undefined;
  }

  get isBloated(): boolean {
    return isBloated(this.pid, this.#catalogueBytes);
  }

  /** True while a query is running or being cancelled. */
  get isBusy(): boolean {
    return this.#watched.rank === EndRank.Query;
  }

  set isBusy(isBusy: boolean) {
    this.#watched.rank = isBusy ? EndRank.Query : EndRank.IdleEngine;
  }

  /**
   * Runs a query, with backpressure on its rows. The query ends when the caller stops iterating or `signal` aborts,
   * even while the caller is not reading. Calls `onFree` afterwards. Throws SqlError, or the reason of the signal.
   */
  async *run(query: EngineQuery, signal: AbortSignal, onFree: () => void): AsyncGenerator<EngineEvent, void> {
    this.isBusy = true;
    this.#events = [];
    this.#querySignal = signal;
    let isOver = false;
    let isReleased = false;
    const release = (): void => {
      if (isReleased) return;
      isReleased = true;
      this.#onEvent();
      void (isOver ? Promise.resolve() : this.#cancel()).then(() => {
        this.isBusy = false;
        onFree();
      });
    };
    signal.addEventListener('abort', release);
    try {
      isOver = signal.aborted;
      if (!isOver) this.#send({ kind: 'query', query });
      for (;;) {
        signal.throwIfAborted();
        const event = this.#events.shift();
        if (event === undefined) {
          if (this.#hasEnded) throw new SqlError(failureOf(this.#watched.excess));
          await this.#nextEvent();
          continue;
        }
        isOver = event.kind === 'end' || event.kind === 'failed';
        if (event.kind === 'failed') throw new SqlError(event.failure);
        yield event;
        if (event.kind === 'rows' && !isReleased) this.#send({ kind: 'taken' });
        if (isOver) return;
      }
    } finally {
      signal.removeEventListener('abort', release);
      release();
    }
  }

  #nextEvent(): Promise<void> {
    return new Promise((resolve) => {
      this.#onEvent = resolve;
    });
  }

  /** Ends the process, and removes its files. */
  async close(): Promise<void> {
    if (!this.#hasEnded) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#child.once('exit', () => resolve());
      this.#child.kill('SIGKILL');
      await promise;
    }
    for (const folder of [this.#folder, this.#linkFolder])
      if (folder !== null) await rm(folder, { recursive: true, force: true });
  }

  async #cancel(): Promise<void> {
    this.#send({ kind: 'cancel' });
    const late = setTimeout(() => this.#child.kill('SIGKILL'), CANCEL_MS_MAX);
    while (!this.#hasEnded) {
      const events = this.#events.splice(0);
      if (events.some(({ kind }) => kind === 'end' || kind === 'failed')) break;
      for (const { kind } of events) if (kind === 'rows') this.#send({ kind: 'taken' });
      await this.#nextEvent();
    }
    clearTimeout(late);
  }

  #receive(message: FromEngine): void {
    if (this.#channel.receive(message)) return;
    if (message.kind === 'catalogue') {
      this.#watched.bytesMax += CATALOGUE_BYTES - this.#catalogueBytes;
      this.#catalogueBytes = CATALOGUE_BYTES;
    } else this.#events.push(message);
    this.#onEvent();
  }

  #send(message: ToEngine): void {
    sendToChild(this.#child, message);
  }

  #end(): void {
    this.#hasEnded = true;
    this.#onEvent();
  }
}

/** Creates a temporary folder. Falls back to the data folder, for containers with a read-only root file system. */
async function ownFolder(dataDir: string | null): Promise<string> {
  try {
    return await mkdtemp(join(tmpdir(), 'chronik-sql-'));
  } catch (error) {
    if (dataDir === null) throw error;
    await mkdir(join(dataDir, 'tmp'), PRIVATE_FOLDER);
    return mkdtemp(join(dataDir, 'tmp', 'sql.'));
  }
}

const CRASHED: SqlFailure = {
  status: 500,
  type: 'EngineCrashed',
  message: 'the SQL engine has ended unexpectedly, probably for lack of memory',
  hint: "read less of the topic, raise the container's memory limit, or lower sql.memory.bytes so that the engine writes to disk earlier",
};

/** Why an engine has ended during a query. */
function failureOf(excess: MemoryExcess | undefined): SqlFailure {
  if (excess === undefined) return CRASHED;
  const { of, limitMegabytes } = excess;
  if (of === 'container')
    return {
      status: 400,
      type: 'ResourcesExhausted',
      message: `the query was stopped because the node's container or machine has nearly reached its memory limit of ${limitMegabytes} MB`,
      hint: "read less of the topic, build smaller strings and lists, or raise the container's memory limit",
    };
  return {
    status: 400,
    type: 'ResourcesExhausted',
    message: `the query needs more than ${limitMegabytes} MB of memory, the limit of its process`,
    hint: 'build smaller strings and lists, read less of the topic, or raise sql.memory.bytes',
  };
}
