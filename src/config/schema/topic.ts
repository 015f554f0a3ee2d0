import { parseTimeFields } from '../time-fields.ts';
import { icebergSettings } from './iceberg.ts';
import { COMPRESSION_TYPES, compressionLevels, decompressedRecordLimit } from './log.ts';
import { schemaValidationSettings } from './schema-validation.ts';
import { boolean, double, int, LONG_MAX, list, long, type Setting, string } from './setting.ts';
import { vectorSettings } from './vectors.ts';

export const ANALYZERS = ['standard', 'english', 'logs'] as const;

function checkThrottledReplicas(value: string): string | undefined {
  const valid = value === '' || value === '*' || value.split(',').every((item) => /^\s*\d+:\d+\s*$/.test(item));
  return valid ? undefined : '* or a list of partition:broker';
}

/** Enforces a minimum interval, because each upload costs requests to the object store. */
function checkInterval(value: string): string | undefined {
  return Number(value) >= 0 && Number(value) < 1_000 ? 'at least 1000, or -1 for no limit' : undefined;
}

function throttledReplicas(role: 'leader' | 'follower'): Setting {
  const documentation = `Replicas whose moves ${role}.replication.throttled.rate limits, as partition:broker, or * for all.`;
  return list(`${role}.replication.throttled.replicas`, '', documentation, { check: checkThrottledReplicas });
}

function unused(setting: Setting): Setting {
  return { ...setting, works: false };
}

/** Kafka's topic settings. */
export const topicSettings: readonly Setting[] = [
  ...compressionLevels,
  decompressedRecordLimit,
  ...icebergSettings,
  ...vectorSettings,
  ...schemaValidationSettings,
  list(
    'cleanup.policy',
    'delete',
    'Which old records are removed: delete, by age and size; compact, all but the newest of each key; or both.',
    {
      choices: ['compact', 'delete'],
    },
  ),
  string('compression.type', 'producer', 'Codec in which batches are stored; producer keeps them as they were sent.', {
    choices: COMPRESSION_TYPES,
  }),
  long('delete.retention.ms', 86_400_000, 'Time that compaction keeps tombstones.', { min: 0 }),
  boolean(
    'errors.deadletterqueue.group.enable',
    false,
    'Whether share groups can use the topic for their dead letters (KIP-1191).',
  ),
  long('file.delete.delay.ms', 60_000, 'Time between the deletion of a segment and the removal of its files.', {
    min: 0,
  }),
  long('flush.bytes', 4_194_304, 'With write.caching: bytes of a partition after which they are synced.', { min: 0 }),
  long('flush.messages', LONG_MAX, 'With write.caching: records of a partition after which they are synced.', {
    min: 1,
  }),
  long(
    'flush.ms',
    LONG_MAX,
    'With write.caching: time after which records are synced. The default value means 100 ms; other values are limited to 1 s.',
    { min: 0 },
  ),
  throttledReplicas('follower'),
  int('index.interval.bytes', 4096, 'Bytes of records between two entries of the offset index.', { min: 0 }),
  throttledReplicas('leader'),
  string(
    'link.source',
    '',
    'The link that copies this topic from another cluster, and the id of the topic there. Set by the link; the topic is read-only until it is promoted.',
  ),
  string(
    'restore.point',
    '',
    'The recovery point of a backup with which a repeated `chronik restore` continues. Set by that command until the topic is complete. While it has the word `closed`, clients get a retriable error. Offsets that it has left out because of damage stay here, as `partition:first-last`.',
  ),
  long(
    'local.retention.bytes',
    -2,
    'Size of a partition on a node above which uploaded segments are removed from its disk; -2: as retention.bytes.',
    { min: -2 },
  ),
  long(
    'local.retention.ms',
    -2,
    'Age at which uploaded segments are removed from the disks of the nodes; -2: as retention.ms.',
    { min: -2 },
  ),
  long('max.compaction.lag.ms', LONG_MAX, 'Records become eligible for compaction at this age at the latest.', {
    min: 1,
  }),
  int('max.message.bytes', 1_048_588, 'Maximum size of a record batch.', { min: 0 }),
  long(
    'message.timestamp.after.max.ms',
    3_600_000,
    'Maximum time by which the timestamp of a record can be ahead of the server\u2019s clock.',
    {
      min: 0,
    },
  ),
  long(
    'message.timestamp.before.max.ms',
    LONG_MAX,
    'Maximum time by which the timestamp of a record can be behind the server\u2019s clock.',
    {
      min: 0,
    },
  ),
  string(
    'message.timestamp.type',
    'CreateTime',
    'CreateTime: records keep the timestamps of the producer. LogAppendTime: they get the time of the append.',
    {
      choices: ['CreateTime', 'LogAppendTime'],
    },
  ),
  double(
    'min.cleanable.dirty.ratio',
    0.5,
    'A log is compacted when at least this share of its bytes has not been compacted yet.',
    {
      min: 0,
      max: 1,
    },
  ),
  long('min.compaction.lag.ms', 0, 'Records are not compacted before this age.', { min: 0 }),
  int('min.insync.replicas', 1, 'Replicas that must be in sync for a write with acks=all.', { min: 1 }),
  unused(boolean('preallocate', false, 'Segments are written in large pieces and are not preallocated.')),
  long(
    'remote.copy.interval.ms',
    3_600_000,
    'Maximum time until records are copied to the object store, which limits the records that are lost with all nodes; -1: until their segment is closed. The default does not apply with a remote.copy.lag.ms.',
    { min: -1, check: checkInterval },
  ),
  long(
    'remote.copy.lag.bytes',
    -1,
    'A closed segment is copied to the object store when this many bytes follow it, if remote.copy.lag.ms has not passed before; 0: at once; -1: as local.retention.bytes.',
    { min: -1 },
  ),
  long(
    'remote.copy.lag.ms',
    0,
    'Age at which a closed segment is copied to the object store; 0: at once; -1: as local.retention.ms.',
    {
      min: -1,
    },
  ),
  boolean(
    'remote.log.copy.disable',
    false,
    'Stop uploading the topic. Its segments in the object store stay readable.',
  ),
  boolean(
    'remote.log.delete.on.disable',
    false,
    'Whether setting remote.storage.enable to false deletes what the object store has of the topic.',
  ),
  string(
    'remote.source',
    '',
    'Address of a topic in the object store of another cluster, whose records this topic shows; it cannot be written to.',
  ),
  boolean(
    'remote.storage.enable',
    false,
    'Whether closed segments are copied to the object store, so that the nodes need not keep them.',
  ),
  long('retention.bytes', -1, 'Size of a partition above which its oldest segments are deleted; -1: no limit.'),
  long('retention.ms', 604_800_000, 'Age at which records are deleted; -1: never.', { min: -1 }),
  string(
    'search.analyzer',
    'standard',
    'How search splits texts into words. english also reduces them to their stems; logs also splits at periods, colons and underscores. A change rebuilds the index.',
    { choices: ANALYZERS },
  ),
  boolean(
    'search.fold.accents',
    false,
    'Whether search ignores the accents of Latin letters. A change rebuilds the index.',
  ),
  boolean(
    'searchable',
    false,
    'Whether the topic has an index of its words and fields, on every node with a replica. Without it, search and SQL scan.',
  ),
  boolean(
    'columnar.enabled',
    false,
    'True has the effect of searchable=true, whatever that is set to. It is the name in the Rust server of the same name, whose other columnar.* settings are refused.',
  ),
  boolean(
    'document.ids',
    false,
    'Whether search and SQL count only the newest document of each _id. The first document with an id sets it to true, unless it is set to false.',
  ),
  int('segment.bytes', 1_073_741_824, 'Size at which a segment is closed and a new one is started.', {
    min: 1_048_576,
  }),
  int('segment.index.bytes', 10_485_760, 'Maximum size of the index of a segment.', { min: 4 }),
  long('segment.jitter.ms', 0, 'Maximum random reduction of segment.ms.', { min: 0 }),
  long('segment.ms', 604_800_000, 'Age at which a segment is closed.', { min: 1 }),
  string(
    'time.fields',
    '',
    'Fields whose numbers are times since 1970 in search, SQL and Iceberg, each with its unit s, ms, us or ns, such as @timestamp:s,request.start:ms.',
    {
      check: (value) =>
        parseTimeFields(value)
          ? undefined
          : 'a list of different fields, each with :s, :ms, :us or :ns, such as @timestamp:s',
    },
  ),
  unused(boolean('unclean.leader.election.enable', false, 'Raft elects no leader that lacks a committed record.')),
  boolean(
    'write.caching',
    false,
    'Whether records are acknowledged when a majority of the replicas has them in memory. A crash of a majority, or of the only replica, loses those that are not synced yet. Transactions and offsets are always synced.',
  ),
];

/**
 * The broker setting that provides the default of a topic setting (KIP-21, KIP-226). Topic settings that are missing
 * here have a fixed default.
 */
export const topicSynonyms: ReadonlyMap<string, string> = new Map([
  ['cleanup.policy', 'log.cleanup.policy'],
  ['compression.gzip.level', 'compression.gzip.level'],
  ['compression.lz4.level', 'compression.lz4.level'],
  ['compression.type', 'compression.type'],
  ['compression.zstd.level', 'compression.zstd.level'],
  ['delete.retention.ms', 'log.cleaner.delete.retention.ms'],
  ['file.delete.delay.ms', 'log.segment.delete.delay.ms'],
  ['flush.messages', 'log.flush.interval.messages'],
  ['flush.ms', 'log.flush.interval.ms'],
  ['index.interval.bytes', 'log.index.interval.bytes'],
  ['local.retention.bytes', 'log.local.retention.bytes'],
  ['local.retention.ms', 'log.local.retention.ms'],
  ['max.compaction.lag.ms', 'log.cleaner.max.compaction.lag.ms'],
  ['max.decompressed.message.bytes', 'max.decompressed.message.bytes'],
  ['max.message.bytes', 'message.max.bytes'],
  ['message.timestamp.after.max.ms', 'log.message.timestamp.after.max.ms'],
  ['message.timestamp.before.max.ms', 'log.message.timestamp.before.max.ms'],
  ['message.timestamp.type', 'log.message.timestamp.type'],
  ['min.cleanable.dirty.ratio', 'log.cleaner.min.cleanable.ratio'],
  ['min.compaction.lag.ms', 'log.cleaner.min.compaction.lag.ms'],
  ['min.insync.replicas', 'min.insync.replicas'],
  ['preallocate', 'log.preallocate'],
  ['remote.copy.interval.ms', 'log.remote.copy.interval.ms'],
  ['remote.copy.lag.bytes', 'log.remote.copy.lag.bytes'],
  ['remote.copy.lag.ms', 'log.remote.copy.lag.ms'],
  ['retention.bytes', 'log.retention.bytes'],
  ['retention.ms', 'log.retention.ms'],
  ['searchable', 'default.searchable'],
  ['segment.bytes', 'log.segment.bytes'],
  ['segment.index.bytes', 'log.index.size.max.bytes'],
  ['segment.jitter.ms', 'log.roll.jitter.ms'],
  ['segment.ms', 'log.roll.ms'],
  ['unclean.leader.election.enable', 'unclean.leader.election.enable'],
]);
