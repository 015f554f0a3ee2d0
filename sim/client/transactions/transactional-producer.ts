import type { SeededRandom } from '../../world/random.ts';
import type { ClusterHistory } from '../history.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { ORDERS } from '../topic-names.ts';
import { type StepOutcome, TransactionSession, type TransactionTerms } from './transaction-session.ts';
import { TransactionalWriter } from './transactional-writer.ts';

export interface TransactionalProducerPlan extends TransactionTerms {
  /** Chance per thousand transactions that the producer aborts one, or dies in it and starts again. */
  readonly abortPermille: number;
  readonly deathPermille: number;
  readonly batchesMax: number;
  readonly thinkMs: number;
}

/** Writes orders in transactions over several partitions. */
export class TransactionalProducer {
  isDone = false;
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly random: SeededRandom;
  private readonly plan: TransactionalProducerPlan;
  private readonly session: TransactionSession;
  private readonly writer: TransactionalWriter;

  constructor(client: KafkaClient, history: ClusterHistory, random: SeededRandom, plan: TransactionalProducerPlan) {
    this.client = client;
    this.history = history;
    this.random = random;
    this.plan = plan;
    this.session = new TransactionSession(client, history, random, plan);
    this.writer = new TransactionalWriter(client, history, random, this.session);
    history.ledger.writes(ORDERS, 1);
  }

  async run(): Promise<void> {
    const { client, plan, random, session } = this;
    while (!client.isStopping) {
      if (session.producerId < 0 || this.writer.isUncertain) {
        const isStarted = await session.start(random.permille(500));
        this.writer.isUncertain = false;
        if (!isStarted) continue;
      }
      const outcome = await this.transact(random.permille(plan.deathPermille));
      // Producers that share a transactional id would otherwise do nothing but fence each other.
      if (outcome === 'restart') await client.sleep(random.between(0, plan.timeoutMs));
      await client.sleep(random.heavyTailed(plan.thinkMs / 4, plan.thinkMs * 4));
    }
    // Nobody but the coordinator can end this one.
    if (plan.deathPermille > 0 && session.producerId >= 0) await this.transact(true);
    this.history.ledger.writes(ORDERS, -1);
    this.isDone = true;
  }

  /** Runs one transaction. `isDying`: leaves it open. */
  private async transact(isDying: boolean): Promise<StepOutcome> {
    const { client, history, plan, random, session, writer } = this;
    const transaction = history.ledger.begin(history.newProducer(), client.name);
    const partitions = client.topic(ORDERS)!.partitions.length;
    let outcome: StepOutcome = 'done';
    for (let left = random.between(1, plan.batchesMax); left > 0 && outcome === 'done'; left--) {
      const giveUpMs = random.pick([0, plan.timeoutMs, plan.timeoutMs * 4]);
      outcome = await writer.write(transaction, ORDERS, random.below(partitions), random.between(1, 3), giveUpMs);
    }
    if (isDying) {
      session.abandon();
      return 'restart';
    }
    if (outcome === 'restart') return outcome;
    const isCommitted = outcome === 'done' && !random.permille(plan.abortPermille);
    const ended = await session.end(transaction, isCommitted);
    // The commit was refused for good, so the transaction must be aborted.
    return ended === 'abort' ? session.end(transaction, false) : ended;
  }
}
