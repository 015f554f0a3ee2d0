import { ZERO_UUID } from '../../../base/index.ts';
import { consumerGroupCurrentMemberAssignmentRecord as currentAssignmentCodec } from '../../../protocol/generated/records/consumer-group-current-member-assignment.ts';
import { consumerGroupMemberMetadataRecord as consumerMemberCodec } from '../../../protocol/generated/records/consumer-group-member-metadata.ts';
import { consumerGroupMetadataRecord as consumerGroupCodec } from '../../../protocol/generated/records/consumer-group-metadata.ts';
import { consumerGroupRegularExpressionRecord as regexCodec } from '../../../protocol/generated/records/consumer-group-regular-expression.ts';
import { consumerGroupTargetAssignmentMemberRecord as targetMemberCodec } from '../../../protocol/generated/records/consumer-group-target-assignment-member.ts';
import { consumerGroupTargetAssignmentMetadataRecord as targetMetadataCodec } from '../../../protocol/generated/records/consumer-group-target-assignment-metadata.ts';
import { groupMetadataRecord as classicGroupCodec } from '../../../protocol/generated/records/group-metadata.ts';
import { legacyOffsetCommitRecord as legacyOffsetCodec } from '../../../protocol/generated/records/legacy-offset-commit.ts';
import { offsetCommitRecord as offsetCodec } from '../../../protocol/generated/records/offset-commit.ts';
import { coordinatorRecordType, type Writer } from '../../../protocol/index.ts';
import { encodeKey, encodeValue, smallWriter } from '../../runtime/index.ts';
import { fromStoredMetadata, partitionList, partitionMap, toStoredMetadata } from './assignment-codec.ts';
import { decodeClassicGroup, encodeClassicGroup } from './classic-codec.ts';
import {
  decodeConsumerMember,
  decodeCurrentAssignment,
  encodeConsumerMember,
  encodeCurrentAssignment,
} from './consumer-codec.ts';
import type { CommittedOffset, GroupRecord } from './model.ts';
import { decodeShareRecord, encodeShareRecord } from './share-codec.ts';
import { decodeStreamsRecord, encodeStreamsRecord, isStreamsRecord } from './streams-codec.ts';

export interface KeyValue {
  readonly key: Buffer;
  readonly value: Buffer | null;
}

const OFFSET_VERSION = 4;

/**
 * Encodes a record for `__consumer_offsets` in Kafka's format. Key and value are views of the writer's memory; reusing
 * a writer avoids an allocation for each record. A client's retention time is in a tagged field of our own, because
 * Kafka's format for it has no topic id.
 */
export function encodeRecord(record: GroupRecord, writer: Writer = smallWriter()): KeyValue {
  const { groupId } = record;
  switch (record.kind) {
    case 'offset-commit':
      return {
        key: encodeKey(writer, offsetCodec, { group: groupId, topic: record.topic, partition: record.partition }),
        value: record.value && encodeOffset(writer, record.value),
      };
    case 'group-metadata':
      return {
        key: encodeKey(writer, classicGroupCodec, { group: groupId }),
        value: record.value && encodeClassicGroup(writer, record.value),
      };
    case 'consumer-group-metadata':
      return {
        key: encodeKey(writer, consumerGroupCodec, { groupId }),
        value: record.value && encodeValue(writer, consumerGroupCodec, record.value),
      };
    case 'consumer-member':
      return {
        key: encodeKey(writer, consumerMemberCodec, { groupId, memberId: record.memberId }),
        value: record.value && encodeConsumerMember(writer, record.value),
      };
    case 'target-metadata':
      return {
        key: encodeKey(writer, targetMetadataCodec, { groupId }),
        value: record.value && encodeValue(writer, targetMetadataCodec, toStoredMetadata(record.value)),
      };
    case 'target-member':
      return {
        key: encodeKey(writer, targetMemberCodec, { groupId, memberId: record.memberId }),
        value: record.value && encodeValue(writer, targetMemberCodec, { topicPartitions: partitionList(record.value) }),
      };
    case 'current-assignment':
      return {
        key: encodeKey(writer, currentAssignmentCodec, { groupId, memberId: record.memberId }),
        value: record.value && encodeCurrentAssignment(writer, record.value),
      };
    case 'resolved-regex':
      return {
        key: encodeKey(writer, regexCodec, { groupId, regularExpression: record.regex }),
        value:
          record.value &&
          encodeValue(writer, regexCodec, {
            topics: record.value.topics,
            version: record.value.version,
            timestamp: record.value.timestampMs,
          }),
      };
    default:
      return isStreamsRecord(record) ? encodeStreamsRecord(record, writer) : encodeShareRecord(record, writer);
  }
}

/**
 * Decodes a record of `__consumer_offsets`; undefined for kinds that this coordinator does not know. Byte fields are
 * copied from the log's buffers. Throws CodecError if the bytes do not match their type.
 */
export function decodeRecord(key: Buffer, value: Buffer | null): GroupRecord | undefined {
  const recordType = coordinatorRecordType(key);
  switch (recordType) {
    case legacyOffsetCodec.recordType: {
      const { group, topic, partition } = legacyOffsetCodec.decodeKey(key);
      return { kind: 'offset-commit', groupId: group, topic, partition, value: value && decodeOffset(value) };
    }
    case offsetCodec.recordType: {
      const { group, topic, partition } = offsetCodec.decodeKey(key);
      return { kind: 'offset-commit', groupId: group, topic, partition, value: value && decodeOffset(value) };
    }
    case classicGroupCodec.recordType: {
      const groupId = classicGroupCodec.decodeKey(key).group;
      return { kind: 'group-metadata', groupId, value: value && decodeClassicGroup(value) };
    }
    case consumerGroupCodec.recordType: {
      const { groupId } = consumerGroupCodec.decodeKey(key);
      return { kind: 'consumer-group-metadata', groupId, value: value && consumerGroupCodec.decodeValue(value) };
    }
    case consumerMemberCodec.recordType: {
      const { groupId, memberId } = consumerMemberCodec.decodeKey(key);
      return { kind: 'consumer-member', groupId, memberId, value: value && decodeConsumerMember(value) };
    }
    case targetMetadataCodec.recordType: {
      const metadata = value && fromStoredMetadata(targetMetadataCodec.decodeValue(value));
      return { kind: 'target-metadata', ...targetMetadataCodec.decodeKey(key), value: metadata };
    }
    case targetMemberCodec.recordType: {
      const target = value && partitionMap(targetMemberCodec.decodeValue(value).topicPartitions);
      return { kind: 'target-member', ...targetMemberCodec.decodeKey(key), value: target };
    }
    case currentAssignmentCodec.recordType: {
      const { groupId, memberId } = currentAssignmentCodec.decodeKey(key);
      return { kind: 'current-assignment', groupId, memberId, value: value && decodeCurrentAssignment(value) };
    }
    case regexCodec.recordType: {
      const { groupId, regularExpression } = regexCodec.decodeKey(key);
      return { kind: 'resolved-regex', groupId, regex: regularExpression, value: value && decodeRegex(value) };
    }
    default:
      return decodeStreamsRecord(recordType, key, value) ?? decodeShareRecord(key, value);
  }
}

function encodeOffset(writer: Writer, value: CommittedOffset): Buffer {
  const {
    offset,
    leaderEpoch,
    metadata,
    topicId,
    commitTimestampMs: commitTimestamp,
    expireTimestampMs: expiry,
  } = value;
  return encodeValue(
    writer,
    offsetCodec,
    { offset, leaderEpoch, metadata, commitTimestamp, topicId, expireTimestamp: expiry, taggedExpireTimestamp: expiry },
    OFFSET_VERSION,
  );
}

function decodeOffset(bytes: Buffer): CommittedOffset {
  const value = offsetCodec.decodeValue(bytes);
  return {
    offset: value.offset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: value.expireTimestamp === -1 ? value.taggedExpireTimestamp : value.expireTimestamp,
    topicId: value.topicId ?? ZERO_UUID,
  };
}

function decodeRegex(bytes: Buffer): { topics: readonly string[]; version: number; timestampMs: number } {
  const value = regexCodec.decodeValue(bytes);
  return { topics: value.topics, version: value.version, timestampMs: value.timestamp };
}
