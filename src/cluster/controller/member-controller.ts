import { type Clock, formatAddress, KeyedQueue, type Logger, nextEvent } from '../../base/index.ts';
import type { FeatureLevels, Member, Metadata, MetadataEvent } from '../../metadata/index.ts';
import {
  ApiError,
  changeFolder,
  isFolderAwaited,
  METADATA_TOPIC_ID,
  SAFETY_LEVEL,
  unsupportedLevel,
  without,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { type NodeId, replicaIdOf } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { Transport } from '../../transport/index.ts';
import { otherFolderText } from '../data-folder/folder-check.ts';
import type { JoinRequest, JoinResponse, Registration, RegistrationRequest } from '../members/member-requests.ts';
import { WAS_REMOVED } from '../members/membership-watch.ts';
import { isIn, METADATA_VOTERS_MAX, mayVote } from './metadata-voters.ts';
import { lostPartitions } from './partition-restart.ts';

/** How long a node that came back without its data waits until its old replica has left the group of `__meta`. */
const LEAVE_TIMEOUT_MS = 10_000;

export interface MemberControllerOptions {
  readonly nodeId: NodeId;
  readonly metadata: Metadata;
  readonly partition: Partition;
  readonly transport: Transport | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Decides on the controller which nodes are members. Every step is an event and every request may be repeated, so a new
 * controller continues where the last one stopped.
 */
export class MemberController {
  readonly #options: MemberControllerOptions;
  readonly #queue = new KeyedQueue();

  constructor(options: MemberControllerOptions) {
    this.#options = options;
  }

  /**
   * Makes a node a member, fenced until it registers. Resolves when the node may open `__meta` with an empty log
   * of the returned id. Rejects with ApiError.
   */
  async join(request: JoinRequest): Promise<JoinResponse> {
    const { nodeId, directoryId, raftHost, raftPort, owner } = request;
    await this.#queue.run('members', async () => {
      const { metadata, logger } = this.#options;
      const member = metadata.state.members.get(nodeId);
      this.#checkLevels(request);
      if (member === undefined) {
        logger.info({ nodeId, raftHost, raftPort }, `node ${nodeId} joins the cluster`);
        const joined = {
          host: '',
          port: 0,
          rack: null,
          fenced: true,
          ...(owner === undefined ? {} : { owner }),
        } as const;
        await metadata.propose([
          { kind: 'broker-registered', nodeId, directoryId, raftHost, raftPort, ...joined },
          ...this.#nextReplica(nodeId),
        ]);
      } else if (member.directoryId !== directoryId) await this.#replace(member, request);
    });
    // Not queued, so that other requests do not wait for a membership change of the group.
    await this.#waitUntilLostLeft();
    return this.#queue.run('members', async () => {
      const { state } = this.#options.metadata;
      // Another folder has joined meanwhile, and the id belongs to that one.
      if (state.members.get(nodeId)?.directoryId !== directoryId) {
        throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, `The data folder of node ${nodeId} has changed again.`);
      }
      await this.#forgetLost();
      // The group has added its former log since the wait. It removes that again, and nothing else would add the new one.
      if (state.metadataMembers.lost.includes(nodeId)) throw notLeftYet();
      // Also if it is being removed: it cannot start without the metadata, and may have the only replica of a partition.
      await this.#addToMetadata(nodeId);
      // The event loop would end with its node, and keep the replicas that it has received until then.
      if (owner !== undefined && state.members.get(owner)?.draining === true) {
        await this.#options.metadata.propose([{ kind: 'broker-draining', nodeId, draining: true }]);
      }
      return { replicaId: this.#replicaIdOf(nodeId) };
    });
  }

  /** Like `join`, for a member whose log of `__meta` is damaged: the group removes it first. */
  async rejoin(request: JoinRequest): Promise<JoinResponse> {
    const { nodeId, directoryId } = request;
    await this.#queue.run('members', async () => {
      const { metadata, logger } = this.#options;
      const { members, metadataMembers } = metadata.state;
      if (members.get(nodeId)?.directoryId !== directoryId || metadataMembers.lost.includes(nodeId)) return;
      logger.warn(
        { event: 'replica rebuild', nodeId },
        `the metadata log of node ${nodeId} is damaged: it is rebuilt from the others`,
      );
      await metadata.propose([
        { kind: 'replica-damaged', id: METADATA_TOPIC_ID, partition: 0, nodeId },
        ...this.#nextReplica(nodeId),
      ]);
    });
    return this.join(request);
  }

  /** Registers a member that serves clients. Writes nothing if nothing has changed. Rejects with ApiError. */
  register({ supportedLevelMax, ...request }: RegistrationRequest): Promise<void> {
    return this.#queue.run('members', async () => {
      const { metadata, logger } = this.#options;
      const { nodeId, directoryId } = request;
      const member = metadata.state.members.get(nodeId);
      this.#checkRegistration({ ...request, featureLevelMax: supportedLevelMax ?? request.featureLevelMax }, member);
      // Members that are down do not count: they must return with this release or the previous one.
      const { min } = metadata.featureLevelsKnown;
      if (metadata.featureLevel < min && request.featureLevelMin >= min) await this.#useLevel(min);
      if (member === undefined || !isSame(member, request)) {
        const events: MetadataEvent[] = [{ kind: 'broker-registered', ...request, fenced: false }];
        if (member?.fenced !== false)
          logger.info({ nodeId, directoryId }, `node ${nodeId} serves at ${formatAddress(request.host, request.port)}`);
        await metadata.propose(events);
      }
      // A draining node has left the group, or will, and must not be added again.
      if (member?.draining !== true) await this.#addToMetadata(nodeId);
      await this.#raiseFeatureLevel();
    });
  }

  /**
   * Raises the feature level on request. Every member must be running: one that is down may have returned to an older
   * release since it registered. Rejects with ApiError.
   */
  finalize(level: number, validateOnly: boolean): Promise<void> {
    return this.#queue.run('members', async () => {
      const { metadata, logger } = this.#options;
      if (level <= metadata.featureLevel) return;
      for (const { nodeId } of metadata.state.members.values()) {
        const supported = this.#runningLevels(nodeId);
        if (supported !== undefined && supported.max >= level) continue;
        const problem =
          supported === undefined
            ? 'is down: start or remove it first'
            : `supports feature levels up to ${supported.max}, not ${level}: upgrade it first`;
        throw new ApiError(ErrorCode.INVALID_UPDATE_VERSION, `Nothing was changed. Node ${nodeId} ${problem}.`);
      }
      if (validateOnly) return;
      logger.info(
        { event: 'upgrade finalized', featureLevel: level },
        `the upgrade is finalized: feature level ${level} is used from now on`,
      );
      await metadata.propose([{ kind: 'feature-level', level }]);
    });
  }

  /** Excludes a node from the brokers that clients are sent to, until it registers again. */
  fence(nodeId: NodeId, reason: string): Promise<void> {
    return this.#queue.run('members', async () => {
      const { metadata, logger } = this.#options;
      const member = metadata.state.members.get(nodeId);
      if (member === undefined || member.fenced) return;
      logger.warn({ nodeId }, `node ${nodeId} is fenced: ${reason}`);
      await metadata.propose([{ kind: 'broker-fenced', nodeId }, ...this.#withdrawPromotion(nodeId)]);
    });
  }

  setDraining(nodeId: NodeId, draining: boolean): Promise<void> {
    return this.#queue.run('members', async () => {
      const { metadata } = this.#options;
      const members = [...metadata.state.members.values()].filter((each) => [each.nodeId, each.owner].includes(nodeId));
      const member = members.find((each) => each.nodeId === nodeId);
      if (member === undefined) throw new ApiError(ErrorCode.BROKER_ID_NOT_REGISTERED, `There is no node ${nodeId}.`);
      // Do not cancel the removal of an event loop while its node is being removed.
      if (!draining && member.owner !== undefined && metadata.state.members.get(member.owner)?.draining === true)
        return;
      if (draining) for (const each of members) this.#checkRemovable(each, members);
      const events = members
        .filter((each) => each.draining !== draining)
        .map((each) => ({ kind: 'broker-draining', nodeId: each.nodeId, draining }) as const);
      // Before the flag is cleared: after a crash, nothing would add a member that has left the group again.
      if (!draining) for (const each of members) await this.#addToMetadata(each.nodeId);
      if (events.length > 0) await metadata.propose(events);
    });
  }

  /**
   * Removes a draining member from the cluster, unless `holdsAny` finds a replica on it after all earlier changes are
   * applied.
   */
  remove(nodeId: NodeId, holdsAny: () => boolean): Promise<void> {
    return this.#queue.run('members', async () => {
      const { metadata, logger } = this.#options;
      const member = metadata.state.members.get(nodeId);
      if (member === undefined || !member.draining) return;
      await this.#awaitAssignments(nodeId);
      if (holdsAny()) return;
      logger.info({ nodeId }, `node ${nodeId} was removed from the cluster`);
      await metadata.propose([{ kind: 'broker-removed', nodeId }]);
      await this.#raiseFeatureLevel();
    });
  }

  /** Writes a no-op, which is applied after any assignment to a draining node that was proposed before it drained. */
  async #awaitAssignments(nodeId: NodeId): Promise<void> {
    await this.#options.metadata.propose([{ kind: 'broker-draining', nodeId, draining: true }]);
  }

  /**
   * Removes a draining node from the group of `__meta`, unless `holdsAny` finds a replica on it, whose move it would
   * never learn of. A learner may become a voter in its place.
   */
  leaveMetadata(nodeId: NodeId, holdsAny: () => boolean): Promise<void> {
    return this.#queue.run('members', async () => {
      const { metadata } = this.#options;
      const { voters, learners } = metadata.state.metadataMembers;
      if (!voters.includes(nodeId) && !learners.includes(nodeId)) return;
      // The removal may have been cancelled while this was queued.
      if (metadata.state.members.get(nodeId)?.draining !== true) return;
      const remaining = without(voters, [nodeId]);
      const { members, brokers } = metadata.state;
      // The group would wait for a learner that is down. That one votes when it has registered again.
      const waiting = without(learners, [nodeId]).filter(
        (node) => brokers.has(node) && mayVote(members.get(node)) && members.get(node)?.draining === false,
      );
      const promoted = waiting.slice(0, METADATA_VOTERS_MAX - remaining.length);
      if (remaining.length + promoted.length === 0) return;
      await this.#awaitAssignments(nodeId);
      if (holdsAny()) return;
      await metadata.propose([
        {
          kind: 'metadata-members',
          voters: [...remaining, ...promoted],
          learners: without(without(learners, [nodeId]), promoted),
        },
      ]);
    });
  }

  /**
   * Makes a voter of `__meta` that stays away a learner, so that it no longer counts towards the majority. It votes again
   * when it has registered. Three voters remain at least: two would be worse than two and one that may return.
   */
  demote(nodeId: NodeId): Promise<void> {
    return this.#queue.run('members', async () => {
      const { metadata, logger } = this.#options;
      const { members, brokers, metadataMembers } = metadata.state;
      const { voters, learners, lost } = metadataMembers;
      if (!voters.includes(nodeId) || brokers.has(nodeId) || lost.length > 0) return;
      const promoted = learners
        .filter((node) => brokers.has(node) && mayVote(members.get(node)) && !members.get(node)!.draining)
        .slice(0, 1);
      const remaining = [...without(voters, [nodeId]), ...promoted];
      if (remaining.length < 3) return;
      logger.info({ nodeId }, `node ${nodeId} stays away, and does not vote on the metadata until it returns`);
      await metadata.propose([
        { kind: 'metadata-members', voters: remaining, learners: [...without(learners, promoted), nodeId] },
      ]);
    });
  }

  /** The event that keeps a learner of `__meta` from becoming a voter, if the group has not promoted it yet. */
  #withdrawPromotion(nodeId: NodeId): readonly MetadataEvent[] {
    const { metadata, partition } = this.#options;
    const { voters, learners, lost } = metadata.state.metadataMembers;
    if (!voters.includes(nodeId) || !partition.status.membership.learners.includes(nodeId)) return [];
    const remaining = without(voters, [nodeId]);
    return without(remaining, lost).length === 0
      ? []
      : [{ kind: 'metadata-members', voters: remaining, learners: [...learners, nodeId] }];
  }

  async #replace(member: Member, { nodeId, directoryId, raftHost, raftPort }: JoinRequest): Promise<void> {
    const { metadata, transport, logger } = this.#options;
    const peer = transport?.peer(nodeId);
    if (!member.fenced && peer?.state === 'up' && peer.identity?.directoryId === member.directoryId) {
      throw new ApiError(
        ErrorCode.DUPLICATE_BROKER_REGISTRATION,
        `Two nodes have the id ${nodeId}: another one, with a different data folder, serves clients already.`,
      );
    }
    const isFormer = isFolderAwaited(metadata.state, nodeId, directoryId);
    const event = isFormer ? 'former folder returned' : 'node returned empty';
    const outcome = isFormer
      ? 'with its former data folder: the partitions that waited for it continue'
      : 'without its data: its replicas are rebuilt from the others';
    logger.warn({ event, nodeId, directoryId }, `node ${nodeId} came back ${outcome}`);
    const { host, port, rack } = member;
    await metadata.propose([
      { kind: 'broker-registered', nodeId, host, port, rack, raftHost, raftPort, fenced: true },
      { kind: 'broker-replaced', nodeId, directoryId },
      ...this.#nextReplica(nodeId),
      ...changeFolder(metadata.state, nodeId, directoryId),
    ]);
    const lost = lostPartitions(metadata.state);
    if (lost.length === 0) return;
    logger.error(
      { nodeId },
      `all replicas of ${lost.length} partition(s) are lost, among them ${lost.slice(0, 5).join(', ')}. They stay offline until you restart the node with its former data folder, or give up their records with: chronik cluster restart-partition`,
    );
  }

  /** The feature levels of the release that a member runs now; undefined if it is down. */
  #runningLevels(nodeId: NodeId): FeatureLevels | undefined {
    const { metadata, transport, nodeId: ownId } = this.#options;
    if (nodeId === ownId) return metadata.featureLevelsKnown;
    const peer = transport?.peer(nodeId);
    return peer?.state === 'up' ? peer.identity?.featureLevel : undefined;
  }

  #replicaIdOf(nodeId: NodeId): number {
    return replicaIdOf({ replicaIds: this.#options.metadata.state.metadataReplicaIds }, nodeId);
  }

  /** The event that gives the node's next log of `__meta` an id of its own. */
  #nextReplica(nodeId: NodeId): readonly MetadataEvent[] {
    const present = this.#replicaIdOf(nodeId);
    if (present === 0 && this.#options.metadata.featureLevel < SAFETY_LEVEL) return [];
    return [{ kind: 'metadata-replica', nodeId, replicaId: present + 1 }];
  }

  /** Waits until the nodes that lost their data have left the group of `__meta`. Rejects after `LEAVE_TIMEOUT_MS`. */
  async #waitUntilLostLeft(): Promise<void> {
    const { metadata, partition, clock } = this.#options;
    const deadlineMs = clock.monotonicMs() + LEAVE_TIMEOUT_MS;
    while (metadata.state.metadataMembers.lost.some((node) => isIn(partition, node))) {
      const leftMs = deadlineMs - clock.monotonicMs();
      if (leftMs <= 0) throw notLeftYet();
      await nextEvent(clock, leftMs, (done) => partition.onStateChange(done));
    }
  }

  /**
   * Removes lost nodes that have left the group of `__meta` from the members that it should have. When added again,
   * they are new members.
   */
  async #forgetLost(): Promise<void> {
    const { metadata, partition } = this.#options;
    const { voters, learners, lost } = metadata.state.metadataMembers;
    const left = lost.filter((node) => !isIn(partition, node));
    if (left.length === 0) return;
    await metadata.propose([
      { kind: 'metadata-members', voters: without(voters, left), learners: without(learners, left) },
    ]);
  }

  async #addToMetadata(nodeId: NodeId): Promise<void> {
    const { metadata, partition } = this.#options;
    const known = metadata.state.metadataMembers;
    // If a single node created the cluster, only the group itself knows its members.
    const { voters, learners } = known.voters.length > 0 ? known : partition.status.membership;
    if (voters.includes(nodeId)) return;
    const { members, brokers } = metadata.state;
    // Only a registered node becomes a voter: other changes of the voters wait until it has caught up.
    const votes = brokers.has(nodeId) && mayVote(members.get(nodeId)) && voters.length < METADATA_VOTERS_MAX;
    if (learners.includes(nodeId) && !votes) return;
    await metadata.propose([
      {
        kind: 'metadata-members',
        voters: votes ? [...voters, nodeId] : voters,
        learners: votes ? without(learners, [nodeId]) : [...learners, nodeId],
      },
    ]);
  }

  #checkRegistration(request: Registration, member: Member | undefined): void {
    const { nodeId, directoryId } = request;
    const refuse = (message: string): ApiError => new ApiError(ErrorCode.INVALID_REGISTRATION, message);
    if (member === undefined && nodeId !== this.#options.nodeId) {
      throw refuse(`Node ${nodeId} is no longer a member of this cluster: ${WAS_REMOVED}`);
    }
    if (member !== undefined && member.directoryId !== '' && member.directoryId !== directoryId) {
      throw refuse(otherFolderText(nodeId));
    }
    this.#checkLevels(request);
  }

  #checkLevels({
    nodeId,
    featureLevelMin: min,
    featureLevelMax: max,
  }: Pick<JoinRequest, 'nodeId' | 'featureLevelMin' | 'featureLevelMax'>): void {
    const { featureLevel, featureLevelsKnown } = this.#options.metadata;
    if (min <= Math.max(featureLevel, featureLevelsKnown.min) && featureLevel <= max) return;
    throw new ApiError(ErrorCode.INVALID_REGISTRATION, unsupportedLevel(nodeId, { min, max }, featureLevel));
  }

  /** `leaving`: the member and all others that are removed with it. */
  #checkRemovable(member: Member, leaving: readonly Member[]): void {
    const { state } = this.#options.metadata;
    const { nodeId } = member;
    const refuse = (message: string): ApiError => new ApiError(ErrorCode.INVALID_REQUEST, message);
    const others = [...state.members.values()].filter((each) => !leaving.includes(each) && !each.draining);
    if (others.length === 0) throw refuse(`Node ${nodeId} is the last node of the cluster.`);
    if (!member.fenced) return;
    const only = state
      .topics()
      .flatMap(({ name, partitions }) =>
        partitions
          .filter(({ replicas }) => replicas.length === 1 && replicas[0] === nodeId)
          .map(({ partition }) => `${name}-${partition}`),
      );
    if (only.length === 0) return;
    const some = only.slice(0, 5).join(', ');
    throw refuse(
      `Node ${nodeId} is down and has the only replica of ${only.length} partition(s), among them ${some}: bring it back, or give them up with chronik cluster restart-partition.`,
    );
  }

  /**
   * Raises the feature level to the highest one that all members support. Releases that do not support it cannot be
   * used any more after that. For a member that is down, its last registration applies.
   */
  async #raiseFeatureLevel(): Promise<void> {
    const { metadata } = this.#options;
    const members = [...metadata.state.members.values()];
    if (members.some(({ release }) => release === '')) return;
    // One that has just returned to an older release is connected before it registers.
    const highestOf = ({ nodeId, featureLevelMax }: Member): number =>
      Math.min(featureLevelMax, this.#runningLevels(nodeId)?.max ?? featureLevelMax);
    const level = Math.min(...members.map(highestOf));
    if (level > metadata.featureLevel) await this.#useLevel(level);
  }

  async #useLevel(level: number): Promise<void> {
    const { metadata, logger } = this.#options;
    logger.info({ featureLevel: level }, `feature level ${level} is used from now on`);
    await metadata.propose([{ kind: 'feature-level', level }]);
  }
}

/** The node then repeats its request. */
function notLeftYet(): ApiError {
  return new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'The group of the metadata has not removed the lost node yet.');
}

function isSame(member: Member, request: Registration): boolean {
  return (
    !member.fenced && Object.entries(request).every(([field, value]) => member[field as keyof Registration] === value)
  );
}
