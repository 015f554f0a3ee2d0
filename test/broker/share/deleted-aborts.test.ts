import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogError } from '../../../src/log/index.ts';
import { eventually } from '../../support/patience.ts';
import { batchOf } from '../support/batches.ts';
import { ShareWorld } from './support/share-world.ts';

test('aborted records that are deleted while they are read are not delivered', async () => {
  const world = await ShareWorld.start({ isReadCommitted: true });
  try {
    const { partition } = world;
    const transactional = batchOf('a', 'b');
    transactional[22]! |= 0x10;
    transactional.writeBigInt64BE(7n, 43);
    partition.replicate(transactional);
    partition.aborted = [{ producerId: 7, firstOffset: 0 }];
    await world.produce('c');
    partition.slowReads = true;
    const read = partition.read.bind(partition);
    partition.read = (...args) => {
      const reading = read(...args);
      // A log forgets the aborted transactions before its start.
      partition.logStartOffset = 2;
      partition.aborted = [];
      return reading;
    };
    const one = await world.consumer('one');
    assert.deepEqual((await one.fetch({ maxWaitMs: 60_000 })).records, ['2=c*1']);
  } finally {
    world.stop();
  }
});

test('a read is released if its aborted transactions cannot be loaded', async (t) => {
  const world = await ShareWorld.start({ isReadCommitted: true });
  t.after(() => world.stop());
  const { partition } = world;
  const transactional = batchOf('a');
  transactional[22]! |= 0x10;
  partition.replicate(transactional);
  const failure = new LogError('offset-out-of-range', 'the segment is gone');
  const load = t.mock.method(partition, 'abortedTransactions', () => Promise.reject(failure));
  const one = await world.consumer('one');
  await eventually(async () => {
    assert.deepEqual((await one.fetch({ maxWaitMs: 0 })).records, []);
    return load.mock.callCount() > 0;
  }, 'the read');
  assert.equal(partition.unreleased, 0);
});
