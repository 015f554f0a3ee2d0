import type { KafkaProperty } from './kafka-properties.ts';
import { ConfigError, variableName } from './names.ts';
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
  CREATE_TOPICS: ['create.topics'],
};
/** The other names are too common to be read without one of these. */
const SIGNS_OF_DEBEZIUM = ['ZOOKEEPER_CONNECT', 'CLUSTER_ID', 'NODE_ROLE', 'ADVERTISED_HOST_NAME'];
/** Shell commands with which wurstmeister's image computes a setting, unless one of these is set. */
const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  HOSTNAME_COMMAND: ['advertised.host.name', 'advertised.listeners', 'advertised.addr'],
  PORT_COMMAND: ['advertised.port', 'advertised.listeners'],
  BROKER_ID_COMMAND: ['broker.id', 'node.id'],
  RACK_COMMAND: ['broker.rack'],
};

/** Reads the variables without KAFKA_ of other images. `given` are the other settings. Throws ConfigError. */
export function unprefixedVariables(environment: Environment, given: readonly KafkaProperty[]): KafkaProperty[] {
  const isSet = (name: string): boolean =>
    given.some((each) => each.name === name) || Boolean(environment[variableName(name)]);
  for (const [variable, names] of Object.entries(COMMANDS)) {
    const user = given.find(({ value }) => value.includes(`_{${variable}}`));
    if (!environment[variable] || (user === undefined && names.some(isSet))) continue;
    const place = user?.label ?? variableName(names[0]!).replace('CHRONIK', 'KAFKA');
    throw new ConfigError(`Cannot use ${variable}: this image does not run it. Write its result into ${place}.`);
  }
  if (!SIGNS_OF_DEBEZIUM.some((variable) => environment[variable])) return [];
  return Object.entries(DEBEZIUM).flatMap(([label, names]) => {
    const text = unquoted(environment[label] ?? '');
    const value = label === 'NODE_ROLE' && text === 'combined' ? 'broker,controller' : text;
    return value === '' || names.some(isSet) ? [] : [{ name: names[0]!, value, label }];
  });
}
