import type { Codecs } from '../../codecs/index.ts';
import { batchHeader, type ScannedRecord, type ScanPace } from '../../protocol/index.ts';
import type { Offset, ProducerId, TimestampMs } from '../types.ts';
import { BatchRecords } from './batch-records.ts';
import { RebuiltBatch } from './rebuilt-batch.ts';

/** Over 100,000 years from now. The timestamps of records are relative to the horizon, so it must be an exact number. */
const HORIZON_MS_MAX = 2 ** 52;

/** The inputs from which a compaction pass decides which records to keep. */
export interface CompactionRules {
  /**
   * The last offset below `endOffset` of the key in [from, to) of `bytes`, if the key is in the dirty part; else a
   * negative number.
   */
  latestOffsetOf(bytes: Buffer, from: number, to: number): Offset;
  /** Records from here on are kept as they are, because this pass does not know what follows them. */
  readonly endOffset: Offset;
  /**
   * Whether the producer's batch at `offset` belongs to an aborted transaction that is reported to readers, or ends
   * one.
   */
  isAborted(producerId: ProducerId, offset: Offset): boolean;
  /**
   * The log begins, or may come to begin, with records that only an object store has. Any tombstone may
   * delete one of them, and any marker may end their transaction, so all of these stay.
   */
  readonly beginsInStore: boolean;
  readonly nowMs: TimestampMs;
  /** Delete horizons up to this time have passed, even if this node's clock is wrong. */
  readonly confirmedMs: TimestampMs;
  readonly deleteRetentionMs: number;
  readonly pace: ScanPace;
  readonly codecs: Codecs;
}

export interface CompactedBatch {
  readonly bytes: Buffer;
  readonly lastOffset: Offset;
  readonly maxTimestamp: TimestampMs;
}

/**
 * Decides for each batch, in the order of the log, what compaction keeps (Kafka's LogCleaner; KIP-534 for the delete
 * horizon): the last record of each key. Tombstones, and markers of transactions without records, are kept until the
 * delete horizon that their first compaction sets.
 */
export class BatchCompactor {
  readonly #rules: CompactionRules;
  /** Producers with kept records of a transaction whose marker has not been reached yet. */
  readonly #withRecords = new Set<ProducerId>();

  constructor(rules: CompactionRules) {
    this.#rules = rules;
  }

  /**
   * Returns what is kept of `batch`: the batch itself, a smaller one with the same offsets, or nothing. `batch` must
   * not change before this resolves.
   */
  async compact(batch: Buffer): Promise<CompactedBatch | undefined> {
    const baseOffset = batchHeader.baseOffset(batch, 0);
    if (baseOffset >= this.#rules.endOffset) return asIs(batch);
    const producerId = batchHeader.exactProducerId(batch, 0);
    if (batchHeader.isControl(batch, 0)) return this.#compactMarker(batch, producerId);
    const isTransactional = batchHeader.isTransactional(batch, 0);
    if (isTransactional && this.#rules.isAborted(producerId, baseOffset)) return undefined;
    const compacted = await this.#compactRecords(batch);
    if (isTransactional && compacted !== undefined) this.#withRecords.add(producerId);
    return compacted;
  }

  async #compactMarker(batch: Buffer, producerId: ProducerId): Promise<CompactedBatch | undefined> {
    // Only markers of transactions can be removed, not other control batches.
    if (!batchHeader.isTransactional(batch, 0) || this.#withRecords.delete(producerId)) return asIs(batch);
    if (this.#rules.beginsInStore) return asIs(batch);
    if (!batchHeader.hasDeleteHorizon(batch, 0))
      return this.#rebuilt(this.#recordsOf(batch), () => true, this.#newHorizonMs());
    // Readers that know of an aborted transaction skip the producer's batches up to its marker, so they need it.
    const isNeeded = this.#rules.isAborted(producerId, batchHeader.baseOffset(batch, 0));
    return this.#isPastHorizon(batch) && !isNeeded ? undefined : asIs(batch);
  }

  async #compactRecords(batch: Buffer): Promise<CompactedBatch | undefined> {
    const count = batchHeader.recordsCount(batch, 0);
    const { beginsInStore } = this.#rules;
    const keepsTombstones = beginsInStore || !this.#isPastHorizon(batch);
    const kept = new Uint8Array((count >> 3) + 1);
    let at = 0;
    let keptCount = 0;
    let hasTombstone = false;
    const records = this.#recordsOf(batch);
    await records.scan((record) => {
      if (this.#isKept(record, keepsTombstones)) {
        kept[at >> 3]! |= 1 << (at & 7);
        keptCount++;
        hasTombstone ||= !record.hasValue;
      }
      at++;
    });
    if (keptCount === 0) return undefined;
    // The time for which tombstones are kept starts with the pass that removes the records they delete. If this pass
    // ends within the batch, that is the next one for some of its tombstones.
    const isWhole = batchHeader.lastOffset(batch, 0) < this.#rules.endOffset;
    const needsHorizon = hasTombstone && isWhole && !beginsInStore && !batchHeader.hasDeleteHorizon(batch, 0);
    if (keptCount === count && !needsHorizon) return asIs(batch);
    const isKeptAt = (index: number): boolean => (kept[index >> 3]! & (1 << (index & 7))) !== 0;
    return this.#rebuilt(records, isKeptAt, needsHorizon ? this.#newHorizonMs() : undefined);
  }

  #isKept(record: ScannedRecord, keepsTombstones: boolean): boolean {
    if (record.offset >= this.#rules.endOffset) return true;
    if (record.keyFrom === -1) return false;
    if (record.offset < this.#rules.latestOffsetOf(record.bytes, record.keyFrom, record.keyTo)) return false;
    return record.hasValue || keepsTombstones;
  }

  #isPastHorizon(batch: Buffer): boolean {
    return batchHeader.hasDeleteHorizon(batch, 0) && batchHeader.baseTimestamp(batch, 0) <= this.#rules.confirmedMs;
  }

  #newHorizonMs(): TimestampMs {
    return Math.min(HORIZON_MS_MAX, this.#rules.nowMs + this.#rules.deleteRetentionMs);
  }

  /** Rebuilds the batch with those of its records that are kept, by their number within it. */
  async #rebuilt(
    records: BatchRecords,
    isKeptAt: (index: number) => boolean,
    newHorizonMs: TimestampMs | undefined,
  ): Promise<CompactedBatch> {
    const rebuilt = new RebuiltBatch(records.batch, records.compressor(), newHorizonMs);
    let at = 0;
    await records.scan((record) => (isKeptAt(at++) ? rebuilt.add(record) : undefined));
    return asIs(await rebuilt.build());
  }

  #recordsOf(batch: Buffer): BatchRecords {
    return new BatchRecords(batch, this.#rules.codecs, this.#rules.pace);
  }
}

/** Keeps the whole batch. */
export function asIs(bytes: Buffer): CompactedBatch {
  return { bytes, lastOffset: batchHeader.lastOffset(bytes, 0), maxTimestamp: batchHeader.maxTimestamp(bytes, 0) };
}
