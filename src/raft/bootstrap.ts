import { assert } from '../base/index.ts';
import { encodeConfChange } from './conf-change-codec.ts';
import { ConfChangeOp, ConfChangeTransition, type ReplicaIds } from './membership-types.ts';
import { memberChange, replicaIdOf } from './replica-ids.ts';
import { type Entry, EntryKind, type HardState, type NodeId, type Term } from './types.ts';

/**
 * The log that each initial member of a group stores before its node is created for the first time, with an empty
 * membership: the same entries of one term, one for each added member, all committed. So the log itself contains the
 * members from its first entry on, and a node that joins later starts empty and learns them from the log or a snapshot.
 */
export function initialLog(
  voters: readonly NodeId[],
  learners: readonly NodeId[] = [],
  term: Term = 1,
  replicaIds?: ReplicaIds,
): { readonly entries: readonly Entry[]; readonly hardState: HardState } {
  assert(voters.length > 0, 'a new group has at least one voter');
  const additions = [
    ...voters.map((id) => memberChange(ConfChangeOp.AddVoter, id, replicaIdOf({ replicaIds }, id))),
    ...learners.map((id) => memberChange(ConfChangeOp.AddLearner, id, replicaIdOf({ replicaIds }, id))),
  ];
  const entries = additions.map((addition, at): Entry => {
    const change = { transition: ConfChangeTransition.Auto, changes: [addition], context: Buffer.alloc(0) };
    return { index: at + 1, term, kind: EntryKind.ConfChange, data: encodeConfChange(change) };
  });
  return { entries, hardState: { term, vote: 0, commit: entries.length } };
}
