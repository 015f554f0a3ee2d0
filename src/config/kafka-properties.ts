import type { Given } from './given.ts';
import { ConfigError, findSetting, hintFor } from './names.ts';
import { type Property, readProperties } from './properties.ts';
import { type Assignment, assign, plainValue } from './sources.ts';

/**
 * Reads Kafka's server.properties. Unknown settings cause a warning, since Kafka ignores them too. Throws ConfigError
 * for invalid values, and for settings that cannot be ignored without misleading the user, such as a config provider.
 */
export function readKafkaProperties(
  text: string,
  file: string,
): { readonly assignments: readonly Assignment[]; readonly warnings: readonly string[] } {
  const assignments: Assignment[] = [];
  const warnings: string[] = [];
  for (const property of readProperties(text.replace(/^\ufeff/, ''))) {
    const label = `${property.name} in ${file}, line ${property.line}`;
    const value = plainValue(property.value, label);
    refuseMisleading(property, value, label);
    // In Kafka, -1 requests a generated id.
    if (property.name === 'broker.id' && value === '-1') continue;
    if (property.name === 'zookeeper.connect') warnings.push(`${label}, has no effect. ${ALONE}`);
    else if (/^[A-Za-z0-9+/]{24,}$/.test(property.name))
      warnings.push(
        `Line ${property.line} of ${file} has no effect. If it continues a key, end the line before it with a backslash.`,
      );
    else if (findSetting(property.name) === undefined)
      warnings.push(`${label}, is not a setting of this server and has no effect.${similar(property.name)}`);
    else assignments.push(assign(property.name, value, label, (spelled) => spelled));
  }
  return { assignments: withoutOldNames(assignments, warnings), warnings };
}

const ALONE = 'This node runs alone unless cluster.peers names the members of its cluster.';

/** Names from before Kafka 3 that are ignored when the listeners are set. */
const OLD_NAMES: Readonly<Record<string, readonly string[]>> = {
  listeners: ['port', 'host.name'],
  'advertised.listeners': ['advertised.port', 'advertised.host.name'],
};

function withoutOldNames(assignments: readonly Assignment[], warnings: string[]): readonly Assignment[] {
  return assignments.filter(({ label }) => {
    const name = label.split(' ')[0]!;
    const winner = assignments.find(({ setting, value }) => value !== '' && OLD_NAMES[setting.name]?.includes(name));
    if (winner !== undefined) warnings.push(`${label}, is not used: ${winner.setting.name} is set and wins.`);
    return winner === undefined;
  });
}

function similar(name: string): string {
  if (name.startsWith('zookeeper.')) return '';
  const hint = hintFor(name, (spelled) => spelled);
  return hint.startsWith('docs/') ? '' : ` ${hint}`;
}

function refuseMisleading({ name }: Property, value: string, label: string): void {
  if (value === '') return;
  if (name === 'config.providers' || /\$\{\w+:[^}]*\}/.test(value)) {
    throw new ConfigError(
      `Cannot use ${label}: there are no config providers. Write the value itself, or set it by a CHRONIK_ variable.`,
    );
  }
  if (name === 'process.roles' && !value.split(',').some((role) => role.trim() === 'broker')) {
    throw new ConfigError(
      `Cannot use ${label}: every node serves clients and votes; there are no nodes that are controllers only.`,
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
      `Cannot use ${given.label(setting)}: this node would belong to a cluster whose members are not named. Name them all in cluster.peers, or set cluster.enabled = false for a node alone.`,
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
