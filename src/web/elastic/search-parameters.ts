import type { TopicChoice } from '../search/index.ts';
import { isObject, type JsonObject, Options, parseBody, SearchError } from '../search/index.ts';

type Query = Readonly<Record<string, string | undefined>>;

/** URL parameters that are copied into the body under the same name. */
const COPIED = [
  'size',
  'from',
  'timeout',
  'track_total_hits',
  'track_scores',
  'typed_keys',
  'terminate_after',
  'min_score',
  'current',
  'rest_total_hits_as_int',
  'source_form',
];
/** Parameters that have no meaning for topics, or are performance hints. */
const IGNORED = new Set([
  'pretty',
  'human',
  'error_trace',
  'expand_wildcards',
  'ignore_throttled',
  'preference',
  'routing',
  'request_cache',
  'max_concurrent_shard_requests',
  'max_concurrent_searches',
  'pre_filter_shard_size',
  'batched_reduce_size',
  'ccs_minimize_roundtrips',
  'search_type',
  'source_content_type',
  'lenient',
]);
const CHOICES = ['ignore_unavailable', 'allow_no_indices', 'allow_partial_search_results'];
/** What every route accepts. */
export const COMMON_PARAMETERS = [...CHOICES, ...IGNORED];
export const SEARCH_PARAMETERS = [
  ...COPIED,
  'q',
  'df',
  'default_operator',
  'sort',
  'source',
  '_source',
  '_source_includes',
  '_source_excludes',
  'analyze_wildcard',
  'docvalue_fields',
  'stored_fields',
  'stream',
  'values',
];

export const parameterSchema = {
  type: 'object',
  properties: {
    q: { type: 'string', description: 'A query in the language of Lucene, instead of one in the body' },
    default_operator: { type: 'string', enum: ['and', 'or', 'AND', 'OR'] },
    current: { type: 'string', description: 'true searches only the current record of each key' },
    size: { type: 'string', description: 'Hits in the answer, 10 by default' },
    from: { type: 'string', description: 'Hits to skip' },
    sort: { type: 'string', description: 'Such as timestamp:asc,partition' },
    timeout: { type: 'string', description: 'Such as 5s; the answer then has what was found until then' },
    track_total_hits: { type: 'string', description: 'true counts all matches; a number counts up to it' },
    scroll: {
      type: 'string',
      description: 'Such as 1m: begins a scroll through all matches; without sort, in the order of the log',
    },
    source_form: {
      type: 'string',
      description: 'record: the _source of a document from _bulk is its whole record too, with key and headers',
    },
    filter_path: { type: 'string', description: 'The parts of the answer to keep, such as hits.hits._source' },
    stream: { type: 'string', description: 'true sends the answer as it grows, one JSON object a line' },
    values: {
      type: 'string',
      description: 'text: a stream has each _source as JSON text, so that JavaScript changes no numbers',
    },
  },
} as const;

/** Merges the URL parameters into the body. */
export function requestBody(query: Query, body: unknown): JsonObject {
  checkParameters(query, SEARCH_PARAMETERS);
  const given = body ?? (query['source'] === undefined ? {} : parseBody(query['source']));
  if (!isObject(given)) throw new SearchError('the request must be a JSON object');
  const joined: Record<string, unknown> = { source_form: 'document', ...given };
  for (const name of COPIED) if (query[name] !== undefined) joined[name] = query[name];
  const { q, df, sort, _source, _source_includes: includes, _source_excludes: excludes } = query;
  if (q !== undefined) {
    const { default_operator, analyze_wildcard } = query;
    joined['query'] = { query_string: { query: q, default_operator, default_field: df, analyze_wildcard } };
  }
  const idle = ['df', 'default_operator', 'analyze_wildcard'].find((name) => query[name] !== undefined);
  if (q === undefined && idle !== undefined)
    throw new SearchError(
      `the parameter [${idle}] needs [q]: for a query in the body, set it there`,
      'illegal_argument_exception',
    );
  for (const name of ['docvalue_fields', 'stored_fields'])
    if (query[name] !== undefined) joined[name] = query[name].split(',');
  if (sort !== undefined) joined['sort'] = sort.split(',');
  if (_source !== undefined)
    joined['_source'] = _source === 'true' || _source === 'false' ? _source === 'true' : _source.split(',');
  if (includes !== undefined || excludes !== undefined)
    joined['_source'] = { includes: includes?.split(',') ?? [], excludes: excludes?.split(',') ?? [] };
  return joined;
}

/** Reads the topic options from URL parameters, or from a header line of `_msearch`. */
export function choiceIn(given: JsonObject): TopicChoice {
  const options = new Options(given, 'search');
  // Unlike other values of these two, these would choose fewer records.
  if (options.string('preference')?.startsWith('_shards:') === true)
    throw new SearchError(
      '[preference] does not support [_shards]: query the field partition',
      'illegal_argument_exception',
    );
  if (!/\b(open|all)\b/.test(String(given['expand_wildcards'] ?? 'open')))
    throw new SearchError('[expand_wildcards] needs open or all: every topic is open', 'illegal_argument_exception');
  return {
    ignoresUnavailable: options.boolean('ignore_unavailable'),
    needsTopic: options.boolean('allow_no_indices') === false,
    needsAll: options.boolean('allow_partial_search_results') === false,
  };
}

/** Refuses parameters that are neither in `own` nor ignored. */
export function checkParameters(given: JsonObject, own: readonly string[]): void {
  for (const name of Object.keys(given))
    if (!own.includes(name) && !COMMON_PARAMETERS.includes(name))
      throw new SearchError(`the parameter [${name}] is not supported`, 'illegal_argument_exception');
}
