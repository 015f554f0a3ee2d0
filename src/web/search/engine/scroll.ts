import { checkJsonLimits, isoTimeText } from '../../../base/index.ts';
import { Decimal, toJson } from '../../../decoding/index.ts';
import type { WebServices } from '../../api/index.ts';
import { resolveRange } from '../../scan/index.ts';
import { warningsOf } from '../advice/query-warnings.ts';
import { type FoundHit, textLength } from '../collect/tally.ts';
import { idOf } from '../document/document.ts';
import { assertReadable } from '../query/compile.ts';
import { isObject, type JsonObject, listOf } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { compileRequest, compileTask, type SearchRequest } from '../request/search-request.ts';
import { parseBody } from '../request/task.ts';
import { answerOf, hitText, shardsOf } from './answer.ts';
import type { SearchEngine } from './engine.ts';
import { idOfState, readScrollId, type ScrollState, type TopicRange } from './paging-ids.ts';
import { rangesAt } from './point-in-time.ts';
import { visibleHints } from './query-advice.ts';
import { possibleRanges, RunningSearch } from './running-search.ts';
import { topicTask } from './topic-task.ts';
import { chosenTopics, sameTopics, type TopicChoice, withRecords } from './topics.ts';

/** Characters of the hits of one page, as in a search. */
const PAGE_LENGTH_MAX = 64 * 1024 * 1024;

interface Page {
  readonly hits: readonly FoundHit[];
  readonly next: ScrollState;
}

/**
 * Serves one request of a scroll. A scroll returns all matches up to the end offsets at its first page: sorted, or else
 * in log order, partition by partition. An empty page ends a scroll, so a page that cannot be completed is an error.
 */
export class Scroll {
  readonly #engine: SearchEngine;
  readonly #services: WebServices;
  readonly #signal: AbortSignal;
  readonly #startMs = performance.now();

  constructor(engine: SearchEngine, services: WebServices, signal: AbortSignal) {
    this.#engine = engine;
    this.#services = services;
    this.#signal = signal;
  }

  /** The first page in JSON. Throws SearchError, KafkaError. */
  async open(expression: string, given: JsonObject, choice: TopicChoice): Promise<string> {
    const { kafka } = this.#services;
    const nowMs = Date.now();
    const body = { ...given, sort: listOf(given['sort']).length === 0 ? '_doc' : given['sort'] };
    const request = compileScroll(body, nowMs);
    const chosen = await chosenTopics(kafka, expression, { ...choice, needsRead: true });
    const ranges: TopicRange[] = [];
    const all: Omit<TopicRange, 'topicId'>[] = [];
    for (const { name, topicId } of await withRecords(kafka, chosen)) {
      const task = await topicTask(this.#services, { body: toJson(body), nowMs }, name!);
      const now = task.types?.hasIds === true ? await resolveRange(kafka, name!, { passesOpen: true }) : undefined;
      for (const range of now ?? []) all.push({ topic: name!, ...range });
      const possible = await possibleRanges(kafka, compileTask(task), name!);
      for (const range of rangesAt(now && { ranges: all }, name!, possible))
        ranges.push({ topic: name!, topicId, ...range });
    }
    const pinned = all.length === 0 ? undefined : all;
    const partitions = chosen.reduce((sum, topic) => sum + topic.partitions.length, 0);
    // With the default sort, counting ends as soon as track_total_hits allows.
    const counting = { track_total_hits: true, ...body, sort: [], size: 0 };
    const count = await this.#search(
      compileRequest(counting, nowMs),
      toJson(counting),
      { nowMs, pinned },
      ranges,
      true,
    );
    if (count.findings().total === 0) assertReadable(request.typed);
    const total: unknown = JSON.parse(answerOf(count, 0)).hits.total;
    const { warnings } = warningsOf(visibleHints(request.typed));
    return this.#page(request, { body: toJson(body), nowMs, partitions, total, ranges, pinned }, warnings);
  }

  /**
   * Returns the page that follows this scroll id. `hasPlainTotal`: the total is a number. Throws SearchError,
   * KafkaError.
   */
  async next(id: string, hasPlainTotal: boolean): Promise<string> {
    const state = readScrollId(id);
    checkJsonLimits(state.body);
    const request = compileScroll(parseBody(state.body), state.nowMs);
    await sameTopics(this.#services.kafka, state.ranges);
    const total = hasPlainTotal && isObject(state.total) ? state.total['value'] : state.total;
    return this.#page(request, { ...state, total });
  }

  async #page(request: SearchRequest, state: ScrollState, warnings: readonly string[] = []): Promise<string> {
    const body = parseBody(state.body) as JsonObject;
    const { hits, next } = await (isLogOrder(body, request)
      ? this.#inLogOrder(request, state)
      : this.#sorted(body, state));
    const head = JSON.stringify({
      _scroll_id: idOfState(next),
      took: Math.round(performance.now() - this.#startMs),
      timed_out: false,
      _shards: shardsOf(state.partitions, []),
      ...(warnings.length > 0 && { warnings }),
    });
    const total = state.total === undefined ? '' : `"total":${JSON.stringify(state.total)},`;
    const texts = hits.map((hit) => hitText(hit, request, false));
    return `${head.slice(0, -1)},"hits":{${total}"max_score":null,"hits":[${texts.join(',')}]}}`;
  }

  /** Each page is a search for the best hits after the last one. */
  async #sorted(body: JsonObject, state: ScrollState): Promise<Page> {
    const { after, nowMs, ranges } = state;
    checkJsonLimits(after ?? '');
    const own = { ...body, track_total_hits: false, search_after: after === undefined ? null : parseBody(after) };
    const request = compileRequest(own, nowMs);
    const { hits } = (await this.#search(request, toJson(own), state, ranges, true)).findings();
    await sameTopics(this.#services.kafka, ranges);
    const last = hits.at(-1);
    if (last === undefined || hits.length < request.size) return { hits, next: { ...state, ranges: [] } };
    // The values are not those that a hit shows, which a format may have rounded. JSON has no word for infinity.
    const values = last.sort.map((value) => {
      if (typeof value === 'object') return value && isoTimeText(value);
      return value === Infinity || value === -Infinity ? new Decimal(`${Math.sign(value)}e999`) : value;
    });
    return { hits, next: { ...state, after: toJson([...values, idOf(last)]) } };
  }

  async #inLogOrder(request: SearchRequest, state: ScrollState): Promise<Page> {
    const { size, timeoutMs } = request;
    const deadlineMs = performance.now() + timeoutMs;
    const ranges = [...state.ranges];
    const hits: FoundHit[] = [];
    let passed = 0;
    while (hits.length < size && ranges.length > 0) {
      if (performance.now() > deadlineMs) throw tooSlow();
      const range = ranges[0]!;
      // Steps grow with the offsets that the page has passed. The next page thus rereads at most that many plus its
      // size, and the whole scroll takes linear time.
      const to = Math.min(range.to, range.from + size + passed);
      const search = await this.#search(request, state.body, state, [{ ...range, to }], false);
      hits.push(...search.findings().hits.slice(0, size - hits.length));
      if (hits.reduce((sum, hit) => sum + textLength(hit), 0) > PAGE_LENGTH_MAX)
        throw new SearchError('the hits have more than 64 MB: lower size, or choose fields with _source');
      const from = hits.length === size ? hits.at(-1)!.offset + 1 : to;
      passed += Math.max(0, from - range.from);
      if (from < range.to) ranges[0] = { ...range, from };
      else ranges.shift();
    }
    // A topic may have been created again meanwhile.
    await sameTopics(this.#services.kafka, state.ranges.slice(0, state.ranges.length - ranges.length + 1));
    return { hits, next: { ...state, ranges } };
  }

  /** Searches the ranges, and throws unless the result is whole. */
  async #search(
    request: SearchRequest,
    body: string,
    { nowMs, pinned }: Pick<ScrollState, 'nowMs' | 'pinned'>,
    ranges: readonly TopicRange[],
    usesIndex: boolean,
  ): Promise<RunningSearch> {
    const plain = ({ partition, from, to, held }: TopicRange) => ({ partition, from, to, held });
    const running = new RunningSearch({
      services: this.#services,
      pool: usesIndex ? this.#engine.pool : undefined,
      topics: new Map(ranges.map(({ topic, topicId }) => [topic, topicId])),
      // Any failure fails the page, so the partitions need not be counted.
      partitionCounts: new Map(ranges.map(({ topic }) => [topic, 1])),
      request,
      task: { body, nowMs },
      pinned,
      ranges: new Map([...Map.groupBy(ranges, ({ topic }) => topic)].map(([topic, own]) => [topic, own.map(plain)])),
    });
    await this.#engine.run({ running, startMs: this.#startMs }, this.#signal);
    if (running.isTimedOut) throw tooSlow();
    const reason = this.#signal.aborted ? 'the client has disconnected' : running.failures[0]?.error.message;
    if (reason === undefined) return running;
    throw new SearchError(`the page would be incomplete: ${reason}`, 'search_phase_execution_exception', 503);
  }
}

/** Refuses options that need all matches for each page, or that have no meaning in a scroll. */
function compileScroll(body: unknown, nowMs: number): SearchRequest {
  const request = compileRequest(body, nowMs);
  const { size, from, after, hasScores, aggregations, countLimit } = request;
  const refusals: readonly (readonly [isRefused: boolean, what: string])[] = [
    [size === 0, '[size] 0'],
    [from > 0, '[from]'],
    [after !== undefined, '[search_after]'],
    [hasScores, '[_score], [min_score] and [track_scores]: use [pit] with [search_after]'],
    [!aggregations.isEmpty, '[aggs]: ask for them in a search of their own'],
    [countLimit === 'terminate_after', '[terminate_after]'],
  ];
  for (const [isRefused, what] of refusals)
    if (isRefused) throw new SearchError(`[scroll] does not support ${what}`, 'illegal_argument_exception');
  return request;
}

function isLogOrder(body: JsonObject, { sort: { keys } }: SearchRequest): boolean {
  const isByDoc = /"_(shard_)?doc(:asc)?"/.test(toJson(body['sort'] ?? null));
  return isByDoc && keys.length === 1 && keys[0]!.name === 'offset' && !keys[0]!.isDescending;
}

function tooSlow(): SearchError {
  const advice = 'begin the scroll with timeout=5m, or with track_total_hits=false, which skips counting';
  return new SearchError(`the page took too long: ${advice}`, 'timeout_exception', 504);
}
