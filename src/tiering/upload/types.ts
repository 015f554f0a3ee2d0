import type { LRUCache } from 'lru-cache';
import type { Clock, Lane, Limits, Logger, Random } from '../../base/index.ts';
import type { TopicSettings } from '../../config/index.ts';
import type { LeaderEpoch, LogId, Offset, PartitionLog, RemoteHead, SegmentToUpload } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import type { Ledger } from '../../recovery-points/index.ts';
import type { AbortedTransactionRange, RemoteManifest, RemoteSegment } from '../format/index.ts';
import type { ObjectRemovals } from './object-removals.ts';
import type { PointServices } from './point-services.ts';
import type { StoreHealth } from './store-health.ts';
import type { UploadMetrics } from './upload-metrics.ts';

/** The part of RaftPartition that uploads need. */
export interface UploadedPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly isLeader: boolean;
  readonly leaderEpoch: LeaderEpoch;
  readonly settings: TopicSettings;
  /** The newest committed one. */
  readonly remoteHead: RemoteHead | undefined;
  readonly log: Pick<
    PartitionLog,
    | 'id'
    | 'failure'
    | 'logStartOffset'
    | 'localStartOffset'
    | 'deletedOffset'
    | 'highWatermark'
    | 'lastStableOffset'
    | 'compactedTo'
    | 'sizeBytes'
    | 'closeDueSegments'
    | 'copySegments'
    | 'extentFrom'
    | 'epochsIn'
    | 'read'
    | 'abortedTransactions'
  >;
  confirmLeadership(): Promise<boolean>;
  /** True: committed. False: this node no longer leads, and the next leader decides. */
  proposeRemoteHead(head: RemoteHead): Promise<boolean>;
  onStateChange(listener: () => void): () => void;
}

/** Settings of a node; they may change while it runs. */
export interface UploadSettings {
  /** How often to look for something to do, in milliseconds. */
  readonly intervalMs: number;
  /** Maximum number of partitions that are uploaded concurrently. */
  readonly partitionsMax: number;
  readonly bytesPerSecondMax: number;
  /** How often to look for orphans, in milliseconds. */
  readonly orphanSearchMs: number;
}

/** Whether the store gets more of a topic; else it only loses what expires. */
export function mayCopy({ remoteEnabled, remoteCopyDisabled }: TopicSettings): boolean {
  return remoteEnabled && !remoteCopyDisabled;
}

/**
 * Whether the log may have restored records that its own objects lack. Its next manifest hides that of the lost cluster,
 * so it needs them all. That includes the open segment, since each replica closes its segments at other offsets.
 */
export function awaitsFirstUpload({ settings, log, remoteHead: head }: UploadedPartition): boolean {
  if (head === undefined || (head.manifest !== '' && head.beginAt === undefined)) return false;
  return mayCopy(settings) && log.highWatermark > head.endOffset;
}

/**
 * Whether the log must be uploaded as a whole. Also after its policy has changed: segments that were compacted may lack
 * the tombstones for values in the store, so they cannot be appended to these.
 */
export function isCopiedWhole({ settings, log, remoteHead }: UploadedPartition): boolean {
  return settings.cleanupCompact || (mayCopy(settings) && log.compactedTo > (remoteHead?.endOffset ?? 0));
}

/** A partition's contents in the store, without the fields that follow from its name. */
export interface RemoteContents {
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** Ascending. */
  readonly segments: readonly RemoteSegment[];
}

export interface AgreedContents extends RemoteContents {
  readonly ledger?: Ledger | undefined;
}

/** Batches for an object: a segment of the log, or a part of another object. */
export interface UploadedRecords extends Pick<SegmentToUpload, 'baseOffset' | 'nextOffset' | 'sizeBytes' | 'read'> {
  readonly abortedTransactions: readonly AbortedTransactionRange[];
}

/** Shared by all partitions of a node. */
export interface UploadServices {
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly settings: () => UploadSettings;
  /** The settings of a topic that differ from the defaults. */
  readonly configsOf: (id: LogId) => Readonly<Record<string, string>>;
  /** Resolves with whether this node has every change of the settings. It may have been cut off when a retention was raised. */
  readonly confirmSettings: () => Promise<boolean>;
  /** The time by which records expire. This node's clock may be ahead. */
  readonly confirmedMs: () => number;
  /** See ExpiryLimits. */
  readonly neededFrom: (partition: UploadedPartition) => Offset;
  /** Whether the cluster was given the store, as by a recovery, and no other one has objected since this node started. */
  readonly hasTakenOver: () => boolean;
  readonly points: PointServices;
  /** See StoreCheck. */
  readonly check: {
    confirm(signal: AbortSignal): Promise<void>;
    confirmAgain(signal: AbortSignal): Promise<void>;
  };
  /** See ObjectWriter. Shared, because a partition can get a second uploader in one term. */
  readonly nextCounter: () => number;
  readonly health: StoreHealth;
  readonly lane: Lane;
  readonly manifests: LRUCache<string, RemoteManifest>;
  readonly removals: ObjectRemovals;
  readonly metrics: UploadMetrics;
  readonly limits: Limits;
}
