import {
  allTransactions,
  type DescribedTransaction,
  type KafkaClient,
  type OpenProducer,
  openProducers,
  partitionKey,
  type TopicPartition,
  transactionStates,
} from '../../../client/index.ts';
import type { ClusterSnapshot } from '../snapshot/index.ts';

/** A partition to which an open transaction has written. */
export interface OpenPartition extends TopicPartition {
  readonly startOffset: number;
  readonly lastWriteMs: number;
  /** Whether this is the partition's oldest open transaction, at whose start `read_committed` consumers stop. */
  readonly isHoldingBack: boolean;
  /** Records from the transaction's start to the end of the partition. */
  readonly records: number | null;
  /** Groups that have reached the transaction's start, where `read_committed` consumers wait. */
  readonly waitingGroups: readonly string[];
}

interface OpenTransaction extends Omit<DescribedTransaction, 'partitions'> {
  readonly coordinator: number;
  readonly partitions: readonly OpenPartition[];
}

export interface Transactions {
  readonly open: readonly OpenTransaction[];
  /** Transactional ids without an open transaction. */
  readonly idle: readonly { readonly transactionalId: string; readonly state: string; readonly producerId: number }[];
  /** Nodes that did not respond. */
  readonly silent: readonly string[];
}

/** All transactions. Asks each coordinator once about its open ones, and the leaders of their partitions. */
export async function readTransactions(client: KafkaClient, snapshot: ClusterSnapshot): Promise<Transactions> {
  const { transactions, silent } = await allTransactions(client);
  const isOpen = (state: string): boolean => state === 'ONGOING' || state.startsWith('PREPARE');
  const byNode = Map.groupBy(
    transactions.filter(({ state }) => isOpen(state)),
    ({ node }) => node,
  );
  const described = await Promise.all(
    [...byNode].map(async ([node, listed]) => {
      const broker = snapshot.brokers.find(({ nodeId }) => nodeId === node);
      if (broker === undefined) return [];
      const ids = listed.map(({ transactionalId }) => transactionalId);
      const states = await transactionStates(await client.broker(broker), ids);
      return states.map((each) => ({ ...each, coordinator: node }));
    }),
  );
  // A transaction may have ended between the requests.
  const open = described.flat().filter(({ openMs }) => openMs !== null);
  const partitions = new Map(open.flatMap((each) => each.partitions).map((each) => [partitionKey(each), each]));
  const producers = partitions.size === 0 ? [] : await openProducers(client, [...partitions.values()]);
  const places = openPartitions(producers, snapshot);
  return {
    open: open
      .map((each) => ({
        ...each,
        partitions: places.filter(({ producerId }) => producerId === each.producerId),
      }))
      .sort((a, b) => b.openMs! - a.openMs!),
    idle: transactions
      .filter(({ state }) => !isOpen(state))
      .map(({ transactionalId, state, producerId }) => ({ transactionalId, state, producerId })),
    silent,
  };
}

/** The effect of open transactions on each partition's consumers. `producers`: all of each partition, oldest first. */
export function openPartitions(
  producers: readonly OpenProducer[],
  snapshot: ClusterSnapshot,
): (OpenPartition & { readonly producerId: number })[] {
  const oldest = new Map<string, number>();
  for (const each of producers) {
    const key = partitionKey(each);
    oldest.set(key, Math.min(each.startOffset, oldest.get(key) ?? Number.POSITIVE_INFINITY));
  }
  return producers.map(({ topic, partition, startOffset, lastWriteMs, producerId }) => {
    const end = snapshot.topics.get(topic)?.partitions.find((each) => each.partition === partition)?.endOffset;
    const isHoldingBack = oldest.get(partitionKey({ topic, partition })) === startOffset;
    return {
      topic,
      partition,
      startOffset,
      lastWriteMs,
      producerId,
      isHoldingBack,
      records: end == null ? null : Math.max(0, end - startOffset),
      waitingGroups: isHoldingBack ? readersAt(snapshot, { topic, partition }, startOffset) : [],
    };
  });
}

function readersAt(snapshot: ClusterSnapshot, { topic, partition }: TopicPartition, offset: number): string[] {
  return snapshot
    .readersOf(topic)
    .filter(({ partitions }) =>
      partitions.some((each) => each.partition === partition && (each.committed ?? -1) >= offset),
    )
    .map(({ group }) => group);
}
