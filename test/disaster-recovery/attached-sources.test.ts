import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { test } from 'node:test';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import { AttachedTopics, type AttachedTopicsOptions } from '../../src/disaster-recovery/index.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { encodeManifest, manifestKey } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

test('an attached topic stays readable when its source is attached from another store too', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}/source`));
    await done(source, 'topic create orders --partitions 1 --config remote.storage.enable=true');
    const upload = async (endOffset: number): Promise<void> => {
      await done(source, 'produce orders', 'x\n');
      const partition = source.servers[0]!.partitions.get('orders', 0)!;
      await eventually(() => partition.status.remoteHead?.endOffset === endOffset, 'the copy');
    };
    await upload(1);
    cpSync(`${folder}/source/topics`, `${folder}/copy/topics`, { recursive: true });
    await upload(2);
    await source.stop();
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach current --from file://${folder}/source --topic orders`);
    await run(cluster, `topic attach stale --from file://${folder}/copy --topic orders`);
    const partition = () => cluster.servers[0]!.partitions.get('current', 0);
    await eventually(() => partition()?.status.highWatermark === 2, 'the attached records');
    try {
      const read = await partition()!.read(1, 1_000, true, false);
      read.release();
      assert.equal(read.nextOffset, 2);
    } finally {
      await cluster.stop();
    }
  }));

test('a source without changes costs at most two listings for each partition', async (t) => {
  const source = memoryStore();
  const topic = { topic: 'orders', topicId: 'A'.repeat(22) };
  const partitions = Array.from({ length: 20 }, (_, partition) => ({
    topic: 'attached',
    topicId: 'B'.repeat(22),
    partition,
    settings: { remoteSource: `memory#orders/${topic.topicId}` },
    status: { isLeader: true, leaderEpoch: 1, logEndOffset: 0 },
    proposeRemoteHead: async () => true,
  }));
  for (const { partition } of partitions) {
    const id = { ...topic, partition };
    const manifest = { ...id, configs: {}, startOffset: 0, endOffset: 0, epochs: [], segments: [] };
    await source.put(manifestKey(id, { term: 1, counter: 0 }), encodeManifest({ version: 1, ...manifest }));
  }
  const list = t.mock.method(source, 'list');
  const counts: number[] = [];
  const attached = new AttachedTopics({
    store: memoryStore(),
    sources: { open: async () => source },
    metadata: { onChange: () => () => {} },
    partitions: () => {
      counts.push(list.mock.callCount());
      return partitions;
    },
    config: { number: () => 5 },
    clock: systemClock,
    logger: silentLogger,
  } as unknown as AttachedTopicsOptions);
  await eventually(() => counts.length >= 3, 'two rounds').finally(() => attached.close());
  assert.ok(counts[2]! - counts[1]! <= 2 * partitions.length, `${counts[2]! - counts[1]!} listings`);
});

test('a topic is not attached from a cluster that has only attached it', (t) =>
  withFolder(async (folder) => {
    const [sourceUrl, middleUrl] = [`file://${folder}/source`, `file://${folder}/middle`];
    const source = await startCluster(t, await openObjectStore(sourceUrl));
    await done(source, 'topic create orders --partitions 1 --config remote.storage.enable=true');
    await done(source, 'produce orders', 'one\n');
    await eventually(
      () => source.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await source.stop();
    const middle = await startCluster(t, await openObjectStore(middleUrl));
    await done(middle, `topic attach orders --from ${sourceUrl}`);
    await middle.stop();

    const cluster = await startCluster(t, memoryStore());
    const { code } = await run(cluster, `topic attach orders --from ${middleUrl}`).finally(cluster.stop);
    assert.equal(code, 1);
  }));
