import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { topicsModule } from '../../../src/web/console/index.ts';
import { snapshotsOf } from '../../../src/web/console/snapshot/index.ts';
import { startWeb } from '../host/support/web.ts';

test('the list of topics is filtered, sorted and cut on the server', async () => {
  await using web = await startWeb([topicsModule], { topics: ['orders', 'orders.dead', 'payments', 'a', '_schemas'] });
  const namesFor = async (query: string): Promise<[number, string[]]> => {
    const { status, body } = await web.request(`/_api/topics?${query}`);
    assert.equal(status, 200);
    return [body.total, body.topics.map(({ name }: { name: string }) => name)];
  };
  assert.deepEqual(await namesFor(''), [4, ['a', 'orders', 'orders.dead', 'payments']]);
  assert.deepEqual(await namesFor('filter=ORD&sort=-name'), [2, ['orders.dead', 'orders']]);
  assert.deepEqual(await namesFor('filter=dead%20ord'), [1, ['orders.dead']]);
  assert.deepEqual(await namesFor('offset=1&limit=2'), [4, ['orders', 'orders.dead']]);
  assert.deepEqual(await namesFor('sort=constructor&limit=1'), [4, ['a']]);
  assert.deepEqual(await namesFor('internal=true&filter=schemas'), [1, ['_schemas']]);
  assert.deepEqual(await namesFor('problems=true'), [0, []]);
});

test('topics tell when they were last written', async () => {
  await using web = await startWeb([topicsModule], { topics: ['old', 'new', 'empty'] });
  const send = (topic: string, timestamp: number) =>
    sendRecords(web.services.kafka, { topic, partition: 0 }, [{ key: null, value: Buffer.from('x'), timestamp }]);
  await send('old', 1_000);
  await send('new', 2_000);
  const listed = async () => {
    // Columns that are equal leave the order to the next one.
    const { body } = await web.request('/_api/topics?sort=partitions,-lastWriteMs');
    return body.topics.map((each: { name: string; lastWriteMs: number | null }) => [each.name, each.lastWriteMs]);
  };
  assert.deepEqual(await listed(), [
    ['new', 2_000],
    ['old', 1_000],
    ['empty', null],
  ]);
  const { takenMs } = await snapshotsOf(web.services).latest();
  await send('old', 1_500);
  await send('new', takenMs + 1);
  await snapshotsOf(web.services).renew();
  assert.deepEqual(
    (await listed()).slice(0, 2),
    [
      ['new', takenMs + 1],
      ['old', takenMs],
    ],
    'the time of the record, but not before the previous look',
  );
});
