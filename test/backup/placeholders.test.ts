import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { checkSameLog } from '../../src/backup/same-log.ts';
import type { SourceReader } from '../../src/backup/source-reader.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch, buildEmptyBatch } from '../../src/protocol/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';

test('a tombstone that compaction has removed right before an open transaction is not missed', (t) =>
  withFolder(async (folder) => {
    const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
    const cluster = await startCluster(t, memoryStore(), { settings });
    const server = cluster.servers[0]!;
    const hasRecordAt = async (offset: number): Promise<boolean> => {
      const read = await server.partitions.get('table', 0)!.read(offset, 1, true, false);
      const batch = Buffer.concat(read.buffers);
      read.release();
      return batchHeader.baseOffset(batch, 0) === offset && batchHeader.recordsCount(batch, 0) > 0;
    };
    await done(
      cluster,
      'topic create table --config cleanup.policy=compact --config max.compaction.lag.ms=20 --config delete.retention.ms=0',
    );
    await done(cluster, 'produce table --key kept', 'value\n');
    await done(cluster, 'produce table --key deleted', 'value\n');
    await done(cluster, `backup table --to ${folder}`);
    await done(cluster, 'produce table --key deleted --null null', 'null\n');
    await eventually(async () => !(await hasRecordAt(1)), 'the removal of the value');
    const port = Number(cluster.bootstrapServers.split(':')[1]);
    const [aborted, producer] = [
      await TransactionalClient.start(port, 'a', 2),
      await TransactionalClient.start(port, 'b', 2),
    ];
    t.after(() => aborted.close());
    t.after(() => producer.close());
    // Another pass needs a new segment, and nothing of it may be left.
    await aborted.produce('table', 0, 'value', { key: 'aborted' });
    await (server.partitions.get('table', 0) as RaftPartition).closeSegment();
    await producer.produce('table', 0, 'value', { key: 'open' });
    await aborted.end(false);
    await eventually(async () => !(await hasRecordAt(2)), 'the removal of the tombstone');
    await done(cluster, `backup table --to ${folder}`);
    await producer.end(true);
    await done(cluster, `backup table --to ${folder}`);
    await done(cluster, `restore table --from ${folder} --as restored`);
    assert.equal(await done(cluster, 'consume restored --format %k,'), 'kept,open,');
  }));

test('the backup of a compacted topic is not continued after a recovery has lost its last records', async () => {
  const store = memoryStore();
  const id = { topic: 'table', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const source = { ...id, configs: { 'cleanup.policy': 'compact' }, startOffset: 0, endOffset: 1_000 };
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  await writer.add(
    buildBatch([{ key: Buffer.from('k'), value: Buffer.from('v') }], { partitionLeaderEpoch: 1 }),
    [0],
    [],
  );
  await writer.finish(async () => Buffer.alloc(0));
  const { manifest } = (await newestManifest(store, id))!;
  const present = buildEmptyBatch(0, source.endOffset);
  const reader = { batchAt: async () => present, pending: async () => present } as unknown as SourceReader;
  const context = { store, signal: new AbortController().signal, isOtherCluster: false };
  // A gap that compaction has left.
  await checkSameLog(manifest, source, reader, context);
  batchHeader.setPartitionLeaderEpoch(present, 0, 2);
  await checkSameLog(manifest, { ...source, configs: {} }, reader, context);
  await assert.rejects(checkSameLog(manifest, source, reader, context), /without offset 0, which its backup has/);
});
