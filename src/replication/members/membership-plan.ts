import {
  type ConfChange,
  ConfChangeOp,
  ConfChangeTransition,
  type MemberChange,
  type MembershipConfig,
  memberChange,
  type NodeId,
  type ReplicaIds,
  replicaIdOf,
} from '../../raft/index.ts';

/** The next step towards the wanted membership. */
export type MembershipStep =
  | { readonly kind: 'change'; readonly change: ConfChange }
  /** The leader is not a wanted voter, and all wanted ones are voters by now: one of them must lead first. */
  | { readonly kind: 'transfer-leadership' };

const NO_CONTEXT = Buffer.alloc(0);

/** The members that a group should have: `voters`, preferred leader first, and `learners`, which do not vote. */
export interface MembershipTarget {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** Also counts replicas that are excluded for now because they lost their data. Caps min.insync.replicas. */
  readonly replicationFactor: number;
  /** Nodes that are not added, but stay if they are voters. */
  readonly standIns?: readonly NodeId[];
  /** All nodes that may be in the group, including those that are to leave. */
  readonly holders?: readonly NodeId[] | undefined;
  /** Holders on one machine. They never vote together, since one failure would take both votes. */
  readonly twins?: readonly (readonly NodeId[])[] | undefined;
  /** The replica that is meant on each node. */
  readonly replicaIds?: ReplicaIds | undefined;
  /** Rises with each change of the target. The membership records it, so that no leader returns to an older target. */
  readonly epoch?: number | undefined;
}

/** The voters that a group should have, given its present ones. */
export function wantedVoters(target: MembershipTarget, present: readonly NodeId[]): readonly NodeId[] {
  const { voters: wanted, standIns } = target;
  if (standIns === undefined || standIns.length === 0) return wanted;
  const isNeeded = (id: NodeId): boolean => !wanted.includes(id) && twinAmong(wanted, id, target) === undefined;
  return [...wanted, ...standIns.filter((id) => present.includes(id) && isNeeded(id))];
}

function twinAmong(members: readonly NodeId[], id: NodeId, { twins }: MembershipTarget): NodeId | undefined {
  return twins?.find((ids) => ids.includes(id))?.find((twin) => members.includes(twin));
}

/** Whether the group has committed exactly the members of this target. */
export function isReached(membership: MembershipConfig, target: MembershipTarget): boolean {
  const { voters, votersOutgoing, learners, epoch = 0 } = membership;
  if (votersOutgoing.length > 0) return false;
  if (!areSame(voters, wantedVoters(target, voters)) || !areSame(learners, target.learners)) return false;
  return epoch === (target.epoch ?? 0) && replacedMember(membership, target) === undefined;
}

function areSame(some: readonly NodeId[], others: readonly NodeId[]): boolean {
  return some.length === others.length && others.every((id) => some.includes(id));
}

/** A member on whose node the target wants a later replica. */
function replacedMember(membership: MembershipConfig, target: MembershipTarget): NodeId | undefined {
  if (target.replicaIds === undefined) return undefined;
  const isReplaced = (id: NodeId): boolean => replicaIdOf(membership, id) < replicaIdOf(target, id);
  return membership.voters.find(isReplaced) ?? membership.learners.find(isReplaced);
}

/**
 * Returns the next step of a leader towards the membership in `target`. New members start as learners; when all have
 * caught up, one change makes them voters and removes the others. A leader that should be removed stays until another
 * node leads. Depends only on the membership, so that a later leader continues where this one stopped. Undefined:
 * nothing to do, or nothing yet.
 */
export function nextMembershipStep(
  membership: MembershipConfig,
  target: MembershipTarget,
  self: NodeId,
  isCaughtUp: (member: NodeId) => boolean,
): MembershipStep | undefined {
  const { voters, votersOutgoing, learners, epoch: committedEpoch = 0 } = membership;
  const { epoch = 0 } = target;
  // The Raft node leaves a joint configuration by itself. A target without voters means that there is none.
  if (votersOutgoing.length > 0 || target.voters.length === 0 || voters.length === 0) return undefined;
  // This node's metadata is behind. The replicas that it wants may be deleted by now.
  if (epoch < committedEpoch) return undefined;
  const change = (changes: readonly MemberChange[]): MembershipStep => ({
    kind: 'change',
    change: { transition: ConfChangeTransition.Auto, changes, context: NO_CONTEXT, ...(epoch > 0 && { epoch }) },
  });
  const asMember = (op: ConfChangeOp, id: NodeId): MemberChange => memberChange(op, id, replicaIdOf(membership, id));

  const replaced = replacedMember(membership, target);
  if (replaced === self) return { kind: 'transfer-leadership' };
  if (replaced !== undefined) return change([{ op: ConfChangeOp.Remove, id: replaced }]);
  const newcomer = [...target.voters, ...target.learners].find((id) => !voters.includes(id) && !learners.includes(id));
  if (newcomer !== undefined) {
    return change([memberChange(ConfChangeOp.AddLearner, newcomer, replicaIdOf(target, newcomer))]);
  }
  const staying = wantedVoters(target, voters);
  const staysLeader = staying.includes(self);
  // The leader's twin is promoted by the next leader, if another one can be.
  const waiting = staysLeader || staying.length === 1 ? undefined : twinAmong(staying, self, target);
  const wanted = staysLeader ? staying : [...staying.filter((id) => id !== waiting), self];
  const promoted = wanted.filter((id) => !voters.includes(id));
  if (!promoted.every(isCaughtUp)) {
    // With one more voter, an even number of voters tolerates one more failure. That must not wait for a faulty learner.
    const gains = voters.length % 2 === 0 && voters.every((id) => staying.includes(id));
    const first = gains ? promoted.find(isCaughtUp) : undefined;
    return first === undefined ? undefined : change([asMember(ConfChangeOp.AddVoter, first)]);
  }
  if (waiting !== undefined && !isCaughtUp(waiting)) return undefined;
  const leaving = [...voters, ...learners].filter((id) => !wanted.includes(id) && !staying.includes(id));
  // Without the voters that leave, those that stay must be able to commit.
  const working = wanted.filter((id) => id === self || isCaughtUp(id));
  if (leaving.some((id) => voters.includes(id)) && 2 * working.length <= wanted.length) return undefined;
  const changes = [
    ...promoted.map((id) => asMember(ConfChangeOp.AddVoter, id)),
    ...leaving
      .filter((id) => voters.includes(id) && target.learners.includes(id))
      .map((id) => asMember(ConfChangeOp.AddLearner, id)),
    ...leaving.filter((id) => !target.learners.includes(id)).map((id) => ({ op: ConfChangeOp.Remove, id })),
  ];
  if (changes.length > 0) return change(changes);
  // A successor could not let this replica leave yet, and each change of leader would interrupt the others' copies.
  if (!staysLeader)
    return 2 * staying.filter(isCaughtUp).length > staying.length ? { kind: 'transfer-leadership' } : undefined;
  // Changes no member, but proves to the controller that no leader will act on an older target.
  return epoch > committedEpoch ? change([asMember(ConfChangeOp.AddVoter, self)]) : undefined;
}
