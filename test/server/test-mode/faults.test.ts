import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { ZERO_UUID } from '../../../src/base/index.ts';
import { ApiKey, ErrorCode, type FetchResponse, loadApi, type ProduceResponse } from '../../../src/protocol/index.ts';
import { ERROR_APIS } from '../../../src/server/test-mode/injected-error.ts';
import { GROUP_APIS, PARTITION_APIS, TOPIC_APIS } from '../../../src/server/test-mode/request-subjects.ts';
import { type FaultRule, startTestServer } from '../../../src/server/testing.ts';
import { eventually } from '../../support/patience.ts';
import { connect, produce, produceRequest, values } from './support.ts';

const kafka = await startTestServer({ topics: [{ name: 'orders', partitions: 2 }] });
after(() => kafka.stop());
beforeEach(() => kafka.reset());

const fired = async (): Promise<number[]> => (await kafka.faults()).map((fault) => fault.fired);
const fetchRequest = (maxWaitMs: number) => ({
  maxWaitMs,
  minBytes: 1,
  topics: [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }],
});

test('lose-response stores the record, disconnect does not, and both close the connection', async () => {
  await kafka.addFault({ api: 'Produce', action: 'disconnect', times: 1 });
  await kafka.addFault({ topic: 'orders', action: 'lose-response', times: 1 });
  for (const value of ['refused', 'lost']) await assert.rejects(produce(await connect(kafka), value), /CLOSED/);
  assert.deepEqual(await produce(await connect(kafka), 'passed'), [0]);
  assert.deepEqual(await values(kafka), ['lost', 'passed']);
  assert.deepEqual(await fired(), [1, 1]);
});

test('an error concerns only the partition of its rule, after `skip` requests, and `after` stores the record', async () => {
  const client = await connect(kafka);
  const rule = { api: 'Produce', action: 'error', partition: 1, times: 1 } as const;
  await kafka.addFault({ ...rule, error: 'NOT_ENOUGH_REPLICAS', skip: 1 });
  assert.deepEqual(await produce(client, 'other', [0]), [0]);
  assert.deepEqual(await produce(client, 'skipped', [1]), [0]);
  assert.deepEqual(await produce(client, 'half', [0, 1]), [0, ErrorCode.NOT_ENOUGH_REPLICAS]);
  await kafka.addFault({ ...rule, error: 'REQUEST_TIMED_OUT', after: true });
  assert.deepEqual(await produce(client, 'stored', [1]), [ErrorCode.REQUEST_TIMED_OUT]);
  assert.deepEqual(await values(kafka), ['other', 'half', 'skipped', 'stored']);
});

test('a batch of an idempotent producer does not overtake one with an injected error', async () => {
  const client = await connect(kafka);
  await kafka.addFault({ api: 'Produce', action: 'error', error: 'NOT_ENOUGH_REPLICAS', times: 1 });
  for (const baseSequence of [0, 1, 0, 1])
    await produce(client, `n${baseSequence}`, [0], { producerId: 7, producerEpoch: 0, baseSequence });
  assert.deepEqual(await values(kafka), ['n0', 'n1']);
});

test('rules for another topic, group, client or API do not fire', async () => {
  for (const rule of [{ topic: 'other' }, { group: 'orders' }, { clientId: 'other' }, { api: 'Fetch' }] as const)
    await kafka.addFault({ ...rule, action: 'disconnect' });
  assert.deepEqual(await produce(await connect(kafka), 'a'), [0]);
  assert.deepEqual(await fired(), [0, 0, 0, 0]);
});

test('a delayed request continues when its rule is removed, and a reset lets it end in the old topic', async () => {
  const client = await connect(kafka);
  for (const end of [() => kafka.removeFaults(), () => kafka.reset()]) {
    await kafka.addFault({ api: 'Produce', action: 'delay', ms: 1_000_000 });
    const before = await values(kafka);
    const sent = produce(client, 'late').catch(() => 'closed');
    await eventually(async () => (await fired())[0] === 1, 'the delay');
    assert.deepEqual(await values(kafka), before);
    await end();
    assert.deepEqual([await sent, await values(kafka)], [[0], before.length === 0 ? ['late'] : []]);
  }
});

test('a throttled response has the time, and the next request waits', async () => {
  const client = await connect(kafka);
  await kafka.addFault({ api: 'Produce', action: 'throttle', ms: 1_000_000, times: 1 });
  const { throttleTimeMs } = await client.request<ProduceResponse>(ApiKey.Produce, 9, produceRequest('first'));
  assert.equal(throttleTimeMs, 1_000_000);
  const next = produce(client, 'second');
  await produce(await connect(kafka), 'of another client');
  await kafka.removeFaults();
  await next;
  assert.deepEqual(await values(kafka), ['first', 'of another client', 'second']);
});

test('a rule also applies to a fetch that is already waiting for records', async () => {
  const client = await connect(kafka);
  await kafka.addFault({ api: 'Fetch', action: 'delay', ms: 1, times: 1, skip: 1 });
  await client.send(ApiKey.Fetch, 12, fetchRequest(100_000));
  // Its response shows that the server has read what was sent before.
  await (await connect(kafka)).request(ApiKey.ApiVersions, 0, {});
  await kafka.addFault({ api: 'Fetch', topic: 'orders', action: 'error', error: 'CORRUPT_MESSAGE' });
  await kafka.produce('orders', [{ value: 'a', partition: 0 }]);
  const { body } = await client.receive<FetchResponse>(ApiKey.Fetch, 12);
  assert.equal(body.responses[0]!.partitions[0]!.errorCode, ErrorCode.CORRUPT_MESSAGE);
  assert.deepEqual(await fired(), [0, 1]);
});

test('every API that takes an error returns it in every version, for a rule with all fields that it can match', async () => {
  const client = await connect(kafka);
  const { apiKeys } = await client.request<{ apiKeys: { apiKey: number; minVersion: number; maxVersion: number }[] }>(
    ApiKey.ApiVersions,
    0,
    {},
  );
  const { topics } = await client.request<{ topics: { topicId: string }[] }>(ApiKey.Metadata, 12, {
    topics: [{ name: 'orders' }],
  });
  for (const name of ERROR_APIS) {
    const api = (await loadApi(ApiKey[name as keyof typeof ApiKey]))!;
    const { minVersion, maxVersion } = apiKeys.find(({ apiKey }) => apiKey === api.apiKey)!;
    await kafka.removeFaults();
    await kafka.addFault({
      api: name,
      action: 'error',
      error: 'POLICY_VIOLATION',
      ...(TOPIC_APIS.includes(name) && { topic: 'orders' }),
      ...(PARTITION_APIS.includes(name) && { partition: 1 }),
      ...(GROUP_APIS.includes(name) && { group: 'billing' }),
    } as FaultRule);
    // Produce advertises versions that it does not serve, and later versions of AddPartitionsToTxn are for brokers.
    const [first, last] = [Math.max(minVersion, api.minVersion), name === 'AddPartitionsToTxn' ? 3 : maxVersion];
    for (let version = first; version <= last; version++) {
      const response = await client.request(api.apiKey, version, requestFor(name, version, topics[0]!.topicId));
      const codes = [...JSON.stringify(response).matchAll(/rrorCode":(-?[1-9]\d*)/g)].map(([, code]) => Number(code));
      assert.deepEqual([...new Set(codes)], [ErrorCode.POLICY_VIOLATION], `${name} version ${version}`);
    }
  }
  assert.deepEqual(await values(kafka), []);
});

/** A request about partition 1 of `orders`, the group `billing` and a transaction. Encoders ignore other fields. */
function requestFor(api: string, version: number, topicId: string): object {
  const { records } = produceRequest('a').topicData[0]!.partitionData[0]!;
  const offsets = {
    fetchOffset: 0,
    committedOffset: 0,
    committedMetadata: '',
    offset: 0,
    timestamp: -1,
    leaderEpoch: 0,
  };
  const partitions = [
    {
      index: 1,
      partition: 1,
      partitionIndex: 1,
      records,
      partitionMaxBytes: 1,
      acknowledgementBatches: [],
      ...offsets,
    },
  ];
  const topic = {
    name: 'orders',
    topic: 'orders',
    topicId,
    partitions,
    partitionData: partitions,
    partitionIndexes: [1],
  };
  const member = { groupId: 'billing', memberId: 'm', memberEpoch: 0, generationId: -1, endpointInformationEpoch: 0 };
  const producer = { transactionalId: 'tx', producerId: 1, producerEpoch: 0, transactionTimeoutMs: 1, committed: true };
  const special: Record<string, object> = {
    Produce: { ...produceRequest('a'), topicData: [topic] },
    Metadata: { topics: [{ name: 'orders' }] },
    ListOffsets: { replicaId: -1, topics: [topic] },
    OffsetFetch:
      version < 8 ? { groupId: 'billing', topics: [topic] } : { groups: [{ groupId: 'billing', topics: [topic] }] },
    FindCoordinator: version < 4 ? { key: 'billing' } : { coordinatorKeys: ['billing'] },
    LeaveGroup: { groupId: 'billing', ...(version < 3 ? { memberId: 'm' } : { members: [{ memberId: 'm' }] }) },
    DescribeGroups: { groups: ['billing'] },
    DeleteTopics: {
      timeoutMs: 1_000,
      ...(version < 6 ? { topicNames: ['orders'] } : { topics: [{ name: 'orders', topicId: ZERO_UUID }] }),
    },
    CreateTopics: {
      topics: [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
    },
    InitProducerId: { transactionalId: null, transactionTimeoutMs: 1 },
    AddPartitionsToTxn: {
      v3AndBelowTransactionalId: 'tx',
      v3AndBelowProducerId: 1,
      v3AndBelowProducerEpoch: 0,
      v3AndBelowTopics: [{ name: 'orders', partitions: [1] }],
    },
    TxnOffsetCommit: { ...producer, groupId: 'billing', topics: [topic] },
  };
  return (
    special[api] ?? {
      ...member,
      ...producer,
      ...{ groupIds: ['billing'], groupsNames: ['billing'], includeAuthorizedOperations: false },
      ...{ topics: [{ ...topic, count: 3, assignments: null }], timeoutMs: 1_000, validateOnly: false },
      ...{ maxWaitMs: 0, minBytes: 1, maxRecords: 1, batchSize: 1, shareSessionEpoch: 0, forgottenTopicsData: [] },
      ...{ sessionTimeoutMs: 10_000, protocols: [], assignments: [] },
      ...(api === 'JoinGroup' && { protocolType: 'consumer' }),
    }
  );
}

test('a rule that could never fire, or has a field without effect, is refused with the reason', async () => {
  for (const [rule, message] of [
    [{ action: 'lose-respons' }, /did you mean lose-response/],
    [{ action: 'disconnect', topics: 'a' }, /unknown field "topics"; did you mean topic/],
    [{ action: 'disconnect', api: 'produce' }, /did you mean Produce/],
    [{ action: 'disconnect', ms: 5 }, /ms applies only to the action delay or throttle/],
    [{ action: 'disconnect', api: 'Heartbeat', topic: 'a' }, /a rule for Heartbeat cannot match a topic/],
    [{ action: 'disconnect', node: 2 }, /node must be a whole number from 1 to 1/],
    [{ action: 'disconnect', topic: 'orders*' }, /no topic can be named "orders\*"/],
    [{ action: 'disconnect', topic: '' }, /leave the field out to match all/],
    [{ action: 'delay' }, /ms is missing/],
    [{ action: 'error', error: 'CORRUPT_MESSAGE' }, /needs one of these as api: Produce/],
    [{ action: 'error', api: 'Fetch', error: 'CORRUPT' }, /unknown error "CORRUPT"/],
  ] as const)
    await assert.rejects(kafka.addFault(rule as never), message);
  assert.deepEqual(await kafka.faults(), []);
});
