import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Watermarks } from '../../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { planRestore } from '../../../src/disaster-recovery/restore/restore-plan.ts';
import { MetadataState, SAFETY_LEVEL } from '../../../src/metadata/index.ts';
import { memoryStore } from '../../../src/object-store/index.ts';
import {
  ApiKey,
  buildBatch,
  ErrorCode,
  type InitProducerIdResponse,
  type ProduceResponse,
} from '../../../src/protocol/index.ts';
import { eventually } from '../../support/patience.ts';
import { runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';
import { keysOf, partitionOf, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, startCluster } from '../lab.ts';

const ORDERS = 'EEEEEEEEEEEEEEEEEEEEEE';

test('a restored partition continues above the leader epochs that followed the last snapshot', () => {
  const metadata = new MetadataState();
  metadata.apply({ kind: 'feature-level', level: SAFETY_LEVEL });
  metadata.apply({ kind: 'topic-created', id: ORDERS, name: 'orders', internal: false, replicas: [[1]], configs: {} });
  const watermarks = new Watermarks();
  watermarks.note(ORDERS, 0, { leaderEpoch: 5, startOffset: 0, highWatermark: 50 });
  const committed = { topic: 'orders', topicId: ORDERS, partition: 0, offset: 60, leaderEpoch: 9, metadata: '' };
  const defaults = { 'cleanup.policy': 'delete', 'retention.ms': '604800000', 'retention.bytes': '-1' };
  const { topics } = planRestore({
    source: {
      clusterId: 'lost',
      metadata,
      retentionDefaults: defaults,
      copiedMs: 5,
      watermarks,
      groups: [{ group: 'billing', offsets: [committed] }],
      schemas: undefined,
      problems: [],
    },
    stored: { partitions: [], problems: [] },
    schemaTopic: '_schemas',
    defaults,
  });
  const { leaderEpoch } = topics[0]!.partitions[0]!;
  assert.ok(leaderEpoch > committed.leaderEpoch + 1_000, `the epochs continue after ${leaderEpoch}`);
});

test('without snapshots, a restored partition continues above the term that wrote its manifest', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  await done(lost, 'produce orders', 'old\n');
  await upload(partitionOf(lost, 'orders'), 1);
  await lost.stop();
  await store.remove(await keysOf(store, /^clusters\//));
  const key = (await keysOf(store, /\/manifests\//)).at(-1)!;
  await store.copy(key, key.replace(/\d{10}(?=-\d{13}$)/, '0000010005'));

  const cluster = await startCluster(t, store);
  await done(cluster, 'cluster restore');
  const { leaderEpoch } = partitionOf(cluster, 'orders').status;
  assert.ok(leaderEpoch > 20_000, `the epochs continue at ${leaderEpoch}`);
});

test('a second restore of a cluster skips the offsets and leader epochs of the first', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1');
  await savedEnd(store, 'orders', 0, 0);
  await lost.stop();
  const lostId = (await keysOf(store, /^clusters\//))[0]!.split('/')[1];

  for (const count of [1, 2]) {
    const cluster = await startCluster(t, store);
    await done(cluster, `cluster restore --cluster=${lostId}`);
    const { highWatermark, leaderEpoch } = partitionOf(cluster, 'orders').status;
    assert.deepEqual([highWatermark, Math.floor(leaderEpoch / 10_000)], [count * 1_000_000_000, count]);
    await cluster.stop();
  }
});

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
