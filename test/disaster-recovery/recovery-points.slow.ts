import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { systemRandom } from '../../src/base/index.ts';
import { committedOffsets, KafkaClient, shareProgress, writeShareOffsets } from '../../src/client/index.ts';
import { readPoints } from '../../src/disaster-recovery/index.ts';
import { retainedPoints } from '../../src/disaster-recovery/points/kept-points.ts';
import { confirmStoreId } from '../../src/disaster-recovery/points/store-id.ts';
import { ChangeReports } from '../../src/disaster-recovery/snapshots/change-reports.ts';
import { PrivateResource, wantedFactor } from '../../src/metadata/index.ts';
import { memoryStore, type ObjectStore, openObjectStore } from '../../src/object-store/index.ts';
import type { RecoveryPoint } from '../../src/recovery-points/index.ts';
import { decodeManifest, encodeManifest, manifestKey, partitionPrefix, segmentKey } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';
import { keysOf, partitionOf, refuse, TIERED, upload } from './disasters.ts';
import { done, type LostCluster, run, startCluster } from './lab.ts';

/** Waits for a point whose round has begun after this call. */
async function nextPoint(store: ObjectStore): Promise<string> {
  const nowMs = Date.now();
  let found = '';
  await eventually(async () => {
    for await (const { id, timeMs } of readPoints(store, () => {})) if (timeMs > nowMs) found = id;
    return found !== '';
  }, 'a recovery point');
  return found;
}

async function withOrders(t: TestContext, store: ObjectStore): Promise<LostCluster> {
  const cluster = await startCluster(t, store);
  await done(cluster, `topic create orders --partitions 1 ${TIERED} --config file.delete.delay.ms=0`);
  await done(cluster, 'produce orders', 'one\ntwo\n');
  await upload(partitionOf(cluster, 'orders'), 2);
  await nextPoint(store);
  return cluster;
}

async function lose(cluster: LostCluster, store: ObjectStore): Promise<void> {
  await cluster.stop();
  await store.remove(await keysOf(store, /\/alive\//));
}

test('after a year, 30 earlier points cover the retention, and a wrong clock ends only a few', () => {
  const HOUR_MS = 3_600_000;
  let kept: RecoveryPoint[] = [];
  for (let timeMs = 0; timeMs <= 8760 * HOUR_MS; timeMs += HOUR_MS)
    kept = [...retainedPoints(kept, timeMs, 300 * HOUR_MS, HOUR_MS), { timeMs } as RecoveryPoint];
  assert.deepEqual([kept.length, kept[0]!.timeMs / HOUR_MS], [30, 8470]);
  for (const wrongMs of [0, 20_000 * HOUR_MS])
    assert.equal(retainedPoints(kept, wrongMs, 300 * HOUR_MS, HOUR_MS).length, 27);
});

test('a kept point brings back a deleted topic beside its running cluster, and frees it when it expires', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const production = await withOrders(t, store);
    await keepPointsFor(production, 86_400_000);
    await nextPoint(store);
    await done(production, 'topic delete orders');
    await nextPoint(store);
    await nextPoint(store);
    const [{ point }] = JSON.parse(
      (await runInProcess(['cluster', 'points', '--from', folder, '--json'])).stdout,
    ).points;

    const rehearsal = await startCluster(t, memoryStore());
    assert.match(
      (await run(rehearsal, `cluster restore --from file://${folder} --point 7`)).stderr,
      /no recovery point 7/,
    );
    await done(rehearsal, `cluster restore --from file://${folder} --point ${point}`);
    assert.equal(await done(rehearsal, 'consume orders'), 'one\ntwo\n');
    await keepPointsFor(production, 0);
    await eventually(async () => (await keysOf(store, /^topics/)).length === 0, 'the deletion');
    await production.stop();
  }));

test('a drill reads every segment, and fails for a changed byte', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    await (await withOrders(t, store)).stop();
    const drill = () => runInProcess(['cluster', 'drill', '--from', folder]);
    const good = await drill();
    assert.equal(good.code, 0, good.stderr);
    assert.match(good.stderr, /written after \d{4}-.* may be lost/);
    const [key = ''] = await keysOf(store, /segments/);
    await store.put(key, (await store.get(key)).fill(7, 65, 66));
    const bad = await drill();
    assert.equal(bad.code, 1);
    assert.match(bad.stdout, /offsets 0 to 1 are lost/);
    // Its JSON has the fields of a restore's, which passes through the admin protocol.
    await store.remove(await keysOf(store, /watermarks/));
    const { stdout } = await runInProcess(['cluster', 'drill', '--from', folder, '--json']);
    assert.match(stdout, /offsets 0 to 1 are lost/);
    assert.doesNotMatch(stdout, /"(kind|lostRanges)"/);
  }));

test('a restore notices that a partition has lost all its objects', async (t) => {
  const store = memoryStore();
  await lose(await withOrders(t, store), store);
  await store.remove(await keysOf(store, /^topics/));
  const { code, stderr } = await run(await startCluster(t, store), 'cluster restore');
  assert.match(stderr, /The recovery point names topics\/orders.* missing/);
  assert.equal(code, 1);
});

test('a store that takes no more points is emptied by the deletion of a topic', async (t) => {
  const store = memoryStore();
  const cluster = await withOrders(t, store);
  refuse(store, 'put', /./);
  await done(cluster, 'topic delete orders');
  await eventually(async () => (await keysOf(store, /^topics/)).length === 0, 'the deletion');
});

test('the first upload gives the store an id, and a store without it is refused', async (t) => {
  const store = memoryStore();
  const { metadata, controller } = (await withOrders(t, store)).servers[0]!.parts.node;
  const confirm = (each: ObjectStore) =>
    confirmStoreId({ store: each, metadata, controller, random: systemRandom }, false, t.signal);
  await assert.rejects(confirm(memoryStore()), /is not the store of this cluster/);
  await confirm(store);
});

test('a restored topic keeps its wanted replication factor, and the start offsets of its share groups', async (t) => {
  const store = memoryStore();
  const lost = await withOrders(t, store);
  const { node, coordinators } = lost.servers[0]!.parts;
  const key = { groupId: 'workers', topicId: node.metadata.topic('orders')!.id, partition: 0 };
  await coordinators.shareStates.initialize(key, { stateEpoch: 0, startOffset: 1 });
  await node.controller.alterConfigs(PrivateResource.WantedFactor, key.topicId, new Map([['0', '3']]), {
    validateOnly: false,
  });
  await nextPoint(store);
  await lose(lost, store);

  const cluster = await startCluster(t, store, { nodes: 2 });
  assert.match(await done(cluster, 'cluster restore'), /^workers +1 /m);
  const { parts } = cluster.servers[0]!;
  assert.equal((await parts.coordinators.shareStates.summarize(key)).startOffset, 1);
  assert.equal(wantedFactor(parts.node.metadata.state, key.topicId, 0), 3);
});

test('a second disaster does not undo the choice of an earlier point', async (t) => {
  const store = memoryStore();
  const lost = await withOrders(t, store);
  await keepPointsFor(lost, 86_400_000);
  await nextPoint(store);
  await done(lost, 'topic delete-records orders --before-offset 2 --yes');
  await eventually(() => partitionOf(lost, 'orders').status.remoteHead?.startOffset === 2, 'the head');
  await lose(lost, store);
  const point = (await keysOf(store, /\/points\//))[0]!.split('/').at(-1);
  refuse(store, 'upload', /segments/);
  const first = await startCluster(t, store);
  await done(first, `cluster restore --point ${point}`);
  await nextPoint(store);
  await lose(first, store);

  const second = await startCluster(t, store);
  await done(second, 'cluster restore');
  assert.equal(await done(second, 'consume orders'), 'one\ntwo\n');
});

function keepPointsFor({ servers }: LostCluster, ms: number) {
  const retention = new Map([['recovery.point.retention.ms', `${ms}`]]);
  return servers[0]!.parts.node.controller.alterConfigs(4, '', retention, { validateOnly: false });
}

test('a first point that a node has missed is no complete source', async (t) => {
  const store = memoryStore();
  const allow = refuse(store, 'put', /\/points\//);
  const { ask } = ChangeReports.prototype;
  t.mock.method(ChangeReports.prototype, 'ask', async function (this: ChangeReports, nodeId: number, ms: number) {
    return new Map([...(await ask.call(this, nodeId, ms))].filter(([folder]) => !/manifests|offsets/.test(folder)));
  });
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  await done(lost, 'produce orders', 'one\n');
  await done(lost, 'group reset-offsets billing --topic orders --to-latest');
  await upload(partitionOf(lost, 'orders'), 1);
  allow();
  await nextPoint(store);
  await lose(lost, store);
  const point = (await keysOf(store, /\/points\//)).at(-1)!.split('/').at(-1);
  const cluster = await startCluster(t, store);
  const { code, stderr } = await run(cluster, `cluster restore --dry-run --point ${point}`);
  assert.match(stderr, /point lacks topics\/orders.*point lacks clusters.*offsets/s);
  assert.equal(code, 1);
  await done(cluster, 'cluster restore --dry-run');
});

test('a restored cluster keeps the points of the lost one until the retention has passed', async (t) => {
  const store = memoryStore();
  const lost = await withOrders(t, store);
  await keepPointsFor(lost, 1_000);
  for (let count = 0; count < 2; count++) await nextPoint(store);
  await lose(lost, store);
  const ofLost = new RegExp(`${lost.servers[0]!.parts.node.metadata.clusterId}/points/|segments/0+-`);
  const before = await keysOf(store, ofLost);
  const cluster = await startCluster(t, store);
  await keepPointsFor(cluster, 86_400_000);
  await done(cluster, 'cluster restore');
  await done(cluster, 'topic delete orders');
  await eventually(async () => (await keysOf(store, /\/points\/0+-0+$/)).length === 0, 'the end of the restore');
  for (let count = 0; count < 3; count++) await nextPoint(store);
  assert.deepEqual(await keysOf(store, ofLost), before);
  await keepPointsFor(cluster, 0);
  await eventually(async () => (await keysOf(store, ofLost)).length === 1, 'only the last point');
});

test('one deleted topic comes back from a kept point of its running cluster', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const cluster = await withOrders(t, store);
    await keepPointsFor(cluster, 86_400_000);
    await nextPoint(store);
    const point = (await keysOf(store, /\/points\//))[0]!.split('/').at(-1);
    await done(cluster, 'produce orders', 'later\n');
    await upload(partitionOf(cluster, 'orders'), 3);
    await done(cluster, 'topic delete orders');
    await nextPoint(store);
    await done(cluster, `backup verify --from ${folder} --point ${point}`);
    // At this moment, the newest point has no tiered topic.
    await done(cluster, `topic create begun --partitions 1 --config restore.point=${point}`);
    const resumed = await run(cluster, `restore orders --from ${folder} --as begun`);
    assert.match(resumed.stderr, new RegExp(`add --point ${point}`));
    await done(cluster, `restore orders --from ${folder} --tiered --point ${point}`);
    assert.equal(await done(cluster, 'consume orders'), 'one\ntwo\n');
    assert.match((await run(cluster, `restore --from ${folder} --point 7`)).stderr, /no usable recovery point 7/);
    await done(cluster, `config set topic:orders restore.point=${point}`);
    assert.match((await run(cluster, `restore orders --from ${folder}`)).stderr, new RegExp(`add --point ${point}`));
    await cluster.stop();
  }));

for (const [name, pattern] of Object.entries({ 'a damaged point': /\/points\//, 'a lost snapshot': /\/metadata\// }))
  test(`the restore of one topic reports ${name}, and brings all records`, (t) =>
    withFolder(async (folder) => {
      const store = await openObjectStore(`file://${folder}`);
      await (await withOrders(t, store)).stop();
      for (const key of await keysOf(store, pattern))
        await (name === 'a lost snapshot' ? store.remove([key]) : store.put(key, Buffer.from('?')));
      const cluster = await startCluster(t, memoryStore());
      const { code, stderr } = await run(cluster, `restore orders --from ${folder}`);
      assert.match(stderr, pattern);
      assert.deepEqual([code, await done(cluster, 'consume orders')], [1, 'one\ntwo\n']);
    }));

test('a check fails for a lost segment whose records a restore finds through an older manifest', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    await (await withOrders(t, store)).stop();
    const key = (await keysOf(store, /manifests/)).at(-1)!;
    const manifest = decodeManifest(await store.get(key), key);
    const writer = { term: 99, counter: 1 };
    const segments = [{ ...manifest.segments[0]!, key: segmentKey(partitionPrefix(manifest), 0, writer) }];
    await store.put(manifestKey(manifest, writer), encodeManifest({ ...manifest, segments }));
    const cluster = await startCluster(t, memoryStore());
    assert.equal((await run(cluster, `backup verify --from ${folder}`)).code, 1);
    await done(cluster, `restore orders --from ${folder}`);
  }));

test('every reader of a topic notices that one of its partitions has lost all objects', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const source = await withOrders(t, store);
    await done(source, 'topic alter orders --partitions 2');
    await done(source, 'produce orders --partition 1', 'three\n');
    await upload(partitionOf(source, 'orders', 1), 1);
    await nextPoint(store);
    refuse(store, 'put', /orders.*manifests/);
    await store.remove(await keysOf(store, /^topics.*\/1\//));
    const outcomes = [await run(source, 'topic restore orders --as copy')];
    await source.stop();
    const cluster = await startCluster(t, memoryStore());
    for (const line of ['topic attach there --topic orders', 'backup verify orders', 'restore orders'])
      outcomes.push(await run(cluster, `${line} --from file://${folder}`));
    for (const { code, stderr } of outcomes)
      assert.match(`${code} ${stderr}`, /^1 .*orders-1: The recovery point names/s);
    assert.match(outcomes.at(-1)!.stderr, /orders stays closed/);
    await done(cluster, 'config set topic:orders restore.point=');
    assert.equal(await done(cluster, 'consume orders'), 'one\ntwo\n');
  }));

test('an undeleted topic gets the groups of its point, and hears of the records that were not uploaded', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const cluster = await withOrders(t, store);
    await done(cluster, 'produce orders', 'three\nfour\n');
    await done(cluster, 'group reset-offsets billing --topic orders --to-offset 1');
    const client = new KafkaClient([{ host: '127.0.0.1', port: Number(cluster.bootstrapServers.split(':')[1]) }]);
    t.after(() => client.close());
    await writeShareOffsets(client, 'workers', 'orders', [{ partition: 0, after: 1 }]);
    await done(cluster, 'topic create scratch --partitions 1');
    await eventually(async () => {
      const { groups, partitions } = JSON.parse(
        (await runInProcess(['cluster', 'drill', '--from', folder, '--json'])).stdout,
      );
      return groups.length === 2 && partitions.length === 2 && partitions[0].lost === 2;
    }, 'the snapshots');
    const point = await keptPoint(cluster, store);
    await done(cluster, 'topic delete orders');

    const { code, stdout, stderr } = await run(cluster, `restore --from ${folder} --tiered --point ${point} --json`);
    assert.equal(code, 0, stderr);
    const [{ endOffset, lastKnownEnd }] = JSON.parse(stdout).topics[0].partitions;
    assert.deepEqual([endOffset, lastKnownEnd], [2, 4]);
    assert.match(stderr, /not restored: scratch\n.*orders lacks at least its last 2 offsets.*: 2 to 3 in partition 0/s);
    assert.equal((await committedOffsets(client, 'billing'))[0]!.committed, 1);
    assert.equal((await shareProgress(client, 'workers'))[0]!.start, 1);
    await cluster.stop();
  }));

/** Returns a point with the present state, which stays for a day. */
async function keptPoint(cluster: LostCluster, store: ObjectStore): Promise<string> {
  for (let round = 0; round < 2; round++) await nextPoint(store);
  await keepPointsFor(cluster, 86_400_000);
  for (let round = 0; round < 2; round++) await nextPoint(store);
  return (await keysOf(store, /\/points\/[^.]+$/))[0]!.split('/').at(-1)!;
}

test('a controller without a retention of points keeps the earlier ones, until somebody sets it', async (t) => {
  const store = memoryStore();
  const cluster = await withOrders(t, store);
  const point = await keptPoint(cluster, store);
  const isKept = async () => (await keysOf(store, /points/)).some((key) => key.endsWith(point));
  const reset = new Map([['recovery.point.retention.ms', null]]);
  await cluster.servers[0]!.parts.node.controller.alterConfigs(4, '', reset, { validateOnly: false });
  for (let round = 0; round < 3; round++) await nextPoint(store);
  assert.equal(await isKept(), true);
  await keepPointsFor(cluster, 0);
  await eventually(async () => !(await isKept()), 'the deletion of the point');
});

test('a drill finds the restored cluster after it has deleted a topic, and after its return to the first store', (t) =>
  withFolder(async (folder) => {
    const [first, second] = [await openObjectStore(`file://${folder}/1`), await openObjectStore(`file://${folder}/2`)];
    const restored = async (store: ObjectStore, from: number) => {
      const cluster = await startCluster(t, store);
      await done(cluster, `cluster restore --from file://${folder}/${from}`);
      await nextPoint(store);
      return cluster;
    };
    const assertDrilled = async ({ servers }: LostCluster) => {
      for (let round = 0; round < 2; round++) await nextPoint(first);
      const { stdout, stderr } = await runInProcess(['cluster', 'drill', '--from', `${folder}/1`, '--json']);
      assert.equal(JSON.parse(stdout || '{}').clusterId, servers[0]!.parts.node.metadata.clusterId, stderr);
    };
    await lose(await withOrders(t, first), first);
    await lose(await restored(second, 1), second);
    const returned = await restored(first, 2);
    await assertDrilled(returned);
    await lose(returned, first);
    const last = await restored(first, 1);
    await done(last, 'topic delete orders');
    await assertDrilled(last);
    await last.stop();
  }));
