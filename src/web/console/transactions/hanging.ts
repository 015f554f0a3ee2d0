import { type KafkaClient, openProducers, withoutMirrors } from '../../../client/index.ts';
import type { ClusterSnapshot } from '../snapshot/index.ts';
import { type OpenPartition, openPartitions, type Transactions } from './open-transactions.ts';

/** An open transaction in a partition that no coordinator will end. */
interface HangingTransaction extends OpenPartition {
  readonly producerId: number;
  readonly transactionalId: string | null;
}

/**
 * Finds hanging transactions, with one request to each leader. `olderThanMs` is the minimum time since the last write,
 * because a coordinator and its partitions can disagree briefly.
 */
export async function findHanging(
  client: KafkaClient,
  snapshot: ClusterSnapshot,
  { open, idle }: Transactions,
  olderThanMs: number,
): Promise<HangingTransaction[]> {
  const partitions = [...snapshot.topics.values()].flatMap(({ name: topic, partitions: all }) =>
    all.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition })),
  );
  if (partitions.length === 0) return [];
  const nowMs = Date.now();
  const coordinated = new Set(
    open.flatMap(({ producerId, partitions: mine }) =>
      mine.map(({ topic, partition }) => `${producerId}:${topic}:${partition}`),
    ),
  );
  const ids = new Map([...open, ...idle].map(({ producerId, transactionalId }) => [producerId, transactionalId]));
  const hanging = openPartitions(await openProducers(client, partitions), snapshot)
    .filter(
      ({ producerId, topic, partition, lastWriteMs }) =>
        nowMs - lastWriteMs > olderThanMs && !coordinated.has(`${producerId}:${topic}:${partition}`),
    )
    .map((each) => ({ ...each, transactionalId: ids.get(each.producerId) ?? null }));
  return withoutMirrors(client, hanging);
}
