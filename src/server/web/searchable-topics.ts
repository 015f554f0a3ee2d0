import type { VectorTrouble } from '../../api/index.ts';
import { answersReaders } from '../../broker/index.ts';
import {
  analyzerName,
  documentIdsOf,
  hasVectors,
  isSearchable,
  type LiveConfig,
  ResourceType,
  vectorMetric,
  vectorSource,
} from '../../config/index.ts';
import { type LogManager, logKey } from '../../log/index.ts';
import { type Metadata, ownerOf, RESTORING, type TopicImage } from '../../metadata/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import { hasIndexes, type SearchablePartition, type VectorTopic } from '../../web/api/index.ts';
import type { Tiering } from '../node/tiering.ts';

interface Sources {
  readonly metadata: Metadata;
  readonly partitions: PartitionDirectory;
  readonly logs: Pick<LogManager, 'logs'>;
  readonly config: LiveConfig;
  readonly tiering: Pick<Tiering, 'partObjects'> | undefined;
}

/** Tracks which topics have a full-text index. The web process builds the index, and requests the list from here. */
export class SearchableTopics {
  /** As the web process has last reported them. */
  vectorTroubles: readonly VectorTrouble[] = [];
  readonly #nodeId: number;
  readonly #metadata: Metadata;
  readonly #partitions: PartitionDirectory;
  readonly #logs: Sources['logs'];
  readonly #dataDir: string | null;
  readonly #config: LiveConfig;
  readonly #tiering: Sources['tiering'];
  /** Cached names of indexed topics, because the web process requests them often. */
  #names: readonly string[] | undefined;
  /** Whether `onNeeded` is watching for changes; otherwise the cache cannot be used. */
  #isWatched = false;

  constructor(nodeId: number, dataDir: string | null, { metadata, partitions, logs, config, tiering }: Sources) {
    this.#tiering = tiering;
    this.#logs = logs;
    this.#dataDir = dataDir;
    this.#nodeId = nodeId;
    this.#metadata = metadata;
    this.#partitions = partitions;
    this.#config = config;
  }

  /** Partitions to index that have a replica on this event loop: those of one topic, or all. */
  list(topic: string | null): readonly SearchablePartition[] {
    return this.#indexedNames()
      .filter((name) => topic === null || name === topic)
      .flatMap((name) =>
        (this.#metadata.topic(name)?.partitions ?? []).flatMap(({ partition }) => this.describe(name, partition) ?? []),
      );
  }

  /** The named topic, or all topics with vectors. */
  vectorTopics(topic: string | null): readonly VectorTopic[] {
    return (topic === null ? this.#indexedNames() : [topic]).flatMap((name) => {
      const image = this.#metadata.topic(name);
      if (image === undefined || (topic === null && !hasVectors(image.configs))) return [];
      const source = image.internal ? null : vectorSource(image.configs, this.#config);
      return { topic: name, topicId: image.id, metric: vectorMetric(image.configs), source };
    });
  }

  /** The partitions of an indexed topic that this event loop leads. */
  led(topic: string): readonly SearchablePartition[] {
    return this.list(topic).filter(({ partition }) => this.#partitions.get(topic, partition)!.status.isLeader);
  }

  #indexedNames(): readonly string[] {
    if (!this.#isWatched) this.#names = undefined;
    this.#names ??= this.#metadata.topics().flatMap((each) => (this.#isIndexed(each) ? [each.name] : []));
    return this.#names;
  }

  describe(topic: string, index: number): SearchablePartition | undefined {
    const partition = this.#partitions.get(topic, index);
    if (partition === undefined || partition.status.failure !== undefined) return undefined;
    const { topicId, settings, status } = partition;
    // The parts of a restored topic are in the object store, but may be used only once its log is complete.
    if (settings.remoteSource === RESTORING) return undefined;
    const id = { topic, topicId, partition: index };
    const log = this.#logs.logs.get(logKey(id));
    if (log === undefined) return undefined;
    const { logStartOffset: from, lastStableOffset: to, isLeader, replicaId } = status;
    const isCompacted = settings.cleanupCompact || log.compactedTo > 0;
    const isExact = !isCompacted || (isLeader && log.localStartOffset <= from);
    return {
      ...id,
      analyzer: analyzerName(this.#metadata.topic(topic)!.configs),
      from,
      to,
      isExact,
      isCompacted,
      objects: isCompacted ? undefined : this.#tiering?.partObjects(partition),
      hasIds: documentIdsOf(this.#metadata.topic(topic)!.configs) === true,
      readable: answersReaders(partition) && to === status.highWatermark ? { from, to } : undefined,
      flushedOffset: log.flushedOffset,
      dataDir: this.#dataDir,
      epochs: log.epochsIn(from, to),
      revision: isCompacted ? `${replicaId} ${log.revision} ${isExact}` : log.revision,
    };
  }

  /**
   * Calls `listener` when this node has something to index, now or after a change. Returns a function that
   * unsubscribes.
   */
  onNeeded(listener: () => void): () => void {
    // Only what has changed is looked at: there may be thousands of topics.
    const look = (topics: readonly (TopicImage | undefined)[]): void => {
      if (topics.some((topic) => topic !== undefined && this.#isIndexed(topic))) listener();
    };
    const lookAtAll = (): void => {
      this.#names = undefined;
      look(this.#metadata.topics());
    };
    const ends = [
      this.#config.onChange(lookAtAll),
      this.#metadata.onChange((change) => {
        // Changes of leaders and brokers do not affect which topics are indexed.
        if (change.kind !== 'leader-changed' && change.kind !== 'brokers-changed') this.#names = undefined;
        if (change.kind === 'replaced') lookAtAll();
        else if (change.kind === 'topic-created' || change.kind === 'partition-moved') look([change.topic]);
        else if (change.kind === 'configs-changed' && change.resourceType === ResourceType.Topic)
          look([this.#metadata.topic(change.resourceName)]);
      }),
    ];
    this.#isWatched = true;
    // The web process also deletes the indexes of topics that no longer need one.
    if (this.#dataDir !== null && hasIndexes(this.#dataDir)) listener();
    lookAtAll();
    return () => {
      this.#isWatched = false;
      for (const end of ends) end();
    };
  }

  #isIndexed({ internal, configs, partitions }: TopicImage): boolean {
    if (internal || !isSearchable(configs, this.#config)) return false;
    // Every node keeps all vectors, because it cannot scan for those that it lacks.
    if (hasVectors(configs)) return true;
    const { members } = this.#metadata.state;
    const isOwn = (nodeId: number): boolean =>
      nodeId === this.#nodeId || ownerOf(members.get(nodeId) ?? { nodeId }) === this.#nodeId;
    return partitions.some(({ replicas }) => replicas.some(isOwn));
  }
}
