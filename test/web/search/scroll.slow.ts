import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { ReadPool } from '../../../src/web/read/pool.ts';
import { type ScanEvent, Scanner, type ScanRequest } from '../../../src/web/scan/index.ts';
import { idOfState, readScrollId } from '../../../src/web/search/engine/paging-ids.ts';
import { type Answer, startWeb, type TestWeb } from '../host/support/web.ts';
import type { Json } from './reference/recorded.ts';

let web: TestWeb;
before(async () => {
  const topics = ['logs', 'growing', 'later'].map((name) => ({ name, partitions: 2 }));
  web = await startWeb([searchModule], { topics });
  for (const partition of [0, 1]) await send('logs', partition, 100);
});
after(() => web[Symbol.asyncDispose]());

async function send(topic: string, partition: number, count: number): Promise<void> {
  const records = Array.from({ length: count }, (_, n) => ({
    value: Buffer.from(JSON.stringify({ n, kind: n % 40 === 39 ? 'rare' : 'usual' })),
    timestamp: Date.now(),
  }));
  await sendRecords(web.services.kafka, { topic, partition }, records);
}

const post = (path: string, body: object): Promise<Answer> => web.request(path, { method: 'POST', body });
const idsOf = ({ hits }: Json): string[] => hits.hits.map(({ _id }: Json) => _id);

/** The ids of this page and all later ones. */
async function pagesFrom(first: Answer): Promise<string[][]> {
  const pages: string[][] = [];
  for (let page = first; ;) {
    assert.equal(page.status, 200, JSON.stringify(page.body));
    assert.deepEqual(page.body.hits.total, first.body.hits.total);
    if (page.body.hits.hits.length === 0) return pages;
    pages.push(idsOf(page.body));
    page = await post('/_search/scroll', { scroll_id: page.body._scroll_id, scroll: '1m' });
  }
}

test('a scroll has each match once, in full pages and in the order of the log', async () => {
  const first = await post('/logs/_search?scroll=1m', { query: { term: { kind: 'rare' } }, sort: '_doc', size: 3 });
  assert.deepEqual(first.body.hits.total, { value: 4, relation: 'eq' });
  assert.deepEqual(first.body._shards, { total: 2, successful: 2, skipped: 0, failed: 0 });
  assert.deepEqual(await pagesFrom(first), [['logs-0-39', 'logs-0-79', 'logs-1-39'], ['logs-1-79']]);
});

test('a scroll leaves out records that were written after its first page', async () => {
  for (const partition of [0, 1]) await send('growing', partition, 2);
  const first = await post('/growing/_search?scroll=1m', { size: 1 });
  for (const partition of [0, 1]) await send('growing', partition, 1);
  assert.deepEqual((await pagesFrom(first)).flat(), ['growing-0-0', 'growing-0-1', 'growing-1-0', 'growing-1-1']);
});

test('all pages together read the topic a few times, not once for each page', async (t) => {
  const { scan } = Scanner.prototype;
  let offsets = 0;
  function counted(this: Scanner, request: ScanRequest, signal: AbortSignal): AsyncGenerator<ScanEvent, void> {
    for (const { from, to } of request.ranges) offsets += to - from;
    return scan.call(this, request, signal);
  }
  // The pool would read so few records itself.
  t.mock.method(ReadPool.prototype, 'attempt', async () => undefined);
  t.mock.method(Scanner.prototype, 'scan', counted);
  const pages = await pagesFrom(await post('/logs/_search?scroll=1m', { size: 20 }));
  assert.equal(new Set(pages.flat()).size, 200);
  assert.ok(offsets <= 3 * 200, `${offsets} offsets were read`);
});

test('a sorted scroll has the hits of a search, without records that were written after its first page', async () => {
  for (const partition of [0, 1]) await send('later', partition, 5);
  for (const sort of [
    { n: 'desc' },
    { timestamp: { order: 'asc', format: 'yyyy' } },
    ['kind', 'nothing'],
    { _doc: 'desc' },
  ]) {
    const all = idsOf((await post('/later/_search', { sort, size: 100 })).body);
    const first = await post('/later/_search?scroll=1m', { sort, size: 3 });
    await send('later', 0, 1);
    assert.deepEqual((await pagesFrom(first)).flat(), all);
  }
});

test('stored_fields turns off a source that is not asked for, as in OpenSearch', async () => {
  const hasSource = async (body: object): Promise<boolean> =>
    '_source' in (await post('/logs/_search?scroll=1m', body)).body.hits.hits[0];
  assert.equal(await hasSource({ stored_fields: ['*'], _source: true }), true);
  assert.equal(await hasSource({ stored_fields: ['_source'] }), true);
  assert.equal(await hasSource({ stored_fields: ['*'] }), false);
  assert.equal(await hasSource({ stored_fields: [] }), false);
  assert.equal((await post('/logs/_search', { stored_fields: '_none_' })).status, 400);
});

test('the source has @timestamp at its top if that is asked for by name, as ElastAlert does', async () => {
  const sourceOf = async (names: string): Promise<Json> =>
    (await post(`/logs/_search?_source_includes=${names}`, {})).body.hits.hits[0]._source;
  const source = await sourceOf('@timestamp,*');
  assert.equal(source['@timestamp'], new Date(source.timestamp).toISOString());
  assert.equal('@timestamp' in (await sourceOf('*')), false);
});

test('an id can be in the path or a parameter, can be used again, and can be cleared', async () => {
  const id = (await post('/logs/_search?scroll=1m', { size: 1 })).body._scroll_id;
  assert.deepEqual(idsOf((await web.request(`/_search/scroll/${id}?scroll=1m`)).body), ['logs-0-1']);
  const { body } = await web.request(`/_search/scroll?scroll_id=${id}&rest_total_hits_as_int=true`);
  assert.deepEqual([idsOf(body), body.hits.total], [['logs-0-1'], 200]);
  const cleared = await web.request('/_search/scroll', { method: 'DELETE', body: { scroll_id: [id] } });
  assert.deepEqual(cleared.body, { succeeded: true, num_freed: 1 });
});

test('filter_path keeps only the named parts of a response', async () => {
  const { body } = await post('/logs/_search?scroll=1m&filter_path=hits.hits._source.val*.n,_scroll_id', { size: 1 });
  assert.deepEqual(Object.keys(body), ['_scroll_id', 'hits']);
  assert.deepEqual(body.hits, { hits: [{ _source: { value: { n: 0 } } }] });
  assert.match((await post('/logs/_search?filter_path=-took', {})).body.error.reason, /filter_path/);
});

test('an id is refused if it is damaged, or from an earlier topic of that name', async () => {
  assert.equal((await post('/_search/scroll', { scroll_id: 'none' })).status, 400);
  const state = readScrollId((await post('/logs/_search?scroll=1m', { size: 1 })).body._scroll_id);
  const ranges = state.ranges.map((range) => ({ ...range, topicId: 'earlier' }));
  const { status, body } = await post('/_search/scroll', { scroll_id: idOfState({ ...state, ranges }) });
  assert.deepEqual([status, body.error.type], [404, 'search_context_missing_exception']);
});

test('options that a scroll cannot apply are refused by name', async () => {
  const aggs = { a: { max: { field: 'n' } } };
  const slice = { id: 0, max: 2 };
  const options = {
    sort: '_score',
    size: 0,
    from: 1,
    search_after: [1],
    min_score: 1,
    terminate_after: 1,
    aggs,
    slice,
  };
  for (const [name, value] of Object.entries(options)) {
    const { status, body } = await post('/logs/_search?scroll=1m', { [name]: value });
    assert.deepEqual([status, body.error.reason.includes(`[${name === 'sort' ? value : name}]`)], [400, true], name);
  }
});

test('the body of a GET request is applied, in a search and in a scroll', async () => {
  const get = async (path: string, body: object): Promise<Json> => {
    const text = JSON.stringify(body);
    const headers = { 'content-type': 'application/json', 'content-length': text.length };
    const [response] = await once(httpRequest(web.url + path, { headers, agent: false }).end(text), 'response');
    return json(response as IncomingMessage);
  };
  const first = await get('/logs/_search?scroll=1m', { query: { term: { kind: 'rare' } }, size: 1 });
  assert.deepEqual(idsOf(first), ['logs-0-39']);
  assert.deepEqual(idsOf(await get('/_search/scroll', { scroll_id: first._scroll_id })), ['logs-0-79']);
});
