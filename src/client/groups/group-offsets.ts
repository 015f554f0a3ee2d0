import { Limiter } from '../../base/index.ts';
import { offsetCommitApi } from '../../protocol/generated/offset-commit.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import {
  EARLIEST,
  existingTopics,
  findOffsets,
  LATEST,
  MAX_TIMESTAMP,
  offsetsAt,
  partitionKey,
  type TopicPartition,
} from '../partitions/partition-offsets.ts';
import { firstRecord } from '../partitions/partition-records.ts';
import { hasMembers } from './group-deletion.ts';

const {
  NONE,
  GROUP_ID_NOT_FOUND,
  UNKNOWN_MEMBER_ID,
  ILLEGAL_GENERATION,
  STALE_MEMBER_EPOCH,
  UNKNOWN_TOPIC_OR_PARTITION,
} = ErrorCode;

/** How long a change waits for a partition without a leader. */
const RETRY_TIMEOUT_MS = 15_000;
const PARTITIONS_AT_ONCE = 16;

/** The target of an offset reset. */
export type OffsetTarget =
  | { readonly to: 'earliest' }
  | { readonly to: 'latest' }
  /** An offset, clamped to the log's range. */
  | { readonly to: 'offset'; readonly offset: number }
  /** The first record at or after a time; the end if there is none. */
  | { readonly to: 'time'; readonly timestampMs: number }
  /** The first record from this long before the one that was read last; never forward. */
  | { readonly to: 'back'; readonly byMs: number }
  /** A shift from the committed offset; negative means back. */
  | { readonly to: 'shift'; readonly by: number };

export interface PlannedOffset extends TopicPartition {
  /** The currently committed offset. */
  readonly before: number | null;
  readonly after: number;
  readonly logStartOffset: number;
  readonly endOffset: number;
}

/** Computes the offsets of a reset without committing them. `committed`: current offsets by {@link partitionKey}. */
export async function planOffsets(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  target: OffsetTarget,
  committed: ReadonlyMap<string, number>,
): Promise<PlannedOffset[]> {
  const [earliest, latest, atTime] = await Promise.all([
    offsetsOrThrow(client, partitions, EARLIEST),
    offsetsOrThrow(client, partitions, LATEST),
    target.to === 'time' ? offsetsOrThrow(client, partitions, target.timestampMs) : undefined,
  ]);
  const limiter = new Limiter(PARTITIONS_AT_ONCE);
  const plan = async ({ topic, partition }: TopicPartition): Promise<PlannedOffset> => {
    const key = partitionKey({ topic, partition });
    const [logStartOffset, endOffset, before] = [earliest.get(key)!, latest.get(key)!, committed.get(key)];
    const wanted = async (): Promise<number> => {
      if (target.to === 'earliest') return logStartOffset;
      if (target.to === 'latest') return endOffset;
      if (target.to === 'offset') return target.offset;
      if (target.to === 'time') return atTime!.get(key)! >= 0 ? atTime!.get(key)! : endOffset;
      if (before === undefined)
        throw new ExplainedError(ErrorCode.INVALID_REQUEST, `${topic}-${partition} has no committed offset to shift`);
      if (target.to === 'shift') return before + target.by;
      const offset = Math.min(before, endOffset);
      return offset <= logStartOffset
        ? offset
        : limiter.run(() => offsetBefore(client, { topic, partition, offset }, target.byMs));
    };
    const after = Math.min(Math.max(await wanted(), logStartOffset), endOffset);
    return { topic, partition, before: before ?? null, after, logStartOffset, endOffset };
  };
  return Promise.all(partitions.map(plan));
}

async function offsetBefore(
  client: KafkaClient,
  position: TopicPartition & { readonly offset: number },
  byMs: number,
): Promise<number> {
  const { topic, partition, offset } = position;
  const find = async (timestamp: number) =>
    (await findOffsets(client, topic, [partition], timestamp, true)).get(partition)!;
  // If only a transaction's marker is left to read, the newest record gives the time.
  const { timestamp } =
    (await firstRecord(client, { topic, partition, offset: offset - 1 }, true)) ?? (await find(MAX_TIMESTAMP));
  const found = await find(Math.max(0, timestamp - byMs));
  return found.offset < 0 ? offset : Math.min(offset, found.offset);
}

/** How many records a group would never read after this change. Deleted ones do not count. */
export function skippedBy(planned: readonly PlannedOffset[]): number {
  return planned.reduce(
    (sum, { before, after, logStartOffset }) => sum + Math.max(0, after - Math.max(before ?? after, logStartOffset)),
    0,
  );
}

/** All partitions of a topic, or those of `indexes`, which must exist. */
export async function chosenPartitions(
  client: KafkaClient,
  topic: string,
  indexes: readonly number[] | undefined,
): Promise<TopicPartition[]> {
  const [metadata] = await existingTopics(client, [topic]);
  const count = metadata!.partitions.length;
  const missing = indexes?.find((index) => index >= count);
  if (missing !== undefined) throw noPartition(topic, count, missing);
  return [...new Set(indexes ?? metadata!.partitions.keys())].map((partition) => ({ topic, partition }));
}

export function noPartition(topic: string, count: number, partition: number): ExplainedError {
  return new ExplainedError(
    UNKNOWN_TOPIC_OR_PARTITION,
    `${topic} has ${count} partition${count === 1 ? '' : 's'}; there is no partition ${partition}`,
  );
}

/** Like {@link offsetsAt}, but throws if any partition has no offset, because a change needs all of them. */
export async function offsetsOrThrow(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  timestamp: number,
): Promise<Map<string, number>> {
  const found = await offsetsAt(client, partitions, timestamp, { patienceMs: RETRY_TIMEOUT_MS });
  return new Map(
    partitions.map((each) => {
      const offset = found.get(partitionKey(each));
      if (typeof offset !== 'number')
        throw new KafkaError(
          offset?.code ?? ErrorCode.LEADER_NOT_AVAILABLE,
          undefined,
          `${each.topic}-${each.partition}`,
        );
      return [partitionKey(each), offset];
    }),
  );
}

export interface Member {
  readonly memberId: string;
  readonly generationId: number;
}

/** Commits offsets for a group without members. */
export async function commitOffsets(
  client: KafkaClient,
  group: string,
  topic: string,
  rows: readonly { readonly partition: number; readonly after: number; readonly metadata?: string }[],
  { memberId, generationId }: Member = { memberId: '', generationId: -1 },
): Promise<void> {
  const partitions = rows.map(({ partition, after, metadata = '' }) => ({
    partitionIndex: partition,
    committedOffset: after,
    committedMetadata: metadata,
  }));
  await client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const { topics } = await coordinator.ask(
      offsetCommitApi,
      { groupId: group, memberId, generationIdOrMemberEpoch: generationId, topics: [{ name: topic, partitions }] },
      8,
    );
    const refused = topics.flatMap((each) => each.partitions).find(({ errorCode }) => errorCode !== NONE);
    if (refused === undefined) return;
    const error = new KafkaError(refused.errorCode, undefined, `${topic}-${refused.partitionIndex}`);
    // A group with members rejects commits from non-members.
    if (memberId === '' && error.is(UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, STALE_MEMBER_EPOCH)) throw hasMembers(group);
    // Groups without committed offsets are created, but share groups keep theirs elsewhere.
    if (error.is(GROUP_ID_NOT_FOUND))
      throw new ExplainedError(error.code, `group ${group} is a share group: use chronik share-group reset`);
    throw error;
  });
}
