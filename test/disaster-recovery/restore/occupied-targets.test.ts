import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Transfer } from '../../../src/backup/index.ts';
import { newestManifest } from '../../../src/backup/manifests.ts';
import { checkTarget, type TargetState } from '../../../src/backup/partition-restore.ts';
import { PartitionWriter } from '../../../src/backup/partition-writer.ts';
import { batchesFrom } from '../../../src/backup/same-records.ts';
import { systemClock, systemRandom } from '../../../src/base/index.ts';
import type { RawPartition } from '../../../src/client/index.ts';
import { NodeCalls } from '../../../src/cluster/node-calls.ts';
import {
  decodeMetadataSnapshot,
  encodeMetadataSnapshot,
} from '../../../src/disaster-recovery/format/metadata-snapshot.ts';
import { deleteReplaced, serveLogEnds, topicsToReplace } from '../../../src/disaster-recovery/restore/target-check.ts';
import { MetadataState, SAFETY_LEVEL } from '../../../src/metadata/index.ts';
import { memoryStore, type ObjectStore, openObjectStore } from '../../../src/object-store/index.ts';
import { batchHeader, buildBatch, buildEmptyBatch, ErrorCode } from '../../../src/protocol/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { copiedTopic } from '../copied-topic.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

const EMPTY = { isLeader: true, isConfirmed: true, logEndOffset: 0 };

/** Checks a topic with an old name. Its first partition is empty; node 2 is unreachable. */
async function replaced(second: Partial<typeof EMPTY>): Promise<string[]> {
  const state = new MetadataState();
  state.apply({ kind: 'topic-created', id: 'new', name: 'orders', internal: false, replicas: [[1], [1]], configs: {} });
  const partitions = [EMPTY, { ...EMPTY, ...second }].map(({ isConfirmed, ...status }, partition) => ({
    topicId: 'new',
    partition,
    status: { ...status, highWatermark: 0 },
    confirmLeadership: async () => isConfirmed,
  }));
  const calls = new NodeCalls(1, undefined);
  serveLogEnds(calls, { all: () => partitions } as never, systemClock);
  const metadata = { state, brokers: new Set([1, 2]) } as never;
  const topics = await topicsToReplace(
    { metadata, calls } as never,
    { topics: [{ id: 'old', name: 'orders' }] } as never,
    false,
  );
  return topics.map(({ id }) => id);
}

test('a restore replaces a topic only if the leaders of all its partitions have empty logs', async () => {
  assert.deepEqual(await replaced({}), ['new']);
  await assert.rejects(replaced({ logEndOffset: 1 }), /topics of its own: orders/);
  await assert.rejects(replaced({ isLeader: false }), /no leader answers for orders-1\./);
  await assert.rejects(replaced({ isConfirmed: false }), /no leader answers for orders-1\./);
});

/** Deletes a topic whose replica learns of changed settings late, and runs `meanwhile` before. Returns what was done. */
async function deletion(meanwhile: (status: typeof EMPTY) => void): Promise<string[]> {
  const [status, settings] = [{ ...EMPTY }, { remoteSource: '' }];
  const replica = { topicId: 'new', partition: 0, status, settings, confirmLeadership: async () => true };
  const calls = new NodeCalls(1, undefined);
  serveLogEnds(calls, { all: () => [replica] } as never, systemClock);
  const done: string[] = [];
  const controller = {
    async alterConfigs(_type: number, _name: string, changes: ReadonlyMap<string, string | null>) {
      const remoteSource = changes.get('remote.source') ?? '';
      done.push(remoteSource === '' ? 'open' : 'close');
      setImmediate(() => {
        meanwhile(status);
        settings.remoteSource = remoteSource;
      });
    },
    deleteTopic: async () => done.push('delete'),
  };
  const topic = { id: 'new', name: 'orders', configs: new Map(), partitions: [{ partition: 0 }] };
  const target = { metadata: { brokers: new Set([1]) }, calls, controller };
  await deleteReplaced(target as never, [topic as never]).catch(({ message }) => done.push(message.split('.')[0]));
  return done;
}

test('a restore deletes a topic only if it is still empty once it rejects producers', async () => {
  assert.deepEqual(await deletion(() => {}), ['close', 'delete']);
  const refused = await deletion((status) => status.logEndOffset++);
  assert.deepEqual(refused, ['close', 'open', 'This cluster has topics of its own: orders']);
});

test('a refused restore opens the topics that an interrupted one has closed', async () => {
  const configs = new Map([['remote.source', 'replace']]);
  const topic = { id: 'new', name: 'orders', configs, partitions: [{ partition: 0 }] };
  const alterConfigs = async (_type: number, _name: string, changes: ReadonlyMap<string, string | null>) => {
    for (const [name, value] of changes) if (value === null) configs.delete(name);
  };
  const metadata = { brokers: new Set(), state: { topics: () => [topic] } };
  const target = { metadata, calls: new NodeCalls(1, undefined), controller: { alterConfigs } };
  await assert.rejects(topicsToReplace(target as never, { topics: [] } as never, false), /topics of its own: orders/);
  assert.equal(configs.size, 0);
});

test('a restore that refuses a topic with other records leaves its cleanup policy alone', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const saved = await startCluster(t, store, { settings: { 'log.cleanup.policy': 'compact' } });
    await done(saved, 'topic create events --partitions 1 --config remote.storage.enable=true');
    await done(saved, 'produce events --key k', 'saved\n');
    await eventually(
      () => saved.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await saved.stop();
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create events --partitions 1 --config retention.ms=-1 --config retention.bytes=-1');
    await done(cluster, 'produce events --key k', 'one\ntwo\n');
    const { stdout, stderr } = await run(cluster, `restore events --from ${folder}`);
    assert.match(stdout + stderr, /has other records than the backup/);
    const [{ configs }] = JSON.parse(await done(cluster, 'topic describe events --json'));
    assert.deepEqual(configs, { 'retention.ms': '-1', 'retention.bytes': '-1' });
  }));

test('a restore that refuses a topic with other records writes to none of its partitions', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create saved other --partitions 2');
    await done(cluster, 'produce saved --partition 0', 'saved\n');
    await done(cluster, 'produce saved --partition 1', 'saved\n');
    await done(cluster, 'produce other --partition 1', 'own\n');
    await done(cluster, `backup saved --to ${folder}`);
    const { stderr } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.match(stderr, /other-1 has other records than the backup/);
    assert.equal(await done(cluster, 'consume other'), 'own\n');
  }));

test('a restore refuses a topic that has other records where the backup has none', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create saved --partitions 1');
    await done(cluster, 'topic create other --partitions 1 --config retention.ms=-1 --config retention.bytes=-1');
    await done(cluster, 'produce other', 'own\n');
    await done(cluster, `backup saved --to ${folder}`);
    const { code } = await run(cluster, `restore saved --from ${folder} --as other`);
    const [{ configs }] = JSON.parse(await done(cluster, 'topic describe other --json'));
    assert.deepEqual(configs, { 'retention.ms': '-1', 'retention.bytes': '-1' });
    assert.equal(code, 1);
  }));

test('a restore refuses an attached topic, whose records are only in its source', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}`));
    await done(source, 'topic create orders --partitions 1 --config remote.storage.enable=true');
    await done(source, 'produce orders', 'one\n');
    await eventually(
      () => source.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await source.stop();
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach orders --from file://${folder} --topic orders`);
    await eventually(() => cluster.servers[0]!.partitions.get('orders', 0)?.status.highWatermark === 1, 'the records');
    assert.equal((await run(cluster, `restore orders --from ${folder}`)).code, 1);
  }));

test('a repeated restore brings the offsets of groups after a partition that was saved empty has got records', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 2');
    await done(cluster, 'produce orders --partition 0', 'saved\n');
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
    await done(cluster, `backup orders --to ${folder} --groups billing`);
    await done(cluster, `restore orders --from ${folder} --as copy --no-groups`);
    for (const partition of [0, 1]) await done(cluster, `produce copy --partition ${partition}`, 'new\n');

    await done(cluster, `restore orders --from ${folder} --as copy`);
    const { offsets }: { offsets: { topic: string; committed: number }[] } = JSON.parse(
      await done(cluster, 'group describe billing --json'),
    );
    assert.ok(offsets.some(({ topic, committed }) => topic === 'copy' && committed === 1));
  }));

/** Creates topics in which each value is a committed transaction: a record, and its marker at the next offset. */
async function startWith(t: TestContext, topics: Record<string, readonly string[]>): Promise<LostCluster> {
  const cluster = await startCluster(t, memoryStore());
  const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), 'writer', 2);
  t.after(() => producer.close());
  for (const [topic, values] of Object.entries(topics)) {
    await done(cluster, `topic create ${topic} --partitions 1`);
    for (const [at, value] of values.entries()) {
      await eventually(async () => (await producer.produce(topic, 0, value)) === ErrorCode.NONE, 'the record');
      assert.equal(await producer.end(true), ErrorCode.NONE);
      await eventually(
        () => cluster.servers[0]!.partitions.get(topic, 0)!.status.highWatermark === 2 * (at + 1),
        'the marker',
      );
    }
  }
  return cluster;
}

test('a restore refuses a topic with other records that ends with a marker where the backup has one', (t) =>
  withFolder(async (folder) => {
    const cluster = await startWith(t, { saved: ['one', 'two'], other: ['own'] });
    await done(cluster, `backup saved --to ${folder}`);
    const { code } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.deepEqual([code, await done(cluster, 'consume other')], [1, 'own\n']);
  }));

test('a restore does not delete the records of a topic that shares only a marker with the backup', (t) =>
  withFolder(async (folder) => {
    const cluster = await startWith(t, { saved: ['one', 'two', 'three'], other: ['first', 'second'] });
    await done(cluster, 'topic delete-records saved --before-offset 2 --yes');
    await done(cluster, `backup saved --to ${folder}`);
    const { code } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.deepEqual([code, await done(cluster, 'consume other')], [1, 'first\nsecond\n']);
  }));

test('a restore does not delete the records of a topic that ends with the marker at which the backup begins', (t) =>
  withFolder(async (folder) => {
    const cluster = await startWith(t, { saved: ['one', 'two', 'three'], other: ['first', 'second'] });
    await done(cluster, 'topic delete-records saved --before-offset 3 --yes');
    await done(cluster, `backup saved --to ${folder}`);
    const { code } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.deepEqual([code, await done(cluster, 'consume other')], [1, 'first\nsecond\n']);
  }));

test('a restore refuses a topic that begins with a marker where the backup ends with one', (t) =>
  withFolder(async (folder) => {
    const cluster = await startWith(t, { saved: ['one', 'two'], other: ['first', 'second', 'third'] });
    await done(cluster, 'topic delete-records other --before-offset 3 --yes');
    await done(cluster, `backup saved --to ${folder}`);
    assert.equal((await run(cluster, `restore saved --from ${folder} --as other`)).code, 1);
  }));

test('a batch without records does not prove that a target has the records of a backup', async () => {
  const store = memoryStore();
  const id = { topic: 'saved', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const source = { ...id, configs: {}, startOffset: 2, endOffset: 4 };
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  for (const offset of [2, 3]) {
    const batch = buildBatch([{ value: Buffer.from('saved') }], { partitionLeaderEpoch: 1 });
    batchHeader.setBaseOffset(batch, 0, offset);
    await writer.add(batch, [0], []);
  }
  await writer.finish(async () => Buffer.alloc(0));
  const { manifest } = (await newestManifest(store, id))!;
  // Its own records are at the offsets 0 and 1, which a restore would delete.
  const target = { topic: 'other', partition: 0, startOffset: 0, endOffset: 3 };
  const log = { fetch: async () => ({ bytes: buildEmptyBatch(2, 3), lastStableOffset: 3 }) } as unknown as RawPartition;
  const context = { store, clock: systemClock, signal: new AbortController().signal, transfer: new Transfer() };
  assert.equal(await checkTarget(manifest, log, target, context), 'unproven');
});

/** The state of a target with the batches `present`, for a backup with one segment for each of `saved`. */
async function stateOf(saved: readonly Buffer[], present: readonly Buffer[]): Promise<TargetState> {
  const store = memoryStore();
  const id = { topic: 'saved', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const services = { store, clock: systemClock, random: systemRandom };
  for (const batch of saved) {
    const source = { ...id, configs: {}, startOffset: 0, endOffset: batchHeader.lastOffset(batch, 0) + 1 };
    const writer = new PartitionWriter(source, services, await newestManifest(store, id), false);
    await writer.add(batch, [0], []);
    await writer.finish(async () => Buffer.alloc(0));
  }
  const { manifest } = (await newestManifest(store, id))!;
  const endOffset = batchHeader.lastOffset(present.at(-1)!, 0) + 1;
  const fetch = async (at: number) => ({ bytes: batchesFrom(Buffer.concat(present), at), lastStableOffset: endOffset });
  const target = { topic: 'copy', partition: 0, startOffset: 0, endOffset };
  const context = { ...services, signal: new AbortController().signal, transfer: new Transfer() };
  return checkTarget(manifest, { fetch } as unknown as RawPartition, target, context);
}

function recordsAt(baseOffset: number, count: number, value: string | null): Buffer {
  const record = { key: Buffer.from(`${baseOffset}`), value: value === null ? null : Buffer.from(value), timestamp: 1 };
  return buildBatch(Array(count).fill(record), { baseOffset });
}

test('a restore that has written no records yet can be repeated and continued', async () => {
  const empty = buildEmptyBatch(0, 6);
  assert.equal(await stateOf([empty], [empty]), 'empty');
  assert.equal(await stateOf([empty, recordsAt(6, 1, 'saved')], [empty]), 'empty');
});

test('the earlier records of a target decide if compaction has removed its last ones', async () => {
  const saved = [recordsAt(0, 1, 'saved'), recordsAt(1, 200, null)];
  assert.equal(await stateOf(saved, [saved[0]!, buildEmptyBatch(1, 201)]), 'same');
  await assert.rejects(stateOf(saved, [recordsAt(0, 1, 'own'), buildEmptyBatch(1, 201)]), /has other records/);
});

/** Saves one record of `orders` in `folder`. Returns the store of the lost cluster, which has only its metadata. */
async function loseClusterAfterBackup(t: TestContext, folder: string): Promise<ObjectStore> {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1');
  await done(lost, 'produce orders', 'saved\n');
  await done(lost, `backup orders --to ${folder}`);
  await eventually(async () => (await copiedTopic(store, 'orders')) !== undefined, 'the snapshot of the metadata');
  await lost.stop();
  return store;
}

test('chronik restore fails for a topic that a restored cluster has without its saved records', (t) =>
  withFolder(async (folder) => {
    const store = await loseClusterAfterBackup(t, folder);

    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    assert.equal(await done(cluster, 'consume orders'), '');
    const { code, stderr } = await run(cluster, `restore --from ${folder}`);
    assert.equal(code, 1, stderr);
    assert.match(stderr, /--as/);
  }));

/** Leaves what a cluster below level 8 had copied before its first record. */
async function asBeforeRecords(store: ObjectStore): Promise<void> {
  for await (const { key } of store.list('clusters/')) {
    if (/\/(watermarks|points)\//.test(key)) await store.remove([key]);
    if (!key.includes('/metadata/')) continue;
    const { state, retentionDefaults } = decodeMetadataSnapshot(await store.get(key));
    const events = [...state.snapshot()].map((event) =>
      event.kind === 'feature-level' ? { ...event, level: SAFETY_LEVEL - 1 } : event,
    );
    await store.put(key, await encodeMetadataSnapshot(events, systemClock, retentionDefaults));
  }
}

test('chronik restore fails for a topic that has other records at its saved offsets', (t) =>
  withFolder(async (folder) => {
    const store = await loseClusterAfterBackup(t, folder);
    await asBeforeRecords(store);

    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    await done(cluster, 'produce orders', 'new\n');
    assert.equal(cluster.servers[0]!.partitions.get('orders', 0)!.status.highWatermark, 1);
    const { code, stderr } = await run(cluster, `restore --from ${folder}`);
    assert.equal(code, 1, stderr);
    assert.match(stderr, /--as/);
  }));
