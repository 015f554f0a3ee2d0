import type { DiagnosisInput } from '../api/index.ts';
import type { AuditLog } from '../audit/index.ts';
import type { BufferPool, Clock, Logger, LogLevels, Random, Uuid } from '../base/index.ts';
import type { Codecs } from '../codecs/index.ts';
import type { LiveConfig } from '../config/index.ts';
import type { TransactionParticipant } from '../coordinator/index.ts';
import type { Controller, MetadataView, NewTopic } from '../metadata/index.ts';
import type { DescribeGroupProgressResponseInput } from '../protocol/generated/describe-group-progress.ts';
import type { PartitionDirectory } from '../replication/index.ts';
import type { Transport } from '../transport/index.ts';
import type { ListedBrokers } from './cluster/listed-brokers.ts';
import type { MetadataQuorum } from './cluster/metadata-quorum.ts';
import type { FetchSessionCache } from './fetch/session-cache.ts';
import type { LeaderContact } from './partitions/leader-contact.ts';
import type { LinkRequests } from './requests/link-requests.ts';
import type { SchemaValidation } from './schemas/schema-validation.ts';
import type { ClientQuotas } from './security/client-quotas.ts';
import type { ClusterAcls } from './security/cluster-acls.ts';
import type { ClusterUsers } from './security/cluster-users.ts';
import type { DelegationTokens } from './security/delegation-tokens.ts';
import type { ClientTelemetry } from './telemetry/client-telemetry.ts';
import type { TopicTraffic } from './topic-traffic.ts';

/** The services of the broker, with the state that belongs to the broker itself. */
export interface HandlerServices extends BrokerServices {
  readonly fetchSessions: FetchSessionCache;
  readonly leaderContact: LeaderContact;
  readonly listedBrokers: ListedBrokers;
  readonly quorum: MetadataQuorum;
  readonly telemetry: ClientTelemetry;
  readonly traffic: TopicTraffic;
  /** Undefined without an authorizer: everyone may do everything. */
  readonly acls?: ClusterAcls | undefined;
  readonly users: ClusterUsers;
  readonly tokens: DelegationTokens;
  readonly clientQuotas: ClientQuotas;
  /** Serve consumers from replicas that do not lead (KIP-392). */
  readonly followerReads: boolean;
  /** The directory whose partitions DescribeLogDirs reports; '' when everything is in memory. */
  readonly dataDir: string;
}

/** Services that every handler may use. One instance for each server, never global. */
export interface BrokerServices {
  readonly nodeId: number;
  readonly config: LiveConfig;
  readonly metadata: MetadataView;
  readonly controller: Controller;
  /** Undefined: changes are not recorded. */
  readonly audit?: AuditLog | undefined;
  /** Completes a new topic that shows records of another cluster (remote.source). Undefined without an object store. */
  readonly attachTopic?: ((topic: NewTopic) => Promise<NewTopic>) | undefined;
  /** Set by `Broker.readGroupProgressFrom`. Returns undefined while the node starts. */
  readonly groupProgress?: (
    groupId: string,
  ) =>
    | Promise<
        Pick<DescribeGroupProgressResponseInput, 'commitTimes' | 'lagSamples' | 'deliveries' | 'joins' | 'emptySinceMs'>
      >
    | undefined;
  /** Set by `Broker.readHealthFrom`. Returns undefined while the node starts. */
  readonly health?: (includeLoads: boolean) => Promise<DiagnosisInput> | undefined;
  /** Set by `Broker.deleteTopicsThrough`. Calls `remove` after about `waitMs` at most. Undefined while the node starts. */
  readonly aroundDeletion?: (topicId: string, waitMs: number, remove: () => Promise<void>) => Promise<void> | undefined;
  /** Measures the search indexes and vectors of this node. Undefined if it has no data folder. */
  readonly indexSizes?: { measure(): Promise<(topicId: Uuid, partition: number) => number> } | undefined;
  /** Loads the code of links at its first call. */
  readonly links?: (() => Promise<LinkRequests>) | undefined;
  readonly codecs: Codecs;
  /** For topics that validate schemas. */
  readonly schemas: SchemaValidation;
  readonly partitions: PartitionDirectory;
  /** To be asked before a batch of a transaction is appended. */
  readonly transactionParticipant: TransactionParticipant;
  /** Connection to the other nodes; undefined: this node runs alone. */
  readonly transport?: Transport | undefined;
  /** The node whose further event loop this broker is. */
  readonly owner?: number | undefined;
  /** The ids of the other event loops of this node that serve clients. */
  readonly otherLoops?: (() => readonly number[]) | undefined;
  /** Has the listeners read key and trust stores that have changed. */
  readonly renewCertificates?: () => void;
  /** The id of a node's data folder, if it is known. */
  readonly directoryIdOf?: (nodeId: number) => Uuid | undefined;
  /** Buffers for large requests, possibly shared with other modules. Default: a pool of the broker's own. */
  readonly buffers?: BufferPool;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The levels of all loggers of this server, including `logger`. */
  readonly logLevels: LogLevels;
}
