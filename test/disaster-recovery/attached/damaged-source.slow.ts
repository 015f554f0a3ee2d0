import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { openObjectStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { copiedTopic } from '../copied-topic.ts';
import { keysOf, partitionOf, TIERED, upload } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

/**
 * Loses a cluster that has attached `orders` as `attached`, and starts an empty one on its store. The topic has two
 * partitions, and a record in the first.
 */
async function loseCluster(t: TestContext, folder: string) {
  const url = `file://${folder}/source`;
  const [sourceStore, ownStore] = await Promise.all([openObjectStore(url), openObjectStore(`file://${folder}/own`)]);
  const source = await startCluster(t, sourceStore);
  await done(source, `topic create orders --partitions 2 ${TIERED}`);
  await done(source, 'produce orders --partition 0', 'one\n');
  await upload(partitionOf(source, 'orders'), 1);
  await eventually(() => copiedTopic(sourceStore, 'orders'), 'the snapshot of the source');
  await source.stop();

  const lost = await startCluster(t, ownStore);
  await done(lost, `topic attach attached --from ${url} --topic orders`);
  await eventually(() => copiedTopic(ownStore, 'attached'), 'the snapshot of the attached topic');
  await lost.stop();
  // Without a heartbeat, the restore does not wait.
  await ownStore.remove(await keysOf(ownStore, /\/alive\//));

  const cluster = await startCluster(t, ownStore);
  const partitionsCount = () => cluster.servers[0]!.parts.node.metadata.topic('attached')?.partitions.length;
  return { sourceStore, cluster, partitionsCount };
}

test("a restore ends once the damaged manifest of an attached topic's source is removed", (t) =>
  withFolder(async (folder) => {
    const { sourceStore, cluster, partitionsCount } = await loseCluster(t, folder);
    const manifests = await keysOf(sourceStore, /\/manifests\//);
    await sourceStore.put(manifests.at(-1)!, Buffer.from('garbage'));
    const refused = await run(cluster, 'cluster restore');
    await sourceStore.remove(manifests);
    const ended = await run(cluster, 'cluster restore');
    const count = partitionsCount();
    await cluster.stop();

    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /The restore is not complete: the topic attached .* is damaged/);
    assert.equal(ended.code, 1);
    assert.match(ended.stderr, /attached is attached again, but records are missing: .* has no manifest of orders/);
    assert.match(ended.stderr, /The rest is restored and ready/);
    assert.equal(count, 2);
  }));

test('a restored attached topic keeps its empty last partition although its source has no snapshots', (t) =>
  withFolder(async (folder) => {
    const { sourceStore, cluster, partitionsCount } = await loseCluster(t, folder);
    await sourceStore.remove(await keysOf(sourceStore, /^clusters\//));
    try {
      await done(cluster, 'cluster restore');
      assert.equal(partitionsCount(), 2);
      assert.equal(await done(cluster, 'consume attached'), 'one\n');
    } finally {
      await cluster.stop();
    }
  }));

test("a restore ends if only the description is left of an attached topic's source", (t) =>
  withFolder(async (folder) => {
    const { sourceStore, cluster } = await loseCluster(t, folder);
    const keys = await keysOf(sourceStore, /^topics\/orders\//);
    await sourceStore.remove(keys);
    await sourceStore.put([...keys[0]!.split('/').slice(0, 3), 'topic.json'].join('/'), Buffer.from('{}'));
    const { stderr } = await run(cluster, 'cluster restore');
    await cluster.stop();
    assert.match(stderr, /has no manifest of orders.*The rest is restored and ready/s);
  }));
