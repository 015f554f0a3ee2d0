import type { RecoveryPlan, ReplicaCondition } from '../../cluster/index.ts';
import type { LogId } from '../../log/index.ts';

/** The worst first. */
const CONDITIONS: readonly (readonly [ReplicaCondition, string])[] = [
  ['lost', 'No replica has survived. These partitions restart empty, at offset 0:'],
  ['damaged', 'The only surviving replica is damaged. These partitions stay offline:'],
  ['behind', 'The surviving replica was not in sync. Records from these offsets on are lost:'],
  ['in-sync', 'The surviving replica was in sync at that time. Records from these offsets on, if any, are lost:'],
  ['complete', 'All replicas have survived. These partitions lose nothing:'],
];

/** Describes what a recovery keeps and what it may lose. */
export function recoveryReport(plan: RecoveryPlan): string {
  const { state, survivors, lostMembers, partitions, unknownLogs, metadataChangedMs } = plan;
  const kept = survivors.filter(({ isLoop }) => !isLoop).map(({ record }) => record.nodeId);
  const lost = lostMembers.map(({ nodeId }) => nodeId);
  const lines = [
    `The cluster ${state.clusterId} continues with node ${kept.join(', ')}, and one replica of each partition.`,
    `Nodes that are given up and can never return with their data: ${lost.join(', ') || 'none'}.`,
    `The metadata last changed at ${new Date(metadataChangedMs).toISOString()}. Later changes of topics, settings, users and ACLs are lost.`,
  ];
  const section = (title: string, items: readonly string[]): void => {
    if (items.length > 0) lines.push('', title, ...items.map((item) => `  ${item}`));
  };
  for (const [condition, title] of CONDITIONS) {
    const hasRecords = condition !== 'lost' && condition !== 'damaged';
    const matching = partitions.filter((partition) => partition.condition === condition);
    section(
      title,
      matching.map((each) => (hasRecords ? `${nameOf(each)} ends at ${each.endOffset}` : nameOf(each))),
    );
  }
  section(
    'These partitions have open transactions. Afterwards, look for hanging ones with chronik transaction:',
    partitions.filter(({ hasOpenTransaction }) => hasOpenTransaction).map(nameOf),
  );
  section('The metadata does not know these logs. They are deleted:', unknownLogs.map(nameOf));
  return lines.join('\n');
}

function nameOf({ topic, partition }: LogId): string {
  return `${topic}-${partition}`;
}
