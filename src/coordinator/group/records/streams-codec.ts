import {
  streamsGroupCurrentMemberAssignmentRecord as assignmentCodec,
  type StreamsGroupCurrentMemberAssignmentValueTaskIds as TaskIdsWithEpochs,
} from '../../../protocol/generated/records/streams-group-current-member-assignment.ts';
import { streamsGroupMemberMetadataRecord as memberCodec } from '../../../protocol/generated/records/streams-group-member-metadata.ts';
import { streamsGroupMetadataRecord as groupCodec } from '../../../protocol/generated/records/streams-group-metadata.ts';
import {
  type StreamsGroupTargetAssignmentMemberValueTaskIds as TaskIdsOnly,
  streamsGroupTargetAssignmentMemberRecord as targetCodec,
} from '../../../protocol/generated/records/streams-group-target-assignment-member.ts';
import { streamsGroupTargetAssignmentMetadataRecord as targetMetadataCodec } from '../../../protocol/generated/records/streams-group-target-assignment-metadata.ts';
import { streamsGroupTopologyRecord as topologyCodec } from '../../../protocol/generated/records/streams-group-topology.ts';
import type { Writer } from '../../../protocol/index.ts';
import { encodeKey, encodeValue } from '../../runtime/index.ts';
import type { MemberState } from './assignment.ts';
import { fromStoredMetadata, toStoredMetadata } from './assignment-codec.ts';
import type { GroupRecord } from './model.ts';
import type {
  ByRole,
  OwnedTasks,
  StreamsAssignmentRecord,
  StreamsGroupMetadata,
  StreamsRecord,
  TaskIds,
} from './streams-model.ts';

export function isStreamsRecord(record: GroupRecord): record is StreamsRecord {
  return record.kind.startsWith('streams-');
}

/** Encodes a record of a streams group; see encodeRecord. */
export function encodeStreamsRecord(
  record: StreamsRecord,
  writer: Writer,
): { readonly key: Buffer; readonly value: Buffer | null } {
  const { groupId } = record;
  switch (record.kind) {
    case 'streams-group':
      return {
        key: encodeKey(writer, groupCodec, { groupId }),
        value: record.value && encodeGroup(writer, record.value),
      };
    case 'streams-topology':
      return {
        key: encodeKey(writer, topologyCodec, { groupId }),
        value: record.value && encodeValue(writer, topologyCodec, record.value),
      };
    case 'streams-member':
      return {
        key: encodeKey(writer, memberCodec, { groupId, memberId: record.memberId }),
        value: record.value && encodeValue(writer, memberCodec, record.value),
      };
    case 'streams-target-metadata':
      return {
        key: encodeKey(writer, targetMetadataCodec, { groupId }),
        value: record.value && encodeValue(writer, targetMetadataCodec, toStoredMetadata(record.value)),
      };
    case 'streams-target-member':
      return {
        key: encodeKey(writer, targetCodec, { groupId, memberId: record.memberId }),
        value:
          record.value &&
          encodeValue(writer, targetCodec, {
            activeTasks: taskIdList(record.value.active),
            standbyTasks: taskIdList(record.value.standby),
            warmupTasks: taskIdList(record.value.warmup),
          }),
      };
    case 'streams-assignment':
      return {
        key: encodeKey(writer, assignmentCodec, { groupId, memberId: record.memberId }),
        value: record.value && encodeAssignment(writer, record.value),
      };
  }
}

/** Decodes a record of a streams group; undefined if `recordType` is another one. See decodeRecord. */
export function decodeStreamsRecord(recordType: number, key: Buffer, value: Buffer | null): StreamsRecord | undefined {
  switch (recordType) {
    case groupCodec.recordType:
      return { kind: 'streams-group', ...groupCodec.decodeKey(key), value: value && decodeGroup(value) };
    case topologyCodec.recordType:
      return {
        kind: 'streams-topology',
        ...topologyCodec.decodeKey(key),
        value: value && topologyCodec.decodeValue(value),
      };
    case memberCodec.recordType:
      return { kind: 'streams-member', ...memberCodec.decodeKey(key), value: value && memberCodec.decodeValue(value) };
    case targetMetadataCodec.recordType: {
      const metadata = value && fromStoredMetadata(targetMetadataCodec.decodeValue(value));
      return { kind: 'streams-target-metadata', ...targetMetadataCodec.decodeKey(key), value: metadata };
    }
    case targetCodec.recordType:
      return { kind: 'streams-target-member', ...targetCodec.decodeKey(key), value: value && decodeTarget(value) };
    case assignmentCodec.recordType:
      return { kind: 'streams-assignment', ...assignmentCodec.decodeKey(key), value: value && decodeAssignment(value) };
    default:
      return undefined;
  }
}

function encodeGroup(writer: Writer, value: StreamsGroupMetadata): Buffer {
  const { epoch, metadataHash, validatedTopologyEpoch, assignmentSettings: lastAssignmentConfigs } = value;
  return encodeValue(writer, groupCodec, { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs });
}

function decodeGroup(bytes: Buffer): StreamsGroupMetadata {
  const { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs } = groupCodec.decodeValue(bytes);
  return { epoch, metadataHash, validatedTopologyEpoch, assignmentSettings: lastAssignmentConfigs ?? [] };
}

function decodeTarget(bytes: Buffer): ByRole<TaskIds> {
  const { activeTasks, standbyTasks, warmupTasks } = targetCodec.decodeValue(bytes);
  return { active: taskIds(activeTasks), standby: taskIds(standbyTasks), warmup: taskIds(warmupTasks) };
}

function encodeAssignment(writer: Writer, value: StreamsAssignmentRecord): Buffer {
  const { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = value;
  return encodeValue(writer, assignmentCodec, {
    memberEpoch,
    previousMemberEpoch,
    state,
    activeTasks: withEpochs(assigned.active),
    standbyTasks: withoutEpochs(assigned.standby),
    warmupTasks: withoutEpochs(assigned.warmup),
    activeTasksPendingRevocation: withEpochs(pendingRevocation.active),
    standbyTasksPendingRevocation: withoutEpochs(pendingRevocation.standby),
    warmupTasksPendingRevocation: withoutEpochs(pendingRevocation.warmup),
  });
}

function decodeAssignment(bytes: Buffer): StreamsAssignmentRecord {
  const value = assignmentCodec.decodeValue(bytes);
  const { memberEpoch, previousMemberEpoch } = value;
  return {
    memberEpoch,
    previousMemberEpoch,
    state: value.state as MemberState,
    assigned: {
      // Records from before assignment epochs get the member's own epoch, the oldest that is certainly valid.
      active: owned(value.activeTasks, memberEpoch),
      standby: owned(value.standbyTasks, 0),
      warmup: owned(value.warmupTasks, 0),
    },
    pendingRevocation: {
      active: owned(value.activeTasksPendingRevocation, memberEpoch),
      standby: owned(value.standbyTasksPendingRevocation, 0),
      warmup: owned(value.warmupTasksPendingRevocation, 0),
    },
  };
}

function taskIdList(tasks: TaskIds): TaskIdsOnly[] {
  return [...tasks].map(([subtopologyId, partitions]) => ({ subtopologyId, partitions }));
}

function taskIds(list: readonly TaskIdsOnly[]): Map<string, readonly number[]> {
  return new Map(list.map(({ subtopologyId, partitions }) => [subtopologyId, [...partitions].sort((a, b) => a - b)]));
}

function withEpochs(tasks: OwnedTasks): TaskIdsWithEpochs[] {
  return [...tasks].map(([subtopologyId, epochs]) => ({
    subtopologyId,
    partitions: [...epochs.keys()],
    assignmentEpochs: [...epochs.values()],
  }));
}

function withoutEpochs(tasks: OwnedTasks): TaskIdsWithEpochs[] {
  return [...tasks].map(([subtopologyId, epochs]) => ({
    subtopologyId,
    partitions: [...epochs.keys()],
    assignmentEpochs: null,
  }));
}

function owned(list: readonly TaskIdsWithEpochs[], epoch: number): Map<string, Map<number, number>> {
  return new Map(
    list.map(({ subtopologyId, partitions, assignmentEpochs }) => [
      subtopologyId,
      new Map(partitions.map((partition, at) => [partition, assignmentEpochs?.[at] ?? epoch])),
    ]),
  );
}
