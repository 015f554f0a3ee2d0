import { isWildcard } from './addresses.ts';
import { isForeignVariable } from './environment.ts';
import { type KafkaProperty, readKafkaSettings } from './kafka-properties.ts';
import { ConfigError, canonicalName } from './names.ts';
import { readSecret } from './secret-file.ts';
import type { Assignment } from './sources.ts';
import { splitList, unquoted } from './values.ts';

type Environment = Readonly<Record<string, string | undefined>>;
type ReadFile = (path: string) => Uint8Array | string;

/** Where the images of Apache and Confluent look for key stores and their passwords. */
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
  CERTIFICATE_PASSWORD: 'ssl.keystore.password',
};
/** Read elsewhere, or only a permission that Bitnami's scripts ask for. */
const PASSED_OVER = /^(OPTS|CLIENT_PASSWORDS|ENABLE_KRAFT)$/;
const FOR_JAVA = /^(VERSION|\w+_OPTS|JMX_\w+|(TOOLS_)?LOG4J_\w+)$/;
const REPLICAS = /^(default|offsets\.topic|transaction\.state\.log)\.replication\.factor$/;

/**
 * Reads the KAFKA_* variables of the container images of Apache, Confluent and Bitnami as their scripts do. `hostName` is that of the
 * container. Throws ConfigError.
 */
export function readImageVariables(
  environment: Environment,
  readFile: ReadFile,
  hostName: string,
): { readonly assignments: readonly Assignment[]; readonly warnings: readonly string[] } {
  const properties: KafkaProperty[] = [];
  const warnings: string[] = [];
  const forJava: string[] = [];
  // Of two variables for one setting the last counts, and that is to be Bitnami's KAFKA_CFG_.
  const entries = Object.entries(environment).sort(([a], [b]) => Number(isBitnami(a)) - Number(isBitnami(b)));
  for (const [label, text = ''] of entries) {
    const [, name] = /^KAFKA_(?:CFG_)?(\w+)$/.exec(label) ?? [];
    const value = unquoted(text);
    if (name === undefined || value === '' || isForeignVariable(label, value) || PASSED_OVER.test(name)) continue;
    if (name in OTHER_NAMES) properties.push({ name: OTHER_NAMES[name]!, value, label });
    else if (FOR_JAVA.test(name)) forJava.push(label);
    else if (name in SECRET_FILES) {
      const path = `${SECRETS}/${value}`;
      const content = name.endsWith('_FILENAME') ? path : readSecret(path, label, readFile);
      properties.push({ name: SECRET_FILES[name]!, value: content, label });
    } else if (name === 'CLIENT_USERS') {
      properties.unshift(...plainUsers(value, unquoted(environment['KAFKA_CLIENT_PASSWORDS'] ?? '')));
      warnings.push(`The users of ${label} can log in with PLAIN. For SCRAM, create them with chronik user set.`);
    } else properties.push({ name: canonicalName(name), value, label });
  }
  if (forJava.length > 0) warnings.push(`Variables for Java have no effect: ${forJava.join(', ')}.`);
  if (environment['CLUSTER_ID'])
    warnings.push('CLUSTER_ID has no effect: a cluster chooses its id at its first start.');
  if (!environment['CHRONIK_CLUSTER_ENABLED']) refuseZooKeeperCluster(properties);
  const read = readKafkaSettings(withBothListeners(properties, hostName));
  return { assignments: read.assignments, warnings: [...read.warnings, ...warnings] };
}

function isBitnami(variable: string): boolean {
  return variable.startsWith('KAFKA_CFG_');
}

function plainUsers(usersText: string, passwordsText: string): KafkaProperty[] {
  const [users, passwords] = [usersText, passwordsText].map((text) => text.split(/[,;\s]+/).filter(Boolean));
  if (users!.length !== passwords!.length)
    throw new ConfigError('KAFKA_CLIENT_PASSWORDS must have one password for each user of KAFKA_CLIENT_USERS.');
  const options = users!.map((user, index) => `user_${user}="${passwords![index]!.replaceAll(/["\\]/g, '\\$&')}"`);
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule';
  const label = 'KAFKA_CLIENT_USERS';
  return [
    { name: 'sasl.jaas.config', value: `${module} required ${options.join(' ')};`, label },
    { name: 'sasl.enabled.mechanisms', value: 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512', label },
  ];
}

/** Brokers that found each other through ZooKeeper would each run alone, with records of their own. */
function refuseZooKeeperCluster(properties: readonly KafkaProperty[]): void {
  const zooKeeper = properties.find(({ name }) => name === 'zookeeper.connect');
  const replicas = properties.find(({ name, value }) => REPLICAS.test(name) && Number(value) > 1);
  if (zooKeeper === undefined || replicas === undefined) return;
  throw new ConfigError(
    `Cannot use ${zooKeeper.label}: ${replicas.label} asks for several nodes, and these do not find each other through ZooKeeper. ` +
      'Name them in CHRONIK_CLUSTER_PEERS, and set CHRONIK_CLUSTER_ENABLED=true.',
  );
}

/**
 * Without `listeners`, the images listen on the advertised ports. Kafka advertises the name of its machine for a listener without a host,
 * which other containers can reach, unlike localhost.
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
