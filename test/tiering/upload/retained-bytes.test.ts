import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../log/manual-clock.ts';
import { FakePartition, newCopier } from './support.ts';

const NOW_MS = 1_750_000_000_000;
/** Each segment becomes an object of its own. */
const SEPARATE = { segmentBytesMax: 1500 };

for (const cleanupCompact of [false, true]) {
  const policy = cleanupCompact ? 'compact,delete' : 'delete';
  test(`the uploaded part of the open segment counts once for retention.bytes (${policy})`, async () => {
    const clock = new ManualClock(NOW_MS);
    const settings = { ...SEPARATE, cleanupCompact, retentionBytes: 3600, remoteCopyIntervalMs: 60_000 };
    const partition = new FakePartition(clock, settings);
    const { run } = newCopier(clock, [partition]);
    partition.append();
    partition.roll();
    partition.append();
    partition.append();
    await run();
    assert.equal(partition.remoteHead?.endOffset, 30);
    partition.append(1, 100);
    assert.ok(partition.log.sizeBytes < settings.retentionBytes);
    await run();
    assert.equal(partition.remoteHead?.startOffset, 0);
  });
}

test('segments of a compacted log that are not uploaded count once for retention.bytes', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, cleanupCompact: true, retentionBytes: 7000 });
  const { run } = newCopier(clock, [partition]);
  partition.fill(1);
  await run();
  partition.settings = { ...partition.settings, remoteCopyDisabled: true };
  partition.fill(3);
  assert.ok(partition.log.sizeBytes < partition.settings.retentionBytes);
  await run();
  assert.equal(partition.remoteHead?.startOffset, 0);
});
