import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createTopics, sendRecords } from '../../../src/client/index.ts';
import { sqlModule } from '../../../src/web/sql/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
before(async () => {
  web = await startWeb([sqlModule], { topics: ['orders'] });
  const { kafka } = web.services;
  const settings = [['cleanup.policy', 'compact']] as const;
  await createTopics(kafka, [{ name: 'customers', partitions: 1, replicationFactor: 1, settings }]);
  for (const [topic, value] of [
    ['orders', '{"customer":{"city":"Oslo"}}'],
    ['customers', '{"name":"Ada"}'],
  ] as const)
    await sendRecords(kafka, { topic, partition: 0 }, [{ key: Buffer.from('1'), value: Buffer.from(value) }]);
});
after(() => web[Symbol.asyncDispose]());

const run = async (query: string) =>
  (await web.request('/_sql', { method: 'POST', body: { query, timeout_secs: 120 } })).body;

test('a wrong name gets the nearest one, also after an alias, within a struct, and for current records', async () => {
  for (const [query, meant] of [
    ['select c.nmae from customers c', 'name'],
    ['select city from orders', 'customer.city'],
    ['select o.customer_city from orders o', 'customer.city'],
    ['from customers_current', 'customers__current'],
  ] as const)
    assert.equal((await run(query)).hint, `did you mean ${meant}?`, query);
});

test('a field that no record has is NULL, with the nearest one in the warning', async () => {
  assert.match(
    (await run('select o.customer.cityy from orders o')).warnings[0],
    /NULL; did you mean customer\.city\?$/,
  );
});

test('show tables has the current records of compacted topics', async () => {
  const { rows } = await run('show tables');
  assert.deepEqual(
    rows.map(({ name }: { name: string }) => name).filter((name: string) => !name.startsWith('_')),
    ['customers', 'customers__current', 'orders'],
  );
});
