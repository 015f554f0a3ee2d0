import { maxOf } from '../../../base/index.ts';
import {
  diagnoseGroup,
  type GroupReading,
  type LagHistory,
  type LagRates,
  noteLag,
  readGroup,
} from '../../../diagnosis/index.ts';
import { totalLagOf } from '../../../protocol/index.ts';
import { statusOf, type WebServices } from '../../api/index.ts';
import { deadLettersOf, sourcesOf } from './sources.ts';
import { topologyOf } from './streams-topology.ts';
import type { UnreadAge } from './unread-age.ts';

/** Maximum partitions in a response, highest lag first; `partitionCount` has the total. */
const PARTITIONS_MAX = 1_000;
const MEMBERS_MAX = 1_000;

/** Everything that the page of a group shows. */
export async function describeGroup(
  services: WebServices,
  { history, ages }: { readonly history: LagHistory; readonly ages: UnreadAge },
  group: string,
) {
  const { kafka } = services;
  const reading = await readGroup(kafka, group);
  const { takenMs, coordinator, description } = reading;
  const [{ partitions, rates, findings, share }, topology] = await Promise.all([
    diagnoseGroup(kafka, group, reading, sourcesOf(services, group), {
      history,
      deadLetters: deadLettersOf(services),
    }),
    description.streams === undefined ? undefined : topologyOf(kafka, description.streams),
  ]);
  const oldestMs = await ages.oldest(partitions);
  const { state, type, protocol, protocolType, members } = description;
  const totalLag = totalLagOf(partitions);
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
    /** Partitions that `totalLag` leaves out, because they have no commit or no leader. */
    unknownLagCount: partitions.filter(({ lag }) => lag === null).length,
    ...rates,
    /** Timestamp of the oldest unread record in the partitions with the most lag. */
    oldestMs,
    // The known lag of a slow group can shrink, while it grows in partitions without a commit.
    catchUpMs: findings.some(({ kind }) => kind === 'slow') ? -1 : catchUpMs(totalLag, rates),
    findings,
    memberCount: members.length,
    members: members.slice(0, MEMBERS_MAX).map(({ assigned, ...member }) => {
      const mine = lagOf.get(member.member) ?? [];
      const times = mine.flatMap(({ committedMs }) => committedMs ?? []);
      return {
        ...member,
        host: member.host.replace(/^\//, ''),
        assigned: assigned === null ? null : groupedByTopic(assigned),
        lag: type === 'share' ? null : totalLagOf(mine),
        committedMs: times.length === 0 ? null : maxOf(times),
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

/** A group's lag chart, also on the first request. Empty if the group does not exist or the user may not see it. */
export async function lagChart(services: WebServices, history: LagHistory, group: string, linesMax: number) {
  if (history.hasGap(group, Date.now())) {
    const reading = await readGroup(services.kafka, group).catch((error: unknown) => {
      if (statusOf(error) !== 403 && statusOf(error) !== 404) throw error;
      return undefined;
    });
    if (reading === undefined) history.forget(group);
    else await noteLag(history, group, reading, sourcesOf(services, group));
  }
  return history.chart(group, linesMax);
}

/** Time until the lag is 0; null if unknown, -1 if never at the current rates. */
function catchUpMs(lag: number | null, { lagPerSecond }: LagRates): number | null {
  if (lag === 0) return 0;
  if (lag === null || lagPerSecond === null) return null;
  return lagPerSecond < 0 ? Math.round((lag * 1_000) / -lagPerSecond) : -1;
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
