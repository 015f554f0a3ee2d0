import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { NodeCalls } from '../../src/cluster/node-calls.ts';
import { type RefilledPartitions, sendBatches, serveRefill } from '../../src/disaster-recovery/restore/refill.ts';
import { batchHeader, buildBatch, buildEmptyBatch, iterateBatches } from '../../src/protocol/index.ts';
import { defaultLimits } from '../../src/transport/limits.ts';
import { TestNodes } from '../cluster/nodes.ts';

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
