import assert from 'node:assert/strict';
import { test } from 'node:test';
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
