import { Limiter } from '../base/index.ts';
import {
  type CommittedOffset,
  committedOffsets,
  describeGroups,
  type GroupMember,
  type KafkaClient,
  type ListedGroup,
  lagsOfGroups,
  shareProgress,
} from '../client/index.ts';
import { totalLagOf } from '../protocol/index.ts';

const REQUESTS_MAX = 32;

/** Null: the group reads no partitions, or has not committed yet. Undefined: an offset could not be requested. */
export type TotalLag = number | null | undefined;

/** The total lag of many groups, equal to that in their descriptions. Each partition's offsets are requested once. */
export async function totalLags(client: KafkaClient, groups: readonly ListedGroup[]): Promise<Map<string, TotalLag>> {
  const totals = new Map<string, TotalLag>();
  const members = await membersOf(client, groups);
  const others: { group: string; committed: readonly CommittedOffset[]; members: readonly GroupMember[] }[] = [];
  const limiter = new Limiter(REQUESTS_MAX);
  const read = async ({ group, type, state }: ListedGroup): Promise<void> => {
    const mine = state === 'EMPTY' ? [] : members.get(group);
    if (type === 'share') {
      const progress = await shareProgress(client, group);
      totals.set(group, sumOf(progress.map(({ start, lag }) => ({ committed: start, lag }))));
    } else if (mine !== undefined)
      others.push({ group, members: mine, committed: await committedOffsets(client, group) });
  };
  // A group that is denied, or whose coordinator is unavailable, must not fail the others.
  await Promise.allSettled(groups.map((group) => limiter.run(() => read(group))));
  const lags = await lagsOfGroups(client, others).catch(() => []);
  for (const [at, partitions] of lags.entries()) totals.set(others[at]!.group, sumOf(partitions));
  return totals;
}

async function membersOf(
  client: KafkaClient,
  groups: readonly ListedGroup[],
): Promise<Map<string, readonly GroupMember[]>> {
  const members = new Map<string, readonly GroupMember[]>();
  const active = groups.filter(({ type, state }) => type !== 'share' && state !== 'EMPTY');
  await Promise.allSettled(
    [...Map.groupBy(active, ({ coordinator }) => coordinator.nodeId).values()].map(async (mine) => {
      const described = await describeGroups(client, await client.broker(mine[0]!.coordinator), mine);
      for (const [group, description] of described) members.set(group, description.members);
    }),
  );
  return members;
}

function sumOf(partitions: Parameters<typeof totalLagOf>[0]): TotalLag {
  if (partitions.some(({ committed, lag }) => committed !== null && lag === null)) return undefined;
  return partitions.length === 0 ? null : totalLagOf(partitions);
}
