import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { TestSql } from './support/sql.ts';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start(['items', 'times', { name: 'orders', partitions: 2 }]);
  await sql.send('items', [{ id: 0, tag: { a: 1 } }, { id: 1, tag: { b: 2 } }, { id: 2 }]);
});
after(() => sql[Symbol.asyncDispose]());

const values = async (query: string): Promise<unknown[]> => (await sql.rows(query)).flatMap(Object.values);

test('a query works after one that was cut off, and after one that failed within its rows', async () => {
  assert.equal((await sql.rows('select range from items, range(1000000)', { limit: 2 })).length, 2);
  const { body } = await sql.ask("select if(range < 90000, 1, error('late')) from range(100000) limit 100000");
  assert.match(body.error, /late/);
  assert.deepEqual(await values('select count(*) from items'), [3]);
});

test('WITH cannot change tables or write files', async () => {
  for (const statement of [
    'delete from chronik.topics returning *',
    "update chronik.topics set topic = 'a' returning *",
    'insert into chronik.topics from chronik.topics returning *',
    "copy items to 'items.csv'",
  ])
    for (const prefix of ['', 'explain analyze ']) {
      const { body } = await sql.ask(`${prefix}with changed as (${statement}) from changed`);
      assert.match(body.error, /^(only queries work here|A CTE needs a SELECT)/, statement);
    }
});

test('operators, NULL and SHOW have their documented meaning', async () => {
  assert.deepEqual(await values("select 'ab' ~ 'a', 1 // 0, list_filter([1, 2], x -> x > 1)"), [false, null, [2]]);
  assert.deepEqual((await sql.ask('select [] as none')).body.column_types, ['INTEGER[]']);
  assert.deepEqual(await sql.rows('show items'), await sql.rows('describe items'));
});

test('a cast to TIMESTAMP_NS drops an offset, and one to TIMESTAMPTZ applies it', async () => {
  const time = "'2026-03-10T18:30:00+03:00'";
  const hours = await values(`select hour(${time}::timestamp_ns) as a, hour(${time}::timestamptz) as b`);
  assert.deepEqual(hours, [18, 15]);
});

test('a limit in percent is not taken for a number of rows', async () => {
  assert.equal((await sql.rows('from range(1000) limit 5%')).length, 50);
  assert.equal((await sql.rows('from range(3000) limit 2_000')).length, 2000);
});

test('an object keeps its text under every name of VARCHAR', async () => {
  for (const type of ['varchar', 'text', 'string'])
    assert.deepEqual(await values(`select tag::${type} from items where id = 0`), ['{"a":1}'], type);
});

test('times keep both their offset and their nanoseconds, also before 1970', async () => {
  await sql.send('times', [{ t: '2026-03-10T11:00:00.999999999+01:00' }, { t: '1960-03-10T11:00:00.000000701-02:30' }]);
  assert.deepEqual(await values('select t from times order by t'), [
    '1960-03-10T13:30:00.000000701Z',
    '2026-03-10T10:00:00.999999999Z',
  ]);
});

test('NEAREST joins, tuples and TIMESTAMPTZ_NS give right results', async () => {
  const nearest = 'select id from range(1) join items nearest 1 by distance abs(id - range)';
  assert.deepEqual(await values(`${nearest} where items._offset > 0`), []);
  assert.deepEqual(await values("select (1, 'a'), '2026-01-01 01:00:00+01'::timestamptz_ns"), [
    [1, 'a'],
    '2026-01-01T00:00:00Z',
  ]);
});

test('a query with windows gives the latest state of each key, across partitions and without deleted keys', async () => {
  const now = Date.now();
  const record = (key: string | null, status: string | null, ms: number) => ({
    key: key === null ? null : Buffer.from(key),
    value: status === null ? null : Buffer.from(JSON.stringify({ status })),
    timestamp: now + ms,
  });
  await sql.sendRecords('orders', [
    record('late clock', 'old', 9),
    record('late clock', 'by offset', 1),
    record('moved', 'old', 1),
    record('deleted', 'old', 1),
    record('again', null, 1),
    record('again', 'back', 1),
    record(null, 'no key', 1),
  ]);
  await sql.sendRecords('orders', [record('moved', 'by time', 2), record('deleted', null, 2)], 1);
  const rows = await sql.rows(`with last_in_partition as (
      select _key, _partition, _timestamp, status, _value is null as deleted from orders where _key is not null
      qualify row_number() over (partition by _key, _partition order by _offset desc) = 1
    )
    select _key, status from last_in_partition
    qualify row_number() over (partition by _key order by _timestamp desc nulls last, _partition desc) = 1 and not deleted`);
  assert.deepEqual(rows.map(({ status }) => status).sort(), ['back', 'by offset', 'by time']);
});
