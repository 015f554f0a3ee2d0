import type { ConfChangeOp, MemberChange, ReplicaIds } from './membership-types.ts';
import type { NodeId, ReplicaId } from './types.ts';

/** A membership, or anything else that names replicas. */
interface Replicas {
  readonly replicaIds?: ReplicaIds | undefined;
}

export function replicaIdOf({ replicaIds }: Replicas, node: NodeId): ReplicaId {
  return replicaIds?.[node] ?? 0;
}

/** The change that gives this replica the role of `op`. */
export function memberChange(op: ConfChangeOp, id: NodeId, replicaId: ReplicaId): MemberChange {
  return replicaId === 0 ? { op, id } : { op, id, replicaId };
}

/** The field `replicaIds` for these nodes. It is left out if all ids are 0, so that older releases can read the result. */
export function replicaIdsField(
  nodes: Iterable<NodeId>,
  idOf: (node: NodeId) => ReplicaId,
): { readonly replicaIds?: ReplicaIds } {
  const entries = [...nodes].map((node) => [node, idOf(node)] as const).filter(([, id]) => id !== 0);
  return entries.length === 0 ? {} : { replicaIds: Object.fromEntries(entries) };
}
