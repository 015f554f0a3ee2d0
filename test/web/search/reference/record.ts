// Asks OpenSearch the generated searches and stores its answers. compat/web/record-opensearch.sh starts it and runs this.

import { writeFileSync } from 'node:fs';
import { brotliCompressSync } from 'node:zlib';
import type { AnalyzerName } from '../../../../src/config/index.ts';
import { parseJson, toJson } from '../../../../src/decoding/index.ts';
import { Dice } from '../support/random-documents.ts';
import { randomValue } from './documents.ts';
import { extraSearch } from './extras.ts';
import { prose } from './prose.ts';
import { randomQuery } from './queries.ts';
import {
  type AnalyzedCollection,
  type Collection,
  type Json,
  RECORDED,
  RECORDED_ANALYZERS,
  RECORDED_EXTRAS,
  type RecordedSearch,
  TOPIC,
  timestampAt,
} from './recorded.ts';
import { randomSearch } from './searches.ts';

const COLLECTIONS = 3;
const DOCUMENTS = 100;
const SEARCHES = 2_000;

const [TEXTS, TEXT_SEARCHES] = [2_000, 700];

const CHAR_FILTERS = {
  joints: { type: 'pattern_replace', pattern: String.raw`[_:]|(?<!\d)\.|\.(?!\d)`, replacement: ' ' },
};
const FILTERS = { possessive: { type: 'stemmer', language: 'possessive_english' } };
const custom = (filter: string[], more = {}) => ({ tokenizer: 'standard', filter, ...more });
/** Only `english` is one of OpenSearch's own. */
const ANALYZERS: readonly (readonly [AnalyzerName, object])[] = [
  ['english', { type: 'english' }],
  ['english_folded', custom(['lowercase', 'asciifolding', 'possessive', 'stop', 'porter_stem'])],
  ['logs', custom(['lowercase'], { char_filter: ['joints'] })],
  ['standard_folded', custom(['lowercase', 'asciifolding'])],
];

const [address, firstSeed = '1', only] = process.argv.slice(2);
if (address === undefined) throw new Error('usage: record.ts ADDRESS [SEED [extras]]');

async function ask(method: string, path: string, body?: string): Promise<Json> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${address}${path}`, { method, headers, body: body ?? null });
  return parseJson(await response.text());
}

async function answerTo({ typed_keys = false, ...body }: Json): Promise<Json> {
  const { error, hits, aggregations } = await ask('POST', `/${TOPIC}/_search?typed_keys=${typed_keys}`, toJson(body));
  if (error !== undefined) return { error: error.root_cause[0]?.reason ?? error.caused_by?.reason ?? error.reason };
  const short = hits.hits.map(({ _index, ...hit }: Json) => hit);
  return { total: hits.total ?? null, hits: short, aggregations: aggregations ?? null };
}

async function record(dice: Dice, count: number, makeSearch: (dice: Dice) => Json, settings = {}): Promise<Collection> {
  const values = Array.from({ length: DOCUMENTS }, (_, offset) => randomValue(dice, offset === 0));
  const lines = values.flatMap((value, offset) => [
    { index: { _id: `${TOPIC}-0-${offset}` } },
    { ...value, timestamp: new Date(timestampAt(offset)).toISOString() },
  ]);
  await ask('DELETE', `/${TOPIC}`);
  // One segment, in which hits with equal values have the order in which they were written.
  await ask(
    'PUT',
    `/${TOPIC}`,
    toJson({ settings: { number_of_shards: 1, number_of_replicas: 0, refresh_interval: -1, ...settings } }),
  );
  const written = await ask('POST', `/${TOPIC}/_bulk`, lines.map((line) => `${toJson(line)}\n`).join(''));
  if (written.errors !== false) throw new Error(`OpenSearch has refused documents: ${toJson(written).slice(0, 2_000)}`);
  await ask('POST', `/${TOPIC}/_refresh`);
  const searches: RecordedSearch[] = [];
  while (searches.length < count) {
    const request = makeSearch(dice);
    searches.push({ request, answer: await answerTo(request) });
  }
  return { values, searches };
}

function scoredTextSearch(dice: Dice): Json {
  for (;;) {
    const query = randomQuery(dice);
    if (/match|query_string/.test(toJson(query))) return { query, _source: false, sort: ['_score'], size: 8 };
  }
}

/** Of few values, for which OpenSearch does not estimate. */
function percentileSearch(dice: Dice): Json {
  const percent = dice.pick([0, 25, 50, 99.5, 100]);
  const percents = dice.pick([{}, { percents: [dice.below(99) + 0.25, `${percent}`] }]);
  const percentiles = { field: dice.pick(['qty', 'price', 'placed', 'nothing']), ...percents, keyed: dice.chance(70) };
  const order = { [`inner[${'percents' in percents ? percent : 50}]`]: dice.pick(['asc', 'desc']) };
  const a = dice.chance(60)
    ? { percentiles }
    : { terms: { field: 'customer.city.keyword', order }, aggs: { inner: { percentiles } } };
  const query = { term: { 'status.keyword': dice.pick(['open', 'failed', 'shipped', 'cart-api']) } };
  return { query, size: 0, aggs: { a }, typed_keys: dice.chance(20) };
}

async function recordAnalyzer(dice: Dice, analyzer: AnalyzerName, definition: object): Promise<AnalyzedCollection> {
  const analysis = { char_filter: CHAR_FILTERS, filter: FILTERS, analyzer: { default: definition } };
  const collection = await record(dice, TEXT_SEARCHES, scoredTextSearch, { analysis });
  const texts: AnalyzedCollection['texts'][number][] = [];
  while (texts.length < (analyzer === 'english' ? TEXTS : TEXTS / 5)) {
    const text = prose(dice);
    const words: (string | null)[] = [];
    for (const { token, position } of (await ask('POST', `/${TOPIC}/_analyze`, toJson({ text }))).tokens)
      words[position] = token;
    texts.push([text, Array.from(words, (word) => word ?? null)]);
  }
  return { analyzer, texts, ...collection };
}

// This shortcut of OpenSearch counts wrongly for ranges that overlap or have fractions.
await ask('PUT', '/_cluster/settings', toJson({ transient: { 'search.max_aggregation_rewrite_filters': 0 } }));
const extras = await record(new Dice(Number(firstSeed)), 1_200, extraSearch);
// OpenSearch refuses complex regular expressions, and computing with the keys of dates. Chronik answers both.
const answered = extras.searches.filter(({ answer }) => answer.error === undefined);
writeFileSync(RECORDED_EXTRAS, brotliCompressSync(toJson([{ ...extras, searches: answered }])));
if (only === 'extras') process.exit();
const collections: Collection[] = [];
for (let at = 0; at < COLLECTIONS; at++)
  collections.push(await record(new Dice(Number(firstSeed) + at), SEARCHES, randomSearch));
collections.push(await record(new Dice(Number(firstSeed)), 200, percentileSearch));
writeFileSync(RECORDED, brotliCompressSync(toJson(collections)));
const analyzed: AnalyzedCollection[] = [];
const dice = new Dice(Number(firstSeed));
for (const [name, definition] of ANALYZERS) analyzed.push(await recordAnalyzer(dice, name, definition));
writeFileSync(RECORDED_ANALYZERS, brotliCompressSync(toJson(analyzed)));
