import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { writeVarint, writeVarlong } from '../../../src/protocol/index.ts';
import { TestSql } from './support/sql.ts';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start([
    'numbers',
    'late',
    'mixed',
    'bytes',
    'keys',
    'text',
    'names',
    'seldom',
    'nothing',
    'avro',
    'nested',
  ]);
});
after(() => sql[Symbol.asyncDispose]());

/** So many that none but the first and last of them are in a sample. */
const many = (count: number, make: (index: number) => unknown): unknown[] =>
  Array.from({ length: count }, (_, index) => make(index));

test('numbers keep all their digits', async () => {
  const values = ['9007199254740993', '-9223372036854775808', '170141183460469231731687303715884105727', '1'];
  await sql.send(
    'numbers',
    values.map((text) => `{"n":${text}}`),
  );
  const answer = await sql.text('select n from numbers order by _offset', 'ndjson');
  assert.deepEqual(
    answer.trim().split('\n'),
    values.map((text) => `{"n":${text}}`),
  );
});

test('a value that does not fit its column makes the column wider, and nothing is lost', async () => {
  const odd: Record<string, unknown> = { 1000: 2.5, 2000: 'many', 3000: { of: 'them' }, 3001: true, 3002: null };
  await sql.send(
    'late',
    many(5_000, (index) => ({ count: odd[index] ?? index, seen: index === 4_000 ? 'soon' : '2026-01-01T00:00:00Z' })),
  );
  const rows = await sql.rows(
    'select _offset as o, count from late where _offset in (999, 1000, 2000, 3000, 3001, 3002) order by o',
  );
  assert.deepEqual(
    rows.map((row) => row['count']),
    ['999', '2.5', 'many', '{"of":"them"}', 'true', '3002'],
  );
  // The condition compares text, which the column only is when all of it has been read once.
  await sql.rows('select max(seen) from late');
  assert.deepEqual(
    await sql.rows("select count(*) as n, count(seen) as seen from late where seen = 'soon' or seen like '2026%'"),
    [{ n: 5_000, seen: 5_000 }],
  );
});

test('all rows of an export have the type that its last value needs', async () => {
  await sql.send(
    'mixed',
    many(30_000, (index) => ({ id: index === 29_000 ? 'x' : index, text: 'x'.repeat(100) })),
  );
  const lines = (await sql.text('select id, text from mixed', 'ndjson')).trim().split('\n');
  assert.equal(lines.length, 30_000);
  assert.deepEqual(
    [0, 29_000, 29_999].map((index) => JSON.parse(lines[index]!).id),
    ['0', 'x', '29999'],
  );
});

test('a field that only few records have can be asked for', async () => {
  assert.deepEqual(await sql.rows("select id from mixed where id = 'x'"), [{ id: 'x' }]);
  await sql.send(
    'seldom',
    many(2_000, (index) => (index === 900 ? { rare: 7 } : { common: index })),
  );
  assert.deepEqual(await sql.rows('select rare from seldom where rare is not null'), [{ rare: 7 }]);
});

test('fields whose names differ in capitals, or are those of record columns, have a number', async () => {
  await sql.send('names', [{ ID: 1, id: 2, _key: 3, 'with "quotes" and spaces': 4 }]);
  const [row] = await sql.rows('select * from names order by _offset desc limit 1');
  assert.deepEqual([row!['ID'], row!['id_2'], row!['_key_2'], row!['with "quotes" and spaces']], [1, 2, 3, 4]);
});

test('bytes that are no text are BLOB and come as Base64', async () => {
  await sql.send('bytes', [Buffer.from('plain'), Buffer.from([0xff, 0x00, 0xfe]), Buffer.alloc(20, 0xee)]);
  const rows = await sql.rows('select _value, octet_length(_value) as size, decode_utf8(_value) as text from bytes');
  assert.deepEqual(rows, [
    { _value: 'cGxhaW4=', size: 5, text: 'plain' },
    { _value: '/wD+', size: 3, text: null },
    { _value: '7u7u7u7u7u7u7u7u7u7u7u7u7u4=', size: 20, text: null },
  ]);
});

test('keys, headers and times of records are columns', async () => {
  const headers = [
    { key: 'trace', value: Buffer.from('abc') },
    { key: 'tag', value: Buffer.from('1') },
    { key: 'tag', value: null },
  ];
  await sql.sendRecords('keys', [
    {
      timestamp: 1_767_225_600_123,
      key: Buffer.from('a rather long key, longer than 12 bytes'),
      value: Buffer.from('{}'),
      headers,
    },
    { timestamp: 1_767_225_600_000, key: null, value: null },
  ]);
  assert.deepEqual(await sql.rows("select _key, _timestamp, _headers, _headers['trace'] as trace from keys"), [
    {
      _key: 'a rather long key, longer than 12 bytes',
      _timestamp: '2026-01-01T00:00:00.123Z',
      _headers: { trace: 'abc', tag: '["1",null]' },
      trace: 'abc',
    },
    { _key: null, _timestamp: '2026-01-01T00:00:00Z', _headers: {}, trace: null },
  ]);
});

test('text, JSON and nothing can be in one topic', async () => {
  await sql.send('text', ['hello', { word: 'hi' }, '[1,2]', '', null, '{"word": broken']);
  assert.deepEqual((await sql.rows('select word, _value from text order by _offset')).map(Object.values), [
    [null, 'hello'],
    ['hi', '{"word":"hi"}'],
    [null, '[1,2]'],
    [null, ''],
    [null, null],
    [null, '{"word": broken'],
  ]);
  assert.deepEqual(await sql.rows('select * from nothing'), []);
});

test('nested fields have types as well, and arrays are lists', async () => {
  const person = (id: number): object => ({
    id,
    customer: { name: `c${id}`, age: id === 700 ? 30.5 : id, address: { city: ['Oslo', 'Köln'][id % 2] } },
    tags: ['a', { n: id }].slice(0, id % 3),
  });
  await sql.send('nested', many(1_000, person));
  assert.deepEqual(
    await sql.rows(`select customer.name, n.customer.address.city, customer.age + 1 as next from nested n
      where customer.name like 'c99%' and customer.address.city = 'Oslo' and customer.age > 30.5 order by customer.age desc limit 2`),
    [
      { name: 'c998', city: 'Oslo', next: 999 },
      { name: 'c996', city: 'Oslo', next: 997 },
    ],
  );
  assert.deepEqual(await sql.rows('select sum(customer.age) as years from nested where id in (699, 700)'), [
    { years: 729.5 },
  ]);
  assert.deepEqual(
    await sql.rows(`select customer.address.city, count(*) as n, (select count(*) from nested i where i.customer.age < 3) as young
      from nested group by customer.address.city order by city`),
    [
      { city: 'Köln', n: 500, young: 3 },
      { city: 'Oslo', n: 500, young: 3 },
    ],
  );
  assert.deepEqual(await sql.rows('select tags, len(tags) as n, unnest(tags) as tag from nested where id = 2'), [
    { tags: ['a', { n: 2 }], n: 2, tag: 'a' },
    { tags: ['a', { n: 2 }], n: 2, tag: { n: 2 } },
  ]);
  const { customer } = (await sql.rows('select * from nested order by id limit 1'))[0]!;
  assert.deepEqual(customer, { name: 'c0', age: 0, address: { city: 'Oslo' } });
  const { body } = await sql.ask('select customer.name, customer.age + nothing from nested');
  assert.deepEqual([body.error, body.position], ['there is no column nothing', 37]);
});

test('values with a schema have typed columns', async () => {
  const fields = [
    { name: 'id', type: 'long' },
    { name: 'name', type: 'string' },
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
  ];
  const schema = JSON.stringify({ type: 'record', name: 'Person', fields });
  const { body } = await sql.web.request('/subjects/avro-value/versions', { method: 'POST', body: { schema } });
  const head = Buffer.alloc(5);
  head.writeInt32BE(body.id, 1);
  const encode = (id: number, name: string, atMs: number): Buffer => {
    const text = Buffer.from(name);
    const bytes = Buffer.alloc(30 + text.length);
    let at = writeVarlong(bytes, 0, id);
    at = writeVarint(bytes, at, text.length);
    at += text.copy(bytes, at);
    return Buffer.concat([head, bytes.subarray(0, writeVarlong(bytes, at, atMs))]);
  };
  await sql.send('avro', [encode(2 ** 52 + 1, 'Änne', 1_767_225_600_500), encode(-5, '', 0)]);
  assert.deepEqual(await sql.rows('select id, name, "at" from avro order by id'), [
    { id: -5, name: '', at: '1970-01-01T00:00:00Z' },
    { id: 2 ** 52 + 1, name: 'Änne', at: '2026-01-01T00:00:00.5Z' },
  ]);
});

test('functions of the original work', async () => {
  const [row] =
    await sql.rows(`select json_extract_string('{"a":{"b":"x"}}', '$.a.b') as s, json_extract_int('{"n":5}', '$.n') as i,
    json_extract_float('{"n":0.5}', '$.n') as f, decode_utf8('text') as t, vector_distance([1, 0], [0, 1], 'cosine') as c,
    vector_distance([1, 2], [3, 4], 'dot') as d, vector_distance([0, 0], [3, 4], 'euclidean') as e`);
  assert.deepEqual(row, { s: 'x', i: 5, f: 0.5, t: 'text', c: 1, d: 11, e: 5 });
});
