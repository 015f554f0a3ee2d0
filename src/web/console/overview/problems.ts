import type { DescribedLink } from '../../../client/index.ts';
import type { ClusterFacts, ImpairedPartitionFacts, MissingHistory, NodeHistory } from '../../api/index.ts';
import { type IsVisible, lackingReplicas } from '../nodes/impaired.ts';
import { counted, listed } from '../preview.ts';
import type { BrokerSnapshot } from '../snapshot/index.ts';

/** Something that is wrong now, in sentences. */
export interface Problem {
  readonly tone: 'bad' | 'warn';
  readonly text: string;
  readonly advice: string;
  /** Number of problems that this one summarizes; 1 if absent. */
  readonly count?: number;
  /** Path and query of the console page with the details. */
  readonly path: readonly string[];
  readonly query?: Readonly<Record<string, string | boolean>>;
}

const DISK_FULL = 0.95;
const DISK_NEARLY_FULL = 0.85;
const BUSY = 0.9;
/** Number of samples in a minute; a shorter burst is not a problem. */
const BUSY_SAMPLES = 6;

/** The cluster's problems, most urgent first. */
export function problemsOf(
  cluster: ClusterFacts,
  brokers: readonly BrokerSnapshot[],
  histories: readonly (NodeHistory | MissingHistory)[],
  alerts: readonly string[] = [],
  isVisible: IsVisible = () => true,
): Problem[] {
  const problems = [
    ...controllerProblems(cluster),
    ...leaderless(cluster.leaderless, isVisible),
    ...memberProblems(cluster),
    ...brokers.flatMap(diskProblems),
    ...underReplicated(lackingReplicas(cluster), isVisible),
    ...histories.flatMap(busyNodes),
    ...alerts.map(securityProblem),
  ];
  return problems.sort((a, b) => Number(b.tone === 'bad') - Number(a.tone === 'bad'));
}

/** One problem for each of `groups`, and one for the rest of `total`. */
export function groupProblems(
  groups: readonly { readonly group: string; readonly problem: string | null }[],
  total: number,
): Problem[] {
  const advice = "The group's page has the details.";
  const named = groups.map(({ group, problem }): Problem => {
    return { tone: 'warn', text: `Group ${group}: ${problem}`, advice, path: ['groups', group] };
  });
  if (total === groups.length) return named;
  const rest = total - groups.length;
  const text = `${counted(rest, 'more group')} ${rest === 1 ? 'has' : 'have'} a problem`;
  return [
    ...named,
    { tone: 'warn', text, advice: 'The list names them.', count: rest, path: ['groups'], query: { problems: true } },
  ];
}

/** At most one problem for each link. Names no topics, since the user may not be allowed to see them. */
export function linkProblems(links: readonly DescribedLink[]): Problem[] {
  return links.flatMap(({ name, topics, problems }): Problem[] => {
    const states = topics.flatMap(({ partitions }) => partitions.map(({ state }) => state));
    const [stopped, waiting] = ['stopped', 'waiting'].map((state) => states.filter((each) => each === state).length);
    const problem = (tone: Problem['tone'], text: string): Problem[] => [
      { tone, text, advice: 'The page of the link names the cause.', path: ['links', name] },
    ];
    if (stopped! > 0) return problem('bad', `The link ${name} has stopped copying ${counted(stopped!, 'partition')}`);
    if (problems.some(({ kind }) => kind === 'late-writes'))
      return problem('bad', `The source of the link ${name} has records that its promoted topics lack`);
    if (waiting! > 0) return problem('warn', `The link ${name} cannot copy ${counted(waiting!, 'partition')} now`);
    return [];
  });
}

function securityProblem(advice: string): Problem {
  return { tone: 'bad', text: 'This node is less protected than it seems', advice, path: ['nodes'] };
}

function controllerProblems({ controllerId, members }: ClusterFacts): Problem[] {
  if (controllerId !== -1) return [];
  return [
    {
      tone: 'bad',
      text: 'The cluster has no controller',
      advice: `Topics can't be created or changed until more than half of its ${counted(members.length, 'node')} reach each other.`,
      path: ['nodes'],
    },
  ];
}

function leaderless(partitions: readonly ImpairedPartitionFacts[], isVisible: IsVisible): Problem[] {
  if (partitions.length === 0) return [];
  const names = partitions.every(isVisible) ? listed(partitions.map(nameOf)) : counted(partitions.length, 'partition');
  return [
    {
      tone: 'bad',
      text: `${names} ${partitions.length === 1 ? 'has' : 'have'} no leader`,
      advice: 'Nobody can write or read there until more than half of the replicas are running.',
      ...placeOf(partitions.filter(isVisible)),
    },
  ];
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
      advice: `Replicas on ${missing.size === 1 ? 'node' : 'nodes'} ${listed([...missing].sort((a, b) => a - b))} are behind or not running. All records are still there.`,
      ...placeOf(impaired.filter(isVisible)),
    },
  ];
}

function memberProblems({ members }: ClusterFacts): Problem[] {
  return members.flatMap((member): Problem[] => {
    const { nodeId, state, host, hasLostMetadata } = member;
    const path = ['nodes'];
    if (hasLostMetadata)
      return [
        {
          tone: 'bad',
          text: `Node ${nodeId} has lost its copy of the metadata`,
          advice: 'It does not vote until the other nodes have replaced it. This happens by itself.',
          path,
        },
      ];
    if (state === 'fenced')
      return [
        {
          tone: 'bad',
          text: `Node ${nodeId} does not respond`,
          advice: `Is the process on ${host} running, and can the other nodes reach it?`,
          path,
        },
      ];
    if (state === 'draining')
      return [
        {
          tone: 'warn',
          text: `Node ${nodeId} is being removed`,
          advice: 'Its partitions move to the other nodes.',
          path,
        },
      ];
    return [];
  });
}

function diskProblems({ nodeId, diskBytes, diskFreeBytes }: BrokerSnapshot): Problem[] {
  if (diskBytes === null || diskFreeBytes === null || diskBytes === 0) return [];
  const used = 1 - diskFreeBytes / diskBytes;
  if (used < DISK_NEARLY_FULL) return [];
  return [
    {
      tone: used > DISK_FULL ? 'bad' : 'warn',
      text: `The disk of node ${nodeId} is ${Math.floor(used * 100)}% full`,
      advice: 'Shorten the retention of large topics, or give the node more space. A node without space stops.',
      path: ['topics'],
      query: { sort: '-sizeBytes' },
    },
  ];
}

function busyNodes(history: NodeHistory | MissingHistory): Problem[] {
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

function nameOf({ topic, partition }: ImpairedPartitionFacts): string {
  return `${topic}-${partition}`;
}

function placeOf(partitions: readonly ImpairedPartitionFacts[]): Pick<Problem, 'path' | 'query'> {
  const topics = new Set(partitions.map(({ topic }) => topic));
  if (topics.size === 0) return { path: ['nodes'] };
  if (topics.size === 1) return { path: ['topics', [...topics][0]!], query: { tab: 'partitions' } };
  return { path: ['topics'], query: { problems: true } };
}
