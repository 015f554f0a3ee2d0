import type { SchemaRules } from '../api/index.ts';
import type { TimeFields } from './time-fields.ts';

/** The source of a value, with the numbers of DescribeConfigs (ConfigSource). */
export const ConfigSource = {
  Topic: 1,
  DynamicBroker: 2,
  DynamicDefault: 3,
  Static: 4,
  Default: 5,
  DynamicBrokerLogger: 6,
  ClientMetrics: 7,
  Group: 8,
} as const;
export type ConfigSource = (typeof ConfigSource)[keyof typeof ConfigSource];

/** The types of resources that have settings, with Kafka's numbers (ConfigResource.Type). */
export const ResourceType = { Topic: 2, Broker: 4, BrokerLogger: 8, ClientMetrics: 16, Group: 32 } as const;
export type ResourceType = (typeof ResourceType)[keyof typeof ResourceType];

/** The value that a setting has under one of its names at one level. */
export interface SourcedValue {
  readonly name: string;
  readonly value: string | null;
  readonly source: ConfigSource;
}

/**
 * Topic settings that the log uses, in bytes and milliseconds. -1 means unlimited; Kafka's largest long becomes 2^63.
 */
export interface LogSettings {
  readonly segmentBytesMax: number;
  readonly segmentMsMax: number;
  readonly segmentJitterMs: number;
  readonly indexIntervalBytes: number;
  readonly indexBytesMax: number;
  readonly retentionMs: number;
  readonly retentionBytes: number;
  readonly cleanupDelete: boolean;
  readonly cleanupCompact: boolean;
  readonly minCleanableDirtyRatio: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly deleteRetentionMs: number;
  readonly fileDeleteDelayMs: number;
  /** Whether an object store gets a copy of the segments. */
  readonly remoteEnabled: boolean;
  /** Whether it keeps what it has, and gets nothing more. */
  readonly remoteCopyDisabled: boolean;
  /** Limits for copied segments on a node, as retentionMs and retentionBytes. */
  readonly localRetentionMs: number;
  readonly localRetentionBytes: number;
  /** Absent if records are synced before they are acknowledged. */
  readonly writeCaching?: WriteCaching | undefined;
}

/** Limits for the records of a partition that wait in memory; they are written when one is reached. */
export interface WriteCaching {
  readonly flushMs: number;
  readonly flushBytes: number;
  readonly flushRecords: number;
}

/** The settings of a topic that the log and the write path use. */
export interface TopicSettings extends LogSettings {
  readonly maxMessageBytes: number;
  /** Limit for each record of a compressed batch. */
  readonly decompressedRecordBytesMax: number;
  readonly timestampType: 'CreateTime' | 'LogAppendTime';
  readonly timestampBeforeMsMax: number;
  readonly timestampAfterMsMax: number;
  /** 'producer' keeps the codec of the producer; any other value is the codec to which batches are recompressed. */
  readonly compressionType: string;
  readonly minInsyncReplicas: number;
  /** Whether switching the object store off deletes what it has. */
  readonly remoteDeleteOnDisable: boolean;
  /** A closed segment is copied when it is this old, or when this many bytes follow it; -1: as the local retention. */
  readonly remoteCopyLagMs: number;
  readonly remoteCopyLagBytes: number;
  /** The open segment is copied too when nothing was for this long; -1: never. */
  readonly remoteCopyIntervalMs: number;
  /** The source of a read-only topic's records; '' for all other topics. */
  readonly remoteSource: string;
  /** A restore is filling or replacing the topic, so clients get a retriable error. */
  readonly isRestoring: boolean;
  /**
   * The topic is the copy of a link: it is read-only, and follows the log start of its source instead of a retention.
   */
  readonly isLinked: boolean;
  /** Absent if the topic validates no schemas. */
  readonly schemaRules?: SchemaRules | undefined;
  /** Absent unless iceberg.enable is set. */
  readonly iceberg?: IcebergSettings | undefined;
}

export interface IcebergSettings {
  readonly commitIntervalMs: number;
  readonly partitionBy: string;
  readonly snapshotRetentionMs: number;
  readonly timeFields?: TimeFields;
}

/** The values that were set at one level, for example for one topic or group, by name. */
export type Overrides = ReadonlyMap<string, string>;

/**
 * The current settings by Kafka's (or Chronik's) names: static ones from flags, environment and file; dynamic ones from
 * the metadata.
 */
export interface LiveConfig {
  /**
   * A numeric setting (INT, LONG, SHORT, DOUBLE) in the unit of its name. Of synonyms (log.retention.ms, .minutes,
   * .hours), the first one that is set counts, or else the default. Asserts that the name exists and has a numeric
   * value.
   */
  number(name: string): number;
  boolean(name: string): boolean;
  /** '' when there is no value. */
  string(name: string): string;
  list(name: string): readonly string[];
  /**
   * A security setting of a listener: its own value for a SASL mechanism, its own value, or the one for all listeners.
   */
  listenerText(listener: string, name: string, mechanism?: string): string;
  /** A setting with the prefix of the listener; undefined if it has none of its own. */
  ownListenerText(listener: string, name: string): string | undefined;
  /** The file that the value of `listenerText` came from, if a variable with _FILE named one. */
  listenerFile(listener: string, name: string): string | undefined;
  /** The settings as they would be with these dynamic ones of this broker. */
  withBrokerSettings(overrides: Overrides): LiveConfig;
  /** The dynamic settings of this broker's listeners, by their names as they were set. */
  dynamicListenerSettings(): Overrides;
  /** The effective settings of a topic: its overrides, or else the values of the broker. */
  topicSettings(overrides: Overrides): TopicSettings;
  /**
   * The effective value of a numeric setting of a group, e.g. consumer.session.timeout.ms: its override or else the
   * value of the broker, limited to the bounds that the broker sets.
   */
  groupNumber(overrides: Overrides, name: string): number;
  /** The effective value of any other setting of a group; '' when there is none. */
  groupText(overrides: Overrides, name: string): string;
  /** All levels at which a broker setting (or a synonym) has a value, the effective one first. */
  sources(name: string): readonly SourcedValue[];
  /** The dynamic defaults of the cluster, by name. */
  dynamicDefaults(): Overrides;
  /** Calls `listener` after each change of broker settings. Returns a function that removes it. */
  onChange(listener: () => void): () => void;
}

/**
 * The setting `remote.source` of a topic whose batches are being appended. This value keeps clients away, and the
 * objects in the store until all batches were read.
 */
export const RESTORING = 'restore';

/** Value of `remote.source` that closes a topic to clients until it is deleted, or found to have records. */
export const REPLACING = 'replace';

/** The topic setting with the recovery point of an unfinished `chronik restore`. */
export const RESTORE_POINT = 'restore.point';
