import {
  type Clock,
  DEFAULT_LIMITS,
  type Limits,
  type Logger,
  NO_ITEMS,
  type Random,
  type SharedBuffer,
  systemRandom,
} from '../base/index.ts';
import type { LogId, LogManager } from '../log/index.ts';
import type { Message, NodeId, ReplicaId } from '../raft/index.ts';
import { type GroupId, Health, type PeerEvent, type PeerState, type Transport } from '../transport/index.ts';
import { DamagedReplicas } from './damaged-replicas.ts';
import { NodeFlow } from './flow/node-flow.ts';
import { DiskPressure } from './group/disk-pressure.ts';
import type { GroupContext } from './group/group-types.ts';
import { HeartbeatPace } from './group/heartbeat-pace.ts';
import { HeldMessages } from './group/held-messages.ts';
import { NodeScheduler } from './group/node-scheduler.ts';
import { groupNodeFactory } from './group/open-node.ts';
import { StoppingPeers } from './group/stopping-peers.ts';
import { HealthSampler } from './health/health-sampler.ts';
import type { Verdict } from './health/verdict.ts';
import { type Losses, lostVoterOf } from './members/lost-voter.ts';
import type { MembershipTarget } from './members/membership-plan.ts';
import { ReplicationMetrics } from './metrics.ts';
import { MoveThrottle, type ReplicaCopy, type Throttle } from './move-throttle.ts';
import { DueListeners } from './partition-listeners.ts';
import type { RaftPartition } from './raft-partition.ts';
import { RecordDeletions } from './record-deletions.ts';
import { ReplicaDirectory } from './replica-directory.ts';
import { type OpenDetails, ReplicaOpener } from './replica-opener.ts';
import { Scrubber } from './scrubber.ts';
import { DEFAULT_REPLICATION_SETTINGS, type ReplicationSettings } from './settings.ts';
import { SnapshotExchange } from './snapshots/snapshot-exchange.ts';
import { StepTime } from './step-time.ts';
import { TaskRunner } from './task-runner.ts';
import { transferAllLeaderships } from './transfer-all.ts';
import type { Partition, PartitionDirectory, PartitionSettings } from './types.ts';

export interface ReplicaManagerOptions {
  readonly logs: LogManager;
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random?: Random;
  /** Connections to the other nodes. Without it, each group consists of this node alone. */
  readonly transport?: Transport;
  /** Whether a topic may use the reserve of the disk. Default: none may. */
  readonly isInternal?: (topic: string) => boolean;
  /** The topic with the cluster's metadata. It waits neither for the rate limit of moves nor for budgets. */
  readonly metadataTopic?: string;
  /** Called whenever settings are needed. Missing ones have their defaults. */
  readonly settings?: () => Partial<ReplicationSettings>;
  /**
   * Runs a callback at the end of the current turn of the event loop. Default: setImmediate; a simulator passes its
   * own.
   */
  readonly defer?: (callback: () => void) => void;
  /** Default: DEFAULT_LIMITS. */
  readonly limits?: Limits | undefined;
}

const RECENT_WRITE_MS = 1_000;
const GONE: ReadonlySet<PeerState | undefined> = new Set(['dead', 'silent']);

/** The partitions of this node, by topic name. The caller opens and deletes them as the metadata says. */
export class ReplicaManager implements PartitionDirectory {
  readonly metrics = new ReplicationMetrics();
  readonly #options: ReplicaManagerOptions;
  readonly #context: GroupContext;
  readonly #directory = new ReplicaDirectory();
  readonly #opener: ReplicaOpener;
  readonly #opening = new Map<string, Promise<Partition>>();
  readonly #held: HeldMessages;
  readonly #deletions: RecordDeletions | undefined;
  readonly #snapshots: SnapshotExchange | undefined;
  readonly #tasks: TaskRunner;
  readonly #stopPeerEvents: (() => void) | undefined;
  /** The data folder with which each peer was last connected. Another one lacks what that has acknowledged. */
  readonly #folders = new Map<NodeId, string | undefined>();
  #isIgnored: (peer: NodeId) => boolean = () => false;
  #throttlesOf: (copy: ReplicaCopy) => readonly Throttle[] = () => [];
  #reportedIsr: GroupContext['reportedIsr'] = () => undefined;
  #isServing: () => boolean = () => true;
  #settings: ReplicationSettings | undefined;
  #closed = false;

  constructor(options: ReplicaManagerOptions) {
    this.#options = options;
    const { nodeId, logs, clock, logger, transport, limits = DEFAULT_LIMITS } = options;
    const { metrics } = this;
    const random = options.random ?? systemRandom;
    const defer = options.defer ?? ((callback: () => void) => void setImmediate(callback));
    const settings = this.#replication();
    const pace = new HeartbeatPace({ nodeId, clock, transport, limits, electionTimeoutMs: settings.electionTimeoutMs });
    const scheduler = new NodeScheduler({
      clock,
      random,
      tickMs: settings.heartbeatIntervalMs,
      pace,
      defer,
      limits,
    });
    const stopping = transport && new StoppingPeers(transport);
    const isGone = (peer: NodeId): boolean => GONE.has(transport?.peer(peer).state);
    // A machine that was off when this node started is never reported as dead or silent.
    const isAway = (peer: NodeId): boolean => isGone(peer) || transport?.peer(peer).lastHeardMs === 0;
    const newNode = groupNodeFactory(nodeId, random, settings, isAway);
    const { isInternal = () => false } = options;
    const peers = (): Iterable<NodeId> => new Set([...this.all()].flatMap(({ replicas }) => replicas));
    const disks = new DiskPressure({ nodeId, space: logs.space, clock, transport, peers, isGone, isInternal });
    const after = (delayMs: number, callback: () => void): void => scheduler.after(delayMs, callback);
    const { background } = logs;
    const moves = new MoveThrottle({
      background,
      metrics,
      exemptTopic: options.metadataTopic,
      throttlesOf: (copy) => this.#throttlesOf(copy),
      bytesPerSecondMax: () => this.#replication().moveBytesPerSecondMax,
    });
    const sampler = new HealthSampler({
      clock,
      logger: transport && logger,
      logs,
      isServing: () => this.#isServing(),
      calmMs: () => this.#replication().preferredLeaderDelayMs,
    });
    this.#context = {
      nodeId,
      clock,
      random,
      logger,
      transport,
      isGone,
      isInternal,
      stopping,
      disks,
      settings,
      newNode,
      scheduler,
      pace,
      sampler,
      catchingUpMs: new Map(),
      reportedIsr: (group) => this.#reportedIsr(group),
      flow: new NodeFlow({ budgets: transport?.budgets, logs, exemptTopic: options.metadataTopic, defer }),
      moves,
      dueListeners: new DueListeners(),
      stepTime: new StepTime(clock),
      limits,
      metrics,
    };
    this.#held = new HeldMessages(clock, limits);
    if (transport !== undefined) {
      const bytesPerSecondMax = (): number => this.#replication().snapshotBytesPerSecondMax;
      this.#deletions = new RecordDeletions({ transport, clock, directory: this.#directory, disks, isInternal });
      this.#snapshots = new SnapshotExchange({
        transport,
        disks,
        clock,
        logger,
        metrics,
        bytesPerSecondMax,
        isDiskHung: () => this.isDiskHung,
        background,
        moves,
        after,
        limits,
      });
    }
    const intervalMs = (): number => this.#replication().scrubIntervalMs;
    const { metadataTopic } = options;
    const directory = this.#directory;
    new DamagedReplicas({
      nodeId,
      transport,
      directory,
      reports: logs.damage,
      disks,
      metadataTopic,
      clock,
      logger,
      after,
    }).start();
    const scrubber = new Scrubber({ partitions: () => this.all(), intervalMs, background, clock, logger, after });
    scrubber.start(transport === undefined ? 'alone' : 'member');
    this.#tasks = new TaskRunner({
      context: this.#context,
      partitions: () => this.all(),
      defer,
      onRun: () => {
        this.#deletions?.retry();
        this.#snapshots?.expire();
      },
    });
    this.#opener = new ReplicaOpener({
      logs,
      directory: this.#directory,
      context: this.#context,
      held: this.#held,
      activeTasks: this.#tasks.active,
      snapshots: this.#snapshots,
      deletions: this.#deletions,
      replication: () => this.#replication(),
    });
    transport?.onMessage((group, message, memory) => this.#receive(group, message, memory));
    this.#stopPeerEvents = transport?.onPeer((event) => this.#peerChanged(event));
    transport?.announce(() => ({ heartbeatMs: pace.intervalMs, health: sampler.health }));
    transport?.onMute((peer) => {
      for (const { group } of this.all()) if (group.leaderId === peer) group.wake();
    });
  }

  /** Groups that are not quiesced; the others cost nothing. */
  get activeGroups(): number {
    return this.#context.scheduler.activeGroups;
  }

  get(topic: string, partition: number): RaftPartition | undefined {
    return this.#directory.get(topic, partition);
  }

  waitForRoom(): Promise<void> | undefined {
    return this.#options.logs.waitForRoom();
  }

  all(): Iterable<RaftPartition> {
    return this.#directory.all();
  }

  /**
   * Opens the log of a partition, or creates it, and joins the Raft group. Opening a partition again returns the same
   * object. If this node is the only voter, it leads when the promise resolves. Rejects with LogError if the log cannot
   * be created.
   *
   * - `replicas`: those that the metadata wants, preferred leader first.
   * - `initialVoters`: the first voters, if the partition may never have had a leader. A new log starts with these
   *   members, and the first of `replicas` campaigns at once. Empty: a new log waits for its leader.
   */
  async open(
    id: LogId,
    settings: PartitionSettings,
    replicas: readonly NodeId[] = [this.#options.nodeId],
    initialVoters: readonly NodeId[] = replicas,
    details: OpenDetails = {},
  ): Promise<Partition> {
    const present = this.#directory.get(id.topic, id.partition);
    if (present !== undefined && present.topicId === id.topicId) return present;
    const key = `${id.topicId}-${id.partition}`;
    let opening = this.#opening.get(key);
    if (opening === undefined) {
      const { replicationFactor = replicas.length, standIns = NO_ITEMS, holders, twins, replicaIds, epoch } = details;
      const target = {
        voters: replicas,
        learners: NO_ITEMS,
        replicationFactor,
        standIns,
        holders,
        twins,
        replicaIds,
        epoch,
      };
      opening = this.#opener
        .open(id, settings, target, initialVoters, details)
        .finally(() => this.#opening.delete(key));
      this.#opening.set(key, opening);
    }
    return await opening;
  }

  /** Sets the members that the metadata wants. The leader changes the membership accordingly. */
  setTarget(topic: string, partition: number, target: MembershipTarget): void {
    this.#directory.get(topic, partition)?.setTarget(target);
  }

  /** Whether an open replica would remove a lost voter if it were opened again with these losses. */
  mayRemoveLostVoter({ topic, partition }: LogId, losses: Losses): boolean {
    const log = this.#directory.get(topic, partition)?.log;
    return log !== undefined && lostVoterOf(log, this.#options.nodeId, losses) !== undefined;
  }

  /** Whether a peer has announced that it is about to stop. */
  isStopping(peer: NodeId): boolean {
    return this.#context.stopping?.has(peer) ?? false;
  }

  /**
   * Transfers each leadership to another in-sync replica that is not about to stop as well. Resolves when no more can
   * be transferred, at the latest after `timeoutMs`. The leaderships that are left then are given up, with a warning in
   * the server's log.
   */
  transferAllLeaderships(timeoutMs: number): Promise<void> {
    return transferAllLeaderships(
      () => this.all(),
      this.#context,
      timeoutMs,
      () => this.#closed,
    );
  }

  /** Closes the partition at once, as `retire` does, and deletes its log. */
  async delete(id: LogId): Promise<void> {
    this.retire(id);
    await this.#options.logs.delete(id);
  }

  /**
   * Closes the partition: waiting requests fail, and listeners are called. Leaves the group before the call returns.
   * The log is kept, and can be opened again.
   */
  retire(id: LogId): void {
    this.#directory.remove(id)?.retire();
  }

  /**
   * Rebuilds a damaged replica: replaces the log by an empty one with a new id. That keeps term and vote, since its id
   * is 0 again below feature level 8. The group must have removed the replica before. After `open`, the leader sends it
   * everything. Rejects with LogError.
   */
  async rebuild(id: LogId, settings: PartitionSettings, replicaId: ReplicaId = 0): Promise<void> {
    this.retire(id);
    await this.#opener.replaceLog(id, settings, replicaId);
    this.metrics.rebuilds++;
  }

  /** Whether this node, or one that shares a partition with it, has only the reserve of its disk left. */
  isAtReserve(node: NodeId): boolean {
    return this.#context.disks.isAtReserve(node);
  }

  /** Applies a topic's new settings to its open partitions. */
  updateSettings(topic: string, settings: PartitionSettings): void {
    for (const partition of this.#directory.ofTopic(topic)) partition.updateSettings(settings);
  }

  /** Sets whose messages are dropped, except in the group of the metadata, from which a node learns of new members. */
  ignore(isIgnored: (peer: NodeId) => boolean): void {
    this.#isIgnored = isIgnored;
  }

  /** Sets where the throttles of copies for new replicas are looked up. */
  throttle(throttlesOf: (copy: ReplicaCopy) => readonly Throttle[]): void {
    this.#throttlesOf = throttlesOf;
  }

  /** Sets where a new leader finds the ISR of the previous one. */
  inheritIsr(reportedIsr: GroupContext['reportedIsr']): void {
    this.#reportedIsr = reportedIsr;
  }

  /** Sets how to tell whether clients can use this node. */
  leadWhile(isServing: () => boolean): void {
    this.#isServing = isServing;
  }

  /** Leaves all groups. The logs stay open: their owner closes them. */
  close(): void {
    this.#closed = true;
    this.#opener.close();
    this.#tasks.close();
    this.#stopPeerEvents?.();
    this.#context.scheduler.close();
    for (const partition of this.all()) partition.group.close();
  }

  #receive(id: GroupId, message: Message, memory: SharedBuffer | undefined): void {
    if (this.#closed) return;
    const partition = this.#directory.find(id);
    const isIgnored = partition?.topic !== this.#options.metadataTopic && this.#isIgnored(message.from);
    if (partition !== undefined && !isIgnored) {
      partition.group.step(message, memory);
    } else if (!isIgnored && this.#held.hold(id, message)) {
      this.metrics.messagesHeld++;
    } else {
      this.metrics.messagesDropped++;
    }
  }

  #peerChanged(event: PeerEvent): void {
    const { peer, state } = event;
    this.#context.stopping?.forget(peer);
    if (this.#closed) return;
    const folder = this.#context.transport?.peer(peer).identity?.directoryId ?? this.#folders.get(peer);
    const mayLackEntries = !this.#replication().syncsLog || folder !== (this.#folders.get(peer) ?? folder);
    this.#folders.set(peer, folder);
    if (state !== 'up' && state !== 'connecting') this.#snapshots?.peerGone(peer);
    for (const { group, tasks, elections } of this.all()) {
      if (mayLackEntries) group.reportDataLoss(peer);
      tasks.markActive();
      elections.peerChanged(event);
    }
  }

  /** Whether a partition has got records in the last second. Internal topics do not count. */
  hasClientWrites(): boolean {
    const { clock, isInternal } = this.#context;
    const nowMs = clock.wallMs();
    for (const { topic, log } of this.all()) {
      const isRecent = log.lastBatchMs !== undefined && Math.abs(nowMs - log.lastBatchMs) < RECENT_WRITE_MS;
      if (isRecent && !isInternal(topic)) return true;
    }
    return false;
  }

  get isDiskHung(): boolean {
    return this.#context.sampler.health === Health.Hung;
  }

  get findings(): Verdict['findings'] {
    return this.#context.sampler.verdict.findings;
  }

  #replication(): ReplicationSettings {
    // Cached for the current step, in which thousands of partitions may ask.
    if (this.#settings === undefined)
      queueMicrotask(() => {
        this.#settings = undefined;
      });
    this.#settings ??= { ...DEFAULT_REPLICATION_SETTINGS, ...this.#options.settings?.() };
    return this.#settings;
  }
}
