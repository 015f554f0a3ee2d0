import { readConsumerProtocolAssignment } from '../../protocol/generated/consumer-protocol-assignment.ts';
import { readConsumerProtocolSubscription } from '../../protocol/generated/consumer-protocol-subscription.ts';
import type { DescribeGroupsResponseDescribedGroup } from '../../protocol/generated/describe-groups.ts';
import { CodecError, Reader } from '../../protocol/index.ts';
import type { TopicPartition } from '../partitions/partition-offsets.ts';
import { type GroupState, stateName } from './group-model.ts';

/** Newest known version of the consumer protocol; later versions only append fields. */
const EMBEDDED_VERSION_MAX = 3;

export function classicGroup(described: DescribeGroupsResponseDescribedGroup): GroupState {
  const { groupState: state, protocolType, protocolData, members } = described;
  const isConsumer = protocolType === 'consumer';
  return {
    state: stateName(state),
    type: 'classic',
    protocol: protocolData,
    protocolType,
    members: members.map((each) => ({
      member: each.memberId,
      instance: each.groupInstanceId,
      client: each.clientId,
      host: each.clientHost,
      rack: null,
      assigned: isConsumer ? readAssigned(each.memberAssignment) : null,
      subscribed: isConsumer ? readSubscribed(each.memberMetadata) : [],
    })),
  };
}

function readAssigned(bytes: Buffer): TopicPartition[] | null {
  if (bytes.length === 0) return [];
  const assignment = readEmbedded(bytes, readConsumerProtocolAssignment);
  return (
    assignment?.assignedPartitions.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    ) ?? null
  );
}

function readSubscribed(bytes: Buffer): readonly string[] {
  return bytes.length === 0 ? [] : (readEmbedded(bytes, readConsumerProtocolSubscription)?.topics ?? []);
}

function readEmbedded<Value>(bytes: Buffer, read: (reader: Reader, version: number) => Value): Value | undefined {
  try {
    const reader = new Reader(bytes);
    return read(reader, Math.min(Math.max(0, reader.int16()), EMBEDDED_VERSION_MAX));
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}
