import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeTopicNote } from '../../../src/backup/notes.ts';
import { PartitionWriter } from '../../../src/backup/partition-writer.ts';
import { systemClock, systemRandom } from '../../../src/base/index.ts';
import { NodeCalls } from '../../../src/cluster/node-calls.ts';
import { type RefilledPartitions, sendBatches, serveRefill } from '../../../src/disaster-recovery/restore/refill.ts';
import { memoryStore } from '../../../src/object-store/index.ts';
import {
  batchHeader,
  buildBatch,
  buildEmptyBatch,
  buildTransactionMarker,
  iterateBatches,
  readRecords,
  validateBatch,
} from '../../../src/protocol/index.ts';
import { DiskPressure } from '../../../src/replication/group/disk-pressure.ts';
import { defaultLimits } from '../../../src/transport/limits.ts';
import { TestNodes } from '../../cluster/nodes.ts';
import { withFolder } from '../../support/process.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { partitionOf } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

test('a repeated request of a restore does not count batches that only the leader has', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const all = await nodes.found([1, 2, 3]);
  const topic = { name: 't', id: await nodes.createTopic('t', [1, 2, 3]) };
  const { metadata } = all[1]!;
  const served = all.map(({ nodeId, replicas }) => {
    const calls = new NodeCalls(nodeId, undefined);
    serveRefill(calls, replicas as RefilledPartitions, systemClock);
    return calls;
  });
  const call: NodeCalls['call'] = (nodeId, ...rest) => served[nodeId - 1]!.call(nodeId, ...rest);
  const options = { calls: { call } as NodeCalls, metadata, clock: nodes.network.clock };
  const batchAt = (baseOffset: number): Buffer => buildBatch([{ value: Buffer.from('x') }], { baseOffset });
  await nodes.until(() => metadata.topic('t')!.partitions[0]!.leaderId === 1, 'the leader is known');

  nodes.network.isolate(1);
  // The response to this one is lost.
  const request = { topic: 't', topicId: topic.id, partition: 0, batches: batchAt(0).toString('base64') };
  call(1, 'recovery.append', request, 1_000).catch(() => {});
  await sendBatches(options, topic, 0, batchAt(0));
  await sendBatches(options, topic, 0, batchAt(1));

  const read = await nodes.leader('t')!.read(0, 1 << 20, true, false);
  const bytes = Buffer.concat(read.buffers);
  read.release();
  assert.deepEqual(
    Array.from(iterateBatches(bytes), (at) => batchHeader.baseOffset(bytes, at)),
    [0, 1],
  );
});

test('a batch whose first offsets the log has already is refused, unless it has no records', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const { metadata, replicas } = (await nodes.found([1, 2, 3]))[0]!;
  const topic = { name: 't', id: await nodes.createTopic('t', [1]) };
  const calls = new NodeCalls(1, undefined);
  serveRefill(calls, replicas as RefilledPartitions, systemClock);
  const send = (batch: Buffer) => sendBatches({ calls, metadata, clock: nodes.network.clock }, topic, 0, batch);
  const record = { value: Buffer.from('x') };

  assert.equal(await send(buildBatch([record])), 1);
  await assert.rejects(send(buildBatch([record, record])), /t-0 ends at offset 1, within/);
  assert.equal(await send(buildEmptyBatch(0, 5)), 1);
});

test('a batch that exceeds a call between nodes is restored, also if the leader forgets its first piece', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const { metadata, replicas } = (await nodes.found([1, 2, 3]))[0]!;
  const topic = { name: 't', id: await nodes.createTopic('t', [1]) };
  const { clock } = nodes.network;
  const served = new NodeCalls(1, undefined);
  let count = 0;
  const call: NodeCalls['call'] = (nodeId, method, request, timeoutMs) => {
    assert.ok(JSON.stringify(request).length <= defaultLimits.callBytesMax);
    // The second call finds new handlers, as after a restart.
    if (++count <= 2) serveRefill(served, replicas as RefilledPartitions, clock);
    return served.call(nodeId, method, request, timeoutMs);
  };
  const batch = buildBatch([{ value: Buffer.alloc(13 << 20, 'abcdefg') }]);

  assert.equal(await sendBatches({ calls: { call } as NodeCalls, metadata, clock }, topic, 0, batch), 1);

  const read = await nodes.leader('t')!.read(0, 1 << 20, true, false);
  const bytes = Buffer.concat(read.buffers);
  read.release();
  // The header has the new leader epoch.
  assert.ok(bytes.subarray(16).equals(batch.subarray(16)));
});

test('a tombstone that a cluster restore appends loses its delete horizon, and keeps its timestamp', async (t) => {
  const store = memoryStore();
  const id = { topic: 'state', topicId: 'AAAAAAAAAAAAAAAAAAAABQ', partition: 0 };
  const configs = { 'cleanup.policy': 'compact', 'remote.storage.enable': 'true' };
  const source = { ...id, configs, startOffset: 0, endOffset: 2 };
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  const key = Buffer.from('k');
  await writer.add(buildBatch([{ key, value: Buffer.from('old'), timestamp: 4 }]), [0], []);
  await writer.add(buildBatch([{ key, value: null, timestamp: 5 }], { baseOffset: 1, deleteHorizonMs: 9 }), [0], []);
  await writer.finish(async () => Buffer.alloc(0));
  await writeTopicNote(store, { ...id, partitions: 1, replicationFactor: 1, configs, clusterId: '', savedMs: 1 });
  const cluster = await startCluster(t, store, { settings: { 'log.cleaner.backoff.ms': 3_600_000 } });
  await done(cluster, 'cluster restore');

  const read = await partitionOf(cluster, 'state').read(1, 1, true, false);
  const batch = Buffer.concat(read.buffers);
  read.release();
  validateBatch(batch, 0, batch.length);
  assert.equal(readRecords(batch, 0, { uncompressedBytesMax: 1e6 })[0]!.timestamp, 5);
  assert.equal(batchHeader.hasDeleteHorizon(batch, 0), false);
});

const RESERVE = 1 << 20;

test('a refill does not append a marker after records that a full disk has refused', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const [node] = await nodes.found([1, 2, 3], { settings: { 'disk.reserve.bytes': `${RESERVE}` } });
  const topic = { name: 't', id: await nodes.createTopic('t', [1]) };
  const { metadata, replicas } = node!;
  const calls = new NodeCalls(1, undefined);
  serveRefill(calls, replicas as RefilledPartitions, systemClock);
  const options = { calls, metadata, clock: nodes.network.clock };
  await nodes.until(() => metadata.topic('t')!.partitions[0]!.leaderId === 1, 'the leader is known');
  const batches = (): Buffer => {
    const producer = { producerId: 7, producerEpoch: 0 };
    const records = buildBatch([{ value: Buffer.from('x') }], { ...producer, baseSequence: 0, transactional: true });
    const marker = buildTransactionMarker({ ...producer, coordinatorEpoch: 0, committed: true, timestampMs: 1 });
    batchHeader.setBaseOffset(marker, 0, 1);
    return Buffer.concat([records, marker]);
  };

  nodes.leaveFree(1, 0.7 * RESERVE);
  await nodes.sleep(1_100);
  await assert.rejects(sendBatches(options, topic, 0, batches()), /full up to its reserve/);
  nodes.leaveFree(1, Number.POSITIVE_INFINITY);
  await nodes.sleep(1_100);
  await sendBatches(options, topic, 0, batches());

  const read = await nodes.leader('t')!.read(0, 1 << 20, true, false);
  const bytes = Buffer.concat(read.buffers);
  read.release();
  assert.deepEqual(
    Array.from(iterateBatches(bytes), (at) => batchHeader.baseOffset(bytes, at)),
    [0, 1],
  );
});

test('chronik restore does not succeed without the records that a full disk has refused', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders');
    const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), 'id', 2);
    t.after(() => producer.close());
    await producer.produce('orders', 0, 'value', { key: 'k' });
    await producer.end(true);
    assert.equal(await done(cluster, 'consume orders --format %k,'), 'k,');
    await done(cluster, `backup orders --to ${folder}`);

    // The disk is at its reserve for the first request to the new topic only.
    let refusals = 0;
    t.mock.getter(DiskPressure.prototype, 'isAnyFull', () => true);
    t.mock.method(DiskPressure.prototype, 'obstacles', (topic: string) => {
      return topic === 'copy' && refusals++ < 2 ? [1] : undefined;
    });
    const { code } = await run(cluster, `restore orders --from ${folder} --as copy`);
    assert.ok(refusals > 0, 'the mock has found the partition');
    if (code !== 0) await done(cluster, `restore orders --from ${folder} --as copy`);
    assert.equal(await done(cluster, 'consume copy --format %k,'), 'k,');
  }));
