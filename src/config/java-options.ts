import { type Assignment, assign } from './sources.ts';
import { unquoted } from './values.ts';

const JAAS_FILE = 'java.security.auth.login.config';
/** System properties with which Java or Kafka restrict or trust. */
const SECURITY_PROPERTY =
  /^(java\.security\.|javax\.net\.ssl\.|jdk\.tls\.|com\.sun\.(net\.ssl|security)\.|org\.apache\.kafka\.)/;

/** The variables by which Java gets system properties. A later one overrides an earlier one. */
const VARIABLES = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', 'KAFKA_OPTS', '_JAVA_OPTIONS'];

type Environment = Readonly<Record<string, string | undefined>>;

/** Reads the system properties that Kafka would get from the environment. Only the JAAS file has a meaning here. */
export function readJavaOptions(environment: Environment): {
  readonly assignments: readonly Assignment[];
  readonly warnings: readonly string[];
} {
  const warnings: string[] = [];
  let jaas: Assignment | undefined;
  for (const variable of VARIABLES) {
    const found = unquoted(environment[variable] ?? '').matchAll(/(?:^|\s)-D([\w.]+)=+("[^"]*"|'[^']*'|\S*)/g);
    const properties = new Map(Array.from(found, ([, name, value]) => [name!, unquoted(value!)]));
    for (const name of properties.keys()) {
      if (name !== JAAS_FILE && SECURITY_PROPERTY.test(name))
        warnings.push(`${name} in ${variable} has no effect: this server does not run on Java.`);
    }
    const file = properties.get(JAAS_FILE)?.replace(/^file:(\/\/)?/, '');
    if (!file) continue;
    if (jaas !== undefined && jaas.value !== file)
      warnings.push(`${jaas.label} has no effect: ${variable} names another file.`);
    jaas = assign(JAAS_FILE, file, `${JAAS_FILE} in ${variable}`, (name) => name);
  }
  return { assignments: jaas === undefined ? [] : [jaas], warnings };
}

/** The JAAS file that the environment names. */
export function jaasFileOf(environment: Environment): string | undefined {
  return readJavaOptions(environment).assignments[0]?.value;
}
