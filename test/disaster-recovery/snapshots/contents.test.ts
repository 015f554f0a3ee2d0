import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { silentLogger, systemClock } from '../../../src/base/index.ts';
import { NodeCalls } from '../../../src/cluster/node-calls.ts';
import { parseSnapshotKey, snapshotPrefix, successorKey } from '../../../src/disaster-recovery/format/keys.ts';
import {
  decodeMetadataSnapshot,
  encodeMetadataSnapshot,
} from '../../../src/disaster-recovery/format/metadata-snapshot.ts';
import {
  decodeOffsetsSnapshot,
  encodeOffsetsSnapshot,
} from '../../../src/disaster-recovery/format/offsets-snapshot.ts';
import { packLines, SnapshotError, unpackLines } from '../../../src/disaster-recovery/format/packed-lines.ts';
import { Watermarks } from '../../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { ChangeReports, serveChanges } from '../../../src/disaster-recovery/snapshots/change-reports.ts';
import {
  ControllerSnapshots,
  type ControllerSnapshotsOptions,
} from '../../../src/disaster-recovery/snapshots/controller-snapshots.ts';
import { omittedSettingNotes, withoutSecrets } from '../../../src/disaster-recovery/snapshots/secret-settings.ts';
import { type SeriesWriter, SnapshotSeries } from '../../../src/disaster-recovery/snapshots/snapshot-series.ts';
import { serveWatermarks } from '../../../src/disaster-recovery/snapshots/watermark-reports.ts';
import { WatermarkSnapshots } from '../../../src/disaster-recovery/snapshots/watermark-snapshots.ts';
import { listClusters } from '../../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../../src/disaster-recovery/source/cluster-source.ts';
import type { Metadata, MetadataEvent } from '../../../src/metadata/index.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import type { PartitionDirectory } from '../../../src/replication/index.ts';
import { keysUnder, refuse } from '../disasters.ts';

const FORMAT = { name: 'test', version: 3 };
const never = new AbortController().signal;

test('lines are unpacked as they were packed, also many of them', async () => {
  const lines = Array.from({ length: 20_000 }, (_, at) => JSON.stringify({ at, text: `Größe ${at}` }));
  assert.deepEqual(unpackLines(FORMAT, await packLines(FORMAT, lines, systemClock)), lines);
  assert.deepEqual(unpackLines(FORMAT, await packLines(FORMAT, [], systemClock)), []);
});

test('a copy that is damaged, cut off, of another kind or of a later release is refused with the reason', async () => {
  const body = await packLines(FORMAT, ['one', 'two'], systemClock);
  const refused = (bytes: Buffer, reason: RegExp): void =>
    assert.throws(
      () => unpackLines(FORMAT, bytes),
      (error) => error instanceof SnapshotError && reason.test(error.message),
    );
  refused(Buffer.from('no gzip'), /damaged/);
  refused(body.subarray(0, body.length - 5), /damaged/);
  refused(gzipSync('test 3\none\n'), /not complete/);
  refused(gzipSync('test 3\none\nend 2\n'), /not complete/);
  refused(gzipSync('other 1\nend 0\n'), /no test/);
  refused(gzipSync('test 4\nend 0\n'), /newer release/);
});

test('the metadata is the same after it was copied', async () => {
  const events: MetadataEvent[] = [
    { kind: 'cluster-created', clusterId: 'abc' },
    {
      kind: 'topic-created',
      id: 'x',
      name: 'orders',
      internal: false,
      replicas: [
        [1, 2],
        [2, 1],
      ],
      configs: { a: 'b' },
    },
    { kind: 'leaders-changed', topics: [{ id: 'x', partitions: [[1, 2, 9, [2]]] }] },
    { kind: 'configs-changed', resourceType: 4, resourceName: '', changes: { 'log.retention.ms': '5' } },
    { kind: 'producer-ids-allocated', next: 5_001 },
  ];
  const defaults = { 'retention.ms': '5' };
  const { state, retentionDefaults } = decodeMetadataSnapshot(
    await encodeMetadataSnapshot(events, systemClock, defaults),
  );
  assert.deepEqual(retentionDefaults, defaults);
  assert.equal(state.clusterId, 'abc');
  assert.equal(state.nextProducerId, 5_001);
  assert.equal(state.topic('orders')?.partitions[1]?.leaderEpoch, 9);
  assert.equal(state.dynamicConfigs(4, '').get('log.retention.ms'), '5');
});

test('a snapshot has only the names of secret settings and of those that need them, for the restore to tell', async () => {
  const changes = {
    'log.retention.ms': '5',
    'listener.name.clients.ssl.keystore.location': '/etc/new.p12',
    'listener.name.clients.ssl.keystore.password': 'secret-1',
    'listener.name.other.ssl.truststore.location': '/etc/ca.pem',
  };
  const events = withoutSecrets([
    { kind: 'cluster-created', clusterId: 'abc' },
    { kind: 'configs-changed', resourceType: 4, resourceName: '2', changes },
  ]);
  const { state } = decodeMetadataSnapshot(await encodeMetadataSnapshot([...events], systemClock));
  assert.doesNotMatch(JSON.stringify([...state.snapshot()]), /secret-1/);
  assert.deepEqual([...state.dynamicConfigs(4, '2').values()], ['5', '/etc/ca.pem']);
  assert.match(
    omittedSettingNotes(state)[0]!.text,
    /node 2 .*: listener.name.clients.ssl.keystore.location, listener.name.clients.ssl.keystore.password\.$/,
  );
});

test('an event of a later release makes the copy unreadable for this one, and says so', async () => {
  const body = await packLines({ name: 'chronik-metadata', version: 1 }, ['topic-painted {"v":1}'], systemClock);
  assert.throws(() => decodeMetadataSnapshot(body), /newer release/);
});

test('committed offsets keep epoch, metadata and topic id', async () => {
  const offset = { topic: 'orders', topicId: 'x', partition: 3, offset: 70, leaderEpoch: 4, metadata: '' };
  const groups = [
    { group: 'billing', offsets: [offset, { ...offset, partition: 4, metadata: 'note' }, { ...offset, topic: 'b' }] },
    { group: '', offsets: [{ ...offset, leaderEpoch: -1 }] },
  ];
  assert.deepEqual(decodeOffsetsSnapshot(await encodeOffsetsSnapshot(groups, systemClock)), groups);
});

test('offsets of a deleted topic and of a new one with its name keep their own topic ids', async () => {
  const old = { topic: 'orders', topicId: 'old', partition: 0, offset: 70, leaderEpoch: 4, metadata: '' };
  const groups = [{ group: 'billing', offsets: [old, { ...old, topicId: 'new', partition: 1 }] }];
  assert.deepEqual(decodeOffsetsSnapshot(await encodeOffsetsSnapshot(groups, systemClock)), groups);
});

test('high watermarks only grow, whoever tells them', async () => {
  const watermarks = new Watermarks();
  assert.equal(watermarks.note('x', 2, { leaderEpoch: 5, startOffset: 7, highWatermark: 100 }), true);
  assert.equal(watermarks.note('x', 2, { leaderEpoch: 4, startOffset: 0, highWatermark: 90 }), false);
  assert.equal(watermarks.note('x', 2, { leaderEpoch: 6, startOffset: 7, highWatermark: 100 }), true);
  assert.equal(watermarks.get('x', 0), undefined);
  assert.equal(watermarks.get('x', 3), undefined);
  watermarks.note('gone', 0, { leaderEpoch: 1, startOffset: 0, highWatermark: 1 });
  watermarks.note('x', 3, { leaderEpoch: 1, startOffset: 0, highWatermark: 1 });
  watermarks.keep((id) => (id === 'x' ? 3 : 0));
  const copied = Watermarks.decode(await watermarks.encode(systemClock));
  assert.deepEqual(copied.get('x', 2), { leaderEpoch: 6, startOffset: 7, highWatermark: 100 });
  assert.deepEqual([copied.countOf('x'), copied.countOf('gone')], [3, 0]);
});

test('the newest leader’s last version is the last key, and older ones are deleted', async () => {
  const store = memoryStore();
  const prefix = snapshotPrefix('abc', 'offsets', 7);
  const old = new SnapshotSeries(store, prefix, { term: 9, isLatest: async () => false });
  await old.write(Buffer.from('1'), never);
  await old.write(Buffer.from('2'), never);
  assert.equal((await keysUnder(store)).length, 1);
  const next = new SnapshotSeries(store, prefix, latest(10));
  await next.write(Buffer.from('3'), never);
  await old.write(Buffer.from('late'), never);
  const keys = await keysUnder(store, prefix);
  assert.equal(String(await store.get(keys.at(-1)!)), '3');
  assert.deepEqual(
    keys.map((key) => parseSnapshotKey(key)).map((key) => [key?.clusterId, key?.kind, key?.partition, key?.term]),
    [
      ['abc', 'offsets', 7, 9],
      ['abc', 'offsets', 7, 10],
    ],
  );
  assert.equal(parseSnapshotKey(successorKey('abc', 'def')), undefined);
});

test('a version that may have been written is deleted later', async () => {
  const store = memoryStore();
  let fails = true;
  const flaky: ObjectStore = {
    ...bound(store),
    async put(key, body) {
      await store.put(key, body);
      if (fails) throw new Error('the answer was lost');
    },
  };
  const series = new SnapshotSeries(flaky, snapshotPrefix('abc', 'metadata'), latest(1));
  await assert.rejects(series.write(Buffer.from('1'), never));
  fails = false;
  await series.write(Buffer.from('2'), never);
  assert.equal((await keysUnder(store)).length, 1);
});

test('versions of later terms are overtaken only by a leader without a successor', async () => {
  for (const term of [3, 9]) {
    const store = memoryStore();
    const prefix = snapshotPrefix('abc', 'metadata');
    const read = async () => Promise.all((await keysUnder(store)).map(async (key) => String(await store.get(key))));
    const givenUp = new SnapshotSeries(store, prefix, latest(9));
    for (let count = 0; count < 3; count++) await givenUp.write(Buffer.from('given up'), never);
    await new SnapshotSeries(store, prefix, { term: 2, isLatest: async () => false }).write(Buffer.from('late'), never);
    assert.deepEqual(await read(), ['late', 'given up']);
    const owned = { ...bound(store), isStarting: true };
    const series = new SnapshotSeries(owned, prefix, latest(term));
    assert.equal(await series.write(Buffer.from('of a copy?'), never), false);
    assert.deepEqual((await read()).at(-1), 'given up');
    owned.isStarting = false;
    assert.equal(await series.write(Buffer.from('current'), never), true);
    assert.deepEqual(await read(), ['current']);
  }
});

test('metadata that a copy has hidden is written again, also without a further change', async () => {
  const store = memoryStore();
  const prefix = snapshotPrefix('abc', 'metadata');
  const owned = { ...bound(store), isStarting: true };
  const metadata = {
    clusterId: 'abc',
    appliedEnd: 1,
    brokers: new Map(),
    dynamicConfigs: () => new Map(),
    state: { members: new Map(), snapshot: () => [] },
  };
  const options = {
    store: owned,
    metadata,
    partitions: { get: () => ({ confirmLeadership: async () => true, status: { leaderEpoch: 3 } }) },
    config: { topicSettings: () => ({}) },
    intervalMs: () => 1,
    clock: systemClock,
  };
  const copies = new ControllerSnapshots(options as unknown as ControllerSnapshotsOptions, 3);
  const newestTerm = async () => parseSnapshotKey((await keysUnder(store, prefix)).at(-1)!)!.term;
  await new SnapshotSeries(store, prefix, latest(9)).write(Buffer.from('given up'), never);
  await copies.write(never);
  assert.equal(await newestTerm(), 9);
  owned.isStarting = false;
  await copies.write(never);
  assert.equal(await newestTerm(), 10);
  // A copy writes until it has noticed its original.
  await new SnapshotSeries(store, prefix, latest(20)).write(Buffer.from('of a copy'), never);
  metadata.appliedEnd++;
  await copies.write(never);
  assert.equal(await newestTerm(), 21);
});

function latest(term: number): SeriesWriter {
  return { term, isLatest: async () => true };
}

function bound(store: ObjectStore): ObjectStore {
  const methods = ['put', 'upload', 'get', 'list', 'remove', 'copy', 'close'] as const;
  const all = Object.fromEntries(methods.map((name) => [name, (store[name] as () => unknown).bind(store)]));
  return { ...all, description: store.description } as unknown as ObjectStore;
}

const { signal } = new AbortController();
const idOf = (at: number): string => String(Math.floor(at / 10)).padStart(22, 'A');

/** A controller that leads 10,000 partitions of 1,000 topics. */
function largeNode() {
  const [store, calls] = [memoryStore(), new NodeCalls(1, undefined)];
  const partitions = Array.from({ length: 10_000 }, (_, at) => {
    const status = { isLeader: true, leaderEpoch: 1, logStartOffset: 0, highWatermark: at * 7_919 };
    return { topicId: idOf(at), partition: at % 10, status };
  });
  serveWatermarks(calls, { all: () => partitions } as unknown as PartitionDirectory);
  const topicById = () => ({ partitions: { length: 10 } });
  const metadata = { clusterId: 'c', brokers: new Map([[1, {}]]), topicById } as unknown as Metadata;
  const options = { store, calls, metadata, clock: systemClock, logger: silentLogger };
  return {
    store,
    calls,
    statusOf: (at: number) => partitions[at]!.status,
    roundsOf(term: number) {
      const copies = new WatermarkSnapshots(options, { term, isLatest: async () => true });
      return () => copies.write(signal, undefined);
    },
    async stored(at: number) {
      const { watermarks } = await readClusterSource(store, (await listClusters(store)).get('c')!, '_schemas');
      return watermarks.get(idOf(at), at % 10);
    },
  };
}

test('with ten changes in 10,000 partitions, a round sends and stores only their watermarks', async (t) => {
  const { store, calls, statusOf, roundsOf, stored } = largeNode();
  const round = roundsOf(1);
  await round();
  for (let at = 0; at < 10_000; at += 1_000) statusOf(at).highWatermark++;
  const [puts, answers] = [t.mock.method(store, 'put'), t.mock.method(calls, 'call')];
  await round();
  assert.deepEqual(
    puts.mock.calls.map(({ arguments: [, body] }) => body.length < 300),
    [true],
  );
  assert.ok(JSON.stringify(await answers.mock.calls[0]!.result).length < 2_000);
  assert.deepEqual([(await stored(0))?.highWatermark, (await stored(1))?.highWatermark], [1, 7_919]);
});

test('a new controller keeps the advances of a partition without a leader, and outdated ones do not count', async () => {
  const { store, statusOf, roundsOf, stored } = largeNode();
  const round = roundsOf(1);
  await round();
  Object.assign(statusOf(0), { highWatermark: 5 });
  statusOf(1).logStartOffset = 1;
  await round();
  statusOf(0).isLeader = false;
  statusOf(1).logStartOffset = 2;
  refuse(store, 'put', /advances/);
  await assert.rejects(roundsOf(2)());
  assert.deepEqual([(await stored(0))?.highWatermark, (await stored(1))?.startOffset], [5, 2]);
});

test('a report is complete after a removal, and after another controller has asked', async () => {
  const calls = new NodeCalls(1, undefined);
  const entries = new Map(Object.entries({ a: '1', b: '1', c: '1' }));
  serveChanges(calls, 'parts', () => entries);
  const reports = new ChangeReports(calls, 'parts', 2);
  await reports.ask(1, 1);
  entries.delete('a');
  assert.deepEqual(await reports.ask(1, 1), entries);
  entries.delete('b');
  await new ChangeReports(calls, 'parts', 1).ask(1, 1);
  assert.deepEqual(await reports.ask(1, 1), entries);
});
