import { adviceAfterRestart } from '../../src/cli/commands/cluster/restart-advice.ts';
import { hangingAmong } from '../../src/cli/commands/transaction/transaction-producers.ts';
import { abortInPartition, KafkaError, openProducers, partitionsOf } from '../../src/client/index.ts';
import {
  ApiError,
  CONSUMER_OFFSETS,
  METADATA_TOPIC,
  type TopicImage,
  TRANSACTION_STATE,
} from '../../src/metadata/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { SimClient } from '../restore/sim-client.ts';
import { boundsOf } from '../restore/sim-consumer.ts';
import { SimProducer } from '../restore/sim-producer.ts';
import type { Trace } from '../run/trace.ts';
import { check } from '../run/violation.ts';
import type { SeededRandom } from '../world/random.ts';
import type { Driver } from './driver.ts';
import { PARTITIONS, PAYMENTS, pay, stableOffsetOf, visibleIn } from './payments.ts';
import { NODES, type RecoveryCluster } from './recovery-cluster.ts';

const STATES = {
  [PAYMENTS.name]: 'a partition of a user topic is restarted',
  [CONSUMER_OFFSETS]: 'a partition of __consumer_offsets is restarted',
  [TRANSACTION_STATE]: 'a partition of __transaction_state is restarted',
} as const;
type Topic = keyof typeof STATES;
const TOPICS = Object.keys(STATES) as Topic[];

/** Above all offsets of a run, and above the numbers of the earlier transactions. */
const BEYOND = 5_000;
/** The markers follow the response to EndTxn. */
const MARKERS_MS = 200;

export interface RestartPlan {
  /** Partition 0 of each is lost. */
  readonly topics: readonly Topic[];
  /** The nodes with their replicas. All but the last lose their disks; one at a time, which the metadata survives. */
  readonly holders: readonly number[];
  /** Otherwise the last one is down during the command, and returns with its logs. */
  readonly isLastWiped: boolean;
  /** Each has a transaction open during the loss, and tries to end it afterwards. */
  readonly producers: readonly { readonly protocol: 1 | 2; readonly commits: boolean }[];
}

export function makeRestartPlan(random: SeededRandom): RestartPlan {
  return {
    topics: random.shuffle(TOPICS).slice(0, random.pick([1, 2, 2, 3, 3])),
    holders: random.shuffle(NODES).slice(0, random.between(1, 2)),
    isLastWiped: random.permille(400),
    producers: Array.from({ length: random.between(1, 2) }, () => {
      return { protocol: random.pick([1, 2] as const), commits: random.permille(700) };
    }),
  };
}

/** A partition that the lost node led gets its marker only after an election. */
async function waitForMarkers(client: SimClient): Promise<void> {
  for (const partition of PARTITIONS) await boundsOf(client, { topic: PAYMENTS.name, partition });
  await client.sleep(MARKERS_MS);
}

/** Loses all replicas of some partitions, runs `chronik cluster restart-partition`, and checks what the manual says. */
export class PartitionRestart {
  private readonly plan: RestartPlan;
  private readonly driver: Driver;
  private readonly cluster: RecoveryCluster;
  private readonly trace: Trace;
  /** A node that stays up. */
  private readonly witness: number;
  private producers: readonly SimProducer[] = [];
  /** The numbers of the transactions that consumers must get, by partition. */
  private visible: number[][] = [];
  /** The offset that the group of each producer must have. */
  private readonly offsets = new Map<SimProducer, number>();
  /** The number of each producer's open transaction. */
  private readonly open = new Map<SimProducer, number>();
  private count = BEYOND;

  constructor(plan: RestartPlan, driver: Driver, trace: Trace) {
    this.plan = plan;
    this.driver = driver;
    this.cluster = driver.cluster;
    this.trace = trace;
    this.witness = NODES.find((id) => !plan.holders.includes(id))!;
  }

  async run(): Promise<void> {
    const { plan, driver } = this;
    await this.place();
    await this.asClient('transactions are open', (client) => this.begin(client));
    for (const topic of plan.topics) {
      check(!(await this.restart(topic)), 'only a lost partition is restarted', () => `${topic}-0 has a leader`);
    }
    const epochs = plan.topics.map((topic) => this.leaderOf(topic)!.leaderEpoch);
    await this.loseReplicas();
    for (const [at, topic] of plan.topics.entries()) {
      check(await this.restart(topic), 'service after healing', () => `the restart of ${topic}-0 is refused`);
      this.trace.reach(STATES[topic]);
      await driver.until(() => this.leaderOf(topic) !== undefined, `${topic}-0 has a leader again`);
      const { leaderEpoch } = this.leaderOf(topic)!;
      check(leaderEpoch > epochs[at]!, 'leader epochs rise after a recovery', () => `${topic}-0 has ${leaderEpoch}`);
    }
    await this.asClient('the producers go on', (client) => this.goOn(client));
    if (!plan.isLastWiped) {
      this.trace.reach('a node returns with the log of a restarted partition');
      await driver.start(plan.holders.slice(-1));
    }
    await driver.until(() => this.isWhole(), 'the restarted partitions have regained their replicas');
    await driver.until(() => !NODES.some((id) => this.hasFormerLog(id)), 'no node has a log from before the restart');
    await this.asClient('the transactions are read', (client) => this.checkOutcomes(client));
  }

  private async place(): Promise<void> {
    const { topics, holders } = this.plan;
    const moves = topics.map((topic) => ({ topic, partition: 0, replicas: holders }));
    const outcomes = await this.driver.on(this.witness, ({ parts }) => parts.node.controller.reassign(moves));
    for (const { errorCode, errorMessage } of outcomes)
      if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage);
    await this.driver.until(() => this.isWhole(), 'the replicas are placed');
  }

  private async loseReplicas(): Promise<void> {
    const { plan, driver, cluster } = this;
    cluster.withholdRefills(plan.holders.at(-1)!);
    for (const id of plan.holders) {
      const isLast = id === plan.holders.at(-1);
      cluster.kill(id);
      if (isLast && !plan.isLastWiped) break;
      driver.world.replaceDisk(id);
      await driver.start([id]);
      if (!isLast) await driver.until(() => this.isWhole(plan.topics), 'the other partitions are rebuilt');
    }
    const { state } = this.metadata;
    const isNoticed = (id: number): boolean => cluster.servers.has(id) || !state.brokers.has(id);
    await driver.until(() => plan.holders.every(isNoticed), 'the loss is noticed');
  }

  /** Returns false if the command refuses, because a running node has a replica. */
  private restart(topic: string): Promise<boolean> {
    return this.driver.on(this.witness, async ({ admin }) => {
      try {
        await admin.restartPartition({ topic, partition: 0 }, BEYOND);
        return true;
      } catch (error) {
        if (error instanceof ApiError && error.message.includes('is running and has a replica')) return false;
        throw error;
      }
    });
  }

  private async begin(client: SimClient): Promise<void> {
    this.visible = await Promise.all(PARTITIONS.map(async (partition) => [...(await visibleIn(client, partition))]));
    this.producers = this.plan.producers.map(({ protocol }, at) => new SimProducer(client, `payer-${at}`, protocol));
    for (const producer of this.producers) {
      await this.startAndCommit(producer);
      this.open.set(producer, ++this.count);
      await pay(producer, this.count);
    }
  }

  private async goOn(client: SimClient): Promise<void> {
    const { topics, producers: planned } = this.plan;
    for (const [at, producer] of this.producers.entries()) {
      producer.client = client;
      const { commits } = planned[at]!;
      try {
        await producer.end(commits);
        if (commits) this.expect(producer, this.open.get(producer)!);
      } catch (error) {
        // Its coordinator is gone, or a new one with another wall clock has aborted it as timed out.
        if (!(error instanceof KafkaError)) throw error;
      }
    }
    if (topics.includes(CONSUMER_OFFSETS)) this.offsets.clear();
    if (topics.includes(PAYMENTS.name)) {
      this.visible[0] = [];
      const { startOffset } = await boundsOf(client, { topic: PAYMENTS.name, partition: 0 });
      check(startOffset === BEYOND, 'lost offsets are not used again', () => `the log starts at ${startOffset}`);
    }
    await waitForMarkers(client);
    // The operator does only what the command says.
    if (topics.some((topic) => adviceAfterRestart(topic)?.includes('find-hanging'))) await this.abortHanging(client);
    await this.checkOutcomes(client);
    for (const producer of this.producers) await this.startAndCommit(producer);
    await waitForMarkers(client);
  }

  /** `chronik transaction find-hanging`, and `abort` for each line. */
  private async abortHanging(client: SimClient): Promise<void> {
    const open = await openProducers(client, await partitionsOf(client, TOPICS));
    for (const { producer } of await hangingAmong(client, open)) {
      this.trace.reach('an operator aborts a transaction that has lost its coordinator');
      await abortInPartition(client, producer);
    }
  }

  private async startAndCommit(producer: SimProducer): Promise<void> {
    await producer.start();
    await pay(producer, ++this.count);
    await producer.end(true);
    this.expect(producer, this.count);
  }

  private expect(producer: SimProducer, number: number): void {
    for (const numbers of this.visible) numbers.push(number);
    this.offsets.set(producer, number);
  }

  private async checkOutcomes(client: SimClient): Promise<void> {
    for (const partition of PARTITIONS) {
      const [found, wanted] = [await visibleIn(client, partition), this.visible[partition]!];
      check(found.toSorted().join() === wanted.toSorted().join(), 'a restart gives up only its partition', () => {
        return `partition ${partition} shows the transactions ${found}, not ${wanted}`;
      });
    }
    for (const producer of this.producers) {
      const { transactionalId } = producer.identity;
      const [found, wanted] = [await stableOffsetOf(client, transactionalId), this.offsets.get(producer) ?? -1];
      check(found === wanted, 'committed offsets are kept', () => `${transactionalId} is at ${found}, not ${wanted}`);
    }
  }

  /** Whether the metadata and all partitions, but for partition 0 of `except`, have all their replicas. */
  private isWhole(except: readonly string[] = []): boolean {
    const { topics, holders } = this.plan;
    const isComplete = ({ name, partitions }: TopicImage): boolean =>
      partitions.every(({ partition, replicas }) => {
        if (partition === 0 && except.includes(name)) return true;
        const wanted = partition === 0 && topics.includes(name as Topic) ? holders : NODES;
        return replicas.length === wanted.length && this.areVoters(replicas, name, partition);
      });
    return this.areVoters(NODES, METADATA_TOPIC, 0) && this.metadata.state.topics().every(isComplete);
  }

  /** Asks each of them: the leader lists a new voter before the others know it, and its loss then leaves no majority. */
  private areVoters(ids: readonly number[], topic: string, partition: number): boolean {
    const knows = (id: number): boolean => {
      const membership = this.cluster.replica(id, topic, partition)?.status.membership;
      return membership?.votersOutgoing.length === 0 && membership.voters.toSorted().join() === ids.toSorted().join();
    };
    return ids.every(knows) && this.leaderOf(topic, partition) !== undefined;
  }

  /** Whether the node has a replica or a segment file from before the restart. */
  private hasFormerLog(id: number): boolean {
    const paths = this.driver.world.disk(id).paths();
    return this.plan.topics.some((topic) => {
      const segments = paths.filter((path) => path.startsWith(`${topic}-0/`) && path.endsWith('.log'));
      const starts = segments.map((path) => Number.parseInt(path.split('/')[1]!, 10));
      return Math.min(...starts, this.cluster.replica(id, topic)?.status.logStartOffset ?? BEYOND) < BEYOND;
    });
  }

  private leaderOf(topic: string, partition = 0) {
    return NODES.map((id) => this.cluster.replica(id, topic, partition)?.status).find((status) => status?.isLeader);
  }

  private get metadata() {
    return this.cluster.servers.get(this.witness)!.parts.node.metadata;
  }

  private asClient(what: string, work: (client: SimClient) => Promise<void>): Promise<void> {
    return this.driver.asClient([this.witness], what, work);
  }
}
