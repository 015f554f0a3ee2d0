import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SegmentCollector } from '../../src/backup/segment-collector.ts';
import { systemClock } from '../../src/base/index.ts';
import { prepareRestored } from '../../src/broker/produce/restored-batches.ts';
import { Codecs } from '../../src/codecs/index.ts';
import { buildBatch, UNCOMPRESSED_BYTES_MAX } from '../../src/protocol/index.ts';

const ZSTD = 4;

test('a batch that compaction has enlarged beyond the limit of producers is saved and restored', async () => {
  const records = [{ key: Buffer.from('key'), value: Buffer.alloc(UNCOMPRESSED_BYTES_MAX), timestamp: 1 }];
  const batch = buildBatch(records, { baseOffset: 0, compression: ZSTD });
  const collector = new SegmentCollector();
  collector.add(batch, [0], []);
  assert.doesNotThrow(() => collector.take());
  assert.ok(Array.isArray(await prepareRestored({ clock: systemClock, codecs: new Codecs() }, batch, 0, 1 << 20)));
});
