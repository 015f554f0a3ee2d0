/** A partition with a replica on this node, of a topic with a full-text index. */
export interface SearchablePartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The log start offset. */
  readonly from: number;
  /** The last stable offset: earlier records no longer change, but may be deleted. */
  readonly to: number;
  /** Records before this offset are in segment files. */
  readonly flushedOffset: number;
  /** The data folder of the event loop that has the replica; null for a log in memory. */
  readonly dataDir: string | null;
  /** Compaction may remove records, or may have removed some under an earlier `cleanup.policy`. */
  readonly isCompacted: boolean;
}
