import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { systemClock } from '../../../src/base/index.ts';
import { successorKey } from '../../../src/disaster-recovery/format/keys.ts';
import {
  decodeMetadataSnapshot,
  encodeMetadataSnapshot,
} from '../../../src/disaster-recovery/format/metadata-snapshot.ts';
import { markSuccessor } from '../../../src/disaster-recovery/restore/restore-marker.ts';
import { SAFETY_LEVEL } from '../../../src/metadata/index.ts';
import { memoryStore, type ObjectStore, openObjectStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

function idOf({ servers }: LostCluster): string {
  return servers[0]!.clusterId;
}

async function startOriginal(t: TestContext, store: ObjectStore): Promise<LostCluster> {
  const cluster = await startCluster(t, store);
  await done(cluster, `topic create orders --partitions 1 ${TIERED}`);
  await done(cluster, 'produce orders', 'old\n');
  await upload(partitionOf(cluster, 'orders'), 1);
  await savedEnd(store, 'orders', 0, 1);
  return cluster;
}

/** Leaves a lost cluster in the store, which counts as silent for long, and returns its id. */
async function lose(t: TestContext, store: ObjectStore): Promise<string> {
  const lost = await startOriginal(t, store);
  await silence(lost, store);
  return idOf(lost);
}

async function silence(cluster: LostCluster, store: ObjectStore): Promise<void> {
  await cluster.stop();
  await store.remove(await keysOf(store, /\/alive\//));
}

function withSource(body: (source: ObjectStore, from: string) => Promise<void>): Promise<void> {
  return withFolder(async (folder) => {
    const source = await openObjectStore(`file://${folder}`);
    await body(source, `cluster restore --from file://${folder}`).finally(() => source.close());
  });
}

async function refused(cluster: LostCluster, line: string, reason: RegExp): Promise<void> {
  const { code, stderr } = await run(cluster, line);
  assert.match(stderr, reason);
  assert.equal(code, 1);
}

test('a completed restore is not repeated with another cluster', async (t) => {
  const store = memoryStore();
  const lostId = await lose(t, store);
  const first = await startCluster(t, store);
  await done(first, 'cluster restore');
  await silence(first, store);
  const second = await startCluster(t, store);
  await done(second, `cluster restore --cluster=${lostId}`);
  for (const option of ['', ` --cluster=${idOf(first)}`, ' --cluster=other']) {
    await refused(second, `cluster restore${option}`, /was restored from .* already/);
  }
});

for (const hasSnapshots of [true, false]) {
  test(`a restore from another store continues only from there, ${hasSnapshots ? 'with' : 'without'} snapshots`, (t) =>
    withSource(async (source, from) => {
      const lostId = await lose(t, source);
      if (!hasSnapshots) await source.remove(await keysOf(source, /^clusters\//));
      const store = memoryStore();
      const cluster = await startCluster(t, store);
      const allow = refuse(store, 'upload', /\/segments\//);
      await refused(cluster, from, /not complete/);
      allow();
      await refused(cluster, 'cluster restore', /has begun to restore/);
      if (hasSnapshots) await refused(cluster, `cluster restore --cluster=${lostId}`, /has begun to restore/);
      assert.match((await run(cluster, from)).stderr, /^restored/m);
      assert.equal(await done(cluster, 'consume orders'), 'old\n');
    }));
}

test('an attempt of release 0.4 continues, with its own cluster and store only', (t) =>
  withSource(async (source, from) => {
    const lostId = await lose(t, source);
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await store.put(successorKey(lostId, idOf(cluster)), Buffer.from('begun\n{"partitions":[],"transactions":[]}'));
    await done(cluster, 'topic create own --partitions 1');
    await refused(cluster, 'cluster restore', /has begun to restore/);
    await refused(cluster, `cluster restore --cluster=${lostId}`, /has begun to restore/);
    await done(cluster, from);
  }));

test('a restore is not continued after another one has replaced it', async (t) => {
  const store = memoryStore();
  const lostId = await lose(t, store);
  const cluster = await startCluster(t, store);
  const put = store.put.bind(store);
  t.mock.method(store, 'put', async (key: string, body: Buffer) => {
    if (key === successorKey(lostId, idOf(cluster)))
      await markSuccessor(store, idOf(cluster), 'next', { state: 'begun' });
    await put(key, body);
  });
  await refused(cluster, 'cluster restore', /has replaced this one/);
  await refused(cluster, 'cluster restore', /^(?!.*reading the copies).*has replaced this one/s);
});

for (const hasSnapshots of [true, false]) {
  test(`a restore from another store replaces an earlier one, ${hasSnapshots ? 'with' : 'without'} snapshots`, (t) =>
    withSource(async (source, from) => {
      await lose(t, source);
      if (!hasSnapshots) await source.remove(await keysOf(source, /^clusters\//));
      const store = memoryStore();
      const first = await startCluster(t, store);
      await done(first, from);
      await eventually(async () => (await keysOf(store, /\/alive\//)).length > 0, 'a heartbeat');
      const second = await startCluster(t, store);
      await refused(second, from, new RegExp(`${idOf(first)} is running`));
      await silence(first, store);
      await done(second, from);
      assert.ok((await keysOf(store, /successors/)).includes(successorKey(idOf(first), idOf(second))));
    }));
}

test('neither a copy of a store nor a rehearsal in it is restored beside the running original', (t) =>
  withSource(async (source, from) => {
    const store = memoryStore();
    const original = await startOriginal(t, store);
    for (const key of await keysOf(store, /^(?!.*\/(alive|points)\/)/)) {
      // The original removes old snapshots meanwhile, which a point would show as damage.
      const body = await store.get(key).catch(() => undefined);
      if (body !== undefined) await source.put(key, body);
    }
    const cluster = await startCluster(t, store);
    const running = new RegExp(`${idOf(original)} is running`);
    await refused(cluster, from, running);
    const rehearsal = await startCluster(t, source);
    await done(rehearsal, 'cluster restore');
    await silence(rehearsal, source);
    await refused(cluster, `${from} --cluster=${idOf(rehearsal)}`, running);
    assert.deepEqual(await keysOf(store, /successors/), []);
  }));

test('below feature level 8, the manifests of a restore sort after those of the one that it replaces', (t) =>
  withSource(async (source, from) => {
    await lose(t, source);
    for (const key of await keysOf(source, /^clusters\/.*\/metadata\//)) {
      const { state, retentionDefaults } = decodeMetadataSnapshot(await source.get(key));
      const events = [...state.snapshot()].map((event) =>
        event.kind === 'feature-level' ? { ...event, level: SAFETY_LEVEL - 1 } : event,
      );
      await source.put(key, await encodeMetadataSnapshot(events, systemClock, retentionDefaults));
    }
    const store = memoryStore();
    const epochs: number[] = [];
    for (let count = 0; count < 2; count++) {
      const cluster = await startCluster(t, store);
      await done(cluster, from);
      const { leaderEpoch, highWatermark } = partitionOf(cluster, 'orders').status;
      assert.equal(highWatermark, 1);
      epochs.push(leaderEpoch);
      await silence(cluster, store);
    }
    assert.ok(epochs[1]! > epochs[0]! + 1_000, `the epochs are ${epochs}`);
  }));
