/** Servers for tests on free ports. They end with `stop()`, or with the scope that declares them with `await using`. */
import { readSeedFile, type Seed, seedOf, withTopics } from '../seed/index.ts';
import { type Chronik, rethrow, within } from './chronik.ts';
import type { ChronikOptions, ChronikTopic } from './options.ts';
import { checkOptions, SERVER_OPTIONS } from './process/check-options.ts';
import { asConfigError } from './seeding/start-seed.ts';
import { controlsOf, type TestControls, type TestRecordInput } from './test-mode/controls.ts';
import { withTopicRecords } from './test-mode/record-values.ts';
import { consoleUrlOf, NODES_MAX, TestMode, urlOf } from './test-mode/test-mode.ts';

export type {
  LeaderMove,
  ReadOptions,
  ResetOptions,
  TestControls,
  TestRecord,
  TestRecordInput,
} from './test-mode/controls.ts';
export type { Fault, FaultRule, GroupFacts } from './test-mode/types.ts';

type Settings = NonNullable<ChronikOptions['settings']>;

/** The content of a seed file; see docs/seed-files.md. */
export interface TestSeed {
  readonly settings?: Settings;
  readonly topics?: readonly (
    | string
    | (ChronikTopic & { readonly replicationFactor?: number; readonly records?: readonly TestRecordInput[] })
  )[];
  readonly schemas?: readonly {
    readonly subject: string;
    readonly type?: 'avro' | 'protobuf' | 'json';
    readonly schema?: string | object;
    readonly file?: string;
    readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
  }[];
  readonly users?: readonly { readonly name: string; readonly password?: string; readonly passwordVariable?: string }[];
  readonly acls?: readonly {
    readonly principal: string;
    readonly preset?: 'producer' | 'consumer' | 'console-reader';
    readonly operations?: readonly string[];
    readonly topics?: readonly string[];
    readonly groups?: readonly string[];
    readonly transactionalIds?: readonly string[];
    readonly cluster?: boolean;
    readonly schemas?: boolean;
    readonly prefixed?: boolean;
    readonly host?: string;
    readonly deny?: boolean;
  }[];
  readonly groups?: readonly {
    readonly name: string;
    readonly configs?: Settings;
    readonly offsets?: readonly { readonly topic: string; readonly partition?: number; readonly offset: number }[];
  }[];
}

export interface TestServerOptions extends ChronikOptions {
  /** The state at the start and after `reset`: the path of a seed file, or its content. `topics` are added to it. */
  readonly seed?: string | TestSeed;
  /** Id of the first node; those of the others follow. Default 1. */
  readonly firstNodeId?: number;
  /** Refuses the short sessions and heartbeat intervals that Kafka refuses. Default false. */
  readonly kafkaLimits?: boolean;
}

export interface TestClusterOptions
  extends Pick<TestServerOptions, 'settings' | 'topics' | 'seed' | 'logger' | 'firstNodeId' | 'kafkaLimits'> {
  /** Number of nodes, from 1 to 9. Default 3. */
  readonly nodes?: number;
  /** Port of the first node for Kafka clients; the others take the next ones. Default: free ports. */
  readonly port?: number;
  /** Port on which the first node serves the schema registry, the console, search and SQL; 0: a free port. */
  readonly consolePort?: number;
}

/** Several nodes in this process, with their data in memory. */
export interface TestCluster extends TestControls, AsyncDisposable {
  /** `host:port` of all nodes, separated by commas. */
  readonly bootstrapServers: string;
  /** The `host:port` of each node, for the `brokers` option of kafkajs. */
  readonly brokers: string[];
  /** URL of the schema registry, the console and the routes below /test/. */
  readonly url: string;
  /** URL of the schema registry and the console of the first node; undefined unless `consolePort` was given. */
  readonly consoleUrl: string | undefined;
  /** Stops all nodes. For test runners with hooks: `after(() => kafka.stop())`. Further calls wait for the first. */
  stop(): Promise<void>;
}

export interface TestServer extends TestCluster, Pick<Chronik, 'port' | 'clusterId' | 'nodeId' | 'closed'> {
  /** URL of /metrics; undefined unless `metricsPort` was given. */
  readonly metricsUrl: string | undefined;
}

/** Starts a server for tests, by default in memory: `await using kafka = await startTestServer();` */
export async function startTestServer(
  options: TestServerOptions & { readonly consolePort: number },
): Promise<TestServer & { readonly consoleUrl: string }>;
export async function startTestServer(options?: ChronikOptions): Promise<TestServer>;
export async function startTestServer(options?: TestServerOptions): Promise<TestServer>;
export async function startTestServer(options: TestServerOptions = {}): Promise<TestServer> {
  checkOptions(options, [...SERVER_OPTIONS, 'seed', 'firstNodeId', 'kafkaLimits']);
  return start(undefined, options);
}

/** Starts a cluster for tests: `await using kafka = await startTestCluster({ topics: ['orders'] });` */
export async function startTestCluster(
  options: TestClusterOptions & { readonly consolePort: number },
): Promise<TestCluster & { readonly consoleUrl: string }>;
export async function startTestCluster(options?: TestClusterOptions): Promise<TestCluster>;
export async function startTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  checkOptions(options, [
    'nodes',
    'topics',
    'seed',
    'settings',
    'consolePort',
    'logger',
    'port',
    'firstNodeId',
    'kafkaLimits',
  ]);
  const { nodes = 3 } = options;
  if (!Number.isInteger(nodes) || nodes < 1 || nodes > NODES_MAX) {
    throw new RangeError(`nodes is ${nodes}: it must be from 1 to ${NODES_MAX}`);
  }
  return start(nodes, options);
}

async function start(nodes: number | undefined, options: TestServerOptions): Promise<TestServer> {
  const ending = Promise.withResolvers<Error | undefined>();
  const onFatal = (error: Error): void => {
    ending.resolve(error);
    (options.onFatal ?? rethrow)(error);
  };
  const seed = await seedOfOptions(options).catch(asConfigError);
  const { firstNodeId, kafkaLimits, port } = options;
  const ports = port === undefined ? undefined : [Number(port)];
  const mode = await TestMode.start({ nodes, seed, firstNodeId, ports, kafkaLimits, options: { ...options, onFatal } });
  const { server } = mode.nodes;
  const metricsUrl = urlOf(server, server.httpPort, server.isHttpEncrypted);
  const stop = (): Promise<void> => within(mode.stop(), options.stopTimeoutMs).then(() => ending.resolve(undefined));
  return {
    ...controlsOf(mode),
    bootstrapServers: mode.brokers.join(','),
    brokers: mode.brokers,
    url: mode.url,
    consoleUrl: options.consolePort === undefined ? undefined : consoleUrlOf(server),
    metricsUrl: metricsUrl && `${metricsUrl}/metrics`,
    port: server.kafka.port,
    clusterId: server.clusterId,
    nodeId: server.nodeId,
    closed: ending.promise,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

async function seedOfOptions({ seed, topics = [] }: TestServerOptions): Promise<Seed> {
  const locate = (path: readonly unknown[]): string => ['options.seed', ...path].join('.').replace(/\.(\d+)/g, '[$1]');
  const given =
    typeof seed === 'string'
      ? await readSeedFile(seed, process.env)
      : seedOf(withTopicRecords(seed ?? {}), locate, process.env);
  // Each is read alone, because a topic may be named twice here; the first counts.
  // -1 stands for the default number of partitions.
  const more = topics.flatMap((topic, index) => {
    const isDefault = typeof topic === 'object' && topic.partitions === -1;
    const content = { topics: [isDefault ? { ...topic, partitions: undefined } : topic] };
    return seedOf(content, () => `options.topics[${index}]`, {}).topics;
  });
  return withTopics(
    given,
    more.filter(({ name }, index) => more.findIndex((each) => each.name === name) === index),
  );
}
