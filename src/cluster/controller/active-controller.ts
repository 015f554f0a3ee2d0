import { type Clock, KeyedQueue, type Logger, type Random } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { assignmentKey, type Metadata, TopicController, type TopicImage } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { Transport } from '../../transport/index.ts';
import { Balancer } from '../balance/balancer.ts';
import type { Surveyor } from '../balance/survey.ts';
import type { JoinRequest, RegistrationRequest } from '../members/member-requests.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { DamagedReplica } from '../replicas/damage-reporter.ts';
import type { LeaderReports } from '../replicas/leader-reports.ts';
import type { ReplicaOpener } from '../replicas/replica-opener.ts';
import { ClusterCreation, type ClusterCreationOptions } from './cluster-creation.ts';
import type { ControllerChannel } from './controller-channel.ts';
import type { ControllerElection } from './controller-election.ts';
import type {
  ConfigsRequest,
  NewTopicReply,
  NewTopicRequest,
  PartitionsRequest,
  ReassignRequest,
} from './controller-requests.ts';
import { Fencing } from './fencing.ts';
import { LeaderReportHandler } from './leader-report-handler.ts';
import { MemberController } from './member-controller.ts';
import { MetadataGroup } from './metadata-group.ts';
import { NodeRemoval } from './node-removal.ts';
import { holdersWithoutRecords, planRestart, type RestartRequest } from './partition-restart.ts';
import { guardOfIntactReplicas } from './shrinking-moves.ts';

export interface ActiveControllerOptions {
  readonly nodeId: NodeId;
  readonly metadata: Metadata;
  /** `__meta`-0. */
  readonly partition: Partition;
  readonly election: ControllerElection;
  readonly channel: ControllerChannel;
  readonly calls: NodeCalls;
  readonly replicas: ReplicaOpener;
  readonly surveyor: Surveyor;
  /** Resolves when the topic's partitions on this node are open, or have failed to open. */
  readonly partitionsReady: (topic: TopicImage) => Promise<void>;
  /** Undefined on a standalone node, which has no members to watch. */
  readonly transport: Transport | undefined;
  readonly newCluster: ClusterCreationOptions['newCluster'];
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Decides all changes of the metadata. Every node has one, but only the one of the controller gets requests and runs
 * its tasks.
 */
export class ActiveController {
  readonly topics: TopicController;
  readonly members: MemberController;
  readonly balancer: Balancer;
  readonly #leaderReports: LeaderReportHandler;

  constructor(options: ActiveControllerOptions) {
    const { nodeId, metadata, partition, transport, election, config, clock, random, logger } = options;
    const queue = new KeyedQueue();
    const { partitionsReady } = options;
    this.topics = new TopicController({ metadata, config, random, queue, partitionsReady });
    this.members = new MemberController({ nodeId, metadata, partition, transport, clock, logger });
    this.#leaderReports = new LeaderReportHandler({ metadata, queue, clock, logger });
    const isAtReserve = (member: NodeId): boolean => options.replicas.isAtReserve(member);
    const { surveyor } = options;
    this.balancer = new Balancer({
      metadata,
      topics: this.topics,
      members: this.members,
      surveyor,
      isAtReserve,
      config,
      clock,
      logger,
    });
    this.#serveTopics(options);
    this.#serveMembers(options.channel, metadata);
    // A node with a full disk is fenced, but keeps its replicas.
    const isRunning = (node: NodeId): boolean =>
      node === nodeId || metadata.state.brokers.has(node) || transport?.peer(node).state === 'up';
    options.channel.serve('controller.restart-partition', (request: RestartRequest) =>
      queue.run(assignmentKey(request), async () => {
        const useless = await holdersWithoutRecords(request, metadata.state, options.calls, isRunning);
        await metadata.propose(
          planRestart(request, metadata.state, (node) => isRunning(node) && !useless.includes(node)),
        );
        const { topic, partition: number, offset } = request;
        logger.warn({ topic, partition: number }, `${topic}-${number} was restarted empty, at offset ${offset}`);
      }),
    );
    if (transport === undefined) return;
    const { topics, members } = this;
    for (const task of [
      this.#leaderReports,
      new MetadataGroup(metadata, options.replicas, nodeId),
      new Fencing({ nodeId, transport, metadata, members, config, clock }),
      new NodeRemoval({ metadata, partition, topics, members, surveyor: options.surveyor, isAtReserve, clock, logger }),
      this.balancer,
      new ClusterCreation({ metadata, newCluster: options.newCluster, clock, random, logger }),
    ]) {
      election.whileActive(task);
    }
  }

  #serveTopics(services: ActiveControllerOptions): void {
    const { channel } = services;
    const { topics } = this;
    channel.serve(
      'controller.create-topic',
      async ({ id, topic, options }: NewTopicRequest): Promise<NewTopicReply> => {
        const wanted = { ...topic, assignments: new Map(topic.assignments), configs: new Map(topic.configs) };
        const image = await topics.createTopic(wanted, options, id);
        return { ...image, configs: [...image.configs] };
      },
    );
    channel.serve('controller.delete-topic', ({ id, ...options }: { id: string; onlyMirror?: boolean }) =>
      topics.deleteTopic(id, options),
    );
    channel.serve('controller.create-partitions', ({ name, count, assignments, options }: PartitionsRequest) =>
      topics.createPartitions(name, count, assignments, options),
    );
    channel.serveConfirmed('controller.alter-configs', (request: ConfigsRequest) => {
      const { resourceType, resourceName, changes, validateOnly, basis = [] } = request;
      return topics.alterConfigs(resourceType, resourceName, new Map(changes), { validateOnly, basis: new Map(basis) });
    });
    channel.serve('controller.producer-ids', ({ count }: { count: number }) => topics.allocateProducerIds(count));
    channel.serveConfirmed('controller.reassign', async ({ moves, options }: ReassignRequest) => {
      // A plan has considered the condition of the replicas.
      const refusalOf = await guardOfIntactReplicas(options.isPlanned ? [] : moves, services);
      return topics.reassign(moves, { ...options, refusalOf });
    });
  }

  #serveMembers(channel: ControllerChannel, metadata: Metadata): void {
    const { members } = this;
    const reports = this.#leaderReports;
    channel.serve('controller.join', (request: JoinRequest) => members.join(request));
    channel.serve('controller.rejoin', (request: JoinRequest) => members.rejoin(request));
    channel.serve('controller.register', (request: RegistrationRequest) => members.register(request));
    channel.serve('controller.finalize', ({ level, validateOnly }: { level: number; validateOnly: boolean }) =>
      members.finalize(level, validateOnly),
    );
    channel.serve('controller.stopping', ({ nodeId, reason }: { nodeId: NodeId; reason?: string }) =>
      members.fence(nodeId, reason ?? 'it is stopping'),
    );
    channel.serveConfirmed('controller.drain', ({ nodeId, draining }: { nodeId: NodeId; draining: boolean }) =>
      members.setDraining(nodeId, draining),
    );
    channel.serve('controller.leaders', (request: LeaderReports, from) => reports.handle(from, request));
    channel.serve('controller.replica-damaged', (replica: DamagedReplica, from) =>
      reports.removeDamaged(from, replica),
    );
    // The channel adds the position of the controller to each response, which is all that this request asks for.
    channel.serve('controller.position', () => undefined);
    channel.serve('controller.confirm', () => metadata.propose([{ kind: 'confirmed' }]));
  }
}
