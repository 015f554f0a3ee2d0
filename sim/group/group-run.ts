import { AssertionError } from '../../src/base/index.ts';
import {
  type Entry,
  EntryKind,
  type Message,
  type NodeId,
  type RaftConfig,
  type RaftNode,
} from '../../src/raft/index.ts';
import { History } from '../run/history.ts';
import { Trace } from '../run/trace.ts';
import { check, type Invariant, InvariantViolation } from '../run/violation.ts';
import { Machine } from '../world/machine.ts';
import { SimNetwork } from '../world/network.ts';
import { SeededRandom } from '../world/random.ts';
import { Scheduler } from '../world/scheduler.ts';
import { Administrator } from './administrator.ts';
import { Chaos } from './chaos.ts';
import { BatchOrder } from './checks/batch-order.ts';
import { CachingCheck } from './checks/caching-check.ts';
import { membersOf } from './checks/membership-check.ts';
import { SafetyChecker } from './checks/safety.ts';
import { WriteLedger } from './checks/write-ledger.ts';
import { Delivery, type Envelope } from './delivery.ts';
import { type GroupStart, groupStart } from './group-start.ts';
import { Load } from './load.ts';
import { batchPayloads, type PayloadFormat, plainPayloads } from './payload.ts';
import { Placement } from './placement.ts';
import type { Plan } from './plan/plan.ts';
import { Stream } from './plan/swarm.ts';
import { Replica, type ReplicaWorld } from './replica.ts';
import { EntryDisk } from './storage/entry-disk.ts';
import type { EntryLog } from './storage/entry-log.ts';
import { type LogBugs, LogDisk } from './storage/log-disk.ts';
import type { ReplicaDisk } from './storage/replica-disk.ts';

/** The replaceable parts of a run; tests insert mutants here. */
export interface Parts {
  createNode(config: RaftConfig): RaftNode;
  /** Creates the disk of one machine. It contains `start` for members and nothing for spares. */
  createDisk(plan: Plan, random: SeededRandom, start: GroupStart | undefined): ReplicaDisk;
  readonly payloads: PayloadFormat;
  /** Whether code under test awaits promises, which then settle between events. */
  readonly settles: boolean;
}

export interface Failure {
  readonly invariant: Invariant;
  readonly message: string;
  readonly atMs: number;
}

export interface RunResult {
  readonly plan: Plan;
  /** Equal for two runs of the same plan. */
  readonly traceHash: string;
  readonly failure: Failure | undefined;
  /** The newest lines of the trace, if text was kept. */
  readonly lines: readonly string[];
  readonly virtualMs: number;
  readonly eventCount: number;
  readonly committedCount: number;
  /** How often entries were acknowledged from memory. */
  readonly cachedCount: number;
  readonly writesAnswered: number;
  readonly readsAnswered: number;
}

/** Maximum time between two fetches of consumers. */
const FETCH_US_MAX = 100_000;
const WHOLE_READ_PERMILLE = 400;
/** Interval at which the healed group is checked. */
const POLL_MS = 100;
/** A group that still makes progress may take this many times the limit. */
const LIMITS_MAX = 10;

/** Runs one group under `plan`, to the end or to the first violation. */
export async function runGroup(plan: Plan, parts: Parts, trace = new Trace()): Promise<RunResult> {
  const run = new GroupRun(plan, parts, trace);
  let failure: Failure | undefined;
  const onLostError = (error: unknown): void => {
    failure ??= { ...failureOf(error), atMs: run.scheduler.nowUs / 1000 };
  };
  // An unhandled rejection must fail the run, and neither be lost nor end the process.
  process.on('unhandledRejection', onLostError);
  try {
    await run.run();
  } catch (error) {
    onLostError(error);
  } finally {
    process.off('unhandledRejection', onLostError);
  }
  return {
    plan,
    traceHash: trace.hash(),
    failure,
    lines: trace.tail(Number.POSITIVE_INFINITY),
    virtualMs: run.scheduler.nowUs / 1000,
    eventCount: run.scheduler.eventCount,
    committedCount: run.checker.committedIndex,
    cachedCount: run.cachingCheck.count,
    writesAnswered: run.load.writesAnswered,
    readsAnswered: run.load.readsAnswered,
  };
}

function failureOf(error: unknown): Omit<Failure, 'atMs'> {
  if (error instanceof InvariantViolation) return { invariant: error.invariant, message: error.message };
  const isExpected = error instanceof AssertionError;
  const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { invariant: 'no assertion fails', message: isExpected ? message : `unexpected ${message}` };
}

class GroupRun {
  readonly scheduler = new Scheduler();
  readonly checker: SafetyChecker;
  readonly cachingCheck: CachingCheck;
  readonly load: Load;
  private readonly plan: Plan;
  private readonly parts: Parts;
  private readonly replicas: Replica[] = [];
  private readonly chaos: Chaos;
  private readonly network: SimNetwork<Envelope>;
  private readonly placement: Placement | undefined;
  private readonly administrator: Administrator;
  private readonly batches: BatchOrder;
  private lastCalls: 'none' | 'open' | 'answered' = 'none';

  constructor(plan: Plan, parts: Parts, trace: Trace) {
    this.plan = plan;
    this.parts = parts;
    this.batches = new BatchOrder(plan.limits.compactionMs !== undefined);
    const { scheduler, replicas } = this;
    const { group, seed } = plan;
    scheduler.settlesAlways = false;
    const { firstId = 1 } = group;
    const nodeCount = group.voters + group.learners + group.spares;
    const random = (stream: number): SeededRandom => new SeededRandom(seed, stream);
    const start = groupStart(group);
    const history = new History();
    const ledger = new WriteLedger((entry) => parts.payloads.writeIdOf(entry));
    const onCommitted = (entry: Entry): void => {
      ledger.committed(entry);
      if (plan.layer === 'log' && entry.kind === EntryKind.Data) this.batches.add(entry.data);
    };
    const durableOf = (id: NodeId): EntryLog => this.replicaOf(id)!.disk.durable;
    this.checker = new SafetyChecker(start, history, durableOf, onCommitted);
    this.cachingCheck = new CachingCheck(this.checker, (id) => {
      const replica = this.replicaOf(id)!;
      return !replica.isRunning || replica.isOutOfService || replica.node.isUncertain;
    });
    this.network = new SimNetwork<Envelope>(scheduler, random(Stream.network), nodeCount, (_from, _to, envelope) => {
      delivery.deliver(envelope);
    });
    const world: ReplicaWorld = {
      plan,
      scheduler,
      trace,
      checker: this.checker,
      cachingCheck: this.cachingCheck,
      payloads: parts.payloads,
      createNode: (config) => parts.createNode(config),
      send: (message) => this.network.send(message.from, message.to, delivery.wrap(message), sizeOf(message)),
      hears: (from, to) => this.hears(from, to),
      reach: (state, replica) => {
        trace.reach(state);
        this.chaos.trigger(state, replica);
      },
    };
    const delivery: Delivery = new Delivery(world, random(Stream.copies), (id) => this.replicaOf(id)!);
    for (let number = 1; number <= nodeCount; number++) {
      const isMember = number <= group.voters + group.learners;
      const disk = parts.createDisk(plan, random(Stream.machine + 2 * number), isMember ? start : undefined);
      const id = firstId + number - 1;
      replicas.push(new Replica(world, new Machine(scheduler, random(Stream.machine + 2 * number + 1), id), disk));
    }
    this.load = new Load(plan.load, scheduler, random(Stream.load), replicas, history, ledger);
    this.checker.onElected = () => this.load.challengeOldLeaders();
    this.administrator = new Administrator(
      random(Stream.administrator),
      replicas.map(({ id }) => id),
      (id) => durableOf(id).lastIndex > 0,
    );
    this.placement = group.moves && new Placement(world, group.moves, random(Stream.placement), replicas);
    this.chaos = new Chaos(world, this.network, replicas, this.administrator, this.load, this.placement, delivery);
  }

  async run(): Promise<void> {
    const { plan } = this;
    this.network.linkQuality = plan.linkQuality;
    for (const replica of this.replicas) replica.start();
    this.load.start();
    this.placement?.start();
    if (plan.layer === 'log') this.fetchSometimes(new SeededRandom(plan.seed, Stream.fetches));
    this.chaos.schedule(plan.faults);
    await this.runFor(plan.chaosMs);
    this.load.stop();
    this.chaos.heal();
    await this.settle();
  }

  /** Fetches from random replicas at random times, like consumers. */
  private fetchSometimes(random: SeededRandom): void {
    this.scheduler.after(random.between(1_000, FETCH_US_MAX), () => {
      const replica = random.pick(this.replicas);
      const offset = random.below(this.batches.nextOffset + 1);
      // A gap in a compacted log is noticed only by a read that comes across it.
      const isWhole = this.plan.limits.compactionMs !== undefined && random.permille(WHOLE_READ_PERMILLE);
      if (isWhole) replica.fetch(this.batches, 0, 1 << 20, true);
      else replica.fetch(this.batches, offset, random.pick([1, 5_000, 1 << 20]), false);
      this.fetchSometimes(random);
    });
  }

  private async runFor(forMs: number): Promise<void> {
    const untilUs = this.scheduler.nowUs + forMs * 1000;
    if (this.parts.settles) await this.scheduler.runUntilSettling(untilUs);
    else this.scheduler.runUntil(untilUs);
  }

  /** Checks liveness: after healing there is one leader, and all members get equal logs. */
  private async settle(): Promise<void> {
    const { settleMs } = this.plan;
    await this.runUntil(settleMs, 'one leader after healing', () => this.explainLeadership());
    // This must work without a new write: a leader has to commit the entries that it found.
    await this.runUntil(settleMs, 'equal logs after healing', () => this.explainDifference());
    await this.runUntil(settleMs, 'pending work done after healing', () => this.explainLastCalls());
    await this.runUntil(settleMs, 'equal logs after healing', () => this.explainDifference());
  }

  /**
   * Why the group does not work: one more write and one more read must succeed, and every earlier call must have ended.
   */
  private explainLastCalls(): string | undefined {
    const leader = this.chaos.leader();
    if (leader === undefined) return 'nobody leads';
    if (this.lastCalls === 'none') {
      this.lastCalls = 'open';
      const retry = (): void => {
        this.lastCalls = 'none';
      };
      this.load.write(0, leader, (isWritten) => {
        if (!isWritten) return retry();
        this.load.read(0, leader, (isRead) => {
          if (isRead) this.lastCalls = 'answered';
          else retry();
        });
      });
    }
    if (this.lastCalls !== 'answered') return 'a write and a read on the leader are not answered';
    return this.load.openCalls > 0 ? `${this.load.openCalls} calls have neither answer nor timeout` : undefined;
  }

  /**
   * Waits until `explain` reports no problem. Gives up if nothing was applied or flushed anywhere for `limitMs`, and in
   * any case after `LIMITS_MAX` times that.
   */
  private async runUntil(limitMs: number, invariant: Invariant, explain: () => string | undefined): Promise<void> {
    let progress = this.progress();
    const giveUpUs = this.scheduler.nowUs + LIMITS_MAX * limitMs * 1000;
    for (let idleMs = 0; ; idleMs += POLL_MS) {
      const problem = explain();
      if (problem === undefined) return;
      check(idleMs < limitMs, invariant, () => `${problem}, and nothing has moved for ${limitMs} ms after healing`);
      check(this.scheduler.nowUs < giveUpUs, invariant, () => `${problem}, though something moves all the time`);
      await this.runFor(POLL_MS);
      this.chaos.restartFailed();
      if (this.progress() > progress) {
        progress = this.progress();
        idleMs = 0;
      }
    }
  }

  /**
   * Flushes count, because appends wait for them while the write-ahead log is full. Appends count, because a new leader
   * commits nothing until a majority has its whole log.
   */
  private progress(): number {
    return this.replicas.reduce((sum, replica) => {
      const { applied, disk } = replica;
      return sum + applied + (disk.flushedIndex ?? 0) + (replica.isRunning ? replica.node.lastIndex : 0);
    }, 0);
  }

  /** Changes that an administrator makes after healing: leaves joint configurations and removes broken nodes. */
  private mendMembership(): void {
    const leader = this.chaos.leader();
    if (leader === undefined) return;
    this.administrator.leaveJoint(leader);
    const members = membersOf(leader.node.membership);
    for (const id of this.chaos.brokenNodes()) {
      if (members.includes(id) && leader.node.membership.votersOutgoing.length === 0)
        this.administrator.removeBroken(leader, id);
    }
  }

  private explainLeadership(): string | undefined {
    const { group } = this.plan;
    const leader = this.chaos.leader();
    if (leader === undefined) return 'nobody leads';
    const members = membersOf(leader.node.membership);
    const broken = this.chaos.brokenNodes();
    for (const replica of this.replicas) {
      const isMember = members.includes(replica.id);
      // Only check-quorum keeps a removed node that still runs from disturbing the group (dissertation, 4.2.3).
      if (!isMember && !group.checkQuorum) replica.crash('all-kept', -1);
      if (!isMember || broken.includes(replica.id)) continue;
      // A change that was in progress when the node was stopped may have made it a member since.
      replica.start();
      if (!replica.isRunning) return `node ${replica.id} is not up`;
      if (replica.node.leader !== leader.id)
        return `node ${replica.id} believes that ${replica.node.leader} leads, not ${leader.id}`;
    }
    return undefined;
  }

  private explainDifference(): string | undefined {
    this.mendMembership();
    const unsettled = this.explainLeadership() ?? this.placement?.explain();
    if (unsettled !== undefined) return unsettled;
    const leader = this.chaos.leader()!;
    const { node } = leader;
    if (node.membership.votersOutgoing.length > 0) return 'the configuration is still joint';
    if (node.commitIndex !== node.lastIndex)
      return `the leader holds ${node.lastIndex} and committed ${node.commitIndex}`;
    for (const id of membersOf(node.membership)) {
      const replica = this.replicaOf(id)!;
      if (this.chaos.brokenNodes().includes(id)) return `broken node ${id} is still a member`;
      const problem = this.checker.explainLag(replica, node.lastIndex);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  /** Undefined for NO_NODE. */
  private replicaOf(id: NodeId): Replica | undefined {
    return this.replicas[id - (this.plan.group.firstId ?? 1)];
  }

  private hears(from: NodeId, to: NodeId): boolean {
    const sender = this.replicaOf(from);
    if (sender === undefined || !sender.isRunning || sender.machine.isPaused) return false;
    return this.network.isOpen(from, to);
  }
}

const HEADER_BYTES = 40;

function sizeOf(message: Message): number {
  if (!('entries' in message)) return HEADER_BYTES;
  return message.entries.reduce((sizeBytes, entry) => sizeBytes + entry.data.length + HEADER_BYTES, HEADER_BYTES);
}

/** Runs the bare core on perfect storage. */
export function coreParts(createNode: (config: RaftConfig) => RaftNode): Parts {
  return {
    createNode,
    createDisk: (plan, random, start) => new EntryDisk(plan.storage, random, start, plan.group.caching?.flushMs),
    payloads: plainPayloads,
    settles: false,
  };
}

/** Runs the core over the real log on simulated disks. `bugs`: deliberate bugs of tests. */
export function logParts(createNode: (config: RaftConfig) => RaftNode, bugs: LogBugs = {}): Parts {
  return {
    createNode,
    createDisk: (plan, random, start) => new LogDisk(plan, random, start, bugs),
    payloads: batchPayloads,
    settles: true,
  };
}
