import { type Uuid, ZERO_UUID } from '../../../../base/index.ts';
import type { DeletedTopic } from '../../../runtime/index.ts';
import type { GroupRecord } from '../../records/model.ts';
import { ErrorCode } from '../error-code.ts';
import type { Group } from '../group.ts';
import type { GroupCore } from '../group-core.ts';
import type { ShareGroup } from '../share/group.ts';

export interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

export interface OffsetDeleteResult {
  readonly errorCode: number;
  /** Results in the order of the request; empty if `errorCode` is set. */
  readonly topics: readonly { readonly topic: string; readonly errorCode: number }[];
}

/** Deletes offsets of topics that the group does not consume any more (KIP-496). */
export function deleteOffsets(
  core: GroupCore,
  groupId: string,
  topics: readonly TopicPartitions[],
  reply: (result: OffsetDeleteResult) => void,
): void {
  const group = core.groups.get(groupId);
  if (group === undefined || group.kind === 'share') {
    reply({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND, topics: [] });
    return;
  }
  if (group.kind === 'classic' && group.state !== 'Empty' && !group.usesConsumerProtocol) {
    reply({ errorCode: ErrorCode.NON_EMPTY_GROUP, topics: [] });
    return;
  }
  const records: GroupRecord[] = [];
  const results = topics.map(({ topic, partitions }) => {
    const errorCode = group.isSubscribedTo(topic) ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
    if (errorCode === ErrorCode.NONE) {
      for (const partition of partitions) {
        const isCommitted = core.offsets.get(groupId, topic, partition) !== undefined;
        if (!isCommitted && !core.pendingOffsets.has(groupId, topic, partition)) continue;
        records.push({ kind: 'offset-commit', groupId, topic, partition, value: null });
      }
    }
    return { topic, errorCode };
  });
  core.persist(records, (errorCode) =>
    reply(errorCode === ErrorCode.NONE ? { errorCode, topics: results } : { errorCode, topics: [] }),
  );
}

/**
 * Deletes the offsets of deleted topics for all groups; yields after each group. Offsets of a new topic with the same
 * name are kept: this node may learn of the deletion only after groups have committed offsets for the new topic.
 */
export function* deleteOffsetsOfTopics(core: GroupCore, gone: Iterable<DeletedTopic>): Generator<void> {
  const idsByName = new Map<string, Set<Uuid>>();
  for (const { name, id, isRepeated } of gone) {
    const ids = idsByName.get(name) ?? new Set();
    idsByName.set(name, ids.add(id));
    // Later on, an offset without a topic id may be that of a new topic, or of one that is about to be restored.
    if (isRepeated !== true) ids.add(ZERO_UUID);
  }
  for (const groupId of groupsWithOffsets(core)) {
    const records: GroupRecord[] = [];
    for (const topic of core.offsets.topicsOf(groupId)) {
      const ids = idsByName.get(topic);
      if (ids === undefined) continue;
      for (const [partition, { topicId }] of core.offsets.ofTopic(groupId, topic)) {
        const pending = core.pendingOffsets.get(groupId, topic, partition);
        // A transaction may have written an offset for the new topic, which would be deleted as well.
        if (!ids.has(topicId) || pending.some(({ value }) => !ids.has(value.topicId))) continue;
        records.push({ kind: 'offset-commit', groupId, topic, partition, value: null });
      }
    }
    for (const { topic, partition, value: pending } of core.pendingOffsets.ofGroup(groupId)) {
      const ids = idsByName.get(topic);
      if (ids === undefined || core.offsets.get(groupId, topic, partition) !== undefined) continue;
      if (pending.some(({ value }) => !ids.has(value.topicId))) continue;
      records.push({ kind: 'offset-commit', groupId, topic, partition, value: null });
    }
    if (records.length > 0) core.persist(records, () => {});
    yield;
  }
}

function* groupsWithOffsets({ offsets, pendingOffsets }: GroupCore): Iterable<string> {
  yield* offsets.groupIds();
  for (const groupId of pendingOffsets.groupIds()) if (!offsets.hasAny(groupId)) yield groupId;
}

/**
 * Deletes offsets whose retention time is over, and groups that are left without members and offsets. The retention
 * time starts when the group becomes empty; for a topic that an active group no longer consumes, and for consumers
 * without membership, it starts with the commit (KIP-211). What an open transaction has written to stays. Yields after
 * each group.
 */
export function* expireOffsets(core: GroupCore, nowMs = core.env.wallMs()): Generator<void> {
  for (const group of core.groups.values()) {
    // A share group without members still has its start offsets, which do not expire, as in Kafka.
    if (group.kind === 'share') continue;
    // Without its progress, a redrive would send all dead letters again. The offsets go with their topic.
    if (group.groupId.endsWith('.redrive') && core.offsets.hasAny(group.groupId)) continue;
    const records: GroupRecord[] = [];
    let kept = 0;
    for (const { topic, partition, value } of core.offsets.ofGroup(group.groupId)) {
      const baseMs = expiryBase(group, topic, value.commitTimestampMs);
      const isExpired =
        baseMs !== undefined &&
        (value.expireTimestampMs === -1
          ? nowMs - baseMs >= core.env.settings.offsetsRetentionMs
          : nowMs >= value.expireTimestampMs);
      if (isExpired && !core.pendingOffsets.has(group.groupId, topic, partition)) {
        records.push({ kind: 'offset-commit', groupId: group.groupId, topic, partition, value: null });
      } else kept += 1;
    }
    const isAwaited = group.kind === 'classic' && group.pendingJoinMembers.size > 0;
    const isUsed = kept > 0 || isAwaited || core.pendingOffsets.hasAny(group.groupId);
    if (!isUsed && group.isDeletable) records.push(...group.tombstones());
    if (records.length > 0) core.persist(records, () => {});
    yield;
  }
}

/** The start of an offset's retention time; undefined while it must not expire. */
function expiryBase(group: Exclude<Group, ShareGroup>, topic: string, commitTimestampMs: number): number | undefined {
  if (group.kind !== 'classic') {
    if (group.members.size === 0) return Math.max(group.assignmentTimestampMs, commitTimestampMs);
    return group.isSubscribedTo(topic) ? undefined : commitTimestampMs;
  }
  if (group.protocolType === '') return commitTimestampMs;
  if (group.state === 'Empty') return Math.max(group.currentStateTimestampMs, commitTimestampMs);
  if (group.state === 'Stable' && group.usesConsumerProtocol && !group.isSubscribedTo(topic)) return commitTimestampMs;
  return undefined;
}
