import { DEFAULT_LIMITS, silentLogger } from '../../../src/base/index.ts';
import type { RuntimeOptions } from '../../../src/coordinator/runtime/index.ts';
import {
  type Controller,
  type MetadataChange,
  type MetadataView,
  type NewTopic,
  SCALE_LEVEL,
  type TopicImage,
} from '../../../src/metadata/index.ts';
import type { Partition } from '../../../src/replication/index.ts';
import { FakePartition } from './fake-partition.ts';
import { VirtualClock } from './virtual-clock.ts';

/** A node with the metadata and partitions that a coordinator needs. It leads all partitions of the coordinator's topic. */
export class FakeNode {
  readonly clock = new VirtualClock();
  readonly partitions: FakePartition[] = [];
  readonly brokers = new Map([[1, { nodeId: 1, host: 'broker', port: 9092, rack: null }]]);
  readonly #coordinatorTopic: string;
  readonly #partitionCount: number;
  readonly #topics = new Map<string, TopicImage>();
  readonly #listeners = new Set<(change: MetadataChange) => void>();
  featureLevel: number = SCALE_LEVEL;
  /** Can refuse a new topic by throwing. */
  onCreateTopic: (topic: NewTopic) => void = () => {};
  /** Runs when the node catches up with the controller. */
  onCatchUp: () => Promise<void> = async () => {};
  #ids = 0;

  constructor(coordinatorTopic: string, partitionCount: number) {
    this.#coordinatorTopic = coordinatorTopic;
    this.#partitionCount = partitionCount;
  }

  topic(name: string, count: number): TopicImage {
    const image: TopicImage = {
      name,
      id: this.newId().toString('base64url'),
      internal: name.startsWith('__'),
      configs: new Map(),
      partitions: Array.from({ length: count }, (_, partition) => ({
        partition,
        replicas: [1],
        isr: [1],
        leaderId: 1,
        leaderEpoch: 1,
      })),
    };
    this.#topics.set(name, image);
    this.#tell({ kind: 'topic-created', topic: image });
    return image;
  }

  /** Replaces a topic without an event, as on another node whose metadata is older or newer. */
  setTopic(image: TopicImage): void {
    this.#topics.set(image.name, image);
  }

  /** Gives all partitions of a topic another leader. */
  moveLeaders(name: string, leaderId: number): void {
    const topic = this.#topics.get(name)!;
    this.#topics.set(name, { ...topic, partitions: topic.partitions.map((each) => ({ ...each, leaderId })) });
    for (const { partition } of topic.partitions) this.#tell({ kind: 'leader-changed', topic: name, partition });
  }

  deleteTopic(name: string): void {
    const topic = this.#topics.get(name)!;
    this.#topics.delete(name);
    this.#tell({ kind: 'topic-deleted', topic });
  }

  /** Advances the time, and runs pending promise callbacks before and after. */
  async advance(ms: number): Promise<void> {
    await turn();
    this.clock.advance(ms);
    await turn();
  }

  newId(length = 16): Buffer {
    return Buffer.alloc(length, ++this.#ids);
  }

  /** How far the other nodes' clocks are behind. */
  aheadMs = 0;

  runtimeOptions(): RuntimeOptions {
    return {
      limits: DEFAULT_LIMITS,
      nodeId: 1,
      metadata: this.#metadata(),
      controller: this.#controller(),
      partitions: {
        get: (topic, partition) =>
          topic === this.#coordinatorTopic ? (this.partitions[partition] as unknown as Partition) : undefined,
        all: () => [],
        waitForRoom: () => undefined,
      },
      clock: this.clock,
      confirmedMs: () => this.clock.wallMs() - this.aheadMs,
      defer: queueMicrotask,
      logger: silentLogger,
    };
  }

  #metadata(): MetadataView {
    const node = this;
    return {
      clusterId: 'c',
      get featureLevel() {
        return node.featureLevel;
      },
      featureLevelsKnown: { min: 1, max: SCALE_LEVEL },
      controllerId: 1,
      brokers: this.brokers,
      fencedBrokers: new Map(),
      topic: (name) => this.#topics.get(name),
      topicById: (id) => [...this.#topics.values()].find((topic) => topic.id === id),
      topics: () => [...this.#topics.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
      dynamicConfigs: () => new Map(),
      configuredResources: () => [],
      onChange: (listener) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
    };
  }

  #controller(): Controller {
    const createTopic = async (topic: NewTopic): Promise<TopicImage> => {
      this.onCreateTopic(topic);
      if (topic.name !== this.#coordinatorTopic) return this.topic(topic.name, topic.numPartitions);
      const count = this.#partitionCount;
      for (let partition = 0; partition < count; partition++) {
        this.partitions.push(new FakePartition(topic.name, partition));
      }
      return this.topic(topic.name, count);
    };
    return { createTopic, catchUp: () => this.onCatchUp() } as unknown as Controller;
  }

  #tell(change: MetadataChange): void {
    for (const listener of [...this.#listeners]) listener(change);
  }
}

/** Resolves when everything that is ready to run has run. */
export function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
