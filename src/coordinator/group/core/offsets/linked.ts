import { type Uuid, ZERO_UUID } from '../../../../base/index.ts';
import type { GroupRecord } from '../../records/model.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';

/**
 * The stored leader epoch of an offset that a link has copied, until the group commits one of its own. Clients get -1:
 * they ignore leaders with a lower epoch than that of their offset, and the source's epochs mean nothing here.
 */
export const LINKED_EPOCH = -2;

/** A copied offset that stays the same is written again after this time, so that it does not expire before that of the source. */
const REFRESH_MS_MAX = 3_600_000;

/** An offset of a group at the source of a link. */
export interface LinkedOffset {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
  /** Also replaces a higher offset that a link has copied. */
  readonly goesBack: boolean;
  /** The copy has not reached the offset of the source yet, so a member must not begin here. */
  readonly isShort?: boolean;
  /** Set if the offset differs from that of the source, whose metadata then do not apply. */
  readonly isAdjusted?: boolean;
}

/** A copied offset of a group that has no members, and has committed nothing here in that topic. */
export type UnusedOffset = Pick<LinkedOffset, 'topic' | 'topicId' | 'partition' | 'offset'>;

export interface LinkedResult {
  /** GROUP_ID_NOT_FOUND if it is a share group. */
  readonly errorCode: number;
  /** Indexes of offsets skipped because the group has committed a lower one here. */
  readonly kept: readonly number[];
  /**
   * For each offset, the one that was committed here, or a higher one that an open transaction may commit; -1 if there
   * is none.
   */
  readonly own?: readonly number[];
  readonly hasMembers?: boolean;
  /** All offsets that were committed here, also in other partitions. */
  readonly committedHere?: readonly Pick<LinkedOffset, 'topic' | 'partition' | 'offset'>[];
  /** Set by `dropLinkedOffsets`. */
  readonly unused?: readonly UnusedOffset[];
}

/**
 * Never replaces an offset that was committed here: somebody may have set it back. Decides and writes in one step, so that a late call
 * cannot undo what a member has committed meanwhile.
 */
export function commitLinkedOffsets(
  core: GroupCore,
  groupId: string,
  offsets: readonly LinkedOffset[],
  reply: (result: LinkedResult) => void,
): void {
  const group = core.groups.get(groupId);
  if (group?.kind === 'share') {
    reply({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND, kept: [] });
    return;
  }
  const hasMembers = group?.isDeletable === false;
  const commitTimestampMs = core.env.wallMs();
  const refreshMs = Math.min(REFRESH_MS_MAX, core.env.settings.offsetsRetentionMs / 4);
  const records: GroupRecord[] = [];
  const kept: number[] = [];
  const own: number[] = [];
  for (const [index, linked] of offsets.entries()) {
    const { topic, topicId, partition, offset, goesBack, isShort, isAdjusted } = linked;
    const stored = core.offsets.get(groupId, topic, partition);
    const present = stored?.topicId === topicId || stored?.topicId === ZERO_UUID ? stored : undefined;
    // The call is for a deleted topic of this name, or this node does not know the new one yet.
    if (stored !== present && stored?.topicId === core.env.topics.byName(topic)?.id) {
      reply({ errorCode: ErrorCode.UNKNOWN_TOPIC_ID, kept: [] });
      return;
    }
    const isOwn = present !== undefined && present.leaderEpoch !== LINKED_EPOCH;
    const pending = core.pendingOffsets.get(groupId, topic, partition).map(({ value }) => value.offset);
    own.push(Math.max(isOwn ? present.offset : -1, ...pending.filter((each) => each > offset)));
    if (isOwn && present.offset < offset) kept.push(index);
    // An offset in an open transaction may become the group's own, and a later record would replace it.
    if (isOwn || pending.length > 0 || (hasMembers && isShort === true)) continue;
    const { metadata } = isAdjusted === true && offset === present?.offset ? present : linked;
    if (present !== undefined) {
      const isSame = offset === present.offset && metadata === present.metadata;
      if (isSame && commitTimestampMs - present.commitTimestampMs < refreshMs) continue;
      if (offset < present.offset && (hasMembers || !goesBack)) continue;
    }
    const value = { offset, leaderEpoch: LINKED_EPOCH, metadata, commitTimestampMs, expireTimestampMs: -1, topicId };
    records.push({ kind: 'offset-commit', groupId, topic, partition, value });
  }
  const committedHere = [...core.offsets.ofGroup(groupId)]
    .filter(({ value }) => value.leaderEpoch !== LINKED_EPOCH)
    .map(({ topic, partition, value: { offset } }) => ({ topic, partition, offset }));
  const result = { kept, own, hasMembers, committedHere };
  if (records.length === 0) reply({ errorCode: ErrorCode.NONE, ...result });
  else core.persist(records, (errorCode) => reply({ errorCode, ...result }));
}

/** Deletes those of `stale` that are still unused, and replies with all unused offsets from before the deletion. */
export function dropLinkedOffsets(
  core: GroupCore,
  groupId: string,
  stale: readonly UnusedOffset[],
  reply: (result: LinkedResult) => void,
): void {
  const stored = core.groups.get(groupId)?.isDeletable === false ? [] : [...core.offsets.ofGroup(groupId)];
  const used = stored.filter(
    ({ topic, partition, value }) =>
      value.leaderEpoch !== LINKED_EPOCH || core.pendingOffsets.has(groupId, topic, partition),
  );
  const usedTopics = new Set(used.map(({ topic }) => topic));
  const unused = stored
    .filter(({ topic }) => !usedTopics.has(topic))
    .map(({ topic, partition, value: { topicId, offset } }) => ({ topic, topicId, partition, offset }));
  const keyOf = ({ topicId, partition, offset }: UnusedOffset): string => `${topicId} ${partition} ${offset}`;
  const keys = new Set(stale.map(keyOf));
  const records = unused
    .filter((each) => keys.has(keyOf(each)))
    .map(({ topic, partition }): GroupRecord => ({ kind: 'offset-commit', groupId, topic, partition, value: null }));
  if (records.length === 0) reply({ errorCode: ErrorCode.NONE, kept: [], unused });
  else core.persist(records, (errorCode) => reply({ errorCode, kept: [], unused }));
}
