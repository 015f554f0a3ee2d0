import { type Clock, Limiter, type Limits, type Logger, runInSteps, sleep, withTimeout } from '../../base/index.ts';
import type { BrokerImage, Controller, MetadataChange, MetadataView } from '../../metadata/index.ts';
import { coordinatorPartition, ErrorCode } from '../../protocol/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import { CoordinatorTopic } from './coordinator-topic.ts';
import { LOADS_AT_ONCE } from './loader.ts';
import { CoordinatorMetrics } from './metrics.ts';
import { PartitionCoordinator } from './partition-coordinator.ts';
import { ReplyQueue } from './reply-queue.ts';
import { Timers } from './timers.ts';
import { TopicDeletions } from './topic-deletions.ts';
import type { CoordinatorDefinition, PeriodicTask } from './types.ts';

/** A request for a partition that is still loading waits this long, milliseconds; then its client is told to retry. */
const LOAD_WAIT_MS = 500;
/** Maximum wait of a list request for elections; two rounds at the default `raft.election.timeout.ms`. */
const ELECTION_WAIT_MS = 2_500;
const ELECTION_POLL_MS = 10;
/**
 * A closed partition is opened again after this time if this node still leads it and no request has opened it before.
 */
const REOPEN_DELAY_MS = 1_000;

export interface RuntimeOptions {
  readonly nodeId: number;
  readonly metadata: MetadataView;
  readonly controller: Controller;
  readonly partitions: PartitionDirectory;
  readonly clock: Clock;
  /** The time that a test has skipped. It ages the state, but ends no session. */
  readonly skippedMs?: (() => number) | undefined;
  /** The time by which state expires, since this node's clock may be ahead. Default: that clock. */
  readonly confirmedMs?: () => number;
  /** Runs a callback at the end of the current turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  readonly logger: Logger;
  readonly limits: Limits;
}

/** The coordinator of a partition, or the error code for clients if it serves no requests on this node. */
export type Located<Core, Rec> = PartitionCoordinator<Core, Rec> | number;

/**
 * Runs one kind of coordinator on this node: a state machine for each partition of the coordinator's topic that the
 * node leads. Loads and unloads them as leadership changes. Requests reach them through the functions in `requests.ts`.
 */
export class CoordinatorRuntime<Core, Rec> {
  readonly clock: Clock;
  readonly metrics: CoordinatorMetrics;
  /** The replies to requests that had to wait. */
  readonly replies: ReplyQueue;
  readonly #definition: CoordinatorDefinition<Core, Rec>;
  readonly #options: RuntimeOptions;
  readonly #topic: CoordinatorTopic;
  readonly #loads = new Limiter(LOADS_AT_ONCE);
  readonly #coordinators = new Map<number, PartitionCoordinator<Core, Rec>>();
  readonly #timers: Timers;
  readonly #deletions: TopicDeletions;
  #endMetadata: (() => void) | undefined;
  #isStopped = false;

  constructor(definition: CoordinatorDefinition<Core, Rec>, options: RuntimeOptions) {
    const { metadata, controller, clock, logger } = options;
    this.#definition = definition;
    this.#options = options;
    this.clock = clock;
    this.replies = new ReplyQueue(clock);
    this.#topic = new CoordinatorTopic({
      name: definition.topic,
      newTopic: () => definition.newTopic(),
      metadata,
      controller,
      clock,
      logger,
    });
    this.metrics = new CoordinatorMetrics(definition, () => {
      const serving = this.serving().length;
      return { serving, loading: this.#coordinators.size - serving };
    });
    this.#timers = new Timers(clock);
    this.#deletions = new TopicDeletions(clock, (topics) =>
      this.#forAll((core) => definition.onTopicsDeleted?.(core, topics) ?? []),
    );
  }

  /** Starts to load the partitions that this node leads, and to follow the metadata. */
  start(): void {
    this.#endMetadata = this.#options.metadata.onChange((change) => this.#onMetadataChange(change));
    for (const [at, task] of (this.#definition.periodicTasks ?? []).entries()) this.#schedule(`task/${at}`, task);
    this.#openAll();
  }

  /** Ends waiting requests, and refuses all from now on, with NOT_COORDINATOR. Writes in progress are completed. */
  drain(): void {
    this.#isStopped = true;
    for (const coordinator of this.#coordinators.values()) coordinator.unload(ErrorCode.NOT_COORDINATOR);
  }

  /** Closes all partitions and stops all timers. */
  stop(): void {
    this.#isStopped = true;
    this.#endMetadata?.();
    this.#timers.close();
    for (const coordinator of [...this.#coordinators.values()]) coordinator.close(ErrorCode.NOT_COORDINATOR);
    this.replies.flush();
  }

  /** The partitions that serve requests, without those that are still loading. */
  serving(): PartitionCoordinator<Core, Rec>[] {
    return [...this.#coordinators.values()].filter(({ errorCode }) => errorCode === ErrorCode.NONE);
  }

  /** Runs the periodic tasks now. Resolves when their changes are committed, or have failed. */
  async runPeriodicTasks(): Promise<void> {
    for (const task of this.#definition.periodicTasks ?? []) await this.#run(task);
    await Promise.all(this.serving().map((coordinator) => coordinator.whenCommitted()));
  }

  /**
   * Returns the coordinators for a request that lists everything on this node, or the error code for the response.
   * Waits for elections, because no node lists a partition without a leader. Omits offline partitions, as Kafka does.
   */
  async allCoordinators(): Promise<PartitionCoordinator<Core, Rec>[] | number> {
    const { nodeId, metadata } = this.#options;
    const known = new Set(metadata.brokers.keys());
    const deadlineMs = this.clock.monotonicMs() + ELECTION_WAIT_MS;
    while (!this.#isStopped && this.#isElecting() && this.clock.monotonicMs() < deadlineMs) {
      await sleep(this.clock, ELECTION_POLL_MS);
    }
    // The client has not asked a broker that joined during the wait, such as another core of a starting server.
    const missesBroker = this.#topic.image?.partitions.some(
      ({ replicas, leaderId }) => !replicas.includes(nodeId) && metadata.brokers.has(leaderId) && !known.has(leaderId),
    );
    if (this.#isStopped || missesBroker) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    // The metadata may not name this node as the leader yet.
    this.#openAll();
    const all = [...this.#coordinators.values()];
    const pending = () => all.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
    await Promise.all(pending().map((coordinator) => this.#waitForLoad(coordinator)));
    const errorCode = pending()[0]?.errorCode;
    return errorCode === ErrorCode.NOT_COORDINATOR ? ErrorCode.COORDINATOR_NOT_AVAILABLE : (errorCode ?? all);
  }

  /**
   * The partition whose leader coordinates `key`, by Kafka's rule, so that all brokers and versions agree; -1 if the
   * topic does not exist.
   */
  partitionFor(key: string): number {
    const count = this.#topic.image?.partitions.length;
    return count === undefined ? -1 : coordinatorPartition(key, count);
  }

  /** Finds the node that coordinates `key`, and creates the topic if necessary. Undefined if there is none now. */
  async find(key: string): Promise<BrokerImage | undefined> {
    await this.#topic.ensure();
    // Not the result of the creation, which is older: its partitions may have a leader by now.
    const topic = this.#topic.image;
    if (topic === undefined) return undefined;
    const partitionId = coordinatorPartition(key, topic.partitions.length);
    const leaderId = topic.partitions[partitionId]?.leaderId ?? -1;
    const { nodeId, metadata, partitions } = this.#options;
    // The metadata still names this node, but it has lost the leadership: the new leader has not been reported yet.
    if (leaderId === nodeId && partitions.get(topic.name, partitionId)?.status.isLeader !== true) return undefined;
    return metadata.brokers.get(leaderId);
  }

  /**
   * Returns the coordinator of a partition if it serves requests, otherwise the error code for the response. Waits for
   * a while if it is loading; otherwise the result is synchronous, so that the caller's work counts for the turn of the
   * event loop in which its request was started.
   */
  coordinatorOf(partitionId: number): Located<Core, Rec> | Promise<Located<Core, Rec>> {
    const coordinator = this.#open(partitionId);
    if (coordinator === undefined) return ErrorCode.NOT_COORDINATOR;
    const located = (): Located<Core, Rec> =>
      coordinator.errorCode === ErrorCode.NONE ? coordinator : coordinator.errorCode;
    const isLoading = coordinator.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    return isLoading ? this.#waitForLoad(coordinator).then(located) : located();
  }

  #open(partitionId: number): PartitionCoordinator<Core, Rec> | undefined {
    if (this.#isStopped) return undefined;
    const partition = this.#options.partitions.get(this.#definition.topic, partitionId);
    const before = this.#coordinators.get(partitionId);
    if (before !== undefined && before.partition !== partition) before.close(ErrorCode.NOT_COORDINATOR);
    else before?.checkLeadership();
    const present = this.#coordinators.get(partitionId);
    if (present !== undefined) return present;
    if (partition?.status.isLeader !== true) return undefined;
    const { clock, skippedMs, defer, logger, limits } = this.#options;
    const coordinator = new PartitionCoordinator({
      definition: this.#definition,
      partition,
      clock,
      skippedMs,
      defer,
      logger,
      limits,
      metrics: this.metrics,
      loads: this.#loads,
      onReady: () => this.#deletions.repeat(),
      onClosed: (closed) => {
        if (this.#coordinators.get(partitionId) === closed) this.#coordinators.delete(partitionId);
        if (this.#isStopped) return;
        // After a failed append, timers and periodic tasks must go on even if no request opens the partition again.
        this.#timers.schedule(`open/${partitionId}`, REOPEN_DELAY_MS, () => this.#open(partitionId));
      },
    });
    this.#coordinators.set(partitionId, coordinator);
    return coordinator;
  }

  /** Whether a partition lacks a leader. A replica knows that sooner than the metadata. */
  #isElecting(): boolean {
    const { nodeId, metadata, partitions } = this.#options;
    return (this.#topic.image?.partitions ?? []).some(({ partition, replicas, leaderId }) => {
      const status = partitions.get(this.#definition.topic, partition)?.status;
      if (status === undefined) return replicas.includes(nodeId) || !metadata.brokers.has(leaderId);
      return status.leaderId === -1 && status.failure === undefined;
    });
  }

  #openAll(): void {
    for (const { partition } of this.#topic.image?.partitions ?? []) this.#open(partition);
  }

  #waitForLoad(coordinator: PartitionCoordinator<Core, Rec>): Promise<void> {
    return withTimeout(this.clock, LOAD_WAIT_MS, coordinator.loaded, () => {});
  }

  #onMetadataChange(change: MetadataChange): void {
    const { topic } = this.#definition;
    switch (change.kind) {
      case 'topic-created':
      case 'partitions-added':
        if (change.topic.name === topic) this.#openAll();
        return;
      case 'topic-deleted':
        this.#deletions.add({ name: change.topic.name, id: change.topic.id });
        return;
      case 'leader-changed':
        if (change.topic === topic) this.#open(change.partition);
        return;
      case 'replaced':
        this.#openAll();
        return;
      case 'configs-changed':
      case 'partition-moved':
      case 'brokers-changed':
    }
  }

  /**
   * Runs `work` on the state of all serving partitions, one after the other: if each ran its own steps, they would add
   * up to a long turn of the event loop.
   */
  *#forAll(work: (core: Core) => Iterable<void>): Generator<void> {
    for (const coordinator of this.serving()) {
      for (const step of work(coordinator.core)) {
        if (coordinator.errorCode !== ErrorCode.NONE) break;
        yield step;
      }
    }
  }

  #run(task: PeriodicTask<Core>): Promise<void> {
    const { confirmedMs, skippedMs } = this.#options;
    const nowMs = (): number => (confirmedMs?.() ?? this.clock.wallMs()) + (skippedMs?.() ?? 0);
    return runInSteps(
      this.clock,
      this.#forAll((core) => task.run(core, nowMs())),
    );
  }

  #schedule(key: string, task: PeriodicTask<Core>): void {
    this.#timers.schedule(key, task.intervalMs(), async () => {
      await this.#run(task);
      if (!this.#isStopped) this.#schedule(key, task);
    });
  }
}
