import type { Given } from './given.ts';
import { membersAdvice } from './lone-member.ts';
import { ConfigError, findSetting, hintFor } from './names.ts';
import { readProperties } from './properties.ts';
import { type Assignment, assign, plainValue } from './sources.ts';

/**
 * Reads Kafka's server.properties. Unknown settings cause a warning, since Kafka ignores them too. Throws ConfigError
 * for invalid values, and for settings that cannot be ignored without misleading the user, such as a config provider.
 */
export function readKafkaProperties(text: string, file: string): KafkaSettings {
  const warnings: string[] = [];
  const properties = readProperties(text).flatMap(({ name, value, line }) => {
    const label = `${name} in ${file}, line ${line}`;
    if (!/^[A-Za-z0-9+/]{24,}$/.test(name)) return [{ name, value: plainValue(value, label), label }];
    warnings.push(
      `Line ${line} of ${file} has no effect. If it continues a key, end the line before it with a backslash.`,
    );
    return [];
  });
  const read = readKafkaSettings(properties);
  return { ...read, warnings: [...read.warnings, ...warnings] };
}

/** A setting for Kafka. `label` is how and where the user wrote it. */
export interface KafkaProperty {
  readonly name: string;
  readonly value: string;
  readonly label: string;
}

export interface KafkaSettings {
  readonly assignments: readonly Assignment[];
  readonly warnings: readonly string[];
  /** The label of zookeeper.connect, if that is set. */
  readonly zooKeeper: string | undefined;
}

/** Reads settings from any source that was written for Kafka. */
export function readKafkaSettings(properties: readonly KafkaProperty[]): KafkaSettings {
  const assignments = new Map<Assignment, string>();
  const warnings: string[] = [];
  for (const property of properties) {
    const { name, value, label } = property;
    refuseMisleading(property);
    // In Kafka, -1 requests a generated id.
    if (name === 'broker.id' && value === '-1') continue;
    if (name === 'zookeeper.connect') warnings.push(`${subject(label)} has no effect. ${ALONE}`);
    else if (findSetting(name) === undefined)
      warnings.push(`${subject(label)} is not a setting of this server and has no effect.${similar(name)}`);
    else
      assignments.set(
        assign(name, value, label, (spelled) => spelled),
        name,
      );
  }
  const zooKeeper = properties.find(({ name }) => name === 'zookeeper.connect')?.label;
  return { assignments: withoutOldNames(assignments, warnings), warnings, zooKeeper };
}

/** Adds a closing comma to a label that includes a position in a file. */
function subject(label: string): string {
  return label.includes(',') ? `${label},` : label;
}

const ALONE = 'This node runs alone unless cluster.peers names the members of its cluster.';

/** Names from before Kafka 3 that are ignored when the listeners are set. */
const OLD_NAMES: Readonly<Record<string, readonly string[]>> = {
  listeners: ['port', 'host.name'],
  'advertised.listeners': ['advertised.port', 'advertised.host.name'],
};

function withoutOldNames(names: ReadonlyMap<Assignment, string>, warnings: string[]): readonly Assignment[] {
  const assignments = [...names.keys()];
  return assignments.filter((assignment) => {
    const name = names.get(assignment)!;
    const winner = assignments.find(({ setting, value }) => value !== '' && OLD_NAMES[setting.name]?.includes(name));
    if (winner !== undefined)
      warnings.push(`${subject(assignment.label)} is not used: ${winner.setting.name} is set and wins.`);
    return winner === undefined;
  });
}

/** Kafka's configurations have settings of vendors and plugins, whose long names resemble ours without being mistyped. */
const TYPO_EDITS_MAX = 3;

function similar(name: string): string {
  if (name.startsWith('zookeeper.')) return '';
  const hint = hintFor(name, (spelled) => spelled, TYPO_EDITS_MAX);
  return hint.startsWith('docs/') ? '' : ` ${hint}`;
}

function refuseMisleading({ name, value, label }: KafkaProperty): void {
  if (value === '') return;
  if (name === 'config.providers' || /\$\{\w+:[^}]*\}/.test(value)) {
    throw new ConfigError(
      `Cannot use ${label}: there are no config providers. Write the value itself, or set it by a CHRONIK_ variable.`,
    );
  }
  if (name === 'process.roles' && !value.split(',').some((role) => role.trim() === 'broker')) {
    throw new ConfigError(
      `Cannot use ${label}: every node serves clients and votes; there are no nodes that are controllers only. Remove this node; the brokers say at their start what they need instead.`,
    );
  }
}

/**
 * Takes the members of the cluster from Kafka's quorum settings: a node that started alone instead would serve other
 * records than its cluster. Returns nothing when Chronik's own settings name the members, when cluster.enabled is
 * false, or when there is only one voter. Throws ConfigError when the members cannot be determined.
 */
export function quorumMembers(given: Given): readonly Assignment[] {
  if (given.has('cluster.peers') || given.has('raft.peers') || given.text('cluster.enabled') === 'false') return [];
  const same = (spelled: string): string => spelled;
  const voters = given.items('controller.quorum.voters');
  const isController = given.items('process.roles').includes('controller') || !given.has('process.roles');
  const controllers = given.items('controller.quorum.bootstrap.servers');
  if (!isController || (voters.length === 0 && controllers.length > 1)) {
    const setting = isController ? 'controller.quorum.bootstrap.servers' : 'process.roles';
    throw new ConfigError(
      `Cannot use ${given.label(setting)}: this node would belong to a cluster whose members are not named. Name them all in cluster.peers. ${membersAdvice(given)}`,
    );
  }
  if (voters.length < 2) return [];
  const label = given.label('controller.quorum.voters');
  return [assign('raft.peers', voters.join(','), label, same), assign('cluster.enabled', 'true', label, same)];
}

/** Accepted settings that do have an effect in a Kafka configuration, and so cause no warning there. */
export const USED_FROM_KAFKA: ReadonlySet<string> = new Set([
  'controller.listener.names',
  'controller.quorum.bootstrap.servers',
  'controller.quorum.voters',
  'inter.broker.listener.name',
  'listener.security.protocol.map',
  'process.roles',
  'security.inter.broker.protocol',
  'ssl.keystore.type',
  'ssl.truststore.type',
]);
