import { Analyzer } from '../../values/index.ts';
import type { Aggregations } from '../aggregations/aggregation.ts';
import { compileAggregations } from '../aggregations/compile.ts';
import { placeOf } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { type Compared, RequestFields } from '../document/request-fields.ts';
import type { Clause } from '../query/clause.ts';
import { compileWithHints } from '../query/compile.ts';
import type { TypedQuery } from '../query/context.ts';
import { Wanted } from '../score/statistics.ts';
import { durationMs } from '../time/calendar.ts';
import { dateStyle } from '../time/date-style.ts';
import { type FieldReader, parseFieldList } from './fields.ts';
import { type Highlighter, parseHighlight } from './highlight.ts';
import { Options } from './json-object.ts';
import { SearchError } from './search-error.ts';
import { parseSort, type Sort, type SortValue } from './sort.ts';
import { parseSource, type Source } from './source-filter.ts';
import { parseBody, type SearchTask } from './task.ts';

/** Elasticsearch's limit (index.max_result_window). Further hits come with search_after. */
export const HITS_MAX = 10_000;
/** Up to this many matches are counted exactly unless the request says otherwise, as in Elasticsearch. */
const COUNTED_USUALLY = 10_000;
/** Clients of Elasticsearch give up after 30 s. */
const TIMEOUT_MS = 25_000;
const TIMEOUT_MS_MAX = 3_600_000;

/** A request for a search, compiled. Each thread compiles it for itself, with the same `nowMs`. */
export interface SearchRequest extends Source {
  readonly clause: Clause;
  /** The standard analyzer until the request is compiled for a topic. */
  readonly analyzer: Analyzer;
  /** It has the option `analyzer`, which must be checked for each topic. */
  readonly namesAnalyzer: boolean;
  /**
   * The fields that matching, sorting and aggregating read, under their current names. A name covers the fields nested
   * in it and may be a pattern; `@timestamp` reads `value.@timestamp`. Rendering a hit needs its whole record.
   */
  readonly needed: readonly Field[];
  /** Their names as the request writes them. */
  readonly asked: ReadonlySet<string>;
  readonly compared: Compared;
  /** See RequestFields. */
  readonly mayReadAll: boolean;
  /** The statistics that `clause` needs for scoring. */
  readonly wanted: Wanted;
  /** The queries that have a `_name`. */
  readonly named: ReadonlyMap<string, Clause>;
  readonly typed: readonly TypedQuery[];
  readonly sort: Sort;
  readonly from: number;
  readonly size: number;
  /** Hits come after this one: its sort values, and perhaps its id. */
  readonly after: { readonly sort: readonly SortValue[]; readonly id: string | undefined } | undefined;
  /** Matches are counted up to here; then the total is a lower bound. */
  readonly countMax: number;
  /** Whether the response includes a total. */
  readonly hasTotal: boolean;
  /** The option that has asked to count no further than `countMax`. */
  readonly countLimit: 'track_total_hits' | 'terminate_after' | undefined;
  /** The total is a plain number, as before Elasticsearch 7. */
  readonly hasPlainTotal: boolean;
  /** Only the newest record of each key can match, unless it is a tombstone. */
  readonly isCurrent: boolean;
  /** These records, once they are known. */
  readonly marks: SearchTask['marks'];
  readonly collectsPlaces: boolean;
  readonly minScore: number;
  readonly hasScores: boolean;
  readonly fields: FieldReader | undefined;
  readonly highlight: Highlighter | undefined;
  readonly aggregations: Aggregations;
  /** The aggregations' definition, if the response must include their types. */
  readonly typedAggregations: unknown;
  readonly timeoutMs: number;
}

export function compileTask(task: SearchTask): SearchRequest {
  return compileRequest(parseBody(task.body), task.nowMs, task);
}

export function compileRequest(
  body: unknown,
  nowMs: number,
  {
    statistics = new Map(),
    aggregationBytesMax = Number.POSITIVE_INFINITY,
    formerNames,
    marks,
    ...task
  }: Partial<SearchTask> = {},
): SearchRequest {
  const names = new RequestFields(formerNames, task.types);
  const options = new Options(body ?? {}, 'search');
  const sort = parseSort(options.any('sort'), nowMs, names);
  const minScore = options.number('min_score') ?? 0;
  const hasScores = options.boolean('track_scores') === true || sort.usesScore || minScore > 0;
  const analyzer = new Analyzer(task.analyzer);
  const askedAnalyzers = new Set<string>();
  const wanted = new Wanted(analyzer);
  const named = new Map<string, Clause>();
  const scoring = hasScores ? { wanted, statistics } : undefined;
  const context = { nowMs, dates: dateStyle(nowMs), fields: names, analyzer, askedAnalyzers, scoring, named };
  const typed: TypedQuery[] = [];
  const clause = compileWithHints(options.any('query'), { ...context, typed });
  if (options.any('post_filter') !== undefined)
    throw new SearchError('[search] does not support [post_filter]: put the filter into the query');
  const size = options.integer('size', 0, HITS_MAX) ?? 10;
  const from = options.integer('from', 0, HITS_MAX) ?? 0;
  if (from + size > HITS_MAX)
    throw new SearchError(
      `[from] and [size] together may be ${HITS_MAX}: continue with [search_after]`,
      'illegal_argument_exception',
    );
  const after = parseAfter(options.any('search_after'), sort);
  if (after !== undefined && from > 0) throw new SearchError('[from] must be 0 with [search_after]');
  const total = parseTotal(options);
  const source = parseSource(options);
  const fields = parseFieldList(nowMs, names, options.any('docvalue_fields'), options.any('fields'));
  // Some clients always send an empty `script_fields`.
  const scripts = options.any('script_fields');
  if (scripts !== undefined && Object.keys(scripts ?? {}).length > 0)
    throw new SearchError('[search] does not support [script_fields]');
  const highlight = parseHighlight(options.any('highlight'), clause.marks, names, analyzer);
  if (options.has('aggs') && options.has('aggregations'))
    throw new SearchError('[search] cannot have both [aggs] and [aggregations]');
  const aggs = options.any('aggs') ?? options.any('aggregations');
  const aggregations = compileAggregations(aggs, context, aggregationBytesMax);
  const typedAggregations = options.boolean('typed_keys') === true ? aggs : undefined;
  const isCurrent = options.boolean('current') === true;
  const timeoutMs = parseTimeout(options.string('timeout'));
  for (const name of ['explain', 'profile', 'version', 'seq_no_primary_term'])
    if (options.boolean(name) === true) throw new SearchError(`[search] does not support [${name}]`);
  options.accept('aggregations', 'stats', 'batched_reduce_size', 'pre_filter_shard_size');
  options.end();
  checkAnalyzers(askedAnalyzers, task);
  return {
    clause,
    analyzer,
    namesAnalyzer: askedAnalyzers.size > 0,
    needed: names.needed,
    asked: names.asked,
    compared: names.compared,
    mayReadAll: names.mayReadAll,
    wanted,
    named,
    typed,
    sort,
    from,
    size,
    after,
    ...total,
    isCurrent,
    marks,
    collectsPlaces: task.collectsPlaces === true,
    minScore,
    hasScores,
    ...source,
    fields,
    highlight,
    aggregations,
    typedAggregations,
    timeoutMs,
  };
}

function checkAnalyzers(askedAnalyzers: ReadonlySet<string>, task: Partial<SearchTask>): void {
  for (const name of askedAnalyzers)
    if (task.analyzer !== undefined && name !== task.analyzer)
      throw new SearchError(
        `[analyzer] cannot be [${name}], because ${task.topic} has [${task.analyzer}]: remove the option, or change search.analyzer of the topic`,
      );
}

function parseAfter(given: unknown, { keys }: Sort): SearchRequest['after'] {
  if (given === undefined || given === null) return undefined;
  const values = Array.isArray(given) ? given : [given];
  if (values.length !== keys.length && values.length !== keys.length + 1)
    throw new SearchError(
      `[search_after] must have the [sort] values of the last hit, ${keys.length + 1} here`,
      'illegal_argument_exception',
    );
  const sort = keys.map((key, at) => key.read(values[at]));
  const id: unknown = values[keys.length];
  if (id !== undefined && placeOf(String(id)) === undefined)
    throw new SearchError(
      `[search_after] ends with [${String(id)}], which is no id: pass the [sort] values of the last hit`,
    );
  return { sort, id: id === undefined ? undefined : String(id) };
}

function parseTotal(options: Options): Pick<SearchRequest, 'countMax' | 'hasTotal' | 'countLimit' | 'hasPlainTotal'> {
  const hasPlainTotal = options.boolean('rest_total_hits_as_int') === true;
  const setting = options.string('track_total_hits') ?? (hasPlainTotal ? 'true' : undefined);
  const terminateAfter = options.integer('terminate_after', 0, Number.MAX_SAFE_INTEGER) ?? 0;
  const usual = { hasTotal: true, countLimit: undefined, hasPlainTotal };
  if (terminateAfter > 0) return { ...usual, countMax: terminateAfter, countLimit: 'terminate_after' };
  if (setting === undefined) return { ...usual, countMax: COUNTED_USUALLY };
  if (setting === 'true' || setting === '') return { ...usual, countMax: Number.POSITIVE_INFINITY };
  if (setting === 'false' || setting === '-1') return { ...usual, countMax: 0, hasTotal: false };
  if (!/^\d+$/.test(setting)) throw options.wrong('track_total_hits', 'true, false or a number');
  if (hasPlainTotal && Number(setting) < 2 ** 31 - 1)
    throw new SearchError('[rest_total_hits_as_int] cannot say that there are more matches than [track_total_hits]');
  return { ...usual, countMax: Number(setting), countLimit: 'track_total_hits' };
}

/** In Elasticsearch, `-1` and 0 mean no limit; here they mean an hour. */
function parseTimeout(text: string | undefined): number {
  if (text === undefined) return TIMEOUT_MS;
  if (text === '-1' || text === '0') return TIMEOUT_MS_MAX;
  return Math.min(durationMs(text), TIMEOUT_MS_MAX);
}
