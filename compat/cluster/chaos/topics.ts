import type { NewTopic } from '../../../src/client/index.ts';

/** Replicas of each partition, if there are enough nodes. */
export const REPLICAS = 3;
/** Partitions of the topics that keep all their records. */
export const PARTITIONS = 8;
const CLEANUP_PARTITIONS = 2;
const DEFAULT_RETENTION_MS = 5_000;
const ROLL_MS = 5_000;
const WEEK_MS = 7 * 24 * 3600 * 1000;

/** The servers' defaults delete within seconds, so a node that forgets the settings of a topic loses its records. */
export const cleanupDefaults: Readonly<Record<string, string>> = {
  'log.retention.ms': `${DEFAULT_RETENTION_MS}`,
  'log.retention.check.interval.ms': '1000',
  'log.roll.ms': '60000',
  'log.segment.delete.delay.ms': '1000',
  'log.cleaner.backoff.ms': '1000',
};

/** A topic with compaction or retention, and the policy by which its replicas are judged. */
export interface CleanupTopic extends Omit<NewTopic, 'replicationFactor'> {
  readonly compacted: boolean;
  /** 0: none. */
  readonly retentionMs: number;
}

function cleanupTopic(name: string, policy: string, ownRetentionMs?: number): CleanupTopic {
  const settings = {
    'cleanup.policy': policy,
    'segment.ms': `${ROLL_MS}`,
    'max.compaction.lag.ms': `${ROLL_MS}`,
    'delete.retention.ms': `${ROLL_MS}`,
    ...(ownRetentionMs !== undefined && { 'retention.ms': `${ownRetentionMs}` }),
  };
  return {
    name,
    partitions: CLEANUP_PARTITIONS,
    settings: Object.entries(settings),
    compacted: policy.includes('compact'),
    retentionMs: policy.includes('delete') ? (ownRetentionMs ?? DEFAULT_RETENTION_MS) : 0,
  };
}

export const cleanupTopics: readonly CleanupTopic[] = [
  cleanupTopic('chaos-compacted', 'compact'),
  cleanupTopic('chaos-compacted-expiring', 'compact,delete', 20_000),
  cleanupTopic('chaos-expiring', 'delete', 20_000),
  cleanupTopic('chaos-default-retention', 'delete'),
];

function keepingTopic(name: string, retentionMs: number): Omit<NewTopic, 'replicationFactor'> {
  return { name, partitions: PARTITIONS, settings: [['retention.ms', `${retentionMs}`]] };
}

/** The topics of all loads. */
export const topics: readonly Omit<NewTopic, 'replicationFactor'>[] = [
  keepingTopic('chaos-franz-go', -1),
  // Longer than any jump of a clock.
  keepingTopic('chaos-librdkafka', WEEK_MS),
  keepingTopic('chaos-transactions', -1),
  keepingTopic('chaos-transactions-copy', -1),
  ...cleanupTopics,
];
