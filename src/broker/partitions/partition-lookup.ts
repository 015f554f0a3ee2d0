import { type AclOperation, AclResource, type RequestContext } from '../../api/index.ts';
import type { Uuid } from '../../base/index.ts';
import { RESTORER_ID } from '../../config/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { BrokerServices } from '../types.ts';
import { knowsHighWatermark } from './leader-epochs.ts';

/** The client does not ask for a check of the epoch. */
export const NO_EPOCH = -1;

/**
 * Returns the partition on this node, or an error code: TOPIC_AUTHORIZATION_FAILED if the client may not perform
 * `operation` on the topic, whether it exists or not, UNKNOWN_TOPIC_OR_PARTITION if the cluster does not have the
 * partition, NOT_LEADER_OR_FOLLOWER if only other nodes do.
 */
export function findPartition(
  services: BrokerServices,
  context: RequestContext,
  operation: AclOperation,
  topic: string,
  index: number,
): Partition | number {
  return context.authorize(operation, AclResource.Topic, topic) || localPartition(services, topic, index);
}

/**
 * Like {@link findPartition}, by topic id. Also returns UNKNOWN_TOPIC_ID if no topic has the id, and
 * INCONSISTENT_TOPIC_ID if this node's log belongs to an earlier or later topic of the same name.
 */
export function findPartitionById(
  services: BrokerServices,
  context: RequestContext,
  operation: AclOperation,
  topicId: Uuid,
  index: number,
): Partition | number {
  const topic = services.metadata.topicById(topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  const partition = findPartition(services, context, operation, topic.name, index);
  const isOfOther = partition === ErrorCode.NOT_LEADER_OR_FOLLOWER && services.partitions.get(topic.name, index);
  return isOfOther ? ErrorCode.INCONSISTENT_TOPIC_ID : partition;
}

/** Like {@link findPartition}, for clients that have permission for the whole cluster. */
export function localPartition(services: BrokerServices, topic: string, index: number): Partition | number {
  const partition = services.partitions.get(topic, index);
  const named = services.metadata.topic(topic);
  // The replica of a deleted topic can still be open when the metadata has a new topic of its name.
  if (partition !== undefined && partition.topicId === (named?.id ?? partition.topicId)) return partition;
  const known = named?.partitions.some((image) => image.partition === index);
  return known ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** The reason why the partition cannot serve as leader now, or NONE. */
export function leaderError(partition: Partition): number {
  const { failure, isLeader } = partition.status;
  if (failure !== undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
  return isLeader ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/** Checks the leader epoch of a request (KIP-320): an older epoch is fenced, a newer one is not known here yet. */
export function epochError(partition: Pick<Partition, 'status'>, currentLeaderEpoch: number): number {
  const { leaderEpoch } = partition.status;
  if (currentLeaderEpoch === NO_EPOCH || currentLeaderEpoch === leaderEpoch) return ErrorCode.NONE;
  return currentLeaderEpoch < leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
}

/**
 * Keeps readers away from a topic that a restore has not completed: they would take its end for that of the topic, and
 * reset their position. All clients retry after this code, in every kind of request.
 */
export function restoringError({ settings }: Partition, replicaId = -1): number {
  return settings.isRestoring && replicaId !== RESTORER_ID ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
}

/** Whether this replica would tell a consumer where the partition begins and ends. */
export function answersReaders(partition: Partition): boolean {
  return (leaderError(partition) || restoringError(partition)) === ErrorCode.NONE && knowsHighWatermark(partition);
}
