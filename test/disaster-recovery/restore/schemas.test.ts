import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { KafkaClient } from '../../../src/client/index.ts';
import { Watermarks } from '../../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { planRestore } from '../../../src/disaster-recovery/restore/restore-plan.ts';
import {
  SchemaSnapshots,
  type SchemaSnapshotsOptions,
} from '../../../src/disaster-recovery/snapshots/schema-snapshots.ts';
import { listClusters } from '../../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../../src/disaster-recovery/source/cluster-source.ts';
import { findStoredPartitions } from '../../../src/disaster-recovery/source/stored-partitions.ts';
import { ApiError } from '../../../src/metadata/index.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { batchHeader, ErrorCode } from '../../../src/protocol/index.ts';
import { manifestKey, parseObjectKey } from '../../../src/tiering/index.ts';
import { SchemaStore } from '../../../src/web/registry/index.ts';
import { register } from '../../../src/web/registry/registration.ts';
import { SchemaRegistry } from '../../../src/web/registry/schema-registry.ts';
import { eventually } from '../../support/patience.ts';
import { copiedTopic } from '../copied-topic.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';
import { batchAt, storePartition } from '../stored-topic.ts';

/** The store of a lost cluster whose `_schemas` has two batches, and the key of their snapshot. */
async function lose(t: TestContext, options: string): Promise<{ store: ObjectStore; key: string }> {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create _schemas --partitions 1 ${options}`);
  for (const name of ['first', 'second']) await done(lost, `produce _schemas --key ${name}`, `${name}\n`);
  if (options.includes(TIERED)) await upload(partitionOf(lost, '_schemas'), 2);
  await savedEnd(store, '_schemas', 0, 2);
  await eventually(async () => {
    const [key = '', ...others] = await keysOf(store, /\/schemas\//);
    return others.length === 0 && (await store.get(key).catch(() => '')).includes('second');
  }, 'the snapshot of the schemas');
  await lost.stop();
  // Without a heartbeat, the restore does not wait.
  await store.remove(await keysOf(store, /\/alive\//));
  return { store, key: (await keysOf(store, /\/schemas\//))[0]! };
}

function flipped(body: Buffer, at: number): Buffer {
  const copy = Buffer.from(body);
  copy[at]! ^= 1;
  return copy;
}

test('the report names a damaged snapshot of the schemas, and says if schemas are missing', async (t) => {
  const { store, key } = await lose(t, '--config cleanup.policy=compact');
  const body = await store.get(key);
  const second = batchHeader.sizeBytes(body, 0);
  const cluster = await startCluster(t, store);
  for (const damaged of [
    flipped(body, body.length - 5),
    flipped(body, 6),
    flipped(body, second),
    Buffer.alloc(body.length),
    body.subarray(0, 30),
  ]) {
    await store.put(key, damaged);
    assert.match(
      (await run(cluster, 'cluster restore --dry-run')).stderr,
      new RegExp(`The copy ${key} cannot be used`),
    );
  }
  for (const length of [second, 0, undefined]) {
    await (length === undefined ? store.remove([key]) : store.put(key, body.subarray(0, length)));
    assert.match((await run(cluster, 'cluster restore --dry-run')).stdout, /^_schemas .* Schemas are missing/m);
  }
});

test('the segments of the schemas replace a damaged snapshot', async (t) => {
  const { store, key } = await lose(t, `--config cleanup.policy=compact ${TIERED}`);
  await store.put(key, flipped(await store.get(key), 30));
  const cluster = await startCluster(t, store);
  const { code, stderr } = await run(cluster, 'cluster restore');
  assert.match(stderr, new RegExp(`The copy ${key} cannot be used`));
  assert.equal(code, 1);
  assert.equal(await done(cluster, 'consume _schemas --format %v,'), 'first,second,');
});

for (const policy of ['compact', 'delete']) {
  test(`the segments of the schemas replace a snapshot that is lost between two attempts: ${policy}`, async (t) => {
    const { store, key } = await lose(t, `--config cleanup.policy=${policy} ${TIERED}`);
    const cluster = await beginRestore(t, store);
    await store.remove([key]);
    assert.match((await run(cluster, 'cluster restore')).stderr, /The rest is restored/);
    assert.equal(await done(cluster, 'consume _schemas --format %v,'), 'first,second,');
  });
}

test('a restore goes on from the snapshot of the schemas if their manifest is replaced', async (t) => {
  const { store } = await lose(t, `--config cleanup.policy=compact ${TIERED}`);
  const cluster = await beginRestore(t, store);
  const keys = await keysOf(store, /_schemas.*manifest/);
  const last = keys.at(-1)!;
  await store.put(manifestKey(parseObjectKey(last)!.id, { term: 9, counter: 0 }), await store.get(last));
  await store.remove(keys);
  await done(cluster, 'cluster restore');
  assert.equal(await done(cluster, 'consume _schemas --format %v,'), 'first,second,');
});

/** A cluster whose restore has created `_schemas`, and failed before its first batch. */
async function beginRestore(t: TestContext, store: ObjectStore): Promise<LostCluster> {
  const cluster = await startCluster(t, store);
  const { calls } = cluster.servers[0]!.parts.node;
  const call = calls.call.bind(calls);
  const failing = t.mock.method(calls, 'call', (...args: Parameters<typeof call>) =>
    args[1] === 'recovery.append' ? Promise.reject(new ApiError(ErrorCode.KAFKA_STORAGE_ERROR, 'full')) : call(...args),
  );
  assert.match((await run(cluster, 'cluster restore')).stderr, /the topic _schemas could not be restored/);
  failing.mock.restore();
  return cluster;
}

test('the snapshot of an earlier topic of the schema registry is not used for the present one', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, 'topic create registry --partitions 1');
  const listed = async () => [...(await listClusters(store)).values()][0]!;
  await eventually(async () => {
    const found = await listed();
    return (
      found !== undefined &&
      (await readClusterSource(store, found, 'registry')).metadata?.topic('registry') !== undefined
    );
  }, 'the snapshot of the metadata');
  await cluster.stop();
  const found = await listed();
  const metadata = found.copies.get('metadata')![0]!;
  await store.put('other', batchAt(0, 1));
  const isUsed = async (series: string, laterMs: number): Promise<boolean> => {
    const copy = { ...metadata, key: 'other', modifiedMs: metadata.modifiedMs + laterMs };
    const copies = new Map([...found.copies, [series, [copy]]]);
    return (await readClusterSource(store, { ...found, copies }, 'registry')).schemas !== undefined;
  };
  assert.deepEqual(
    [await isUsed('schemas/1', -1), await isUsed('schemas/1', 1), await isUsed('schemas', -1)],
    [false, true, true],
  );
});

const ID = { topic: '_schemas', topicId: 'CCCCCCCCCCCCCCCCCCCCCC', partition: 0 };
const CLUSTER = 'AAAAAAAAAAAAAAAAAAAAAQ';

test('the schemas are restored from their segments if these are newer than the snapshot', async () => {
  const store = memoryStore();
  await storePartition(store, ID, [[1], [1]]);
  const source = {
    clusterId: CLUSTER,
    metadata: undefined,
    retentionDefaults: {},
    copiedMs: -1,
    watermarks: new Watermarks(),
    groups: [],
    schemas: batchAt(0, 1),
    problems: [],
  };
  const stored = await findStoredPartitions(store, () => true);
  const { topics } = planRestore({ source, stored, schemaTopic: ID.topic, defaults: {} });
  assert.equal(topics[0]!.partitions[0]!.endOffset, 2);
});

test('a read that waits for the object store does not cut the snapshot of the schemas short', async (t) => {
  const store = memoryStore();
  let isSlow = true;
  const partition = {
    topicId: ID.topicId,
    status: { isLeader: true, leaderEpoch: 1, logStartOffset: 0, localStartOffset: 1, highWatermark: 1 },
    confirmLeadership: async () => true,
    read(offset: number) {
      const buffers = isSlow ? [] : [batchAt(offset, 1)];
      isSlow = false;
      return { buffers, sizeBytes: buffers[0]?.length ?? 0, nextOffset: offset + buffers.length, release: () => {} };
    },
  };
  const options = { store, metadata: { clusterId: CLUSTER }, partitions: { get: () => partition } };
  const copies = new SchemaSnapshots({ ...options, schemaTopic: ID.topic } as unknown as SchemaSnapshotsOptions);
  for (let round = 0; round < 2; round++) await copies.write(t.signal);
  let newest = '';
  for await (const { key } of store.list('clusters/')) newest = key;
  assert.deepEqual(await store.get(newest), batchAt(0, 1));
});

/** Registers a new schema, and returns its id. */
async function registered({ bootstrapServers, servers }: LostCluster, name: string): Promise<number> {
  const client = new KafkaClient([{ host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]) }]);
  try {
    const registry = new SchemaRegistry(new SchemaStore(client, servers[0]!.config), client);
    const schema = JSON.stringify({ type: 'record', name, fields: [{ name: 'value', type: 'long' }] });
    return (await register(registry, `${name}-value`, { type: 'AVRO', schema, references: [], normalize: false })).id;
  } finally {
    client.close();
  }
}

async function snapshotWith(store: ObjectStore, name: string): Promise<Buffer | undefined> {
  for await (const { key } of store.list('clusters/')) {
    const body = key.includes('/schemas/') ? await store.get(key).catch(() => undefined) : undefined;
    if (body?.includes(`${name}-value`) === true) return body;
  }
  return undefined;
}

test('a restored cluster does not give the id of a lost schema to another one', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await registered(lost, 'Order');
  const snapshot = await eventually(() => snapshotWith(store, 'Order'), 'the snapshot of the schemas');
  await eventually(async () => (await copiedTopic(store, '_schemas')) !== undefined, 'the snapshot of the metadata');
  const lostId = await registered(lost, 'Payment');
  await lost.stop();
  // The nodes were lost before their next snapshot.
  for await (const { key } of store.list('clusters/')) if (key.includes('/schemas/')) await store.put(key, snapshot);

  const cluster = await startCluster(t, store);
  await done(cluster, 'cluster restore');
  assert.notEqual(await registered(cluster, 'Refund'), lostId);
});

/** A cluster whose snapshots have the batch of `first` and `second` in `_schemas`. */
async function startSource(t: TestContext, options: string) {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create _schemas --partitions 1 ${options}`);
  await done(lost, 'produce _schemas --key a', 'first\nsecond\n');
  await savedEnd(store, '_schemas', 0, 2);
  await eventually(async () => {
    const key = (await keysOf(store, /\/schemas\//)).at(-1) ?? '';
    return (await store.get(key).catch(() => '')).includes('second');
  }, 'the snapshot of the schemas');
  const lose = async (): Promise<void> => {
    await lost.stop();
    await store.remove(await keysOf(store, /\/alive\//));
  };
  return { store, lost, lose };
}

test('uploads of the schemas that are newer than their snapshot, but incomplete, count as damage', async (t) => {
  const { store, lost, lose } = await startSource(t, TIERED);
  await upload(partitionOf(lost, '_schemas'), 2);
  const allow = refuse(store, 'put', /^clusters.*\/(schemas|watermarks)\//);
  await done(lost, 'produce _schemas --key b', 'third\n');
  await upload(partitionOf(lost, '_schemas'), 3);
  await lose();
  allow();
  await store.remove((await keysOf(store, /_schemas.*segments/)).slice(0, 1));
  const { code, stdout, stderr } = await run(await startCluster(t, store), 'cluster restore');
  assert.match(stdout, /^_schemas +0 +0 +2 +1 /m);
  assert.match(stderr, /offsets 2 to 2 are lost/);
  assert.equal(code, 1);
});

for (const [startOffset, expected] of [
  [1, 'second,'],
  [3, ''],
] as const) {
  test(`records that are deleted up to ${startOffset} do not come back with the snapshot of the schemas`, async (t) => {
    const { store, lost, lose } = await startSource(t, '--config retention.ms=-1');
    const allow = refuse(store, 'put', /\/schemas\//);
    await done(lost, 'produce _schemas --key b', 'third\n');
    await done(lost, `topic delete-records _schemas --before-offset ${startOffset} --yes`);
    await eventually(async () => {
      const [cluster] = (await listClusters(store)).values();
      const { watermarks } = await readClusterSource(store, cluster!, '_schemas');
      return watermarks.get(partitionOf(lost, '_schemas').topicId, 0)?.startOffset === startOffset;
    }, 'the snapshot of the watermarks');
    await lose();
    allow();
    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    assert.equal(await done(cluster, 'consume _schemas --format %v,'), expected);
  });
}
