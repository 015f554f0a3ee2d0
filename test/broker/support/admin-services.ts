import type { ApiHandler } from '../../../src/api/index.ts';
import { LogLevels, silentLogger, systemClock } from '../../../src/base/index.ts';
import { ListedBrokers } from '../../../src/broker/cluster/listed-brokers.ts';
import { MetadataQuorum } from '../../../src/broker/cluster/metadata-quorum.ts';
import { FetchSessionCache } from '../../../src/broker/fetch/session-cache.ts';
import { RequestMetrics } from '../../../src/broker/metrics.ts';
import { LeaderContact } from '../../../src/broker/partitions/leader-contact.ts';
import { ClientQuotas } from '../../../src/broker/security/client-quotas.ts';
import { ClusterUsers } from '../../../src/broker/security/cluster-users.ts';
import { DelegationTokens } from '../../../src/broker/security/delegation-tokens.ts';
import { ClientTelemetry } from '../../../src/broker/telemetry/client-telemetry.ts';
import { TopicTraffic } from '../../../src/broker/topic-traffic.ts';
import type { BrokerServices, HandlerServices } from '../../../src/broker/types.ts';
import { Codecs } from '../../../src/codecs/index.ts';
import type { Controller, PartitionOutcome, Reassignment, TopicPartition } from '../../../src/metadata/index.ts';
import { type Api, Reader, Writer } from '../../../src/protocol/index.ts';
import { requestContext } from '../../api/request-context.ts';
import { countingRandom, TestCluster } from '../../cluster/support.ts';

/** The services of a broker over metadata and partitions in memory. Calls handlers through the codec. */
export class AdminServices {
  readonly cluster: TestCluster;
  readonly services: HandlerServices;
  readonly warnings: string[] = [];
  /** Reassignments and elections that the controller was asked for, and their results. */
  readonly asked: unknown[] = [];
  outcome: PartitionOutcome | undefined;
  reassignments: readonly Reassignment[] = [];
  /** Called when this node catches up with the controller. */
  news: () => Promise<unknown> = () => Promise.resolve();

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
    const { opener } = cluster;
    const services: BrokerServices = {
      nodeId: 1,
      config: cluster.config,
      metadata: cluster.metadata,
      controller: this.#controller(),
      partitions: {
        get: (topic, partition) => (topic === '__meta' && partition === 0 ? cluster.log : opener.get(topic, partition)),
        all: () => opener.all(),
        waitForRoom: () => undefined,
      },
      transactionParticipant: { addPartitions: async () => 0 },
      clock: systemClock,
      random: countingRandom(),
      logger: { ...silentLogger, warn: (_fields, message) => this.warnings.push(message) },
      codecs: new Codecs(),
      schemas: {} as BrokerServices['schemas'],
      logLevels: new LogLevels(silentLogger, cluster.config.string('log.level')),
    };
    this.services = {
      ...services,
      fetchSessions: new FetchSessionCache(() => 0, services.clock, services.random, new RequestMetrics()),
      followerReads: true,
      dataDir: '',
      leaderContact: new LeaderContact(),
      listedBrokers: new ListedBrokers(services),
      telemetry: new ClientTelemetry(services),
      traffic: new TopicTraffic(services.metadata),
      users: new ClusterUsers(services),
      tokens: new DelegationTokens(services),
      clientQuotas: new ClientQuotas(services),
      quorum: new MetadataQuorum({ ...services, transport: undefined, directoryIdOf: () => undefined }),
    };
  }

  #controller(): Controller {
    const { controller } = this.cluster;
    const answer = (partitions: readonly TopicPartition[] | null): readonly PartitionOutcome[] =>
      (partitions ?? [{ topic: 't', partition: 0 }]).map(({ topic, partition }) => {
        return { errorCode: 0, errorMessage: null, ...this.outcome, topic, partition };
      });
    return {
      createTopic: (topic, options) => controller.createTopic(topic, options),
      deleteTopic: (id, options) => controller.deleteTopic(id, options),
      createPartitions: (name, count, assignments, options) =>
        controller.createPartitions(name, count, assignments, options),
      catchUp: async () => void (await this.news()),
      alterConfigs: (type, name, changes, options) => controller.alterConfigs(type, name, changes, options),
      allocateProducerIds: (count) => controller.allocateProducerIds(count),
      reassign: async (moves, options) => {
        this.asked.push({ moves, options });
        return answer(moves);
      },
      listReassignments: () => this.reassignments,
      finalize: async (level, { validateOnly }) => {
        if (!validateOnly) await this.cluster.metadata.propose([{ kind: 'feature-level', level }]);
      },
      electLeaders: async (kind, partitions) => {
        this.asked.push({ kind, partitions });
        return answer(partitions);
      },
      transferLeader: () => Promise.resolve(),
    };
  }

  static async start(settings: Record<string, string> = {}): Promise<AdminServices> {
    return new AdminServices(await TestCluster.start(settings));
  }

  /**
   * Calls a handler as a client would: request and response pass through the codec of the version, which reveals what a
   * version cannot carry.
   */
  async ask<Request, Input, Response, Output>(
    api: Api<Request, Input, Response, Output>,
    createHandler: (services: HandlerServices) => ApiHandler<Request, Output>,
    apiVersion: number,
    request: Input,
  ): Promise<Response> {
    const writer = new Writer();
    api.writeRequest(writer, request, apiVersion);
    const reader = new Reader(writer.takeBuffer());
    const decoded = api.readRequest(reader, apiVersion);
    const answer = await createHandler(this.services).handle(requestContext(api.apiKey, apiVersion), decoded);
    if (answer === undefined) throw new Error('the handler gave no answer');
    const answerWriter = new Writer();
    api.writeResponse(answerWriter, answer, apiVersion);
    return api.readResponse(new Reader(answerWriter.takeBuffer()), apiVersion);
  }
}
