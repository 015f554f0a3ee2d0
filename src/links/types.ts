import type { NodeRequests } from '../api/index.ts';
import type { Clock, Logger, Random, Uuid } from '../base/index.ts';
import type { ClientEffects } from '../client/index.ts';
import type { ClusterNode } from '../cluster/index.ts';
import type { LiveConfig } from '../config/index.ts';
import type { GroupCoordinator } from '../coordinator/index.ts';
import type { Controller, MetadataView, TopicImage } from '../metadata/index.ts';
import type { ReplicaManager } from '../replication/index.ts';
import type { SourceEpoch } from './copier/source-epochs.ts';

/** The parts of a node that links use. */
export interface LinkServices {
  readonly nodeId: number;
  readonly metadata: MetadataView;
  readonly controller: Controller;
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
}

/** How to reach a source. */
export interface SourceAddress {
  /** Each as `host:port`. */
  readonly bootstrapServers: readonly string[];
  /** The name of a file with the login, which each node has; '' for none. */
  readonly credentials: string;
}

/** A link as `__meta` has it. It has no secrets. */
export interface Link extends SourceAddress {
  readonly name: string;
  readonly topicPatterns: readonly string[];
  /** For the whole cluster; 0: no limit. */
  readonly bytesPerSecond: number;
  /** Copying continues after records or tombstones that the source deleted before they were copied. */
  readonly acceptsGaps: boolean;
  /** What is synced besides records (`scopeOf`), and single topics that accept gaps (`gaps.ts`). */
  readonly options: Readonly<Record<string, string>>;
  /** '' if the source has none. */
  readonly sourceClusterId: string;
  readonly createdMs: number;
  /** The link has stored the departure of every group that has moved. Missing if release 0.3.0 has created it. */
  readonly hasDepartures?: boolean;
  readonly isPaused: boolean;
  /** For all topics without a state of their own. A link that has `ended` copies no new topics. */
  readonly ending: 'none' | 'promoting' | 'ended';
  /** The link ended by a failover. */
  readonly isFailover: boolean;
  /** How long the source must not get records before the promotion that waits now. */
  readonly quietMs: number;
}

/** `promoting` waits for the source to be quiet, and `stopping` for the fences in the logs. */
export type TopicState = 'copying' | 'paused' | 'promoting' | 'stopping' | 'promoted';

/** Where copying ended in a partition; see LinkNote.fence. */
export interface PartitionEnd {
  readonly endOffset: number;
  readonly sourceEndOffset: number;
  readonly splitOffsets: readonly number[];
  /** The leader epoch at the source of the last copied batch; missing if that is not known. */
  readonly lastEpoch?: SourceEpoch | undefined;
  /** Of a partition that was stopped at its failover; see {@link PartitionReport}. */
  readonly reason?: StopReason | null;
  readonly stopOffset?: number;
}

export interface Promotion {
  readonly promotedMs: number;
  /** By partition. */
  readonly partitions: readonly PartitionEnd[];
}

export interface LinkedTopic {
  readonly name: string;
  readonly state: TopicState;
  /** Undefined for a topic that was deleted after its promotion. */
  readonly image: TopicImage | undefined;
  /** ZERO_UUID if the source has no topic ids. */
  readonly sourceTopicId: Uuid;
  /** Stopping or promoted by a failover. */
  readonly isFailover: boolean;
  /** Set once all partitions are fenced, a moment before the state is `promoted`. */
  readonly promotion: Promotion | undefined;
}

/**
 * - `waiting`: for something that passes, such as an unreachable source;
 * - `stopped`: the copy would differ from the source;
 * - `offline`: no leader has answered.
 */
export type PartitionState = 'starting' | 'copying' | 'waiting' | 'paused' | 'stopped' | 'fenced' | 'offline';

/**
 * - `truncated`: the source has lost copied records. Only this one is final;
 * - `recreated`: the source's topic is another one of the same name;
 * - `deleted`, `tombstones`: the source has deleted records, or may have removed tombstones, before they were copied;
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
  /** The log start of the copy. `endOffset` is its committed end, and `sourceEndOffset` the high watermark there. */
  readonly startOffset: number;
  readonly lagRecords: number;
  /** Time since the copy had everything that the source had; 0 while it does. */
  readonly lagMs: number;
  readonly reason: StopReason | null;
  /** With a reason: the first offset that it concerns. */
  readonly stopOffset: number;
  /** Why it waits or is stopped, and what to do. */
  readonly message: string | null;
}

export interface TopicStatus extends LinkedTopic {
  /** By partition. */
  readonly partitions: readonly PartitionReport[];
}

/** Of the partitions of one link that a node leads. */
export interface LinkTotals {
  readonly copiedBytes: number;
  readonly acceptedGaps: number;
  readonly partitions: number;
  readonly waiting: number;
  readonly stopped: number;
  readonly lagRecords: number;
  readonly lagSeconds: number;
}

/** Something that the operator should know, such as a setting that is not copied. */
export interface LinkProblem {
  readonly kind: string;
  readonly subject: string;
  readonly message: string;
}

/** Copies everything but records. Runs for each link on the node of the controller. */
export interface LinkSync {
  readonly problems: readonly LinkProblem[];
  /**
   * Called before the fence of a promotion, when the source of these topics is quiet and all records are copied. Resolves with
   * undefined to go on, or with the reason to wait.
   */
  prepare(topics: readonly LinkedTopic[]): Promise<string | undefined>;
  close(): Promise<void>;
}
