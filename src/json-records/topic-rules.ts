import { describeSettings, type KafkaClient, KafkaError, ResourceType } from '../client/index.ts';
import { ErrorCode } from '../protocol/index.ts';

/** What the settings of a topic demand of its records. Times are limits for their timestamps. */
export interface TopicRules {
  readonly needsKey: boolean;
  readonly batchBytesMax: number;
  readonly earliestMs: number;
  readonly latestMs: number;
  /** Older records are accepted, but retention deletes them. */
  readonly retainedFromMs: number;
}

export const NO_RULES: TopicRules = {
  needsKey: false,
  batchBytesMax: Number.POSITIVE_INFINITY,
  earliestMs: Number.NEGATIVE_INFINITY,
  latestMs: Number.POSITIVE_INFINITY,
  retainedFromMs: Number.NEGATIVE_INFINITY,
};

/** Undefined for a user without DescribeConfigs. */
export async function topicRules(kafka: KafkaClient, topic: string): Promise<TopicRules | undefined> {
  const resource = { resourceType: ResourceType.Topic, resourceName: topic };
  const described = await describeSettings(kafka, [resource], null).catch((error: unknown) => {
    if (!(error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED))) throw error;
  });
  if (described === undefined) return undefined;
  const values = new Map(described[0]!.map(({ name, value }) => [name, value ?? '']));
  const policy = values.get('cleanup.policy')!;
  const rules = {
    ...NO_RULES,
    needsKey: policy.includes('compact'),
    batchBytesMax: Number(values.get('max.message.bytes')),
  };
  if (values.get('message.timestamp.type') === 'LogAppendTime') return rules;
  const [nowMs, retentionMs] = [Date.now(), Number(values.get('retention.ms'))];
  return {
    ...rules,
    earliestMs: nowMs - Number(values.get('message.timestamp.before.max.ms')),
    latestMs: nowMs + Number(values.get('message.timestamp.after.max.ms')),
    ...(policy.includes('delete') && retentionMs >= 0 && { retainedFromMs: nowMs - retentionMs }),
  };
}
