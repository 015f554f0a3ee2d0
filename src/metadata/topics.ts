import { assert, type Limits, type Uuid } from '../base/index.ts';
import type { RemoteHead } from '../log/index.ts';
import type { NodeId } from '../raft/index.ts';
import {
  type Assignment,
  addingReplicas,
  newAssignment,
  removingReplicas,
  sameOrder,
  visibleReplicas,
  type withNextEpoch,
} from './assignment.ts';
import type { LeaderTuple, MetadataEvent } from './events.ts';
import { collisionKey } from './topic-names.ts';
import type { MetadataChange, PartitionImage, TopicImage } from './types.ts';

/** More topics than are deleted during the retries of one request. */
const DELETED_IDS_MAX = 4_096;

/** The leaders of this many partitions take as much room in the log as an ordinary event. */
export const LEADERS_PER_ENTITY = 10;

/** `withNextEpoch`, or nothing below its feature level. */
export type NextEpoch = typeof withNextEpoch;

/**
 * The topics with their partitions, as a part of the metadata state. Images of topics are immutable and are replaced,
 * so readers may keep them.
 */
export class Topics {
  readonly #topics = new Map<string, TopicImage>();
  readonly #namesById = new Map<Uuid, string>();
  readonly #namesByCollision = new Map<string, string>();
  /** Assignments that have changed since the partition was created, by topic id and partition. */
  readonly #assignments = new Map<Uuid, Map<number, Assignment>>();
  /** By topic id; only for topics that began with records in an object store, or have a restarted partition. */
  readonly #firstHeads = new Map<Uuid, readonly (RemoteHead | null)[]>();
  /** The ids of the topics that were deleted last, oldest first. Not stored. */
  readonly #deleted = new Set<Uuid>();
  #partitionCount = 0;
  #sorted: readonly TopicImage[] | undefined;
  readonly #limits: Limits;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  get partitionCount(): number {
    return this.#partitionCount;
  }

  /** Approximate size of a snapshot, in ordinary events. */
  get entityCount(): number {
    let changedAssignments = 0;
    for (const partitions of this.#assignments.values()) changedAssignments += partitions.size;
    const leaderEvents = Math.ceil(this.#partitionCount / this.#limits.leadersPerEvent);
    const leaders = Math.floor(this.#partitionCount / LEADERS_PER_ENTITY);
    return this.#topics.size + changedAssignments + leaderEvents + leaders;
  }

  get(name: string): TopicImage | undefined {
    return this.#topics.get(name);
  }

  byId(id: Uuid): TopicImage | undefined {
    const name = this.#namesById.get(id);
    return name === undefined ? undefined : this.#topics.get(name);
  }

  /** By name, sorted by code points as Kafka sorts. */
  all(): readonly TopicImage[] {
    this.#sorted ??= [...this.#topics.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return this.#sorted;
  }

  collidingWith(name: string): string | undefined {
    return this.#namesByCollision.get(collisionKey(name));
  }

  assignment(id: Uuid, partition: number): Assignment | undefined {
    const changed = this.#assignments.get(id)?.get(partition);
    if (changed !== undefined) return changed;
    const image = this.byId(id)?.partitions[partition];
    return image === undefined ? undefined : newAssignment(image.replicas);
  }

  wasJustDeleted(id: Uuid): boolean {
    return this.#deleted.has(id);
  }

  /** See NewTopic.firstHeads. */
  firstHead(id: Uuid, partition: number): RemoteHead | undefined {
    return this.#firstHeads.get(id)?.[partition] ?? undefined;
  }

  *unsettled(): Iterable<{ readonly topic: TopicImage; readonly partition: number; readonly assignment: Assignment }> {
    for (const [id, partitions] of this.#assignments) {
      for (const [partition, assignment] of partitions) {
        if (assignment.target === undefined && assignment.lost.length === 0) continue;
        yield { topic: this.#existing(id), partition, assignment };
      }
    }
  }

  create(event: Extract<MetadataEvent, { kind: 'topic-created' }>): MetadataChange {
    assert(!this.#topics.has(event.name), `the topic ${event.name} does not exist before it is created`);
    const topic: TopicImage = {
      name: event.name,
      id: event.id,
      internal: event.internal,
      partitions: event.replicas.map((replicas, partition) => newPartition(partition, replicas)),
      configs: new Map(Object.entries(event.configs)),
    };
    if (event.firstHeads !== undefined) this.#firstHeads.set(topic.id, event.firstHeads);
    this.#namesById.set(topic.id, topic.name);
    this.#namesByCollision.set(collisionKey(topic.name), topic.name);
    this.#partitionCount += topic.partitions.length;
    this.#put(topic);
    return { kind: 'topic-created', topic };
  }

  delete(id: Uuid): MetadataChange {
    const topic = this.#existing(id);
    this.#topics.delete(topic.name);
    this.#assignments.delete(id);
    this.#firstHeads.delete(id);
    this.#namesById.delete(id);
    if (this.#deleted.add(id).size > DELETED_IDS_MAX) this.#deleted.delete(this.#deleted.values().next().value!);
    this.#namesByCollision.delete(collisionKey(topic.name));
    this.#partitionCount -= topic.partitions.length;
    this.#sorted = undefined;
    return { kind: 'topic-deleted', topic };
  }

  addPartitions(id: Uuid, replicas: readonly (readonly NodeId[])[]): MetadataChange {
    const old = this.#existing(id);
    const added = replicas.map((nodes, position) => newPartition(old.partitions.length + position, nodes));
    const topic = { ...old, partitions: [...old.partitions, ...added] };
    this.#partitionCount += added.length;
    this.#put(topic);
    return { kind: 'partitions-added', topic };
  }

  setConfigs(name: string, configs: ReadonlyMap<string, string>): void {
    const topic = this.#topics.get(name);
    assert(topic !== undefined, `the topic ${name} exists when its settings change`);
    this.#put({ ...topic, configs });
  }

  /** Ignores epochs lower than the known one, since clients rely on epochs that never decrease. */
  changeLeaders(id: Uuid, leaders: readonly LeaderTuple[]): readonly MetadataChange[] {
    const topic = this.byId(id);
    if (topic === undefined) return [];
    const partitions = topic.partitions.slice();
    const changes: MetadataChange[] = [];
    for (const [partition, leaderId, leaderEpoch, isr] of leaders) {
      const known = partitions[partition];
      if (known === undefined || leaderEpoch < known.leaderEpoch) continue;
      if (known.leaderEpoch === leaderEpoch && known.leaderId === leaderId && sameOrder(known.isr, isr)) continue;
      partitions[partition] = { ...known, leaderId, leaderEpoch, isr };
      changes.push({ kind: 'leader-changed', topic: topic.name, partition });
    }
    if (changes.length > 0) this.#put({ ...topic, partitions });
    return changes;
  }

  /** Removes a node as leader: its partitions have none until a new one is reported. */
  removeLeader(nodeId: NodeId): readonly MetadataChange[] {
    return [...this.#topics.values()].flatMap(({ id, partitions }) => {
      const led = partitions.filter(({ leaderId }) => leaderId === nodeId);
      if (led.length === 0) return [];
      return this.changeLeaders(
        id,
        led.map(({ partition, leaderEpoch, isr }): LeaderTuple => [partition, -1, leaderEpoch, isr]),
      );
    });
  }

  /** Changes the assignments of all partitions. */
  assignAll(change: (assignment: Assignment) => Assignment): readonly MetadataChange[] {
    return [...this.#topics.values()].flatMap(({ id, partitions }) => {
      const numbers = partitions.map(({ partition }) => partition);
      return this.assign(id, numbers, change);
    });
  }

  /** Gives a partition a new group of one replica. Ignores a partition that does not exist any more. */
  restart(event: Extract<MetadataEvent, { kind: 'partition-restarted' }>, next: NextEpoch): readonly MetadataChange[] {
    const { id, partition, nodeId, head } = event;
    const partitions = this.byId(id)?.partitions;
    if (partitions?.[partition] === undefined) return [];
    const heads = partitions.map((_, at) => (at === partition ? head : (this.firstHead(id, at) ?? null)));
    this.#firstHeads.set(id, heads);
    return this.assign(id, [partition], (from) => next(from, newAssignment([nodeId]), [nodeId]));
  }

  /** Changes the assignments of some partitions of a topic. Ignores partitions that do not exist any more. */
  assign(
    id: Uuid,
    numbers: readonly number[],
    change: (assignment: Assignment) => Assignment,
  ): readonly MetadataChange[] {
    const topic = this.byId(id);
    if (topic === undefined) return [];
    const partitions = topic.partitions.slice();
    const assignments = this.#assignments.get(id) ?? new Map<number, Assignment>();
    const moved: number[] = [];
    for (const partition of numbers) {
      const image = partitions[partition];
      if (image === undefined) continue;
      const before = assignments.get(partition) ?? newAssignment(image.replicas);
      const assignment = change(before);
      if (assignment === before) continue;
      assignments.set(partition, assignment);
      partitions[partition] = reassignedPartition(image, assignment);
      moved.push(partition);
    }
    if (moved.length === 0) return [];
    this.#assignments.set(id, assignments);
    const changed = { ...topic, partitions };
    this.#put(changed);
    return moved.map((partition) => ({ kind: 'partition-moved', topic: changed, partition }));
  }

  /** Returns the topics as events, sorted by name. */
  *snapshot(): Iterable<MetadataEvent> {
    for (const { name, id, internal, partitions, configs } of this.all()) {
      const replicas = partitions.map(({ partition }) => this.assignment(id, partition)!.replicas);
      const firstHeads = this.#firstHeads.get(id);
      const event = {
        kind: 'topic-created',
        id,
        name,
        internal,
        replicas,
        configs: Object.fromEntries(configs),
      } as const;
      yield firstHeads === undefined ? event : { ...event, firstHeads };
    }
    for (const [id, partitions] of this.#assignments) {
      for (const [partition, { target, hasInitialVoters: founding, ...rest }] of partitions) {
        const event = { kind: 'partition-assignment', id, partition, ...rest, target: target ?? null } as const;
        yield founding ? { ...event, founding } : event;
      }
    }
    for (const { id, partitions } of this.all()) {
      const tuples = partitions
        .filter((image) => wasReported(image, this.assignment(id, image.partition)!))
        .map(({ partition, leaderId, leaderEpoch, isr }): LeaderTuple => [partition, leaderId, leaderEpoch, isr]);
      for (let from = 0; from < tuples.length; from += this.#limits.leadersPerEvent) {
        yield {
          kind: 'leaders-changed',
          topics: [{ id, partitions: tuples.slice(from, from + this.#limits.leadersPerEvent) }],
        };
      }
    }
  }

  #existing(id: Uuid): TopicImage {
    const topic = this.byId(id);
    assert(topic !== undefined, `a topic with id ${id} exists`);
    return topic;
  }

  #put(topic: TopicImage): void {
    this.#topics.set(topic.name, topic);
    this.#sorted = undefined;
  }
}

/** A partition whose leader has not reported yet: no leader, and all replicas count as in sync. */
function newPartition(partition: number, replicas: readonly NodeId[]): PartitionImage {
  return { partition, replicas, isr: replicas, leaderId: -1, leaderEpoch: 0 };
}

function reassignedPartition(
  { partition, leaderId, leaderEpoch, isr }: PartitionImage,
  assignment: Assignment,
): PartitionImage {
  const replicas = visibleReplicas(assignment);
  const image = {
    partition,
    replicas,
    isr: isr.filter((node) => replicas.includes(node)),
    leaderId,
    leaderEpoch,
  };
  if (assignment.target === undefined) return image;
  return { ...image, addingReplicas: addingReplicas(assignment), removingReplicas: removingReplicas(assignment) };
}

/** Whether the leader or the ISR differs from those of a partition with this assignment that was never reported. */
function wasReported({ replicas, isr, leaderId, leaderEpoch }: PartitionImage, assignment: Assignment): boolean {
  const initialIsr = assignment.replicas.filter((node) => replicas.includes(node));
  return leaderEpoch > 0 || leaderId !== -1 || !sameOrder(initialIsr, isr);
}
