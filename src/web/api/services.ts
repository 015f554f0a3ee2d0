import type { AuditActor, AuditChange, ClusterFacts, DiagnosisInput, UploadState } from '../../api/index.ts';
import type { Logger } from '../../base/index.ts';
import type { KafkaClient } from '../../client/index.ts';
import type { AnalyzerName, LiveConfig, TimeFields } from '../../config/index.ts';
import type { Traffic } from '../../object-store/index.ts';
import type { SchemaSource } from '../../schemas/index.ts';
import type { ClientConnections, CommitTime, GroupJoin, LagSample, ShareDeliveries } from './group-facts.ts';
import type { MissingHistory, NodeHistory } from './history.ts';
import type { IcebergQuestions } from './iceberg.ts';
import type { Instances } from './instances.ts';
import type { NodeFacts } from './parent-messages.ts';
import type { PeerReadQuestions } from './peer-reads.ts';
import type { SavedQueryQuestions } from './saved-queries.ts';
import type { SearchablePartition } from './searchable.ts';
import type { RemoteUser, SessionQuestions } from './session-questions.ts';
import type { SetupQuestions } from './setups.ts';
import type { VectorQuestions } from './vectors.ts';

export interface StoreRequest {
  /** Nobody waits for a `refill` of the disk. */
  readonly kind: 'upload' | 'read' | 'refill';
  readonly bytes: number;
}

/** The server process that this web process belongs to. */
export interface LocalNode {
  readonly facts: NodeFacts;
  /**
   * Requests data from the server that no Kafka API returns; `NodeQuestions` lists the requests. Rejects if the server
   * cannot respond, or if `user` is not authorized. Without a user, the web process asks on its own behalf.
   */
  ask<Name extends keyof NodeQuestions>(
    name: Name,
    parameter: NodeQuestions[Name]['parameter'],
    user?: RemoteUser,
  ): Promise<NodeQuestions[Name]['answer']>;
}

/** A resource in a permission check. A null name means the cluster, or any resource of the kind. */
export type AskedResource = readonly [kind: 'Cluster' | 'Topic' | 'Group' | 'TransactionalId', name: string | null];

/** Requests to the server process, each with its parameter and response, which are sent as JSON. */
export interface NodeQuestions
  extends SavedQueryQuestions,
    SessionQuestions,
    SetupQuestions,
    IcebergQuestions,
    PeerReadQuestions,
    VectorQuestions {
  /** `notReady` is null if the node serves Kafka clients, and otherwise the reason as a sentence. */
  readonly health: { readonly parameter: null; readonly answer: { readonly notReady: string | null } };
  /** Members and impaired partitions. Waits up to 2 s for nodes that do not respond. */
  readonly clusterStatus: { readonly parameter: null; readonly answer: ClusterFacts };
  /** The topics that a restore keeps closed to clients. */
  readonly closedTopics: { readonly parameter: null; readonly answer: NonNullable<DiagnosisInput['closed']> };
  /** Whether the user may change the cluster itself, such as its members. */
  readonly mayChangeCluster: { readonly parameter: null; readonly answer: boolean };
  /**
   * For each resource, the names of the operations that the ACLs allow the user. The check is not written to the audit
   * log.
   */
  readonly permissions: {
    readonly parameter: readonly AskedResource[];
    readonly answer: { readonly principal: string; readonly operations: readonly (readonly string[])[] };
  };
  /** Returns the link of each named topic that is a read-only mirror. */
  readonly linksOfTopics: {
    readonly parameter: readonly string[];
    readonly answer: readonly (readonly [topic: string, link: string])[];
  };
  /** Metrics of every node for the last hour. Waits up to 2 s for nodes that do not respond. */
  readonly history: { readonly parameter: null; readonly answer: readonly (NodeHistory | MissingHistory)[] };
  /** Times of a group's offset commits. Empty if its coordinator does not respond. */
  readonly commitTimes: { readonly parameter: string; readonly answer: readonly CommitTime[] };
  /** The latest joins of new members, from all nodes that coordinated the group. */
  readonly groupJoins: { readonly parameter: string; readonly answer: readonly GroupJoin[] };
  /** The groups whose last member left after `afterMs`, with that time. `group` null: all groups. */
  readonly emptiedGroups: {
    readonly parameter: { readonly group: string | null; readonly afterMs: number };
    readonly answer: readonly (readonly [group: string, sinceMs: number])[];
  };
  /** Filters topic names to those that support a search index, but have it disabled. */
  readonly unsearchableTopics: { readonly parameter: readonly string[]; readonly answer: readonly string[] };
  /** The analyzer of a topic. A user who may search it need not have the right to describe its settings. */
  readonly analyzer: { readonly parameter: string; readonly answer: AnalyzerName };
  /** The setting `time.fields` of a topic. */
  readonly timeFields: { readonly parameter: string; readonly answer: TimeFields };
  /** A group's lag in the last hour, from all nodes that coordinated it. Includes topics that the user may not see. */
  readonly lagSamples: { readonly parameter: string; readonly answer: readonly LagSample[] };
  /** In-flight records of a share group. Omits the partitions of nodes that do not respond. */
  readonly shareDeliveries: { readonly parameter: string; readonly answer: readonly ShareDeliveries[] };
  /** Upload progress of a topic's partitions to the object store. Omits those whose leaders do not respond. */
  readonly copyStates: { readonly parameter: string; readonly answer: readonly UploadState[] };
  /** Adds entries to the audit, for changes that no broker recognizes as such. */
  readonly recordChanges: {
    readonly parameter: { readonly actor: AuditActor; readonly changes: readonly AuditChange[] };
    readonly answer: null;
  };
  /** The partitions that this node must index: those of some topics, or all. */
  readonly searchable: {
    readonly parameter: readonly string[] | null;
    readonly answer: readonly SearchablePartition[];
  };
  /** The files in a partition's folder on its leader's node, and the revision of its log. Null if it has none to copy. */
  readonly leaderParts: {
    readonly parameter: {
      readonly leaderId: number;
      readonly topic: string;
      readonly partition: number;
      readonly folder: string;
    };
    readonly answer: { readonly nodeId: number; readonly revision: string; readonly names: readonly string[] } | null;
  };
  /** The same for a query, with each partition as its leader describes it. A leader that does not answer is left out. */
  readonly ledParts: {
    readonly parameter: { readonly topic: string; readonly topicId: string; readonly partitions: readonly number[] };
    readonly answer: readonly {
      readonly nodeId: number;
      readonly led: SearchablePartition;
      readonly names: readonly string[];
    }[];
  };
  /** As `partChunk`, but null only if the node does not answer. */
  readonly partRange: {
    readonly parameter: VectorQuestions['vectorChunk']['parameter'];
    readonly answer: { readonly answer: string | null } | null;
  };
  /** Answers when the node's rate limits allow a request for so many bytes of parts to the object store. */
  readonly storeTurn: { readonly parameter: StoreRequest; readonly answer: null };
  /** Adds such requests to the node's metrics. */
  readonly storeTraffic: { readonly parameter: readonly Traffic[]; readonly answer: null };
  readonly partChunk: VectorQuestions['vectorChunk'];
  /** Sends a read-only Kafka request to a node, with this node's permissions. Returns the response in Base64. */
  readonly relay: {
    readonly parameter: {
      readonly nodeId: number;
      readonly api: 'Metadata' | 'Fetch' | 'ListOffsets';
      readonly version: number;
      readonly request: unknown;
    };
    readonly answer: string;
  };
  /** Connections of Kafka clients to all nodes that respond. */
  readonly connections: { readonly parameter: null; readonly answer: ClientConnections };
  /** Clients that send metrics (KIP-714), or one of them with its metrics; null if there is none of that id. */
  readonly clientMetrics: { readonly parameter: string | null; readonly answer: object | null };
  /** For each partition of a topic (its id) on this node: the records before this offset are in segment files. */
  readonly flushedOffsets: { readonly parameter: string; readonly answer: Readonly<Record<number, number>> };
}

/** Process-wide services, shared by all users. */
export interface WebHost {
  readonly facts: NodeFacts;
  /** Access to the node without permission checks. Routes use `request.services.node`. */
  readonly ownNode: LocalNode;
  readonly schemas: SchemaSource;
  readonly config: LiveConfig;
  readonly logger: Logger;
  /** Threads and limits that several modules share. */
  readonly shared: Instances<WebHost>;
}

/** Services available to a request. Without authentication, all requests share one instance. */
export interface WebServices extends Pick<WebHost, 'schemas' | 'config' | 'logger'> {
  readonly host: WebHost;
  /** Undefined without authentication. */
  readonly user?: RemoteUser | undefined;
  readonly node: LocalNode;
  /** Authenticated as the user, so that the brokers apply the ACLs. */
  readonly kafka: KafkaClient;
  /** Per-user caches and background work. */
  readonly own: Instances<WebServices>;
}
