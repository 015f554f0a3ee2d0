import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openProducers } from '../../src/client/index.ts';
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
