import { produceApi } from '../../../src/protocol/generated/produce.ts';
import { buildBatch, ErrorCode } from '../../../src/protocol/index.ts';
import { check } from '../../run/violation.ts';
import type { SeededRandom } from '../../world/random.ts';
import { NoAnswer } from '../broker-connection.ts';
import { errorName } from '../error-name.ts';
import type { ClusterHistory } from '../history.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { RETRIABLE_PRODUCE_ERRORS } from '../producer-lane.ts';
import { keyedRecordOf, recordOf } from '../record-identity.ts';
import type { Transaction } from './ledger.ts';
import { FENCED, type StepOutcome, type TransactionSession } from './transaction-session.ts';

const VERSIONS = { 1: 11, 2: 13 } as const;
const ACKS_TIMEOUT_MS = 1_000;

/** Errors with which a leader asks for the batch again, because it could not ask the transaction's coordinator. */
const VERIFY_AGAIN: ReadonlySet<number> = new Set([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);
/** Errors after which a client aborts the transaction. */
const ABORT: ReadonlySet<number> = new Set([
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID,
]);

/** Sends the batches of a transaction, each until it is acknowledged. */
export class TransactionalWriter {
  /**
   * Whether a batch was given up though it may be stored. Then the next sequence number is unknown until the producer
   * has a new epoch.
   */
  isUncertain = false;
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly random: SeededRandom;
  private readonly session: TransactionSession;

  constructor(client: KafkaClient, history: ClusterHistory, random: SeededRandom, session: TransactionSession) {
    this.client = client;
    this.history = history;
    this.random = random;
    this.session = session;
  }

  /**
   * Writes `count` records. `giveUpMs`: aborts the transaction if they are not acknowledged by then, and may leave a
   * request on its way.
   */
  async write(
    transaction: Transaction,
    topic: string,
    partition: number,
    count: number,
    giveUpMs: number,
  ): Promise<StepOutcome> {
    const { client, session, random } = this;
    const place = `${topic}-${partition}`;
    const added = await session.addPartition(topic, partition);
    if (added !== 'done') return added;
    const first = transaction.count;
    transaction.count += count;
    const timestamp = client.environment.clock.wallMs();
    const sizeBytes = random.below(100);
    const recordFrom = this.history.ledger.compaction === 'shared keys' ? keyedRecordOf : recordOf;
    const records = Array.from({ length: count }, (_, at) =>
      recordFrom({ producer: transaction.number, number: first + at }, sizeBytes, timestamp),
    );
    const baseSequence = session.nextSequence(place, count);
    const { producerId, epoch: producerEpoch } = session;
    const batch = buildBatch(records, { producerId, producerEpoch, baseSequence, transactional: true });
    const deadline = client.environment.clock.monotonicMs() + giveUpMs;
    for (;;) {
      const answer = await this.send(topic, partition, batch);
      const errorCode = answer?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
      this.history.note(client.name, 'answer', transaction.number, first, errorCode, () => {
        const what = errorCode === ErrorCode.NONE ? `offset ${answer!.baseOffset}` : errorName(errorCode);
        return `records ${first}..${first + count - 1} of transaction ${transaction.number} in ${place}: ${what}`;
      });
      if (errorCode === ErrorCode.NONE) {
        this.history.ledger.acknowledged(transaction, first, count, place, answer!.baseOffset);
        return 'done';
      }
      if (errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return 'done';
      this.isUncertain = true;
      if (FENCED.has(errorCode)) return 'restart';
      if (ABORT.has(errorCode)) return 'abort';
      check(RETRIABLE_PRODUCE_ERRORS.has(errorCode) || VERIFY_AGAIN.has(errorCode), 'service after healing', () => {
        return `${place}: ${errorName(errorCode)} to a transactional batch, which no client sends again`;
      });
      if (client.environment.clock.monotonicMs() > deadline) return 'abort';
      await client.backOff(topic);
      this.isUncertain = false;
    }
  }

  /** Returns the answer of the partition's leader; undefined: there was none. */
  private async send(
    topic: string,
    partition: number,
    batch: Buffer,
  ): Promise<{ readonly errorCode: number; readonly baseOffset: number } | undefined> {
    const { client, session } = this;
    const { leaderId } = client.partition(topic, partition);
    if (leaderId < 0) return undefined;
    const { protocol, transactionalId } = session.terms;
    const { topicId } = client.topic(topic)!;
    const request = {
      transactionalId,
      acks: -1,
      timeoutMs: ACKS_TIMEOUT_MS,
      topicData: [
        {
          ...(protocol === 2 ? { topicId } : { name: topic }),
          partitionData: [{ index: partition, records: Buffer.from(batch) }],
        },
      ],
    };
    const options = { purpose: 'produce', timeoutMs: ACKS_TIMEOUT_MS + client.terms.requestTimeoutMs };
    try {
      const response = await client.call(leaderId, produceApi, VERSIONS[protocol], request, options);
      const answer = response.responses[0]?.partitionResponses[0];
      check(answer !== undefined, 'answers are whole', () => `n${leaderId} says nothing about ${topic}-${partition}`);
      return answer;
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
      return undefined;
    }
  }
}
