import type { BufferPool, Clock, Limits, Logger, Random } from '../base/index.ts';
import type { Codecs } from '../codecs/index.ts';
import type { Disk } from './disk/disk.ts';
import type { RemoteHead } from './remote-head.ts';
import type { RemoteSegments } from './remote-segments.ts';
import type { LogError, LogId, LogSettings } from './types.ts';

/** Options of a node's logs. Sizes in bytes, times in milliseconds. */
export interface LogManagerOptions {
  readonly disk: Disk;
  /** The folder for the write-ahead log, which is moved there if it is elsewhere. Default: `disk`. */
  readonly walDisk?: Disk | undefined;
  /** Opens the folder in which the write-ahead log was before; undefined if it is missing. Default: none is found. */
  readonly findFolder?: (path: string) => Promise<Disk | undefined>;
  readonly clock: Clock;
  /** Other nodes must confirm the time, so the start expires no producers. */
  readonly hasPeers?: boolean;
  readonly random: Random;
  readonly logger: Logger;
  /**
   * Called once, after a failed write or sync that leaves the disk in an unknown state: the owner must stop the node.
   */
  readonly onFatal: (error: LogError) => void;
  /** Settings of logs found on disk until their owner opens them. Retention and compaction do not apply. */
  readonly defaultSettings: LogSettings;
  /** Cleans logs by the settings that they were given, until `setCurrentSettings` is called. Only for tests. */
  readonly trustsOwnSettings?: boolean;
  /**
   * False: acknowledge what the operating system has, without waiting for the disk. For comparison only. Default true.
   */
  readonly sync?: boolean;
  /**
   * Writes logs that grow fast past the page cache, which costs a fraction of the CPU; readers that lag behind
   * the memory tail then read from the disk. False: through the page cache, for slow disks and many late
   * readers. Default true.
   */
  readonly bypassPageCache?: boolean;
  /**
   * Whether large batches of logs that grow fast may be written directly to segments, with only a reference in the
   * write-ahead log. Needs `bypassPageCache`. Only for tests; called each time. Default: always.
   */
  readonly directSegmentWrites?: () => boolean;
  /**
   * Whether leaders commit the log start as an entry, which release 0.4 would take for a head of an object store.
   * Called each time. Default: never; each replica applies retention by itself.
   */
  readonly commitsLogStart?: () => boolean;
  /**
   * Reads what an object store has of a partition; `head` returns the newest committed one. Called when such records
   * are first needed, and again after the local start has moved. Without it, they cannot be read, and snapshots include
   * all local segments.
   */
  readonly openRemote?: ((id: LogId, head: () => RemoteHead) => RemoteSegments) | undefined;
  /** Whether background work yields when commits are late. Default false, for tools that have no clients. */
  readonly yieldsToCommits?: boolean;
  /** Memory for recent entries of all logs. Default 64 MiB. */
  readonly tailBytesMax?: number;
  /** Size of the write-ahead log on disk. Default 256 MiB. */
  readonly walBytesMax?: number;
  /** Free space that is kept for metadata and offsets; -1 for a size that suits the disk. Default: none. */
  readonly reserveBytes?: () => number;
  /** Size of one WAL file. Default 16 MiB. */
  readonly walSlotBytes?: number;
  /** Pool for the memory of entries, which may be shared with other modules. Default: a pool of its own. */
  readonly buffers?: BufferPool;
  /** Decompresses and compresses for compaction. Default: the event loop does. */
  readonly codecs?: Codecs;
  /**
   * Raft-only entries in a segment, all of which are in memory and in checkpoints. At this number, the next batch begins
   * a new segment, and a log without records forgets them. Default 1,000.
   */
  readonly raftOnlyEntriesMax?: number | undefined;
  /** Open segment files. Default 512. */
  readonly openFilesMax?: number;
  /** Reusable memory for reads from segments. Default 32 MiB. */
  readonly readBuffersBytesMax?: number;
  /**
   * Settings of retention, compaction and expiry. Called each time, so that they may change while the log is open.
   * Missing ones have Kafka's defaults.
   */
  readonly maintenance?: () => Partial<MaintenanceSettings>;
  /**
   * Limits for the producers that one log, and all logs together, remember, about 350 bytes each. Above them, those
   * idle longest are forgotten. Default 10,000 and 1,000,000.
   */
  readonly producersPerLogMax?: number;
  readonly producersMax?: number;
  /**
   * Runs a callback after the events that are already pending, so that appends of one turn share a write. Default
   * setImmediate; a simulator passes its own.
   */
  readonly defer?: (callback: () => void) => void;
  /** Default: DEFAULT_LIMITS. */
  readonly limits?: Limits | undefined;
}

/** Settings for all logs of a node; times in milliseconds. */
export interface MaintenanceSettings {
  /** Kafka's log.retention.check.interval.ms. */
  readonly retentionCheckMs: number;
  /** Kafka's log.cleaner.enable: whether logs are compacted. */
  readonly cleanerEnabled: boolean;
  /** Kafka's log.cleaner.backoff.ms. */
  readonly cleanerBackoffMs: number;
  /**
   * Kafka's log.cleaner.dedupe.buffer.size: memory for the keys of one pass, 27 bytes each. A log with more is
   * compacted in several passes.
   */
  readonly cleanerKeysBytesMax: number;
  /** Kafka's producer.id.expiration.ms and producer.id.expiration.check.interval.ms. */
  readonly producerExpirationMs: number;
  readonly producerCheckMs: number;
}

export const LOG_DEFAULTS = {
  tailBytesMax: 64 << 20,
  walBytesMax: 256 << 20,
  walSlotBytes: 16 << 20,
  readBuffersBytesMax: 32 << 20,
  producersPerLogMax: 10_000,
  producersMax: 1_000_000,
} as const;

export const DEFAULT_MAINTENANCE: MaintenanceSettings = {
  retentionCheckMs: 300_000,
  cleanerEnabled: true,
  cleanerBackoffMs: 15_000,
  cleanerKeysBytesMax: 128 << 20,
  producerExpirationMs: 86_400_000,
  producerCheckMs: 600_000,
};

/** Kafka's defaults of the topic settings that the log uses. */
export const DEFAULT_LOG_SETTINGS: LogSettings = {
  segmentBytesMax: 1 << 30,
  segmentMsMax: 7 * 24 * 3_600_000,
  segmentJitterMs: 0,
  indexIntervalBytes: 4096,
  indexBytesMax: 10 << 20,
  retentionMs: 7 * 24 * 3_600_000,
  retentionBytes: -1,
  cleanupDelete: true,
  cleanupCompact: false,
  minCleanableDirtyRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Number.MAX_SAFE_INTEGER,
  deleteRetentionMs: 24 * 3_600_000,
  fileDeleteDelayMs: 60_000,
  remoteEnabled: false,
  remoteCopyDisabled: false,
  localRetentionMs: 7 * 24 * 3_600_000,
  localRetentionBytes: -1,
};
