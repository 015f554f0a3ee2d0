import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeTopicNote } from '../../src/backup/notes.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch, readRecords, validateBatch } from '../../src/protocol/index.ts';
import { partitionOf } from './disasters.ts';
import { done, startCluster } from './lab.ts';

test('a tombstone that a cluster restore appends loses its delete horizon, and keeps its timestamp', async (t) => {
  const store = memoryStore();
  const id = { topic: 'state', topicId: 'AAAAAAAAAAAAAAAAAAAABQ', partition: 0 };
  const configs = { 'cleanup.policy': 'compact', 'remote.storage.enable': 'true' };
  const source = { ...id, configs, startOffset: 0, endOffset: 2 };
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  const key = Buffer.from('k');
  await writer.add(buildBatch([{ key, value: Buffer.from('old'), timestamp: 4 }]), [0], []);
  await writer.add(buildBatch([{ key, value: null, timestamp: 5 }], { baseOffset: 1, deleteHorizonMs: 9 }), [0], []);
  await writer.finish(async () => Buffer.alloc(0));
  await writeTopicNote(store, { ...id, partitions: 1, replicationFactor: 1, configs, clusterId: '', savedMs: 1 });
  const cluster = await startCluster(t, store, { settings: { 'log.cleaner.backoff.ms': 3_600_000 } });
  await done(cluster, 'cluster restore');

  const read = await partitionOf(cluster, 'state').read(1, 1, true, false);
  const batch = Buffer.concat(read.buffers);
  read.release();
  validateBatch(batch, 0, batch.length);
  assert.equal(readRecords(batch, 0, { uncompressedBytesMax: 1e6 })[0]!.timestamp, 5);
  assert.equal(batchHeader.hasDeleteHorizon(batch, 0), false);
});
