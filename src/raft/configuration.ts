import { type ConfChange, ConfChangeOp, ConfChangeTransition, type MembershipConfig } from './membership-types.ts';
import { replicaIdOf, replicaIdsField } from './replica-ids.ts';
import type { NodeId, ReplicaId } from './types.ts';

/** Result of a membership change: the new configuration, or the reason why it is impossible. */
export type Reconfiguration =
  | {
      readonly ok: true;
      readonly membership: MembershipConfig;
      /** Peers whose progress must be reset because they were just added, even if they were members before. */
      readonly added: ReadonlySet<NodeId>;
    }
  | { readonly ok: false; readonly reason: string };

type Changes = ConfChange['changes'];

export const EMPTY_MEMBERSHIP: MembershipConfig = {
  voters: [],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

export function isJoint(membership: MembershipConfig): boolean {
  return membership.votersOutgoing.length > 0;
}

/** Whether the change only leaves the joint configuration. */
export function leavesJoint(change: ConfChange): boolean {
  return change.changes.length === 0 && change.transition === ConfChangeTransition.Auto;
}

/**
 * Applies a change as its transition and size require (dissertation, chapter 4). Does not modify the given
 * configuration.
 */
export function reconfigure(before: MembershipConfig, change: ConfChange): Reconfiguration {
  const { epoch = 0 } = change;
  const membership = epoch > (before.epoch ?? 0) ? { ...before, epoch } : before;
  if (leavesJoint(change)) return leaveJoint(membership);
  if (change.transition !== ConfChangeTransition.Auto || change.changes.length > 1) {
    return enterJoint(membership, change.transition !== ConfChangeTransition.JointExplicit, change.changes);
  }
  return changeSimply(membership, change.changes);
}

/** Adds or removes at most one voter, so that old and new majorities overlap (dissertation, 4.1). */
export function changeSimply(membership: MembershipConfig, changes: Changes): Reconfiguration {
  if (isJoint(membership)) return refuse('a simple change must wait until the joint configuration is left');
  const draft = new Draft(membership);
  draft.apply(changes);
  if (draft.voters.size === 0) return refuse('the change would leave no voter');
  if (draft.votersChanged(membership.voters) > 1)
    return refuse('more than one voter changes: use a joint configuration');
  return draft.result();
}

/**
 * The current voters become the outgoing half, and the changes are applied to the incoming half (dissertation, 4.3).
 */
export function enterJoint(membership: MembershipConfig, autoLeave: boolean, changes: Changes): Reconfiguration {
  if (isJoint(membership)) return refuse('the configuration is joint already');
  if (membership.voters.length === 0) return refuse('a configuration without voters cannot become joint');
  const isReplaced = ({ op, id, replicaId = 0 }: Changes[number]): boolean =>
    op !== ConfChangeOp.Remove && membership.voters.includes(id) && replicaId !== replicaIdOf(membership, id);
  if (changes.some(isReplaced)) return refuse('the two halves would have different replicas on one node');
  const draft = new Draft(membership);
  draft.outgoing = new Set(membership.voters);
  draft.autoLeave = autoLeave;
  draft.apply(changes);
  if (draft.voters.size === 0) return refuse('the change would leave no voter');
  return draft.result();
}

/** From now on, the incoming half decides alone. Its members in `learnersNext` become learners. */
export function leaveJoint(membership: MembershipConfig): Reconfiguration {
  if (!isJoint(membership)) return refuse('the configuration is not joint');
  const draft = new Draft(membership);
  for (const id of draft.learnersNext) draft.learners.add(id);
  draft.learnersNext.clear();
  draft.outgoing.clear();
  draft.autoLeave = false;
  return draft.result();
}

function refuse(reason: string): Reconfiguration {
  return { ok: false, reason };
}

/** A configuration while it is being changed. */
class Draft {
  readonly voters: Set<NodeId>;
  outgoing: Set<NodeId>;
  readonly learners: Set<NodeId>;
  readonly learnersNext: Set<NodeId>;
  autoLeave: boolean;
  readonly #added = new Set<NodeId>();
  readonly #from: MembershipConfig;
  readonly #replicaIds = new Map<NodeId, ReplicaId>();

  constructor(from: MembershipConfig) {
    this.#from = from;
    this.voters = new Set(from.voters);
    this.outgoing = new Set(from.votersOutgoing);
    this.learners = new Set(from.learners);
    this.learnersNext = new Set(from.learnersNext);
    this.autoLeave = from.autoLeave;
  }

  apply(changes: Changes): void {
    for (const { op, id, replicaId = 0 } of changes) {
      if (op === ConfChangeOp.Remove) {
        this.#remove(id);
        continue;
      }
      if (!this.#knows(id) || replicaId !== this.#replicaIdOf(id)) this.#added.add(id);
      this.#replicaIds.set(id, replicaId);
      if (op === ConfChangeOp.AddVoter) this.#addVoter(id);
      else this.#addLearner(id);
    }
  }

  #replicaIdOf(id: NodeId): ReplicaId {
    return this.#replicaIds.get(id) ?? replicaIdOf(this.#from, id);
  }

  #knows(id: NodeId): boolean {
    return this.voters.has(id) || this.learners.has(id) || this.outgoing.has(id);
  }

  #addVoter(id: NodeId): void {
    this.learners.delete(id);
    this.learnersNext.delete(id);
    this.voters.add(id);
  }

  #addLearner(id: NodeId): void {
    this.voters.delete(id);
    // A voter of the outgoing half cannot become a learner yet, because it still counts there.
    if (this.outgoing.has(id)) this.learnersNext.add(id);
    else this.learners.add(id);
  }

  #remove(id: NodeId): void {
    this.voters.delete(id);
    this.learners.delete(id);
    this.learnersNext.delete(id);
    if (!this.#knows(id)) this.#added.delete(id);
  }

  votersChanged(before: readonly NodeId[]): number {
    const kept = before.filter((id) => this.voters.has(id)).length;
    return before.length - kept + (this.voters.size - kept);
  }

  result(): Reconfiguration {
    const { epoch } = this.#from;
    return {
      ok: true,
      added: this.#added,
      membership: {
        voters: sorted(this.voters),
        votersOutgoing: sorted(this.outgoing),
        learners: sorted(this.learners),
        learnersNext: sorted(this.learnersNext),
        autoLeave: this.autoLeave,
        ...replicaIdsField([...this.voters, ...this.outgoing, ...this.learners], (id) => this.#replicaIdOf(id)),
        ...(epoch === undefined ? {} : { epoch }),
      },
    };
  }
}

function sorted(ids: ReadonlySet<NodeId>): NodeId[] {
  return [...ids].sort((a, b) => a - b);
}
