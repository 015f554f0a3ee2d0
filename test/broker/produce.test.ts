import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { Codecs } from '../../src/codecs/index.ts';
import { LogError } from '../../src/log/index.ts';
import {
  ApiKey,
  buildBatch,
  Compression,
  ErrorCode,
  type ProduceRequestInput,
  type ProduceResponse,
} from '../../src/protocol/index.ts';
import { Moment } from '../../src/replication/index.ts';
import { HeldThreads } from '../codecs/held-threads.ts';
import { eventually } from '../support/patience.ts';
import { requestFrame, type WireClient } from '../support/wire-client.ts';
import { batchOf } from './support/batches.ts';
import { TestBroker } from './support/test-broker.ts';

let broker: TestBroker;
let threads: HeldThreads;
let client: WireClient;

interface Target {
  readonly topic?: string;
  readonly index?: number;
  readonly records?: Buffer | null;
}

function request(targets: readonly Target[], more: Partial<ProduceRequestInput> = {}): ProduceRequestInput {
  return {
    acks: -1,
    timeoutMs: 1000,
    topicData: targets.map(({ topic = 't', index = 0, records = batchOf('a') }) => ({
      name: topic,
      topicId: broker.topicIds.get(topic) ?? 'BBBBBBBBBBBBBBBBBBBBBA',
      partitionData: [{ index, records }],
    })),
    ...more,
  };
}

async function produce(targets: readonly Target[], more: Partial<ProduceRequestInput> = {}, version = 12) {
  const answer = await client.request<ProduceResponse>(ApiKey.Produce, version, request(targets, more));
  return answer.responses.flatMap(({ name, partitionResponses }) =>
    partitionResponses.map(({ index, errorCode, baseOffset }) => [name, index, errorCode, baseOffset]),
  );
}

beforeEach(async () => {
  threads = new HeldThreads();
  broker = await TestBroker.start({ codecs: new Codecs(threads) });
  broker.topic('t', 2);
  client = await broker.client();
});
afterEach(() => broker.stop());

describe('a produce request', () => {
  test('Produce returns a result for each partition, in the order of the request', async () => {
    const targets = [{ index: 1 }, { topic: 'absent' }, { index: 9 }, { index: 0 }, { index: 1 }];
    assert.deepEqual(await produce(targets), [
      ['t', 1, ErrorCode.NONE, 0],
      ['absent', 0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1],
      ['t', 9, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1],
      ['t', 0, ErrorCode.NONE, 0],
      ['t', 1, ErrorCode.NONE, 1],
    ]);
  });

  test('Produce requests wait in order while the log has no memory for more records', async () => {
    let makeRoom = (): void => {};
    broker.directory.room = new Promise((resolve) => {
      makeRoom = resolve;
    });
    const answers = [produce([{}]), produce([{}])];
    const other = await broker.client();
    await other.request(ApiKey.ApiVersions, 3, { clientSoftwareName: 'a', clientSoftwareVersion: '1' });
    assert.equal(broker.directory.get('t', 0)?.status.logEndOffset, 0);
    broker.directory.room = undefined;
    makeRoom();
    assert.deepEqual(await Promise.all(answers), [[['t', 0, ErrorCode.NONE, 0]], [['t', 0, ErrorCode.NONE, 1]]]);
  });

  test('Produce without partitions has an empty response', async () => {
    assert.deepEqual(await produce([]), []);
  });

  test('Produce rejects unknown topic ids', async () => {
    assert.deepEqual((await produce([{ topic: 'absent' }], {}, 13))[0]!.slice(2), [ErrorCode.UNKNOWN_TOPIC_ID, -1]);
  });

  test('Produce rejects invalid acks and stores nothing', async () => {
    for (const acks of [2, -2, 32_767]) {
      assert.deepEqual(await produce([{}, { index: 1 }], { acks }), [
        ['t', 0, ErrorCode.INVALID_REQUIRED_ACKS, -1],
        ['t', 1, ErrorCode.INVALID_REQUIRED_ACKS, -1],
      ]);
    }
    assert.equal(broker.directory.get('t', 0)!.appended.length, 0);
  });

  test('Produce rejects a partition without records', async () => {
    assert.deepEqual(await produce([{ records: null }, { index: 1, records: Buffer.alloc(0) }]), [
      ['t', 0, ErrorCode.INVALID_RECORD, -1],
      ['t', 1, ErrorCode.INVALID_RECORD, -1],
    ]);
  });

  test('Produce passes acks, timeout and version to the partition', async () => {
    await produce([{}], { acks: 1, timeoutMs: 4321 }, 6);
    assert.deepEqual(broker.directory.get('t', 0)!.appended, [
      {
        acks: 1,
        origin: 'client',
        timeoutMs: 4321,
        apiVersion: 6,
        moment: new Moment(),
        followsUnacknowledged: false,
        recordsVerdict: undefined,
        guard: undefined,
      },
    ]);
  });

  test('Produce to an internal topic is accepted from Kafka\u2019s own tools only', async () => {
    broker.topic('__consumer_offsets');
    assert.deepEqual(await produce([{ topic: '__consumer_offsets' }]), [
      ['__consumer_offsets', 0, ErrorCode.INVALID_TOPIC_EXCEPTION, -1],
    ]);
    client.write(
      await requestFrame(ApiKey.Produce, 9, 50, request([{ topic: '__consumer_offsets' }]), '__admin_client'),
    );
    const { body } = await client.receive<ProduceResponse>(ApiKey.Produce, 9);
    assert.equal(body.responses[0]!.partitionResponses[0]!.errorCode, ErrorCode.NONE);
  });

  test('Produce to a follower returns the leader and its address', async () => {
    const partition = broker.directory.get('t', 0)!;
    partition.isLeader = false;
    partition.leaderId = 2;
    partition.leaderEpoch = 7;
    broker.brokers.set(2, { nodeId: 2, host: 'node2', port: 9192, rack: 'b' });
    const answer = await client.request<ProduceResponse>(ApiKey.Produce, 12, request([{}]));
    const [data] = answer.responses[0]!.partitionResponses;
    assert.deepEqual([data!.errorCode, data!.currentLeader], [6, { leaderId: 2, leaderEpoch: 7 }]);
    assert.deepEqual(answer.nodeEndpoints, [{ nodeId: 2, host: 'node2', port: 9192, rack: 'b' }]);
    // A leader is not named if its address is unknown, or if it is this node, which does not lead.
    for (const leaderId of [3, 1, -1]) {
      partition.leaderId = leaderId;
      const unknown = await client.request<ProduceResponse>(ApiKey.Produce, 12, request([{}]));
      assert.deepEqual(unknown.responses[0]!.partitionResponses[0]!.currentLeader, { leaderId: -1, leaderEpoch: -1 });
      assert.deepEqual(unknown.nodeEndpoints, []);
    }
  });

  test('Produce to a damaged partition returns the reason, and others are not affected', async () => {
    broker.directory.get('t', 0)!.failure = new LogError('damaged', 'bit rot in 0.log at 17');
    const answer = await client.request<ProduceResponse>(ApiKey.Produce, 12, request([{}, { index: 1 }]));
    const answers = answer.responses.flatMap(({ partitionResponses }) => partitionResponses);
    assert.deepEqual(
      answers.map(({ errorCode, errorMessage }) => [errorCode, errorMessage]),
      [
        [56, 'bit rot in 0.log at 17'],
        [0, null],
      ],
    );
  });

  test('Produce names the invalid record', async () => {
    const partition = broker.directory.get('t', 0)!;
    partition.append = () =>
      Promise.resolve({
        errorCode: 87,
        errorMessage: 'a record has no key',
        baseOffset: -1,
        lastOffset: -1,
        logAppendTimeMs: -1,
        logStartOffset: 0,
        recordErrors: [{ batchIndex: 3, message: 'no key' }],
      });
    const answer = await client.request<ProduceResponse>(ApiKey.Produce, 8, request([{}]));
    const [data] = answer.responses[0]!.partitionResponses;
    assert.deepEqual(data!.recordErrors, [{ batchIndex: 3, batchIndexErrorMessage: 'no key' }]);
    assert.equal(data!.errorMessage, 'a record has no key');
  });
});

describe('a batch that another thread checks', () => {
  const records = buildBatch([{ value: Buffer.alloc(600_000) }], { compression: Compression.Zstd });

  test('later batches of its partition or connection do not overtake it, and other connections go on', async () => {
    const answers = [produce([{ records }, { records, index: 1 }, {}]), produce([{}])];
    await eventually(() => threads.jobs.length === 2, 'both batches are being checked');
    client = await broker.client();
    assert.deepEqual(await produce([{}]), [['t', 0, ErrorCode.NONE, 0]]);
    threads.jobs[1]!();
    await new Promise(setImmediate);
    threads.jobs[0]!();
    const offsets = (await Promise.all(answers)).map((answer) => answer.map((each) => each[3]));
    assert.deepEqual(offsets, [[1, 0, 2], [3]]);
  });

  test('it waits if the log has run out of memory meanwhile', async () => {
    const answer = produce([{ records }]);
    await eventually(() => threads.jobs.length === 1, 'the batch is being checked');
    const room = Promise.withResolvers<void>();
    broker.directory.room = room.promise;
    threads.jobs[0]!();
    await new Promise(setImmediate);
    assert.equal(broker.directory.get('t', 0)?.status.logEndOffset, 0);
    broker.directory.room = undefined;
    room.resolve();
    assert.deepEqual(await answer, [['t', 0, ErrorCode.NONE, 0]]);
  });

  test('one request keeps at most 8 MiB that recompression has added', async (t) => {
    const partition = broker.topic('plain')[0]!;
    Object.assign(partition, { settings: { ...partition.settings, compressionType: 'uncompressed' } });
    const { mock } = t.mock.method(partition, 'append');
    threads.isHolding = false;
    await produce(Array.from({ length: 20 }, () => ({ topic: 'plain', records })));
    const checks = mock.calls.map(({ arguments: [, options] }) => options!.recordsVerdict!.check!);
    assert.deepEqual([checks.length, checks.filter((check) => 'bytes' in check && check.bytes).length], [20, 13]);
  });

  test('it is refused if leadership is lost meanwhile, and a follower checks nothing', async () => {
    const [partition] = broker.topic('moving');
    const answer = produce([{ topic: 'moving', records }]);
    await eventually(() => threads.jobs.length === 1, 'the batch is being checked');
    partition!.isLeader = false;
    threads.jobs[0]!();
    const refused = [['moving', 0, ErrorCode.NOT_LEADER_OR_FOLLOWER, -1]];
    assert.deepEqual([await answer, await produce([{ topic: 'moving', records }])], [refused, refused]);
  });
});
