import type { StreamsGroupMemberMetadataValue } from '../../../protocol/generated/records/streams-group-member-metadata.ts';
import type { StreamsGroupTopologyValue } from '../../../protocol/generated/records/streams-group-topology.ts';
import type { MemberState, TargetMetadata } from './assignment.ts';

/** Partition numbers by subtopology, in ascending order. A subtopology and a partition number together are a task. */
export type TaskIds = ReadonlyMap<string, readonly number[]>;

/**
 * Tasks, each with the member epoch at which its owner got it. That is 0 for standby and warm-up tasks, since nobody
 * commits offsets for them.
 */
export type OwnedTasks = ReadonlyMap<string, ReadonlyMap<number, number>>;

/**
 * An active task processes records. A standby task keeps a copy of its state, and a warm-up task restores the state
 * before the active task moves.
 */
export interface ByRole<Value> {
  readonly active: Value;
  readonly standby: Value;
  readonly warmup: Value;
}

/** The parts of an application, with the topics that connect them. */
export type StreamsTopology = StreamsGroupTopologyValue;
export type Subtopology = StreamsTopology['subtopologies'][number];

/** The properties that a member of a streams group has sent. */
export type StreamsMemberRecord = StreamsGroupMemberMetadataValue;

/** The settings that the target assignment depends on. */
export type AssignmentSettings = readonly { readonly key: string; readonly value: string }[];

export interface StreamsGroupMetadata {
  readonly epoch: number;
  readonly metadataHash: number;
  /** The epoch of the topology whose topics all exist and fit together; -1 if they do not. */
  readonly validatedTopologyEpoch: number;
  readonly assignmentSettings: AssignmentSettings;
}

export interface StreamsAssignmentRecord {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  readonly assigned: ByRole<OwnedTasks>;
  readonly pendingRevocation: ByRole<OwnedTasks>;
}

/** The records of streams groups (KIP-1071). */
export type StreamsRecord =
  | { readonly kind: 'streams-group'; readonly groupId: string; readonly value: StreamsGroupMetadata | null }
  | { readonly kind: 'streams-topology'; readonly groupId: string; readonly value: StreamsTopology | null }
  | {
      readonly kind: 'streams-member';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: StreamsMemberRecord | null;
    }
  | { readonly kind: 'streams-target-metadata'; readonly groupId: string; readonly value: TargetMetadata | null }
  | {
      readonly kind: 'streams-target-member';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: ByRole<TaskIds> | null;
    }
  | {
      readonly kind: 'streams-assignment';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: StreamsAssignmentRecord | null;
    };
