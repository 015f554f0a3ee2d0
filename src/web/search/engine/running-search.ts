import { once } from 'node:events';
import { workerFile } from '../../../base/index.ts';
import { type KafkaClient, KafkaError, partitionKey } from '../../../client/index.ts';
import { memoryPlan } from '../../../config/index.ts';
import { unresolvedWarning } from '../../../decoding/index.ts';
import type { MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import type { UserName, WebServices } from '../../api/index.ts';
import {
  type Gap,
  gapError,
  gapWarnings,
  heldIn,
  type RangeOptions,
  READABLE_ONLY,
  resolveRange,
  Scanner,
  type ScanProgress,
  type ScanRange,
} from '../../scan/index.ts';
import { findMarks, type Marks, type StoredPartition } from '../../store/index.ts';
import type { QueryWarnings } from '../advice/query-warnings.ts';
import { aggregationsTooLarge } from '../aggregations/entries.ts';
import { type Findings, mergeFindings, needsOnlyBest, textLength } from '../collect/collector.ts';
import { boundsOf, mayMatchIn, rangesWithin } from '../query/prefilter.ts';
import { SearchError } from '../request/search-error.ts';
import { compileTask, type SearchRequest } from '../request/search-request.ts';
import { offsetWindows } from './offset-windows.ts';
import type { PointInTime } from './paging-ids.ts';
import { rangesAt } from './point-in-time.ts';
import { countOf, type IndexQuery, rounds, type SearchIndex } from './search-index.ts';
import { sharedLookUp } from './shared-look-up.ts';
import { topicStatistics } from './topic-statistics.ts';
import { type SharedTask, topicTask } from './topic-task.ts';

/** Maximum number of topics that one search reads concurrently. */
const TOPICS_AT_ONCE = 3;
/** Maximum text of the best hits of all topics, which are kept until the search ends. */
const KEPT_MB_MAX = 128;

export interface SearchProgress {
  /** How many of `totalRecords` were scanned, or skipped because they cannot match. */
  scannedRecords: number;
  scannedBytes: number;
  /** Records that an index covered. */
  indexedRecords: number;
  totalRecords: number;
}

/** A partition that was not searched completely. */
export interface Failure {
  readonly topic: string;
  readonly partition: number;
  readonly error: Error;
  /** Present if the partition was unavailable from the start. */
  readonly gap?: Gap;
  /** That of a record that cannot be decoded. */
  readonly offset?: number;
}

interface TopicState {
  readonly indexed: readonly Findings[];
  readonly scanned: readonly Findings[];
  readonly progress: SearchProgress;
}

/** In each partition, all records before the offset are older than the time. */
interface Starts {
  timestampMs: number;
  readonly offsets: Map<number, number>;
}

/** One search over some topics, from its start to its end. */
export class RunningSearch {
  readonly request: SearchRequest;
  readonly partitions: number;
  readonly pit: (PointInTime & { readonly id: string }) | undefined;
  isComplete = false;
  isTimedOut = false;
  /** Set by the engine: what the query probably does not mean, and how to make it faster. */
  advice: QueryWarnings & { readonly hints?: readonly string[] } = { warnings: [] };
  /** Set by the engine: what the searches for vectors say whose results the query has. */
  earlier: Readonly<Record<'warnings' | 'hints', Iterable<string>>> & { readonly failures?: readonly Failure[] } = {
    warnings: [],
    hints: [],
  };
  readonly #services: WebServices;
  readonly #scanner: Scanner;
  readonly #index: SearchIndex | undefined;
  /** Topic ids by name. */
  readonly #topics: ReadonlyMap<string, string>;
  readonly #partitionCounts: ReadonlyMap<string, number>;
  readonly #described: ReadonlyMap<string | null, MetadataResponseTopic>;
  #stored: Promise<readonly StoredPartition[]> | undefined;
  readonly #failures = new Map<string, Failure>();
  readonly #task: SharedTask;
  readonly #ranges: ReadonlyMap<string, readonly ScanRange[]> | undefined;
  readonly #pinned: PointInTime['ranges'] | undefined;
  readonly #states = new Map<string, TopicState>();
  /** The request for each analyzer, whose stop words can change which offsets may match. */
  readonly #requests = new Map<string, SearchRequest>();
  readonly #end = new AbortController();
  /** An index or a scan has stopped counting. */
  #isCut = false;
  #aggregationBytes = 0;
  #keptLength = 0;

  constructor(options: {
    readonly services: WebServices;
    readonly index: SearchIndex | undefined;
    readonly topics: ReadonlyMap<string, string>;
    /** The number of partitions of each requested topic. */
    readonly partitionCounts: ReadonlyMap<string, number>;
    /** Saves requests for metadata. */
    readonly described?: readonly MetadataResponseTopic[];
    /** The store of some topic, as it was when the request arrived. */
    readonly stored?: Promise<readonly StoredPartition[]> | undefined;
    readonly request: SearchRequest;
    readonly task: SharedTask;
    /** By topic: what to search, instead of all current records. */
    readonly ranges?: ReadonlyMap<string, readonly ScanRange[]>;
    /** With `ranges`: all offsets of their time, since any record can supersede a match. */
    readonly pinned?: PointInTime['ranges'] | undefined;
    readonly pit?: RunningSearch['pit'];
  }) {
    if (options.request.isCurrent && (options.ranges ?? options.pit) !== undefined)
      throw new SearchError(
        '[current] does not go with [scroll] or [pit]: page with [search_after], or export TOPIC__current with SQL',
        'illegal_argument_exception',
      );
    this.request = options.request;
    this.pit = options.pit;
    this.#services = options.services;
    this.#scanner = new Scanner(options.services);
    this.#index = options.index;
    this.#topics = options.topics;
    this.#task = options.task;
    this.#ranges = options.ranges;
    this.#pinned = options.pinned ?? options.pit?.ranges;
    this.#stored = options.stored;
    if (!options.request.namesAnalyzer) this.#requests.set(options.request.analyzer.name, options.request);
    this.#described = new Map(options.described?.map((each) => [each.name, each]));
    this.#partitionCounts = options.partitionCounts;
    this.partitions = [...options.partitionCounts.values()].reduce((sum, count) => sum + count, 0);
  }

  get user(): UserName {
    return this.#services.user?.name;
  }

  get failures(): readonly Failure[] {
    return [...this.#failures.values()].sort((a, b) => a.partition - b.partition);
  }

  /** What the answer lacks, as sentences for people. */
  warnings(): string[] {
    const byTopic = Map.groupBy(this.failures, ({ topic }) => topic);
    const missing = [...byTopic].flatMap(([topic, failures]) => {
      const gaps = failures.flatMap(({ gap }) => gap ?? []);
      const others = new Set(failures.flatMap(({ gap, error }) => (gap === undefined ? error.message : [])));
      return [
        ...gapWarnings(topic, gaps),
        ...[...others].map((text) => `the result for ${topic} is incomplete: ${text}`),
      ];
    });
    const unresolved = [...this.#states].flatMap(([topic, { indexed, scanned }]) => {
      const why = [...indexed, ...scanned].find((each) => each.unresolved !== undefined)?.unresolved;
      return why === undefined ? [] : unresolvedWarning(topic, why);
    });
    return [...missing, ...unresolved];
  }

  /** Resolves when everything was searched, enough was found, the time is up, or `signal` is aborted. The wait for `turn` counts. */
  async run(signal: AbortSignal, turn?: Promise<void>): Promise<void> {
    const timer = setTimeout(() => {
      this.isTimedOut = true;
      this.#end.abort();
    }, this.request.timeoutMs);
    const either = AbortSignal.any([signal, this.#end.signal]);
    const waiting = [...this.#topics.keys()];
    const work = async (): Promise<void> => {
      for (let topic = waiting.shift(); topic !== undefined && !either.aborted; topic = waiting.shift())
        await this.#search(topic, either);
    };
    // A search that has to wait sees the records that arrive meanwhile.
    if (turn !== undefined) this.#stored = undefined;
    try {
      if (turn !== undefined && !either.aborted) await Promise.race([turn, once(either, 'abort')]);
      await Promise.all(Array.from({ length: Math.min(TOPICS_AT_ONCE, waiting.length) }, work));
    } finally {
      clearTimeout(timer);
    }
    this.isComplete = !either.aborted && !this.#isCut && this.#failures.size === 0;
    const refused = this.failures.filter(({ error }) => error instanceof KafkaError);
    if (refused.length === 0 || refused.length < this.partitions) return;
    const [{ topic, gap, error }] = refused as [Failure];
    throw gap === undefined
      ? error
      : gapError(
          topic,
          refused.flatMap((each) => (each.topic === topic && each.gap) || []),
        );
  }

  /** The results so far. */
  findings(): Findings {
    return mergeFindings(
      this.request,
      [...this.#states.values()].flatMap(({ indexed, scanned }) => [...indexed, ...scanned]),
    );
  }

  progress(): SearchProgress {
    const sum = { scannedRecords: 0, scannedBytes: 0, indexedRecords: 0, totalRecords: 0 };
    for (const { progress } of this.#states.values())
      for (const name of Object.keys(sum) as (keyof SearchProgress)[]) sum[name] += progress[name];
    return sum;
  }

  /** The number of scanned records by topic. */
  scanned(): Map<string, number> {
    return new Map([...this.#states].map(([topic, { progress }]) => [topic, progress.scannedRecords]));
  }

  async #search(topic: string, signal: AbortSignal): Promise<void> {
    try {
      await this.#searchTopic(topic, signal);
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof KafkaError)) throw error;
      for (let partition = 0; partition < this.#partitionCounts.get(topic)!; partition++)
        this.#fail({ topic, partition, error });
    }
    const { indexed = [], scanned = [] } = this.#states.get(topic) ?? {};
    for (const { hits } of [...indexed, ...scanned]) for (const hit of hits) this.#keptLength += textLength(hit);
    const megabytes = Math.floor(KEPT_MB_MAX * memoryPlan(this.#services.config).scale);
    if (this.#keptLength <= megabytes * 2 ** 20) return;
    this.#end.abort();
    throw new SearchError(`the hits of all topics have more than ${megabytes} MB: lower size, or search fewer topics`);
  }

  async #searchTopic(topic: string, signal: AbortSignal): Promise<void> {
    let stored = await this.#storeOf(topic);
    let own = await topicTask(this.#services, this.#task, topic, stored[0]?.analyzer);
    if (this.request.isCurrent || own.types?.hasIds === true) {
      own = { ...own, marks: await this.#marks(topic, signal) };
      // The ranges have to include all records that have superseded others.
      stored = (await this.#index?.partitionsOf(topic, this.#topics.get(topic))) ?? [];
    }
    const request = this.#requests.getOrInsertComputed(own.analyzer, () => compileTask(own));
    const ranges =
      this.#ranges?.get(topic) ?? rangesAt(this.pit, topic, await this.#readableRanges(topic, request, stored));
    const query = { task: own, stored, address: this.#services.node.facts.kafka, user: this.user };
    for (const window of offsetWindows(request, ranges)) {
      await this.#searchRanges(query, request, window, signal);
      const { indexed = [], scanned = [] } = this.#states.get(topic) ?? {};
      const count = [...indexed, ...scanned].reduce((sum, { hits }) => sum + hits.length, 0);
      if (signal.aborted || count >= request.from + request.size) return;
    }
  }

  async #storeOf(topic: string): Promise<readonly StoredPartition[]> {
    const [topicId, known = []] = [this.#topics.get(topic)!, await this.#stored];
    return known[0]?.topicId === topicId ? known : ((await this.#index?.partitionsOf(topic, topicId)) ?? []);
  }

  /** Replaces what was found in the topic before. */
  async #searchRanges(
    query: IndexQuery,
    request: SearchRequest,
    ranges: readonly ScanRange[],
    signal: AbortSignal,
  ): Promise<void> {
    const { topic } = query.task;
    const progress = { scannedRecords: 0, scannedBytes: 0, indexedRecords: 0, totalRecords: countOf(ranges) };
    if (progress.totalRecords === 0) return;
    let state: TopicState = { indexed: [], scanned: [], progress };
    this.#keep(topic, state);
    const search = await this.#withStatistics(query, request, signal);
    const { task } = search;
    if (signal.aborted) return;
    const shares = this.#index && (await sharedLookUp(this.#index, search, request, ranges, signal));
    // The next page would begin behind the missing hits. When the time is up, no scan can find them.
    const isFinal = signal.aborted && (this.#ranges ?? this.pit) === undefined;
    const rest = (shares ?? [{ ranges, answer: undefined }]).flatMap(({ ranges: own, answer }) => {
      if (answer === undefined || (answer.findings.lacksHits === true && !isFinal)) return own;
      const indexedRecords = state.progress.indexedRecords + answer.records;
      state = { ...state, indexed: [...state.indexed, answer.findings], progress: { ...progress, indexedRecords } };
      if (!answer.isComplete) this.#isCut = true;
      return answer.rest;
    });
    this.#keep(topic, state);
    if (countOf(rest) === 0) return;
    const matcher = { program: workerFile('web/search/matcher'), parameter: task };
    const order = this.request.sort.time ?? 'newest';
    const starts: Starts = { timestampMs: 0, offsets: new Map() };
    // A scan takes at most one range for each partition, so several ranges need several rounds.
    for (const round of rounds(rest)) {
      const before = state;
      await this.#shorten(topic, starts);
      for await (const event of this.#scanner.scan(
        {
          topic,
          ranges: round,
          order,
          matcher,
          hitsMax: Number.POSITIVE_INFINITY,
          starts: starts.offsets,
          held: heldIn(ranges),
        },
        signal,
      )) {
        const { scannedRecords, scannedBytes, unreadable } = event.progress;
        if (unreadable !== undefined) this.#noteUnreadable(topic, unreadable);
        state = {
          ...before,
          scanned: [...before.scanned, ...((event.summaries ?? []) as readonly Findings[])],
          progress: {
            ...before.progress,
            scannedRecords: before.progress.scannedRecords + scannedRecords,
            scannedBytes: before.progress.scannedBytes + scannedBytes,
          },
        };
        this.#keep(topic, state);
        if (!event.isComplete) await this.#shorten(topic, starts);
        else if (starts.offsets.size > 0 && scannedRecords < countOf(round)) this.#isCut = true;
      }
    }
    if (state.scanned.some(({ isCut }) => isCut)) this.#isCut = true;
  }

  async #readableRanges(
    topic: string,
    request: SearchRequest,
    stored: readonly StoredPartition[],
  ): Promise<readonly ScanRange[]> {
    const { prefilter } = request.clause;
    const told = stored.flatMap(({ partition, readable }) =>
      readable === undefined ? [] : { partition, ...readable },
    );
    // Only ListOffsets can skip the records before a time, which saves a scan of what the store lacks.
    if (told.length === this.#partitionCounts.get(topic) && !Number.isFinite(boundsOf(prefilter, 'timestamp').min))
      return mayMatchIn(prefilter, topic)
        ? rangesWithin(prefilter, told).sort((a, b) => a.partition - b.partition)
        : [];
    // A point in time knows what was committed then.
    const options = { ...this.#gapOptions(topic), readUncommitted: this.pit !== undefined };
    return possibleRanges(this.#services.kafka, request, topic, options);
  }

  async #marks(topic: string, signal: AbortSignal): Promise<Marks> {
    const own = this.#pinned?.filter((range) => range.topic === topic);
    // A topic can get its first document with an id during a scroll.
    const pinned = own?.length === 0 && this.pit === undefined ? undefined : own;
    const kind = this.request.isCurrent ? 'current' : 'ids';
    return (await findMarks(this.#services, topic, kind, { ...this.#gapOptions(topic), pinned }, signal)).marks;
  }

  #gapOptions(topic: string): RangeOptions {
    return {
      onGap: (gap) => this.#fail({ topic, partition: gap.partition, error: gapError(topic, [gap]), gap }),
      description: this.#described.get(topic),
      // Wait once for elections, not again for each topic.
      patienceMs: this.#failures.size > 0 ? 0 : undefined,
    };
  }

  /** Keeps the first failure of each partition; of records that cannot be decoded, the oldest. */
  #fail(failure: Failure): void {
    const key = partitionKey(failure);
    const known = this.#failures.get(key);
    if (known === undefined || (failure.offset ?? -1) < (known.offset ?? -1)) this.#failures.set(key, failure);
  }

  /** The aggregations of all threads and topics stay in this thread's heap until the end, so they share one limit. */
  #keep(topic: string, state: TopicState): void {
    this.#aggregationBytes += aggregationBytesOf(state) - aggregationBytesOf(this.#states.get(topic));
    this.#states.set(topic, state);
    for (const { partition, offset, reason } of [...state.indexed, ...state.scanned].flatMap(
      ({ undecoded = [] }) => undecoded,
    )) {
      const message = `the value at offset ${offset} of partition ${partition} cannot be decoded: ${reason}`;
      this.#fail({ topic, partition, offset, error: new Error(message) });
    }
    const { aggregationBytesMax: bytesMax = Number.POSITIVE_INFINITY } = this.#task;
    if (this.#aggregationBytes > bytesMax) throw aggregationsTooLarge(bytesMax);
  }

  /** Records a failure: the other records are still searched, but the response must not look complete. */
  #noteUnreadable(topic: string, { partition, offset, reason }: NonNullable<ScanProgress['unreadable']>): void {
    const message = `the batch at offset ${offset} of partition ${partition} cannot be read and was left out: ${reason}`;
    this.#fail({ topic, partition, error: new Error(message) });
  }

  async #withStatistics(query: IndexQuery, { wanted }: SearchRequest, signal: AbortSignal): Promise<IndexQuery> {
    if (wanted.isEmpty) return query;
    const [{ kafka }, { task }] = [this.#services, query];
    const ranges = rangesAt(this.pit, task.topic, await resolveRange(kafka, task.topic, READABLE_ONLY));
    const statistics = await topicStatistics(ranges, this.#scanner, this.#index, query, signal);
    return { ...query, task: { ...task, statistics } };
  }

  /** Whether the requested count is reached, so that only better hits can change the response. */
  #hasCounted(): boolean {
    const { countMax, from, size } = this.request;
    const states = [...this.#states.values()];
    const total = states.reduce((sum, { indexed, scanned }) => sum + totalOf(indexed) + totalOf(scanned), 0);
    return needsOnlyBest(this.request) && total >= Math.max(countMax, from + size);
  }

  /**
   * Skips offsets that cannot change the response. Timestamps need not ascend, so only the log knows the offset before
   * which all records are too old.
   */
  async #shorten(topic: string, starts: Starts): Promise<void> {
    if (!this.#hasCounted()) return;
    const { sort, countLimit, from, size } = this.request;
    if (size === 0 || (sort.time === 'oldest' && countLimit === 'terminate_after')) return this.#end.abort();
    if (sort.time !== 'newest') return;
    const worstMs = this.findings().hits[from + size - 1]?.sort[0] as number | undefined;
    if (worstMs === undefined || worstMs <= starts.timestampMs) return;
    starts.timestampMs = worstMs;
    for (const range of await resolveRange(this.#services.kafka, topic, {
      ...READABLE_ONLY,
      from: { timestampMs: worstMs },
    }))
      starts.offsets.set(range.partition, range.from);
  }
}

/** The offsets at which a match can be. */
export async function possibleRanges(
  kafka: KafkaClient,
  request: SearchRequest,
  topic: string,
  options: Pick<RangeOptions, 'onGap' | 'patienceMs' | 'readUncommitted' | 'description'> = {},
): Promise<readonly ScanRange[]> {
  const { prefilter } = request.clause;
  const time = boundsOf(prefilter, 'timestamp');
  const partition = boundsOf(prefilter, 'partition');
  if (!mayMatchIn(prefilter, topic) || time.min > time.max) return [];
  // The end of a time range does not bound the offsets: a record of any age can follow a newer one.
  const ranges = await resolveRange(kafka, topic, {
    ...options,
    passesOpen: true,
    partitions: (each) => each >= partition.min && each <= partition.max,
    from: Number.isFinite(time.min) ? { timestampMs: time.min } : 'earliest',
  });
  return rangesWithin(prefilter, ranges);
}

function totalOf(all: readonly Findings[]): number {
  return all.reduce((sum, { total }) => sum + total, 0);
}

function aggregationBytesOf(state: TopicState | undefined): number {
  const all = state === undefined ? [] : [...state.indexed, ...state.scanned];
  return all.reduce((sum, { aggregationBytes }) => sum + aggregationBytes, 0);
}
