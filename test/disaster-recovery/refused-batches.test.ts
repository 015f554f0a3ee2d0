import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { NodeCalls } from '../../src/cluster/node-calls.ts';
import { type RefilledPartitions, sendBatches, serveRefill } from '../../src/disaster-recovery/restore/refill.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch, buildTransactionMarker, iterateBatches } from '../../src/protocol/index.ts';
import { DiskPressure } from '../../src/replication/group/disk-pressure.ts';
import { TestNodes } from '../cluster/nodes.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { done, run, startCluster } from './lab.ts';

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
    t.mock.method(DiskPressure.prototype, 'obstacles', (topic: string) => {
      return topic === 'copy' && refusals++ < 2 ? [1] : undefined;
    });
    const { code } = await run(cluster, `restore orders --from ${folder} --as copy`);
    assert.ok(refusals > 0, 'the mock has found the partition');
    if (code !== 0) await done(cluster, `restore orders --from ${folder} --as copy`);
    assert.equal(await done(cluster, 'consume copy --format %k,'), 'k,');
  }));
