import { counted, HttpError, listed } from '../../base/index.ts';
import {
  describeGroups,
  firstRecord,
  type GroupState,
  groupState,
  type KafkaClient,
  type PartitionLag,
  partitionLags,
  partitionNames,
  shareProgress,
  topicsOf,
} from '../../client/index.ts';
import { consumerGroupHeartbeatApi } from '../../protocol/generated/consumer-group-heartbeat.ts';
import { leaveGroupApi } from '../../protocol/generated/leave-group.ts';
import { shareGroupHeartbeatApi } from '../../protocol/generated/share-group-heartbeat.ts';
import { streamsGroupHeartbeatApi } from '../../protocol/generated/streams-group-heartbeat.ts';
import { partitionName } from './clients/partition-items.ts';
import type { Positions } from './clients/positions.ts';
import type { TestNodes } from './nodes.ts';
import { endsOf, unsettledWrites } from './settle.ts';
import type { GroupFacts, GroupWait } from './types.ts';
import { WAIT_MS, waitUntil } from './wait.ts';

const LEAVE_EPOCH = -1;
/** A consumer that is paused or does not poll never fetches. After this time its position is pinned instead. */
const POSITION_WAIT_MS = 1_000;

/** Undefined if there is no such group. */
export async function describeGroup(client: KafkaClient, group: string): Promise<GroupState | undefined> {
  const state = await groupState(client, group);
  if (state?.type !== 'share') return state;
  const described = await describeGroups(client, await client.coordinator(group), [{ group, type: 'share' }]);
  return described.get(group);
}

/** Removes all members, as if their sessions had ended. */
export async function removeMembers(
  client: KafkaClient,
  groupId: string,
  { type, members }: GroupState,
): Promise<void> {
  const coordinator = await client.coordinator(groupId);
  if (type === 'classic' || type === 'consumer')
    await coordinator.ask(leaveGroupApi, { groupId, members: members.map(({ member }) => ({ memberId: member })) });
  for (const { member: memberId } of members) {
    const leave = { groupId, memberId, memberEpoch: LEAVE_EPOCH };
    if (type === 'consumer') await coordinator.ask(consumerGroupHeartbeatApi, leave);
    if (type === 'share') await coordinator.ask(shareGroupHeartbeatApi, leave);
    if (type === 'streams') await coordinator.ask(streamsGroupHeartbeatApi, { ...leave, endpointInformationEpoch: 0 });
  }
}

/** Only classic groups have a rebalance that concerns all members. Those of other groups have to join again. */
export async function rebalance(nodes: TestNodes, client: KafkaClient, group: string): Promise<void> {
  const state = await describeGroup(client, group);
  if (state === undefined || state.members.length === 0)
    throw new HttpError(409, `group ${group} has no members to rebalance: wait until it is stable`);
  if (state.type !== 'classic') return removeMembers(client, group, state);
  await waitUntil(`the coordinator of ${group}`, async () => {
    const results = await Promise.all(nodes.servers.map(({ parts }) => parts.coordinators.groups.rebalance(group)));
    return results.includes(true) ? undefined : 'no node has its members';
  });
}

export async function waitForGroup(
  nodes: TestNodes,
  client: KafkaClient,
  positions: Positions,
  wait: GroupWait,
): Promise<GroupFacts> {
  const { group, until = 'stable', members: count, timeoutMs = WAIT_MS } = wait;
  const lastLookMs = performance.now() + timeoutMs / 2;
  let state: GroupState | undefined;
  let stableSinceMs: number | undefined;
  const read = new Set<string>();
  const unsettled = unsettledWrites(nodes, (topic, partition) => read.has(partitionName(topic, partition)));
  const lookAtPositions = async (stable: GroupState, sinceMs: number): Promise<string | undefined> => {
    stableSinceMs = sinceMs;
    const missing = await withoutPosition(client, positions, group, stable);
    // Only its first fetch gives a share group a position, which cannot be pinned.
    const limitMs = stable.type === 'share' ? lastLookMs : Math.min(sinceMs + POSITION_WAIT_MS, lastLookMs);
    if (missing.length > 0 && performance.now() < limitMs) return `${listed(missing, 10)} has no position yet`;
    const topics = new Set(stable.members.flatMap(topicsOf));
    positions.pin(
      group,
      endsOf(nodes, (topic) => topics.has(topic)),
    );
    return undefined;
  };
  const look = async (): Promise<string | undefined> => {
    const sinceMs = stableSinceMs;
    stableSinceMs = undefined;
    state = await describeGroup(client, group);
    if (state === undefined) return 'there is no such group';
    const { members } = state;
    const isSettled = state.state === 'STABLE' || (count === 0 && state.state === 'EMPTY');
    if (members.length !== (count ?? members.length)) return stateText(state);
    if (until === 'stable') return isSettled ? lookAtPositions(state, sinceMs ?? performance.now()) : stateText(state);
    for (const each of await progressOf(client, group, state)) read.add(partitionName(each.topic, each.partition));
    const pending = unsettled();
    if (pending !== undefined) return pending;
    const behind = await partitionsBehind(client, await progressOf(client, group, state));
    return behind.length === 0 ? undefined : `${listed(behind, 10)}; ${stateText(state)}`;
  };
  const goal = `group ${group} to ${until === 'stable' ? 'be stable' : 'have no lag'}`;
  await waitUntil(count === undefined ? goal : `${goal} with ${counted(count, 'member')}`, look, timeoutMs);
  const members = state!.members.map(({ member, client: clientId, assigned }) => {
    return { memberId: member, clientId, partitions: assigned ?? [] };
  });
  return { group, state: state!.state, members };
}

function stateText({ state, members }: GroupState): string {
  const names = members.map(
    ({ client, assigned }) => `${client} (${partitionNames(assigned ?? []) || 'no partitions'})`,
  );
  return `it is ${state} with ${counted(members.length, 'member')}${names.length === 0 ? '' : `: ${listed(names, 10)}`}`;
}

async function withoutPosition(
  client: KafkaClient,
  positions: Positions,
  group: string,
  { type, members }: GroupState,
): Promise<string[]> {
  const started = type === 'share' ? (await shareProgress(client, group)).filter(({ start }) => start !== null) : [];
  const shared = new Set(started.map(({ topic, partition }) => partitionName(topic, partition)));
  return members.flatMap(({ client: clientId, assigned }) =>
    (assigned ?? [])
      .map(({ topic, partition }) => partitionName(topic, partition))
      .filter((name) => !shared.has(name) && !positions.hasPosition(group, clientId, name)),
  );
}

function progressOf(client: KafkaClient, group: string, { type, members }: GroupState) {
  return type === 'share' ? shareProgress(client, group) : partitionLags(client, group, members);
}

async function partitionsBehind(client: KafkaClient, all: Awaited<ReturnType<typeof progressOf>>): Promise<string[]> {
  if (all.length === 0) return ['it reads no partitions'];
  const behind: string[] = [];
  for (const each of all) {
    const name = `${each.topic}-${each.partition}`;
    if (each.lag === 0) continue;
    if (!('committed' in each)) behind.push(`${name} has a lag of ${each.lag ?? 'unknown size'}`);
    else if (await hasUnread(client, each)) {
      const position = each.committed === null ? 'has no committed offset' : `is committed at ${each.committed}`;
      behind.push(`${name} ${position} and ends at ${each.endOffset ?? 'an unknown offset'}`);
    }
  }
  return behind;
}

/** Many consumers never commit past a transaction marker or aborted records at the end, so these are no lag. */
async function hasUnread(client: KafkaClient, lag: PartitionLag): Promise<boolean> {
  const { topic, partition, committed, logStartOffset, endOffset } = lag;
  if (logStartOffset === null || endOffset === null) return true;
  const offset = Math.min(Math.max(committed ?? 0, logStartOffset), endOffset);
  return (await firstRecord(client, { topic, partition, offset })) !== undefined;
}
