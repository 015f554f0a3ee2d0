import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseObjectKey } from '../../../src/tiering/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { DAY_MS, FakePartition, keysOf, newCopier } from './support.ts';

test('uploads do not wait for a time that was planned while the clock was ahead', async (t) => {
  const clock = new ManualClock(1_750_000_000_000);
  const partition = new FakePartition(clock, { remoteCopyIntervalMs: 60_000, retentionMs: -1 });
  const { run } = newCopier(clock, [partition]);
  const aheadMs = clock.wallMs() + 30 * DAY_MS;
  const { mock } = t.mock.method(clock, 'wallMs', () => aheadMs);
  for (let count = 0; count < 2; count++) {
    partition.append();
    await run();
  }
  assert.equal(partition.remoteHead?.endOffset, 10);
  mock.restore();
  clock.advance(60_000);
  await run();
  assert.equal(partition.remoteHead?.endOffset, 20);
});

test('objects get valid names while the clock is beyond the year 2286', async (t) => {
  const clock = new ManualClock(1_750_000_000_000);
  const partition = new FakePartition(clock, { remoteCopyIntervalMs: 60_000, retentionMs: -1 });
  const { run, store } = newCopier(clock, [partition]);
  t.mock.method(clock, 'wallMs', () => 1.1e13);
  partition.append();
  await run();
  assert.deepEqual(
    (await keysOf(store)).map((key) => parseObjectKey(key)?.id.partition),
    [0, 0],
  );
});

test('manifests stay in order if the clock is set back before a second uploader begins in the same term', async (t) => {
  const clock = new ManualClock(1_750_000_000_000);
  const partition = new FakePartition(clock, { remoteCopyIntervalMs: 60_000, retentionMs: -1 });
  const partitions = [partition];
  const { run } = newCopier(clock, partitions);
  const { mock } = t.mock.method(clock, 'wallMs', () => 1_760_000_000_000);
  partition.append();
  await run();
  const first = partition.remoteHead!.manifest;
  mock.restore();
  partitions.pop();
  await run();
  partitions.push(partition);
  partition.append();
  await run();
  assert.ok(partition.remoteHead!.manifest > first);
});
