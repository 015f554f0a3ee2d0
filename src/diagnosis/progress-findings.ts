// The rules that tell crashing, stuck, paused and slow consumers apart.
import { counted, listed, maxOf, roughly } from '../base/index.ts';
import { type GroupMember, partitionKey } from '../client/index.ts';
import {
  deletedOf,
  type Finding,
  type GroupPartition,
  hostOf,
  memberName,
  mostBehind,
  nameOf,
  pointAt,
  SILENT_MS,
  type Situation,
  standingSince,
  sumOfLags,
} from './situation.ts';

/** Window for counting restarts. Kubernetes waits up to five minutes between two restarts. */
const CRASH_WINDOW_MS = 30 * 60_000;
const CRASH_PAUSE_MS_MAX = 6 * 60_000;
const CRASH_REJOINS_MIN = 2;
/** Without a stalled offset, restarts must be more frequent and more recent to be reported. */
const REJOIN_WINDOW_MS = 5 * 60_000;
const REJOINS_MIN = 3;
/** A member with this much work in the partitions that it reads is busy; its other partitions wait for their turn. */
const BUSY_SECONDS = 20;
/** A smaller lag is never called too slow. */
const SLOW_LAG_MIN = 100;

/** Since when records have waited in a partition without progress of the group. */
function stalledSince({ nowMs, waitingSince }: Situation, partition: GroupPartition): number {
  const waitingMs = waitingSince?.get(partitionKey(partition));
  return waitingMs === null ? nowMs : Math.max(standingSince(partition, nowMs), waitingMs ?? Number.NEGATIVE_INFINITY);
}

export function isStalled(situation: Situation, partition: GroupPartition): boolean {
  return (partition.lag ?? 0) > 0 && situation.nowMs - stalledSince(situation, partition) >= SILENT_MS;
}

function stalledFor(situation: Situation, partition: GroupPartition): string {
  return roughly(situation.nowMs - stalledSince(situation, partition));
}

/** The highest number of rejoins of any host. One join per member is a normal start or a rolling restart. */
function rejoinsSince({ joins = [], group }: Situation, sinceMs: number): number {
  const members = Map.groupBy(group.members, hostOf);
  const recent = joins.filter(({ timeMs }) => timeMs >= sinceMs);
  const counts = [...Map.groupBy(recent, hostOf)].map(([host, all]) => all.length - (members.get(host)?.length ?? 1));
  return Math.max(0, ...counts);
}

export function lastJoinMs({ joins = [] }: Pick<Situation, 'joins'>): number {
  return Math.max(...joins.map(({ timeMs }) => timeMs));
}

/** Reports consumers that restart repeatedly, whether or not one of them is currently a member. */
export function restarts(situation: Situation, stalled: readonly GroupPartition[]): Finding | undefined {
  const { nowMs } = situation;
  const pauseMs = nowMs - lastJoinMs(situation);
  const rejoinsOf = (each: GroupPartition): number =>
    rejoinsSince(situation, Math.max(stalledSince(situation, each), nowMs - CRASH_WINDOW_MS));
  const blocked = pauseMs > CRASH_PAUSE_MS_MAX ? [] : stalled.filter((each) => rejoinsOf(each) >= CRASH_REJOINS_MIN);
  if (blocked.length > 0) {
    const worst = mostBehind(blocked);
    const restarted = `Consumers have restarted ${counted(rejoinsOf(worst), 'time')}`;
    const isSingle = blocked.length === 1;
    return {
      kind: 'crash-loop',
      tone: 'bad',
      text: isSingle
        ? `${restarted} without getting past offset ${worst.committed} of ${nameOf(worst)}`
        : `${restarted} without progress in ${listed(blocked.map(nameOf))}`,
      summary: `crash loop in ${briefly(blocked)}`,
      isUrgent: true,
      advice:
        "Look for the error in the consumer's log. The cause may be a record at or after the committed offset, " +
        'or processing that exceeds max.poll.interval.ms.',
      // With several stalled partitions, the one with the offending record is unknown.
      ...(isSingle && pointAt(worst)),
    };
  }
  const rejoins = rejoinsSince(situation, nowMs - REJOIN_WINDOW_MS);
  if (rejoins < REJOINS_MIN || pauseMs > SILENT_MS) return undefined;
  return {
    kind: 'rejoining',
    tone: 'warn',
    text: `Consumers have rejoined ${rejoins} times in the last ${roughly(REJOIN_WINDOW_MS)}; each time the group rebalances`,
    summary: 'rebalances again and again',
    isUrgent: true,
    advice: "They crash, restart, or exceed max.poll.interval.ms or session.timeout.ms. Look at the consumers' logs.",
  };
}

/** The members in whose partitions records have waited for a while. */
export function stalledMembers(situation: Situation, stalled: readonly GroupPartition[]): Finding[] {
  const { nowMs, group, partitions, joins = [] } = situation;
  const [owned, waiting] = [partitions, stalled].map((all) => Map.groupBy(all, ({ member }) => member));
  // A consumer that has just started is not to blame for offsets that were stalled before it joined.
  const newHosts = new Set(joins.filter(({ timeMs }) => nowMs - timeMs < SILENT_MS).map(hostOf));
  return group.members
    .filter((each) => waiting!.has(each.member) && !newHosts.has(hostOf(each)))
    .map((each) => ofMember(situation, each, owned!.get(each.member)!, waiting!.get(each.member)!));
}

function ofMember(
  situation: Situation,
  member: GroupMember,
  owned: readonly GroupPartition[],
  stalled: readonly GroupPartition[],
): Finding {
  const { nowMs } = situation;
  const name = memberName(member, member.member);
  const worst = mostBehind(stalled);
  const names = listed(stalled.map(nameOf));
  const lag = `the lag there is ${counted(sumOfLags(stalled), 'record')}`;
  const common = { member: member.member, ...pointAt(worst) };
  const silentMs = (partitions: readonly GroupPartition[]): number =>
    nowMs - maxOf(partitions.flatMap(({ committedMs, stillMs }) => committedMs ?? stillMs ?? []));
  const others = owned.filter((each) => !stalled.includes(each));
  // Without commit times, only an offset that has moved in a partition with lag shows that the member is alive.
  const witnesses = owned.filter(({ committedMs, lag }) => committedMs !== null || (lag ?? 0) > 0);
  if (silentMs(witnesses) >= SILENT_MS)
    return {
      kind: 'stuck',
      tone: 'bad',
      text: `${name} has not committed for ${roughly(silentMs(witnesses))}, while ${recordsWait(stalled)} in ${names}`,
      summary: `stuck in ${briefly(stalled)} for ${stalledFor(situation, worst)}`,
      isUrgent: true,
      advice: 'It may be blocked, paused, or working through a long batch. Its log or a thread dump tells which.',
      ...common,
    };
  if (isBusy(situation, others))
    return {
      kind: 'backlog',
      tone: 'plain',
      text: `${name} is working through the lag of other partitions before ${names}`,
      advice: 'Many clients process a large batch of one partition at a time.',
    };
  return {
    kind: 'paused',
    tone: 'warn',
    text:
      silentMs(stalled) >= SILENT_MS
        ? `${name} has not committed in ${names} for ${roughly(silentMs(stalled))}; ${lag}`
        : `${name} has not advanced in ${names} for ${stalledFor(situation, worst)}; ${lag}`,
    summary: `no progress in ${briefly(stalled)} for ${stalledFor(situation, worst)}`,
    isUrgent: true,
    advice: 'The consumer still commits. It may have paused the partition, or may be retrying a record.',
    ...common,
  };
}

/** Whether a member has a backlog in the partitions in which it advances. */
function isBusy({ rates, group }: Situation, advancing: readonly GroupPartition[]): boolean {
  const perMember = (rates.readPerSecond ?? 0) / group.members.length;
  return perMember > 0 && sumOfLags(advancing) > perMember * BUSY_SECONDS;
}

/** The members of a share group share all partitions: only the group as a whole can be stuck. */
export function stalledShareGroup(situation: Situation, behind: readonly GroupPartition[]): Finding[] {
  const { nowMs, delayedRecords = 0 } = situation;
  const silentMs =
    nowMs -
    maxOf(
      behind.map(({ stillMs }) => stillMs ?? nowMs),
      lastJoinMs(situation),
    );
  if (silentMs < SILENT_MS || sumOfLags(behind) <= delayedRecords) return [];
  return [
    {
      kind: 'stuck',
      tone: 'bad',
      text: `No record has been finished for ${roughly(silentMs)}, while ${recordsWait(behind)}`,
      summary: `stuck for ${roughly(silentMs)}`,
      isUrgent: true,
      advice: 'The consumers may be stuck, or may release every record. The console lists the deliveries.',
    },
  ];
}

/** `behind`: the partitions with lag that have a consumer. */
export function tooSlow({ group, partitions, rates }: Situation, behind: readonly GroupPartition[]): Finding[] {
  const { readPerSecond: read, writtenPerSecond: written } = rates;
  if (read === null || written === null || read === 0 || written <= read * 1.05) return [];
  // Between two commits the lag of every consumer grows.
  if (sumOfLags(behind) < Math.max(SLOW_LAG_MIN, (written * SILENT_MS) / 1_000)) return [];
  const digits = read >= 20 ? 0 : read >= 2 ? 1 : 2;
  const [arriving, leaving] = [written.toFixed(digits), read.toFixed(digits)];
  if (arriving === leaving) return [];
  const spare = partitions.length - group.members.length;
  return [
    {
      kind: 'slow',
      tone: 'warn',
      text: `The group is too slow: ${arriving} records a second arrive, and it reads ${leaving}`,
      summary: 'too slow',
      isUrgent: true,
      advice:
        group.type === 'share'
          ? 'Add consumers, or make them faster.'
          : spare > 0
            ? `Up to ${counted(spare, 'more consumer')} would have partitions to read.`
            : 'Every partition has a consumer of its own: make them faster, or add partitions.',
    },
  ];
}

/**
 * A consumer that is stuck on its first record looks like one that does not commit by design, so this is not urgent.
 */
export function neverCommitted(situation: Situation): Finding[] {
  const { partitions, neverCommitted: keys } = situation;
  const found = partitions.filter((each) => keys?.has(partitionKey(each)) === true);
  if (found.length === 0 || isBusy(situation, partitions)) return [];
  return [
    {
      kind: 'never-committed',
      tone: 'warn',
      text: `The group has never committed in ${listed(found.map(nameOf))}, although records have arrived since it joined`,
      summary: `no commit in ${briefly(found)}`,
      advice: 'The lag there is unknown. The consumer may be stuck, or may not commit by design.',
      ...pointAt(found[0]!),
    },
  ];
}

/** Naming one of several partitions would blame it without evidence. */
function briefly(partitions: readonly GroupPartition[]): string {
  return partitions.length === 1 ? nameOf(partitions[0]!) : counted(partitions.length, 'partition');
}

export function recordsWait(partitions: readonly GroupPartition[]): string {
  const deleted = partitions.reduce((sum, each) => sum + deletedOf(each), 0);
  return counted(Math.max(0, sumOfLags(partitions) - deleted), 'record waits', 'records wait');
}
