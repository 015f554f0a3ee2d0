import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KAFKA_JAVA_OPTIONS } from './broker.ts';
import { cacheRoot, kafkaJars, repositoryRoot } from './paths.ts';
import type { ServerCommand } from './server-process.ts';

/** How the nodes of a Chronik cluster are configured: by environment variables, flags, or a file. `founder`: flags with which a single node creates a cluster too. */
export type ClusterForm = 'environment' | 'flags' | 'founder' | 'file';

/** The addresses of a node, as its command line needs them. */
export interface NodeAddress {
  readonly id: number;
  readonly host: string;
  readonly kafkaPort: number;
  readonly raftPort: number;
}

export interface NodeFacts extends NodeAddress {
  /** Folder for the node's data and configuration. */
  readonly directory: string;
  readonly settings: Readonly<Record<string, string>>;
  /** Used instead of the chronik-server under test. */
  readonly program?: string | undefined;
}

/** Command that starts a former cluster node as a standalone server on the same data. */
export function standaloneCommand(node: NodeFacts): ServerCommand {
  const program = node.program ?? server;
  return { program, parameters: [...settingFlags(node), ...placeFlags(node), 'standalone'], environment: {} };
}

const server = process.env['COMPAT_SERVER'] ?? join(repositoryRoot, 'bin', 'chronik-server');

function dataFolder(node: NodeFacts): string {
  return join(node.directory, 'data');
}

function settingFlags(node: NodeFacts): string[] {
  return Object.entries(node.settings).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
}

function placeFlags(node: NodeFacts): string[] {
  return ['--kafka-port', `${node.kafkaPort}`, '--data-dir', dataFolder(node), '--advertised-addr', node.host];
}

/**
 * Command that starts a Chronik node with the given form of configuration. Writes the configuration file if the form
 * needs one.
 */
export function chronikCommand(form: ClusterForm, node: NodeFacts, members: readonly NodeAddress[]): ServerCommand {
  const program = node.program ?? server;
  const [settings, place] = [settingFlags(node), placeFlags(node)];
  const peers = members.map(({ host, kafkaPort, raftPort }) => `${host}:${kafkaPort}:${raftPort}`);
  if (form === 'environment') {
    const environment = {
      CHRONIK_CLUSTER_ENABLED: 'true',
      CHRONIK_NODE_ID: `${node.id}`,
      CHRONIK_CLUSTER_PEERS: peers.join(','),
    };
    return { program, parameters: [...settings, ...place, 'standalone'], environment };
  }
  if (form === 'flags' || form === 'founder') {
    const others = members.filter(({ id }) => id !== node.id);
    const named = others.map(({ id, host, raftPort, kafkaPort }) => `${id}@${host}:${raftPort}:${kafkaPort}`);
    const flags = ['--node-id', `${node.id}`, '--raft-addr', `0.0.0.0:${node.raftPort}`];
    if (named.length > 0) flags.push('--peers', named.join(','));
    if ((named.length > 0 || form === 'founder') && node.id === 1) flags.push('--bootstrap');
    return { program, parameters: ['raft-cluster', ...flags, ...settings, ...place], environment: {} };
  }
  const file = join(node.directory, 'cluster.toml');
  const values = {
    'kafka.port': node.kafkaPort,
    'data.dir': dataFolder(node),
    'advertised.addr': node.host,
    ...node.settings,
  };
  const lines = Object.entries(values).map(([name, value]) => `"${name}" = ${JSON.stringify(value)}`);
  const cluster = ['[cluster]', 'enabled = true', `node_id = ${node.id}`, `peers = ${JSON.stringify(peers)}`];
  mkdirSync(node.directory, { recursive: true });
  writeFileSync(file, `${[...lines, '', ...cluster].join('\n')}\n`);
  return { program, parameters: ['start', '--config', file], environment: {} };
}

const clusterId = 'Y2hyb25pay1yZWZlcmVuYw';

/** Another release of Apache Kafka than the reference, or other options of its JVM. */
export interface KafkaRuntime {
  readonly jars?: string;
  readonly javaOptions?: readonly string[];
}

/** Command that starts a node of Apache Kafka as both broker and controller. The first call formats its storage. */
export function kafkaCommand(
  node: NodeFacts,
  members: readonly NodeAddress[],
  { jars = kafkaJars, javaOptions = KAFKA_JAVA_OPTIONS }: KafkaRuntime = {},
): ServerCommand {
  if (!existsSync(jars)) throw new Error(`no Apache Kafka in ${jars}: run compat/setup.sh java`);
  const java = [...javaOptions, '-cp', `${join(cacheRoot, 'java', 'classes')}:${jars}/*`];
  const file = join(node.directory, 'server.properties');
  mkdirSync(node.directory, { recursive: true });
  const formatted = existsSync(file);
  writeFileSync(file, kafkaProperties(node, members));
  if (!formatted) {
    const parameters = [...java, 'kafka.tools.StorageTool', 'format', '-t', clusterId, '-c', file];
    const { status, stderr } = spawnSync('java', parameters, { encoding: 'utf8' });
    if (status !== 0) throw new Error(`cannot format Kafka's storage: ${stderr}`);
  }
  return { program: 'java', parameters: [...java, 'kafka.Kafka', file], environment: {} };
}

function kafkaProperties(node: NodeFacts, members: readonly NodeAddress[]): string {
  const replicas = `${Math.min(3, members.length)}`;
  const majority = members.length > 1 ? '2' : '1';
  const properties: Record<string, string> = {
    'process.roles': 'broker,controller',
    'node.id': `${node.id}`,
    'controller.quorum.voters': members.map(({ id, host, raftPort }) => `${id}@${host}:${raftPort}`).join(','),
    listeners: `PLAINTEXT://${node.host}:${node.kafkaPort},CONTROLLER://${node.host}:${node.raftPort}`,
    'advertised.listeners': `PLAINTEXT://${node.host}:${node.kafkaPort}`,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'log.dirs': join(node.directory, 'data'),
    'num.partitions': '4',
    'default.replication.factor': replicas,
    'min.insync.replicas': majority,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': majority,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': '1',
    'group.initial.rebalance.delay.ms': '0',
    'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
    ...node.settings,
  };
  return Object.entries(properties)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}
