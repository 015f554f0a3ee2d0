import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { PATIENCE_MS } from '../../support/patience.ts';
import { type Outcome, runInProcess, type Surroundings } from '../../support/run-command.ts';
import { TestSql } from '../../web/sql/support/sql.ts';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start(['orders']);
  await sql.send('orders', [
    { id: 1, item: 'cup' },
    { id: 22, item: null },
    { id: 9007199254740993n.toString(), item: 'a,b' },
  ]);
});
after(() => sql[Symbol.asyncDispose]());

const chronik = (args: readonly string[], more: Surroundings = {}): Promise<Outcome> =>
  runInProcess(['sql', '--url', sql.web.url, '--timeout', `${PATIENCE_MS / 1_000}`, ...args], more);

test('a query is shown as a table, with numbers to the right', async () => {
  const { code, stdout, stderr } = await chronik(['select _offset * 10 as n, item from orders']);
  assert.equal(code, 0, stderr);
  assert.equal(stdout, ' n  item\n 0  cup\n10  NULL\n20  a,b\n');
});

test('a result can be JSON, CSV or Parquet', async () => {
  const query = 'select _offset, item from orders where _offset <> 1';
  assert.equal((await chronik([query, '--json'])).stdout, '{"_offset":0,"item":"cup"}\n{"_offset":2,"item":"a,b"}\n');
  assert.equal((await chronik([query, '--output', 'csv'])).stdout, '_offset,item\r\n0,cup\r\n2,"a,b"\r\n');
  assert.match((await chronik(['-o', 'parquet', query])).stdout, /^PAR1/);
});

test('a query can come from standard input', async () => {
  const { stdout } = await chronik(['--json'], { input: 'select count(*) as n\nfrom orders;' });
  assert.equal(stdout, '{"n":3}\n');
});

test('a mistake is marked in the query', async () => {
  const { code, stderr } = await chronik(['select id,\n  itm\nfrom orders']);
  assert.equal(code, 1);
  assert.equal(stderr, 'chronik: there is no column itm\n    itm\n    ^\ndid you mean item?\n');
  assert.equal((await chronik([''], {})).code, 1);
  assert.equal((await chronik(['select 1', '--file', 'x'])).code, 2);
});

test('fewer rows than there are is told', async () => {
  const { stdout, stderr } = await chronik(['from range(5)', '--limit', '2']);
  assert.deepEqual([stdout, stderr], ['range\n    0\n    1\n', 'only the first 2 rows; --limit shows more\n']);
});
