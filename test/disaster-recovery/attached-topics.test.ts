import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type ObjectStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, type LostCluster, startCluster } from './lab.ts';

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
