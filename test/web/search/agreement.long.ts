import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { existingTopics, sendRecords } from '../../../src/client/index.ts';
import { Decoder, toJson } from '../../../src/decoding/index.ts';
import type { KafkaRecord, RecordInput } from '../../../src/protocol/index.ts';
import { ReadPool } from '../../../src/web/read/pool.ts';
import { type Document, toDocument } from '../../../src/web/search/document/document.ts';
import { answerOf } from '../../../src/web/search/engine/answer.ts';
import { SearchEngine } from '../../../src/web/search/engine/engine.ts';
import { NO_MATCH } from '../../../src/web/search/query/clause.ts';
import { compileRequest } from '../../../src/web/search/request/search-request.ts';
import { compareRanked } from '../../../src/web/search/request/sort.ts';
import { parseBody } from '../../../src/web/search/request/task.ts';
import type { Statistics } from '../../../src/web/search/score/statistics.ts';
import { Store } from '../../../src/web/store/store.ts';
import { eventually } from '../../support/patience.ts';
import { firstSeed } from '../../support/seeds.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';
import { Dice, randomRecord } from './support/random-documents.ts';
import { randomQuery, randomRequest } from './support/random-requests.ts';

const SEED = firstSeed();
const RECORDS = 250;
const REQUESTS = Number(process.env['CHRONIK_TEST_REQUESTS'] ?? 60);
const FIRST_MS = Date.UTC(2026, 2, 1);
const TOPIC = 'random';
/** Small, so that there are several files for each partition. */
const PART_ROWS = 60;
const BATCH_RECORDS = 25;

let web: TestWeb;
let folder: string;
let store: Store;
let indexes: ReadPool;
let indexing: SearchEngine;
let scanning: SearchEngine;
const documents: Document[] = [];

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'chronik-agreement-'));
  web = await startWeb([], { topics: [{ name: TOPIC, partitions: 2 }], storage: { folder } }, { dataDir: folder });
  const dice = new Dice(SEED);
  const decoder = new Decoder(web.services.schemas);
  for (const partition of [0, 1]) {
    const records: RecordInput[] = Array.from({ length: RECORDS }, (_, index) =>
      randomRecord(dice, FIRST_MS + index * 60_000 - dice.below(600_000)),
    );
    for (let at = 0; at < RECORDS; at += BATCH_RECORDS)
      await sendRecords(web.services.kafka, { topic: TOPIC, partition }, records.slice(at, at + BATCH_RECORDS));
    for (const [offset, record] of records.entries()) {
      const { key = null, value = null, timestamp = 0, headers = [] } = record;
      const read: KafkaRecord = { offset, timestamp, key, value, headers };
      documents.push(await toDocument(read, TOPIC, partition, decoder));
    }
  }
  const { topicId } = (await existingTopics(web.services.kafka, [TOPIC]))[0]!;
  const searchable = [0, 1].map((partition) => ({
    topic: TOPIC,
    topicId,
    partition,
    from: 0,
    to: RECORDS,
    flushedOffset: -1,
    dataDir: folder,
    epochs: [],
    revision: '',
    analyzer: 'standard',
    isExact: true,
  }));
  const node = { ...web.services.node, ask: async () => searchable as never };
  store = new Store({ ...web.services.host, ownNode: node }, PART_ROWS);
  indexes = new ReadPool(web.services.host, store);
  indexing = new SearchEngine(indexes);
  scanning = new SearchEngine(undefined);
  await eventually(() => store.statusOf(TOPIC)?.indexedRecords === 2 * RECORDS, 'the index has all records');
  assert.ok(readdirSync(join(folder, 'search', `${topicId}-0`)).filter((name) => name.endsWith('.parquet')).length > 2);
});

after(async () => {
  await Promise.all([store.close(), indexes.close()]);
  await web[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

/** The answer as it follows from the definition: every document is looked at, and nothing is left out or merged. */
function plainly(body: unknown): unknown {
  const statistics: Statistics = new Map();
  const request = compileRequest(parseBody(toJson(body)), Date.now(), { statistics });
  for (const document of documents) request.wanted.count(statistics, document);
  const matches = documents
    .map((document) => ({ document, score: Math.fround(request.clause.score(document)) }))
    .filter(({ score }) => score !== NO_MATCH);
  const states = request.aggregations.start();
  for (const { document } of matches) request.aggregations.add(states, document);
  const ranked = matches
    .map(({ document, score }) => {
      const { topic, partition, offset } = document;
      return { topic, partition, offset, sort: request.sort.keys.map((key) => key.valueOf(document, score)) };
    })
    .sort((a, b) => compareRanked(request.sort, a, b));
  return {
    total: matches.length,
    ids: ranked.slice(0, request.size).map(({ topic, partition, offset }) => `${topic}-${partition}-${offset}`),
    aggregations: request.aggregations.isEmpty ? undefined : JSON.parse(toJson(request.aggregations.finish(states))),
  };
}

interface Hit {
  readonly _id: string;
}

async function answered(engine: SearchEngine, body: unknown) {
  const search = await engine.prepare(web.services, TOPIC, body);
  await engine.run(search, new AbortController().signal);
  const answer = JSON.parse(answerOf(search.running, 0));
  for (const { error } of search.running.failures) assert.match(error.message, /cannot be decoded/);
  assert.equal(answer.hits.total.relation, answer._shards.failed === 0 ? 'eq' : 'gte');
  const short = {
    total: answer.hits.total.value,
    ids: answer.hits.hits.map(({ _id }: Hit) => _id),
    aggregations: answer.aggregations,
  };
  return { short, hits: answer.hits, progress: search.running.progress() };
}

/** Sums depend on the order in which parts are added, in their last digits. */
function rounded(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value), (_, each) =>
    typeof each === 'number' ? Number(each.toPrecision(12)) : each,
  );
}

test('index, scan and a plain loop over all records give the same answers', async () => {
  const dice = new Dice(SEED + 1_000);
  const timesMs = documents.map(({ timestamp }) => timestamp);
  let found = 0;
  let onlyIndexed = 0;
  for (let round = 0; round < REQUESTS; round++) {
    const body = randomRequest(dice, timesMs);
    const expected = rounded(plainly(body));
    const [scanned, indexed] = [await answered(scanning, body), await answered(indexing, body)];
    const message = `seed ${SEED}, request ${round}: ${toJson(body)}`;
    assert.deepEqual(rounded(scanned.short), expected, `scan, ${message}`);
    assert.deepEqual(rounded(indexed.short), expected, `index, ${message}`);
    assert.deepEqual(indexed.hits, scanned.hits, message);
    if (indexed.progress.indexedRecords > 0 && indexed.progress.scannedRecords === 0) onlyIndexed++;
    if ((expected as { total: number }).total > 0) found++;
  }
  assert.ok(found > REQUESTS / 4, `${found} requests found something`);
  assert.ok(onlyIndexed > REQUESTS / 2, `the index answered ${onlyIndexed} requests alone`);
});

test('an index that stops counting has found the newest or oldest matches all the same', async () => {
  const dice = new Dice(SEED + 2_000);
  const timesMs = documents.map(({ timestamp }) => timestamp);
  let stopped = 0;
  for (let round = 0; round < REQUESTS / 2; round++) {
    const query = randomQuery(dice, timesMs);
    const body = { query, size: 4, sort: [{ timestamp: dice.pick(['asc', 'desc']) }] };
    const expected = plainly(body) as { readonly total: number; readonly ids: readonly string[] };
    const search = await indexing.prepare(web.services, TOPIC, { ...body, track_total_hits: 10 });
    await indexing.run(search, new AbortController().signal);
    const { hits } = JSON.parse(answerOf(search.running, 0));
    const message = `seed ${SEED}, request ${round}: ${toJson(body)}`;
    if (search.running.progress().scannedRecords > 0) continue;
    assert.deepEqual(
      hits.hits.map(({ _id }: Hit) => _id),
      expected.ids,
      message,
    );
    if (hits.total.relation === 'eq') assert.equal(hits.total.value, expected.total, message);
    else assert.ok(hits.total.value >= 10 && hits.total.value <= expected.total, message);
    if (hits.total.relation === 'gte') stopped++;
  }
  assert.ok(stopped > 0);
});
