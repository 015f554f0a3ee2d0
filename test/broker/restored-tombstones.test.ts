import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { prepareRestored } from '../../src/broker/produce/restored-batches.ts';
import { Codecs } from '../../src/codecs/index.ts';
import { batchHeader, buildBatch, readRecords, validateBatch } from '../../src/protocol/index.ts';

test('a restored tombstone loses its delete horizon, and keeps its timestamp', async () => {
  const saved = buildBatch([{ key: Buffer.from('k'), value: null, timestamp: 5 }], { deleteHorizonMs: 9 });
  const [batch] = (await prepareRestored({ clock: systemClock, codecs: new Codecs() }, saved, 0, 1e6)) as [Buffer];
  validateBatch(batch, 0, batch.length);
  assert.equal(batchHeader.hasDeleteHorizon(batch, 0), false);
  assert.equal(readRecords(batch, 0, { uncompressedBytesMax: 1e6 })[0]!.timestamp, 5);
});
