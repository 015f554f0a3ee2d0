import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../test/support/free-port.ts';
import type { BrokerKind } from '../../../test/support/system/broker.ts';
import { Cluster } from '../../../test/support/system/cluster.ts';
import { until } from '../../../test/support/system/expect.ts';
import { cacheRoot } from '../../../test/support/system/paths.ts';

export interface Shape {
  readonly nodes: number;
  /** Event loops of each Chronik node. */
  readonly cores: number;
}

export const SHAPES: Readonly<Record<string, Shape>> = {
  'one-node': { nodes: 1, cores: 1 },
  'two-cores': { nodes: 1, cores: 2 },
  'three-nodes': { nodes: 3, cores: 1 },
};

/** `admin` is a super user. `user` logs in, and may do only what ACLs allow. */
export type Role = 'admin' | 'user';

export interface Servers {
  readonly kind: BrokerKind;
  readonly nodes: number;
  /** The listeners of the first node, as HOST:PORT. */
  readonly addresses: Readonly<Record<Role, string>>;
  stop(): Promise<void>;
}

/** Sequences that run at the same time have different users, so that their ACLs do not meet. */
export const USERS = ['ann', 'ben', 'cem', 'dee'];
export const PASSWORD = 'differential';
export const KAFKA_JARS = process.env['COMPAT_KAFKA_JARS'] ?? join(cacheRoot, 'java', 'newest');

/** A short run ends before the optimizing compiler pays off. */
const JAVA_OPTIONS = ['-Xmx400m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const START_MS = 180_000;
const LOGINS = USERS.map((user) => `user_${user}="${PASSWORD}"`).join(' ');

const COMMON = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'listener.name.users.sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.users.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${LOGINS};`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'auto.create.topics.enable': 'false',
  'auto.leader.rebalance.enable': 'false',
  'num.partitions': '2',
  'min.insync.replicas': '1',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.assignor.offload.enable': 'false',
  'group.streams.initial.rebalance.delay.ms': '0',
};

/** With these, Kafka does at once what it would do a moment later, so that its answers do not depend on time. */
const KAFKA = {
  'controller.quorum.append.linger.ms': '0',
  'group.consumer.assignment.interval.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.assignor.offload.enable': 'false',
  'replica.fetch.backoff.ms': '20',
  'replica.fetch.wait.max.ms': '100',
  // The default would take a third of the heap.
  'log.cleaner.dedupe.buffer.size': '2097152',
};

export async function startServers(kind: BrokerKind, { nodes, cores }: Shape, directory: string): Promise<Servers> {
  if (kind === 'kafka' && !existsSync(KAFKA_JARS))
    throw new Error(`no Apache Kafka in ${KAFKA_JARS}: run compat/setup.sh newest-kafka`);
  const own = kind === 'kafka' ? KAFKA : { cores: `${cores}`, 'bind.addr': '127.0.0.1' };
  const cluster = await Cluster.plan({
    kind,
    directory,
    nodes,
    settings: { ...COMMON, ...own, 'default.replication.factor': `${nodes}` },
    kafka: { jars: KAFKA_JARS, javaOptions: JAVA_OPTIONS },
    startTimeoutMs: START_MS,
  });
  const addresses: Servers['addresses'][] = [];
  for (const node of cluster.nodes) {
    const { host, raftPort } = node.address;
    const [admin, user] = [node.bootstrap, `${host}:${await freePort()}`];
    const advertised = `PLAINTEXT://${admin},USERS://${user}`;
    node.settings = { listeners: `${advertised},CONTROLLER://${host}:${raftPort}`, 'advertised.listeners': advertised };
    addresses.push({ admin, user });
  }
  cluster.prepare();
  if (kind === 'chronik' && nodes === 1) cluster.nodes[0]!.launchAlone();
  await cluster.launch();
  // A node answers before its further event loops are listed.
  const brokers = kind === 'kafka' ? nodes : nodes * cores;
  try {
    await until(
      START_MS,
      `${kind} lists ${brokers} brokers`,
      async () => (await cluster.describe())?.brokers.length === brokers,
    );
  } catch (error) {
    await cluster.killAll();
    throw error;
  }
  return { kind, nodes, addresses: addresses[0]!, stop: () => cluster.killAll() };
}
