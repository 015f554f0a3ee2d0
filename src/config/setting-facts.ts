import { brokerSchema, clientMetricsSchema, groupSchema, type Setting, topicSchema } from './schema/index.ts';
import { ResourceType } from './types.ts';

/** A setting's metadata from the schema, for people who want to change it. DescribeConfigs has no fields for this. */
export interface SettingFacts {
  readonly defaultValue: string | null;
  readonly importance: 'high' | 'medium' | 'low';
  readonly min: number | null;
  readonly max: number | null;
  /** The allowed values, or the allowed items of a list. */
  readonly choices: readonly string[] | null;
  /** A change needs a restart. */
  readonly needsRestart: boolean;
  /** The setting can only be changed for one broker at a time. */
  readonly isPerBroker: boolean;
  /** False if it is only accepted. */
  readonly works: boolean;
}

/** Undefined for what has no schema, such as loggers, and for settings of other releases. */
export function settingFacts(resourceType: number, name: string): SettingFacts | undefined {
  const schemas = new Map([
    [ResourceType.Topic, topicSchema],
    [ResourceType.Broker, brokerSchema],
    [ResourceType.Group, groupSchema],
    [ResourceType.ClientMetrics, clientMetricsSchema],
  ]);
  const setting = schemas.get(resourceType as 2)?.get(name);
  if (setting === undefined) return undefined;
  const isBroker = resourceType === ResourceType.Broker;
  return {
    defaultValue: setting.type === 'password' ? null : setting.defaultValue,
    importance: setting.importance,
    min: setting.min ?? null,
    max: setting.max ?? null,
    choices: setting.choices ?? null,
    needsRestart: isBroker && setting.update === 'read-only',
    isPerBroker: isBroker && setting.update === 'per-broker',
    works: setting.works,
  };
}

/**
 * Lists the available settings where DescribeConfigs returns only those that were set: the dynamic defaults of all
 * brokers, and subscriptions to client metrics that don't exist yet.
 */
export function settableSettings(resourceType: number): readonly Pick<Setting, 'name' | 'type' | 'documentation'>[] {
  if (resourceType === ResourceType.ClientMetrics) return [...clientMetricsSchema.values()];
  return [...brokerSchema.values()].filter(({ update, works }) => update === 'cluster-wide' && works);
}
