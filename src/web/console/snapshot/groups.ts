import { type KafkaClient, stateName } from '../../../client/index.ts';
import { describeShareGroupOffsetsApi } from '../../../protocol/generated/describe-share-group-offsets.ts';
import { listGroupsApi } from '../../../protocol/generated/list-groups.ts';
import type { MetadataResponse } from '../../../protocol/generated/metadata.ts';
import { offsetFetchApi } from '../../../protocol/generated/offset-fetch.ts';
import { type ByPartition, eachBroker } from './offsets.ts';
import type { CommittedPartition, GroupSnapshot } from './types.ts';

/** The last version of OffsetFetch that names topics instead of their ids; the first one with several groups is 8. */
const OFFSET_FETCH_VERSION = 9;

interface CommittedTopic {
  readonly topic: string;
  readonly partitions: readonly { readonly partition: number; readonly offset: number }[];
}

/** All groups with their offsets: each broker lists those that it coordinates, and tells their offsets in one answer. */
export async function groupsWithOffsets(
  client: KafkaClient,
  { brokers }: MetadataResponse,
  ends: ByPartition,
): Promise<Map<string, GroupSnapshot>> {
  const found = new Map<string, GroupSnapshot>();
  await eachBroker(brokers, async (broker) => {
    const connection = await client.broker(broker);
    const { groups } = await connection.ask(listGroupsApi, {});
    const committed = new Map<string, readonly CommittedTopic[]>();
    const isShare = (type: string): boolean => type.toLowerCase() === 'share';
    const shares = groups.filter(({ groupType }) => isShare(groupType));
    const others = groups.filter(({ groupType }) => !isShare(groupType));
    if (others.length > 0) {
      const request = { groups: others.map(({ groupId }) => ({ groupId, topics: null })) };
      const answer = await connection.ask(offsetFetchApi, request, OFFSET_FETCH_VERSION);
      for (const { groupId, topics } of answer.groups)
        committed.set(
          groupId,
          topics.map(({ name, partitions }) => ({
            topic: name,
            partitions: partitions.map((each) => ({ partition: each.partitionIndex, offset: each.committedOffset })),
          })),
        );
    }
    if (shares.length > 0) {
      const request = { groups: shares.map(({ groupId }) => ({ groupId, topics: null })) };
      const answer = await connection.ask(describeShareGroupOffsetsApi, request);
      for (const { groupId, topics } of answer.groups)
        committed.set(
          groupId,
          topics.map(({ topicName, partitions }) => ({
            topic: topicName,
            partitions: partitions.map((each) => ({ partition: each.partitionIndex, offset: each.startOffset })),
          })),
        );
    }
    for (const { groupId, groupType, groupState, protocolType } of groups)
      found.set(groupId, {
        id: groupId,
        type: groupType.toLowerCase() || 'classic',
        state: stateName(groupState),
        protocolType,
        coordinator: broker.nodeId,
        committed: withLag(committed.get(groupId) ?? [], ends),
      });
  });
  return found;
}

function withLag(topics: readonly CommittedTopic[], ends: ByPartition): Map<string, readonly CommittedPartition[]> {
  const result = new Map<string, readonly CommittedPartition[]>();
  for (const { topic, partitions } of topics) {
    const topicEnds = ends.get(topic);
    const known = partitions
      .filter(({ offset }) => offset >= 0)
      .map(({ partition, offset }) => {
        const end = topicEnds?.[partition];
        return { partition, offset, lag: end === undefined ? null : Math.max(0, end - offset) };
      })
      .sort((a, b) => a.partition - b.partition);
    if (known.length > 0) result.set(topic, known);
  }
  return result;
}
