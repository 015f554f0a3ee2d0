// SQL, search and Find give the same answers with and without the store, whatever happens to the topic.
import assert from 'node:assert/strict';
import { chmodSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import avro from 'avsc';
import {
  changeSettings,
  deleteRecordsBefore,
  deleteTopics,
  existingTopics,
  findOffsets,
  ResourceType,
} from '../../../src/client/index.ts';
import { resolveRange } from '../../../src/web/scan/index.ts';
import { eventually } from '../../support/patience.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { json, TestStore } from './support/test-store.ts';

const EARLIEST_LOCAL = -4;

let store: TestStore;
before(async () => {
  store = await TestStore.start((folder) => ({
    'log.cleaner.backoff.ms': 50,
    'log.retention.check.interval.ms': 50,
    'remote.log.storage.system.enable': true,
    'remote.log.manager.task.interval.ms': 100,
    'object.store.url': join(folder, 'objects'),
  }));
});
after(() => store[Symbol.asyncDispose]());

const numbers = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);
const orders = (from: number, to: number) =>
  numbers(from, to).map((id) => json({ id, word: `w${id}` }, { key: Buffer.from(`k${id % 10}`) }));
const configure = (topic: string, name: string, value: string) =>
  changeSettings(store.kafka, { resourceType: ResourceType.Topic, resourceName: topic }, [[name, value]], []);

/** All three find exactly these ids: at once, and when the store alone answers. */
async function shows(topic: string, ids: readonly number[]): Promise<void> {
  const look = async () => {
    const sql = await store.sql(`select id from ${topic} order by id`);
    assert.deepEqual(sql.rows.flat().map(Number), ids);
    const search = await store.search(topic, {
      size: 0,
      aggs: { ids: { terms: { field: 'id', size: 9_999, order: { _key: 'asc' } } } },
    });
    assert.deepEqual(
      search.answer.aggregations.ids.buckets.map(({ key }: { key: number }) => key),
      ids,
    );
    assert.equal((await store.find(topic, 'id >= 0', '&limit=1000')).places.length, ids.length);
    return sql.source === 'store' && search.source === 'store';
  };
  await eventually(async () => (await look()) || (await store.covers(topic)), `the store answers for ${topic}`);
}

test('aborted and open transactions', async () => {
  await store.create('transactions');
  const client = await TransactionalClient.start(store.disk.server.kafka.port, 'writer', 2);
  for (const id of [1, 2, 3, 4]) {
    assert.equal(await client.produce('transactions', 0, `{"id":${id}}`), 0);
    if (id < 4) await client.end(id !== 2);
  }
  await store.send('transactions', orders(5, 6));
  await shows('transactions', [1, 3, 5]);
  await client.end(false);
  await eventually(async () => (await resolveRange(store.kafka, 'transactions', {}))[0]!.to === 9, 'the marker');
  await shows('transactions', [1, 3, 5]);
  client.close();
});

test('DeleteRecords, and a topic that is created again', async () => {
  await store.create('again');
  await store.send('again', orders(0, 100));
  await shows('again', numbers(0, 100));
  await deleteRecordsBefore(store.kafka, [{ topic: 'again', partition: 0, before: 0, after: 37, records: 37 }]);
  await shows('again', numbers(37, 100));
  assert.deepEqual((await store.sql('select * from again where id = 5')).rows, []);
  await deleteTopics(store.kafka, ['again']);
  await store.create('again');
  await store.send('again', orders(500, 550));
  await shows('again', numbers(500, 550));
});

test('compaction, also after the policy was changed back', async () => {
  await store.create('compacted', 1, {
    'cleanup.policy': 'compact',
    'min.compaction.lag.ms': 3_600_000,
    'segment.ms': 50,
    'min.cleanable.dirty.ratio': 0.01,
  });
  await store.send('compacted', orders(0, 100));
  await shows('compacted', numbers(0, 100));
  await configure('compacted', 'min.compaction.lag.ms', '0');
  await configure('compacted', 'max.compaction.lag.ms', '1');
  await eventually(
    async () => (await store.disk.server.answers.searchable(['compacted']))[0]!.revision.includes(' 0.1 '),
    'compaction',
  );
  await shows('compacted', numbers(90, 100));
  await configure('compacted', 'cleanup.policy', 'delete');
  await shows('compacted', numbers(90, 100));
});

test('tiering and retention', async () => {
  await store.create('tiered', 1, {
    'remote.storage.enable': true,
    'local.retention.ms': 1,
    'segment.ms': 50,
    searchable: false,
  });
  await store.send(
    'tiered',
    orders(0, 50).map((each) => ({ ...each, timestamp: Date.now() - 7_200_000 })),
  );
  const localStart = async () => (await findOffsets(store.kafka, 'tiered', [0], EARLIEST_LOCAL, false)).get(0)!.offset;
  await eventually(async () => (await localStart()) === 50, 'the records are only in the object store');
  await store.send('tiered', orders(50, 80));
  await configure('tiered', 'searchable', 'true');
  await shows('tiered', numbers(0, 80));
  await configure('tiered', 'retention.ms', '3600000');
  await eventually(async () => (await resolveRange(store.kafka, 'tiered', {}))[0]!.from === 50, 'retention');
  await shows('tiered', numbers(50, 80));
});

test('a schema that arrives late, and one that renames a field and adds a default', async () => {
  const schemaOf = (...fields: object[]) => ({ type: 'record', name: 'Order', fields });
  const first = schemaOf({ name: 'number', type: 'long' });
  const body = (number: number) => avro.Type.forSchema(first as never).toBuffer({ number });
  await store.create('schemas');
  await store.send(
    'schemas',
    [1, 2].map((number) => ({ value: Buffer.concat([Buffer.of(0, 0, 0, 0, 1), body(number)]) })),
  );
  await store.covers('schemas');
  assert.match((await store.sql('select _decoded_value from schemas')).warnings.join(), /cannot be decoded.*offset 0/);
  assert.equal((await store.register('schemas-value', { schema: JSON.stringify(first) }))[4], 1);
  await eventually(
    async () => (await store.search('schemas', { query: { term: { number: 2 } } })).answer.hits.total.value === 1,
    'the schema',
  );
  await store.covers('schemas');
  const second = schemaOf(
    { name: 'id', aliases: ['number'], type: 'long' },
    { name: 'unit', type: 'string', default: 'EUR' },
  );
  await store.register('schemas-value', { schema: JSON.stringify(second) });
  await shows('schemas', [1, 2]);
  const { rows, source } = await store.sql('select sum(number), min(unit) from schemas');
  assert.deepEqual([rows, source], [[['3', 'EUR']], 'store']);

  await store.send(
    'schemas',
    Array(3_000)
      .fill(json({ id: 5 }))
      .with(1_500, json({ number: 2 })),
  );
  await store.covers('schemas');
  for (const query of [{ term: { number: 2 } }, { range: { number: { gt: 1, lt: 5 } } }])
    assert.equal((await store.search('schemas', { query })).answer.hits.total.value, 2, 'also without a schema');
  const plain = await store.sql('select _offset from schemas where number = 2');
  assert.deepEqual([plain.rows, plain.warnings.length], [[['1502']], 1]);
});

test('a query for whole records reads only those that the columns select', async () => {
  await store.create('whole');
  for (let first = 0; first < 3_000; first += 100) await store.send('whole', orders(first, first + 100));
  await store.covers('whole');
  for (const [query, more] of [
    ['select * from whole where id = 1234'],
    ['select length(_value) from whole where word = $b and id > $a', ',"parameters":{"a":1,"b":"w1234"}'],
    ['select * from whole order by abs(id - 1234) limit 1'],
  ]) {
    const { rows, source } = await store.sql(query!, more);
    assert.deepEqual([rows.length, source], [1, 'both'], query);
  }
  assert.deepEqual((await store.sql('select *, -id as word from whole order by word limit 1')).source, 'scan');
  const { places, bytes } = await store.find('whole', 'id = 1234');
  assert.deepEqual([places, bytes[0]! * 10 < bytes[1]!], [['0-1234'], true]);
});

test('JSON that DuckDB reads differently', async () => {
  for (const [topic, text] of Object.entries({
    twice: '{"a":1,"a":2}',
    zero: '{"a":-0}',
    whole_double: '{"a":10.0}',
    surrogate: '{"a":"x\\ud83d"}',
  })) {
    await store.create(topic);
    await store.send(topic, [json(text)]);
    await store.covers(topic);
    assert.equal((await store.sql(`select max(a), typeof(max(a)) from ${topic}`)).error, undefined);
    await store.search(topic, { aggs: { a: { terms: { field: 'a' } } } });
  }
});

test('damaged columns give no wrong answer, and are built again', async () => {
  await store.create('damaged');
  await store.send('damaged', orders(0, 100));
  await store.covers('damaged');
  const { topicId } = (await existingTopics(store.kafka, ['damaged']))[0]!;
  for (const path of globSync(join(store.folder, 'search', `${topicId}-0`, '*.parquet'))) {
    const bytes = readFileSync(path);
    const id = bytes.lastIndexOf(Buffer.from(Int32Array.of(41, 42, 43).buffer));
    chmodSync(path, 0o644);
    writeFileSync(path, bytes.with(id, 0));
  }
  assert.equal((await store.sql('select sum(id) from damaged')).source, 'scan');
  await shows('damaged', numbers(0, 100));
});

test('no query reads or writes the files of the store', async () => {
  await store.create('private');
  await store.send('private', orders(0, 10));
  await store.covers('private');
  const [part] = globSync(join(store.folder, 'search', '*', '*.parquet'));
  const links = join(store.folder, 'search', 'in-use');
  for (const table of [
    `'${part}'`,
    `read_parquet('${part}')`,
    `'${links}/*/*'`,
    `'${links}/**/*.parquet'`,
    `read_blob('${links}/*/*')`,
    `query('from ''${part}''')`,
  ])
    assert.notEqual((await store.sql(`select count(*) from private, ${table}`)).error, undefined, table);
  assert.match((await store.sql(`copy private to '${links}/file'`)).error.error, /only queries/);
  assert.equal((await store.sql('select sum(id) from private')).source, 'store');
  assert.deepEqual(globSync(join(links, '*', '*')), []);
});

test('types widen alike when a filter excludes the only odd record, which the sample lacks', async () => {
  const odd = {
    text: [json({ id: 1_500, n: 'n/a' }), 'select max(n) from T where id < 13'],
    fraction: [json({ id: 1_500, n: 19.5 }), 'select sum(n // 2) from T where id < 20'],
    time: [json({ id: 1_500, ts: 'unknown' }), "select count(*) from T where id < 9 and ts >= '2027-01-01'"],
    item: [json({ id: 1_500, list: [[1]] }), 'select list[1] + 0.5 from T where id = 5'],
    field: [json({ id: 1_500, error: { code: 1 } }), 'select * from T where id = 5'],
    nested: [json({ id: 1_500, error: { code: 1 } }), 'select id from T where error.code = 1'],
    key: [json({ id: 1_500 }, { key: Buffer.of(255) }), 'select * from T where id = 5'],
    value: [{ value: Buffer.of(255) }, 'select _value from T where id = 5'],
    order: [json({ id: 1_500, n: 'abc' }), 'select n, _value from T where n > 8 or true order by n desc limit 1'],
    twice: [json('{"id":1500,"n":7,"n":8}'), 'select sum(n) from T'],
  } as const;
  for (const [name, [record]] of Object.entries(odd)) {
    await store.create(`odd_${name}`);
    const usual = (id: number) => json({ id, n: id, ts: '2027-01-01T00:00:05+01:00', list: [id] });
    await store.send(
      `odd_${name}`,
      numbers(0, 3_000).map((id) => (id === 1_500 ? record : usual(id))),
    );
  }
  for (const [name, [, query]] of Object.entries(odd)) {
    await store.covers(`odd_${name}`);
    const { source, error } = await store.sql(query.replace(' T', ` odd_${name}`), ',"allow_partial":true');
    if (name !== 'item' && name !== 'order') assert.deepEqual([source === 'scan', error], [false, undefined], name);
  }
});

test('fields that only old records have, and names that are data', async () => {
  await store.create('names', 20);
  for (const partition of numbers(0, 20))
    await store.send(
      'names',
      numbers(0, 120).map((id) =>
        json({ id, tags: [{ [`p${partition}`]: 1 }], ...(id === 60 && { [`only${partition}`]: 1 }) }),
      ),
      partition,
    );
  await store.covers('names');
  assert.equal((await store.sql('select sum(id) from names')).source, 'store');
  assert.deepEqual((await store.sql('select sum(len(tags)), sum(tags[1].p3) from names')).rows, [['2400', '120']]);
  assert.equal(
    (await store.sql('select max(len(json_keys(to_json(t)))) from (select * exclude (_value) from names) t')).error,
    undefined,
  );
});

test('a name that means a field with other capitals has a warning', async () => {
  await store.create('capitals');
  await store.send('capitals', [json({ m: { K: 100 } }), json({ m: { k: 1 } })]);
  await store.covers('capitals');
  assert.match(
    (await store.sql('select sum(m.k) from capitals')).warnings.join(),
    /k in capitals means K; the field k is called k_2/,
  );
  const { rows, warnings } = await store.sql('select sum(m.k_2) from capitals');
  assert.deepEqual([rows, warnings], [[['1']], []]);
});

test('offsets without records at the end of a topic change no score', async () => {
  await store.create('scores');
  await store.send('scores', orders(0, 100));
  const best = async () =>
    (await store.search('scores', { query: { match: { word: 'w7' } }, sort: ['_score'] })).answer;
  const { hits } = await best();
  const client = await TransactionalClient.start(store.disk.server.kafka.port, 'aborting', 2);
  assert.equal(await client.produce('scores', 0, '{}', { count: 60_000 }), 0);
  await client.end(false);
  client.close();
  await eventually(async () => (await resolveRange(store.kafka, 'scores', {}))[0]!.to > 60_100, 'the marker');
  assert.deepEqual((await best()).hits, hits);
});
