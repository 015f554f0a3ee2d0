// Searches with regular expressions, slop, pipeline aggregations and empty buckets of terms.
import type { Dice } from '../support/random-documents.ts';
import { PLAIN_WORDS } from './documents.ts';
import type { Json } from './recorded.ts';

/** Only words of texts have these, so that it does not matter that Chronik also compares whole texts. */
const OF_WORDS = [
  'ref[a-z]+',
  '(card|cart)',
  'refunds?',
  'sm[^ .]th',
  'err[o]{1,2}r',
  '<1-50>',
  'ord"er"',
  'us[a-z]*_id',
];
const ATOMS = [
  ...'aaeinnoprS. @#~^$',
  '[a-f]',
  '[^a-m]',
  '\\w',
  '\\W',
  '\\d',
  '\\s',
  '\\-',
  '"in "',
  '()',
  '.*',
  '.*',
  '.+',
  '[\\w-]',
  'Anna',
  'open',
  'cart',
  '<0-42>',
  '<01-12>',
  '😀',
];

function pattern(dice: Dice, depth = 0): string {
  const piece = (): string =>
    (depth < 2 && dice.chance(25) ? `(${pattern(dice, depth + 1)})` : dice.pick(ATOMS)) +
    (dice.chance(35) ? dice.pick(['?', '*', '+', '{2}', '{0,3}', '{1,}']) : '');
  const sequence = (): string => [piece(), ...dice.list(2, piece)].join('') + (dice.chance(50) ? '.*' : '');
  return dice.chance(30) ? sequence() + dice.pick(['|', '|', '&']) + sequence() : sequence();
}

function regexpQuery(dice: Dice): Json {
  if (dice.chance(15)) return { regexp: { note: dice.pick(OF_WORDS) } };
  if (dice.chance(15))
    return {
      query_string: { query: `note:/${dice.pick(OF_WORDS).replace('ref', 'REF')}/ ${dice.pick(['', 'AND card'])}` },
    };
  const more = dice.pick([
    {},
    {},
    { case_insensitive: true },
    { flags: 'INTERVAL|EMPTY|ANYSTRING' },
    { flags: 'NONE' },
  ]);
  return {
    regexp: {
      [dice.pick(['status.keyword', 'customer.name.keyword', 'tags.keyword'])]: { value: pattern(dice), ...more },
    },
  };
}

function sloppyQuery(dice: Dice): Json {
  const words = PLAIN_WORDS.slice(0, dice.pick([4, 24]));
  const query = [dice.pick(words), dice.pick(words), ...dice.list(2, () => dice.pick(words))].join(' ');
  const slop = dice.pick([1, 2, 3, 5, 10, 40]);
  return dice.pick([
    { match_phrase: { note: { query, slop } } },
    { multi_match: { query, slop, type: 'phrase', fields: ['note', 'title'] } },
    { query_string: { query: `note:"${query}"~${slop}` } },
    { query_string: { query: `"${query}"`, default_field: 'note', phrase_slop: slop } },
    { simple_query_string: { query: `"${query}"~${dice.pick([slop, ''])}`, fields: ['note'] } },
  ]);
}

function pipelineAggregation(dice: Dice): Json {
  const path = dice.pick([
    '_count',
    '_key',
    'total',
    'mean',
    'all.max',
    'all[min]',
    'paid>total',
    'paid>_count',
    'share[50.0]',
  ]);
  const total = { sum: { field: 'price' } };
  const gaps = dice.pick([{}, { gap_policy: 'skip' }, { gap_policy: 'insert_zeros' }]);
  const isTime = dice.chance(50);
  const aggs = {
    ...(dice.chance(40) && {
      again: { [dice.pick(['derivative', 'cumulative_sum'])]: { buckets_path: dice.pick(['change', 'sum']) } },
    }),
    total,
    mean: { avg: { field: 'qty' } },
    all: { stats: { field: 'qty' } },
    share: { percentiles: { field: 'qty', percents: [50] } },
    paid: { filter: { term: { paid: true } }, aggs: { total } },
    change: {
      derivative: { buckets_path: path, ...gaps, ...(isTime && dice.pick([{}, { unit: '1m' }, { unit: 'day' }])) },
    },
    sum: { cumulative_sum: { buckets_path: path } },
  };
  const overTime = dice.pick([
    { date_histogram: { field: '@timestamp', fixed_interval: dice.pick(['30m', '2h']) } },
    { auto_date_histogram: { field: '@timestamp', buckets: 15 } },
  ]);
  return { ...(isTime ? overTime : { histogram: { field: 'qty', interval: dice.pick([4, 10]) } }), aggs };
}

function emptyTerms(dice: Dice): Json {
  const field = dice.pick(['status.keyword', 'customer.name.keyword', 'qty', 'paid']);
  const order = dice.pick([{}, { order: { _key: 'desc' } }, { order: { _count: 'asc' } }]);
  const missing = field.endsWith('keyword') && dice.chance(30) && { missing: 'none' };
  const terms = {
    terms: { field, min_doc_count: 0, size: dice.pick([3, 10, 100]), ...order, ...missing },
    aggs: { total: { sum: { field: 'price' } } },
  };
  return dice.chance(30) ? { histogram: { field: 'price', interval: 50 }, aggs: { inner: terms } } : terms;
}

export function extraSearch(dice: Dice): Json {
  const query = { match: { note: dice.pick(PLAIN_WORDS) } };
  const [kind, hits] = [dice.below(10), { _source: false, size: 8 }];
  if (kind < 4) return { ...hits, query: regexpQuery(dice), sort: ['timestamp'] };
  if (kind < 7) return { ...hits, query: sloppyQuery(dice), sort: ['_score'] };
  if (kind < 8)
    return {
      ...hits,
      query: { query_string: { query: dice.pick(['qty > 42', 'card >42', 'qty:>42', 'card <= 7']) } },
      sort: ['timestamp'],
    };
  return {
    query,
    size: 0,
    aggs: { a: kind < 9 ? pipelineAggregation(dice) : emptyTerms(dice) },
    typed_keys: kind < 9 && dice.chance(20),
  };
}
