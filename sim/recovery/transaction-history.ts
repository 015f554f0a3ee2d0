import { KafkaError } from '../../src/client/index.ts';
import type { RecoveryPlan } from '../../src/cluster/index.ts';
import { eachStoredRecord } from '../../src/coordinator/stored-records.ts';
import { isEnding } from '../../src/coordinator/transaction/core/model.ts';
import { transactionCodec } from '../../src/coordinator/transaction/record-codec.ts';
import { CONSUMER_OFFSETS, TRANSACTION_STATE } from '../../src/metadata/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import type { LogEndings } from '../../src/server/recover/log-endings.ts';
import { FENCED } from '../client/transactions/transaction-session.ts';
import type { SimClient } from '../restore/sim-client.ts';
import { SimProducer } from '../restore/sim-producer.ts';
import type { Trace } from '../run/trace.ts';
import { check } from '../run/violation.ts';
import type { SeededRandom } from '../world/random.ts';
import { PARTITIONS, PAYMENTS, pay, stableOffsetOf, visibleIn } from './payments.ts';
import type { Lag } from './recovery-cluster.ts';

export interface TransactionsPlan {
  /** Each transaction writes to all partitions and commits an offset. Only the last one can stay open. */
  readonly producers: readonly { readonly protocol: 1 | 2; readonly ends: readonly ('commit' | 'abort' | 'open')[] }[];
  /** The survivor's lag in each partition of the transactions. */
  readonly lags: readonly AimedLag[];
}

interface AimedLag extends Lag {
  /**
   * The log ends with the record or decision of this transaction of the first producer, counted from 0. Random offsets
   * rarely leave neighbouring transactions of one producer unfinished in two logs.
   */
  readonly round?: number;
}

export function makeTransactionsPlan(random: SeededRandom): TransactionsPlan {
  const count = random.between(2, 8);
  const producers = Array.from({ length: random.between(1, 4) }, () => ({
    protocol: random.pick([1, 2] as const),
    ends: [
      ...Array.from({ length: count - 1 }, () => random.pick(['commit', 'abort'] as const)),
      random.pick(['commit', 'abort', 'open'] as const),
    ],
  }));
  // A transaction takes two offsets in a partition and five in the coordinator's log. Some survivors miss nothing.
  const lag = (topic: string, partition: number, offsets: number) => {
    return { topic, partition, offset: random.between(1, Math.ceil(1.2 * offsets * count * producers.length)) };
  };
  const offsetsLag = lag(CONSUMER_OFFSETS, 0, 2);
  if (random.permille(250)) {
    const lags = PARTITIONS.map((partition) => lag(PAYMENTS.name, partition, 2));
    return { producers, lags: [...lags, offsetsLag, lag(TRANSACTION_STATE, 0, 5)] };
  }
  const decided = random.below(Math.ceil(count / 2));
  const lags = PARTITIONS.map((partition) => {
    const round = random.pick([decided - 1, decided - 1, decided, decided + 1, decided + 1, count - 1]);
    return { topic: PAYMENTS.name, partition, offset: 0, round };
  });
  return {
    producers,
    lags: [...lags, offsetsLag, { topic: TRANSACTION_STATE, partition: 0, offset: 0, round: decided }],
  };
}

interface Written {
  readonly transactionalId: string;
  readonly producerId: number;
  /** Unique in a run: the value of its records, and the offset that it commits. */
  readonly number: number;
  /** By partition. */
  readonly offsets: readonly number[];
  readonly isCommitted: boolean;
  readonly failure: KafkaError | undefined;
}

/** Runs the transactions of a plan, and checks what a recovery has made of them. */
export class TransactionHistory {
  private readonly plan: TransactionsPlan;
  private readonly trace: Trace;
  private readonly written: Written[] = [];
  /** The endings of each attempt to recover. */
  private readonly reports: LogEndings[] = [];
  /** Where the survivor's logs ended, by partition. */
  private endOffsets: readonly number[] | undefined;
  private first: SimProducer | undefined;
  private count = 0;

  constructor(plan: TransactionsPlan, trace: Trace) {
    this.trace = trace;
    this.plan = plan;
  }

  /** Makes the coordinators create their topics. */
  async prepare(client: SimClient): Promise<void> {
    for (const keyType of [0, 1]) await client.retry(() => client.coordinator('any', keyType));
  }

  /** Whether the survivor's log may end with this batch. */
  mayBeLast({ topic, round }: AimedLag, batch: Buffer): boolean {
    if (round === undefined) return true;
    if (this.first === undefined) return false;
    const { transactionalId, producerId } = this.first.identity;
    if (this.written.filter((each) => each.transactionalId === transactionalId).length < round) return false;
    if (topic !== TRANSACTION_STATE)
      return !batchHeader.isControl(batch, 0) && batchHeader.producerId(batch, 0) === producerId;
    let hasDecision = false;
    eachStoredRecord(batch, (key, bytes) => {
      const transaction = transactionCodec.decode(key, bytes)?.value;
      if (transaction?.producerId === producerId && isEnding(transaction)) hasDecision = true;
    });
    return hasDecision;
  }

  async write(client: SimClient): Promise<void> {
    await Promise.all(
      this.plan.producers.map(async ({ protocol, ends }, at) => {
        const producer = new SimProducer(client, idOf(at), protocol);
        this.first ??= producer;
        await producer.start();
        for (const end of ends) {
          const { failure } = await this.transact(producer, end);
          if (failure === undefined) continue;
          // The wall clocks differ, so a new coordinator can abort a transaction as timed out.
          if (!FENCED.has(failure.code)) throw failure;
          await producer.start();
        }
      }),
    );
  }

  planned({ partitions }: RecoveryPlan, endings: LogEndings): void {
    this.endOffsets ??= partitions.filter(({ topic }) => topic === PAYMENTS.name).map(({ endOffset }) => endOffset);
    this.reports.push(endings);
    for (const { commits } of [...endings].flatMap(([, { transactions }]) => transactions)) {
      this.trace.reach(`a recovery ${commits ? 'commits' : 'aborts'} an open transaction`);
    }
  }

  /** Checks the recovered cluster before any producer has started again. */
  async checkOutcomes(client: SimClient): Promise<void> {
    for (const partition of PARTITIONS) {
      const visible = await visibleIn(client, partition);
      for (const each of this.written) {
        const isVisible = visible.includes(each.number);
        const describe = (): string =>
          `transaction ${each.number} of ${each.transactionalId} in partition ${partition}`;
        check(each.isCommitted || !isVisible, 'a recovery commits only what was committed', describe);
        const isHidden = each.isCommitted && !isVisible && each.offsets[partition]! < this.endOffsets![partition]!;
        if (isHidden) this.trace.reach('a recovery hides a committed transaction');
        check(!isHidden || this.isReported(each, partition), 'the report names split transactions', describe);
      }
    }
    for (const groupId of this.plan.producers.map((_, at) => idOf(at))) {
      const offset = await stableOffsetOf(client, groupId);
      const isCommitted = offset === -1 || this.written.some((each) => each.number === offset && each.isCommitted);
      check(isCommitted, 'a recovery commits only what was committed', () => `offset ${offset} of ${groupId}`);
    }
  }

  /** Each producer commits a transaction at its first start. */
  async checkRestarts(client: SimClient): Promise<void> {
    for (const [at, { protocol }] of this.plan.producers.entries()) {
      const producer = new SimProducer(client, idOf(at), protocol);
      await producer.start();
      const { number, failure } = await this.transact(producer, 'commit');
      check(failure === undefined, 'a restarted producer can write', () => `${idOf(at)}: ${failure}`);
      // The markers follow the response.
      await client.sleep(200);
      for (const partition of PARTITIONS) {
        const isVisible = (await visibleIn(client, partition)).includes(number);
        check(isVisible, 'a restarted producer can write', () => `${idOf(at)} is missing in partition ${partition}`);
      }
    }
  }

  private async transact(producer: SimProducer, end: 'commit' | 'abort' | 'open'): Promise<Written> {
    const { transactionalId, producerId } = producer.identity;
    const number = ++this.count;
    const offsets: number[] = [];
    let failure: KafkaError | undefined;
    try {
      await pay(producer, number, offsets);
      if (end !== 'open') await producer.end(end === 'commit');
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      failure = error;
    }
    const isCommitted = end === 'commit' && failure === undefined;
    this.written.push({ transactionalId, producerId, number, offsets, isCommitted, failure });
    return this.written.at(-1)!;
  }

  private isReported({ producerId, offsets }: Written, partition: number): boolean {
    return this.reports
      .flatMap((endings) => [...endings])
      .filter(([planned]) => planned.topic === PAYMENTS.name && planned.partition === partition)
      .flatMap(([, { transactions }]) => transactions)
      .some(({ commits, producer }) => {
        return !commits && producer.producerId === producerId && producer.currentTxnStartOffset === offsets[partition];
      });
  }
}

function idOf(producer: number): string {
  return `producer-${producer}`;
}
