import { countNodes, METADATA_TOPIC } from '../../src/metadata/index.ts';
import type { RaftPartition } from '../../src/replication/index.ts';
import type { ClusterHistory } from '../client/history.ts';
import { KafkaClient } from '../client/kafka-client.ts';
import { Producer } from '../client/producer.ts';
import { EVENTS, EXPIRING } from '../client/topic-names.ts';
import { check } from '../run/violation.ts';
import { SeededRandom } from '../world/random.ts';
import type { Actor } from './actor.ts';
import type { BrokerNode } from './broker-node.ts';
import { patientProducer } from './cluster-clients.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { ClusterStream } from './cluster-swarm.ts';
import { type GroupFacts, nameOf } from './replica-watch.ts';
import type { SimCluster } from './sim-cluster.ts';
import type { Stage } from './stage.ts';
import { segmentStarts } from './verify-store.ts';

const INVARIANT = 'progress with a healthy majority';
/** Records with a longer retention are not waited for. */
const RETENTION_MS_MAX = 5_000;
/** By then, nodes have restored the connections that faults have broken. */
const RECONNECTED_US = 2_000_000;

/** How many snapshots a replica had installed when it was first seen in this term. */
interface Copies {
  readonly term: number;
  readonly before: number;
}

/** Requires writes, changes of the metadata, transactions, moves and retention to progress, while clients go on. */
export class ProgressCheck {
  /** Producers that write one batch. Those of partitions without a majority end after healing. */
  readonly probes: Actor[] = [];
  private readonly plan: ClusterPlan;
  private readonly stage: Stage;
  private readonly cluster: SimCluster;
  private readonly history: ClusterHistory;
  private absent: BrokerNode | undefined;

  constructor(plan: ClusterPlan, stage: Stage, cluster: SimCluster, history: ClusterHistory) {
    this.plan = plan;
    this.stage = stage;
    this.cluster = cluster;
    this.history = history;
  }

  /** For all partitions that have a majority without this node. */
  async requireWithout(absent: BrokerNode | undefined): Promise<void> {
    this.absent = absent;
    if (absent !== undefined && this.isHealthy(this.groups(METADATA_TOPIC)[0]!)) {
      await this.requireWrites();
      this.history.trace.reach('writes progress while a node stays away');
      await this.requireMetadata();
      await this.requireTransactions();
      await this.requireMoves();
      // A node with a full disk asks for snapshots once it is behind the start of the log.
      const rounds = this.plan.outage?.kind === 'low-disk' ? 3 : 1;
      for (let round = 0; round < rounds; round++) {
        if (rounds > 1) await this.requireWrites(EXPIRING);
        await this.requireRetention();
      }
    }
    this.absent = undefined;
  }

  async requireWrites(topic = EVENTS): Promise<void> {
    const probes = this.groups(topic).map((group) => [group, this.probe(topic, group.partition)] as const);
    await this.stage.settle(INVARIANT, () => {
      const [stalled] = probes.find(([group, { isDone }]) => !isDone && this.isWritable(group)) ?? [];
      return stalled && `${nameOf(stalled)} acknowledges nothing${this.circumstances}`;
    });
  }

  /** Includes the rebuilding of lost replicas. */
  async requireMoves(): Promise<void> {
    const calmFromUs = this.history.nowUs + RECONNECTED_US;
    const copies = new Map<RaftPartition, Copies>();
    await this.stage.settle(this.absent === undefined ? 'moves finish' : INVARIANT, () => {
      if (this.absent === undefined && this.history.nowUs >= calmFromUs) this.checkCopies(copies);
      for (const group of this.groups()) {
        const assignment = this.cluster.watch.metadata!.state.assignment(group.topicId, group.partition);
        if (assignment === undefined || (assignment.target === undefined && assignment.lost.length === 0)) continue;
        const { target = assignment.replicas, lost } = assignment;
        const isAbsent = (id: number): boolean =>
          [this.absent, ...(this.absent?.further ?? [])].some((loop) => loop?.id === id);
        if (!this.isHealthy(group) || [...target, ...lost].some(isAbsent)) continue;
        return `${nameOf(group)} does not get its replicas${this.circumstances}: ${JSON.stringify({ assignment, members: group.membership })}`;
      }
      return this.absent === undefined ? this.findTooFewReplicas() : undefined;
    });
  }

  /** The balancer must restore the replication factor, unless an operator has changed it or holds an upgrade. */
  private findTooFewReplicas(): string | undefined {
    const { settings, faults, nodes } = this.plan;
    const isOverruled = faults.some(({ kind }) => kind === 'reassign');
    if (settings?.['balancer.enable'] !== true || isOverruled) return undefined;
    const { state } = this.cluster.watch.metadata!;
    const factor = Math.min(
      nodes.replicationFactor,
      countNodes([...state.members.values()].filter(({ fenced, draining }) => !fenced && !draining)),
    );
    const short = state.topic(EVENTS)?.partitions.find(({ replicas }) => replicas.length < factor);
    return short && `${EVENTS}-${short.partition} has the replicas ${short.replicas}, and should have ${factor}`;
  }

  /** Without faults, a leader keeps what follows its snapshot. Otherwise a large partition is copied for ever. */
  private checkCopies(known: Map<RaftPartition, Copies>): void {
    for (const [replica, node] of this.cluster.watch.replicas()) {
      const { leaderEpoch: term, metrics } = replica;
      if (known.get(replica)?.term !== term) known.set(replica, { term, before: metrics.snapshotsInstalled });
      check(metrics.snapshotsInstalled - known.get(replica)!.before <= 1, 'moves finish', () => {
        return `n${node.id} needs a second snapshot of ${nameOf(replica)} from the leader of term ${term}`;
      });
    }
  }

  private async requireMetadata(): Promise<void> {
    const { administrator } = this.cluster;
    let isChanged = false;
    administrator.client!.environment.clock.setTimer(0, async () => {
      await administrator.touchMetadata();
      isChanged = true;
    });
    await this.stage.settle(INVARIANT, () => {
      const isStalled = !isChanged && this.isHealthy(this.groups(METADATA_TOPIC)[0]!);
      return isStalled ? `no setting can be changed${this.circumstances}` : undefined;
    });
  }

  private async requireTransactions(): Promise<void> {
    if (this.plan.load.transactions === undefined) return;
    const { ledger } = this.history;
    // Transactions that began earlier are found committed later.
    const from = this.history.newProducer();
    await this.stage.settle(INVARIANT, () => {
      const isStalled = ledger.newestCommitted < from && this.groups().every((group) => this.isWritable(group));
      return isStalled ? `no transaction is committed${this.circumstances}` : undefined;
    });
  }

  private async requireRetention(): Promise<void> {
    const [group] = this.groups(EXPIRING);
    if (group === undefined) return;
    const end = group.committedOffset;
    const findKept = (): string | undefined => {
      if (this.history.retention!.longestMs > RETENTION_MS_MAX || !this.isWritable(group)) return undefined;
      for (const [{ topic }, node] of this.cluster.watch.replicas()) {
        const isHealthy = group.membership.voters.includes(node.id) && (node.owner ?? node.id) !== this.absent?.id;
        if (topic !== EXPIRING || !isHealthy || this.hasWrongClock) continue;
        const starts = segmentStarts(this.stage.world, node.id, nameOf(group));
        if ((starts[1] ?? Number.POSITIVE_INFINITY) > end) continue;
        return `n${node.id} keeps the segments ${starts} of ${nameOf(group)}, though all before ${end} has expired${this.circumstances}`;
      }
      return undefined;
    };
    await this.stage.settle(INVARIANT, findKept);
  }

  private probe(topic: string, partition: number): Actor {
    const { plan, history } = this;
    const { environment, terms } = this.cluster.administrator.client!;
    const client = new KafkaClient(`probe of ${topic}-${partition}`, environment, { ...terms, isStopping: false });
    const random = new SeededRandom(plan.seed, ClusterStream.load - 1 - this.probes.length);
    const producer = new Producer(client, history, random, {
      ...patientProducer(plan, topic, partition),
      writesOnce: true,
    });
    environment.clock.setTimer(0, async () => {
      while (client.topic(topic)?.partitions[partition] === undefined) await client.backOff(topic);
      await producer.run();
      client.close();
    });
    this.probes.push(producer);
    return producer;
  }

  private groups(topic?: string): GroupFacts[] {
    return [...this.cluster.watch.groups.values()].filter((group) => (topic ?? group.topic) === group.topic);
  }

  private isHealthy(group: GroupFacts, needed?: number): boolean {
    return this.absent === undefined || this.cluster.tolerance.isHealthy(group, this.absent, needed);
  }

  private isWritable(group: GroupFacts): boolean {
    return this.isHealthy(group, this.plan.nodes.minInsyncReplicas);
  }

  /** A node whose clock is behind keeps records longer. */
  private get hasWrongClock(): boolean {
    return this.plan.faults.some((fault) => fault.kind === 'wall-jump' && fault.byMs < 0);
  }

  private get circumstances(): string {
    return this.absent === undefined ? '' : ` while only n${this.absent.id} is faulty`;
  }
}
