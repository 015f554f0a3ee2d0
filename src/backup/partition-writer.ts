import type { Clock, Random } from '../base/index.ts';
import type { AbortedProducer } from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches } from '../protocol/index.ts';
import { EMPTY_LEDGER, type Ledger, ledgerOf, TransactionTracker } from '../recovery-points/index.ts';
import {
  encodeManifest,
  manifestKey,
  type ObjectWriter,
  partitionPrefix,
  type RemoteManifest,
  type RemoteSegment,
  segmentKey,
} from '../tiering/index.ts';
import { anotherBackup } from './errors.ts';
import { checkSegments, manifestKeys, objectNames, type PartitionId, type StoredManifest } from './manifests.ts';
import { standsForLost } from './same-log.ts';
import { type CollectedSegment, inOrder, SegmentCollector } from './segment-collector.ts';
import { readIndex, readSegment } from './segment-reader.ts';
import { keepUncompacted } from './uncompacted.ts';

/**
 * Size of segment objects. One is uploaded while the next is collected, so a partition takes about 40 MiB of memory.
 */
const SEGMENT_BYTES = 16 * 1024 * 1024;
/** Interval between manifests, which bounds the work lost by an interruption. */
const MANIFEST_MS = 10_000;

interface Written extends PartitionId {
  readonly configs: Readonly<Record<string, string>>;
  readonly startOffset: number;
  /** A backup that reaches this offset counts as complete. */
  readonly endOffset: number;
}

interface WriterContext {
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Writes a partition's batches as segments, and manifests that list them. Unlisted segments are not part of the backup.
 */
export class PartitionWriter {
  /** The backup to which the batches are added; undefined if there is none with records. */
  readonly #continued: RemoteManifest | undefined;
  /**
   * Whether this run replaces the earlier backup, keeping only records that the source has since deleted.
   * The earlier backup stays intact until finish().
   */
  readonly isReplacing: boolean;
  /** Set while compaction has removed records whose keys may have later ones that are not saved yet. */
  lacksKeys = false;
  readonly #source: Written;
  readonly #context: WriterContext;
  readonly #names: Generator<ObjectWriter>;
  #collector = new SegmentCollector();
  readonly #tracker: TransactionTracker;
  readonly #epochs: (readonly [number, number])[];
  readonly #segments: RemoteSegment[];
  #manifest: RemoteManifest | undefined;
  #manifestKey: string | undefined;
  /** Whether this writer has written the manifest, so that no recovery point names it yet. */
  #isOwnManifest = false;
  #manifestMs: number;
  #nextOffset: number;
  /** A segment must begin here, so that it can follow the kept records of the backup that this one replaces. */
  #joint: number | undefined;
  /** Resolves with the ledger at the end of the last segment, when that is stored. */
  #upload: Promise<Ledger | undefined> = Promise.resolve(undefined);

  constructor(source: Written, context: WriterContext, found: StoredManifest | undefined, isReplacing: boolean) {
    const { clock, random } = context;
    const saved = found?.manifest.segments.length === 0 ? undefined : found?.manifest;
    const continued = isReplacing && saved !== undefined ? before(saved, source.startOffset) : saved;
    this.#continued = continued;
    this.isReplacing = isReplacing;
    this.#source = source;
    this.#context = context;
    this.#manifest = found?.manifest;
    this.#manifestKey = found?.keys.at(-1);
    this.#manifestMs = clock.monotonicMs();
    this.#names = objectNames(found?.writer, clock.wallMs(), random.next());
    this.#segments = [...(continued?.segments ?? [])];
    this.#epochs = [...(continued?.epochs ?? [])];
    this.#tracker = new TransactionTracker(continued === undefined ? EMPTY_LEDGER : ledgerOf(continued));
    this.#nextOffset = continued?.endOffset ?? source.startOffset;
  }

  /** Whether the backup overlaps the source's log. If so, an offset gap may hide a tombstone for a saved record. */
  get needsEveryRecord(): boolean {
    return (this.#continued?.endOffset ?? 0) > this.#source.startOffset;
  }

  get manifestKey(): string | undefined {
    return this.#manifestKey;
  }

  get startOffset(): number {
    return this.#continued?.startOffset ?? this.#source.startOffset;
  }

  /** All earlier offsets are saved or queued for saving. */
  get nextOffset(): number {
    return this.#nextOffset;
  }

  /** When replacing: from the old segment that spans the source's start offset, keeps the batches before it. */
  async keepDeleted(signal: AbortSignal): Promise<void> {
    const { store } = this.#context;
    const { startOffset } = this.#source;
    this.#joint = this.#manifest && (await keepUncompacted(store, this.#manifest));
    const segment = this.#manifest?.segments.find(({ nextOffset }) => nextOffset > startOffset);
    if (this.#continued === undefined || segment === undefined || segment.baseOffset >= startOffset) return;
    const { abortedTransactions } = await readIndex(store, segment, signal);
    const aborted = abortedTransactions.map((each) => ({ ...each, producerId: Number(each.producerId) }));
    for await (const bytes of readSegment(store, segment, signal)) {
      const all = [...iterateBatches(bytes)];
      const deleted = all.filter((at) => batchHeader.lastOffset(bytes, at) < startOffset);
      if (deleted.length > 0) this.#collector.add(bytes.subarray(0, all[deleted.length]), deleted, aborted);
    }
    // The markers of these transactions may be compacted by now.
    await this.#endSegment();
  }

  /** Ends the segment and its aborted transactions. The broker lists those again that go on. */
  async #endSegment(): Promise<void> {
    if (this.#collector.recordsBytes > 0) await this.#store();
    this.#collector = new SegmentCollector();
  }

  /** Adds validated batches. `aborted`: the aborted transactions that the broker returned with them. */
  async add(bytes: Buffer, positions: readonly number[], aborted: readonly AbortedProducer[]): Promise<void> {
    const joint = this.#joint ?? Number.POSITIVE_INFINITY;
    const behind = positions.findIndex((at) => batchHeader.lastOffset(bytes, at) >= joint);
    // Within one segment, an abort without its marker would hide the next transaction of its producer.
    if (this.#collector.lacksMarker(aborted)) await this.#endSegment();
    this.#tracker.expect(aborted);
    const to = batchHeader.lastOffset(bytes, 0) + 1;
    const isGap = positions.length === 1 && standsForLost(bytes, 0) && batchHeader.partitionLeaderEpoch(bytes, 0) < 0;
    // A broker's empty batch for a gap would take the offsets that a restore needs for markers.
    // Without a ledger of all saved records, any gap may be needed.
    if (isGap && (this.#tracker.skipCompacted(this.#nextOffset, to) || this.#tracker.ledger.knownFrom > 0)) {
      this.#nextOffset = Math.max(this.#nextOffset, to);
      return;
    }
    if (behind === -1) this.#collector.add(bytes, positions, aborted);
    else await this.#addAroundJoint(bytes, positions, behind, aborted);
    for (const at of positions) {
      const baseOffset = batchHeader.baseOffset(bytes, at);
      if (baseOffset > this.#nextOffset) this.#tracker.skipCompacted(this.#nextOffset, baseOffset);
      this.#tracker.add(bytes, at);
      this.#nextOffset = batchHeader.lastOffset(bytes, at) + 1;
      const epoch = batchHeader.partitionLeaderEpoch(bytes, at);
      if (epoch > (this.#epochs.at(-1)?.[0] ?? -1)) this.#epochs.push([epoch, baseOffset]);
    }
    if (this.#collector.recordsBytes >= SEGMENT_BYTES) await this.#store();
  }

  /** `behind`: the index of the first batch that ends behind the joint. */
  async #addAroundJoint(
    bytes: Buffer,
    positions: readonly number[],
    behind: number,
    aborted: readonly AbortedProducer[],
  ): Promise<void> {
    const from = positions[behind]!;
    // Only an empty batch can span the joint.
    const spans = batchHeader.baseOffset(bytes, from) < this.#joint! && standsForLost(bytes, from);
    const rest = bytes.subarray(spans ? from + batchHeader.sizeBytes(bytes, from) : from);
    this.#joint = undefined;
    if (behind > 0) this.#collector.add(bytes.subarray(0, from), positions.slice(0, behind), aborted);
    if (this.#collector.recordsBytes > 0) await this.#store();
    // The collector knows the earlier transactions, and which of them have ended.
    const addedTo = behind === 0 ? -1 : batchHeader.lastOffset(bytes, positions[behind - 1]!);
    const later = aborted.filter(({ firstOffset }) => firstOffset > addedTo);
    if (rest.length > 0) this.#collector.add(rest, [...iterateBatches(rest)], later);
  }

  /** The source has deleted everything from here to `offset`. */
  skipDeleted(offset: number): void {
    this.#tracker.skip(this.#nextOffset, offset);
    this.#nextOffset = offset;
  }

  /** Compaction has removed everything from here to `offset`. */
  skipCompacted(offset: number): void {
    // The last fetch may be older than the gap, so it does not show which aborted transactions go on.
    this.#tracker.expect([]);
    this.#tracker.skipCompacted(this.#nextOffset, offset);
    this.#nextOffset = Math.max(this.#nextOffset, offset);
  }

  /**
   * Writes the remainder, and returns the damage that the store's listing shows. `read` returns the batches after the
   * end, which show the outcome of open transactions.
   */
  async finish(read: (offset: number) => Promise<Buffer>): Promise<string[]> {
    try {
      await this.#tracker.lookAhead(this.#nextOffset, read, { doubtsGaps: true });
    } catch (error) {
      await this.keep().catch(() => {});
      throw error;
    }
    await this.#flush();
    return checkSegments(this.#context.store, this.#manifest!);
  }

  /** After a failure: keeps what was added, so that the next run continues there. */
  async keep(): Promise<void> {
    if (this.#mayKeepTo(this.#nextOffset)) await this.#flush();
    else await this.abandon();
  }

  /** Whether an unfinished run may write a manifest. At the source's end it would count as complete. */
  #mayKeepTo(endOffset: number): boolean {
    return !this.isReplacing && (!this.lacksKeys || endOffset < this.#source.endOffset);
  }

  /** Waits for the running upload. A prune removes its object. */
  async abandon(): Promise<void> {
    await this.#upload;
  }

  async #flush(): Promise<void> {
    if (this.#collector.recordsBytes > 0) await this.#store();
    await this.#upload;
    await this.#writeManifest(this.#nextOffset, this.#tracker.ledger);
  }

  /** Begins to write the collected segment, once the one before is stored. */
  async #store(): Promise<void> {
    const { parts, ...segment } = this.#collector.take();
    const stored = await this.#upload;
    const isLate = this.#context.clock.monotonicMs() - this.#manifestMs > MANIFEST_MS;
    const isDue = isLate && this.#mayKeepTo(this.#segments.at(-1)?.nextOffset ?? 0);
    const key = segmentKey(partitionPrefix(this.#source), segment.baseOffset, this.#names.next().value);
    const { ledger } = this.#tracker;
    // A failure stays in `#upload`, so that no manifest is written with this segment missing.
    this.#upload = (async () => {
      if (stored !== undefined && isDue) await this.#writeManifest(this.#segments.at(-1)!.nextOffset, stored);
      await this.#write(key, segment, parts);
      return ledger;
    })();
    this.#upload.catch(() => {});
  }

  async #write(key: string, segment: Omit<CollectedSegment, 'parts'>, parts: readonly Buffer[]): Promise<void> {
    const { store, clock } = this.#context;
    await store.upload(key, segment.recordsBytes + segment.indexBytes, inOrder(parts));
    this.#segments.push({ key, ...segment, copiedMs: clock.wallMs() });
  }

  async #writeManifest(endOffset: number, ledger: Ledger): Promise<void> {
    const { topic, topicId, partition, configs } = this.#source;
    const { store, clock } = this.#context;
    const manifest: RemoteManifest = {
      version: 1,
      topic,
      topicId,
      partition,
      configs,
      startOffset: this.startOffset,
      endOffset,
      epochs: this.#epochs.filter(([, firstOffset]) => firstOffset < endOffset),
      segments: [...this.#segments],
      ledger,
    };
    // The next run continues the newest manifest. Clusters, and releases up to 0.7.0, write theirs without the lock.
    const isOvertaken = async (ownKey?: string): Promise<boolean> =>
      (await manifestKeys(store, this.#source)).findLast((each) => each !== ownKey) !== this.#manifestKey;
    if (await isOvertaken()) throw anotherBackup(`${topic}-${partition}`);
    const bytes = encodeManifest(manifest);
    if (this.#manifest !== undefined && bytes.equals(encodeManifest(this.#manifest))) return;
    const key = manifestKey(this.#source, this.#names.next().value);
    await store.put(key, bytes);
    // Check again after the write, so that at least one of two concurrent backups sees the other's manifest.
    if (await isOvertaken(key)) {
      await store.remove([key]);
      throw anotherBackup(`${topic}-${partition}`);
    }
    if (this.#isOwnManifest) await store.remove([this.#manifestKey!]);
    this.#manifest = manifest;
    this.#manifestKey = key;
    this.#isOwnManifest = true;
    this.#manifestMs = clock.monotonicMs();
  }
}

/** The whole segments of a backup before an offset; undefined if the backup starts at or after it. */
function before(saved: RemoteManifest, endOffset: number): RemoteManifest | undefined {
  if (saved.startOffset >= endOffset) return undefined;
  const { isUsed, broken } = ledgerOf(saved);
  // The transactions that are open at endOffset are unknown, so a restore must find them in the batches.
  const ledger = {
    ...EMPTY_LEDGER,
    isUsed,
    knownFrom: isUsed ? endOffset : 0,
    broken: broken.filter(({ gapOffset }) => gapOffset <= endOffset),
  };
  const segments = saved.segments.filter(({ nextOffset }) => nextOffset <= endOffset);
  return { ...saved, endOffset, segments, epochs: saved.epochs.filter(([, offset]) => offset < endOffset), ledger };
}
