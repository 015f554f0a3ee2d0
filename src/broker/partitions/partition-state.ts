import type { PartitionImage, TopicImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { HandlerServices } from '../types.ts';

/** After this time without a leader, a replica is not in an election: it cannot reach a majority. */
export const ELECTION_MS_MAX = 1_500;

/** Work over many partitions looks at the clock after this many, to see if its step is over. */
export const PARTITIONS_PER_LOOK = 128;

/** A partition in the responses of Metadata and DescribeTopicPartitions. */
export interface PartitionState {
  readonly errorCode: number;
  readonly partitionIndex: number;
  /** -1 while there is no leader. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicaNodes: readonly number[];
  readonly isrNodes: readonly number[];
  readonly offlineReplicas: readonly number[];
}

/** A leader and its epoch. */
export interface LeaderFacts {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

/**
 * Returns the newer of what this node's replica and the metadata know. A replica is the first to learn of its own
 * leader, but falls behind when it is cut off from the others. At the same epoch, the one that knows the leader wins.
 */
export function newerLeader<Image extends LeaderFacts | undefined>(
  own: LeaderFacts | undefined,
  image: Image,
): LeaderFacts | Image {
  if (own === undefined || image === undefined) return own ?? image;
  if (own.leaderEpoch !== image.leaderEpoch) return own.leaderEpoch > image.leaderEpoch ? own : image;
  return own.leaderId >= 0 ? own : image;
}

/**
 * Describes a partition for clients.
 *
 * It names the newest leader and epoch that this node knows: the epoch must never go back, and the leader compares the
 * epochs of fetches with its own. During an election it names the last leader, as Kafka does: clients learn of the next
 * leader there, whereas some treat a partition without a leader as an error or cache that state. The ISR is what the
 * leader reports.
 */
export function partitionState(services: HandlerServices, topic: TopicImage, image: PartitionImage): PartitionState {
  const { nodeId, partitions, metadata, leaderContact, clock } = services;
  const { brokers } = metadata;
  const local = partitions.get(topic.name, image.partition);
  const own = local !== undefined && local.topicId === topic.id ? local : undefined;
  const status = own?.leadership;
  const isFailed = status?.failure !== undefined;
  const isCutOff = own !== undefined && leaderContact.isLost(own, clock.monotonicMs(), ELECTION_MS_MAX);
  const isElecting = status !== undefined && status.leaderId < 0 && !isFailed && !isCutOff;
  const newest = isElecting ? image : newerLeader(status, image);
  // This node is known as the leader, but its replica does not lead.
  const isLost = newest.leaderId === nodeId && status !== undefined && !status.isLeader && !isElecting;
  // A new partition has had no leader yet. Its first live replica is named, if a majority is alive to elect it.
  const isNew = newest.leaderEpoch === 0 && newest.leaderId === -1 && !isCutOff;
  const serving = image.replicas.filter((node) => brokers.has(node));
  const first = 2 * serving.length > image.replicas.length ? serving[0]! : -1;
  const claimed = isNew ? first : newest.leaderId;
  const leaderId = isLost || !brokers.has(claimed) ? -1 : claimed;
  return {
    errorCode: leaderId >= 0 ? ErrorCode.NONE : ErrorCode.LEADER_NOT_AVAILABLE,
    partitionIndex: image.partition,
    leaderId,
    // The epoch of the first leader is not known yet, and an older one would be fenced.
    leaderEpoch: isNew ? -1 : newest.leaderEpoch,
    replicaNodes: image.replicas,
    isrNodes: status?.isLeader === true ? status.isr : image.isr,
    offlineReplicas: image.replicas.filter((node) => !brokers.has(node) || (isFailed && node === nodeId)),
  };
}
