import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { after, suite, test } from 'node:test';
import { constants, gzipSync, zstdCompressSync } from 'node:zlib';
import { createTopics, deleteTopics, describeSettings, Fetcher, ResourceType } from '../../../src/client/index.ts';
import { batchHeader, Compression, iterateBatches } from '../../../src/protocol/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { type ServedWeb, startAnsweredWeb, startWeb } from '../host/support/web.ts';
import { storedIn, valuesIn } from './support/stored.ts';

const web = await startAnsweredWeb([searchModule]);

async function bulk(path: string, body: string | Buffer, headers = {}, to: ServedWeb = web) {
  const init = { method: 'POST', headers: { 'content-type': 'application/x-ndjson', ...headers }, body };
  const response = await fetch(to.url + path, init as RequestInit);
  const text = await response.text();
  const json = JSON.parse(text);
  const items = (json.items ?? []).map((item: object) => Object.values(item)[0]);
  const statuses = items.map(({ status }: { status: number }) => status);
  return { status: response.status, headers: response.headers, text, json, items, statuses };
}

const lines = (...all: readonly unknown[]): string =>
  all.map((line) => `${typeof line === 'string' ? line : JSON.stringify(line)}\n`).join('');
const INDEX = { index: {} };
const create = (name: string, settings: [string, string][] = [], partitions = 1) =>
  createTopics(web.services.kafka, [{ name, partitions, replicationFactor: 1, settings }]);
const count = async (path: string) => (await web.request(`${path}/_count`)).body.count;

suite('_bulk', () => {
  after(() => web[Symbol.asyncDispose]());

  test('creates a searchable topic for logs, and stores the bytes of each document with its id as the key', async () => {
    const document = '{"price": 14.7600, "2":1e3,"1":"\\u00e4ö","id":12345678901234567890}';
    const body = lines({ create: { _index: 'first', _id: 'a' } }, document, { index: { _index: 'first' } }, { n: 2 });
    const { json } = await bulk('/_bulk', body);
    const stored = { _index: 'first', _version: 1, result: 'created', status: 201 };
    assert.deepEqual(json.items, [{ create: { ...stored, _id: 'a' } }, { index: { ...stored, _id: 'first-0-1' } }]);
    assert.deepEqual(
      (await storedIn(web, 'first')).map(({ key, value }) => [key, value]),
      [
        ['a', document],
        [null, '{"n":2}'],
      ],
    );
    const resource = { resourceType: ResourceType.Topic, resourceName: 'first' };
    const [settings] = await describeSettings(web.services.kafka, [resource], ['searchable', 'search.analyzer']);
    assert.deepEqual(settings!.map(({ value }) => value).sort(), ['logs', 'true']);
    assert.equal(await (await fetch(`${web.url}/first/_source/first-0-0`)).text(), document);
  });

  test('compresses many lines, but not a single short one', async () => {
    const many = Array.from({ length: 200 }, (_, n) => JSON.stringify({ message: 'the same words in each line', n }));
    await bulk('/packed/_bulk', lines(...many.flatMap((line) => [INDEX, line])));
    await bulk('/packed/_bulk', lines(INDEX, '{}'));
    const position = { topic: 'packed', partition: 0, offset: 0 };
    const { bytes } = await new Fetcher(web.services.kafka).read(position, { maxBytes: 1e6, maxWaitMs: 0 });
    const codecs = [...iterateBatches(bytes)].map((at) => batchHeader.compression(bytes, at));
    assert.deepEqual(
      [codecs, await valuesIn(web, 'packed')],
      [
        [Compression.Zstd, Compression.None],
        [...many, '{}'],
      ],
    );
  });

  test('makes large batches only where they save space, and not after a topic has refused one', async () => {
    const { kafka } = web.services;
    const ids = (seed: number) => [1, 2, 3, 4].map((at) => hash('sha256', `${seed} ${at}`)).join(' ');
    const lineOf = (pod: number) => JSON.stringify({ pod: ids(pod), message: 'the same words '.repeat(50) });
    const settings = [['compression.type', 'uncompressed']] as const;
    await createTopics(kafka, [{ name: 'plain-pods', partitions: 1, replicationFactor: 1, settings }]);
    const batchCounts = async (topic: string, pods: number): Promise<number[]> => {
      const many = Array.from({ length: 1_500 }, (_, at) => lineOf(at % pods));
      const counts: number[] = [];
      for (let offset = 0; counts.length < 3; offset += many.length) {
        await bulk(`/${topic}/_bulk`, lines(...many.flatMap((line) => [INDEX, line])));
        const { bytes } = await new Fetcher(kafka).read(
          { topic, partition: 0, offset },
          { maxBytes: 1e7, maxWaitMs: 0 },
        );
        counts.push([...iterateBatches(bytes)].length);
      }
      assert.deepEqual(await valuesIn(web, topic), [...many, ...many, ...many]);
      return counts;
    };
    assert.deepEqual(await batchCounts('few-pods', 3), [13, 13, 13]);
    assert.deepEqual(await batchCounts('many-pods', 300), [13, 1, 1]);
    assert.deepEqual(await batchCounts('no-pods', 1_500), [13, 13, 13]);
    assert.deepEqual(await batchCounts('plain-pods', 300), [13, 2, 13]);
  });

  test('returns its documents in _source as they were sent, and other records in their form', async () => {
    await bulk('/forms/_bulk', lines(INDEX, { value: 1, key: 'k', http: { status: 200, path: '/' } }));
    await web.request('/forms/_doc', { method: 'POST', body: { value: 2 } });
    const sources = async (query: string) =>
      (await web.request(`/forms/_search?sort=offset&${query}`)).body.hits.hits.map(({ _source }: never) => _source);
    const [document, record] = await sources('');
    assert.deepEqual(
      [document, record.value],
      [{ value: 1, key: 'k', http: { status: 200, path: '/' } }, { value: 2 }],
    );
    assert.deepEqual((await sources('_source=http.status'))[0], { http: { status: 200 } });
    assert.deepEqual((await sources('_source=key'))[0], { key: 'k' });
    assert.deepEqual((await sources('_source=value'))[0], { value: 1 });
    assert.deepEqual((await sources('_source=value.http.path'))[0], { http: { path: '/' } });
    assert.deepEqual((await sources('_source_excludes=http,value'))[0], { key: 'k' });
    assert.deepEqual((await sources('source_form=record'))[0].value, document);
  });

  test('loses only the bad lines, and has one item for each action', async () => {
    const body = Buffer.concat([
      Buffer.from(lines(INDEX, { n: 1 }, INDEX, '{"n":', INDEX, '{"n":"broken', 'in two"}', INDEX, '[1]', INDEX, '')),
      Buffer.from(lines(INDEX, { n: 2 }, '{"index":', { n: 0 }, { delete: { _id: 1 } }, INDEX, { n: 3 })),
      Buffer.from(
        lines({ update: { _id: 1 } }, { doc: {} }, { index: { version: 3 } }, {}, INDEX, { n: 'ä' }),
        'latin1',
      ),
      Buffer.from(lines({ index: { _index: 'a b' } }, {}, INDEX, { n: 'x'.repeat(2e6) }, '', INDEX, { n: 4 }, INDEX)),
    ]);
    const { json, items } = await bulk('/mixed/_bulk', body);
    const expected = [
      /^201/,
      /^400 line 4: the document is no JSON/,
      /^400 line 6: /,
      /^400 line 9: a document must be a JSON object/,
      /^400 line 10: the action has no document/,
      /^201/,
      /^400 line 14: the action is malformed/,
      /^400 line 16: \[delete\] is not supported/,
      /^201/,
      /^400 line 19: \[update\] is not supported/,
      /^400 line 21: \[index\] does not support \[version\]/,
      /^400 line 24: the document is not UTF-8/,
      /^400 Invalid index name \[a b\]/,
      /^400 .*MESSAGE_TOO_LARGE/,
      /^201/,
      /^400 line 32: the action has no document/,
    ];
    assert.deepEqual([json.errors, items.length], [true, expected.length]);
    for (const [at, pattern] of expected.entries())
      assert.match(`${items[at].status} ${items[at].error?.reason}`, pattern);
    assert.deepEqual(await valuesIn(web, 'mixed'), ['{"n":1}', '{"n":2}', '{"n":3}', '{"n":4}']);
    for (const wrong of ['', lines({ n: 1 }, { n: 2 })]) assert.equal((await bulk('/mixed/_bulk', wrong)).status, 400);
  });

  test('stores the other documents in their order if the broker refuses some', async () => {
    await create('compacted', [['cleanup.policy', 'compact']]);
    const numbers = [...Array(50).keys()];
    const hasKey = (n: number) => n % 7 !== 3;
    const body = lines(...numbers.flatMap((n) => [{ index: { _id: hasKey(n) ? n : null } }, { n }]));
    const { statuses } = await bulk('/compacted/_bulk', body);
    assert.deepEqual(
      statuses,
      numbers.map((n) => (hasKey(n) ? 201 : 400)),
    );
    assert.deepEqual(
      (await storedIn(web, 'compacted')).map(({ key }) => Number(key)),
      numbers.filter(hasKey),
    );
  });

  test('reads gzip, Windows line ends, a byte-order mark and UTF-16', async () => {
    const text = lines(INDEX, { n: 'ä' }).replaceAll('\n', '\r\n');
    await bulk('/saved/_bulk', gzipSync(text), { 'content-encoding': 'gzip' });
    await bulk('/saved/_bulk', `\ufeff${text.trim()}`, { 'content-type': 'application/json' });
    await bulk('/saved/_bulk', Buffer.from(`\ufeff${text}`, 'utf16le'));
    assert.deepEqual(await valuesIn(web, 'saved'), Array(3).fill('{"n":"ä"}'));
    const tooLarge = await bulk('/saved/_bulk', gzipSync(Buffer.alloc(65 << 20, ' '), { level: 1 }), {
      'content-encoding': 'gzip',
    });
    assert.equal(tooLarge.status, 413);
  });

  test("reads zstd, and gzip without its trailer as in the parts of Logstash's large batches", async () => {
    const text = lines(INDEX, { n: 1 });
    const send = (body: Buffer, encoding: string) => bulk('/packed/_bulk', body, { 'content-encoding': encoding });
    assert.deepEqual((await send(zstdCompressSync(text), 'zstd')).statuses, [201]);
    assert.equal((await send(zstdCompressSync(text).subarray(0, -4), 'zstd')).status, 400);
    const flushed = (part: string) => gzipSync(part, { finishFlush: constants.Z_SYNC_FLUSH });
    assert.deepEqual((await send(flushed(text + text.slice(0, -3)), 'gzip')).statuses, [201, 400]);
  });

  test('takes what Elasticsearch 8 takes beside an action', async () => {
    const action = { index: { require_alias: false, dynamic_template_params: {} }, attempts: 0 };
    const path = '/lenient/_bulk?include_source_on_error=false&require_alias=true';
    assert.deepEqual((await bulk(path, lines(INDEX, {}, action, {}))).statuses, [404, 201]);
    assert.deepEqual((await bulk(path, lines(INDEX, {}))).statuses, [201]);
  });

  test('refuses only the items of an index whose name no topic can have', async () => {
    await create('a.b');
    for (const index of ['a_b', '_new', '..', '__consumer_offsets']) {
      const { status, statuses } = await bulk('/_bulk', lines({ index: { _index: index } }, {}));
      assert.deepEqual([status, statuses], [200, [400]], index);
    }
  });

  test("gives a record its document's time, unless the topic would delete it too soon or too late", async () => {
    await create('times', [['message.timestamp.after.max.ms', '9223372036854775807']]);
    await create('seconds', [['time.fields', '@timestamp:s']]);
    const [startMs, dayMs] = [Date.now(), 86_400_000];
    const ownMs = startMs - 5 * dayMs;
    const kept = [new Date(ownMs).toISOString(), ownMs, `${ownMs}.123456`];
    const replaced = [startMs - 8 * dayMs, startMs - 7 * dayMs + 120_000, startMs + dayMs, ownMs / 1_000, 'noon', null];
    await bulk('/times/_bulk', lines(...[...kept, ...replaced].flatMap((time) => [INDEX, { '@timestamp': time }])));
    await bulk('/seconds/_bulk', lines(INDEX, { '@timestamp': ownMs / 1_000 }));
    const stored = [...(await storedIn(web, 'seconds')), ...(await storedIn(web, 'times'))];
    assert.deepEqual(
      stored.map(({ timestamp }) => (timestamp >= startMs && timestamp <= Date.now() ? 'arrival' : timestamp)),
      [ownMs, ...kept.map(() => ownMs), ...replaced.map(() => 'arrival')],
    );
  });

  test('puts the days of an index into one topic, which patterns and dates find', async () => {
    await create('app');
    await create('app-2027.01.01');
    const days = ['2027.01.01', '2027.01.05', '2027.01.05', '2027.01.06', '2027.02.01', '2027-03-01'];
    const { items } = await bulk(
      '/_bulk',
      lines(...days.flatMap((day) => [{ index: { _index: `app-${day}` } }, { day }])),
    );
    assert.deepEqual(
      items.map(({ _index }: never) => _index),
      ['app-2027.01.01', ...Array(5).fill('app-daily')],
    );
    for (const [path, expected] of Object.entries({
      app: 0,
      'app-*': 6,
      'app-2027.01.05': 2,
      'app-2027.01.01': 1,
      'app-2027.01.07': 0,
      'app-2027.01.05,app-2027.02.01': 3,
      'app-2027.01.*': 4,
      'a*-2027.01.05': 2,
      'a*-2027.01.*': 4,
      'app-*,app-2027.01.05': 6,
      'app-*,-app-2027.01.05': 4,
    }))
      assert.equal(await count(`/${path}`), expected, path);
    assert.equal((await web.request('/app-2027.01.05/_search?q=day:2027.01.06')).body.hits.total.value, 0);
    assert.equal((await web.request('/app-2027.01.05/_pit', { method: 'POST' })).status, 400);
    assert.equal((await web.request('/other-2027.01.05/_count')).status, 404);
    await create('app-2027.01.05');
    assert.equal((await web.request('/app-2027.01.05/_count')).body.count, 2);
  });

  test('creates a deleted topic again, also for requests at the same time', async () => {
    await bulk('/again/_bulk', lines(INDEX, { n: 0 }));
    await deleteTopics(web.services.kafka, ['again']);
    const answers = await Promise.all([1, 2, 3].map((n) => bulk('/again/_bulk', lines(INDEX, { n }))));
    assert.deepEqual([answers.flatMap(({ statuses }) => statuses), await count('/again')], [[201, 201, 201], 3]);
  });

  test('creates no topic if the settings forbid it, and then refuses the whole request', async () => {
    await using strict = await startWeb(
      [searchModule],
      { topics: ['known'] },
      { settings: [['auto.create.topics.enable', 'false']] },
    );
    const { status, json } = await bulk('/missing/_bulk', lines(INDEX, {}), {}, strict);
    assert.deepEqual([status, json.error.type], [404, 'index_not_found_exception']);
    const both = lines(INDEX, {}, { index: { _index: 'known' } }, {});
    assert.deepEqual((await bulk('/missing/_bulk', both, {}, strict)).statuses, [404, 201]);
  });

  test('fails as a whole, with Retry-After, while the broker is away', async () => {
    await using away = await startWeb([searchModule], { topics: ['logs'] });
    await away.chronik.stop();
    const { status, headers } = await bulk('/logs/_bulk', lines(INDEX, {}), {}, away);
    assert.deepEqual([status, headers.get('retry-after')], [503, '1']);
  });

  test('answers briefly as Filebeat and Logstash ask, and says that the lines of a module stay unparsed', async () => {
    const pipeline = 'filebeat-9.1.0-nginx-access-pipeline';
    const body = lines({ create: { _index: 'filebeat-9.1.0', _id: null, routing: null, pipeline } }, {}, INDEX, '');
    const short = await bulk('/_bulk?filter_path=errors,items.*.error,items.*.status', body);
    assert.match(
      short.text,
      /^\{"errors":true,"items":\[\{"create":\{"status":201\}\},\{"index":\{"status":400,"error":\{"type"/,
    );
    assert.match(short.headers.get('warning')!, /the pipeline \[filebeat-.*\] are stored unparsed/);
    assert.equal((await bulk('/_bulk?filter_path=items.*.status,items.*.error,errors', body)).text, short.text);
  });

  test('answers the requests of Vector and Fluent Bit in the text that they look for', async () => {
    const fluentBit = await bulk('/_bulk', lines({ create: { _index: 'fluent-bit', _type: '_doc' } }, { log: 'a' }));
    assert.match(fluentBit.text, /"errors":false,"items":\[/);
    const vector = await bulk(
      '/_bulk?timeout=60s',
      lines({ index: { _index: 'vector-2027.01.05' } }, { message: 'a' }),
    );
    assert.deepEqual([vector.statuses, await count('/vector-*')], [[201], 1]);
    assert.match((await web.request('/_cat/health')).body, /^chronik green 1\n$/);
  });
});
