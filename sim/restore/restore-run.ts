import { loadApi } from '../../src/protocol/index.ts';
import { SimulatedStore } from '../object-store/simulated-store.ts';
import { Trace, WORLD } from '../run/trace.ts';
import { check, type Invariant, InvariantViolation } from '../run/violation.ts';
import { type HostEnvironment, SimWorld } from '../world/host.ts';
import { SeededRandom } from '../world/random.ts';
import { Backups } from './backups.ts';
import { ClusterRestore } from './cluster-restore.ts';
import { CrossingProducers } from './crossing-producers.ts';
import { FaultyStore } from './faulty-store.ts';
import { COPY_INTERVAL_MS, History } from './history.ts';
import type { Bounds, ModelPartition, ModelTopic } from './model.ts';
import { OldCluster } from './old-cluster.ts';
import { DAY_MS, type RestorePlan, TOPICS } from './restore-plan.ts';
import { checkRestoredCluster } from './restored-cluster.ts';
import { SimClient } from './sim-client.ts';
import { machinesOf, type Side, SimCluster, type Surroundings } from './sim-cluster.ts';
import { Stalls } from './stalls.ts';
import { Attached, checkTopicRestore, SETTLE_MS } from './store-copies.ts';

const SOURCE_ID = 1;
const TARGET_ID = 4;
const CLIENT_ID = 7;
/** All API keys of Kafka are below this. */
const API_KEYS_MAX = 100;
const RESTORE_RECORDS = 250;
/** Retention and compaction have looked at each partition after this time. */
const CLEANUP_MS = 600;
const SLICE_US = 200_000;
const RUN_US_MAX = 600_000_000;

export interface RestoreResult {
  readonly plan: RestorePlan;
  readonly traceHash: string;
  readonly failure: { readonly invariant: Invariant; readonly message: string; readonly atMs: number } | undefined;
  readonly lines: readonly string[];
  readonly virtualMs: number;
  readonly eventCount: number;
}

/** Writes a history, copies and restores it in all four ways, and compares each result with a model. */
export async function runRestores(plan: RestorePlan, trace = new Trace()): Promise<RestoreResult> {
  // Loaded before virtual time starts, because no promise within a run may wait for a file.
  for (const key of [...Array(API_KEYS_MAX).keys(), RESTORE_RECORDS]) await loadApi(key);
  await import('../../src/disaster-recovery/index.ts');
  const machines = [...machinesOf(SOURCE_ID, plan.source), ...machinesOf(TARGET_ID, plan.target), CLIENT_ID];
  const world = new SimWorld(plan.seed, machines, { usualUs: 100, usMax: 2_000 });
  const { scheduler } = world;
  // Reports infer split transactions from timestamps, so clocks must agree.
  const nowMs = world.machine(CLIENT_ID).clock.wallMs();
  for (const machine of machines.map((id) => world.machine(id))) machine.jumpWallClock(nowMs - machine.clock.wallMs());
  let failure: RestoreResult['failure'];
  const fail = (error: unknown): void => {
    const isKnown = error instanceof InvariantViolation;
    const message = isKnown ? error.message : `unexpected ${error instanceof Error ? error.stack : error}`;
    failure ??= { invariant: isKnown ? error.invariant : 'no assertion fails', message, atMs: scheduler.nowUs / 1000 };
  };
  let isDone = false;
  world.start(CLIENT_ID, async (environment) => {
    await new RestoreRun(plan, world, environment, trace, fail).run();
    isDone = true;
  });
  process.on('unhandledRejection', fail);
  try {
    while (!isDone && failure === undefined) {
      await world.runFor(SLICE_US);
      check(scheduler.nowUs < RUN_US_MAX, 'a restore can be completed', () => 'the run does not end');
    }
  } catch (error) {
    fail(error);
  } finally {
    process.off('unhandledRejection', fail);
  }
  const lines = trace.tail(Number.POSITIVE_INFINITY);
  return {
    plan,
    traceHash: trace.hash(),
    failure,
    lines,
    virtualMs: scheduler.nowUs / 1000,
    eventCount: scheduler.eventCount,
  };
}

class RestoreRun {
  private readonly plan: RestorePlan;
  private readonly note: (what: string) => void;
  private readonly surroundings: Surroundings;
  private readonly stores: { readonly source: FaultyStore; readonly target: FaultyStore };
  private readonly source: Side;
  private readonly target: Side;
  private readonly history: History;
  private readonly backups: Backups;
  private readonly attached: Attached;
  private readonly earlier: ModelTopic[] = [];

  constructor(
    plan: RestorePlan,
    world: SimWorld,
    environment: HostEnvironment,
    trace: Trace,
    onFailure: (error: unknown) => void,
  ) {
    let stream = 100;
    const stalls = new Stalls(world.scheduler, trace);
    const surroundings = { world, trace, stalls, onFailure, segmentBytes: plan.segmentBytes };
    const newStore = (name: string): FaultyStore => {
      const random = new SeededRandom(plan.seed, stream++);
      return new FaultyStore(new SimulatedStore(world.scheduler, random, new Trace()), name, stalls);
    };
    const store = newStore('source');
    const side = (firstId: number, name: 'source' | 'target', own: FaultyStore): Side => {
      const cluster = new SimCluster(surroundings, firstId, plan[name], plan.defaults[name], {
        own: (machine) => own.connect(machine),
        other: (machine) => store.connect(machine),
      });
      return { cluster, client: new SimClient(environment, cluster.nodeIds) };
    };
    this.plan = plan;
    this.surroundings = surroundings;
    this.note = (what) => trace.event(world.scheduler.nowUs, 'step', WORLD, 0, 0, 0, () => what);
    this.stores = { source: store, target: plan.isSameStore ? store : newStore('target') };
    this.source = side(SOURCE_ID, 'source', store);
    this.target = side(TARGET_ID, 'target', this.stores.target);
    this.history = new History(this.source.client, plan, stalls);
    this.attached = new Attached(plan, store);
    const faults = newStore('backup');
    this.backups = new Backups(plan, { faults, store: faults.connect(world.machine(CLIENT_ID)) });
  }

  async run(): Promise<void> {
    const { plan, history, source, target, stores, surroundings, earlier } = this;
    await source.cluster.start();
    for (const topic of TOPICS) await history.create(topic);
    // So that the store has a copy of the metadata with the topics.
    await source.client.sleep(500);
    for (const step of plan.faults) {
      this.note(JSON.stringify(step));
      await this.take(step);
    }
    if (plan.endsQuietly) await this.settle();
    const topics = [...history.topics.values()];
    const bounds = new Map<ModelPartition, Bounds>();
    for (const partition of topics.flatMap((each) => each.partitions))
      bounds.set(partition, await history.bounds(partition));
    const old = new OldCluster(plan.loss, source, stores.source, surroundings);
    await old.lose();
    this.note('the cluster is lost');
    this.idle(plan.idleDays.before);
    if (!target.cluster.isStarted) await target.cluster.start();
    await this.attached.detach(target.client);
    this.note('restore the backup');
    await this.backups.check(connector(target));

    this.note('restore the cluster');
    const producers = new CrossingProducers(plan, target.client, surroundings.trace);
    const report = await new ClusterRestore({ plan, target, stores, old, producers, surroundings }).run();
    this.note('the cluster is restored');
    this.idle(plan.idleDays.after);
    await target.client.sleep(CLEANUP_MS);
    const mayHaveGrown = old.hasReturned && plan.idleDays.before > 0;
    const restored = await checkRestoredCluster(plan, target.client, report, { topics, bounds, earlier, mayHaveGrown });
    const [first] = restored;
    if (first !== undefined) await producers.check(history, { topic: first.topic, partition: first.model.partition });
  }

  /** Waits until the store has all that the settings promise. */
  private settle(): Promise<void> {
    return this.source.client.sleep(this.surroundings.stalls.end() + SETTLE_MS);
  }

  private idle(days: number): void {
    if (days === 0) return;
    this.surroundings.trace.reach('weeks pass');
    this.advanceWallClocks(days * DAY_MS);
  }

  /** Far cheaper than waiting: no timer runs. */
  private advanceWallClocks(byMs: number): void {
    const machines = [...this.source.cluster.machineIds, ...this.target.cluster.machineIds, CLIENT_ID];
    for (const id of machines) this.surroundings.world.machine(id).jumpWallClock(byMs);
  }

  private async take(step: RestorePlan['faults'][number]): Promise<void> {
    const { plan, history, source, target } = this;
    switch (step.kind) {
      case 'write':
        return history.write(step);
      case 'end':
        return history.end(step);
      case 'delete-records':
        return history.deleteRecords(step);
      case 'commit':
        return history.commit(step);
      case 'churn':
        return history.churn(step);
      case 'expire':
        return history.expire(step.topic);
      case 'policy':
        return history.setPolicy(step);
      case 'recreate':
        this.earlier.push(history.topics.get(step.topic)!);
        return history.recreate(step.topic);
      case 'quiet':
        return source.client.sleep(step.forMs);
      case 'trickle':
        return history.trickle(step, () => {
          this.advanceWallClocks(COPY_INTERVAL_MS);
          return source.client.sleep(300);
        });
      case 'stall':
        return this.surroundings.stalls.expect(step);
      case 'idle':
        await history.stopTransactions();
        this.idle(step.days);
        return source.client.sleep(CLEANUP_MS);
      case 'kill': {
        const nodeId = source.cluster.nodeIds[step.node % plan.source.nodes]!;
        source.cluster.kill(nodeId);
        await source.cluster.revive(nodeId);
        return source.client.sleep(SETTLE_MS);
      }
      case 'backup':
        return this.backups.backUp(connector(source), history, step);
      case 'restore-topic':
        return checkTopicRestore(plan, source, history, this.surroundings.stalls, step);
      case 'attach':
        await Promise.all([this.settle(), target.cluster.isStarted || target.cluster.start()]);
        return this.attached.check(target.client, history, history.topics.get(step.topic)!);
    }
  }
}

function connector({ cluster, client }: Side): () => SimClient {
  return () => new SimClient(client.environment, cluster.nodeIds);
}
