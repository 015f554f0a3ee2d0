import { boolean, double, INT_MAX, int, LONG_MAX, list, long, type Setting, string } from './setting.ts';

const dynamic = { update: 'cluster-wide' } as const;

/** The longest array of Java, which Kafka uses for "no limit". */
const ARRAY_MAX = INT_MAX - 8;

/** A setting of both brokers and topics. */
export const decompressedRecordLimit = int(
  'max.decompressed.message.bytes',
  ARRAY_MAX,
  'Maximum size of one record in a compressed batch from a producer, after decompression.',
  { ...dynamic, min: 1, max: ARRAY_MAX },
);

/** The values of compression.type; `producer` keeps batches as they were sent. */
export const COMPRESSION_TYPES = ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'] as const;

const CODECS_OWN_LEVEL = 'Where the server compresses (compression.type), it uses the default level of the codec.';

/** Rejects 0: gzip has the levels 1 to 9, and -1 for its default. */
function checkGzipLevel(value: string): string | undefined {
  return value === '0' ? '-1 or a whole number from 1 to 9' : undefined;
}

/** Rejects 0, as Kafka does: a user who writes it means "no limit", but it would delete everything. */
function checkRetention(value: string): string | undefined {
  return Number(value) === 0 ? 'at least 1, or -1 for no limit' : undefined;
}

/** Compression levels, which both the server and its topics have. */
export const compressionLevels: readonly Setting[] = [
  int('compression.gzip.level', -1, CODECS_OWN_LEVEL, { ...dynamic, min: -1, max: 9, check: checkGzipLevel }),
  int('compression.lz4.level', 9, CODECS_OWN_LEVEL, { ...dynamic, min: 1, max: 17 }),
  int('compression.zstd.level', 3, CODECS_OWN_LEVEL, { ...dynamic, min: -131_072, max: 22 }),
].map((setting) => ({ ...setting, works: false }));

/** Kafka's broker settings for topics and logs; `topicSynonyms` says which of them are defaults of topic settings. */
export const logSettings: readonly Setting[] = [
  boolean(
    'auto.create.topics.enable',
    true,
    'Create a missing topic when a client requests its metadata and allows the creation.',
    {
      importance: 'high',
    },
  ),
  boolean('delete.topic.enable', true, 'Let clients delete topics.', { importance: 'high' }),
  int('num.partitions', 1, 'Partitions of a topic that is created without a number of partitions.', { min: 1 }),
  int(
    'default.replication.factor',
    3,
    'Replicas of a topic that is created without a replication factor; fewer if the cluster has fewer nodes. Three by default, so that records survive the loss of a node.',
    { min: 1, kafkaDefault: '1', aliases: ['replication.factor'] },
  ),
  int('min.insync.replicas', 1, 'Replicas that must be in sync for a write with acks=all.', {
    ...dynamic,
    min: 1,
    importance: 'high',
  }),
  long('log.local.retention.bytes', -2, 'Default of the topic setting local.retention.bytes.', { ...dynamic, min: -2 }),
  long('log.local.retention.ms', -2, 'Default of the topic setting local.retention.ms.', { ...dynamic, min: -2 }),
  long('log.remote.copy.interval.ms', 3_600_000, 'Default of the topic setting remote.copy.interval.ms.', {
    ...dynamic,
    min: -1,
  }),
  long('log.remote.copy.lag.bytes', -1, 'Default of the topic setting remote.copy.lag.bytes.', { ...dynamic, min: -1 }),
  long('log.remote.copy.lag.ms', 0, 'Default of the topic setting remote.copy.lag.ms.', { ...dynamic, min: -1 }),
  list('log.dirs', null, 'The data folder; only one is possible. Alternative to data.dir.', { importance: 'high' }),
  list('log.dir', './data', 'The data folder. Alternative to data.dir.', {
    importance: 'high',
    kafkaDefault: '/tmp/kafka-logs',
  }),
  long(
    'log.retention.ms',
    null,
    'Age in milliseconds at which records are deleted; -1: never. Overrides log.retention.minutes and log.retention.hours.',
    {
      ...dynamic,
      importance: 'high',
      min: -1,
      check: checkRetention,
    },
  ),
  int('log.retention.minutes', null, 'Age in minutes at which records are deleted. Overrides log.retention.hours.', {
    importance: 'high',
    check: checkRetention,
  }),
  int('log.retention.hours', 168, 'Age in hours at which records are deleted; -1: never.', {
    importance: 'high',
    check: checkRetention,
  }),
  long('log.retention.bytes', -1, 'Size of a partition above which its oldest segments are deleted; -1: no limit.', {
    ...dynamic,
    importance: 'high',
  }),
  long('log.retention.check.interval.ms', 300_000, 'Interval at which segments are checked for deletion.', { min: 1 }),
  int('log.segment.bytes', 1_073_741_824, 'Size at which a segment is closed and a new one is started.', {
    ...dynamic,
    min: 1_048_576,
    importance: 'high',
  }),
  long('log.segment.delete.delay.ms', 60_000, 'Time between the deletion of a segment and the removal of its files.', {
    ...dynamic,
    min: 0,
    importance: 'high',
  }),
  long('log.flush.interval.messages', LONG_MAX, 'Default of flush.messages, for topics with write.caching.', {
    ...dynamic,
    min: 1,
    importance: 'high',
  }),
  long('log.flush.interval.ms', null, 'Default of flush.ms. Overrides log.flush.scheduler.interval.ms.', {
    ...dynamic,
    importance: 'high',
  }),
  long('log.flush.scheduler.interval.ms', LONG_MAX, 'Default of flush.ms, for topics with write.caching.', {
    importance: 'high',
  }),
  long('log.roll.ms', null, 'Age at which a segment is closed. Overrides log.roll.hours.', {
    ...dynamic,
    min: 1,
    importance: 'high',
  }),
  int('log.roll.hours', 168, 'Age in hours at which a segment is closed.', { min: 1, importance: 'high' }),
  long('log.roll.jitter.ms', null, 'Maximum random reduction of log.roll.ms. Overrides log.roll.jitter.hours.', {
    ...dynamic,
    min: 0,
    importance: 'high',
  }),
  int('log.roll.jitter.hours', 0, 'Maximum random reduction of log.roll.hours.', {
    min: 0,
    importance: 'high',
  }),
  int('log.index.interval.bytes', 4096, 'Bytes of records between two entries of the offset index.', {
    ...dynamic,
    min: 0,
  }),
  int('log.index.size.max.bytes', 10_485_760, 'Maximum size of the index of a segment.', { ...dynamic, min: 4 }),
  list(
    'log.cleanup.policy',
    'delete',
    'Which old records are removed: delete, by age and size; compact, all but the newest of each key; or both.',
    {
      ...dynamic,
      choices: ['compact', 'delete'],
    },
  ),
  boolean('log.cleaner.enable', true, 'Compact topics whose cleanup policy includes compact.'),
  long('log.cleaner.backoff.ms', 15_000, 'Pause of the log cleaner after it found nothing to compact.', {
    ...dynamic,
    min: 0,
  }),
  long(
    'log.cleaner.dedupe.buffer.size',
    134_217_728,
    'Maximum memory for the keys of one compaction pass, at 27 bytes each. A log with more keys is compacted in several passes.',
    dynamic,
  ),
  double(
    'log.cleaner.min.cleanable.ratio',
    0.5,
    'A log is compacted when at least this share of its bytes has not been compacted yet.',
    {
      ...dynamic,
      min: 0,
      max: 1,
    },
  ),
  long('log.cleaner.min.compaction.lag.ms', 0, 'Records are not compacted before this age.', {
    ...dynamic,
    min: 0,
  }),
  long(
    'log.cleaner.max.compaction.lag.ms',
    LONG_MAX,
    'Records become eligible for compaction at this age at the latest.',
    {
      ...dynamic,
      min: 1,
    },
  ),
  long('log.cleaner.delete.retention.ms', 86_400_000, 'Time that compaction keeps tombstones.', { ...dynamic, min: 0 }),
  string(
    'log.message.timestamp.type',
    'CreateTime',
    'CreateTime: records keep the timestamps of the producer. LogAppendTime: they get the time of the append.',
    {
      ...dynamic,
      choices: ['CreateTime', 'LogAppendTime'],
    },
  ),
  long(
    'log.message.timestamp.before.max.ms',
    LONG_MAX,
    'Maximum time by which the timestamp of a record can be behind the server\u2019s clock.',
    {
      ...dynamic,
      min: 0,
    },
  ),
  long(
    'log.message.timestamp.after.max.ms',
    3_600_000,
    'Maximum time by which the timestamp of a record can be ahead of the server\u2019s clock.',
    {
      ...dynamic,
      min: 0,
    },
  ),
  int('message.max.bytes', 1_048_588, 'Maximum size of a record batch.', { ...dynamic, min: 0, importance: 'high' }),
  string('compression.type', 'producer', 'Codec in which batches are stored; producer keeps them as they were sent.', {
    ...dynamic,
    choices: COMPRESSION_TYPES,
    importance: 'high',
  }),
  ...compressionLevels,
  decompressedRecordLimit,
  int(
    'producer.id.expiration.ms',
    86_400_000,
    'Idempotent producers that have been idle for this long are forgotten.',
    {
      ...dynamic,
      min: 1,
      max: INT_MAX,
      importance: 'low',
    },
  ),
  int(
    'max.producer.ids.per.partition',
    10_000,
    'Maximum number of idempotent producers that a partition remembers. Beyond it, the one that has been idle longest is forgotten: it can continue, but a late retry of a batch may be stored twice.',
    { min: 1, max: INT_MAX, importance: 'low' },
  ),
  int(
    'max.producer.ids',
    1_000_000,
    'The same limit for all partitions of a node together. A producer counts once for each partition that it writes to, and takes about 350 bytes of memory there.',
    { min: 1, max: INT_MAX, importance: 'low' },
  ),
];
