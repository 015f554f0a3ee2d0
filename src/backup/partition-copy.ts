import type { Clock, Random } from '../base/index.ts';
import type { RawPartition } from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches, RecordsError, validateBatch } from '../protocol/index.ts';
import type { RemoteManifest } from '../tiering/index.ts';
import { BackupError } from './errors.ts';
import { newestManifest, type PartitionId } from './manifests.ts';
import { PartitionWriter } from './partition-writer.ts';
import { batchAt, isSameBatch } from './same-records.ts';
import { isCompacted } from './saved-settings.ts';
import { SourceReader } from './source-reader.ts';
import type { Transfer } from './transfer.ts';

export interface PartitionSource extends PartitionId {
  readonly configs: Readonly<Record<string, string>>;
  readonly startOffset: number;
  /** Where the copy is to end: the last stable offset. */
  readonly endOffset: number;
}

/** What a run has added to the backup of a partition. */
export interface CopiedPartition {
  readonly partition: number;
  /** What the backup has now. */
  readonly startOffset: number;
  readonly endOffset: number;
  readonly addedRecords: number;
  readonly addedBytes: number;
  /** Ranges of offsets that the log did not have, although it is not compacted. */
  readonly missing: readonly (readonly [from: number, to: number])[];
  /** It was copied from its start again, because compaction had removed records that were not in the backup yet. */
  readonly isReplaced: boolean;
}

export interface CopyContext {
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly transfer: Transfer;
}

/**
 * Continues the backup of a partition where the last one ended. An abort keeps what was done.
 *
 * If compaction has removed newer records, one of them may have been the tombstone for a value in the backup. Then the
 * partition is copied anew, and replaces the old copy when it is complete.
 */
export async function copyPartition(
  source: PartitionSource,
  log: RawPartition,
  context: CopyContext,
): Promise<CopiedPartition> {
  const found = await newestManifest(context.store, source, context.signal);
  const reader = new SourceReader(log, source, context);
  if (found !== undefined) await checkSameLog(found.manifest, source, reader, context);
  const added = await new PartitionCopy(source, context, new PartitionWriter(source, context, found, false)).run(
    reader,
  );
  if (added !== undefined) return added;
  checkReplaceable(found!.manifest, source);
  // The attempt may have written manifests.
  const replaced = await newestManifest(context.store, source, context.signal);
  return (await new PartitionCopy(source, context, new PartitionWriter(source, context, replaced, true)).run(reader))!;
}

/** The backup of a topic that is not compacted keeps deleted records, and is not given up unasked. */
function checkReplaceable(saved: RemoteManifest, { topic, partition, startOffset, configs }: PartitionSource): void {
  if (isCompacted(configs) || isCompacted(saved.configs) || saved.startOffset >= startOffset) return;
  throw new BackupError(
    `${topic}-${partition} was compacted for a while, or has lost records, after its last backup. Continuing that could bring deleted keys back, and replacing it would lose offsets ${saved.startOffset} to ${startOffset - 1}, which only the backup has. Keep it, and use another folder from now on`,
  );
}

/** A cluster that was restored has the same topic ids, and may have given the offsets of lost records to others. */
async function checkSameLog(
  saved: RemoteManifest,
  { topic, partition, startOffset, endOffset }: PartitionSource,
  reader: SourceReader,
  { store, signal }: CopyContext,
): Promise<void> {
  const advice = 'the topic has lost records since. Use another folder for the backup of what is left';
  if (saved.endOffset > endOffset) {
    throw new BackupError(
      `${topic}-${partition} ends at offset ${endOffset}, but its backup has records up to ${saved.endOffset}: ${advice}`,
    );
  }
  const offset = (saved.segments.at(-1)?.nextOffset ?? 0) - 1;
  if (offset < startOffset) return;
  const present = await reader.batchAt(offset);
  if (present.length === 0 || batchHeader.baseOffset(present, 0) > offset) return;
  if (batchHeader.partitionLeaderEpoch(present, 0) === saved.epochs.at(-1)?.[0]) return;
  // A restore puts markers and an empty batch in the place of lost records.
  if (batchHeader.isControl(present, 0) || batchHeader.recordsCount(present, 0) === 0) return;
  if (isSameBatch(await batchAt(store, saved.segments.at(-1)!, offset, signal), present)) return;
  throw new BackupError(`${topic}-${partition} has other records at offset ${offset} than its backup: ${advice}`);
}

class PartitionCopy {
  readonly #source: PartitionSource;
  readonly #transfer: Transfer;
  readonly #writer: PartitionWriter;
  readonly #isCompacted: boolean;
  readonly #missing: (readonly [number, number])[] = [];
  #addedRecords = 0;
  #addedBytes = 0;

  constructor(source: PartitionSource, { transfer }: CopyContext, writer: PartitionWriter) {
    this.#source = source;
    this.#transfer = transfer;
    this.#writer = writer;
    this.#isCompacted = isCompacted(source.configs);
  }

  /** Undefined if the earlier copy cannot be continued; it is still valid then. */
  async run(reader: SourceReader): Promise<CopiedPartition | undefined> {
    const writer = this.#writer;
    const { partition, startOffset } = this.#source;
    if (startOffset > writer.nextOffset) {
      if (this.#isCompacted || writer.wasCompacted) return undefined;
      this.#missing.push([writer.nextOffset, startOffset - 1]);
      writer.skipDeleted(startOffset);
    }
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
    await writer.finish((offset) => reader.pending(offset));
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

  async #copy(reader: SourceReader): Promise<boolean> {
    const writer = this.#writer;
    for await (const { bytes, aborted } of reader.batches(writer.nextOffset)) {
      const from = writer.nextOffset;
      const positions = [...iterateBatches(bytes)];
      if (!this.#check(bytes, positions, from) && writer.isContinuing) return false;
      await writer.add(bytes, positions, aborted);
      this.#transfer.add(writer.nextOffset - from, bytes.length);
    }
    const { endOffset } = this.#source;
    if (writer.nextOffset < endOffset && writer.isContinuing) return false;
    writer.skipCompacted(endOffset);
    return true;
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
      // Kafka's compaction leaves empty batches only for their producers.
      const standsForLost = count === 0 && batchHeader.producerId(bytes, at) === -1;
      if (baseOffset > next || (count <= batchHeader.lastOffsetDelta(bytes, at) && !standsForLost)) hasAll = false;
      next = batchHeader.lastOffset(bytes, at) + 1;
      if (!batchHeader.isControl(bytes, at)) this.#addedRecords += count;
    }
    this.#addedBytes += bytes.length;
    return hasAll;
  }
}
