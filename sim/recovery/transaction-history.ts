import { KafkaError } from '../../src/client/index.ts';
import type { RecoveryPlan } from '../../src/cluster/index.ts';
import { eachStoredRecord } from '../../src/coordinator/stored-records.ts';
import { isEnding } from '../../src/coordinator/transaction/core/model.ts';
import { transactionCodec } from '../../src/coordinator/transaction/record-codec.ts';
import { CONSUMER_OFFSETS, TRANSACTION_STATE } from '../../src/metadata/index.ts';
import { offsetFetchApi } from '../../src/protocol/generated/offset-fetch.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { LogEndings } from '../../src/server/recover/log-endings.ts';
import { FENCED } from '../client/transactions/transaction-session.ts';
import type { SeededRandom } from '../random.ts';
import type { SimClient } from '../restore/sim-client.ts';
import { boundsOf, readCommitted } from '../restore/sim-consumer.ts';
import { SimProducer } from '../restore/sim-producer.ts';
import { check } from '../violation.ts';
import type { Lag } from './recovery-cluster.ts';

export const PAYMENTS = { name: 'payments', partitions: 2 } as const;
const PARTITIONS = [0, 1];

export interface TransactionsPlan {
  /** Each transaction writes to all partitions and commits an offset. Only the last one can stay open. */
  readonly producers: readonly { readonly protocol: 1 | 2; readonly ends: readonly ('commit' | 'abort' | 'open')[] }[];
  /** The survivor's lag in each partition of the transactions. */
  readonly lags: readonly Lag[];
  /** Its log of the coordinator ends with a decision, which a random offset rarely does. */
  readonly endsWithDecision: boolean;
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
  const lags = PARTITIONS.map((partition) => lag(PAYMENTS.name, partition, 2));
  return {
    producers,
    lags: [...lags, lag(CONSUMER_OFFSETS, 0, 2), lag(TRANSACTION_STATE, 0, 5)],
    endsWithDecision: random.below(3) > 0,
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
  private readonly written: Written[] = [];
  /** The endings of each attempt to recover. */
  private readonly reports: LogEndings[] = [];
  /** Where the survivor's logs ended, by partition. */
  private endOffsets: readonly number[] | undefined;
  private count = 0;

  constructor(plan: TransactionsPlan) {
    this.plan = plan;
  }

  /** Makes the coordinators create their topics. */
  async prepare(client: SimClient): Promise<void> {
    for (const keyType of [0, 1]) await client.retry(() => client.coordinator('any', keyType));
  }

  /** Whether the survivor's log of a topic may end with this batch. */
  mayBeLast(topic: string, batch: Buffer): boolean {
    if (topic !== TRANSACTION_STATE || !this.plan.endsWithDecision) return true;
    let hasDecision = false;
    eachStoredRecord(batch, (key, bytes) => {
      const transaction = transactionCodec.decode(key, bytes)?.value;
      if (transaction && isEnding(transaction)) hasDecision = true;
    });
    return hasDecision;
  }

  async write(client: SimClient): Promise<void> {
    await Promise.all(
      this.plan.producers.map(async ({ protocol, ends }, at) => {
        const producer = new SimProducer(client, idOf(at), protocol);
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
    const records = [{ key: null, value: Buffer.from(String(number)) }];
    const offsets: number[] = [];
    let failure: KafkaError | undefined;
    try {
      for (const partition of PARTITIONS)
        offsets.push(await producer.send({ topic: PAYMENTS.name, partition }, records));
      await producer.sendOffset(PAYMENTS.name, number);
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

/** The numbers of the transactions that a consumer of committed records gets. */
async function visibleIn(client: SimClient, partition: number): Promise<readonly number[]> {
  const place = { topic: PAYMENTS.name, partition };
  const { stableOffset, highWatermark } = await boundsOf(client, place);
  check(stableOffset === highWatermark, 'a recovery leaves no transaction open', () => {
    return `partition ${partition} is stable up to ${stableOffset}, and ends at ${highWatermark}`;
  });
  return (await readCommitted(client, place, 1 << 20)).map(({ value }) => Number(value));
}

function stableOffsetOf(client: SimClient, groupId: string): Promise<number> {
  const request = { groupId, topics: [{ name: PAYMENTS.name, partitionIndexes: [0] }], requireStable: true };
  return client.retry(async () => {
    const answer = await (await client.coordinator(groupId)).ask(offsetFetchApi, request, 7);
    if (answer.errorCode !== ErrorCode.NONE) throw new KafkaError(answer.errorCode);
    const { errorCode, committedOffset } = answer.topics[0]!.partitions[0]!;
    check(
      errorCode === ErrorCode.NONE,
      'a recovery leaves no transaction open',
      () => `${groupId}: error ${errorCode}`,
    );
    return committedOffset;
  });
}
