import type { Clock, Lane } from '../../base/index.ts';
import type { CheckpointWriter } from '../checkpoint/checkpoint-writer.ts';
import type { Disk } from '../disk/disk.ts';
import type { LogMetrics } from '../metrics.ts';
import type { SegmentWriter } from '../segment/segment-writer.ts';
import type { LogError } from '../types.ts';
import type { WalSlots } from '../wal/wal-slots.ts';
import type { MaintainedLog } from './maintained-log.ts';

export const CHECKPOINTS_PER_WAL = 4;
/**
 * Files that are synced at the same time, by the number of WAL files that were filled meanwhile. Few at first, since they
 * occupy the I/O threads that acknowledgements wait for. But with a full WAL, these would wait for the whole checkpoint.
 */
const SYNCS_AT_ONCE = [2, 16, 16, 16, 64];
/** The limit in long turns of the event loop, in which most syncs have ended and only wait for their callback. */
const SYNCS_AT_ONCE_MAX = 256;
/** The scheduler counts at most this for a sync. With many files, their syncs share the bytes between two checkpoints. */
const SYNC_COST_BYTES_MAX = 256 << 10;

export interface CheckpointerOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly metrics: LogMetrics;
  readonly writer: SegmentWriter;
  readonly syncLane: Lane;
  /** See BackgroundScheduler. */
  readonly turnFactor: () => number;
  readonly slots: WalSlots;
  readonly checkpoints: CheckpointWriter;
  readonly salt: Buffer;
  readonly logs: ReadonlyMap<number, MaintainedLog>;
  /** A checkpoint is due each time this many WAL files were filled. */
  readonly slotsPerCheckpoint: number;
  readonly slotBytes: number;
  /** Generation of the WAL file that is being written. */
  readonly walGeneration: () => number;
  /** Sequence number of the next WAL commit. */
  readonly walSequence: () => number;
  readonly nextLogNumber: () => number;
}

/**
 * Writes checkpoints of all logs, and frees the WAL files that they cover.
 *
 * Flushes go on meanwhile. That is safe because of the order: a checkpoint first takes the state of each log, then syncs
 * all files that were written so far, and only then writes its end record. A later flush only adds bytes behind the
 * recorded sizes, and the WAL files with its entries stay.
 */
export class Checkpointer {
  readonly #options: CheckpointerOptions;
  readonly #failure: () => LogError | undefined;
  #oldestGeneration: number;
  /** Generation of the WAL file in which the last checkpoint began. */
  #lastGeneration: number;
  /** Written directly to segments since then. */
  #directBytes = 0;
  /** `#uncoveredSlots` when it ended. */
  #slotsAtEnd = 0;

  /** `failure`: the error that has stopped the node, if any. */
  constructor(options: CheckpointerOptions, failure: () => LogError | undefined) {
    this.#options = options;
    this.#failure = failure;
    this.#lastGeneration = options.walGeneration();
    this.#oldestGeneration = this.#lastGeneration;
  }

  /** At least one WAL file is filled between two checkpoints, so that other jobs get their turn. */
  get isDue(): boolean {
    const slots = this.#uncoveredSlots;
    return slots >= this.#options.slotsPerCheckpoint && slots > this.#slotsAtEnd;
  }

  /** Whether as much was written since the last checkpoint as the WAL holds. A replay takes all of it into memory. */
  get isOverdue(): boolean {
    return this.#uncoveredSlots >= CHECKPOINTS_PER_WAL * this.#options.slotsPerCheckpoint;
  }

  /** What was written since the last checkpoint began, counted in WAL files. */
  get #uncoveredSlots(): number {
    const { slotBytes, walGeneration } = this.#options;
    return walGeneration() - this.#lastGeneration + Math.floor(this.#directBytes / slotBytes);
  }

  /** Generation of the oldest WAL file that a replay needs. */
  get oldestGeneration(): number {
    return this.#oldestGeneration;
  }

  /** The replay had to read WAL files from `generation` on. */
  noteFound(generation: number): void {
    this.#lastGeneration = generation;
    this.#oldestGeneration = generation;
  }

  /** Counts bytes written directly to segments: they fill no WAL files, but a replay must read them too. */
  noteDirectWrite(bytes: number): void {
    this.#directBytes += bytes;
  }

  /** Call this only within the maintenance queue. `isAwaited`: by the WAL, or a stop. Errors: DiskError, LogError. */
  async write(isAwaited: () => boolean): Promise<void> {
    const { disk, clock, metrics, writer, slots, salt, logs, walGeneration, walSequence, nextLogNumber } =
      this.#options;
    if (!disk.persistent) return;
    const started = { ms: clock.monotonicMs(), generation: walGeneration(), directBytes: this.#directBytes };
    const covered = writer.sealedReferenced();
    // Everything that becomes durable from here on is in this WAL file or a later one, so the states of the logs need
    // not be from the same moment.
    let { generation } = started;
    const nextSequence = walSequence();
    await this.#options.checkpoints.write(
      logs,
      ({ entryLog }) => {
        generation = Math.min(generation, entryLog.oldestGeneration() ?? generation);
      },
      (logCount) => {
        const firstSequence = slots.firstSequenceOf(generation);
        const head = {
          salt: salt.toString('hex'),
          // Without a file of that generation, only future commits are needed.
          generation: firstSequence === undefined ? generation + 1 : generation,
          firstSequence: firstSequence ?? nextSequence,
          nextLogNumber: nextLogNumber(),
          closedAtSequence: walSequence(),
          logCount,
        };
        return { head, ready: this.#sync(isAwaited) };
      },
    );
    writer.noteCheckpointed(covered);
    await slots.recycleBelow(generation);
    this.#oldestGeneration = generation;
    this.#lastGeneration = started.generation;
    this.#directBytes -= started.directBytes;
    this.#slotsAtEnd = this.#uncoveredSlots;
    metrics.checkpointCount++;
    metrics.checkpointMsTotal += clock.monotonicMs() - started.ms;
  }

  async #sync(isAwaited: () => boolean): Promise<void> {
    const { writer, syncLane, slotBytes, slotsPerCheckpoint, turnFactor } = this.#options;
    const costBytes = (count: number): number =>
      Math.min(SYNC_COST_BYTES_MAX, (slotBytes * slotsPerCheckpoint) / count);
    const before = this.#uncoveredSlots;
    const usual = (): number =>
      (isAwaited() ? undefined : SYNCS_AT_ONCE[this.#uncoveredSlots - before]) ?? SYNCS_AT_ONCE.at(-1)!;
    const atOnce = (): number => Math.min(SYNCS_AT_ONCE_MAX, usual() * turnFactor());
    await writer.unsynced.sync(atOnce, (count) => syncLane.take(costBytes(count)));
    // The checkpoint depends on frames written before it, such as the entry of an applied membership.
    await this.#options.slots.sync();
    // A flush may have failed to sync a folder meanwhile. A second sync succeeds then, but proves nothing.
    const failure = this.#failure();
    if (failure !== undefined) throw failure;
  }
}
