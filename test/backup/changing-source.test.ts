import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { backUp, restore, Transfer, verifyBackup } from '../../src/backup/index.ts';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { checkSameLog } from '../../src/backup/same-log.ts';
import type { SourceReader } from '../../src/backup/source-reader.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch, buildEmptyBatch } from '../../src/protocol/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { backupsOf } from './support.ts';

for (const keys of [
  ['changed', 'kept'],
  ['kept', 'changed'],
]) {
  test(`no key is missing if a topic with the keys ${keys} becomes compacted during its backup`, async (t) => {
    const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
    const cluster = await startCluster(t, memoryStore(), { settings });
    await done(cluster, 'topic create table --partitions 1');
    for (const key of keys) await done(cluster, `produce table --key ${key}`, 'old\n');
    const contents = (topic: string) => done(cluster, `consume ${topic} --format %k=%v,`);
    const store = memoryStore();
    const put = store.put.bind(store);
    // The note is written when the end is known, and before any record is read.
    store.put = async (...args) => {
      store.put = put;
      await done(cluster, 'config set topic:table cleanup.policy=compact max.compaction.lag.ms=20');
      await done(cluster, 'produce table --key changed', 'new\n');
      await eventually(async () => (await contents('table')) === 'kept=old,changed=new,', 'the compaction');
      return put(...args);
    };
    const { save, restore } = backupsOf(t, cluster, store, 'table');
    await save();
    assert.deepEqual((await restore()).failed, []);
    assert.equal(await contents('copy'), 'kept=old,changed=new,');
  });
}

for (const when of ['at once', 'a run later'])
  test(`a backup keeps the records that a mistaken compaction removes ${when}`, async (t) => {
    const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
    const cluster = await startCluster(t, memoryStore(), { settings });
    await done(cluster, 'topic create events --partitions 1');
    const contents = (topic: string) => done(cluster, `consume ${topic} --format %v,`);
    const { save, restore } = backupsOf(t, cluster, memoryStore(), 'events');
    await done(cluster, 'produce events --key a', '1\n2\n');
    await done(cluster, 'produce events --key b', '3\n');
    await save();
    if (when === 'a run later') {
      await done(cluster, 'config set topic:events cleanup.policy=compact');
      await save();
    }
    await done(cluster, 'produce events --key a', '4\n5\n');
    await done(cluster, 'config set topic:events cleanup.policy=compact max.compaction.lag.ms=20');
    await eventually(async () => (await contents('events')) === '3,5,', 'the compaction');
    await done(cluster, 'config set topic:events cleanup.policy=delete');
    await save({ clock: { ...systemClock, wallMs: () => Date.now() + 86_400_000 } });

    assert.deepEqual((await restore({ withoutDeleted: false })).failed, []);
    assert.equal(await contents('copy'), '1,2,3,5,');
    const notes: string[] = [];
    await restore({ as: 'latest', onNote: (text) => notes.push(text) });
    assert.match(notes.join(), /from before it was compacted/);
    assert.equal(await contents('latest'), '3,5,');
  });

test('a key that is written and compacted during a backup is not left out', async (t) => {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const server = cluster.servers[0]!;
  await done(cluster, 'topic create table --config cleanup.policy=compact --config max.compaction.lag.ms=20');
  await done(cluster, 'topic create other');
  await done(cluster, 'produce table --key changed', 'old\n');
  await done(cluster, 'produce table --key kept', 'value\n');
  const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), 'id', 2);
  t.after(() => producer.close());
  const isCompacted = async (): Promise<boolean> => {
    const read = await server.partitions.get('table', 0)!.read(0, 1, true, false);
    const baseOffset = batchHeader.baseOffset(Buffer.concat(read.buffers), 0);
    read.release();
    return baseOffset > 0;
  };
  const store = memoryStore();
  const put = store.put.bind(store);
  // The first note is written when the ends are known, and before any record is read.
  store.put = async (...args) => {
    store.put = put;
    await producer.produce('table', 0, 'new', { key: 'changed' });
    await producer.produce('other', 0, 'new');
    await producer.end(true);
    await eventually(isCompacted, 'the removal of the old value');
    return put(...args);
  };
  const { node, nodeRequests: requests } = server.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const common = { parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  await backUp(connect, store, { ...common, topics: ['table', 'other'], groups: [], random: systemRandom });

  await done(cluster, 'topic delete table other');
  const options = { ...common, topics: null, settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  const { transactions, failed } = await restore(connect, store, options);
  assert.deepEqual(failed, []);
  assert.equal(await done(cluster, 'consume table --format %k=%v,'), 'kept=value,changed=new,');
  assert.deepEqual(
    transactions.map(({ topic, state }) => [topic, state]),
    [['table', 'split']],
  );
});

/** Two topics, of which `busy` is saved first. */
async function twoTopics(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  for (const topic of ['busy', 'orders']) await done(cluster, `topic create ${topic} --partitions 1`);
  for (const topic of ['busy', 'busy', 'orders']) await done(cluster, `produce ${topic}`, 'one\n');
  const store = memoryStore();
  const common = { topics: null, parallel: 1, signal: t.signal, transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], clock: systemClock, random: systemRandom });
  const verified = async () => (await verifyBackup(store, common)).find(({ topic }) => topic === 'orders')?.records;
  return { cluster, store, save, verified };
}

test('records that are deleted while their partition waits for its turn do not end a backup', async (t) => {
  const { cluster, store, save, verified } = await twoTopics(t);
  const put = store.put.bind(store);
  // The first note is written when the starts are known, and before any record is read.
  store.put = async (...args) => {
    store.put = put;
    await done(cluster, 'topic delete-records busy --before-offset 1 --yes');
    return put(...args);
  };
  const { topics } = await save();
  assert.equal(topics.find(({ topic }) => topic === 'busy')!.partitions[0]!.addedRecords, 1);
  assert.equal(await verified(), 1);
});

test('a topic that was deleted before its first backup was complete does not prevent checks', async (t) => {
  const { cluster, store, save, verified } = await twoTopics(t);
  const upload = store.upload.bind(store);
  store.upload = () => Promise.reject(new Error('interrupted'));
  await assert.rejects(save(), /interrupted/);
  store.upload = upload;

  await done(cluster, 'topic delete busy');
  await save();
  assert.equal(await verified(), 1);
});

/** A topic whose first record is saved. */
async function savedTopic(t: TestContext, policy: string) {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { topics: ['orders'], parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], random: systemRandom });
  const saveWhileDeleting = (offset: number) => {
    const put = store.put.bind(store);
    // The note is written when the starts are known, and before any record is read.
    store.put = async (...args) => {
      store.put = put;
      await done(cluster, `topic delete-records orders --before-offset ${offset} --yes`);
      return put(...args);
    };
    return save();
  };
  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  await done(cluster, `topic create orders --partitions 1 --config cleanup.policy=${policy}`);
  await done(cluster, 'produce orders --key a', 'one\n');
  await save();
  return { cluster, saveWhileDeleting, restoreCopy: () => restore(connect, store, options) };
}

test('a key stays deleted if its tombstone is deleted during a backup', async (t) => {
  const { cluster, saveWhileDeleting, restoreCopy } = await savedTopic(t, 'compact,delete');
  await done(cluster, 'produce orders --key a --null none', 'none\n');
  await done(cluster, 'produce orders --key b', 'two\n');
  await saveWhileDeleting(2);

  assert.deepEqual((await restoreCopy()).failed, []);
  assert.equal(await done(cluster, 'consume copy'), 'two\n');
});

test('a backup reports the offsets that were deleted before it and during it', async (t) => {
  const { cluster, saveWhileDeleting } = await savedTopic(t, 'delete');
  for (const value of ['two', 'three', 'four']) await done(cluster, 'produce orders', `${value}\n`);
  await done(cluster, 'topic delete-records orders --before-offset 2 --yes');

  const { missing } = (await saveWhileDeleting(3)).topics[0]!.partitions[0]!;
  assert.deepEqual([missing[0]![0], missing.at(-1)![1]], [1, 2]);
});

test('a backup that is interrupted before it has the new value of a compacted key is not complete', async (t) => {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const server = cluster.servers[0]!;
  await done(cluster, 'topic create table --config cleanup.policy=compact --config max.compaction.lag.ms=20');
  await done(cluster, 'produce table --key changed', 'old\n');
  await done(cluster, 'produce table --key kept', 'value\n');
  const isCompacted = async (): Promise<boolean> => {
    const read = await server.partitions.get('table', 0)!.read(0, 1, true, false);
    const baseOffset = batchHeader.baseOffset(Buffer.concat(read.buffers), 0);
    read.release();
    return baseOffset > 0;
  };
  const [store, transfer, abort] = [memoryStore(), new Transfer(), new AbortController()];
  const put = store.put.bind(store);
  // The note is written when the end is known, and before any record is read.
  store.put = async (...args) => {
    store.put = put;
    await done(cluster, 'produce table --key changed', 'new\n');
    await eventually(isCompacted, 'the removal of the old value');
    // The total grows when the second pass begins.
    transfer.expect = () => abort.abort(new Error('interrupted'));
    return put(...args);
  };
  const { node, nodeRequests: requests } = server.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const common = { parallel: 1, clock: systemClock, topics: ['table'] };
  await assert.rejects(
    backUp(connect, store, { ...common, groups: [], random: systemRandom, signal: abort.signal, transfer }),
    /interrupted/,
  );

  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  const { failed } = await restore(connect, store, { ...options, signal: t.signal, transfer: new Transfer() });
  assert.deepEqual(
    failed.map(({ error }) => /did not finish|was interrupted/.test(error)),
    [true],
  );
});

test('a tombstone that compaction has removed right before an open transaction is not missed', (t) =>
  withFolder(async (folder) => {
    const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
    const cluster = await startCluster(t, memoryStore(), { settings });
    const server = cluster.servers[0]!;
    const hasRecordAt = async (offset: number): Promise<boolean> => {
      const read = await server.partitions.get('table', 0)!.read(offset, 1, true, false);
      const batch = Buffer.concat(read.buffers);
      read.release();
      return batchHeader.baseOffset(batch, 0) === offset && batchHeader.recordsCount(batch, 0) > 0;
    };
    await done(
      cluster,
      'topic create table --config cleanup.policy=compact --config max.compaction.lag.ms=20 --config delete.retention.ms=0',
    );
    await done(cluster, 'produce table --key kept', 'value\n');
    await done(cluster, 'produce table --key deleted', 'value\n');
    await done(cluster, `backup table --to ${folder}`);
    await done(cluster, 'produce table --key deleted --null null', 'null\n');
    await eventually(async () => !(await hasRecordAt(1)), 'the removal of the value');
    const port = Number(cluster.bootstrapServers.split(':')[1]);
    const [aborted, producer] = [
      await TransactionalClient.start(port, 'a', 2),
      await TransactionalClient.start(port, 'b', 2),
    ];
    t.after(() => aborted.close());
    t.after(() => producer.close());
    // Another pass needs a new segment, and nothing of it may be left.
    await aborted.produce('table', 0, 'value', { key: 'aborted' });
    await (server.partitions.get('table', 0) as RaftPartition).closeSegment();
    await producer.produce('table', 0, 'value', { key: 'open' });
    await aborted.end(false);
    await eventually(async () => !(await hasRecordAt(2)), 'the removal of the tombstone');
    await done(cluster, `backup table --to ${folder}`);
    // The commit starts another pass, and a backup that overlaps it needs tombstones that outlast it.
    await done(cluster, 'config set topic:table delete.retention.ms=1h');
    await producer.end(true);
    await done(cluster, `backup table --to ${folder}`);
    await done(cluster, `restore table --from ${folder} --as restored`);
    assert.equal(await done(cluster, 'consume restored --format %k,'), 'kept,open,');
  }));

test('the backup of a compacted topic is not continued after a recovery has lost its last records', async () => {
  const store = memoryStore();
  const id = { topic: 'table', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const source = { ...id, configs: { 'cleanup.policy': 'compact' }, startOffset: 0, endOffset: 1_000 };
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  await writer.add(
    buildBatch([{ key: Buffer.from('k'), value: Buffer.from('v') }], { partitionLeaderEpoch: 1 }),
    [0],
    [],
  );
  await writer.finish(async () => Buffer.alloc(0));
  const { manifest } = (await newestManifest(store, id))!;
  const present = buildEmptyBatch(0, source.endOffset);
  const reader = { batchAt: async () => present, pending: async () => present } as unknown as SourceReader;
  const context = { store, signal: new AbortController().signal, isOtherCluster: false };
  // A gap that compaction has left.
  await checkSameLog(manifest, source, reader, context);
  batchHeader.setPartitionLeaderEpoch(present, 0, 2);
  await checkSameLog(manifest, { ...source, configs: {} }, reader, context);
  await assert.rejects(checkSameLog(manifest, source, reader, context), /without offset 0, which its backup has/);
});
