import type { Uuid } from '../../../../base/index.ts';
import type { Offset } from '../../../../log/index.ts';
import type { GroupRecord } from '../../records/model.ts';
import { extendSession } from '../classic/rebalance.ts';
import { commitError as classicCommitError } from '../classic/validate.ts';
import { commitError, isCommitStale, MEMBER_EPOCH_VERSION } from '../consumer/validate.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import { isStreamsCommitStale } from '../streams/validate.ts';
import type { OffsetOfGroup } from './pending.ts';

export interface PartitionCommit {
  readonly partition: number;
  readonly offset: Offset;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

export interface TopicCommit {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partitions: readonly PartitionCommit[];
}

export interface CommitCommand {
  readonly groupId: string;
  /** '' for a consumer that assigns its partitions itself. */
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationIdOrMemberEpoch: number;
  /** -1: use the broker's setting. */
  readonly retentionTimeMs: number;
  readonly apiVersion: number;
  readonly topics: readonly TopicCommit[];
}

/** Error codes in the order of `topics` and of their partitions. */
export type CommitResult = readonly (readonly number[])[];

/**
 * Commits offsets and calls `reply` when they are durable. Each partition whose metadata is too long gets an error of
 * its own.
 */
export function commitOffsets(core: GroupCore, command: CommitCommand, reply: (result: CommitResult) => void): void {
  const refusal = admit(core, command);
  if (refusal !== ErrorCode.NONE) {
    reply(allWith(command, refusal));
    return;
  }
  const { errorCodes, offsets } = checkPartitions(core, command);
  if (offsets.length === 0) {
    reply(errorCodes);
    return;
  }
  const records = offsets.map((offset): GroupRecord => ({ kind: 'offset-commit', ...offset }));
  core.persist(records, (errorCode) => reply(errorCode === ErrorCode.NONE ? errorCodes : allWith(command, errorCode)));
}

/** Returns `errorCode` for every partition of the command. */
export function allWith({ topics }: CommitCommand, errorCode: number): CommitResult {
  return topics.map(({ partitions }) => partitions.map(() => errorCode));
}

/**
 * Checks each partition of a command whose sender may commit. Returns the valid offsets, and the errors of the others.
 * An epoch that is stale for one partition refuses them all, as in Kafka.
 */
export function checkPartitions(
  core: GroupCore,
  command: CommitCommand,
): { readonly errorCodes: CommitResult; readonly offsets: readonly OffsetOfGroup[] } {
  const { settings } = core.env;
  const { groupId, retentionTimeMs } = command;
  const commitTimestampMs = core.env.wallMs();
  const expireTimestampMs = retentionTimeMs === -1 ? -1 : commitTimestampMs + retentionTimeMs;
  const offsets: OffsetOfGroup[] = [];
  const errorCodes = command.topics.map(({ topic, topicId, partitions }) =>
    partitions.map(({ partition, offset, leaderEpoch, metadata }) => {
      if (metadata.length > settings.offsetMetadataBytesMax) return ErrorCode.OFFSET_METADATA_TOO_LARGE;
      if (isStale(core, command, { topic, topicId }, partition)) return ErrorCode.STALE_MEMBER_EPOCH;
      const value = { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId };
      offsets.push({ groupId, topic, partition, value });
      return ErrorCode.NONE;
    }),
  );
  const isRefused = errorCodes.some((codes) => codes.includes(ErrorCode.STALE_MEMBER_EPOCH));
  return isRefused
    ? { errorCodes: allWith(command, ErrorCode.STALE_MEMBER_EPOCH), offsets: [] }
    : { errorCodes, offsets };
}

function isStale(
  core: GroupCore,
  command: CommitCommand,
  { topic, topicId }: Pick<TopicCommit, 'topic' | 'topicId'>,
  partition: number,
): boolean {
  const { groupId, memberId, generationIdOrMemberEpoch: memberEpoch } = command;
  const group = core.groups.get(groupId);
  switch (group?.kind) {
    case 'consumer':
      return isCommitStale(group, memberId, memberEpoch, topicId, partition);
    case 'streams':
      return isStreamsCommitStale(group, memberId, memberEpoch, topic, partition);
    default:
      return false;
  }
}

/**
 * Checks whether the caller may commit offsets for the group. A consumer without membership may commit for a group that
 * does not exist yet.
 */
function admit(core: GroupCore, command: CommitCommand): number {
  const group = core.groups.get(command.groupId);
  if (group === undefined) {
    if (command.generationIdOrMemberEpoch < 0) return ErrorCode.NONE;
    return command.apiVersion >= MEMBER_EPOCH_VERSION ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION;
  }
  // Share groups commit no offsets: the leaders of the partitions store their progress.
  if (group.kind === 'share') return ErrorCode.GROUP_ID_NOT_FOUND;
  if (group.kind !== 'classic') return commitError(group, command);
  const errorCode = classicCommitError(group, command);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  const member = group.members.get(command.memberId);
  if (member !== undefined) extendSession(core, group, member);
  return ErrorCode.NONE;
}
