import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createTopics, sendRecords } from '../../../src/client/index.ts';
import { toJson } from '../../../src/decoding/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
const FIRST_MS = Date.UTC(2026, 2, 1);
const orders = [
  { id: 1, status: 'shipped', customer: { name: 'Anna Smith' }, amount: 12.5, note: 'Leave it at the door' },
  { id: 2, status: 'Failed', customer: { name: 'Bert Brown' }, amount: 99, note: 'card was refused, try again' },
  { id: 3, status: 'failed', customer: { name: 'Anna Jones' }, amount: 7, tags: ['new', 'gift'] },
  { id: 9007199254740993n, status: 'open', customer: null },
];

before(async () => {
  web = await startWeb([searchModule], { topics: [{ name: 'orders', partitions: 2 }, 'logs', 'empty'] });
  const { kafka } = web.services;
  for (const [index, order] of orders.entries()) {
    const value = Buffer.from(toJson(order));
    const record = { key: Buffer.from(`order-${index + 1}`), value, timestamp: FIRST_MS + index * 60_000 };
    await sendRecords(kafka, { topic: 'orders', partition: index % 2 }, [
      { ...record, headers: [{ key: 'source', value: Buffer.from('web shop') }] },
    ]);
  }
  const line = { value: Buffer.from('GET /index.html failed'), timestamp: FIRST_MS + 30_000 };
  await sendRecords(kafka, { topic: 'logs', partition: 0 }, [line]);
});
after(() => web[Symbol.asyncDispose]());

async function search(
  path: string,
  body: object,
): Promise<{ ids: string[]; total: { value: number; relation: string }; body: never }> {
  const answer = await web.request(path, { method: 'POST', body });
  assert.equal(answer.status, 200, JSON.stringify(answer.body));
  const { hits } = answer.body;
  return { ids: hits.hits.map(({ _id }: { _id: string }) => _id), total: hits.total, body: answer.body as never };
}

const O1 = 'orders-0-0';
const O2 = 'orders-1-0';
const O3 = 'orders-0-1';
const O4 = 'orders-1-1';
const LOG = 'logs-0-0';

/** Queries with the documents that they find, newest first. */
const cases: readonly (readonly [query: object, ids: readonly string[]])[] = [
  [{ match_all: {} }, [O4, O3, O2, LOG, O1]],
  [{ match: { value: 'FAILED' } }, [O3, O2, LOG]],
  [{ match: { 'customer.name': 'anna brown' } }, [O3, O2, O1]],
  [{ match: { 'customer.name': { query: 'anna brown', operator: 'and' } } }, []],
  [{ match_phrase: { 'value.customer.name': 'anna smith' } }, [O1]],
  [{ match_phrase: { note: 'smith leave' } }, []],
  [{ match_phrase_prefix: { note: 'refused try ag' } }, [O2]],
  [{ term: { status: 'failed' } }, [O3, O2]],
  [{ term: { 'status.keyword': 'failed' } }, [O3]],
  [{ term: { key: 'order-3' } }, [O3]],
  [{ term: { id: 2 } }, [O2]],
  [{ terms: { id: [1, 3, 17] } }, [O3, O1]],
  [{ prefix: { 'customer.name': 'bro' } }, [O2]],
  [{ wildcard: { 'customer.name': 'A*s' } }, [O3]],
  [{ range: { amount: { gte: 7, lt: 99 } } }, [O3, O1]],
  [{ range: { timestamp: { gt: '2026-03-01T00:00:00Z', lte: '2026-03-01T00:02:00Z' } } }, [O3, O2, LOG]],
  [{ range: { partition: { gte: 1 } } }, [O4, O2]],
  [{ bool: { must: [{ match: { value: 'failed' } }], must_not: { exists: { field: 'tags' } } } }, [O2, LOG]],
  [{ bool: { should: [{ match: { status: 'open' } }, { match: { tags: 'gift' } }] } }, [O4, O3]],
  [{ exists: { field: 'customer' } }, [O3, O2, O1]],
  [{ ids: { values: [O1, LOG, 'nothing'] } }, [LOG, O1]],
  [{ term: { _index: 'logs' } }, [LOG]],
  [{ match: { 'headers.source': 'shop' } }, [O4, O3, O2, O1]],
  [{ match: { topic: 'logs' } }, [LOG]],
  [{ match: { partition: 1 } }, [O4, O2]],
  [{ query_string: { query: '_id:orders-0-1 OR topic:"logs"' } }, [O3, LOG]],
  [{ match_none: {} }, []],
  [{ match: { 'customer.name': { query: 'nana smiht', operator: 'and', fuzziness: 'AUTO' } } }, [O1]],
  [{ match: { 'customer.name': { query: 'smiht', fuzziness: 1, prefix_length: 4 } } }, []],
  [{ fuzzy: { status: 'faild' } }, [O3, O2]],
  [{ multi_match: { query: 'gfit', fields: ['tags', 'note'], fuzziness: 'AUTO' } }, [O3]],
  [{ query_string: { query: 'customer.name:jnoes~ -anne~0' } }, [O3]],
  [
    { multi_match: { query: 'anna gift', fields: ['tags', 'customer.*'], type: 'cross_fields', operator: 'and' } },
    [O3],
  ],
  [{ query_string: { query: 'failed AND NOT _index:logs' } }, [O3, O2]],
  [{ query_string: { query: 'customer.name:(anna -jones) OR "index.html failed"' } }, [LOG, O1]],
  [{ query_string: { query: 'anna amount:[10 TO *}', default_operator: 'and' } }, [O1]],
  [{ query_string: { query: 'ann* -gif?', default_operator: 'and' } }, [O1]],
  [{ simple_query_string: { query: 'anna + (smith | jones) + -gift' } }, [O1]],
  [{ constant_score: { filter: { term: { status: 'open' } } } }, [O4]],
  [{ dis_max: { queries: [{ term: { id: 1 } }, { term: { id: 2 } }] } }, [O2, O1]],
];

for (const [query, expected] of cases) {
  test(`finds ${JSON.stringify(query)}`, async () => {
    const { ids, total } = await search('/_search', { query });
    assert.deepEqual(ids, expected);
    assert.deepEqual(total, { value: expected.length, relation: 'eq' });
  });
}

test('a large number is found exactly, and returned with all its digits', async () => {
  const response = await fetch(`${web.url}/orders/_search`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{"query":{"term":{"id":9007199254740993}}}',
  });
  assert.match(await response.text(), /"value":\{"id":9007199254740993,/);
  assert.deepEqual((await search('/orders/_search?q=id:9007199254740992', {})).ids, []);
});

test('search_after goes through all hits, also those of the same time', async () => {
  const found: string[] = [];
  let after: unknown;
  for (let page = 0; page < 6; page++) {
    const body = { size: 1, sort: [{ _index: 'asc' }], ...(after === undefined ? {} : { search_after: after }) };
    const answer = await web.request('/_search', { method: 'POST', body });
    const [hit] = answer.body.hits.hits;
    if (hit === undefined) break;
    found.push(hit._id);
    after = hit.sort;
  }
  assert.deepEqual(found, [LOG, O1, O3, O2, O4]);
});

test('sorts by fields and by score, the missing ones last', async () => {
  const sorted = async (sort: unknown): Promise<string[]> => (await search('/orders/_search', { sort })).ids;
  assert.deepEqual(await sorted([{ amount: 'desc' }]), [O2, O1, O3, O4]);
  assert.deepEqual(await sorted(['customer.name', { offset: 'asc' }]), [O3, O1, O2, O4]);
  const query = { match: { value: 'anna jones' } };
  const answer = await web.request('/orders/_search', { method: 'POST', body: { query, sort: ['_score'] } });
  assert.deepEqual(
    answer.body.hits.hits.map(({ _id, _score }: { _id: string; _score: number }) => [_id, _score.toFixed(4)]),
    [
      [O3, '0.6595'],
      [O1, '0.2136'],
    ],
  );
  assert.equal(answer.body.hits.max_score, answer.body.hits.hits[0]._score);
});

test('returns the wanted fields and marks the words that were found', async () => {
  const body = {
    query: { match: { value: 'anna' } },
    _source: ['customer', 'offset'],
    highlight: { fields: { '*': {} }, pre_tags: ['<b>'], post_tags: ['</b>'] },
    size: 1,
  };
  const answer = await web.request('/orders/_search', { method: 'POST', body });
  const [hit] = answer.body.hits.hits;
  assert.deepEqual(hit._source, { offset: 1, value: { customer: { name: 'Anna Jones' } } });
  assert.deepEqual(hit.highlight, { 'value.customer.name': ['<b>Anna</b> Jones'] });
});

test('returns values of single fields as lists', async () => {
  const body = {
    query: { term: { id: 3 } },
    fields: ['tags', { field: 'timestamp', format: 'epoch_millis' }, 'cust*'],
    _source: false,
  };
  const answer = await web.request('/orders/_search', { method: 'POST', body: { ...body, script_fields: {} } });
  const [hit] = answer.body.hits.hits;
  assert.deepEqual(hit.fields, {
    tags: ['new', 'gift'],
    timestamp: [String(FIRST_MS + 120_000)],
    'value.customer.name': ['Anna Jones'],
  });
  assert.equal(hit._source, undefined);
});

test('what Grafana sends is understood', async () => {
  const range = { range: { timestamp: { gte: FIRST_MS, lte: FIRST_MS + 600_000, format: 'epoch_millis' } } };
  const times = { interval: '1m', field: 'timestamp', min_doc_count: 0, format: 'epoch_millis' };
  const bounds = { extended_bounds: { min: FIRST_MS, max: FIRST_MS + 240_000 } };
  const request = {
    size: 0,
    query: { bool: { filter: [range, { query_string: { analyze_wildcard: true, query: '*' } }] } },
    aggs: { 2: { date_histogram: { ...times, ...bounds }, aggs: { 1: { avg: { field: 'amount' } } } } },
  };
  const header = { search_type: 'query_then_fetch', ignore_unavailable: true, index: 'orders' };
  const response = await fetch(`${web.url}/_msearch?max_concurrent_shard_requests=5`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-ndjson' },
    body: `${JSON.stringify(header)}\n${JSON.stringify(request)}\n`,
  });
  const { responses } = (await response.json()) as {
    responses: [{ aggregations: Record<string, { buckets: { doc_count: number }[] }> }];
  };
  assert.deepEqual(
    responses[0].aggregations['2']!.buckets.map(({ doc_count }) => doc_count),
    [1, 1, 1, 1, 0],
  );
});

test('aggregates', async () => {
  const aggs = {
    topics: { terms: { field: '_index' }, aggs: { latest: { max: { field: 'timestamp' } } } },
    statuses: { terms: { field: 'status', order: { _key: 'asc' } } },
    times: { date_histogram: { field: 'timestamp', fixed_interval: '2m' } },
    steps: { auto_date_histogram: { field: 'timestamp', buckets: 5 } },
    amounts: { stats: { field: 'amount' } },
    groups: { range: { field: 'amount', ranges: [{ to: 10 }, { from: 10 }] } },
    annas: { filter: { match: { value: 'anna' } }, aggs: { average: { avg: { field: 'amount' } } } },
    names: { cardinality: { field: 'customer.name' } },
    without: { missing: { field: 'amount' } },
  };
  const answer = await web.request('/_search', { method: 'POST', body: { size: 0, aggs } });
  assert.equal(answer.status, 200, JSON.stringify(answer.body));
  const { topics, statuses, times, steps, amounts, groups, annas, names, without } = answer.body.aggregations;
  assert.deepEqual(topics.buckets, [
    { key: 'orders', doc_count: 4, latest: { value: FIRST_MS + 180_000, value_as_string: '2026-03-01T00:03:00.000Z' } },
    { key: 'logs', doc_count: 1, latest: { value: FIRST_MS + 30_000, value_as_string: '2026-03-01T00:00:30.000Z' } },
  ]);
  assert.deepEqual(
    statuses.buckets.map(({ key }: { key: string }) => key),
    ['Failed', 'failed', 'open', 'shipped'],
  );
  assert.deepEqual(
    times.buckets.map(({ key, doc_count }: { key: number; doc_count: number }) => [key - FIRST_MS, doc_count]),
    [
      [0, 3],
      [120_000, 2],
    ],
  );
  assert.equal(steps.interval, '1m');
  assert.deepEqual(amounts, { count: 3, min: 7, max: 99, avg: 39.5, sum: 118.5 });
  assert.deepEqual(groups.buckets, [
    { key: '*-10.0', to: 10, doc_count: 1 },
    { key: '10.0-*', from: 10, doc_count: 2 },
  ]);
  assert.deepEqual(annas, { doc_count: 2, average: { value: 9.75 } });
  assert.deepEqual([names.value, without.doc_count], [3, 2]);
});

test('aggregations are named with their types for clients that ask for it', async () => {
  const aggs = {
    statuses: { terms: { field: 'status' }, aggs: { most: { max: { field: 'amount' } } } },
    ids: { terms: { field: 'id' } },
  };
  const answer = await web.request('/orders/_search?typed_keys=true', { method: 'POST', body: { size: 0, aggs } });
  assert.deepEqual(Object.keys(answer.body.aggregations), ['sterms#statuses', 'lterms#ids']);
  assert.deepEqual(answer.body.aggregations['sterms#statuses'].buckets[0], {
    key: 'Failed',
    doc_count: 1,
    'max#most': { value: 99 },
  });
});

test('what is wrong or not supported is refused with a reason', async () => {
  const refused = async (path: string, body: object, status: number, reason: RegExp): Promise<void> => {
    const answer = await web.request(path, { method: 'POST', body });
    assert.equal(answer.status, status);
    assert.equal(answer.headers.get('x-elastic-product'), 'Elasticsearch');
    assert.match(answer.body.error.reason, reason);
    assert.equal(answer.body.status, status);
  };
  await refused(
    '/_search',
    { query: { span_term: { a: 'b' } } },
    400,
    /unknown query \[span_term\]; there are match_all/,
  );
  const match = (options: object) => ({ query: { match: { a: { query: 'b', ...options } } } });
  await refused('/_search', match({ slop: 1 }), 400, /\[match\] does not support \[slop\]/);
  await refused('/_search', match({ fuzziness: 3 }), 400, /AUTO, 0, 1 or 2/);
  await refused('/_search?q=(a b)~2', {}, 400, /~ after something else than a word/);
  await refused('/_search', { query: { regexp: { a: '(a{100}){100}' } } }, 400, /repetitions of more than 2000/);
  await refused('/_search', { aggs: { a: { derivative: { buckets_path: '_count' } } } }, 400, /within a histogram/);
  await refused('/_search', { query: { chronik_query: { query: '(a OR b' } } }, 400, /bracket that is not closed/);
  await refused('/_search', { script_fields: { a: {} } }, 400, /script_fields/);
  await refused('/_search', { size: 10_001 }, 400, /size/);
  await refused('/_search', { aggs: { a: { top_hits: { field: 'b' } } } }, 400, /top_hits/);
  await refused('/_search?q=(a', {}, 400, /bracket/);
  await refused('/_count?scroll=1m', {}, 400, /scroll/);
  await refused('/nothing/_search', {}, 404, /no such index \[nothing\]/);
});

test('resolves names and patterns to the topics that exist', async () => {
  assert.deepEqual((await web.request('/_resolve/index/ord*,nothing')).body, {
    indices: [{ name: 'orders', attributes: ['open'] }],
    aliases: [],
    data_streams: [],
  });
});

test('counts, and answers several searches at once', async () => {
  const count = await web.request('/orders,logs/_count?q=failed');
  assert.deepEqual(count.body, { count: 3, _shards: { total: 3, successful: 3, skipped: 0, failed: 0 } });
  const lines = ['{"index":"logs"}', '{"size":0}', '{}', '{"query":{"unknown":{}}}', ''].join('\n');
  const response = await fetch(`${web.url}/orders/_msearch`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-ndjson' },
    body: lines,
  });
  const { responses } = (await response.json()) as {
    responses: { status: number; hits: { total: { value: number } } }[];
  };
  assert.deepEqual(
    responses.map(({ status }) => status),
    [200, 400],
  );
  assert.equal(responses[0]!.hits.total.value, 1);
});

test('a document is a record: read by its place, appended, never changed', async () => {
  const found = await web.request(`/orders/_doc/${O3}`);
  assert.equal(found.body._source.value.id, 3);
  assert.equal(found.body._source.key, 'order-3');
  assert.equal((await web.request('/orders/_doc/orders-0-77')).status, 404);
  const added = await web.request('/empty/_doc?routing=k', { method: 'POST', body: { hello: 'world' } });
  assert.equal(added.status, 201);
  assert.equal(added.body._id, 'empty-0-0');
  const [, source] = [added, await web.request('/empty/_source/empty-0-0')];
  assert.deepEqual([source.body.key, source.body.value], ['k', { hello: 'world' }]);
  assert.match((await web.request('/empty/_doc/empty-0-0', { method: 'DELETE' })).body.error.reason, /never change/);
});

test('describes topics and their fields', async () => {
  const mapping = await web.request('/orders/_mapping');
  const { properties } = mapping.body.orders.mappings;
  assert.equal(properties.value.properties.amount.type, 'double');
  assert.equal(properties.value.properties.customer.properties.name.type, 'text');
  const rows = (await web.request('/_cat/indices?format=json')).body;
  assert.deepEqual(
    rows.map((row: Record<string, string>) => [row['index'], row['health'], row['docs.count']]),
    [
      ['empty', 'green', '1'],
      ['logs', 'green', '1'],
      ['orders', 'green', '4'],
    ],
  );
  assert.equal(
    (await web.request('/_cat/indices?h=index,docs.count&s=docs.count:desc,index')).body,
    'orders 4\nempty  1\nlogs   1\n',
  );
  assert.match((await web.request('/_cat/indices?v')).body, /^health status index .*\ngreen {2}open {3}empty /);
});

test('streams answers as they grow', async () => {
  const response = await fetch(`${web.url}/_search?stream=true&q=failed`);
  const lines = (await response.text())
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const last = lines.at(-1);
  assert.deepEqual([last.hits.total, last.is_running, last.is_complete], [{ value: 3, relation: 'eq' }, false, true]);
  assert.ok(last.progress.scanned_records >= 5);
});

test('an answer that was cut short says so', async () => {
  const { body } = await web.request('/_search', { method: 'POST', body: { timeout: '1ms' } });
  assert.deepEqual([body.timed_out, body.hits.total.relation], [true, 'gte']);
});

test('aggregations within each other have a common limit', async () => {
  const times = {
    date_histogram: {
      field: 'timestamp',
      fixed_interval: '1s',
      extended_bounds: { min: FIRST_MS, max: FIRST_MS + 9_000_000 },
    },
  };
  const aggs = {
    ids: { terms: { field: 'offset' }, aggs: { a: { ...times, aggs: { b: { ...times, aggs: { c: times } } } } } },
  };
  const answer = await web.request('/orders/_search', { method: 'POST', body: { size: 0, aggs } });
  assert.equal(answer.status, 400);
  assert.equal(answer.body.error.type, 'too_many_buckets_exception');
});

test('words count against the limit once for each field', async () => {
  const words = (count: number): string => Array.from({ length: count }, (_, at) => `w${at}`).join(' ');
  const fields = (count: number): string[] => words(count).split(' ');
  assert.deepEqual((await search('/orders/_search', { query: { match: { note: words(2_000) } } })).ids, []);
  for (const query of [
    { match: { note: words(70_000) } },
    { multi_match: { query: words(100), fields: fields(1_000) } },
    { multi_match: { query: 'a', fields: fields(2_000) } },
    { simple_query_string: { query: words(100), fields: fields(1_000) } },
    { wildcard: { note: '*'.repeat(4_000_001) } },
  ]) {
    const answer = await web.request('/orders/_search', { method: 'POST', body: { query } });
    assert.deepEqual([answer.status, answer.body.error.type], [400, 'too_many_clauses']);
  }
});

test('a time range finds old records that were written after newer ones', async () => {
  const { kafka } = web.services;
  await createTopics(kafka, [{ name: 'backfill', partitions: 1, replicationFactor: 1, settings: [] }]);
  for (const timestamp of [FIRST_MS, FIRST_MS - 72 * 3_600_000])
    await sendRecords(kafka, { topic: 'backfill', partition: 0 }, [{ value: Buffer.from('x'), timestamp }]);
  const query = { range: { timestamp: { lt: FIRST_MS - 50 * 3_600_000 } } };
  assert.deepEqual((await search('/backfill/_search', { query })).ids, ['backfill-0-1']);
});
