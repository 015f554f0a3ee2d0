import type { LiveConfig, TopicSettings } from '../config/index.ts';
import { CONSUMER_OFFSETS, SHARE_GROUP_STATE, TRANSACTION_STATE } from './topic-names.ts';
import type { NewTopic } from './types.ts';

/** The broker settings for the number of partitions and replicas of a coordinator's topic. */
export interface InternalTopicSettings {
  readonly partitions: string;
  readonly replicationFactor: string;
}

/** The coordinators' topics. Their partition count is fixed, since it determines the partition of a client's key. */
export const coordinatorTopics: ReadonlyMap<string, InternalTopicSettings> = new Map([
  [
    CONSUMER_OFFSETS,
    { partitions: 'offsets.topic.num.partitions', replicationFactor: 'offsets.topic.replication.factor' },
  ],
  [
    TRANSACTION_STATE,
    {
      partitions: 'transaction.state.log.num.partitions',
      replicationFactor: 'transaction.state.log.replication.factor',
    },
  ],
  [
    SHARE_GROUP_STATE,
    {
      partitions: 'share.coordinator.state.topic.num.partitions',
      replicationFactor: 'share.coordinator.state.topic.replication.factor',
    },
  ],
]);

/** The topic for groups and committed offsets, which is created with the first group. */
export function consumerOffsetsTopic(config: LiveConfig): NewTopic {
  return compactedTopic(CONSUMER_OFFSETS, config.number('offsets.topic.segment.bytes'));
}

/** The topic for the state of transactions, which is created with the first transactional producer. */
export function transactionStateTopic(config: LiveConfig): NewTopic {
  const topic = compactedTopic(TRANSACTION_STATE, config.number('transaction.state.log.segment.bytes'));
  // A record contains all partitions of a transaction, whatever the limit for messages of clients is.
  return { ...topic, configs: new Map([...topic.configs, ['max.message.bytes', '1048588']]) };
}

/** The topic for the acquisition state of share groups, which is created with the first share group. */
export function shareGroupStateTopic(config: LiveConfig): NewTopic {
  return compactedTopic(SHARE_GROUP_STATE, config.number('share.coordinator.state.topic.segment.bytes'));
}

/** A compacted topic with small segments, so that it is compacted soon. */
function compactedTopic(name: string, segmentBytes: number): NewTopic {
  return {
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: new Map(),
    configs: new Map([
      ['cleanup.policy', 'compact'],
      ['compression.type', 'producer'],
      ['segment.bytes', String(Math.max(1_048_576, segmentBytes))],
    ]),
  };
}

/**
 * Settings of `__meta`: no retention, since only records before a snapshot are deleted, and batches that can hold a
 * part of a snapshot.
 */
export function metadataTopicSettings(config: LiveConfig): TopicSettings {
  return {
    ...config.topicSettings(new Map()),
    segmentBytesMax: 16_777_216,
    retentionMs: -1,
    retentionBytes: -1,
    cleanupDelete: true,
    cleanupCompact: false,
    maxMessageBytes: 67_108_864,
    compressionType: 'producer',
    timestampType: 'CreateTime',
    minInsyncReplicas: 1,
  };
}
