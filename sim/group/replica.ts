import type { Clock } from '../../src/base/index.ts';
import { encodeRemoteHead } from '../../src/log/index.ts';
import {
  type AppendWork,
  type ConfChange,
  decodeConfChange,
  type Entry,
  EntryKind,
  type Index,
  type Message,
  MessageType,
  type NodeId,
  type ProposeResult,
  type RaftConfig,
  type RaftNode,
  type Ready,
  type Snapshot,
  type Storage,
  type Term,
} from '../../src/raft/index.ts';
import type { RareState } from '../run/rare-states.ts';
import type { Trace } from '../run/trace.ts';
import type { Machine } from '../world/machine.ts';
import type { Scheduler } from '../world/scheduler.ts';
import { AppliedState } from './applied-state.ts';
import type { CachingCheck } from './checks/caching-check.ts';
import type { SafetyChecker, Witness } from './checks/safety.ts';
import { type Answer, ClientCalls } from './client-calls.ts';
import { describeMessage, describeWork } from './describe-message.ts';
import type { PayloadFormat } from './payload.ts';
import type { CrashPoint, UnsyncedFate } from './plan/faults.ts';
import type { GroupPlan, Plan } from './plan/plan.ts';
import type { EntryLog } from './storage/entry-log.ts';
import type { AppendListener, CommittedBatches, ReplicaDisk, ReplicaStorage } from './storage/replica-disk.ts';

/** What all replicas share. */
export interface ReplicaWorld {
  readonly plan: Plan;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly checker: SafetyChecker;
  readonly cachingCheck: CachingCheck;
  readonly payloads: PayloadFormat;
  createNode(config: RaftConfig): RaftNode;
  /** False: the message was dropped at once. */
  send(message: Message): boolean;
  /** Whether a heartbeat between the processes of two nodes would arrive. */
  hears(from: NodeId, to: NodeId): boolean;
  /** Counts the state, and starts the faults that wait for it. */
  reach(state: RareState, replica: Replica): void;
}

/**
 * A core that has work ready more often than this at one moment is in a loop. A long log may be applied entry by entry.
 */
const READY_ROUNDS_MAX = 100_000;
/** With this value of `keepEntries`, compaction only takes a snapshot. */
const KEEP_ALL = Number.MAX_SAFE_INTEGER;

/**
 * One member of the group on one machine: the core, its storage and a state machine, connected as in the replication
 * layer. It keeps the contract of `Ready` and no more, so that everything the core leaves open is tested.
 */
export class Replica implements Witness {
  readonly id: NodeId;
  readonly machine: Machine;
  readonly disk: ReplicaDisk;
  /** Its disk was found damaged. It stays out of service until an administrator replaces it. */
  isDamaged = false;
  /** False: the machine runs without a replica of the group. */
  hasLog = true;
  /** Of its present log. */
  replicaId = 0;
  /** How often it has erased its log. */
  erasures = 0;
  /** It stays down, whatever else would start it. */
  isKeptDown = false;
  private readonly world: ReplicaWorld;
  private core: RaftNode | undefined;
  private storage: ReplicaStorage | undefined;
  private clock: Clock;
  private startedUs = 0;
  private ticksDone = 0;
  private deafTicks = 0;
  private readonly state = new AppliedState();
  private readonly calls = new ClientCalls();
  /** The writes of `proposeStored`, which the core does not know as works. */
  private readonly proposals = new WeakSet<AppendWork>();
  private awaitsWrite = false;
  private proposedChangeIndex: Index = 0;
  private waitingChanges = 0;
  private isFailed = false;
  private applyQueue: (readonly Entry[])[] = [];
  private isApplying = false;
  private isCrashDue = false;
  private plannedCrash:
    | { readonly point: CrashPoint; readonly unsynced: UnsyncedFate; readonly downMs: number }
    | undefined;

  constructor(world: ReplicaWorld, machine: Machine, disk: ReplicaDisk) {
    this.world = world;
    this.machine = machine;
    this.disk = disk;
    this.id = machine.id;
    this.clock = machine.clock;
  }

  get node(): RaftNode {
    return this.core!;
  }

  get applied(): Index {
    return this.state.index;
  }

  get handedOut(): EntryLog {
    return this.storage!.handedOut;
  }

  /** Whether it is up and has recovered. */
  get isRunning(): boolean {
    return this.machine.isUp && this.core !== undefined;
  }

  /** Whether its storage failed. It still runs, but must be restarted to be useful. */
  get isOutOfService(): boolean {
    return this.isRunning && this.isFailed;
  }

  /** Whether its storage has failed, or a fault is waiting to end its process. */
  get isAboutToStop(): boolean {
    const { failsNextSync, isFull } = this.disk.condition;
    return this.isFailed || this.isCrashDue || failsNextSync || isFull;
  }

  /** Whether it has a membership change that no log has yet, because its process or its storage is busy. */
  get hasUnwrittenChange(): boolean {
    return this.isRunning && (this.waitingChanges > 0 || this.proposedChangeIndex > this.handedOut.lastIndex);
  }

  /** An index at which its membership was in force already. */
  get configuredIndex(): Index {
    return this.state.configuredIndex || this.state.snapshotIndex;
  }

  get isMembershipDurable(): boolean {
    return this.storage!.isMembershipDurable;
  }

  get isLogShown(): boolean {
    return !this.awaitsWrite;
  }

  get isLeader(): boolean {
    return this.isRunning && this.core!.role === 'leader';
  }

  start(): void {
    if (this.machine.isUp || this.isDamaged || this.isKeptDown) return;
    this.machine.start();
    this.note('start', this.machine.incarnation);
    if (this.hasLog) this.open();
  }

  /** Ends the replica and deletes its log. The machine keeps running. */
  erase(): void {
    const { isUp } = this.machine;
    this.crash('all-kept', -1);
    this.note('erase');
    this.world.checker.erasing(this.id);
    this.disk.erase(0);
    this.hasLog = false;
    this.erasures++;
    this.world.reach('a node erases its log', this);
    if (isUp) this.start();
  }

  /** Opens a replica without entries on a running machine; see ReplicaOpener. */
  openEmpty(leaderEpoch: Term, replicaId: number): void {
    this.note('open empty', leaderEpoch, replicaId);
    this.replicaId = replicaId;
    this.disk.erase(leaderEpoch);
    this.hasLog = true;
    this.open();
  }

  private open(): void {
    const incarnation = this.machine.incarnation;
    this.disk.open(this.machine, this.storageListener(), (storage) => {
      if (incarnation !== this.machine.incarnation || !this.machine.isUp) return;
      if (storage === undefined) {
        this.note('damaged');
        this.isDamaged = true;
        this.machine.stop();
      } else if (!this.reached('in-recovery')) {
        return;
      } else {
        this.recovered(storage);
      }
    });
  }

  /**
   * Cuts the power. `unsynced` determines what is left of unsynced writes. Starts again after `downMs`, unless that is
   * negative.
   */
  crash(unsynced: UnsyncedFate, downMs: number): void {
    if (!this.machine.isUp) return;
    this.note('crash', downMs);
    this.isCrashDue = this.plannedCrash !== undefined || this.disk.condition.isFull;
    this.machine.stop();
    this.disk.crash(unsynced);
    this.forgetLife();
    this.world.cachingCheck.settle();
    if (downMs >= 0) this.world.scheduler.after(downMs * 1000, () => this.start());
  }

  /** Stops the process in order. `whileDown` runs before it starts again after `downMs`. */
  stop(downMs: number, whileDown: () => void): void {
    if (!this.isRunning) return;
    this.note('stop', downMs);
    this.forgetLife();
    this.world.cachingCheck.settle();
    const end = (): void => {
      this.crash('all-kept', downMs);
      whileDown();
    };
    if (this.disk.close === undefined) end();
    else this.disk.close(end);
  }

  /** Crashes the node when it next reaches `point`. */
  crashAt(point: CrashPoint, unsynced: UnsyncedFate, downMs: number): void {
    if (point === 'at-once') {
      this.crash(unsynced, downMs);
      return;
    }
    this.isCrashDue = true;
    const isInDisk = point === 'before-write' || point === 'before-sync' || point === 'in-recovery';
    if (point === 'in-recovery') this.crash(unsynced, 0);
    if (isInDisk && this.disk.crashSoon?.(() => this.crash(unsynced, downMs))) return;
    this.plannedCrash = { point, unsynced, downMs };
  }

  /** A log that has met a full disk can still fail after there is room again. */
  expectFailure(): void {
    this.isCrashDue = true;
  }

  cancelPlannedCrash(): void {
    this.plannedCrash = undefined;
  }

  receive(message: Message): void {
    this.machine.run(() => {
      this.call(() => {
        this.note('receive', message.from, message.term, message.type, () => describeMessage(message));
        if (this.node.lastIndex === 0 && !this.admitsWhileEmpty(message)) return;
        if (!this.node.accepts(message)) return;
        this.world.checker.asked(this, message);
        this.node.step(message);
      });
    });
  }

  /** See FollowerChecks: a heartbeat may refer to the log of an earlier replica. */
  private admitsWhileEmpty(message: Message): boolean {
    const { type, term } = message;
    const isVote = type === MessageType.Vote || type === MessageType.PreVote;
    if (isVote) this.world.reach('an empty replica is asked to vote', this);
    if (type !== MessageType.Heartbeat) return true;
    if (term < this.node.term) this.world.reach('an empty replica hears a deposed leader', this);
    return message.commit === 0 || term < this.node.term;
  }

  /** Handles a client's write of about `sizeBytes`. */
  write(writeId: number, sizeBytes: number, answer: Answer): void {
    this.machine.run(() => {
      this.call(() => {
        if (!this.storage!.hasRoom) {
          answer('refused');
          return;
        }
        this.calls.addWrite(writeId, answer);
        const payload = this.world.payloads.make(writeId, sizeBytes, this.storage!.nextOffset, this.node.term);
        const { caching } = this.world.plan.group;
        const isCacheable = caching !== undefined && !this.machine.random.permille(caching.syncedPermille);
        const result = this.propose(payload, isCacheable);
        this.note('propose', writeId, 0, 0, () => `${writeId} ${JSON.stringify(result)}`);
        // The write of a stored proposal may have crashed the node.
        if (!this.isRunning) return;
        if (result.outcome === 'refused') this.calls.answerWrite(writeId, 'refused');
        if (result.outcome === 'appended') this.calls.placeWrite(writeId, result.index, result.term);
      });
    });
  }

  private propose(data: Buffer, isCacheable: boolean): ProposeResult {
    const { node } = this;
    if (this.world.plan.group.storesProposals !== true || node.refusal(data.length) !== undefined)
      return node.propose(data, EntryKind.Data, isCacheable);
    const entry = { index: node.lastIndex + 1, term: node.term, kind: EntryKind.Data, data };
    const mayWait = isCacheable && node.cachesNext;
    const work = {
      hardState: undefined,
      mustSync: true,
      mayWait,
      snapshot: undefined,
      entries: [entry],
      responses: [],
    };
    node.proposeStored(entry, isCacheable);
    this.proposals.add(work);
    this.handOut(work, node);
    return { outcome: 'appended', index: entry.index, term: entry.term };
  }

  /** Handles a client's linearizable read of the whole state. */
  read(answer: Answer): void {
    this.machine.run(() => {
      this.call(() => {
        const result = this.node.readIndex();
        this.note('read', 0, 0, 0, () => JSON.stringify(result));
        if (result.outcome === 'pending') this.calls.addRead(result.requestId, answer);
        else answer('refused');
      });
    });
  }

  /** Handles a consumer's fetch, which any member answers up to its commit index. */
  fetch(committed: CommittedBatches, fromOffset: number, bytesMax: number, toEnd: boolean): void {
    if (this.isRunning && !this.isFailed) this.storage!.verifyReads(committed, fromOffset, bytesMax, toEnd);
  }

  expireOldest(): void {
    this.storage?.expireOldest?.();
  }

  change(change: ConfChange): void {
    this.waitingChanges++;
    this.machine.run(() => {
      this.waitingChanges--;
      this.call(() => {
        const result: ProposeResult = this.node.proposeConfChange(change);
        if (result.outcome === 'appended') this.proposedChangeIndex = result.index;
        this.note('change', 0, 0, 0, () => `${JSON.stringify(change.changes)} ${JSON.stringify(result)}`);
      });
    });
  }

  /** Appends the entry that tells what an object store has of the log: nothing, so that it changes no reads. */
  upload(): void {
    const head = encodeRemoteHead({ startOffset: 0, endOffset: 0, sizeBytes: 0, manifest: '', epochs: [] });
    this.machine.run(() => {
      this.call(() => {
        if (this.storage!.hasRoom) this.node.propose(head, EntryKind.Remote);
      });
    });
  }

  transferTo(transferee: NodeId): void {
    this.machine.run(() => {
      this.call(() => {
        this.note('transfer', transferee);
        this.node.transferLeader(transferee);
      });
    });
  }

  /** Takes a snapshot of the applied state and removes the log before it, except for `keepEntries`. */
  compact(keepEntries: number): void {
    if (!this.isRunning || this.applied <= this.state.snapshotIndex) return;
    const snapshot = this.state.takeSnapshot(this.handedOut.term(this.applied)!);
    this.note('compact', snapshot.index, keepEntries);
    this.storage!.compact(snapshot, keepEntries);
  }

  private storageListener(): AppendListener {
    const { state } = this;
    const isLeader = (): boolean => this.isLeader;
    return {
      reach: (rare) => this.world.reach(rare, this),
      excuse: (excuse) => this.world.trace.excuse(excuse),
      reached: (stage) => this.reached(stage),
      durable: (work) => this.durable(work),
      failed: () => this.storageFailed(),
      snapshotWanted: () => this.machine.after(0, () => this.compact(KEEP_ALL)),
      stateAt: (index) => this.world.checker.stateAt(index),
      get applied() {
        return state.index;
      },
      get isLeader() {
        return isLeader();
      },
      get configuredIndex() {
        return state.configuredIndex;
      },
    };
  }

  private recovered(storage: ReplicaStorage): void {
    const { world } = this;
    const { group } = world.plan;
    this.forgetLife();
    this.storage = storage;
    this.clock = this.machine.clock;
    this.startedUs = this.machine.localUs();
    this.ticksDone = 0;
    this.install(storage.startSnapshot);
    const random = this.machine.random;
    const config = configOf(group, this.id, Object.assign(storage.forCore, { replicaId: this.replicaId }), () =>
      random.next(),
    );
    const isGone = (peer: NodeId): boolean => group.caching?.seesGone === true && !world.hears(peer, this.id);
    this.core = world.createNode({ ...config, isGone, applied: storage.startsApplied ? this.applied : 0 });
    if (storage.startsApplied) this.catchUpMembership(storage);
    world.checker.started(this);
    this.note('recovered', this.applied, storage.handedOut.lastIndex, this.node.term);
    if (this.node.lastIndex === 0) this.world.reach('an empty replica is opened', this);
    if (this.node.lastIndex === 0 && this.erasures > 0) this.world.reach('an erased replica is opened again', this);
    this.scheduleTick(random.below(group.tickMs));
    this.pump();
  }

  /**
   * Applies the membership changes that the snapshot's membership does not include. Everything else committed is
   * already applied.
   */
  private catchUpMembership(storage: ReplicaStorage): void {
    let { membership } = storage.startSnapshot;
    for (const { index, data } of storage.startChanges) {
      const before = membership;
      const change = decodeConfChange(data);
      membership = this.node.applyConfChange(change);
      this.state.configure(membership);
      this.world.checker.applied(this, index, change, before, membership);
      storage.configured(index, membership);
    }
    this.world.checker.checkSnapshot(this.id, { ...storage.startSnapshot, membership });
  }

  private forgetLife(): void {
    this.proposedChangeIndex = 0;
    this.waitingChanges = 0;
    this.core = undefined;
    this.storage = undefined;
    this.awaitsWrite = false;
    this.isFailed = false;
    this.applyQueue = [];
    this.isApplying = false;
    this.calls.forgetAll();
  }

  /**
   * Makes every call into the core: first the ticks that are due, then the call, then the work that the core has ready.
   */
  private call(action: () => void): void {
    if (!this.isRunning) return;
    this.catchUpTicks();
    if (!this.isRunning) return;
    action();
    this.pump();
  }

  private scheduleTick(delayMs: number): void {
    this.clock.setTimer(delayMs, () => {
      this.scheduleTick(this.world.plan.group.tickMs);
      this.call(() => {});
    });
  }

  private catchUpTicks(): void {
    const tickUs = this.world.plan.group.tickMs * 1000;
    const due = Math.floor((this.machine.localUs() - this.startedUs) / tickUs);
    // A server does not make up for the ticks of a pause, so a leader outlasts it.
    if (this.world.plan.group.moves !== undefined) this.ticksDone = Math.max(this.ticksDone, due - 1);
    while (this.ticksDone < due) {
      this.ticksDone++;
      this.wakeIfAlone();
      if (this.node.quiesced) continue;
      this.node.tick();
      this.pump();
      if (!this.isRunning) return;
    }
  }

  /**
   * Wakes a quiesced node whose leader is gone. The replication layer knows that from its own heartbeats between
   * processes.
   */
  private wakeIfAlone(): void {
    const { node } = this;
    const isAlone = node.quiesced && node.leader !== this.id && !this.world.hears(node.leader, this.id);
    this.deafTicks = isAlone ? this.deafTicks + 1 : 0;
    if (this.deafTicks > this.world.plan.group.electionTicks) node.wake();
  }

  private pump(): void {
    for (let rounds = 0; this.isRunning && !this.awaitsWrite && this.node.hasReady(); rounds++) {
      if (rounds > READY_ROUNDS_MAX) throw new Error(`node ${this.id} always has something ready`);
      this.handle(this.node.ready());
    }
    if (!this.isRunning) return;
    this.world.checker.observe(this);
    this.world.cachingCheck.observe(this);
    this.storage!.committed(this.node.commitIndex);
  }

  private handle(ready: Ready): void {
    const { append } = ready;
    if (ready.roleChanged) this.note('role', ready.leader, this.node.term, 0, () => this.describeRole(ready));
    if (ready.roleChanged && ready.role === 'leader') this.noteElected();
    if (append !== undefined) this.handOut(append, ready);
    if (!this.isRunning) return;
    this.world.checker.observe(this);
    this.storage!.committed(this.node.commitIndex);
    this.awaitsWrite = append !== undefined && this.world.plan.group.storageMode === 'serial';
    for (const message of ready.messages) this.send(message);
    for (const load of ready.loads) {
      this.storage!.load(load, (entries) => {
        this.call(() => this.node.onLoaded(load, entries));
      });
    }
    for (const requestId of ready.readsDropped) this.calls.refuseRead(requestId);
    for (const { requestId, index } of ready.readStates) this.calls.confirmRead(requestId, index);
    this.calls.answerReads(this.applied);
    if (ready.committed.length > 0) {
      this.applyQueue.push(ready.committed);
      if (!this.isApplying) this.applyNext();
    }
  }

  private noteElected(): void {
    this.world.reach('a new leader takes over', this);
    const isJoint = this.node.membership.votersOutgoing.length > 0;
    if (isJoint) this.world.reach('a leader is elected in a joint configuration', this);
  }

  private handOut(work: AppendWork, { role }: Pick<Ready, 'role'>): void {
    const { entries, hardState } = work;
    this.note('append', entries[0]?.index ?? 0, entries.length, hardState?.term ?? 0, () => describeWork(work));
    if (this.isFailed) return;
    this.world.checker.handedOut(this, work, role);
    if (work.snapshot !== undefined) this.world.reach('a snapshot is being installed', this);
    this.storage!.append(work);
  }

  private send(message: Message): void {
    this.world.checker.sending(this, message);
    const isTaken = this.world.send(message);
    const { random } = this.machine;
    if (message.type === MessageType.Snapshot) {
      const succeeded = isTaken && !random.permille(200);
      this.machine.after(random.between(1_000, 500_000), () => {
        this.call(() => this.node.reportSnapshot(message.to, succeeded));
      });
    } else if (!isTaken && random.permille(300)) {
      this.machine.after(random.below(20_000), () => {
        const sentIndex = message.type === MessageType.Append ? message.prevIndex : undefined;
        this.call(() => this.node.reportUnreachable(message.to, sentIndex));
      });
    }
  }

  /** Crashes the node if a crash is planned for `point`. Returns false if it did. */
  private reached(point: CrashPoint): boolean {
    const { plannedCrash } = this;
    if (plannedCrash === undefined || plannedCrash.point !== point) return true;
    this.plannedCrash = undefined;
    this.crash(plannedCrash.unsynced, plannedCrash.downMs);
    return false;
  }

  private durable(work: AppendWork): void {
    if (!this.isRunning) return;
    if (work.hardState !== undefined) this.world.checker.hardStateDurable(this.id, work.hardState);
    this.note('durable', work.entries.at(-1)?.index ?? 0, work.hardState?.term ?? 0);
    const isFirst = work.snapshot !== undefined ? this.applied === 0 : work.entries[0]?.index === 1;
    if (isFirst && this.erasures > 0) this.world.reach('an erased replica gets its first entries', this);
    const { storageMode } = this.world.plan.group;
    if (work.snapshot !== undefined && work.snapshot.index > this.applied) this.install(work.snapshot);
    if (this.proposals.has(work)) {
      const { index, term } = work.entries[0]!;
      this.call(() => this.node.onStored(index, term));
    } else if (storageMode !== 'responses') {
      this.call(() => {
        this.awaitsWrite = false;
        this.node.onAppended(work);
      });
    } else {
      for (const response of work.responses) this.deliverResponse(response);
    }
  }

  private deliverResponse(response: Message): void {
    this.call(() => {
      if (response.to === this.id) this.node.step(response);
      else this.send(response);
    });
  }

  private storageFailed(): void {
    this.note('storage failed');
    this.isFailed = true;
    this.call(() => this.node.onStorageFailed());
  }

  private applyNext(): void {
    const batch = this.applyQueue.shift();
    this.isApplying = batch !== undefined;
    if (batch === undefined) return;
    const { applyUs } = this.world.plan.storage;
    const apply = (): void => {
      this.call(() => {
        this.applyEntries(batch);
        if (!this.isRunning) return;
        this.node.onApplied(batch.at(-1)!.index);
        this.applyNext();
      });
    };
    if (applyUs === 0) {
      this.applyEntries(batch);
      if (!this.isRunning) return;
      this.node.onApplied(batch.at(-1)!.index);
      this.applyNext();
    } else {
      this.machine.after(this.machine.random.below(applyUs), apply);
    }
  }

  private applyEntries(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (!this.state.apply(entry, this, this.world.checker)) continue;
      if (entry.kind === EntryKind.ConfChange) this.applyChange(entry);
      if (!this.isRunning) return;
      this.calls.applied(entry, this.world.payloads.writeIdOf(entry));
    }
    if (entries.length === 0) return;
    if (!this.reached('after-apply')) return;
    this.calls.answerReads(this.applied);
    const { compactEveryEntries } = this.world.plan.group;
    if (compactEveryEntries > 0 && this.applied - this.state.snapshotIndex >= compactEveryEntries) {
      this.compact(this.machine.random.below(compactEveryEntries));
    }
  }

  private applyChange(entry: Entry): void {
    const change = decodeConfChange(entry.data);
    const before = this.state.membership;
    const after = this.node.applyConfChange(change);
    this.state.configure(after);
    this.storage!.configured(entry.index, after);
    if (!this.isRunning) return;
    this.note('configured', entry.index, 0, 0, () => JSON.stringify(after));
    this.world.checker.applied(this, entry.index, change, before, after);
    if (after.votersOutgoing.length > 0) this.world.reach('a joint configuration is in force', this);
  }

  private install(snapshot: Snapshot): void {
    this.state.install(snapshot);
    this.note('install', snapshot.index);
  }

  private describeRole({ role, leader }: Ready): string {
    return `${role} term ${this.node.term} leader ${leader}`;
  }

  private note(kind: string, a = 0, b = 0, c = 0, describe?: () => string): void {
    this.world.trace.event(this.world.scheduler.nowUs, kind, this.id, a, b, c, describe);
  }
}

function configOf(group: GroupPlan, id: NodeId, storage: Storage, random: () => number): RaftConfig {
  return {
    id,
    storage,
    random,
    electionTicks: group.electionTicks,
    heartbeatTicks: group.heartbeatTicks,
    electionBackoffMax: group.backsOff === true ? 8 : 1,
    checkQuorum: group.checkQuorum,
    persistCommitAlone: group.persistCommitAlone,
    appendBytesMax: group.messageBytesMax,
    inflightMessagesMax: group.inflightMessagesMax,
    inflightBytesMax: group.inflightBytesMax,
    applyBytesMax: group.applyBytesMax,
    uncommittedBytesMax: group.proposalBytesMax,
    pendingReadsMax: group.pendingReadsMax,
    quiesceAfterTicks: group.quiesces ? 2 * group.electionTicks : 0,
    storageStallTicks: group.storageStallTicks,
  };
}
