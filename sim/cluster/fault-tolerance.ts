import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import type { MembershipConfig } from '../../src/raft/index.ts';
import type { RaftPartition } from '../../src/replication/index.ts';
import type { Excuse } from '../run/excuses.ts';
import type { Trace } from '../run/trace.ts';
import { check } from '../run/violation.ts';
import type { SimWorld } from '../world/host.ts';
import type { BrokerNode } from './broker-node.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { type GroupFacts, nameOf, type ReplicaWatch } from './replica-watch.ts';

type NodeIds = readonly number[];

/** Data that a node has lost, and that may not have been restored yet. */
interface Loss {
  readonly node: BrokerNode;
  /** Undefined: of all its partitions. */
  readonly folder?: string;
  readonly isOfMemory?: boolean;
  /** Whether the loss is restored. Missing: that cannot be known. */
  readonly isOver?: () => boolean;
  /** Whether one group is restored already, and must make progress again. */
  readonly isOverFor?: (group: GroupFacts) => boolean;
}

/** Damage for which a group may drop a voter without a replacement, until that voter is whole again. */
interface Damage {
  readonly node: BrokerNode;
  /** Undefined: of all its partitions. */
  readonly folder?: string | undefined;
  readonly excuse: Excuse;
  /** Whether the damage has left the disk, or the node has dealt with it. */
  readonly isGone: () => boolean;
  /** The groups in which the node has been whole since then. */
  readonly expired: Set<GroupFacts>;
}

/**
 * Decides at the moment of a fault whether Raft tolerates it: each set of nodes that votes on a partition, or may come to,
 * must keep a majority that has its data.
 */
export class FaultTolerance {
  private readonly plan: ClusterPlan;
  private readonly world: SimWorld;
  private readonly nodes: readonly BrokerNode[];
  private readonly watch: ReplicaWatch;
  private readonly trace: Trace;
  private losses: Loss[] = [];
  /** All that disks have suffered in this run. */
  private readonly damages: Damage[] = [];
  /** An absent disk costs each replica twice: when the folder goes, and when it returns as an old copy. */
  private absentDisk: Damage | undefined;
  /** The fewest nodes that a removal was to leave. */
  private fewestStaying = Number.POSITIVE_INFINITY;
  /** Targets of reassignments by partition. A request may take effect long after it was sent. */
  private readonly requested = new Map<string, NodeIds[]>();
  /** Whether replicas may be created or moved at any time from now on. */
  private isPlacing: boolean;

  constructor(plan: ClusterPlan, world: SimWorld, nodes: readonly BrokerNode[], watch: ReplicaWatch, trace: Trace) {
    this.trace = trace;
    this.plan = plan;
    this.world = world;
    this.nodes = nodes;
    this.watch = watch;
    this.isPlacing = plan.settings?.['balancer.enable'] === true;
  }

  /** Forgets the losses that are restored, and lets the excuses for damage expire. */
  look(): void {
    this.losses = this.losses.filter(({ isOver }) => isOver?.() !== true);
    // After the loss of the whole cluster, there is no metadata until a node serves again.
    if (this.watch.metadata === undefined) return;
    for (const damage of this.damages) {
      const open = [...this.watch.groups.values()].filter((group) => covers(damage, group));
      if (open.length === 0 || !damage.isGone()) continue;
      for (const group of open) if (this.isWholeVoter(damage.node, group)) damage.expired.add(group);
    }
  }

  /** Each of these methods returns whether the fault is tolerable, and if so expects it to happen. */
  admitsWipe(node: BrokerNode): boolean {
    const loss = { node, isOver: () => this.isRebuilt(node) };
    if (!this.admitsDiskLoss(loss) && !this.admitsLossOfOneOfTwo(loss)) return false;
    this.noteLoss(node, loss.isOver);
    return true;
  }

  /** The other of two replicas continues alone, unless the voters are just changing. */
  private admitsLossOfOneOfTwo(loss: Loss): boolean {
    const isFirst = this.losses.length === 0 && this.damages.length === 0 && !this.isPlacing;
    if (!isFirst || this.plan.nodes.nodes < 3 || this.leastFactor !== 2) return false;
    this.losses.push(loss);
    return true;
  }

  /** `isGone`: whether the flipped bit has left the disk. Nobody knows when it is found, so the loss does not end. */
  admitsRot({ id }: BrokerNode, folder: string, isGone: () => boolean): boolean {
    const node = this.nodeOf(id);
    if (!this.admitsDiskLoss({ node, folder })) return false;
    this.noteLoss(node, isGone, folder);
    return true;
  }

  admitsOldCopy(node: BrokerNode): boolean {
    if (!this.admitsDiskLoss({ node })) return false;
    this.noteOldFolder(node);
    return true;
  }

  /** For a damaged batch that all other replicas have. If they delete it before the repair, the replica is rebuilt. */
  noteRepairableDamage({ id }: BrokerNode, folder: string, isGone: () => boolean): void {
    const excuse = 'a voter with repairable damage is dropped without a replacement';
    this.damages.push({ node: this.nodeOf(id), folder, excuse, isGone, expired: new Set() });
  }

  /** Partitions with fewer than three replicas survive this too, unless they are placed on the empty folder. */
  admitsAbsentDisk(node: BrokerNode): boolean {
    const isAlone = this.losses.length === 0 && !this.nodes.some(({ isLeaving }) => isLeaving);
    if (!isAlone || this.plan.nodes.nodes < 3 || (this.isPlacing && this.leastFactor < 3)) return false;
    this.losses.push({ node });
    this.noteOldFolder(node);
    this.absentDisk = this.damages.at(-1);
    return true;
  }

  /** For a fault after which the node may lack what it had cached. */
  admitsMemoryLoss({ id }: BrokerNode): boolean {
    const node = this.nodeOf(id);
    const { caching } = this.plan;
    if (caching === undefined) return true;
    let ends: Map<GroupFacts, number> | undefined;
    const isOverFor = (group: GroupFacts): boolean => {
      const end = ends?.get(group) ?? 0;
      return end > 0 && group.commitIndex >= end;
    };
    const isOver = (): boolean => {
      if (!this.isWell(node)) ends = undefined;
      else ends ??= new Map([...this.watch.replicas()].map(([each]) => [this.watch.groupOf(each), 0]));
      for (const [replica] of ends ? this.watch.replicas() : []) {
        const group = this.watch.groupOf(replica);
        if (replica.isLeader && ends!.get(group) === 0 && this.follows(node, replica, group))
          ends!.set(group, replica.log.lastIndex);
      }
      return ends !== undefined && [...ends.keys()].every(isOverFor);
    };
    const loss = { node, isOver, isOverFor, isOfMemory: true };
    // A majority may lose its memory then. But if one of them has lost its disk, the election waits for its vote for good.
    if (caching.isForOneTopic !== true || this.losses.some(({ isOfMemory }) => !isOfMemory)) return this.admits(loss);
    this.losses.push(loss);
    return true;
  }

  admitsReassignment(folder: string, target: NodeIds): boolean {
    if (target.length === 0) return true;
    if (!this.hasMajority(folder, target, this.losses) || this.isPairOnAbsentDisk(folder)) return false;
    this.isPlacing = true;
    this.requested.set(folder, [...(this.requested.get(folder) ?? []), target]);
    return true;
  }

  /** A move suspends the rule by which one of two voters continues alone, which the second loss needs. */
  private isPairOnAbsentDisk(folder: string): boolean {
    const { absentDisk } = this;
    const group = [...this.watch.groups.values()].find((each) => nameOf(each) === folder);
    if (absentDisk === undefined || group === undefined || !covers(absentDisk, group)) return false;
    const isOnIt = (id: number): boolean => this.nodeOf(id) === absentDisk.node;
    return this.votingSets(group).some((set) => set.length === 2 && set.some(isOnIt));
  }

  /** For requests after which the cluster places replicas on any nodes. */
  admitsPlacement(): boolean {
    if (this.losses.length > 0 && this.leastFactor < 3) return false;
    this.isPlacing = true;
    return true;
  }

  admitsRemoval({ id }: BrokerNode): boolean {
    const node = this.nodeOf(id);
    const staying = this.stayingNodes(node);
    if (!this.losses.every((loss) => loss.node !== node && staying >= 3) || !this.admitsPlacement()) return false;
    this.fewestStaying = Math.min(this.fewestStaying, staying);
    return true;
  }

  /** Whether the group has a majority without `absent`, and `needed` replicas if it has that many. */
  isHealthy(group: GroupFacts, absent: BrokerNode, needed = 1): boolean {
    const gone = [...this.losses.filter(({ isOverFor }) => isOverFor?.(group) !== true), { node: absent }];
    return this.votingSets(group).every((set) => {
      const intact = this.intact(nameOf(group), set, gone).length;
      return 2 * intact > set.length && intact >= Math.min(needed, set.length);
    });
  }

  /** Checks that a group has given up an intact voter only together with the promotion of another one. */
  checkVoters(group: GroupFacts, before: MembershipConfig): void {
    const { voters } = group.membership;
    if (group.topic === METADATA_TOPIC) return;
    const factor = group.topic.startsWith('__')
      ? Math.min(3, this.plan.nodes.nodes)
      : this.plan.nodes.replicationFactor;
    const least = Math.min(factor, ...[...this.requested.values()].flat().map(({ length }) => length));
    if (voters.length >= Math.min(least, before.voters.length) || before.voters.length > factor) return;
    const nodes = voters.map((id) => this.nodeOf(id));
    const dropped = before.voters.find(
      (id) => !nodes.includes(this.nodeOf(id)) && !this.excusesDrop(group, this.nodeOf(id)),
    );
    check(dropped === undefined, 'a move keeps enough voters', () => {
      return `${nameOf(group)} has dropped n${dropped}, which is intact, and is left with the voters ${voters}`;
    });
  }

  /** Whether the group was right to drop this voter without a replacement. */
  private excusesDrop(group: GroupFacts, node: BrokerNode): boolean {
    const damage = this.damages.find((each) => each.node === node && covers(each, group));
    if (damage !== undefined) return this.trace.excuse(damage.excuse);
    const isRemoval = node.isLeaving || group.membership.voters.length >= this.fewestStaying;
    return isRemoval && this.trace.excuse('the removal of a node lowers the number of voters');
  }

  private noteLoss(node: BrokerNode, isGone: () => boolean, folder?: string): void {
    const excuse = 'a voter that has lost data is dropped without a replacement';
    this.damages.push({ node, folder, excuse, isGone, expired: new Set() });
  }

  /** The node serves from an outdated folder until the others notice that. */
  private noteOldFolder(node: BrokerNode): void {
    const found = node.oldFoldersFound;
    this.noteLoss(node, () => node.oldFoldersFound > found && this.isRebuilt(node));
  }

  /** Whether the node has a working replica with all records, which the group counts as a voter. */
  private isWholeVoter(node: BrokerNode, group: GroupFacts): boolean {
    const { lost = [] } = this.watch.metadata!.state.assignment(group.topicId, group.partition) ?? {};
    return [node, ...node.further].some(({ id, server, replicas }) => {
      const replica = server && replicas?.get(group.topic, group.partition);
      if (replica?.topicId !== group.topicId || replica.log.failure !== undefined) return false;
      return replica.hasCaughtUp && group.membership.voters.includes(id) && !lost.includes(id);
    });
  }

  /** The fewest replicas that any partition has, or may get. */
  private get leastFactor(): number {
    const { state } = this.watch.metadata!;
    const assigned = [...this.watch.groups.values()].map(
      ({ topicId, partition }) => state.assignment(topicId, partition)?.replicas,
    );
    const sets = [...assigned, ...[...this.requested.values()].flat()];
    return Math.min(this.plan.nodes.replicationFactor, ...sets.map((set) => set?.length ?? Number.POSITIVE_INFINITY));
  }

  private admitsDiskLoss(loss: Loss): boolean {
    const isLeaving = this.nodes.some((node) => node.isLeaving);
    // Topics that are created from now on need a majority too.
    if (this.plan.nodes.replicationFactor < 3 || (isLeaving && this.stayingNodes() < 3)) return false;
    return !loss.node.isLeaving && this.admits(loss);
  }

  private admits(loss: Loss): boolean {
    this.watch.look();
    const losses = [...this.losses, loss];
    const isTolerated = [...this.watch.groups.values()].every((group) =>
      this.votingSets(group).every((set) => this.hasMajority(nameOf(group), set, losses)),
    );
    if (isTolerated) this.losses = losses;
    return isTolerated;
  }

  private votingSets(group: GroupFacts): NodeIds[] {
    const { state } = this.watch.metadata!;
    const { voters, votersOutgoing } = group.membership;
    const assignment = state.assignment(group.topicId, group.partition);
    if (group.topic !== METADATA_TOPIC && assignment === undefined) return [];
    const wanted = assignment ? [assignment.replicas, assignment.target ?? []] : [state.metadataMembers.voters];
    const sets = [voters, votersOutgoing, ...wanted, ...(this.requested.get(nameOf(group)) ?? [])];
    return sets.filter(({ length }) => length > 0);
  }

  private hasMajority(folder: string, set: NodeIds, losses: readonly Loss[]): boolean {
    return 2 * this.intact(folder, set, losses).length > set.length;
  }

  private intact(folder: string, set: NodeIds, losses: readonly Loss[]): NodeIds {
    const lost = losses.filter((loss) => (loss.folder ?? folder) === folder).map(({ node }) => node);
    return set.filter((id) => !lost.includes(this.nodeOf(id)));
  }

  /** Whether the node serves, and is a voter with all records wherever it should be one. */
  private isRebuilt(node: BrokerNode): boolean {
    const { state } = this.watch.metadata!;
    return [node, ...node.further].every(({ id, server, replicas, isBooted }) => {
      if (!isBooted) return true;
      if (server === undefined) return false;
      return [...this.watch.groups.values()].every((group) => {
        if (!this.votingSets(group).some((set) => set.includes(id))) return true;
        const { lost = [], holders = [id] } = state.assignment(group.topicId, group.partition) ?? {};
        if (!holders.includes(id)) return true;
        const replica = replicas?.get(group.topic, group.partition);
        return !lost.includes(id) && replica?.hasCaughtUp === true && replica.membership.voters.includes(id);
      });
    });
  }

  /** True also if the node is no voter. A leader that is paused or cut off restores nothing. */
  private follows(node: BrokerNode, leader: RaftPartition, { topic, partition, membership }: GroupFacts): boolean {
    return [node, ...node.further].every(({ id, replicas }) => {
      if (!membership.voters.includes(id)) return true;
      // A replica may know its leader from a message that is older than the cut.
      const isSilent = leader.followerState().some(({ nodeId, isActive }) => nodeId === id && !isActive);
      return !isSilent && replicas?.get(topic, partition)?.status.leaderId !== -1;
    });
  }

  /** Whether the node serves, and no fault waits on its disk. */
  private isWell(node: BrokerNode): boolean {
    const { capacityBytes, failsNextSync } = this.world.disk(node.id);
    const serves = [node, ...node.further].every(({ server, isBooted }) => server !== undefined || !isBooted);
    return serves && !node.isDoomed && !failsNextSync && capacityBytes === Number.POSITIVE_INFINITY;
  }

  private stayingNodes(leaving?: BrokerNode): number {
    const { members } = this.watch.metadata!.state;
    const stays = (node: BrokerNode): boolean => node !== leaving && !node.isLeaving && members.has(node.id);
    return this.nodes.filter((node) => node.owner === undefined && stays(node)).length;
  }

  /** The node that the id of an event loop belongs to. */
  nodeOf(id: number): BrokerNode {
    const loop = this.nodes.find((node) => node.id === id)!;
    return loop.owner === undefined ? loop : this.nodeOf(loop.owner);
  }
}

function covers({ folder, expired }: Damage, group: GroupFacts): boolean {
  return (folder === undefined || folder === nameOf(group)) && !expired.has(group);
}
