import assert from 'node:assert/strict';
import { afterEach, describe, test } from 'node:test';
import { AclResource } from '../../src/api/index.ts';
import type { BrokerServices } from '../../src/broker/index.ts';
import { ApiKey, buildBatch, ErrorCode, type ProduceResponse } from '../../src/protocol/index.ts';
import type { WireClient } from '../support/wire-client.ts';
import { batchOf } from './support/batches.ts';
import { TestBroker, type TestBrokerOptions } from './support/test-broker.ts';

type Command = Parameters<BrokerServices['transactionParticipant']['addPartitions']>[0];

let broker: TestBroker;
/** What the coordinator was asked, with the functions that let it answer. */
let asked: { readonly command: Command; readonly answer: (errorCode: number) => void }[];
let onAsked: (() => void) | undefined;

async function start(options: TestBrokerOptions = {}): Promise<WireClient> {
  asked = [];
  const addPartitions = (command: Command): Promise<number> =>
    new Promise((answer) => {
      asked.push({ command, answer });
      onAsked?.();
    });
  broker = await TestBroker.start({ transactionParticipant: { addPartitions }, ...options });
  broker.topic('t', 2);
  return broker.client();
}

afterEach(() => broker.stop());

/** Resolves when the coordinator has been asked `count` times. */
function untilAsked(count: number): Promise<void> {
  return new Promise((resolve) => {
    onAsked = () => {
      if (asked.length >= count) resolve();
    };
    onAsked();
  });
}

function transactional(): Buffer {
  const producer = { producerId: 7, producerEpoch: 3, baseSequence: 0 };
  return buildBatch([{ value: Buffer.from('v'), timestamp: 1000 }], { ...producer, transactional: true });
}

/** Sends one batch to each partition. Resolves with the errors of the partitions. */
async function produce(
  client: WireClient,
  batches: readonly Buffer[] = [transactional()],
  version = 12,
  transactionalId: string | null = 'app',
): Promise<readonly number[]> {
  const { responses } = await client.request<ProduceResponse>(ApiKey.Produce, version, {
    transactionalId,
    acks: -1,
    timeoutMs: 1000,
    topicData: [{ name: 't', partitionData: batches.map((records, index) => ({ index, records })) }],
  });
  return responses.flatMap(({ partitionResponses }) => partitionResponses.map(({ errorCode }) => errorCode));
}

describe('a produce request in a transaction', () => {
  test('adds its partitions to the transaction from version 12 on, and only verifies them before', async () => {
    const client = await start();
    for (const version of [11, 12]) {
      const answer = produce(client, [transactional(), transactional()], version);
      await untilAsked(2);
      const commands = asked.splice(0).map(({ command, answer }) => {
        answer(ErrorCode.NONE);
        return command;
      });
      const producer = { transactionalId: 'app', producerId: 7, producerEpoch: 3 };
      const protocol = { verifyOnly: version === 11, knowsAbortable: true };
      assert.deepEqual(commands, [
        { ...producer, ...protocol, partitions: [{ topic: 't', partition: 0 }] },
        { ...producer, ...protocol, partitions: [{ topic: 't', partition: 1 }] },
      ]);
      assert.deepEqual(await answer, [0, 0]);
    }
    const [partition] = broker.directory.topics().get('t')!;
    assert.deepEqual(
      partition!.appended.map(({ guard }) => guard?.producer.transactionVersion),
      [1, 2],
    );
    assert.equal(partition!.guards, 0);
  });

  test('does not ask for a transaction that is open in the partition, nor for other records', async () => {
    const client = await start();
    assert.deepEqual(await produce(client, [batchOf('a')]), [0]);
    broker.directory.get('t', 0)!.needsVerification = false;
    assert.deepEqual(await produce(client), [0]);
    assert.equal(asked.length, 0);
  });

  test('is followed by the next one of its connection when it is in the log, and does not delay others', async () => {
    const client = await start();
    const partition = broker.directory.get('t', 0)!;
    partition.holdAcks = true;
    const first = produce(client);
    const second = produce(client, [batchOf('a', 'b')], 12, null);
    await untilAsked(1);
    partition.holdAcks = false;
    assert.deepEqual(await produce(await broker.client(), [batchOf('c')], 12, null), [0]);
    assert.equal(partition.logEndOffset, 1);
    partition.holdAcks = true;
    asked[0]!.answer(ErrorCode.NONE);
    while (partition.logEndOffset < 4) await new Promise<void>((resolve) => setImmediate(resolve));
    assert.deepEqual(
      partition.appended.map(({ guard }) => guard !== undefined),
      [false, true, false],
    );
    partition.acknowledge();
    assert.deepEqual([await first, await second], [[0], [0]]);
  });

  test('fails with errors that producers expect', async () => {
    const client = await start();
    for (const [version, answered, expected] of [
      [12, ErrorCode.TRANSACTION_ABORTABLE, ErrorCode.TRANSACTION_ABORTABLE],
      [12, ErrorCode.INVALID_PRODUCER_EPOCH, ErrorCode.INVALID_PRODUCER_EPOCH],
      [12, ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.CONCURRENT_TRANSACTIONS],
      [11, ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.NOT_ENOUGH_REPLICAS],
      [12, ErrorCode.NOT_COORDINATOR, ErrorCode.NOT_ENOUGH_REPLICAS],
    ] as const) {
      const answer = produce(client, undefined, version);
      await untilAsked(1);
      asked.pop()!.answer(answered);
      assert.deepEqual(await answer, [expected], `version ${version}, error ${answered}`);
    }
    assert.equal(broker.directory.get('t', 0)!.logEndOffset, 0);
    assert.equal(broker.directory.get('t', 0)!.guards, 0);
  });

  test('needs permission for the transactional id', async () => {
    const client = await start({
      authorizer: { allows: (_c, _o, resource) => resource !== AclResource.TransactionalId },
    });
    assert.deepEqual(await produce(client, [transactional(), batchOf('a')]), [
      ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
      ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    ]);
    assert.deepEqual(await produce(client, [batchOf('a')]), [0]);
  });
});
