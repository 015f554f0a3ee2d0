import type { LeaderEpoch, RemoteHead } from '../../log/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { type Ledger, ledgerOf } from '../../recovery-points/index.ts';
import {
  decodeManifest,
  encodeManifest,
  manifestKey,
  type ObjectWriter,
  partitionPrefix,
  type RemoteManifest,
} from '../format/index.ts';
import { hasObject } from '../read/store-presence.ts';
import type { UnneededObject } from './object-removals.ts';
import { epochsOf } from './remote-epochs.ts';
import {
  type AgreedContents,
  mayCopy,
  type RemoteContents,
  type UploadedPartition,
  type UploadServices,
} from './types.ts';
import { extendLedger } from './upload-ledger.ts';
import { Uploads } from './uploads.ts';

/**
 * Writes the manifests and heads of one partition in one term. A committed head decides which objects are needed, and
 * frees the others.
 */
export class HeadWriter {
  readonly term: LeaderEpoch;
  /** The newest manifest is gone, or may lack records that are to stay, so another one must follow. */
  needsManifest = false;
  readonly #partition: UploadedPartition;
  readonly #services: UploadServices;
  readonly #onMissing: () => void;
  /** Objects that were stored in this term, or that an earlier manifest names: unneeded if the newest one does not. */
  readonly #loose = new Map<string, UnneededObject>();
  #isSettled = false;
  /** Whether batches of transactions were uploaded in this term. */
  #hasTransactions = false;

  /** `onMissing`: called if the store lacks an object that a manifest was to name. */
  constructor(partition: UploadedPartition, services: UploadServices, onMissing: () => void) {
    this.term = partition.leaderEpoch;
    this.#partition = partition;
    this.#services = services;
    this.#onMissing = onMissing;
  }

  /** The newest committed head is known: entries of earlier leaders have been committed or dropped. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  /** False if this node no longer leads. */
  async settle(signal: AbortSignal): Promise<boolean> {
    if (!(await this.#partition.confirmLeadership())) return false;
    signal.throwIfAborted();
    this.#isSettled = true;
    return true;
  }

  async isLatestLeader(): Promise<boolean> {
    return (await this.#partition.confirmLeadership()) && this.#partition.leaderEpoch === this.term;
  }

  /** The caller passes them to `note` when they have ended, also after an error. */
  beginUploads(signal: AbortSignal): Uploads {
    return new Uploads(this.#partition, this.#services, () => this.#nextWriter(), signal);
  }

  note(uploads: Uploads): void {
    this.#hasTransactions ||= uploads.hasTransactions;
    for (const each of uploads.objects) this.#loose.set(each.key, each);
  }

  get hasLooseObjects(): boolean {
    return this.#loose.size > 0;
  }

  /** Whether the next head decides about this object. */
  isLoose(key: string): boolean {
    return this.#loose.has(key);
  }

  /** Reads what a head refers to. */
  async read(head: RemoteHead, signal: AbortSignal): Promise<AgreedContents> {
    const { store, health, manifests } = this.#services;
    const { manifest: key, startOffset, endOffset } = head;
    if (key === '') return { startOffset, endOffset, segments: [] };
    let manifest = manifests.get(key);
    if (manifest === undefined) {
      manifest = decodeManifest(await store.get(key, undefined, signal), key);
      health.succeeded();
      manifests.set(key, manifest);
    }
    return { startOffset, endOffset, segments: manifest.segments, ledger: manifest.ledger };
  }

  /** Stores a manifest and agrees on it in the partition's log. False if this node no longer leads, or `mayAgree` refuses. */
  async agree(
    head: RemoteHead | undefined,
    previous: AgreedContents,
    contents: RemoteContents,
    mayAgree: () => Promise<boolean>,
    signal: AbortSignal,
    { isReplacement = false } = {},
  ): Promise<boolean> {
    const partition = this.#partition;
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
      clusterId: this.#services.points.clusterId(),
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
      this.needsManifest ||= startOffset > previous.startOffset;
      await store.put(key, bytes, signal);
      await confirmStore();
      health.succeeded();
    }
    // The head deletes the expired records, and the store may have taken long.
    this.needsManifest = !(await mayAgree());
    signal.throwIfAborted();
    if (this.needsManifest) return false;
    this.#release(head, previous);
    const sizeBytes = segments.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0);
    const needed = new Set([key, ...segments.map((segment) => segment.key)]);
    const maxTimestamp = segments.reduce((max, segment) => Math.max(max, segment.maxTimestamp), -1);
    const next = { startOffset, endOffset, sizeBytes, maxTimestamp, manifest: key, epochs };
    const isAgreed = await this.#propose(head, next, needed);
    if (isAgreed && !staysEmpty) {
      manifests.set(key, manifest);
      if (head !== undefined) manifests.delete(head.manifest);
    }
    return isAgreed;
  }

  /** Agrees on a head without objects, which frees those of `contents`. */
  async clear(head: RemoteHead, contents: RemoteContents): Promise<void> {
    const { log } = this.#partition;
    this.#release(head, contents);
    // The node may still have records that have expired.
    const startOffset = Math.max(log.localStartOffset, log.logStartOffset);
    const empty = { startOffset, endOffset: startOffset, sizeBytes: 0, manifest: '', epochs: [] };
    await this.#propose(head, empty, new Set());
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
    if (head !== undefined) manifests.delete(head.manifest);
    this.#onMissing();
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
      this.#partition,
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

  /** Every head is proposed here: only in this writer's term, and only if the head it is based on is still in force. */
  async commit(basis: RemoteHead | undefined, head: RemoteHead): Promise<boolean> {
    const partition = this.#partition;
    const isCurrent = partition.leaderEpoch === this.term && partition.remoteHead === basis;
    // If it is committed later, a round of the next leader sees that.
    this.#isSettled = isCurrent && (await partition.proposeRemoteHead(head));
    return this.#isSettled;
  }

  /** Once `head` is committed, objects that are not `needed` are never named again. */
  async #propose(basis: RemoteHead | undefined, head: RemoteHead, needed: ReadonlySet<string>): Promise<boolean> {
    const partition = this.#partition;
    if (!(await this.commit(basis, head))) return false;
    const unneeded = [...this.#loose.values()].filter(({ key }) => !needed.has(key) && this.#isOwn(key));
    this.#services.removals.add(unneeded, partition.settings.fileDeleteDelayMs, this.versionOf(head));
    this.#loose.clear();
    return true;
  }

  /** The key of the current head's manifest; without one, a key between the earlier and the later manifests. */
  versionOf(head: RemoteHead): string {
    return head.manifest || manifestKey(this.#partition.log.id, this.#nextWriter());
  }

  /** A manifest may name objects of another partition, which this one must not delete. */
  #isOwn(key: string): boolean {
    return key.startsWith(partitionPrefix(this.#partition.log.id));
  }

  #nextWriter(): ObjectWriter {
    return { term: this.term, counter: this.#services.nextCounter() };
  }
}
