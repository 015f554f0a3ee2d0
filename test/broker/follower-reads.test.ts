import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { ApiKey, ErrorCode, type FetchResponse, type FetchResponsePartitionData } from '../../src/protocol/index.ts';
import type { WireClient } from '../support/wire-client.ts';
import { batchOf, written } from './support/batches.ts';
import { type FakePartition, follower } from './support/fake-partition.ts';
import { TestBroker, type TestBrokerOptions } from './support/test-broker.ts';

const APPEND = { acks: 1, origin: 'client', timeoutMs: 0, apiVersion: 9 } as const;
const { NOT_LEADER_OR_FOLLOWER } = ErrorCode;
const FENCED_LEADER_EPOCH = 74;
const UNKNOWN_LEADER_EPOCH = 75;

let broker: TestBroker;
let client: WireClient;
let partition: FakePartition;

/** The broker under test is node 1 in rack a; node 2 is in rack b, node 3 in rack c. */
async function start(options: TestBrokerOptions = {}): Promise<void> {
  broker?.stop();
  broker = await TestBroker.start(options);
  for (const [nodeId, rack] of [
    [1, 'a'],
    [2, 'b'],
    [3, 'c'],
  ] as const) {
    broker.brokers.set(nodeId, { nodeId, host: `node${nodeId}`, port: 9092, rack });
  }
  [partition] = broker.topic('t') as [FakePartition];
  partition.replicas = [1, 2, 3];
  partition.isr = [1, 2, 3];
  client = await broker.client();
}

/** Makes this node a follower of node 2. */
function follow(leaderId = 2): void {
  partition.isLeader = false;
  partition.leaderId = leaderId;
}

interface Question {
  readonly fetchOffset: number;
  readonly rackId?: string;
  readonly maxWaitMs?: number;
  readonly currentLeaderEpoch?: number;
}

async function fetch(question: Question, version = 17): Promise<FetchResponse> {
  const { fetchOffset, currentLeaderEpoch, rackId, maxWaitMs = 0 } = question;
  const partitions = [{ partition: 0, partitionMaxBytes: 1 << 20, fetchOffset, currentLeaderEpoch }];
  return client.request<FetchResponse>(ApiKey.Fetch, version, {
    maxWaitMs,
    minBytes: 1,
    rackId,
    sessionEpoch: -1,
    topics: [version >= 13 ? { topicId: broker.topicIds.get('t')!, partitions } : { topic: 't', partitions }],
  });
}

async function fetchOne(question: Question, version = 17): Promise<FetchResponsePartitionData> {
  return (await fetch(question, version)).responses[0]!.partitions[0]!;
}

beforeEach(() => start());
afterEach(() => {
  broker.stop();
  assert.equal(partition.listeners, 0, 'no listeners are left');
});

describe('the leader, for a consumer with a rack', () => {
  beforeEach(async () => {
    await partition.append(batchOf('a', 'b'), APPEND);
    partition.followers = [follower(2, 2), follower(3, 2)];
  });

  test('the leader names the in-sync follower in the rack of the consumer', async () => {
    const data = await fetchOne({ fetchOffset: 0, rackId: 'b', maxWaitMs: 60_000 });
    assert.deepEqual([data.errorCode, data.preferredReadReplica, data.records?.length], [ErrorCode.NONE, 2, 0]);
    assert.equal(data.highWatermark, 2);
  });

  test('the leader serves consumers of its own rack, without a rack, and of a rack without replicas', async () => {
    for (const rackId of ['a', '', 'elsewhere']) {
      const data = await fetchOne({ fetchOffset: 0, rackId });
      assert.deepEqual([data.preferredReadReplica, written(data.records).length], [-1, 2], `rack "${rackId}"`);
    }
  });

  test('the leader names no follower that is out of sync, a learner, behind the offset, or offline', async () => {
    const changes: (() => void)[] = [
      () => {
        partition.isr = [1, 3];
      },
      () => {
        partition.followers = [follower(2, 2, { isLearner: true })];
      },
      () => {
        partition.followers = [follower(2, 1)];
      },
      () => {
        partition.followers = [follower(2, 2, { isActive: false })];
      },
      () => {
        broker.brokers.delete(2);
      },
    ];
    for (const change of changes) {
      partition.isr = [1, 2, 3];
      change();
      const data = await fetchOne({ fetchOffset: 2, rackId: 'b' });
      assert.equal(data.preferredReadReplica, -1, change.toString());
    }
  });

  test('the leader names the follower with the highest log end offset', async () => {
    broker.brokers.set(3, { nodeId: 3, host: 'node3', port: 9092, rack: 'b' });
    partition.followers = [follower(2, 1), follower(3, 2)];
    assert.equal((await fetchOne({ fetchOffset: 0, rackId: 'b' })).preferredReadReplica, 3);
  });

  test('the leader checks the offset before it names a follower', async () => {
    const data = await fetchOne({ fetchOffset: 9, rackId: 'b' });
    assert.deepEqual([data.errorCode, data.preferredReadReplica], [ErrorCode.OFFSET_OUT_OF_RANGE, -1]);
  });

  test('the leader names no follower if followers do not serve consumers', async () => {
    await start({ followerReads: false });
    await partition.append(batchOf('a'), APPEND);
    partition.followers = [follower(2, 1)];
    assert.equal((await fetchOne({ fetchOffset: 0, rackId: 'b' })).preferredReadReplica, -1);
  });
});

describe('a follower', () => {
  test('a follower serves records below its high watermark only', async () => {
    partition.holdCommits = true;
    for (const value of ['a', 'b']) await partition.append(batchOf(value), APPEND);
    partition.commit(1);
    follow();
    assert.deepEqual(written((await fetchOne({ fetchOffset: 0 })).records), ['0=a']);
    for (const fetchOffset of [1, 2, 7]) {
      const data = await fetchOne({ fetchOffset });
      assert.deepEqual([data.errorCode, data.records?.length, data.highWatermark], [0, 0, 1], `offset ${fetchOffset}`);
    }
  });

  test('a follower that lost its data rejects consumers until it has caught up', async () => {
    await partition.append(batchOf('a'), APPEND);
    follow();
    partition.hasCaughtUp = false;
    assert.equal((await fetchOne({ fetchOffset: 0 })).errorCode, NOT_LEADER_OR_FOLLOWER);
    partition.hasCaughtUp = true;
    assert.deepEqual(written((await fetchOne({ fetchOffset: 0 })).records), ['0=a']);
  });

  test('a follower answers a waiting consumer when its high watermark advances', async () => {
    follow();
    const answer = fetchOne({ fetchOffset: 0, maxWaitMs: 60_000 });
    while (partition.listeners === 0) await new Promise(setImmediate);
    partition.replicate(batchOf('a'));
    assert.deepEqual(written((await answer).records), ['0=a']);
  });

  test('a Fetch waits on a follower for follower.read.max.wait.ms at most', async () => {
    await start({ settings: { 'follower.read.max.wait.ms': 5 } });
    follow();
    const data = await fetchOne({ fetchOffset: 3, maxWaitMs: 600_000 });
    assert.deepEqual([data.errorCode, data.records?.length], [0, 0]);
  });

  test('a session without due partitions waits on a follower for that time at most', async () => {
    await start({ settings: { 'follower.read.max.wait.ms': 5 } });
    follow();
    const topics = [
      {
        topicId: broker.topicIds.get('t')!,
        partitions: [{ partition: 0, partitionMaxBytes: 1 << 20, fetchOffset: 0 }],
      },
    ];
    const ask = { maxWaitMs: 0, minBytes: 1 };
    const opened = await client.request<FetchResponse>(ApiKey.Fetch, 17, { ...ask, sessionEpoch: 0, topics });
    const { sessionId } = opened;
    const next = { ...ask, maxWaitMs: 600_000, sessionId, sessionEpoch: 1, topics: [] };
    const answer = await client.request<FetchResponse>(ApiKey.Fetch, 17, next);
    assert.deepEqual([answer.errorCode, answer.responses], [0, []]);
    broker.stop();
  });

  test('a follower rejects consumers only after it has had no leader for that time', async () => {
    await start({ settings: { 'follower.read.max.wait.ms': 20 } });
    await partition.append(batchOf('a'), APPEND);
    follow(-1);
    assert.deepEqual((await fetchOne({ fetchOffset: 1 })).errorCode, ErrorCode.NONE, 'there may be an election');
    for (let data = await fetchOne({ fetchOffset: 1, maxWaitMs: 5 }); ;) {
      if (data.errorCode === ErrorCode.NONE) data = await fetchOne({ fetchOffset: 1, maxWaitMs: 5 });
      else {
        assert.deepEqual(
          [data.errorCode, data.currentLeader],
          [NOT_LEADER_OR_FOLLOWER, { leaderId: -1, leaderEpoch: -1 }],
        );
        break;
      }
    }
    assert.deepEqual(written((await fetchOne({ fetchOffset: 0 })).records), ['0=a'], 'what is there is served');
    partition.leaderId = 3;
    assert.equal((await fetchOne({ fetchOffset: 1 })).errorCode, ErrorCode.NONE);
    partition.leaderId = -1;
    assert.equal((await fetchOne({ fetchOffset: 1 })).errorCode, ErrorCode.NONE, 'the time begins again');
  });

  test('a follower without a leader also rejects the consumers of sessions', async () => {
    await start({ settings: { 'follower.read.max.wait.ms': 5 } });
    follow(-1);
    const topics = [
      { topicId: broker.topicIds.get('t')!, partitions: [{ partition: 0, partitionMaxBytes: 1, fetchOffset: 0 }] },
    ];
    const ask = { maxWaitMs: 5, minBytes: 1 };
    const { sessionId } = await client.request<FetchResponse>(ApiKey.Fetch, 17, { ...ask, sessionEpoch: 0, topics });
    for (let sessionEpoch = 1; ; sessionEpoch++) {
      const next = { ...ask, sessionId, sessionEpoch, topics: [] };
      const answer = await client.request<FetchResponse>(ApiKey.Fetch, 17, next);
      assert.equal(answer.errorCode, ErrorCode.NONE);
      const [topic] = answer.responses;
      if (topic?.partitions[0]?.errorCode === NOT_LEADER_OR_FOLLOWER) break;
    }
    broker.stop();
  });

  test('a follower checks the leader epoch of the consumer', async () => {
    follow();
    partition.leaderEpoch = 5;
    const fenced = await fetch({ fetchOffset: 0, currentLeaderEpoch: 4 });
    const [data] = fenced.responses[0]!.partitions;
    assert.equal(data!.errorCode, FENCED_LEADER_EPOCH);
    assert.deepEqual(data!.currentLeader, { leaderId: 2, leaderEpoch: 5 });
    assert.deepEqual(fenced.nodeEndpoints, [{ nodeId: 2, host: 'node2', port: 9092, rack: 'b' }]);
    const unknown = await fetchOne({ fetchOffset: 0, currentLeaderEpoch: 6 });
    assert.equal(unknown.errorCode, UNKNOWN_LEADER_EPOCH);
  });

  test('a follower rejects clients of versions that cannot read from followers', async () => {
    follow();
    assert.equal((await fetchOne({ fetchOffset: 0 }, 10)).errorCode, NOT_LEADER_OR_FOLLOWER);
  });

  test('a node whose replica has moved away sends its consumers back to a leader that has not changed', async (t) => {
    follow();
    t.mock.method(broker.directory, 'get', () => undefined);
    const redirect = async (rackId: string, currentLeaderEpoch: number) => {
      const { errorCode, preferredReadReplica } = await fetchOne({ fetchOffset: 0, rackId, currentLeaderEpoch });
      assert.equal(errorCode, NOT_LEADER_OR_FOLLOWER);
      return preferredReadReplica;
    };
    assert.deepEqual([await redirect('a', 1), await redirect('a', 0), await redirect('', 1)], [2, -1, -1]);
  });

  test('a follower that does not serve consumers names the leader and its address', async () => {
    await start({ followerReads: false });
    follow();
    const answer = await fetch({ fetchOffset: 0 });
    const [data] = answer.responses[0]!.partitions;
    assert.deepEqual([data!.errorCode, data!.currentLeader], [NOT_LEADER_OR_FOLLOWER, { leaderId: 2, leaderEpoch: 1 }]);
    assert.deepEqual(answer.nodeEndpoints, [{ nodeId: 2, host: 'node2', port: 9092, rack: 'b' }]);
  });
});
