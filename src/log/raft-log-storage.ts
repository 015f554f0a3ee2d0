import type { SharedBuffer } from '../base/index.ts';
import type { Entry, HardState, Index, MembershipConfig, ReplicaId, Term } from '../raft/index.ts';
import type { LogError, LogId, Offset, TimestampMs } from './types.ts';

/** Consecutive entries of all kinds. Their data are views, valid until `release`, which must be called exactly once. */
export interface EntriesRead {
  readonly entries: readonly Entry[];
  release(): void;
}

/**
 * Receives the progress of appends, in their order and never from within `append`. One call can cover several appends:
 * all up to `durableAppend`.
 */
export interface LogProgress {
  /** All entries up to and including `index` (of `term`) were handed to the operating system: they survive kill -9. */
  onWritten(index: Index, term: Term): void;
  /** All entries up to and including `index` (of `term`) are on disk, or sync is off: they survive a power loss. */
  onDurable(index: Index, term: Term): void;
  /**
   * A write failed (disk full, I/O error, damage). Appends that were not durable will not become durable, and the log
   * has already removed their uncommitted entries. The owner drops all pending appends and tells its Raft node
   * (`onStorageFailed`), whatever its role. After `resume`, a new Raft node can continue with this log.
   */
  onFailed(error: LogError): void;
}

export interface AppendOptions {
  /**
   * The log keeps entries that lie in this buffer there, instead of copying them, so nobody may change them any more.
   * The caller holds the buffer during the call.
   */
  readonly memory?: SharedBuffer | undefined;
  /**
   * True: the write waits within the limits of the log's `writeCaching` setting, if it has that. Any other write of the
   * log, and `flushCached`, end the wait.
   */
  readonly mayWait?: boolean;
}

export interface SnapshotSegment {
  readonly baseOffset: Offset;
  readonly sizeBytes: number;
}

/** The log up to one index, for another node. Its files are kept until `release`, which must be called exactly once. */
export interface LogSnapshot {
  /** Last included entry, and its term. */
  readonly index: Index;
  readonly term: Term;
  /** The membership as of `index`. */
  readonly membership: MembershipConfig;
  /** Everything that `installSnapshot` needs, except the bytes of the segments. */
  readonly manifest: Buffer;
  readonly segments: readonly SnapshotSegment[];
  /** A copy of [position, position + length) of a segment. Errors: LogError('io-error' | 'damaged' | 'closed'). */
  read(segment: number, position: number, length: number): Promise<Buffer>;
  /** Allows retention and compaction to remove the files. */
  release(): void;
}

/** A snapshot that is being received. The log stays in use meanwhile; a crash before `finish` leaves it unchanged. */
export interface SnapshotInstall {
  readonly index: Index;
  readonly term: Term;
  readonly membership: MembershipConfig;
  readonly segments: readonly SnapshotSegment[];
  /** The log start that the group has committed, by an entry of its own or with a head; 0 if it commits none. */
  readonly committedStart: Offset;
  /**
   * Writes the next piece of a segment. The pieces of a segment come in order and without gaps, segments in any order.
   * A segment is checked after its last piece. Errors: LogError('damaged') if it does not match the manifest (only
   * `abort` is possible then), 'disk-full', 'io-error'.
   */
  write(segment: number, position: number, bytes: Buffer): Promise<void>;
  /**
   * Replaces the whole log and its hard state by the snapshot and `hardState`, durably and atomically. No append may be
   * made before it has resolved. The snapshot's index must be above the log's commit index. Rejects with LogError: the
   * log is unchanged then, and the snapshot must be received again.
   */
  finish(hardState?: HardState): Promise<void>;
  /**
   * Batches of interrupted copies that may be the beginning of a segment. The caller has the sender confirm them, and
   * passes them to `write`.
   */
  kept(segment: number): AsyncIterable<Buffer>;
  /** Size of what interrupted copies have left. That room becomes free as the segments are completed in order. */
  readonly keptBytes: number;
  /** Cancels, and keeps what was written for the next snapshot. Does nothing after `finish` was called. */
  suspend(): Promise<void>;
  /** Cancels, and removes what was written. Does nothing after `finish` was called. */
  abort(): Promise<void>;
}

/**
 * The log of a partition as Raft uses it: entries by index, hard state, membership and snapshots. The data of its
 * entries are Kafka record batches, which `RecordLog` reads by offset.
 */
export interface RaftLogStorage {
  readonly id: LogId;
  /** Given when the log was created. Unreliable in a log with a `failure`. */
  readonly replicaId: ReplicaId;
  /** The error that took this partition offline; reads and writes fail with it. */
  readonly failure: LogError | undefined;
  readonly hardState: HardState;
  /** The newest hard state on disk: the same object that was appended, so that the owner can tell which one it is. */
  readonly durableHardState: HardState;
  /** First index that can be read as an entry. Those below were deleted, compacted or installed from a snapshot. */
  readonly firstIndex: Index;
  /** 0 for an empty log. */
  readonly lastIndex: Index;
  readonly lastTerm: Term;
  /** Last index that is on disk. */
  readonly durableIndex: Index;
  readonly commitIndex: Index;
  /** Number (see `append`) of the newest append that is on disk together with all before it. */
  readonly durableAppend: number;
  /** Term of the entry at an index in [firstIndex - 1, lastIndex]; undefined outside. */
  termAt(index: Index): Term | undefined;
  /**
   * Consecutive entries of all kinds in [from, to), up to `bytesMax` but at least one: synchronously if they are in
   * memory, else from segments. May end before `to` at the end of a segment. Throws LogError('offset-out-of-range')
   * below firstIndex: the reader needs a snapshot then.
   */
  entries(from: Index, to: Index, bytesMax: number): Promise<EntriesRead> | EntriesRead;
  /**
   * As `entries` if `from` is in memory, else undefined; for `Storage.entries` of a Raft node. Unflushed entries are
   * always in memory, others while there is room. The bytes can be reused after the next change of the log, unless
   * `hold` keeps them.
   */
  entriesInMemory(from: Index, to: Index, bytesMax: number): readonly Entry[] | undefined;
  /**
   * Keeps the bytes of `entries`, which come from `entriesInMemory` or `propose`, until the returned function is called. Undefined
   * if none of them needs that.
   */
  hold(entries: readonly Entry[]): (() => void) | undefined;
  /**
   * First entry that must still be sent to a peer that keeps up; 0: none. Entries from here on stay in memory,
   * and `waitForRoom` delays producers instead, as long as the peer makes progress. Has no effect if the entry
   * has left memory.
   */
  peerNextIndex: Index;
  /**
   * True while no majority can commit the newest entries. They stay in memory, but producers of other logs do not wait
   * for it. Covers the entries that are in the log when it is set, so set it again from time to time.
   */
  lacksQuorum: boolean;
  /** Counts the unflushed entries towards the memory of this node's producers, as in a log that was just opened. */
  countAsLeader(): void;
  /**
   * Counts the unflushed entries towards `LogManager.followerMemory`; call it again when the commit index has advanced.
   * Leaders wait only for logs that are `isWorking`, since the others may never be flushed.
   */
  countAsFollower(isWorking: boolean): void;
  /** Index of the first entry in memory; lastIndex + 1 if there is none. */
  readonly memoryFrom: Index;
  /**
   * Appends entries, a new hard state, or both. Returns the number of the append; the listener receives the progress.
   *
   * Entries are contiguous. If the first index is at or below lastIndex, the log is truncated from there first;
   * truncating at or below the commit index fails an assertion. Data entries already have their final baseOffset and
   * partitionLeaderEpoch, and their CRC is not checked again. After a crash, the hard state is never there without the
   * first of the entries.
   *
   * Numbers increase; an append of nothing returns the previous number. An append is durable when `durableAppend` has
   * reached its number. So the owner completes the work of its Raft node in order, up to `durableAppend`: on each
   * `onDurable`, and immediately after an append of nothing.
   */
  append(entries: readonly Entry[], hardState?: HardState, options?: AppendOptions): number;
  /**
   * As `append`, for the next batch of a leader, whose epoch is the entry's term. Returns the entry in memory, for the
   * Raft node. From time to time, the commit index is stored with it. The log must not have failed.
   */
  propose(batch: Buffer, memory: SharedBuffer | undefined, mayWait: boolean, nowMs: TimestampMs): Entry;
  /** Number of the newest append. */
  readonly lastAppend: number;
  /** Size of the entries above the commit index. */
  readonly uncommittedBytes: number;
  /**
   * After `onFailed` with 'disk-full': writes what is missing on disk, including entries that the other replicas
   * committed meanwhile. Resolves when the whole log is durable, so that a new Raft node can use it. Rejects with
   * LogError('disk-full') while there is no room; try again after a second.
   */
  resume(): Promise<void>;
  /**
   * Raises the commit index (never lowers it), and with it highWatermark and lastStableOffset. `index` refers to an
   * entry that is in the log now, not to one that a waiting append or snapshot will replace it with.
   */
  commitTo(index: Index): void;
  /**
   * Raises highWatermark and lastStableOffset to include the entries up to `index`, which a majority has in memory. They
   * go back only if these entries are truncated.
   */
  exposeTo(index: Index): void;
  /** Starts to write the appends that wait because of `mayWait`. */
  flushCached(): void;
  /** When the latest batch was appended, on the wall clock. Undefined if none was since the node's start. */
  readonly lastBatchMs: number | undefined;
  /** Whether the node's memory for entries is full, so that producers or leaders wait for its disk. */
  readonly isMemoryFull: boolean;
  /** Sets the receiver of progress: the replica that owns the log. Replaces the previous one. */
  setProgressListener(listener: LogProgress): void;
  /** The last applied membership, which survives restarts. Empty until it is first set, and in logs of release 0.1. */
  readonly membership: MembershipConfig;
  /** Index of the entry or snapshot that it comes from; 0 while there is none. */
  readonly membershipIndex: Index;
  /**
   * Stores the membership that results from the ConfChange at `index`; it is written with the next commit. `index` is
   * committed and not below membershipIndex.
   */
  setMembership(index: Index, membership: MembershipConfig): void;
  /**
   * All ConfChange entries above `index` that were not truncated, even if their segments are deleted. `index` is not
   * below membershipIndex. Always in memory.
   */
  confChangesAfter(index: Index): readonly Entry[];
  /** Copies of all ConfChange entries from firstIndex on, oldest first. Needs no read from the disk. */
  confChangeHistory(): readonly Entry[];
  /**
   * Exports the log for another node, up to some index at or above firstIndex - 1 and membershipIndex. Rejects with
   * LogError('busy') before the first commit, and while `setMembership` has not been called for a committed ConfChange.
   * `isWhole`: with all committed entries that are durable here, and not only those in segments.
   */
  exportSnapshot(isWhole?: boolean): Promise<LogSnapshot>;
  /** Keeps retention and compaction from the entries from `from` on, until the returned function is called once. */
  keepEntries(from: Index): () => void;
  /**
   * Begins to replace the whole log by another node's snapshot; one at a time. Rejects with LogError('damaged') if the
   * manifest is invalid.
   */
  installSnapshot(manifest: Buffer): Promise<SnapshotInstall>;
}
