import { Steps } from '../base/index.ts';
import type { MembershipConfig } from '../raft/index.ts';
import type { CheckpointContent } from './checkpoint/checkpoint-types.ts';
import type { LogContext } from './context.ts';
import { EntryReplay } from './entries/entry-replay.ts';
import type { FoundFolders } from './found-folders.ts';
import type { LogRegistry } from './log-registry.ts';
import { DirectEntryReader } from './segment/direct-entry.ts';
import { finishSwaps } from './segment/segment-names.ts';
import type { SegmentSwap } from './segment/segment-set.ts';
import { decodeWithProducers } from './snapshot/producers-json.ts';
import type { InstallImage } from './snapshot/snapshot-manifest.ts';
import { emptyLogImage, type LogImage } from './state/log-image.ts';
import { LogError, type LogId, type LogSettings, type Offset } from './types.ts';
import { UnifiedLog } from './unified-log.ts';
import { deletesRecords, FLAG_CACHING, FLAG_KEPT, FLAG_REQUESTED, type Frame, FrameType } from './wal/wal-format.ts';
import { type ReplayEnd, type ReplayTarget, replayWal } from './wal/wal-replay.ts';
import type { WalSlots } from './wal/wal-slots.ts';

/**
 * Producers loaded from the checkpoint per turn of the event loop; a log costs as much as `LOAD_COST_OF_LOG` of them.
 */
const LOAD_A_TURN = 4096;
const LOAD_COST_OF_LOG = 32;

/** Restores the logs of a node from the checkpoint and the write-ahead log. */
export class LogReplay implements ReplayTarget {
  /** Logs that were deleted after the checkpoint. */
  readonly removed: { readonly log: UnifiedLog; readonly isKept: boolean }[] = [];
  /** Whether a replayed frame has deleted or replaced records. */
  hasDeletion = false;
  readonly #context: LogContext;
  readonly #settings: LogSettings;
  readonly #logs: LogRegistry;
  readonly #folders: FoundFolders;
  readonly #directEntries: DirectEntryReader;
  /** Replay state of the logs that have entries in the write-ahead log. */
  readonly #replays = new Map<UnifiedLog, EntryReplay>();
  /** Local log starts that are not applied yet: a later snapshot in the checkpoint can have lowered the start again. */
  readonly #starts = new Map<UnifiedLog, Offset>();
  /** Logs with lower numbers are in the checkpoint, or were deleted before it. */
  #firstNewNumber = 0;

  /** Adds what it finds to `logs`, with `settings` until their owner opens them. */
  constructor(context: LogContext, settings: LogSettings, logs: LogRegistry, folders: FoundFolders) {
    this.#folders = folders;
    this.#context = context;
    this.#settings = settings;
    this.#logs = logs;
    this.#directEntries = new DirectEntryReader(context.files);
  }

  /** Size of the entries that were read from segments. */
  get directBytes(): number {
    return this.#directEntries.readBytes;
  }

  /** Loads the checkpoint and replays what follows it. Errors: DiskError, LogError('damaged'). */
  async replay(checkpoint: CheckpointContent, slots: WalSlots): Promise<ReplayEnd> {
    const { head } = checkpoint;
    await this.#load(checkpoint);
    return await replayWal(slots.disk, slots, { ...head, salt: Buffer.from(head.salt, 'hex') }, this);
  }

  /** Finishes what a crash interrupted, and commits what is known to be committed. Errors: DiskError. */
  async finish(): Promise<void> {
    const { disk, files } = this.#context;
    // First, because committed entries may be flushed immediately, which needs files with their final names.
    for (const { segments } of this.#logs.all()) {
      if (segments.all.some(({ swapNumber }) => swapNumber !== 0)) await finishSwaps(disk, files, segments);
    }
    for (const log of this.#logs.all()) {
      const damage = this.#replays.get(log)?.damage;
      log.segments.raiseStart(this.#starts.get(log) ?? 0, false);
      log.segments.finishReplay(this.#replays.get(log)?.remnantBase);
      if (damage === undefined) log.entryLog.finishReplay(log.segments.startOffset);
      else log.entryLog.failForGood(damage);
    }
    this.#replays.clear();
    this.#starts.clear();
  }

  async #load({ head, logs, damaged }: CheckpointContent): Promise<void> {
    this.#logs.nextNumber = head.nextLogNumber;
    this.#firstNewNumber = head.nextLogNumber;
    let work = 0;
    for (const image of logs) {
      this.#add(image);
      work += LOAD_COST_OF_LOG + image.producers.size;
      if (work < LOAD_A_TURN) continue;
      work = 0;
      await new Promise<void>((resolve) => this.#context.defer(resolve));
    }
    for (const { id, number } of damaged) {
      const { entryLog } = this.#add(emptyLogImage(id, number));
      entryLog.failForGood(`${entryLog.name}: its record in the checkpoint is damaged`);
    }
  }

  #add(image: LogImage): UnifiedLog {
    const folder = this.#folders.of(image, image.number);
    const log = new UnifiedLog(this.#context, image, this.#settings, folder);
    this.#logs.add(log);
    return log;
  }

  onFrame(frame: Frame, generation: number): Promise<void> | undefined {
    this.hasDeletion ||= deletesRecords(frame.type);
    if (frame.type === FrameType.Create) {
      this.#create(frame);
      return undefined;
    }
    // The write-ahead log may still have frames of a log that was deleted before the checkpoint.
    const log = this.#logs.byNumber.get(frame.logNumber);
    if (log === undefined) return undefined;
    const { entryLog, segments } = log;
    switch (frame.type) {
      case FrameType.Entry:
        this.#replayOf(log).replay(frame, generation);
        return undefined;
      case FrameType.DirectEntry:
        return this.#replayDirectEntry(log, frame, generation);
      case FrameType.HardState: {
        const hardState = { term: frame.term, vote: frame.extra, commit: frame.index };
        entryLog.restoreHardState((frame.flags & FLAG_CACHING) === 0 ? hardState : { ...hardState, isCaching: true });
        return undefined;
      }
      case FrameType.Membership:
        entryLog.restoreMembership(frame.index, parse<MembershipConfig>(frame));
        return undefined;
      case FrameType.LogStart:
        if ((frame.flags & FLAG_REQUESTED) !== 0) segments.raiseStart(frame.extra, true);
        else this.#starts.set(log, Math.max(frame.extra, this.#starts.get(log) ?? 0));
        entryLog.restoreCommit(frame.index);
        return undefined;
      case FrameType.Swap:
        segments.swap(parse<SegmentSwap>(frame));
        return undefined;
      case FrameType.Install:
        return this.#install(log, frame);
      case FrameType.Delete:
        this.#logs.remove(log);
        this.removed.push({ log, isKept: (frame.flags & FLAG_KEPT) !== 0 });
        return undefined;
    }
  }

  onDamagedFrame(frame: Frame, where: string): void {
    const log = this.#logs.byNumber.get(frame.logNumber);
    const entryLog = log?.entryLog;
    const isEntry = frame.type === FrameType.Entry || frame.type === FrameType.DirectEntry;
    if (log !== undefined && isEntry && frame.index <= log.entryLog.flushedIndex) {
      // Its segment has the entry, so only the header counts, which is intact.
      this.#replayOf(log).replay(frame, 0);
      return;
    }
    if (frame.type === FrameType.Create && entryLog === undefined && frame.logNumber >= this.#firstNewNumber) {
      const what = `the name of a new partition cannot be read in ${where}`;
      throw new LogError('damaged', `the write-ahead log is damaged: ${what}; restore the folder from a copy`);
    }
    entryLog?.failForGood(`${entryLog.name}: entry ${frame.index} is damaged in ${where}`);
  }

  #create(frame: Frame): void {
    if (this.#logs.byNumber.has(frame.logNumber) || frame.logNumber < this.#firstNewNumber) return;
    // A creation that was retried follows those of logs with higher numbers.
    this.#logs.nextNumber = Math.max(this.#logs.nextNumber, frame.logNumber + 1);
    const created = parse<LogId & Pick<LogImage, 'replicaId'>>(frame);
    this.#add(emptyLogImage(created, frame.logNumber, created.replicaId));
  }

  #replayDirectEntry(log: UnifiedLog, frame: Frame, generation: number): Promise<void> | undefined {
    const replay = this.#replayOf(log);
    // A flushed entry need not be read from its segment.
    if (frame.index > log.entryLog.flushedIndex) {
      const { segments } = log;
      return this.#directEntries.read(segments.folder, frame).then((found) => {
        if (found.batch !== undefined && !segments.replayedBases.includes(found.segmentBase))
          segments.replayedBases = [...segments.replayedBases, found.segmentBase];
        replay.replay(frame, generation, found);
      });
    }
    replay.replay(frame, generation);
    return undefined;
  }

  async #install(log: UnifiedLog, frame: Frame): Promise<void> {
    const { entryLog, segments, snapshots } = log;
    const steps = new Steps(this.#context.clock, this.#context.defer);
    const decoded = await decodeWithProducers<Omit<InstallImage, 'producers'>>(frame.payload!, steps);
    const image: InstallImage = { ...decoded.state, producers: decoded.producers };
    const start = this.#starts.get(log) ?? 0;
    this.#starts.delete(log);
    this.#replays.delete(log);
    if ((image.installCount ?? 0) > segments.installCount) {
      segments.raiseStart(start, false);
      snapshots.apply(image);
      return;
    }
    // The checkpoint already includes this snapshot, and perhaps later compactions. The entries replayed so far are
    // older than it.
    if (entryLog.lastIndex > entryLog.flushedIndex) entryLog.truncateFrom(entryLog.flushedIndex + 1);
    entryLog.restoreHardState(image.hardState);
  }

  #replayOf(log: UnifiedLog): EntryReplay {
    let replay = this.#replays.get(log);
    if (replay === undefined) {
      replay = new EntryReplay(log.entryLog);
      this.#replays.set(log, replay);
    }
    return replay;
  }
}

function parse<T>(frame: Frame): T {
  return JSON.parse(frame.payload!.toString()) as T;
}
