import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEBEZIUM_SCHEMAS, debeziumRecords } from '../../decoding/support/debezium.ts';
import { TestSql } from './support/sql.ts';

test("TOPIC_connect has Debezium's types, and TOPIC the values as they were sent", async () => {
  await using sql = await TestSql.start(['shop.avro', 'shop.json', 'shop', 'shop_connect']);
  for (const [index, schema] of DEBEZIUM_SCHEMAS.entries()) await sql.register(`s${index}`, { schema });
  const values = async (query: string) => (await sql.rows(query)).flatMap(Object.values);
  for (const variant of ['avro', 'json'] as const) {
    await sql.sendRecords(`shop.${variant}`, debeziumRecords(variant).slice(0, 1));
    const types = ['after.due', 'after.placed', 'after.total', '_decoded_key.due'].map((each) => `typeof(${each})`);
    assert.deepEqual(await values(`select ${types.join()}, (2 * after.total)::varchar from shop_${variant}_connect`), [
      'DATE',
      'TIMESTAMP',
      'DECIMAL(10,2)',
      'DATE',
      '25.00',
    ]);
  }
  const both =
    'select a.after.due + 1, j.payload.after.total, year(t.after.due) from shop_avro a, shop_json j, shop_avro_connect t';
  assert.deepEqual(await values(both), [20_001, 'BOI=', 2024]);
  await sql.send('shop_connect', [{ id: 7 }]);
  assert.deepEqual(await values('select id from shop_connect'), [7], 'a topic of that name comes first');
});
