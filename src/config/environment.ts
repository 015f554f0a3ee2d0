import { readJavaOptions } from './java-options.ts';
import { ConfigError, findSetting, variableName } from './names.ts';
import { OriginalVariables } from './original-variables.ts';
import { readSecret } from './secret-file.ts';
import { type Assignment, assign, COMMENT_HINT, endsInComment } from './sources.ts';
import { unquoted } from './values.ts';

/**
 * Variables of other programs with our prefix, which are ignored: those of the clients, and those that Kubernetes and
 * Docker set for a service or a linked container named "chronik" or "chronik-…".
 */
const FOREIGN = /^CHRONIK_(BOOTSTRAP_SERVERS|COMMAND_CONFIG|CONTEXT|TEST_.*|CLI_.*)$/;
const OF_SERVICE = /^[A-Z]+_(ENV_.*|(.*_)?SERVICE_(HOST|PORT.*)|(.*_)?PORT_\d+_(TCP|UDP|SCTP).*)$/;
/**
 * Values of NAME_PORT=tcp://… and NAME_NAME=/container/alias, which Kubernetes and Docker set too. For a service named
 * chronik-kafka, the first variable has the name of our own CHRONIK_KAFKA_PORT.
 */
const FOREIGN_VALUE = /^(tcp|udp|sctp):\/\/|^\/[^/]+\/[^/]+$/;

type Environment = Readonly<Record<string, string | undefined>>;
type ReadFile = (path: string) => Uint8Array | string;

export interface EnvironmentSettings {
  readonly assignments: readonly Assignment[];
  /** One line each. */
  readonly warnings: readonly string[];
}

/**
 * Reads the CHRONIK_* variables; an empty one counts as not set. CHRONIK_X_FILE names a file with the value, such as a secret of
 * Kubernetes. Throws ConfigError.
 */
export function readEnvironment(environment: Environment, readFile: ReadFile): EnvironmentSettings {
  const java = readJavaOptions(environment);
  const own = Object.entries(environment).filter(([variable, value = '']) => !isForeignVariable(variable, value));
  const original = new OriginalVariables(Object.fromEntries(own), readFile);
  // First, because the last one of several counts.
  const assignments: Assignment[] = [...original.assignments, ...java.assignments];
  const warnings = [...original.warnings, ...java.warnings];
  for (const [given, value = ''] of Object.entries(environment)) {
    if (original.taken.has(given)) continue;
    const [variable, text, file] = contentOfFile(given, value, environment, readFile);
    if (!variable.startsWith('CHRONIK_') || FOREIGN.test(variable) || isForeignVariable(variable, text)) continue;
    if (file !== undefined && text === '') warnings.push(`${given} has no effect: the file ${file} is empty.`);
    if (unquoted(text) === '') continue;
    const assignment = readVariable(variable, text);
    assignments.push(file === undefined ? assignment : { ...assignment, file });
    if (assignment.setting.type !== 'password' && endsInComment(text)) {
      warnings.push(
        `${variable} is "${assignment.value}": the # and what follows belong to the value. If that is a comment, put it in a line of its own, or else the value in quotes.`,
      );
    }
  }
  return { assignments, warnings };
}

/** Whether Kubernetes or Docker has made the variable, for a service or a linked container. */
export function isForeignVariable(variable: string, value: string): boolean {
  return OF_SERVICE.test(variable) || (/_(PORT|NAME)$/.test(variable) && FOREIGN_VALUE.test(value));
}

/** For a variable with _FILE: its name without that, what the file contains, and the file. Other variables as they are. */
function contentOfFile(
  variable: string,
  value: string,
  environment: Environment,
  readFile: ReadFile,
): readonly [variable: string, value: string, file?: string] {
  const [, base, name] = /^(CHRONIK_(\w+))_FILE$/.exec(variable) ?? [];
  const isForFile = base !== undefined && findSetting(`${name}_FILE`) === undefined && findSetting(name!) !== undefined;
  if (!isForFile || value === '') return [variable, value];
  if (environment[base]) throw new ConfigError(`${base} and ${variable} are both set: remove one of them.`);
  return [base, readSecret(unquoted(value), variable, readFile), unquoted(value)];
}

/**
 * Accepts a # as a part of the value, for example in the name of a folder. If the value is invalid and has a # after a
 * blank, the error explains that a comment cannot follow a value.
 */
function readVariable(variable: string, text: string): Assignment {
  try {
    return assign(variable.slice('CHRONIK_'.length), unquoted(text), variable, variableName);
  } catch (error) {
    if (!(error instanceof ConfigError) || !endsInComment(text)) throw error;
    throw new ConfigError(`${error.message.replace(/\.$/, '')}; ${COMMENT_HINT}`, { cause: error });
  }
}

/** Warns about variables of Kafka's container images, which often remain when this server replaces Kafka. */
export function variablesOfKafka(environment: Environment): readonly string[] {
  const found = Object.entries(environment).flatMap(([variable, value = '']) => {
    const [, name] = /^KAFKA_(?:CFG_)?(\w+)$/.exec(variable) ?? [];
    if (name === undefined || value === '' || FOREIGN_VALUE.test(value) || findSetting(name) === undefined) return [];
    return environment[`CHRONIK_${name}`] === undefined ? [{ variable, name }] : [];
  });
  if (found.length === 0) return [];
  const names = found.map(({ variable }) => variable).join(', ');
  return [`Variables of Apache Kafka have no effect: ${names}. Write CHRONIK_${found[0]!.name} and so on.`];
}
