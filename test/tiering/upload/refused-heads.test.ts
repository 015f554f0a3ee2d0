import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../log/manual-clock.ts';
import { DAY_MS, FakePartition, newCopier } from './support.ts';

const SETTINGS = { segmentBytesMax: 1500, retentionMs: -1 };
const NOW_MS = 1_750_000_000_000;

test('an uploader that waited while the leadership left and returned proposes no head', async () => {
  const clock = new ManualClock(NOW_MS);
  const [busy, waiting] = ['busy', 'waiting'].map((topic) => new FakePartition(clock, SETTINGS, topic));
  const settings = () => ({ intervalMs: 30_000, partitionsMax: 1, bytesPerSecondMax: 2 ** 63, orphanSearchMs: DAY_MS });
  const { copier, run } = newCopier(clock, [busy!, waiting!], { settings });
  waiting!.fill(1);
  await run();

  clock.advance(DAY_MS);
  busy!.fill(1);
  busy!.onCopy = () => waiting!.setLeader(true, 7);
  let proposed = 0;
  waiting!.onHead = () => ++proposed > 0;
  await copier.look();
  await copier.idle();
  assert.equal(proposed, 0);
});

test('a head that the leader refuses is proposed again without new records', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const { run } = newCopier(clock, [partition]);
  partition.fill(1);
  partition.onHead = () => false;
  await run();
  partition.onHead = undefined;
  await run();
  assert.equal(partition.remoteHead?.endOffset, 10);
});
