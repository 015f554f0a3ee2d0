import { findSetting } from './names.ts';
import {
  brokerSchema,
  brokerSynonyms,
  clientMetricsSchema,
  groupSchema,
  type Setting,
  type SettingType,
  topicSchema,
  topicSynonyms,
} from './schema/index.ts';
import { ConfigSource, type LiveConfig, type Overrides, ResourceType, type SourcedValue } from './types.ts';
import { reportedValue } from './values.ts';

/** One row of DescribeConfigs. */
export interface DescribedConfig {
  readonly name: string;
  /** Null when the setting is sensitive or has no value. */
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly source: ConfigSource;
  readonly sensitive: boolean;
  /** All levels at which the setting has a value, the effective one first. */
  readonly synonyms: readonly SourcedValue[];
  /** DescribeConfigsResponse.ConfigType. */
  readonly type: number;
  readonly documentation: string;
}

const TYPE_IDS: Readonly<Record<SettingType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
};

function describe(
  setting: Setting,
  synonyms: readonly SourcedValue[],
  readOnly: boolean,
  value: string | null,
): DescribedConfig {
  const sensitive = setting.type === 'password';
  return {
    name: setting.name,
    value: sensitive || value === null ? null : reportedValue(setting, value),
    readOnly,
    source: synonyms[0]?.source ?? ConfigSource.Default,
    sensitive,
    synonyms: sensitive ? synonyms.map((synonym) => ({ ...synonym, value: null })) : synonyms,
    type: TYPE_IDS[setting.type],
    documentation: setting.works ? setting.documentation : `Has no effect here. ${setting.documentation}`,
  };
}

/** Tools send back what is described, and some of these have no default that could be stored. */
const LISTED_IF_SET = /^(columnar|search|vector)\./;

/** Describes all settings of a topic, or those in `names`; unknown names are skipped. */
export function describeTopic(
  config: LiveConfig,
  overrides: Overrides,
  names: readonly string[] | null,
): readonly DescribedConfig[] {
  const isListed = ({ name }: Setting): boolean => !LISTED_IF_SET.test(name) || names !== null || overrides.has(name);
  return pick(topicSchema, names)
    .filter(isListed)
    .map((setting) => {
      const own = overrides.get(setting.name);
      const synonym = topicSynonyms.get(setting.name);
      const inherited = synonym === undefined ? [] : config.sources(synonym);
      const fallback = inheritedValue(config, setting, synonym);
      const ownLevel =
        own === undefined
          ? []
          : [{ name: setting.name, value: reportedValue(setting, own), source: ConfigSource.Topic }];
      return describe(setting, [...ownLevel, ...inherited], false, own ?? fallback);
    });
}

/** The value that a topic inherits from the broker settings, in the unit of the topic setting. */
function inheritedValue(config: LiveConfig, setting: Setting, synonym: string | undefined): string | null {
  if (synonym === undefined) return setting.defaultValue;
  const first = config.sources(synonym)[0];
  if (first === undefined) return setting.defaultValue;
  // With the same unit, the text is returned unchanged: the largest values, which mean "never", exceed what a number
  // can hold exactly.
  const link = brokerSynonyms(synonym).find(({ name }) => name === first.name);
  return link?.scale === 1 ? first.value : String(config.number(synonym));
}

/** Describes all settings of this broker, or those in `names`. */
export function describeBroker(config: LiveConfig, names: readonly string[] | null): readonly DescribedConfig[] {
  const ofListeners = [...config.dynamicListenerSettings()].flatMap(([name, value]) => {
    const setting = findSetting(name);
    if (setting === undefined || names?.includes(name) === false) return [];
    return [describe({ ...setting, name }, [{ name, value, source: ConfigSource.DynamicBroker }], false, value)];
  });
  const general = pick(brokerSchema, names).map((setting) => {
    const synonyms = config.sources(setting.name);
    const own = synonyms.find((synonym) => synonym.name === setting.name);
    return describe(setting, synonyms, setting.update === 'read-only', own?.value ?? null);
  });
  return [...general, ...ofListeners];
}

/** Describes the dynamic defaults of the cluster: only settings that have one. */
export function describeClusterDefaults(
  config: LiveConfig,
  names: readonly string[] | null,
): readonly DescribedConfig[] {
  const defaults = config.dynamicDefaults();
  return pick(brokerSchema, names ?? [...defaults.keys()])
    .filter((setting) => defaults.has(setting.name))
    .map((setting) => {
      const value = defaults.get(setting.name)!;
      return describe(setting, [{ name: setting.name, value, source: ConfigSource.DynamicDefault }], false, value);
    });
}

/** Describes all settings of a group, or those in `names`. */
export function describeGroup(
  config: LiveConfig,
  overrides: Overrides,
  names: readonly string[] | null,
): readonly DescribedConfig[] {
  return pick(groupSchema, names).map((setting) => {
    const own = overrides.get(setting.name);
    const broker = `group.${setting.name}`;
    const inherited = brokerSchema.has(broker)
      ? config.sources(broker)
      : [{ name: setting.name, value: setting.defaultValue, source: ConfigSource.Default }];
    const ownLevel =
      own === undefined ? [] : [{ name: setting.name, value: reportedValue(setting, own), source: ConfigSource.Group }];
    return describe(setting, [...ownLevel, ...inherited], false, own ?? inherited[0]?.value ?? setting.defaultValue);
  });
}

/** Describes the settings of a subscription to client metrics, or those in `names`; none if it does not exist. */
export function describeClientMetrics(
  overrides: Overrides,
  names: readonly string[] | null,
): readonly DescribedConfig[] {
  if (overrides.size === 0) return [];
  return pick(clientMetricsSchema, names).map((setting) => {
    const { name, defaultValue } = setting;
    const own = overrides.get(name);
    const ownLevel = own === undefined ? [] : [{ name, value: own, source: ConfigSource.ClientMetrics }];
    const synonyms = [...ownLevel, { name, value: defaultValue, source: ConfigSource.Default }];
    return describe(setting, synonyms, false, own ?? defaultValue);
  });
}

function pick(schema: ReadonlyMap<string, Setting>, names: readonly string[] | null): readonly Setting[] {
  if (names === null) return [...schema.values()];
  const wanted = new Set(names);
  return [...schema.values()].filter((setting) => wanted.has(setting.name));
}

/** The value of a list setting of a resource that has no override; '' if there is none. */
export function inheritedListValue(config: LiveConfig, resourceType: number, name: string): string {
  if (resourceType === ResourceType.ClientMetrics) return '';
  const rows =
    resourceType === 2
      ? describeTopic(config, new Map(), [name])
      : resourceType === 4
        ? describeBroker(config, [name])
        : describeGroup(config, new Map(), [name]);
  return rows[0]?.value ?? '';
}
