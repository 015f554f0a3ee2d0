import { type KafkaClient, KafkaError, type Setting } from '../../client/index.ts';
import {
  ConfigSource,
  ineffectiveConfigs,
  invalidTopicConfig,
  isSettingOfCluster,
  ResourceType,
  schemaRulesOf,
} from '../../config/index.ts';
import { describeConfigsApi } from '../../protocol/generated/describe-configs.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Finding, Scope } from './scope.ts';

const RESOURCES_PER_REQUEST = 200;
const UNLIMITED = '9223372036854775807';

/** Settings that decide which records a topic accepts and retains; mirrored even if they are the source's defaults. */
const ESSENTIAL: ReadonlySet<string> = new Set([
  'cleanup.policy',
  'compression.type',
  'delete.retention.ms',
  'max.compaction.lag.ms',
  'max.message.bytes',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
  'message.timestamp.type',
  'min.compaction.lag.ms',
  'retention.bytes',
  'retention.ms',
  'segment.bytes',
]);

/** The settings of many resources of one type, with few requests. */
export async function settingsOf(
  client: KafkaClient,
  resourceType: number,
  names: readonly string[],
): Promise<ReadonlyMap<string, readonly Setting[] | KafkaError>> {
  const found = new Map<string, readonly Setting[] | KafkaError>();
  for (let at = 0; at < names.length; at += RESOURCES_PER_REQUEST) {
    const resources = names
      .slice(at, at + RESOURCES_PER_REQUEST)
      .map((resourceName) => ({ resourceType, resourceName, configurationKeys: null }));
    const { results } = await client.ask(describeConfigsApi, { resources });
    for (const { resourceName, errorCode, errorMessage, configs } of results)
      found.set(
        resourceName,
        errorCode === ErrorCode.NONE ? withTimestampLimits(configs) : new KafkaError(errorCode, errorMessage),
      );
  }
  return found;
}

/**
 * Converts the single timestamp limit of Kafka before 3.6 to the two newer settings. Up to 3.9, the old setting applies
 * where a new one is unlimited.
 */
export function withTimestampLimits(settings: readonly Setting[]): readonly Setting[] {
  const old = settings.find(({ name }) => name === 'message.timestamp.difference.max.ms');
  if (old === undefined) return settings;
  const names = ['message.timestamp.before.max.ms', 'message.timestamp.after.max.ms'];
  const limits = names.map((name) => {
    const own = settings.find((each) => each.name === name);
    return own === undefined || (own.value === UNLIMITED && old.value !== UNLIMITED) ? { ...old, name } : own;
  });
  return [...settings.filter((each) => each !== old && !names.includes(each.name)), ...limits];
}

/** Returns the settings for a mirror topic, and findings for those left out. `defaults` are this cluster's. */
export function copiedSettings(
  topic: string,
  settings: readonly Setting[],
  defaults: ReadonlyMap<string, string | null>,
): { readonly configs: ReadonlyMap<string, string>; readonly findings: readonly Finding[] } {
  const configs = new Map<string, string>();
  const findings: Finding[] = [];
  const report = (message: string): void => void findings.push({ kind: 'setting', subject: topic, message });
  for (const { name, value, configSource } of settings) {
    if (value === null || name.startsWith('link.')) continue;
    if (configSource !== ConfigSource.Topic && !(ESSENTIAL.has(name) && !isSame(value, defaults.get(name)))) continue;
    const refusal = isSettingOfCluster(name) ? 'Each cluster has its own value.' : invalidTopicConfig(name, value);
    if (refusal === undefined) configs.set(name, value);
    else report(`${name}=${value} is not copied. ${refusal}`);
  }
  // With the default strategy instead of its own, the topic would refuse valid records.
  for (const side of ['key', 'value']) {
    const strategy = `confluent.${side}.subject.name.strategy`;
    const isSet = settings.some(({ name, configSource }) => name === strategy && configSource === ConfigSource.Topic);
    if (!isSet || configs.has(strategy)) continue;
    for (const name of [`confluent.${side}.schema.validation`, `${side}.payload.validation`])
      if (configs.delete(name)) report(`${name} is not copied either, because it depends on ${strategy}.`);
  }
  for (const warning of ineffectiveConfigs(ResourceType.Topic, [...configs.keys()])) report(warning);
  return { configs, findings };
}

/** Warns of a topic that validates schemas, in a link that mirrors none. */
export function schemasLeftOut(topic: string, configs: ReadonlyMap<string, string>, scope: Scope): Finding[] {
  if (scope.schemasTopic !== '' || schemaRulesOf(configs) === undefined) return [];
  const message =
    'it validates schemas, but the link copies none (--no-schemas): after the promotion it refuses records unless this registry has their schemas with the same ids';
  return [{ kind: 'schemas', subject: topic, message }];
}

function isSame(value: string, other: string | null | undefined): boolean {
  return value === other || (typeof other === 'string' && Number(value) === Number(other));
}

/** Reports a topic whose settings are unreadable. It is not mirrored: other retention or compaction could lose data. */
export function unreadableSettings(topic: string, error: KafkaError): Finding {
  return error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    ? { kind: 'rights', subject: topic, message: 'the login at the source lacks DescribeConfigs on the topic' }
    : { kind: 'topic', subject: topic, message: `its settings cannot be read: ${error.message}` };
}
