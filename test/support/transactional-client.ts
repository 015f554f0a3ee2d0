import {
  type AddOffsetsToTxnResponse,
  type AddPartitionsToTxnResponse,
  ApiKey,
  batchHeader,
  buildBatch,
  type EndTxnResponse,
  ErrorCode,
  type FetchResponse,
  type FindCoordinatorResponse,
  type InitProducerIdResponse,
  iterateBatches,
  type OffsetFetchResponse,
  type ProduceResponse,
  type RecordInput,
  readRecords,
  type TxnOffsetCommitResponse,
} from '../../src/protocol/index.ts';
import { WireClient } from './wire-client.ts';

/** The versions that librdkafka (1) and the Java client (2) use for transactions. */
const VERSIONS = {
  1: { init: 4, produce: 10, end: 1, offsets: 3 },
  2: { init: 5, produce: 12, end: 5, offsets: 5 },
} as const;

/** What FindCoordinator looks for. */
const GROUP = 0;
const TRANSACTION = 1;

/** A transactional producer that sends the requests of a protocol version, one after the other. */
export class TransactionalClient {
  readonly transactionalId: string;
  readonly protocol: 1 | 2;
  producerId = -1;
  producerEpoch = -1;
  readonly #client: WireClient;
  readonly #sequences = new Map<string, number>();

  private constructor(client: WireClient, transactionalId: string, protocol: 1 | 2) {
    this.#client = client;
    this.transactionalId = transactionalId;
    this.protocol = protocol;
  }

  /** Starts a producer, which retries as clients do while the coordinator is not ready. */
  static async start(port: number, transactionalId: string, protocol: 1 | 2): Promise<TransactionalClient> {
    const client = new TransactionalClient(await WireClient.connect(port), transactionalId, protocol);
    for (;;) {
      const errorCode = (await client.findCoordinator(TRANSACTION, transactionalId)) || (await client.init());
      if (errorCode === ErrorCode.NONE) return client;
      if (!RETRIABLE.has(errorCode)) throw new Error(`InitProducerId fails with ${errorCode}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  async findCoordinator(keyType: number, key: string): Promise<number> {
    const request = { keyType, coordinatorKeys: [key] };
    const answer = await this.#client.request<FindCoordinatorResponse>(ApiKey.FindCoordinator, 4, request);
    return answer.coordinators[0]!.errorCode;
  }

  async init(): Promise<number> {
    const answer = await this.#client.request<InitProducerIdResponse>(
      ApiKey.InitProducerId,
      VERSIONS[this.protocol].init,
      {
        transactionalId: this.transactionalId,
        transactionTimeoutMs: 60_000,
        producerId: -1,
        producerEpoch: -1,
      },
    );
    if (answer.errorCode === ErrorCode.NONE) this.#continueAs(answer);
    return answer.errorCode;
  }

  async addPartitions(topic: string, partitions: readonly number[]): Promise<number> {
    return afterPreviousTransaction(async () => {
      const answer = await this.#client.request<AddPartitionsToTxnResponse>(ApiKey.AddPartitionsToTxn, 0, {
        v3AndBelowTransactionalId: this.transactionalId,
        v3AndBelowProducerId: this.producerId,
        v3AndBelowProducerEpoch: this.producerEpoch,
        v3AndBelowTopics: [{ name: topic, partitions }],
      });
      return answer.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode;
    });
  }

  /** Writes one record, `count` times. With protocol 1, the partition must be added before. */
  async produce(
    topic: string,
    partition: number,
    value: string,
    {
      key,
      count = 1,
      timestamp = Date.now(),
      headers = [],
    }: { readonly key?: string; readonly count?: number } & Pick<RecordInput, 'timestamp' | 'headers'> = {},
  ): Promise<number> {
    const { producerId, producerEpoch } = this;
    const place = `${topic}/${partition}`;
    const baseSequence = this.#sequences.get(place) ?? 0;
    const records = buildBatch(
      Array(count).fill({
        key: key === undefined ? null : Buffer.from(key),
        value: Buffer.from(value),
        timestamp,
        headers,
      }),
      {
        producerId,
        producerEpoch,
        baseSequence,
        transactional: true,
      },
    );
    const errorCode = await afterPreviousTransaction(async () => {
      const answer = await this.#client.request<ProduceResponse>(ApiKey.Produce, VERSIONS[this.protocol].produce, {
        transactionalId: this.transactionalId,
        acks: -1,
        timeoutMs: 10_000,
        topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
      });
      return answer.responses[0]!.partitionResponses[0]!.errorCode;
    });
    if (errorCode === ErrorCode.NONE) this.#sequences.set(place, baseSequence + count);
    return errorCode;
  }

  /** Commits an offset of partition 0 with the transaction. */
  async commitOffset(groupId: string, topic: string, committedOffset: number): Promise<number> {
    const { transactionalId, producerId, producerEpoch } = this;
    const producer = { transactionalId, producerId, producerEpoch };
    const notFound = await this.findCoordinator(GROUP, groupId);
    if (notFound !== ErrorCode.NONE) return notFound;
    return afterPreviousTransaction(async () => {
      if (this.protocol === 1) {
        const request = { ...producer, groupId };
        const added = await this.#client.request<AddOffsetsToTxnResponse>(ApiKey.AddOffsetsToTxn, 0, request);
        if (added.errorCode !== ErrorCode.NONE) return added.errorCode;
      }
      const version = VERSIONS[this.protocol].offsets;
      const answer = await this.#client.request<TxnOffsetCommitResponse>(ApiKey.TxnOffsetCommit, version, {
        ...producer,
        groupId,
        topics: [{ name: topic, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }],
      });
      return answer.topics[0]!.partitions[0]!.errorCode;
    });
  }

  async end(committed: boolean): Promise<number> {
    const { transactionalId, producerId, producerEpoch } = this;
    const request = { transactionalId, producerId, producerEpoch, committed };
    return afterPreviousTransaction(async () => {
      const answer = await this.#client.request<EndTxnResponse>(ApiKey.EndTxn, VERSIONS[this.protocol].end, request);
      if (answer.errorCode === ErrorCode.NONE && this.protocol === 2) this.#continueAs(answer);
      return answer.errorCode;
    });
  }

  close(): void {
    this.#client.close();
  }

  #continueAs({ producerId, producerEpoch }: { producerId: number; producerEpoch: number }): void {
    this.producerId = Number(producerId);
    this.producerEpoch = producerEpoch;
    this.#sequences.clear();
  }
}

const RETRIABLE: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.CONCURRENT_TRANSACTIONS,
]);

const CONCURRENT_ATTEMPTS_MAX = 200;

/** Repeats a request, as clients do, while the markers of the producer's previous transaction are being written. */
async function afterPreviousTransaction(send: () => Promise<number>): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const errorCode = await send();
    if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS || attempt === CONCURRENT_ATTEMPTS_MAX) return errorCode;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** Reads a partition from the start, as a consumer does; waits for `count` records. */
export async function readCommitted(port: number, topic: string, partition: number, count: number): Promise<string[]> {
  const client = await WireClient.connect(port);
  const values: string[] = [];
  let offset = 0;
  while (values.length < count) {
    const { responses } = await client.request<FetchResponse>(ApiKey.Fetch, 11, {
      maxWaitMs: 5_000,
      minBytes: 1,
      isolationLevel: 1,
      topics: [{ topic, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: 1 << 20 }] }],
    });
    const { records, abortedTransactions } = responses[0]!.partitions[0]!;
    const aborted = (abortedTransactions ?? []).map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
    const bytes = records ?? Buffer.alloc(0);
    const open = new Set<number>();
    for (const at of iterateBatches(bytes)) {
      const producerId = batchHeader.producerId(bytes, at);
      for (const { firstOffset, producerId: id } of aborted) {
        if (id === producerId && firstOffset === batchHeader.baseOffset(bytes, at)) open.add(producerId);
      }
      offset = batchHeader.lastOffset(bytes, at) + 1;
      if (batchHeader.isControl(bytes, at)) open.delete(producerId);
      else if (!open.has(producerId)) {
        for (const { value } of readRecords(bytes, at, { uncompressedBytesMax: 1 << 20 })) values.push(String(value));
      }
    }
  }
  client.close();
  return values;
}

/** The committed offset of partition 0; -1 if there is none. */
export async function committedOffset(port: number, groupId: string, topic: string): Promise<number> {
  const client = await WireClient.connect(port);
  const request = { groupId, topics: [{ name: topic, partitionIndexes: [0] }], requireStable: false };
  const answer = await client.request<OffsetFetchResponse>(ApiKey.OffsetFetch, 7, request);
  client.close();
  return answer.topics[0]!.partitions[0]!.committedOffset;
}
