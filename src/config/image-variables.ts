import { isWildcard } from './addresses.ts';
import { isForeignVariable } from './environment.ts';
import { BITNAMI_PROPERTIES, BITNAMI_SECURITY, bitnamiSecurity } from './image-bitnami.ts';
import { debeziumHost, debeziumVariables } from './image-debezium.ts';
import { APACHE_PROPERTIES, mountedProperties, type ReadFile } from './image-files.ts';
import { readRedpanda } from './image-redpanda.ts';
import type { Seeds } from './image-seeds.ts';
import { type KafkaProperty, type KafkaSettings, readKafkaSettings } from './kafka-properties.ts';
import { canonicalName } from './names.ts';
import { readSecret } from './secret-file.ts';
import { splitList, unquoted } from './values.ts';

type Environment = Readonly<Record<string, string | undefined>>;
interface Read {
  readonly properties: readonly KafkaProperty[];
  readonly warnings: string[];
}

/** The folder in which the Apache and Confluent images look for key stores and their passwords. */
const SECRETS = '/etc/kafka/secrets';
const SECRET_FILES: Readonly<Record<string, string>> = {
  SSL_KEYSTORE_FILENAME: 'ssl.keystore.location',
  SSL_TRUSTSTORE_FILENAME: 'ssl.truststore.location',
  SSL_KEY_CREDENTIALS: 'ssl.key.password',
  SSL_KEYSTORE_CREDENTIALS: 'ssl.keystore.password',
  SSL_TRUSTSTORE_CREDENTIALS: 'ssl.truststore.password',
};
/** Variables of the images that are named otherwise than their settings. */
const OTHER_NAMES: Readonly<Record<string, string>> = {
  LOG4J_ROOT_LOGLEVEL: 'log.level',
  TLS_CLIENT_AUTH: 'ssl.client.auth',
};
/** Read elsewhere, or only a permission that Bitnami's scripts ask for. */
const PASSED_OVER = /^(OPTS|ENABLE_KRAFT|CREATE_TOPICS_SEPARATOR)$/;
/** Other empty variables are passed over, as compose makes them of variables that are not set. */
const EMPTY_IS_OFF = /SSL_ENDPOINT_IDENTIFICATION_ALGORITHM$/;
const FOR_JAVA = /^(VERSION|\w+_OPTS|JMX_\w+|(TOOLS_)?LOG4J_\w+)$/;

export interface ImageSettings extends KafkaSettings {
  /** The container's address, if the settings are for an image that advertises it by default. Apache's advertises localhost. */
  readonly defaultHost: string | undefined;
  readonly seeds: Seeds | undefined;
}

/**
 * Reads the variables and mounted files of Kafka's container images as their scripts do. `hostName` is that of the
 * container, and `redpandaWords` follow the command `redpanda start`. Throws ConfigError.
 */
export function readImageVariables(
  environment: Environment,
  readFile: ReadFile,
  hostName: string,
  redpandaWords: readonly string[] | undefined,
): ImageSettings {
  const { properties, warnings } = readSources(environment, readFile);
  if (environment['CLUSTER_ID'])
    warnings.push('CLUSTER_ID has no effect: a cluster chooses its id at its first start.');
  const debezium = debeziumVariables(environment, properties);
  const redpanda = readRedpanda(redpandaWords, environment);
  const all = overridden([...debezium, ...properties], redpanda.properties);
  const host = debezium.length > 0 ? debeziumHost(environment, readFile, hostName) : hostName;
  const read = readKafkaSettings(withBothListeners(all, host));
  const isForBitnami = Object.keys(environment).some((name) => isBitnami(name) || name === 'ALLOW_PLAINTEXT_LISTENER');
  return {
    ...read,
    warnings: [...read.warnings, ...warnings, ...redpanda.warnings],
    defaultHost: isForBitnami || read.zooKeeper !== undefined || debezium.length > 0 ? host : undefined,
    seeds: redpanda.seeds,
  };
}

/**
 * Variables override the file that is mounted for Apache's image. A file for Bitnami's image replaces the variables.
 */
function readSources(environment: Environment, readFile: ReadFile): Read {
  const alone = mountedProperties(BITNAMI_PROPERTIES, readFile);
  if (alone.length > 0) {
    const unused = Object.keys(environment).filter((name) => name.startsWith('KAFKA_') && name !== 'KAFKA_OPTS');
    const warning = `${BITNAMI_PROPERTIES} has the settings, so these variables have no effect: ${unused.join(', ')}.`;
    const jaasFile = bitnamiSecurity({}, [], readFile).properties.filter(({ name }) => name.startsWith('java.'));
    return { properties: overridden(jaasFile, alone), warnings: unused.length > 0 ? [warning] : [] };
  }
  const variables = readVariables(environment, readFile);
  const given = overridden(mountedProperties(APACHE_PROPERTIES, readFile), variables.properties);
  const security = bitnamiSecurity(environment, given, readFile);
  return {
    properties: overridden(security.properties, given),
    warnings: [...security.warnings, ...variables.warnings],
  };
}

function overridden(lower: readonly KafkaProperty[], upper: readonly KafkaProperty[]): KafkaProperty[] {
  const names = new Set(upper.map(({ name }) => canonicalName(name)));
  return [...lower.filter(({ name }) => !names.has(canonicalName(name))), ...upper];
}

function readVariables(environment: Environment, readFile: ReadFile): Read {
  const properties: KafkaProperty[] = [];
  const forJava: string[] = [];
  // If two variables name one setting, the last wins; Bitnami's KAFKA_CFG_ takes precedence.
  const entries = Object.entries(environment).sort(([a], [b]) => Number(isBitnami(a)) - Number(isBitnami(b)));
  for (const [label, text] of entries) {
    const [, name] = /^KAFKA_(?:CFG_)?([\w.-]+)$/.exec(label) ?? [];
    if (name === undefined || text === undefined || PASSED_OVER.test(name) || BITNAMI_SECURITY.test(name)) continue;
    const value = unquoted(text);
    if ((value === '' && !EMPTY_IS_OFF.test(name)) || isForeignVariable(label, value)) continue;
    const [, listener] = /^TLS_(\w+)_CLIENT_AUTH$/.exec(name) ?? [];
    if (name in OTHER_NAMES) properties.push({ name: OTHER_NAMES[name]!, value, label });
    else if (FOR_JAVA.test(name)) forJava.push(label);
    else if (name in SECRET_FILES) {
      const path = `${SECRETS}/${value}`;
      const content = name.endsWith('_FILENAME') ? path : readSecret(path, label, readFile);
      properties.push({ name: SECRET_FILES[name]!, value: content, label });
    } else {
      const setting = listener === undefined ? name : `listener.name.${listener}.ssl.client.auth`;
      properties.push({ name: canonicalName(setting), value, label });
    }
  }
  return {
    properties,
    warnings: forJava.length > 0 ? [`Variables for Java have no effect: ${forJava.join(', ')}.`] : [],
  };
}

function isBitnami(variable: string): boolean {
  return variable.startsWith('KAFKA_CFG_');
}

/**
 * Without `listeners`, the images listen on the advertised ports. Kafka advertises the name of its machine for a
 * listener without a host, which other containers can reach, unlike localhost.
 */
function withBothListeners(properties: readonly KafkaProperty[], hostName: string): readonly KafkaProperty[] {
  const [listeners, advertised] = ['listeners', 'advertised.listeners'].map((name) =>
    properties.findLast((each) => each.name === name),
  );
  const hasOldNames = properties.some(({ name }) => name === 'advertised.host.name' || name === 'advertised.port');
  const told = advertised ?? (hasOldNames ? undefined : listeners);
  if (told === undefined) return properties;
  const withHosts = (choose: (host: string) => string): string =>
    splitList(told.value)
      .map((each) => each.replace(/(?<=:\/\/).*(?=:\d+$)/, choose))
      .join(',');
  const isOpen = (host: string): boolean => host === '' || (advertised === undefined && isWildcard(host));
  return [
    ...properties.filter((each) => each !== advertised),
    { ...told, name: 'advertised.listeners', value: withHosts((host) => (isOpen(host) ? hostName : host)) },
    ...(listeners === undefined ? [{ ...told, name: 'listeners', value: withHosts(() => '') }] : []),
  ];
}
