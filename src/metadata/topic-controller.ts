import { assert, type KeyedQueue, newUuid, type Random, randomBelow, type Uuid } from '../base/index.ts';
import { type LiveConfig, ResourceType } from '../config/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import { assignmentKey, topicKey } from './change-keys.ts';
import type { MetadataEvent } from './events.ts';
import { LINK_SOURCE } from './link-names.ts';
import type { Metadata } from './metadata.ts';
import { isPlacedByHand, placedByHand } from './placed-by-hand.ts';
import { planReassignment } from './reassignment-plan.ts';
import { deletedRestore, isDeletedRestore, RESTORING } from './restoring.ts';
import { METADATA_TOPIC } from './topic-names.ts';
import { factorToReach, planPartitions, planTopic } from './topic-plan.ts';
import {
  type AlterConfigsOptions,
  ApiError,
  type Controller,
  type NewTopic,
  type PartitionMove,
  type PartitionOutcome,
  type ReassignOptions,
  type TopicImage,
} from './types.ts';
import { forgetFactor, keepFactor, storedFactor, wantFactor } from './wanted-factors.ts';

/** Producer ids that are reserved in the log at a time. Those not allocated before a restart are lost, as in Kafka. */
const PRODUCER_ID_BLOCK = 1_000;
/**
 * A cluster with an object store counts its producer ids from a random place in this range. It may be restored from
 * another one, whose records and running producers keep their ids, and its own producers may start before that. Releases
 * up to 0.4.0 stay below the range, and ids from 2^46 on are for the records of links and backups.
 */
const RANDOM_PRODUCER_IDS = { first: 2 ** 41, count: 2 ** 45 };

interface GuardedReassignOptions extends ReassignOptions {
  /** Called when no other change of the partition is in progress. False refuses the move. */
  readonly onlyIf?: (move: PartitionMove) => boolean;
  /** Called likewise, for a valid move. Returns why it is refused. */
  readonly refusalOf?: (move: PartitionMove) => string | undefined;
}

export interface TopicControllerOptions {
  readonly metadata: Metadata;
  readonly config: LiveConfig;
  readonly random: Random;
  /** Shared with the other components that change assignments of partitions. */
  readonly queue: KeyedQueue;
  /** Resolves when the topic's partitions on this node are open, or have failed to open. */
  readonly partitionsReady: (topic: TopicImage) => Promise<void>;
}

/**
 * The changes of topics and settings that the controller makes itself. Leaders are elected by the partitions' Raft
 * groups.
 */
export type TopicChanges = Omit<
  Controller,
  'catchUp' | 'electLeaders' | 'finalize' | 'transferLeader' | 'listReassignments'
>;

/**
 * The active controller, on the leader of `__meta`: validates a change against the state, proposes it and waits until
 * it is applied.
 */
export class TopicController implements TopicChanges {
  readonly #metadata: Metadata;
  readonly #config: LiveConfig;
  readonly #random: Random;
  readonly #partitionsReady: (topic: TopicImage) => Promise<void>;
  /**
   * Runs the changes of a resource one after the other, so that each is validated against the result of the previous
   * one.
   */
  readonly #queue: KeyedQueue;
  #producerIds = { next: 0, end: 0 };
  /** Partitions of topics that are proposed and not applied yet: the placement of the next topic starts after them. */
  #partitionsProposed = 0;

  constructor(options: TopicControllerOptions) {
    this.#metadata = options.metadata;
    this.#config = options.config;
    this.#random = options.random;
    this.#queue = options.queue;
    this.#partitionsReady = options.partitionsReady;
  }

  /** `id` makes the request idempotent: a retry returns the topic that the first attempt created. */
  createTopic(
    topic: NewTopic,
    options: { validateOnly: boolean; internal?: boolean },
    id = newUuid(this.#random),
  ): Promise<TopicImage> {
    return this.#queue.run(topicKey(topic.name), async () => {
      const { state } = this.#metadata;
      if (state.topicById(id) !== undefined) return this.#ready(topic.name);
      // A replica that has missed the deletion would take its old log for that of the new topic.
      if (topic.id === undefined && state.wasJustDeleted(id)) {
        throw new ApiError(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          `${topic.name} was created, and has been deleted since.`,
        );
      }
      if (isDeletedRestore(state, id)) {
        throw new ApiError(ErrorCode.INVALID_REQUEST, `${topic.name} was deleted meanwhile. Repeat the restore.`);
      }
      const start = state.partitionCount + this.#partitionsProposed;
      const plan = planTopic(topic, options.internal ?? false, state, this.#config, start);
      const { name, firstHeads } = topic;
      if (options.validateOnly) {
        const partitions = plan.replicas.map((replicas, partition) => ({
          partition,
          replicas,
          isr: replicas,
          leaderId: -1 as const,
          leaderEpoch: 0,
        }));
        const configs = new Map(Object.entries(plan.configs));
        return { name, id, internal: plan.internal, partitions, configs };
      }
      this.#partitionsProposed += plan.replicas.length;
      try {
        await this.#metadata.propose([
          ...placedByHand(state, id, 0, topic.assignments.size),
          ...wantFactor(id, 0, plan.replicas, factorToReach(topic, state, this.#config)),
          { kind: 'topic-created', id, name, ...plan, ...(firstHeads && { firstHeads }) },
        ]);
      } finally {
        this.#partitionsProposed -= plan.replicas.length;
      }
      return this.#ready(name);
    });
  }

  async deleteTopic(id: Uuid, { onlyMirror = false } = {}): Promise<void> {
    const name = this.#topicOf(id).name;
    await this.#queue.run(topicKey(name), async () => {
      const topic = this.#topicOf(id);
      if (topic.internal) {
        throw new ApiError(ErrorCode.INVALID_REQUEST, `${topic.name} is an internal topic and cannot be deleted.`);
      }
      if (onlyMirror && !topic.configs.has(LINK_SOURCE))
        throw new ApiError(ErrorCode.INVALID_REQUEST, `${name} was promoted meanwhile, so it is not deleted.`);
      const hasStore = this.#config.boolean('remote.log.storage.system.enable');
      // The objects of a topic that is being restored may be the only copy of a lost cluster's records.
      const hasObjects = hasStore && topic.configs.get('remote.source') !== RESTORING;
      const mayBeRestored = hasStore && this.#metadata.state.firstHead(id, 0) !== undefined;
      await this.#metadata.propose([
        { kind: 'topic-deleted', id },
        ...(hasObjects ? [{ kind: 'topic-objects-left', id, name } as const] : []),
        ...(mayBeRestored ? [deletedRestore(id)] : []),
      ]);
    });
  }

  createPartitions(
    name: string,
    count: number,
    assignments: readonly (readonly number[])[] | null,
    options: { validateOnly: boolean },
  ): Promise<void> {
    return this.#queue.run(topicKey(name), async () => {
      const topic = this.#topicNamed(name);
      const replicas = planPartitions(topic, count, assignments, this.#metadata.state);
      if (options.validateOnly) return;
      await this.#metadata.propose([
        ...placedByHand(this.#metadata.state, topic.id, topic.partitions.length, assignments?.length ?? 0),
        ...wantFactor(topic.id, topic.partitions.length, replicas, storedFactor(this.#metadata.state, topic.id, 0)),
        { kind: 'partitions-added', id: topic.id, replicas },
      ]);
      await this.#ready(name);
    });
  }

  alterConfigs(
    resourceType: number,
    resourceName: string,
    changes: ReadonlyMap<string, string | null>,
    { validateOnly, basis = new Map() }: AlterConfigsOptions,
  ): Promise<boolean> {
    const key =
      resourceType === ResourceType.Topic ? topicKey(resourceName) : `configs:${resourceType}:${resourceName}`;
    return this.#queue.run(key, async () => {
      if (resourceType === ResourceType.Topic) this.#topicNamed(resourceName);
      const known = this.#metadata.dynamicConfigs(resourceType, resourceName);
      const isOther = ([name, value]: readonly [string, string | null]): boolean => (known.get(name) ?? null) !== value;
      if ([...basis].some(isOther)) return false;
      const real = [...changes].filter(isOther);
      if (validateOnly || real.length === 0) return true;
      const event = { kind: 'configs-changed', resourceType, resourceName, changes: Object.fromEntries(real) } as const;
      await this.#metadata.propose([event]);
      return true;
    });
  }

  allocateProducerIds(count: number): Promise<{ readonly first: number; readonly count: number }> {
    assert(count >= 1, 'at least one producer id is asked for');
    return this.#queue.run('producer-ids', async () => {
      if (this.#producerIds.next + count > this.#producerIds.end) {
        const next = this.#firstFreeProducerId();
        const end = next + Math.max(count, PRODUCER_ID_BLOCK);
        await this.#metadata.propose([{ kind: 'producer-ids-allocated', next: end }]);
        this.#producerIds = { next, end };
      }
      const first = this.#producerIds.next;
      this.#producerIds.next += count;
      return { first, count };
    });
  }

  #firstFreeProducerId(): number {
    const { nextProducerId } = this.#metadata.state;
    const { first, count } = RANDOM_PRODUCER_IDS;
    const jumps = nextProducerId < first && this.#config.boolean('remote.log.storage.system.enable');
    return jumps ? first + randomBelow(this.#random, count) : nextProducerId;
  }

  async reassign(
    moves: readonly PartitionMove[],
    options: GuardedReassignOptions = {},
  ): Promise<readonly PartitionOutcome[]> {
    const outcomes = moves.map((move) =>
      this.#queue.run(topicKey(move.topic), () =>
        // Waits while the completion of a reassignment is being written, so that a cancellation fails if it comes too
        // late.
        this.#queue.run(assignmentKey(move), () => this.#reassignOne(move, options)),
      ),
    );
    return Promise.all(outcomes);
  }

  async #reassignOne(
    move: PartitionMove,
    {
      allowReplicationFactorChange = true,
      isPlanned = false,
      keepsPlacements,
      onlyIf,
      refusalOf,
    }: GuardedReassignOptions,
  ): Promise<PartitionOutcome> {
    const { topic, partition } = move;
    try {
      if (onlyIf?.(move) === false) throw new ApiError(ErrorCode.INVALID_REQUEST, `${topic}-${partition} has changed.`);
      const { state } = this.#metadata;
      const event = planReassignment(move, state, allowReplicationFactorChange);
      const refusal = event && refusalOf?.(move);
      if (refusal !== undefined) throw new ApiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, refusal);
      const image = state.topic(topic)!;
      const { id } = image;
      if (keepsPlacements === true && isPlacedByHand(state, id, partition))
        throw new ApiError(ErrorCode.INVALID_REQUEST, 'It was reassigned meanwhile. Repeat the command.');
      const events: MetadataEvent[] = isPlanned ? [] : placedByHand(state, id, partition, 1);
      if (move.replicas !== null) {
        const { length } = move.replicas;
        events.push(...(isPlanned ? keepFactor(state, image, partition, length) : forgetFactor(state, id, partition)));
      }
      if (event !== undefined) events.push(event);
      if (events.length > 0) await this.#metadata.propose(events);
      return { topic, partition, errorCode: ErrorCode.NONE, errorMessage: null };
    } catch (error) {
      if (!(error instanceof ApiError) || error.code === ErrorCode.NOT_CONTROLLER) throw error;
      return { topic, partition, errorCode: error.code, errorMessage: error.message };
    }
  }

  async #ready(name: string): Promise<TopicImage> {
    const topic = this.#metadata.topic(name);
    assert(topic !== undefined, `the topic ${name} is there after its creation was applied`);
    await this.#partitionsReady(topic);
    return this.#metadata.topic(name) ?? topic;
  }

  #topicOf(id: Uuid): TopicImage {
    const topic = this.#metadata.topicById(id);
    if (topic === undefined) throw new ApiError(ErrorCode.UNKNOWN_TOPIC_ID, `No topic has the id ${id}.`);
    return topic;
  }

  #topicNamed(name: string): TopicImage {
    const topic = this.#metadata.topic(name);
    if (topic === undefined)
      throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic ${name} does not exist.`);
    if (name === METADATA_TOPIC) {
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        `${name} contains the metadata of the cluster and cannot be changed.`,
      );
    }
    return topic;
  }
}
