import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { commitOffsets, KafkaClient } from '../../../src/client/index.ts';
import { writeAssignment } from '../../../src/coordinator/group/core/embedded-protocol.ts';
import { ApiError } from '../../../src/metadata/index.ts';
import { memoryStore } from '../../../src/object-store/index.ts';
import { deleteRecordsApi } from '../../../src/protocol/generated/delete-records.ts';
import { fetchApi } from '../../../src/protocol/generated/fetch.ts';
import { heartbeatApi } from '../../../src/protocol/generated/heartbeat.ts';
import { joinGroupApi } from '../../../src/protocol/generated/join-group.ts';
import { listOffsetsApi } from '../../../src/protocol/generated/list-offsets.ts';
import { metadataApi } from '../../../src/protocol/generated/metadata.ts';
import { offsetForLeaderEpochApi } from '../../../src/protocol/generated/offset-for-leader-epoch.ts';
import { produceApi } from '../../../src/protocol/generated/produce.ts';
import { syncGroupApi } from '../../../src/protocol/generated/sync-group.ts';
import { buildBatch, ErrorCode } from '../../../src/protocol/index.ts';
import { backupsOf } from '../../backup/support.ts';
import { eventually } from '../../support/patience.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

const [OPEN, CLOSED] = [ErrorCode.NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER].map((code) => Array(5).fill(code));

function clientOf(t: TestContext, { bootstrapServers }: LostCluster) {
  const client = new KafkaClient([{ host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]) }]);
  t.after(() => client.close());
  return {
    /** Joins billing, and takes partition 0 of `topics`. Returns what sends a heartbeat. */
    async join(topics: readonly string[]): Promise<() => Promise<number>> {
      const broker = await client.retry(() => client.coordinator('billing'));
      const timeouts = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
      const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
      const join = { groupId: 'billing', ...timeouts, memberId: '', protocolType: 'consumer', protocols };
      const { memberId, generationId } = await broker.ask(joinGroupApi, join, 3);
      const member = { groupId: 'billing', memberId, generationId };
      const assignment = writeAssignment(
        0,
        topics.map((topic) => ({ topic, partitions: [0] })),
      );
      await broker.ask(syncGroupApi, { ...member, assignments: [{ memberId, assignment }] }, 3);
      return async () => (await broker.ask(heartbeatApi, member, 3)).errorCode;
    },
    commit: (after: number) => commitOffsets(client, 'billing', 'orders', [{ partition: 0, after }]),
    async endOfEpoch(leaderEpoch: number): Promise<number> {
      const topics = [{ topic: 'orders', partitions: [{ partition: 0, leaderEpoch }] }];
      return (await client.ask(offsetForLeaderEpochApi, { replicaId: -1, topics })).topics[0]!.partitions[0]!.endOffset;
    },
    /** The errors of a consumer at offset 2 of `orders`, and of a producer. */
    async errors(): Promise<number[]> {
      const [topic, partition] = ['orders', 0];
      const position = { partition, fetchOffset: 2, partitionMaxBytes: 1000 };
      const fetch = { maxWaitMs: 0, minBytes: 0, topics: [{ topic, partitions: [position] }] };
      const fetched = (await client.ask(fetchApi, fetch, 12)).responses[0]!.partitions[0]!;
      // A client that is told of a leader tries again without a pause.
      assert.equal(fetched.currentLeader.leaderId, -1);
      const end = { replicaId: -1, topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: -1 }] }] };
      const epoch = { replicaId: -1, topics: [{ topic, partitions: [{ partition, leaderEpoch: 0 }] }] };
      const purge = { timeoutMs: 5000, topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset: 0 }] }] };
      const records = buildBatch([{ key: Buffer.from('k'), value: Buffer.from('new'), timestamp: Date.now() }]);
      const write = { acks: -1, timeoutMs: 5000, topicData: [{ name: topic, partitionData: [{ index: 0, records }] }] };
      return [
        fetched,
        (await client.ask(listOffsetsApi, end)).topics[0]!.partitions[0]!,
        (await client.ask(offsetForLeaderEpochApi, epoch)).topics[0]!.partitions[0]!,
        (await client.ask(deleteRecordsApi, purge)).topics[0]!.partitions[0]!,
        (await client.ask(produceApi, write, 12)).responses[0]!.partitionResponses[0]!,
      ].map(({ errorCode }) => errorCode);
    },
    async creates(name: string): Promise<boolean> {
      const { topics } = await client.ask(metadataApi, { topics: [{ name }], allowAutoTopicCreation: true });
      return topics[0]!.errorCode === ErrorCode.NONE;
    },
  };
}

async function lostCluster(t: TestContext, policy = ' --config cleanup.policy=compact,delete') {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}${policy}`);
  await done(lost, 'produce orders --key k', 'a\nb\n');
  await done(lost, 'group reset-offsets billing --topic orders --to-latest');
  await upload(partitionOf(lost, 'orders'), 2);
  await savedEnd(store, 'orders', 0, 2);
  await lost.stop();
  await store.remove(await keysOf(store, /\/alive\//));
  return store;
}

test('a cluster restore keeps clients from creating its topics, and from using one before it is complete', async (t) => {
  const store = await lostCluster(t);
  const cluster = await startCluster(t, store);
  const client = clientOf(t, cluster);
  const put = store.put.bind(store);
  let created: boolean[] | undefined;
  store.put = async (key, ...rest) => {
    if (key.includes('/successors/')) created ??= [await client.creates('orders')];
    return put(key, ...rest);
  };
  const allow = refuse(store, 'get', /\/segments\//);
  assert.equal((await run(cluster, 'cluster restore')).code, 1);
  assert.deepEqual([created, await client.errors(), await client.creates('other')], [[false], CLOSED, true]);
  allow();
  await done(cluster, 'cluster restore');
  assert.deepEqual(await client.errors(), OPEN);
  await done(cluster, 'topic delete orders');
  assert.equal(await client.creates('orders'), true);
});

test('the consumers of a lost cluster find no truncation in the records that its restore has appended', async (t) => {
  const cluster = await startCluster(t, await lostCluster(t));
  await done(cluster, 'cluster restore');
  const client = clientOf(t, cluster);
  assert.deepEqual([await client.endOfEpoch(1), await client.endOfEpoch(2)], [2, 2]);
});

test('the offsets that a restore has skipped do not count as lost in the next one', async (t) => {
  const store = await lostCluster(t, '');
  const first = await startCluster(t, store);
  for (const method of ['put', 'upload'] as const) refuse(store, method, /\/segments\//);
  await done(first, 'cluster restore');
  await done(first, 'produce orders', 'c\n');
  const { clusterId } = first.servers[0]!.parts.node.metadata;
  const next = await startCluster(t, store);
  let found: unknown;
  await eventually(async () => {
    const { stdout } = await run(next, `cluster restore --dry-run --cluster=${clusterId} --json`);
    const [partition] = JSON.parse(stdout || '{}').partitions ?? [];
    found = [partition?.endOffset, partition?.lost];
    return partition?.lastKnownEnd === 1_000_000_003;
  }, 'the snapshots');
  assert.deepEqual(found, [2, 1]);
});

test('a member that has come before the restore gives up the empty topic, and then looks for the restored one', async (t) => {
  const cluster = await startCluster(t, await lostCluster(t), { settings: { 'group.initial.rebalance.delay.ms': 0 } });
  const client = clientOf(t, cluster);
  assert.equal(await client.creates('orders'), true);
  await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  const early = await client.join(['orders']);
  const restoring = run(cluster, 'cluster restore');
  await eventually(async () => (await early()) === ErrorCode.UNKNOWN_MEMBER_ID, 'the removal of the member');
  assert.equal(await client.creates('orders'), false);
  const heartbeat = await client.join([]);
  const { code, stderr } = await restoring;
  assert.deepEqual([code, /Members of the group/.test(stderr)], [0, false]);
  assert.equal(await heartbeat(), ErrorCode.REBALANCE_IN_PROGRESS);
});

test('nobody can create a topic that an unfinished cluster restore lacks, until its name is freed', async (t) => {
  const store = await lostCluster(t);
  const cluster = await startCluster(t, store);
  const { controller } = cluster.servers[0]!.parts.node;
  const failing = t.mock.method(controller, 'allocateProducerIds', () =>
    Promise.reject(new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'late')),
  );
  assert.equal((await run(cluster, 'cluster restore')).code, 1);
  failing.mock.restore();
  assert.match((await run(cluster, 'topic create orders')).stderr, /reserved for an unfinished cluster restore/);
  assert.match((await run(cluster, 'doctor')).stdout, /has reserved the names of orders/);
  await done(cluster, 'cluster free-names');
  assert.doesNotMatch((await run(cluster, 'doctor')).stdout, /reserved/);
  await done(cluster, 'topic create orders');
});

test('the marker of a refused producer takes no offset of a closed topic', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  await done(cluster, 'topic create orders --partitions 1 --config restore.point=closed');
  await done(cluster, 'topic create other --partitions 1');
  const producer = await TransactionalClient.start(cluster.servers[0]!.kafka.port, 'checkout', 1);
  t.after(() => producer.close());
  await eventually(async () => (await producer.addPartitions('orders', [0])) === ErrorCode.NONE, 'the partition');
  assert.equal(await producer.end(false), ErrorCode.NONE);
  // The next transaction begins only when the markers are written.
  await eventually(async () => (await producer.addPartitions('other', [0])) === ErrorCode.NONE, 'the next transaction');
  assert.equal(partitionOf(cluster, 'orders').status.logEndOffset, 0);
});

test('a refused cluster restore leaves no name reserved', async (t) => {
  const cluster = await startCluster(t, await lostCluster(t));
  await done(cluster, 'topic create own');
  assert.match((await run(cluster, 'cluster restore')).stderr, /topics of its own/);
  assert.equal(await clientOf(t, cluster).creates('orders'), true);
});

for (const target of ['a new', 'an automatically created']) {
  test(`the restore of a backup keeps ${target} topic closed until it has its records and groups`, async (t) => {
    const cluster = await startCluster(t, memoryStore());
    const [store, client] = [memoryStore(), clientOf(t, cluster)];
    const { save, restore } = backupsOf(t, cluster, store, 'orders');
    await done(cluster, 'topic create orders --partitions 1');
    for (const value of 'ab') {
      await done(cluster, 'produce orders', `${value}\n`);
      await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
      await save({ groups: ['billing'] });
    }
    await done(cluster, 'topic delete orders');
    if (target !== 'a new') await done(cluster, 'topic create orders --partitions 1');
    const options = { as: undefined, groups: true };

    const allow = refuse(store, 'get', /segments\/0+1-/);
    assert.match((await restore(options)).findings.at(-1)!.text, /orders stays closed/);
    assert.deepEqual(await client.errors(), CLOSED);
    assert.match((await save()).failed[0]!.error, /a restore has not finished/);
    allow();

    const refusal = t.mock.method(KafkaClient.prototype, 'coordinator', () => Promise.reject(new Error('no rights')));
    assert.equal((await restore(options)).groups[0]!.error, 'no rights');
    assert.deepEqual(await client.errors(), CLOSED);
    refusal.mock.restore();

    await client.commit(0);
    assert.deepEqual((await restore(options)).findings, []);
    assert.match(await done(cluster, 'group describe billing'), /orders +0 +2 +2 /);
    assert.deepEqual(await client.errors(), OPEN);
  });
}
