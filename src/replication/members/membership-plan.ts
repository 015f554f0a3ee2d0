import {
  type ConfChange,
  ConfChangeOp,
  ConfChangeTransition,
  type MembershipConfig,
  type NodeId,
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
}

/** The voters that a group should have, given its present ones. */
export function wantedVoters(
  { voters: wanted, standIns }: MembershipTarget,
  present: readonly NodeId[],
): readonly NodeId[] {
  if (standIns === undefined || standIns.length === 0) return wanted;
  return [...wanted, ...standIns.filter((id) => present.includes(id) && !wanted.includes(id))];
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
  isCaughtUp: (learner: NodeId) => boolean,
): MembershipStep | undefined {
  const { voters, votersOutgoing, learners } = membership;
  // The Raft node leaves a joint configuration by itself. A target without voters means that there is none.
  if (votersOutgoing.length > 0 || target.voters.length === 0 || voters.length === 0) return undefined;
  const newcomer = [...target.voters, ...target.learners].find((id) => !voters.includes(id) && !learners.includes(id));
  if (newcomer !== undefined) return change([{ op: ConfChangeOp.AddLearner, id: newcomer }]);
  const staying = wantedVoters(target, voters);
  const staysLeader = staying.includes(self);
  const wanted = staysLeader ? staying : [...staying, self];
  const promoted = wanted.filter((id) => !voters.includes(id));
  if (!promoted.every(isCaughtUp)) return undefined;
  const leaving = [...voters, ...learners].filter((id) => !wanted.includes(id));
  const demoted = leaving.filter((id) => voters.includes(id) && target.learners.includes(id));
  const removed = leaving.filter((id) => !target.learners.includes(id));
  if (promoted.length + demoted.length + removed.length > 0) {
    return change([
      ...promoted.map((id) => ({ op: ConfChangeOp.AddVoter, id })),
      ...demoted.map((id) => ({ op: ConfChangeOp.AddLearner, id })),
      ...removed.map((id) => ({ op: ConfChangeOp.Remove, id })),
    ]);
  }
  return staysLeader ? undefined : { kind: 'transfer-leadership' };
}

function change(changes: ConfChange['changes']): MembershipStep {
  return { kind: 'change', change: { transition: ConfChangeTransition.Auto, changes, context: NO_CONTEXT } };
}
