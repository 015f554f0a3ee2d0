// Finds the nearest records of some topics for a user. Runs in the main thread.

import { setTimeout as pause } from 'node:timers/promises';
import { counted, workerFile } from '../../base/index.ts';
import { memoryPlan, type VectorMetric } from '../../config/index.ts';
import { formerNames } from '../../decoding/index.ts';
import type { VectorTopic, WebServices } from '../api/index.ts';
import { sharedReadPool } from '../read/index.ts';
import { beforeOpen, type Gap, gapError, gapWarnings, heldWarnings, resolveRange, topicSource } from '../scan/index.ts';
import type { Failure, Findings, RunningSearch } from '../search/index.ts';
import { chosenTopics, findField, SearchError, type TopicChoice } from '../search/index.ts';
import { scoreOf } from './closeness.ts';
import { EmbeddingService, ServiceError, serviceAddress } from './embedding-service.ts';
import { type Knn, NEIGHBORS_MAX } from './knn-request.ts';
import { isCovered } from './stored-counts.ts';
import type { TopicNearest } from './topic-nearest.ts';
import { NEEDS_FOLDER, sharedVectors } from './vector-store.ts';

/** Maximum size of the codes in memory: those of 1.4 million vectors with 384 dimensions. Others are read each time. */
const CACHE_BYTES = 96 * 2 ** 20;
/** Reading this many vectors takes a few milliseconds, and makes the search of a small topic exact. */
const READS_MIN = 1_000;
/** A scan of this many records is worth a hint. */
const MANY_RECORDS = 20_000;
/** A search that must be complete waits this long for the vectors of the newest records. */
const CATCH_UP_MS = 5_000;
const CATCH_UP_POLL_MS = 100;

export type NearRecord = TopicNearest['neighbors'][number] & {
  readonly topic: string;
  readonly metric: VectorMetric;
  readonly score: number;
};

/** The topics and limits of one request. */
export interface NearestScope {
  readonly services: WebServices;
  readonly expression: string;
  readonly choice?: TopicChoice | undefined;
  /** The options of the request that its inner searches share: `current` and `timeout`. */
  readonly shared: Readonly<Record<string, unknown>>;
  /** Runs an inner search. */
  readonly search: (expression: string, body: object, collectsPlaces?: boolean) => Promise<RunningSearch>;
  readonly signal: AbortSignal;
  /** The results need the beginning of their texts. */
  readonly needsPreviews?: boolean;
}

/** Its methods throw SearchError and KafkaError. */
export class NearestSearch {
  /** What the results lack. */
  readonly warnings = new Set<string>();
  /** Each also has a warning. The partition is -1 if it is unknown. */
  readonly failures: Failure[] = [];
  readonly hints = new Set<string>();
  /** Of all topics that were searched. */
  vectorCount = 0;
  readonly #scope: NearestScope;
  /** By model and text. */
  readonly #embedded = new Map<string, Float32Array>();

  constructor(scope: NearestScope) {
    this.#scope = scope;
  }

  /** The nearest first. */
  async nearest(knn: Knn): Promise<NearRecord[]> {
    const { services, expression, choice } = this.#scope;
    const chosen = await chosenTopics(services.kafka, expression, { ...choice, needsRead: true });
    const all = (await Promise.all(chosen.map(({ name }) => services.host.ownNode.ask('vectorTopics', name!)))).flat();
    const refusals = all.map((topic) => whyRefused(knn, topic));
    // A pattern leaves out the topics that have no such vectors.
    const isPattern = /^$|\*|_all/.test(expression) && refusals.includes(undefined);
    const refusal = isPattern ? undefined : refusals.find((each) => each !== undefined);
    if (refusal !== undefined) throw new SearchError(refusal, 'illegal_argument_exception');
    const found: NearRecord[] = [];
    for (const topic of all.filter((_, at) => refusals[at] === undefined))
      found.push(...(await this.#inTopic(knn, topic)));
    if (knn.closenessMin !== undefined && found.length >= NEIGHBORS_MAX)
      this.warnings.add(`only the nearest ${NEIGHBORS_MAX} records count`);
    return found.sort((a, b) => b.score - a.score).slice(0, knn.count);
  }

  /** Runs an inner search, and takes over its warnings. */
  async search(expression: string, body: object, collectsPlaces = false): Promise<Findings> {
    const running = await this.#scope.search(expression, { ...this.#scope.shared, ...body }, collectsPlaces);
    this.#scope.signal.throwIfAborted();
    if (running.isTimedOut) throw tooSlow();
    for (const warning of [...running.warnings(), ...running.advice.warnings]) this.warnings.add(warning);
    this.failures.push(...running.failures);
    for (const hint of running.advice.hints ?? []) this.hints.add(hint);
    return running.findings();
  }

  async #inTopic(knn: Knn, own: VectorTopic): Promise<NearRecord[]> {
    const { services, signal, shared } = this.#scope;
    const { kafka, host, schemas, config } = services;
    const { topic, topicId, metric, source } = own;
    const store = host.shared.get(sharedVectors);
    const isStored = isOwnField(knn, own);
    const isInField = !isStored || source!.model === null;
    const folder = isStored ? store.folderOf(own) : undefined;
    if (!isInField && folder === undefined) throw new SearchError(NEEDS_FOLDER, 'illegal_argument_exception');
    const vector = typeof knn.target === 'string' ? await this.#embed(knn.target, own) : knn.target;
    checkVector(vector, metric, isStored ? source!.dimensions : null);
    const gaps: Gap[] = [];
    const committed = await resolveRange(kafka, topic, { onGap: (gap) => void gaps.push(gap), passesOpen: true });
    const ranges = beforeOpen(committed);
    if (this.#scope.choice?.needsAll === true && !isInField) {
      const endMs = performance.now() + CATCH_UP_MS;
      while (!isCovered(folder!, ranges) && store.errorOf(own) === null && performance.now() < endMs)
        await pause(CATCH_UP_POLL_MS, undefined, { signal });
    }
    const hidesSome = String(shared['current'] ?? false) !== 'false' || (await host.ownNode.ask('documentIds', topic));
    const isFiltered = knn.filter.length > 0 || hidesSome === true;
    const filtering = { query: { bool: { filter: knn.filter } }, size: 0, track_total_hits: true };
    const read = { topic, topicId, ranges, source: await topicSource(services, topicId) };
    const task = {
      topic,
      formerNames: await formerNames(schemas, topic),
      field: knn.field ?? source!.field,
      closenessMin: knn.closenessMin?.(metric) ?? Number.NEGATIVE_INFINITY,
      readsMin: READS_MIN,
      needsPreviews: this.#scope.needsPreviews === true && !isInField,
      cacheBytes: CACHE_BYTES * memoryPlan(config).scale,
      ...{ vector, metric, folder, isInField, count: knn.count },
    };
    const user = services.user?.name;
    const found = await store.inTurn(user, async () => {
      const allowed = isFiltered ? sortedOffsets(await this.search(topic, filtering, true)) : undefined;
      const pool = host.shared.get(sharedReadPool);
      const collector = { program: workerFile('web/vectors/nearest'), task: { ...task, allowed } };
      const partitions = await pool.partitionsOf(topic, topicId);
      return (await pool.run<TopicNearest>({ ...read, ...collector, partitions, user, thread: 'first' }, signal))
        .result;
    });
    if (folder === undefined && found.vectorCount === 0 && found.failure !== null)
      throw new SearchError(
        `[knn] finds no vector in ${topic} to compare: ${found.failure}`,
        'illegal_argument_exception',
      );
    const lacks = warningsOf(found, task, store.errorOf(own));
    for (const warning of [...gapWarnings(topic, gaps), ...heldWarnings(topic, committed), ...lacks])
      this.warnings.add(warning);
    for (const gap of gaps) this.failures.push({ topic, partition: gap.partition, error: gapError(topic, [gap]) });
    // Vectors always follow their records a little later, which is no failure while they advance.
    if (found.failedRecords > 0 || (found.lagRecords > 0 && store.errorOf(own) !== null))
      this.failures.push({ topic, partition: -1, error: new Error(lacks.join('; ')) });
    if (!isStored && found.scannedRecords >= MANY_RECORDS)
      this.hints.add(
        `${topic} had to be scanned. Its vectors are indexed with vector.enabled, vector.provider=field, vector.field and vector.dimensions`,
      );
    this.vectorCount += found.vectorCount;
    return found.neighbors.map((each) => ({ ...each, topic, metric, score: scoreOf(metric, each.closeness) }));
  }

  async #embed(text: string, { source }: VectorTopic): Promise<Float32Array> {
    const { services, signal } = this.#scope;
    const key = JSON.stringify([source!.model, source!.dimensions, source!.textLengthMax, text]);
    try {
      const service = new EmbeddingService(serviceAddress(services.config), source!);
      const cut = text.slice(0, source!.textLengthMax!).toWellFormed();
      if (!this.#embedded.has(key)) this.#embedded.set(key, (await service.embed([cut], undefined, signal))[0]!);
      return this.#embedded.get(key)!;
    } catch (error) {
      if (!(error instanceof ServiceError) || signal.aborted) throw error;
      const isTooLong = error.blamesInput && /\btokens\b/.test(error.message);
      const advice = isTooLong ? '; a lower vector.text.max.chars shortens texts' : '';
      throw new SearchError(
        `the query gets no vector: ${error.message}${advice}`,
        'status_exception',
        error.blamesInput ? 400 : 503,
      );
    }
  }
}

export function tooSlow(): SearchError {
  return new SearchError('the search for the nearest vectors took too long: raise [timeout]', 'timeout_exception', 504);
}

function isOwnField({ field }: Knn, { source }: VectorTopic): boolean {
  return source !== null && (field === undefined || findField(field).name === source.field);
}

/** Undefined if the topic can be searched. Any field can be scanned for vectors, but a text needs the topic's model. */
function whyRefused(knn: Knn, own: VectorTopic): string | undefined {
  const { topic, source } = own;
  const isText = typeof knn.target === 'string';
  if (!isText && knn.field !== undefined && knn.model === undefined) return undefined;
  if (source === null) return `${topic} has no vectors: set vector.enabled=true, and vector.field to its text`;
  if (!isOwnField(knn, own)) return `${topic} has vectors of ${source.field}, not of ${knn.field}`;
  if (source.model === null && (isText || knn.model !== undefined))
    return `the records of ${topic} bring their own vectors, so a query needs a vector too, and no model`;
  return (knn.model ?? source.model) === source.model
    ? undefined
    : `the vectors of ${topic} are of the model ${source.model}, not ${knn.model}`;
}

function checkVector(vector: Float32Array, metric: VectorMetric, dimensions: number | null): void {
  if (dimensions !== null && vector.length !== dimensions)
    throw new SearchError(
      `the query's vector has ${vector.length} dimensions, but the topic's vectors have ${dimensions}`,
      'illegal_argument_exception',
    );
  if (metric === 'cosine' && vector.every((each) => each === 0))
    throw new SearchError('the metric cosine needs a vector that is not zero', 'illegal_argument_exception');
}

function warningsOf(
  found: TopicNearest,
  { topic, field }: Record<'topic' | 'field', string>,
  error: string | null,
): string[] {
  const { lagRecords, failedRecords, failure, vectorCount, isCut } = found;
  const cause = error === null ? '' : `: ${error}`;
  return [
    lagRecords > 0 &&
      `the result is incomplete, because the vectors of ${topic} lag by up to ${counted(lagRecords, 'record')}${cause}`,
    failedRecords > 0 &&
      `the result lacks ${counted(failedRecords, 'record')} of ${topic} without a vector. The last cause: ${failure}`,
    vectorCount + lagRecords + failedRecords === 0 && `no record of ${topic} has ${field}`,
    isCut && `the result is incomplete, because most of the nearest records of ${topic} were just compacted`,
  ].filter((each) => each !== false);
}

function sortedOffsets({ places = [] }: Findings): Map<number, Float64Array> {
  const byPartition = Map.groupBy(places, ({ partition }) => partition);
  return new Map(
    [...byPartition].map(([partition, pieces]) => {
      const all = new Float64Array(
        new SharedArrayBuffer(pieces.reduce((sum, { offsets }) => sum + 8 * offsets.length, 0)),
      );
      let at = 0;
      for (const { offsets } of pieces.sort((a, b) => a.offsets[0]! - b.offsets[0]!)) {
        all.set(offsets, at);
        at += offsets.length;
      }
      // Threads of a scan take turns within a partition.
      const isSorted = pieces.every(
        ({ offsets }, index) => (pieces[index + 1]?.offsets[0] ?? Infinity) > offsets[offsets.length - 1]!,
      );
      return [partition, isSorted ? all : all.sort()];
    }),
  );
}
