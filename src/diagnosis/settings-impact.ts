import { counted, Limiter } from '../base/index.ts';
import {
  describeSettings,
  inMilliseconds,
  type KafkaClient,
  KafkaError,
  type Resource,
  ResourceType,
  SOURCE_TOPIC,
} from '../client/index.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import { ErrorCode } from '../protocol/index.ts';
import { type Impact, NO_IMPACT, topicImpact, type Values } from './topic-impact.ts';

/** The settings that {@link topicImpact} judges, and the broker settings from which topics inherit them. */
const DEFAULTS: ReadonlyMap<string, string | undefined> = new Map([
  ['retention.ms', 'log.retention.ms'],
  ['retention.bytes', 'log.retention.bytes'],
  ['cleanup.policy', 'log.cleanup.policy'],
  ['min.insync.replicas', 'min.insync.replicas'],
  ['searchable', undefined],
]);
const SOURCE_BROKER = 2;
const SOURCE_ALL_BROKERS = 3;
const TOPICS_AT_ONCE = 16;
const NAMED_MAX = 10;
/** Read from all topics together, in search of records without a key. */
const READ_BYTES = 32 * 1024 * 1024;

/** New values by name; null restores the inherited value. */
type Changes = ReadonlyMap<string, string | null>;

/** What a change of settings means for the records of a topic, or of the topics that inherit them from brokers. */
export async function settingsImpact(client: KafkaClient, resource: Resource, changes: Changes): Promise<Impact> {
  const { resourceType, resourceName } = resource;
  if (resourceType === ResourceType.Topic && DEFAULTS.keys().some((name) => changes.has(name))) {
    const { topics } = await client.metadata([resourceName]);
    return impactOn(client, topics[0]!, SOURCE_TOPIC, changes, READ_BYTES);
  }
  if (resourceType !== ResourceType.Broker || !DEFAULTS.values().some((name) => changes.has(name ?? '')))
    return NO_IMPACT;
  const { topics } = await client.metadata(null);
  const limiter = new Limiter(TOPICS_AT_ONCE);
  const source = resourceName === '' ? SOURCE_ALL_BROKERS : SOURCE_BROKER;
  const impacts = await Promise.all(
    topics.map((topic) => limiter.run(() => impactOn(client, topic, source, changes, READ_BYTES / topics.length))),
  );
  const sentences = (kind: 'effects' | 'warnings'): string[] => {
    const all = impacts
      .map((impact, index) => impact[kind].map((sentence) => `${topics[index]!.name}: ${sentence}`))
      .filter((own) => own.length > 0);
    const rest = all.length > NAMED_MAX ? [`The same holds for ${counted(all.length - NAMED_MAX, 'more topic')}.`] : [];
    return [...all.slice(0, NAMED_MAX).flat(), ...rest];
  };
  return {
    effects: ['It applies to every topic without a value of its own.', ...sentences('effects')],
    warnings: sentences('warnings'),
    losesRecords: impacts.some(({ losesRecords }) => losesRecords),
  };
}

async function impactOn(
  client: KafkaClient,
  topic: MetadataResponseTopic,
  source: number,
  changes: Changes,
  readBytes: number,
): Promise<Impact> {
  try {
    return await topicImpact(client, topic, await valuesOf(client, topic.name!, source, changes), readBytes);
  } catch (error) {
    if (error instanceof KafkaError && error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) return NO_IMPACT;
    const effects = [`It may lose records, which cannot be checked: ${(error as Error).message}.`];
    return { effects, warnings: [], losesRecords: true };
  }
}

/** `source` is Kafka's ConfigSource of the changed resource. */
async function valuesOf(client: KafkaClient, topic: string, source: number, changes: Changes): Promise<Values> {
  const resource = { resourceType: ResourceType.Topic, resourceName: topic };
  const [settings] = await describeSettings(client, [resource], [...DEFAULTS.keys()], true);
  const before = new Map(settings!.map(({ name, value }) => [name, value]));
  const after = new Map(before);
  for (const { name, configSource, synonyms } of settings!) {
    const changed = source === SOURCE_TOPIC ? name : DEFAULTS.get(name);
    if (changed === undefined || !changes.has(changed) || (configSource === SOURCE_TOPIC && source !== SOURCE_TOPIC))
      continue;
    const next = synonyms.find((each) => each.name !== changed || each.source !== source);
    after.set(name, changes.get(changed) ?? (next ? inMilliseconds(next.name, next.value, name) : null));
  }
  return { before, after };
}
