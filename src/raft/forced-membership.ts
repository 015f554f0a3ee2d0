import { isJoint, reconfigure } from './configuration.ts';
import { type ConfChange, ConfChangeOp, ConfChangeTransition, type MembershipConfig } from './membership-types.ts';
import { memberChange, replicaIdOf } from './replica-ids.ts';
import type { NodeId, ReplicaId } from './types.ts';

/**
 * Returns the changes that make `survivor` the only member of a group whose log has `pending` changes after
 * `membership`. They are ordinary changes, so that later members reach the same membership by applying the log.
 */
export function changesToSoleVoter(
  membership: MembershipConfig,
  pending: readonly ConfChange[],
  survivor: NodeId,
  replicaId: ReplicaId = 0,
): readonly ConfChange[] {
  let current = pending.reduce(applied, membership);
  const result: ConfChange[] = [];
  const add = (changes: ConfChange['changes']): void => {
    const change = { transition: ConfChangeTransition.Auto, changes, context: Buffer.alloc(0) };
    result.push(change);
    current = applied(current, change);
  };
  if (isJoint(current)) add([]);
  if (!current.voters.includes(survivor) || replicaIdOf(current, survivor) !== replicaId) {
    add([memberChange(ConfChangeOp.AddVoter, survivor, replicaId)]);
  }
  for (const id of [...current.voters, ...current.learners]) {
    if (id !== survivor) add([{ op: ConfChangeOp.Remove, id }]);
  }
  return result;
}

function applied(membership: MembershipConfig, change: ConfChange): MembershipConfig {
  const result = reconfigure(membership, change);
  return result.ok ? result.membership : membership;
}
