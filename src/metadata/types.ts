import type { Uuid } from '../base/index.ts';
import type { RemoteHead } from '../log/index.ts';
import type { NodeId, Term } from '../raft/index.ts';

/**
 * The feature levels that a release supports. A level determines what is written to `__meta` and sent between nodes.
 */
export interface FeatureLevels {
  readonly min: number;
  readonly max: number;
}

export interface BrokerImage {
  readonly nodeId: NodeId;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  /** Addresses for clients by the names of the listeners; see `brokerFor`. */
  readonly listeners?: ReadonlyMap<string, { readonly host: string; readonly port: number }>;
}

export interface PartitionImage {
  readonly partition: number;
  /** The preferred leader first. During a reassignment, the new replicas and then those that will be removed. */
  readonly replicas: readonly NodeId[];
  readonly isr: readonly NodeId[];
  /** -1 while there is no leader. */
  readonly leaderId: NodeId | -1;
  readonly leaderEpoch: Term;
  /**
   * Only during a reassignment: which of `replicas` are being added and which will be removed. As in Kafka (KIP-455).
   */
  readonly addingReplicas?: readonly NodeId[];
  readonly removingReplicas?: readonly NodeId[];
}

export interface TopicImage {
  readonly name: string;
  readonly id: Uuid;
  readonly internal: boolean;
  readonly partitions: readonly PartitionImage[];
  /** Only settings of the topic itself, no defaults. */
  readonly configs: ReadonlyMap<string, string>;
}

/**
 * The metadata as this node has applied it: read locally, never over the network. Returned objects are immutable and
 * are replaced on a change, so everything that is read in one turn of the event loop is consistent.
 */
export interface MetadataView {
  readonly clusterId: string;
  /**
   * The level that all members support. Check it before writing or sending anything that an older release does not
   * know.
   */
  readonly featureLevel: number;
  /** The levels that this node supports. */
  readonly featureLevelsKnown: FeatureLevels;
  /** -1 while the metadata has no leader. */
  readonly controllerId: NodeId | -1;
  /** Brokers that clients may be sent to; does not include fenced ones. */
  readonly brokers: ReadonlyMap<NodeId, BrokerImage>;
  /** Registered brokers that clients are not sent to: not serving yet, stopping, or not heard from. */
  readonly fencedBrokers: ReadonlyMap<NodeId, BrokerImage>;
  topic(name: string): TopicImage | undefined;
  topicById(id: Uuid): TopicImage | undefined;
  /** See NewTopic.firstHeads. */
  firstHead?(topicId: Uuid, partition: number): RemoteHead | undefined;
  /** Sorted by name. */
  topics(): readonly TopicImage[];
  /** Dynamic settings of one resource (type as in Kafka: 2 topic, 4 broker, 32 group; name '' = cluster default). */
  dynamicConfigs(resourceType: number, resourceName: string): ReadonlyMap<string, string>;
  /** Names of the resources of a type that have dynamic configuration. */
  configuredResources(resourceType: number): readonly string[];
  /** Calls the listener after every applied change. */
  onChange(listener: (change: MetadataChange) => void): () => void;
}

export type MetadataChange =
  | { readonly kind: 'topic-created' | 'topic-deleted' | 'partitions-added'; readonly topic: TopicImage }
  | { readonly kind: 'configs-changed'; readonly resourceType: number; readonly resourceName: string }
  | { readonly kind: 'leader-changed'; readonly topic: string; readonly partition: number }
  /** The assignment of a partition changed: a reassignment started or completed, or a replica has to be rebuilt. */
  | { readonly kind: 'partition-moved'; readonly topic: TopicImage; readonly partition: number }
  /** Members were added, removed, fenced or unfenced, or their data changed. */
  | { readonly kind: 'brokers-changed' }
  /** The state was replaced with a snapshot: everything may be different. */
  | { readonly kind: 'replaced' };

/** An error with Kafka's error code. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly code: number;
  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

export interface NewTopic {
  readonly name: string;
  /** -1: the default. */
  readonly numPartitions: number;
  /** -1: the default. */
  readonly replicationFactor: number;
  /** Empty: placed by the cluster. */
  readonly assignments: ReadonlyMap<number, readonly NodeId[]>;
  readonly configs: ReadonlyMap<string, string | null>;
  /** The id of a restored topic. Default: a new id. */
  readonly id?: Uuid | undefined;
  /** For each partition, the part in the object store that precedes its local log. */
  readonly firstHeads?: readonly (RemoteHead | null)[] | undefined;
  /** The topic has existed with these settings and partitions, so limits that a topic can outgrow do not apply. */
  readonly isRestored?: boolean | undefined;
}

export interface AlterConfigsOptions {
  readonly validateOnly: boolean;
  /** The settings from which the new ones were calculated, null for one that was not set. Default: none. */
  readonly basis?: ReadonlyMap<string, string | null>;
}

/**
 * Changes the metadata: each call is validated, proposed to `__meta`, and resolves when it is applied on this node.
 * Refusals reject with ApiError.
 */
export interface Controller {
  createTopic(topic: NewTopic, options: { validateOnly: boolean; internal?: boolean }): Promise<TopicImage>;
  /** `onlyMirror` refuses a topic that is not, or no longer, the read-only copy of a link. */
  deleteTopic(id: Uuid, options?: { onlyMirror?: boolean }): Promise<void>;
  createPartitions(
    name: string,
    count: number,
    assignments: readonly (readonly NodeId[])[] | null,
    options: { validateOnly: boolean },
  ): Promise<void>;
  /**
   * Resolves when this node has applied everything that the controller knew at the time of the call. For callers whose
   * decision depends on what exists.
   */
  catchUp(): Promise<void>;
  /**
   * A null value deletes the key. The values must be validated and merged already. Resolves to false, without a change,
   * if the current settings differ from `basis`.
   */
  alterConfigs(
    resourceType: number,
    resourceName: string,
    changes: ReadonlyMap<string, string | null>,
    options: AlterConfigsOptions,
  ): Promise<boolean>;
  /** Raises the feature level to one that all members support. Older releases cannot be used after that. */
  finalize(level: number, options: { validateOnly: boolean }): Promise<void>;
  /** Returns a block of producer ids that were never allocated before, not even before a restart. */
  allocateProducerIds(count: number): Promise<{ readonly first: number; readonly count: number }>;
  /**
   * AlterPartitionReassignments: resolves when the new targets are in the metadata, long before the replicas are
   * copied. `null` cancels. Returns one outcome for each move, in order; the whole call rejects only without a
   * controller.
   */
  reassign(moves: readonly PartitionMove[], options?: ReassignOptions): Promise<readonly PartitionOutcome[]>;
  /** ListPartitionReassignments, from this node's metadata. */
  listReassignments(): readonly Reassignment[];
  /**
   * ElectLeaders: transfers leadership to the preferred replica if that is in sync, and waits for it. `null`: all
   * partitions that their preferred replica does not lead. 'unclean' is refused: Raft never elects a replica that lacks
   * committed records.
   */
  electLeaders(
    kind: 'preferred' | 'unclean',
    partitions: readonly TopicPartition[] | null,
    timeoutMs: number,
  ): Promise<readonly PartitionOutcome[]>;
  /** Transfers leadership to `nodeId` and waits for it. Rejects with ApiError. */
  transferLeader(partition: TopicPartition, nodeId: NodeId, timeoutMs: number): Promise<void>;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface PartitionMove extends TopicPartition {
  /** The preferred leader first; null cancels the reassignment in progress. */
  readonly replicas: readonly NodeId[] | null;
}

export interface ReassignOptions {
  readonly allowReplicationFactorChange?: boolean;
  /** The cluster has chosen the replicas. Those that a user chooses are left alone by the balancer. */
  readonly isPlanned?: boolean;
  /** Refuses the move of a partition that a user has placed. */
  readonly keepsPlacements?: boolean;
}

/** The result for one partition of a request: a Kafka error code, 0 for success. */
export interface PartitionOutcome extends TopicPartition {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** A reassignment in progress, with Kafka's fields. */
export interface Reassignment extends TopicPartition {
  readonly topicId: Uuid;
  /** The new replicas, then those that will be removed. */
  readonly replicas: readonly NodeId[];
  readonly addingReplicas: readonly NodeId[];
  readonly removingReplicas: readonly NodeId[];
}
