import { KafkaError, type TopicPartition } from '../../src/client/index.ts';
import type { Trace } from '../run/trace.ts';
import { check } from '../run/violation.ts';
import type { History } from './history.ts';
import type { Moment, Moments } from './moments.ts';
import type { RestorePlan } from './restore-plan.ts';
import type { SimClient } from './sim-client.ts';
import { readCommitted } from './sim-consumer.ts';
import { SimProducer } from './sim-producer.ts';

/** Producers that run while a cluster is restored: early ones of the new cluster, and those of the old one. */
export class CrossingProducers {
  private readonly plan: RestorePlan;
  /** Of the new cluster. */
  private readonly client: SimClient;
  private readonly trace: Trace;
  private readonly early: SimProducer[] = [];
  /** The keys of acknowledged records. */
  private readonly written: string[] = [];

  constructor(plan: RestorePlan, client: SimClient, trace: Trace) {
    this.plan = plan;
    this.client = client;
    this.trace = trace;
  }

  /** Starts each early producer whose moment is chosen, when it has come. */
  async start(moments: Moments, isChosen: (moment: Moment) => boolean): Promise<void> {
    const chosen = this.plan.earlyProducers.filter(({ startsAt }) => isChosen(startsAt));
    await Promise.all(
      chosen.map(async ({ transactionalId, startsAt }) => {
        await moments.until(startsAt);
        const producer = new SimProducer(this.client, transactionalId, this.plan.transactionProtocol);
        await producer.start();
        this.early.push(producer);
      }),
    );
  }

  /** Each producer writes to a restored partition, and consumers get all that is acknowledged. */
  async check(history: History, place: TopicPartition): Promise<void> {
    const { client, early, trace } = this;
    const oldIds = history.producers.flatMap(({ ids }) => [...ids]);
    for (const producer of early) {
      const failure = await this.write(producer, place);
      if (failure === undefined) trace.reach('a producer writes with an id from before the end of the restore');
      // A transactional id expires after a week.
      else if (producer.isTransactional && this.plan.idleDays.after > 0) await this.restart(producer, place);
      else throw failure;
    }
    for (const producer of history.running) {
      producer.client = client;
      producer.ids.clear();
      const goesOn = (await this.write(producer, place)) === undefined;
      trace.reach(`a producer of the old cluster ${goesOn ? 'goes on with its id' : 'has to start again'}`);
      if (!goesOn) await this.restart(producer, place);
    }
    // The markers follow the response.
    await client.sleep(100);
    const keys = (await readCommitted(client, place, 1 << 20)).map(({ key }) => key);
    const lacking = this.written.filter((key) => !keys.includes(key));
    check(lacking.length === 0, 'acknowledged records survive', () => `${place.topic} lacks ${lacking}`);
    const reused = [...early, ...history.running].flatMap(({ ids }) => [...ids]).filter((id) => oldIds.includes(id));
    check(reused.length === 0, 'producer ids are not used again', () => `both clusters gave out ${reused}`);
  }

  private async restart(producer: SimProducer, place: TopicPartition): Promise<void> {
    await producer.start();
    const failure = await this.write(producer, place);
    check(failure === undefined, 'a restarted producer can write', () => `${failure}`);
  }

  private async write(producer: SimProducer, place: TopicPartition): Promise<KafkaError | undefined> {
    const key = `crossing-${this.written.length}`;
    const record = { key: Buffer.from(key), value: Buffer.from(key), timestamp: this.client.clock.wallMs() };
    try {
      await producer.send(place, [record]);
      if (producer.isTransactional) await producer.end(true);
    } catch (error) {
      if (error instanceof KafkaError) return error;
      throw error;
    }
    this.written.push(key);
    return undefined;
  }
}
