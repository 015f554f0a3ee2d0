import { alterShareGroupOffsetsApi } from '../../protocol/generated/alter-share-group-offsets.ts';
import { describeShareGroupOffsetsApi } from '../../protocol/generated/describe-share-group-offsets.ts';
import {
  type ShareGroupDescribeResponseDescribedGroup,
  shareGroupDescribeApi,
} from '../../protocol/generated/share-group-describe.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { partitionKey, type TopicPartition } from '../partitions/partition-offsets.ts';
import { hasMembers } from './group-deletion.ts';
import { byTopicAndPartition, type CommittedOffset } from './group-state.ts';

const { NONE, GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP } = ErrorCode;

export interface ShareProgress extends TopicPartition {
  /** The first offset that is not finished; null before the group has consumed anything, or if Kafka cannot read its state. */
  readonly start: number | null;
  /** Records that are not finished; null if that is unknown. */
  readonly lag: number | null;
}

/** A share group; undefined if there is none of that name. */
export function shareGroupState(
  client: KafkaClient,
  group: string,
): Promise<ShareGroupDescribeResponseDescribedGroup | undefined> {
  return client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const { groups } = await coordinator.ask(shareGroupDescribeApi, {
      groupIds: [group],
      includeAuthorizedOperations: false,
    });
    const described = groups[0]!;
    if (described.errorCode === GROUP_ID_NOT_FOUND) return undefined;
    if (described.errorCode !== NONE) throw new KafkaError(described.errorCode, described.errorMessage);
    return described;
  });
}

/** Returns a share group's start offset and lag in each partition. */
export function shareProgress(client: KafkaClient, group: string): Promise<ShareProgress[]> {
  return client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const asked = { groups: [{ groupId: group, topics: null }] };
    const { errorCode, errorMessage, topics } = (await coordinator.ask(describeShareGroupOffsetsApi, asked)).groups[0]!;
    if (errorCode !== NONE) throw new KafkaError(errorCode, errorMessage);
    const known = (value: number): number | null => (value < 0 ? null : value);
    const progress = topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, startOffset, lag, errorCode, errorMessage }) => {
        // Kafka reports the start offset 0 beside an error.
        if (errorCode !== NONE) throw new KafkaError(errorCode, errorMessage, `${topic}-${partition}`);
        return { topic, partition, start: known(startOffset), lag: known(lag) };
      }),
    );
    return progress.sort(byTopicAndPartition);
  });
}

/**
 * Those of `partitions` that were added to a topic while its share group had no members. The group does not list them
 * in its `progress`, and will read them from offset 0. A state that cannot be read is listed.
 */
export function addedPartitions<Partition extends TopicPartition>(
  progress: readonly TopicPartition[],
  partitions: readonly Partition[],
): Partition[] {
  const topics = new Set(progress.map(({ topic }) => topic));
  const listed = new Set(progress.map(partitionKey));
  return partitions.filter((each) => topics.has(each.topic) && !listed.has(partitionKey(each)));
}

/**
 * Returns a share group's start offsets in the format of {@link committedOffsets}, with 0 for the
 * {@link addedPartitions} among `candidates`.
 */
export async function shareOffsets(
  client: KafkaClient,
  group: string,
  candidates: readonly TopicPartition[] = [],
): Promise<readonly CommittedOffset[]> {
  const progress = await shareProgress(client, group);
  const added = addedPartitions(progress, candidates).map((each) => ({ ...each, start: 0 }));
  return [...progress, ...added].flatMap(({ topic, partition, start }) =>
    start === null ? [] : [{ topic, partition, committed: start }],
  );
}

/** Sets the start offsets of a share group without members. */
export async function writeShareOffsets(
  client: KafkaClient,
  group: string,
  topic: string,
  rows: readonly { readonly partition: number; readonly after: number }[],
): Promise<void> {
  const partitions = rows.map(({ partition, after }) => ({ partitionIndex: partition, startOffset: after }));
  await client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const request = { groupId: group, topics: [{ topicName: topic, partitions }] };
    const { errorCode, errorMessage, responses } = await coordinator.ask(alterShareGroupOffsetsApi, request);
    if (errorCode === NON_EMPTY_GROUP) throw hasMembers(group);
    if (errorCode === GROUP_ID_NOT_FOUND) throw new ExplainedError(errorCode, `share group ${group} does not exist`);
    if (errorCode !== NONE) throw new KafkaError(errorCode, errorMessage);
    const refused = responses.flatMap((each) => each.partitions).find((each) => each.errorCode !== NONE);
    if (refused === undefined) return;
    throw new KafkaError(refused.errorCode, refused.errorMessage, `${topic}-${refused.partitionIndex}`);
  });
}
