// A request for each clause and aggregation in the table of docs/search.md.
import { timeOf } from '../queries/container-logs.ts';
import type { Shape } from './shapes.ts';

/** Elasticsearch stops at 50 words for a prefix or a fuzzy word, and Chronik takes all. */
const ALL_WORDS = { max_expansions: 1_000 };

function clauses(
  { text, label, keyword, id, number, words, phrase }: Shape,
  ids: readonly string[],
): Record<string, object> {
  const [frequent, middling, rare] = words;
  const match = (query: string, options = {}) => ({ match: { [text]: { query, ...options } } });
  const misspelt = `${rare.slice(0, 3)}q${rare.slice(4)}`;
  return {
    'match, one word': match(middling),
    'match, any word': match(words.join(' ')),
    'match, all words': match(`${frequent} ${phrase[0]}`, { operator: 'and' }),
    minimum_should_match: match([...words, ...phrase].join(' '), { minimum_should_match: 2 }),
    match_phrase: { match_phrase: { [text]: phrase.join(' ') } },
    'match_phrase with slop': { match_phrase: { [text]: { query: `${phrase[0]} ${phrase[2]}`, slop: 2 } } },
    match_phrase_prefix: {
      match_phrase_prefix: { [text]: { query: `${phrase[1]} ${phrase[2].slice(0, 4)}`, ...ALL_WORDS } },
    },
    match_bool_prefix: { match_bool_prefix: { [text]: `${rare} ${middling.slice(0, 5)}` } },
    multi_match: {
      multi_match: { query: `${middling} ${keyword}`, fields: [text, `${label}^2`], type: 'most_fields' },
    },
    'query_string in all fields': { query_string: { query: `${middling} OR ${rare}` } },
    simple_query_string: { simple_query_string: { query: `"${phrase.join(' ')}" | ${rare}`, fields: [text] } },
    term: { term: { [`${label}.keyword`]: keyword } },
    terms: { terms: { [text]: words } },
    prefix: { prefix: { [text]: middling.slice(0, 4) } },
    'wildcard at the end': { wildcard: { [text]: `${middling.slice(0, 2)}?${middling.slice(3, 5)}*` } },
    'wildcard at the start': { wildcard: { [text]: `*${rare.slice(2)}` } },
    regexp: { regexp: { [text]: `(${rare}|${middling.slice(0, 3)}[a-z]+)` } },
    fuzzy: { fuzzy: { [text]: { value: misspelt, fuzziness: 2, ...ALL_WORDS } } },
    'range of numbers': { range: { [number]: { gte: 100, lt: 5_000 } } },
    'range of times': { range: { time: { gte: timeOf(1_000), lt: timeOf(60_000) } } },
    exists: { exists: { field: id } },
    ids: { ids: { values: ids } },
    bool: { bool: { must: match(frequent), should: match(middling), filter: { range: { [number]: { gte: 10 } } } } },
    'bool with must_not': { bool: { must_not: match(frequent) } },
    constant_score: { constant_score: { filter: match(middling) } },
    dis_max: { dis_max: { queries: [match(middling), match(rare)], tie_breaker: 0.3 } },
    match_all: { match_all: {} },
    match_none: { match_none: {} },
  };
}

function aggregations({ text, label, id, number, words }: Shape): Record<string, object> {
  const minutes = { date_histogram: { field: 'time', fixed_interval: '5m' } };
  const metrics = ['stats', 'extended_stats', 'avg', 'min', 'max', 'sum', 'value_count', 'percentiles'];
  const withWord = (word: string) => ({ match: { [text]: word } });
  return {
    'terms, few values': { terms: { field: `${label}.keyword`, size: 50, missing: 'none' } },
    'terms, many values': { terms: { field: `${id}.keyword`, size: 5, shard_size: 1_000 } },
    'terms with a metric': {
      terms: { field: `${label}.keyword`, size: 50 },
      aggs: { own: { max: { field: number } } },
    },
    date_histogram: minutes,
    auto_date_histogram: { auto_date_histogram: { field: 'time', buckets: 20 } },
    histogram: { histogram: { field: number, interval: 10_000 } },
    range: { range: { field: number, ranges: [{ to: 100 }, { from: 100, to: 10_000 }, { from: 10_000 }] } },
    date_range: { date_range: { field: 'time', ranges: [{ to: timeOf(5_000) }, { from: timeOf(5_000) }] } },
    filter: { filter: withWord(words[1]) },
    filters: { filters: { filters: words.map(withWord), other_bucket: true } },
    missing: { missing: { field: `${label}.keyword` } },
    ...Object.fromEntries(metrics.map((name) => [name, { [name]: { field: number } }])),
    cardinality: { cardinality: { field: `${id}.keyword` } },
    derivative: { ...minutes, aggs: { own: { derivative: { buckets_path: '_count' } } } },
    cumulative_sum: { ...minutes, aggs: { own: { cumulative_sum: { buckets_path: '_count' } } } },
  };
}

export interface Request {
  readonly title: string;
  readonly kind: 'count' | 'by score' | 'by time' | 'aggregation';
  readonly body: object;
}

/** `ids`: those of some records. */
export function requestsFor(shape: Shape, ids: readonly string[]): Request[] {
  const all = Object.entries(clauses(shape, ids));
  const some = { match: { [shape.text]: shape.words[0] } };
  return [
    ...all.flatMap(([title, query]): Request[] => [
      { title, kind: 'count', body: { query, size: 0, track_total_hits: true } },
      { title, kind: 'by score', body: { query, size: 10, sort: ['_score'] } },
      { title, kind: 'by time', body: { query, size: 50, sort: [{ time: 'desc' }] } },
    ]),
    ...Object.entries(aggregations(shape)).flatMap(([title, by]): Request[] => [
      { title, kind: 'aggregation', body: { size: 0, aggs: { by } } },
      { title: `${title}, of a word`, kind: 'aggregation', body: { size: 0, query: some, aggs: { by } } },
    ]),
  ];
}
