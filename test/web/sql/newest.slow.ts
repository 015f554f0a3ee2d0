import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { TestSql } from './support/sql.ts';

const COUNT = 60_000;
let sql: TestSql;
before(async () => {
  sql = await TestSql.start([{ name: 'logs', partitions: 2 }]);
  const now = Date.UTC(2026, 0, 1);
  for (const partition of [0, 1]) {
    const records = Array.from({ length: COUNT }, (_, id) => ({
      // One record in the middle is newer than those around it.
      timestamp: now + id * 10 + partition + (partition === 1 && id === 30_000 ? 300_000 : 0),
      value: Buffer.from(`{"id":${id},"level":"${id % 10_000 === 0 ? 'error' : 'info'}"}`),
    }));
    await sql.sendRecords('logs', records, partition);
  }
});
after(() => sql[Symbol.asyncDispose]());

async function ask(query: string): Promise<{ rows: unknown; read: number }> {
  const events = await sql.events(query);
  const rows = events.flatMap(({ rows }) => (rows as unknown[] | undefined) ?? []);
  const { scanned_records: read } = events.findLast(({ progress }) => progress)!['progress'] as {
    scanned_records: number;
  };
  return { rows, read };
}

test('for the newest records only the end of a topic is read', async () => {
  const { rows, read } = await ask('select _partition, id from logs order by _offset desc, _partition limit 3');
  assert.deepEqual(rows, [
    ['0', '59999'],
    ['1', '59999'],
    ['0', '59998'],
  ]);
  assert.ok(read < COUNT / 2, `${read} records were read`);
  const middle = await ask('select id from logs where _partition = 0 order by _timestamp desc limit 2 offset 1');
  assert.deepEqual(middle.rows, [['59998'], ['59997']]);
  assert.ok(middle.read < COUNT / 2, `${middle.read} records were read`);
});

test('the newest records are right when times do not ascend, and when few records match', async () => {
  assert.deepEqual((await ask('select id from logs order by _timestamp desc limit 3')).rows, [
    ['30000'],
    ['59999'],
    ['59999'],
  ]);
  assert.deepEqual(
    (
      await ask(
        "select _partition, id from logs where level = 'error' order by _timestamp desc, _partition desc limit 3",
      )
    ).rows,
    [
      ['1', '30000'],
      ['1', '50000'],
      ['0', '50000'],
    ],
  );
  assert.deepEqual(
    (await ask('select id, count(*) over () as all_rows from logs order by _offset desc limit 1')).rows,
    [['59999', '120000']],
  );
  assert.deepEqual((await ask('select -id as _offset from logs order by _offset desc limit 1')).rows, [['0']]);
});
