import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32c } from '@node-rs/crc32';
import { writeTopicNote } from '../../../src/backup/notes.ts';
import { PartitionWriter } from '../../../src/backup/partition-writer.ts';
import { systemClock, systemRandom } from '../../../src/base/index.ts';
import { TransactionBatches } from '../../../src/client/index.ts';
import { NodeCalls } from '../../../src/cluster/node-calls.ts';
import { headOf } from '../../../src/disaster-recovery/attached/attach-topic.ts';
import { ApiError } from '../../../src/metadata/index.ts';
import { memoryStore, openObjectStore } from '../../../src/object-store/index.ts';
import { ApiKey, batchHeader, buildEmptyBatch, ErrorCode, type FetchResponse } from '../../../src/protocol/index.ts';
import type { RaftPartition } from '../../../src/replication/raft-partition.ts';
import { decodeManifest } from '../../../src/tiering/index.ts';
import { batch, marker } from '../../log/batches.ts';
import { wordsOf } from '../../recovery-points/batches.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { runInProcess } from '../../support/run-command.ts';
import { readCommitted, TransactionalClient } from '../../support/transactional-client.ts';
import { WireClient } from '../../support/wire-client.ts';
import { StoredPartition } from '../../tiering/read/stored-partition.ts';
import { copiedTopic } from '../copied-topic.ts';
import { keysOf, partitionOf, refuse, savedEnd, startProducer, TIERED, upload, uploaded } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

test('a transaction that was open at the point is aborted, also if the store lacks its marker', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const settings = '--config remote.storage.enable=true --config remote.copy.interval.ms=-1';
  await done(cluster, `topic create orders --partitions 1 ${settings}`);
  const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), 'writer', 2);
  t.after(() => producer.close());
  await eventually(async () => (await producer.produce('orders', 0, 'late')) === ErrorCode.NONE, 'the record');
  const partition = cluster.servers[0]!.partitions.get('orders', 0) as RaftPartition;
  await partition.closeSegment();
  const pointMs = Date.now() + 1;
  await eventually(() => Date.now() > pointMs, 'the point');
  assert.equal(await producer.end(true), ErrorCode.NONE);
  await eventually(() => partition.status.remoteHead?.endOffset === 1, 'the copy');

  const restore = ['topic', 'restore', 'orders', '--as', 'copy', '--to', String(pointMs), ...cluster.options];
  const { code, stderr } = await runInProcess(restore, {});
  assert.equal(code, 0, stderr);
  const copy = cluster.servers[0]!.partitions.get('copy', 0) as RaftPartition;
  await eventually(() => copy.status.highWatermark === 2, 'the marker');
  assert.equal((await copy.log.abortedTransactions(0, 2)).length, 1);
});

test('a late request of a restore does not abort a transaction in the restored topic', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1');
  await eventually(async () => (await copiedTopic(store, 'orders')) !== undefined, 'the snapshot of the metadata');
  await lost.stop();
  const cluster = await startCluster(t, store);
  const { mock } = t.mock.method(NodeCalls.prototype, 'call');
  await done(cluster, 'cluster restore');
  const finish = mock.calls.find(
    ({ arguments: [, method, request] }) =>
      method === 'recovery.finish' && (request as { topic: string }).topic === 'orders',
  )!;

  const port = Number(cluster.bootstrapServers.split(':')[1]);
  const producer = await TransactionalClient.start(port, 'writer', 2);
  t.after(() => producer.close());
  const produce = (value: string) =>
    eventually(async () => (await producer.produce('orders', 0, value)) === ErrorCode.NONE, 'the record');
  await produce('one');
  // As from a former controller that was paused during its attempt.
  await (finish.this as NodeCalls).call(...finish.arguments).catch((error) => assert.ok(error instanceof ApiError));
  await produce('two');
  assert.equal(await producer.end(true), ErrorCode.NONE);

  assert.deepEqual(await readCommitted(port, 'orders', 0, 1), ['one', 'two']);
});

test('a producer that is refused during a restore, and aborts, displaces no record', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(
    lost,
    'topic create state --partitions 1 --config remote.storage.enable=true --config cleanup.policy=compact',
  );
  await done(lost, 'produce state --key a', 'first\n');
  await done(lost, 'produce state --key b', 'second\n');
  await eventually(() => partitionOf(lost, 'state').status.remoteHead?.endOffset === 2, 'the upload');
  await eventually(async () => (await copiedTopic(store, 'state')) !== undefined, 'the copy of the metadata');
  await lost.stop();

  const cluster = await startCluster(t, store);
  const abort = async (): Promise<void> => {
    const port = Number(cluster.bootstrapServers.split(':')[1]);
    const producer = await TransactionalClient.start(port, 'app', 2);
    await producer.produce('state', 0, 'refused', { key: 'c' });
    await producer.end(false);
    producer.close();
    // A new producer with the id has to wait for the markers.
    (await TransactionalClient.start(port, 'app', 2)).close();
  };
  let aborted: Promise<void> | undefined;
  const get = store.get.bind(store);
  t.mock.method(store, 'get', async (...given: Parameters<typeof get>) => {
    if (given[0].startsWith('topics/') && cluster.servers[0]!.partitions.get('state', 0)?.settings.remoteSource) {
      aborted ??= abort();
      await aborted;
    }
    return await get(...given);
  });
  await done(cluster, 'cluster restore');

  assert.notEqual(aborted, undefined);
  assert.equal(await done(cluster, 'consume state --format %o=%v,'), '0=first,1=second,');
});

test('topic restore hides a transaction that was open at the point, also in the segments of a backup', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, `topic create orders --partitions 1 ${TIERED}`);
    await done(source, 'produce orders', 'plain\n');
    const producer = await TransactionalClient.start(Number(source.bootstrapServers.split(':')[1]), 'p', 2);
    await eventually(async () => (await producer.produce('orders', 0, 'late')) === 0, 'a record');
    await sleep(10);
    const point = new Date().toISOString();
    await sleep(10);
    await producer.end(true);
    producer.close();
    await eventually(() => partitionOf(source, 'orders').status.lastStableOffset === 3, 'the marker');
    await done(source, `backup orders --to ${folder}`);

    const restored = await startCluster(t, memoryStore());
    await done(restored, `cluster restore --from ${folder}/backup`);
    await done(restored, `topic restore orders --as before --to ${point}`);
    assert.equal(await done(restored, 'consume before'), 'plain\n');
  }));

const producer = { producerId: 7, producerEpoch: 0 };

const record = (baseOffset: number, value: string): Buffer =>
  batch({ ...producer, baseOffset, baseSequence: baseOffset, attributes: 0x10, keys: [value], values: [value] });

/** What Kafka's compaction leaves of a marker. */
function emptiedMarker(baseOffset: number): Buffer {
  const header = marker({ ...producer, baseOffset }, false).subarray(0, batchHeader.HEADER_BYTES);
  header.writeInt32BE(header.length - 12, 8);
  header.writeInt32BE(0, 57);
  header.writeUInt32BE(crc32c(header.subarray(21)), 17);
  return header;
}

async function saveTo(folder: string): Promise<void> {
  const store = await openObjectStore(`file://${folder}/backup`);
  const id = { topic: 'state', topicId: 'AAAAAAAAAAAAAAAAAAAABQ', partition: 0 };
  const configs = { 'cleanup.policy': 'compact' };
  const source = { ...id, configs, startOffset: 0, endOffset: 5 };
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  await writer.add(record(0, 'aborted'), [0], [{ producerId: 7, firstOffset: 0 }]);
  for (const each of [emptiedMarker(1), record(2, 'committed'), marker({ ...producer, baseOffset: 3 }, true)])
    await writer.add(each, [0], []);
  await writer.add(emptiedMarker(4), [0], []);
  await writer.finish(async () => Buffer.alloc(0));
  await writeTopicNote(store, { ...id, partitions: 1, replicationFactor: 1, configs, clusterId: '', savedMs: 1 });
}

for (const command of ['cluster restore', 'restore state']) {
  test(`"${command}" ends a transaction at a marker that Kafka has emptied`, (t) =>
    withFolder(async (folder) => {
      await saveTo(folder);
      const cluster = await startCluster(t, memoryStore(), { settings: { 'log.cleaner.backoff.ms': 3_600_000 } });
      await done(cluster, `${command} --from file://${folder}/backup`);
      assert.deepEqual([...new Set((await done(cluster, 'consume state')).match(/aborted|committed/g))], ['committed']);
      // After a cluster restore, the topic continues its backup.
      await done(cluster, `backup state --to ${folder}`);
    }));
}

test('the client reads past a marker that Kafka has emptied', () => {
  const batches = [emptiedMarker(1), record(2, 'committed'), marker({ ...producer, baseOffset: 3 }, true)];
  assert.deepEqual(new TransactionBatches(Buffer.concat(batches)).visible([]), [batches[1]]);
});

const portOf = ({ bootstrapServers }: LostCluster): number => Number(bootstrapServers.split(':')[1]);

test('a read ends with a segment that lists an aborted transaction whose marker was never saved', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create orders --partitions 1');
    const [p, q] = await Promise.all(['p', 'q'].map((id) => TransactionalClient.start(portOf(source), id, 2)));
    t.after(() => [p!, q!].map((each) => each.close()));
    const write = (producer: TransactionalClient, value: string) =>
      eventually(async () => (await producer.produce('orders', 0, value)) === 0, 'a record');
    const backUp = async (startOffset: number, endOffset: number): Promise<void> => {
      await eventually(() => partitionOf(source, 'orders').status.highWatermark === endOffset, 'the marker');
      await done(source, `topic delete-records orders --before-offset ${startOffset} --yes`);
      await done(source, `backup orders --to ${folder} --accept-gaps *`);
    };
    await write(p!, 'aborted');
    await done(source, 'produce orders', 'plain\n');
    await write(q!, 'open');
    await p!.end(false);
    await backUp(1, 4);
    await q!.end(true);
    await eventually(() => partitionOf(source, 'orders').status.highWatermark === 5, 'the marker');
    await write(p!, 'committed');
    await p!.end(true);
    await backUp(5, 7);

    const reader = await startCluster(t, memoryStore());
    await done(reader, `topic attach orders --from file://${folder}/backup`);
    // Both segments are in memory after this.
    await done(reader, 'consume orders');
    const read = await partitionOf(reader, 'orders').read(1, 1 << 20, true, true);
    read.release();
    assert.equal(read.nextOffset, 2);

    // A backup of the attached topic keeps the segments apart.
    await done(reader, `backup orders --to ${folder}/second`);
    const second = await startCluster(t, memoryStore());
    await done(second, `topic attach orders --from file://${folder}/second/backup`);
    assert.deepEqual(await partitionOf(second, 'orders').abortedTransactions(5, 7), []);

    // A fetch that waits for more bytes reads again when the partition grows.
    const client = await WireClient.connect(portOf(reader));
    t.after(() => client.close());
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1 << 20 }] }];
    const request = { maxWaitMs: 1_000, minBytes: 2 << 20, maxBytes: 50 << 20, isolationLevel: 1, topics };
    const waiting = client.request<FetchResponse>(ApiKey.Fetch, 11, request);
    await done(source, 'produce orders', 'more\n');
    await backUp(5, 8);
    assert.deepEqual(wordsOf((await waiting).responses[0]!.partitions[0]!.records!), ['1:-']);
  }));

test('a fetch that begins at an empty batch does not get the aborted transactions of its segment', (t) =>
  withFolder(async (folder) => {
    const producer = { term: 1, producerId: 7, producerEpoch: 0, timestamps: [Date.now()] };
    const empty = buildEmptyBatch(1, 2);
    batchHeader.setPartitionLeaderEpoch(empty, 0, 1);
    const record = (baseOffset: number) =>
      batch({ ...producer, baseOffset, baseSequence: 0, attributes: 0x10, values: ['v'] });
    const batches = [record(0), empty, record(5), marker({ ...producer, baseOffset: 6 }, true)];
    const aborted = [{ producerId: 7, firstOffset: 0, lastOffset: 2 }];
    const stored = new StoredPartition(await openObjectStore(`file://${folder}`), batches, aborted);
    await stored.add(2);
    await stored.add(2);
    const reader = await startCluster(t, memoryStore());
    await done(reader, `topic attach orders --from file://${folder}`);
    await done(reader, 'consume orders');
    const client = await WireClient.connect(portOf(reader));
    t.after(() => client.close());
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1 << 20 }] }];
    const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 1 << 20, isolationLevel: 1, topics };
    const { records, abortedTransactions } = (await client.request<FetchResponse>(ApiKey.Fetch, 11, request))
      .responses[0]!.partitions[0]!;
    assert.deepEqual([wordsOf(records!), abortedTransactions], [['1..1', '5:7', '6:7 commit'], []]);
  }));

test('the manifest of the segments that a restore keeps has the transactions that are open at its end', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  const orders = partitionOf(lost, 'orders');
  const producer = await startProducer(t, lost);
  await producer.write(0, 'debit');
  await orders.closeSegment();
  await producer.write(0, 'credit');
  await producer.commit();
  await uploaded(orders, 1);
  await done(lost, 'produce orders', 'later\n');
  await upload(orders, 4);
  const allow = refuse(store, 'upload', /^topics\/copy\//);
  await runInProcess(['topic', 'restore', 'orders', '--as', 'copy', '--to', '3', ...lost.options], {});
  assert.equal(await done(lost, 'consume copy'), 'debit\ncredit\n');
  await savedEnd(store, 'copy', 0, 3);
  await lost.stop();
  allow();

  const [key] = await keysOf(store, /^topics\/copy\/.*\/manifests\//);
  assert.equal(headOf(decodeManifest(await store.get(key!), key!), key!).endOffset, 0);
  const cluster = await startCluster(t, store);
  const { stdout, stderr } = await run(cluster, 'cluster restore');
  assert.match(stdout + stderr, /are aborted.* in copy-0 from offset 0/);
  assert.equal(await done(cluster, 'consume copy'), '');
});
