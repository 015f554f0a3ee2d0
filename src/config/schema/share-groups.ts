import { boolean, int, type Setting, short, string } from './setting.ts';

/** Kafka's settings for share groups that have an effect here. */
export const shareGroupSettings: readonly Setting[] = [
  int('group.share.max.size', 200, 'Maximum number of members of a share group.', { min: 1, max: 1000 }),
  int('group.share.max.share.sessions', 2000, 'Maximum number of share consumers that can fetch from this broker.', {
    min: 1,
  }),
  int(
    'group.share.session.timeout.ms',
    45_000,
    'Members of a share group that send no heartbeat for this long are removed.',
    {
      min: 1,
    },
  ),
  int('group.share.min.session.timeout.ms', 45_000, 'Minimum session timeout that can be set for a share group.', {
    min: 1,
  }),
  int('group.share.max.session.timeout.ms', 60_000, 'Maximum session timeout that can be set for a share group.', {
    min: 1,
  }),
  int('group.share.heartbeat.interval.ms', 5000, 'Interval at which members of a share group send heartbeats.', {
    min: 1,
  }),
  int('group.share.min.heartbeat.interval.ms', 5000, 'Minimum heartbeat interval that can be set for a share group.', {
    min: 1,
  }),
  int(
    'group.share.max.heartbeat.interval.ms',
    15_000,
    'Maximum heartbeat interval that can be set for a share group.',
    {
      min: 1,
    },
  ),
  int('group.share.delivery.count.limit', 5, 'Number of times that a record is delivered before it is given up.', {
    min: 2,
    max: 10,
  }),
  int('group.share.min.delivery.count.limit', 2, 'Minimum delivery limit that can be set for a share group.', {
    min: 2,
    max: 5,
  }),
  int('group.share.max.delivery.count.limit', 10, 'Maximum delivery limit that can be set for a share group.', {
    min: 5,
    max: 25,
  }),
  int(
    'group.share.record.lock.duration.ms',
    30_000,
    'Time that a share consumer has to acknowledge a record, before another one can get it.',
    { min: 1000, max: 3_600_000 },
  ),
  int('group.share.min.record.lock.duration.ms', 15_000, 'Minimum lock duration that can be set for a share group.', {
    min: 1000,
    max: 30_000,
  }),
  int('group.share.max.record.lock.duration.ms', 60_000, 'Maximum lock duration that can be set for a share group.', {
    min: 30_000,
    max: 3_600_000,
  }),
  int(
    'group.share.partition.max.record.locks',
    2000,
    'Maximum number of records of a partition that are delivered to a share group and not finished.',
    { min: 100, max: 10_000 },
  ),
  int('group.share.min.partition.max.record.locks', 100, 'Minimum number of locks that can be set for a share group.', {
    min: 100,
    max: 2000,
  }),
  int(
    'group.share.max.partition.max.record.locks',
    4000,
    'Maximum number of locks that can be set for a share group.',
    {
      min: 2000,
      max: 10_000,
    },
  ),
  boolean(
    'errors.deadletterqueue.auto.create.topics.enable',
    false,
    'Whether the topic for the dead letters of a group is created when it is needed.',
    { update: 'cluster-wide' },
  ),
  string(
    'errors.deadletterqueue.topic.name.prefix',
    'dlq.',
    'Prefix that the names of topics for dead letters must have. Empty: any name is allowed.',
    { update: 'cluster-wide' },
  ),
  int(
    'share.coordinator.snapshot.update.records.per.snapshot',
    500,
    'Number of updates of a share partition after which its whole state is written.',
    { min: 0, max: 500 },
  ),
  int('share.coordinator.write.timeout.ms', 5000, 'Time limit for making the state of a share partition durable.', {
    min: 1,
    importance: 'high',
  }),
  int(
    'share.coordinator.state.topic.num.partitions',
    50,
    'Partitions of __share_group_state. Do not change it once the topic exists.',
    { min: 1, importance: 'high' },
  ),
  short(
    'share.coordinator.state.topic.replication.factor',
    3,
    'Replicas of __share_group_state; fewer if the cluster has fewer nodes.',
    { min: 1, importance: 'high' },
  ),
  int(
    'share.coordinator.state.topic.segment.bytes',
    104_857_600,
    'Segment size of __share_group_state. Small, so that the topic is compacted soon.',
    { min: 1, importance: 'high' },
  ),
];
