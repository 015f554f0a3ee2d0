import { addOffsetsToTxnApi } from '../../../src/protocol/generated/add-offsets-to-txn.ts';
import { addPartitionsToTxnApi } from '../../../src/protocol/generated/add-partitions-to-txn.ts';
import { endTxnApi } from '../../../src/protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../../src/protocol/generated/init-producer-id.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { check } from '../../run/violation.ts';
import type { SeededRandom } from '../../world/random.ts';
import { NoAnswer } from '../broker-connection.ts';
import { errorName } from '../error-name.ts';
import { FIND_AGAIN } from '../group-member.ts';
import type { ClusterHistory } from '../history.ts';
import type { KafkaClient } from '../kafka-client.ts';
import type { Transaction } from './ledger.ts';

/** How a producer uses transactions. Times in milliseconds. */
export interface TransactionTerms {
  readonly transactionalId: string;
  /** 1: partitions and groups are added explicitly. 2 (KIP-890): requests add them, and each end raises the epoch. */
  readonly protocol: 1 | 2;
  readonly timeoutMs: number;
}

/**
 * How a step of a transaction ended: it is done; the transaction must be aborted; or the producer must start again,
 * because another one has taken over or the coordinator has aborted the transaction.
 */
export type StepOutcome = 'done' | 'abort' | 'restart';

const VERSIONS = {
  1: { init: 4, end: 4 },
  2: { init: 5, end: 5 },
} as const;
const ADD_PARTITIONS_VERSION = 3;
const ADD_OFFSETS_VERSION = 3;
const TRANSACTION = 1;
const PURPOSE = 'transaction';

const WAIT: ReadonlySet<number> = new Set([ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]);
export const FENCED: ReadonlySet<number> = new Set([
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.INVALID_TXN_STATE,
]);

interface Answer {
  readonly errorCode: number;
  /** Only answers that give a producer its identity have these. */
  readonly producerId?: number;
  readonly producerEpoch?: number;
}

/** What a producer agrees with the coordinator of its transactional id. */
export class TransactionSession {
  readonly terms: TransactionTerms;
  producerId = -1;
  epoch = -1;
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly random: SeededRandom;
  private coordinator = -1;
  /** Partitions and groups that the coordinator knows to be in the transaction. */
  private readonly added = new Set<string>();
  /** The next sequence numbers, by partition. */
  private readonly sequences = new Map<string, number>();

  constructor(client: KafkaClient, history: ClusterHistory, random: SeededRandom, terms: TransactionTerms) {
    this.client = client;
    this.history = history;
    this.random = random;
    this.terms = terms;
  }

  /** Whether requests for the current transaction may have reached the coordinator. */
  get isOpen(): boolean {
    return this.added.size > 0;
  }

  /**
   * Starts a producer, which ends the transaction of the former one. `mayContinue`: asks for a newer epoch of the same
   * producer id instead, as clients do after an error (KIP-360); another producer may have been faster.
   */
  async start(mayContinue: boolean): Promise<boolean> {
    const { producerId, epoch: producerEpoch, terms } = this;
    const before = mayContinue && producerId >= 0 ? { producerId, producerEpoch } : {};
    const request = { transactionalId: terms.transactionalId, transactionTimeoutMs: terms.timeoutMs, ...before };
    const outcome = await this.ask('start', (nodeId) => {
      return this.client.call(nodeId, initProducerIdApi, VERSIONS[terms.protocol].init, request, { purpose: PURPOSE });
    });
    if (outcome !== 'done') this.producerId = -1;
    return outcome === 'done';
  }

  /** Adds a partition to the transaction before its first record. With protocol 2, the leader does that. */
  async addPartition(topic: string, partition: number): Promise<StepOutcome> {
    const key = `${topic}-${partition}`;
    if (this.added.has(key)) return 'done';
    this.added.add(key);
    if (this.terms.protocol === 2) return 'done';
    return this.ask(`add ${key}`, async (nodeId) => {
      const request = {
        v3AndBelowTransactionalId: this.terms.transactionalId,
        v3AndBelowProducerId: this.producerId,
        v3AndBelowProducerEpoch: this.epoch,
        v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
      };
      const options = { purpose: PURPOSE };
      const answer = await this.client.call(nodeId, addPartitionsToTxnApi, ADD_PARTITIONS_VERSION, request, options);
      const result = answer.resultsByTopicV3AndBelow[0]?.resultsByPartition[0];
      check(result !== undefined, 'answers are whole', () => `n${nodeId} does not say whether ${key} was added`);
      return { errorCode: result.partitionErrorCode };
    });
  }

  /** Adds the offsets of a group to the transaction. With protocol 2, the group's coordinator does that. */
  async addGroup(groupId: string): Promise<StepOutcome> {
    const key = `group ${groupId}`;
    if (this.added.has(key)) return 'done';
    this.added.add(key);
    if (this.terms.protocol === 2) return 'done';
    return this.ask(`add ${key}`, (nodeId) => {
      const { transactionalId } = this.terms;
      const request = { transactionalId, producerId: this.producerId, producerEpoch: this.epoch, groupId };
      return this.client.call(nodeId, addOffsetsToTxnApi, ADD_OFFSETS_VERSION, request, { purpose: PURPOSE });
    });
  }

  /**
   * Commits or aborts the transaction, and asks again until the coordinator has answered. If another producer takes over
   * meanwhile, only readers learn how the transaction ended.
   */
  async end(transaction: Transaction, committed: boolean): Promise<StepOutcome> {
    const { client, history, terms } = this;
    if (!this.isOpen) return 'done';
    const request = {
      transactionalId: terms.transactionalId,
      producerId: this.producerId,
      producerEpoch: this.epoch,
      committed,
    };
    if (committed) transaction.isCommitAsked = true;
    const what = `${committed ? 'commit' : 'abort'} transaction ${transaction.number}`;
    const outcome = await this.ask(what, (nodeId) => {
      return client.call(nodeId, endTxnApi, VERSIONS[terms.protocol].end, request, { purpose: PURPOSE });
    });
    this.added.clear();
    if (outcome === 'done') {
      history.ledger.decided(transaction, committed ? 'committed' : 'aborted', 'answered to its producer');
    }
    return outcome;
  }

  /** Returns the sequence number of the next batch for a partition, which has `count` records. */
  nextSequence(place: string, count: number): number {
    const next = this.sequences.get(place) ?? 0;
    this.sequences.set(place, next + count);
    return next;
  }

  /** Leaves the transaction open, as a producer that dies. */
  abandon(): void {
    this.added.clear();
    this.producerId = -1;
  }

  private async ask(what: string, request: (nodeId: number) => Promise<Answer>): Promise<StepOutcome> {
    const { client, terms } = this;
    for (;;) {
      if (this.coordinator < 0) {
        this.coordinator = (await client.findCoordinator(terms.transactionalId, TRANSACTION)) ?? -1;
      }
      const nodeId = this.coordinator;
      const answer = nodeId < 0 ? undefined : await this.answerOf(nodeId, request);
      this.note(what, answer?.errorCode);
      const errorCode = answer?.errorCode ?? ErrorCode.NOT_COORDINATOR;
      if (errorCode === ErrorCode.NONE) {
        this.identify(answer!);
        return 'done';
      }
      if (errorCode === ErrorCode.TRANSACTION_ABORTABLE) return 'abort';
      if (FENCED.has(errorCode)) {
        this.producerId = -1;
        return 'restart';
      }
      check(FIND_AGAIN.has(errorCode) || WAIT.has(errorCode), 'service after healing', () => {
        return `n${nodeId} answers ${errorName(errorCode)} to "${what}" of ${terms.transactionalId}, after which no client tries again`;
      });
      if (FIND_AGAIN.has(errorCode)) {
        this.coordinator = -1;
        await client.backOff();
      } else await client.sleep(this.random.between(5, 20));
    }
  }

  private async answerOf(nodeId: number, request: (nodeId: number) => Promise<Answer>): Promise<Answer | undefined> {
    try {
      return await request(nodeId);
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
      return undefined;
    }
  }

  /** Takes over a new producer id or epoch, with which sequence numbers begin at 0. */
  private identify({ producerId = -1, producerEpoch = -1 }: Answer): void {
    if (producerId < 0 || (producerId === this.producerId && producerEpoch === this.epoch)) return;
    this.producerId = producerId;
    this.epoch = producerEpoch;
    this.sequences.clear();
  }

  private note(what: string, errorCode: number | undefined): void {
    const { client, history, terms, producerId, epoch, coordinator } = this;
    history.note(client.name, 'transaction', producerId, epoch, errorCode ?? -1, () => {
      const answer = errorCode === undefined ? 'no answer' : errorName(errorCode);
      return `${what} as producer ${producerId} epoch ${epoch} of ${terms.transactionalId} on n${coordinator}: ${answer}`;
    });
  }
}
