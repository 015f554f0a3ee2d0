import { AssertionError } from '../../src/base/index.ts';
import { loopId } from '../../src/metadata/index.ts';
import { loadApi } from '../../src/protocol/index.ts';
import { startServer } from '../../src/server/index.ts';
import { Consumer, type ConsumerPlan } from '../client/consumer.ts';
import { GroupMember } from '../client/group-member.ts';
import { ClusterHistory } from '../client/history.ts';
import { type ClientTerms, KafkaClient } from '../client/kafka-client.ts';
import { PipeliningProducer } from '../client/pipelining-producer.ts';
import { Producer } from '../client/producer.ts';
import type { ProducerPlan } from '../client/producer-lane.ts';
import { SessionConsumer } from '../client/session-consumer.ts';
import { Subscriber } from '../client/subscriber.ts';
import { EVENTS, INVOICES, LATEST, ORDERS, ROUNDS } from '../client/topic-names.ts';
import { type HostEnvironment, SimWorld } from '../host.ts';
import { SimulatedStore } from '../object-store/simulated-store.ts';
import { SeededRandom } from '../random.ts';
import { Trace, WORLD } from '../trace.ts';
import { check, type Invariant, InvariantViolation } from '../violation.ts';
import type { Actor, MakeActor } from './actor.ts';
import { Administrator } from './administrator.ts';
import { BalanceCheck } from './balance-check.ts';
import { BrokerNode, rackOf, type StartServer } from './broker-node.ts';
import { ClusterChaos } from './cluster-chaos.ts';
import { type ClusterPlan, idOfNode } from './cluster-plan.ts';
import { ClusterStream } from './cluster-swarm.ts';
import { Disaster } from './disaster.ts';
import { verifyCluster } from './final-check.ts';
import { makeShareClients, verifyShares } from './share-clients.ts';
import { StoreCheck } from './store-check.ts';
import { makeTransactionalClients, transactionalClients } from './transactional-clients.ts';
import { findDisorder, verifyObjects } from './verify-store.ts';

const CLASSIC_GROUP = 'readers';
const CONSUMER_GROUP = 'subscribers';
/** All API keys are below this. */
const API_KEYS_MAX = 100;
/**
 * Highest term allowed when all nodes restart on an overloaded machine: the first term, one for the leader after each
 * start, and some elections that were too slow.
 */
const BUSY_TERMS_MAX = 8;
/** Longer than it takes to copy metadata and offsets to the object store. */
const COPIED_US = 3_000_000;
/** Interval at which the run checks its conditions. */
const SLICE_US = 50_000;

/** The replaceable parts of a run; tests insert mutants here. */
export interface ClusterParts {
  readonly startServer: StartServer;
}

export const SOUND_CLUSTER: ClusterParts = { startServer };

export interface ClusterResult {
  readonly plan: ClusterPlan;
  readonly traceHash: string;
  readonly failure: { readonly invariant: Invariant; readonly message: string; readonly atMs: number } | undefined;
  readonly lines: readonly string[];
  readonly virtualMs: number;
  readonly eventCount: number;
  readonly acknowledgedCount: number;
  readonly readCount: number;
  /** Transactions that a client or a reader has found committed. */
  readonly transactionCount: number;
  /** Records that share consumers have accepted. */
  readonly sharedCount: number;
  /** Reads of objects, whole or in part. */
  readonly storeReadCount: number;
}

/** What a companion may use of a run. */
export interface Stage {
  readonly world: SimWorld;
  readonly trace: Trace;
  readonly fail: (error: unknown) => void;
  readonly hasFailed: () => boolean;
  /** Advances time until `isTrue`; fails the run if that takes longer than `limitMs`. */
  readonly until: (isTrue: () => boolean, limitMs: number, what: string | (() => string)) => Promise<void>;
}

/** Runs on further machines beside the cluster and its clients. */
export interface Companion {
  readonly machines: readonly number[];
  /** Called when the topics exist, before clients and faults begin. */
  start(stage: Stage): Promise<void>;
  heal(): void;
  /** Called when the clients are done. */
  finish(): Promise<void>;
}

/** Runs a cluster and its clients under `plan`, to the end or to the first violation. */
export async function runCluster(
  plan: ClusterPlan,
  parts: ClusterParts = SOUND_CLUSTER,
  trace = new Trace(),
  companion?: Companion,
): Promise<ClusterResult> {
  // Loaded before virtual time starts, because no promise within a run may wait for a file.
  for (let key = 0; key < API_KEYS_MAX; key++) await loadApi(key);
  // So are the modules that a server loads when it has an object store.
  if (plan.tiering !== undefined) await import('../../src/disaster-recovery/index.ts');
  const run = new ClusterRun(plan, parts, trace, companion);
  const onLostError = (error: unknown): void => run.fail(error);
  process.on('unhandledRejection', onLostError);
  try {
    await run.run();
  } catch (error) {
    run.fail(error);
  } finally {
    process.off('unhandledRejection', onLostError);
  }
  const { scheduler } = run.world;
  return {
    plan,
    traceHash: trace.hash(),
    failure: run.failure,
    lines: trace.tail(Number.POSITIVE_INFINITY),
    virtualMs: scheduler.nowUs / 1000,
    eventCount: scheduler.eventCount,
    acknowledgedCount: run.history.acknowledgedCount,
    readCount: run.history.readCount,
    transactionCount: run.history.ledger.committedCount,
    sharedCount: run.history.sharedCount,
    storeReadCount: run.store?.readCount ?? 0,
  };
}

class ClusterRun {
  readonly world: SimWorld;
  readonly history: ClusterHistory;
  failure: ClusterResult['failure'];
  private readonly plan: ClusterPlan;
  private readonly trace: Trace;
  private readonly nodes: BrokerNode[] = [];
  private readonly clientIds: number[] = [];
  private readonly terms: ClientTerms;
  private readonly actors: Actor[] = [];
  private readonly chaos: ClusterChaos;
  private readonly administrator: Administrator;
  readonly store: SimulatedStore | undefined;
  private readonly storeCheck: StoreCheck | undefined;
  private readonly balanceCheck: BalanceCheck | undefined;
  private readonly companion: Companion | undefined;
  private areTopicsReady = false;
  private isVerified = false;

  constructor(plan: ClusterPlan, parts: ClusterParts, trace: Trace, companion: Companion | undefined) {
    const { nodes, load, seed, tiering } = plan;
    this.plan = plan;
    this.trace = trace;
    this.companion = companion;
    const machines = nodes.nodes + nodes.spares;
    const brokerIds = Array.from({ length: machines }, (_, at) => idOfNode(nodes, at + 1));
    // One machine for the administrator and the verifier, and one for each other client. The recreated and the
    // compacted topic have one reader each.
    const readers = Math.sign(load.roundsPartitions) + Math.sign(load.latestPartitions);
    const named = load.members + (load.shareConsumers ?? 0) + transactionalClients(plan);
    const producers = load.producers + Math.sign(load.pipeliningGapMs ?? 0);
    const clients = 1 + producers + load.consumers + readers + named + (tiering?.historians ?? 0);
    this.clientIds = Array.from({ length: clients }, (_, at) => machines + 1 + at);
    const loops = Array.from({ length: (nodes.loops ?? 1) - 1 }, (_, at) => at + 2);
    const furtherIds = brokerIds.flatMap((id) => loops.map((loop) => loopId(id, loop)));
    const speed = { usualUs: nodes.diskUs, usMax: nodes.diskUsMax };
    this.world = new SimWorld(
      seed,
      [...brokerIds, ...furtherIds, ...this.clientIds, ...(companion?.machines ?? [])],
      speed,
    );
    this.history = new ClusterHistory(trace, () => this.world.scheduler.nowUs, {
      minInsyncReplicas: leastInsyncReplicas(plan),
      // A replica may be on any event loop, and the loops of a node stop one after the other.
      nodesUpSince: (sinceUs) =>
        this.nodes.filter(
          (node) => node.owner === undefined && [node, ...node.further].some((loop) => loop.hasRunSince(sinceUs)),
        ).length,
    });
    this.terms = {
      isStopping: false,
      bootstrap: brokerIds.slice(0, nodes.nodes),
      requestTimeoutMs: load.requestTimeoutMs,
      retryBackoffMs: load.retryBackoffMs,
    };
    const { scheduler } = this.world;
    const onFailure = (error: unknown): void => this.fail(error);
    if (tiering !== undefined) {
      this.store = new SimulatedStore(scheduler, new SeededRandom(seed, ClusterStream.store), trace);
    }
    for (const id of [...brokerIds, ...furtherIds]) {
      this.nodes.push(new BrokerNode(this.world, id, plan, trace, parts.startServer, this.store, onFailure));
    }
    for (const node of this.nodes.slice(0, machines)) {
      node.further = this.nodes.filter(({ id }) => loops.some((loop) => id === loopId(node.id, loop)));
      for (const loop of node.further) loop.owner = node.id;
    }
    this.administrator = new Administrator(this.history, plan, this.world, this.nodes);
    const clientIds = this.clientIds.slice(1);
    this.chaos = new ClusterChaos(this.world, this.nodes, clientIds, this.administrator, trace, this.store);
    if (nodes.balancer !== undefined) {
      const balanceCheck = new BalanceCheck(this.nodes, nodes.balancer.awayMs, onFailure);
      this.balanceCheck = balanceCheck;
      for (const node of this.nodes) node.onMove = (fields) => balanceCheck.moved(node, fields);
      this.administrator.onPlaced = (topic, partition) => balanceCheck.placedByHand(topic, partition);
    }
    if (this.store !== undefined) {
      this.storeCheck = new StoreCheck(this.store, this.nodes, this.administrator.topics.doomed, onFailure);
    }
  }

  fail(error: unknown): void {
    this.failure ??= { ...failureOf(error), atMs: this.world.scheduler.nowUs / 1000 };
  }

  async run(): Promise<void> {
    const { plan, world } = this;
    const booted = this.nodes.slice(0, plan.nodes.nodes);
    for (const node of booted) node.boot();
    if ((plan.nodes.loops ?? 1) > 1) {
      const serve = (nodes: readonly BrokerNode[]): boolean => nodes.every(({ server }) => server !== undefined);
      await this.until(() => serve(booted), plan.settleMs, 'all nodes serve');
      const further = booted.flatMap((node) => node.further);
      for (const loop of further) loop.boot();
      await this.until(() => serve(further), plan.settleMs, 'all event loops serve');
    }
    this.startAdministrator();
    await this.until(() => this.areTopicsReady, plan.settleMs, 'the topics are there');
    await this.companion?.start({
      world,
      trace: this.trace,
      fail: (error) => this.fail(error),
      hasFailed: () => this.failure !== undefined,
      until: (isTrue, limitMs, what) => this.until(isTrue, limitMs, what),
    });
    world.network.linkQuality = plan.linkQuality;
    if (this.store !== undefined) this.store.quality = plan.tiering!.quality;
    this.startClients();
    const startUs = world.scheduler.nowUs;
    this.chaos.schedule(plan.faults);
    await this.until(() => world.scheduler.nowUs >= startUs + plan.chaosMs * 1000, plan.chaosMs + 1_000, 'chaos ends');
    await this.settle('lost replicas are rebuilt', () => this.balanceCheck?.findUnrepaired());
    this.note('heal');
    this.chaos.heal();
    this.companion?.heal();
    await this.until(
      () => this.nodes.every(({ isBooted, server }) => !isBooted || server !== undefined),
      plan.settleMs,
      'all nodes serve',
    );
    await this.until(() => !this.nodes.some(({ isMoving }) => isMoving), plan.settleMs, 'nodes have left or come back');
    await this.settle('every node gets its share', () => this.balanceCheck?.findUneven());
    this.administrator.topics.finish();
    await this.until(() => this.administrator.topics.isFinished, plan.settleMs, 'all topics are there');
    this.terms.isStopping = true;
    await this.until(() => this.actors.every(({ isDone }) => isDone), plan.settleMs, 'clients finish their work');
    this.note('verify');
    this.verify();
    await this.until(() => this.isVerified, plan.settleMs, 'all replicas have all records');
    if (this.failure === undefined) await this.companion?.finish();
    if (this.storeCheck !== undefined) await this.settleStore(this.storeCheck);
    if (plan.tiering?.losesCluster === true && this.failure === undefined) await this.loseCluster(this.storeCheck!);
    if (this.failure === undefined) this.checkTerms();
  }

  /** Advances time until `findFault` returns nothing. */
  private async settle(invariant: Invariant, findFault: () => string | undefined): Promise<void> {
    const { world, plan } = this;
    const limitUs = world.scheduler.nowUs + plan.settleMs * 1000;
    const isSettled = (): boolean => {
      const fault = findFault();
      check(fault === undefined || world.scheduler.nowUs < limitUs, invariant, () => fault ?? '');
      return fault === undefined;
    };
    await this.until(isSettled, 2 * plan.settleMs, invariant);
  }

  /** Waits until the store has what it should, and nothing else. */
  private async settleStore(storeCheck: StoreCheck): Promise<void> {
    const { plan, world, history } = this;
    const limitUs = world.scheduler.nowUs + plan.settleMs * 1000;
    for (;;) {
      storeCheck.look();
      if (this.failure !== undefined) return;
      const wrong = findDisorder(storeCheck, plan.tiering!, world);
      if (wrong === undefined) break;
      check(world.scheduler.nowUs <= limitUs, 'the store is in order after healing', () => wrong);
      await world.runFor(SLICE_US);
    }
    verifyObjects(storeCheck, history);
  }

  /** Everything must be there again after all disks were lost, since the store had everything. */
  private async loseCluster(storeCheck: StoreCheck): Promise<void> {
    const { plan, world, nodes } = this;
    // The newest offsets and settings are copied once more.
    await world.runFor(COPIED_US);
    this.note('disaster');
    const disaster = new Disaster(world, nodes, (error) => this.fail(error));
    disaster.strike();
    await this.until(() => disaster.isOver, plan.settleMs, 'all nodes serve after the loss of their disks');
    disaster.restore();
    await this.until(
      () => disaster.report !== undefined,
      plan.settleMs,
      () => `the cluster is restored (${disaster.refusal})`,
    );
    this.isVerified = false;
    this.verify(false);
    await this.until(() => this.isVerified, plan.settleMs, 'all replicas have all records that were restored');
    if (this.failure === undefined) await this.settleStore(storeCheck);
  }

  private checkTerms(): void {
    const { faults } = this.plan;
    const isOnlyBusy = faults.every(({ kind }) => kind === 'starve' || kind === 'power-all');
    if (!isOnlyBusy || !faults.some(({ kind }) => kind === 'starve')) return;
    const term = Math.max(...this.nodes.map(({ termMax }) => termMax));
    check(term <= BUSY_TERMS_MAX, 'few elections on a busy machine', () => `a partition has come to term ${term}`);
  }

  /** Advances time until `isTrue`; fails the run if that takes longer than `limitMs`. */
  private async until(isTrue: () => boolean, limitMs: number, what: string | (() => string)): Promise<void> {
    const { world } = this;
    const limitUs = world.scheduler.nowUs + limitMs * 1000;
    while (!isTrue()) {
      await world.runFor(SLICE_US);
      this.storeCheck?.look();
      this.balanceCheck?.look(world.scheduler.nowUs / 1000);
      if (this.failure !== undefined) return;
      check(world.scheduler.nowUs <= limitUs, 'service after healing', () => {
        return `after ${limitMs} ms not yet: ${typeof what === 'string' ? what : what()}`;
      });
    }
  }

  private startAdministrator(): void {
    const [id] = this.clientIds;
    this.world.start(id!, async (environment) => {
      const client = new KafkaClient('admin', environment, this.terms);
      this.administrator.client = client;
      const { topics } = this.administrator;
      await topics.create(client);
      this.areTopicsReady = true;
      await Promise.all([this.administrator.watch(), topics.run(client)]);
    });
  }

  private startClients(): void {
    const { load, nodes, seed } = this.plan;
    let at = 1;
    const start = (name: string, make: MakeActor) => {
      const id = this.clientIds[at++]!;
      const random = new SeededRandom(seed, ClusterStream.load + id);
      this.world.start(id, async (environment: HostEnvironment) => {
        const client = new KafkaClient(name, environment, this.terms);
        while (!(await client.refresh(...this.administrator.topics.topics))) await client.sleep(50);
        const actor = make(client, random);
        this.actors.push(actor);
        await actor.run();
        client.close();
      });
    };
    for (let number = 1; number <= load.producers; number++) {
      start(
        `producer ${number}`,
        (client, random) => new Producer(client, this.history, random, this.producer(random, number)),
      );
    }
    for (let number = 1; number <= load.consumers; number++) {
      const partition = (number - 1) % nodes.partitions;
      start(`consumer ${number}`, (client, random) => {
        if (!random.permille(400))
          return new Consumer(client, this.history, random, this.consumer(random, EVENTS, partition));
        const maxWaitMs = random.pick([50, 500]);
        const bytesMax = random.pick([1, 2_000, 1 << 20]);
        return new SessionConsumer(client, this.history, { topic: EVENTS, maxWaitMs, bytesMax });
      });
    }
    for (const topic of [ROUNDS, LATEST].filter((name) => this.administrator.topics.topics.includes(name))) {
      start(
        `reader of ${topic}`,
        (client, random) =>
          new Consumer(client, this.history, random, {
            ...this.consumer(random, topic, 0),
            byTopicId: true,
            bytesMax: 1 << 20,
          }),
      );
    }
    for (let number = 1; number <= load.members; number++) {
      start(`member ${number}`, (client, random) => {
        const isClassic = load.classicGroup === (number % 2 === 1 || !load.bothGroups);
        const Member = isClassic ? GroupMember : Subscriber;
        return new Member(client, this.history, random, {
          group: isClassic ? CLASSIC_GROUP : CONSUMER_GROUP,
          topic: EVENTS,
          sessionTimeoutMs: load.sessionTimeoutMs,
          pollMs: random.pick([20, 100]),
          stallPermille: random.pick([0, 10]),
        });
      });
    }
    for (let number = 1; number <= (this.plan.tiering?.historians ?? 0); number++) {
      const partition = (number - 1) % nodes.partitions;
      start(`historian ${number}`, (client, random) => {
        const bytesMax = random.pick([5_000, 1 << 20]);
        const usual = this.consumer(random, EVENTS, partition);
        const plan = { ...usual, bytesMax, followerPermille: 500, rewindPermille: 50 };
        return new Consumer(client, this.history, random, plan);
      });
    }
    const others = [...makeShareClients(this.plan, this.history), ...makeTransactionalClients(this.plan, this.history)];
    for (const [name, make] of others) start(name, make);
    const { pipeliningGapMs: gapMs = 0, acksTimeoutMs } = load;
    if (gapMs > 0) {
      const plan = { topic: EVENTS, gapMs, acksTimeoutMs };
      start('pipelining producer', (client, random) => new PipeliningProducer(client, this.history, random, plan));
    }
  }

  private producer(random: SeededRandom, number: number): ProducerPlan {
    const { load, nodes } = this.plan;
    const topics = this.administrator.topics.topics.filter((name) => name !== ORDERS && name !== INVOICES);
    const idempotent = random.permille(600);
    const acks = idempotent ? -1 : random.pick([-1, -1, 1, 0] as const);
    // The first producer writes to all topics. A topic that is created again can only be told from the former one by
    // its id.
    const isWide = random.permille(500) || (number === 1 && topics.length > 1);
    const recordsMax = random.pick(isWide || load.recordBytesMax > 200 ? [1, 5] : [1, 5, 20]);
    return {
      ...load,
      topics: isWide ? topics : [EVENTS],
      partition: isWide ? undefined : (number - 1) % nodes.partitions,
      byTopicId: random.permille(500) || (isWide && topics.includes(ROUNDS)),
      acks,
      idempotent,
      recordsMax,
      // A producer for all partitions has more work in each round.
      thinkMs: isWide ? load.thinkMs * 3 : load.thinkMs,
    };
  }

  private consumer(random: SeededRandom, topic: string, partition: number): ConsumerPlan {
    const { racks } = this.plan.nodes;
    const rack = racks > 0 && random.permille(500) ? rackOf(random.below(racks), racks) : '';
    return {
      topic,
      partition,
      followerPermille: rack === '' ? random.pick([0, 500, 900]) : 0,
      maxWaitMs: random.pick([50, 500]),
      bytesMax: random.pick([1, 2_000, 1 << 20]),
      byTopicId: random.permille(500),
      rewindPermille: random.pick([0, 5]),
      rack,
    };
  }

  private verify(withShares = true): void {
    const [id] = this.clientIds;
    this.world.machine(id!).run(() => {
      this.verifyAll(withShares).then(
        () => {
          this.isVerified = true;
        },
        (error: unknown) => this.fail(error),
      );
    });
  }

  private async verifyAll(withShares: boolean): Promise<void> {
    const { client, topics } = this.administrator;
    await verifyCluster(client!, this.history, topics, this.groups, this.nodes);
    // What share groups have accepted is not copied.
    if (withShares && (this.plan.load.shareConsumers ?? 0) > 0) await verifyShares(client!, this.history);
  }

  private get groups(): readonly string[] {
    const { members, classicGroup, bothGroups } = this.plan.load;
    const groups = classicGroup ? [CLASSIC_GROUP, CONSUMER_GROUP] : [CONSUMER_GROUP, CLASSIC_GROUP];
    return groups.slice(0, bothGroups ? Math.min(2, members) : Math.min(1, members));
  }

  private note(what: string): void {
    this.trace.event(this.world.scheduler.nowUs, what, WORLD, 0, 0, 0, () => '');
  }
}

/** A partition that is assigned fewer replicas than min.insync.replicas needs only those. */
function leastInsyncReplicas({ nodes, faults }: ClusterPlan): number {
  const { minInsyncReplicas, replicationFactor } = nodes;
  const counts = faults.map((fault) => {
    if (fault.kind === 'remove') return replicationFactor - 1;
    return fault.kind === 'reassign' && fault.replicas.length > 0 ? fault.replicas.length : replicationFactor;
  });
  return Math.min(minInsyncReplicas, ...counts);
}

function failureOf(error: unknown): { invariant: Invariant; message: string } {
  if (error instanceof InvariantViolation) return { invariant: error.invariant, message: error.message };
  const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return {
    invariant: 'no assertion fails',
    message: error instanceof AssertionError ? message : `unexpected ${message}`,
  };
}
