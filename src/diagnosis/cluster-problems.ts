import {
  type ClusterFacts,
  type DiagnosisInput,
  type ImpairedPartitionFacts,
  laggingReplicas,
  type MemberFacts,
  type NodeLoad,
  type TroubledTable,
} from '../api/index.ts';
import { type BalancerStatus, counted, isReplaced, listed, nodesText } from '../base/index.ts';
import type { DescribedLink } from '../client/index.ts';
import { memberProblems } from './member-problems.ts';
import { type IsVisible, nameOf, type Problem, STATUS } from './problem.ts';
import { type DiskFacts, diskProblems, storageProblems } from './storage-problems.ts';

/** Groups that are named as problems of their own; one more problem counts the rest. */
export const NAMED_GROUPS_MAX = 5;

const BUSY = 0.9;
/** Number of samples in a minute; a shorter burst is not a problem. */
const BUSY_SAMPLES = 6;

/** Problems of nodes and partitions, the most urgent first. `cluster` is undefined if its status cannot be read. */
export function problemsOf(
  cluster: ClusterFacts | undefined,
  disks: readonly DiskFacts[],
  loads: readonly NodeLoad[],
  alerts: readonly string[] = [],
  isVisible: IsVisible = () => true,
): Problem[] {
  const members = cluster?.members ?? [];
  const isStandalone = members.length === 1 && members[0]!.raftPort === 0;
  // A node's own warning says more than the share of its disk that is used.
  const hasWarned = ({ nodeId }: DiskFacts): boolean =>
    members.some((member) => member.nodeId === nodeId && (member.storage?.disk?.state ?? 'ok') !== 'ok');
  const problems = mostUrgentFirst([
    ...(cluster === undefined ? [] : controllerProblems(cluster)),
    ...leaderless(cluster?.leaderless ?? [], members, isVisible),
    ...memberProblems(members.filter((member) => !isReplaced(member, cluster?.balancer))),
    ...balancerProblems(cluster?.balancer),
    ...members.flatMap((member) => storageProblems(member, isStandalone, isVisible)),
    ...disks.filter((disk) => !hasWarned(disk)).flatMap(diskProblems),
    ...underReplicated(cluster === undefined ? [] : lackingReplicas(cluster), isVisible),
    ...(cluster === undefined ? [] : reducedFactors(cluster, isVisible)),
    ...loads.flatMap(busyNodes),
    ...(cluster === undefined ? [] : upgradeProblems(cluster)),
    ...alerts.map(securityProblem),
  ]);
  return isStandalone ? problems.map(withoutStatus) : problems;
}

/** The status needs a Raft port, which a standalone server does not have. */
function withoutStatus(problem: Problem): Problem {
  const { command, ...rest } = problem;
  return command === STATUS ? rest : problem;
}

export function mostUrgentFirst(problems: readonly Problem[]): Problem[] {
  return problems.toSorted((a, b) => Number(b.tone === 'bad') - Number(a.tone === 'bad'));
}

/** Adds a finding for each check that could not run, so that only a cluster without findings is healthy. */
export function allFindings(problems: readonly Problem[], unchecked: readonly string[]): Problem[] {
  const advice = 'It may have a problem too. Solve the other findings, check your permissions, and try again.';
  return [
    ...mostUrgentFirst(problems),
    ...unchecked.map(
      (subject): Problem => ({ tone: 'warn', text: `Could not check ${subject}`, advice, path: ['nodes'] }),
    ),
  ];
}

/**
 * The under-replicated partitions, without those that only miss replicas which a reassignment adds or has dropped. A
 * partition that is getting its third replica stays listed, since it cannot spare a node until then.
 */
export function lackingReplicas({ underReplicated, reassignments }: ClusterFacts): ImpairedPartitionFacts[] {
  const moves = new Map(reassignments.map((each) => [nameOf(each), each]));
  return underReplicated.filter((each) => {
    const move = moves.get(nameOf(each));
    if (move === undefined) return laggingReplicas(each).length > 0;
    const isGettingThird = each.isr.length < 3 && each.replicas.length - move.removingReplicas.length >= 3;
    return isGettingThird || laggingReplicas({ ...move, ...each }).length > 0;
  });
}

/** One problem for each of `groups`, and one for the rest of `total`. */
export function groupProblems(
  groups: readonly { readonly group: string; readonly problem: string | null }[],
  total: number,
): Problem[] {
  const advice = 'The details of the group say what to do.';
  const named = groups.map(({ group, problem }): Problem => {
    const command = `chronik group describe ${/^\w[\w.-]*$/.test(group) ? group : 'GROUP'}`;
    return { tone: 'warn', text: `Group ${group}: ${problem}`, advice, command, path: ['groups', group] };
  });
  if (total === groups.length) return named;
  const rest = total - groups.length;
  const text = `${counted(rest, 'more group')} ${rest === 1 ? 'has' : 'have'} a problem`;
  return [
    ...named,
    {
      tone: 'warn',
      text,
      advice: "The console's list of groups names them.",
      count: rest,
      path: ['groups'],
      query: { problems: true },
    },
  ];
}

/** At most one problem for each link. Names no topics, since the user may not be allowed to see them. */
export function linkProblems(links: readonly DescribedLink[]): Problem[] {
  return links.flatMap(({ name, topics, problems }): Problem[] => {
    const states = topics.flatMap(({ partitions }) => partitions.map(({ state }) => state));
    const [stopped, waiting] = ['stopped', 'waiting'].map((state) => states.filter((each) => each === state).length);
    const problem = (tone: Problem['tone'], text: string): Problem[] => [
      {
        tone,
        text,
        advice: 'The status of the link names the cause.',
        command: `chronik link status ${name}`,
        path: ['links', name],
      },
    ];
    if (stopped! > 0) return problem('bad', `The link ${name} has stopped copying ${counted(stopped!, 'partition')}`);
    if (problems.some(({ kind }) => kind === 'late-writes'))
      return problem('bad', `The source of the link ${name} has records that its promoted topics lack`);
    if (waiting! > 0) return problem('warn', `The link ${name} cannot copy ${counted(waiting!, 'partition')} now`);
    return [];
  });
}

function lossesOf(tables: readonly TroubledTable[]): { readonly state: string; readonly advice: string } {
  const kinds = (
    [
      ['misfitRecords', 'misfit', 'The column _error explains each misfit, and _value has its bytes.'],
      ['missedRecords', 'missed record', 'The log names the offsets that were deleted before they were written.'],
    ] as const
  )
    .map(([field, noun, advice]) => ({
      noun,
      advice,
      count: tables.reduce((sum, each) => sum + (each[field] ?? 0), 0),
    }))
    .filter(({ count }) => count > 0);
  const counts = kinds.map(({ count, noun }) => counted(count, noun)).join(' and ');
  return {
    state: `${tables.length === 1 ? 'has' : 'have'} ${counts}, the latest from the last day`,
    advice: kinds.map(({ advice }) => advice).join(' '),
  };
}

/** One problem for each kind of trouble of Iceberg tables. */
export function tableProblems(tables: readonly TroubledTable[], isVisible: IsVisible): Problem[] {
  return (['failing', 'late', 'incomplete', 'setting'] as const).flatMap((trouble): Problem[] => {
    const some = tables.filter((table) => table.trouble === trouble);
    if (some.length === 0) return [];
    const topics = some.every(isVisible) ? listed(some.map(({ topic }) => topic)) : counted(some.length, 'topic');
    const [noun, verb] = some.length === 1 ? ['table', 'is'] : ['tables', 'are'];
    const hurry = 'Retention does not wait for a table.';
    const { state, advice } = {
      failing: {
        state: 'cannot be written',
        advice: `The status of the tables, or the log of the writing node, names the cause. ${hurry}`,
      },
      late: {
        state: `${verb} more than ten minutes late`,
        advice: `Check the load of the writing node and the store. ${hurry}`,
      },
      incomplete: lossesOf(some),
      setting: {
        state: `${verb} not partitioned as iceberg.partition.by says`,
        advice: 'The status of the tables names the terms that do not apply. Correct the setting.',
      },
    }[trouble];
    const text = `The Iceberg ${noun} of ${topics} ${state}`;
    const tone = trouble === 'failing' ? 'bad' : 'warn';
    return [{ tone, text, advice, command: 'chronik iceberg status', path: ['iceberg'] }];
  });
}

export function closedProblems(closed: NonNullable<DiagnosisInput['closed']>, isVisible: IsVisible): Problem[] {
  const repeat = 'If the restore is not running, repeat its command';
  return Array.from(
    Map.groupBy(closed, ({ isReserved }) => isReserved === true),
    ([isReserved, some]) => {
      const topics = some.every(isVisible) ? listed(some.map(({ topic }) => topic)) : counted(some.length, 'topic');
      const [text, advice] = isReserved
        ? [
            `An unfinished cluster restore has reserved the names of ${topics}`,
            `Clients cannot create these topics. ${repeat}, or give it up with chronik cluster free-names.`,
          ]
        : [
            `An unfinished restore keeps ${topics} closed`,
            `Clients get NOT_LEADER_OR_FOLLOWER until it is complete. ${repeat}.`,
          ];
      return { tone: 'warn', text, advice, path: ['topics'] };
    },
  );
}

function securityProblem(advice: string): Problem {
  return { tone: 'bad', text: 'This node is less protected than it seems', advice, path: ['nodes'] };
}

function controllerProblems({ controllerId, members }: ClusterFacts): Problem[] {
  if (controllerId !== -1) return [];
  const voters = members.filter(({ metadataRole }) => metadataRole === 'voter').length;
  return [
    {
      tone: 'bad',
      text: 'The cluster has no controller',
      risk: { kind: 'no-controller' },
      advice: `Topics can't be created or changed until more than half of the ${counted(voters, 'voting node')} reach each other. Start those that are down. If they are lost for good, see chronik-server --recover.`,
      command: STATUS,
      path: ['nodes'],
    },
  ];
}

function upgradeProblems({ upgrade, members }: ClusterFacts): Problem[] {
  // A new cluster has a low level until each of its nodes has started once.
  if (upgrade === undefined || members.some(({ release }) => release === '')) return [];
  const releases = [...new Set(members.map(({ release }) => release))].sort();
  const isMixed = releases.length > 1;
  return [
    {
      tone: 'warn',
      text: `The upgrade is not finalized: the cluster has feature level ${upgrade.fromLevel} of ${upgrade.toLevel}`,
      advice: isMixed
        ? `The nodes run the releases ${listed(releases)}. Upgrade the older ones.`
        : 'Some new features stay off until then. Finalize once you need no way back to the previous release.',
      command: isMixed ? STATUS : 'chronik cluster finalize',
      path: ['nodes'],
    },
  ];
}

/** Sorts partitions for a list that people read, in which the many of internal topics would hide those of the user. */
export function internalLast<Item extends { readonly topic: string }>(partitions: readonly Item[]): Item[] {
  return partitions.toSorted((a, b) => Number(a.topic.startsWith('__')) - Number(b.topic.startsWith('__')));
}

function leaderless(
  partitions: readonly ImpairedPartitionFacts[],
  members: readonly MemberFacts[],
  isVisible: IsVisible,
): Problem[] {
  if (partitions.length === 0) return [];
  const names = partitions.every(isVisible)
    ? listed(internalLast(partitions).map(nameOf))
    : counted(partitions.length, 'partition');
  return [
    {
      tone: 'bad',
      text: `${names} ${partitions.length === 1 ? 'has' : 'have'} no leader`,
      risk: { kind: 'leaderless', partitions: partitions.length },
      advice: `Nobody can write or read there. ${electionAdvice(partitions, members)}`,
      command: STATUS,
      ...placeOf(partitions.filter(isVisible)),
    },
  ];
}

function electionAdvice(partitions: readonly ImpairedPartitionFacts[], members: readonly MemberFacts[]): string {
  const running = new Set(members.filter(({ state }) => state !== 'fenced').map(({ nodeId }) => nodeId));
  const down = partitions.map(({ replicas }) => replicas.filter((id) => !running.has(id)));
  const ids = down.flat();
  if (ids.length === 0) return adviceWithAllRunning(partitions, members);
  const start = `Start ${nodesText(ids)}`;
  return partitions.some(({ replicas }, index) => 2 * down[index]!.length >= replicas.length)
    ? `${start}: an election needs more than half of the replicas. A node that has lost its disk can start with the same id and an empty folder. If that is not enough, see chronik-server --recover, or chronik cluster restart-partition if no replica is left.`
    : `${start}: a replica that is damaged, or has crashed with write.caching, does not count for a majority.`;
}

function adviceWithAllRunning(partitions: readonly ImpairedPartitionFacts[], members: readonly MemberFacts[]): string {
  const damaged = new Set(members.flatMap(({ storage }) => storage?.damaged.map(nameOf) ?? []));
  if (partitions.some((each) => damaged.has(nameOf(each)))) return 'Too many replicas are damaged; see that finding.';
  if (partitions.some(({ isr }) => isr.length === 0))
    return 'Nodes came back without the data. Put their data folders back, or give up the records with chronik cluster restart-partition.';
  return "All replicas are running. If this lasts, check the network, and read their nodes' logs.";
}

function underReplicated(partitions: readonly ImpairedPartitionFacts[], isVisible: IsVisible): Problem[] {
  // Partitions without a leader are reported separately.
  const impaired = partitions.filter(({ leaderId }) => leaderId !== -1);
  if (impaired.length === 0) return [];
  const missing = new Set(impaired.flatMap(({ replicas, isr }) => replicas.filter((id) => !isr.includes(id))));
  return [
    {
      tone: 'warn',
      text: `${counted(impaired.length, 'partition')} ${impaired.length === 1 ? 'lacks' : 'lack'} a replica in sync`,
      risk: { kind: 'under-replicated', partitions: impaired.length },
      advice: `Replicas on ${nodesText(missing)} are behind or not running. The other replicas serve the clients. Start those nodes, or check their network and disks.`,
      command: STATUS,
      ...placeOf(impaired.filter(isVisible)),
    },
  ];
}

function balancerProblems(balancer: BalancerStatus | undefined): Problem[] {
  if (balancer?.state !== 'blocked') return [];
  const { text, advice } = balancer;
  return [{ tone: 'warn', text: `The balancer is blocked: ${text}`, advice, command: STATUS, path: ['nodes'] }];
}

/** Partitions that are under-replicated with all their replicas in sync have lost the others with a node. */
function reducedFactors({ underReplicated, members }: ClusterFacts, isVisible: IsVisible): Problem[] {
  const reduced = underReplicated.filter(({ replicas, isr }) => replicas.every((id) => isr.includes(id)));
  if (reduced.length === 0) return [];
  const running = members.filter(({ state }) => state === 'up').length;
  const hasFreeNode = reduced.every(({ replicas }) => replicas.length < running);
  const holders = nodesText(reduced.flatMap(({ replicas }) => replicas));
  return [
    {
      tone: 'warn',
      text: `${counted(reduced.length, 'partition')} on ${holders} ${reduced.length === 1 ? 'has' : 'have'} fewer replicas than the replication factor`,
      advice: hasFreeNode
        ? 'The balancer adds them if it is on and the disks have room. Otherwise rebalance the cluster.'
        : 'No node is free to take them. Add one, or accept fewer replicas with chronik cluster reassign.',
      risk: { kind: 'under-replicated', partitions: reduced.length },
      command: hasFreeNode ? 'chronik cluster rebalance' : STATUS,
      ...placeOf(reduced.filter(isVisible)),
    },
  ];
}

function busyNodes(history: NodeLoad): Problem[] {
  if ('missing' in history) return [];
  const latest = history.metrics.loopBusy.slice(-BUSY_SAMPLES);
  if (latest.length < BUSY_SAMPLES || latest.some((each) => (each ?? 0) < BUSY)) return [];
  return [
    {
      tone: 'warn',
      text: `Node ${history.nodeId} is at its limit`,
      advice: 'Its main thread has been busy all the time for a minute: move partitions to other nodes.',
      path: ['nodes'],
    },
  ];
}

function placeOf(partitions: readonly ImpairedPartitionFacts[]): Pick<Problem, 'path' | 'query'> {
  const topics = new Set(partitions.map(({ topic }) => topic));
  if (topics.size === 0) return { path: ['nodes'] };
  if (topics.size === 1) return { path: ['topics', [...topics][0]!], query: { tab: 'partitions' } };
  return { path: ['topics'], query: { problems: true } };
}
