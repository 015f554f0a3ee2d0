/** Servers for tests on free ports. They end with `stop()`, or with the scope that declares them with `await using`. */
import { Chronik } from './chronik.ts';
import type { ChronikOptions } from './options.ts';

export { startTestCluster, type TestCluster, type TestClusterOptions } from './test-cluster.ts';

export interface TestServer extends AsyncDisposable {
  /** The bootstrap address, as `host:port`. */
  readonly bootstrapServers: string;
  /** The bootstrap address in an array, as kafkajs takes it. */
  readonly brokers: string[];
  /** URL of the schema registry, the console, search and SQL; undefined unless `consolePort` was given. */
  readonly consoleUrl: string | undefined;
  /** URL of /metrics; undefined unless `metricsPort` was given. */
  readonly metricsUrl: string | undefined;
  /** For test runners with hooks: `after(() => kafka.stop())`. Further calls wait for the first. */
  stop(): Promise<void>;
}

/** Starts a server for tests, by default in memory: `await using kafka = await startTestServer();` */
export async function startTestServer(
  options: ChronikOptions & { readonly consolePort: number },
): Promise<TestServer & { readonly consoleUrl: string }>;
export async function startTestServer(options?: ChronikOptions): Promise<TestServer>;
export async function startTestServer(options: ChronikOptions = {}): Promise<TestServer> {
  return await Chronik.start(options);
}
