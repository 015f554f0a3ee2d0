import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { currentView } from '../../../src/web/iceberg/current-view.ts';
import { DEBEZIUM_SCHEMAS, debeziumRecords } from '../../decoding/support/debezium.ts';
import { START_MS, type TestTable, tableMaker } from './support.ts';

const newTable = await tableMaker();

/** Runs the view in DuckDB; compat/web/engines.ts does so in Spark. */
async function current(table: TestTable) {
  await table.write();
  const { versions, schemas } = currentView('orders', (await table.version()).metadata);
  const rows = await table.query(versions[0]!.representations[0]!.sql.replaceAll('`', '"'));
  for (const row of rows)
    assert.deepEqual(
      Object.keys(row),
      schemas[0]!.fields.map(({ name }) => name),
    );
  return rows;
}

test('the view has the last row of each key, also after it has moved, unless that is a tombstone', async () => {
  const table = newTable();
  const send = (key: string | null, state: string | null, ms: number, partition = 0): void =>
    table.send(
      state && JSON.stringify({ state, op: 'd', age: 2 }),
      { key: key === null ? null : Buffer.from(key), timestamp: START_MS + ms },
      partition,
    );
  send('late clock', 'old', 9);
  send('late clock', 'by offset', 1);
  send('moved', 'old', 1);
  send('moved', 'by time', 2, 1);
  send('deleted', 'old', 1);
  send('deleted', null, 2, 1);
  send('again', null, 1);
  send('again', 'back', 1);
  send(null, 'no key', 1);
  assert.deepEqual((await current(table)).map(({ state }) => state).sort(), ['back', 'by offset', 'by time']);
  const manual = readFileSync(new URL('../../../docs/iceberg.md', import.meta.url), 'utf8');
  const rows = await table.query(/newest row of each key.*?```sql(.*?)```/s.exec(manual)![1]!);
  assert.deepEqual(rows.map(({ state }) => state).sort(), ['back', 'by offset', 'by time'], "the manual's query");
});

test('the view knows an event whose source names no connector', async () => {
  const table = newTable();
  for (const [id, op] of ['c', 'd'].entries())
    table.send(JSON.stringify({ op, source: { lsn: id }, after: op === 'd' ? null : { id } }), {
      key: Buffer.of(65 + id),
    });
  assert.deepEqual(
    (await current(table)).map(({ id }) => id),
    [0],
  );
});

test("of Debezium's events, the view has the rows that are not deleted, also without tombstones", async () => {
  for (const variant of ['avro', 'json', 'flat'] as const) {
    const table = newTable();
    for (const schema of DEBEZIUM_SCHEMAS) table.register('AVRO', schema);
    for (const { key, value } of debeziumRecords(variant)) if (value !== null) table.send(value, { key });
    assert.deepEqual(
      (await current(table)).map(({ id, due, _offset }) => [id, due, _offset]),
      [[1, '2024-10-04', 0]],
      variant,
    );
  }
});

test('the view knows the events in the column payload of release 0.4', async () => {
  const table = newTable();
  for (const { key, value } of debeziumRecords('json').slice(0, 3))
    table.send(JSON.stringify({ payload: JSON.parse(String(value)).payload }), { key });
  assert.deepEqual(
    (await current(table)).map(({ id }) => id),
    [1],
  );
});
