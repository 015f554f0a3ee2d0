import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commitOffsets, committedOffsets, openProducers } from '../../src/client/index.ts';
import { findHanging } from '../../src/web/console/transactions/hanging.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { linkedPair } from './linked-pair.ts';

test('an open transaction of a mirror is not hanging, and cannot be aborted', async (t) => {
  await using pair = await linkedPair();
  const { source, here, sourceServer } = pair;
  await source.topic('jobs');
  const first = await TransactionalClient.start(sourceServer.port, 'first', 2);
  const second = await TransactionalClient.start(sourceServer.port, 'second', 2);
  t.after(() => [first, second].map((each) => each.close()));
  // The second transaction keeps the marker of the first from being mirrored.
  await first.produce('jobs', 0, 'a');
  await second.produce('jobs', 0, 'b');
  await first.end(true);
  await pair.create();
  await here.caughtUp('move', 1);
  await eventually(
    async () => (await openProducers(here.client, [{ topic: 'jobs', partition: 0 }])).length === 1,
    'the open transaction',
  );

  const { code, stderr } = await here.run('transaction abort --topic jobs --partition 0 --start-offset 0');
  assert.equal(code, 1);
  assert.match(stderr, /jobs-0 is a read-only copy/);
  assert.doesNotMatch((await here.done('transaction find-hanging --older-than 0s')).stdout, /jobs/);
  const topics = new Map([['jobs', { name: 'jobs', partitions: [{ partition: 0, leader: 1 }] }]]);
  const snapshot = { topics, readersOf: () => [] } as never;
  assert.deepEqual(await findHanging(here.client, snapshot, { open: [], idle: [] } as never, -1), []);
});

test('a promotion waits for a transaction with the first offset of a group, and copies new metadata', async (t) => {
  await using pair = await linkedPair();
  const { source, here, sourceServer } = pair;
  await source.topic('orders', 10);
  await commitOffsets(source.client, 'notes', 'orders', [{ partition: 0, after: 3, metadata: 'old' }]);
  await pair.create();
  await here.caughtUp('move', 10);
  await here.reaches('notes', 3);
  await commitOffsets(source.client, 'notes', 'orders', [{ partition: 0, after: 3, metadata: 'new' }]);
  const producer = await TransactionalClient.start(sourceServer.port, 'first', 2);
  t.after(() => producer.close());
  await eventually(async () => (await producer.commitOffset('g', 'orders', 4)) === 0, 'the offset');

  assert.equal((await here.run('link promote move --quiet-seconds 0 --timeout 2')).code, 1);
  assert.equal(await producer.end(true), 0);
  await here.done('link promote move --quiet-seconds 0');
  assert.equal((await committedOffsets(here.client, 'g'))[0]?.committed, 4);
  assert.equal((await committedOffsets(here.client, 'notes'))[0]?.metadata, 'new');
});
