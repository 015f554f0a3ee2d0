import { initProducerIdApi } from '../../src/protocol/generated/init-producer-id.ts';
import { produceApi } from '../../src/protocol/generated/produce.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { check } from '../run/violation.ts';
import type { SeededRandom } from '../world/random.ts';
import { NoAnswer } from './broker-connection.ts';
import { errorName } from './error-name.ts';
import type { ClusterHistory } from './history.ts';
import type { KafkaClient } from './kafka-client.ts';
import { LEADER_MOVED } from './leader-moved.ts';
import { type ProduceAnswer, RETRIABLE_PRODUCE_ERRORS } from './producer-lane.ts';
import type { PartitionHistory, SentBatch } from './record-history.ts';
import { recordOf } from './record-identity.ts';

const PRODUCE_VERSION = 10;
const INIT_PRODUCER_ID_VERSION = 4;
const UNACKNOWLEDGED_MAX = 5;
const VALUE_BYTES = 16;

/** Errors after which librdkafka asks for metadata. After the others it tries the same broker again. */
const REFRESHING: ReadonlySet<number> = new Set([
  ...LEADER_MOVED,
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

export interface PipeliningPlan {
  readonly topic: string;
  /** Average time between two requests. */
  readonly gapMs: number;
  readonly acksTimeoutMs: number;
}

interface Batch {
  readonly sent: SentBatch;
  readonly bytes: Buffer;
}

interface Lane {
  readonly partition: number;
  readonly producer: number;
  readonly records: PartitionHistory;
  nextNumber: number;
  /** Oldest first. */
  unacknowledged: Batch[];
  readonly inFlight: Set<Batch>;
  nodeId: number;
  /** Nothing is sent until all batches in flight have their responses. */
  isDraining: boolean;
  retryAtMs: number;
}

/**
 * An idempotent producer that behaves like librdkafka's. Each batch is a request of its own, and up to five of a
 * partition are in flight, also for a new producer, to a new leader and when they are sent again. After an error or a
 * change of leader it waits for all responses. An acknowledgement counts for the batches before it too.
 *
 * On OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka fails for good or renumbers the batches of all partitions under a new epoch,
 * which repeats those that are stored but unacknowledged. So that error is a violation here, with or without a duplicate.
 */
export class PipeliningProducer {
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly random: SeededRandom;
  private readonly plan: PipeliningPlan;
  private readonly lanes: Lane[] = [];
  private identity = { producerId: -1, producerEpoch: -1 };
  private isRefreshing = false;
  /** An error of a background request, which `run` throws. */
  private failure: unknown;
  isDone = false;

  constructor(client: KafkaClient, history: ClusterHistory, random: SeededRandom, plan: PipeliningPlan) {
    this.client = client;
    this.history = history;
    this.random = random;
    this.plan = plan;
  }

  /** Runs until the run stops and everything is acknowledged. */
  async run(): Promise<void> {
    const { client, random, lanes } = this;
    while (!client.isStopping && this.identity.producerId < 0) await this.initialize();
    while (!client.isStopping || lanes.some(({ unacknowledged }) => unacknowledged.length > 0)) {
      this.followPartitions();
      this.serve(random.pick(lanes));
      await client.sleep(random.between(1, 2 * this.plan.gapMs));
      if (this.failure !== undefined) throw this.failure;
    }
    this.isDone = true;
  }

  private async initialize(): Promise<void> {
    const { client } = this;
    try {
      const request = { transactionalId: null, transactionTimeoutMs: 60_000 };
      const nodeId = this.random.pick(client.brokers);
      const answer = await client.call(nodeId, initProducerIdApi, INIT_PRODUCER_ID_VERSION, request);
      const { errorCode, producerId, producerEpoch } = answer;
      if (errorCode === ErrorCode.NONE) this.identity = { producerId, producerEpoch };
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
    }
    if (this.identity.producerId < 0) await client.backOff(this.plan.topic);
  }

  private followPartitions(): void {
    const topic = this.client.topic(this.plan.topic)!;
    for (let partition = this.lanes.length; partition < topic.partitions.length; partition++) {
      this.lanes.push({
        partition,
        producer: this.history.newProducer(),
        records: this.history.partition(topic, partition),
        nextNumber: 0,
        unacknowledged: [],
        inFlight: new Set(),
        nodeId: -1,
        isDraining: false,
        retryAtMs: 0,
      });
    }
  }

  /** Sends the next batch of the partition, if it may. */
  private serve(lane: Lane): void {
    const { client } = this;
    const { leaderId } = client.partition(this.plan.topic, lane.partition);
    if (leaderId < 0) this.refresh();
    if (lane.inFlight.size > 0 && (lane.isDraining || leaderId !== lane.nodeId)) return;
    lane.isDraining = false;
    lane.nodeId = leaderId;
    if (leaderId < 0 || client.environment.clock.monotonicMs() < lane.retryAtMs) return;
    const batch = lane.unacknowledged.find((each) => !lane.inFlight.has(each)) ?? this.newBatch(lane);
    if (batch !== undefined) this.inBackground(this.send(lane, batch));
  }

  private newBatch(lane: Lane): Batch | undefined {
    if (this.client.isStopping || lane.unacknowledged.length >= UNACKNOWLEDGED_MAX) return undefined;
    const { producer, nextNumber: first } = lane;
    const count = this.random.between(1, 2);
    lane.nextNumber += count;
    const timestamp = this.client.environment.clock.wallMs();
    const records = Array.from({ length: count }, (_, at) =>
      recordOf({ producer, number: first + at }, VALUE_BYTES, timestamp),
    );
    const sent = { producer, first, count, idempotent: true, floor: lane.records.floor, sentUs: this.history.nowUs };
    const batch = { sent, bytes: buildBatch(records, { ...this.identity, baseSequence: first }) };
    lane.unacknowledged.push(batch);
    return batch;
  }

  private async send(lane: Lane, batch: Batch): Promise<void> {
    const { client, history } = this;
    const { nodeId, producer, records } = lane;
    const { first } = batch.sent;
    const what = `${first} of producer ${producer} in ${records.name}`;
    history.note(client.name, 'produce', producer, first, batch.sent.count, () => `sends ${what} to n${nodeId}`);
    records.sent(batch.sent);
    lane.inFlight.add(batch);
    const { errorCode, baseOffset } = await this.request(lane, batch);
    lane.inFlight.delete(batch);
    history.note(client.name, 'answer', producer, first, errorCode * 2 ** 24 + baseOffset, () => {
      return `n${nodeId} on ${what}: ${errorCode === ErrorCode.NONE ? `offset ${baseOffset}` : errorName(errorCode)}`;
    });
    if (errorCode === ErrorCode.NONE) {
      records.acknowledged(batch.sent, baseOffset);
      lane.unacknowledged = lane.unacknowledged.filter(({ sent }) => sent.first > first);
      return;
    }
    check(errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, 'no epoch bump', () => {
      return `n${nodeId} answers ${errorName(errorCode)} to record ${what}, though no record was given up`;
    });
    check(RETRIABLE_PRODUCE_ERRORS.has(errorCode), 'service after healing', () => {
      return `${records.name}: n${nodeId} answers ${errorName(errorCode)} to a produce request, which no client sends again`;
    });
    lane.isDraining = true;
    lane.retryAtMs = client.environment.clock.monotonicMs() + client.terms.retryBackoffMs;
    if (REFRESHING.has(errorCode)) this.refresh();
  }

  private async request({ nodeId, partition }: Lane, { bytes }: Batch): Promise<ProduceAnswer> {
    const { client, plan } = this;
    const topicData = [{ name: plan.topic, partitionData: [{ index: partition, records: bytes }] }];
    const request = { acks: -1, timeoutMs: plan.acksTimeoutMs, topicData };
    const timeoutMs = plan.acksTimeoutMs + client.terms.requestTimeoutMs;
    try {
      const { responses } = await client.call(nodeId, produceApi, PRODUCE_VERSION, request, { timeoutMs });
      return responses[0]!.partitionResponses[0]!;
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
      return { errorCode: ErrorCode.NETWORK_EXCEPTION, baseOffset: -1 };
    }
  }

  private refresh(): void {
    if (this.isRefreshing) return;
    this.isRefreshing = true;
    this.inBackground(
      this.client.backOff(this.plan.topic).then(() => {
        this.isRefreshing = false;
      }),
    );
  }

  private inBackground(work: Promise<void>): void {
    work.catch((error: unknown) => {
      this.failure ??= error;
    });
  }
}
