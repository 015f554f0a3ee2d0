import type { TopicSettings } from '../../config/index.ts';
import type { RemoteHead, TimestampMs } from '../../log/index.ts';
import type { Round } from './appended-segments.ts';
import { awaitsFirstUpload, isCopiedWhole, mayCopy, type UploadedPartition } from './types.ts';
import { dueIn, endOfInterval } from './upload-plan.ts';

/**
 * Caches the values that decide whether a partition has something to upload or to delete, so that the manifest need not
 * be read for each record that is written.
 */
export class IdleCheck {
  #head: RemoteHead | undefined;
  #settings: TopicSettings | undefined;
  #expiryMs: TimestampMs = 0;
  #copiedMs: TimestampMs = 0;
  /** Size of the oldest segment in the store. */
  #oldestBytes = 0;

  /** Call this after a round that left nothing to do. */
  note({ remoteHead, settings }: UploadedPartition, { contents: { segments }, expiryMs }: Round): void {
    this.#head = remoteHead;
    this.#settings = settings;
    this.#expiryMs = expiryMs;
    this.#copiedMs = segments.at(-1)?.copiedMs ?? 0;
    this.#oldestBytes = segments[0]?.recordsBytes ?? Number.POSITIVE_INFINITY;
  }

  /** When there will be something to do if nothing changes; undefined if there may be now. */
  idleUntil(partition: UploadedPartition, nowMs: TimestampMs): TimestampMs | undefined {
    const { log, settings, remoteHead: head } = partition;
    // Compaction changes segments that were uploaded before.
    if (head === undefined || head !== this.#head || settings !== this.#settings || isCopiedWhole(partition))
      return undefined;
    const { retentionBytes, cleanupDelete, remoteCopyIntervalMs } = settings;
    const behind = log.extentFrom(head.endOffset);
    // Without a stored segment, the oldest one may have closed since the last round.
    if (this.#oldestBytes === Number.POSITIVE_INFINITY && behind.closed.length > 0) return undefined;
    const excessBytes = head.sizeBytes + behind.sizeBytesMin - retentionBytes;
    const isTooLarge = cleanupDelete && retentionBytes >= 0 && excessBytes >= this.#oldestBytes;
    if (isTooLarge || log.logStartOffset > head.startOffset || awaitsFirstUpload(partition)) return undefined;
    let nextMs = this.#expiryMs;
    if (mayCopy(settings)) {
      const due = dueIn(behind, settings, nowMs);
      if (due.count > 0) return undefined;
      const isWaiting = remoteCopyIntervalMs > 0 && log.highWatermark > head.endOffset;
      const overdueMs = isWaiting
        ? endOfInterval(this.#copiedMs, remoteCopyIntervalMs, nowMs)
        : Number.POSITIVE_INFINITY;
      nextMs = Math.min(nextMs, due.nextMs, overdueMs);
    }
    return nowMs < nextMs ? nextMs : undefined;
  }
}
