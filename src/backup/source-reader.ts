import { type Clock, sleep } from '../base/index.ts';
import type { RawBatches, RawPartition } from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches } from '../protocol/index.ts';
import type { RemoteManifest, RemoteSegment } from '../tiering/index.ts';
import { BackupError } from './errors.ts';
import type { PartitionId } from './manifests.ts';
import { readSegment } from './segment-reader.ts';

const FETCH_BYTES = 4 * 1024 * 1024;
/** How long a broker may answer without the records that it had announced. */
const SILENCE_MS = 30_000;
const RETRY_MS = 100;

export interface PartitionSource extends PartitionId {
  readonly configs: Readonly<Record<string, string>>;
  /** How long compaction keeps tombstones, if that is known. */
  readonly tombstoneMs?: number;
  readonly startOffset: number;
  /** Where the backup is to end: the last stable offset. */
  readonly endOffset: number;
}

interface Range {
  readonly topic: string;
  readonly partition: number;
  readonly endOffset: number;
}

/** Reads a partition up to an offset. An empty answer never counts as its end: the broker may wait for its object store. */
export class SourceReader {
  readonly #log: RawPartition;
  #range: Range;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;

  constructor(log: RawPartition, range: Range, context: { readonly clock: Clock; readonly signal: AbortSignal }) {
    this.#log = log;
    this.#range = range;
    this.#clock = context.clock;
    this.#signal = context.signal;
  }

  get endOffset(): number {
    return this.#range.endOffset;
  }

  /** Moves the end of the range to the present last stable offset. Returns how many offsets that adds. */
  async extend(): Promise<number> {
    const added = Math.max(0, (await this.#log.stableEnd()) - this.endOffset);
    this.#range = { ...this.#range, endOffset: this.endOffset + added };
    return added;
  }

  /** The batches from an offset to the end of the range, with their aborted transactions. */
  async *batches(from: number): AsyncGenerator<Pick<RawBatches, 'bytes' | 'aborted'>> {
    const { endOffset } = this.#range;
    const fetchFrom = (offset: number): Promise<RawBatches> | undefined => {
      const fetching = offset < endOffset ? this.#stable(offset) : undefined;
      // Awaited in the next turn, unless there is none.
      fetching?.catch(() => {});
      return fetching;
    };
    for (let next = fetchFrom(from); next !== undefined;) {
      const { bytes, aborted } = await next;
      this.#signal.throwIfAborted();
      const positions = [...iterateBatches(bytes)];
      const later = positions.find((at) => batchHeader.baseOffset(bytes, at) >= endOffset);
      if (positions.length === 0 || later === 0) return;
      // The broker looks for the next ones while these are checked and written.
      next = fetchFrom(batchHeader.lastOffset(bytes, positions.at(-1)!) + 1);
      yield { bytes: bytes.subarray(0, later), aborted };
    }
  }

  /** Batches from an offset on, also those of open transactions; none at the high watermark. */
  pending(offset: number, bytesMax = FETCH_BYTES): Promise<Buffer> {
    return this.#pending(offset, bytesMax, 0);
  }

  /**
   * Like `pending`, but none only if the leader has decided every transaction of the range. The high watermark of a new
   * leader may still be before their last records.
   */
  following(offset: number): Promise<Buffer> {
    return this.#pending(offset, FETCH_BYTES, this.endOffset);
  }

  #pending(offset: number, bytesMax: number, stableMin: number): Promise<Buffer> {
    return this.#patiently(offset, async () => {
      const { bytes, lastStableOffset } = await this.#log.fetch(offset, bytesMax, false);
      const isEnd = offset >= lastStableOffset && lastStableOffset >= stableMin;
      return bytes.length > 0 || isEnd ? bytes : undefined;
    });
  }

  /** Begins with the batch that has this offset, or with the next one. */
  batchAt(offset: number): Promise<Buffer> {
    return this.pending(offset, 1);
  }

  /** No batches: compaction has removed all from the offset to the end of the range. */
  #stable(offset: number): Promise<RawBatches> {
    return this.#patiently(offset, async () => {
      const answer = await this.#log.fetch(offset, FETCH_BYTES);
      if (answer.bytes.length > 0) return answer;
      const next = (await this.#log.fetch(offset, 1, false)).bytes;
      return next.length > 0 && batchHeader.baseOffset(next, 0) >= this.#range.endOffset ? answer : undefined;
    });
  }

  /**
   * Whether a partition that begins at `startOffset` has fewer records than one of its saved segments. Only reading tells
   * what compaction has removed, so this reads the partition up to the first difference.
   */
  async hasCompactedAway(
    saved: RemoteManifest,
    startOffset: number,
    { store, signal }: { readonly store: ObjectStore; readonly signal: AbortSignal },
  ): Promise<boolean> {
    const segments = saved.segments.filter(({ nextOffset }) => nextOffset > startOffset);
    if (segments.length === 0) return false;
    const savedCount = async (segment: RemoteSegment): Promise<number> => {
      if (segment.baseOffset >= startOffset) return segment.recordsCount;
      let count = 0;
      for await (const bytes of readSegment(store, segment, signal))
        for (const at of iterateBatches(bytes))
          if (batchHeader.lastOffset(bytes, at) >= startOffset) count += batchHeader.recordsCount(bytes, at);
      return count;
    };
    let [next, present] = [0, 0];
    for await (const { bytes } of this.batches(Math.max(startOffset, segments[0]!.baseOffset))) {
      for (const at of iterateBatches(bytes)) {
        for (; batchHeader.baseOffset(bytes, at) >= segments[next]!.nextOffset; present = 0) {
          if (present < (await savedCount(segments[next]!))) return true;
          if (++next === segments.length) return false;
        }
        present += batchHeader.recordsCount(bytes, at);
      }
    }
    const hasLater = segments.slice(next + 1).some(({ recordsCount }) => recordsCount > 0);
    return hasLater || present < (await savedCount(segments[next]!));
  }

  async #patiently<Result>(offset: number, attempt: () => Promise<Result | undefined>): Promise<Result> {
    const deadlineMs = this.#clock.monotonicMs() + SILENCE_MS;
    for (;;) {
      const result = await attempt();
      if (result !== undefined) return result;
      if (this.#clock.monotonicMs() > deadlineMs) {
        const { topic, partition } = this.#range;
        throw new BackupError(
          `${topic}-${partition} returns no records at offset ${offset}, although it ends later; try again when its leader has them`,
        );
      }
      await sleep(this.#clock, RETRY_MS);
      this.#signal.throwIfAborted();
    }
  }
}
