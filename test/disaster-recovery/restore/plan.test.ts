import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock, ZERO_UUID } from '../../../src/base/index.ts';
import { snapshotPrefix } from '../../../src/disaster-recovery/format/keys.ts';
import { encodeMetadataSnapshot } from '../../../src/disaster-recovery/format/metadata-snapshot.ts';
import { Watermarks } from '../../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { chooseCluster } from '../../../src/disaster-recovery/restore/choose-cluster.ts';
import { firstHead } from '../../../src/disaster-recovery/restore/log-plan.ts';
import { markSuccessor } from '../../../src/disaster-recovery/restore/restore-marker.ts';
import { planRestore } from '../../../src/disaster-recovery/restore/restore-plan.ts';
import { surveyClusters } from '../../../src/disaster-recovery/restore/survey.ts';
import { SnapshotSeries } from '../../../src/disaster-recovery/snapshots/snapshot-series.ts';
import { listClusters } from '../../../src/disaster-recovery/source/cluster-listing.ts';
import type { ClusterSource } from '../../../src/disaster-recovery/source/cluster-source.ts';
import { findStoredPartitions } from '../../../src/disaster-recovery/source/stored-partitions.ts';
import { type MetadataEvent, MetadataState } from '../../../src/metadata/index.ts';
import { memoryStore } from '../../../src/object-store/index.ts';
import { storedBatches } from '../../../src/tiering/index.ts';
import { batchAt, storePartition } from '../stored-topic.ts';

const ORDERS = 'EEEEEEEEEEEEEEEEEEEEEE';
const STATE = 'BBBBBBBBBBBBBBBBBBBBBB';
const SCHEMAS = 'CCCCCCCCCCCCCCCCCCCCCC';
const LOCAL = 'DDDDDDDDDDDDDDDDDDDDDD';

const defaults = { 'cleanup.policy': 'delete', 'retention.ms': '604800000', 'retention.bytes': '-1' };
const all = (): boolean => true;

function metadata(): MetadataState {
  const state = new MetadataState();
  state.apply({ kind: 'feature-level', level: 8 });
  const topic = (id: string, name: string, configs: Record<string, string> = {}, partitions = 1): void => {
    const replicas = Array.from({ length: partitions }, () => [1, 2]);
    state.apply({ kind: 'topic-created', id, name, internal: false, replicas, configs });
  };
  topic(ORDERS, 'orders', { 'remote.storage.enable': 'true' }, 2);
  topic(STATE, 'state', { 'remote.storage.enable': 'true', 'cleanup.policy': 'compact' });
  topic(SCHEMAS, '_schemas', { 'cleanup.policy': 'compact' });
  topic(LOCAL, 'local');
  state.apply({ kind: 'leaders-changed', topics: [{ id: ORDERS, partitions: [[0, 1, 8, [1, 2]]] }] });
  return state;
}

function source(more: Partial<ClusterSource>): ClusterSource {
  return {
    clusterId: 'lost',
    metadata: metadata(),
    retentionDefaults: defaults,
    copiedMs: 5,
    watermarks: new Watermarks(),
    groups: [],
    schemas: undefined,
    problems: [],
    ...more,
  };
}

test('a restored partition has what was stored, and continues behind everything that is known to have existed', async () => {
  const store = memoryStore();
  const stored = await storePartition(store, { topic: 'orders', topicId: ORDERS, partition: 0 }, [[10, 5], [20]]);
  await storePartition(store, { topic: 'state', topicId: STATE, partition: 0 }, [[7]]);
  const watermarks = new Watermarks();
  watermarks.note(ORDERS, 0, { leaderEpoch: 9, startOffset: 0, highWatermark: 50 });
  watermarks.note(STATE, 0, { leaderEpoch: 2, startOffset: 0, highWatermark: 9 });
  watermarks.note(LOCAL, 0, { leaderEpoch: 4, startOffset: 200, highWatermark: 300 });
  const offset = { topicId: ZERO_UUID, leaderEpoch: 1, metadata: '' };
  const groups = [
    {
      group: 'billing',
      offsets: [
        { ...offset, topic: 'orders', partition: 0, offset: 60 },
        { ...offset, topic: 'state', partition: 0, offset: 9 },
        // Of a deleted topic that had this name.
        { ...offset, topic: 'local', topicId: STATE, partition: 0, offset: 999 },
      ],
    },
  ];
  const schemas = Buffer.concat([batchAt(3, 2), batchAt(9, 1)]);
  const plan = planRestore({
    source: source({ watermarks, groups, schemas }),
    stored: await findStoredPartitions(store, all),
    schemaTopic: '_schemas',
    defaults,
  });
  const partitions = new Map(
    plan.topics.flatMap((topic) => topic.partitions.map((each) => [`${each.topic}-${each.partition}`, each])),
  );
  const orders = partitions.get('orders-0')!;
  assert.deepEqual(firstHead(orders.log!, stored.key, orders.leaderEpoch), {
    startOffset: 0,
    endOffset: 35,
    sizeBytes: stored.manifest.segments.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0),
    manifest: stored.key,
    epochs: [
      [3, 0],
      [10_009, 35],
    ],
    beginAt: 35,
    maxTimestamp: 1_800_000_034_000,
  });
  assert.deepEqual([orders.lastKnownEnd, orders.continueAt, orders.log!.isRefilled], [60, 1_000_000_060, true]);
  assert.match(orders.problem, /last records/);
  const { log, endOffset, continueAt } = partitions.get('state-0')!;
  assert.deepEqual(
    [log?.beginAt, log?.kept.length, log?.appended.length, endOffset, continueAt],
    [0, 0, 1, 7, 1_000_000_009],
  );
  assert.equal(partitions.get('local-0')!.continueAt, 1_000_000_300);
  assert.deepEqual([partitions.get('local-0')!.startOffset, partitions.get('local-0')!.endOffset], [200, 200]);
  assert.match(partitions.get('local-0')!.problem, /not copied \(remote.storage.enable\)/);
  const registry = partitions.get('_schemas-0')!;
  assert.deepEqual([registry.startOffset, registry.endOffset, registry.schemas], [3, 10, schemas]);
  assert.deepEqual(
    plan.groups[0]?.offsets.map((each) => each.offset),
    [60, 9],
  );
});

test('an older manifest counts if objects of the newest are missing, or else what is left of it', async () => {
  const store = memoryStore();
  const id = { topic: 'orders', topicId: ORDERS, partition: 0 };
  const older = await storePartition(store, id, [[10], [10]], { term: 3 });
  const newer = await storePartition(store, id, [[10], [10], [10]], { term: 4 });
  const look = async () => (await findStoredPartitions(store, all)).partitions[0];
  assert.equal((await look())?.manifestKey, newer.key);
  await store.remove([newer.manifest.segments[1]!.key]);
  assert.equal((await look())?.manifestKey, older.key);
  await store.remove([older.manifest.segments[0]!.key]);
  const left = await look();
  assert.deepEqual([left?.manifestKey, left?.gaps], [newer.key, [[10, 20]]]);
  await store.put(newer.key, Buffer.from('damaged'));
  assert.equal((await look())?.manifestKey, older.key);
});

test('without metadata, the topics are those of the manifests, and of several with one name the last', async () => {
  const store = memoryStore();
  await storePartition(store, { topic: 'orders', topicId: ORDERS, partition: 2 }, [[10]]);
  await storePartition(store, { topic: 'orders', topicId: STATE, partition: 0 }, [[5]]);
  const stored = await findStoredPartitions(store, all);
  const plan = planRestore({ source: source({ metadata: undefined }), stored, schemaTopic: '_schemas', defaults });
  assert.deepEqual(
    plan.topics.map(({ name, id, partitions }) => [name, id, partitions.map(({ endOffset }) => endOffset)]),
    [['orders', ORDERS, [0, 0, 10]]],
  );
});

test('stored batches are read whole, from an offset on, and damage is noticed', async () => {
  const store = memoryStore();
  const id = { topic: 'orders', topicId: ORDERS, partition: 0 };
  const { manifest } = await storePartition(store, id, [[10, 5], [20], [30_000, 30_000]]);
  const read = async (from: number): Promise<Buffer> => {
    const found: Buffer[] = [];
    for await (const batches of storedBatches(store, manifest.segments, from)) found.push(Buffer.from(batches));
    return Buffer.concat(found);
  };
  const expected = [batchAt(15, 20), batchAt(35, 30_000), batchAt(30_035, 30_000)];
  assert.ok((await read(15)).equals(Buffer.concat(expected)));
  const { key } = manifest.segments[1]!;
  const damaged = await store.get(key);
  damaged[70]! ^= 1;
  await store.put(key, damaged);
  await assert.rejects(read(0), /damaged/);
});

test('the lost cluster is the one that is asked for, or the only one that was not restored yet', () => {
  const copies = new Map([['metadata', []]]);
  const cluster = (clusterId: string, ...successors: string[]) =>
    [
      clusterId,
      { clusterId, copies, successors, heirs: successors, restoredAs: successors, topics: 2 as number },
    ] as const;
  const attempt = (clusterId: string) => [clusterId, { ...cluster(clusterId)[1], topics: 0 }] as const;
  const choose = (asked: string, ...found: ReturnType<typeof cluster>[]) =>
    chooseCluster(new Map(found), 'own', asked, 's3://x').clusterId;
  assert.equal(choose('', cluster('own'), cluster('a')), 'a');
  assert.equal(choose('', cluster('a', 'b'), cluster('b')), 'b');
  assert.equal(choose('', cluster('a', 'own')), 'a');
  assert.equal(choose('a', cluster('a', 'b'), cluster('b')), 'a');
  assert.equal(choose('', cluster('a'), attempt('b')), 'a');
  assert.equal(choose('', attempt('b')), 'b');
  assert.equal(choose(''), '');
  assert.throws(() => choose('', cluster('a'), cluster('b')), /--cluster: a \(2 topics, last written .*\), b/);
  assert.throws(() => choose('', cluster('a', 'x')), /restored as others/);
  assert.throws(() => choose('c', cluster('a')), /no copies of a cluster c/);
  assert.throws(() => choose('own', cluster('own')), /itself/);
});

test('a cluster with fewer topics than the one it was restored from is no full replacement', async () => {
  const store = memoryStore();
  const topic = (name: string): MetadataEvent => {
    return { kind: 'topic-created', id: name, name, internal: false, replicas: [[1]], configs: {} };
  };
  const copy = async (clusterId: string, ...topics: string[]) => {
    const events: MetadataEvent[] = [{ kind: 'cluster-created', clusterId }, ...topics.map(topic)];
    const body = await encodeMetadataSnapshot(events, systemClock);
    await new SnapshotSeries(store, snapshotPrefix(clusterId, 'metadata'), {
      term: 1,
      isLatest: async () => true,
    }).write(body, new AbortController().signal);
  };
  const chosen = async () => {
    const clusters = await surveyClusters(store, await listClusters(store));
    return chooseCluster(clusters, 'own', '', 's3://x').clusterId;
  };
  await copy('lost', 'a', 'b');
  await copy('next');
  assert.equal(await chosen(), 'lost');
  await markSuccessor(store, 'lost', 'next', { state: 'done' });
  await assert.rejects(chosen, /lost \(2 topics, .*next \(0 topics, /);
  await copy('next', 'a');
  await assert.rejects(chosen, /lost \(2 topics, .*next \(1 topic, /);
  await copy('next', 'a', 'b');
  assert.equal(await chosen(), 'next');
  await markSuccessor(store, 'lost', 'next', { state: 'begun' });
  await assert.rejects(chosen, /several clusters/);
});

test('a committed offset that no log can have reached does not count as its end', () => {
  const watermarks = new Watermarks();
  watermarks.note(ORDERS, 0, { leaderEpoch: 9, startOffset: 0, highWatermark: 50 });
  const groups = [60, 1_800_000_000_000, 2 ** 63].map((offset) => ({
    group: `at-${offset}`,
    offsets: [0, 1].map((partition) => {
      return { topic: 'orders', topicId: ORDERS, partition, offset, leaderEpoch: 1, metadata: '' };
    }),
  }));
  const stored = { partitions: [], problems: [] };
  const plan = planRestore({ source: source({ watermarks, groups }), stored, schemaTopic: '_schemas', defaults });
  const { partitions } = plan.topics.find(({ name }) => name === 'orders')!;
  assert.deepEqual(
    partitions.map(({ lastKnownEnd }) => lastKnownEnd),
    [60, 1_800_000_000_000],
  );
  assert.equal(plan.groups.length, 3);
});

test('partitions that only watermarks or committed offsets tell of are restored, and their records reported', () => {
  const watermarks = new Watermarks();
  watermarks.note(STATE, 1, { leaderEpoch: 2, startOffset: 0, highWatermark: 9 });
  const offset = { leaderEpoch: 1, metadata: '', partition: 2, offset: 3 };
  const offsets = [
    { ...offset, topic: 'orders', topicId: ORDERS },
    // May be of a deleted topic that had this name.
    { ...offset, topic: 'local', topicId: ZERO_UUID },
  ];
  const { topics, groups } = planRestore({
    source: source({ watermarks, groups: [{ group: 'billing', offsets }] }),
    stored: { partitions: [], problems: [] },
    schemaTopic: '_schemas',
    defaults,
  });
  assert.deepEqual(
    Object.fromEntries(topics.map(({ name, partitions }) => [name, partitions.map((each) => each.lastKnownEnd)])),
    { _schemas: [-1], local: [-1], orders: [-1, -1, 3], state: [-1, 9] },
  );
  assert.deepEqual(groups, [{ group: 'billing', offsets: offsets.slice(0, 1) }]);
});
