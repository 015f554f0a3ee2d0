import type { ClusterFacts } from '../api/index.ts';
import type { ClusterStatus } from '../cluster/index.ts';

/** The status of the cluster as the diagnosis takes it, in a form that can be sent as JSON. */
export function clusterFacts(status: ClusterStatus, levelMax: number): ClusterFacts {
  const { members, reassignments, featureLevel, ...rest } = status;
  return {
    ...rest,
    ...(featureLevel < levelMax && { upgrade: { fromLevel: featureLevel, toLevel: levelMax } }),
    members: members.map(({ disk, damage, ...member }) => {
      const damaged = damage
        .filter(({ state }) => state !== 'repaired')
        .map(({ topic, partition }) => ({ topic, partition }));
      return {
        ...member,
        lagEntriesMax: member.lagEntriesMax ?? null,
        lagMsMax: member.lagMsMax ?? null,
        storage: { disk, damagedCount: damaged.length, damaged },
      };
    }),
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
