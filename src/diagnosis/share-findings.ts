import { counted } from '../base/index.ts';
import { describeSettings, type KafkaClient, KafkaError, ResourceType, type TopicPartition } from '../client/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { DeadLetterCounts, WaitingLetters } from './dead-letter-counts.ts';
import type { Finding } from './situation.ts';

/** The records of a partition that a share group has delivered most often without success. */
export interface Deliveries extends TopicPartition {
  /** Total number of records that are waiting out their retry delay. */
  readonly delayed: number;
  readonly worst: readonly { readonly first: number; readonly last: number; readonly deliveries: number }[];
}

export interface ShareFacts<Delivered extends Deliveries> {
  readonly deadLetterTopic: string | null;
  /** Null if the group has no dead-letter topic, or the dead letters cannot be counted. */
  readonly deadLetters: WaitingLetters | null;
  readonly deliveriesMax: number;
  readonly deliveries: readonly Delivered[];
}

const SETTINGS = ['errors.deadletterqueue.topic.name', 'share.delivery.count.limit'];

/** `share` is undefined for a user who may not read the group's settings. `partitions`: those that the user may see. */
export async function examineShareGroup<Delivered extends Deliveries>(
  client: KafkaClient,
  group: string,
  partitions: readonly TopicPartition[],
  deliveries: readonly Delivered[],
  counts: DeadLetterCounts,
): Promise<{ readonly share?: ShareFacts<Delivered>; readonly findings: readonly Finding[] }> {
  const resource = { resourceType: ResourceType.Group, resourceName: group };
  const [settings] = await describeSettings(client, [resource], SETTINGS).catch((error: unknown) => {
    if (error instanceof KafkaError && error.is(ErrorCode.GROUP_AUTHORIZATION_FAILED)) return [];
    throw error;
  });
  if (settings === undefined) {
    const advice = `Showing them needs DescribeConfigs on the group ${group}.`;
    return {
      findings: [{ kind: 'dead-letters', tone: 'plain', text: 'Deliveries and dead letters are not shown', advice }],
    };
  }
  const value = (wanted: string): string => settings.find(({ name }) => name === wanted)?.value ?? '';
  const topics = new Set(partitions.map(({ topic }) => topic));
  const deadLetterTopic = value('errors.deadletterqueue.topic.name') || null;
  const waiting = deadLetterTopic === null ? null : await counts.of(group, deadLetterTopic);
  const share = {
    deadLetterTopic,
    deadLetters: typeof waiting === 'string' ? null : waiting,
    deliveriesMax: Number(value('share.delivery.count.limit')),
    deliveries: deliveries.filter(({ topic }) => topics.has(topic)),
  };
  const ofLetters = waiting === null ? [] : waitingLetters(deadLetterTopic!, waiting);
  return { share, findings: [...failingRecords(share), ...ofLetters, ...retries(share.deliveries)] };
}

export function delayedRecords(deliveries: readonly Deliveries[]): number {
  return deliveries.reduce((sum, { delayed }) => sum + delayed, 0);
}

function retries(deliveries: readonly Deliveries[]): Finding[] {
  const count = delayedRecords(deliveries);
  if (count === 0) return [];
  const text = `${counted(count, 'record')} ${count === 1 ? 'waits' : 'wait'} for a retry`;
  const advice = 'Failed records are delayed by share.retry.backoff.ms, and count as lag.';
  return [{ kind: 'retries', tone: 'plain', text, advice }];
}

function waitingLetters(topic: string, waiting: WaitingLetters | string): Finding[] {
  const kind = 'dead-letters';
  if (typeof waiting === 'string')
    return [{ kind, tone: 'plain', text: 'Dead letters cannot be counted', advice: waiting }];
  const { count, isComplete } = waiting;
  if (count === 0)
    return isComplete
      ? []
      : [{ kind, tone: 'plain', text: `${topic} is not yet searched completely for dead letters`, topic }];
  return [
    {
      kind,
      tone: 'warn',
      summary: `${isComplete ? '' : 'at least '}${counted(count, 'dead letter')}`,
      isUrgent: true,
      text: `${isComplete ? '' : 'At least '}${counted(count, 'dead letter')} ${count === 1 ? 'waits' : 'wait'} in ${topic}`,
      advice: 'These records have failed, and do not count as lag. Fix the cause, and then send them back (redrive).',
      topic,
    },
  ];
}

function failingRecords({ deliveries, deliveriesMax, deadLetterTopic }: ShareFacts<Deliveries>): Finding[] {
  const findings: Finding[] = [];
  for (const { topic, partition, worst } of deliveries) {
    const last = worst.filter((each) => each.deliveries > 1 && each.deliveries >= deliveriesMax - 1);
    if (last.length === 0) continue;
    const records = last.reduce((sum, each) => sum + each.last - each.first + 1, 0);
    findings.push({
      kind: 'failing-records',
      tone: 'warn',
      summary: `records fail in ${topic}-${partition}`,
      text: `${counted(records, 'record')} of ${topic}-${partition} ${records === 1 ? 'fails' : 'fail'} again and again, from offset ${last[0]!.first} on`,
      advice: `After ${deliveriesMax} deliveries they ${deadLetterTopic === null ? 'are dropped: the group has no topic for dead letters' : `go to ${deadLetterTopic}`}.`,
      partition: { topic, partition },
    });
  }
  return findings;
}
