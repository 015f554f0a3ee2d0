import { HttpError } from '../../../base/index.ts';
import { deleteGroup, ExplainedError, type KafkaClient, KafkaError, topicsOf } from '../../../client/index.ts';
import { type GroupReading, isBookkeeping, KEEP_BOOKKEEPING, memberName, readGroup } from '../../../diagnosis/index.ts';
import { consumerGroupHeartbeatApi } from '../../../protocol/generated/consumer-group-heartbeat.ts';
import { deleteShareGroupOffsetsApi } from '../../../protocol/generated/delete-share-group-offsets.ts';
import { leaveGroupApi } from '../../../protocol/generated/leave-group.ts';
import { offsetDeleteApi } from '../../../protocol/generated/offset-delete.ts';
import { shareGroupHeartbeatApi } from '../../../protocol/generated/share-group-heartbeat.ts';
import { streamsGroupHeartbeatApi } from '../../../protocol/generated/streams-group-heartbeat.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, listed } from '../preview.ts';
import { howToStop } from './change-offsets.ts';

const { NONE, GROUP_SUBSCRIBED_TO_TOPIC, NON_EMPTY_GROUP } = ErrorCode;
/** The member epoch that means leaving the group permanently. */
const LEAVING = -1;

/** Deletes a group, or previews that. */
export async function removeGroup({ kafka: client, node }: WebServices, group: string, dryRun: boolean) {
  const { description, partitions } = await readGroup(client, group);
  const { type, members } = description;
  if (!dryRun) {
    if (members.length > 0) throw new HttpError(409, howToStop(group, type, members));
    await deleteGroup(client, group);
    return { deleted: group };
  }
  const committed = partitions.filter((each) => each.committed !== null);
  const offsets = counted(committed.length, 'partition');
  return {
    effects: [
      committed.length === 0
        ? `The group ${group} is deleted; it has no committed offsets`
        : `The group ${group} is deleted, with its offsets in ${offsets}`,
      ...(committed.length === 0
        ? []
        : ['Consumers that start with this name later begin where auto.offset.reset says']),
    ],
    ...(isBookkeeping(group, members.length) ? { warnings: [KEEP_BOOKKEEPING] } : {}),
    ...(members.length === 0 ? {} : { refusal: howToStop(group, type, members) }),
    command: chronikCommand(node.facts, type === 'share' ? 'share-group' : 'group', 'delete', group),
    confirm: group,
  };
}

/** Deletes a group's offsets in a topic, or previews that. An active group must not be reading the topic. */
export async function removeOffsets(client: KafkaClient, group: string, topic: string, dryRun: boolean) {
  const { description, partitions } = await readGroup(client, group);
  const committed = partitions.filter((each) => each.topic === topic && each.committed !== null);
  if (committed.length === 0) throw new HttpError(404, `${group} has no offsets of ${topic}`);
  const isRead = description.members.some((member) => topicsOf(member).includes(topic));
  const isShare = description.type === 'share';
  const isActive = isShare ? description.members.length > 0 : isRead;
  const refusal = `${topic} is read by members of ${group}: stop its consumers first`;
  if (!dryRun) {
    if (isActive) throw new HttpError(409, refusal);
    await (isShare ? deleteShareOffsets(client, group, topic) : deleteOffsets(client, group, topic, committed));
    return { deleted: committed.length };
  }
  return {
    effects: [
      `${group} forgets its offsets in ${counted(committed.length, 'partition')} of ${topic}`,
      'If it reads the topic again, it begins where auto.offset.reset says',
    ],
    ...(isBookkeeping(group, description.members.length) ? { warnings: [KEEP_BOOKKEEPING] } : {}),
    ...(isActive ? { refusal } : {}),
  };
}

async function deleteOffsets(
  client: KafkaClient,
  group: string,
  topic: string,
  committed: readonly { readonly partition: number }[],
): Promise<void> {
  const partitions = committed.map(({ partition }) => ({ partitionIndex: partition }));
  await client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const answer = await coordinator.ask(offsetDeleteApi, { groupId: group, topics: [{ name: topic, partitions }] });
    const errorCode =
      answer.errorCode ||
      (answer.topics.flatMap((each) => each.partitions).find((each) => each.errorCode !== NONE)?.errorCode ?? NONE);
    if (errorCode === GROUP_SUBSCRIBED_TO_TOPIC)
      throw new ExplainedError(errorCode, `${topic} is read by members of ${group}: stop its consumers first`);
    if (errorCode !== NONE) throw new KafkaError(errorCode, undefined, group);
  });
}

async function deleteShareOffsets(client: KafkaClient, group: string, topic: string): Promise<void> {
  await client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const request = { groupId: group, topics: [{ topicName: topic }] };
    const { errorCode, errorMessage, responses } = await coordinator.ask(deleteShareGroupOffsetsApi, request);
    if (errorCode === NON_EMPTY_GROUP)
      throw new ExplainedError(errorCode, `${group} has members: stop its consumers first`);
    if (errorCode !== NONE) throw new KafkaError(errorCode, errorMessage, group);
    const refused = responses.find((each) => each.errorCode !== NONE);
    if (refused !== undefined) throw new KafkaError(refused.errorCode, refused.errorMessage, topic);
  });
}

/** Removes a member from its group, or previews that. */
export async function removeMember(client: KafkaClient, group: string, id: string, dryRun: boolean) {
  const { description } = await readGroup(client, group);
  const member = description.members.find((each) => each.member === id);
  if (member === undefined) throw new HttpError(404, `${group} has no member ${id}: it may have left already`);
  if (!dryRun) {
    await leave(client, group, description, member);
    return { removed: id };
  }
  const partitions = (member.assigned ?? []).map(({ topic, partition }) => `${topic}-${partition}`);
  const others = description.members.length - 1;
  const given = others === 0 ? 'nobody reads them until a consumer joins' : 'the other members take them over';
  return {
    effects: [
      `${memberName(member, id)} is taken out of the group`,
      ...(partitions.length === 0 ? [] : [`It gives up ${listed(partitions, 5)}: ${given}`]),
    ],
    warnings: ['A consumer that still runs joins again within seconds. Stop it if it must stay away.'],
  };
}

function leave(
  client: KafkaClient,
  group: string,
  { type }: GroupReading['description'],
  { member, instance }: GroupReading['description']['members'][number],
): Promise<void> {
  const leaving = { groupId: group, memberId: member, memberEpoch: LEAVING };
  return client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const ask = async (): Promise<{ readonly errorCode: number; readonly errorMessage?: string | null }> => {
      if (type === 'share') return coordinator.ask(shareGroupHeartbeatApi, leaving);
      if (type === 'consumer') return coordinator.ask(consumerGroupHeartbeatApi, { ...leaving, instanceId: instance });
      if (type === 'streams')
        return coordinator.ask(streamsGroupHeartbeatApi, {
          ...leaving,
          instanceId: instance,
          endpointInformationEpoch: -1,
        });
      const members = [{ memberId: member, groupInstanceId: instance, reason: 'removed in the console' }];
      const answer = await coordinator.ask(leaveGroupApi, { groupId: group, members });
      return { errorCode: answer.errorCode || (answer.members[0]?.errorCode ?? NONE) };
    };
    const { errorCode, errorMessage } = await ask();
    // UNKNOWN_MEMBER_ID means that the member is already gone.
    if (errorCode !== NONE && errorCode !== ErrorCode.UNKNOWN_MEMBER_ID)
      throw new KafkaError(errorCode, errorMessage, group);
  });
}
