import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { sendRecords } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { ReadPool } from '../../../src/web/read/pool.ts';
import { type ScanEvent, Scanner } from '../../../src/web/scan/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';
import type { Json } from './reference/recorded.ts';

let web: TestWeb;
const FIRST_MS = Date.UTC(2026, 2, 1);
const values = [
  '{"@timestamp":"2026-02-01T01:00:00+01:00","level":"error","took":1.5,"message":"disk full"}',
  '{"level":"info","took":3,"message":"disk cleaned","id":1353143788557567201}',
  '{"level":"info","took":"4.5","sizes":[1,2,9]}',
];

before(async () => {
  web = await startWeb([searchModule], { topics: [{ name: 'logs', partitions: 1 }, 'empty'] });
  const records = values.map((value, at) => ({ value: Buffer.from(value), timestamp: FIRST_MS + at * 60_000 }));
  await sendRecords(web.services.kafka, { topic: 'logs', partition: 0 }, records);
});
after(() => web[Symbol.asyncDispose]());

const search = async (body: object, parameters = ''): Promise<Json> =>
  (await web.request(`/logs/_search${parameters}`, { method: 'POST', body })).body;
const offsetsOf = ({ hits }: Json): number[] => hits.hits.map(({ _source }: Json) => _source.offset);

async function several(...lines: readonly object[]): Promise<Json> {
  // As the client for Java sends them; others call them x-ndjson.
  const body = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/vnd.elasticsearch+json; compatible-with=9' },
    body,
  };
  return ((await (await fetch(`${web.url}/_msearch?max_concurrent_shard_requests=5`, request)).json()) as Json)
    .responses;
}

test('Grafana can save and test its data source', async () => {
  const health = await web.request('/_cluster/health?wait_for_status=yellow');
  assert.deepEqual([health.status, health.body.status, health.body.number_of_nodes], [200, 'green', 1]);
  for (const path of ['/logs', '/empty', ''])
    for (const name of ['@timestamp', 'timestamp']) {
      const { fields } = (await web.request(`${path}/_field_caps?fields=${name}`)).body;
      assert.deepEqual(fields, { [name]: { date: { type: 'date', searchable: true, aggregatable: true } } });
    }
  const { fields } = (await web.request('/logs/_field_caps?fields=lev*,id')).body;
  assert.deepEqual(Object.keys(fields).sort(), ['id', 'value.level', 'value.level.keyword']);
  assert.equal((await web.request('/nothing/_field_caps?fields=*')).status, 404);
});

test("Grafana's query for logs has the time of the event, or else that of the record", async () => {
  const [min, max] = [Date.UTC(2026, 1, 1), FIRST_MS + 60_000];
  const range = { range: { '@timestamp': { gte: min, lte: max, format: 'epoch_millis' } } };
  const times = { field: '@timestamp', fixed_interval: '1d', time_zone: 'Europe/Berlin', format: 'epoch_millis' };
  const [{ hits, aggregations }] = await several(
    { search_type: 'query_then_fetch', ignore_unavailable: true, index: 'logs,logs-2026.03.01' },
    {
      size: 500,
      query: { bool: { filter: [range, { query_string: { analyze_wildcard: true, query: 'dis*' } }] } },
      sort: { '@timestamp': { order: 'desc', unmapped_type: 'boolean' }, _doc: { order: 'desc' } },
      docvalue_fields: ['@timestamp'],
      fields: [{ field: '@timestamp', format: 'strict_date_optional_time_nanos' }],
      script_fields: {},
      highlight: { fields: { '*': {} }, pre_tags: ['<'], post_tags: ['>'], fragment_size: 2_147_483_647 },
      aggs: {
        1: { date_histogram: { ...times, min_doc_count: 0, extended_bounds: { min, max } } },
        2: { terms: { field: 'value.level.keyword', size: 500, order: {}, min_doc_count: 1 } },
      },
    },
  );
  assert.deepEqual(
    hits.hits.map(({ fields, highlight }: Json) => [...fields['@timestamp'], ...highlight['value.message']]),
    [
      ['2026-03-01T00:01:00.000Z', '<disk> cleaned'],
      ['2026-02-01T00:00:00.000Z', '<disk> full'],
    ],
  );
  assert.deepEqual([aggregations[1].buckets.length, aggregations[1].buckets[0].key], [29, min - 3_600_000]);
});

test('typed clients get the fields that they need, and errors that they can read', async () => {
  const { version } = (await web.request('/')).body;
  for (const name of ['build_flavor', 'build_type', 'build_hash', 'build_date', 'lucene_version'])
    assert.equal(typeof version[name], 'string');
  const rows = await web.request('/_cat/indices/logs', {
    headers: { accept: 'application/vnd.elasticsearch+json;compatible-with=9' },
  });
  assert.equal(rows.body[0].index, 'logs');
  const several = await web.request('/logs/_mget', { method: 'POST', body: {} });
  assert.deepEqual([several.status, several.body.error.reason.split(':')[0]], [400, '[_mget] is not supported']);
});

test('options that would choose fewer records are refused, and sizes have the unit that is asked for', async () => {
  for (const [option, status] of [
    ['preference=_shards:0', 400],
    ['preference=_local', 200],
    ['expand_wildcards=closed', 400],
    ['expand_wildcards=open,hidden', 200],
  ] as const)
    for (const path of ['/log*/_count', '/_cat/indices'])
      assert.equal((await web.request(`${path}?${option}`)).status, status, `${path}?${option}`);
  const [row] = (await web.request('/_cat/indices/logs?format=json&bytes=gb')).body;
  assert.equal(row['store.size'], '0');
  const [sizes] = (await web.request('/_cat/indices/logs?format=json&bytes=b')).body;
  assert.ok(Number(sizes['store.size']) > Number(sizes['index.size']), 'the size includes the log');
  assert.equal(sizes['remote.size'], '');
  assert.equal((await web.request('/_cat/indices?bytes=many')).status, 400);
});

test('a request about an index that exists is never answered with 404', async () => {
  for (const path of ['/logs', '/logs/_alias', '/logs/_settings', '/logs/_stats']) {
    const { status, body } = await web.request(path);
    assert.deepEqual([status, / is not supported: /.test(body.error.reason)], [400, true], path);
  }
  const { status, body } = await web.request('/nothing');
  assert.deepEqual([status, /there is nothing at GET/.test(body.error)], [404, true]);
});

test('headers of _msearch are applied or refused', async () => {
  const headers = [{ index: 'nothing' }, { index: 'no*', allow_no_indices: false }, { index: 'logs', scroll: '1m' }];
  const answers = await several(...headers.flatMap((header) => [header, {}]));
  assert.deepEqual(
    answers.map(({ status }: Json) => status),
    [404, 404, 400],
  );
});

test('the defaults that builders of requests write are accepted, and other values are refused by name', async () => {
  const fuzzy = { fuzzy_prefix_length: 0, fuzzy_max_expansions: 50, fuzzy_transpositions: true };
  const shared = { query: 'disk', auto_generate_synonyms_phrase_query: true, boost: 1 };
  const match = {
    ...shared,
    operator: 'OR',
    prefix_length: 0,
    max_expansions: 50,
    fuzzy_transpositions: true,
    zero_terms_query: 'NONE',
  };
  for (const query of [
    { match: { message: { ...match, lenient: false } } },
    { multi_match: { ...match, fields: [], type: 'best_fields', slop: 0 } },
    {
      query_string: {
        ...shared,
        ...fuzzy,
        fields: [],
        type: 'best_fields',
        fuzziness: 'AUTO',
        phrase_slop: 0,
        escape: false,
        max_determinized_states: 10_000,
        enable_position_increments: true,
      },
    },
    { simple_query_string: { ...shared, ...fuzzy, flags: -1, analyze_wildcard: false } },
  ])
    assert.deepEqual(offsetsOf(await search({ query })), [1, 0]);
  for (const [body, name] of [
    [{ query: { fuzzy: { a: { value: 'b', transpositions: false } } } }, 'transpositions'],
    [{ query: { query_string: { query: '*a', allow_leading_wildcard: false } } }, 'allow_leading_wildcard'],
    [{ query: { query_string: { query: 'NOT NOT a' } } }, 'NOT NOT a'],
    [{ query: { simple_query_string: { query: 'a', flags: 'OR' } } }, 'flags'],
    [{ query: { range: { a: { gte: '2026-02-30' } } } }, '2026-02-30'],
    [{ query: { range: { a: { gte: '2026-W01', format: 'week_date' } } } }, 'week_date'],
    [{ query: { range: { a: { gte: 'now', time_zone: 'Mars/Olympus' } } } }, 'Mars/Olympus'],
    [{ aggs: { a: { avg: { field: 'took', format: '0.00' } } } }, '0.00'],
    [{ aggs: { a: { terms: { field: 'level', order: { b: 'asc' } } } } }, 'b'],
    [{ highlight: { fields: { a: {} }, order: 'score' } }, 'order'],
  ] as const)
    assert.ok((await search(body)).error.reason.includes(`[${name}]`), name);
  assert.equal((await search({}, '?rest_total_hits_as_int=true')).hits.total, 3);
});

test('values count as what they write, and lists are sorted by their sum or middle', async () => {
  assert.equal((await search({ aggs: { all: { sum: { field: 'took' } } } })).aggregations.all.value, 9);
  assert.deepEqual(offsetsOf(await search({ sort: [{ took: 'desc' }], search_after: ['4'] })), [1, 0]);
  const largest = await fetch(`${web.url}/logs/_search?source={"aggs":{"a":{"max":{"field":"id"}}}}`);
  assert.match(await largest.text(), /"a":\{"value":1\.3531437885575672E18\}/);
  for (const [mode, value] of Object.entries({ sum: 12, avg: 4, median: 2 }))
    assert.equal((await search({ sort: [{ sizes: { mode } }] })).hits.hits[0].sort[0], value);
});

test("the console's words may be in different fields, and signs make a phrase", async () => {
  const found = async (query: string, more: object): Promise<number[]> =>
    offsetsOf(await search({ query: { query_string: { query, default_operator: 'and', ...more } } }));
  const phrases = { auto_generate_phrase_queries: true };
  assert.deepEqual([await found('disk error', {}), await found('disk error', phrases)], [[], [0]]);
  assert.deepEqual([await found('full-disk', {}), await found('full-disk', phrases)], [[0], []]);
});

test('bodies may be compressed, within the same limit', async () => {
  const send = (body: Buffer): Promise<Response> =>
    fetch(`${web.url}/logs/_count`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'content-encoding': 'gzip' },
      body,
    });
  assert.equal(((await (await send(gzipSync('{"query":{"term":{"level":"info"}}}'))).json()) as Json).count, 2);
  assert.equal((await send(Buffer.from('{}'))).status, 400);
  assert.equal((await send(gzipSync(Buffer.alloc(64 * 1024 * 1024, ' ')))).status, 413);
});

test('an answer without a batch that cannot be read does not look complete', async (t) => {
  const unreadable = { count: 1, partition: 0, offset: 2, reason: 'the CRC of the batch is wrong' };
  // The pool leaves such a batch to a scan.
  t.mock.method(ReadPool.prototype, 'attempt', async () => undefined);
  t.mock.method(Scanner.prototype, 'scan', async function* (): AsyncGenerator<ScanEvent, void> {
    const progress = { scannedRecords: 3, scannedBytes: 0, totalRecords: 3, hits: 0, place: null, unreadable };
    yield { hits: [], progress, isComplete: true };
  });
  const { _shards, hits } = await search({});
  assert.deepEqual([_shards.failed, hits.total.relation], [1, 'gte']);
  assert.match(_shards.failures[0].reason.reason, /offset 2 of partition 0 .* CRC/);
  assert.equal((await search({}, '?allow_partial_search_results=false')).status, 503);
  assert.equal((await web.request('/logs/_doc/logs-0-2')).status, 503);
});

/** The names in a value that its schema lacks, and those that the schema needs and the value lacks. */
function mismatches(value: Json, schema: Json, path: string): string[] {
  if (schema.anyOf !== undefined)
    return schema.anyOf
      .map((each: Json) => mismatches(value, each, path))
      .sort((a: Json, b: Json) => a.length - b.length)[0];
  const type = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
  if (![schema.type ?? type].flat().some((each) => each.replace('integer', 'number') === type)) return [path];
  if (type === 'array') return value.flatMap((each: Json) => mismatches(each, schema.items ?? {}, `${path}[]`));
  if (type !== 'object' || (schema.properties ?? schema.additionalProperties) === undefined) return [];
  return [...new Set<string>([...Object.keys(value), ...(schema.required ?? [])])].flatMap((name) => {
    const own = schema.properties?.[name] ?? schema.additionalProperties;
    return own === undefined || !(name in value)
      ? [`${path}.${name}`]
      : mismatches(value[name], own, `${path}.${name}`);
  });
}

test('/openapi.json describes the answers, which keep all their digits', async () => {
  const { paths } = (await web.request('/openapi.json')).body;
  const schemaOf = (path: string, status = '200'): Json =>
    paths[path].get.responses[status].content['application/json'].schema;
  const body = {
    query: { match: { message: { query: 'disk', _name: 'a' } } },
    sort: ['_score'],
    fields: ['id'],
    highlight: { fields: { '*': {} } },
    aggs: { a: { max: { field: 'took' } } },
  };
  assert.deepEqual(mismatches(await search(body), schemaOf('/{topic}/_search'), ''), []);
  assert.deepEqual(mismatches(await search({ size: -1 }), schemaOf('/{topic}/_search', '4XX'), ''), []);
  assert.deepEqual(
    mismatches({ took: 1, responses: await several({}, {}, {}, { size: -1 }) }, schemaOf('/_msearch'), ''),
    [],
  );
  for (const path of ['_count', '_mapping', '_field_caps?fields=*', '_refresh', '_doc/{id}', '_source/{id}']) {
    const answer = await web.request(`/logs/${path.replace('{id}', 'logs-0-1')}`);
    assert.deepEqual(mismatches(answer.body, schemaOf(`/{topic}/${path.split('?')[0]}`), path), []);
  }
  assert.deepEqual(mismatches((await web.request('/_cluster/health')).body, schemaOf('/_cluster/health'), ''), []);
  for (const path of ['_search?sort=id', '_doc/logs-0-1', '_source/logs-0-1?_source=id'])
    assert.match(await (await fetch(`${web.url}/logs/${path}`)).text(), /"id":1353143788557567201\}/);
});
