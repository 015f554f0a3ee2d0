import type { BackgroundScheduler, LogEvent } from '../base/index.ts';
import type { LogDamage } from './damage/types.ts';
import type { DamageReports } from './damage-reports.ts';
import type { DiskSize } from './disk/disk.ts';
import type { DiskSpace } from './disk-space.ts';
import type { LinkNote } from './link-note.ts';
import type { LogStart } from './log-start.ts';
import type { LogMetrics } from './metrics.ts';
import type { RaftLogStorage } from './raft-log-storage.ts';
import type { RecordLog } from './record-log.ts';
import type { RemoteHead } from './remote-head.ts';
import type { Pin } from './segment/pins.ts';
import type { LogExtent, SegmentsToUpload } from './segments-to-upload.ts';
import type { ProducerStateRebuild } from './state/producer-state-rebuild.ts';
import type { LeaderEpoch, LogId, LogSettings, Offset, TimestampMs, TrackedEnd } from './types.ts';

/**
 * The log of one partition: a Raft log whose data entries are Kafka record batches. Raft reads it by index,
 * Kafka's requests by offset. Both use the same entries, so fetches read what Raft committed, and nothing is
 * stored or counted twice.
 */
export interface PartitionLog extends RaftLogStorage, RecordLog {
  /** The partition's contents in the object store: reads and look-ups below `localStartOffset` go there. */
  readonly remoteHead: RemoteHead | undefined;
  /** The newest note of a link in the log, and the newest that is committed. */
  readonly linkNote: LinkNote | undefined;
  readonly committedLinkNote: LinkNote | undefined;
  /** Starts to load records that only the object store has, for a `read` that follows. See RemoteSegments.prepare. */
  prepareRead(offset: Offset, bytesMax: number): Promise<void> | undefined;
  /**
   * The closed segments from `from` on whose records are committed and belong to no open transaction. `withOpen`: also
   * the records behind them up to there, whose segment is still open. Rejects with LogError.
   */
  copySegments(from: Offset, withOpen?: boolean): Promise<SegmentsToUpload>;
  /** Closes the open segment if it has records, so that it can be copied. Rejects with LogError. */
  closeSegment(): Promise<void>;
  /**
   * Closes the segments that are full, or have been open for `segment.ms`. Otherwise that waits for the next flush,
   * which a quiet log may never need. Resolves with the time at which the open one is due. Rejects with LogError.
   */
  closeDueSegments(): Promise<TimestampMs>;
  /** Compaction may have removed records of this node before this offset, and none from it on. */
  readonly compactedTo: Offset;
  /** Changes whenever compaction, a repair or a snapshot replaces segments. It survives restarts. */
  readonly revision: string;
  /** Whether the node has an object store. */
  readonly hasStore: boolean;
  /** The leader epochs of the records in [from, to), as in RemoteHead. */
  epochsIn(from: Offset, to: Offset): readonly (readonly [LeaderEpoch, Offset])[];
  /** Size of the segments with records at or behind `offset`. */
  extentFrom(offset: Offset): LogExtent;
  /** Size on this node. */
  readonly sizeBytes: number;
  readonly segmentCount: number;
  /** Records before it are in segments, if they are on this node. */
  readonly flushedOffset: Offset;
  /** Compaction has run up to this offset; 0 if it never has. */
  readonly cleanOffset: Offset;
  readonly settings: LogSettings;
  /**
   * Duration of the newest compaction, and of the newest read that was not served from memory; -1 if there was none.
   */
  readonly lastCompactionMs: number;
  readonly lastReadMs: number;
  /**
   * Checks about `bytesMax` more bytes of the segments that this process has not created or checked since
   * `dueBeforeMs`, oldest first. Returns the number of bytes checked; 0 when nothing is left. Rejects with LogError;
   * after damage or 'io-error', the next call with the same `dueBeforeMs` continues with the next segment.
   */
  verifySome(bytesMax: number, dueBeforeMs?: TimestampMs): Promise<number>;
  /** Whether the log is in use, and this process has created or checked all its segments. Only then is damage known. */
  readonly isChecked: boolean;
  /** Resolves once compaction changes no segment until the pin is released. */
  holdCompaction(): Promise<Pin>;
  readonly damage: LogDamage;
  /**
   * The last index that the state of the log includes, and the first offset beyond its transactions and start. After a
   * crash or a snapshot, that covers committed entries which the log has yet to get. No batch may take their place.
   */
  readonly trackedEnd: TrackedEnd;
  /** Undefined unless the state may include entries that the log lacks. Only for a log that no Raft node uses. */
  beginProducerRebuild(): ProducerStateRebuild | undefined;
  /** Takes the log offline as damaged, from the next checkpoint on also after restarts. `event`: for its log line. */
  markDamaged(message: string, event?: LogEvent): void;
  /** Takes the log offline as diverged, until the next start. Nothing rebuilds or cleans it. */
  halt(message: string): void;
  /** Sets the function that is called when retention or a deletion of records has raised the log start. */
  setStartListener(listener: () => void): void;
  /** See LogManagerOptions.commitsLogStart. */
  readonly commitsStart: boolean;
  /** The highest log start that the group has committed, as far as this replica knows. */
  readonly committedStart: LogStart | undefined;
  /** Sets the function with which retention asks the group for a new log start. Only a leader acts on it. */
  setStartProposer(propose: (offset: Offset) => void): void;
  /** Whether a write of this node has just found no room, so that a new entry would fail too. */
  readonly isDiskFull: boolean;
  updateSettings(settings: LogSettings): void;
}

/** Returns the settings that are in force for a log; undefined if nothing may be deleted from it. */
export type SettingsOf = (id: LogId) => (LogSettings & RecordsNeeded) | undefined;

interface RecordsNeeded {
  /** Retention and compaction leave the records from here on alone, unless the disk is short of space. */
  readonly neededFrom?: Offset;
}

/** All logs of a node, which share one write-ahead log. */
export interface LogManager {
  /** Paces the background work of this event loop, until `close`. */
  readonly background: BackgroundScheduler;
  /** Opens the log that the start has found, or creates it with `replicaId`. The same LogId returns the same object. */
  open(id: LogId, settings: LogSettings, replicaId?: number): Promise<PartitionLog>;
  /**
   * Makes releases up to 0.4 refuse the data folder before they change it. Rejects with DiskError; a later checkpoint
   * does it then.
   */
  excludeRelease4(): Promise<void>;
  readonly excludesRelease4: boolean;
  /** Raises the data folder to version 4, which release 0.5 refuses. Enables `.entries` files and `LogChanges` records. */
  excludeRelease5(): Promise<void>;
  readonly excludesRelease5: boolean;
  /** Deletes the log at once, and its files after fileDeleteDelayMs. */
  delete(id: LogId): Promise<void>;
  /**
   * Like `delete`, where only the program's own judgement says that the log is not needed: its folder is kept for a day,
   * unless the disk needs the room. `reason` is for the server's log, as in "it is damaged".
   */
  giveUp(id: LogId, reason: string): Promise<void>;
  /** Logs found on disk at the start, which the owner must open or delete. */
  readonly found: readonly LogId[];
  /** Opened logs by `logKey(id)`. */
  readonly logs: ReadonlyMap<string, PartitionLog>;
  /**
   * Undefined: append now. Otherwise the memory is full of entries that are not flushed, or that must still be sent to
   * a peer that keeps up: accept no more requests until the promise resolves. `append` never refuses entries for lack
   * of memory, so the limit depends on callers asking first.
   */
  waitForRoom(): Promise<void> | undefined;
  /** Backpressure for replicated entries: all peers together may send `budgetBytes` between two checks for room. */
  readonly followerMemory: { readonly budgetBytes: number; waitForRoom(): Promise<void> | undefined };
  /** Leaders are granted nothing, because a flush must make room first. */
  readonly isFollowerMemoryFull: boolean;
  /** Unflushed entries are close to the limit of the memory tail, at which producers are blocked. */
  readonly isBacklogged: boolean;
  readonly metrics: LogMetrics;
  readonly space: DiskSpace;
  /** Undefined unless the write-ahead log has a folder of its own. */
  readonly walDiskSize: DiskSize | undefined;
  readonly damage: DamageReports;
  /** Grows with each durable write, also across restarts. Undefined if writes are not synced. */
  readonly walSequence: number | undefined;
  /**
   * The numbers of the WAL commit that writes wait for, and of the oldest pending operation on the data disk. Each is
   * undefined if there is none. While the commit waits for a checkpoint, the first changes as long as the disk works.
   */
  readonly awaitedDiskWork: readonly (number | undefined)[];
  /** Writes a checkpoint now. Rejects with DiskError. */
  checkpoint(): Promise<void>;
  /**
   * Sets the function that is called before each round of retention or compaction. It resolves with undefined if the
   * settings may be outdated; the round then deletes no record. Nor does a round that begins before this call.
   * Logs that are not opened are never cleaned. `confirmedMs`: nothing expires by a later time than this.
   */
  setCurrentSettings(current: () => Promise<SettingsOf | undefined>, confirmedMs?: () => TimestampMs): void;
  /** Applies retention and compaction to all logs now, without waiting for their timers. */
  runPeriodicTasks(): Promise<void>;
  /** Like `runPeriodicTasks`, but with the settings that the logs have. Seals the open segments first, and compacts however little is dirty. */
  cleanUp(): Promise<void>;
  /** Flushes, writes a checkpoint and closes all files. */
  close(): Promise<void>;
}
