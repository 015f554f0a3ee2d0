import { type Dice, FIELDS, WORDS } from './random-documents.ts';

const ALL_FIELDS = [
  ...FIELDS,
  'value',
  'value.status',
  'key',
  'headers',
  'headers.source',
  '*',
  'status.keyword',
  'customer.*',
  'nothing',
  'partition',
  'topic',
];

function someText(dice: Dice): string {
  return [dice.pick(WORDS), ...dice.list(2, () => dice.pick(WORDS))].join(' ');
}

function firstMs(dice: Dice, timesMs: readonly number[]): number {
  return dice.pick(timesMs);
}

/** A query of any kind that is supported. */
export function randomQuery(dice: Dice, timesMs: readonly number[], depth = 0): object {
  const field = dice.pick(ALL_FIELDS);
  const word = dice.pick(WORDS);
  const some = (): object[] => dice.list(3, () => randomQuery(dice, timesMs, depth + 1));
  const kinds: readonly (() => object)[] = [
    () => ({ match: { [field]: someText(dice) } }),
    () => ({ match: { [field]: { query: someText(dice), operator: 'and' } } }),
    () => ({ match: { [field]: { query: someText(dice), minimum_should_match: '75%' } } }),
    () => ({ match: { [field]: dice.pick([42, -5, 1000, 3.14]) } }),
    () => ({ match_phrase: { [field]: someText(dice) } }),
    () => ({ match_phrase_prefix: { [field]: someText(dice).slice(0, -1) } }),
    () => ({ fuzzy: { [field]: `${word}${dice.pick(['', 'x', 'xy'])}` } }),
    () => ({ match: { [field]: { query: someText(dice), fuzziness: dice.pick(['AUTO', 1, 2]) } } }),
    () => ({ term: { [field]: dice.pick<unknown>([word, 42, -5, 1000, true, '42.0']) } }),
    () => ({ term: { [field]: { value: word, case_insensitive: true } } }),
    () => ({ terms: { [field]: dice.list(3, () => dice.pick<unknown>([...WORDS, 42, 500])) } }),
    () => ({ prefix: { [field]: word.slice(0, 1 + dice.below(4)) } }),
    () => ({ prefix: { [field]: { value: word.slice(0, 1 + dice.below(4)), case_insensitive: true } } }),
    () => ({ wildcard: { [field]: `${word.slice(0, 2)}*${word.slice(-1)}` } }),
    () => {
      const [text, from] = [someText(dice), dice.below(6)];
      const value = `${from > 0 ? '*' : ''}${text.slice(from, from + 1 + dice.below(8)).toWellFormed()}${dice.pick(['*', '?', '?*', ''])}`;
      return { wildcard: { [field]: { value, case_insensitive: dice.below(2) === 0 } } };
    },
    () => ({
      regexp: {
        [field]: `${dice.pick(['', '.*', '.?'])}${word.replace(/\W/g, '.').slice(dice.below(2))}${dice.pick(['', '?', '.*', '|x'])}`,
      },
    }),
    () => ({
      range: {
        [dice.pick(FIELDS)]: dice.pick<object>([{ gte: 1 }, { gt: -1, lte: 42 }, { lt: 'b' }, { gte: '2026-03-01' }]),
      },
    }),
    () => ({ range: { timestamp: { gte: firstMs(dice, timesMs), lt: firstMs(dice, timesMs) } } }),
    () => ({ range: { offset: { gt: dice.below(100), lte: 100 + dice.below(200) } } }),
    () => ({ term: { partition: dice.below(3) } }),
    () => ({ exists: { field } }),
    () => ({ ids: { values: dice.list(3, () => `random-${dice.below(2)}-${dice.below(250)}`) } }),
    () => ({ match_all: {} }),
    () => ({
      multi_match: {
        query: someText(dice),
        fields: [field, dice.pick(ALL_FIELDS)],
        type: dice.pick(['best_fields', 'cross_fields', 'phrase', 'bool_prefix']),
      },
    }),
    () => ({
      query_string: {
        query: `anna ${dice.pick(['AND', 'OR', '-', ''])} ${dice.pick(['smith', 'status:anna', 'ka*', '"order-42"', 'amount:>1', 'amount:42', '_exists_:tags', '-5'])}`,
        default_operator: dice.pick(['and', 'or']),
      },
    }),
    () => ({
      simple_query_string: { query: dice.pick(['anna smith', 'anna | kelvin', '+anna -smith', '"anna smith" ka*']) },
    }),
    () => ({ constant_score: { filter: randomQuery(dice, timesMs, depth + 1) } }),
    () => ({ bool: { must: some(), must_not: some(), should: some() } }),
    () => ({ bool: { filter: some(), should: some(), minimum_should_match: 1 } }),
    () => ({
      bool: { must: [randomQuery(dice, timesMs, depth + 1)], must_not: [randomQuery(dice, timesMs, depth + 1)] },
    }),
  ];
  return dice.pick(depth > 2 ? kinds.slice(0, -4) : kinds)();
}

const AGGREGATIONS: readonly object[] = [
  { terms: { field: 'status', size: 5 }, aggs: { most: { max: { field: 'amount' } } } },
  { terms: { field: 'partition' }, aggs: { times: { auto_date_histogram: { field: 'timestamp', buckets: 7 } } } },
  {
    date_histogram: { field: 'timestamp', fixed_interval: '10m' },
    aggs: { names: { cardinality: { field: 'customer.name' } } },
  },
  { date_histogram: { field: 'timestamp', calendar_interval: 'hour', min_doc_count: 1 } },
  { histogram: { field: 'amount', interval: 100, min_doc_count: 1 } },
  { range: { field: 'amount', ranges: [{ to: 10 }, { from: 10, to: 600 }, { from: 600 }] } },
  { filter: { match: { value: 'anna' } }, aggs: { count: { value_count: { field: 'tags' } } } },
  { percentiles: { field: 'amount' } },
  { missing: { field: 'status' } },
  { min: { field: 'offset' } },
];

const SORTS: readonly unknown[] = [
  undefined,
  [{ timestamp: 'asc' }],
  ['_score'],
  [{ amount: { order: 'desc', missing: '_first' } }],
  ['status', { offset: 'asc' }],
  [{ partition: 'desc' }, 'offset'],
];

export function randomRequest(dice: Dice, timesMs: readonly number[]): Record<string, unknown> {
  const sort = dice.pick(SORTS);
  return {
    query: randomQuery(dice, timesMs),
    size: dice.pick([0, 3, 20, 1_000]),
    track_total_hits: true,
    ...(sort === undefined ? {} : { sort }),
    ...(dice.chance(40) ? { aggs: { a: dice.pick(AGGREGATIONS), b: dice.pick(AGGREGATIONS) } } : {}),
    ...(dice.chance(20) ? { highlight: { fields: { '*': {} } } } : {}),
    ...(dice.chance(20) ? { _source: ['status', 'key', 'customer.name'] } : {}),
  };
}
