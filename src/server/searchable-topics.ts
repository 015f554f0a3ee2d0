import { type LiveConfig, ResourceType } from '../config/index.ts';
import type { MetadataView, TopicImage } from '../metadata/index.ts';
import type { PartitionDirectory } from '../replication/index.ts';
import type { SearchablePartition } from '../web/api/index.ts';

/** Knows which topics have a full-text index. The web process makes it, and asks here for what to index. */
export class SearchableTopics {
  readonly #nodeId: number;
  readonly #metadata: MetadataView;
  readonly #partitions: PartitionDirectory;
  readonly #config: LiveConfig;
  /** Topics with an index, until something changes: the web process asks often. */
  #names: readonly string[] | undefined;

  constructor(nodeId: number, metadata: MetadataView, partitions: PartitionDirectory, config: LiveConfig) {
    this.#nodeId = nodeId;
    this.#metadata = metadata;
    this.#partitions = partitions;
    this.#config = config;
  }

  /** Partitions to index that have a replica on this node. Up to date while `onNeeded` is in use. */
  list(): readonly Omit<SearchablePartition, 'flushedOffset'>[] {
    this.#names ??= this.#metadata.topics().flatMap((topic) => (this.#isIndexed(topic) ? [topic.name] : []));
    return this.#names.flatMap((name) =>
      (this.#metadata.topic(name)?.partitions ?? []).flatMap(({ partition: index }) => {
        const partition = this.#partitions.get(name, index);
        if (partition === undefined || partition.status.failure !== undefined) return [];
        const { topicId, settings, status } = partition;
        const { logStartOffset: from, lastStableOffset: to } = status;
        return [{ topic: name, topicId, partition: index, from, to, isCompacted: settings.cleanupCompact }];
      }),
    );
  }

  /** Calls `listener` when this node has something to index: now, or after a change. Returns the function that ends it. */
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
        // Records and leaders come and go; only topics and settings matter here.
        if (change.kind !== 'leader-changed' && change.kind !== 'brokers-changed') this.#names = undefined;
        if (change.kind === 'replaced') lookAtAll();
        else if (change.kind === 'topic-created' || change.kind === 'partition-moved') look([change.topic]);
        else if (change.kind === 'configs-changed' && change.resourceType === ResourceType.Topic)
          look([this.#metadata.topic(change.resourceName)]);
      }),
    ];
    lookAtAll();
    return () => {
      for (const end of ends) end();
    };
  }

  #isIndexed({ internal, configs, partitions }: TopicImage): boolean {
    const setting = configs.get('searchable') ?? this.#config.string('default.searchable');
    if (internal || setting.toLowerCase() !== 'true') return false;
    return partitions.some(({ replicas }) => replicas.includes(this.#nodeId));
  }
}
