import { partitionKey } from '../../../client/index.ts';
import type { ClusterSnapshot } from '../snapshot/index.ts';

/** The groups that read a topic, with their offset and consumer in each partition. */
export function consumersOf(topic: string, snapshot: ClusterSnapshot) {
  const groups = snapshot.readersOf(topic).map(({ group, lag, partitions }) => {
    const { type, state, members } = snapshot.groups.get(group)!.description;
    const clients = new Map(
      members.flatMap(({ client, assigned }) => (assigned ?? []).map((each) => [partitionKey(each), client] as const)),
    );
    return {
      group,
      type,
      state,
      lag,
      members: members.length,
      partitions: partitions.map((each) => ({
        partition: each.partition,
        /** Null before the first commit. */
        offset: each.committed,
        lag: each.lag,
        /** Client id of the member that reads the partition. */
        member: clients.get(partitionKey(each)) ?? null,
      })),
    };
  });
  return { groups, warnings: snapshot.groupsGap === undefined ? [] : [snapshot.groupsGap] };
}
