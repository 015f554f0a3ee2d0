import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import avsc from 'avsc';
import { TestSql } from './support/sql.ts';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start([
    'customers',
    'visits',
    'unfit',
    'mixed',
    'avro',
    'proto',
    'json',
    'stale',
    'rare',
    'nested',
  ]);
  await sql.web.request('/config', { method: 'PUT', body: { compatibility: 'NONE' } });
});
after(() => sql[Symbol.asyncDispose]());

const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields });

/** Registers the schema, and returns a function that encodes a value with it. */
async function avro(topic: string, schema: object): Promise<(value: unknown) => Buffer> {
  const mark = await sql.register(`${topic}-value`, { schema: JSON.stringify(schema) });
  return (value) => Buffer.concat([mark, avsc.Type.forSchema(schema as never).toBuffer(value)]);
}

const proto = (topic: string, text: string): Promise<Buffer> =>
  sql.register(`${topic}-value`, { schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${text}` });

async function answer(query: string): Promise<readonly [unknown[][], readonly string[] | undefined]> {
  const { status, body } = await sql.ask(query);
  assert.equal(status, 200, JSON.stringify(body));
  return [body.rows.map(Object.values), body.warnings?.length > 0 ? body.warnings : undefined];
}

test('a table has the names, defaults and types of the newest Avro schema, and keeps former names', async () => {
  const time = { type: 'long', logicalType: 'timestamp-millis' };
  const first = await avro(
    'customers',
    record(
      'Customer',
      { name: 'mail', type: 'string' },
      { name: 'score', type: 'int' },
      { name: 'fax', type: 'string' },
      { name: 'seen', type: time },
      { name: 'home', type: record('Place', { name: 'town', type: 'string' }, { name: 'zip', type: 'int' }) },
      { name: 'trips', type: { type: 'array', items: 'Place' } },
    ),
  );
  const [home, trips] = [{ town: 'Oslo', zip: 1 }, [{ town: 'Rome', zip: 2 }]];
  await sql.send('customers', [first({ mail: 'a@x', score: 1, fax: '42', seen: 0, home, trips })]);
  assert.deepEqual(await answer('select mail from customers'), [[['a@x']], undefined]);

  const place = record('Place', { name: 'city', type: 'string', aliases: ['town'] }, { name: 'zip', type: 'int' });
  await avro(
    'customers',
    record(
      'Customer',
      { name: 'tier', type: 'string', default: 'basic' },
      { name: 'email', type: 'string', aliases: ['mail'] },
      { name: 'score', type: 'double' },
      { name: 'bonus', type: ['null', 'long'], default: null },
      { name: 'seenAt', type: time, aliases: ['seen'] },
      { name: 'address', type: place, aliases: ['home'] },
      { name: 'trips', type: { type: 'array', items: 'Place' } },
    ),
  );
  const [[columns]] = await answer("select list(column_name || ' ' || column_type) from (describe customers)");
  assert.deepEqual((columns![0] as string[]).slice(0, 8), [
    'tier VARCHAR',
    'email VARCHAR',
    'score DOUBLE',
    'bonus BIGINT',
    'seenAt TIMESTAMP',
    'address STRUCT(city VARCHAR, zip BIGINT)',
    'trips STRUCT(city VARCHAR, zip BIGINT)[]',
    'fax VARCHAR',
  ]);
  for (const [query, row] of [
    ['select tier, email, bonus, fax, address.city from customers', ['basic', 'a@x', null, '42', 'Oslo']],
    ['select mail, home.town, trips[1].town as trip from customers', ['a@x', 'Oslo', 'Rome']],
    ['select email, address.town, home.city from customers where mail = email', ['a@x', 'Oslo', 'Oslo']],
    ["select count(*) from customers where seen = '1970-01-01T01:00:00+01:00'", [1]],
    ['select home from customers', [{ city: 'Oslo', zip: 1 }]],
  ] as const)
    assert.deepEqual(await answer(query), [[row], undefined], query);
  assert.deepEqual(await answer("select address->>'town' from customers"), [
    [[null]],
    ['town in customers is now called city, and JSON has only that name'],
  ]);
});

test('fields of Protobuf are matched by their numbers, under any name that they have had', async () => {
  const marks = [];
  for (const fields of ['int32 mins = 1;', 'int32 length = 1;', 'int64 minutes = 1; int32 pages = 2;'])
    marks.push(await proto('visits', `message Visit { ${fields} }`));
  await sql.send(
    'visits',
    marks.map((mark) => Buffer.concat([mark, Buffer.from([0, 8, 5])])),
  );
  assert.deepEqual(await answer('select sum(minutes), sum(mins), sum(length), count(pages) from visits'), [
    [[15, 15, 15, 3]],
    undefined,
  ]);
});

test('a result warns of records that the newest schema cannot read', async () => {
  const first = await avro('unfit', record('Order', { name: 'id', type: 'int' }));
  const second = await avro('unfit', record('Order', { name: 'id', type: 'int' }, { name: 'cents', type: 'int' }));
  await sql.send('unfit', [first({ id: 1 }), second({ id: 2, cents: 5 })]);
  const [rows, warnings] = await answer('select count(id), sum(cents) from unfit');
  assert.deepEqual(rows, [[2, 5]]);
  assert.match(String(warnings), /^some records of unfit .* unfit-value: cents is new and has no default$/);
  assert.deepEqual(await answer('select cents from unfit where _offset = 1'), [[[5]], undefined]);
});

test('a former name that records without a schema still use is their column, with a warning', async () => {
  const encode = await avro('mixed', record('User', { name: 'email', type: 'string', aliases: ['mail'] }));
  await sql.send('mixed', [{ mail: 'json' }, encode({ email: 'avro' })]);
  const [rows, warnings] = await answer('select mail from mixed');
  assert.deepEqual(rows, [['json'], [null]]);
  assert.match(String(warnings), /^mail in mixed is now called email/);
});

test('a former name finds records without a schema that the sample of types lacks', async () => {
  const email = { name: 'email', type: 'string', aliases: ['mail'] };
  const plain = await avro('rare', record('User', email));
  const nested = await avro('nested', record('Visit', { name: 'user', type: record('User', email) }));
  for (const [topic, name, usual, odd] of [
    ['rare', 'mail', plain({ email: 'avro' }), { mail: 'json' }],
    ['nested', 'user.mail', nested({ user: { email: 'avro' } }), { user: { mail: 'json' } }],
  ] as const) {
    await sql.send(topic, [...Array(1_500).fill(usual), odd, ...Array(1_500).fill(usual)]);
    const [rows, warnings] = await answer(`select count(*) from ${topic} where ${name} = 'json'`);
    assert.deepEqual(rows, [[1]]);
    assert.match(String(warnings), /^mail in \w+ is now called email/);
  }
});

test('an empty topic has the columns of its schema', async () => {
  const at = { type: 'long', logicalType: 'timestamp-millis' };
  const shop = record('Shop', { name: 'name', type: 'string' });
  await avro(
    'avro',
    record('Refund', { name: 'cents', type: 'long' }, { name: 'made', type: at }, { name: 'shop', type: shop }),
  );
  await proto(
    'proto',
    `import "google/protobuf/timestamp.proto";
    message Refund { int64 cents = 1; google.protobuf.Timestamp made = 2; Shop shop = 3; }
    message Shop { string name = 1; }`,
  );
  const properties = {
    cents: { type: 'integer' },
    made: { type: 'string', format: 'date-time' },
    shop: { $ref: '#/$defs/shop' },
  };
  const schema = JSON.stringify({ properties, $defs: { shop: { properties: { name: { type: 'string' } } } } });
  const mark = await sql.register('json-value', { schemaType: 'JSON', schema });
  const report = (topic: string) =>
    answer(`select count(*), sum(cents) from ${topic} where cents > 1 and (made < now() or shop.name like 'a%')`);
  for (const topic of ['avro', 'proto', 'json']) assert.deepEqual(await report(topic), [[[0, null]], undefined], topic);
  await sql.send('json', [Buffer.concat([mark, Buffer.from('{"cents":2,"shop":{"name":"ab"}}')])]);
  assert.deepEqual(await report('json'), [[[1, 2]], undefined]);
});

test('records without a schema do not get the columns of their topic’s subject', async () => {
  await avro('stale', record('Old', { name: 'size', type: 'double' }, { name: 'gone', type: 'int' }));
  assert.deepEqual(await answer('select gone from stale'), [[], undefined]);
  await sql.send('stale', [{ size: 1 }]);
  assert.deepEqual(await answer('select typeof(size) from stale'), [[['BIGINT']], undefined]);
  assert.equal((await sql.ask('select gone from stale')).status, 400);
});
