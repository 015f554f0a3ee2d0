import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batchHeader, buildBatch } from '../../../src/protocol/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { Replicas, valueIn } from './replicas.ts';
import { FakePartition, manifestOf, newCopier } from './support.ts';

test('small objects are not merged from segments that have lost the tombstone for an older object', async () => {
  const configs = { 'cleanup.policy': 'compact', 'segment.bytes': 1 << 20, 'local.retention.ms': 1 };
  await using replicas = await Replicas.open(configs, 2);
  const closeSegments = async (): Promise<void> => {
    for (const node of [0, 1]) await replicas.logOf(node).closeSegment();
  };
  await replicas.write('alice', 'old');
  await replicas.write('too large to be merged', 'x'.repeat(140_000));
  await closeSegments();
  for (let at = 0; at < 7; at++) {
    await replicas.write(`key ${at}`, 'value');
    if (at === 0) await replicas.write('alice', null);
    await closeSegments();
    await replicas.maintain(1);
    replicas.clock.advance(2_000);
  }
  await replicas.copy();
  assert.equal(valueIn(await replicas.stored(), 'alice'), null);

  replicas.set({ 'cleanup.policy': 'delete' });
  replicas.lead(1);
  await replicas.write('last', 'value');
  await closeSegments();
  await replicas.copy();
  replicas.clock.advance(2);
  await replicas.maintain();
  for (const view of [await replicas.stored(), await replicas.view()])
    assert.deepEqual([valueIn(view, 'alice'), valueIn(view, 'last')], [null, 'value']);
});

/** What compaction leaves of a batch of ten: one record. Its size depends on the compressor, so a test may choose it. */
function compacted(baseOffset: number, sizeBytes: number): Buffer {
  for (let length = 0; ; length++) {
    const batch = buildBatch([{ value: Buffer.alloc(length) }], { baseOffset });
    if (batch.length < sizeBytes) continue;
    assert.equal(batch.length, sizeBytes);
    const LAST_OFFSET_DELTA_AT = 23;
    batch.writeInt32BE(9, LAST_OFFSET_DELTA_AT);
    assert.equal(batchHeader.lastOffset(batch, 0), baseOffset + 9);
    return batch;
  }
}

test('a segment that has lost records but not size is copied with the others that compaction has changed', async (t) => {
  const clock = new ManualClock(1_750_000_000_000);
  const partition = new FakePartition(clock, { cleanupCompact: true, cleanupDelete: false });
  const { copier, store, run } = newCopier(clock, [partition]);
  t.after(() => copier.close());
  partition.fill(3);
  await run();
  const before = await manifestOf(store, partition);

  const [withValue, withTombstone] = partition.segments;
  withValue!.bytes = compacted(0, withValue!.bytes.length);
  withTombstone!.bytes = compacted(10, 100);
  partition.compactedTo = 30;
  await run();

  const { segments } = await manifestOf(store, partition);
  assert.deepEqual(
    segments.map(({ recordsCount }) => recordsCount),
    [1, 1, 10],
  );
  assert.equal(segments[2]!.key, before.segments[2]!.key);
});
