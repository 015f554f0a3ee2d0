import { counted, listed, roughly } from '../base/index.ts';
import { partitionKey, topicsOf } from '../client/index.ts';
import { BOOKKEEPING, KEEP_BOOKKEEPING } from './bookkeeping.ts';
import {
  isStalled,
  lastJoinMs,
  neverCommitted,
  recordsWait,
  restarts,
  stalledMembers,
  stalledShareGroup,
  tooSlow,
} from './progress-findings.ts';
import {
  deletedOf,
  type Finding,
  type GroupPartition,
  isSilent,
  mostBehind,
  nameOf,
  pointAt,
  SILENT_MS,
  type Situation,
  sumOfLags,
} from './situation.ts';

/** If one partition has at least this share of the lag, the finding names it instead of the whole group. */
const UNEVEN_SHARE = 0.8;
const UNEVEN_LAG_MIN = 1_000;
/** A transaction without a write for this long is reported at once; others after `SILENT_MS`. */
const IDLE_TRANSACTION_MS = 10_000;
/** Consumers that left longer ago than this no longer count as having just left. */
export const LEFT_MS_MAX = 3_600_000;

/** The findings on a group, most severe first. Lists show the first summary; a group's page shows all. */
export function findingsOf(situation: Situation): Finding[] {
  const { group, partitions } = situation;
  if (situation.isBookkeeping === true)
    return [{ kind: 'bookkeeping', tone: 'plain', text: BOOKKEEPING, advice: KEEP_BOOKKEEPING }];
  const behind = partitions.filter(({ lag }) => (lag ?? 0) > 0);
  return worstFirst([
    ...withoutLeader(partitions),
    ...ofConsumers(situation, behind),
    ...(group.type === 'share' ? [] : deleted(situation)),
    ...idleMembers(situation),
  ]);
}

export function worstFirst(findings: readonly Finding[]): Finding[] {
  const rank = ({ tone, isUrgent }: Finding): number => ({ bad: 0, warn: 2, plain: 4 })[tone] + (isUrgent ? 0 : 1);
  return findings.toSorted((a, b) => rank(a) - rank(b));
}

/** Why the consumers do not keep up. An earlier cause explains the symptoms that the later rules would report. */
function ofConsumers(situation: Situation, behind: readonly GroupPartition[]): Finding[] {
  const { state, type, members } = situation.group;
  if (state === 'NOT_READY') return [MISSING_TOPICS];
  const held = behind.filter((each) => isHeldBack(situation, each));
  const subscribed = new Set(members.flatMap(topicsOf));
  const isWanted = ({ topic }: GroupPartition): boolean => subscribed.size === 0 || subscribed.has(topic);
  const readable = behind.filter((each) => isWanted(each) && !isHeldBack(situation, each));
  const stalled = readable.filter((each) => isStalled(situation, each));
  const restarting = restarts(situation, stalled);
  if (restarting !== undefined) return [restarting, ...heldBack(situation, held)];
  if (members.length === 0) return withoutMembers(situation, behind);
  if (state.endsWith('REBALANCE')) return [rebalancing(situation, stalled)];
  const isMoving = state === 'ASSIGNING' || state === 'RECONCILING';
  const causes = [
    ...unassigned(situation, isMoving ? stalled : readable),
    ...heldBack(situation, held),
    ...(type === 'share' ? stalledShareGroup(situation, readable) : stalledMembers(situation, stalled)),
  ];
  // Adding consumers does not help if one is stuck.
  if (causes.every(({ tone }) => tone === 'plain'))
    causes.push(...tooSlow(situation, readable), ...neverCommitted(situation), ...uneven(situation, readable));
  return [...causes, ...(isMoving ? [MOVING] : []), ...unsubscribed(behind.filter((each) => !isWanted(each)))];
}

const MISSING_TOPICS: Finding = {
  kind: 'missing-topics',
  tone: 'bad',
  text: 'The application waits for its topics: a source topic is missing, or has another number of partitions',
  summary: 'waits for its topics',
  isUrgent: true,
  advice: 'Create the source topics of its topology, with the same number of partitions where they are joined.',
};

const MOVING: Finding = {
  kind: 'rebalancing',
  tone: 'plain',
  text: 'Partitions move between the members; the others are read meanwhile',
};

/** The overview reports partitions without a leader by itself, so this is not urgent for each of their groups. */
function withoutLeader(partitions: readonly GroupPartition[]): Finding[] {
  const offline = partitions.filter(({ endOffset }) => endOffset === null);
  if (offline.length === 0) return [];
  return [
    {
      kind: 'no-leader',
      tone: 'bad',
      text: `${listed(offline.map(nameOf))} cannot be read: no leader, or the topic is gone`,
      summary: `${nameOf(offline[0]!)} cannot be read`,
      advice:
        'Look at the replicas of the topic. "chronik doctor" also names topics that an unfinished restore keeps closed.',
      ...pointAt(offline[0]!),
    },
  ];
}

function withoutMembers(situation: Situation, behind: readonly GroupPartition[]): Finding[] {
  const { nowMs, partitions, rates, emptySinceMs } = situation;
  if (behind.every((each) => each.lag! <= deletedOf(each))) return [];
  const commitMs = partitions.reduce((last, { committedMs }) => Math.max(last, committedMs ?? last), -Infinity);
  // Release 0.6 reports only joins. The group had a member until the last one, and probably until the last commit.
  const joinMs = lastJoinMs(situation);
  const seenMs = emptySinceMs ?? (Number.isFinite(joinMs) ? Math.max(joinMs, commitMs) : undefined);
  const hasLeft = seenMs !== undefined && nowMs - seenMs < LEFT_MS_MAX;
  if (!hasLeft && (rates.readPerSecond ?? 0) > 0) {
    const text = 'The group has no members, but its offsets advance: its consumers assign partitions themselves';
    return [{ kind: 'self-assigned', tone: 'plain', text }];
  }
  const lastCommit = Number.isFinite(commitMs) ? `; the last commit was ${roughly(nowMs - commitMs)} ago` : '';
  return [
    {
      kind: 'stopped',
      tone: 'bad',
      text: `No consumer is running, and ${recordsWait(behind)}${lastCommit}`,
      summary: hasLeft ? `consumers left ${roughly(nowMs - seenMs)} ago` : 'no consumer runs',
      isUrgent: hasLeft,
      advice: hasLeft
        ? 'The consumers were stopped, have crashed, or hang and were removed after a timeout. Look at their logs.'
        : 'Start the consumers, or delete the group if nobody needs it any more.',
    },
  ];
}

function rebalancing(situation: Situation, stalled: readonly GroupPartition[]): Finding {
  // A consumer that has just started is not to blame for offsets that were stalled before it joined.
  const isLong = stalled.length > 0 && situation.nowMs - lastJoinMs(situation) >= SILENT_MS;
  return {
    kind: 'rebalancing',
    tone: isLong ? 'bad' : 'warn',
    text: 'The group is rebalancing: its consumers do not read until all of them have joined again',
    summary: isLong ? 'does not stop rebalancing' : 'is rebalancing',
    isUrgent: isLong,
    advice: 'If this takes long, a consumer is blocked: the group waits for it for up to max.poll.interval.ms.',
  };
}

function unassigned({ group: { members, type } }: Situation, behind: readonly GroupPartition[]): Finding[] {
  // An assignment in an unknown format could cover any partition.
  if (members.some(({ assigned }) => assigned === null)) return [];
  const owned = new Set(members.flatMap(({ assigned }) => assigned!.map(partitionKey)));
  const missed = behind.filter((each) => !owned.has(partitionKey(each)));
  if (missed.length === 0) return [];
  return [
    {
      kind: 'unassigned',
      tone: 'bad',
      text: `${listed(missed.map(nameOf))} ${missed.length === 1 ? 'has' : 'have'} no consumer`,
      summary: `${nameOf(missed[0]!)} has no consumer`,
      isUrgent: true,
      advice:
        type === 'classic'
          ? 'The members assign the partitions themselves: check their assignor, and that all subscribe to the topic.'
          : 'The next heartbeats of the members should change that.',
      ...pointAt(missed[0]!),
    },
  ];
}

function unsubscribed(left: readonly GroupPartition[]): Finding[] {
  if (left.length === 0) return [];
  const topics = [...new Set(left.map(({ topic }) => topic))];
  return [
    {
      kind: 'unsubscribed',
      tone: 'plain',
      text: `No member subscribes to ${listed(topics)} any more; the lag there does not shrink`,
      advice: 'Delete the offsets of the topic if the group has no use for it.',
      ...pointAt(left[0]!),
    },
  ];
}

function isHeldBack({ nowMs, waitingSince }: Situation, partition: GroupPartition): boolean {
  const { committed, stableOffset } = partition;
  if (stableOffset === null || committed === null) return false;
  // A consumer that continues past the start of the transaction reads uncommitted records.
  if (committed > stableOffset) return isSilent(partition, nowMs);
  return committed === stableOffset || waitingSince?.get(partitionKey(partition)) === null;
}

/** Reports transactions that stay open. Short waits for a transaction are normal. */
function heldBack({ nowMs, transactionWrites }: Situation, held: readonly GroupPartition[]): Finding[] {
  const waiting = held.filter(
    (each) =>
      nowMs - (each.stillMs ?? nowMs) >= SILENT_MS ||
      nowMs - (transactionWrites?.get(partitionKey(each)) ?? nowMs) >= IDLE_TRANSACTION_MS,
  );
  if (waiting.length === 0) return [];
  return [
    {
      kind: 'open-transaction',
      tone: 'bad',
      text: `An open transaction holds back ${listed(waiting.map(nameOf))}: ${recordsWait(waiting)} behind it`,
      summary: `a transaction holds back ${nameOf(waiting[0]!)}`,
      isUrgent: true,
      advice: 'Look for its producer among the open transactions, and abort it if that producer is gone.',
      ...pointAt(waiting[0]!),
    },
  ];
}

/** Reports records that were deleted unread, and offsets beyond the end of a recreated topic. */
function deleted({ partitions, skipped = [] }: Situation): Finding[] {
  const lost = [...partitions.map((each) => ({ ...each, records: deletedOf(each) })), ...skipped].filter(
    ({ records }) => records > 0,
  );
  const beyond = partitions.filter(({ committed, endOffset }) => (committed ?? 0) > (endOffset ?? Infinity));
  const findings: Finding[] = [];
  if (lost.length > 0) {
    const records = lost.reduce((sum, each) => sum + each.records, 0);
    findings.push({
      kind: 'deleted-records',
      tone: 'warn',
      text: `${counted(records, 'record')} of ${listed([...new Set(lost.map(nameOf))])} ${records === 1 ? 'was' : 'were'} deleted before the group had read ${records === 1 ? 'it' : 'them'}`,
      summary: 'unread records were deleted',
      advice: 'Retention or a user has deleted them. Consumers continue where auto.offset.reset says.',
      ...pointAt(lost[0]!),
    });
  }
  if (beyond.length > 0)
    findings.push({
      kind: 'beyond-end',
      tone: 'warn',
      text: `The committed offset of ${listed(beyond.map(nameOf))} lies beyond the end: the topic was created again, or the partition has lost records`,
      summary: 'offset beyond the end',
      advice: 'Set the offsets to the earliest record, or the group may miss what is there.',
      ...pointAt(beyond[0]!),
    });
  return findings;
}

function uneven({ rates: { readPerSecond } }: Situation, behind: readonly GroupPartition[]): Finding[] {
  const total = sumOfLags(behind);
  // A lag that is read within a minute is no problem, however it is spread.
  const lagMin = Math.max(UNEVEN_LAG_MIN, ((readPerSecond ?? Infinity) * SILENT_MS) / 1_000);
  if (behind.length < 2 || total < lagMin) return [];
  const worst = mostBehind(behind);
  if (worst.lag! < total * UNEVEN_SHARE) return [];
  const text = `${nameOf(worst)} has ${Math.floor((100 * worst.lag!) / total)}% of the lag`;
  const advice = 'Many records may have the same key, or its records take longer.';
  return [{ kind: 'uneven', tone: 'warn', text, summary: text, advice, ...pointAt(worst) }];
}

function idleMembers({ group: { members, type }, partitions }: Situation): Finding[] {
  const idle = members.filter(({ assigned }) => assigned?.length === 0);
  if (idle.length === 0 || idle.length === members.length || type === 'share') return [];
  const exist = `there ${partitions.length === 1 ? 'is' : 'are'} ${counted(partitions.length, 'partition')}`;
  const text = `${counted(idle.length, 'member has', 'members have')} nothing to read: ${exist} for ${members.length} members`;
  return [{ kind: 'idle-members', tone: 'plain', text, member: idle[0]!.member }];
}
