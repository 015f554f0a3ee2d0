import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { DEFAULT_LOG_SETTINGS, type LogId, type LogManager, memoryDisk, openLogManager } from '../../src/log/index.ts';
import { buildBatch, buildTransactionMarker, ErrorCode } from '../../src/protocol/index.ts';
import {
  type Partition,
  ReplicaManager,
  type TransactionGuard,
  type TransactionVersion,
} from '../../src/replication/index.ts';

const id: LogId = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
const settings = new ServerConfig().topicSettings(new Map());
const PRODUCER = 7;

let logs: LogManager;
let replicas: ReplicaManager;
let partition: Partition;

beforeEach(async () => {
  logs = await openLogManager({
    trustsOwnSettings: true,
    disk: memoryDisk(),
    clock: systemClock,
    random: systemRandom,
    logger: silentLogger,
    defaultSettings: DEFAULT_LOG_SETTINGS,
    onFatal: (error) => assert.fail(error),
  });
  replicas = new ReplicaManager({ logs, nodeId: 1, clock: systemClock, logger: silentLogger });
  partition = await replicas.open(id, settings);
});
afterEach(async () => {
  replicas.close();
  await logs.close();
});

interface Sent {
  readonly epoch?: number;
  readonly sequence?: number;
  readonly version?: TransactionVersion;
  readonly transactional?: boolean;
}

function guard({ epoch = 0, sequence = 0, version = 1 }: Sent = {}): TransactionGuard {
  return partition.guardTransaction({
    producerId: PRODUCER,
    producerEpoch: epoch,
    baseSequence: sequence,
    transactionVersion: version,
  });
}

/** Appends one record, with the guard of a verified transaction unless there is another. */
async function write(sent: Sent = {}, by = guard(sent)): Promise<number> {
  const { epoch = 0, sequence = 0, transactional = true } = sent;
  const options = { producerId: PRODUCER, producerEpoch: epoch, baseSequence: sequence, transactional };
  const batch = buildBatch([{ value: Buffer.from('v'), timestamp: Date.now() }], options);
  const appended = partition.append(batch, {
    acks: -1,
    origin: 'client',
    timeoutMs: 5_000,
    apiVersion: 12,
    guard: by,
  });
  by.release();
  return (await appended).errorCode;
}

interface Ended {
  readonly epoch?: number;
  readonly coordinatorEpoch?: number;
  readonly version?: TransactionVersion;
  readonly committed?: boolean;
}

async function end({ epoch = 0, coordinatorEpoch = 1, version = 1, committed = true }: Ended = {}): Promise<number> {
  const marker = buildTransactionMarker({
    producerId: PRODUCER,
    producerEpoch: epoch,
    coordinatorEpoch,
    committed,
    timestampMs: Date.now(),
  });
  const options = { acks: -1, origin: 'coordinator', timeoutMs: 5_000, apiVersion: -1 } as const;
  return (await partition.append(marker, { ...options, transactionVersion: version })).errorCode;
}

describe('the first batch of a transaction', () => {
  test('is refused if its transaction ended while the topic was a read-only copy', async () => {
    replicas.updateSettings(id.topic, { ...settings, isLinked: true });
    const first = guard();
    assert.equal(await end({ committed: false }), ErrorCode.NONE);
    replicas.updateSettings(id.topic, settings);
    assert.equal(await write({}, first), ErrorCode.INVALID_TXN_STATE);
  });

  test('needs a verification, and later ones do not', async () => {
    const first = guard();
    assert.equal(first.needsVerification, true);
    assert.equal(await write({}, first), ErrorCode.NONE);
    assert.equal(guard().needsVerification, false);
    assert.equal(await write({ sequence: 1 }), ErrorCode.NONE);
    assert.equal(await end(), ErrorCode.NONE);
    assert.equal(guard({ sequence: 2 }).needsVerification, true);
  });

  test('is refused if a marker has ended the transaction during the verification', async () => {
    const late = guard();
    assert.equal(await end({ committed: false }), ErrorCode.NONE);
    assert.equal(await write({}, late), ErrorCode.INVALID_TXN_STATE);
    assert.equal(partition.status.lastStableOffset, partition.status.highWatermark);
    assert.equal(await write(), ErrorCode.NONE);
  });

  test('is accepted with version 2 if the marker was that of the previous transaction, and refused after its own', async () => {
    assert.equal(await write({ version: 2 }), ErrorCode.NONE);
    const next = guard({ epoch: 1, version: 2 });
    const afterNext = guard({ epoch: 1, version: 2 });
    assert.equal(await end({ epoch: 1, version: 2 }), ErrorCode.NONE);
    assert.equal(await write({ epoch: 1, version: 2 }, next), ErrorCode.NONE);
    assert.equal(await end({ epoch: 2, version: 2 }), ErrorCode.NONE);
    assert.equal(await write({ epoch: 1, version: 2 }, afterNext), ErrorCode.INVALID_PRODUCER_EPOCH);
  });

  test('is refused while the marker of the previous transaction is missing', async () => {
    assert.equal(await write({ version: 2 }), ErrorCode.NONE);
    assert.equal(await write({ epoch: 1, version: 2 }), ErrorCode.CONCURRENT_TRANSACTIONS);
  });

  test('is not overtaken by later ones while the client sends it again', async () => {
    const unanswered = guard();
    unanswered.release(true);
    assert.equal(await write({ sequence: 1 }), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert.equal(await write(), ErrorCode.NONE);
    assert.equal(await write({ sequence: 1 }), ErrorCode.NONE);
  });

  test('must have sequence 0 with version 2, and may have any with version 1 if the producer is not known', async () => {
    assert.equal(await write({ sequence: 5, version: 2 }), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert.equal(await write({ sequence: 5 }), ErrorCode.NONE);
  });
});

describe('a batch of a producer', () => {
  test('without a transaction is refused while its transaction is open', async () => {
    assert.equal(await write(), ErrorCode.NONE);
    assert.equal(await write({ sequence: 1, transactional: false }), ErrorCode.INVALID_TXN_STATE);
  });

  test('continues the sequence of its epoch after a marker, and begins at 0 after a marker with a new epoch', async () => {
    await write();
    await end();
    assert.equal(await write(), ErrorCode.NONE, 'a duplicate');
    assert.equal(await write({ sequence: 2 }), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert.equal(await write({ sequence: 1 }), ErrorCode.NONE);
    await end({ epoch: 1 });
    assert.equal(await write({ epoch: 1, sequence: 2 }), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert.equal(await write({ epoch: 1 }), ErrorCode.NONE);
  });
});

describe('a marker', () => {
  test('ends the transaction, and a repeated one changes nothing', async () => {
    await write();
    assert.equal(partition.status.lastStableOffset, 0);
    assert.equal(await end(), ErrorCode.NONE);
    assert.equal(partition.status.lastStableOffset, 2);
    assert.equal(await end(), ErrorCode.NONE);
    assert.deepEqual([partition.status.lastStableOffset, partition.status.logEndOffset], [2, 2]);
  });

  test('of an older coordinator or an older epoch of the producer is refused', async () => {
    await write({ epoch: 3 });
    await end({ epoch: 3, coordinatorEpoch: 5 });
    await write({ epoch: 3, sequence: 1 });
    assert.equal(await end({ epoch: 3, coordinatorEpoch: 4 }), ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    assert.equal(await end({ epoch: 2, coordinatorEpoch: 5 }), ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(partition.status.lastStableOffset, 2);
    assert.equal(await end({ epoch: 3, coordinatorEpoch: 5 }), ErrorCode.NONE);
  });

  test('that repeats the one before does not end the next transaction with version 2', async () => {
    await write({ version: 2 });
    await end({ epoch: 1, version: 2 });
    await write({ epoch: 1, version: 2 });
    assert.equal(await end({ epoch: 1, version: 2 }), ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(partition.status.lastStableOffset, 2);
  });
});

test('listeners of read_committed are called only when the last stable offset moves', async () => {
  await write();
  const woken = { committed: 0, all: 0 };
  partition.onAdvance(() => woken.committed++, true);
  partition.onAdvance(() => woken.all++);
  await write({ sequence: 1 });
  assert.deepEqual(woken, { committed: 0, all: 1 });
  await end();
  assert.deepEqual(woken, { committed: 1, all: 2 });
});
