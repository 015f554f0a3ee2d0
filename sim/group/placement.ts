import { targetOf } from '../../src/cluster/replicas/local-replica.ts';
import {
  type Assignment,
  completed,
  holds,
  isMajority,
  newAssignment,
  reassigned,
  sameSet,
  standInsOf,
  wantedMembers,
  withLost,
  withNextEpoch,
  without,
  withoutLost,
} from '../../src/metadata/assignment.ts';
import { type NodeId, type RaftNode, replicaIdOf, type Term } from '../../src/raft/index.ts';
import { IsrTracker } from '../../src/replication/members/isr-tracker.ts';
import { nextMembershipStep } from '../../src/replication/members/membership-plan.ts';
import { DEFAULT_REPLICATION_SETTINGS } from '../../src/replication/settings.ts';
import type { SeededRandom } from '../world/random.ts';
import type { MovesPlan } from './plan/plan.ts';
import type { Replica, ReplicaWorld } from './replica.ts';

/** What one node knows of the metadata, and of its followers while it leads. */
interface View {
  assignment: Assignment;
  leadership: { readonly node: RaftNode; readonly term: Term; readonly tracker: IsrTracker } | undefined;
}

/**
 * Moves the replicas of the group as a cluster does. The metadata never fails, but each node learns of it with a delay
 * of its own. Leaders change the members towards the target that they know and report them; nodes erase a log that is no
 * longer assigned to them, and open an empty one when it is assigned again.
 */
export class Placement {
  private readonly world: ReplicaWorld;
  private readonly plan: MovesPlan;
  private readonly random: SeededRandom;
  private readonly views = new Map<Replica, View>();
  private assignment: Assignment;
  private leaderEpoch: Term = 0;

  constructor(world: ReplicaWorld, plan: MovesPlan, random: SeededRandom, replicas: readonly Replica[]) {
    this.world = world;
    this.plan = plan;
    this.random = random;
    this.assignment = newAssignment(replicas.slice(0, world.plan.group.voters).map(({ id }) => id));
    for (const replica of replicas) {
      replica.hasLog = holds(this.assignment, replica.id);
      this.views.set(replica, { assignment: this.assignment, leadership: undefined });
    }
  }

  /** Nodes that lost their disk and have not left the group yet. */
  get lost(): readonly NodeId[] {
    return this.assignment.lost;
  }

  start(): void {
    const { tickMs } = this.world.plan.group;
    const lagMs = (): number => this.random.heavyTailed(tickMs, this.plan.metadataLagMsMax);
    const everyTick = (): number => tickMs;
    for (const [replica, view] of this.views) {
      this.repeat(replica, lagMs, () => this.reconcile(replica, view));
      this.repeat(replica, everyTick, () => this.lead(replica, view));
    }
  }

  move(target: readonly NodeId[]): void {
    const { holders } = this.assignment;
    for (const replica of this.views.keys()) {
      const isBack = replica.hasLog && target.includes(replica.id) && !holders.includes(replica.id);
      if (isBack) this.world.reach('a node keeps its log while it is removed and added again', replica);
    }
    this.change(reassigned(this.assignment, target));
  }

  /** Whether each target towards which a leader may change the members has a majority without the node. */
  canDoWithout(id: NodeId): boolean {
    return [this.assignment, ...[...this.views.values()].map(({ assignment }) => assignment)].every((assignment) => {
      const wanted = wantedMembers(assignment)!;
      return isMajority(without(wanted, [id]), wanted);
    });
  }

  /** Replaces the disk of a node by an empty one. The controller notices that before the node opens a replica. */
  wipe(replica: Replica): void {
    const isMoving = this.assignment.target !== undefined && holds(this.assignment, replica.id);
    if (isMoving) this.world.reach('a replica loses its disk during a move', replica);
    this.change(withLost(this.assignment, replica.id));
    replica.erase();
  }

  /** What remains to be done; undefined if nothing does. */
  explain(): string | undefined {
    const { target, lost } = this.assignment;
    if (lost.length > 0) return `the lost replica ${lost} has not left the group`;
    return target === undefined ? undefined : `the move to ${target} is not complete`;
  }

  /** See MetadataState. */
  private change(changed: Assignment, emptied?: readonly NodeId[]): void {
    const hasIdentities = this.world.scheduler.nowUs / 1000 >= (this.plan.identitiesFromMs ?? Number.POSITIVE_INFINITY);
    this.assignment = hasIdentities ? withNextEpoch(this.assignment, changed, emptied) : changed;
  }

  private repeat({ machine }: Replica, delayMs: () => number, act: () => void): void {
    const next = (): void => {
      this.world.scheduler.after(delayMs() * 1000, () => {
        if (machine.isUp && !machine.isPaused) act();
        next();
      });
    };
    next();
  }

  /** See ReplicaReconciler. */
  private reconcile(replica: Replica, view: View): void {
    if (replica.isLeader) this.report(replica, view.assignment);
    view.assignment = this.assignment;
    const replicaId = replicaIdOf(this.assignment, replica.id);
    const isReplaced = replica.replicaId < replicaId;
    if (replica.hasLog && (isReplaced || !this.assignment.holders.includes(replica.id))) replica.erase();
    else if (!replica.hasLog && holds(this.assignment, replica.id)) {
      // The id must be enough, without the term that a server gives to an empty log.
      replica.openEmpty(replicaId === 0 ? this.leaderEpoch : 0, replicaId);
    }
  }

  /** See LeaderReportHandler. */
  private report(leader: Replica, known: Assignment): void {
    const { term, membership } = leader.node;
    if (term < this.leaderEpoch) return;
    this.leaderEpoch = term;
    const { voters, votersOutgoing, learners } = membership;
    if (known !== this.assignment || votersOutgoing.length > 0 || learners.length > 0) return;
    if ((membership.epoch ?? 0) < (known.epoch ?? 0)) return;
    const wanted = wantedMembers(known)!;
    if (!sameSet(wanted, without(voters, without(standInsOf(known), wanted)))) return;
    // As in LeaderReporter.
    if ((known.target !== undefined || known.lost.length > 0) && !leader.isMembershipDurable) return;
    if (known.lost.length > 0) this.change(withoutLost(known, known.lost), known.lost);
    else if (known.target !== undefined) this.assignment = completed(known, known.target);
  }

  /** See the periodic tasks of a partition's leader. */
  private lead(replica: Replica, view: View): void {
    if (!replica.isLeader) return;
    const { node, id: self } = replica;
    const { term, membership, lastIndex } = node;
    const nowMs = this.world.scheduler.nowUs / 1000;
    if (view.leadership?.node !== node || view.leadership.term !== term) {
      view.leadership = { node, term, tracker: new IsrTracker(membership.voters, lastIndex, nowMs) };
    }
    const { tracker } = view.leadership;
    const isAlive = (id: NodeId): boolean => id === self || this.world.hears(id, self);
    const members = node.peers.map(({ id, received }) => ({ id, match: received, isAlive: isAlive(id) }));
    tracker.check(members, lastIndex, nowMs, DEFAULT_REPLICATION_SETTINGS.replicaLagMsMax);
    const isCaughtUp = (id: NodeId): boolean => tracker.progress(id, nowMs).isDependable;
    const target = targetOf(view.assignment)!;
    const step = nextMembershipStep(membership, target, self, isCaughtUp);
    if (step?.kind === 'change') replica.change(step.change);
    const successor = step?.kind === 'transfer-leadership' ? target.voters.find(isCaughtUp) : undefined;
    if (successor !== undefined) replica.transferTo(successor);
  }
}
