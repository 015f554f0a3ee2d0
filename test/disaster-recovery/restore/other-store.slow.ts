import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore, type ObjectStore, openObjectStore } from '../../../src/object-store/index.ts';
import { TinyS3 } from '../../object-store/tiny-s3.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

const url = 's3://bucket';
const keys = { accessKeyId: 'test', secretAccessKey: 'a secret of the test' };

test('a restore copies the segments from a bucket with the name of its own at another endpoint', async (t) => {
  const [there, here] = await Promise.all([TinyS3.start(), TinyS3.start()]);
  const source = await openObjectStore({ url, keys, endpoint: there.endpoint });
  const own = await openObjectStore({ url, keys, endpoint: here.endpoint });
  try {
    const lost = await startCluster(t, source);
    await done(lost, 'topic create orders --partitions 1 --config remote.storage.enable=true');
    await done(lost, 'produce orders', 'first\n');
    await eventually(
      () => lost.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await lost.stop();
    const segments = [...there.objects.keys()].filter((key) => key.includes('/segments/'));

    const settings = {
      'object.store.url': url,
      's3.endpoint': here.endpoint,
      's3.access.key': keys.accessKeyId,
      's3.secret.key': keys.secretAccessKey,
    };
    const cluster = await startCluster(t, own, { settings });
    await done(cluster, `cluster restore --from ${url}?endpoint=${there.endpoint}`).finally(cluster.stop);
    assert.deepEqual(
      segments.map((key) => here.objects.has(key)),
      [true],
    );
  } finally {
    await Promise.all([source.close(), own.close()]);
    await Promise.all([there.stop(), here.stop()]);
  }
});

async function stop(cluster: LostCluster, store: ObjectStore): Promise<string> {
  const { clusterId } = cluster.servers[0]!;
  await cluster.stop();
  await store.remove(await keysOf(store, /\/alive\//));
  return clusterId;
}

async function lose(t: TestContext, store: ObjectStore, policy: string): Promise<string> {
  const lost = await startCluster(t, store);
  for (const topic of ['orders', 'pay']) {
    await done(lost, `topic create ${topic} --partitions 1 ${TIERED} --config cleanup.policy=${policy}`);
    await done(lost, `produce ${topic} --key k`, 'old\n');
    await upload(partitionOf(lost, topic), 1);
    await savedEnd(store, topic, 0, 1);
  }
  return stop(lost, store);
}

/** Loses a cluster that has failed to restore `pay`. */
async function abandon(t: TestContext, store: ObjectStore, command: string): Promise<string> {
  const cluster = await startCluster(t, store);
  assert.match((await run(cluster, command)).stderr, /not complete/);
  const snapshots = new RegExp(`${cluster.servers[0]!.clusterId}/metadata/`);
  await eventually(async () => (await keysOf(store, snapshots)).length > 0, 'a snapshot');
  await upload(partitionOf(cluster, 'orders'), 1);
  return stop(cluster, store);
}

for (const hasSnapshots of [true, false]) {
  test(`half a restore from another store is not taken for the whole, ${hasSnapshots ? 'with' : 'without'} snapshots`, (t) =>
    withFolder(async (folder) => {
      const source = await openObjectStore(`file://${folder}`);
      const lostId = await lose(t, source, 'delete').finally(() => source.close());
      const store = memoryStore();
      const allow = refuse(store, 'upload', /^topics\/pay\/.*\/segments\//);
      const halfId = await abandon(t, store, `cluster restore --from file://${folder}`);
      allow();
      if (!hasSnapshots) await store.remove(await keysOf(store, new RegExp(`^clusters/${halfId}/`)));

      const cluster = await startCluster(t, store);
      const plain = await run(cluster, 'cluster restore');
      assert.match(plain.stderr, new RegExp(`has not finished.* --cluster=${lostId} and the --from`));
      assert.equal(plain.code, 1);
      const named = await run(cluster, `cluster restore --cluster=${hasSnapshots ? halfId : lostId}`);
      assert.match(named.stdout + named.stderr, /has not finished/);
      assert.match(named.stderr, /^restored what is usable/m);
      assert.equal(named.code, 1);
    }));

  test(`after half a restore in the same store the original is restored, ${hasSnapshots ? 'with' : 'without'} snapshots`, async (t) => {
    const store = memoryStore();
    const lostId = await lose(t, store, 'compact');
    if (!hasSnapshots) await store.remove(await keysOf(store, /^clusters\//));
    const allow = refuse(store, 'get', /^topics\/pay\/.*\/segments\//);
    await abandon(t, store, 'cluster restore');
    const cluster = await startCluster(t, store);
    const command = `cluster restore --cluster=${hasSnapshots ? lostId : 'unknown'}`;
    assert.match((await run(cluster, command)).stderr, /not complete/);
    allow();
    await done(cluster, command);
    assert.match(await done(cluster, 'consume pay'), /old/);
  });
}
