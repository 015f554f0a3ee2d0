import { type GroupMember, groupState, type KafkaClient } from '../../../client/index.ts';
import type { ClusterSnapshot, GroupSnapshot } from '../snapshot/index.ts';

/** Groups whose members are looked up, the furthest behind first. */
const DESCRIBED_MAX = 30;

/** The groups that read a topic, with their place in each partition and who reads it. */
export async function consumersOf(client: KafkaClient, topic: string, snapshot: ClusterSnapshot) {
  const readers = snapshot.readersOf(topic);
  const groups = await Promise.all(
    readers.map(async ({ group: id, lag }, at) => {
      const group = snapshot.groups.get(id)!;
      const members = at < DESCRIBED_MAX ? await membersOf(client, group) : undefined;
      return {
        group: id,
        type: group.type,
        state: group.state,
        lag,
        /** Null if nobody looked. */
        members: members?.length ?? null,
        partitions: group.committed.get(topic)!.map((each) => ({
          ...each,
          member: members?.find((member) => reads(member, topic, each.partition))?.client ?? null,
        })),
      };
    }),
  );
  return { groups };
}

function reads({ assigned }: GroupMember, topic: string, partition: number): boolean {
  return assigned?.some((each) => each.topic === topic && each.partition === partition) === true;
}

async function membersOf(client: KafkaClient, { id, state }: GroupSnapshot): Promise<readonly GroupMember[]> {
  if (state === 'EMPTY') return [];
  // The group may be gone since the snapshot was taken.
  const described = await groupState(client, id).catch(() => undefined);
  return described?.members ?? [];
}
