import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatAddress, silentLogger } from '../base/index.ts';
import { type ChronikOptions, serverOptions } from './options.ts';
import { checkOptions } from './process/check-options.ts';
import { type Server, startServer } from './server.ts';

const HOST = '127.0.0.1';
const NODES_MAX = 9;
const OPTIONS: readonly (keyof TestClusterOptions)[] = ['nodes', 'topics', 'settings', 'consolePort', 'logger'];

export interface TestClusterOptions extends Pick<ChronikOptions, 'settings' | 'topics' | 'logger'> {
  /** Number of nodes, from 1 to 9; their ids start at 1. Default 3. */
  readonly nodes?: number;
  /** Port on which node 1 serves the schema registry, the console, search and SQL; 0: a free port. Default: none. */
  readonly consolePort?: number;
}

/**
 * A cluster of several nodes in this process, with its data in a temporary folder. For tests of how an application
 * behaves when a node stops.
 */
export interface TestCluster extends AsyncDisposable {
  /** Addresses of all nodes, separated by commas. */
  readonly bootstrapServers: string;
  /** The bootstrap addresses as an array, as kafkajs takes them. */
  readonly brokers: string[];
  /** URL of the schema registry and the console, while node 1 runs; undefined unless `consolePort` was given. */
  readonly consoleUrl: string | undefined;
  /** Stops a node. It first transfers the leadership of its partitions, unless `controlled.shutdown.enable` is off. */
  stopNode(nodeId: number): Promise<void>;
  /** Starts a stopped node again, with the same address and its data. */
  startNode(nodeId: number): Promise<void>;
  /** Stops all nodes and deletes their data. */
  stop(): Promise<void>;
}

interface Node {
  readonly kafkaPort: number;
  readonly raftPort: number;
  server: Server | undefined;
}

/** Starts a cluster for tests: `await using kafka = await startTestCluster({ topics: ['orders'] });` */
export async function startTestCluster(
  options: TestClusterOptions & { readonly consolePort: number },
): Promise<TestCluster & { readonly consoleUrl: string }>;
export async function startTestCluster(options?: TestClusterOptions): Promise<TestCluster>;
export async function startTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  checkOptions(options, OPTIONS);
  const { nodes: count = 3, logger = silentLogger, settings = {}, topics = [] } = options;
  if (!Number.isInteger(count) || count < 1 || count > NODES_MAX) {
    throw new RangeError(`nodes is ${count}: it must be from 1 to ${NODES_MAX}`);
  }
  const ports = await freePorts(count * 2 + 1);
  // Chosen here, so that the URL stays the same after a restart.
  const consolePort = options.consolePort === 0 ? ports.at(-1) : options.consolePort;
  const folder = await mkdtemp(join(tmpdir(), 'chronik-cluster-'));
  const nodes: readonly Node[] = Array.from({ length: count }, (_, at) => ({
    kafkaPort: ports[2 * at]!,
    raftPort: ports[2 * at + 1]!,
    server: undefined,
  }));
  const peers = nodes.map(({ kafkaPort, raftPort }) => `${HOST}:${kafkaPort}:${raftPort}`).join(',');
  const nodeOf = (nodeId: number): Node => {
    const node = nodes[nodeId - 1];
    if (node === undefined) throw new RangeError(`there is no node ${nodeId}: ids are from 1 to ${count}`);
    return node;
  };
  const startNode = async (nodeId: number): Promise<void> => {
    const node = nodeOf(nodeId);
    // A single node has no peers to form the cluster with.
    const founding = count === 1 ? ['--bootstrap'] : [];
    const more = ['--node-id', String(nodeId), '--cluster-peers', peers, ...founding, 'raft-cluster'];
    const nodeOptions = {
      host: HOST,
      port: node.kafkaPort,
      ...(nodeId === 1 && consolePort !== undefined && { consolePort }),
      storage: { folder: join(folder, String(nodeId)) },
      // The data is deleted at the end, so it need not survive a crash.
      settings: { 'wal.sync.enable': false, ...settings },
    };
    node.server ??= await startServer(serverOptions(nodeOptions, more), {
      logger,
      onFatal: (error) => {
        throw error;
      },
    });
  };
  const stopNode = async (nodeId: number): Promise<void> => {
    const node = nodeOf(nodeId);
    await node.server?.stop();
    node.server = undefined;
  };
  const stop = async (): Promise<void> => {
    await Promise.all(nodes.map((_, at) => stopNode(at + 1)));
    await rm(folder, { recursive: true, force: true });
  };
  try {
    await Promise.all(nodes.map((_, at) => startNode(at + 1)));
    await nodes[0]!.server!.createTopics(topics);
  } catch (error) {
    await stop();
    throw error;
  }
  const brokers = nodes.map(({ kafkaPort }) => formatAddress(HOST, kafkaPort));
  const { webPort, isWebEncrypted } = nodes[0]!.server!;
  return {
    bootstrapServers: brokers.join(','),
    brokers,
    consoleUrl: webPort === undefined ? undefined : `${isWebEncrypted ? 'https' : 'http'}://${HOST}:${webPort}`,
    startNode,
    stopNode,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** Ports that were free a moment ago, all different. */
async function freePorts(count: number): Promise<readonly number[]> {
  const servers = await Promise.all(
    Array.from({ length: count }, async () => {
      const server = createServer().listen(0, HOST);
      await once(server, 'listening');
      return server;
    }),
  );
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}
