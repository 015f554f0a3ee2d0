import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { silentLogger, systemClock } from '../../../src/base/index.ts';
import { AttachedTopics, type AttachedTopicsOptions } from '../../../src/disaster-recovery/index.ts';
import { memoryStore, type ObjectStore, openObjectStore } from '../../../src/object-store/index.ts';
import { encodeManifest, manifestKey } from '../../../src/tiering/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { copiedTopic } from '../copied-topic.ts';
import { keysOf, partitionOf, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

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

function untilInSnapshot(store: ObjectStore, topic: string): Promise<boolean> {
  return eventually(
    async () => (await copiedTopic(store, topic)) !== undefined,
    `the snapshot of the metadata has ${topic}`,
  );
}

/** Starts a cluster whose topic `orders` has two partitions, and a record in the first. */
async function startSource(t: TestContext, url: string): Promise<LostCluster> {
  const store = await openObjectStore(url);
  const source = await startCluster(t, store);
  await done(source, 'topic create orders --partitions 2 --config remote.storage.enable=true');
  await done(source, 'produce orders --partition 0', 'first\n');
  await eventually(
    () => source.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
    'the copy',
  );
  await untilInSnapshot(store, 'orders');
  return source;
}

test('the last partitions of a topic are attached and restored, although the store has nothing of them', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await startSource(t, url);
    const cluster = await startCluster(t, await openObjectStore(`file://${folder}/own`));
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    await done(cluster, `restore orders --from ${url} --as restored`);
    const { metadata } = cluster.servers[0]!.parts.node;
    const counts = ['attached', 'restored'].map((name) => metadata.topic(name)?.partitions.length);
    await Promise.all([source.stop(), cluster.stop()]);
    assert.deepEqual(counts, [2, 2]);
  }));

test('a cluster is restored although the source of its attached topic was deleted', (t) =>
  withFolder(async (folder) => {
    const [url, ownUrl] = [`file://${folder}/source`, `file://${folder}/own`];
    await (await startSource(t, url)).stop();
    const lost = await startCluster(t, await openObjectStore(ownUrl));
    await done(lost, `topic attach orders --from ${url}`);
    await untilInSnapshot(await openObjectStore(ownUrl), 'orders');
    await lost.stop();
    const store = await openObjectStore(url);
    for await (const { key } of store.list('topics/')) await store.remove([key]);

    const cluster = await startCluster(t, await openObjectStore(ownUrl));
    await done(cluster, 'cluster restore').finally(cluster.stop);
  }));

test('without snapshots, an attached topic does not displace the topic that has the name of its source', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    const other = await startCluster(t, await openObjectStore(`file://${folder}`));
    for (const cluster of [lost, other]) {
      await done(cluster, `topic create orders --partitions 1 ${TIERED}`);
      await done(cluster, 'produce orders', cluster === lost ? 'own\n' : 'foreign\n');
      await upload(partitionOf(cluster, 'orders'), 1);
    }
    await done(lost, `topic attach view --from file://${folder} --topic orders`);
    await lost.stop();
    await store.remove(await keysOf(store, /^clusters/));

    const restored = await startCluster(t, store);
    const { code, stdout, stderr } = await run(restored, 'cluster restore');
    assert.equal(await done(restored, 'consume orders'), 'own\n');
    assert.equal(code, 0);
    assert.match(stdout + stderr, /view was attached/);
  }));
