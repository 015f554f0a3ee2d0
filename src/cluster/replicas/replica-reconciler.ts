import { type Clock, KeyedQueue, type Limits, type Logger, type Uuid } from '../../base/index.ts';
import { type LiveConfig, ResourceType } from '../../config/index.ts';
import { epochBefore, type LogId, logKey } from '../../log/index.ts';
import {
  type Assignment,
  holds,
  initialVotersFor,
  METADATA_TOPIC,
  type Metadata,
  type MetadataChange,
  SCALE_LEVEL,
  type TopicImage,
} from '../../metadata/index.ts';
import { type NodeId, type ReplicaId, replicaIdOf } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import { LocalReplica, type LocalReplicaEvents, leaderStateOf, targetOf } from './local-replica.ts';
import { mayBeSpread, OpeningPace } from './opening-pace.ts';
import type { ReplicaOpener } from './replica-opener.ts';
import { ReplicaOpenings, type ReplicaToOpen } from './replica-openings.ts';
import { StrayLogs } from './stray-logs.ts';

/** Delay before a damaged log is replaced again after a disk error. */
const REBUILD_AGAIN_MS = 1_000;

/** The partitions of a topic that a reconciliation covers. */
type Scope = Set<number | 'all'>;

export interface ReplicaReconcilerOptions {
  readonly metadata: Metadata;
  readonly config: LiveConfig;
  readonly opener: ReplicaOpener;
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  /** See {@link StrayLogsOptions.confirm}. */
  readonly confirm?: () => Promise<void>;
  readonly onLed?: NonNullable<LocalReplicaEvents['onLed']>;
  readonly onDamaged?: NonNullable<LocalReplicaEvents['onDamaged']>;
  readonly limits: Limits;
  /** Runs a callback at the end of the current turn of the event loop. */
  readonly defer?: ((callback: () => void) => void) | undefined;
}

/**
 * Reconciles the replicas of this node with the metadata: opens and deletes them, updates their members and settings,
 * and reports their leaders.
 */
export class ReplicaReconciler {
  readonly #options: ReplicaReconcilerOptions;
  /** Serializes openings and deletions for each topic name, since a recreated topic uses the deleted one's folders. */
  readonly #queue = new KeyedQueue();
  /** Reconciliations that have not started, by topic id. Each covers all changes that come before it starts. */
  readonly #scheduled = new Map<Uuid, { readonly scope: Scope; readonly done: Promise<void> }>();
  /** By topic id and partition. */
  readonly #replicas = new Map<Uuid, Map<number, LocalReplica>>();
  readonly #openings: ReplicaOpenings;
  readonly #pace: OpeningPace;
  readonly #strayLogs: StrayLogs;
  readonly #events: LocalReplicaEvents;
  /** Logs found on disk at startup, by logKey. */
  #logsOnDisk: ReadonlySet<string> = new Set();
  /** Logs that may exist, but are neither open nor strays: lost replicas, and those whose opening has failed. By logKey. */
  readonly #unopened = new Map<string, LogId>();
  /** Whether this node has applied all metadata that the controller had when this node started. */
  #isUpToDate = false;
  /** Whether every open replica has been compared with such metadata, so that a later restart is newer than its log. */
  #isReconciled = false;
  #settingsChanges = 0;
  #closed = false;
  readonly #listeners: readonly (() => void)[];

  constructor(options: ReplicaReconcilerOptions) {
    const { metadata, config, opener, clock, logger, confirm } = options;
    this.#options = options;
    this.#openings = new ReplicaOpenings({ opener, retry: (topic) => void this.#schedule(topic), clock, logger });
    this.#pace = new OpeningPace(clock, options.limits, options.defer);
    this.#strayLogs = new StrayLogs({
      metadata,
      replicas: opener,
      confirm,
      isAssigned: (id) => this.#isAssigned(id),
      reopen: (id) => {
        this.#unopened.set(logKey(id), id);
        return this.#schedule(metadata.state.topicById(id.topicId)!);
      },
      inOrder: (topic, work) => this.#inOrder(topic, work),
      clock,
      logger,
    });
    this.#events = {
      metadata,
      onLed: options.onLed,
      onDamaged: options.onDamaged,
      onMembers: (replica) => this.#checkLostVoter(idOf(replica)),
      onReleased: ({ topicId }) => {
        const topic = metadata.state.topicById(topicId);
        if (topic !== undefined) void this.#schedule(topic);
      },
    };
    this.#listeners = [
      metadata.onChange((change) => this.#onChange(change)),
      config.onChange(() => this.#updateAllSettings()),
    ];
  }

  /**
   * Opens the replicas that are assigned to this node and have a log here. Replicas without a log wait for `upToDate`:
   * only current metadata distinguishes a new replica from one that lost its data, and only a new one may start its
   * group or vote at once.
   */
  async start(logsOnDisk: readonly LogId[]): Promise<void> {
    this.#logsOnDisk = new Set(logsOnDisk.map(logKey));
    for (const id of logsOnDisk) this.#unopened.set(logKey(id), id);
    await this.#reconcileAll();
    this.#releaseUnopened();
  }

  /**
   * Called when the local metadata is current: opens the missing replicas, and deletes logs that are not assigned to
   * this node.
   */
  async upToDate(): Promise<void> {
    this.#isUpToDate = true;
    this.#strayLogs.start();
    await this.#reconcileAll();
    this.#isReconciled = true;
    const sweep = this.#strayLogs.sweep();
    if (this.#options.confirm === undefined) await sweep;
  }

  /**
   * Resolves when all openings and deletions of a topic that were started are finished. Failures are logged, and
   * clients get them as errors of the partition.
   */
  ready(topic: TopicImage): Promise<void> {
    return this.#queue.idle(topic.name);
  }

  /** All open partitions that this node leads. */
  *led(): Iterable<Partition> {
    for (const replicas of this.#replicas.values()) {
      for (const { partition } of replicas.values()) if (partition.leadership.isLeader) yield partition;
    }
  }

  get(topicId: Uuid, partition: number): Partition | undefined {
    return this.#replicas.get(topicId)?.get(partition)?.partition;
  }

  close(): void {
    this.#closed = true;
    this.#strayLogs.close();
    this.#openings.close();
    for (const stop of this.#listeners) stop();
    for (const replicas of this.#replicas.values()) for (const replica of replicas.values()) replica.close();
    this.#replicas.clear();
  }

  #reconcileAll(): Promise<void> {
    const topics = [...this.#options.metadata.topics()];
    return this.#pace.run(topics, (part) => Promise.all(part.map((topic) => this.#schedule(topic))));
  }

  #onChange(change: MetadataChange): void {
    switch (change.kind) {
      case 'topic-created':
      case 'partitions-added':
        void this.#schedule(change.topic);
        break;
      case 'partition-moved':
        void this.#onMoved(change.topic, change.partition);
        break;
      case 'topic-deleted':
        void this.#inOrder(change.topic.name, () => this.#deleteTopic(change.topic));
        break;
      case 'configs-changed':
        if (change.resourceType === ResourceType.Topic) this.#updateSettings(change.resourceName);
        break;
      case 'replaced':
        this.#onReplaced();
        break;
      case 'leader-changed':
      case 'brokers-changed':
        break;
    }
  }

  /** Reconciles only the moved partition, since a new disk or a reassignment moves thousands of them one by one. */
  async #onMoved(topic: TopicImage, partition: number): Promise<void> {
    await this.#schedule(topic, partition);
    const unopened = this.#unopened.get(logKey({ topic: topic.name, topicId: topic.id, partition }));
    if (unopened !== undefined && this.#releaseUnopened([unopened])) void this.#strayLogs.sweep();
    this.#reportIfLeader(topic.id, partition);
  }

  /**
   * Reconciles everything after the state was replaced: topics may have been deleted, and partitions may have left this
   * node and come back.
   */
  #onReplaced(): void {
    const { metadata } = this.#options;
    for (const [id, replicas] of this.#replicas) {
      if (metadata.topicById(id) !== undefined) continue;
      for (const { partition } of replicas.values()) this.#retire(idOf(partition));
    }
    if (this.#releaseUnopened()) void this.#strayLogs.sweep();
    for (const topic of metadata.topics()) {
      void this.#schedule(topic).then(() => {
        for (const { partition } of topic.partitions) this.#reportIfLeader(topic.id, partition);
      });
    }
    this.#updateAllSettings();
  }

  /**
   * Reports a partition that this node leads. The controller completes a reassignment only after a report of a leader
   * that knows of it, even if nothing changes in the group.
   */
  #reportIfLeader(topicId: Uuid, partition: number): void {
    const replica = this.get(topicId, partition);
    if (replica?.status.isLeader === true) this.#options.onLed?.(replica);
  }

  #schedule(topic: TopicImage, partition: number | 'all' = 'all'): Promise<void> {
    const scheduled = this.#scheduled.get(topic.id);
    const scope: Scope = scheduled?.scope ?? new Set();
    scope.add(partition);
    if (scheduled !== undefined) return scheduled.done;
    let hasStarted = false;
    const done = this.#inOrder(topic.name, () => {
      hasStarted = true;
      this.#scheduled.delete(topic.id);
      return this.#reconcile(topic, scope);
    });
    if (!hasStarted) this.#scheduled.set(topic.id, { scope, done });
    return done;
  }

  async #inOrder(topic: string, work: () => Promise<void>): Promise<void> {
    try {
      await this.#queue.run(topic, work);
    } catch (error) {
      this.#options.logger.error({ topic, err: error }, `cannot open or delete partitions of the topic ${topic}`);
    }
  }

  /**
   * Opens, updates and retires the topic's replicas according to the current metadata, which may be newer than
   * `planned`.
   */
  async #reconcile(planned: TopicImage, scope: Scope): Promise<void> {
    const { metadata, nodeId, opener, limits } = this.#options;
    const topic = metadata.state.topicById(planned.id);
    if (topic === undefined || this.#closed) return;
    const replicas = this.#replicas.get(topic.id) ?? new Map<number, LocalReplica>();
    this.#replicas.set(topic.id, replicas);
    const toOpen: ReplicaToOpen[] = [];
    const moved = [...scope].filter((each) => each !== 'all').sort((one, other) => one - other);
    for (const partition of scope.has('all') ? topic.partitions.keys() : moved) {
      const assignment = metadata.state.assignment(topic.id, partition);
      // The topic was deleted while a log was being replaced.
      if (assignment === undefined) return;
      const replica = replicas.get(partition);
      if (replica !== undefined && !(await this.#closedToReopen(replica, assignment, topic))) {
        if (assignment.holders.includes(nodeId)) replica.retarget(assignment, opener);
        else this.#retire(idOf(replica.partition));
      } else if (holds(assignment, nodeId) && this.#mayOpen({ topic: topic.name, topicId: topic.id, partition })) {
        toOpen.push(this.#toOpen(topic.id, partition, assignment));
      }
    }
    if (toOpen.length === 0 || metadata.state.topicById(topic.id) === undefined) return;
    // These logs belong to a deleted topic with the same name, so nothing has to be confirmed.
    await this.#strayLogs.deleteAll((id) => id.topic === topic.name && id.topicId !== topic.id);
    // A starting node does not wait, since it accepts clients only when its replicas are open.
    const isSpread = this.#isReconciled && mayBeSpread(toOpen, limits) && opener.hasClientWrites();
    const open = (part: readonly ReplicaToOpen[]): Promise<void> | undefined => {
      // A snapshot of the metadata may have deleted the topic, and no event follows that would close its replicas.
      const current = metadata.state.topicById(topic.id);
      return current === undefined || this.#closed ? undefined : this.#open(current, part, replicas);
    };
    await this.#pace.run(toOpen, open, isSpread);
  }

  /** Empty until the metadata is current: before, a new replica cannot be distinguished from one that lost its data. */
  #initialVotersOf(assignment: Assignment): readonly NodeId[] {
    return this.#isUpToDate ? initialVotersFor(assignment, this.#options.nodeId) : [];
  }

  #toOpen(topicId: Uuid, partition: number, assignment: Assignment): ReplicaToOpen {
    const { state } = this.#options.metadata;
    const initialVoters = this.#initialVotersOf(assignment);
    return {
      partition,
      // This node holds a replica, so not all are lost.
      target: targetOf(assignment)!,
      mayBeOutdated: !this.#isUpToDate,
      founders: initialVotersFor(assignment, this.#options.nodeId),
      initialVoters,
      losses: this.#lossesOf(assignment),
      mayStartGroup: initialVoters.length > 0,
      firstHead: state.firstHead(topicId, partition),
      // Before the metadata is current, an empty log may still get its initial voters, which need the first term.
      leaderEpoch: this.#isUpToDate ? (state.topicById(topicId)?.partitions[partition]?.leaderEpoch ?? 0) : 0,
    };
  }

  /** Below `SCALE_LEVEL`, the metadata does not record which logs are in doubt. */
  #lossesOf(assignment: Assignment | undefined): Assignment | undefined {
    const isKnown = this.#isUpToDate && this.#options.metadata.state.featureLevel >= SCALE_LEVEL;
    return isKnown && assignment?.lost.length !== 0 ? assignment : undefined;
  }

  #mayRemoveLostVoter(id: LogId): boolean {
    const { metadata, opener } = this.#options;
    const losses = this.#lossesOf(metadata.state.assignment(id.topicId, id.partition));
    return losses !== undefined && opener.mayRemoveLostVoter(id, losses);
  }

  #checkLostVoter(id: LogId): void {
    if (!this.#mayRemoveLostVoter(id)) return;
    const { metadata, clock } = this.#options;
    const topic = metadata.state.topicById(id.topicId)!;
    // Deferred, because a group must not be closed while it reports a change.
    clock.setTimer(0, () => void this.#schedule(topic, id.partition));
  }

  #mayOpen(id: LogId): boolean {
    return this.#isUpToDate || this.#logsOnDisk.has(logKey(id));
  }

  /**
   * Closes a replica that has to be opened again, and returns whether it did: one that the metadata has replaced by a
   * later one, a damaged one that its group has removed or whose partition was restarted, one that was opened with
   * an empty log before it was known whether it may start its group, and one of two voters that has lost the other.
   */
  async #closedToReopen(replica: LocalReplica, assignment: Assignment, topic: TopicImage): Promise<boolean> {
    const { metadata, nodeId, opener } = this.#options;
    if (!holds(assignment, nodeId)) return false;
    const id = idOf(replica.partition);
    const replicaId = replicaIdOf(assignment, nodeId);
    const formerEpoch = epochBefore(metadata.state.firstHead(id.topicId, id.partition));
    // A damaged log may have lost the id and the terms by which its next opening would see that it is from before.
    if (replica.isDamaged && this.#isReconciled && formerEpoch > replica.formerEpoch) {
      return this.#rebuild(replica, topic, replicaId);
    }
    if (formerEpoch === replica.formerEpoch) {
      if (replica.isDamaged) return replica.mustBeRebuilt && this.#rebuild(replica, topic, replicaId);
      const isSucceeded = this.#isUpToDate && replica.partition.status.replicaId < replicaId;
      if (!isSucceeded && !this.#mayStartGroupNow(replica, assignment) && !this.#mayRemoveLostVoter(id)) return false;
    }
    this.#forget(id);
    opener.retire(id);
    return true;
  }

  #mayStartGroupNow({ mayStartGroup, partition }: LocalReplica, assignment: Assignment): boolean {
    if (mayStartGroup || this.#initialVotersOf(assignment).length === 0) return false;
    return partition.status.isEmpty && partition.status.membership.voters.length === 0;
  }

  async #rebuild(replica: LocalReplica, topic: TopicImage, replicaId: ReplicaId): Promise<boolean> {
    const { opener, config, clock, logger } = this.#options;
    const id = idOf(replica.partition);
    try {
      await opener.rebuild(id, config.topicSettings(topic.configs), replicaId);
      this.#forget(id);
      return true;
    } catch (error) {
      const { partition } = id;
      const name = `${topic.name}-${partition}`;
      logger.error({ topic: topic.name, partition, err: error }, `cannot replace the damaged log of ${name}`);
      clock.setTimer(REBUILD_AGAIN_MS, () => void this.#schedule(topic));
      return false;
    }
  }

  async #open(topic: TopicImage, toOpen: readonly ReplicaToOpen[], replicas: Map<number, LocalReplica>): Promise<void> {
    const { metadata, config, onLed } = this.#options;
    const settingsChanges = this.#settingsChanges;
    for (const { partition } of toOpen) {
      const id = { topic: topic.name, topicId: topic.id, partition };
      this.#strayLogs.remove(id);
      this.#unopened.set(logKey(id), id);
    }
    const opened = await this.#openings.open(topic, toOpen, config.topicSettings(topic.configs));
    if (this.#closed) return;
    // A change of the topic's or the brokers' settings has not reached replicas that were being opened.
    if (settingsChanges !== this.#settingsChanges) this.#applySettings(topic.name);
    for (const [partition, target] of opened) {
      this.#unopened.delete(logKey(idOf(partition)));
      replicas.set(partition.partition, new LocalReplica(partition, target, this.#events));
    }
    const partitions = opened.map(([partition]) => partition);
    metadata.observeLeaders(topic.id, partitions.map(leaderStateOf));
    for (const partition of partitions) onLed?.(partition);
  }

  async #deleteTopic(topic: TopicImage): Promise<void> {
    const replicas = this.#replicas.get(topic.id);
    this.#replicas.delete(topic.id);
    for (const replica of replicas?.values() ?? []) {
      replica.close();
      this.#strayLogs.add(idOf(replica.partition));
    }
    this.#openings.forget(topic);
    for (const { partition } of topic.partitions) {
      const id = { topic: topic.name, topicId: topic.id, partition };
      if (this.#unopened.delete(logKey(id))) this.#strayLogs.add(id);
    }
    // Topic ids are never used again, so nothing has to be confirmed.
    await this.#strayLogs.deleteAll((id) => id.topicId === topic.id);
  }

  /**
   * Retires a replica that is not assigned to this node according to the local metadata. That may be outdated: the
   * partition may have been assigned to this node again, with this replica as a voter. So the replica first stops
   * taking part in its group; then this node asks the controller, and only then deletes the log or uses it again.
   */
  #retire(id: LogId): void {
    this.#forget(id);
    this.#options.opener.retire(id);
    this.#options.metadata.forgetLeader(id.topicId, id.partition);
    this.#unopened.delete(logKey(id));
    this.#strayLogs.add(id);
    void this.#strayLogs.sweep();
  }

  /** Makes strays of the unopened logs that are not assigned to this node. Returns whether there were any. */
  #releaseUnopened(among = [...this.#unopened.values()]): boolean {
    const released = among.filter((id) => !this.#isAssigned(id));
    for (const id of released) {
      this.#unopened.delete(logKey(id));
      this.#strayLogs.add(id);
    }
    return released.length > 0;
  }

  #forget(id: LogId): void {
    const replicas = this.#replicas.get(id.topicId);
    replicas?.get(id.partition)?.close();
    replicas?.delete(id.partition);
    this.#unopened.set(logKey(id), id);
  }

  #isAssigned(id: LogId): boolean {
    const { metadata, nodeId } = this.#options;
    if (id.topic === METADATA_TOPIC) return true;
    return metadata.state.assignment(id.topicId, id.partition)?.holders.includes(nodeId) ?? false;
  }

  #updateSettings(name: string): void {
    this.#settingsChanges++;
    this.#applySettings(name);
  }

  #applySettings(name: string): void {
    const { metadata, config, opener } = this.#options;
    const topic = metadata.topic(name);
    if (topic !== undefined) opener.updateSettings(name, config.topicSettings(topic.configs));
  }

  #updateAllSettings(): void {
    for (const topic of this.#options.metadata.topics()) this.#updateSettings(topic.name);
  }
}

function idOf({ topic, topicId, partition }: Partition): LogId {
  return { topic, topicId, partition };
}
