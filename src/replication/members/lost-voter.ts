import type { PartitionLog } from '../../log/index.ts';
import {
  ConfChangeOp,
  ConfChangeTransition,
  decodeConfChange,
  type Entry,
  EntryKind,
  encodeConfChange,
  type MembershipConfig,
  type NodeId,
  type ReplicaIds,
  reconfigure,
  replicaIdOf,
} from '../../raft/index.ts';

// A group of two voters cannot commit the removal of one that has lost its data, because its quorum is both. For the
// same reason, the surviving voter has every committed entry, and has voted for every leader. So it may commit the
// removal alone, if it is certain that the group had no other quorum meanwhile. tools/model/replicas.pml checks this.
//
// Example: A and B vote, and B loses its disk. A removes B in a new term. But if A's log has a change that makes C a
// voter, B and C may have committed entries without A, and A must stay offline.

/** What the metadata says about a partition with lost replicas; see Assignment. */
export interface Losses {
  readonly holders: readonly NodeId[];
  readonly lost: readonly NodeId[];
  readonly epoch?: number;
  readonly doubtEpoch?: number;
  readonly growthEpoch?: number;
  readonly refilledBy?: NodeId;
  readonly replicaIds?: ReplicaIds;
}

export type VoterLog = Pick<
  PartitionLog,
  'failure' | 'replicaId' | 'membership' | 'membershipIndex' | 'commitIndex' | 'confChangesAfter'
>;

/** Returns the lost voter that `self` may remove without a quorum, if there is one. */
export function lostVoterOf(log: VoterLog, self: NodeId, losses: Losses): NodeId | undefined {
  const { holders, lost, epoch = 0, doubtEpoch = 0, growthEpoch = Number.POSITIVE_INFINITY } = losses;
  if (log.failure !== undefined || lost.includes(self) || log.replicaId !== replicaIdOf(losses, self)) return undefined;
  const possible = possibleMemberships(log);
  const [committed] = possible;
  const other = committed?.voters.find((id) => lost.includes(id));
  if (committed === undefined || other === undefined) return undefined;
  const pair = [self, other];
  if (pair.some((id) => replicaIdOf(committed, id) !== replicaIdOf(losses, id))) return undefined;
  const { epoch: committedEpoch = 0 } = committed;
  const isConfirmed = committedEpoch >= doubtEpoch && committedEpoch < growthEpoch;
  if (!isConfirmed && losses.refilledBy !== self) return undefined;
  // A third holder may be a removed voter that does not know of its removal, and that the lost voter has elected. Only
  // a newcomer is harmless: its replica id is the epoch that assigned it, and no change of that epoch removes it.
  const isNewcomer = (id: NodeId): boolean => replicaIdOf(losses, id) >= (committed.epoch ?? 1);
  if (!holders.every((id) => pair.includes(id) || isNewcomer(id))) return undefined;
  // The lost voter may have committed any change in this log, and then more entries together with a third voter.
  const needsSelf = ({ voters, votersOutgoing }: MembershipConfig): boolean =>
    votersOutgoing.length === 0 && voters.includes(self) && voters.every((id) => pair.includes(id));
  // A later epoch in the log shows that this node's metadata is outdated: the other folder may be back.
  return possible.every((each) => needsSelf(each) && (each.epoch ?? 0) <= epoch) ? other : undefined;
}

/** The entry that removes `voter`. No other node can have led its term, which would have needed the vote of this one. */
export function removalEntry({ lastIndex, lastTerm, hardState }: PartitionLog, voter: NodeId): Entry {
  const changes = [{ op: ConfChangeOp.Remove, id: voter }];
  const data = encodeConfChange({ transition: ConfChangeTransition.Auto, changes, context: Buffer.alloc(0) });
  return { index: lastIndex + 1, term: Math.max(hardState.term, lastTerm) + 1, kind: EntryKind.ConfChange, data };
}

/** The last membership that is known to be committed, followed by the later ones in the log. */
function possibleMemberships(log: VoterLog): readonly MembershipConfig[] {
  let possible = [log.membership];
  for (const { index, data } of log.confChangesAfter(log.membershipIndex)) {
    const next = reconfigure(possible.at(-1)!, decodeConfChange(data));
    if (!next.ok) return [];
    possible = index <= log.commitIndex ? [next.membership] : [...possible, next.membership];
  }
  return possible;
}
