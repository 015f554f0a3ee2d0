import { consumerGroupDescribeApi } from '../../../../src/protocol/generated/consumer-group-describe.ts';
import { deleteGroupsApi } from '../../../../src/protocol/generated/delete-groups.ts';
import { describeGroupsApi } from '../../../../src/protocol/generated/describe-groups.ts';
import { findCoordinatorApi } from '../../../../src/protocol/generated/find-coordinator.ts';
import { listGroupsApi } from '../../../../src/protocol/generated/list-groups.ts';
import { streamsGroupDescribeApi } from '../../../../src/protocol/generated/streams-group-describe.ts';
import type { StreamsGroupDescribeResponse } from '../../../../src/protocol/index.ts';
import type { Action, Client, Member } from '../client.ts';

/** Longer than any sequence. */
export const REBALANCE_TIMEOUT_MS = 300_000;

export function drawGroup(client: Client): string {
  return client.name(client.random.pick(client.scope.groups));
}

export function drawEpoch(client: Client, { epoch, formerEpoch }: Member): number {
  const kind = client.chance(80) ? 'current' : client.random.pick(['former', 'former', 'future'] as const);
  if (kind !== 'current') client.remark(`${kind} member epoch`);
  return { current: epoch, former: formerEpoch, future: epoch + 100 }[kind];
}

export function setMember(client: Client, key: string, member: Omit<Member, 'formerEpoch'>): void {
  const { epoch, formerEpoch } = client.members.get(key) ?? { epoch: member.epoch, formerEpoch: member.epoch };
  client.members.set(key, { ...member, formerEpoch: epoch === member.epoch ? formerEpoch : epoch });
}

/** Mostly uses the API for the group's type. */
export const describeGroup: Action = (client) => {
  const own = client.random.pick(client.scope.groups);
  const type = client.mostly(own, 'classic', 'consumer', 'streams');
  const to = { group: client.name(own) };
  const request = { groupIds: [to.group], includeAuthorizedOperations: client.chance(50) };
  if (type === 'consumer')
    return client.ask(consumerGroupDescribeApi, client.version(consumerGroupDescribeApi), request, { to });
  if (type === 'streams')
    return client.ask(streamsGroupDescribeApi, client.version(streamsGroupDescribeApi), request, {
      to,
      view: withoutTasks,
    });
  const version = client.version(describeGroupsApi, request.includeAuthorizedOperations ? 3 : 0);
  return client.ask(describeGroupsApi, version, { ...request, groups: request.groupIds }, { to });
};

/** The assignor is free to choose the member for a task. */
function withoutTasks({ groups }: StreamsGroupDescribeResponse): unknown {
  return groups.map((group) => ({
    ...group,
    members: group.members.map((member) => ({ ...member, assignment: undefined, targetAssignment: undefined })),
  }));
}

export const listGroups: Action = (client) => {
  const version = client.version(listGroupsApi);
  const request = {
    statesFilter: version >= 4 ? client.some(['Empty', 'stable', 'Reconciling', 'Nonsense'], 0, 2) : [],
    typesFilter: version >= 5 ? client.some(['classic', 'Consumer', 'streams'], 0, 2) : [],
  };
  return client.askAll(listGroupsApi, version, request, ({ groups }) => groups);
};

export const deleteGroup: Action = (client) => {
  const group = drawGroup(client);
  return client.ask(deleteGroupsApi, client.version(deleteGroupsApi), { groupsNames: [group] }, { to: { group } });
};

export const findCoordinator: Action = (client) => {
  const version = client.version(findCoordinatorApi);
  const keyType = version >= 1 ? client.random.below(2) : 0;
  const key = keyType === 0 ? drawGroup(client) : client.name('protocol-1');
  return client.ask(findCoordinatorApi, version, version >= 4 ? { keyType, coordinatorKeys: [key] } : { keyType, key });
};
