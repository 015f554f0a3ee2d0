import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch } from '../../src/protocol/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

const SOURCE = {
  topic: 'orders',
  topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
  partition: 0,
  configs: {},
  startOffset: 0,
  endOffset: 10,
};
const HOUR_MS = 3_600_000;

test('a backup that another run has overtaken fails, and leaves the objects of that run alone', async () => {
  for (const slowBatches of [0, 1]) {
    const clock = new ManualClock(1_750_000_000_000);
    const store = memoryStore(clock);
    const random = { next: () => 0.5, bytes: (length: number) => Buffer.alloc(length) };
    const begin = async (batches: number): Promise<() => Promise<unknown>> => {
      clock.advance(HOUR_MS);
      const writer = new PartitionWriter(SOURCE, { store, clock, random }, await newestManifest(store, SOURCE), false);
      for (let count = 0; count < batches; count++) {
        const batch = buildBatch([{ value: Buffer.from('x'), timestamp: 1 }]);
        batchHeader.setBaseOffset(batch, 0, writer.nextOffset);
        await writer.add(batch, [0], []);
      }
      return () => writer.finish(async () => Buffer.alloc(0));
    };
    await (await begin(1))();
    const finishSlow = await begin(slowBatches);
    await (await begin(2))();
    clock.advance(2 * HOUR_MS);
    const failure = await finishSlow().catch((error: unknown) => error);
    const { manifest } = (await newestManifest(store, SOURCE))!;
    assert.equal(manifest.endOffset, 3);
    for (const { key } of manifest.segments) await store.get(key);
    assert.match(String(failure), /another backup has written orders-0/);
  }
});
