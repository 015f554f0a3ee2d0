import { Limiter } from '../../../base/index.ts';
import { describeSettings, type KafkaClient, KafkaError, ResourceType } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { counted } from '../preview.ts';
import type { TopicSnapshot } from '../snapshot/index.ts';
import { inMilliseconds, ownSource } from './list-settings.ts';
import type { ResourceQuery } from './resources.ts';
import { type Impact, NO_IMPACT, topicImpact } from './topic-impact.ts';

/** The settings that {@link topicImpact} judges, and the broker settings from which topics inherit them. */
const DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['retention.ms', 'log.retention.ms'],
  ['retention.bytes', 'log.retention.bytes'],
  ['cleanup.policy', 'log.cleanup.policy'],
  ['min.insync.replicas', 'min.insync.replicas'],
]);
const SOURCE_TOPIC = 1;
const TOPICS_AT_ONCE = 16;
const NAMED_MAX = 10;

type Changes = ReadonlyMap<string, string | null>;

/** What a change of broker settings means for the topics that inherit them. */
export async function defaultImpact(
  client: KafkaClient,
  topics: readonly TopicSnapshot[],
  query: ResourceQuery,
  changes: Changes,
): Promise<Impact> {
  if (![...DEFAULTS.values()].some((name) => changes.has(name))) return NO_IMPACT;
  const limiter = new Limiter(TOPICS_AT_ONCE);
  const source = ownSource(query.type, query.name);
  const impacts = await Promise.all(topics.map((topic) => limiter.run(() => impactOn(client, topic, source, changes))));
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

async function impactOn(client: KafkaClient, topic: TopicSnapshot, source: number, changes: Changes): Promise<Impact> {
  const resource = { resourceType: ResourceType.Topic, resourceName: topic.name };
  try {
    const [settings] = await describeSettings(client, [resource], [...DEFAULTS.keys()], true);
    const before = new Map(settings!.map(({ name, value }) => [name, value]));
    const after = new Map(before);
    for (const { name, configSource, synonyms } of settings!) {
      const brokerName = DEFAULTS.get(name)!;
      if (configSource === SOURCE_TOPIC || !changes.has(brokerName)) continue;
      const next = synonyms.find((each) => each.name !== brokerName || each.source !== source);
      after.set(name, changes.get(brokerName) ?? (next ? inMilliseconds(next.name, next.value, name) : null));
    }
    return await topicImpact(client, topic, { before, after });
  } catch (error) {
    if (error instanceof KafkaError && error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) return NO_IMPACT;
    const effects = [`It may lose records, which cannot be checked: ${(error as Error).message}.`];
    return { effects, warnings: [], losesRecords: true };
  }
}
