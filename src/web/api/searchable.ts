/** A partition with a replica on this node, of a topic with a full-text index. */
export interface SearchablePartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The log start offset. */
  readonly from: number;
  /** The last stable offset: nothing before it changes any more, except that it is deleted. */
  readonly to: number;
  /** Records before this offset are in segment files. */
  readonly flushedOffset: number;
  /** Compaction may remove any record. */
  readonly isCompacted: boolean;
}
