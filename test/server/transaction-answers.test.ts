import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type AddPartitionsToTxnResponse,
  ApiKey,
  type BatchOptions,
  batchHeader,
  buildBatch,
  type EndTxnResponse,
  ErrorCode,
  type FetchResponse,
  type FindCoordinatorResponse,
  type InitProducerIdResponse,
  iterateBatches,
  type ListOffsetsResponse,
  type ProduceResponse,
} from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { eventually } from '../support/patience.ts';
import { WireClient } from '../support/wire-client.ts';

const APP = 'app';
const PRODUCED = (offset: number) => [ErrorCode.NONE, offset];
const refused = (errorCode: number) => [errorCode, -1];

/** A coordinator that still ends the previous transaction says so after a while. Clients ask again. */
const BUSY: ReadonlySet<number> = new Set([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);

function unlessBusy<Answer>(request: () => Promise<Answer>, errorOf: (answer: Answer) => number): Promise<Answer> {
  const attempt = async (): Promise<[Answer] | undefined> => {
    const answer = await request();
    return BUSY.has(errorOf(answer)) ? undefined : [answer];
  };
  return eventually(attempt, 'an answer').then(([answer]) => answer);
}

/** Sends the requests of transactional clients, in any order and with any values. */
class Session {
  readonly #wire: WireClient;
  producerId = -1;
  epoch = -1;

  constructor(wire: WireClient) {
    this.#wire = wire;
  }

  async init(): Promise<void> {
    const find = { keyType: 1, coordinatorKeys: [APP] };
    const request = { transactionalId: APP, transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 };
    const answer = await unlessBusy(
      async () => {
        await this.#wire.request<FindCoordinatorResponse>(ApiKey.FindCoordinator, 4, find);
        return this.#wire.request<InitProducerIdResponse>(ApiKey.InitProducerId, 4, request);
      },
      ({ errorCode }) => errorCode,
    );
    assert.equal(answer.errorCode, ErrorCode.NONE);
    this.producerId = Number(answer.producerId);
    this.epoch = answer.producerEpoch;
  }

  async add({ epoch = this.epoch, producerId = this.producerId, transactionalId = APP } = {}): Promise<number> {
    const request = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: epoch,
      v3AndBelowTopics: [{ name: 'tx', partitions: [0] }],
    };
    const errorOf = ({ resultsByTopicV3AndBelow: topics }: AddPartitionsToTxnResponse): number =>
      topics[0]!.resultsByPartition[0]!.partitionErrorCode;
    const add = () => this.#wire.request<AddPartitionsToTxnResponse>(ApiKey.AddPartitionsToTxn, 3, request);
    return errorOf(await unlessBusy(add, errorOf));
  }

  /** Returns the error code and the base offset. */
  async produce(
    version: number,
    baseSequence: number,
    { epoch = this.epoch, partition = 0, transactionalId = APP as string | null, ...more }: Sent = {},
  ): Promise<readonly number[]> {
    const producer = { producerId: this.producerId, producerEpoch: epoch, baseSequence };
    const records = buildBatch([{ value: null, timestamp: Date.now() }], { ...producer, transactional: true, ...more });
    const topicData = [{ name: 'tx', partitionData: [{ index: partition, records }] }];
    const request = { transactionalId, acks: -1, timeoutMs: 10_000, topicData };
    const produce = async () => {
      const { responses } = await this.#wire.request<ProduceResponse>(ApiKey.Produce, version, request);
      return responses[0]!.partitionResponses[0]!;
    };
    const { errorCode, baseOffset } = await unlessBusy(produce, (answer) => answer.errorCode);
    return [errorCode, baseOffset];
  }

  /** Returns the error code and how much the epoch was raised; the next requests use the new one. */
  async end(version: number, committed: boolean, epoch = this.epoch): Promise<readonly number[]> {
    const request = { transactionalId: APP, producerId: this.producerId, producerEpoch: epoch, committed };
    const answer = await unlessBusy(
      () => this.#wire.request<EndTxnResponse>(ApiKey.EndTxn, version, request),
      ({ errorCode }) => errorCode,
    );
    if (answer.errorCode !== ErrorCode.NONE || version < 5) return [answer.errorCode];
    this.epoch = answer.producerEpoch;
    return [answer.errorCode, answer.producerEpoch - epoch];
  }

  /** Returns the high watermark, the last stable offset, the aborted transactions, and the first batch. */
  async fetch(isolationLevel: number): Promise<readonly unknown[]> {
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }];
    const request = { maxWaitMs: 0, minBytes: 0, isolationLevel, topics: [{ topic: 'tx', partitions }] };
    const { responses } = await this.#wire.request<FetchResponse>(ApiKey.Fetch, 12, request);
    const { highWatermark, lastStableOffset, abortedTransactions, records } = responses[0]!.partitions[0]!;
    const bytes = records ?? Buffer.alloc(0);
    const offsets = [...iterateBatches(bytes)].map((at) => batchHeader.baseOffset(bytes, at));
    return [highWatermark, lastStableOffset, abortedTransactions, offsets];
  }

  /** Waits for the marker that ends the log at `offset`. */
  async ended(offset: number): Promise<void> {
    await eventually(async () => ((await this.fetch(1))[1] === offset ? true : undefined), 'a marker');
  }

  async latest(isolationLevel: number): Promise<number> {
    const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1 }];
    const request = { replicaId: -1, isolationLevel, topics: [{ name: 'tx', partitions }] };
    const answer = await this.#wire.request<ListOffsetsResponse>(ApiKey.ListOffsets, 7, request);
    return answer.topics[0]!.partitions[0]!.offset;
  }
}

interface Sent extends Omit<BatchOptions, 'producerId' | 'producerEpoch' | 'baseSequence'> {
  readonly epoch?: number;
  readonly partition?: number;
  readonly transactionalId?: string | null;
}

test('transactional requests in valid and invalid orders get the answers of Apache Kafka 4.4.0', async () => {
  await using chronik = await Chronik.start({ topics: [{ name: 'tx', partitions: 2 }] });
  const wire = await WireClient.connect(chronik.port);
  const session = new Session(wire);
  await session.init();
  const first = session.epoch;

  // Protocol 1.
  assert.deepEqual(await session.produce(11, 0), refused(ErrorCode.TRANSACTION_ABORTABLE), 'not added');
  assert.equal(await session.add({ epoch: first + 5 }), ErrorCode.PRODUCER_FENCED);
  assert.equal(await session.add({ producerId: session.producerId + 1_000 }), ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  assert.equal(await session.add({ transactionalId: 'nobody' }), ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  assert.equal(await session.add(), ErrorCode.NONE);
  assert.deepEqual(await session.produce(11, 0), PRODUCED(0));
  assert.deepEqual(await session.fetch(0), [1, 0, null, [0]], 'read_uncommitted');
  assert.deepEqual([await session.latest(0), await session.latest(1)], [1, 0]);
  assert.deepEqual(await session.end(4, true), [ErrorCode.NONE]);
  await session.ended(2);
  assert.deepEqual(await session.fetch(1), [2, 2, [], [0]], 'read_committed');
  assert.deepEqual(await session.end(4, false), [ErrorCode.INVALID_TXN_STATE], 'abort after commit');
  assert.equal(await session.add(), ErrorCode.NONE);
  assert.deepEqual(await session.produce(11, 1), PRODUCED(2));
  assert.deepEqual(await session.end(4, false), [ErrorCode.NONE]);
  await session.ended(4);
  await session.init();
  assert.equal(session.epoch, first + 1);
  assert.equal(await session.add({ epoch: first }), ErrorCode.PRODUCER_FENCED);
  assert.deepEqual(await session.produce(11, 2, { epoch: first }), refused(ErrorCode.INVALID_PRODUCER_EPOCH));

  // Protocol 2.
  const gap = await session.produce(12, 5, { partition: 1 });
  assert.deepEqual(gap, refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER), 'sequence 5 in a new partition');
  assert.deepEqual(await session.produce(12, 0), PRODUCED(4));
  const old = session.epoch;
  assert.deepEqual(await session.end(5, true), [ErrorCode.NONE, 1]);
  assert.deepEqual(await session.end(5, true, old), [ErrorCode.NONE, 1], 'a repeated commit');
  await session.ended(6);
  assert.deepEqual(await session.produce(12, 1, { epoch: old }), refused(ErrorCode.INVALID_PRODUCER_EPOCH));
  assert.deepEqual(await session.produce(12, 0), PRODUCED(6));
  assert.deepEqual(await session.end(5, false), [ErrorCode.NONE, 1]);
  assert.deepEqual(await session.end(5, false), [ErrorCode.NONE, 1], 'abort without records');
  assert.deepEqual(await session.end(5, true), [ErrorCode.INVALID_TXN_STATE], 'commit without records');
  await session.ended(8);
  assert.deepEqual(await session.fetch(1), [8, 8, [], [0]]);

  const unnamed = await session.produce(12, 0, { transactionalId: null });
  assert.deepEqual(unnamed, refused(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
  assert.deepEqual(await session.produce(12, 0, { control: true }), refused(ErrorCode.INVALID_RECORD));
  wire.close();
});
