import { type Uuid, ZERO_UUID } from '../../../../base/index.ts';
import type { Offset } from '../../../../log/index.ts';
import type { CommittedOffset } from '../../records/model.ts';
import { fetchError } from '../consumer/validate.ts';
import { ErrorCode } from '../error-code.ts';
import type { Group } from '../group.ts';
import type { GroupCore } from '../group-core.ts';
import { LINKED_EPOCH } from './linked.ts';

export interface FetchedPartition {
  readonly partition: number;
  /** UNSTABLE_OFFSET_COMMIT if an open transaction has written another offset. */
  readonly errorCode: number;
  /** -1 if no offset is committed. */
  readonly offset: Offset;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

export interface FetchedTopic {
  readonly topic: string;
  readonly partitions: readonly FetchedPartition[];
}

export interface FetchCommand {
  readonly groupId: string;
  /** null unless the caller is a member of a consumer group (from version 9). */
  readonly memberId: string | null;
  /** -1 unless the caller is a member of a consumer group. */
  readonly memberEpoch: number;
  /** Do not return offsets that an open transaction may replace: its input would be processed twice (KIP-447). */
  readonly requireStable: boolean;
  /** null: all committed offsets of the group. `topicId` is zero if the caller identified the topic by name. */
  readonly topics:
    | readonly {
        readonly topic: string;
        readonly topicId: Uuid;
        readonly partitions: readonly number[];
      }[]
    | null;
}

export interface FetchOffsetsResult {
  readonly errorCode: number;
  readonly topics: readonly FetchedTopic[];
}

/** Returns the committed offsets of one group. Those of open transactions are not included. */
export function fetchOffsets(core: GroupCore, command: FetchCommand): FetchOffsetsResult {
  const { groupId, topics } = command;
  const errorCode = memberError(core.groups.get(groupId), command);
  if (errorCode !== ErrorCode.NONE) return { errorCode, topics: [] };
  if (topics === null) return { errorCode: ErrorCode.NONE, topics: allOffsets(core, command) };
  const fetched = topics.map(({ topic, topicId, partitions }) => ({
    topic,
    partitions: partitions.map((partition) => {
      const committed = core.offsets.get(groupId, topic, partition);
      const isOld = committed !== undefined && isOfOldTopic(committed, topicId);
      return fetchedPartition(core, command, topic, partition, isOld ? undefined : committed);
    }),
  }));
  return { errorCode: ErrorCode.NONE, topics: fetched };
}

function fetchedPartition(
  core: GroupCore,
  { groupId, requireStable }: FetchCommand,
  topic: string,
  partition: number,
  committed: CommittedOffset | undefined,
): FetchedPartition {
  const none = { partition, errorCode: ErrorCode.NONE, offset: -1, leaderEpoch: -1, metadata: '' };
  if (requireStable && core.pendingOffsets.has(groupId, topic, partition)) {
    return { ...none, errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT };
  }
  if (committed === undefined) return none;
  const { offset, leaderEpoch, metadata } = committed;
  return {
    partition,
    errorCode: ErrorCode.NONE,
    offset,
    leaderEpoch: leaderEpoch === LINKED_EPOCH ? -1 : leaderEpoch,
    metadata,
  };
}

function memberError(group: Group | undefined, { memberId, memberEpoch }: FetchCommand): number {
  switch (group?.kind) {
    case 'consumer':
    case 'streams':
      return fetchError(group, memberId, memberEpoch);
    // Share groups have no committed offsets, which is no error, as in Kafka.
    default:
      return ErrorCode.NONE;
  }
}

/** Whether an offset was committed for a deleted topic with the same name. A zero id means that the id is unknown. */
function isOfOldTopic({ topicId }: CommittedOffset, presentId: Uuid): boolean {
  return presentId !== ZERO_UUID && topicId !== ZERO_UUID && topicId !== presentId;
}

function allOffsets(core: GroupCore, command: FetchCommand): FetchedTopic[] {
  const topics = new Map<string, FetchedPartition[]>();
  for (const { topic, partition, value } of core.offsets.ofGroup(command.groupId)) {
    if (isOfOldTopic(value, core.env.topics.byName(topic)?.id ?? ZERO_UUID)) continue;
    const partitions = topics.get(topic) ?? [];
    partitions.push(fetchedPartition(core, command, topic, partition, value));
    topics.set(topic, partitions);
  }
  return [...topics].map(([topic, partitions]) => ({ topic, partitions }));
}
