import { countNodes, type MetadataState } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { MemberStatus } from './admin-types.ts';

/**
 * The partitions that would be left with only damaged replicas without this node, because no other one can take its
 * copy. None if the node does not respond: its copies may be gone anyway.
 */
export function lastIntactOn(nodeId: NodeId, members: readonly MemberStatus[], state: MetadataState): string[] {
  const damaged = members.flatMap((member) =>
    member.damage.filter((report) => report.state !== 'repaired').map((report) => ({ ...report, on: member.nodeId })),
  );
  if (members.find((member) => member.nodeId === nodeId)?.state !== 'up') return [];
  const staying = [...state.members.values()].filter((each) => !each.draining && state.ownerOf(each.nodeId) !== nodeId);
  return [...Map.groupBy(damaged, ({ topic, partition }) => `${topic}-${partition}`)].flatMap(([name, reports]) => {
    const { topic, partition } = reports[0]!;
    const replicas = state.assignment(state.topic(topic)?.id ?? '', partition)?.replicas ?? [];
    const intact = replicas.map((id) => state.ownerOf(id)).filter((id) => reports.every(({ on }) => on !== id));
    return intact.length === 1 && intact[0] === nodeId && countNodes(staying) < replicas.length ? [name] : [];
  });
}
