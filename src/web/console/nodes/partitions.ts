import { cutList, type ListQuery } from '../list.ts';
import type { ClusterSnapshot, PartitionSnapshot } from '../snapshot/index.ts';

export interface PartitionsQuery extends ListQuery {
  /** Lists only partitions with a replica on this node. */
  readonly node?: number;
  /** Lists only partitions that the node leads. */
  readonly led: boolean;
}

type Row = PartitionSnapshot & { readonly topic: string };

/** Partitions of all topics. */
export function listPartitions(snapshot: ClusterSnapshot, query: PartitionsQuery) {
  const { node, led } = query;
  const rows: Row[] = [];
  for (const { name, partitions } of snapshot.topics.values())
    for (const partition of partitions)
      if (node === undefined || (led ? partition.leader === node : partition.replicas.includes(node)))
        rows.push({ topic: name, ...partition });
  const { items, ...cut } = cutList(rows, query, ({ topic, partition }) => `${topic}-${partition}`, {
    leader: ({ leader }) => leader,
    records: ({ startOffset, endOffset }) => (endOffset ?? 0) - (startOffset ?? 0),
    sizeBytes: ({ sizeBytes }) => sizeBytes,
    messagesPerSecond: ({ topic, partition }) => snapshot.rateOf(topic, partition),
  });
  return {
    ...cut,
    partitions: items.map((row) => ({ ...row, messagesPerSecond: snapshot.rateOf(row.topic, row.partition) ?? null })),
  };
}
