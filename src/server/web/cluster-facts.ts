import type { ClusterStatus } from '../../cluster/index.ts';
import type { ClusterFacts } from '../../web/api/index.ts';

/** The status of the cluster in a form that can be sent as JSON. */
export function clusterFacts(status: ClusterStatus): ClusterFacts {
  const { members, reassignments, featureLevel: _, ...rest } = status;
  return {
    ...rest,
    // Disks and damage name topics, which the user may not be allowed to see.
    members: members.map(({ disk: _disk, damage: _damage, ...member }) => ({
      ...member,
      lagEntriesMax: member.lagEntriesMax ?? null,
      lagMsMax: member.lagMsMax ?? null,
    })),
    reassignments: reassignments.map(
      ({ topic, partition, replicas, addingReplicas, removingReplicas, lagEntries }) => ({
        topic,
        partition,
        replicas,
        addingReplicas,
        removingReplicas,
        lag: [...lagEntries].map(([nodeId, entries]) => ({ nodeId, entries: entries ?? null })),
      }),
    ),
  };
}
