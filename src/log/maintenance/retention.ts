import type { DiskSpace } from '../disk-space.ts';
import { isFatal, unlessFull } from '../errors.ts';
import { LogError, type Offset } from '../types.ts';
import type { UnifiedLog } from '../unified-log.ts';
import type { CleanupBaseline } from './cleanup-baseline.ts';
import type { DelayedRemovals } from './delayed-removals.ts';
import type { Flusher } from './flusher.ts';
import { planRetention, type RetentionFacts } from './retention-plan.ts';
import { closeDeleted, closeExpired, hasDeletedEnd, mayHaveToClose } from './segment-closing.ts';
import { type SweepOptions, sweep } from './stray-files.ts';

export interface RetentionOptions extends SweepOptions {
  readonly flusher: Flusher;
  readonly removals: DelayedRemovals;
  readonly space: DiskSpace;
}

/** Removes the oldest segments of a log when they are too old or too large (Kafka's retention.ms, retention.bytes). */
export class Retention {
  readonly #options: RetentionOptions;

  constructor(options: RetentionOptions) {
    this.#options = options;
  }

  /**
   * Removes what has expired; without `baseline`, only files without readable records. `isAlone`: does not leave the log
   * start to the leader. Errors: DiskError, LogError.
   */
  async apply(log: UnifiedLog, baseline: CleanupBaseline | undefined, isAlone = false): Promise<void> {
    const { writer, flusher } = this.#options;
    // One file that cannot be removed must not stop retention.
    const cleanupError = await this.#removeLeftovers(log).catch((error: unknown) => {
      if (isFatal(error)) throw error;
      return error;
    });
    try {
      await log.applyCommittedStart();
      if (baseline !== undefined) await this.#expire(log, baseline, isAlone);
      if (hasDeletedEnd(log)) await flusher.maintain(log, () => unlessFull(closeDeleted(log, writer)));
      await this.#forgetRaftOnlyEntries(log);
      await unlessFull(this.#storeSideFiles(log));
    } finally {
      // Even the frame of a new start may find no room until this is done.
      await this.#removeDead(log);
    }
    if (cleanupError !== undefined) throw cleanupError;
  }

  /** Removes the files of failed and interrupted changes. */
  async #removeLeftovers(log: UnifiedLog): Promise<void> {
    const { flusher, space } = this.#options;
    const { segments, owner, snapshots } = log;
    try {
      await owner.resolveInDoubtSegments();
      await snapshots.expireKeptFiles(space.lacksRoomFor(0));
    } finally {
      if (segments.mayHaveStrays) await flusher.maintain(log, () => sweep(this.#options, log));
    }
  }

  async #removeDead(log: UnifiedLog): Promise<void> {
    const { writer, flusher, removals, space } = this.#options;
    const { segments } = log;
    if (segments.dead().length === 0) return;
    // A replay may need segments that were written since the last checkpoint. A full disk has no room for another
    // checkpoint: then only the older ones are removed.
    const isCheckpointDue = segments.dead().some((segment) => writer.isReferenced(segment));
    if (isCheckpointDue && space.flushError === undefined) await unlessFull(flusher.checkpoint());
    await log.owner.dropDead();
    if (!space.lacksRoomFor(0)) return;
    // If this has freed enough, the next logs keep their local copies.
    await removals.hurry();
    await space.measure();
  }

  async #forgetRaftOnlyEntries({ segments, owner }: UnifiedLog): Promise<void> {
    const { writer, space } = this.#options;
    // This frees no space, so the extra runs for a full disk leave the entries to their readers.
    if (space.isShort || space.flushError !== undefined) return;
    if (segments.open === undefined || !writer.rollPolicy.isFullOfRaftOnlyEntries(segments.open)) return;
    await owner.forgetRaftOnlyEntries();
  }

  /** Flushes do this for the open segment. Others need it after an upgrade, a snapshot or a repair. */
  async #storeSideFiles({ segments, owner }: UnifiedLog): Promise<void> {
    const { writer, space } = this.#options;
    for (const segment of segments.all)
      if (!space.isShort && writer.sideFiles.isDue(segment)) await owner.storeSideFiles(segment);
  }

  async #expire(log: UnifiedLog, baseline: CleanupBaseline, isAlone: boolean): Promise<void> {
    const { writer, flusher, space } = this.#options;
    // Under load, each turn in the queue waits for a flush or a checkpoint, which adds up over all logs.
    if (mayHaveToClose(log, baseline.nowMs))
      await flusher.maintain(log, () => unlessFull(closeExpired(log, writer, baseline.nowMs)));
    // A committed head has deleted these records, whatever the settings are now.
    const expiredTo = startWithoutExpired(log);
    if (expiredTo > log.localStartOffset) await log.expireBefore(expiredTo);
    const wanted = planRetention(factsOf(log, space, isAlone), baseline);
    if (wanted === undefined) return;
    if (wanted.reliesOnStore && (await log.stored.areMissing(wanted.start))) {
      const advice = 'Is its disk mounted, and does object.store.url name the same store on all nodes?';
      throw new LogError('busy', `the object store of this node lacks the uploads of ${log.entryLog.name}. ${advice}`);
    }
    // Settings and segments may have changed while the store was asked.
    const plan = planRetention(factsOf(log, space, isAlone), baseline, wanted.start);
    if (plan?.proposes) log.proposeStart?.(plan.start);
    if (!plan?.deletesNow) return;
    await log.owner.ifUnchanged(log.owner.view(), async () => {
      if (plan.isFinal) await log.deleteRecordsBefore(plan.start);
      await log.expireBefore(plan.start);
    });
  }
}

function factsOf(log: UnifiedLog, space: DiskSpace, isAlone: boolean): RetentionFacts {
  const { sizeBytes, logStartOffset, flushedOffset, hasStore, beginsInStore, commitsStart } = log;
  const { settings, all, startOffset, compactedTo } = log.segments;
  const { head, beginAt } = log.entryLog.state.remote;
  return {
    settings,
    segments: all,
    sizeBytes,
    startOffset,
    logStartOffset,
    flushedOffset,
    compactedTo,
    head: log.remoteHead,
    servedByStoreTo: Math.max(head?.endOffset ?? 0, beginAt),
    hasStore,
    beginsInStore,
    commitsStart,
    isAlone,
    disk: { isShort: space.lacksRoomFor(0), isFull: space.isFull },
  };
}

/** The log start without the segments that retention has removed from the object store. */
function startWithoutExpired({ segments, remoteHead, flushedOffset, committedOffset }: UnifiedLog): Offset {
  if (remoteHead === undefined) return 0;
  const first = segments.all.find(({ sealed, nextOffset }) => !sealed || nextOffset > remoteHead.startOffset);
  return Math.min(first?.baseOffset ?? flushedOffset, remoteHead.startOffset, committedOffset);
}
