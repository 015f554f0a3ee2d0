import {
  assert,
  type Clock,
  DEFAULT_LIMITS,
  type Limits,
  type Logger,
  newUuid,
  type Random,
  type Uuid,
} from '../base/index.ts';
import { type LiveConfig, ResourceType } from '../config/index.ts';
import type { RemoteHead } from '../log/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { Partition } from '../replication/index.ts';
import { ClusterError } from './cluster-error.ts';
import type { MetadataEvent } from './events.ts';
import { unsupportedLevel } from './feature-level.ts';
import { MetadataLog } from './metadata-log.ts';
import { MetadataState } from './state.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from './topic-names.ts';
import { type LeaderState, TopicViews } from './topic-views.ts';
import type { BrokerImage, FeatureLevels, MetadataChange, MetadataView, TopicImage } from './types.ts';

const WITH_SETTINGS: readonly number[] = [ResourceType.Topic, ResourceType.Broker];

export interface MetadataOptions {
  /** `__meta`-0, open. */
  readonly partition: Partition;
  readonly nodeId: NodeId;
  /** The feature levels that this node supports. */
  readonly featureLevels: FeatureLevels;
  /**
   * Called when the log contains something that this release does not know: the node must stop. While the metadata is
   * being opened, `open` rejects instead.
   */
  readonly onUnreadable: (error: ClusterError) => void;
  readonly config: LiveConfig;
  readonly clock: Clock;
  /** Runs a callback in the next turn of the event loop. Default: setImmediate. */
  readonly defer?: ((callback: () => void) => void) | undefined;
  readonly random: Random;
  readonly logger: Logger;
  /** Default: DEFAULT_LIMITS. */
  readonly limits?: Limits | undefined;
}

/** The metadata of this node: the state machine over the log of `__meta`, read locally. */
export class Metadata implements MetadataView {
  readonly #partition: Partition;
  readonly #log: MetadataLog;
  /** This node. */
  readonly nodeId: NodeId;
  readonly featureLevelsKnown: FeatureLevels;
  #state: MetadataState;
  #views: TopicViews;
  /** The new state during a rebuild; readers keep the old one until it is complete. */
  #rebuilt: MetadataState | undefined;
  #settingsEnd: number;
  readonly #listeners = new Set<(change: MetadataChange) => void>();

  private constructor(options: MetadataOptions) {
    const { limits = DEFAULT_LIMITS } = options;
    this.#state = new MetadataState(limits);
    this.#partition = options.partition;
    this.nodeId = options.nodeId;
    this.featureLevelsKnown = options.featureLevels;
    this.#views = new TopicViews(this.#state, options.nodeId);
    this.#settingsEnd = options.partition.status.logStartOffset;
    this.#log = new MetadataLog({
      partition: options.partition,
      clock: options.clock,
      defer: options.defer ?? setImmediate,
      limits,
      logger: options.logger,
      apply: (event) => this.#apply(event),
      snapshot: () => this.#state.snapshot(),
      snapshotSize: () => this.#state.entityCount,
      snapshotEventsMin: () => options.config.number('metadata.snapshot.min.events'),
      rebuild: () => {
        this.#rebuilt = new MetadataState(limits);
      },
      rebuilt: () => this.#replaceState(),
      onUnreadable: options.onUnreadable,
    });
  }

  /** Replays the log. A node that creates a cluster alone also writes its id. Rejects if the log cannot be read. */
  static async open(options: MetadataOptions): Promise<Metadata> {
    const metadata = new Metadata(options);
    await metadata.#log.catchUp();
    const { isLeader, replicas } = options.partition.status;
    if (metadata.#state.clusterId === '' && isLeader && replicas.length === 1) {
      const featureLevel = options.featureLevels.max;
      const clusterId = newUuid(options.random);
      await metadata.propose([{ kind: 'cluster-created', clusterId, featureLevel, balances: true }]);
    }
    return metadata;
  }

  /** The state of `__meta`, without the leaders observed on this node. Proposals are validated against it. */
  get state(): MetadataState {
    return this.#state;
  }

  get clusterId(): string {
    return this.#state.clusterId;
  }

  get featureLevel(): number {
    return this.#state.featureLevel;
  }

  get controllerId(): NodeId | -1 {
    return this.#partition.status.leaderId;
  }

  get fencedBrokers(): ReadonlyMap<NodeId, BrokerImage> {
    return this.#state.fencedBrokers;
  }

  /** See {@link MetadataLog.appliedEnd}. */
  get appliedEnd(): number {
    return this.#log.appliedEnd;
  }

  /** No event that was applied here at or after this offset has changed a setting of a topic or broker. */
  get settingsEnd(): number {
    return this.#settingsEnd;
  }

  /** Calls the listener after more events were applied. */
  onApplied(listener: () => void): () => void {
    return this.#log.onApplied(listener);
  }

  /** Resolves when everything below `end` is applied here; rejects with ApiError after `timeoutMs`. */
  waitUntilApplied(end: number, timeoutMs: number): Promise<void> {
    return this.#log.waitUntilApplied(end, timeoutMs);
  }

  get brokers(): ReadonlyMap<NodeId, BrokerImage> {
    return this.#state.brokers;
  }

  topic(name: string): TopicImage | undefined {
    return this.#views.topic(name) ?? (name === METADATA_TOPIC ? this.#metadataTopic() : undefined);
  }

  topicById(id: Uuid): TopicImage | undefined {
    return this.#views.topicById(id) ?? (id === METADATA_TOPIC_ID ? this.#metadataTopic() : undefined);
  }

  firstHead(topicId: Uuid, partition: number): RemoteHead | undefined {
    return this.state.firstHead(topicId, partition);
  }

  topics(): readonly TopicImage[] {
    return this.#views.topics();
  }

  dynamicConfigs(resourceType: number, resourceName: string): ReadonlyMap<string, string> {
    return this.#state.dynamicConfigs(resourceType, resourceName);
  }

  configuredResources(resourceType: number): readonly string[] {
    return this.#state.configuredResources(resourceType);
  }

  onChange(listener: (change: MetadataChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Appends events to the log and resolves when they are applied here. The controller must have validated them. */
  propose(events: readonly MetadataEvent[]): Promise<void> {
    return this.#log.propose(events);
  }

  /** Updates the leaders of a topic's partitions with those that the Raft groups on this node know. */
  observeLeaders(topicId: Uuid, leaders: readonly LeaderState[]): void {
    this.#notify(this.#views.observe(topicId, leaders));
  }

  /** Discards the observed leader of a partition that is not on this node any more. */
  forgetLeader(topicId: Uuid, partition: number): void {
    this.#views.forget(topicId, partition);
  }

  close(): void {
    this.#log.close();
    this.#listeners.clear();
  }

  #apply(event: MetadataEvent): void {
    const changes = (this.#rebuilt ?? this.#state).apply(event);
    this.#checkFeatureLevel(this.#rebuilt ?? this.#state);
    if (this.#rebuilt !== undefined) return;
    if (event.kind === 'configs-changed' && WITH_SETTINGS.includes(event.resourceType))
      this.#settingsEnd = this.appliedEnd + 1;
    if (changes.some(({ kind }) => kind === 'brokers-changed')) this.#views.refresh();
    for (const change of changes) if (change.kind === 'topic-deleted') this.#views.forgetTopic(change.topic.id);
    this.#notify(changes);
  }

  /**
   * Throws ClusterError if this release does not support the feature level: the events that follow may have kinds or
   * fields that it does not know.
   */
  #checkFeatureLevel({ featureLevel }: MetadataState): void {
    const known = this.featureLevelsKnown;
    if (featureLevel > known.max) throw new ClusterError(unsupportedLevel(this.nodeId, known, featureLevel));
  }

  /** Replaces the state that readers see with the rebuilt one, in one step. */
  #replaceState(): void {
    assert(this.#rebuilt !== undefined, 'a state was being built');
    this.#state = this.#rebuilt;
    this.#rebuilt = undefined;
    this.#settingsEnd = this.appliedEnd;
    this.#views = new TopicViews(this.#state, this.nodeId, this.#views);
    this.#notify([{ kind: 'replaced' }]);
  }

  #notify(changes: readonly MetadataChange[]): void {
    for (const change of changes) for (const listener of [...this.#listeners]) listener(change);
  }

  /** Describes `__meta` itself, which exists before any event. It is not listed, but can be read by name or id. */
  #metadataTopic(): TopicImage {
    const { partition, status } = this.#partition;
    const { leaderId, leaderEpoch, replicas, isr } = status;
    assert(partition === 0, 'the metadata has one partition');
    return {
      name: METADATA_TOPIC,
      id: METADATA_TOPIC_ID,
      internal: true,
      partitions: [{ partition, replicas, isr, leaderId, leaderEpoch }],
      configs: new Map(),
    };
  }
}
