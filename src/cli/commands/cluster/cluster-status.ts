import { bytesText, describeDisk, formatAddress, isRefusingRecords, isReplaced } from '../../../base/index.ts';
import type { ClusterStatus, ImpairedPartition, MemberStatus } from '../../../cluster/index.ts';
import { type ClusterOptions, withCluster } from '../../connection/cluster-session.ts';
import { CommandError } from '../../failure.ts';
import { printHeading, printJson, printLine, printTable } from '../../output/output.ts';
import { type WatchOptions, watch } from '../../output/watch.ts';

/** Maximum number of partitions of each kind in table output; JSON has all. */
const LISTED_MAX = 20;

interface StatusOptions extends ClusterOptions, WatchOptions {
  readonly check?: boolean;
}

/** `chronik cluster status` */
export async function showStatus(options: StatusOptions): Promise<void> {
  // Connect anew for each refresh, since a node may stop during --watch.
  await watch(options, async () => {
    const status = await withCluster(options, (client) => client.status());
    const problems = problemsOf(status);
    if (options.output === 'json') printJson(statusJson(status, problems));
    else printStatus(status, problems);
    if (options.check === true && problems.length > 0)
      throw new CommandError(`the cluster is not healthy: ${problems.join(', ')}`);
  });
}

/** Short descriptions of the cluster's problems. */
function problemsOf(status: ClusterStatus): readonly string[] {
  const away = status.members
    .filter((member) => member.state === 'fenced' && !isReplaced(member, status.balancer))
    .map(({ nodeId }) => nodeId);
  const lost = status.members.filter(({ hasLostMetadata }) => hasLostMetadata).map(({ nodeId }) => nodeId);
  const full = status.members
    .filter(({ disk }) => disk !== null && isRefusingRecords(disk.state))
    .map(({ nodeId }) => nodeId);
  const damaged = status.members
    .filter(({ damage }) => damage.some(({ state }) => state !== 'repaired'))
    .map(({ nodeId }) => nodeId);
  return [
    ...(status.controllerId === -1 ? ['no controller'] : []),
    ...(away.length > 0 ? [`node ${away.join(', ')} away`] : []),
    ...(status.leaderless.length > 0 ? [`${status.leaderless.length} without leader`] : []),
    ...(status.underReplicated.length > 0 ? [`${status.underReplicated.length} under-replicated`] : []),
    ...(lost.length > 0 ? [`metadata of node ${lost.join(', ')} lost`] : []),
    ...(full.length > 0 ? [`disk of node ${full.join(', ')} full`] : []),
    ...(damaged.length > 0 ? [`damaged data on node ${damaged.join(', ')}`] : []),
  ];
}

function statusJson(status: ClusterStatus, problems: readonly string[]): unknown {
  return {
    healthy: problems.length === 0,
    problems,
    ...status,
    members: status.members.map((member) => ({
      ...member,
      lagEntriesMax: member.lagEntriesMax ?? null,
      lagMsMax: member.lagMsMax ?? null,
    })),
    reassignments: status.reassignments.map(({ lagEntries, ...move }) => ({
      ...move,
      lagEntries: Object.fromEntries([...lagEntries].map(([nodeId, lag]) => [nodeId, lag ?? null])),
    })),
  };
}

function printStatus(status: ClusterStatus, problems: readonly string[]): void {
  const health = problems.length === 0 ? 'healthy' : problems.join(', ');
  const controller = status.controllerId === -1 ? null : status.controllerId;
  printTable(
    ['CLUSTER', 'CONTROLLER', 'EPOCH', 'TOPICS', 'PARTITIONS', 'HEALTH'],
    [[status.clusterId, controller, status.controllerEpoch, status.topics, status.partitions, health]],
    (_row, column) => (column === 5 ? (problems.length === 0 ? 'green' : 'red') : undefined),
  );
  printLine();
  printMembers(status.members);
  printStorage(status.members);
  if (status.balancer !== undefined) {
    printLine();
    const { state, text, advice } = status.balancer;
    printLine(`Balancer ${state}: ${text}. ${advice}`.trimEnd());
    for (const { nodeId } of status.members.filter((member) => isReplaced(member, status.balancer))) {
      printLine(`Node ${nodeId} is replaced. If it will not return: chronik cluster remove-node ${nodeId}`);
    }
  }
  printImpaired('Without leader', status.leaderless);
  if (status.leaderless.some(({ isr }) => isr.length === 0)) {
    printLine(
      'Partitions with an empty ISR have lost their data. Start their node with its former data folder, or see: chronik cluster restart-partition --help',
    );
  }
  printImpaired('Under-replicated', status.underReplicated);
  if (status.reassignments.length === 0) return;
  heading('Moving', status.reassignments.length);
  printTable(
    ['TOPIC', 'PARTITION', 'REPLICAS', 'ADDING', 'REMOVING', 'ENTRIES TO COPY'],
    status.reassignments
      .slice(0, LISTED_MAX)
      .map(({ topic, partition, replicas, addingReplicas, removingReplicas, lagEntries }) => [
        topic,
        partition,
        replicas.join(','),
        addingReplicas.join(',') || null,
        removingReplicas.join(',') || null,
        [...lagEntries].map(([nodeId, lag]) => `${nodeId}: ${lag ?? '?'}`).join(', ') || null,
      ]),
  );
}

function printMembers(members: readonly MemberStatus[]): void {
  const colours = { up: 'green', draining: 'yellow', fenced: 'red' } as const;
  printTable(
    [
      'NODE',
      'STATE',
      'KAFKA',
      'RAFT',
      'RACK',
      'RELEASE',
      'METADATA',
      'LEADS',
      'REPLICAS',
      'LAG',
      'LAG MS',
      'DISK FREE',
    ],
    members.map((member) => [
      member.nodeId,
      member.state,
      formatAddress(member.host, member.port),
      member.raftPort === 0 ? null : formatAddress(member.raftHost, member.raftPort),
      member.rack,
      member.release,
      metadataOf(member),
      member.partitionsLed,
      member.partitions,
      member.lagEntriesMax,
      member.lagMsMax,
      member.disk && bytesText(member.disk.freeBytes),
    ]),
    (row, column) => (column === 1 ? colours[members[row]!.state] : undefined),
  );
}

function printStorage(members: readonly MemberStatus[]): void {
  const disks = members.flatMap(({ nodeId, disk }) =>
    disk === null || disk.state === 'ok' ? [] : [`The disk of node ${nodeId} ${describeDisk(disk)}.`],
  );
  if (disks.length > 0) printHeading('Disks (shorten the retention of these topics, move partitions, or add space):');
  for (const line of disks) printLine(line);
  const damage = members.flatMap(({ nodeId, damage }) => damage.map((report) => ({ nodeId, ...report })));
  if (damage.length === 0) return;
  heading('Damage', damage.length);
  printTable(
    ['NODE', 'TOPIC', 'PARTITION', 'STATE', 'SINCE', 'FOUND'],
    damage
      .slice(0, LISTED_MAX)
      .map((each) => [
        each.nodeId,
        each.topic,
        each.partition,
        each.state,
        new Date(each.sinceMs).toISOString(),
        each.message,
      ]),
  );
}

function metadataOf({ hasLostMetadata, isController, metadataRole }: MemberStatus): string {
  if (hasLostMetadata) return 'lost';
  return isController ? 'controller' : metadataRole;
}

function printImpaired(title: string, partitions: readonly ImpairedPartition[]): void {
  if (partitions.length === 0) return;
  heading(title, partitions.length);
  printTable(
    ['TOPIC', 'PARTITION', 'LEADER', 'REPLICAS', 'ISR'],
    // The many partitions of internal topics would hide those of the user.
    partitions
      .toSorted((a, b) => Number(a.topic.startsWith('__')) - Number(b.topic.startsWith('__')))
      .slice(0, LISTED_MAX)
      .map(({ topic, partition, leaderId, replicas, isr }) => [
        topic,
        partition,
        leaderId === -1 ? null : leaderId,
        replicas.join(','),
        isr.join(',') || null,
      ]),
  );
}

function heading(title: string, count: number): void {
  const shown = count > LISTED_MAX ? `, the first ${LISTED_MAX} of ${count} (--output json shows all)` : '';
  printHeading(`${title}${shown}:`);
}
