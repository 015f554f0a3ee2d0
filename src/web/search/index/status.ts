/** The index of a topic on this node. */
export interface IndexStatus {
  readonly sizeBytes: number;
  readonly indexedRecords: number;
  /** Records that are not in the index yet. Searches scan them. */
  readonly lagRecords: number;
}
