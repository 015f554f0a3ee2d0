import {
  type Clock,
  DEFAULT_LIMITS,
  KeyedQueue,
  type Random,
  silentLogger,
  systemClock,
} from '../../src/base/index.ts';
import type { ReplicaOpener } from '../../src/cluster/replicas/replica-opener.ts';
import { ReplicaReconciler } from '../../src/cluster/replicas/replica-reconciler.ts';
import { ServerConfig, type TopicSettings } from '../../src/config/index.ts';
import type { LogId } from '../../src/log/index.ts';
import { followDynamicConfigs } from '../../src/metadata/dynamic-configs.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID, SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { Metadata } from '../../src/metadata/metadata.ts';
import { TopicController } from '../../src/metadata/topic-controller.ts';
import type { MembershipTarget, Partition } from '../../src/replication/index.ts';
import { FakePartition } from '../broker/support/fake-partition.ts';

/** Deterministic random numbers; UUIDs count up. */
export function countingRandom(): Random {
  let next = 0;
  return {
    next: () => 0,
    bytes: (length) => {
      const bytes = Buffer.alloc(length);
      bytes.writeUInt32BE(++next, 0);
      return bytes;
    },
  };
}

/** Opens partitions in memory and records the calls. */
export class FakeOpener implements ReplicaOpener {
  readonly isDiskHung = false;
  readonly opened = new Map<string, FakePartition>();
  readonly deleted: string[] = [];
  readonly retired: string[] = [];
  readonly renewed: string[] = [];
  readonly targets = new Map<string, readonly number[]>();
  readonly deletedIds: string[] = [];
  readonly settings = new Map<string, TopicSettings>();
  /** `open` waits for this. */
  gate: Promise<void> = Promise.resolve();
  failing: string | undefined;
  isWrittenTo = false;

  async open(id: LogId, settings: TopicSettings): Promise<FakePartition> {
    await this.gate;
    if (id.topic === this.failing) throw new Error('the disk is full');
    const partition = new FakePartition(id.topic, id.topicId, id.partition);
    this.opened.set(`${id.topic}-${id.partition}`, partition);
    this.settings.set(id.topic, settings);
    return partition;
  }

  hasClientWrites(): boolean {
    return this.isWrittenTo;
  }

  inheritIsr(): void {}

  leadWhile(): void {}

  async delete(id: LogId): Promise<void> {
    this.deleted.push(`${id.topic}-${id.partition}`);
    this.deletedIds.push(id.topicId);
    this.opened.delete(`${id.topic}-${id.partition}`);
  }

  mayRemoveLostVoter(): boolean {
    return false;
  }

  retire(id: LogId): void {
    this.retired.push(`${id.topic}-${id.partition}`);
    this.opened.delete(`${id.topic}-${id.partition}`);
  }

  async rebuild(id: LogId): Promise<void> {
    this.renewed.push(`${id.topic}-${id.partition}`);
    this.opened.delete(`${id.topic}-${id.partition}`);
  }

  setTarget(topic: string, partition: number, { voters }: MembershipTarget): void {
    this.targets.set(`${topic}-${partition}`, voters);
  }

  throttle(): void {}

  ignore(): void {}

  isAtReserve(): boolean {
    return false;
  }

  updateSettings(topic: string, settings: TopicSettings): void {
    this.settings.set(topic, settings);
  }

  get(topic: string, partition: number): FakePartition | undefined {
    return this.opened.get(`${topic}-${partition}`);
  }

  all(): Iterable<FakePartition> {
    return this.opened.values();
  }
}

/** Opens the metadata without a controller, like a node that only reads it. */
export function openMetadata(
  partition: Partition,
  config = new ServerConfig(new Map()),
  random = countingRandom(),
  clock = systemClock,
): Promise<Metadata> {
  return Metadata.open({
    partition,
    nodeId: 1,
    featureLevels: { min: 1, max: SAFETY_LEVEL },
    onUnreadable: (error) => {
      throw error;
    },
    config,
    clock,
    random,
    logger: silentLogger,
  });
}

/** The metadata and controller of one node, on a partition in memory. `restart` opens them again on the same log. */
export class TestCluster {
  readonly log: FakePartition;
  readonly opener: FakeOpener;
  readonly config: ServerConfig;
  readonly metadata: Metadata;
  readonly controller: TopicController;
  readonly reconciler: ReplicaReconciler;
  readonly queue = new KeyedQueue();

  private constructor(log: FakePartition, config: ServerConfig, metadata: Metadata, random: Random, clock: Clock) {
    this.log = log;
    this.config = config;
    this.metadata = metadata;
    this.opener = new FakeOpener();
    this.reconciler = new ReplicaReconciler({
      limits: DEFAULT_LIMITS,
      metadata,
      config,
      opener: this.opener,
      nodeId: 1,
      clock,
      logger: silentLogger,
    });
    this.controller = new TopicController({
      metadata,
      config,
      random,
      queue: this.queue,
      partitionsReady: (topic) => this.reconciler.ready(topic),
    });
    followDynamicConfigs(metadata, config, 1);
  }

  static async start(
    settings: Record<string, string> = {},
    log = new FakePartition(METADATA_TOPIC, METADATA_TOPIC_ID, 0),
    random = countingRandom(),
    clock = systemClock,
  ): Promise<TestCluster> {
    const config = new ServerConfig(new Map(Object.entries(settings)));
    const metadata = await openMetadata(log, config, random, clock);
    const cluster = new TestCluster(log, config, metadata, random, clock);
    if (!metadata.brokers.has(1)) {
      await metadata.propose([{ kind: 'broker-registered', nodeId: 1, host: 'localhost', port: 9092, rack: null }]);
    }
    await cluster.reconciler.start([]);
    await cluster.reconciler.upToDate();
    return cluster;
  }

  /** Starts a node on the log that this one has written. */
  async restart(): Promise<TestCluster> {
    this.stop();
    return TestCluster.start({}, this.log);
  }

  stop(): void {
    this.reconciler.close();
    this.metadata.close();
  }

  async topic(name: string, numPartitions = 1, configs: Record<string, string> = {}): Promise<string> {
    const image = await this.controller.createTopic(
      { name, numPartitions, replicationFactor: -1, assignments: new Map(), configs: new Map(Object.entries(configs)) },
      { validateOnly: false },
    );
    return image.id;
  }
}
