// Asks OpenSearch the generated searches and stores its answers. compat/web/record-opensearch.sh starts it and runs this.
import { writeFileSync } from 'node:fs';
import { brotliCompressSync } from 'node:zlib';
import { parseJson, toJson } from '../../../../src/decoding/index.ts';
import { Dice } from '../support/random-documents.ts';
import { randomValue } from './documents.ts';
import { type Collection, type Json, RECORDED, type RecordedSearch, TOPIC, timestampAt } from './recorded.ts';
import { randomSearch } from './searches.ts';

const COLLECTIONS = 3;
const DOCUMENTS = 100;
const SEARCHES = 2_000;

const [address, firstSeed = '1'] = process.argv.slice(2);
if (address === undefined) throw new Error('usage: record.ts ADDRESS [SEED]');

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

async function record(seed: number): Promise<Collection> {
  const dice = new Dice(seed);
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
    toJson({ settings: { number_of_shards: 1, number_of_replicas: 0, refresh_interval: -1 } }),
  );
  const written = await ask('POST', `/${TOPIC}/_bulk`, lines.map((line) => `${toJson(line)}\n`).join(''));
  if (written.errors !== false) throw new Error(`OpenSearch has refused documents: ${toJson(written).slice(0, 2_000)}`);
  await ask('POST', `/${TOPIC}/_refresh`);
  const searches: RecordedSearch[] = [];
  while (searches.length < SEARCHES) {
    const request = randomSearch(dice);
    searches.push({ request, answer: await answerTo(request) });
  }
  return { values, searches };
}

// This shortcut of OpenSearch counts wrongly for ranges that overlap or have fractions.
await ask('PUT', '/_cluster/settings', toJson({ transient: { 'search.max_aggregation_rewrite_filters': 0 } }));
const collections: Collection[] = [];
for (let at = 0; at < COLLECTIONS; at++) collections.push(await record(Number(firstSeed) + at));
writeFileSync(RECORDED, brotliCompressSync(toJson(collections)));
