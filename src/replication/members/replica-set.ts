import { keptItems, NO_ITEMS } from '../../base/index.ts';
import type { Index, MembershipConfig, NodeId } from '../../raft/index.ts';
import { Health } from '../../transport/index.ts';
import type { GroupContext, StateListener } from '../group/group-types.ts';
import type { RaftGroup } from '../group/raft-group.ts';
import type { ReplicationSettings } from '../settings.ts';
import type { FollowerState } from '../types.ts';
import { IsrTracker } from './isr-tracker.ts';
import { isReached, type MembershipStep, type MembershipTarget, nextMembershipStep } from './membership-plan.ts';

export interface ReplicaSetOptions {
  readonly group: RaftGroup;
  readonly context: GroupContext;
  readonly target: MembershipTarget;
  /** Called at each use, because settings can change. */
  readonly replication: () => ReplicationSettings;
}

export interface IsrListener {
  /** The ISR has changed. `hasShrunk`: this node leads, and the ISR is smaller than before. */
  onIsr(hasShrunk: boolean): void;
}

/** A member whose process is certainly gone is out of sync after this time instead of `replica.lag.time.max.ms`. */
const DEAD_LAG_MS_MAX = 1_000;
/** After this time, a new leader has checked the ISR that it took from the metadata. */
const INHERITED_ISR_MS = 1_000;

/**
 * The replicas of a partition: those that the metadata wants, the voters, and, on the leader, the ISR. From these
 * follow the next leader and the next membership change.
 */
export class ReplicaSet implements StateListener {
  readonly #group: RaftGroup;
  readonly #context: GroupContext;
  readonly #replication: () => ReplicationSettings;
  #listeners: readonly IsrListener[] = NO_ITEMS;
  #target: MembershipTarget;
  /** The membership that was found to be the target. Each periodic task of a busy partition asks. */
  #wantedMembership: MembershipConfig | undefined;
  #voters: readonly NodeId[];
  #isr: readonly NodeId[];
  /** Their lengths, which each append needs; the arrays would cost it two cache misses. */
  #voterCount: number;
  #isrCount: number;
  /** Undefined while this node does not lead. */
  #tracker: IsrTracker | undefined;
  /** Created with the first notice, which most groups never get. */
  #damagedUntilMs: Map<NodeId, number> | undefined;

  constructor(options: ReplicaSetOptions) {
    this.#group = options.group;
    this.#context = options.context;
    this.#replication = options.replication;
    this.#target = options.target;
    this.#voters = this.#inOrder();
    this.#isr = this.#voters;
    this.#voterCount = this.#voters.length;
    this.#isrCount = this.#voterCount;
  }

  setListeners(listeners: readonly IsrListener[]): void {
    this.#listeners = listeners;
  }

  /** See Partition.replicas. */
  get voters(): readonly NodeId[] {
    return this.#voters;
  }
  /** See Partition.isr. */
  get isr(): readonly NodeId[] {
    return this.#isr;
  }
  get target(): MembershipTarget {
    return this.#target;
  }
  get quorum(): number {
    return (this.#voterCount >> 1) + 1;
  }
  get voterCount(): number {
    return this.#voterCount;
  }
  /** Whether the members are those that the metadata wants. */
  get isAsWanted(): boolean {
    const { membership } = this.#group;
    if (membership === this.#wantedMembership) return true;
    if (!isReached(membership, this.#target)) return false;
    this.#wantedMembership = membership;
    return true;
  }

  /**
   * Whether enough replicas are in sync to accept a write that needs `count` of them. Just after an election, a
   * majority counts as in sync: it has elected this leader, and the ISR from the metadata may be outdated. This is
   * safe, because no such write is acknowledged before a majority has it.
   *
   * Example: the metadata lists only A as in sync, and B has just voted for A. A accepts a write that needs two.
   */
  hasInSync(count: number): boolean {
    if (this.#isrCount >= count) return true;
    const ledMs = this.#context.clock.monotonicMs() - this.#group.metrics.leaderSinceMs;
    return count <= this.quorum && ledMs < INHERITED_ISR_MS;
  }

  /** Returns true if the wanted voters, their order or the epoch have changed. */
  setTarget(target: MembershipTarget): boolean {
    const hasChanged = !isSame(target.voters, this.#target.voters) || target.epoch !== this.#target.epoch;
    this.#target = target;
    this.#wantedMembership = undefined;
    this.onMembership();
    return hasChanged;
  }

  /** Updates the ISR. To be called periodically while this node leads. */
  checkIsr(nowMs: number): void {
    const { nodeId } = this.#context;
    const { members, lastIndex } = this.#group;
    const views = members.map(({ id, received }) => ({
      id,
      match: id === nodeId ? lastIndex : received,
      isAlive: this.#isAlive(id),
    }));
    this.#tracker?.check(views, lastIndex, nowMs, this.#replication().replicaLagMsMax);
    this.#refreshIsr();
    for (const id of this.#voters) {
      if (!this.#isr.includes(id) && this.#tracker?.progress(id, nowMs).isAdvancing === true)
        this.#context.catchingUpMs.set(id, nowMs);
    }
  }

  /**
   * Whether there is nothing to do or to watch until something happens. On a leader, that means: the members are those
   * that the metadata wants, each has the whole log or is gone and out of the ISR, and no other node that is there is
   * the preferred leader.
   */
  get isSettled(): boolean {
    if (!this.#group.isLeader) return true;
    const { nodeId, isGone } = this.#context;
    const preferred = this.#target.voters[0]!;
    if (!this.isAsWanted || (preferred !== nodeId && !isGone(preferred))) return false;
    return this.#tracker !== undefined && (this.#tracker.isComplete || this.#areGivenUp(this.#tracker.lagging));
  }

  #areGivenUp(nodes: readonly NodeId[]): boolean {
    return nodes.every((id) => this.#context.isGone(id) && !this.#isr.includes(id));
  }

  /** At the last check, all members had the whole log. Always true on a follower. */
  get isComplete(): boolean {
    return this.#tracker?.isComplete ?? true;
  }

  /** There is no `checkIsr` until `endIdle`, because the last one found `isSettled`. */
  beginIdle(): void {
    this.#tracker?.beginIdle();
  }

  endIdle(nowMs: number): void {
    this.#tracker?.endIdle(nowMs);
  }

  /** Whether this node and those that it is connected to are a majority of the voters. */
  get hasConnectedQuorum(): boolean {
    return this.#voters.filter((id) => this.#isAlive(id)).length >= this.quorum;
  }

  /** The index up to which at least `count` voters have the log, as far as this leader knows. Outgoing ones may be twins. */
  indexOnAtLeast(count: number): Index {
    const matches = this.#group.members.filter(({ id }) => this.#voters.includes(id)).map(({ received }) => received);
    matches.sort((a, b) => b - a);
    return matches[count - 1] ?? 0;
  }

  /** The leader's next step towards the members that the metadata wants; undefined: nothing to do, or nothing yet. */
  nextStep(nowMs: number): MembershipStep | undefined {
    const isCaughtUp = (id: NodeId): boolean => this.#tracker?.progress(id, nowMs).isDependable === true;
    return nextMembershipStep(this.#group.membership, this.#target, this.#context.nodeId, isCaughtUp);
  }

  get isOwnDiskFull(): boolean {
    return this.#isFull(this.#context.nodeId);
  }

  /** False if `fullNodes` is undefined for every partition. */
  get isAnyDiskFull(): boolean {
    return this.#context.disks.isAnyFull;
  }

  /** See DiskPressure.obstacles. */
  fullNodes(needed: number): readonly NodeId[] | undefined {
    return this.#context.disks.obstacles(this.#group.log.id.topic, this.#voters, needed);
  }

  /** The peer has damage that it cannot repair. As the leader, it would hand over at each read of that. */
  noteDamaged(peer: NodeId, untilMs: number): void {
    this.#damagedUntilMs ??= new Map();
    this.#damagedUntilMs.set(peer, untilMs);
  }

  /**
   * The replica that should lead when this node no longer does. All choices of a leader use this ranking of the in-sync
   * replicas that can be reached and are not about to stop. Last are those that fail, before them those with a full
   * disk, then the damaged ones, then those that lag. Among equals, `order` decides.
   */
  successor(isEligible: (id: NodeId) => boolean = () => true, order = this.#isr): NodeId | undefined {
    const { members, lastIndex } = this.#group;
    const nowMs = this.#context.clock.monotonicMs();
    const keepsUp = (id: NodeId): boolean => this.#tracker?.progress(id, nowMs).keepingUpSinceMs !== -1;
    const lagOf = (id: NodeId): number => (keepsUp(id) ? 0 : lastIndex - members.find((of) => of.id === id)!.received);
    const failureOf = (id: NodeId): number => Math.max(Health.Degraded, this.#healthOf(id));
    const compare = (a: NodeId, b: NodeId): number =>
      failureOf(a) - failureOf(b) ||
      Number(this.#isFull(a)) - Number(this.#isFull(b)) ||
      Number(this.#isDamaged(a, nowMs)) - Number(this.#isDamaged(b, nowMs)) ||
      lagOf(a) - lagOf(b);
    return this.#group.isLeader
      ? order.filter((id) => this.#mayLead(id) && isEligible(id)).sort(compare)[0]
      : undefined;
  }

  /** The successor after this node, so that replicas that cannot serve their readers do not alternate in a pair. */
  nextInTurn(isEligible: (id: NodeId) => boolean): NodeId | undefined {
    const at = this.#isr.indexOf(this.#context.nodeId) + 1;
    return this.successor(isEligible, [...this.#isr.slice(at), ...this.#isr.slice(0, at)]);
  }

  /**
   * The preferred leader, if that is another node which is well and has kept up for long enough. While this node's disk
   * is full, the successor that has room.
   */
  preferredLeader(nowMs: number): NodeId | undefined {
    if (this.isOwnDiskFull) return this.successor((id) => !this.#isFull(id) && this.#keepingUpMs(id, nowMs) > 0);
    const { preferredLeaderDelayMs, autoLeaderRebalance } = this.#replication();
    const [preferred] = this.#target.voters;
    if (!autoLeaderRebalance || preferred === undefined || !this.#isAble(preferred, Health.Well)) return undefined;
    if (this.#keepingUpMs(preferred, nowMs) < preferredLeaderDelayMs) return undefined;
    const isCatchingUp = nowMs - (this.#context.catchingUpMs.get(preferred) ?? -Infinity) < preferredLeaderDelayMs / 2;
    return isCatchingUp || this.#isDamaged(preferred, nowMs) ? undefined : preferred;
  }

  /**
   * The successor that can take over without this node, which may be unable even to vote. Normally, the other in-sync
   * replicas that are well must be a majority. Once this node is hung, any majority that can vote suffices: the others
   * may be unable to catch up or to finish their start until the successor leads.
   *
   * Example: of three replicas, both followers must qualify. A group of two never fails over.
   */
  failoverTarget(): NodeId | undefined {
    const isHung = this.#context.sampler.health === Health.Hung;
    const isAble = (id: NodeId): boolean => this.#isAble(id, isHung ? Health.Failing : Health.Well);
    const electors = this.#group.members.filter(({ id, isCertain, hasAnswered }) => {
      const takesPart = isHung ? hasAnswered && this.#voters.includes(id) : this.#isr.includes(id);
      return takesPart && isCertain && isAble(id);
    });
    return electors.length < this.quorum ? undefined : this.successor(isAble);
  }

  /** Whether unacknowledged entries can only be this leader's fault. */
  get areFollowersWell(): boolean {
    if (this.#group.membership.votersOutgoing.length > 0) return false;
    return this.#isr.filter((id) => this.#isAble(id, Health.Well)).length >= this.quorum;
  }

  /** Whether so many data connections are blocked that this leader's entries cannot reach a majority. */
  get isCutOff(): boolean {
    const { transport } = this.#context;
    return this.#isr.filter((id) => transport?.peer(id).isDataBlocked !== true).length < this.quorum;
  }

  /** Grows whenever a follower acknowledges entries. */
  get receivedTotal(): number {
    return this.#group.members.reduce((sum, { id, received }) => sum + (id === this.#context.nodeId ? 0 : received), 0);
  }

  /** See Partition.followerState. */
  followerState(): readonly FollowerState[] {
    const tracker = this.#tracker;
    if (tracker === undefined) return [];
    const { clock, nodeId } = this.#context;
    const { log, members, lastIndex, metrics } = this.#group;
    const nowMs = clock.monotonicMs();
    const wallMs = clock.wallMs();
    const states = members.map((peer): FollowerState => {
      const isSelf = peer.id === nodeId;
      const lagEntries = isSelf ? 0 : Math.max(0, lastIndex - peer.received);
      const { caughtUpMs, hasKeptUp } = tracker.progress(peer.id, nowMs);
      const isActive = this.#isAlive(peer.id);
      const lagMs = isSelf || (lagEntries === 0 && isActive) ? 0 : Math.max(0, nowMs - caughtUpMs);
      return {
        nodeId: peer.id,
        isLearner: peer.isLearner,
        lagEntries,
        lagMs: Number.isFinite(lagMs) ? lagMs : nowMs - Math.max(0, metrics.leaderSinceMs),
        lastCaughtUpMs: isSelf || hasKeptUp ? Math.round(wallMs - lagMs) : -1,
        logEndOffset: lagEntries === 0 ? log.logEndOffset : (log.endOffsetAt(peer.received) ?? -1),
        isActive,
      };
    });
    const place = (id: NodeId): number => this.#voters.indexOf(id) + 1 || states.length + 1;
    return states.sort((a, b) => place(a.nodeId) - place(b.nodeId));
  }

  onRole(): void {
    const { isLeader, membership, lastIndex } = this.#group;
    if (!isLeader) this.#tracker = undefined;
    const isElected = isLeader && this.#tracker === undefined;
    if (isElected) {
      const { reportedIsr, clock } = this.#context;
      this.#tracker = new IsrTracker(reportedIsr(this.#group.id) ?? membership.voters, lastIndex, clock.monotonicMs());
    }
    this.#refreshIsr(isElected);
  }

  onMembership(): void {
    const voters = this.#inOrder();
    if (!isSame(this.#voters, voters)) this.#voters = voters;
    this.#voterCount = voters.length;
    this.#refreshIsr();
  }

  /** Voters in the order of the metadata, followed by those that will be removed. */
  #inOrder(): readonly NodeId[] {
    const { voters } = this.#group.membership;
    const wanted = keptItems(this.#target.voters, (id) => voters.includes(id));
    return wanted.length === voters.length ? wanted : wanted.concat(voters.filter((id) => !wanted.includes(id)));
  }

  #refreshIsr(isInherited = false): void {
    const before = this.#isr;
    const tracker = this.#group.isLeader ? this.#tracker : undefined;
    const isr = tracker === undefined ? this.#voters : keptItems(this.#voters, (id) => this.#isInSync(id, tracker));
    if (isSame(before, isr)) return;
    this.#isr = isr;
    this.#isrCount = isr.length;
    const hasShrunk = tracker !== undefined && isr.length < before.length;
    if (tracker !== undefined && !isInherited) this.#report(before);
    for (const listener of this.#listeners) listener.onIsr(hasShrunk);
  }

  /** Counts and logs replicas that fell behind or caught up, but not those that were removed from the group. */
  #report(before: readonly NodeId[]): void {
    const isr = this.#isr;
    const isBehind = before.some((id) => !isr.includes(id) && this.#voters.includes(id));
    if (!isBehind && isr.length <= before.length) return;
    const { log, metrics, term } = this.#group;
    const { topic, partition } = log.id;
    if (isBehind) metrics.isrShrinks++;
    else metrics.isrExpands++;
    this.#context.logger.info(
      { topic, partition, term, isr, before },
      isBehind ? 'a replica fell behind and left the ISR' : 'a replica caught up and joined the ISR',
    );
  }

  #isInSync(id: NodeId, tracker: IsrTracker): boolean {
    const { nodeId, clock, transport } = this.#context;
    if (id === nodeId) return true;
    const { replicaLagMsMax } = this.#replication();
    const isGone = transport?.peer(id).state === 'dead';
    return tracker.isInSync(id, clock.monotonicMs(), isGone ? DEAD_LAG_MS_MAX : replicaLagMsMax);
  }

  #keepingUpMs(id: NodeId, nowMs: number): number {
    return this.#tracker?.keepingUpMs(id, nowMs) ?? 0;
  }

  #isAlive(id: NodeId): boolean {
    const { nodeId, transport } = this.#context;
    return id === nodeId || transport?.peer(id).state === 'up';
  }

  #healthOf(id: NodeId): Health {
    return this.#context.transport?.peer(id).condition?.health ?? Health.Well;
  }

  #isFull(id: NodeId): boolean {
    return this.#context.disks.isFull(id, this.#group.log.id.topic);
  }

  #isDamaged(id: NodeId, nowMs: number): boolean {
    return nowMs < (this.#damagedUntilMs?.get(id) ?? Number.NEGATIVE_INFINITY);
  }

  #mayLead(id: NodeId): boolean {
    return id !== this.#context.nodeId && this.#isAlive(id) && !this.#context.stopping?.has(id);
  }

  #isAble(id: NodeId, worst: Health): boolean {
    return this.#mayLead(id) && this.#healthOf(id) <= worst && !this.#isFull(id);
  }
}

function isSame(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((id, at) => id === b[at]);
}
