import { type Assignment, assign } from './sources.ts';
import { unquoted } from './values.ts';

const JAAS_FILE = 'java.security.auth.login.config';
/** System properties with which Java or Kafka restrict or trust. */
const SECURITY_PROPERTY =
  /^(java\.security\.|javax\.net\.ssl\.|jdk\.tls\.|com\.sun\.(net\.ssl|security)\.|org\.apache\.kafka\.)/;

/** Reads KAFKA_OPTS, by which Kafka's scripts pass system properties to Java. Only the JAAS file has a meaning here. */
export function readJavaOptions(options: string): {
  readonly assignments: readonly Assignment[];
  readonly warnings: readonly string[];
} {
  const found = unquoted(options).matchAll(/(?:^|\s)-D([\w.]+)=+("[^"]*"|'[^']*'|\S*)/g);
  const properties = new Map(Array.from(found, ([, name, value]) => [name!, unquoted(value!)]));
  const file = properties.get(JAAS_FILE)?.replace(/^file:(\/\/)?/, '');
  const others = [...properties.keys()].filter((name) => name !== JAAS_FILE && SECURITY_PROPERTY.test(name));
  return {
    assignments: file ? [assign(JAAS_FILE, file, `${JAAS_FILE} in KAFKA_OPTS`, (name) => name)] : [],
    warnings: others.map((name) => `${name} in KAFKA_OPTS has no effect: this server does not run on Java.`),
  };
}

/** The JAAS file that KAFKA_OPTS names. */
export function jaasFileOf(options: string): string | undefined {
  return readJavaOptions(options).assignments[0]?.value;
}
