import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import avro from 'avsc';
import { bareStatement } from '../../../src/web/sql/statement-text.ts';
import { TestSql } from './support/sql.ts';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start(['orders', 'times', 'money', 'long', 'keys', 'odd', 'mixed', 'many']);
  await sql.send('orders', [
    { id: 0, customer: { age: 9, since: '2026-01-01T00:00:00.500Z' }, sizes: [9] },
    { id: 1, customer: { age: 100, city: 'Oslo' }, sizes: [100] },
    { id: 2, customer: { age: 10 }, sizes: [10] },
  ]);
});
after(() => sql[Symbol.asyncDispose]());

const values = async (query: string, more = {}) => (await sql.rows(query, more)).flatMap(Object.values);

test('nested numbers are compared as numbers, however a query reaches them', async () => {
  for (const query of [
    'with part as (select * from orders) select max(customer.age) from part',
    'select max(c.age) from (select customer as c from orders)',
    'select max(sizes[1]) from orders',
    'select max(o.customer.age) from orders o',
    'select max(b.age) from orders as o(a, b)',
    'select max(size) from orders, unnest(sizes) as u(size)',
    'select customer.age from orders order by age desc limit 1',
  ])
    assert.deepEqual(await values(query), [100], query);
  assert.deepEqual(await values('select sizes from orders order by 1'), [[9], [10], [100]]);
  assert.deepEqual(await values('select sizes as s from orders order by s'), [[9], [10], [100]]);
  const { body } = await sql.ask('select customer.age from orders order by age, nothing');
  assert.deepEqual([body.error, body.position], ['there is no column nothing', 46]);
});

test('an object that is only shown, or given to functions for JSON, is as it was written', async () => {
  const written = { age: 9, since: '2026-01-01T00:00:00.500Z' };
  assert.deepEqual((await sql.rows('select * from orders order by id'))[0]!['customer'], written);
  assert.deepEqual(await values("select customer->>'since', json_keys(customer) from orders where id = 0"), [
    written.since,
    ['age', 'since'],
  ]);
  assert.deepEqual(await values("select customer->>'city' from orders where customer.age > 10"), ['Oslo']);
});

test('times with an offset or nanoseconds are timestamps', async () => {
  await sql.send('times', [
    {
      zoned: '2026-03-10T18:30:00+01:00',
      fine: '2026-03-10T10:00:00.000000002Z',
      zero: '0001-01-01T00:00:00Z',
      bad: '2026-02-30T00:00:00Z',
    },
    {
      zoned: '2026-03-10 18:00:00+00',
      fine: '2026-03-10T11:00:00.000000001+01:00',
      zero: '2026-03-10T10:00:00.123456789Z',
    },
  ]);
  assert.deepEqual(await values('select min(zoned), min(fine), min(bad) from times'), [
    '2026-03-10T17:30:00Z',
    '2026-03-10T10:00:00.000000001Z',
    '2026-02-30T00:00:00Z',
  ]);
  const at = '2026-03-10T18:45:00+01:00';
  assert.deepEqual(await values(`select _offset from times where zoned < '${at}'`), [0]);
  assert.deepEqual(await values('select _offset from times where zoned < $1', { parameters: [at] }), [0]);
  assert.deepEqual(await values("select zoned from times where zoned like '%+01:00'"), ['2026-03-10T18:30:00+01:00']);
  for (const condition of ['fine < now()', "zero < timestamp '2027-01-01'"]) {
    const { body } = await sql.ask(`select count(*) as n from times where ${condition}`);
    assert.deepEqual(body.rows, [{ n: 2 }]);
    assert.match(body.warnings.join(), /has nanoseconds, but microseconds are used/);
  }
});

test('decimals are exact, also after a schema with more digits', async () => {
  for (const [scale, amounts] of [
    [2, [10, 20]],
    [3, [1]],
  ] as const) {
    const type = { type: 'bytes', logicalType: 'decimal', precision: 10, scale };
    const schema = { type: 'record', name: 'Pay', fields: [{ name: 'amount', type }] };
    const mark = await sql.register(`pay${scale}`, { schema: JSON.stringify(schema) });
    await sql.send(
      'money',
      amounts.map((each) => Buffer.concat([mark, Buffer.of(2, each)])),
    );
    const text = await sql.text('select sum(amount) as total, any_value(typeof(amount)) as type from money', 'csv');
    assert.equal(text.split('\r\n')[1], scale === 2 ? '0.30,"DECIMAL(10,2)"' : '0.301,"DECIMAL(11,3)"');
  }
});

test('numbers that no double holds keep their digits, in values and parameters', async () => {
  await sql.send('long', [
    '{"id":1353143788557567201,"n":0.5,"x":1.00000000000000000001}',
    '{"id":1353143788557567202,"n":9007199254740993,"x":1.25}',
  ]);
  assert.equal(
    await sql.text('select sum(n) as n, sum(x) as x from long', 'ndjson'),
    '{"n":9007199254740993.5,"x":2.25000000000000000001}\n',
  );
  assert.deepEqual((await sql.askWith('select _offset as o from long where id = $1', '[1353143788557567202]')).rows, [
    { o: 1 },
  ]);
  assert.deepEqual(
    (await sql.askWith('select _offset as o from long where x = $x', '{"x":1.00000000000000000001}')).rows,
    [{ o: 0 }],
  );
});

test('keys with a schema are decoded, also those of deletions', async () => {
  const schema = { type: 'record', name: 'Key', fields: [{ name: 'id', type: 'int' }] };
  const mark = await sql.register('keys-key', { schema: JSON.stringify(schema) });
  const bytes = (id: number) => avro.Type.forSchema(schema as avro.Schema).toBuffer({ id });
  await sql.sendRecords('keys', [
    { timestamp: 0, key: Buffer.concat([mark, bytes(9)]), value: null },
    { timestamp: 0, key: bytes(100), value: null, headers: [{ key: '__key_schema_id', value: mark }] },
  ]);
  assert.deepEqual((await sql.rows('select * from keys'))[0]!['_decoded_key'], { id: 9 });
  assert.deepEqual(await values('select max(_decoded_key.id) from keys'), [100]);
});

test('odd names of fields and values that only the engine takes for JSON give valid answers', async () => {
  await sql.send('odd', [
    '{"":1,"a":{"":2,"X":3,"x":4,"1":5,"it\'s \\"":6,"__proto__":7},"e":{},"z":{"\\u0000":8}}',
    '{"e":{"n":NaN}}',
  ]);
  assert.deepEqual(
    await values(
      `select _, a._, a.X, a.x_2, a."1" as one, a."it's """, a.__proto__, map_values(z) from odd where _offset = 0`,
    ),
    [1, 2, 3, 4, 5, 6, 7, [8]],
  );
  assert.equal((await sql.rows('select * from odd order by all', { allow_partial: true })).length, 2);
});

test('a column of several types is reported when it is compared', async () => {
  await sql.send('mixed', [{ n: 9 }, { n: 100 }, { n: 'none' }]);
  assert.equal((await sql.ask('select n from mixed')).body.warnings, undefined);
  assert.match(
    (await sql.ask('select max(n) from mixed')).body.warnings.join(),
    /^n in mixed has values of several types/,
  );
});

test('reading less of a topic does not change a result', async () => {
  await sql.send('many', [{}, {}, {}]);
  assert.deepEqual(await values('select count(*) from orders where _offset > 0.5'), [2]);
  const asof = 'select count(*) from orders a asof join many b on a._offset >= b._offset where b._offset < 1';
  assert.deepEqual(await values(asof), [1]);
});

test('no text of a CSV file is a formula', async () => {
  const query = "select '+49151' as \"=a\", ' =1', '-5', -5, -0.5, unhex('f8'), interval '-1 day', 'a;=1', '-1'::json";
  const [head, row] = (await sql.text(query, 'csv')).split('\r\n');
  assert.match(head!, /^'=a,/);
  assert.equal(row, `'+49151,' =1,'-5,-5,-0.5,'+A==,'-1 day,"a;=1",-1`);
});

test('a plan is complete with a limit, comments and parameters', async () => {
  const query = '-- why\nselect id from orders where id > $1 limit 1; -- end';
  const { body } = await sql.web.request('/_sql/explain', {
    method: 'POST',
    body: { query, parameters: [0], physical: true },
  });
  assert.match(body.logical_plan, /LIMIT/i);
  assert.match(body.physical_plan, /LIMIT/i);
  assert.deepEqual(await values(query, { parameters: [0] }), [1]);
});

test('comments and semicolons are only removed outside of quotes', () => {
  assert.equal(
    bareStatement("\ufeffselect '--;', \"/*\", $a$ -- $a$, E'\\'--' /* a /* b */ ; */ x; ; -- end"),
    ` select '--;', "/*", $a$ -- $a$, E'\\'--' ${' '.repeat(17)} x`,
  );
  assert.equal(bareStatement('select 1; select 2 /* open'), 'select 1; select 2 /* open');
});

test('a topic can be queried as soon as it is created', async () => {
  await sql.rows('select * from orders');
  await sql.createTopic('fresh');
  assert.deepEqual(await values('select count(*) from fresh'), [0]);
});
