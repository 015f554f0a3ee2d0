import { counted } from '../../base/index.ts';
import type { PlannedPartition, RecoveryPlan, ReplicaCondition } from '../../cluster/index.ts';
import { isTrue } from '../../config/index.ts';
import type { LogId } from '../../log/index.ts';
import { coordinatorTopics, TRANSACTION_STATE } from '../../metadata/index.ts';
import type { LogEndings } from './log-endings.ts';

/** The worst first. */
const CONDITIONS: readonly (readonly [ReplicaCondition | 'cached', string])[] = [
  ['lost', 'No replica has survived. These partitions restart empty:'],
  ['damaged', 'The only surviving replica is damaged. These partitions stay offline:'],
  ['behind', 'The newest intact replica was not in sync. Records from these offsets on are lost:'],
  ['in-sync', 'The surviving replica was in sync at that time. Records from these offsets on, if any, are lost:'],
  ['cached', 'All replicas have survived, but with write.caching. Records from these offsets on, if any, are lost:'],
  ['complete', 'All replicas have survived. These partitions lose nothing:'],
];

/** Describes what a recovery keeps and what it may lose. */
export function recoveryReport(plan: RecoveryPlan, endings: LogEndings): string {
  const { state, survivors, lostMembers, partitions, unknownLogs, metadataChangedMs } = plan;
  const kept = survivors.filter(({ isLoop }) => !isLoop).map(({ record }) => record.nodeId);
  const lost = lostMembers.filter(({ owner }) => owner === undefined).map(({ nodeId }) => nodeId);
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
    const matching = partitions.filter(
      (each) => conditionOf(each) === condition && (condition !== 'complete' || each.damage === undefined),
    );
    // The offsets of the coordinators' partitions mean nothing to a user, and would bury the topics.
    const named = matching.filter(({ topic }) => !coordinatorTopics.has(topic));
    const counts = Map.groupBy(matching, ({ topic }) => topic);
    section(title, [
      ...named.map((each) => (hasRecords ? `${nameOf(each)} ends at ${each.endOffset}` : nameOf(each))),
      ...[...counts]
        .filter(([topic]) => coordinatorTopics.has(topic))
        .map(([topic, some]) => `${counted(some.length, 'partition')} of ${topic}`),
    ]);
  }
  section(
    'The newest replica of these partitions is damaged, and the others lack part of the damaged segment. Any others are deleted, so copy them first. Afterwards, chronik topic skip-damage gives up the damaged records:',
    partitions.flatMap((each) => (each.damage === undefined ? [] : [`${nameOf(each)} on ${each.damage}`])),
  );
  section(
    'These transactions are open, and no surviving record proves a commit. They are aborted, even if their producer has committed them:',
    transactionsOf(endings, false),
  );
  section(
    'These transactions are open, and their coordinator has stored a commit. They are committed:',
    transactionsOf(endings, true),
  );
  if (partitions.some(({ topic }) => topic === TRANSACTION_STATE)) {
    lines.push('', 'All transactional ids are deleted. Restart their producers, which then get new producer ids.');
  }
  section(
    'Clients may have read lost records of these partitions. So that they skip no new ones, the offsets continue later:',
    [...endings].flatMap(([partition, { continuesAt }]) =>
      continuesAt === undefined ? [] : [`${nameOf(partition)} continues at ${continuesAt}`],
    ),
  );
  section(
    'These topics are tiered. Uploads beyond the end of a partition are deleted, so copy them first if you need them:',
    state.topics().flatMap(({ name, configs }) => (isTrue(configs.get('remote.storage.enable')) ? [name] : [])),
  );
  section('The metadata does not know these logs. They are deleted:', unknownLogs.map(nameOf));
  return lines.join('\n');
}

function conditionOf({ condition, wasCaching }: PlannedPartition): ReplicaCondition | 'cached' {
  return condition === 'complete' && wasCaching === true ? 'cached' : condition;
}

function transactionsOf(endings: LogEndings, areCommitted: boolean): readonly string[] {
  return [...endings].flatMap(([partition, { transactions }]) =>
    transactions
      .filter(({ commits }) => commits === areCommitted)
      .map(({ producer: { currentTxnStartOffset, producerId }, transactionalId }) => {
        const id = transactionalId === undefined ? '' : `, transactional id ${JSON.stringify(transactionalId)}`;
        return `${nameOf(partition)} from ${currentTxnStartOffset}, producer ${producerId}${id}`;
      }),
  );
}

function nameOf({ topic, partition }: LogId): string {
  return `${topic}-${partition}`;
}
