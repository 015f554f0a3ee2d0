import { type Clock, type Lane, type Limits, type Random, Steps, withTimeout } from '../../base/index.ts';
import { Codecs } from '../../codecs/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import { DiskError } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import type { DiskSpace } from '../disk-space.ts';
import type { CleanupBaseline } from '../maintenance/cleanup-baseline.ts';
import type { Flusher } from '../maintenance/flusher.ts';
import type { MaintenanceSettings } from '../options.ts';
import type { Segment } from '../segment/segment.ts';
import type { SegmentWriter } from '../segment/segment-writer.ts';
import { LogError, type Offset } from '../types.ts';
import type { UnifiedLog } from '../unified-log.ts';
import { asIs, BatchCompactor } from './batch-compactor.ts';
import { BatchRecords } from './batch-records.ts';
import { dirtiness, groupsToMerge, isDue, type Plan, planOf } from './compaction-plan.ts';
import { OffsetMap } from './offset-map.ts';
import { SegmentOutput } from './segment-output.ts';
import { passThrough, StepPace } from './segment-pass.ts';

/** Longest wait of a rewritten segment for readers of the old ones. Other logs are not compacted meanwhile. */
const READERS_WAIT_MS = 30_000;
const STOP_CHECK_MS = 100;
const WHAT = 'compaction';
const NO_ROOM = 'the disk has no room for the compacted copy of a segment; add space, or move partitions away';

/** A compacted segment before its first batch. */
const EMPTY = {
  sizeBytes: 0,
  maxTimestamp: -1,
  maxTimestampOffset: -1,
  firstTimestamp: -1,
  compacted: true,
  lostEntries: false,
};

export interface CompactorOptions {
  readonly files: FileCache;
  readonly writer: SegmentWriter;
  readonly flusher: Flusher;
  readonly lane: Lane;
  readonly space: DiskSpace;
  readonly codecs: Codecs | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly settings: () => MaintenanceSettings;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  /** Runs an action for a log unless it is deleted, and reports an error instead of rejecting. */
  readonly guard: (log: UnifiedLog, what: string, action: () => Promise<void>) => Promise<void>;
  readonly limits: Limits;
}

/**
 * Log compaction: keeps the last value of each key, every record's offset, and the order (Kafka's LogCleaner). Reads
 * and rewrites 1 MiB at a time, with turns of the event loop in between; `SegmentOwner` applies each
 * result. A pass ends where its memory for keys is full, even within a segment, and the next one
 * continues there.
 */
export class Compactor {
  readonly #options: CompactorOptions;
  readonly #pace: StepPace;
  readonly #codecs: Codecs;
  #isStopped = false;
  /** The log that is being rewritten. */
  #current: UnifiedLog | undefined;

  constructor(options: CompactorOptions) {
    this.#options = options;
    this.#codecs = options.codecs ?? new Codecs();
    this.#pace = new StepPace(options.clock, options.defer, options.lane, () => this.#throwIfStopped(), options.limits);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Compacts the logs that need it, the dirtiest first, until none needs it or makes progress. */
  async compactAll(baselines: ReadonlyMap<UnifiedLog, CleanupBaseline>, ignoresRatio = false): Promise<void> {
    for (let due = await this.#dueOf(baselines.keys(), ignoresRatio); due.length > 0;) {
      // A pass can end before the end of a log.
      const again: UnifiedLog[] = [];
      const count = this.#options.limits.compactionLogsPerCheckpoint;
      for (let from = 0; from < due.length && !this.#isStopped; from += count) {
        again.push(...(await this.#compactSome(due.slice(from, from + count), baselines)));
      }
      due = this.#isStopped ? [] : await this.#dueOf(again, ignoresRatio);
    }
  }

  /** Logs that need compaction by their settings: first those with overdue records, then by their dirty part. */
  async #dueOf(logs: Iterable<UnifiedLog>, ignoresRatio: boolean): Promise<readonly UnifiedLog[]> {
    const { clock, defer } = this.#options;
    const steps = new Steps(clock, defer);
    const due: { readonly log: UnifiedLog; readonly urgency: number }[] = [];
    for (const log of logs) {
      if (steps.isOver) await steps.next();
      const { settings } = log.segments;
      if (!settings.cleanupCompact || log.owner.isPinned || log.entryLog.removed || log.failure !== undefined) continue;
      const { ratio, isOverdue } = dirtiness(log, clock.wallMs());
      if (ratio === 0 || (ratio < settings.minCleanableDirtyRatio && !isOverdue && !ignoresRatio)) continue;
      due.push({ log, urgency: isOverdue ? 1 + ratio : ratio });
    }
    return due.sort((left, right) => right.urgency - left.urgency).map(({ log }) => log);
  }

  /** Returns the logs that made progress. */
  async #compactSome(
    logs: readonly UnifiedLog[],
    baselines: ReadonlyMap<UnifiedLog, CleanupBaseline>,
  ): Promise<readonly UnifiedLog[]> {
    const { flusher, clock, guard } = this.#options;
    const covered = new Set<Segment>();
    for (const log of logs) {
      await guard(log, WHAT, async () => {
        await flusher.maintain(log, () => this.#seal(log));
        const { committedOffset } = baselines.get(log)!;
        for (const segment of log.owner.view()) if (segment.nextOffset <= committedOffset) covered.add(segment);
      });
    }
    const plan = (log: UnifiedLog): Plan => planOf(log, baselines.get(log)!.nowMs, covered);
    if (logs.every((log) => plan(log).segments.length === 0)) return [];
    // Replay replaces the segments that the checkpoint names, so it must name the current ones before files change.
    let hasCheckpoint = false;
    await guard(logs.find(({ entryLog }) => !entryLog.removed) ?? logs[0]!, WHAT, async () => {
      await flusher.checkpoint();
      hasCheckpoint = true;
    });
    const compacted: UnifiedLog[] = [];
    for (const log of logs) {
      if (this.#isStopped || !hasCheckpoint) break;
      const { cleanOffset } = log.segments;
      const startedMs = clock.monotonicMs();
      await guard(log, WHAT, () => this.#compact(log, plan(log)));
      if (log.segments.cleanOffset === cleanOffset) continue;
      log.lastCompactionMs = clock.monotonicMs() - startedMs;
      compacted.push(log);
    }
    return compacted;
  }

  async #compact(log: UnifiedLog, plan: Plan): Promise<void> {
    log.isBeingCompacted = true;
    this.#current = log;
    try {
      await this.#rewriteLog(log, plan);
    } finally {
      log.isBeingCompacted = false;
      this.#current = undefined;
    }
  }

  /** Errors: DiskError, LogError. */
  async #rewriteLog(log: UnifiedLog, plan: Plan): Promise<void> {
    const nowMs = this.#options.writer.nowMs();
    const { segments } = log;
    if (plan.segments.length === 0) return;
    segments.forgetCleanedTransactions();
    const { latest, endOffset } = await this.#mapKeys(log, plan);
    const mayBeginInStore = (): boolean => log.beginsInStore || log.startMayFall;
    const beginsInStore = mayBeginInStore();
    const compactor = new BatchCompactor({
      latestOffsetOf: (bytes, from, to) => latest.get(bytes, from, to),
      endOffset,
      pace: this.#pace,
      codecs: this.#codecs,
      isAborted: (producerId, offset) => log.entryLog.state.transactions.isAborted(producerId, offset),
      beginsInStore,
      nowMs,
      confirmedMs: plan.confirmedMs,
      deleteRetentionMs: segments.settings.deleteRetentionMs,
    });
    // After a change of the policy, segments can leave the node during the pass.
    const isAllowed = (): boolean =>
      !log.owner.isPinned && segments.settings.cleanupCompact && (beginsInStore || !mayBeginInStore());
    let read = plan.segments.filter((segment) => segment.baseOffset < endOffset);
    for (const group of groupsToMerge(read, segments.settings)) {
      this.#throwIfStopped();
      const isApplied = await log.owner.rewrite({
        // Records are removed because of newer ones in the segments that follow.
        read,
        count: group.length,
        changes: { ...EMPTY, nextOffset: group[0]!.baseOffset, lastIndex: group.at(-1)!.lastIndex },
        write: (target) => this.#write(log, group, compactor, target),
        whenReady: () => this.#awaitReaders(log),
        isAllowed,
        // A clean offset above 0 tells the receiver of a snapshot that the log is compacted, also after an interrupted pass.
        cleanOffset: group.length === read.length ? endOffset : Math.max(1, segments.cleanOffset),
      });
      if (!isApplied) return;
      read = read.slice(group.length);
    }
  }

  /** Waits a while for uploads and snapshots: a pass that one of them ends must begin again at the first segment. */
  async #awaitReaders({ owner }: UnifiedLog): Promise<void> {
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + READERS_WAIT_MS;
    while (owner.isPinned && clock.monotonicMs() < untilMs) {
      this.#throwIfStopped();
      await withTimeout(clock, STOP_CHECK_MS, owner.nextRelease(), () => {});
    }
  }

  /**
   * Seals the open segment if its records have waited longer than the settings allow, so that they can be compacted.
   */
  async #seal(log: UnifiedLog): Promise<void> {
    await this.#options.writer.flush(log);
    const { open } = log.segments;
    if (open !== undefined && isDue(log, this.#options.writer.nowMs())) await this.#options.writer.roll(log);
  }

  /** Finds the last offset of each key in the dirty part, up to `endOffset`, where memory may be full. */
  async #mapKeys(log: UnifiedLog, plan: Plan): Promise<{ latest: OffsetMap; endOffset: Offset }> {
    const { files, random, settings } = this.#options;
    const { cleanOffset, segments } = plan;
    // The offsets may jump further than the map can express.
    const from = Math.max(cleanOffset, segments.find(({ nextOffset }) => nextOffset > cleanOffset)!.baseOffset);
    const latest = new OffsetMap(from, segments.at(-1)!.nextOffset - from, settings().cleanerKeysBytesMax, random);
    const { transactions } = log.entryLog.state;
    let fullAt: Offset | undefined;
    const mapBatch = (batch: Buffer): Promise<void> | undefined => {
      if (fullAt !== undefined || batchHeader.lastOffset(batch, 0) < cleanOffset) return undefined;
      if (batchHeader.isControl(batch, 0)) return undefined;
      const isTransactional = batchHeader.isTransactional(batch, 0);
      const [producerId, baseOffset] = [batchHeader.exactProducerId(batch, 0), batchHeader.baseOffset(batch, 0)];
      if (isTransactional && transactions.isAborted(producerId, baseOffset)) return undefined;
      return new BatchRecords(batch, this.#codecs, this.#pace).scan(({ bytes, keyFrom, keyTo, offset }) => {
        if (keyFrom === -1 || offset < cleanOffset || fullAt !== undefined) return undefined;
        const { usedRegions } = latest;
        if (!latest.put(bytes, keyFrom, keyTo, offset)) fullAt = offset;
        return latest.usedRegions > usedRegions ? this.#pace.turn() : undefined;
      });
    };
    for (const segment of segments) {
      if (segment.nextOffset <= cleanOffset) continue;
      await passThrough(files, segment, this.#pace, mapBatch);
      if (fullAt !== undefined) return { latest, endOffset: fullAt };
    }
    return { latest, endOffset: segments.at(-1)!.nextOffset };
  }

  /** Writes what is kept of `group` to `target`. */
  async #write(log: UnifiedLog, group: readonly Segment[], compactor: BatchCompactor, target: Segment): Promise<void> {
    const { files, space } = this.#options;
    const output = new SegmentOutput(target, log.segments.settings.indexIntervalBytes, this.#options.limits);
    await files.use(target.path, { create: true }, async (file) => {
      for (const segment of group) {
        await passThrough(files, segment, this.#pace, async (batch) => {
          // The last batch stays until another follows: readers need it to reach the end of the log.
          const isEnd = batchHeader.lastOffset(batch, 0) + 1 === log.committedOffset;
          const compacted = (await compactor.compact(batch)) ?? (isEnd ? asIs(batch) : undefined);
          if (compacted === undefined) return;
          if (!space.claim(compacted.bytes.length)) throw new DiskError('ENOSPC', NO_ROOM);
          await output.add(file, compacted);
        });
      }
      await output.finish(file);
    });
  }

  #throwIfStopped(): void {
    if (this.#isStopped) throw new LogError('closed', 'the log is being closed');
    // The deletion waits for the end of the pass.
    this.#current?.entryLog.throwIfRemoved();
  }
}
