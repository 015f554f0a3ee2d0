import { counted } from '../base/index.ts';
import {
  addPartitions,
  createTopics,
  type KafkaClient,
  KafkaError,
  LATEST,
  offsetsAt,
  ResourceType,
  type TopicResult,
  topicRefusal,
} from '../client/index.ts';
import type { SchemaSource } from '../decoding/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import { planSettings } from './plan-settings.ts';
import { encodeRecords } from './records.ts';
import type { SeedTopic } from './seed.ts';
import type { Step } from './step.ts';

export interface TopicPlan {
  readonly steps: readonly Step[];
  /** Number of partitions after the steps. */
  readonly partitions: number;
  /** Number of partitions now; 0 if the topic does not exist. */
  readonly partitionsBefore: number;
}

export async function planTopic(client: KafkaClient, topic: SeedTopic): Promise<TopicPlan> {
  const { name, place, replicationFactor } = topic;
  const found = (await client.metadata([name])).topics[0]!;
  if (found.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return planNewTopic(client, topic);
  if (found.errorCode !== ErrorCode.NONE) throw new KafkaError(found.errorCode, undefined, name);
  const [before, replicas] = [found.partitions.length, found.partitions[0]!.replicaNodes.length];
  const { partitions = before } = topic;
  const step = { kind: 'topic', name, place } as const;
  const steps: Step[] = [];
  if (partitions > before) {
    check(await addPartitions(client, name, partitions, true));
    const run = async (): Promise<void> => {
      check(await addPartitions(client, name, partitions));
      await endOffsets(client, name, partitions);
    };
    steps.push({ ...step, action: 'change', detail: `partitions: ${before} -> ${partitions}`, run });
  }
  if (partitions < before)
    steps.push({ ...step, action: 'keep', detail: `has ${before} partitions, not ${partitions}` });
  if (replicationFactor !== undefined && replicationFactor !== replicas)
    steps.push({ ...step, action: 'keep', detail: `has ${counted(replicas, 'replica')}, not ${replicationFactor}` });
  const resource = { resourceType: ResourceType.Topic, resourceName: name };
  steps.push(...(await planSettings(client, 'topic', resource, topic.configs)).filter(({ run }) => run !== undefined));
  if (steps.length === 0) steps.push({ ...step, action: 'none', detail: counted(before, 'partition') });
  return { steps, partitions: Math.max(partitions, before), partitionsBefore: before };
}

async function planNewTopic(client: KafkaClient, topic: SeedTopic): Promise<TopicPlan> {
  const { name, place, partitions: wanted = -1, replicationFactor = -1 } = topic;
  const settings = topic.configs.map(({ name, value }) => [name, value] as const);
  const request = [{ name, partitions: wanted, replicationFactor, settings }];
  const [trial] = await createTopics(client, request, true);
  check(trial!);
  const partitions = trial!.numPartitions;
  const run = async (): Promise<void> => {
    check((await createTopics(client, request))[0]!);
    await endOffsets(client, name, partitions);
  };
  const detail = [counted(partitions, 'partition'), ...settings.map((each) => each.join('='))].join(', ');
  return { steps: [{ action: 'create', kind: 'topic', name, detail, place, run }], partitions, partitionsBefore: 0 };
}

/**
 * Records are written only to a topic that never had any, so that a seed can be applied again. `hasSchemas`: the
 * registry has all schemas of the seed, so that mistakes in the records can be found before anything is changed.
 */
export async function planRecords(
  client: KafkaClient,
  { name, place, configs, records }: SeedTopic,
  { partitions, partitionsBefore }: TopicPlan,
  schemas: SchemaSource,
  hasSchemas: boolean,
): Promise<Step[]> {
  if (records.length === 0) return [];
  const step = { kind: 'records', name, place } as const;
  if (partitionsBefore > 0 && (await endOffsets(client, name, partitionsBefore)).some((offset) => offset > 0))
    return [{ ...step, action: 'keep', detail: 'the topic has records already' }];
  // The broker would refuse only the batch with a keyless record, and the others would count as the topic's records.
  const isCompacted = configs.some((each) => each.name === 'cleanup.policy' && each.value.includes('compact'));
  const encode = () => encodeRecords(records, name, partitions, schemas, isCompacted);
  const encoded = hasSchemas ? await encode() : undefined;
  const run = async (): Promise<unknown> => (encoded ?? (await encode())).send(client);
  return [{ ...step, action: 'create', detail: counted(records.length, 'record'), run }];
}

/** Waits until all partitions have a leader that serves them. */
function endOffsets(client: KafkaClient, topic: string, count: number): Promise<number[]> {
  const partitions = Array.from({ length: count }, (_, partition) => ({ topic, partition }));
  return client.retry(async () =>
    [...(await offsetsAt(client, partitions, LATEST)).values()].map((offset) => {
      if (typeof offset === 'number') return offset;
      throw offset.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) ? new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE) : offset;
    }),
  );
}

function check(result: TopicResult): void {
  if (result.errorCode !== ErrorCode.NONE) throw topicRefusal(result);
}
