import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { ReadPool } from '../../../src/web/read/pool.ts';
import { type ScanEvent, Scanner, type ScanRequest } from '../../../src/web/scan/index.ts';
import { idOfState, readPointInTime } from '../../../src/web/search/engine/paging-ids.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';
import type { Json } from './reference/recorded.ts';

let web: TestWeb;
before(async () => {
  web = await startWeb([searchModule], {
    topics: ['logs', 'growing', 'empty'].map((name) => ({ name, partitions: 2 })),
  });
  await send('logs', 0, 300);
  await send('logs', 1, 100);
});
after(() => web[Symbol.asyncDispose]());

async function send(topic: string, partition: number, count: number, word = 'usual'): Promise<void> {
  const records = Array.from({ length: count }, (_, n) => ({ value: Buffer.from(JSON.stringify({ n, word })) }));
  await sendRecords(web.services.kafka, { topic, partition }, records);
}

const post = (path: string, body?: object): Promise<Json> => web.request(path, { method: 'POST', body });
const open = async (topics: string): Promise<string> => (await post(`/${topics}/_pit?keep_alive=1m`)).body.id;

async function allIds(id: string, body: object): Promise<string[]> {
  const ids: string[] = [];
  for (let last: Json; ;) {
    const { body: page } = await post('/_search', { ...body, pit: { id, keep_alive: '1m' }, search_after: last?.sort });
    assert.equal(page.pit_id, id, JSON.stringify(page));
    last = page.hits.hits.at(-1);
    if (last === undefined) return ids;
    ids.push(...page.hits.hits.map(({ _id }: Json) => _id));
  }
}

test('later records change neither hits nor scores nor aggregations of a point in time', async () => {
  await send('growing', 0, 2, 'rare');
  await send('growing', 0, 3);
  const pit = { id: await open('growing,empty') };
  const body = { pit, query: { match: { word: 'rare' } }, sort: '_score', aggs: { a: { sum: { field: 'n' } } } };
  const answer = async () => ({ ...(await post('/_search', body)).body, took: 0 });
  const before = await answer();
  assert.equal(before.hits.total.value, 2);
  for (const topic of ['growing', 'empty']) for (const partition of [0, 1]) await send(topic, partition, 2, 'rare');
  assert.deepEqual(await answer(), before);
});

test('pages by _doc have each match once, and together read the topic a few times', async (t) => {
  const { scan } = Scanner.prototype;
  let offsets = 0;
  function counted(this: Scanner, request: ScanRequest, signal: AbortSignal): AsyncGenerator<ScanEvent, void> {
    for (const { from, to } of request.ranges) offsets += to - from;
    return scan.call(this, request, signal);
  }
  const id = await open('logs');
  const paged = { sort: [{ _doc: 'asc' }], track_total_hits: false, size: 15 };
  const rare = { ...paged, size: 2, query: { terms: { n: [0, 99, 299] } } };
  assert.deepEqual(await allIds(id, rare), ['logs-0-0', 'logs-1-0', 'logs-0-99', 'logs-1-99', 'logs-0-299']);
  // The pool would read so few records itself.
  t.mock.method(ReadPool.prototype, 'attempt', async () => undefined);
  t.mock.method(Scanner.prototype, 'scan', counted);
  const ids = await allIds(id, paged);
  assert.deepEqual([ids.length, new Set(ids).size], [400, 400]);
  assert.ok(offsets <= 5 * 400, `${offsets} offsets were read`);
});

test('a page is scanned if the store has lost one of its hits to a deletion', async (t) => {
  const findings = { total: 1, scoreMax: 0, hits: [], aggregations: [], aggregationBytes: 0, lacksHits: true };
  t.mock.method(ReadPool.prototype, 'attempt', async () => ({
    result: findings,
    rest: [],
    unindexed: [],
    indexedRecords: 400,
  }));
  assert.equal((await post('/_search', { pit: { id: await open('logs') } })).body.hits.hits.length, 10);
  assert.equal((await post('/logs/_search?scroll=1m', { sort: 'n' })).body.hits.hits.length, 10);
});

test('a point in time is refused if it is damaged, of an earlier topic, or given with topics, current or vectors', async () => {
  const id = await open('logs');
  const earlier = idOfState({ ...readPointInTime(id), topics: [{ topic: 'logs', topicId: 'earlier' }] });
  assert.equal((await post('/_search', { pit: { id: 'none' } })).status, 400);
  assert.equal((await post('/_search', { pit: { id: earlier } })).status, 404);
  assert.equal((await post('/logs/_search', { pit: { id } })).status, 400);
  assert.equal((await post('/_search', { pit: { id }, current: true })).status, 400);
  assert.match(
    (await post('/_search', { pit: { id }, knn: { field: 'v', query_vector: [1] } })).body.error.reason,
    /pit/,
  );
  assert.equal((await post('/nothing/_pit?keep_alive=1m')).status, 404);
  assert.deepEqual((await web.request('/_pit', { method: 'DELETE', body: { id } })).body, {
    succeeded: true,
    num_freed: 1,
  });
});
