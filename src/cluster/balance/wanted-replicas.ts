import type { MetadataState, TopicPartition } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';

/** The replicas that a partition has once its reassignment is complete; none if the partition does not exist. */
export function wantedReplicas(state: MetadataState, { topic, partition }: TopicPartition): readonly NodeId[] {
  const id = state.topic(topic)?.id;
  const assignment = id === undefined ? undefined : state.assignment(id, partition);
  return assignment?.target ?? assignment?.replicas ?? [];
}
