import type { LinkNote, LogSettings, TimestampMs } from '../../log/index.ts';

type Settings = Pick<LogSettings, 'cleanupCompact' | 'deleteRetentionMs'>;

/**
 * How long the source keeps tombstones that the mirror lacks; undefined if it does not compact. A longer time, or the
 * end of compaction, counts only once the mirror has caught up: the source may have removed tombstones by the former
 * settings.
 */
export class TombstoneTime {
  #currentMs: number | undefined;
  #changedMs: TimestampMs | undefined;

  /** `completeMs`: see LinkNote. */
  of(settings: Settings, note: LinkNote | undefined, completeMs: TimestampMs, nowMs: TimestampMs): number | undefined {
    const currentMs = settings.cleanupCompact ? settings.deleteRetentionMs : undefined;
    if (currentMs !== this.#currentMs || this.#changedMs === undefined) this.#changedMs = nowMs;
    this.#currentMs = currentMs;
    const notedMs = note?.tombstoneMs;
    return notedMs === undefined || completeMs > this.#changedMs ? currentMs : Math.min(notedMs, currentMs ?? notedMs);
  }
}
