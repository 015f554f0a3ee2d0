import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../../src/object-store/index.ts';
import { StoreCheck } from '../../../src/tiering/copy/store-check.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { FakePartition, newCopier } from './support.ts';

test('only partitions that the node still has after the answer show that the store is wrong', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const create = (topic: string) => new FakePartition(clock, { segmentBytesMax: 1500 }, topic);
  const [deleted, kept, added] = [create('deleted'), create('kept'), create('added')];
  for (const partition of [deleted, kept]) {
    partition.fill(1);
    await newCopier(clock, [partition]).run();
  }
  const check = (before: FakePartition[], after: FakePartition[]) => {
    let partitions = before;
    const checking = new StoreCheck(memoryStore(clock), () => partitions).confirm(new AbortController().signal);
    partitions = after;
    return checking;
  };
  await check([deleted, added], [added]);
  await assert.rejects(check([deleted, kept, added], [kept, added]), /nothing of kept-0\./);
  await assert.rejects(check([kept, added], []), /nothing of kept-0\./);
});
