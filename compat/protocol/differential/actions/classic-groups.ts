import { writeConsumerProtocolSubscription } from '../../../../src/protocol/generated/consumer-protocol-subscription.ts';
import { describeGroupsApi } from '../../../../src/protocol/generated/describe-groups.ts';
import { heartbeatApi } from '../../../../src/protocol/generated/heartbeat.ts';
import { joinGroupApi } from '../../../../src/protocol/generated/join-group.ts';
import { leaveGroupApi } from '../../../../src/protocol/generated/leave-group.ts';
import { syncGroupApi } from '../../../../src/protocol/generated/sync-group.ts';
import { ErrorCode, Writer } from '../../../../src/protocol/index.ts';
import { type Action, type Client, perClient } from '../client.ts';
import { eventually } from '../connections.ts';
import { drawEpoch, REBALANCE_TIMEOUT_MS, setMember } from './groups.ts';

/** With a third member, the coordinator could choose who follows a leader that leaves. */
const SLOTS = ['classic 0', 'classic 1'];
const STRANGER = { memberId: 'stranger', instanceId: null, epoch: 1, formerEpoch: 1 };
const stateOf = perClient(() => ({ leader: '' }));

function subscription(topic: string): Buffer {
  const writer = new Writer();
  writer.int16(0);
  writeConsumerProtocolSubscription(writer, { topics: [topic], userData: null }, 0);
  // A frame begins with its size.
  return Buffer.concat(writer.takeFrame()).subarray(4);
}

async function join(client: Client, slot: string, mayDeviate: boolean): Promise<void> {
  const group = client.name('classic');
  const known = client.members.get(slot);
  const instanceId = known === undefined ? client.random.pick([null, slot.replace(' ', '-')]) : known.instanceId;
  const version = client.version(joinGroupApi, instanceId === null ? 0 : 5);
  const metadata = subscription(client.topic());
  const deviation = client.mostly<object>({}, { sessionTimeoutMs: 1 }, { protocols: [] }, { memberId: 'stranger' });
  const isRestart = mayDeviate && instanceId !== null && client.chance(40);
  const request = {
    groupId: group,
    memberId: isRestart ? '' : (known?.memberId ?? ''),
    groupInstanceId: instanceId,
    sessionTimeoutMs: REBALANCE_TIMEOUT_MS,
    rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
    protocolType: 'consumer',
    protocols: client.random.pick([['range'], ['sticky', 'range']]).map((name) => ({ name, metadata })),
    ...(mayDeviate && deviation),
  };
  const route = { to: { group }, clientId: slot, ...(!mayDeviate && { role: 'admin' as const }) };
  let answer = await client.ask(joinGroupApi, version, request, route);
  if (answer.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
    client.normalForm.alias(answer.memberId, slot);
    answer = await client.ask(joinGroupApi, version, { ...request, memberId: answer.memberId }, route);
  }
  if (answer.errorCode !== ErrorCode.NONE) return;
  client.normalForm.alias(answer.memberId, slot);
  setMember(client, slot, { memberId: answer.memberId, instanceId, epoch: answer.generationId });
  if (answer.leader === answer.memberId) stateOf(client).leader = slot;
}

/** A member joins. If that starts a rebalance, the other one joins too. */
export const joinClassic: Action = async (client) => {
  const group = client.name('classic');
  const [slot, other] = client.random.shuffle(SLOTS) as [string, string];
  let isAnswered = false;
  const follow = async (): Promise<void> => {
    await eventually(async () => {
      const { groups } = await client.quietly(describeGroupsApi, { groups: [group] }, { group });
      return isAnswered || (groups[0]!.groupState === 'PreparingRebalance' && groups[0]!.members.length === 2);
    });
    if (!isAnswered) await join(client, other, false);
  };
  const joined = join(client, slot, true).finally(() => {
    isAnswered = true;
  });
  await Promise.all([joined, client.members.has(other) && follow()]);
  if (client.chance(60)) await syncClassic(client);
};

/** The leader goes first, because the other member would wait for it. */
export const syncClassic: Action = async (client) => {
  const group = client.name('classic');
  const slots = stateOf(client).leader === SLOTS[0] ? SLOTS : SLOTS.toReversed();
  const members = slots.flatMap((slot) => client.members.get(slot) ?? []);
  const assignments = members.map(({ memberId }) => ({ memberId, assignment: client.random.bytes(4) }));
  for (const member of members) {
    const version = client.version(syncGroupApi, 0, 4);
    const request = { ...drawIdentity(client, version, member), assignments: member === members[0] ? assignments : [] };
    const { errorCode } = await client.ask(syncGroupApi, version, request, { to: { group } });
    if (errorCode !== ErrorCode.NONE) return;
  }
};

function drawIdentity(
  client: Client,
  version: number,
  member = client.members.get(client.random.pick(SLOTS)) ?? STRANGER,
) {
  return {
    groupId: client.name('classic'),
    memberId: client.mostly(member.memberId, 'stranger'),
    groupInstanceId: version >= 3 ? member.instanceId : null,
    generationId: drawEpoch(client, member),
  };
}

export const heartbeatClassic: Action = (client) => {
  const version = client.version(heartbeatApi);
  return client.ask(heartbeatApi, version, drawIdentity(client, version), { to: { group: client.name('classic') } });
};

export const leaveClassic: Action = async (client) => {
  const [slot, version] = [client.random.pick(SLOTS), client.version(leaveGroupApi)];
  const { groupId, memberId, groupInstanceId } = drawIdentity(client, version, client.members.get(slot) ?? STRANGER);
  const request = version >= 3 ? { groupId, members: [{ memberId, groupInstanceId }] } : { groupId, memberId };
  const answer = await client.ask(leaveGroupApi, version, request, { to: { group: groupId } });
  if ([answer, ...answer.members].every(({ errorCode }) => errorCode === ErrorCode.NONE)) client.members.delete(slot);
};
