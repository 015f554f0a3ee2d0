import {
  describeSettings,
  inMilliseconds,
  type KafkaClient,
  type Setting,
  settingSources,
} from '../../../client/index.ts';
import { isSettingOfCluster, settableSettings, settingFacts } from '../../../config/index.ts';
import { type ResourceQuery, resourceTypes, toResource } from './resources.ts';

/** Kafka's ConfigType, as DescribeConfigs numbers it. */
const TYPES = ['unknown', 'boolean', 'string', 'int', 'short', 'long', 'double', 'list', 'class', 'password'];
const SOURCE_STATIC = 4;
const SOURCE_DEFAULT = 5;
/** Settings that are fixed when a topic is created; brokers refuse to change them. */
const FIXED = ['link.source', 'remote.source'];

export interface ShownSetting {
  readonly name: string;
  /** Null if the setting has no value, or is secret. */
  readonly value: string | null;
  /** The value that would apply if this resource did not set one. */
  readonly inherited: string | null;
  readonly source: string;
  /** The resource sets its own value, which can be removed. */
  readonly isSet: boolean;
  /** The setting is not at its built-in default. */
  readonly isChanged: boolean;
  readonly isReadOnly: boolean;
  /** The topic is a mirror, and takes this setting from its source. */
  readonly isCopied: boolean;
  readonly isSecret: boolean;
  readonly type: string;
  readonly documentation: string;
  readonly min: number | null;
  readonly max: number | null;
  readonly choices: readonly string[] | null;
  readonly needsRestart: boolean;
  readonly works: boolean;
}

/** The settings of a resource with all that is known about them, by name. */
export async function listSettings(client: KafkaClient, query: ResourceQuery): Promise<readonly ShownSetting[]> {
  const resource = toResource(query);
  const [described] = await describeSettings(client, [resource], null, true);
  const isCopy = described!.some(({ name, value }) => name === 'link.source' && Boolean(value));
  const shown = described!.map((setting) => present(setting, query, isCopy));
  // For these resources, a broker returns only the settings that were set.
  if ((query.type === 'broker' && query.name === '') || query.type === 'client-metrics') {
    const known = new Set(shown.map(({ name }) => name));
    const { resourceType } = resource;
    for (const setting of settableSettings(resourceType))
      if (!known.has(setting.name)) shown.push(unset(resourceType, setting));
  }
  return shown.sort((a, b) => (a.name < b.name ? -1 : 1));
}

function present(setting: Setting, { type, name: resourceName }: ResourceQuery, isCopy: boolean): ShownSetting {
  const { name, value, configSource, readOnly, isSensitive, synonyms, configType, documentation } = setting;
  const facts = settingFacts(resourceTypes[type], name);
  const own = ownSource(type, resourceName);
  const isSet = type === 'logger' ? false : configSource === own;
  const next = synonyms.find(({ source }) => source !== own);
  const inherited = next === undefined ? (facts?.defaultValue ?? null) : inMilliseconds(next.name, next.value, name);
  return {
    name,
    value,
    inherited,
    source: settingSources[configSource] ?? String(configSource),
    isSet,
    isChanged: type !== 'logger' && configSource !== SOURCE_DEFAULT && value !== (facts?.defaultValue ?? null),
    isReadOnly: readOnly || FIXED.includes(name),
    isCopied: isCopy && !isSettingOfCluster(name),
    isSecret: isSensitive,
    type: type === 'logger' ? 'string' : (TYPES[configType] ?? 'string'),
    documentation: documentation ?? '',
    min: facts?.min ?? null,
    max: facts?.max ?? null,
    choices: type === 'logger' ? ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL'] : (facts?.choices ?? null),
    needsRestart: facts?.needsRestart ?? (readOnly && configSource === SOURCE_STATIC),
    works: facts?.works ?? true,
  };
}

/** Kafka's ConfigSource code for a value set on this resource. */
function ownSource(type: ResourceQuery['type'], name: string): number {
  if (type === 'broker') return name === '' ? 3 : 2;
  return { topic: 1, group: 8, logger: 6, 'client-metrics': 7 }[type];
}

function unset(
  resourceType: number,
  { name, type, documentation }: ReturnType<typeof settableSettings>[number],
): ShownSetting {
  const facts = settingFacts(resourceType, name)!;
  return {
    name,
    value: null,
    inherited: facts.defaultValue,
    source: 'not set',
    isSet: false,
    isChanged: false,
    isReadOnly: false,
    isCopied: false,
    isSecret: false,
    type,
    documentation,
    min: facts.min,
    max: facts.max,
    choices: facts.choices,
    needsRestart: false,
    works: true,
  };
}
