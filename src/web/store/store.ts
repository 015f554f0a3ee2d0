import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LRUCache } from 'lru-cache';
import { type ChannelMessage, type ChannelMethods, Thread, workerFile } from '../../base/index.ts';
import { memoryPlan } from '../../config/index.ts';
import { schemaMethods } from '../../schemas/index.ts';
import { hasIndexes, indexFolder, type SearchablePartition, type WebHost } from '../api/index.ts';
import { DiskBudget } from './follower/disk-budget.ts';
import type {
  FromThread,
  HostMethods,
  IndexerMethods,
  IndexerSetup,
  PartitionState,
  ToIndexer,
} from './follower/messages.ts';
import type { MarksMethods, MarksSetup } from './marks/messages.ts';
import { ObjectAccess } from './objects/object-access.ts';
import { LINK_FOLDER, MARKS_FOLDER, namesIn } from './parts/names.ts';
import { ROWS_MAX } from './parts/part-list.ts';
import type { InvalidFile, StoredPartition } from './parts/usable-parts.ts';
import { PeerParts } from './peer-parts.ts';

/** Interval for polling the server for new records. */
const FOLLOW_MS = 400;
/** Interval for polling whether any topic has an index. */
const POLL_INTERVAL_MS = 5_000;
/** After a query, the index of its topic follows more closely for this long. */
const QUERIED_MS = 120_000;
/** Pause between two looks for parts whose records are not marked yet. */
const MARKING_MS = 1_500;
/** A query waits this long for the stubs of a new replica, since a scan of the object store takes far longer. */
const [ADOPTION_MS, ADOPTION_CHECK_MS] = [10_000, 20];
/** It does not wait if the index has this many times as many records as it lacks. */
const LAG_RATIO = 100;
/** The memory for tables of keys, on a node that has enough. */
const MARKS_BYTES = 512 * 2 ** 20;

/** The index of a topic on this node. */
export interface IndexStatus {
  readonly sizeBytes: number;
  readonly indexedRecords: number;
  /** Records that are not in the index yet. Searches scan them. */
  readonly lagRecords: number;
}

export type StoreThread<Methods extends ChannelMethods<Methods>> = Thread<Methods, Exclude<FromThread, ChannelMessage>>;

/** Other derived data that follows the server with the parts. */
export interface Follower {
  readonly isBusy: boolean;
  /** Must not reject. */
  poll(): Promise<void>;
}

/** The store of this node, with parts for each partition that has a replica here. Followers copy those of the leader. */
export class Store {
  /** For hard links to the parts that SQL queries are reading. */
  readonly linkFolder: string | undefined;
  readonly budget = new DiskBudget();
  readonly followers = new Set<Follower>();
  readonly marksThread: StoreThread<MarksMethods>;
  readonly objects: ObjectAccess;
  readonly peers: PeerParts;
  readonly #host: WebHost;
  readonly #setup: IndexerSetup | undefined;
  #partitions: readonly SearchablePartition[] = [];
  /** By topic id. */
  readonly #queried = new LRUCache<string, true>({ max: 10_000, ttl: QUERIED_MS });
  readonly #adoptingSince = new LRUCache<string, number>({ max: 10_000 });
  #states: readonly PartitionState[] = [];
  readonly #indexer: StoreThread<object> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The latest question for all partitions. */
  #listing = { startMs: Number.NEGATIVE_INFINITY, done: Promise.resolve() };
  #nextMarkingMs = 0;
  #isPolling = false;
  #isClosed = false;

  constructor(host: WebHost, partRows = ROWS_MAX) {
    this.#host = host;
    this.objects = new ObjectAccess(host);
    this.peers = new PeerParts(host.ownNode, this.budget);
    const { facts } = host;
    const marks: MarksSetup = {
      facts,
      folder: facts.dataDir === null ? undefined : join(indexFolder(facts.dataDir), MARKS_FOLDER),
      bytesMax: Math.floor(MARKS_BYTES * memoryPlan(host.config).scale ** 2),
      figures: this.budget.figures,
    };
    this.marksThread = this.newThread('web/store/marks/marks', marks);
    this.#pollIn(0);
    if (facts.dataDir === null) return;
    this.#setup = { facts, folder: indexFolder(facts.dataDir), partRows, figures: this.budget.figures };
    this.#indexer = this.newThread('web/store/follower/indexer', this.#setup, {
      leaderParts: (which) => host.ownNode.ask('leaderParts', which),
      partChunk: (chunk) => host.ownNode.ask('partChunk', chunk),
      uploadTurn: (bytes) => host.ownNode.ask('storeTurn', { kind: 'upload', bytes }),
    } satisfies IndexerMethods);
    this.linkFolder = join(this.#setup.folder, LINK_FOLDER);
    try {
      // A crash may have left links, which keep deleted records on the disk.
      rmSync(this.linkFolder, { recursive: true, force: true });
    } catch (error) {
      host.logger.warn({ err: error }, `cannot delete ${this.linkFolder}; delete it by hand`);
    }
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

  /**
   * The partitions of a topic that have a store here. The server is asked each time, so that no query sees what was
   * compacted before it began. The caller checks that its user may read the topic.
   */
  async partitionsOf(topic: string, topicId?: string, isQuery = true): Promise<readonly StoredPartition[]> {
    await this.#listed();
    const id = topicId ?? this.#partitions.find((each) => each.topic === topic)?.topicId;
    return id === undefined ? [] : this.partitionsOfAll(new Map([[id, topic]]), isQuery);
  }

  /** As `partitionsOf`, with one question for all topics. `names`: by topic id. */
  async partitionsOfAll(names: ReadonlyMap<string, string>, isQuery = true): Promise<readonly StoredPartition[]> {
    await this.#listed();
    const ids = new Set(this.#partitions.filter(({ topicId }) => names.has(topicId)).map(({ topicId }) => topicId));
    if (ids.size === 0) return [];
    if (isQuery) for (const id of ids) this.#queried.set(id, true);
    const ask = async (): Promise<StoredPartition[]> => {
      const all = await this.#host.ownNode.ask(
        'searchable',
        Array.from(ids, (id) => names.get(id)!),
      );
      return all.filter(({ topicId }) => ids.has(topicId)).map((each) => this.#withFolder(each));
    };
    const partitions = await ask();
    const tiered = Map.groupBy(
      partitions.filter(({ objects }) => objects !== undefined),
      ({ topicId }) => topicId,
    );
    const waits = await Promise.all(Array.from(tiered, ([id, own]) => this.#awaitStubs(id, own)));
    return waits.includes(true) ? ask() : partitions;
  }

  /** A node without indexes seldom asks for the list. A query must not scan the object store for that reason. */
  #listed(): Promise<void> {
    if (this.#setup === undefined || this.isBusy || this.#isClosed) return Promise.resolve();
    if (performance.now() - this.#listing.startMs < FOLLOW_MS) return this.#listing.done;
    return this.#follow().then(() => {
      if (this.isBusy && !this.#isPolling) this.#pollIn(FOLLOW_MS);
    });
  }

  /** Waits until the indexer has the stubs of a topic, and returns whether it had to. If that takes too long, later queries do not wait. */
  async #awaitStubs(id: string, tiered: readonly SearchablePartition[]): Promise<boolean> {
    const isWaiting = (): boolean => {
      const ready = this.#states.filter(
        ({ topicId, hasStubs, lag, records }) => topicId === id && (hasStubs || lag < records / LAG_RATIO),
      );
      const numbers = new Set(ready.map(({ partition }) => partition));
      return tiered.some(({ partition }) => !numbers.has(partition));
    };
    let hasWaited = false;
    for (; isWaiting(); await sleep(ADOPTION_CHECK_MS)) {
      if (!this.#adoptingSince.has(id)) this.#adoptingSince.set(id, performance.now());
      if (this.#isClosed || performance.now() - this.#adoptingSince.get(id)! >= ADOPTION_MS) return hasWaited;
      hasWaited = true;
    }
    this.#adoptingSince.delete(id);
    return hasWaited;
  }

  #withFolder(own: SearchablePartition): StoredPartition {
    return { ...own, folder: join(this.#setup!.folder, `${own.topicId}-${own.partition}`) };
  }

  /** Has a part built again. */
  invalidate(file: InvalidFile): void {
    this.#tell(file);
  }

  /** A thread that writes or reads parts or vectors. It can call `HostMethods`, and `more`. */
  newThread<Methods extends ChannelMethods<Methods>>(
    program: string,
    workerData: unknown,
    more: object = {},
    onEnd?: () => void,
  ): StoreThread<Methods> {
    const { schemas, ownNode, logger, config } = this.#host;
    const methods: HostMethods = {
      ...schemaMethods(schemas),
      ...this.objects.methods,
      relay: (request) => ownNode.ask('relay', request),
    };
    return new Thread({
      program: () => ({
        file: workerFile(program),
        workerData,
        resourceLimits: { maxOldGenerationSizeMb: memoryPlan(config).heapMegabytes },
      }),
      methods: { ...methods, ...more },
      onMessage: (message) => {
        if (message.kind === 'states') this.#states = message.states;
        else if (message.kind === 'problem') logger.warn({}, message.message);
        else this.invalidate(message);
      },
      onEnd: (cause) => {
        if (cause !== undefined) logger.error({ err: cause }, `the thread ${program} has failed and starts again`);
        onEnd?.();
        return new Error(`the thread ${program} has ended`);
      },
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await Promise.all([this.#indexer?.close(), this.marksThread.close()]);
    await this.objects.close();
  }

  #pollIn(delayMs: number): void {
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.#poll(), delayMs).unref();
  }

  async #poll(): Promise<void> {
    this.#isPolling = true;
    await Promise.all([this.#setup && this.#follow(), ...this.followers.values().map((each) => each.poll())]);
    const isBusy = this.isBusy || this.followers.values().some((each) => each.isBusy);
    this.#isPolling = false;
    this.#pollIn(isBusy ? FOLLOW_MS : POLL_INTERVAL_MS);
  }

  #follow(): Promise<void> {
    this.#listing = { startMs: performance.now(), done: this.#listing.done.then(() => this.#askForList()) };
    return this.#listing.done;
  }

  async #askForList(): Promise<void> {
    const { ownNode, facts, config, logger } = this.#host;
    try {
      for (const name of ['disk.reserve.bytes', 'search.disk.bytes'] as const)
        this.budget.note(name, config.number(name));
      this.#partitions = await ownNode.ask('searchable', null);
      if (this.#partitions.length > 0 || this.#indexer!.isRunning || hasIndexes(facts.dataDir!))
        this.#tell({ kind: 'partitions', partitions: this.#partitions, queried: new Set(this.#queried.keys()) });
      void this.#mark();
    } catch (error) {
      logger.debug({ err: error }, 'the server does not say which topics have a search index');
    }
  }

  /** Has the superseded records of new parts marked, so that queries need to read only the newest keys. */
  async #mark(): Promise<void> {
    if (performance.now() < this.#nextMarkingMs) return;
    this.#nextMarkingMs = Number.POSITIVE_INFINITY;
    try {
      const withKeys = new Set(this.#states.flatMap(({ topicId, hasKeys }) => (hasKeys ? topicId : [])));
      if (withKeys.size === 0 && namesIn(join(this.#setup!.folder, MARKS_FOLDER)).length === 0) return;
      for (let hasMore = true; hasMore;) {
        const byTopic = Map.groupBy(this.#partitions, ({ topicId }) => topicId);
        const topics = [...byTopic].flatMap(([topicId, own]) => {
          const [{ topic, hasIds }] = own as [SearchablePartition];
          const kind = hasIds === true ? 'ids' : 'current';
          return withKeys.has(topicId)
            ? ({ topic, topicId, kind, stored: own.map((each) => this.#withFolder(each)) } as const)
            : [];
        });
        hasMore = await this.marksThread.call('follow', { topics, listed: new Set(byTopic.keys()) });
      }
    } catch (error) {
      this.#host.logger.debug({ err: error }, 'the marks of superseded records do not advance');
    } finally {
      this.#nextMarkingMs = performance.now() + MARKING_MS;
    }
  }

  #tell(message: ToIndexer): void {
    this.#indexer?.tell(message);
  }
}

/** The store of the process, for `host.shared`. */
export function sharedStore(host: WebHost): Store {
  return new Store(host);
}
