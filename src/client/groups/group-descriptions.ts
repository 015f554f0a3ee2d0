import {
  type ConsumerGroupDescribeResponseDescribedGroup,
  consumerGroupDescribeApi,
} from '../../protocol/generated/consumer-group-describe.ts';
import { describeGroupsApi } from '../../protocol/generated/describe-groups.ts';
import {
  type ShareGroupDescribeResponseDescribedGroup,
  shareGroupDescribeApi,
} from '../../protocol/generated/share-group-describe.ts';
import {
  type StreamsGroupDescribeResponseDescribedGroup,
  streamsGroupDescribeApi,
} from '../../protocol/generated/streams-group-describe.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import { isRetriable, type KafkaClient } from '../kafka-client.ts';
import { classicGroup } from './classic-group.ts';
import { flatPartitions, type GroupState, stateName } from './group-model.ts';
import { streamsGroup, streamsInputs } from './streams-group.ts';

/** A group as its coordinator describes it. */
export interface GroupDescription extends GroupState {
  /** Topology and tasks; only for a streams group. */
  readonly streams?: StreamsGroupDescribeResponseDescribedGroup;
}

/** Describes several groups of one coordinator, with one request for each type. Omits groups that no longer exist. */
export async function describeGroups(
  client: KafkaClient,
  coordinator: KafkaConnection,
  groups: readonly { readonly group: string; readonly type: string }[],
): Promise<Map<string, GroupDescription>> {
  const found = new Map<string, GroupDescription>();
  const namesOf = (type: string): string[] => groups.filter((each) => each.type === type).map(({ group }) => group);
  const [classic, consumer, share, streams] = ['classic', 'consumer', 'share', 'streams'].map(namesOf);
  const described = async <Group extends { readonly errorCode: number; readonly groupId: string }>(
    names: readonly string[] | undefined,
    ask: (groupIds: readonly string[]) => Promise<{ readonly groups: readonly Group[] }>,
  ): Promise<readonly Group[]> => {
    if (names === undefined || names.length === 0) return [];
    const { groups: answered } = await ask(names);
    // A coordinator that is still loading does not know yet which groups exist.
    const passing = answered.find(({ errorCode }) => isRetriable(errorCode));
    if (passing !== undefined) throw new KafkaError(passing.errorCode, undefined, passing.groupId);
    return answered.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
  };
  const request = (groupIds: readonly string[]) => ({ groupIds, includeAuthorizedOperations: false });
  await Promise.all([
    described(classic, (names) => coordinator.ask(describeGroupsApi, { groups: names }, 5)).then((all) => {
      for (const each of all) if (each.groupState !== 'Dead') found.set(each.groupId, classicGroup(each));
    }),
    described(consumer, (names) => coordinator.ask(consumerGroupDescribeApi, request(names))).then((all) => {
      for (const each of all) found.set(each.groupId, consumerGroup(each));
    }),
    described(share, (names) => coordinator.ask(shareGroupDescribeApi, request(names))).then((all) => {
      for (const each of all) found.set(each.groupId, shareGroup(each));
    }),
    described(streams, (names) => coordinator.ask(streamsGroupDescribeApi, request(names))).then(async (all) => {
      const topics = new Set(all.flatMap((each) => [...streamsInputs(each).values()].flat()));
      const metadata = topics.size === 0 ? undefined : await client.metadata([...topics]);
      const counts = new Map(metadata?.topics.map(({ name, partitions }) => [name, partitions.length]));
      for (const each of all)
        found.set(each.groupId, { ...streamsGroup(each, (topic) => counts.get(topic) ?? 0), streams: each });
    }),
  ]);
  return found;
}

/** A group with the newer protocol (KIP-848). */
export function consumerGroup(described: ConsumerGroupDescribeResponseDescribedGroup): GroupState {
  const { groupState, assignorName, members } = described;
  return {
    state: stateName(groupState),
    type: 'consumer',
    protocol: assignorName === '' ? null : assignorName,
    protocolType: 'consumer',
    members: members.map((each) => ({
      member: each.memberId,
      instance: each.instanceId,
      client: each.clientId,
      host: each.clientHost,
      rack: each.rackId,
      assigned: flatPartitions(each.assignment.topicPartitions),
      subscribed: each.subscribedTopicNames,
    })),
  };
}

export function shareGroup({
  groupState,
  assignorName,
  members,
}: ShareGroupDescribeResponseDescribedGroup): GroupState {
  return {
    state: stateName(groupState),
    type: 'share',
    protocol: assignorName,
    protocolType: 'share',
    members: members.map((each) => ({
      member: each.memberId,
      instance: null,
      client: each.clientId,
      host: each.clientHost,
      rack: each.rackId,
      assigned: flatPartitions(each.assignment.topicPartitions),
      subscribed: each.subscribedTopicNames,
    })),
  };
}
