import { offsetCommitApi } from '../../../../src/protocol/generated/offset-commit.ts';
import { offsetDeleteApi } from '../../../../src/protocol/generated/offset-delete.ts';
import { offsetFetchApi } from '../../../../src/protocol/generated/offset-fetch.ts';
import type { Action, Client, Member } from '../client.ts';
import { drawEpoch, drawGroup } from './groups.ts';

const NO_MEMBER: Member = { memberId: '', instanceId: null, epoch: -1, formerEpoch: -1 };

/** Draws a group, and a member of it, a stranger, or a consumer that assigns its partitions itself. */
export function drawCommitter(client: Client): Member & { readonly groupId: string } {
  const group = client.random.pick(client.scope.groups);
  const known = client.members.get(`${group} ${client.random.below(2)}`);
  const member = known === undefined ? NO_MEMBER : { ...known, epoch: drawEpoch(client, known) };
  return {
    groupId: client.name(group),
    ...client.mostly(member, NO_MEMBER, { ...NO_MEMBER, memberId: 'stranger', epoch: 1 }),
  };
}

function drawPartitions(client: Client): number[] {
  return client.some(client.mostly([0, 1], [0, 7]), 1, 2);
}

export function drawOffsets(client: Client) {
  const name = client.topic();
  const partitions = drawPartitions(client).map((partitionIndex) => ({
    partitionIndex,
    committedOffset: client.mostly(client.random.below(100), -1),
    committedLeaderEpoch: client.random.pick([-1, 0]),
    committedMetadata: client.mostly(client.random.pick(['', 'note', null]), 'x'.repeat(4_097)),
  }));
  return [{ name, topicId: client.idOf(name), partitions }];
}

export const commitOffsets: Action = (client) => {
  const { groupId, memberId, instanceId, epoch } = drawCommitter(client);
  // Members of the newer types of group need version 9.
  const version = client.version(offsetCommitApi, client.random.pick([2, 9]));
  const member = { memberId, generationIdOrMemberEpoch: epoch, groupInstanceId: version >= 7 ? instanceId : null };
  return client.ask(
    offsetCommitApi,
    version,
    { groupId, ...member, topics: drawOffsets(client) },
    { to: { group: groupId } },
  );
};

export const fetchOffsets: Action = (client) => {
  const { groupId, memberId, epoch } = drawCommitter(client);
  const version = client.version(offsetFetchApi);
  const name = client.topic();
  const topics =
    version >= 2 && client.chance(40)
      ? null
      : [{ name, topicId: client.idOf(name), partitionIndexes: drawPartitions(client) }];
  const asked =
    version >= 8
      ? { groups: [{ groupId, memberId: memberId || null, memberEpoch: epoch, topics }] }
      : { groupId, topics };
  return client.ask(
    offsetFetchApi,
    version,
    { ...asked, requireStable: version >= 7 && client.chance(50) },
    { to: { group: groupId } },
  );
};

export const deleteOffsets: Action = (client) => {
  const group = drawGroup(client);
  const topics = [
    { name: client.topic(), partitions: drawPartitions(client).map((partitionIndex) => ({ partitionIndex })) },
  ];
  return client.ask(offsetDeleteApi, 0, { groupId: group, topics }, { to: { group } });
};
