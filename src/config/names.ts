import { editDistance } from '../base/index.ts';
import { brokerSchema, groupSchema, type Setting, topicSchema, topicSynonyms } from './schema/index.ts';
import { STORE_SETTINGS } from './schema/security.ts';

/**
 * A setting that cannot be used: an operating error. The message is one line that names the key and what is allowed.
 */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
}

/** Dots, dashes and underscores are equivalent in names: `node_id`, `node-id` and `node.id` are one setting. */
export function canonicalName(name: string): string {
  const canonical = name.toLowerCase().replaceAll(/[-_]/g, '.');
  // The variables of Kafka's images have two underscores for one in the name of a listener, and three for a dash.
  return isListenerSetting(canonical) ? canonical.replaceAll(/\.{2,}/g, '.') : canonical;
}

/** `kafka.port` is `--kafka-port` on the command line. */
export function flagName(name: string): string {
  return `--${name.replaceAll('.', '-')}`;
}

/** `kafka.port` is `CHRONIK_KAFKA_PORT` in the environment. */
export function variableName(name: string): string {
  return `CHRONIK_${name.replaceAll('.', '_').toUpperCase()}`;
}

/** Kafka's names for addresses before it had listeners, which its container images kept for a long time. */
const NAMES_BEFORE_LISTENERS: ReadonlyMap<string, string> = new Map([
  ['port', 'kafka.port'],
  ['host.name', 'bind.addr'],
  ['advertised.host.name', 'advertised.addr'],
]);

/** Finds a broker setting by any spelling of its name or of an alias. */
export function findSetting(name: string): Setting | undefined {
  const canonical = canonicalName(name);
  return (
    brokerSchema.get(NAMES_BEFORE_LISTENERS.get(canonical) ?? canonical) ??
    aliases().get(canonical) ??
    listenerSetting(canonical)
  );
}

/** Whether the value of a broker setting must never be shown. */
export function isSecretSetting(name: string): boolean {
  return findSetting(name)?.type === 'password';
}

const LISTENER_PREFIX = 'listener.name.';

export function isListenerSetting(canonical: string): boolean {
  return canonical.startsWith(LISTENER_PREFIX);
}

/**
 * The name of a setting of one listener, in the form of {@link canonicalName}. `listener` may end with a dot and a SASL
 * mechanism.
 */
export function listenerSettingName(listener: string, name: string): string {
  return canonicalName(`${LISTENER_PREFIX}${listener}.${name}`);
}

/** Security settings can be set for one listener: `listener.name.client.ssl.keystore.location`. */
function listenerSetting(canonical: string): Setting | undefined {
  if (!isListenerSetting(canonical)) return undefined;
  const parts = canonical.slice(LISTENER_PREFIX.length).split('.');
  // The name of a listener can have dots; the longest ending that is a setting counts.
  for (let start = 1; start < parts.length; start++) {
    const setting = brokerSchema.get(parts.slice(start).join('.'));
    if (setting === undefined) continue;
    return { ...setting, name: canonical, update: STORE_SETTINGS.includes(setting.name) ? 'per-broker' : 'read-only' };
  }
  return undefined;
}

let aliasIndex: ReadonlyMap<string, Setting> | undefined;

function aliases(): ReadonlyMap<string, Setting> {
  aliasIndex ??= new Map(
    [...brokerSchema.values()].flatMap((setting) => (setting.aliases ?? []).map((alias) => [alias, setting] as const)),
  );
  return aliasIndex;
}

/**
 * The hint after "Unknown setting …": the most similar name, formatted by `spell`, or the resource that has the
 * setting. For `editsMax`, see {@link nearestName}.
 */
export function hintFor(name: string, spell: (name: string) => string, editsMax?: number): string {
  const canonical = canonicalName(name);
  const synonym = topicSynonyms.get(canonical);
  if (synonym !== undefined) return `It is a setting of topics; the server's default for it is ${spell(synonym)}.`;
  if (topicSchema.has(canonical)) return 'It is a setting of topics; set it there.';
  if (groupSchema.has(canonical))
    return `It is a setting of groups; the server's default is ${spell(`group.${canonical}`)}.`;
  const nearest = nearestName(canonical, [...brokerSchema.keys(), ...aliases().keys()], editsMax);
  return nearest === undefined
    ? 'docs/configuration.md lists all settings, as does: chronik-server help settings'
    : `Did you mean ${spell(nearest)}?`;
}

/**
 * The candidate with the smallest edit distance from `name`. The limit is a third of its length and at least 2, or 1
 * for names of fewer than 5 letters, and never above `editsMax`.
 */
export function nearestName(
  name: string,
  candidates: readonly string[],
  editsMax = Number.POSITIVE_INFINITY,
): string | undefined {
  let nearest: string | undefined;
  let fewest = Math.min(editsMax, name.length < 5 ? 1 : Math.max(2, Math.floor(name.length / 3)));
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - name.length) > fewest) continue;
    const edits = editDistance(name, candidate);
    if (edits < fewest || (edits === fewest && nearest === undefined)) {
      fewest = edits;
      nearest = candidate;
    }
  }
  return nearest;
}
