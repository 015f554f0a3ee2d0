// What a client was told can be true before every other client sees it. These functions wait for the difference.
import { isEnding } from '../../coordinator/index.ts';
import type { TopicImage } from '../../metadata/index.ts';
import type { Partition } from '../../replication/index.ts';
import { type PartitionName, partitionName } from './clients/partition-items.ts';
import type { LogEnds } from './clients/readers.ts';
import type { Ends } from './clients/starts.ts';
import type { TestNodes } from './nodes.ts';

const TRANSACTIONS = '__transaction_state';

/** The leader of each partition of a topic, by its newest epoch; undefined where no running node leads. */
export function leadersOf(nodes: TestNodes, topic: TopicImage): (Partition | undefined)[] {
  return topic.partitions.map(({ partition }) => {
    const replicas = nodes.servers.flatMap(({ partitions }) => partitions.get(topic.name, partition) ?? []);
    const leaders = replicas.filter(({ topicId, status }) => topicId === topic.id && status.isLeader);
    return leaders.sort((a, b) => b.status.leaderEpoch - a.status.leaderEpoch)[0];
  });
}

/** The topics of clients, as any running node knows them. */
export function userTopics(nodes: TestNodes): TopicImage[] {
  const all = nodes.servers.flatMap(({ parts }) => parts.node.metadata.topics());
  return [...new Map(all.map((topic) => [topic.id, topic])).values()].filter(({ internal }) => !internal);
}

export function endsOf(nodes: TestNodes, isWanted = (_topic: string) => true): Ends {
  const leaders = userTopics(nodes)
    .filter(({ name }) => isWanted(name))
    .flatMap((topic) => leadersOf(nodes, topic).flatMap((leader) => leader ?? []));
  return new Map(
    leaders.map(({ topic, partition, status: { highWatermark, lastStableOffset } }) => [
      partitionName(topic, partition),
      { highWatermark, lastStableOffset },
    ]),
  );
}

/** No reader can be beyond these offsets. All replicas count, since a partition may have no leader. */
export function logEndsOf(nodes: TestNodes): LogEnds {
  const ends = new Map<PartitionName, number>();
  for (const { name, partitions } of userTopics(nodes))
    for (const { partition } of partitions) {
      const offsets = nodes.servers.map((server) => server.partitions.get(name, partition)?.status.logEndOffset ?? 0);
      ends.set(partitionName(name, partition), Math.max(...offsets));
    }
  return ends;
}

/** Says which coordinators are not ready, if any. Lists of groups and transactions would leave out theirs. */
export function missingCoordinators(nodes: TestNodes, kind: 'groups' | 'transactions'): string | undefined {
  const topic = kind === 'groups' ? '__consumer_offsets' : TRANSACTIONS;
  const count = Math.max(...nodes.servers.map(({ parts }) => parts.node.metadata.topic(topic)?.partitions.length ?? 0));
  const serving = nodes.servers.flatMap(({ parts }) =>
    parts.coordinators[kind].runtime.serving().map(({ partition }) => partition.partition),
  );
  return new Set(serving).size >= count ? undefined : `not all partitions of ${topic} have a coordinator`;
}

/** Names a transaction whose end is decided while its markers are missing, in `topic` or in any. */
export function endingTransaction(nodes: TestNodes, topic?: string): string | undefined {
  for (const { parts } of nodes.servers)
    for (const { core } of parts.coordinators.transactions.runtime.serving())
      for (const id of core.unfinished.keys()) {
        const transaction = core.transactions.get(id);
        if (transaction !== undefined && isEnding(transaction) && (!topic || transaction.partitions.has(topic)))
          return `the transaction of ${id} is still ending`;
      }
  return undefined;
}

/**
 * Returns a look for `waitUntil`, which is satisfied once readers see all writes and commits that have returned by
 * now. A write with acks=1 returns before its replication, and a commit before its markers.
 */
export function unsettledWrites(nodes: TestNodes, isWanted: (topic: string, partition: number) => boolean) {
  const ends = new Map<string, number>();
  const settled = new Set<string>();
  const look = (topic: string, name: string, leader: Partition | undefined): string | undefined => {
    if (leader === undefined) return `${name} has no leader`;
    const { highWatermark, lastStableOffset, logEndOffset } = leader.status;
    if (!ends.has(name)) ends.set(name, logEndOffset);
    const end = Math.min(ends.get(name)!, logEndOffset);
    if (highWatermark < end) return `${name} is replicated up to ${highWatermark} of ${end}`;
    if (lastStableOffset >= end) return undefined;
    return missingCoordinators(nodes, 'transactions') ?? endingTransaction(nodes, topic);
  };
  return (): string | undefined => {
    for (const topic of userTopics(nodes))
      for (const [partition, leader] of leadersOf(nodes, topic).entries()) {
        const name = partitionName(topic.name, partition);
        const seen = settled.has(name) || !isWanted(topic.name, partition) ? undefined : look(topic.name, name, leader);
        if (seen !== undefined) return seen;
        if (isWanted(topic.name, partition)) settled.add(name);
      }
    return undefined;
  };
}
