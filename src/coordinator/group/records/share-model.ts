import type { Uuid } from '../../../base/index.ts';
import type { PartitionsByTopic, TargetMetadata } from './assignment.ts';

/** The properties that a member of a share group has sent. */
export interface ShareMemberRecord {
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
}

/** The assignment of a share group member. Partitions need not be revoked, because members share them. */
export interface ShareAssignmentRecord {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly assigned: PartitionsByTopic;
}

/** Partitions of a topic whose progress the share-state coordinator stores. */
export interface ShareStateTopic {
  readonly name: string;
  readonly partitions: readonly number[];
}

/** For which partitions the share-state coordinator has a state, or is to get or lose one. */
export interface ShareStatesRecord {
  readonly initializing: ReadonlyMap<Uuid, ShareStateTopic>;
  readonly initialized: ReadonlyMap<Uuid, ShareStateTopic>;
  /** Names of the topics. */
  readonly deleting: ReadonlyMap<Uuid, string>;
}

/** A record of a share group. `value` null is a tombstone. */
export type ShareGroupRecord =
  | {
      readonly kind: 'share-group-metadata';
      readonly groupId: string;
      readonly value: { readonly epoch: number; readonly metadataHash: number } | null;
    }
  | {
      readonly kind: 'share-member';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: ShareMemberRecord | null;
    }
  | { readonly kind: 'share-target-metadata'; readonly groupId: string; readonly value: TargetMetadata | null }
  | {
      readonly kind: 'share-target-member';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: PartitionsByTopic | null;
    }
  | {
      readonly kind: 'share-assignment';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: ShareAssignmentRecord | null;
    }
  | { readonly kind: 'share-states'; readonly groupId: string; readonly value: ShareStatesRecord | null };
