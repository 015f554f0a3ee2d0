import { mountedFile, type ReadFile } from './image-files.ts';
import type { KafkaProperty } from './kafka-properties.ts';
import { ConfigError } from './names.ts';
import { splitList, unquoted } from './values.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The first is copied over the second. */
const FOLDERS = ['/bitnami/kafka/config', '/opt/bitnami/kafka/config'];
export const BITNAMI_PROPERTIES = `${FOLDERS[0]}/server.properties`;
/** The variables that `bitnamiSecurity` reads, without KAFKA_. */
export const BITNAMI_SECURITY = /^(CLIENT_USERS|CLIENT_PASSWORDS|CERTIFICATE_PASSWORD|TLS_TYPE|TLS_TRUSTSTORE_FILE)$/;

/**
 * The settings of security that the scripts of Bitnami's image derive from variables and mounted files. `given` are the
 * other settings, which override these. Throws ConfigError.
 */
export function bitnamiSecurity(
  environment: Environment,
  given: readonly KafkaProperty[],
  readFile: ReadFile,
): { readonly properties: readonly KafkaProperty[]; readonly warnings: readonly string[] } {
  const variable = (name: string): string => unquoted(environment[name] ?? '');
  const find = (name: string): string | undefined =>
    FOLDERS.map((folder) => `${folder}/${name}`).find((path) => mountedFile(path, readFile) !== undefined);
  const properties: KafkaProperty[] = [];
  const warnings: string[] = [];
  const add = (name: string, value: string | undefined, label = value): void => {
    if (value) properties.push({ name, value, label: label! });
  };

  const jaasFile = find('kafka_jaas.conf');
  add('java.security.auth.login.config', jaasFile);
  const users = variable('KAFKA_CLIENT_USERS');
  if (users !== '' && jaasFile !== undefined)
    warnings.push(`KAFKA_CLIENT_USERS has no effect: the users are those in ${jaasFile}.`);
  else if (users !== '') {
    add('sasl.jaas.config', plainUsers(users, variable('KAFKA_CLIENT_PASSWORDS')), 'KAFKA_CLIENT_USERS');
    warnings.push(
      'The users of KAFKA_CLIENT_USERS can log in with PLAIN. For SCRAM, create them with chronik user set.',
    );
  } else if (variable('KAFKA_CLIENT_PASSWORDS') !== '')
    warnings.push('KAFKA_CLIENT_PASSWORDS has no effect without KAFKA_CLIENT_USERS.');
  if (users !== '' || jaasFile !== undefined)
    add('sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512', jaasFile ?? 'KAFKA_CLIENT_USERS');

  const isPem = variable('KAFKA_TLS_TYPE').toUpperCase() === 'PEM';
  const password = variable('KAFKA_CERTIFICATE_PASSWORD');
  for (const name of isPem ? ['key'] : ['key', 'keystore', 'truststore'])
    add(`ssl.${name}.password`, password, 'KAFKA_CERTIFICATE_PASSWORD');
  const protocols = protocolsOf(given);
  if (protocols.some((protocol) => protocol.endsWith('SSL'))) {
    const trusted = variable('KAFKA_TLS_TRUSTSTORE_FILE') || find(`certs/kafka.truststore.${isPem ? 'pem' : 'jks'}`);
    if (!given.some(({ name }) => name === 'ssl.truststore.certificates')) add('ssl.truststore.location', trusted);
    const hasKey = given.some(({ name }) => name === 'ssl.keystore.location' || name === 'ssl.keystore.key');
    if (!hasKey && isPem) {
      for (const [name, ending] of Object.entries({ key: 'key', 'certificate.chain': 'pem' })) {
        const path = find(`certs/kafka.keystore.${ending}`);
        add(`ssl.keystore.${name}`, path && String(mountedFile(path, readFile)), path);
      }
    } else if (!hasKey) add('ssl.keystore.location', find('certs/kafka.keystore.jks'));
  }
  // Unlike Kafka itself, this image lets only clients with a certificate in unless it is told otherwise.
  if (protocols.includes('SSL') && given.some(({ label }) => label.startsWith('KAFKA_CFG_')))
    add('ssl.client.auth', 'required', 'the default of KAFKA_TLS_CLIENT_AUTH');
  return { properties, warnings };
}

/** The security protocol of each listener. */
function protocolsOf(given: readonly KafkaProperty[]): string[] {
  const items = (setting: string): string[] =>
    splitList(given.findLast(({ name }) => name === setting)?.value.toUpperCase() ?? '').map((each) => each.trim());
  const mapped = new Map(
    items('listener.security.protocol.map').map((each) => each.split(/\s*:\s*/) as [string, string]),
  );
  const names = [...items('listeners'), ...items('advertised.listeners')].map((each) => each.split(':')[0]!);
  return names.map((name) => mapped.get(name) ?? name);
}

function plainUsers(usersText: string, passwordsText: string): string {
  const [users, passwords] = [usersText, passwordsText].map((text) => text.split(/[,;\s]+/).filter(Boolean));
  if (users!.length !== passwords!.length)
    throw new ConfigError('KAFKA_CLIENT_PASSWORDS must have one password for each user of KAFKA_CLIENT_USERS.');
  const options = users!.map((user, index) => `user_${user}="${passwords![index]!.replaceAll(/["\\]/g, '\\$&')}"`);
  return `org.apache.kafka.common.security.plain.PlainLoginModule required ${options.join(' ')};`;
}
