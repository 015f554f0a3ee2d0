import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '@node-rs/crc32';
import { writeTopicNote } from '../../src/backup/notes.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { TransactionBatches } from '../../src/client/index.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { batch, marker } from '../log/batches.ts';
import { withFolder } from '../support/process.ts';
import { done, startCluster } from './lab.ts';

const producer = { producerId: 7, producerEpoch: 0 };

const record = (baseOffset: number, value: string): Buffer =>
  batch({ ...producer, baseOffset, baseSequence: baseOffset, attributes: 0x10, keys: [value], values: [value] });

/** What Kafka's compaction leaves of a marker. */
function emptiedMarker(baseOffset: number): Buffer {
  const header = marker({ ...producer, baseOffset }, false).subarray(0, batchHeader.HEADER_BYTES);
  header.writeInt32BE(header.length - 12, 8);
  header.writeInt32BE(0, 57);
  header.writeUInt32BE(crc32c(header.subarray(21)), 17);
  return header;
}

async function saveTo(folder: string): Promise<void> {
  const store = await openObjectStore(`file://${folder}/backup`);
  const id = { topic: 'state', topicId: 'AAAAAAAAAAAAAAAAAAAABQ', partition: 0 };
  const configs = { 'cleanup.policy': 'compact' };
  const source = { ...id, configs, startOffset: 0, endOffset: 5 };
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  await writer.add(record(0, 'aborted'), [0], [{ producerId: 7, firstOffset: 0 }]);
  for (const each of [emptiedMarker(1), record(2, 'committed'), marker({ ...producer, baseOffset: 3 }, true)])
    await writer.add(each, [0], []);
  await writer.add(emptiedMarker(4), [0], []);
  await writer.finish(async () => Buffer.alloc(0));
  await writeTopicNote(store, { ...id, partitions: 1, replicationFactor: 1, configs, clusterId: '', savedMs: 1 });
}

for (const command of ['cluster restore', 'restore state']) {
  test(`"${command}" ends a transaction at a marker that Kafka has emptied`, (t) =>
    withFolder(async (folder) => {
      await saveTo(folder);
      const cluster = await startCluster(t, memoryStore(), { settings: { 'log.cleaner.backoff.ms': 3_600_000 } });
      await done(cluster, `${command} --from file://${folder}/backup`);
      assert.deepEqual([...new Set((await done(cluster, 'consume state')).match(/aborted|committed/g))], ['committed']);
      // After a cluster restore, the topic continues its backup.
      await done(cluster, `backup state --to ${folder}`);
    }));
}

test('the client reads past a marker that Kafka has emptied', () => {
  const batches = [emptiedMarker(1), record(2, 'committed'), marker({ ...producer, baseOffset: 3 }, true)];
  assert.deepEqual(new TransactionBatches(Buffer.concat(batches)).visible([]), [batches[1]]);
});
