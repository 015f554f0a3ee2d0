import type { NodeRequests } from '../api/index.ts';
import type { Clock, Logger, Random, Uuid } from '../base/index.ts';
import type { ClientEffects, IamTokens } from '../client/index.ts';
import type { ClusterNode } from '../cluster/index.ts';
import type { LiveConfig } from '../config/index.ts';
import type { GroupCoordinator } from '../coordinator/index.ts';
import type { Controller, MetadataView, TopicImage } from '../metadata/index.ts';
import type { ReplicaManager } from '../replication/index.ts';
import type { SourceEpoch } from './mirror/source-epochs.ts';

/** The parts of a node that links use. */
export interface LinkServices {
  readonly nodeId: number;
  readonly metadata: MetadataView;
  readonly controller: Controller;
  /** Calls `remove` once the topic's Iceberg table has the waiting records. Rejects with ApiError if some are left. */
  readonly aroundDeletion: (topicId: Uuid, remove: () => Promise<void>) => Promise<void>;
  readonly calls: ClusterNode['calls'];
  readonly partitions: Pick<ReplicaManager, 'get' | 'waitForRoom'>;
  readonly groups: GroupCoordinator;
  readonly nodeRequests: NodeRequests;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Connects to a broker of a source. Undefined: over TCP. */
  readonly connect: ClientEffects['open'];
  /** Undefined: each client of a source signs its own tokens for Amazon MSK. */
  readonly iamTokens?: IamTokens;
}

/** How to reach a source. */
export interface SourceAddress {
  /** Each as `host:port`. */
  readonly bootstrapServers: readonly string[];
  /** Name of a credentials file that each node has; '' for none. */
  readonly credentials: string;
  /** The only cluster to talk to; missing while it is not known yet. */
  readonly sourceClusterId?: string;
}

/** A link as stored in `__meta`. Contains no secrets. */
export interface Link extends SourceAddress {
  readonly name: string;
  readonly topicPatterns: readonly string[];
  /** Rate limit for the whole cluster; 0: no limit. */
  readonly bytesPerSecond: number;
  /** Mirroring continues after records or tombstones that the source deleted before they were mirrored. */
  readonly acceptsGaps: boolean;
  /** What is synced besides records (`scopeOf`), and single topics that accept gaps (`gaps.ts`). */
  readonly options: Readonly<Record<string, string>>;
  /** The source's cluster id; '' if it has none. */
  readonly sourceClusterId: string;
  readonly createdMs: number;
  /** Whether the link has stored the move of every group that has moved. Missing if created by release 0.3.0. */
  readonly hasDepartures?: boolean;
  readonly isPaused: boolean;
  /** Promotion state of all topics without a state of their own. A link that has `ended` mirrors no new topics. */
  readonly ending: 'none' | 'promoting' | 'ended';
  /** The link ended by a failover. */
  readonly isFailover: boolean;
  /** How long the source must have received no records before the pending promotion. */
  readonly quietMs: number;
  /** Counts the operator's actions, so that a repeated promotion differs from a cancelled one. Missing before the first. */
  readonly actions?: number;
}

/** `promoting` waits for the source to be quiet, and `stopping` for the fences in the logs. */
export type TopicState = 'copying' | 'paused' | 'promoting' | 'stopping' | 'promoted';

/** Where mirroring ended in a partition; see LinkNote.fence. */
export interface PartitionEnd {
  readonly endOffset: number;
  readonly sourceEndOffset: number;
  readonly splitOffsets: readonly number[];
  /** The leader epoch at the source of the last mirrored batch; missing if that is not known. */
  readonly lastEpoch?: SourceEpoch | undefined;
  /** Set if the partition was stopped at its failover; see {@link PartitionReport}. */
  readonly reason?: StopReason | null;
  readonly stopOffset?: number;
}

export interface Promotion {
  readonly promotedMs: number;
  /** Indexed by partition. */
  readonly partitions: readonly PartitionEnd[];
}

export interface LinkedTopic {
  readonly name: string;
  readonly state: TopicState;
  /** Undefined for a topic that was deleted after its promotion. */
  readonly image: TopicImage | undefined;
  /** ZERO_UUID if the source has no topic ids. */
  readonly sourceTopicId: Uuid;
  /** Whether a failover made the topic `stopping` or `promoted`. */
  readonly isFailover: boolean;
  /** Set once all partitions are fenced, a moment before the state is `promoted`. */
  readonly promotion: Promotion | undefined;
  /** The first partition that the source added after the mirror was created, if any. */
  readonly firstAdded?: number | undefined;
}

/**
 * - `waiting`: for a transient problem to end, such as an unreachable source;
 * - `stopped`: the mirror would differ from the source;
 * - `offline`: no leader has responded.
 */
export type PartitionState = 'starting' | 'copying' | 'waiting' | 'paused' | 'stopped' | 'fenced' | 'offline';

/**
 * - `truncated`: the source has lost mirrored records. Only this one is final;
 * - `recreated`: the source's topic is another one of the same name;
 * - `deleted`, `tombstones`: the source has deleted records, or may have removed tombstones, before they were mirrored;
 * - `format`: message format 0 or 1;
 * - `invalid`: a batch is damaged or too large.
 */
export type StopReason = 'truncated' | 'recreated' | 'deleted' | 'tombstones' | 'format' | 'invalid';

/** The state of a partition, from its leader. Unknown numbers are -1. */
export interface PartitionReport extends PartitionEnd {
  readonly partition: number;
  readonly state: PartitionState;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The mirror's log start. `endOffset` is its committed end, and `sourceEndOffset` the source's high watermark. */
  readonly startOffset: number;
  readonly lagRecords: number;
  /** Time since the mirror last had all records of the source; 0 while it does. */
  readonly lagMs: number;
  readonly reason: StopReason | null;
  /** The first offset that `reason` applies to. */
  readonly stopOffset: number;
  /** Why the partition waits or is stopped, and what to do. */
  readonly message: string | null;
}

export interface TopicStatus extends LinkedTopic {
  /** Indexed by partition. */
  readonly partitions: readonly PartitionReport[];
}

/** Totals for the partitions of one link that a node leads. */
export interface LinkTotals {
  readonly copiedBytes: number;
  readonly acceptedGaps: number;
  readonly partitions: number;
  readonly waiting: number;
  readonly stopped: number;
  readonly lagRecords: number;
  readonly lagSeconds: number;
}

/** Something that the operator should know, such as a setting that is not mirrored. */
export interface LinkProblem {
  readonly kind: string;
  readonly subject: string;
  readonly message: string;
}

/** Mirrors everything but records. Runs for each link on the node of the controller. */
export interface LinkSync {
  readonly problems: readonly LinkProblem[];
  /**
   * Called before the fence of a promotion, when the source of these topics is quiet and all records are mirrored.
   * Resolves with undefined to go on, or with the reason to wait.
   */
  prepare(topics: readonly LinkedTopic[]): Promise<string | undefined>;
  close(): Promise<void>;
}
