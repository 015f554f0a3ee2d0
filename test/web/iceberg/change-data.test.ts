import assert from 'node:assert/strict';
import { test } from 'node:test';
import { evolved } from '../../../src/web/iceberg/columns/evolution.ts';
import { type StructShape, shapeOf } from '../../../src/web/iceberg/columns/shape.ts';
import { columnsOf, withColumns } from '../../../src/web/iceberg/format/table-metadata.ts';
import { DEBEZIUM_SCHEMAS, debeziumRecords, type Variant } from '../../decoding/support/debezium.ts';
import { type TestTable, tableMaker } from './support.ts';

const newTable = await tableMaker();

async function written(variant: Variant, table = newTable()): Promise<TestTable> {
  for (const schema of DEBEZIUM_SCHEMAS) table.register('AVRO', schema);
  for (const { key, value } of debeziumRecords(variant)) table.send(value, { key });
  assert.equal((await table.write()).error, null);
  return table;
}

/** A table to which release 0.4 has given the columns of this value. */
async function earlierTable(value: object): Promise<TestTable> {
  const table = newTable();
  table.partitions.push({ start: 0, end: 0, records: [] });
  await table.write();
  const { metadata } = await table.version();
  const changed = withColumns(metadata, evolved(columnsOf(metadata), shapeOf(value) as StructShape));
  const url = table.folder.newFile(1, 'metadata.json');
  await table.folder.put(url, Buffer.from(JSON.stringify(changed)));
  table.pointer = { ...table.pointer!, metadata: url };
  return table;
}

const TYPES =
  'id bigint, due date, placed timestamp, placed_ms timestamp, paid timestamptz, opens varchar, opens_ms varchar, ' +
  'total decimal(38,2), rounded blob, ratio decimal(38,18), prices decimal(38,2)[], days date[], note varchar, photo blob, weight double';

test("Debezium's events and keys get typed columns, and values that these cannot hold get further ones", async () => {
  for (const variant of ['avro', 'json'] as const) {
    const table = await written(variant);
    const { before, after, _decoded_key: key, schema } = await table.columns();
    assert.deepEqual(
      [before, after, key, schema],
      [
        `struct(${TYPES})`,
        `struct(${TYPES}, placed_long bigint, paid_string varchar, ratio_string varchar)`,
        'struct(id bigint, due date)',
        undefined,
      ],
    );
    const [first, second, , tombstone] = await table.rows();
    const { due, placed, paid, total, ratio, prices, weight } = first!['after'];
    assert.deepEqual(
      [due, placed, paid, total, ratio, prices, weight],
      ['2024-10-04', '2023-11-14 22:13:20.000001', '2024-05-01 10:00:00.000001+00', 12.5, -0.125, [1.1, null], 'NaN'],
    );
    assert.deepEqual(
      [second!['after'].paid_string, second!['after'].ratio_string],
      ['infinity', `0.${'3'.repeat(20)}`],
    );
    assert.deepEqual(tombstone!['_decoded_key'], { id: 2, due: '1970-01-01' });
    assert.equal(first!['_record_type'], `${variant}.public.orders.Envelope`);
    assert.equal(table.pointer!.misfitRecords, 0);
  }
});

test('the columns of release 0.4 keep their values, and new ones are typed', async () => {
  const avro = await written('avro', await earlierTable({ after: { due: 1, days: [1], ratio: { scale: 1 } } }));
  const { due, due_date, days, ratio, placed } = (await avro.rows())[0]!['after'];
  assert.deepEqual(
    [due, due_date, days, ratio.scale, placed],
    [20_000, undefined, [-719_162], 3, '2023-11-14 22:13:20.000001'],
  );
  const json = await written('json', await earlierTable({ payload: { op: 'c' } }));
  const { payload, after, _decoded_key: key } = (await json.rows())[0]!;
  assert.deepEqual([payload.after.due, after, key.due], [20_000, undefined, '2024-10-04']);
});

test('a payload whose schema is null gets columns by its values', async () => {
  const table = newTable();
  await table.append('{"schema":null,"payload":{"id":1}}', '{"schema":null,"payload":null}');
  assert.deepEqual(await table.values(), [{ id: 1 }, {}]);
});

test('only keys with a structure are decoded, and none makes a misfit', async () => {
  const table = newTable();
  for (const key of ['a', '\0\0\0\0\0\0\0\x07', '{"id":1}', '{"id":"\\ud800"}', '{no JSON'])
    table.send('text', { key: Buffer.from(key) });
  await table.write();
  assert.deepEqual(
    (await table.rows()).map((row) => row['_decoded_key']?.id),
    [undefined, undefined, '1', '\ufffd', undefined],
  );
  assert.equal(table.pointer!.misfitRecords, 0);
});
