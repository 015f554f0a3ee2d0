import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { DuckDBInstance } from '@duckdb/node-api';
import { TestSql } from './support/sql.ts';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start([{ name: 'orders', partitions: 2 }, 'payments', 'order-events', 'shop.clicks', 'empty']);
  const order = (id: number): object => ({
    id,
    total: id / 4,
    status: ['open', 'paid', 'sent'][id % 3],
    customer: { name: `c${id % 7}` },
    created: new Date(Date.UTC(2026, 0, 1, 0, id)).toISOString(),
  });
  await sql.send(
    'orders',
    Array.from({ length: 300 }, (_, id) => order(id)),
  );
  await sql.send(
    'orders',
    Array.from({ length: 100 }, (_, id) => order(1_000 + id)),
    1,
  );
  await sql.send(
    'payments',
    Array.from({ length: 50 }, (_, id) => ({ order_id: id * 3, amount: id })),
  );
  await sql.send('order-events', [{ kind: 'created' }]);
  await sql.send('shop.clicks', [{ page: '/' }, { page: '/cart' }]);
});
after(() => sql[Symbol.asyncDispose]());

test('topics are tables with typed columns', async () => {
  const rows = await sql.rows('select * from orders where total > 70 and _partition = 0 order by _offset desc limit 1');
  const { _timestamp, ...row } = rows[0]!;
  assert.match(String(_timestamp), /^\d{4}-\d\d-\d\dT.*Z$/);
  const value = {
    id: 299,
    total: 74.75,
    status: 'sent',
    customer: { name: 'c5' },
    created: '2026-01-01T04:59:00.000Z',
  };
  assert.deepEqual(row, {
    _topic: 'orders',
    _partition: 0,
    _offset: 299,
    _timestamp_type: 'CreateTime',
    _key: null,
    _value: JSON.stringify(value),
    _headers: {},
    ...value,
    created: '2026-01-01T04:59:00Z',
  });
  const { body } = await sql.web.request('/_sql/describe/orders');
  const types = new Map(body.columns.map((each: { name: string; data_type: string }) => [each.name, each.data_type]));
  assert.deepEqual(
    ['id', 'total', 'status', 'customer', 'created'].map((name) => types.get(name)),
    ['BIGINT', 'DOUBLE', 'VARCHAR', 'STRUCT("name" VARCHAR)', 'TIMESTAMP'],
  );
});

test('joins, windows, common table expressions and time buckets work', async () => {
  assert.deepEqual(
    await sql.rows(`with paid as (select o.status, p.amount from orders o join payments p on p.order_id = o.id)
      select status, sum(amount) as amount from paid group by all order by status`),
    [{ status: 'open', amount: 1225 }],
  );
  assert.deepEqual(
    await sql.rows(`select time_bucket(interval '2 hours', created) as time, count(*) as orders
      from orders where _partition = 0 group by time order by time`),
    [120, 120, 60].map((orders, index) => ({ time: `2026-01-01T0${2 * index}:00:00Z`, orders })),
  );
  assert.deepEqual(
    await sql.rows(`select name, max(rank) as most from (
      select customer.name, row_number() over (partition by customer.name order by id) as rank from orders) group by name order by name limit 1`),
    [{ name: 'c0', most: 58 }],
  );
});

test('a topic can be named as it is, or with _ for other characters', async () => {
  for (const name of ['"order-events"', 'order_events', 'ORDER_EVENTS', 'order_events_hot'])
    assert.deepEqual(await sql.rows(`select kind from ${name}`), [{ kind: 'created' }], name);
  for (const name of ['"shop.clicks"', 'shop.clicks', 'shop_clicks'])
    assert.deepEqual(await sql.rows(`select count(*) as clicks from ${name}`), [{ clicks: 2 }], name);
});

test('conditions on partition, offset and time limit what is read', async () => {
  const scanned = async (query: string): Promise<number> => {
    const last = (await sql.events(query)).findLast(({ progress }) => progress !== undefined)!;
    return (last['progress'] as { total_records: number }).total_records;
  };
  assert.equal(await scanned('select count(id) from orders'), 400);
  assert.equal(await scanned('select count(id) from orders where _partition = 1'), 100);
  assert.equal(
    await scanned('select count(id) from orders o where o._offset between 10 and 19 and _partition in (0)'),
    10,
  );
  assert.equal(await scanned("select count(id) from orders where _timestamp > now() + interval '1 hour'"), 0);
  assert.equal(await scanned('select count(id) from orders where _partition = 1 or id = 3'), 400);
  assert.equal(
    await scanned('select count(a.id) from orders a, orders b where a._partition = 1 and b._offset = 1'),
    800,
  );
});

test('a mistake is told with its place and a hint', async () => {
  const failure = async (query: string): Promise<unknown[]> => {
    const { status, body } = await sql.ask(query);
    return [status, body.error_type, body.error, body.position, body.hint];
  };
  assert.deepEqual(await failure('select * from ordres'), [
    404,
    'TableNotFound',
    'there is no topic ordres',
    14,
    'did you mean orders?',
  ]);
  assert.deepEqual(await failure("select 'ä', totl from orders"), [
    400,
    'QueryError',
    'there is no column totl',
    12,
    'did you mean total?',
  ]);
  const [, , , position, hint] = await failure('select * from order-events');
  assert.equal(position, 14);
  assert.match(String(hint), /double quotes/);
  for (const query of [
    'delete from orders',
    'create table x as select 1',
    "copy orders to '/tmp/x'",
    'set threads = 1',
  ])
    assert.match(String((await failure(query))[2]), /^only queries work here/, query);
  assert.match(String((await failure('select 1; select 2'))[2]), /one query at a time/);
});

test('answers come as JSON, lines, CSV, Parquet or events', async () => {
  const query = 'select id, status, 9007199254740993 as big from orders where id in (1, 2) order by id';
  const text = (format: string): Promise<string> => sql.text(query, format);
  const answer = await fetch(`${sql.web.url}/_sql?query=${encodeURIComponent(query)}`);
  assert.match(await answer.text(), /"rows":\[\{"id":1,"status":"paid","big":9007199254740993\},/);
  assert.equal(
    await text('ndjson'),
    '{"id":1,"status":"paid","big":9007199254740993}\n{"id":2,"status":"sent","big":9007199254740993}\n',
  );
  assert.equal(await text('csv'), 'id,status,big\r\n1,paid,9007199254740993\r\n2,sent,9007199254740993\r\n');
  assert.match(await text('events'), /\{"rows":\[\["1","paid","9007199254740993"\],\["2"/);
  assert.match(await text('parquet'), /^PAR1.*PAR1$/s);
  assert.equal(await sql.text(`select '=1+1' as a, '-5' as b`, 'csv'), "a,b\r\n'=1+1,'-5\r\n");
});

test('Parquet has all digits of large integers, at any depth', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-parquet-'));
  context.after(() => rm(folder, { recursive: true }));
  const query = `select n, [{'HUGEINT': n}] as "né" from (select 18446744073709551001::hugeint as n)`;
  const answer = await fetch(`${sql.web.url}/_sql?format=parquet&query=${encodeURIComponent(query)}`);
  await writeFile(join(folder, 'rows.parquet'), await answer.bytes());
  const duck = await (await DuckDBInstance.create(':memory:')).connect();
  const rows = await duck.runAndReadAll(`select n::text, "né"[1].HUGEINT::text from '${folder}/rows.parquet'`);
  assert.deepEqual(rows.getRows(), [['18446744073709551001', '18446744073709551001']]);
});

test('a failure is JSON, whatever format was asked for', async () => {
  for (const format of ['csv', 'ndjson', 'parquet']) {
    const answer = await fetch(
      `${sql.web.url}/_sql?format=${format}&query=${encodeURIComponent('select nothing from orders')}`,
    );
    assert.deepEqual([answer.status, answer.headers.get('content-disposition')], [400, null], format);
    assert.match(String(answer.headers.get('content-type')), /^application\/json/);
    assert.equal(((await answer.json()) as { error: string }).error, 'there is no column nothing');
  }
});

test('parameters are values, never parts of the query', async () => {
  assert.deepEqual(
    await sql.rows('select id from orders where status = $1 and id < ? limit 1', { parameters: ['paid', 3] }),
    [{ id: 1 }],
  );
  assert.deepEqual(await sql.rows('select $text as text', { parameters: { text: "'; drop" } }), [{ text: "'; drop" }]);
});

test('the limit is that of the request, else of the query, else 1000', async () => {
  const count = async (query: string, more = {}): Promise<unknown> => {
    const { body } = await sql.ask(query, more);
    return [body.row_count, body.truncated];
  };
  assert.deepEqual(await count('select * from range(3000)'), [1000, true]);
  assert.deepEqual(await count('select * from range(3000) limit 2500'), [2500, false]);
  assert.deepEqual(await count('select * from range(3000) limit 2500', { limit: 7 }), [7, true]);
  assert.deepEqual(await count('select id from orders limit 0'), [0, false]);
});

test('the cluster itself is in tables', async () => {
  const ofPartitions = "select sum(size_bytes) from chronik.partitions where topic = 'orders'";
  assert.deepEqual(
    await sql.rows(
      `select size_bytes > 0 and size_bytes = (${ofPartitions}) and remote_size_bytes = 0 as whole from chronik.topics where topic = 'orders'`,
    ),
    [{ whole: true }],
  );
  assert.deepEqual(await sql.rows("select topic, partitions, records from chronik.topics where topic = 'orders'"), [
    { topic: 'orders', partitions: 2, records: 400 },
  ]);
  assert.deepEqual(await sql.rows('select count(*) as partitions from chronik.partitions'), [{ partitions: 6 }]);
  const { body } = await sql.web.request('/_sql/tables?filter=order');
  assert.deepEqual(body.tables, [
    { name: 'order_events', topic: 'order-events', table_type: 'TOPIC' },
    { name: 'orders', topic: 'orders', table_type: 'TOPIC' },
  ]);
});

test('the plan of a query can be seen', async () => {
  const { body } = await sql.web.request('/_sql/explain', {
    method: 'POST',
    body: { query: 'select count(*) from empty', physical: true },
  });
  assert.match(body.logical_plan, /AGGREGATE/i);
  assert.match(body.physical_plan, /AGGREGATE/i);
});

test('a name with dots that needs quotes is shown with them', async () => {
  await sql.createTopic('shop.inventory.customers');
  const { status, body } = await sql.ask('select * from shop.inventory.customers');
  assert.deepEqual([status, body.hint], [400, 'write "shop.inventory.customers"']);
  assert.deepEqual(await sql.rows('select * from "shop.inventory.customers"'), []);
  assert.match((await sql.ask('select * from eu.shop.inventory.customers')).body.hint, /double quotes|write "eu\./);
});
