import type { Dice } from '../support/random-documents.ts';
import { dateText, timeMs, ZONES } from './documents.ts';
import { dateLimit, KEYWORDS, NUMBERS, randomQuery, some } from './queries.ts';

const FORMATS = [
  'yyyy-MM-dd',
  'epoch_millis',
  "yyyy-MM-dd'T'HH:mm:ssXXX",
  'EEE, d MMM yy HH:mm Z',
  'date_time',
  'yyyyMMdd',
];

/** Within buckets, a field that no document has makes OpenSearch stop counting. */
function metric(dice: Dice, isOutermost: boolean): object {
  const field = dice.pick(NUMBERS);
  return dice.pick<object>([
    { [dice.pick(['avg', 'min', 'max', 'sum', 'stats', 'extended_stats'])]: { field, ...some(dice, { missing: 3 }) } },
    {
      [dice.pick(['avg', 'min', 'max', 'sum', 'stats'])]: {
        field: isOutermost ? dice.pick([field, 'nothing']) : field,
      },
    },
    {
      [dice.pick(['min', 'max', 'stats'])]: {
        field: dice.pick(['placed', '@timestamp', 'timestamp']),
        ...some(dice, { format: dice.pick(FORMATS) }),
      },
    },
    {
      [dice.pick(['value_count', 'cardinality'])]: {
        field: dice.pick([...KEYWORDS, ...NUMBERS, 'id', 'placed', 'paid']),
      },
    },
  ]);
}

function terms(dice: Dice): object {
  const [field, missing] = dice.pick<readonly [string, unknown]>([
    [dice.pick(KEYWORDS), 'none'],
    [dice.pick(KEYWORDS), 'open'],
    [dice.pick(NUMBERS), 0],
    ['id', 1],
    ['paid', false],
    ['placed', '2024-01-01'],
  ]);
  const direction = dice.pick(['asc', 'desc']);
  const by = dice.pick(['_key', '_count', 'm', 's.max', 's[avg]']);
  const options = some(dice, { size: 1 + dice.below(12), min_doc_count: 2, missing });
  // OpenSearch keeps only this many on a shard, and would answer with estimates.
  const own = { field, shard_size: 1_000, ...options };
  if (dice.chance(50)) return { terms: own };
  const aggs = { m: { [dice.pick(['avg', 'min', 'max', 'sum'])]: { field: 'price' } }, s: { stats: { field: 'qty' } } };
  return { terms: { ...own, order: { [by]: direction } }, ...(by.startsWith('_') ? {} : { aggs }) };
}

function buckets(dice: Dice): object {
  const zone = some(dice, { time_zone: dice.pick(ZONES) }, 60);
  const format = some(dice, { format: dice.pick(FORMATS) });
  const shape = some(dice, { keyed: true, order: dice.pick([{ _key: 'desc' }, { _count: 'desc' }]) }, 10);
  const bounds = some(dice, { extended_bounds: { min: Date.UTC(2024, 2, 30, 3), max: Date.UTC(2024, 3, 1, 7) } });
  const range = (make: () => unknown): object =>
    some(dice, { from: make(), to: make(), ...some(dice, { key: `k${dice.below(1e6)}` }) }, 70);
  // With a zone, OpenSearch takes milliseconds for what the clocks show there.
  const limit = (): unknown =>
    [dateLimit(dice)].find((each) => typeof each === 'string' || !('time_zone' in zone)) ?? dateText(dice);
  const offset = some(dice, { offset: dice.pick(['+6h', '-30m']) }, 15);
  const dates = { ...zone, ...offset, ...(shape['keyed'] === true ? {} : format), ...shape };
  return dice.pick<() => object>([
    () => terms(dice),
    () => terms(dice),
    () => ({
      histogram: {
        field: dice.pick(NUMBERS),
        interval: dice.pick([7.5, 10, 25]),
        ...shape,
        ...some(dice, { offset: 2, min_doc_count: 1, missing: 0, extended_bounds: { min: -30, max: 120 } }),
      },
    }),
    () => ({
      date_histogram: {
        field: 'placed',
        calendar_interval: dice.pick(['month', '1M', 'quarter', 'year']),
        ...dates,
        ...bounds,
      },
    }),
    () => ({
      date_histogram: {
        field: 'placed',
        ...dice.pick([
          { calendar_interval: dice.pick(['hour', 'day', '1w']) },
          { fixed_interval: dice.pick(['90m', '12h', '1d', '30d']) },
        ]),
        min_doc_count: dice.pick([1, 2]),
        ...dates,
      },
    }),
    () => ({
      date_histogram: {
        field: '@timestamp',
        ...dice.pick([
          { calendar_interval: dice.pick(['hour', 'day']) },
          { fixed_interval: dice.pick(['2h', '3h', '12h']) },
        ]),
        ...dates,
        ...bounds,
      },
    }),
    () => ({
      auto_date_histogram: {
        field: dice.pick(['placed', '@timestamp', 'timestamp']),
        ...zone,
        ...format,
        ...some(dice, { buckets: 1 + dice.below(20), minimum_interval: dice.pick(['hour', 'day', 'month']) }, 50),
      },
    }),
    () => ({
      range: {
        field: dice.pick(NUMBERS),
        ranges: [0, 1, 2].map(() => range(() => dice.pick([dice.below(200) / 4, 1e7, -5]))),
      },
    }),
    () => ({
      range: { field: 'qty', keyed: true, ranges: [{ to: 10 }, { from: 10, to: 20.5 }, { key: 'many', from: 20.5 }] },
    }),
    () => ({ date_range: { field: 'placed', ...zone, ranges: [0, 1].map(() => range(() => limit())) } }),
    () => ({ filter: randomQuery(dice, 2) }),
    () => ({
      filters: {
        filters: dice.pick<object>([{ a: randomQuery(dice, 2), b: randomQuery(dice, 2) }, [randomQuery(dice, 2)]]),
        ...some(dice, { other_bucket: true, other_bucket_key: 'rest' }),
      },
    }),
    () => ({ missing: { field: dice.pick([...KEYWORDS, 'qty', 'placed']) } }),
  ])();
}

function aggregation(dice: Dice, depth = 0): object {
  const meta = some(dice, { meta: { color: 'red' } }, 5);
  if (depth > 1 || dice.chance(depth === 0 ? 25 : 75)) return { ...metric(dice, depth === 0), ...meta };
  return { ...(dice.chance(35) && { aggs: { inner: aggregation(dice, depth + 1) } }), ...buckets(dice), ...meta };
}

function sortKey(dice: Dice): readonly [key: object, after: unknown] {
  const order = dice.pick(['asc', 'desc']);
  const missing = some(dice, { missing: dice.pick(['_first', '_last']) });
  const [field, after, own] = dice.pick<readonly [string, unknown, object]>([
    [
      dice.pick(KEYWORDS),
      dice.pick(['open', 'Anna Smith', 'card', '42']),
      some(dice, { missing: 'm', mode: dice.pick(['min', 'max']) }),
    ],
    [dice.pick(NUMBERS), dice.pick([5, '5', 20]), some(dice, { missing: 7 })],
    ['items.count', 3, { mode: dice.pick(['min', 'max']) }],
    ['id', dice.pick([9007199254740992n, 1353143788557567201n, '1353143788557567202']), {}],
    ['paid', dice.below(2), {}],
    [dice.pick(['placed', '@timestamp']), dice.pick<unknown>([timeMs(dice), dateText(dice)]), {}],
    ['timestamp', Date.UTC(2020, 5, 3), {}],
  ]);
  return [{ [field]: { order, ...missing, ...own } }, after];
}

/** Each has a sort, because without one Chronik gives the newest records first. */
export function randomSearch(dice: Dice): Record<string, unknown> {
  const kind = dice.below(10);
  const query = kind > 5 && dice.chance(50) ? { match_all: {} } : randomQuery(dice);
  const shared = { query, _source: false, ...some(dice, { track_total_hits: dice.pick([true, false, 20]) }, 10) };
  if (kind < 4) return { ...shared, sort: ['_score'], size: 8, ...some(dice, { min_score: 0.77 }, 5) };
  if (kind < 5) return { ...shared, sort: [{ timestamp: dice.pick(['asc', 'desc']) }], size: 20 };
  if (kind > 6) return { ...shared, size: 0, aggs: { a: aggregation(dice) }, ...some(dice, { typed_keys: true }, 10) };
  const keys = [sortKey(dice), ...dice.list(1, () => sortKey(dice))];
  const page = dice.chance(35)
    ? { search_after: keys.map(([, after]) => after) }
    : some(dice, { from: dice.below(30) });
  const fields = [
    dice.pick(['tags', 'qty', 'id', 'placed', 'timestamp']),
    { field: '@timestamp', format: dice.pick(FORMATS) },
  ];
  // Without an exact total, OpenSearch leaves out a shard whose values are all before search_after, and its missing ones with it.
  return {
    ...shared,
    track_total_hits: true,
    sort: keys.map(([key]) => key),
    size: 8,
    ...page,
    ...some(dice, dice.pick([{ fields }, { docvalue_fields: ['tags.keyword', 'items.count', 'placed'] }]), 20),
  };
}
