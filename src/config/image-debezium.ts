import { isWildcard } from './addresses.ts';
import { textOf } from './image-defaults.ts';
import type { ReadFile } from './image-files.ts';
import type { KafkaProperty } from './kafka-properties.ts';
import { variableName } from './names.ts';
import { unquoted } from './values.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Variables of Debezium's image, each with its setting and then the settings that override it. */
const DEBEZIUM: Readonly<Record<string, readonly string[]>> = {
  ZOOKEEPER_CONNECT: ['zookeeper.connect'],
  BROKER_ID: ['node.id', 'broker.id'],
  NODE_ID: ['node.id', 'broker.id'],
  NODE_ROLE: ['process.roles'],
  ADVERTISED_HOST_NAME: ['advertised.host.name', 'advertised.listeners'],
  ADVERTISED_PORT: ['advertised.port', 'advertised.listeners'],
  PORT: ['port', 'listeners', 'advertised.listeners', 'kafka.port'],
  CREATE_TOPICS: ['create.topics'],
};
/** The other names are too common to be read without one of these. */
const SIGNS_OF_DEBEZIUM = ['ZOOKEEPER_CONNECT', 'CLUSTER_ID', 'NODE_ROLE', 'ADVERTISED_HOST_NAME'];

/** Reads the variables without KAFKA_ of Debezium's image. `given` are the other settings. */
export function debeziumVariables(environment: Environment, given: readonly KafkaProperty[]): KafkaProperty[] {
  const isSet = (name: string): boolean =>
    given.some((each) => each.name === name) || Boolean(environment[variableName(name)]);
  if (!SIGNS_OF_DEBEZIUM.some((variable) => environment[variable])) return [];
  return Object.entries(DEBEZIUM).flatMap(([label, names]) => {
    const text = unquoted(environment[label] ?? '');
    const value = label === 'NODE_ROLE' && text === 'combined' ? 'broker,controller' : text;
    return value === '' || names.some(isSet) ? [] : [{ name: names[0]!, value, label }];
  });
}

/**
 * The host that Debezium's image advertises by default: HOST_NAME, or else the container's IP address, which clients on a
 * Linux host can reach too. Container engines write that address to /etc/hosts.
 */
export function debeziumHost(environment: Environment, readFile: ReadFile, hostName: string): string {
  const named = unquoted(environment['HOST_NAME'] ?? '');
  if (named !== '' && !isWildcard(named)) return named;
  const entries = (textOf('/etc/hosts', readFile) ?? '').split('\n').map((line) => line.trim().split(/\s+/));
  const own = entries.find(([address, ...names]) => names.includes(hostName) && /^(?!127\.)[\d.]+$/.test(address!));
  return own?.[0] ?? hostName;
}
