import { DEFAULT_LIMITS, type Limits, type Uuid } from '../base/index.ts';
import { ResourceType } from '../config/index.ts';
import type { RemoteHead } from '../log/index.ts';
import type { NodeId, ReplicaIds } from '../raft/index.ts';
import {
  type Assignment,
  beginsGrowth,
  completed,
  isOvertaken,
  mayBePair,
  reassigned,
  withDamaged,
  withGrowth,
  withLost,
  withNextEpoch,
  withoutLost,
  withRefiller,
} from './assignment.ts';
import type { MetadataEvent } from './events.ts';
import { OVERTAKEN_MOVES_LEVEL, SAFETY_LEVEL, SCALE_LEVEL } from './feature-level.ts';
import { type Member, Members, type MetadataMembers } from './members.ts';
import { PrivateResource } from './private-resources.ts';
import { METADATA_TOPIC_ID } from './topic-names.ts';
import { type NextEpoch, Topics } from './topics.ts';
import type { BrokerImage, MetadataChange, TopicImage } from './types.ts';

const NO_CONFIGS: ReadonlyMap<string, string> = new Map();
/** Events of a snapshot that exist once, such as the cluster id. */
const SINGLE_EVENTS = 8;

const BROKERS_CHANGED: readonly MetadataChange[] = [{ kind: 'brokers-changed' }];

/**
 * The metadata as a state machine: the same events give the same state on every node. It uses no clock, randomness or
 * I/O.
 */
export class MetadataState {
  #clusterId = '';
  #featureLevel = 1;
  #balancesByDefault = false;
  #nextProducerId = 1;
  readonly #members = new Members();
  readonly #topics: Topics;
  /** Dynamic settings of brokers and groups, by configKey. Those of topics are in their images. */
  readonly #configs = new Map<string, ReadonlyMap<string, string>>();
  readonly #topicsWithObjects = new Map<Uuid, string>();
  /** A recovery can leave an epoch in metadata whose level is from before the upgrade. */
  readonly #next: NextEpoch = (from, changed, emptied) => {
    if (this.#featureLevel < SAFETY_LEVEL && from.epoch === undefined) return changed;
    const grows = this.#featureLevel >= SCALE_LEVEL && beginsGrowth(from, changed);
    return withNextEpoch(from, grows ? withGrowth(changed) : changed, emptied);
  };

  constructor(limits: Limits = DEFAULT_LIMITS) {
    this.#topics = new Topics(limits);
  }

  get clusterId(): string {
    return this.#clusterId;
  }
  /** Brokers that are not fenced. */
  get brokers(): ReadonlyMap<NodeId, BrokerImage> {
    return this.#members.serving;
  }
  get fencedBrokers(): ReadonlyMap<NodeId, BrokerImage> {
    return this.#members.fenced;
  }
  get members(): ReadonlyMap<NodeId, Member> {
    return this.#members.all;
  }
  /** The node that a member belongs to: usually itself. */
  ownerOf(member: NodeId): NodeId {
    return this.#members.ownerOf(member);
  }
  get metadataMembers(): MetadataMembers {
    return this.#members.metadata;
  }
  /** The latest replica of `__meta` on each node, also on nodes that were removed. */
  get metadataReplicaIds(): ReplicaIds {
    return this.#members.replicaIds;
  }
  get featureLevel(): number {
    return this.#featureLevel;
  }
  /** Whether the release that created the cluster had a balancer. */
  get balancesByDefault(): boolean {
    return this.#balancesByDefault;
  }
  /** The smallest producer id that was never allocated. */
  get nextProducerId(): number {
    return this.#nextProducerId;
  }
  /** Partitions of all topics. */
  get partitionCount(): number {
    return this.#topics.partitionCount;
  }
  /** Approximate number of events in a snapshot of this state. */
  get entityCount(): number {
    const topics = this.#topics.entityCount + this.#topicsWithObjects.size;
    return topics + this.#configs.size + this.#members.all.size + SINGLE_EVENTS;
  }
  /** Deleted topics, by id, of which the object store may still have objects. */
  get topicsWithObjects(): ReadonlyMap<Uuid, string> {
    return this.#topicsWithObjects;
  }

  topic(name: string): TopicImage | undefined {
    return this.#topics.get(name);
  }

  topicById(id: Uuid): TopicImage | undefined {
    return this.#topics.byId(id);
  }

  /** By name, sorted by code points as Kafka sorts. */
  topics(): readonly TopicImage[] {
    return this.#topics.all();
  }

  /** Returns the topic that would have the same metric names as `name`: equal except for '.' and '_'. */
  topicCollidingWith(name: string): string | undefined {
    return this.#topics.collidingWith(name);
  }

  assignment(id: Uuid, partition: number): Assignment | undefined {
    return this.#topics.assignment(id, partition);
  }

  /** Whether this is the id of one of the topics that were deleted last. */
  wasJustDeleted(id: Uuid): boolean {
    return this.#topics.wasJustDeleted(id);
  }

  /** See NewTopic.firstHeads. */
  firstHead(id: Uuid, partition: number): RemoteHead | undefined {
    return this.#topics.firstHead(id, partition);
  }

  /**
   * Partitions with a reassignment in progress or with a lost replica, in the order in which assignments first changed.
   */
  unsettled(): ReturnType<Topics['unsettled']> {
    return this.#topics.unsettled();
  }

  dynamicConfigs(resourceType: number, resourceName: string): ReadonlyMap<string, string> {
    if (resourceType === ResourceType.Topic) return this.topic(resourceName)?.configs ?? NO_CONFIGS;
    return this.#configs.get(configKey(resourceType, resourceName)) ?? NO_CONFIGS;
  }

  /** Names of the resources of a type that have dynamic settings; topics too. */
  configuredResources(resourceType: number): readonly string[] {
    if (resourceType === ResourceType.Topic) {
      return this.topics().flatMap((topic) => (topic.configs.size > 0 ? [topic.name] : []));
    }
    const prefix = configKey(resourceType, '');
    return [...this.#configs.keys()].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
  }

  /**
   * Applies an event and returns the changes for readers. Asserts that the event fits the state where only a defect
   * could prevent that, since a single leader writes `__meta`. Ignores leader reports that a deletion has overtaken.
   */
  apply(event: MetadataEvent): readonly MetadataChange[] {
    switch (event.kind) {
      case 'cluster-created':
        // A controller writes this event again if it does not know whether it was committed: the first one wins.
        if (this.#clusterId !== '') return [];
        this.#clusterId = event.clusterId;
        this.#featureLevel = event.featureLevel ?? 1;
        this.#balancesByDefault = event.balances === true;
        this.#members.initialize(event.founders ?? []);
        return BROKERS_CHANGED;
      case 'broker-registered':
        this.#members.register(event);
        return BROKERS_CHANGED;
      case 'broker-fenced':
        if (!this.#members.setFenced(event.nodeId, true)) return [];
        return [...BROKERS_CHANGED, ...this.#topics.removeLeader(event.nodeId)];
      case 'broker-unfenced':
        return this.#members.setFenced(event.nodeId, false) ? BROKERS_CHANGED : [];
      case 'broker-replaced':
        this.#members.replace(event.nodeId, event.directoryId);
        return [
          ...BROKERS_CHANGED,
          ...this.#topics.removeLeader(event.nodeId),
          ...this.#topics.assignAll((from) => this.#next(from, withLost(from, event.nodeId))),
        ];
      case 'replica-damaged':
        if (event.id !== METADATA_TOPIC_ID) {
          // The controller has checked the group's actual voters, which a move makes differ from both lists of replicas.
          const lose = this.#featureLevel >= SAFETY_LEVEL ? withLost : withDamaged;
          return this.#topics.assign(event.id, [event.partition], (from) => this.#next(from, lose(from, event.nodeId)));
        }
        this.#members.loseMetadata(event.nodeId);
        // The node may run on an old copy of its folder, whose logs it keeps in groups of two.
        return [...BROKERS_CHANGED, ...this.#doubtPairs(event.nodeId)];
      case 'broker-draining':
        this.#members.setDraining(event.nodeId, event.draining);
        return BROKERS_CHANGED;
      case 'broker-removed':
        this.#members.remove(event.nodeId);
        return BROKERS_CHANGED;
      case 'metadata-members':
        this.#members.setMetadata(event.voters, event.learners);
        return BROKERS_CHANGED;
      case 'metadata-replica':
        this.#members.setReplicaId(event.nodeId, event.replicaId);
        return BROKERS_CHANGED;
      case 'leaders-changed':
        return event.topics.flatMap(({ id, partitions }) => this.#topics.changeLeaders(id, partitions));
      case 'partition-reassigned':
        return this.#topics.assign(event.id, [event.partition], (from) =>
          this.#next(from, reassigned(from, event.replicas)),
        );
      case 'reassignment-completed':
        return this.#topics.assign(event.id, [event.partition], (assignment) => {
          const mayIgnore = this.#featureLevel >= OVERTAKEN_MOVES_LEVEL;
          if (mayIgnore && isOvertaken(assignment, event.replicas)) return assignment;
          const after = completed(assignment, event.replicas);
          const hasOtherVoters = assignment.holders.length > 2 || assignment.growthEpoch !== undefined;
          return hasOtherVoters && after.holders.length === 2
            ? this.#nextInDoubt(after, after, [], assignment.refilledBy)
            : after;
        });
      case 'lost-replicas-left':
        return this.#topics.assign(event.id, [event.partition], (from) => {
          const emptied = event.isBack === true ? [] : event.nodes.filter((node) => from.lost.includes(node));
          const changed = withoutLost(from, event.nodes);
          const isRefill = from.holders.length === 2 && from.target === undefined && emptied.length === 1;
          const refilledBy = isRefill ? from.holders.find((node) => !from.lost.includes(node)) : undefined;
          return changed === from ? from : this.#nextInDoubt(from, changed, emptied, refilledBy);
        });
      case 'partition-restarted':
        return this.#topics.restart(event, this.#next);
      case 'partition-assignment': {
        const { replicas, target, holders, lost, founding = false, epoch, doubtEpoch, growthEpoch, replicaIds } = event;
        const identities = {
          ...(epoch && { epoch }),
          ...(doubtEpoch && { doubtEpoch }),
          ...(growthEpoch && { growthEpoch }),
          ...(replicaIds && { replicaIds }),
        };
        const assignment = {
          replicas,
          target: target ?? undefined,
          holders,
          lost,
          hasInitialVoters: founding,
          ...identities,
        };
        return this.#topics.assign(event.id, [event.partition], () => withRefiller(assignment, event.refilledBy));
      }
      case 'feature-level': {
        const beginsDoubts = this.#featureLevel < SCALE_LEVEL && event.level >= SCALE_LEVEL;
        this.#featureLevel = event.level;
        return beginsDoubts ? [...BROKERS_CHANGED, ...this.#doubtEarlierPairs()] : BROKERS_CHANGED;
      }
      case 'confirmed':
        return [];
      case 'topic-created':
        return [this.#topics.create(event)];
      case 'topic-deleted':
        this.#configs.delete(configKey(PrivateResource.PlacedByHand, event.id));
        this.#configs.delete(configKey(PrivateResource.WantedFactor, event.id));
        return [this.#topics.delete(event.id)];
      case 'topic-objects-left':
        this.#topicsWithObjects.set(event.id, event.name);
        return [];
      case 'topic-objects-deleted':
        this.#topicsWithObjects.delete(event.id);
        return [];
      case 'partitions-added':
        return [this.#topics.addPartitions(event.id, event.replicas)];
      case 'configs-changed':
        return [this.#changeConfigs(event.resourceType, event.resourceName, event.changes)];
      case 'producer-ids-allocated':
        this.#nextProducerId = Math.max(this.#nextProducerId, event.next);
        return [];
    }
  }

  /** The events that build this state from an empty one, in order; topics are sorted by name. */
  *snapshot(): Iterable<MetadataEvent> {
    yield {
      kind: 'cluster-created',
      clusterId: this.#clusterId,
      ...(this.#balancesByDefault ? { balances: true } : {}),
    };
    if (this.#featureLevel > 1) yield { kind: 'feature-level', level: this.#featureLevel };
    yield* this.#members.snapshot();
    yield { kind: 'producer-ids-allocated', next: this.#nextProducerId };
    yield* this.#topics.snapshot();
    for (const [id, name] of this.#topicsWithObjects) yield { kind: 'topic-objects-left', id, name };
    for (const [key, configs] of this.#configs) {
      const separator = key.indexOf(':');
      const resourceType = Number(key.slice(0, separator));
      const resourceName = key.slice(separator + 1);
      yield { kind: 'configs-changed', resourceType, resourceName, changes: Object.fromEntries(configs) };
    }
  }

  /** Like `#next`, and makes the new epoch the `doubtEpoch`. */
  #nextInDoubt(from: Assignment, changed: Assignment, emptied?: readonly NodeId[], refilledBy?: NodeId): Assignment {
    const doubted = { ...withRefiller(changed, refilledBy), doubtEpoch: (from.epoch ?? 0) + 1 };
    return this.#next(from, this.#featureLevel < SCALE_LEVEL ? changed : doubted, emptied);
  }

  /** Makes the groups that may have two voters, one of them on `nodeId`, commit a new `doubtEpoch`. */
  #doubtPairs(nodeId: NodeId): readonly MetadataChange[] {
    return this.#topics.assignAll((from) =>
      mayBePair(from) && from.holders.includes(nodeId) ? this.#nextInDoubt(from, from) : from,
    );
  }

  /** Below `SCALE_LEVEL`, nothing has recorded how a group came to have two voters. */
  #doubtEarlierPairs(): readonly MetadataChange[] {
    return this.#topics.assignAll((from) => (mayBePair(from) ? this.#nextInDoubt(from, withGrowth(from)) : from));
  }

  #changeConfigs(
    resourceType: number,
    resourceName: string,
    changes: Readonly<Record<string, string | null>>,
  ): MetadataChange {
    const configs = new Map(this.dynamicConfigs(resourceType, resourceName));
    for (const [name, value] of Object.entries(changes)) {
      if (value === null) configs.delete(name);
      else configs.set(name, value);
    }
    const key = configKey(resourceType, resourceName);
    if (resourceType === ResourceType.Topic) this.#topics.setConfigs(resourceName, configs);
    else if (configs.size === 0) this.#configs.delete(key);
    else this.#configs.set(key, configs);
    return { kind: 'configs-changed', resourceType, resourceName };
  }
}

function configKey(resourceType: number, resourceName: string): string {
  return `${resourceType}:${resourceName}`;
}
