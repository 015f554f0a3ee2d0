import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, describe, test } from 'node:test';
import { LogError } from '../../src/log/index.ts';
import {
  type AlterReplicaLogDirsResponse,
  ApiKey,
  type DeleteRecordsResponse,
  type DescribeLogDirsResponse,
  type DescribeProducersResponse,
  ErrorCode,
  type OffsetForLeaderEpochResponse,
} from '../../src/protocol/index.ts';
import type { PartitionSettings } from '../../src/replication/index.ts';
import type { WireClient } from '../support/wire-client.ts';
import { batchOf } from './support/batches.ts';
import type { FakePartition } from './support/fake-partition.ts';
import { TestBroker, type TestBrokerOptions } from './support/test-broker.ts';

const APPEND = { acks: 1, origin: 'client', timeoutMs: 0, apiVersion: 9 } as const;

let broker: TestBroker;
let client: WireClient;
let partition: FakePartition;
let directory: string | undefined;

async function start(options?: TestBrokerOptions): Promise<void> {
  broker = await TestBroker.start(options);
  partition = broker.topic('t')[0]!;
  for (let i = 0; i < 3; i++) await partition.append(batchOf('a', 'b'), APPEND);
  client = await broker.client();
}

afterEach(() => {
  broker.stop();
  if (directory !== undefined) rmSync(directory, { recursive: true });
  directory = undefined;
});

describe('DeleteRecords', () => {
  const deleteTo = async (offset: number, topic = 't', timeoutMs = 1000) => {
    const answer = await client.request<DeleteRecordsResponse>(ApiKey.DeleteRecords, 2, {
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }],
      timeoutMs,
    });
    const { errorCode, lowWatermark } = answer.topics[0]!.partitions[0]!;
    return [errorCode, lowWatermark];
  };

  test('DeleteRecords raises the log start offset, with -1 to the high watermark', async () => {
    await start();
    assert.deepEqual(await deleteTo(2), [ErrorCode.NONE, 2]);
    assert.deepEqual(await deleteTo(1), [ErrorCode.NONE, 2]);
    assert.deepEqual(await deleteTo(-1), [ErrorCode.NONE, 6]);
  });

  test('DeleteRecords rejects invalid offsets and unknown, internal or compacted topics', async () => {
    await start();
    assert.deepEqual(await deleteTo(7), [ErrorCode.OFFSET_OUT_OF_RANGE, -1]);
    assert.deepEqual(await deleteTo(-2), [ErrorCode.OFFSET_OUT_OF_RANGE, -1]);
    assert.deepEqual(await deleteTo(1, 'absent'), [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1]);
    broker.topic('__consumer_offsets');
    assert.deepEqual(await deleteTo(1, '__consumer_offsets'), [ErrorCode.INVALID_TOPIC_EXCEPTION, -1]);
    partition.settings = { cleanupCompact: true, cleanupDelete: false } as PartitionSettings;
    assert.deepEqual(await deleteTo(1), [ErrorCode.POLICY_VIOLATION, -1]);
    partition.isLeader = false;
    assert.deepEqual(await deleteTo(1), [ErrorCode.NOT_LEADER_OR_FOLLOWER, -1]);
  });

  test('DeleteRecords below the start of the leader is passed on, for the other replicas', async () => {
    await start();
    await deleteTo(2);
    const asked: number[] = [];
    partition.deleteRecordsBefore = async (offset) => {
      asked.push(offset);
      return 2;
    };
    assert.deepEqual(await deleteTo(1), [ErrorCode.NONE, 2]);
    assert.deepEqual(asked, [1]);
  });

  test('DeleteRecords works for a topic without a cleanup policy', async () => {
    await start();
    partition.settings = { cleanupCompact: false, cleanupDelete: false } as PartitionSettings;
    assert.deepEqual(await deleteTo(2), [ErrorCode.NONE, 2]);
  });

  test('DeleteRecords with a timeout of 0 waits for the deletion on this node', async () => {
    await start();
    const atOnce = partition.deleteRecordsBefore.bind(partition);
    partition.deleteRecordsBefore = async (offset) => {
      await new Promise((resolve) => setTimeout(resolve, 5));
      return atOnce(offset);
    };
    assert.deepEqual(await deleteTo(2, 't', 0), [ErrorCode.NONE, 2]);
  });

  test('DeleteRecords returns an error when the deletion takes too long or fails', async () => {
    await start();
    partition.deleteRecordsBefore = () => new Promise(() => {});
    assert.deepEqual(await deleteTo(1, 't', 5), [ErrorCode.REQUEST_TIMED_OUT, -1]);
    partition.deleteRecordsBefore = () => Promise.reject(new LogError('disk-full', 'no room'));
    assert.deepEqual(await deleteTo(1), [ErrorCode.KAFKA_STORAGE_ERROR, -1]);
  });
});

describe('OffsetForLeaderEpoch', () => {
  test('OffsetForLeaderEpoch returns the end offset of each epoch', async () => {
    await start();
    partition.leaderEpoch = 4;
    await partition.append(batchOf('c'), APPEND);
    partition.leaderEpoch = 6;
    const ask = async (leaderEpoch: number, currentLeaderEpoch = -1) => {
      const answer = await client.request<OffsetForLeaderEpochResponse>(ApiKey.OffsetForLeaderEpoch, 4, {
        replicaId: -1,
        topics: [{ topic: 't', partitions: [{ partition: 0, currentLeaderEpoch, leaderEpoch }] }],
      });
      const [end] = answer.topics[0]!.partitions;
      return [end!.errorCode, end!.leaderEpoch, end!.endOffset];
    };
    assert.deepEqual(await ask(0), [0, 0, 0], 'older than all that are known: the start');
    assert.deepEqual(await ask(1), [0, 1, 6]);
    assert.deepEqual(await ask(3), [0, 1, 6]);
    assert.deepEqual(await ask(4), [0, 4, 7]);
    assert.deepEqual(await ask(6), [0, 6, 7], 'the present epoch has no records yet');
    assert.deepEqual(await ask(7), [0, -1, -1]);
    assert.deepEqual(await ask(-1), [0, -1, -1]);
    assert.deepEqual(await ask(4, 5), [74, -1, -1]);
    assert.deepEqual(await ask(4, 7), [75, -1, -1]);
  });
});

describe('DescribeLogDirs', () => {
  const describeTopics = (topics: object[] | null) =>
    client.request<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 5, { topics });

  test('DescribeLogDirs returns the directory, its volume and the size of each partition', async () => {
    directory = mkdtempSync(join(tmpdir(), 'log-dirs-'));
    await start({ dataDir: directory });
    broker.topic('u', 2);
    const [result] = (await describeTopics(null)).results;
    assert.equal(result!.logDir, directory);
    assert.ok(result!.totalBytes >= result!.usableBytes && result!.usableBytes > 0);
    const sizes = result!.topics.map(({ name, partitions }) => [
      name,
      partitions.map(({ partitionSize }) => partitionSize),
    ]);
    assert.deepEqual(sizes, [
      ['t', [partition.status.sizeBytes]],
      ['u', [0, 0]],
    ]);
  });

  test('DescribeLogDirs returns only the given partitions, without unknown ones', async () => {
    await start();
    broker.topic('u', 2);
    const answer = await describeTopics([
      { topic: 'u', partitions: [1, 7] },
      { topic: 'absent', partitions: [0] },
    ]);
    const { topics, totalBytes } = answer.results[0]!;
    assert.deepEqual(
      topics.map(({ name, partitions }) => [name, partitions.map(({ partitionIndex }) => partitionIndex)]),
      [['u', [1]]],
    );
    assert.equal(totalBytes, -1);
  });

  test('DescribeLogDirs returns an absolute path', async () => {
    directory = mkdtempSync(join(tmpdir(), 'log-dirs-'));
    await start({ dataDir: relative(process.cwd(), directory) });
    assert.equal((await describeTopics(null)).results[0]!.logDir, directory);
  });
});

describe('AlterReplicaLogDirs', () => {
  const move = async (path: string, topics: readonly [string, readonly number[]][]) => {
    const dirs = [{ path, topics: topics.map(([name, partitions]) => ({ name, partitions })) }];
    const answer = await client.request<AlterReplicaLogDirsResponse>(ApiKey.AlterReplicaLogDirs, 2, { dirs });
    return answer.results.map(({ topicName, partitions }) => [
      topicName,
      ...partitions.map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode]),
    ]);
  };

  test('AlterReplicaLogDirs accepts the present directory and rejects unknown partitions', async () => {
    directory = mkdtempSync(join(tmpdir(), 'log-dirs-'));
    await start({ dataDir: directory });
    const topics: [string, number[]][] = [
      ['t', [0, 7]],
      ['absent', [0]],
    ];
    assert.deepEqual(await move(directory, topics), [
      ['t', [0, ErrorCode.NONE], [7, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]],
      ['absent', [0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]],
    ]);
  });

  test('AlterReplicaLogDirs rejects any other directory', async () => {
    directory = mkdtempSync(join(tmpdir(), 'log-dirs-'));
    await start({ dataDir: directory });
    assert.deepEqual(await move('/elsewhere', [['t', [0, 7]]]), [
      ['t', [0, ErrorCode.LOG_DIR_NOT_FOUND], [7, ErrorCode.LOG_DIR_NOT_FOUND]],
    ]);
  });
});

describe('DescribeProducers', () => {
  const producer = {
    producerId: 9,
    producerEpoch: 1,
    lastSequence: 4,
    coordinatorEpoch: -1,
    currentTxnStartOffset: -1,
  };
  const ask = async () => {
    const answer = await client.request<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, {
      topics: [{ name: 't', partitionIndexes: [0, 3] }],
    });
    return answer.topics[0]!.partitions.map(({ errorCode, activeProducers }) => [errorCode, activeProducers]);
  };

  test('DescribeProducers returns the producer state, also on followers', async () => {
    await start();
    partition.producers = [{ ...producer, lastTimestampMs: 1234 }];
    const known = [0, [{ ...producer, lastTimestamp: 1234 }]];
    assert.deepEqual(await ask(), [known, [3, []]]);
    partition.isLeader = false;
    assert.deepEqual(await ask(), [known, [3, []]]);
  });
});
