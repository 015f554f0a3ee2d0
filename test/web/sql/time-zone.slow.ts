import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { TestSql } from './support/sql.ts';

const NEW_YORK = { time_zone: 'America/New_York' };
const TOKYO = { time_zone: 'Asia/Tokyo' };
/** 21:30 on 2 January in New York, 11:30 on 3 January in Tokyo. */
const TIME = '2026-01-03T02:30:00Z';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start(['orders']);
  const timestamp = Date.parse(TIME);
  const value = { paid: TIME, paid_ms: timestamp, steps: [{ done: TIME }], exact: '2026-01-03T02:30:00.000000001Z' };
  await sql.sendRecords('orders', [{ timestamp, value: Buffer.from(JSON.stringify(value)) }]);
});
after(() => sql[Symbol.asyncDispose]());

test('times without an offset are read in the zone of each request, and in UTC without one', async () => {
  const cases = [
    [NEW_YORK, '2026-01-02 21:30'],
    [{}, '2026-01-03 02:30'],
    [TOKYO, '2026-01-03 11:30'],
    [TOKYO, '2026-01-03 03:30:00+01:00'],
    [{ time_zone: 'UTC' }, '2026-01-03 02:30'],
  ] as const;
  for (const [zone, time] of cases)
    for (const column of ['_timestamp', 'paid', 'steps[1].done', 'epoch_ms(paid_ms)']) {
      const rows = await sql.rows(`select paid from orders where ${column} = '${time}'`, zone);
      assert.deepEqual(rows, [{ paid: TIME }], `${column} = ${time}`);
    }
});

test('days begin at midnight in the zone, and a time without a zone is not marked as UTC', async () => {
  const query = `select date_trunc('day', _timestamp) as cut, time_bucket(interval '1 day', paid) as bucket,
    paid::date as day, paid::timestamp as clock, epoch_ms(paid) - paid_ms as difference from orders`;
  const [local, utc] = ['2026-01-02T05:00:00Z', '2026-01-03T00:00:00Z'];
  assert.deepEqual(await sql.rows(query, NEW_YORK), [
    { cut: local, bucket: local, day: '2026-01-02', clock: '2026-01-02T21:30:00', difference: 0 },
  ]);
  assert.deepEqual(await sql.rows(query), [{ cut: utc, bucket: utc, day: '2026-01-03', clock: TIME, difference: 0 }]);
});

test('buckets also take aggregates, and keep the type of a date', async () => {
  const query = `select date_trunc('day', max(paid)) as cut, time_bucket(interval '6 hours', min(paid)) as bucket,
    time_bucket(interval '1 month', max(paid::date)) as month from orders`;
  assert.deepEqual(await sql.rows(query, NEW_YORK), [
    { cut: '2026-01-02T05:00:00Z', bucket: '2026-01-02T23:00:00Z', month: '2026-01-01' },
  ]);
});

test('the difference of two instants is the time that has passed, also over a change of the clocks', async () => {
  const jobs = `(select paid + to_hours(24 * 63) as started, paid + to_hours(24 * 65) as finished from orders)`;
  const query = `select epoch(max(finished) - min(started)) / 3600 as hours, max(finished) - '2026-03-07 12:00' > interval 31 hours,
    list_transform([max(finished)], t -> epoch(t - ?::timestamptz))[1] / 3600 as listed, 7 / 2 - 1 as other from ${jobs}`;
  const [row] = await sql.rows(query, { ...NEW_YORK, parameters: ['2026-03-07 12:00'] });
  assert.deepEqual(Object.values(row!), [48, true, 33.5, 2.5]);
  const spans = `select (max(columns(*)) - min(columns(*)))::varchar
    from (values (timestamptz '2026-03-07 12:00', 1), (timestamptz '2026-03-08 12:00', 3)) v(t, n)`;
  assert.deepEqual((await sql.rows(spans, NEW_YORK)).flatMap(Object.values), ['23:00:00', '2']);
  const wrong = 'select paid - paid, nothing from orders';
  assert.equal((await sql.ask(wrong, NEW_YORK)).body.position, wrong.indexOf('nothing'));
});

test('a query with a zone says that it cuts nanoseconds', async () => {
  const { body } = await sql.ask('select exact from orders', TOKYO);
  assert.deepEqual(body.rows, [{ exact: TIME }]);
  assert.match(body.warnings[0], /exact in orders has nanoseconds/);
});

test('an unknown zone is refused, and leaves the next query alone', async () => {
  for (const name of ['Mars/Olympus', 'UTC+2', "x'y"]) {
    const { status, body } = await sql.ask('select 1', { time_zone: name });
    assert.deepEqual([status, body.error], [400, `there is no time zone ${name}`]);
  }
  assert.deepEqual(await sql.rows('select typeof(_timestamp) as type from orders'), [{ type: 'TIMESTAMP' }]);
});
