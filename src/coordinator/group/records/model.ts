import type { Uuid } from '../../../base/index.ts';
import type { Offset, TimestampMs } from '../../../log/index.ts';
import type { MemberState, OwnedPartitions, PartitionsByTopic, TargetMetadata } from './assignment.ts';
import type { ShareGroupRecord } from './share-model.ts';
import type { StreamsRecord } from './streams-model.ts';

/** A committed offset as stored in `__consumer_offsets`. */
export interface CommittedOffset {
  readonly offset: Offset;
  /** -1 if the client sent none. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: TimestampMs;
  /** Expiration time from the retention that an old client requested; -1: the broker's setting applies. */
  readonly expireTimestampMs: TimestampMs;
  /** The topic's id at the time of the commit; the zero uuid if the version of the record has none. */
  readonly topicId: Uuid;
}

export interface ClassicMemberSnapshot {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly subscription: Buffer;
  readonly assignment: Buffer;
}

/** A classic group after its last completed rebalance. */
export interface ClassicGroupSnapshot {
  readonly protocolType: string;
  readonly generation: number;
  readonly protocol: string | null;
  readonly leader: string | null;
  readonly currentStateTimestampMs: TimestampMs;
  readonly members: readonly ClassicMemberSnapshot[];
}

export interface ClassicProtocol {
  readonly name: string;
  readonly metadata: Buffer;
}

/** The properties that a member of a consumer group has sent. */
export interface ConsumerMemberRecord {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
  readonly subscribedTopicRegex: string | null;
  readonly rebalanceTimeoutMs: number;
  readonly serverAssignor: string | null;
  /** Set for a member that still uses the classic protocol. */
  readonly classic: { readonly sessionTimeoutMs: number; readonly protocols: readonly ClassicProtocol[] } | null;
}

export interface CurrentAssignmentRecord {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  readonly assigned: OwnedPartitions;
  readonly pendingRevocation: OwnedPartitions;
}

export interface ResolvedRegex {
  readonly topics: readonly string[];
  readonly version: number;
  readonly timestampMs: TimestampMs;
}

/**
 * A record of `__consumer_offsets`, of a kind that this coordinator writes and reads. `value` null is a tombstone. The
 * log keeps records of other kinds, which are ignored here.
 */
export type GroupRecord =
  | ShareGroupRecord
  | StreamsRecord
  | {
      readonly kind: 'offset-commit';
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: CommittedOffset | null;
    }
  | { readonly kind: 'group-metadata'; readonly groupId: string; readonly value: ClassicGroupSnapshot | null }
  | {
      readonly kind: 'consumer-group-metadata';
      readonly groupId: string;
      readonly value: { readonly epoch: number; readonly metadataHash: number } | null;
    }
  | {
      readonly kind: 'consumer-member';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: ConsumerMemberRecord | null;
    }
  | { readonly kind: 'target-metadata'; readonly groupId: string; readonly value: TargetMetadata | null }
  | {
      readonly kind: 'target-member';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: PartitionsByTopic | null;
    }
  | {
      readonly kind: 'current-assignment';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: CurrentAssignmentRecord | null;
    }
  | {
      readonly kind: 'resolved-regex';
      readonly groupId: string;
      readonly regex: string;
      readonly value: ResolvedRegex | null;
    };
