import { findCoordinatorApi } from '../../src/protocol/generated/find-coordinator.ts';
import { metadataApi } from '../../src/protocol/generated/metadata.ts';
import { type Api, ErrorCode } from '../../src/protocol/index.ts';
import type { HostEnvironment } from '../world/host.ts';
import { BrokerConnection, NoAnswer } from './broker-connection.ts';

/** A client's view of a partition. */
export interface PartitionView {
  /** -1: unknown. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
}

export interface TopicView {
  readonly name: string;
  /** Changes when the topic is deleted and created again. */
  readonly topicId: string;
  readonly partitions: readonly PartitionView[];
}

const METADATA_VERSION = 12;
const FIND_COORDINATOR_VERSION = 3;
const NOWHERE: PartitionView = { leaderId: -1, leaderEpoch: -1, replicas: [] };

/** State and timeouts shared by the clients of a run. Times in milliseconds. */
export interface ClientTerms {
  /** Set when clients should start no new work. */
  isStopping: boolean;
  readonly bootstrap: readonly number[];
  readonly requestTimeoutMs: number;
  readonly retryBackoffMs: number;
}

/**
 * Common part of all simulated Kafka clients: finds leaders and coordinators with Metadata and FindCoordinator, keeps a
 * connection to each broker, and discards outdated metadata. Like real clients, it never returns to an older leader
 * epoch.
 */
export class KafkaClient {
  readonly name: string;
  readonly environment: HostEnvironment;
  readonly terms: ClientTerms;
  controllerId = -1;
  private readonly connections = new Map<string, BrokerConnection>();
  private readonly topics = new Map<string, TopicView>();
  private known: readonly number[];

  constructor(name: string, environment: HostEnvironment, terms: ClientTerms) {
    this.name = name;
    this.environment = environment;
    this.terms = terms;
    this.known = terms.bootstrap;
  }

  get isStopping(): boolean {
    return this.terms.isStopping;
  }

  /** Brokers in the latest metadata response; before the first one, those of the configuration. */
  get brokers(): readonly number[] {
    return this.known;
  }

  topic(name: string): TopicView | undefined {
    return this.topics.get(name);
  }

  partition(topic: string, partition: number): PartitionView {
    return this.topics.get(topic)?.partitions[partition] ?? NOWHERE;
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.environment.clock.setTimer(delayMs, resolve));
  }

  /**
   * Waits for the retry backoff and refreshes the metadata, as clients do after an error that indicates outdated
   * metadata.
   */
  async backOff(...topics: readonly string[]): Promise<void> {
    const { retryBackoffMs } = this.terms;
    await this.sleep(retryBackoffMs / 2 + Math.floor(this.environment.random.next() * retryBackoffMs));
    await this.refresh(...topics);
  }

  /** Requests metadata from a random broker. Returns false if there was no answer or a topic has an error. */
  async refresh(...topics: readonly string[]): Promise<boolean> {
    const { known } = this;
    const candidates = known.length > 0 ? known : this.terms.bootstrap;
    const nodeId = candidates[Math.floor(this.environment.random.next() * candidates.length)]!;
    try {
      const response = await this.call(nodeId, metadataApi, METADATA_VERSION, {
        topics: topics.map((name) => ({ name })),
        allowAutoTopicCreation: false,
      });
      this.known = response.brokers.length > 0 ? response.brokers.map((broker) => broker.nodeId) : this.terms.bootstrap;
      this.controllerId = response.controllerId;
      for (const { name, topicId, errorCode, partitions } of response.topics) {
        if (name === null || errorCode !== ErrorCode.NONE) continue;
        const known = this.topics.get(name);
        // A node that is cut off can name fewer partitions than the topic has.
        const views: PartitionView[] = known?.topicId === topicId ? [...known.partitions] : [];
        for (const { partitionIndex, leaderId, leaderEpoch, replicaNodes } of partitions) {
          const before = views[partitionIndex];
          const isOlder = before !== undefined && leaderEpoch < before.leaderEpoch;
          views[partitionIndex] = isOlder ? before : { leaderId, leaderEpoch, replicas: replicaNodes };
        }
        this.topics.set(name, { name, topicId, partitions: views });
      }
      return response.topics.every(({ errorCode }) => errorCode === ErrorCode.NONE);
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
      this.known = this.terms.bootstrap;
      return false;
    }
  }

  /**
   * Returns the coordinator of a group (`keyType` 0) or of a transactional id (1); undefined: unknown at the moment.
   */
  async findCoordinator(key: string, keyType = 0): Promise<number | undefined> {
    const { known } = this;
    const nodeId = known[Math.floor(this.environment.random.next() * known.length)]!;
    try {
      const answer = await this.call(nodeId, findCoordinatorApi, FIND_COORDINATOR_VERSION, { key, keyType });
      return answer.errorCode === ErrorCode.NONE ? answer.nodeId : undefined;
    } catch (error) {
      if (error instanceof NoAnswer) return undefined;
      throw error;
    }
  }

  /**
   * Sends a request to a node. `purpose` selects a separate connection, as clients use for long polls and coordinators.
   */
  call<Request, RequestInput, Response, ResponseInput>(
    nodeId: number,
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    request: RequestInput,
    options: { readonly purpose?: string; readonly timeoutMs?: number } = {},
  ): Promise<Response> {
    const { purpose = '', timeoutMs = this.terms.requestTimeoutMs } = options;
    return this.connection(nodeId, purpose).call(api, version, request, timeoutMs);
  }

  connection(nodeId: number, purpose = ''): BrokerConnection {
    const key = `${nodeId}/${purpose}`;
    const present = this.connections.get(key);
    if (present?.isOpen) return present;
    const connection = new BrokerConnection(this.environment, nodeId, this.name);
    this.connections.set(key, connection);
    return connection;
  }

  close(): void {
    for (const connection of this.connections.values()) connection.close();
    this.connections.clear();
  }
}
