import { type Clock, newUuid, type Random, type Uuid } from '../../base/index.ts';
import { type LiveConfig, ResourceType } from '../../config/index.ts';
import {
  type AlterConfigsOptions,
  ApiError,
  addingReplicas,
  type Controller,
  type Metadata,
  type NewTopic,
  type PartitionMove,
  type PartitionOutcome,
  type Reassignment,
  type ReassignOptions,
  removingReplicas,
  type TopicImage,
  type TopicPartition,
  visibleReplicas,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { metadataSatisfies } from '../metadata-condition.ts';
import type { LeaderElections } from '../replicas/leader-elections.ts';
import type { ControllerChannel } from './controller-channel.ts';
import type {
  ConfigsRequest,
  NewTopicReply,
  NewTopicRequest,
  PartitionsRequest,
  ReassignRequest,
} from './controller-requests.ts';

/** How long to wait until the leaders of new partitions are in the metadata. After that, clients retry. */
const LEADERS_WAIT_MS = 2_000;

export interface ControllerClientOptions {
  readonly channel: ControllerChannel;
  readonly elections: LeaderElections;
  readonly metadata: Metadata;
  /** Resolves when the topic's partitions on this node are open, or have failed to open. */
  readonly partitionsReady: (topic: TopicImage) => Promise<void>;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * The controller for the request handlers of this node: sends each request to the active controller, which may be on
 * this node.
 */
export class ControllerClient implements Controller {
  readonly #options: ControllerClientOptions;

  constructor(options: ControllerClientOptions) {
    this.#options = options;
  }

  async createTopic(topic: NewTopic, options: { validateOnly: boolean; internal?: boolean }): Promise<TopicImage> {
    const request: NewTopicRequest = {
      // Chosen here, so that a retried request does not create a second topic.
      id: topic.id ?? newUuid(this.#options.random),
      topic: { ...topic, assignments: [...topic.assignments], configs: [...topic.configs] },
      options,
    };
    const reply = await this.#call<NewTopicRequest, NewTopicReply>('controller.create-topic', request);
    if (options.validateOnly) return { ...reply, configs: new Map(reply.configs) };
    return this.#withLeaders(reply.name, request.id);
  }

  async deleteTopic(id: Uuid, options?: { onlyMirror?: boolean }): Promise<void> {
    const known = this.#options.metadata.topicById(id) !== undefined;
    try {
      await this.#call('controller.delete-topic', { id, ...options });
    } catch (error) {
      // The topic existed, so an earlier attempt of this request, or another client, has deleted it.
      const isGone = error instanceof ApiError && error.code === ErrorCode.UNKNOWN_TOPIC_ID;
      if (!known || !isGone) throw error;
    }
  }

  async createPartitions(
    name: string,
    count: number,
    assignments: readonly (readonly NodeId[])[] | null,
    options: { validateOnly: boolean },
  ): Promise<void> {
    const request: PartitionsRequest = { name, count, assignments, options };
    await this.#call('controller.create-partitions', request, false);
    const topic = this.#options.metadata.topic(name);
    if (!options.validateOnly && topic !== undefined) await this.#withLeaders(name, topic.id);
  }

  async catchUp(): Promise<void> {
    // This request changes nothing, and controllers of all releases support it.
    await this.alterConfigs(ResourceType.Broker, '', new Map(), { validateOnly: true });
  }

  async alterConfigs(
    resourceType: number,
    resourceName: string,
    changes: ReadonlyMap<string, string | null>,
    { validateOnly, basis = new Map() }: AlterConfigsOptions,
  ): Promise<boolean> {
    const settings = { changes: [...changes], basis: [...basis] };
    const request: ConfigsRequest = { resourceType, resourceName, ...settings, validateOnly };
    let isRepeated = false;
    const onRepeat = (): void => {
      isRepeated = true;
    };
    const isDone = await this.#call<ConfigsRequest, boolean | null>(
      'controller.alter-configs',
      request,
      true,
      onRepeat,
    );
    if (isDone !== false) return true;
    // An attempt whose answer was lost has changed the basis of the next one.
    const known = this.#options.metadata.dynamicConfigs(resourceType, resourceName);
    return isRepeated && settings.changes.every(([name, value]) => (known.get(name) ?? null) === value);
  }

  async finalize(level: number, { validateOnly }: { validateOnly: boolean }): Promise<void> {
    await this.#call('controller.finalize', { level, validateOnly });
  }

  allocateProducerIds(count: number): Promise<{ readonly first: number; readonly count: number }> {
    return this.#call('controller.producer-ids', { count });
  }

  reassign(moves: readonly PartitionMove[], options: ReassignOptions = {}): Promise<readonly PartitionOutcome[]> {
    const request: ReassignRequest = { moves, options };
    return this.#call('controller.reassign', request);
  }

  listReassignments(): readonly Reassignment[] {
    const reassignments: Reassignment[] = [];
    for (const { topic, partition, assignment } of this.#options.metadata.state.unsettled()) {
      if (assignment.target === undefined) continue;
      reassignments.push({
        topic: topic.name,
        topicId: topic.id,
        partition,
        replicas: visibleReplicas(assignment),
        addingReplicas: addingReplicas(assignment),
        removingReplicas: removingReplicas(assignment),
      });
    }
    return reassignments;
  }

  async electLeaders(
    kind: 'preferred' | 'unclean',
    partitions: readonly TopicPartition[] | null,
    timeoutMs: number,
  ): Promise<readonly PartitionOutcome[]> {
    if (kind === 'unclean') {
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        'Unclean elections do not exist here: a replica that lacks committed records is never elected.',
      );
    }
    return this.#options.elections.electPreferred(partitions, timeoutMs);
  }

  transferLeader(partition: TopicPartition, nodeId: NodeId, timeoutMs: number): Promise<void> {
    return this.#options.elections.transferLeader(partition, nodeId, timeoutMs);
  }

  /** Returns the topic when all its partitions have leaders, at the latest after `LEADERS_WAIT_MS`. */
  async #withLeaders(name: string, id: Uuid): Promise<TopicImage> {
    const { metadata, partitionsReady, clock } = this.#options;
    const image = metadata.topicById(id);
    if (image === undefined)
      throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic ${name} was deleted again.`);
    await partitionsReady(image);
    const topic = (): TopicImage => metadata.topicById(id) ?? image;
    const isLed = (): boolean => topic().partitions.every(({ leaderId }) => leaderId !== -1);
    // In a cluster of one node, a partition without a leader could not be opened, so waiting does not help.
    if (metadata.state.members.size > 1) await metadataSatisfies(isLed, LEADERS_WAIT_MS, metadata, clock);
    return topic();
  }

  #call<Request, Result>(method: string, request: Request, idempotent = true, onRepeat?: () => void): Promise<Result> {
    const timeoutMs = this.#options.config.number('request.timeout.ms');
    return this.#options.channel.call(method, request, { timeoutMs, idempotent, onRepeat });
  }
}
