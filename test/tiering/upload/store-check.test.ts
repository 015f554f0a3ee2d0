import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../../src/object-store/index.ts';
import { StoreCheck } from '../../../src/tiering/upload/store-check.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { FakePartition, NO_POINTS, newCopier } from './support.ts';

test('a replica that leaves during the check shows that the store is wrong, unless its topic was deleted', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const older = new FakePartition(clock, { segmentBytesMax: 1500 });
  older.fill(1);
  await newCopier(clock, [older]).run();
  const confirm = (topicStays: boolean) => {
    const partitions = [older];
    const hasTopic = () => partitions.length > 0 || topicStays;
    const checking = new StoreCheck(memoryStore(clock), () => partitions, hasTopic, NO_POINTS).confirm(
      new AbortController().signal,
    );
    partitions.pop();
    return checking;
  };
  await confirm(false);
  await assert.rejects(confirm(true), /nothing of orders-0/);
});
