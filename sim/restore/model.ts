/** What the clients have written and were told; nothing in it comes from a copy. */

export interface ModelRecord {
  readonly offset: number;
  readonly key: string;
  readonly value: string | null;
  readonly timestampMs: number;
  readonly transaction: ModelTransaction | undefined;
}

export interface ModelTransaction {
  readonly producerId: number;
  outcome: 'open' | 'committed' | 'aborted';
  /** Its records in each partition, and the offset of its marker there; Infinity while it is open. */
  readonly parts: Map<ModelPartition, { readonly offsets: number[]; markerOffset: number }>;
}

export interface ModelPartition {
  readonly topic: ModelTopic;
  readonly partition: number;
  readonly records: ModelRecord[];
  /** The offset that the group has committed. */
  committed: number | undefined;
}

/** One generation of a topic. */
export interface ModelTopic {
  readonly name: string;
  readonly id: string;
  readonly partitions: ModelPartition[];
  policy: string;
  wasCompacted: boolean;
}

/** The offsets of a partition at one moment, as its leader tells them. */
export interface Bounds {
  readonly startOffset: number;
  readonly stableOffset: number;
  readonly highWatermark: number;
}

export function isCommitted({ transaction }: ModelRecord): boolean {
  return transaction === undefined || transaction.outcome === 'committed';
}
