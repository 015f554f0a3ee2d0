import { addOffsetsToTxnApi } from '../../../src/protocol/generated/add-offsets-to-txn.ts';
import { addPartitionsToTxnApi } from '../../../src/protocol/generated/add-partitions-to-txn.ts';
import { endTxnApi } from '../../../src/protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../../src/protocol/generated/init-producer-id.ts';
import { produceApi } from '../../../src/protocol/generated/produce.ts';
import { txnOffsetCommitApi } from '../../../src/protocol/generated/txn-offset-commit.ts';
import { buildBatch, ErrorCode } from '../../../src/protocol/index.ts';
import { pause } from './expect.ts';
import type { Wire } from './wire.ts';

/** Versions of the requests by the protocol of the transaction: 1, or 2 (KIP-890). */
const VERSIONS = {
  1: { produce: 11, end: 4, offsets: 4 },
  2: { produce: 12, end: 5, offsets: 5 },
} as const;
const INIT_VERSION = 5;
const ADD_VERSION = 3;
const ADD_OFFSETS_VERSION = 4;

/** Answers that only ask for patience. */
const WAIT: readonly number[] = [
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
];
const WAIT_MS = 10_000;

/** Repeats a request for up to 10 s while the answer is that the coordinator is busy. */
export async function patiently(request: () => Promise<number>): Promise<number> {
  const deadline = performance.now() + WAIT_MS;
  for (;;) {
    const errorCode = await request();
    if (!WAIT.includes(errorCode) || performance.now() > deadline) return errorCode;
    await pause(10);
  }
}

export interface Place {
  readonly topic: string;
  readonly partition: number;
}

/**
 * A transactional id as a client without any checks of its own uses it: each method sends one request with the
 * current `producerId` and `epoch`, which may be changed to wrong ones, and returns the error code.
 */
export class TransactionalId {
  readonly name: string;
  readonly protocol: 1 | 2;
  producerId = -1;
  epoch = -1;
  readonly #wire: Wire;
  readonly #sequences = new Map<string, number>();

  constructor(wire: Wire, name: string, protocol: 1 | 2) {
    this.#wire = wire;
    this.name = name;
    this.protocol = protocol;
  }

  /** InitProducerId as a producer that starts; `asBefore`: as one that wants a new epoch after an error (KIP-360). */
  async init(timeoutMs = 60_000, asBefore = false): Promise<number> {
    const before = asBefore ? { producerId: this.producerId, producerEpoch: this.epoch } : {};
    const request = { transactionalId: this.name, transactionTimeoutMs: timeoutMs, ...before };
    const { errorCode, producerId, producerEpoch } = await this.#wire.call(initProducerIdApi, INIT_VERSION, request);
    if (errorCode === ErrorCode.NONE) this.#continueAs(producerId, producerEpoch);
    return errorCode;
  }

  /** AddPartitionsToTxn, as clients of protocol 1 send it. Returns the error of the last one. */
  async add(...places: readonly Place[]): Promise<number> {
    const answer = await this.#wire.call(addPartitionsToTxnApi, ADD_VERSION, {
      v3AndBelowTransactionalId: this.name,
      v3AndBelowProducerId: this.producerId,
      v3AndBelowProducerEpoch: this.epoch,
      v3AndBelowTopics: places.map(({ topic, partition }) => ({ name: topic, partitions: [partition] })),
    });
    const { topic, partition } = places.at(-1)!;
    const results = answer.resultsByTopicV3AndBelow.flatMap(({ name, resultsByPartition }) =>
      name === topic ? resultsByPartition : [],
    );
    return results.find(({ partitionIndex }) => partitionIndex === partition)!.partitionErrorCode;
  }

  /** Produces a batch. The next sequence number follows only if the batch is accepted. */
  async produce({ topic, partition }: Place, values: readonly string[], sequence?: number): Promise<number> {
    const key = `${topic}-${partition}`;
    const baseSequence = sequence ?? this.#sequences.get(key) ?? 0;
    const records = buildBatch(
      values.map((value) => ({ value: Buffer.from(value), timestamp: Date.now() })),
      { producerId: this.producerId, producerEpoch: this.epoch, baseSequence, transactional: true },
    );
    const answer = await this.#wire.call(produceApi, VERSIONS[this.protocol].produce, {
      transactionalId: this.name,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    });
    const { errorCode } = answer.responses[0]!.partitionResponses[0]!;
    if (errorCode === ErrorCode.NONE) this.#sequences.set(key, baseSequence + values.length);
    return errorCode;
  }

  async addOffsets(groupId: string): Promise<number> {
    const request = { transactionalId: this.name, producerId: this.producerId, producerEpoch: this.epoch, groupId };
    return (await this.#wire.call(addOffsetsToTxnApi, ADD_OFFSETS_VERSION, request)).errorCode;
  }

  /** TxnOffsetCommit. `member`: as which member of the group; default: as none. */
  async commitOffset(
    groupId: string,
    { topic, partition }: Place,
    offset: number,
    { generationId = -1, memberId = '' }: { readonly generationId?: number; readonly memberId?: string } = {},
  ): Promise<number> {
    const partitions = [{ partitionIndex: partition, committedOffset: offset, committedMetadata: '' }];
    const answer = await this.#wire.call(txnOffsetCommitApi, VERSIONS[this.protocol].offsets, {
      transactionalId: this.name,
      groupId,
      producerId: this.producerId,
      producerEpoch: this.epoch,
      generationId,
      memberId,
      topics: [{ name: topic, partitions }],
    });
    return answer.topics[0]!.partitions[0]!.errorCode;
  }

  /** EndTxn. With protocol 2, the answer contains the next epoch; `keep`: ignores it, as if the answer were lost. */
  async end(committed: boolean, keep = false): Promise<number> {
    const { producerId, epoch: producerEpoch, name: transactionalId } = this;
    const request = { transactionalId, producerId, producerEpoch, committed };
    const answer = await this.#wire.call(endTxnApi, VERSIONS[this.protocol].end, request);
    const isNext = this.protocol === 2 && answer.errorCode === ErrorCode.NONE && !keep;
    if (isNext) this.#continueAs(answer.producerId, answer.producerEpoch);
    return answer.errorCode;
  }

  #continueAs(producerId: number, epoch: number): void {
    this.producerId = producerId;
    this.epoch = epoch;
    this.#sequences.clear();
  }
}
