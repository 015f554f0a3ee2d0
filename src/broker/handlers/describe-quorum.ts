import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { brokersFor, METADATA_TOPIC } from '../../metadata/index.ts';
import { describeQuorumApi } from '../../protocol/generated/describe-quorum.ts';
import {
  type DescribeQuorumRequest,
  type DescribeQuorumResponseInput,
  type DescribeQuorumResponsePartitionDataInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import type { QuorumState } from '../cluster/metadata-quorum.ts';
import type { HandlerServices } from '../types.ts';

/** Kafka's name of the metadata log, which its tools use. */
const KAFKA_METADATA_TOPIC = '__cluster_metadata';

/**
 * DescribeQuorum, versions 0 to 2: voters and learners of the metadata log (KIP-595, KIP-836, KIP-853). Any node can
 * respond.
 */
export function describeQuorumHandler(
  services: HandlerServices,
): ApiHandler<DescribeQuorumRequest, DescribeQuorumResponseInput> {
  return {
    api: describeQuorumApi,
    minVersion: 0,
    maxVersion: 2,
    access: onCluster(AclOperation.Describe, (errorCode) => ({ errorCode, topics: [] })),
    async handle({ listener }, request) {
      const quorum = await services.quorum.describe();
      const topics = request.topics.map(({ topicName, partitions }) => ({
        topicName,
        partitions: partitions.map(({ partitionIndex }) => describe(quorum, topicName, partitionIndex)),
      }));
      const nodes = brokersFor(services.metadata.brokers.values(), listener).map(({ nodeId, host, port }) => ({
        nodeId,
        listeners: [{ name: listener, host, port }],
      }));
      return { errorCode: ErrorCode.NONE, errorMessage: null, topics, nodes };
    },
  };
}

function describe(
  quorum: QuorumState | undefined,
  topicName: string,
  partitionIndex: number,
): DescribeQuorumResponsePartitionDataInput {
  const isMetadata = topicName === KAFKA_METADATA_TOPIC || topicName === METADATA_TOPIC;
  if (!isMetadata || partitionIndex !== 0) {
    const message = `Only partition 0 of ${KAFKA_METADATA_TOPIC} has a quorum to describe.`;
    return refusal(partitionIndex, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
  }
  if (quorum === undefined) {
    return refusal(
      partitionIndex,
      ErrorCode.NOT_LEADER_OR_FOLLOWER,
      'The metadata log has no leader at the moment; try again.',
    );
  }
  return { partitionIndex, errorCode: ErrorCode.NONE, errorMessage: null, ...quorum };
}

function refusal(
  partitionIndex: number,
  errorCode: number,
  errorMessage: string,
): DescribeQuorumResponsePartitionDataInput {
  return {
    partitionIndex,
    errorCode,
    errorMessage,
    leaderId: -1,
    leaderEpoch: -1,
    highWatermark: -1,
    currentVoters: [],
    observers: [],
  };
}
