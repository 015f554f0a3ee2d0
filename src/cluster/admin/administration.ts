import { abortOf, type Clock, counted, formatAddress, listed, nextEvent } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { LogManager } from '../../log/index.ts';
import {
  ApiError,
  type Controller,
  countNodes,
  isMajority,
  type Metadata,
  type PartitionMove,
  type PartitionOutcome,
  PrivateResource,
  PrivateStore,
  sameOrder,
  type TopicPartition,
  wantedFactor,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import { planLayout } from '../balance/planner.ts';
import { inSteps, type Surveyor } from '../balance/survey.ts';
import { wantedReplicas } from '../balance/wanted-replicas.ts';
import type { ControllerChannel } from '../controller/controller-channel.ts';
import { isIn } from '../controller/metadata-voters.ts';
import type { MembershipWatch } from '../members/membership-watch.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { ReplicaReconciler } from '../replicas/replica-reconciler.ts';
import type {
  ClusterAdmin,
  ClusterStatus,
  PlannedMove,
  Progress,
  RebalanceOptions,
  RebalancePlan,
} from './admin-types.ts';
import { StatusReporter } from './cluster-status.ts';

const CONTROLLER_TIMEOUT_MS = 10_000;
/** Partitions that a rebalance moves at the same time. */
const MOVES_AT_ONCE = 20;

export interface AdministrationOptions {
  readonly nodeId: NodeId;
  readonly metadata: Metadata;
  readonly controller: Controller;
  readonly channel: ControllerChannel;
  readonly calls: NodeCalls;
  readonly config: LiveConfig;
  readonly reconciler: ReplicaReconciler;
  /** `__meta`-0. */
  readonly partition: Partition;
  readonly watch: MembershipWatch;
  readonly logs: LogManager;
  /** See OutdatedMetadata. */
  readonly isOutdated: () => boolean;
  readonly surveyor: Surveyor;
  readonly clock: Clock;
}

/** Runs the administrative operations of the cluster from this node. */
export class Administration implements ClusterAdmin {
  readonly #options: AdministrationOptions;
  readonly #reporter: StatusReporter;

  constructor(options: AdministrationOptions) {
    this.#options = options;
    this.#reporter = new StatusReporter(options);
  }

  status(): Promise<ClusterStatus> {
    return this.#reporter.status();
  }

  async *addNode(nodeId: NodeId, timeoutMs: number, signal: AbortSignal): AsyncIterable<Progress> {
    const { metadata, partition, clock } = this.#options;
    const untilMs = clock.monotonicMs() + timeoutMs;
    const look = (): Progress => {
      const member = metadata.state.members.get(nodeId);
      const step = (message: string, done: number): Progress => ({ message, done, total: 3 });
      if (member === undefined)
        return step(`waiting for node ${nodeId}: start it with the addresses of this cluster's nodes`, 0);
      if (!isIn(partition, nodeId)) return step(`node ${nodeId} has joined and is about to receive the metadata`, 1);
      if (member.fenced) return step(`node ${nodeId} receives the metadata and starts`, 2);
      return step(`node ${nodeId} serves clients at ${formatAddress(member.host, member.port)}`, 3);
    };
    yield* this.#watch(look, signal, () => {
      if (clock.monotonicMs() < untilMs) return;
      throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, `Node ${nodeId} has not joined within ${timeoutMs} ms.`);
    });
  }

  async *removeNode(nodeId: NodeId, signal: AbortSignal): AsyncIterable<Progress> {
    const { metadata, nodeId: ownId, watch } = this.#options;
    await this.#drain(nodeId, true);
    const total = this.#replicasOn(nodeId) + 1;
    let isGone = false;
    yield* this.#watch(
      () => {
        const member = metadata.state.members.get(nodeId);
        if (isGone || member === undefined)
          return { message: `node ${nodeId} is removed${this.#shortage()}`, done: total, total };
        const left = Math.min(this.#replicasOn(nodeId), total - 1);
        const message =
          left > 0
            ? `partitions still on node ${nodeId}: ${left}`
            : `node ${nodeId} leaves the metadata of the cluster`;
        return { message, done: total - 1 - left, total };
      },
      signal,
      async () => {
        if (metadata.state.members.get(nodeId)?.draining === false) {
          throw new ApiError(ErrorCode.INVALID_REQUEST, `The removal of node ${nodeId} was cancelled.`);
        }
        // This node leaves the group of `__meta` before its removal is written there, so it asks the others.
        if (nodeId === ownId) isGone = await watch.isRemoved();
      },
    );
  }

  cancelRemoval(nodeId: NodeId): Promise<void> {
    return this.#drain(nodeId, false);
  }

  transferLeader(partition: TopicPartition, nodeId: NodeId, timeoutMs: number): Promise<void> {
    const { controller, metadata } = this.#options;
    const { state } = metadata;
    const topic = state.topic(partition.topic);
    const replicas = topic === undefined ? [] : (state.assignment(topic.id, partition.partition)?.replicas ?? []);
    // Target the event loop of that node that holds the replica.
    const member =
      replicas.find((replica) => replica === nodeId) ?? replicas.find((replica) => state.ownerOf(replica) === nodeId);
    return controller.transferLeader(partition, member ?? nodeId, timeoutMs);
  }

  async restartPartition({ topic, partition }: TopicPartition, offset: number): Promise<void> {
    const options = { timeoutMs: CONTROLLER_TIMEOUT_MS, idempotent: false };
    await this.#options.channel.call('controller.restart-partition', { topic, partition, offset }, options);
  }

  checkMoves(moves: readonly PartitionMove[]): readonly PartitionOutcome[] {
    return moves.flatMap(({ topic, partition, replicas }): readonly PartitionOutcome[] => {
      const wanted = wantedReplicas(this.#options.metadata.state, { topic, partition });
      if (replicas === null || sameOrder(wanted, replicas)) return [];
      const [errorCode, errorMessage] =
        wanted.length === 0
          ? [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'The topic was deleted.']
          : [
              ErrorCode.INVALID_REQUEST,
              `The move to ${replicas} was cancelled or redirected: it is assigned to ${wanted}.`,
            ];
      return [{ topic, partition, errorCode, errorMessage }];
    });
  }

  async planRebalance(options: RebalanceOptions): Promise<RebalancePlan> {
    return (await this.#plan(options)).plan;
  }

  /** `shortfall`: the error for the replicas that the plan cannot place. Thrown if the plan has no moves at all. */
  async #plan({ replicationFactor }: RebalanceOptions): Promise<{ plan: RebalancePlan; shortfall?: ApiError }> {
    const { metadata, surveyor, clock } = this.#options;
    if (replicationFactor !== undefined && !(Number.isInteger(replicationFactor) && replicationFactor >= 1)) {
      throw new ApiError(
        ErrorCode.INVALID_REPLICATION_FACTOR,
        'The replication factor must be a whole number of at least 1.',
      );
    }
    const survey = await surveyor.survey((_topic, _partition, { replicas }) => {
      const up = replicas.filter((member) => metadata.state.brokers.has(member));
      return { freedom: isMajority(up, replicas) ? 'any' : 'none' };
    });
    const { members, partitions } = survey;
    const nodeCount = countNodes(members);
    if (nodeCount < (replicationFactor ?? 1)) {
      throw new ApiError(
        ErrorCode.INVALID_REPLICATION_FACTOR,
        `A replication factor of ${replicationFactor} needs as many nodes; only ${nodeCount} are up.`,
      );
    }
    const ids = members.map(({ nodeId }) => nodeId);
    const gone = new Set([...metadata.state.members.keys()].filter((member) => !ids.includes(member)));
    const { replicas: planned, incomplete } = await inSteps(clock, planLayout({ ...survey, gone, replicationFactor }));
    const changes = partitions.flatMap(({ topic, partition, replicas }, at): readonly PlannedMove[] =>
      planned[at] === replicas ? [] : [{ topic, partition, from: replicas, to: planned[at]! }],
    );
    const isRepair = ({ from }: PlannedMove): boolean => from.some((member) => gone.has(member));
    const moves = [...changes.filter(isRepair), ...changes.filter((move) => !isRepair(move))];
    const plan: RebalancePlan = {
      moves,
      replicasMoved: moves.reduce((sum, { from, to }) => sum + to.filter((node) => !from.includes(node)).length, 0),
      leadersMoved: moves.filter(({ from, to }) => from[0] !== to[0]).length,
      before: tally(
        ids,
        partitions.map(({ replicas }) => replicas),
      ),
      after: tally(ids, planned),
    };
    if (incomplete.length === 0) return { plan };
    const shortfall = shortfallError(
      incomplete.map((at) => `${partitions[at]!.topic}-${partitions[at]!.partition}`),
      incomplete.flatMap((at) => planned[at]!.filter((member) => gone.has(member)).map(survey.ownerOf))[0],
    );
    if (moves.length === 0) throw shortfall;
    return { plan, shortfall };
  }

  async *rebalance(options: RebalanceOptions, signal: AbortSignal): AsyncIterable<Progress> {
    const { plan, shortfall } = await this.#plan(options);
    const { moves } = plan;
    await this.#releasePlacements();
    const total = moves.length;
    if (total === 0) {
      yield { message: 'replicas and leaders are balanced already', done: 0, total };
      return;
    }
    const waiting = [...moves];
    let moving: readonly PlannedMove[] = [];
    const look = (): Progress => {
      moving = this.#unfinished(moving);
      const done = total - waiting.length - moving.length;
      return { message: `${done} of ${total} partitions have moved`, done, total };
    };
    while ((waiting.length > 0 || moving.length > 0) && !signal.aborted) {
      const next = waiting.splice(0, MOVES_AT_ONCE - moving.length);
      await this.#move(next);
      moving = [...moving, ...next];
      // Until a place is free. A move may have ended at once, if its topic is deleted.
      const enough = waiting.length > 0 ? total - waiting.length - moving.length + 1 : total;
      yield* this.#watch(look, signal, undefined, enough);
    }
    if (!signal.aborted && shortfall !== undefined) throw shortfall;
  }

  /** Returns the partitions that were placed by hand to the balancer. */
  async #releasePlacements(): Promise<void> {
    const placed = PrivateStore.ofText(PrivateResource.PlacedByHand, this.#options);
    for (const topicId of placed.names()) {
      const removals = Array.from(placed.texts(topicId).keys(), (partition) => [partition, null] as const);
      await placed.put(topicId, removals);
    }
  }

  async #move(moves: readonly PlannedMove[]): Promise<void> {
    if (moves.length === 0) return;
    // The plan may be hours old, and must not undo what users have changed since.
    this.#checkFactors(moves);
    const asked = moves.map(asRequest);
    const outcomes = await this.#options.controller.reassign(asked, { isPlanned: true, keepsPlacements: true });
    const failed = outcomes.find(isFailure);
    if (failed !== undefined) {
      throw new ApiError(
        failed.errorCode,
        `${failed.topic}-${failed.partition} cannot be moved: ${failed.errorMessage}`,
      );
    }
  }

  /** Returns those of the begun moves that still run. Throws ApiError if one has been given another target. */
  #unfinished(moves: readonly PlannedMove[]): readonly PlannedMove[] {
    const failed = this.checkMoves(moves.map(asRequest)).find(isFailure);
    if (failed === undefined) return moves.filter((move) => this.#isMoving(move));
    throw new ApiError(
      failed.errorCode,
      `${failed.topic}-${failed.partition} has changed during the rebalance. ${failed.errorMessage} Repeat the command.`,
    );
  }

  /** Throws ApiError if a partition that still exists has neither the replication factor before its move nor that after. */
  #checkFactors(moves: readonly PlannedMove[]): void {
    const { state } = this.#options.metadata;
    const changed = moves.find(
      (move) => ![0, move.from.length, move.to.length].includes(wantedReplicas(state, move).length),
    );
    if (changed === undefined) return;
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `The replication factor of ${changed.topic}-${changed.partition} has changed during the rebalance. Repeat the command.`,
    );
  }

  #isMoving({ topic, partition }: TopicPartition): boolean {
    const { state } = this.#options.metadata;
    const id = state.topic(topic)?.id;
    return id !== undefined && state.assignment(id, partition)?.target !== undefined;
  }

  async #drain(nodeId: NodeId, draining: boolean): Promise<void> {
    const options = { timeoutMs: CONTROLLER_TIMEOUT_MS, idempotent: true };
    await this.#options.channel.call('controller.drain', { nodeId, draining }, options);
  }

  /** The warning after a removal, if partitions have fewer replicas than they should. */
  #shortage(): string {
    const { state } = this.#options.metadata;
    const short = state
      .topics()
      .flatMap(({ id, partitions }) =>
        partitions.filter(({ partition, replicas }) => replicas.length < wantedFactor(state, id, partition)),
      );
    if (short.length === 0) return '';
    return `; too few replicas in ${counted(short.length, 'partition')} until you add a node`;
  }

  #replicasOn(nodeId: NodeId): number {
    const { state } = this.#options.metadata;
    return state
      .topics()
      .reduce(
        (sum, { id, partitions }) =>
          sum +
          partitions.filter(({ partition }) =>
            state
              .assignment(id, partition)!
              .holders.some((holder) => holder === nodeId || state.ownerOf(holder) === nodeId),
          ).length,
        0,
      );
  }

  /**
   * Yields the result of `look` whenever it changes, until `enough` (default: all) is done or `signal` aborts. `check`
   * runs after each look and may throw to end the operation.
   */
  async *#watch(
    look: () => Progress,
    signal: AbortSignal,
    check?: () => Promise<void> | void,
    enough?: number,
  ): AsyncIterable<Progress> {
    let last: Progress | undefined;
    while (!signal.aborted) {
      const changed = this.#change(signal);
      const now = look();
      if (now.message !== last?.message || now.done !== last.done) yield now;
      last = now;
      if (now.done >= (enough ?? now.total)) return;
      await check?.();
      await changed;
    }
  }

  /** Resolves at the next change of the metadata or of its Raft group, after 1 s, or when `signal` aborts. */
  #change(signal: AbortSignal): Promise<void> {
    const { metadata, partition, clock } = this.#options;
    return nextEvent(
      clock,
      1_000,
      (done) => metadata.onChange(done),
      (done) => partition.onAdvance(done),
      abortOf(signal),
    );
  }
}

function asRequest({ topic, partition, to }: PlannedMove): PartitionMove {
  return { topic, partition, replicas: to };
}

/** A rebalance passes over topics that are deleted meanwhile. */
function isFailure({ errorCode }: PartitionOutcome): boolean {
  return errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** `absent`: a node that is down or being removed, and keeps replicas of these partitions. */
function shortfallError(partitions: readonly string[], absent: NodeId | undefined): ApiError {
  const lacking = `Replicas of ${counted(partitions.length, 'partition')} (${listed(partitions)}) cannot be placed`;
  const advice =
    absent === undefined
      ? 'no other node has room for them. Free disk space or add a node'
      : `node ${absent} is down or being removed, and replacing it needs a majority of each partition and another node with room. Start it, add a node, or run chronik cluster remove-node ${absent}`;
  return new ApiError(ErrorCode.BROKER_NOT_AVAILABLE, `${lacking}: ${advice}.`);
}

function tally(nodes: readonly NodeId[], assignments: readonly (readonly NodeId[])[]) {
  const counts = new Map(nodes.map((node) => [node, { replicas: 0, leaders: 0 }]));
  for (const replicas of assignments) {
    for (const node of replicas) {
      const count = counts.get(node);
      if (count !== undefined) count.replicas++;
    }
    const leader = counts.get(replicas[0]!);
    if (leader !== undefined) leader.leaders++;
  }
  return counts;
}
