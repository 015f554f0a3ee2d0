import { type Clock, type Random, randomBelow } from '../../base/index.ts';
import { EntryKind } from '../../raft/index.ts';
import type { TailEntry } from '../tail/tail-entry.ts';
import type { LogSettings, TimestampMs } from '../types.ts';
import { OFFSET_ENTRY_BYTES } from './kafka-indexes.ts';
import { baseOffsetFor, type Segment } from './segment.ts';

/** The part of a log that decides whether its open segment may be closed. */
interface Unflushed {
  readonly isReplacing: boolean;
  readonly removed: boolean;
  unflushed(): Iterable<TailEntry>;
}

/**
 * Decides when a log begins a new segment (Kafka's segment.bytes, segment.ms, segment.jitter.ms, segment.index.bytes).
 * Flushes and direct writes both ask it, so that they agree on the segment of each batch.
 */
export class RollPolicy {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #raftOnlyEntriesMax: number;
  /**
   * Random part of the time until an open segment rolls: drawn once per segment, so that many logs do not roll at once.
   */
  readonly #jitterMs = new WeakMap<Segment, number>();

  /** `raftOnlyEntriesMax`: see LogManagerOptions. */
  constructor(clock: Clock, random: Random, raftOnlyEntriesMax: number) {
    this.#clock = clock;
    this.#random = random;
    this.#raftOnlyEntriesMax = raftOnlyEntriesMax;
  }

  isFullOfRaftOnlyEntries(segment: Segment): boolean {
    return segment.raftOnlyEntryCount >= this.#raftOnlyEntriesMax;
  }

  /**
   * Whether `entry` must go to the next segment, if `segment` has `sizeBytes` before it. `hasMoved`: an entry since its
   * last batch has moved the end of the log to a later offset.
   */
  mustRoll(settings: LogSettings, segment: Segment, entry: TailEntry, sizeBytes: number, hasMoved: boolean): boolean {
    if (entry.segmentBase !== -1) return entry.segmentBase !== segment.baseOffset;
    if (entry.kind !== EntryKind.Data) return false;
    if (hasMoved) return true;
    // No limit applies before the first batch: the next segment would have the same base offset, and so the same file.
    if (sizeBytes === 0) return baseOffsetFor(segment.baseOffset, entry) !== segment.baseOffset;
    if (segment.lostEntries || this.isFullOfRaftOnlyEntries(segment)) return true;
    const { segmentBytesMax, indexBytesMax } = settings;
    if (sizeBytes + entry.sizeBytes > segmentBytesMax || !segment.canAddress(entry.nextOffset, entry.index))
      return true;
    // Kafka's index has no entry for the first batch.
    if ((segment.index.rowCount - 1) * OFFSET_ENTRY_BYTES >= indexBytesMax) return true;
    const { maxTimestamp } = entry;
    const ageMs =
      segment.firstTimestamp >= 0 && maxTimestamp >= 0
        ? maxTimestamp - segment.firstTimestamp
        : this.#clock.wallMs() - segment.createdMs;
    return ageMs > this.#ageMsMax(settings, segment);
  }

  /** Whether `segment` may be closed without waiting for a batch that must go to the next one. */
  mayClose(log: Unflushed, segment: Segment): boolean {
    // Another topic may have the folder of a deleted log. And a crash would bring back references to truncated entries.
    if (log.removed || log.isReplacing || segment.sizeBytes === 0) return false;
    for (const { kind, segmentBase } of log.unflushed()) if (kind === EntryKind.Data) return segmentBase === -1;
    return true;
  }

  /** When the open segment has been open for `segment.ms`; Infinity if it has no records. */
  dueMs(settings: LogSettings, open: Segment | undefined): TimestampMs {
    if (open === undefined || open.sizeBytes === 0) return Number.POSITIVE_INFINITY;
    return open.createdMs + this.#ageMsMax(settings, open);
  }

  /** How long `segment` may be open. */
  #ageMsMax(settings: LogSettings, segment: Segment): number {
    const { segmentMsMax, cleanupCompact, maxCompactionLagMs } = settings;
    if (segmentMsMax < 0) return Number.POSITIVE_INFINITY;
    // The open segment is not compacted, so it must not stay open for longer than records may wait for compaction.
    const limitMs = cleanupCompact ? Math.min(segmentMsMax, maxCompactionLagMs) : segmentMsMax;
    return limitMs - this.#jitterOf(settings, segment);
  }

  #jitterOf({ segmentJitterMs, segmentMsMax }: LogSettings, segment: Segment): number {
    let jitterMs = this.#jitterMs.get(segment);
    if (jitterMs === undefined) {
      const boundMs = Math.min(segmentJitterMs, segmentMsMax);
      jitterMs = boundMs <= 0 ? 0 : randomBelow(this.#random, boundMs);
      this.#jitterMs.set(segment, jitterMs);
    }
    return jitterMs;
  }
}
