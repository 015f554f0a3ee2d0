import type { UploadError } from '../../api/index.ts';
import { backoffMs } from '../../base/index.ts';
import { LogError, type Offset, type RemoteHead, type TimestampMs } from '../../log/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { firstHiddenOffset, ledgerOf } from '../../recovery-points/index.ts';
import { RemoteFormatError } from '../format/index.ts';
import { copyAppended, type Round } from './appended-segments.ts';
import { CompactedSegments } from './compacted-segments.ts';
import { HeadWriter } from './head-writer.ts';
import { IdleCheck } from './idle-check.ts';
import { rebuildContents } from './missing-manifest.ts';
import { OrphanSearch } from './orphan-search.ts';
import {
  type AgreedContents,
  awaitsFirstUpload,
  isCopiedWhole,
  mayCopy,
  type RemoteContents,
  type UploadedPartition,
  type UploadServices,
} from './types.ts';

/** Retry delay after an error that concerns this partition alone. Doubles each time. */
const RETRY_MS_MIN = 10_000;
const RETRY_MS_MAX = 3_600_000;
/** Maximum retry delay after an error of the store, which may be repaired at any time. */
const STORE_RETRY_MS_MAX = 60_000;

const NOTHING: RemoteContents = { startOffset: 0, endOffset: 0, segments: [] };

/** Uploads that the next round continues: their manifest has failed, or a restored log needs more for its first one. */
interface Uncommitted {
  /** The head, the settings and whether records could expire. After a change, the uploads begin again. */
  readonly basis: readonly unknown[];
  readonly contents: RemoteContents;
  readonly neededTo: Offset;
}

/**
 * Uploads one partition's segments to the object store and deletes expired ones there, while this node leads it in one
 * term. Each round ends with a head in the partition's log; the round's uploads count only then.
 */
export class SegmentUploader {
  readonly partition: UploadedPartition;
  readonly term: number;
  readonly #services: UploadServices;
  readonly #heads: HeadWriter;
  readonly #orphans: OrphanSearch;
  #compacted: CompactedSegments | undefined;
  #uncommitted: Uncommitted | undefined;
  /** The contents that are to replace the missing manifest of `head`. */
  #rebuilt: { readonly head: RemoteHead; readonly contents: AgreedContents } | undefined;
  readonly #idleCheck = new IdleCheck();
  /** The inputs of the last round: without a change, there is nothing to do before `#nextMs`. */
  #seen: readonly unknown[] = [];
  #nextMs: TimestampMs = 0;
  /** When `#nextMs` was computed. It does not hold if the clock has been set back since. */
  #plannedMs: TimestampMs = 0;
  #retryMs = 0;
  #failures = 0;
  #lastError: UploadError | undefined;
  /** False: rounds let nothing expire, so that uploads go on, until the settings are confirmed again. */
  #wasConfirmed = true;
  /** Set if a full store or a damaged segment may have refused an upload. The next round then only applies retention. */
  #hasUploadFailed = false;

  constructor(partition: UploadedPartition, services: UploadServices) {
    this.partition = partition;
    this.term = partition.leaderEpoch;
    this.#services = services;
    this.#heads = new HeadWriter(partition, services, () => this.#forgetUploads());
    this.#orphans = new OrphanSearch(partition, this.#heads, services);
  }

  /** Whether a round may find something to do. Costs a few comparisons. */
  get isDue(): boolean {
    const { clock } = this.#services;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#retryMs) return false;
    const wallMs = clock.wallMs();
    if (this.isFailing || !this.#heads.isSettled) return true;
    if (wallMs >= this.#nextMs || wallMs < this.#plannedMs || this.#orphans.isDue) return true;
    return this.#look().some((fact, at) => fact !== this.#seen[at]);
  }

  /** Whether the last round failed because of this partition. */
  get isFailing(): boolean {
    return this.#failures > 0;
  }

  get lastError(): UploadError | undefined {
    return this.#lastError;
  }

  /** To be called when a round failed because of this partition. `message`: undefined for a reason that is normal. */
  postpone(message: string | undefined, { isByStore = false } = {}): void {
    const { clock, random } = this.#services;
    if (message !== undefined) this.#lastError = { message, timeMs: clock.wallMs(), isCurrent: true };
    const delayMs = backoffMs(this.#failures + 1, RETRY_MS_MIN, isByStore ? STORE_RETRY_MS_MAX : RETRY_MS_MAX);
    this.#failures++;
    this.#retryMs = clock.monotonicMs() + delayMs * (0.5 + random.next() / 2);
  }

  /**
   * Runs one round; returns whether another one should follow at once. Rejects with ObjectStoreError, LogError,
   * RemoteFormatError or the signal's reason.
   */
  async run(signal: AbortSignal): Promise<boolean> {
    const { partition } = this;
    this.#seen = this.#look();
    if (!this.#heads.isSettled && !(await this.#heads.settle(signal))) return false;
    const head = partition.remoteHead;
    const { remoteEnabled, remoteDeleteOnDisable } = partition.settings;
    const isUnwanted = !remoteEnabled && remoteDeleteOnDisable;
    const hadFailed = this.#hasUploadFailed;
    const hasMore = isUnwanted ? await this.#deleteAll(head, signal) : await this.#copy(head, signal);
    // Until the uploads after a restore are complete, the objects of the lost cluster are the only copy.
    // Orphans may be what fills the store. Without a head, the search would commit an empty one, like that of a restore.
    if (this.#orphans.isDue && (!hasMore || (hadFailed && head !== undefined)))
      await this.#orphans.run(signal, () => this.#renewManifest());
    // The upload that has failed is not repeated yet.
    if (hasMore && hadFailed) return true;
    this.#failures = 0;
    if (this.#lastError?.isCurrent === true) this.#lastError = { ...this.#lastError, isCurrent: false };
    return hasMore;
  }

  #look(): readonly unknown[] {
    const { settings, remoteHead, log } = this.partition;
    const { highWatermark, logStartOffset, localStartOffset, sizeBytes } = log;
    // Compaction changes the size alone, and retention closes segments of logs without new records.
    const closed = log.extentFrom(remoteHead?.endOffset ?? 0).closed.length;
    return [settings, remoteHead, highWatermark, logStartOffset, localStartOffset, sizeBytes, closed];
  }

  async #copy(head: RemoteHead | undefined, signal: AbortSignal): Promise<boolean> {
    const { partition } = this;
    const { clock } = this.#services;
    const closeMs = mayCopy(partition.settings) ? await partition.log.closeDueSegments() : Number.POSITIVE_INFINITY;
    signal.throwIfAborted();
    const nowMs = clock.wallMs();
    this.#plannedMs = nowMs;
    const idleUntilMs = this.#idleCheck.idleUntil(partition, nowMs);
    if (idleUntilMs !== undefined && !this.#heads.needsManifest) {
      this.#nextMs = Math.min(idleUntilMs, closeMs);
      return false;
    }
    if (head === undefined || head.manifest === '') await this.#services.check.confirm(signal);
    const previous = head === undefined ? this.#empty() : await this.#readOrReplace(head, signal);
    if (previous === undefined) return true;
    const uploads = this.#heads.beginUploads(signal);
    const { settings } = partition;
    const mayExpire = this.#wasConfirmed || (await this.#confirm(settings));
    const { confirmedMs, neededFrom } = this.#services;
    const expiryLimits = mayExpire ? { nowMs: confirmedMs(), neededFrom: neededFrom(partition) } : undefined;
    uploads.areSkipped = this.#hasUploadFailed;
    this.#hasUploadFailed = false;
    let round: Round;
    try {
      if (isCopiedWhole(partition)) {
        this.#compacted ??= new CompactedSegments(partition);
        round = await this.#compacted.copy(
          previous,
          uploads,
          nowMs,
          expiryLimits,
          firstHiddenOffset(ledgerOf(previous)),
        );
        // Any manifest hides the objects from which the log was restored.
        if (round.hasMore && awaitsFirstUpload(partition)) return true;
      } else {
        this.#compacted = undefined;
        const refilledTo = awaitsFirstUpload(partition) ? partition.log.lastStableOffset : 0;
        const basis = [head, settings, mayExpire];
        if (this.#uncommitted?.basis.some((fact, at) => fact !== basis[at])) this.#uncommitted = undefined;
        const neededTo = this.#uncommitted?.neededTo ?? refilledTo;
        const begun = this.#uncommitted?.contents ?? previous;
        round = await copyAppended(partition, begun, uploads, nowMs, expiryLimits, neededTo);
        const isPartial = round.hasMore && round.contents.endOffset < neededTo;
        if (isPartial || uploads.objects.length > 0) this.#uncommitted = { basis, contents: round.contents, neededTo };
        if (isPartial) return true;
      }
    } catch (error) {
      this.#hasUploadFailed =
        error instanceof ObjectStoreError || (error instanceof LogError && error.reason === 'damaged');
      // Only a compacted log uses the uploads of a failed round later. The others would fill the store.
      if (this.#compacted === undefined && !signal.aborted) uploads.discard();
      throw error;
    } finally {
      this.#heads.note(uploads);
    }
    const hasExpired = round.contents.startOffset > Math.max(previous.startOffset, partition.log.logStartOffset);
    const mayAgree = async (): Promise<boolean> => !hasExpired || this.#confirm(settings);
    // A restore would use the manifest even without a head. The next round keeps everything, or has the new settings.
    if (!(await mayAgree())) return true;
    // A round without uploads must not pass for the first upload of a restored log.
    if (head?.manifest === '' && partition.settings !== settings) return true;
    this.#nextMs = Math.min(round.nextMs, closeMs);
    // Only a new head frees uploads whose records have expired before a manifest named them.
    const hasLeftovers = !round.hasMore && round.contents.segments.length === 0 && this.#heads.hasLooseObjects;
    if (hasLeftovers || this.#heads.needsManifest || !isSame(previous, round.contents)) {
      if (!(await this.#heads.agree(head, previous, round.contents, mayAgree, signal)))
        return this.#heads.needsManifest;
      this.#compacted?.agreed(previous, round.contents, nowMs);
    }
    // The time of the next expiry follows from the round's settings.
    if (!round.hasMore && partition.settings === settings) this.#idleCheck.note(partition, round);
    return round.hasMore;
  }

  /** Undefined if the manifest is missing, and another head was proposed for that reason. */
  async #readOrReplace(head: RemoteHead, signal: AbortSignal): Promise<AgreedContents | undefined> {
    const { partition } = this;
    const { logger, hasTakenOver } = this.#services;
    try {
      return await this.#heads.read(head, signal);
    } catch (error) {
      // For a former leader, or copied data folders, the later manifests are those of the present history.
      const mayReplace = isMissing(error) && mayCopy(partition.settings) && hasTakenOver();
      if (!mayReplace || !(await this.#heads.isLatestLeader())) throw error;
      const contents = await this.#rebuild(head, signal);
      if (contents === undefined) throw error;
      // The new head frees the uploads that no manifest names yet.
      this.#compacted = undefined;
      if (await this.#heads.agree(head, contents, contents, async () => true, signal, { isReplacement: true })) {
        logger.warn(
          { topic: partition.topic, partition: partition.partition, term: this.term },
          `replaced the missing manifest ${head.manifest} with the help of a later one: it began at offset ` +
            `${head.startOffset}, and the object store now has the records from offset ${contents.startOffset} on`,
        );
      }
      return undefined;
    }
  }

  /** See rebuildContents. Keeps the result, so that a manifest that fails does not repeat the uploads. */
  async #rebuild(head: RemoteHead, signal: AbortSignal): Promise<AgreedContents | undefined> {
    const { partition } = this;
    if (this.#rebuilt?.head === head) return this.#rebuilt.contents;
    const uploads = this.#heads.beginUploads(signal);
    this.#rebuilt = undefined;
    try {
      const contents = await rebuildContents(partition, head, this.#services, uploads, signal);
      this.#rebuilt = contents && { head, contents };
      return contents;
    } finally {
      this.#heads.note(uploads);
      if (this.#rebuilt === undefined && !signal.aborted) uploads.discard();
    }
  }

  /** Whether the settings by which a deletion was decided are still in force. */
  async #confirm(settings: UploadedPartition['settings']): Promise<boolean> {
    this.#wasConfirmed = await this.#services.confirmSettings();
    return this.#wasConfirmed && this.partition.settings === settings;
  }

  /** Deletes the objects of a partition whose topic no longer uses the store. */
  async #deleteAll(head: RemoteHead | undefined, signal: AbortSignal): Promise<boolean> {
    this.#nextMs = Number.POSITIVE_INFINITY;
    this.#plannedMs = 0;
    // Discard the state of compacted uploads: it refers to objects that are being deleted.
    this.#compacted = undefined;
    if (head === undefined || head.manifest === '') return false;
    const { settings } = this.partition;
    // This is also the way out if somebody has deleted the manifest: the search finds the other objects.
    const contents = await this.#heads.read(head, signal).catch((error) => {
      if (error instanceof RemoteFormatError || isMissing(error)) return NOTHING;
      throw error;
    });
    if (!(await this.#confirm(settings))) {
      this.#nextMs = 0;
      return false;
    }
    this.#orphans.runSoon();
    await this.#heads.clear(head, contents);
    return false;
  }

  /** An object is missing, so the next round relies on nothing that was uploaded. */
  #forgetUploads(): void {
    this.#compacted = undefined;
    this.#uncommitted = undefined;
    this.#rebuilt = undefined;
  }

  /** The next round writes the manifest again from the cache, or rebuilds it. */
  #renewManifest(): void {
    this.#heads.needsManifest = true;
    this.#nextMs = 0;
  }

  #empty(): RemoteContents {
    const { logStartOffset } = this.partition.log;
    return { ...NOTHING, startOffset: logStartOffset, endOffset: logStartOffset };
  }
}

function isMissing(error: unknown): boolean {
  return error instanceof ObjectStoreError && error.reason === 'missing';
}

function isSame(one: RemoteContents, other: RemoteContents): boolean {
  return (
    one.startOffset === other.startOffset &&
    one.endOffset === other.endOffset &&
    one.segments.length === other.segments.length &&
    one.segments.every(({ key }, at) => key === other.segments[at]!.key)
  );
}
