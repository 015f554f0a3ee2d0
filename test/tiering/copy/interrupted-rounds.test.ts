import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyHead } from '../../../src/disaster-recovery/restore/log-plan.ts';
import { LogError } from '../../../src/log/index.ts';
import { ObjectStoreError } from '../../../src/object-store/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { FakePartition, keysOf, newCopier, type TestCopier } from './support.ts';

const SETTINGS = { segmentBytesMax: 1500, retentionMs: -1 };
const NOW_MS = 1_750_000_000_000;

async function pass({ clock, copier, run }: TestCopier, minutes: number): Promise<void> {
  for (let minute = 0; minute < minutes; minute++) {
    clock.advance(60_000);
    await copier.idle();
    await run();
  }
}

test('a restored log whose uploads are enabled during a round gets a manifest with its records', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SETTINGS, cleanupCompact: true, remoteCopyDisabled: true });
  for (let count = 0; count < 4; count++) partition.append();
  Object.assign(partition, { remoteHead: emptyHead(0, 4), deletedOffset: 10 });
  partition.onCopy = () => {
    partition.settings = { ...partition.settings, remoteCopyDisabled: false };
    partition.onCopy = undefined;
  };
  await newCopier(clock, [partition]).run();
  assert.equal(partition.remoteHead!.endOffset, 40);
});

for (const method of ['put', 'upload'] as const) {
  test(`the replacement of a missing manifest leaves no duplicates while ${method} fails`, async (t) => {
    const clock = new ManualClock(NOW_MS);
    const [lost, survivor] = [new FakePartition(clock, SETTINGS), new FakePartition(clock, SETTINGS)];
    const { store, run } = newCopier(clock, [lost]);
    lost.fill(4);
    await run();
    Object.assign(survivor, { remoteHead: lost.remoteHead, segments: lost.segments.slice(0, 4), leaderEpoch: 6 });
    lost.fill(1);
    await run();
    const before = (await keysOf(store)).length;
    const working = store[method].bind(store) as (key: string, ...rest: unknown[]) => Promise<void>;
    const failing = t.mock.method(store, method, async (key: string, ...rest: unknown[]) => {
      if (/manifests|0030-/.test(key)) throw new ObjectStoreError('busy', 'It is overloaded.');
      await working(key, ...rest);
    });
    const copier = newCopier(clock, [survivor], { store, hasTakenOver: () => true });
    await pass(copier, 10);
    assert.ok((await keysOf(store)).length <= before + 4);
    failing.mock.restore();
    await pass(copier, 2);
    assert.ok((await keysOf(store)).includes(survivor.remoteHead!.manifest));
  });
}

test('stored records expire although a damaged segment stops the uploads', async (t) => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SETTINGS);
  const copier = newCopier(clock, [partition]);
  partition.fill(4);
  await copier.run();
  t.mock.method(copier.store, 'upload', () => Promise.reject(new LogError('damaged', 'a batch is damaged')));
  partition.fill(1);
  partition.settings = { ...partition.settings, retentionBytes: 3_000 };
  await pass(copier, 3);
  assert.ok(partition.remoteHead!.startOffset > 0);
});
