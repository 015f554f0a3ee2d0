import type { Clock, Limits, Random } from '../base/index.ts';
import type { Disk } from './disk/disk.ts';
import type { FileCache } from './disk/file-cache.ts';
import type { ReadBuffers } from './disk/read-buffers.ts';
import type { DiskSpace } from './disk-space.ts';
import type { EntryLogContext } from './entries/types.ts';
import type { DelayedRemovals } from './maintenance/delayed-removals.ts';
import type { MaintainedLog } from './maintenance/maintained-log.ts';
import type { LogMetrics } from './metrics.ts';
import type { LogManagerOptions } from './options.ts';
import type { IndexCache } from './segment/index-cache.ts';
import type { ReadAhead } from './segment/read-ahead.ts';
import type { SegmentWriter } from './segment/segment-writer.ts';
import type { ProducerLimit } from './state/producer-limit.ts';
import type { TailBudget } from './tail/tail-budget.ts';
import type { LogError } from './types.ts';

/** Services and settings that all logs of a node share. */
export interface LogContext extends EntryLogContext {
  readonly disk: Disk;
  readonly space: DiskSpace;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: LogMetrics;
  readonly files: FileCache;
  readonly readBuffers: ReadBuffers;
  readonly readAhead: ReadAhead;
  readonly indexCache: IndexCache;
  readonly budget: TailBudget;
  readonly producerLimit: ProducerLimit;
  readonly writer: SegmentWriter;
  readonly removals: DelayedRemovals;
  readonly openRemote: LogManagerOptions['openRemote'];
  /** See Flusher.maintain. */
  maintain<T>(log: Pick<MaintainedLog, 'entryLog'>, job: () => Promise<T>): Promise<T>;
  /** Writes a checkpoint, in the maintenance queue. */
  checkpoint(): Promise<void>;
  /** Resolves when all frames that were written are on disk, also with sync off. */
  syncWal(): Promise<void>;
  /** See LogManagerOptions. */
  commitsLogStart(): boolean;
  /** A deletion of records is durable on this node, or a snapshot has failed, so files can be removed. */
  onDeleted(logNumber: number): void;
  /** Called after a disk error that leaves the contents of the disk unknown; stops the node. */
  onFatal(error: LogError): void;
  /** The log may have entries to flush. Called for every commit, so it must be cheap. */
  onFlushable(log: MaintainedLog): void;
  readonly limits: Limits;
}
