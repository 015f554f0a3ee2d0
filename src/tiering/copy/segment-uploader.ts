import type { CopyError } from '../../api/index.ts';
import { backoffMs } from '../../base/index.ts';
import { firstHiddenOffset, type Ledger, ledgerOf } from '../../copies/index.ts';
import { LogError, type Offset, type RemoteHead, type TimestampMs } from '../../log/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import {
  decodeManifest,
  encodeManifest,
  manifestKey,
  type ObjectWriter,
  partitionPrefix,
  RemoteFormatError,
  type RemoteManifest,
} from '../format/index.ts';
import { hasObject } from '../read/store-presence.ts';
import { copyAppended, type Round } from './appended-segments.ts';
import { CompactedSegments } from './compacted-segments.ts';
import { extendLedger } from './copy-ledger.ts';
import { IdleCheck } from './idle-check.ts';
import { rebuildContents } from './missing-manifest.ts';
import type { UnneededObject } from './object-removals.ts';
import { findOrphans, headForOrphans } from './orphans.ts';
import { epochsOf } from './remote-epochs.ts';
import {
  type AgreedContents,
  awaitsFirstUpload,
  type CopiedPartition,
  type CopyServices,
  isCopiedWhole,
  mayCopy,
  type RemoteContents,
} from './types.ts';
import { Uploads } from './uploads.ts';

/** When a new leader looks for orphans: late writes of its predecessor have ended by then. */
const FIRST_SEARCH_MS = 10 * 60_000;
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
  readonly partition: CopiedPartition;
  readonly term: number;
  readonly #services: CopyServices;
  #compacted: CompactedSegments | undefined;
  #uncommitted: Uncommitted | undefined;
  /** The contents that are to replace the missing manifest of `head`. */
  #rebuilt: { readonly head: RemoteHead; readonly contents: AgreedContents } | undefined;
  readonly #idleCheck = new IdleCheck();
  /** Objects that were stored in this term, or that an earlier manifest names: unneeded if the newest one does not. */
  readonly #loose = new Map<string, UnneededObject>();
  /** The inputs of the last round: without a change, there is nothing to do before `#nextMs`. */
  #seen: readonly unknown[] = [];
  #nextMs: TimestampMs = 0;
  /** When `#nextMs` was computed. It does not hold if the clock has been set back since. */
  #plannedMs: TimestampMs = 0;
  #retryMs = 0;
  #failures = 0;
  #lastError: CopyError | undefined;
  #searchMs: number;
  /** The newest committed head is known: entries of earlier leaders have been committed or dropped. */
  #isSettled = false;
  /** False: rounds let nothing expire, so that uploads go on, until the settings are confirmed again. */
  #wasConfirmed = true;
  /** The newest manifest is gone, or may lack records that are to stay, so another one must follow. */
  #isManifestRefused = false;
  /** Set if a full store or a damaged segment may have refused an upload. The next round then only applies retention. */
  #hasUploadFailed = false;
  #lastCounter = 0;
  /** Whether batches of transactions were uploaded in this term. */
  #hasTransactions = false;

  constructor(partition: CopiedPartition, services: CopyServices) {
    this.partition = partition;
    this.term = partition.leaderEpoch;
    this.#services = services;
    const { clock, random, settings } = services;
    const delayMs = Math.min(FIRST_SEARCH_MS, settings().orphanSearchMs);
    this.#searchMs = clock.monotonicMs() + delayMs * (1 + random.next());
  }

  /** Whether a round may find something to do. Costs a few comparisons. */
  get isDue(): boolean {
    const { clock } = this.#services;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#retryMs) return false;
    const wallMs = clock.wallMs();
    if (this.isFailing || !this.#isSettled) return true;
    if (wallMs >= this.#nextMs || wallMs < this.#plannedMs || this.#isSearchDue) return true;
    return this.#look().some((fact, at) => fact !== this.#seen[at]);
  }

  /** While uploads are disabled, orphans are kept, because somebody may be restoring them. */
  get #isSearchDue(): boolean {
    const { settings } = this.partition;
    const mayDelete = mayCopy(settings) || (!settings.remoteEnabled && settings.remoteDeleteOnDisable);
    return mayDelete && this.#services.clock.monotonicMs() >= this.#searchMs && !awaitsFirstUpload(this.partition);
  }

  /** Whether the last round failed because of this partition. */
  get isFailing(): boolean {
    return this.#failures > 0;
  }

  get lastError(): CopyError | undefined {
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
    if (!this.#isSettled) {
      if (!(await partition.confirmLeadership())) return false;
      signal.throwIfAborted();
      this.#isSettled = true;
    }
    const head = partition.remoteHead;
    const { remoteEnabled, remoteDeleteOnDisable } = partition.settings;
    const isUnwanted = !remoteEnabled && remoteDeleteOnDisable;
    const hadFailed = this.#hasUploadFailed;
    const hasMore = isUnwanted ? await this.#deleteAll(head, signal) : await this.#copy(head, signal);
    // Until the uploads after a restore are complete, the objects of the lost cluster are the only copy.
    // Orphans may be what fills the store. Without a head, the search would commit an empty one, like that of a restore.
    if (this.#isSearchDue && (!hasMore || (hadFailed && head !== undefined))) await this.#searchOrphans(signal);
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
    if (idleUntilMs !== undefined && !this.#isManifestRefused) {
      this.#nextMs = Math.min(idleUntilMs, closeMs);
      return false;
    }
    if (head === undefined || head.manifest === '') await this.#services.check.confirm(signal);
    const previous = head === undefined ? this.#empty() : await this.#readOrReplace(head, signal);
    if (previous === undefined) return true;
    const uploads = new Uploads(partition, this.#services, () => this.#nextWriter(), signal);
    const { settings } = partition;
    const mayExpire = this.#wasConfirmed || (await this.#confirm(settings));
    uploads.areSkipped = this.#hasUploadFailed;
    this.#hasUploadFailed = false;
    let round: Round;
    try {
      if (isCopiedWhole(partition)) {
        this.#compacted ??= new CompactedSegments(partition);
        round = await this.#compacted.copy(previous, uploads, nowMs, mayExpire, firstHiddenOffset(ledgerOf(previous)));
        // Any manifest hides the objects from which the log was restored.
        if (round.hasMore && awaitsFirstUpload(partition)) return true;
      } else {
        this.#compacted = undefined;
        const refilledTo = awaitsFirstUpload(partition) ? partition.log.lastStableOffset : 0;
        const basis = [head, settings, mayExpire];
        if (this.#uncommitted?.basis.some((fact, at) => fact !== basis[at])) this.#uncommitted = undefined;
        const neededTo = this.#uncommitted?.neededTo ?? refilledTo;
        const begun = this.#uncommitted?.contents ?? previous;
        round = await copyAppended(partition, begun, uploads, nowMs, mayExpire, neededTo);
        const isPartial = round.hasMore && round.contents.endOffset < neededTo;
        if (isPartial || uploads.done.length > 0) this.#uncommitted = { basis, contents: round.contents, neededTo };
        if (isPartial) return true;
      }
    } catch (error) {
      this.#hasUploadFailed =
        error instanceof ObjectStoreError || (error instanceof LogError && error.reason === 'damaged');
      // Only a compacted log uses the uploads of a failed round later. The others would fill the store.
      if (this.#compacted === undefined && !signal.aborted) this.#services.removals.add(objectsOf(uploads), 0);
      throw error;
    } finally {
      this.#note(uploads);
    }
    const hasExpired = round.contents.startOffset > Math.max(previous.startOffset, partition.log.logStartOffset);
    const mayAgree = async (): Promise<boolean> => !hasExpired || this.#confirm(settings);
    // A restore would use the manifest even without a head. The next round keeps everything, or has the new settings.
    if (!(await mayAgree())) return true;
    // A round without uploads must not pass for the first upload of a restored log.
    if (head?.manifest === '' && partition.settings !== settings) return true;
    this.#nextMs = Math.min(round.nextMs, closeMs);
    // Only a new head frees uploads whose records have expired before a manifest named them.
    const hasLeftovers = !round.hasMore && round.contents.segments.length === 0 && this.#loose.size > 0;
    if (hasLeftovers || this.#isManifestRefused || !isSame(previous, round.contents)) {
      if (!(await this.#agree(head, previous, round.contents, mayAgree, signal))) return this.#isManifestRefused;
      this.#compacted?.agreed(previous, round.contents, nowMs);
    }
    // The time of the next expiry follows from the round's settings.
    if (!round.hasMore && partition.settings === settings) this.#idleCheck.note(partition, round);
    return round.hasMore;
  }

  #note(uploads: Uploads): void {
    this.#hasTransactions ||= uploads.hasTransactions;
    for (const each of objectsOf(uploads)) this.#loose.set(each.key, each);
  }

  /** Undefined if the manifest is missing, and another head was proposed for that reason. */
  async #readOrReplace(head: RemoteHead, signal: AbortSignal): Promise<AgreedContents | undefined> {
    const { partition } = this;
    const { logger, hasTakenOver } = this.#services;
    try {
      return await this.#read(head, signal);
    } catch (error) {
      // For a former leader, or a copy of a running cluster, the later manifests are those of the present history.
      const mayReplace = isMissing(error) && mayCopy(partition.settings) && hasTakenOver();
      if (!mayReplace || !(await this.#isLatestLeader())) throw error;
      const contents = await this.#rebuild(head, signal);
      if (contents === undefined) throw error;
      // The new head frees the uploads that no manifest names yet.
      this.#compacted = undefined;
      if (await this.#agree(head, contents, contents, async () => true, signal, { isReplacement: true })) {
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
    const uploads = new Uploads(partition, this.#services, () => this.#nextWriter(), signal);
    this.#rebuilt = undefined;
    try {
      const contents = await rebuildContents(partition, head, this.#services, uploads, signal);
      this.#rebuilt = contents && { head, contents };
      return contents;
    } finally {
      this.#note(uploads);
      if (this.#rebuilt === undefined && !signal.aborted) this.#services.removals.add(objectsOf(uploads), 0);
    }
  }

  /** Whether the settings by which a deletion was decided are still in force. */
  async #confirm(settings: CopiedPartition['settings']): Promise<boolean> {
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
    const contents = await this.#read(head, signal).catch((error) => {
      if (error instanceof RemoteFormatError || isMissing(error)) return NOTHING;
      throw error;
    });
    if (!(await this.#confirm(settings))) {
      this.#nextMs = 0;
      return false;
    }
    this.#release(head, contents);
    this.#searchMs = 0;
    // The node may still have records that have expired.
    const startOffset = Math.max(this.partition.log.localStartOffset, this.partition.log.logStartOffset);
    await this.#propose(
      head,
      { startOffset, endOffset: startOffset, sizeBytes: 0, manifest: '', epochs: [] },
      new Set(),
    );
    return false;
  }

  #empty(): RemoteContents {
    const { logStartOffset } = this.partition.log;
    return { ...NOTHING, startOffset: logStartOffset, endOffset: logStartOffset };
  }

  /** Reads what a head refers to. */
  async #read(head: RemoteHead, signal: AbortSignal): Promise<AgreedContents> {
    const { store, health, manifests } = this.#services;
    const { manifest: key, startOffset, endOffset } = head;
    if (key === '') return { startOffset, endOffset, segments: [] };
    let manifest = manifests.get(key);
    if (manifest === undefined) {
      manifest = decodeManifest(await store.get(key, undefined, signal), key);
      health.succeeded();
      manifests.add(key, manifest);
    }
    return { startOffset, endOffset, segments: manifest.segments, ledger: manifest.ledger };
  }

  /** Stores a manifest and agrees on it in the partition's log. False if this node no longer leads, or `mayAgree` refuses. */
  async #agree(
    head: RemoteHead | undefined,
    previous: AgreedContents,
    contents: RemoteContents,
    mayAgree: () => Promise<boolean>,
    signal: AbortSignal,
    { isReplacement = false } = {},
  ): Promise<boolean> {
    const { partition } = this;
    const { store, health, manifests, configsOf } = this.#services;
    const { id } = partition.log;
    const { startOffset, endOffset, segments } = contents;
    // An empty manifest would hide the objects from which the log was restored, and no upload replaces them.
    const staysEmpty = head?.manifest === '' && segments.length === 0 && !mayCopy(partition.settings);
    const epochs = epochsOf(partition, head, contents);
    const manifest: RemoteManifest = {
      version: 1,
      ...id,
      configs: configsOf(id),
      startOffset,
      endOffset,
      epochs,
      segments,
      ledger: await this.#ledgerOf(previous, contents, signal),
    };
    const key = staysEmpty ? '' : manifestKey(id, this.#nextWriter());
    // The replacement of a missing manifest has no previous objects to look for.
    const confirmStore = async (): Promise<void> =>
      isReplacement ? undefined : this.#confirmStore(head, previous, signal);
    if (!staysEmpty) {
      const earlier = new Set(isReplacement ? [] : previous.segments.map((segment) => segment.key));
      // A manifest in another store could be taken for the replacement of a missing one.
      await confirmStore();
      for (const added of segments) if (!earlier.has(added.key)) await this.#require(added.key, head, signal);
      const bytes = encodeManifest(manifest);
      this.#loose.set(key, { key, sizeBytes: bytes.length });
      // A write that fails may have been stored, without records that have not expired by the next round.
      this.#isManifestRefused ||= startOffset > previous.startOffset;
      await store.put(key, bytes, signal);
      await confirmStore();
      health.succeeded();
    }
    // The head deletes the expired records, and the store may have taken long.
    this.#isManifestRefused = !(await mayAgree());
    signal.throwIfAborted();
    if (this.#isManifestRefused) return false;
    this.#release(head, previous);
    const sizeBytes = segments.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0);
    const needed = new Set([key, ...segments.map((segment) => segment.key)]);
    const maxTimestamp = segments.reduce((max, segment) => Math.max(max, segment.maxTimestamp), -1);
    const next = { startOffset, endOffset, sizeBytes, maxTimestamp, manifest: key, epochs };
    const isAgreed = await this.#propose(head, next, needed);
    if (isAgreed && !staysEmpty) {
      manifests.add(key, manifest);
      if (head !== undefined) manifests.remove(head.manifest);
    }
    return isAgreed;
  }

  /** The empty folder below an unmounted disk accepts writes too, so only older objects show that this is the store. */
  async #confirmStore(head: RemoteHead | undefined, { segments }: RemoteContents, signal: AbortSignal): Promise<void> {
    if (head === undefined || head.manifest === '') return this.#services.check.confirmAgain(signal);
    if (await hasObject(this.#services.store, head.manifest, signal)) return;
    // If only the manifest was deleted, the next one repairs that. Another owner may have deleted any segment too.
    const keys = segments.length === 0 ? [head.manifest] : segments.map(({ key }) => key);
    for (const key of keys) await this.#require(key, head, signal);
  }

  /** If the store lacks the object, rejects, and the next round relies on nothing that was read or uploaded. */
  async #require(key: string, head: RemoteHead | undefined, signal: AbortSignal): Promise<void> {
    const { manifests, store } = this.#services;
    if (await hasObject(store, key, signal)) return;
    if (head !== undefined) manifests.remove(head.manifest);
    this.#compacted = undefined;
    this.#uncommitted = undefined;
    this.#rebuilt = undefined;
    throw new ObjectStoreError('missing', `There is no ${key} in ${store.description}. Is its disk mounted?`);
  }

  /** Partitions without transactions are not read for it. */
  async #ledgerOf(
    previous: AgreedContents,
    { startOffset, endOffset }: RemoteContents,
    signal: AbortSignal,
  ): Promise<Ledger> {
    const ledger = ledgerOf(previous);
    if (endOffset <= previous.endOffset || (!this.#hasTransactions && ledger.open.length === 0)) return ledger;
    return extendLedger(
      this.partition,
      ledger,
      { from: previous.endOffset, to: endOffset, startOffset },
      this.#services,
      signal,
    );
  }

  /** Once another head is committed, it decides which of these objects are still needed. */
  #release(head: RemoteHead | undefined, { segments }: RemoteContents): void {
    if (head !== undefined && head.manifest !== '')
      this.#loose.set(head.manifest, { key: head.manifest, sizeBytes: 0 });
    for (const { key, recordsBytes } of segments) this.#loose.set(key, { key, sizeBytes: recordsBytes });
  }

  /** Every head is proposed here: only in this uploader's term, and only if the head it is based on is still in force. */
  async #commit(basis: RemoteHead | undefined, head: RemoteHead): Promise<boolean> {
    const { partition } = this;
    const isCurrent = partition.leaderEpoch === this.term && partition.remoteHead === basis;
    // If it is committed later, a round of the next leader sees that.
    this.#isSettled = isCurrent && (await partition.proposeRemoteHead(head));
    return this.#isSettled;
  }

  /** Once `head` is committed, objects that are not `needed` are never named again. */
  async #propose(basis: RemoteHead | undefined, head: RemoteHead, needed: ReadonlySet<string>): Promise<boolean> {
    const { partition } = this;
    if (!(await this.#commit(basis, head))) return false;
    const unneeded = [...this.#loose.values()].filter(({ key }) => !needed.has(key) && this.#isOwn(key));
    this.#services.removals.add(unneeded, partition.settings.fileDeleteDelayMs);
    this.#loose.clear();
    return true;
  }

  /** A partition that began as a copy of another one may name objects of that one. */
  #isOwn(key: string): boolean {
    return key.startsWith(partitionPrefix(this.partition.log.id));
  }

  /**
   * Deletes the objects that the newest manifest does not name: crashes and earlier leaders have left them. The same
   * head is agreed on again first, so that no other one can be committed that names them.
   */
  async #searchOrphans(signal: AbortSignal): Promise<void> {
    const { partition } = this;
    const { store, clock, logger, removals, settings } = this.#services;
    const basis = partition.remoteHead;
    const head = basis ?? (await headForOrphans(store, partition, signal));
    if (head !== undefined) {
      if (!(await this.#commit(basis, head))) return;
      const { segments } = await this.#read(head, signal);
      const needed = new Set([head.manifest, ...segments.map(({ key }) => key)]);
      // Objects that this leader has uploaded but not yet committed are not orphans.
      const isKnown = (key: string): boolean => this.#loose.has(key) || removals.has(key);
      const { orphans, later, missing } = await findOrphans(
        store,
        partition.log.id,
        this.term,
        { needed, isKnown },
        signal,
      );
      // The manifest was read from the cache. The next round writes it again, or rebuilds it.
      if (missing === head.manifest) [this.#isManifestRefused, this.#nextMs] = [true, 0];
      else if (missing !== undefined) {
        const fields = { topic: partition.topic, partition: partition.partition, term: this.term };
        logger.warn(
          fields,
          `the object store lacks ${missing}, so unnamed objects of the partition are kept: they may have its records. See "A manifest is missing" in the runbook`,
        );
      }
      removals.add(orphans, 0);
      // Without a successor, these manifests are of a history that was given up. A restore would prefer them.
      if (later.length > 0 && this.#services.detectsCopies() && (await this.#isLatestLeader())) removals.add(later, 0);
    }
    this.#searchMs = clock.monotonicMs() + settings().orphanSearchMs;
  }

  async #isLatestLeader(): Promise<boolean> {
    return (await this.partition.confirmLeadership()) && this.partition.leaderEpoch === this.term;
  }

  #nextWriter(): ObjectWriter {
    this.#lastCounter = Math.max(this.#lastCounter + 1, this.#services.clock.wallMs());
    return { term: this.term, counter: this.#lastCounter };
  }
}

function objectsOf({ done }: Uploads): UnneededObject[] {
  return done.map(({ key, recordsBytes }) => ({ key, sizeBytes: recordsBytes }));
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
