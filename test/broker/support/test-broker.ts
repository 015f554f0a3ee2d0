import {
  type Clock,
  type LogFields,
  LogLevels,
  newUuid,
  silentLogger,
  systemClock,
  systemRandom,
} from '../../../src/base/index.ts';
import { type Broker, type BrokerOptions, type BrokerServices, createBroker } from '../../../src/broker/index.ts';
import { Codecs } from '../../../src/codecs/index.ts';
import type { LiveConfig } from '../../../src/config/index.ts';
import type { BrokerImage, MetadataView, TopicImage } from '../../../src/metadata/index.ts';
import { WireClient } from '../../support/wire-client.ts';
import { FakeDirectory, type FakePartition } from './fake-partition.ts';

const DEFAULTS: Readonly<Record<string, number | string>> = {
  'socket.request.max.bytes': 104_857_600,
  'request.timeout.ms': 30_000,
  'queued.max.request.bytes': -1,
  'max.connections': 2_147_483_647,
  'max.connection.creation.rate': 2_147_483_647,
  'connection.login.max': 10_000,
  'connection.login.timeout.ms': 30_000,
  'max.connections.per.ip': 2_147_483_647,
  'max.connections.per.ip.overrides': '',
  'connections.max.idle.ms': 600_000,
  'connection.inflight.requests.max': 128,
  'connection.inflight.bytes.max': 16_777_216,
  'socket.listen.backlog.size': 1024,
  'fetch.max.bytes': 57_671_680,
  'follower.read.max.wait.ms': 1000,
  'max.incremental.fetch.session.cache.slots': 1000,
};

export interface TestBrokerOptions extends Partial<BrokerOptions> {
  readonly settings?: Readonly<Record<string, number | string>>;
  readonly codecs?: Codecs;
  readonly clock?: Clock;
  /** Default: every partition belongs to every transaction. */
  readonly transactionParticipant?: BrokerServices['transactionParticipant'];
  /** See Broker.listen. */
  readonly announce?: Parameters<Broker['listen']>[0];
}

/** A broker over partitions in memory, on a free port. */
export class TestBroker {
  readonly directory = new FakeDirectory();
  readonly topicIds = new Map<string, string>();
  /** The broker under test is node 1. */
  readonly brokers = new Map<number, BrokerImage>([[1, { nodeId: 1, host: '127.0.0.1', port: 9092, rack: null }]]);
  readonly fencedBrokers = new Map<number, BrokerImage>();
  controllerId = 1;
  /** The leader of a topic in the metadata, if it differs from what the partition on this node says. */
  readonly reported = new Map<string, { readonly leaderId: number; readonly leaderEpoch: number }>();
  readonly logLines: { fields: LogFields; message: string }[] = [];
  readonly services: BrokerServices;
  readonly broker: Broker;
  featureLevel = 1;
  readonly #listeners = new Set<Parameters<MetadataView['onChange']>[0]>();
  readonly #clients: WireClient[] = [];

  private constructor(options: TestBrokerOptions) {
    const settings = { ...DEFAULTS, ...options.settings };
    const record = (fields: LogFields, message: string) => this.logLines.push({ fields, message });
    this.services = {
      nodeId: 1,
      config: {
        number: (name: string) => settings[name] as number,
        string: (name: string) => String(settings[name] ?? ''),
        boolean: (name: string) => settings[name] === 'true',
        onChange: () => () => {},
      } as unknown as LiveConfig,
      metadata: this.#metadata(),
      controller: { catchUp: async () => {} } as unknown as BrokerServices['controller'],
      codecs: options.codecs ?? new Codecs(),
      schemas: {} as BrokerServices['schemas'],
      partitions: this.directory,
      transactionParticipant: options.transactionParticipant ?? { addPartitions: async () => 0 },
      clock: options.clock ?? systemClock,
      random: systemRandom,
      logger: { ...silentLogger, warn: record, error: record, fatal: record },
      logLevels: new LogLevels(silentLogger, 'info'),
    };
    this.broker = createBroker(this.services, { address: { host: '127.0.0.1', port: 0 }, ...options });
  }

  static async start(options: TestBrokerOptions = {}): Promise<TestBroker> {
    const broker = new TestBroker(options);
    await broker.broker.listen(options.announce);
    return broker;
  }

  get port(): number {
    return this.broker.address!.port;
  }

  topic(name: string, partitions = 1): readonly FakePartition[] {
    const id = newUuid(systemRandom);
    this.topicIds.set(name, id);
    return this.directory.add(name, id, partitions);
  }

  /** Tells the broker that `brokers` or `fencedBrokers` have changed. */
  brokersChanged(): void {
    for (const listener of this.#listeners) listener({ kind: 'brokers-changed' });
  }

  async client(): Promise<WireClient> {
    const client = await WireClient.connect(this.port);
    this.#clients.push(client);
    return client;
  }

  stop(): void {
    for (const client of this.#clients) client.close();
    this.broker.close();
  }

  #metadata(): MetadataView {
    const self = this;
    const image = (name: string): TopicImage | undefined => {
      const partitions = this.directory.topics().get(name);
      if (partitions === undefined) return undefined;
      return {
        name,
        id: this.topicIds.get(name)!,
        internal: name.startsWith('__'),
        partitions: partitions.map(({ partition, leaderEpoch, leaderId, replicas, isr }) => ({
          partition,
          leaderEpoch,
          leaderId,
          replicas,
          isr,
          ...this.reported.get(name),
        })),
        configs: new Map(),
      };
    };
    return {
      clusterId: 'test',
      get featureLevel() {
        return self.featureLevel;
      },
      featureLevelsKnown: { min: 1, max: 1 },
      get controllerId() {
        return self.controllerId;
      },
      brokers: this.brokers,
      fencedBrokers: this.fencedBrokers,
      topic: image,
      topicById: (id: string) => {
        for (const [name, known] of this.topicIds) if (known === id) return image(name);
        return undefined;
      },
      topics: () => [...this.directory.topics().keys()].map((name) => image(name)!),
      dynamicConfigs: () => new Map(),
      configuredResources: () => [],
      onChange: (listener) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
    };
  }
}
