import { setTimeout as sleep } from 'node:timers/promises';
import { type BrokerAddress, EARLIEST, fetchLoaded, type KafkaClient, KafkaError } from '../../../client/index.ts';
import { type FetchResponsePartitionData, fetchApi } from '../../../protocol/generated/fetch.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { findOffsets } from '../partition-offsets.ts';

/** Versions from 13 on name topics by their ids, so that a topic that was created again is not taken for the old one. */
const FETCH_VERSION_MAX = 17;
const WAIT_MS = 500;
/** After each read, the leader has as much time for others as the read took, but no more than this. */
const PAUSE_MS_MAX = 20;

/** An aborted transaction; `firstOffset` is that of its first record in the partition. */
export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

export interface LeaderRead {
  /** Whole batches, or none if there is nothing below the end. */
  readonly records: Buffer;
  /** Those that overlap `records`; none with `readUncommitted`. */
  readonly aborted: readonly AbortedTransaction[];
  readonly logStartOffset: number;
  /** End of what consumers see. */
  readonly endOffset: number;
}

export interface ReadPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly readUncommitted: boolean;
}

const NOTHING = Buffer.alloc(0);

/** Reads a partition as a consumer does, from its leader, which may change. */
export class LeaderReader {
  readonly #kafka: KafkaClient;
  readonly #partition: ReadPartition;
  #leader: BrokerAddress | undefined;
  #pauseEndMs = 0;

  constructor(kafka: KafkaClient, partition: ReadPartition) {
    this.#kafka = kafka;
    this.#partition = partition;
  }

  /** Reads about `bytesMax` bytes from the batch with `offset` on, or one batch. Throws KafkaError. */
  async read(offset: number, bytesMax: number): Promise<LeaderRead> {
    const startMs = performance.now();
    const pauseMs = this.#pauseEndMs - startMs;
    if (pauseMs > 0) await sleep(pauseMs);
    const result = await this.#read(offset, bytesMax);
    const endMs = performance.now();
    this.#pauseEndMs = endMs + Math.min(endMs - startMs - Math.max(0, pauseMs), PAUSE_MS_MAX);
    return result;
  }

  #read(offset: number, bytesMax: number): Promise<LeaderRead> {
    return this.#kafka.retry(async () => {
      const found = await fetchLoaded(this.#kafka, this.#partition, offset, () => this.#fetch(offset, bytesMax));
      if (found.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return this.#outOfRange(offset);
      if (found.errorCode !== ErrorCode.NONE) {
        this.#leader = undefined;
        throw this.#error(found.errorCode);
      }
      const { records, abortedTransactions, logStartOffset, lastStableOffset, highWatermark } = found;
      const endOffset = this.#partition.readUncommitted ? highWatermark : lastStableOffset;
      return { records: records ?? NOTHING, aborted: abortedTransactions ?? [], logStartOffset, endOffset };
    });
  }

  async #fetch(offset: number, bytesMax: number): Promise<FetchResponsePartitionData> {
    const { topic, topicId, partition, readUncommitted } = this.#partition;
    this.#leader ??= await this.#findLeader();
    const request = {
      maxWaitMs: WAIT_MS,
      minBytes: 1,
      maxBytes: bytesMax,
      isolationLevel: readUncommitted ? 0 : 1,
      topics: [{ topic, topicId, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: bytesMax }] }],
    };
    try {
      const answer = await (await this.#kafka.broker(this.#leader)).ask(fetchApi, request, FETCH_VERSION_MAX);
      const found = answer.responses[0]?.partitions[0];
      if (answer.errorCode === ErrorCode.NONE && found !== undefined) return found;
      throw this.#error(answer.errorCode || ErrorCode.UNKNOWN_SERVER_ERROR);
    } catch (error) {
      // The metadata may name another leader in a moment.
      this.#leader = undefined;
      throw error;
    }
  }

  async #findLeader(): Promise<BrokerAddress> {
    const { topic, topicId, partition } = this.#partition;
    const { topics, brokers } = await this.#kafka.metadata([topic]);
    if (topics[0]?.topicId !== topicId) throw this.#error(ErrorCode.UNKNOWN_TOPIC_ID);
    const leaderId = topics[0].partitions.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId;
    if (leaderId === undefined) throw this.#error(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const leader = brokers.find(({ nodeId }) => nodeId === leaderId);
    if (leader === undefined) throw this.#error(ErrorCode.LEADER_NOT_AVAILABLE);
    return leader;
  }

  /** Records before the log start were deleted, perhaps a moment ago. */
  async #outOfRange(offset: number): Promise<LeaderRead> {
    const { topic, partition } = this.#partition;
    const { offset: logStartOffset } = (await findOffsets(this.#kafka, topic, [partition], EARLIEST, false)).get(
      partition,
    )!;
    if (logStartOffset <= offset) throw this.#error(ErrorCode.OFFSET_OUT_OF_RANGE);
    return { records: NOTHING, aborted: [], logStartOffset, endOffset: logStartOffset };
  }

  #error(code: number): KafkaError {
    const { topic, partition } = this.#partition;
    const message =
      code === ErrorCode.UNKNOWN_TOPIC_ID ? 'the topic was deleted, or deleted and created again' : undefined;
    return new KafkaError(code, message, `${topic}-${partition}`);
  }
}
