import type { SchemaRule, SchemaRules } from '../api/index.ts';
import { STRATEGIES } from './schema/schema-validation.ts';
import { isTrue } from './values.ts';

/** Undefined for a topic that validates nothing. */
export function schemaRulesOf(settings: ReadonlyMap<string, string>): SchemaRules | undefined {
  const isOn = (name: string): boolean => isTrue(settings.get(name));
  const ruleOf = (idsName: string, payloadName: string, strategyName: string): SchemaRule | undefined => {
    const checksPayload = isOn(payloadName);
    if (!checksPayload && !isOn(idsName)) return undefined;
    return { strategy: STRATEGIES[settings.get(strategyName)?.trim() ?? ''] ?? 'topic', checksPayload };
  };
  const key = ruleOf(
    'confluent.key.schema.validation',
    'key.payload.validation',
    'confluent.key.subject.name.strategy',
  );
  const value = ruleOf(
    'confluent.value.schema.validation',
    'value.payload.validation',
    'confluent.value.subject.name.strategy',
  );
  return key === undefined && value === undefined ? undefined : { key, value };
}
