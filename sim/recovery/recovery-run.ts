import { initProducerIdApi } from '../../src/protocol/generated/init-producer-id.ts';
import { buildBatch, ErrorCode, iterateBatches, loadApi, readRecords } from '../../src/protocol/index.ts';
import type { Server } from '../../src/server/index.ts';
import { Trace } from '../run/trace.ts';
import { check, type Invariant, InvariantViolation } from '../run/violation.ts';
import { SimWorld } from '../world/host.ts';
import { SeededRandom } from '../world/random.ts';
import { CLIENT_ID, Driver, WAIT_US_MAX } from './driver.ts';
import { makeRestartPlan, PartitionRestart, type RestartPlan } from './partition-restart.ts';
import { PAYMENTS } from './payments.ts';
import { NODES, RecoveryCluster } from './recovery-cluster.ts';
import { makeTransactionsPlan, TransactionHistory, type TransactionsPlan } from './transaction-history.ts';

const TOPIC = 'orders';
/** All API keys of Kafka are below this. */
const API_KEYS_MAX = 100;
/** Short enough to interrupt a recovery between any two of its writes. */
const CRASH_SLICE_US = 100;
const APPEND = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;

export interface RecoveryRunPlan {
  readonly seed: number;
  readonly layer: 'recovery';
  readonly survivor: number;
  readonly recordsBefore: number;
  /** Records that the majority writes after the survivor has lost power. */
  readonly recordsMissed: number;
  /** Losses of power, each this long after an attempt to recover began to write. */
  readonly faults: readonly { readonly atMs: number; readonly kind: 'power' }[];
  readonly transactions: TransactionsPlan;
  /** What happens once the cluster is whole again. */
  readonly restart: RestartPlan | null;
}

export interface RecoveryResult {
  readonly plan: RecoveryRunPlan;
  readonly traceHash: string;
  readonly failure: { readonly invariant: Invariant; readonly message: string; readonly atMs: number } | undefined;
  readonly lines: readonly string[];
  readonly virtualMs: number;
  readonly eventCount: number;
}

export function makeRecoveryPlan(seed: number): RecoveryRunPlan {
  const random = new SeededRandom(seed);
  return {
    seed,
    layer: 'recovery',
    survivor: random.pick(NODES),
    recordsBefore: random.between(1, 20),
    recordsMissed: random.below(4),
    faults: Array.from({ length: random.below(4) }, () => ({ atMs: random.below(200) / 10, kind: 'power' as const })),
    transactions: makeTransactionsPlan(random),
    restart: random.permille(600) ? makeRestartPlan(random) : null,
  };
}

/** Loses two of three nodes, recovers the third, lets the lost ones return, and replaces them. Then restarts partitions. */
export async function runRecovery(plan: RecoveryRunPlan, trace = new Trace()): Promise<RecoveryResult> {
  // Loaded before virtual time starts, because no promise within a run may wait for a file.
  for (let key = 0; key < API_KEYS_MAX; key++) await loadApi(key);
  const world = new SimWorld(plan.seed, [...NODES, CLIENT_ID], { usualUs: 100, usMax: 2_000 });
  const { scheduler } = world;
  let failure: RecoveryResult['failure'];
  const fail = (error: unknown): void => {
    const isKnown = error instanceof InvariantViolation;
    const message = isKnown ? error.message : `unexpected ${error instanceof Error ? error.stack : error}`;
    failure ??= { invariant: isKnown ? error.invariant : 'no assertion fails', message, atMs: scheduler.nowUs / 1000 };
  };
  process.on('unhandledRejection', fail);
  try {
    const driver = new Driver(world, new RecoveryCluster(world, trace, fail));
    await new RecoveryRun(plan, driver, trace).run();
    if (plan.restart !== null) await new PartitionRestart(plan.restart, driver, trace).run();
  } catch (error) {
    fail(error);
  } finally {
    process.off('unhandledRejection', fail);
  }
  const lines = trace.tail(Number.POSITIVE_INFINITY);
  const virtualMs = scheduler.nowUs / 1000;
  return { plan, traceHash: trace.hash(), failure, lines, virtualMs, eventCount: scheduler.eventCount };
}

class RecoveryRun {
  private readonly plan: RecoveryRunPlan;
  private readonly driver: Driver;
  private readonly trace: Trace;
  private readonly world: SimWorld;
  private readonly cluster: RecoveryCluster;
  private readonly lost: readonly number[];
  private readonly transactions: TransactionHistory;
  private writtenCount = 0;

  constructor(plan: RecoveryRunPlan, driver: Driver, trace: Trace) {
    this.plan = plan;
    this.driver = driver;
    this.trace = trace;
    this.world = driver.world;
    this.cluster = driver.cluster;
    this.lost = NODES.filter((id) => id !== plan.survivor);
    this.transactions = new TransactionHistory(plan.transactions, trace);
  }

  async run(): Promise<void> {
    const { plan, cluster, lost, transactions } = this;
    const { survivor } = plan;
    await this.driver.start(NODES);
    await this.driver.on(survivor, (server) => server.createTopics([{ name: TOPIC, partitions: 1 }, PAYMENTS]));
    const kept = await this.write(plan.recordsBefore);
    await this.untilReplicated([survivor], kept);
    await this.transact();
    cluster.crash(survivor);

    await this.write(plan.recordsMissed);
    const { leaderEpoch: seenEpoch, highWatermark: seenEnd } = cluster.replica(await this.leader(), TOPIC)!.status;
    const seenProducerId = await this.producerId(lost[0]!);
    for (const id of lost) cluster.crash(id);

    await this.recover();
    await this.driver.start([survivor]);
    await this.leader();
    const { leaderEpoch: epoch, logEndOffset: end } = cluster.replica(survivor, TOPIC)!.status;
    check(end >= seenEnd, 'lost offsets are not used again', () => `the log continues at ${end}, below ${seenEnd}`);
    // Without the step, the survivor's own election can reach the epoch of one that it missed, but not many.
    check(epoch > seenEpoch + 100, 'leader epochs rise after a recovery', () => `${epoch} after ${seenEpoch}`);
    const producerId = await this.producerId(survivor);
    check(producerId > seenProducerId, 'producer ids are not used again', () => `${producerId}`);
    await this.driver.asClient([survivor], 'the transactions are checked', async (client) => {
      await transactions.checkOutcomes(client);
      await transactions.checkRestarts(client);
    });
    kept.push(...(await this.write(2)));
    await this.untilReplicated([survivor], kept);

    await this.checkLostStayAway();
    for (const id of lost) this.world.replaceDisk(id);
    await this.driver.start(lost);
    // The balancer adds the replicas.
    kept.push(...(await this.write(2)));
    await this.untilReplicated(NODES, kept);
  }

  /** Runs the transactions, while the survivor falls behind at another point in each of their partitions. */
  private async transact(): Promise<void> {
    const { plan, cluster, lost, transactions } = this;
    await this.driver.asClient(lost, 'the coordinators have their topics', (client) => transactions.prepare(client));
    for (const lag of plan.transactions.lags) {
      const { topic, partition } = lag;
      const isMember = (id: number): boolean => (cluster.replica(id, topic, partition)?.status.leaderId ?? -1) !== -1;
      await this.driver.until(() => NODES.every(isMember), `${topic}-${partition} has its replicas`);
      cluster.deafen(plan.survivor, lag, (batch) => transactions.mayBeLast(lag, batch));
    }
    await this.driver.asClient(lost, 'the transactions are written', (client) => transactions.write(client));
  }

  private async recover(): Promise<void> {
    const { plan, cluster, world } = this;
    const { survivor } = plan;
    for (const fault of [...plan.faults, undefined]) {
      const progress = { isApproved: false, isDone: false };
      cluster.recover(
        survivor,
        (planned, endings) => {
          this.transactions.planned(planned, endings);
          progress.isApproved = true;
        },
        () => Object.assign(progress, { isDone: true }),
      );
      await this.driver.until(() => progress.isApproved, 'the recovery is planned', CRASH_SLICE_US);
      if (fault === undefined) await this.driver.until(() => progress.isDone, 'the recovery ends');
      else await world.runFor(Math.round(fault.atMs * 1000));
      if (!progress.isDone) this.trace.reach('a loss of power interrupts a recovery');
      cluster.crash(survivor);
    }
  }

  /** The lost nodes return together, first beside the survivor, then without it. */
  private async checkLostStayAway(): Promise<void> {
    const { cluster, world, lost, plan } = this;
    for (const isSurvivorUp of [true, false]) {
      if (!isSurvivorUp) cluster.kill(plan.survivor);
      for (const id of lost) cluster.start(id);
      await world.runFor(5_000_000);
      for (const id of lost) {
        const exit = cluster.exits.get(id) ?? 'it is running';
        check(exit.includes('was recovered without'), 'lost nodes stay away', () => `n${id}: ${exit}`);
      }
    }
    await this.driver.start([plan.survivor]);
  }

  private async leader(): Promise<number> {
    await this.driver.until(() => this.cluster.leaderOf(TOPIC) !== undefined, 'the partition has a leader');
    return this.cluster.leaderOf(TOPIC)!;
  }

  /** Returns the acknowledged values. */
  private async write(count: number): Promise<string[]> {
    const values: string[] = [];
    const untilUs = this.world.scheduler.nowUs + WAIT_US_MAX;
    while (values.length < count) {
      check(this.world.scheduler.nowUs < untilUs, 'service after healing', () => 'no record is acknowledged');
      const value = `record ${this.writtenCount++}`;
      const batch = buildBatch([{ key: null, value: Buffer.from(value) }]);
      const { errorCode } = await this.driver.on(await this.leader(), ({ partitions }) =>
        partitions.get(TOPIC, 0)!.append(batch, APPEND),
      );
      if (errorCode === ErrorCode.NONE) values.push(value);
    }
    return values;
  }

  /** Waits until the nodes have all that the leader has, and checks that it includes `values`, in order. */
  private async untilReplicated(ids: readonly number[], values: readonly string[]): Promise<void> {
    const { cluster } = this;
    const end = cluster.replica(await this.leader(), TOPIC)!.status.logEndOffset;
    for (const id of ids) {
      await this.driver.until(
        () => (cluster.replica(id, TOPIC)?.status.highWatermark ?? -1) >= end,
        `n${id} has all records`,
      );
      const found = await this.driver.on(id, (server) => readAll(server, end));
      const isKept = found.filter((value) => values.includes(value)).join() === values.join();
      check(isKept, 'a recovery keeps what the survivor had', () => `n${id} has ${found.join()}`);
    }
    // Followers learn of a commit before their own write is durable.
    await this.world.runFor(200_000);
  }

  private producerId(nodeId: number): Promise<number> {
    return this.driver.asClient([nodeId], 'a producer gets an id', async (client) => {
      for (;;) {
        const request = { transactionalId: null, transactionTimeoutMs: 0 };
        const { errorCode, producerId } = await client.ask(initProducerIdApi, request);
        if (errorCode === ErrorCode.NONE) return Number(producerId);
        await client.sleep(100);
      }
    });
  }
}

async function readAll({ partitions }: Server, end: number): Promise<readonly string[]> {
  const values: string[] = [];
  for (let offset = 0; offset < end;) {
    const read = await partitions.get(TOPIC, 0)!.read(offset, 1 << 20, true, false);
    for (const buffer of read.buffers) {
      for (const at of iterateBatches(buffer)) {
        for (const { value } of readRecords(buffer, at, { uncompressedBytesMax: 1 << 20 })) values.push(`${value}`);
      }
    }
    offset = read.nextOffset;
    read.release();
  }
  return values;
}
