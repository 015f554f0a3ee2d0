import { invalidTopicConfigs, type LiveConfig, ResourceType } from '../config/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { NodeId } from '../raft/index.ts';
import { countNodes, ownerOf } from './event-loops.ts';
import { coordinatorTopics } from './internal-topics.ts';
import type { Member } from './members.ts';
import { placeReplicas } from './placement.ts';
import { withoutRepeats } from './repeated-settings.ts';
import { isReservedByRestore } from './restoring.ts';
import type { MetadataState } from './state.ts';
import { invalidTopicName, METADATA_TOPIC, SHARE_GROUP_STATE, TRANSACTION_STATE } from './topic-names.ts';
import { ApiError, type NewTopic, type TopicImage } from './types.ts';

/** Maximum number of partitions that one request may create for a topic. */
const PARTITIONS_PER_REQUEST_MAX = 10_000;

/** Names that clients cannot use: those of the metadata, here and in Kafka, and of topics that coordinators create. */
const RESERVED_NAMES: ReadonlySet<string> = new Set([
  METADATA_TOPIC,
  '__cluster_metadata',
  TRANSACTION_STATE,
  SHARE_GROUP_STATE,
]);

/** A validated new topic with its placement. */
export interface TopicPlan {
  readonly replicas: readonly (readonly NodeId[])[];
  readonly configs: Readonly<Record<string, string>>;
  readonly internal: boolean;
}

/**
 * Validates a new topic as Kafka's controller does (ReplicationControlManager) and places its partitions; for `start`,
 * see {@link placeReplicas}. Throws ApiError.
 */
export function planTopic(
  topic: NewTopic,
  internal: boolean,
  state: MetadataState,
  config: LiveConfig,
  start: number,
): TopicPlan {
  const coordinatorTopic = coordinatorTopics.get(topic.name);
  checkNewName(topic.name, internal && coordinatorTopic !== undefined, state);
  // Applications that create their topics take this error for success, and wait for the topic.
  if (topic.isRestored !== true && isReservedByRestore(state, topic.name)) {
    throw new ApiError(
      ErrorCode.TOPIC_ALREADY_EXISTS,
      `Topic '${topic.name}' is reserved for an unfinished cluster restore. If that is given up, run "chronik cluster free-names".`,
    );
  }
  const configs = checkConfigs(topic, config);
  const partitionsDefault = config.number(coordinatorTopic?.partitions ?? 'num.partitions');
  const defaults = { partitions: partitionsDefault, replicationFactor: defaultFactor(topic, config) };
  const replicas =
    topic.assignments.size > 0
      ? checkAssignments(topic, state.members)
      : place(topic, coordinatorTopic !== undefined, defaults, state, start);
  if (topic.isRestored !== true) checkPartitionCount(replicas.length);
  if (coordinatorTopic !== undefined && replicas.length !== partitionsDefault) {
    throw new ApiError(
      ErrorCode.INVALID_PARTITIONS,
      `${topic.name} must have ${partitionsDefault} partitions (${coordinatorTopic.partitions}): coordinators are found by that number.`,
    );
  }
  return { replicas, configs, internal: internal || coordinatorTopic !== undefined };
}

/**
 * The replication factor that a new topic gets once there are enough nodes, if its plan has fewer replicas. The topics
 * of a single server keep one: a second node alone would make them depend on both.
 */
export function factorToReach(topic: NewTopic, state: MetadataState, config: LiveConfig): number {
  if (topic.assignments.size > 0 || countNodes([...state.members.values()]) < 2) return 1;
  return topic.replicationFactor === -1 ? defaultFactor(topic, config) : topic.replicationFactor;
}

function defaultFactor({ name }: NewTopic, config: LiveConfig): number {
  return config.number(coordinatorTopics.get(name)?.replicationFactor ?? 'default.replication.factor');
}

/** Validates added partitions and places them. Throws ApiError. */
export function planPartitions(
  topic: TopicImage,
  count: number,
  assignments: readonly (readonly NodeId[])[] | null,
  state: MetadataState,
): readonly (readonly NodeId[])[] {
  const present = topic.partitions.length;
  const refuse = (message: string): ApiError => new ApiError(ErrorCode.INVALID_PARTITIONS, message);
  if (topic.internal)
    throw refuse(`The partitions of ${topic.name} cannot be changed: records are found by their number.`);
  // A new partition would have lower leader epochs than the records of its source, so clients would ignore its leader.
  if (topic.configs.has('remote.source')) {
    throw refuse(
      `${topic.name} has the partitions of its source. If that has more now, delete ${topic.name} and attach or restore it again.`,
    );
  }
  if (count === present) throw refuse(`Topic already has ${present} partition(s).`);
  if (count < present) {
    throw refuse(`The topic ${topic.name} currently has ${present} partition(s); ${count} would not be an increase.`);
  }
  const added = count - present;
  checkPartitionCount(added);
  const replicationFactor = state.assignment(topic.id, 0)!.replicas.length;
  if (assignments === null) return placeOnLive(state, added, replicationFactor, present);
  if (assignments.length !== added) {
    throw new ApiError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Attempted to add ${added} additional partition(s), but only ${assignments.length} assignment(s) were specified.`,
    );
  }
  for (const nodes of assignments) checkAssignment(nodes, replicationFactor, state.members);
  return assignments;
}

function checkNewName(name: string, mayBeReserved: boolean, state: MetadataState): void {
  const problem = invalidTopicName(name);
  if (problem !== undefined) throw new ApiError(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
  if (RESERVED_NAMES.has(name) && !mayBeReserved) {
    throw new ApiError(ErrorCode.INVALID_TOPIC_EXCEPTION, `The name ${name} is reserved for the server itself.`);
  }
  if (state.topic(name) !== undefined) {
    throw new ApiError(ErrorCode.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`);
  }
  const colliding = state.topicCollidingWith(name);
  if (colliding !== undefined) {
    throw new ApiError(
      ErrorCode.INVALID_TOPIC_EXCEPTION,
      `Topic '${name}' collides with existing topic: ${colliding}. Names may not differ only in '.' and '_'.`,
    );
  }
}

function checkConfigs({ configs: given, isRestored }: NewTopic, config: LiveConfig): Readonly<Record<string, string>> {
  const configs = new Map<string, string>();
  for (const [name, value] of withoutRepeats(given, {
    resourceType: ResourceType.Topic,
    present: new Map(),
    config,
  })) {
    if (value === null)
      throw new ApiError(ErrorCode.INVALID_CONFIG, `Null value not supported for topic configs: ${name}.`);
    configs.set(name, value);
  }
  const problem = invalidTopicConfigs(configs, config, isRestored);
  if (problem !== undefined) throw new ApiError(ErrorCode.INVALID_CONFIG, problem);
  return Object.fromEntries(configs);
}

function place(
  topic: NewTopic,
  internal: boolean,
  defaults: { readonly partitions: number; readonly replicationFactor: number },
  state: MetadataState,
  start: number,
): readonly (readonly NodeId[])[] {
  const { replicationFactor, numPartitions } = topic;
  if (replicationFactor < -1 || replicationFactor === 0) {
    throw new ApiError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      'Replication factor must be larger than 0, or -1 to use the default value.',
    );
  }
  if (numPartitions < -1 || numPartitions === 0) {
    throw new ApiError(
      ErrorCode.INVALID_PARTITIONS,
      'Number of partitions must be larger than 0, or -1 to use the default value.',
    );
  }
  const asked = replicationFactor === -1 ? defaults.replicationFactor : replicationFactor;
  // Internal and restored topics, and those without a given replication factor, must work on a single node too: they
  // have at most as many replicas as there are members.
  const factor =
    internal || topic.isRestored === true || replicationFactor === -1
      ? Math.max(1, Math.min(asked, countNodes(usableNodes(state))))
      : asked;
  const count = numPartitions === -1 ? defaults.partitions : numPartitions;
  if (topic.isRestored !== true) checkPartitionCount(count);
  return placeOnLive(state, count, factor, start);
}

function checkAssignments(topic: NewTopic, members: MetadataState['members']): readonly (readonly NodeId[])[] {
  if (topic.replicationFactor !== -1 || topic.numPartitions !== -1) {
    const field = topic.replicationFactor !== -1 ? 'the replication factor' : 'the number of partitions';
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `A manual partition assignment was specified, but ${field} was not set to -1.`,
    );
  }
  const replicationFactor = topic.assignments.values().next().value!.length;
  return Array.from({ length: topic.assignments.size }, (_, partition) => {
    const nodes = topic.assignments.get(partition);
    if (nodes === undefined) {
      throw new ApiError(
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        'The partitions of a manual assignment must be numbered from 0 without a gap.',
      );
    }
    checkAssignment(nodes, replicationFactor, members);
    return nodes;
  });
}

function checkAssignment(nodes: readonly NodeId[], replicationFactor: number, members: MetadataState['members']): void {
  const refuse = (message: string): ApiError => new ApiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  if (nodes.length === 0) throw refuse('The manual partition assignment includes an empty replica list.');
  const unknown = nodes.find((node) => !members.has(node));
  if (unknown !== undefined) {
    throw refuse(`The manual partition assignment includes broker ${unknown}, but no such broker is registered.`);
  }
  const leaving = nodes.find((node) => members.get(node)!.draining);
  if (leaving !== undefined) {
    throw refuse(
      `The manual partition assignment includes broker ${leaving}, which is being removed from the cluster.`,
    );
  }
  if (new Set(nodes.map((node) => ownerOf(members.get(node)!))).size < nodes.length) {
    throw refuse(`The manual partition assignment names a broker twice: ${nodes.join(',')}.`);
  }
  if (nodes.every((node) => members.get(node)!.fenced)) {
    throw refuse(`The manual partition assignment includes only brokers that are down: ${nodes.join(',')}.`);
  }
  if (nodes.length !== replicationFactor) {
    throw refuse(
      `The manual partition assignment includes a partition with ${nodes.length} replica(s), but this is not consistent with other partitions, which have ${replicationFactor} replica(s).`,
    );
  }
}

function checkPartitionCount(count: number): void {
  if (count > PARTITIONS_PER_REQUEST_MAX) {
    throw new ApiError(
      ErrorCode.POLICY_VIOLATION,
      `${count} partitions are more than the ${PARTITIONS_PER_REQUEST_MAX} that one request may create.`,
    );
  }
}

/**
 * Places partitions on nodes that are up. If these are too few, each partition has a replica on all of them, and the
 * others on fenced nodes. The nodes that are up take turns as preferred leader, and can elect one if they are a
 * majority. So a topic that is created while nodes are starting or down is not limited to few nodes for good, and has a
 * leader. As in Kafka, all registered nodes count, fenced or not (StripedReplicaPlacer).
 */
function placeOnLive(
  state: MetadataState,
  count: number,
  factor: number,
  start: number,
): readonly (readonly NodeId[])[] {
  const usable = usableNodes(state);
  const nodes = countNodes(usable);
  if (factor > nodes) {
    const loops = usable.length > nodes ? ' The event loops of a node (see the setting cores) count as one.' : '';
    throw new ApiError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The target replication factor of ${factor} cannot be reached because only ${nodes} broker(s) are registered.${loops}`,
    );
  }
  const live = usable.filter(({ fenced }) => !fenced);
  const liveNodes = new Set(live.map(ownerOf));
  if (liveNodes.size >= factor) return placeReplicas(live, count, factor, start);
  const away = usable.filter((member) => !liveNodes.has(ownerOf(member)));
  const filling = placeReplicas(away, count, factor - liveNodes.size, start);
  if (live.length === 0) return filling;
  return placeReplicas(live, count, liveNodes.size, start).map((replicas, at) => [...replicas, ...filling[at]!]);
}

/** All members except those that are being removed. */
function usableNodes(state: MetadataState): readonly Member[] {
  return [...state.members.values()].filter(({ draining }) => !draining);
}
