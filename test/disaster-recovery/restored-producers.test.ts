import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import {
  ApiKey,
  buildBatch,
  ErrorCode,
  type InitProducerIdResponse,
  type ProduceResponse,
} from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { runInProcess } from '../support/run-command.ts';
import { WireClient } from '../support/wire-client.ts';
import { done, startCluster } from './lab.ts';

test('a producer of a topic begins with sequence 0 in its restored copy', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const client = await WireClient.connect(Number(cluster.bootstrapServers.split(':')[1]));
  t.after(() => client.close());
  let producerId = -1;
  await eventually(async () => {
    const request = { transactionalId: null, transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 };
    const answer = await client.request<InitProducerIdResponse>(ApiKey.InitProducerId, 4, request);
    producerId = Number(answer.producerId);
    return answer.errorCode === ErrorCode.NONE;
  }, 'a producer id');
  const produce = async (name: string, baseSequence: number, value: string): Promise<number> => {
    const record = { value: Buffer.from(value), timestamp: Date.now() };
    const records = buildBatch([record], { producerId, producerEpoch: 0, baseSequence });
    const topicData = [{ name, partitionData: [{ index: 0, records }] }];
    const request = { transactionalId: null, acks: -1, timeoutMs: 10_000, topicData };
    const { responses } = await client.request<ProduceResponse>(ApiKey.Produce, 10, request);
    return responses[0]!.partitionResponses[0]!.errorCode;
  };
  const statusOf = (topic: string) => cluster.servers[0]!.partitions.get(topic, 0)?.status;

  await done(cluster, 'topic create orders --partitions 1');
  await eventually(() => statusOf('orders')?.isLeader, 'the leader');
  assert.equal(await produce('orders', 0, 'good'), ErrorCode.NONE);
  assert.equal(await produce('orders', 1, 'bad'), ErrorCode.NONE);
  // Only now, so that one object has both batches.
  await done(cluster, 'config set topic:orders remote.storage.enable=true');
  await eventually(() => statusOf('orders')?.remoteHead?.endOffset === 2, 'the copy');
  const restore = ['topic', 'restore', 'orders', '--as', 'before', '--to', '1', ...cluster.options];
  const { code, stderr } = await runInProcess(restore, {});
  assert.equal(code, 0, stderr);

  assert.equal(await produce('before', 0, 'new'), ErrorCode.NONE);
  assert.equal(await done(cluster, 'consume before --format %v,'), 'good,new,');
});
