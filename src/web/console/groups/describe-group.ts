import {
  describeSettings,
  type KafkaClient,
  LATEST,
  offsetsAt,
  partitionKey,
  ResourceType,
} from '../../../client/index.ts';
import type { ShareDeliveries, WebServices } from '../../api/index.ts';
import { counted } from '../preview.ts';
import { isBookkeeping } from './bookkeeping.ts';
import { type Finding, findingsOf, type GroupPartition } from './findings.ts';
import type { LagHistory, LagRates } from './lag-history.ts';
import { type GroupReading, readGroup } from './read-group.ts';
import { topologyOf } from './streams-topology.ts';
import type { UnreadAge } from './unread-age.ts';

/** In one answer, those that are furthest behind; `partitionCount` tells how many there are. */
const PARTITIONS_MAX = 1_000;
const MEMBERS_MAX = 1_000;

/** Everything that the page of a group shows. */
export async function describeGroup(
  services: WebServices,
  { history, ages }: { readonly history: LagHistory; readonly ages: UnreadAge },
  group: string,
) {
  const { kafka, node } = services;
  const reading = await readGroup(kafka, group);
  const { takenMs, coordinator, description } = reading;
  history.note(group, takenMs, reading.partitions, true);
  const [partitions, share, topology] = await Promise.all([
    withTimes(services, history, group, reading),
    description.type === 'share' ? shareFacts(kafka, node, group) : undefined,
    description.streams === undefined ? undefined : topologyOf(kafka, description.streams),
  ]);
  const rates = history.rates(group, description.members.length > 0);
  const oldestMs = await ages.oldest(partitions);
  const { state, type, protocol, protocolType, members } = description;
  const totalLag = partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0);
  const findings = findingsOf({
    nowMs: takenMs,
    group: description,
    partitions,
    rates,
    isBookkeeping: isBookkeeping(group, members.length),
  });
  if (share !== undefined) findings.push(...shareFindings(share));
  const lagOf = Map.groupBy(partitions, ({ member }) => member);
  return {
    group,
    type,
    state,
    protocol,
    protocolType,
    coordinator,
    takenMs,
    totalLag,
    ...rates,
    /** When the oldest record was written that is not read; of the partitions that are furthest behind. */
    oldestMs,
    catchUpMs: catchUpMs(totalLag, rates),
    findings,
    memberCount: members.length,
    members: members.slice(0, MEMBERS_MAX).map(({ assigned, ...member }) => {
      const mine = lagOf.get(member.member) ?? [];
      const times = mine.flatMap(({ committedMs }) => committedMs ?? []);
      return {
        ...member,
        host: member.host.replace(/^\//, ''),
        assigned: assigned === null ? null : groupedByTopic(assigned),
        lag: type === 'share' ? null : mine.reduce((sum, { lag }) => sum + (lag ?? 0), 0),
        committedMs: times.length === 0 ? null : Math.max(...times),
        ...tasksOf(reading, member.member),
      };
    }),
    partitionCount: partitions.length,
    partitions: partitions
      .toSorted((a, b) => (b.lag ?? 0) - (a.lag ?? 0))
      .slice(0, PARTITIONS_MAX)
      .sort((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1)),
    ...(share === undefined ? {} : { share }),
    ...(topology === undefined ? {} : { topology }),
  };
}

/** Null: unknown. -1: not at the present rates. */
function catchUpMs(lag: number, { lagPerSecond }: LagRates): number | null {
  if (lag === 0) return 0;
  if (lagPerSecond === null) return null;
  return lagPerSecond < 0 ? Math.round((lag * 1_000) / -lagPerSecond) : -1;
}

/** Adds when each partition was committed, and where an open transaction stops consumers. */
async function withTimes(
  { kafka, node }: WebServices,
  history: LagHistory,
  group: string,
  { description, partitions }: GroupReading,
): Promise<GroupPartition[]> {
  const isShare = description.type === 'share';
  const behind = partitions.filter(({ lag }) => (lag ?? 0) > 0);
  const [stable, times] = await Promise.all([
    isShare ? undefined : offsetsAt(kafka, behind, LATEST, { isStable: true }),
    // Without its coordinator, what was watched here has to do.
    isShare ? [] : node.ask('commitTimes', group).catch(() => []),
  ]);
  const committedMs = new Map(times.map((each) => [partitionKey(each), each.committedMs]));
  return partitions.map((each) => {
    const end = stable?.get(partitionKey(each));
    const isHeldBack = typeof end === 'number' && each.endOffset !== null && end < each.endOffset;
    return {
      ...each,
      stableOffset: isHeldBack ? end : null,
      committedMs: committedMs.get(partitionKey(each)) ?? null,
      stillMs: history.stillSince(group, each) ?? null,
    };
  });
}

function tasksOf({ description }: GroupReading, id: string) {
  const member = description.streams?.members.find(({ memberId }) => memberId === id);
  if (member === undefined) return {};
  const names = (tasks: readonly { readonly subtopologyId: string; readonly partitions: readonly number[] }[]) =>
    tasks.flatMap(({ subtopologyId, partitions }) => partitions.map((partition) => `${subtopologyId}_${partition}`));
  const { activeTasks, standbyTasks, warmupTasks } = member.assignment;
  return { tasks: { active: names(activeTasks), standby: names(standbyTasks), warmup: names(warmupTasks) } };
}

function groupedByTopic(partitions: readonly { readonly topic: string; readonly partition: number }[]) {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, mine]) => ({
    topic,
    partitions: mine.map(({ partition }) => partition).sort((a, b) => a - b),
  }));
}

interface ShareFacts {
  readonly deadLetterTopic: string | null;
  readonly deliveriesMax: number;
  readonly deliveries: readonly ShareDeliveries[];
}

const SHARE_SETTINGS = ['errors.deadletterqueue.topic.name', 'share.delivery.count.limit'];

async function shareFacts(client: KafkaClient, node: WebServices['node'], group: string): Promise<ShareFacts> {
  const resource = { resourceType: ResourceType.Group, resourceName: group };
  const [[settings], deliveries] = await Promise.all([
    describeSettings(client, [resource], SHARE_SETTINGS),
    node.ask('shareDeliveries', group).catch(() => []),
  ]);
  const value = (wanted: string): string => settings?.find(({ name }) => name === wanted)?.value ?? '';
  return {
    deadLetterTopic: value('errors.deadletterqueue.topic.name') || null,
    deliveriesMax: Number(value('share.delivery.count.limit')),
    deliveries,
  };
}

function shareFindings({ deliveries, deliveriesMax, deadLetterTopic }: ShareFacts): Finding[] {
  const findings: Finding[] = [];
  for (const { topic, partition, worst } of deliveries) {
    const last = worst.filter((each) => each.deliveries > 1 && each.deliveries >= deliveriesMax - 1);
    if (last.length === 0) continue;
    const records = last.reduce((sum, each) => sum + each.last - each.first + 1, 0);
    findings.push({
      tone: 'warn',
      text: `${counted(records, 'record')} of ${topic}-${partition} ${records === 1 ? 'fails' : 'fail'} again and again, from offset ${last[0]!.first} on`,
      advice: `After ${deliveriesMax} deliveries they ${deadLetterTopic === null ? 'are dropped: the group has no topic for dead letters' : `go to ${deadLetterTopic}`}.`,
      partition: { topic, partition },
    });
  }
  return findings;
}
