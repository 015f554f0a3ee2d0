import type { Clock, Random } from '../base/index.ts';
import type { RawPartition } from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches, RecordsError, validateBatch } from '../protocol/index.ts';
import { BackupError } from './errors.ts';
import { newestManifest, type StoredManifest } from './manifests.ts';
import { PartitionWriter } from './partition-writer.ts';
import { standsForLost } from './same-log.ts';
import { isCompacted } from './saved-settings.ts';
import { type PartitionSource, SourceReader } from './source-reader.ts';
import type { Transfer } from './transfer.ts';
import { keepUncompacted } from './uncompacted.ts';

/** Each pass reads what was written during the one before. */
const PASSES_MAX = 20;

/** The result of one backup run for a partition. */
export interface BackedUpPartition {
  readonly partition: number;
  /** The backup's offset range after the run. */
  readonly startOffset: number;
  readonly endOffset: number;
  readonly addedRecords: number;
  readonly addedBytes: number;
  /** Ranges of offsets that the log did not have, although it is not compacted. */
  readonly missing: readonly (readonly [from: number, to: number])[];
  /** The partition was backed up again from its start, because compaction has removed records since the last run. */
  readonly isReplaced: boolean;
}

export interface BackupContext {
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly transfer: Transfer;
  /** Receives damage in the backup that has not stopped this run. */
  readonly onDamage?: (text: string) => void;
  /** Receives the key of the manifest with which the partition is complete. */
  readonly onManifest?: (key: string) => void;
}

/** Continues the backup of a partition where the last one, `found`, ended. An abort keeps the progress made. */
export async function backUpPartition(
  source: PartitionSource,
  found: StoredManifest | undefined,
  log: RawPartition,
  context: BackupContext,
): Promise<BackedUpPartition> {
  const { store, clock, signal } = context;
  const { topic, partition, startOffset, tombstoneMs = Number.POSITIVE_INFINITY } = source;
  const reader = new SourceReader(log, source, context);
  const startMs = clock.monotonicMs();
  const result = await addOrReplace(source, found, reader, context);
  if (!isCompacted(source.configs) || clock.monotonicMs() - startMs < tombstoneMs) return result;
  // A value may have been read before its compaction, and the place of its tombstone after that had expired.
  if (await reader.hasCompactedAway((await newestManifest(store, source, signal))!.manifest, startOffset, context))
    context.onDamage?.(
      `${topic}-${partition} was compacted while it was saved, which took longer than its delete.retention.ms, so a restore can show deleted keys. Raise that setting, and repeat the backup`,
    );
  return result;
}

/**
 * If compaction has removed saved records, they must leave the backup too. If it has removed newer ones, one of them may
 * have been the tombstone for a saved value. In both cases the partition is saved again from its start, and replaces
 * that part of the old backup once it is complete.
 */
async function addOrReplace(
  source: PartitionSource,
  found: StoredManifest | undefined,
  reader: SourceReader,
  context: BackupContext,
): Promise<BackedUpPartition> {
  const saved = found?.manifest;
  // The run that meets the first gap may no longer know that the topic was not always compacted.
  if (saved !== undefined && saved.segments.length > 0 && !isCompacted(saved.configs) && isCompacted(source.configs))
    await keepUncompacted(context.store, saved);
  const isOutdated =
    saved !== undefined &&
    [saved, source].some(({ configs }) => isCompacted(configs)) &&
    (await reader.hasCompactedAway(saved, source.startOffset, context));
  const adding = new PartitionWriter(source, context, found, false);
  const added = isOutdated ? undefined : await new PartitionBackup(source, context, adding).run(reader);
  if (added !== undefined) return { ...added, missing: [...gapAfterEmpty(found, source), ...added.missing] };
  // The attempt may have written manifests.
  const replaced = await newestManifest(context.store, source, context.signal);
  const replacing = new PartitionWriter(source, context, replaced, true);
  await replacing.keepDeleted(context.signal);
  return (await new PartitionBackup(source, context, replacing).run(reader))!;
}

/** A backup without records begins again at the start of the source, so its writer meets no gap. */
function gapAfterEmpty(
  found: StoredManifest | undefined,
  { startOffset }: PartitionSource,
): BackedUpPartition['missing'] {
  const saved = found?.manifest;
  return saved?.segments.length === 0 && saved.endOffset < startOffset ? [[saved.endOffset, startOffset - 1]] : [];
}

class PartitionBackup {
  readonly #source: PartitionSource;
  readonly #transfer: Transfer;
  readonly #onDamage: BackupContext['onDamage'];
  readonly #onManifest: BackupContext['onManifest'];
  readonly #writer: PartitionWriter;
  readonly #isCompacted: boolean;
  readonly #missing: (readonly [number, number])[] = [];
  #addedRecords = 0;
  #addedBytes = 0;

  constructor(source: PartitionSource, { transfer, onDamage, onManifest }: BackupContext, writer: PartitionWriter) {
    this.#source = source;
    this.#transfer = transfer;
    this.#onDamage = onDamage;
    this.#onManifest = onManifest;
    this.#writer = writer;
    this.#isCompacted = isCompacted(source.configs);
  }

  /** Returns undefined if the earlier backup cannot be continued; that backup remains valid. */
  async run(reader: SourceReader): Promise<BackedUpPartition | undefined> {
    const writer = this.#writer;
    const { partition, startOffset } = this.#source;
    if (startOffset > writer.nextOffset) this.#skip(startOffset);
    const from = writer.nextOffset;
    this.#transfer.skip(from - startOffset);
    let isComplete: boolean;
    try {
      isComplete = await this.#copy(reader);
    } catch (error) {
      await writer.keep().catch(() => {});
      throw error;
    }
    if (!isComplete) {
      await writer.abandon();
      this.#transfer.expect(writer.nextOffset - startOffset);
      return undefined;
    }
    for (const text of await writer.finish((offset) => reader.following(offset))) this.#onDamage?.(text);
    this.#onManifest?.(writer.manifestKey!);
    return {
      partition,
      startOffset: writer.startOffset,
      endOffset: writer.nextOffset,
      addedRecords: this.#addedRecords,
      addedBytes: this.#addedBytes,
      missing: this.#missing,
      isReplaced: writer.isReplacing,
    };
  }

  /**
   * A record in a gap may have been compacted in favour of one beyond the end, so its key needs the later records. The
   * saved policy does not rule that out: it may have changed since, and an attached topic has that of its source.
   */
  async #copy(reader: SourceReader): Promise<boolean> {
    for (let passes = 1; !(await this.#copyRange(reader)); passes++) {
      if (this.#writer.needsEveryRecord) return false;
      this.#writer.lacksKeys = true;
      const added = await reader.extend();
      if (added === 0) break;
      if (passes === PASSES_MAX) {
        const { topic, partition } = this.#source;
        throw new BackupError(
          `${topic}-${partition} is compacted faster than it is saved: raise its min.compaction.lag.ms`,
        );
      }
      this.#transfer.expect(added);
    }
    this.#writer.lacksKeys = false;
    return true;
  }

  /** Returns whether every offset had its record. Stops at the first gap if the writer needs them all. */
  async #copyRange(reader: SourceReader): Promise<boolean> {
    const writer = this.#writer;
    let hasAll = true;
    for await (const fetched of reader.batches(writer.nextOffset)) {
      const from = writer.nextOffset;
      const bytes = this.#withoutSaved(fetched.bytes);
      const positions = [...iterateBatches(bytes)];
      if (!this.#check(bytes, positions, writer.nextOffset)) hasAll = false;
      if (!hasAll && writer.needsEveryRecord) return false;
      if (positions.length > 0) await writer.add(bytes, positions, fetched.aborted);
      this.#transfer.add(writer.nextOffset - from, bytes.length);
    }
    if (writer.nextOffset >= reader.endOffset) return hasAll;
    if (!writer.needsEveryRecord) writer.skipCompacted(reader.endOffset);
    return false;
  }

  #skip(to: number): void {
    this.#missing.push([this.#writer.nextOffset, to - 1]);
    this.#writer.skipDeleted(to);
  }

  /** Skips a placeholder for offsets that a restored cluster lost, if the backup ends within those offsets. */
  #withoutSaved(bytes: Buffer): Buffer {
    if (batchHeader.baseOffset(bytes, 0) >= this.#writer.nextOffset || !standsForLost(bytes, 0)) return bytes;
    this.#skip(batchHeader.lastOffset(bytes, 0) + 1);
    return bytes.subarray(batchHeader.sizeBytes(bytes, 0));
  }

  /** Checks each batch as the producer sent it. Returns whether every offset has its record. */
  #check(bytes: Buffer, positions: readonly number[], from: number): boolean {
    let next = from;
    let hasAll = true;
    for (const at of positions) {
      const baseOffset = batchHeader.baseOffset(bytes, at);
      try {
        validateBatch(bytes, at, bytes.length);
      } catch (error) {
        if (!(error instanceof RecordsError)) throw error;
        throw new BackupError(
          `the records of ${this.#source.topic}-${this.#source.partition} from offset ${baseOffset} on are damaged on the broker, or on the way from it: ${error.message}`,
        );
      }
      if (baseOffset > next && !this.#isCompacted) this.#missing.push([next, baseOffset - 1]);
      const count = batchHeader.recordsCount(bytes, at);
      // A broker also returns an empty batch in place of compacted records, if no other batch can follow. Unlike a
      // placeholder for lost records, that one has no leader epoch.
      const isOfBroker = batchHeader.partitionLeaderEpoch(bytes, at) < 0;
      const mayBeCompacted = this.#isCompacted || isOfBroker || !standsForLost(bytes, at);
      const isThinned = count <= batchHeader.lastOffsetDelta(bytes, at) && mayBeCompacted;
      if (baseOffset > next || isThinned) hasAll = false;
      next = batchHeader.lastOffset(bytes, at) + 1;
      if (!batchHeader.isControl(bytes, at)) this.#addedRecords += count;
    }
    this.#addedBytes += bytes.length;
    return hasAll;
  }
}
