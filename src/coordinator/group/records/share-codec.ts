import type { Uuid } from '../../../base/index.ts';
import { shareGroupCurrentMemberAssignmentRecord as assignmentCodec } from '../../../protocol/generated/records/share-group-current-member-assignment.ts';
import { shareGroupMemberMetadataRecord as memberCodec } from '../../../protocol/generated/records/share-group-member-metadata.ts';
import { shareGroupMetadataRecord as groupCodec } from '../../../protocol/generated/records/share-group-metadata.ts';
import {
  shareGroupStatePartitionMetadataRecord as statesCodec,
  type ShareGroupStatePartitionMetadataValueTopicPartitionsInfo as TopicInfo,
} from '../../../protocol/generated/records/share-group-state-partition-metadata.ts';
import { shareGroupTargetAssignmentMemberRecord as targetCodec } from '../../../protocol/generated/records/share-group-target-assignment-member.ts';
import { shareGroupTargetAssignmentMetadataRecord as targetMetadataCodec } from '../../../protocol/generated/records/share-group-target-assignment-metadata.ts';
import { coordinatorRecordType, type Writer } from '../../../protocol/index.ts';
import { encodeKey, encodeValue } from '../../runtime/index.ts';
import { fromStoredMetadata, partitionList, partitionMap, toStoredMetadata } from './assignment-codec.ts';
import type { ShareGroupRecord, ShareStatesRecord, ShareStateTopic } from './share-model.ts';

/** The only state of a member in Kafka's records: share groups have nothing to revoke. */
const STABLE = 0;

/** Encodes a record of a share group in Kafka's format. */
export function encodeShareRecord(
  record: ShareGroupRecord,
  writer: Writer,
): { readonly key: Buffer; readonly value: Buffer | null } {
  const { groupId } = record;
  switch (record.kind) {
    case 'share-group-metadata':
      return {
        key: encodeKey(writer, groupCodec, { groupId }),
        value: record.value && encodeValue(writer, groupCodec, record.value),
      };
    case 'share-member':
      return {
        key: encodeKey(writer, memberCodec, { groupId, memberId: record.memberId }),
        value: record.value && encodeValue(writer, memberCodec, record.value),
      };
    case 'share-target-metadata':
      return {
        key: encodeKey(writer, targetMetadataCodec, { groupId }),
        value: record.value && encodeValue(writer, targetMetadataCodec, toStoredMetadata(record.value)),
      };
    case 'share-target-member':
      return {
        key: encodeKey(writer, targetCodec, { groupId, memberId: record.memberId }),
        value: record.value && encodeValue(writer, targetCodec, { topicPartitions: partitionList(record.value) }),
      };
    case 'share-assignment':
      return {
        key: encodeKey(writer, assignmentCodec, { groupId, memberId: record.memberId }),
        value:
          record.value &&
          encodeValue(writer, assignmentCodec, {
            memberEpoch: record.value.memberEpoch,
            previousMemberEpoch: record.value.previousMemberEpoch,
            state: STABLE,
            assignedPartitions: partitionList(record.value.assigned),
          }),
      };
    case 'share-states':
      return {
        key: encodeKey(writer, statesCodec, { groupId }),
        value: record.value && encodeStates(writer, record.value),
      };
  }
}

/** Decodes a record of a share group; undefined for other types. Throws CodecError. */
export function decodeShareRecord(key: Buffer, value: Buffer | null): ShareGroupRecord | undefined {
  switch (coordinatorRecordType(key)) {
    case groupCodec.recordType: {
      const { groupId } = groupCodec.decodeKey(key);
      return { kind: 'share-group-metadata', groupId, value: value && groupCodec.decodeValue(value) };
    }
    case memberCodec.recordType:
      return { kind: 'share-member', ...memberCodec.decodeKey(key), value: value && memberCodec.decodeValue(value) };
    case targetMetadataCodec.recordType: {
      const metadata = value && fromStoredMetadata(targetMetadataCodec.decodeValue(value));
      return { kind: 'share-target-metadata', ...targetMetadataCodec.decodeKey(key), value: metadata };
    }
    case targetCodec.recordType: {
      const target = value && partitionMap(targetCodec.decodeValue(value).topicPartitions);
      return { kind: 'share-target-member', ...targetCodec.decodeKey(key), value: target };
    }
    case assignmentCodec.recordType: {
      const names = assignmentCodec.decodeKey(key);
      if (value === null) return { kind: 'share-assignment', ...names, value };
      const { memberEpoch, previousMemberEpoch, assignedPartitions } = assignmentCodec.decodeValue(value);
      const decoded = { memberEpoch, previousMemberEpoch, assigned: partitionMap(assignedPartitions) };
      return { kind: 'share-assignment', ...names, value: decoded };
    }
    case statesCodec.recordType: {
      const { groupId } = statesCodec.decodeKey(key);
      return { kind: 'share-states', groupId, value: value && decodeStates(value) };
    }
    default:
      return undefined;
  }
}

function encodeStates(writer: Writer, { initializing, initialized, deleting }: ShareStatesRecord): Buffer {
  const topics = (map: ReadonlyMap<Uuid, ShareStateTopic>) =>
    [...map].map(([topicId, { name, partitions }]) => ({ topicId, topicName: name, partitions }));
  return encodeValue(writer, statesCodec, {
    initializingTopics: topics(initializing),
    initializedTopics: topics(initialized),
    deletingTopics: [...deleting].map(([topicId, topicName]) => ({ topicId, topicName })),
  });
}

function decodeStates(bytes: Buffer): ShareStatesRecord {
  const value = statesCodec.decodeValue(bytes);
  const topics = (list: readonly TopicInfo[]) =>
    new Map(list.map(({ topicId, topicName, partitions }) => [topicId, { name: topicName, partitions }]));
  return {
    initializing: topics(value.initializingTopics),
    initialized: topics(value.initializedTopics),
    deleting: new Map(value.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName])),
  };
}
