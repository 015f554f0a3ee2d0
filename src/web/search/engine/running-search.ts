import { hash } from 'node:crypto';
import { once } from 'node:events';
import { workerFile } from '../../../base/index.ts';
import { type KafkaClient, KafkaError, partitionKey } from '../../../client/index.ts';
import { memoryPlan } from '../../../config/index.ts';
import { unresolvedWarning } from '../../../decoding/index.ts';
import type { MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import type { UserName, WebServices } from '../../api/index.ts';
import type { Setups } from '../../ingest/index.ts';
import {
  newestOffsets,
  type ReadPool,
  type ReadProgress,
  type ReadState,
  readTopic,
  readWhole,
  type TopicRead,
} from '../../read/index.ts';
import {
  beforeGap,
  type Gap,
  gapError,
  gapWarnings,
  offsetCount,
  type RangeOptions,
  READABLE_ONLY,
  resolveRange,
  type ScanProgress,
  type ScanRange,
  topicSource,
} from '../../scan/index.ts';
import { findMarks, type Marks, type StoredPartition } from '../../store/index.ts';
import type { QueryWarnings } from '../advice/query-warnings.ts';
import { aggregationsTooLarge } from '../aggregations/entries.ts';
import { bestHits, type Findings, mergeFindings, needsOnlyBest, textLength } from '../collect/tally.ts';
import type { FieldTypes } from '../document/field-types.ts';
import { boundsOf, mayMatchIn, rangesWithin } from '../query/prefilter.ts';
import { SearchError } from '../request/search-error.ts';
import { compileTask, type SearchRequest } from '../request/search-request.ts';
import type { SearchTask } from '../request/task.ts';
import { countedRecords, mergeStatistics, type Statistics } from '../score/statistics.ts';
import { offsetWindows } from './offset-windows.ts';
import type { PointInTime } from './paging-ids.ts';
import { rangesAt } from './point-in-time.ts';
import { readableRanges, toldRanges } from './readable-ranges.ts';
import { type SharedTask, topicTask } from './topic-task.ts';

/** Maximum number of topics that one search reads concurrently. */
const TOPICS_AT_ONCE = 4;
/** Maximum text of the best hits. */
const KEPT_MB_MAX = 128;
/** Records of a topic in which words are counted for scores. More would make each search slower, and hardly change the order. */
const SAMPLE_RECORDS = 50_000;
/** A count costs so little for each offset that with fewer, further threads or nodes only add their overhead. */
const SHARED_COUNT_MIN = 8_000_000;
/** The aggregations of finished topics are merged once they take this much more than twice the merged ones. */
const UNMERGED_BYTES = 2 ** 20;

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

type TopicState = Pick<ReadState<Findings>, 'results' | 'progress' | 'unresolved'>;

/** A topic of a search, and the request as its threads get it. */
type Target = Pick<TopicRead<Findings>, 'topic' | 'topicId' | 'analyzer' | 'partitions'> & {
  readonly task: SearchTask;
};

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
  /** Set by the engine: the warnings and failures of the preceding search for vectors. */
  earlier: Readonly<Record<'warnings' | 'hints', Iterable<string>>> & { readonly failures?: readonly Failure[] } = {
    warnings: [],
    hints: [],
  };
  /** What is declared about the fields of the topics that were searched, by topic. */
  readonly types = new Map<string, FieldTypes | undefined>();
  readonly #services: WebServices;
  readonly #pool: ReadPool | undefined;
  /** Topic ids by name. */
  readonly #topics: ReadonlyMap<string, string>;
  readonly #partitionCounts: ReadonlyMap<string, number>;
  readonly #described: ReadonlyMap<string | null, MetadataResponseTopic>;
  #stored: Promise<readonly StoredPartition[]> | undefined;
  readonly #setups: Setups | undefined;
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
  /** The best hits of the topics that were searched to their end. Their states have none. */
  #finishedHits: Findings['hits'] = [];
  /** The other results of these topics, most of them merged into the first. Their states have none. */
  #finished: Findings[] = [];

  constructor(options: {
    readonly services: WebServices;
    readonly pool: ReadPool | undefined;
    readonly topics: ReadonlyMap<string, string>;
    /** The number of partitions of each requested topic. */
    readonly partitionCounts: ReadonlyMap<string, number>;
    /** Saves requests for metadata. */
    readonly described?: readonly MetadataResponseTopic[];
    /** The store of some topic, as it was when the request arrived. */
    readonly stored?: Promise<readonly StoredPartition[]> | undefined;
    readonly setups?: Setups;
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
    this.#pool = options.pool;
    this.#topics = options.topics;
    this.#task = options.task;
    this.#ranges = options.ranges;
    this.#pinned = options.pinned ?? options.pit?.ranges;
    this.#stored = options.stored;
    this.#setups = options.setups;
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
    const unresolved = [...this.#states].flatMap(([topic, { unresolved: why }]) =>
      why === undefined ? [] : unresolvedWarning(topic, why),
    );
    return [...missing, ...unresolved];
  }

  /** Resolves when everything was searched, enough was found, the time is up, or `signal` is aborted. The wait for `turn` counts. */
  async run(signal: AbortSignal, turn?: Promise<void>): Promise<void> {
    const timer = setTimeout(() => {
      this.isTimedOut = true;
      this.#end.abort();
    }, this.request.timeoutMs);
    const either = AbortSignal.any([signal, this.#end.signal]);
    const waiting = mixed([...this.#topics.keys()]);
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
    return mergeFindings(this.request, this.#results(), this.#finishedHits);
  }

  progress(): ReadProgress {
    const sum = { scannedRecords: 0, scannedBytes: 0, indexedRecords: 0, totalRecords: 0 };
    for (const { progress } of this.#states.values())
      for (const name of Object.keys(sum) as (keyof ReadProgress)[]) sum[name] += progress[name];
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
    this.#finish(topic);
  }

  #results(): Findings[] {
    return [...this.#finished, ...[...this.#states.values()].flatMap(({ results }) => results)];
  }

  /** Merges the results of a topic with those before it, so that many topics need the memory of one. */
  #finish(topic: string): void {
    const state = this.#states.get(topic);
    if (state === undefined) return;
    const { request } = this;
    this.#finishedHits = bestHits(request, state.results, this.#finishedHits);
    this.#finished.push(...state.results.map((each) => ({ ...each, hits: [] })));
    this.#states.set(topic, { ...state, results: [] });
    const bytes = aggregationBytesOf(this.#finished);
    if (this.#topics.size > 1 && bytes > UNMERGED_BYTES + 2 * (this.#finished[0]?.aggregationBytes ?? 0)) {
      this.#finished = [mergeFindings(request, this.#finished)];
      this.#aggregationBytes += aggregationBytesOf(this.#finished) - bytes;
    }
    const megabytes = Math.floor(KEPT_MB_MAX * memoryPlan(this.#services.config).scale);
    if (this.#finishedHits.reduce((sum, hit) => sum + textLength(hit), 0) <= megabytes * 2 ** 20) return;
    this.#end.abort();
    throw new SearchError(
      `the hits of all topics have more than ${megabytes} MB: lower size, or choose fields with _source`,
    );
  }

  async #searchTopic(topic: string, signal: AbortSignal): Promise<void> {
    let stored = await this.#storeOf(topic);
    let own = await topicTask(this.#services, this.#task, topic, { setups: this.#setups, stored: stored[0] });
    this.types.set(topic, own.types);
    if (this.request.isCurrent || own.types?.hasIds === true) {
      own = { ...own, marks: await this.#marks(topic, signal) };
      // The ranges have to include all records that have superseded others.
      stored = (await this.#pool?.partitionsOf(topic, this.#topics.get(topic))) ?? [];
    }
    // Given ids can be at any offset.
    const variant = own.types?.hasIds === true ? `${own.analyzer} with ids` : own.analyzer;
    const request = this.#requests.getOrInsertComputed(variant, () => compileTask(own));
    const ranges =
      this.#ranges?.get(topic) ?? rangesAt(this.pit, topic, await this.#readableRanges(topic, request, stored));
    const target = { topic, topicId: this.#topics.get(topic)!, analyzer: own.analyzer, partitions: stored, task: own };
    for (const window of offsetWindows(request, ranges)) {
      await this.#searchRanges(target, request, window, signal);
      const count = this.#states.get(topic)?.results.reduce((sum, { hits }) => sum + hits.length, 0) ?? 0;
      if (signal.aborted || count >= request.from + request.size) return;
    }
  }

  async #storeOf(topic: string): Promise<readonly StoredPartition[]> {
    const [topicId, known = []] = [this.#topics.get(topic)!, await this.#stored];
    return known[0]?.topicId === topicId ? known : ((await this.#pool?.partitionsOf(topic, topicId)) ?? []);
  }

  /** Replaces what was found in the topic before. */
  async #searchRanges(
    target: Target,
    request: SearchRequest,
    ranges: readonly ScanRange[],
    signal: AbortSignal,
  ): Promise<void> {
    const { topic } = target;
    const progress = { scannedRecords: 0, scannedBytes: 0, indexedRecords: 0, totalRecords: offsetCount(ranges) };
    if (progress.totalRecords === 0) return;
    this.#keep(topic, { results: [], progress, unresolved: undefined });
    const statistics = request.wanted.isEmpty ? {} : { statistics: await this.#statistics(target, signal) };
    if (signal.aborted) return;
    const starts: Starts = { timestampMs: 0, offsets: new Map() };
    const { aggregationBytesMax = Number.POSITIVE_INFINITY } = this.#task;
    const isLargeCount = request.countMax === Number.POSITIVE_INFINITY && progress.totalRecords >= SHARED_COUNT_MIN;
    const isShared = !request.aggregations.isEmpty || isLargeCount;
    const read: TopicRead<Findings> = {
      ...target,
      ranges,
      program: workerFile('web/search/collect/search'),
      task: { ...target.task, ...statistics, earlier: this.#earlier() },
      order: request.sort.time ?? 'newest',
      starts: starts.offsets,
      // Each thread can have the same buckets, which must not exceed a limit that one thread would keep.
      mayShare: isShared ? (results) => 2 * aggregationBytesOf(results) <= aggregationBytesMax : undefined,
      // The next page would begin behind the missing hits. When the time is up, no scan can find them.
      isUsable: ({ lacksHits }) => lacksHits !== true || (signal.aborted && (this.#ranges ?? this.pit) === undefined),
    };
    for await (const state of readTopic(this.#services, this.#pool, read, signal)) {
      if (state.unreadable !== undefined) this.#noteUnreadable(topic, state.unreadable);
      const unresolved = [state, ...state.results].find((each) => each.unresolved !== undefined)?.unresolved;
      this.#keep(topic, { ...state, unresolved });
      this.#isCut ||= state.isCut || state.results.some(({ isCut }) => isCut);
      if (state.isScanning) await this.#shorten(topic, starts);
    }
  }

  /** Lets a topic skip what cannot outrank the hits of those before it. */
  #earlier(): NonNullable<SearchTask['earlier']> {
    const { from, size, sort } = this.request;
    // A search by offset widens its window until the topic itself has enough hits.
    const hit = sort.keys[0]!.name === 'offset' ? undefined : this.#finishedHits[from + size - 1];
    const last = hit && {
      topic: hit.topic,
      partition: hit.partition,
      offset: hit.offset,
      sort: hit.sort,
      score: hit.score,
    };
    return { total: totalOf(this.#finished), last };
  }

  /** Counts the words that the scores depend on. */
  async #statistics(target: Target, signal: AbortSignal): Promise<Statistics> {
    const { topic, partitions } = target;
    const all = await readableRanges(this.#services.kafka, topic, partitions, this.#partitionCounts.get(topic)!);
    let [left, sample] = [rangesAt(this.pit, topic, all), mergeStatistics([])];
    // Compaction, aborted transactions and a restore leave offsets without records.
    for (let count = SAMPLE_RECORDS; offsetCount(left) > 0 && !signal.aborted;) {
      const ranges = newestOffsets(left, count);
      const read = { ...target, ranges, program: workerFile('web/search/score/statistics') };
      sample = mergeStatistics([sample, ...(await readWhole<Statistics>(this.#services, this.#pool, read, signal))]);
      if (countedRecords(sample) >= SAMPLE_RECORDS / 4) break;
      const ends = new Map(ranges.map(({ partition, from }) => [partition, from]));
      const rest = left.map((range) => ({ ...range, to: ends.get(range.partition) ?? range.to }));
      const source = await topicSource(this.#services, target.topicId);
      left = await Promise.all(rest.map((range) => beforeGap(source, topic, range, signal)));
      if (offsetCount(rest) - offsetCount(left) < count) count *= 4;
    }
    return sample;
  }

  async #readableRanges(
    topic: string,
    request: SearchRequest,
    stored: readonly StoredPartition[],
  ): Promise<readonly ScanRange[]> {
    const { prefilter } = request.clause;
    const told = toldRanges(stored, this.#partitionCounts.get(topic)!);
    // Only ListOffsets can skip the records before a time, which saves a scan of what the store lacks.
    if (told !== undefined && !Number.isFinite(boundsOf(prefilter, 'timestamp').min))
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
    this.#aggregationBytes +=
      aggregationBytesOf(state.results) - aggregationBytesOf(this.#states.get(topic)?.results ?? []);
    this.#states.set(topic, state);
    for (const { partition, offset, reason } of state.results.flatMap(({ undecoded = [] }) => undecoded)) {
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

  /** Whether the requested count is reached, so that only better hits can change the response. */
  #hasCounted(): boolean {
    const { countMax, from, size } = this.request;
    const total = totalOf(this.#results());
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

/**
 * Topics that are named by day have ever newer records, so each would replace all hits of those before it. In an order
 * that has nothing to do with their records, few of them do.
 */
function mixed(topics: string[]): string[] {
  if (topics.length <= 2 * TOPICS_AT_ONCE) return topics;
  return topics
    .map((topic) => [hash('sha256', topic), topic] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, topic]) => topic);
}

function totalOf(all: readonly Findings[]): number {
  return all.reduce((sum, { total }) => sum + total, 0);
}

function aggregationBytesOf(all: readonly Findings[]): number {
  return all.reduce((sum, { aggregationBytes }) => sum + aggregationBytes, 0);
}
