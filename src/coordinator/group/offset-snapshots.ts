import { type Uuid, ZERO_UUID } from '../../base/index.ts';
import type { LeaderEpoch, Offset } from '../../log/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ask } from '../runtime/index.ts';
import type { GroupRuntime } from './group-definition.ts';
import type { GroupRecord } from './records/model.ts';

/** A committed offset as it is copied to another cluster. */
export interface SnapshotOffset {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly offset: Offset;
  /** -1 if the client sent none. */
  readonly leaderEpoch: LeaderEpoch;
  readonly metadata: string;
}

export interface GroupOffsets {
  readonly group: string;
  readonly offsets: readonly SnapshotOffset[];
}

/** The groups in one partition of `__consumer_offsets` that this node coordinates. */
export interface CoordinatedGroups {
  readonly partition: number;
  readonly leaderEpoch: LeaderEpoch;
  /** Nothing has changed while this is the same. */
  readonly highWatermark: Offset;
  /** The offsets of one group are from the same moment, also if the event loop runs in between. */
  groups(): Iterable<GroupOffsets>;
  /** Resolves with true when everything that `groups` has returned is committed; with false if it may be lost. */
  committed(): Promise<boolean>;
}

export function* coordinatedGroups(runtime: GroupRuntime): Iterable<CoordinatedGroups> {
  for (const coordinator of runtime.serving()) {
    const { core, partition } = coordinator;
    const { leaderEpoch, highWatermark } = partition.status;
    yield {
      partition: partition.partition,
      leaderEpoch,
      highWatermark,
      *groups() {
        for (const group of core.offsets.groupIds()) {
          const offsets = [...core.offsets.ofGroup(group)].map(({ topic, partition, value }): SnapshotOffset => {
            const { offset, leaderEpoch, metadata, topicId } = value;
            return { topic, topicId, partition, offset, leaderEpoch, metadata };
          });
          yield { group, offsets };
        }
      },
      committed: async () => (await coordinator.whenCommitted()) === ErrorCode.NONE,
    };
  }
}

/**
 * Commits the offsets of a group that has none for these partitions; its own are kept. The topics need not exist yet.
 * Resolves with the error code for the caller; UNSTABLE_OFFSET_COMMIT if it must call again after a transaction,
 * UNKNOWN_TOPIC_ID if the group has an offset in another topic of the same name.
 */
export function restoreOffsets(runtime: GroupRuntime, { group, offsets }: GroupOffsets): Promise<number> {
  const fail = (errorCode: number): number => errorCode;
  return ask(runtime, group, fail, (core, reply) => {
    const commitTimestampMs = core.env.wallMs();
    const missing = offsets.filter(({ topic, topicId, partition }) => {
      const own = core.offsets.get(group, topic, partition);
      // An offset for a topic that the restore has replaced is about to be deleted.
      return own === undefined || (own.topicId !== topicId && ![own.topicId, topicId].includes(ZERO_UUID));
    });
    // Either a client has taken the topic's name, or this node does not know of the deletion yet.
    const isLive = ({ topic, partition }: SnapshotOffset): boolean => {
      const own = core.offsets.get(group, topic, partition);
      return own !== undefined && own.topicId === core.env.topics.byName(topic)?.id;
    };
    // A later record would replace the offset of an open transaction, and none would be left if that aborts.
    const records = missing
      .filter((each) => !isLive(each) && !core.pendingOffsets.has(group, each.topic, each.partition))
      .map(({ topic, partition, ...rest }): GroupRecord => {
        const value = { ...rest, commitTimestampMs, expireTimestampMs: -1 };
        return { kind: 'offset-commit', groupId: group, topic, partition, value };
      });
    const obstacle = missing.some(isLive) ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNSTABLE_OFFSET_COMMIT;
    const result = records.length < missing.length ? obstacle : ErrorCode.NONE;
    if (records.length === 0) reply(result);
    else core.persist(records, (errorCode) => reply(errorCode === ErrorCode.NONE ? result : errorCode));
  });
}
