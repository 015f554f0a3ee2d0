/**
 * Limits that real use reaches and short simulated runs do not. They are no settings: a server always has these values,
 * and only the simulator passes others. A limit that it does not vary is a constant beside its code.
 */
export const DEFAULT_LIMITS = {
  // Log
  /** Default of `LogManagerOptions.raftOnlyEntriesMax`. */
  raftOnlyEntriesMax: 1_000,
  /** Default of `LogManagerOptions.openFilesMax`. */
  openFilesMax: 512,
  /** Limits the size of a write to the WAL, so that an acknowledgement waits no more than a few milliseconds for it. */
  walCommitFramesMax: 16_384,
  /** Owners of WAL frames that are notified in a short turn of the event loop. A new topic can have thousands, which then elect leaders and commit. */
  walOwnersPerTurn: 32,
  /** Time from a deletion until the WAL's copies of the records are erased, so that related deletions share the work. */
  walErasureDelayMs: 30_000,
  /** Least time between two such erasures, each of which costs a checkpoint and a write of the whole WAL. */
  walErasureIntervalMs: 600_000,
  /** Free places that the array of a memory tail may keep, beyond three for each of its entries. */
  tailFreePlacesMax: 1024,
  /** Logs that compaction prepares together, because a checkpoint must follow before any of them is compacted. */
  compactionLogsPerCheckpoint: 16,
  /** Compacted batches are collected into writes of this size. */
  compactionWriteBytes: 1 << 20,
  /** A step of compaction ends after this many units, one for each record and one for each 256 bytes. */
  compactionStepUnits: 1_000,
  /** Aborted transactions that are packed together. Looking one up unpacks this many, which takes some microseconds. */
  abortedRangesPerBlock: 256,
  /** Stable transactions behind an open one that are kept before the list is tidied. */
  stableTransactionsMax: 64,
  /** At least this many changes of producers since the last checkpoint are tracked one by one. */
  producerChangesMin: 16,
  /** Producers in one record of a checkpoint, which is encoded in one turn of the event loop. */
  checkpointProducersPerRecord: 512,
  /** Logs that a checkpoint visits in one turn of the event loop. */
  checkpointLogsPerTurn: 256,
  /** Checkpoints are appended to the file until they outgrow both the first one in it and this size. */
  checkpointAppendedBytesMin: 1 << 20,
  /** Shorter lists are cheaper to repeat in each checkpoint than to remember, for each of thousands of quiet logs. */
  checkpointLongItemsMin: 6,
  /** Minimum number of logs flushed per WAL file; keeps carried entries from accumulating. */
  flushedLogsMin: 32,
  /** An `.entries` file is not worth its syncs for less. That is one upload, or a dozen elections. */
  entriesFileBytesMin: 192,
  /** Index rows that are read and cached together. A search in a full segment reads at most a dozen such pages. */
  indexPageRows: 128,
  /** A longer start of a segment without index rows is indexed, instead of being walked by each reader. It is one read. */
  unindexedBytesMax: 1 << 20,
  /**
   * An open segment stores its new index rows whenever its size passes a multiple of this. So a crash leaves at most this
   * much without rows, and quiet partitions have no second file to sync.
   */
  indexStoreStepBytes: 1 << 20,
  /** Positions remembered for each log, so that as many sequential readers can continue without an index lookup. */
  readCursorsMax: 16,
  /** Positions remembered for each log, so that as many peers can continue reading without an index lookup. */
  entryPlacesMax: 8,

  // Replication
  /** Bytes of a snapshot that a follower asks for in one call. */
  snapshotPieceBytes: 1 << 20,
  /** Snapshots that a node fetches at a time, for each of throttled moves, other moves, and the rest. */
  snapshotFetchesAtOnce: 4,
  /**
   * Snapshots that are kept for followers at a time, for all groups together. Each prevents the deletion of its files.
   */
  snapshotOffersMax: 32,
  /** The stored commit index of a leader is at most about this many entries behind. */
  commitHintEntries: 100,
  /** Messages that are kept for one group that this node has not opened yet; further ones are dropped. */
  heldMessagesMax: 64,
  /** Concurrent reads of old entries from disk, of up to 1 MiB each. */
  entryLoadsAtOnce: 16,
  /** Replicas that are opened in one turn of the event loop while the code for it is not compiled yet. */
  firstOpeningsPerTurn: 4,
  /** Time between two heartbeats for each active group that the node leads. Keeps them at about 3 % of a core. */
  heartbeatMsPerGroup: 4,
  /** Bytes per second that each event loop may copy for moves, however many share the limit. */
  moveShareBytesMin: 1 << 20,
  /** Default of `TransportLimits.callsMax`. */
  peerCallsMax: 64,

  // Cluster and metadata
  /** Fewer new partitions are opened without a pace, since they delay other clients for only a moment. */
  pacedReplicasMin: 64,
  /** Partitions in one `leaders-changed` event of a snapshot. */
  leadersPerEvent: 500,
  /** Events in one batch of a snapshot of the metadata. */
  metadataSnapshotBatchEvents: 500,
  /** Bytes of `__meta` that one read asks for. */
  metadataReadBytes: 1_048_576,

  // Coordinators
  /**
   * Limit for the records of several writes in one batch: building a larger batch would block the event loop for too
   * long.
   */
  coordinatorBatchRecordsMax: 1_000,
  /** Bytes that one read asks for while a coordinator loads its partition. */
  coordinatorReadBytes: 1 << 20,
  /** Markers in one WriteTxnMarkers request; further ones wait for the next. */
  markersPerRequestMax: 1_000,

  // Object store
  /** This many objects of a size are merged into one. */
  mergedObjectsMin: 8,
  /** Objects in one round of uploads. They are committed before more begin, so that they need not be repeated. */
  uploadRoundObjectsMax: 64,
  /** Objects that one request to the store deletes. */
  objectRemovalBatchMax: 1_000,
} as const;

export type Limits = { readonly [Name in keyof typeof DEFAULT_LIMITS]: number };
