import { AssertionError } from '../../src/base/index.ts';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import { loadApi } from '../../src/protocol/index.ts';
import type { RaftPartition } from '../../src/replication/index.ts';
import { startServer } from '../../src/server/index.ts';
import { CachedConsumer } from '../client/cached-consumer.ts';
import { CachedWriter } from '../client/cached-writer.ts';
import { ClusterHistory } from '../client/history.ts';
import { type ClientTerms, KafkaClient } from '../client/kafka-client.ts';
import { RetentionHistory } from '../client/retention-history.ts';
import { SimulatedStore } from '../object-store/simulated-store.ts';
import { Trace, WORLD } from '../run/trace.ts';
import { check, type Invariant, InvariantViolation } from '../run/violation.ts';
import { type HostEnvironment, SimWorld } from '../world/host.ts';
import type { Machine } from '../world/machine.ts';
import { SeededRandom } from '../world/random.ts';
import type { Actor, MakeActor } from './actor.ts';
import type { Administrator } from './administrator.ts';
import { BalanceCheck } from './balance-check.ts';
import type { BrokerNode, StartServer } from './broker-node.ts';
import { groupsOf, makeClients } from './cluster-clients.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { ClusterStream } from './cluster-swarm.ts';
import { Disaster } from './disaster.ts';
import { expiryTime } from './expiry-time.ts';
import { verifyCluster } from './final-check.ts';
import { ProgressCheck } from './progress-check.ts';
import { passQuietDays } from './quiet-days.ts';
import { verifyShares } from './share-clients.ts';
import { machinesOf, nodeIdsOf, SimCluster } from './sim-cluster.ts';
import type { Stage } from './stage.ts';
import { StoreCheck } from './store-check.ts';
import { findDisorder, verifyObjects } from './verify-store.ts';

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
  private readonly cluster: SimCluster;
  private readonly nodes: readonly BrokerNode[];
  private readonly clients: [string, MakeActor][];
  private readonly clientIds: readonly number[];
  private readonly cachedWriter: CachedWriter | undefined;
  private readonly terms: ClientTerms;
  private readonly actors: Actor[] = [];
  private readonly administrator: Administrator;
  readonly store: SimulatedStore | undefined;
  private readonly storeCheck: StoreCheck | undefined;
  private readonly balanceCheck: BalanceCheck | undefined;
  private readonly companion: Companion | undefined;
  private areTopicsReady = false;

  constructor(plan: ClusterPlan, parts: ClusterParts, trace: Trace, companion: Companion | undefined) {
    const { nodes, load, seed, tiering } = plan;
    this.plan = plan;
    this.trace = trace;
    this.companion = companion;
    const machines = nodes.nodes + nodes.spares;
    const machineIds = machinesOf(nodes);
    const latestWallMs = expiryTime(plan, () => this.world);
    const witness = {
      minInsyncReplicas: leastInsyncReplicas(plan),
      nodesUpSince: (sinceUs: number) => this.countNodes((loop) => loop.hasRunSince(sinceUs)),
      termOf: (topic: string, partition: number) => this.cluster.watch.termOf(topic, partition),
    };
    const retention = plan.retention && new RetentionHistory(plan.retention, latestWallMs);
    const history = new ClusterHistory(trace, () => this.world.scheduler.nowUs, witness, retention);
    this.history = history;
    this.clients = makeClients(plan, history);
    if (plan.caching?.isForOneTopic === true) {
      const lossesSince = (sinceUs: number): number => this.countNodes((loop) => loop.lostMemoryUs >= sinceUs);
      const writer = new CachedWriter(history, load.thinkMs, lossesSince);
      this.cachedWriter = writer;
      this.clients.push(['writer of cached records', (client) => writer.using(client)]);
      this.clients.push([
        'consumer of cached records',
        (client, random) => new CachedConsumer(client, history, random, writer),
      ]);
    }
    // One machine for the administrator and the verifier, and one for each other client.
    this.clientIds = Array.from({ length: 1 + this.clients.length }, (_, at) => machines + 1 + at);
    const speed = { usualUs: nodes.diskUs, usMax: nodes.diskUsMax };
    const world = new SimWorld(seed, [...machineIds, ...this.clientIds, ...(companion?.machines ?? [])], speed);
    this.world = world;
    if (retention !== undefined) {
      const { clock } = world.machine(this.clientIds[0]!);
      const agreedMs = clock.wallMs();
      for (const machine of this.machines) machine.jumpWallClock(agreedMs - machine.clock.wallMs());
    }
    const { requestTimeoutMs, retryBackoffMs } = load;
    this.terms = { isStopping: false, bootstrap: nodeIdsOf(nodes), requestTimeoutMs, retryBackoffMs };
    const onFailure = (error: unknown): void => this.fail(error);
    const store = tiering && new SimulatedStore(world.scheduler, new SeededRandom(seed, ClusterStream.store), trace);
    this.store = store;
    this.cluster = new SimCluster({
      ...parts,
      plan,
      world,
      history,
      store,
      clientIds: this.clientIds.slice(1),
      onReplica: (replica, node) => this.checkStart(replica, node),
      onFailure,
    });
    this.nodes = this.cluster.nodes;
    this.administrator = this.cluster.administrator;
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
    const { plan, world, cluster, history } = this;
    const stage: Stage = {
      world,
      trace: this.trace,
      fail: (error) => this.fail(error),
      hasFailed: () => this.failure !== undefined,
      until: (isTrue, limitMs, what) => this.until(isTrue, limitMs, what),
      settle: (invariant, findFault) => this.settle(invariant, findFault),
    };
    await this.boot();
    this.startAdministrator();
    await this.until(() => this.areTopicsReady, plan.settleMs, 'the topics are there');
    await this.companion?.start(stage);
    world.network.linkQuality = plan.linkQuality;
    if (this.store !== undefined) this.store.quality = plan.tiering!.quality;
    this.startClients();
    const startUs = world.scheduler.nowUs;
    cluster.chaos.schedule(plan.faults);
    await this.until(() => world.scheduler.nowUs >= startUs + plan.chaosMs * 1000, plan.chaosMs + 1_000, 'chaos ends');
    await this.settle('lost replicas are rebuilt', () => this.balanceCheck?.findUnrepaired());
    const progress = new ProgressCheck(plan, stage, cluster, history);
    if (plan.outage !== undefined) {
      this.note('heal all but one node');
      await progress.requireWithout(cluster.chaos.healExcept(plan.outage));
    }
    this.note('heal');
    cluster.chaos.heal();
    this.companion?.heal();
    await this.untilAllServe();
    await this.until(() => !this.nodes.some(({ isMoving }) => isMoving), plan.settleMs, 'nodes have left or come back');
    await this.settle('every node gets its share', () => this.balanceCheck?.findUneven());
    await progress.requireMoves();
    this.administrator.topics.finish();
    await this.until(() => this.administrator.topics.isFinished, plan.settleMs, 'all topics are there');
    this.terms.isStopping = true;
    await this.until(
      () => [...this.actors, ...progress.probes].every(({ isDone }) => isDone),
      plan.settleMs,
      'clients finish their work',
    );
    const isCommitted = (): boolean =>
      [...cluster.watch.replicas()].every(([{ isLeader, log }]) => !isLeader || log.commitIndex === log.lastIndex);
    // Records of acks=1 may still be on their way to the followers.
    if (plan.load.keepsAcksOne === true) await this.until(isCommitted, plan.settleMs, 'all records are committed');
    this.note('verify');
    await this.verify('all replicas have all records', async (client) => {
      if ((plan.load.shareConsumers ?? 0) > 0) await verifyShares(client, history);
      await this.cachedWriter?.verify(client);
    });
    // The restarts of the quiet days add terms, and a restore skips some.
    if (this.failure === undefined) this.checkTerms();
    if (plan.quietDays !== undefined) {
      this.note('quiet days');
      await passQuietDays(plan, stage, this.nodes, this.machines);
      await this.untilAllServe();
      await progress.requireWrites();
      await this.verify('all replicas have all records after the quiet days');
    }
    if (this.failure === undefined) await this.companion?.finish();
    if (this.storeCheck !== undefined) await this.settleStore(this.storeCheck);
    if (plan.tiering?.losesCluster === true && this.failure === undefined) await this.loseCluster(this.storeCheck!);
  }

  private get machines(): Machine[] {
    return [...machinesOf(this.plan.nodes), ...this.clientIds].map((id) => this.world.machine(id));
  }

  /** A replica may be on any event loop, and the loops of a node stop one after the other. */
  private countNodes(hasLoop: (loop: BrokerNode) => boolean): number {
    return this.nodes.filter((node) => node.owner === undefined && [node, ...node.further].some(hasLoop)).length;
  }

  private async boot(): Promise<void> {
    const { nodes } = this.plan;
    const first = this.nodes.slice(0, nodes.nodes);
    for (const node of first) node.boot();
    if ((nodes.loops ?? 1) === 1) return;
    await this.untilAllServe();
    for (const loop of first.flatMap(({ further }) => further)) loop.boot();
    await this.untilAllServe();
  }

  private untilAllServe(): Promise<void> {
    const allServe = (): boolean => this.nodes.every(({ isBooted, server }) => !isBooted || server !== undefined);
    return this.until(allServe, this.plan.settleMs, 'all nodes serve');
  }

  /** No replica may lack a record that neither a request nor a retention allows to delete. */
  private checkStart({ topic: name, topicId, partition, log }: RaftPartition, node: BrokerNode): void {
    if (name === METADATA_TOPIC || log.logStartOffset === 0) return;
    if (!this.history.partition({ name, topicId }, partition).startsAt(log.logStartOffset, `n${node.id}`)) return;
    node.onState(
      (log.remoteHead?.startOffset ?? 0) > 0 ? 'retention removes records from the store' : 'retention removes records',
    );
  }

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
    this.cluster.watch.forget();
    await this.until(() => disaster.isOver, plan.settleMs, 'all nodes serve after the loss of their disks');
    disaster.restore();
    await this.until(
      () => disaster.report !== undefined,
      plan.settleMs,
      () => `the cluster is restored (${disaster.refusal})`,
    );
    await this.verify('all replicas have all records that were restored');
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
    while (this.failure === undefined && !isTrue()) {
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
    for (const [at, [name, make]] of this.clients.entries()) {
      const id = this.clientIds[at + 1]!;
      const random = new SeededRandom(this.plan.seed, ClusterStream.load + id);
      this.world.start(id, async (environment: HostEnvironment) => {
        const client = new KafkaClient(name, environment, this.terms);
        while (!(await client.refresh(...this.administrator.topics.topics))) await client.sleep(50);
        const actor = make(client, random);
        this.actors.push(actor);
        await actor.run();
        client.close();
      });
    }
  }

  /** `more` is for what the first verification alone can check. */
  private async verify(what: string, more?: (client: KafkaClient) => Promise<void>): Promise<void> {
    const { plan, history, nodes } = this;
    const { client, topics } = this.administrator;
    // The offsets of groups expire in the quiet days.
    const groups = more === undefined && plan.quietDays !== undefined ? [] : groupsOf(plan);
    let isVerified = false;
    this.world.machine(this.clientIds[0]!).run(() => {
      verifyCluster(client!, history, topics, groups, nodes)
        .then(() => more?.(client!))
        .then(
          () => {
            isVerified = true;
          },
          (error: unknown) => this.fail(error),
        );
    });
    await this.until(() => isVerified, plan.settleMs, what);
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
