import type { AddressInfo } from 'node:net';
import type { AclOperation, AclResource, AnyApiHandler, Principal } from '../api/index.ts';
import { auditedHandlers } from '../audit/index.ts';
import { type AssertionError, assert, BufferPool } from '../base/index.ts';
import type { ListenerOptions } from '../config/index.ts';
import { aclPolicy } from '../security/index.ts';
import { ListedBrokers } from './cluster/listed-brokers.ts';
import { MetadataQuorum } from './cluster/metadata-quorum.ts';
import { FetchSessionCache } from './fetch/session-cache.ts';
import { createHandlers } from './handlers/index.ts';
import { RequestMetrics } from './metrics.ts';
import type { MakeClientListener } from './network/client-socket.ts';
import { type ConnectionLimits, readLimits } from './network/limits.ts';
import type { ListenAddress } from './network/listener.ts';
import type { ServedListener } from './network/served-listener.ts';
import { NetworkServer } from './network/server.ts';
import { serveLivenessChecks } from './partitions/elections.ts';
import { LeaderContact } from './partitions/leader-contact.ts';
import type { Authorizer } from './requests/authorizer.ts';
import { type BrokerConnection, connectionFacts } from './requests/connection-facts.ts';
import { RequestFailures } from './requests/failures.ts';
import type { TransportRequests } from './requests/node-requests.ts';
import type { Quotas } from './requests/quotas.ts';
import { RepeatedLookups } from './requests/repeated-lookups.ts';
import { buildRoutes } from './requests/routes.ts';
import { RequestSteps } from './requests/steps.ts';
import { ClientQuotas } from './security/client-quotas.ts';
import { ClusterAcls } from './security/cluster-acls.ts';
import { ClusterUsers } from './security/cluster-users.ts';
import { ConsoleSessions } from './security/console-sessions.ts';
import { DelegationTokens } from './security/delegation-tokens.ts';
import { type PasswordCheck, ServedListeners } from './security/served-listeners.ts';
import { StatedAddresses } from './security/stated-addresses.ts';
import { type PartitionDeliveries, partitionDeliveries } from './share/partition-deliveries.ts';
import { ShareGroups, type ShareOptions } from './share/share-groups.ts';
import { ClientTelemetry } from './telemetry/client-telemetry.ts';
import { TopicTraffic } from './topic-traffic.ts';
import type { BrokerServices, HandlerServices } from './types.ts';

export interface BrokerOptions {
  /** The address of a single listener without encryption and authentication. */
  readonly address: ListenAddress;
  /** Replaces `address`. */
  readonly listeners?: readonly Pick<ListenerOptions, 'name' | 'protocol' | 'address'>[];
  /** Accepts client connections by other means than TCP at the first address. */
  readonly makeListener?: MakeClientListener;
  /** The directory that DescribeLogDirs reports; '' (or absent) when everything is in memory. */
  readonly dataDir?: string;
  /** While this returns a reason, each request closes its connection, so that clients use other nodes. */
  readonly outOfService?: () => string | undefined;
  /** Whether other nodes may have newer metadata that this one cannot get. See RepeatedLookups. */
  readonly isCutOff?: () => boolean;
  /** Serve consumers from replicas that do not lead (KIP-392); true if absent. */
  readonly followerReads?: boolean;
  /** Decides what clients may do. Default: ACLs if authorizer.class.name is set, else nobody decides. */
  readonly authorizer?: Authorizer;
  /** Slows down clients that ask for too much; none if absent. */
  readonly quotas?: Quotas;
  /** Overrides the limits of the configuration, for tests and embedding. */
  readonly limits?: Partial<ConnectionLimits>;
  /** The handlers of other modules, such as the coordinators. */
  readonly handlers?: readonly AnyApiHandler[];
  /** Serves the consumers of share groups; if absent, there are none. */
  readonly share?: ShareOptions;
  /** Requests of other nodes, which get the same handlers as those of clients. */
  readonly nodeRequests?: TransportRequests;
  /** Replaces handlers, for tests. */
  readonly replaceHandlers?: (handlers: readonly AnyApiHandler[]) => readonly AnyApiHandler[];
  /** Called when an invariant of this process is broken and the node must stop. If absent, the error is rethrown. */
  readonly onFatal?: (error: AssertionError) => void;
}

/** A user who has authenticated without a Kafka connection. */
type OutsideUser = Pick<Principal, 'name' | 'groups'> & { readonly host: string };

interface Logins {
  readonly users: Pick<ClusterUsers, 'hasPassword' | 'passwordsOf' | 'secret' | 'sha256Credentials'>;
  readonly sessions: ConsoleSessions;
  readonly addresses: Pick<StatedAddresses, 'key'>;
}

/** The Kafka server of a node: its listener, connections and handlers. */
export interface Broker {
  /**
   * Binds the addresses, calls `announce` with them, and serves after that. Clients that connect earlier wait: they
   * would see a cluster that is still being created. Resolves with the first address; rejects with the system's error
   * if it can't be bound, or with the error of `announce`.
   */
  listen(announce?: (addresses: readonly AddressInfo[]) => Promise<void>): Promise<AddressInfo>;
  /** Undefined before `listen`. */
  readonly address: AddressInfo | undefined;
  readonly metrics: RequestMetrics;
  readonly traffic: TopicTraffic;
  /** The metrics that clients send. */
  readonly telemetry: ClientTelemetry;
  /** The connections of clients. */
  connections(): Iterable<BrokerConnection>;
  /** Checks passwords with the settings of a port that is no listener for clients of Kafka. Throws ConfigError. */
  passwords(listener: string): PasswordCheck;
  /** Whether a user who has authenticated without a Kafka connection may do this. Refusals are in the audit log. */
  allows(user: OutsideUser, operation: AclOperation, resource: AclResource, name: string): boolean;
  /**
   * Checks a permission without writing to the audit log, for showing what a user may do. `name` null: on any resource
   * of the kind.
   */
  permits(user: OutsideUser, operation: AclOperation, resource: AclResource, name: string | null): boolean;
  /** The users with a password, the sessions of the console, and the key with which it states addresses. */
  logins(): Logins;
  /** The records that a share group has in delivery, in the partitions that this node leads. */
  shareDeliveries(groupId: string): readonly PartitionDeliveries[];
  /** Sets the source for DescribeGroupProgress. That source asks the brokers of all nodes, so it is created later. */
  readGroupProgressFrom(source: NonNullable<BrokerServices['groupProgress']>): void;
  /** Likewise for DescribeHealth. */
  readHealthFrom(source: NonNullable<BrokerServices['health']>): void;
  /** Lets a topic's Iceberg table get its waiting records before DeleteTopics deletes them. */
  deleteTopicsThrough(around: NonNullable<BrokerServices['aroundDeletion']>): void;
  /**
   * Stops accepting connections and requests, responds to those received, and closes all connections after `timeoutMs`
   * at the latest.
   */
  drain(timeoutMs: number): Promise<void>;
  /** Closes everything at once. */
  close(): void;
}

/**
 * Creates a broker with the given services; it serves after `listen`. It shares nothing with other brokers in the
 * process.
 */
export function createBroker(services: BrokerServices, options: BrokerOptions): Broker {
  return new KafkaBroker(services, options);
}

class KafkaBroker implements Broker {
  readonly metrics = new RequestMetrics();
  readonly traffic: TopicTraffic;
  readonly telemetry: ClientTelemetry;
  address: AddressInfo | undefined;
  readonly #services: BrokerServices;
  readonly #options: BrokerOptions;
  #server: NetworkServer | undefined;
  #fetchSessions: FetchSessionCache | undefined;
  #listedBrokers: ListedBrokers | undefined;
  #shareGroups: ShareGroups | undefined;
  #acls: ClusterAcls | undefined;
  #listeners: ServedListeners | undefined;
  #quotas: ClientQuotas | undefined;
  #tokens: DelegationTokens | undefined;
  #logins: Logins | undefined;
  #endConfigWatch: (() => void) | undefined;
  #groupProgress: BrokerServices['groupProgress'];
  #health: BrokerServices['health'];
  #aroundDeletion: BrokerServices['aroundDeletion'];

  constructor(services: BrokerServices, options: BrokerOptions) {
    this.#services = {
      ...services,
      groupProgress: (groupId) => this.#groupProgress?.(groupId),
      health: (includeLoads) => this.#health?.(includeLoads),
      aroundDeletion: (...given) => this.#aroundDeletion?.(...given),
    };
    this.#options = options;
    this.traffic = new TopicTraffic(services.metadata);
    this.telemetry = new ClientTelemetry(services);
  }

  readGroupProgressFrom(source: NonNullable<BrokerServices['groupProgress']>): void {
    this.#groupProgress = source;
  }

  readHealthFrom(source: NonNullable<BrokerServices['health']>): void {
    this.#health = source;
  }

  deleteTopicsThrough(around: NonNullable<BrokerServices['aroundDeletion']>): void {
    this.#aroundDeletion = around;
  }

  async listen(announce?: (addresses: readonly AddressInfo[]) => Promise<void>): Promise<AddressInfo> {
    const { config, clock, logger, random } = this.#services;
    const options = this.#options;
    this.#fetchSessions = new FetchSessionCache(
      () => config.number('max.incremental.fetch.session.cache.slots'),
      clock,
      random,
      this.metrics,
    );
    const leaderContact = new LeaderContact();
    this.metrics.staleReads = (partition) => leaderContact.staleReads(partition);
    serveLivenessChecks(this.#services.transport);
    const policy = aclPolicy(config);
    if (policy !== undefined) this.#acls = new ClusterAcls(this.#services, policy);
    const users = new ClusterUsers(this.#services);
    const tokens = new DelegationTokens(this.#services);
    this.#tokens = tokens;
    const quotas = new ClientQuotas(this.#services);
    this.#quotas = quotas;
    const sessions = new ConsoleSessions(this.#services);
    const addresses = new StatedAddresses(this.#services.nodeId, this.#services.transport);
    this.#logins = { users, sessions, addresses };
    const listeners = new ServedListeners({
      config,
      acls: this.#acls,
      users,
      tokens,
      sessions,
      addresses,
      quotas,
      metrics: this.metrics,
      clock,
      logger,
    });
    this.#listeners = listeners;
    this.#listedBrokers = new ListedBrokers(this.#services);
    const services: HandlerServices = {
      ...this.#services,
      fetchSessions: this.#fetchSessions,
      leaderContact,
      listedBrokers: this.#listedBrokers,
      quorum: new MetadataQuorum({ directoryIdOf: () => undefined, transport: undefined, ...this.#services }),
      telemetry: this.telemetry,
      traffic: this.traffic,
      acls: this.#acls,
      users,
      tokens,
      clientQuotas: quotas,
      renewCertificates: () => listeners.renew(),
      followerReads: options.followerReads ?? true,
      dataDir: options.dataDir ?? '',
    };
    if (options.share !== undefined) {
      this.#shareGroups = new ShareGroups(services, options.share);
      this.metrics.shareGroups = this.#shareGroups.metrics;
    }
    let handlers = createHandlers(services, this.#shareGroups, options.handlers ?? []);
    const { nodeRequests: requests } = options;
    requests?.serve(handlers);
    if (services.audit !== undefined && requests !== undefined)
      handlers = auditedHandlers(handlers, { ...services, audit: services.audit, requests });
    const names = options.listeners?.map(({ name }) => name) ?? [];
    const limits: ConnectionLimits = { ...readLimits(config, logger, names), ...options.limits };
    const failures = new RequestFailures(this.metrics, logger, clock, options.onFatal ?? rethrow);
    const server = new NetworkServer({
      listeners: (options.listeners?.map((each) => listeners.serve(each)) ?? [
        { name: 'PLAINTEXT', address: options.address },
      ]) as [ServedListener, ...ServedListener[]],
      backlog: config.number('socket.listen.backlog.size'),
      makeListener: options.makeListener,
      limits,
      buffers: services.buffers ?? new BufferPool(),
      steps: new RequestSteps(
        buildRoutes(options.replaceHandlers?.(handlers) ?? handlers, this.metrics),
        failures,
        options.quotas ?? quotas,
        options.outOfService,
        options.isCutOff && new RepeatedLookups(options.isCutOff),
      ),
      failures,
      metrics: this.metrics,
      authorizer: options.authorizer ?? this.#acls?.authorizer,
      claimConnection: (address) => quotas.claimConnection(address),
      waitForRoom: () => this.#services.partitions.waitForRoom(),
      clock,
      logger,
    });
    this.#endConfigWatch = config.onChange(() => {
      Object.assign(limits, readLimits(config, logger, names), options.limits);
      server.limitsChanged();
      listeners.renew();
    });
    this.address = await server.listen(announce);
    this.#server = server;
    return this.address;
  }

  *connections(): Iterable<BrokerConnection> {
    for (const { client, idleMs } of this.#server?.clients() ?? []) yield connectionFacts(client, idleMs);
  }

  passwords(listener: string): PasswordCheck {
    assert(this.#listeners !== undefined, 'the broker listens before its users are asked for');
    return this.#listeners.passwords(listener);
  }

  logins(): Logins {
    assert(this.#logins !== undefined, 'the broker listens before its users are asked for');
    return this.#logins;
  }

  allows({ host, ...user }: OutsideUser, operation: AclOperation, resource: AclResource, name: string): boolean {
    const authorizer = this.#options.authorizer ?? this.#acls?.authorizer;
    const client = { principal: { ...user, type: 'User' }, host };
    const isAllowed = authorizer?.allows(client, operation, resource, name) ?? true;
    if (!isAllowed) authorizer?.onRefused?.(client, operation, resource, name);
    return isAllowed;
  }

  permits(
    { host, ...user }: OutsideUser,
    operation: AclOperation,
    resource: AclResource,
    name: string | null,
  ): boolean {
    const authorizer = this.#options.authorizer ?? this.#acls?.authorizer;
    const client = { principal: { ...user, type: 'User' }, host };
    return authorizer?.allows(client, operation, resource, name) ?? true;
  }

  shareDeliveries(groupId: string): readonly PartitionDeliveries[] {
    const nowMs = this.#services.clock.monotonicMs();
    return this.#shareGroups?.partitions.ofGroup(groupId).map((share) => partitionDeliveries(share, nowMs)) ?? [];
  }

  async drain(timeoutMs: number): Promise<void> {
    this.#endConfigWatch?.();
    await this.#server?.drain(timeoutMs);
    this.#closeServices();
  }

  close(): void {
    this.#endConfigWatch?.();
    this.#server?.close();
    this.#closeServices();
  }

  #closeServices(): void {
    this.traffic.close();
    this.#listedBrokers?.close();
    this.#acls?.close();
    this.#listeners?.close();
    this.#quotas?.close();
    this.#tokens?.close();
    this.#logins?.sessions.close();
    this.#fetchSessions?.close();
    this.#shareGroups?.close();
  }
}

function rethrow(error: AssertionError): void {
  // Throws outside the present call chain, which would catch the error.
  queueMicrotask(() => {
    throw error;
  });
}
