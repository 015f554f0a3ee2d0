import { parseOffsetReset } from '../offset-reset.ts';
import { accepted, boolean, int, list, long, type Setting, string } from './setting.ts';

/** Kafka's settings for individual groups. Each one's default is the broker setting with the prefix `group.`. */
export const groupSettings: readonly Setting[] = [
  int('consumer.session.timeout.ms', 45_000, 'Members of the group that send no heartbeat for this long are removed.', {
    min: 1,
  }),
  int('consumer.heartbeat.interval.ms', 5000, 'Interval at which members of a consumer group send heartbeats.', {
    min: 1,
  }),
  ...accepted(
    'Assignments are computed at once when the group changes.',
    `
consumer.assignment.interval.ms int 1000 M C 0..
consumer.assignor.offload.enable boolean true M C -
`,
  ),
  int(
    'share.session.timeout.ms',
    45_000,
    'Members of a share group that send no heartbeat for this long are removed.',
    {
      min: 1,
    },
  ),
  int('share.heartbeat.interval.ms', 5000, 'Interval at which members of a share group send heartbeats.', { min: 1 }),
  string(
    'share.auto.offset.reset',
    'latest',
    'Where a share group starts to consume a partition: latest, earliest, or by_duration with an age such as by_duration:PT1H.',
    {
      check: (value) =>
        parseOffsetReset(value) === undefined ? 'latest, earliest or by_duration:PnDTnHnMn.nS' : undefined,
    },
  ),
  string(
    'share.isolation.level',
    'read_uncommitted',
    'Whether a share group gets only records of committed transactions.',
    {
      choices: ['read_committed', 'read_uncommitted'],
    },
  ),
  int('share.delivery.count.limit', 5, 'Number of times that a record is delivered before it is given up.', { min: 2 }),
  int(
    'share.record.lock.duration.ms',
    30_000,
    'Time that a consumer has to acknowledge a record, before another one can get it.',
    { min: 1000 },
  ),
  int(
    'share.partition.max.record.locks',
    2000,
    'Maximum number of records of a partition that are delivered and not finished.',
    { min: 100 },
  ),
  int(
    'share.retry.backoff.ms',
    0,
    'Time before a released record is delivered again; it doubles with each delivery. 0: at once. Kafka has no such setting.',
    { min: 0, max: 86_400_000 },
  ),
  int('share.retry.backoff.max.ms', 60_000, 'The retry delay stops doubling at this time. Kafka has no such setting.', {
    min: 0,
    max: 86_400_000,
  }),
  boolean('share.renew.acknowledge.enable', true, 'Whether consumers can extend the lock of a record (KIP-1222).'),
  string(
    'errors.deadletterqueue.topic.name',
    '',
    'The topic for records that a share group has rejected or given up (KIP-1191). Empty: they are dropped.',
    { check: (value) => (/^[\w.-]{0,249}$/.test(value) ? undefined : 'the name of a topic') },
  ),
  boolean(
    'errors.deadletterqueue.copy.record.enable',
    false,
    'Whether dead-letter records contain key and value of the original record, besides headers that tell its origin.',
  ),
  ...accepted(
    'Assignments are computed at once when the group changes.',
    `
share.assignment.interval.ms int 1000 M C 0..
share.assignor.offload.enable boolean true M C -
`,
  ),
  int('streams.session.timeout.ms', 45_000, 'Members of the group that send no heartbeat for this long are removed.', {
    min: 1,
  }),
  int('streams.heartbeat.interval.ms', 5000, 'Interval at which members of a streams group send heartbeats.', {
    min: 1,
  }),
  int(
    'streams.initial.rebalance.delay.ms',
    3000,
    'Time that the first assignment waits for more members, so that tasks need not move when they join.',
    { min: 0 },
  ),
  int('streams.num.standby.replicas', 0, 'Copies of the state of each task, besides the active one.', { min: 0 }),
  int(
    'streams.task.offset.interval.ms',
    60_000,
    'Interval at which members report how much state they have restored.',
    {
      min: 1,
    },
  ),
  long(
    'streams.acceptable.recovery.lag',
    10_000,
    'Records that a restored task may lack and still count as complete.',
    {
      min: 0,
    },
  ),
  list(
    'streams.rack.aware.assignment.tags',
    '',
    'Client tags, such as a zone, in which the copies of a task should differ.',
  ),
  ...accepted(
    'Assignments are computed at once when the group changes.',
    `
streams.assignment.interval.ms int 1000 M C 0..
streams.assignor.offload.enable boolean true M C -
`,
  ),
  ...accepted('Streams groups have one assignor, sticky.', 'streams.assignor.name string sticky M C -'),
  ...accepted('Clients of Kafka 4.4 cannot run warm-up tasks.', 'streams.num.warmup.replicas int 2 M C 0..'),
];
