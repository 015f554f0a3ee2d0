import type { Index } from '../../raft/index.ts';

/** Time that a sync and its commit may take after `flush.ms`. */
const SYNC_MS_MAX = 1_000;
/** Batches within this time share one record of their age, which limits the number of such records. */
const PERIOD_MS = 100;

/**
 * Limits the age of the records that only memory has (`write.caching`). A leader stops caching while such a batch is
 * overdue, so its producers wait for the disks. Committed entries are on the disks of a majority, so this covers the
 * leader's disk and those of its followers alike.
 *
 * Example: with `flush.ms=100`, the disk of a standalone server hangs. Records are acknowledged for another 1.1 s.
 */
export class SyncDeadline {
  /** The periods that have uncommitted cached batches, oldest first. */
  readonly #periods: { readonly sinceMs: number; lastIndex: Index }[] = [];

  isOverdue(commitIndex: Index, flushMs: number, nowMs: number): boolean {
    const periods = this.#periods;
    while (periods.length > 0 && periods[0]!.lastIndex <= commitIndex) periods.shift();
    return periods.length > 0 && nowMs - periods[0]!.sinceMs > flushMs + SYNC_MS_MAX;
  }

  /** Adds a batch that may be acknowledged from memory. */
  add(index: Index, nowMs: number): void {
    const last = this.#periods.at(-1);
    if (last !== undefined && nowMs - last.sinceMs < PERIOD_MS) last.lastIndex = index;
    else this.#periods.push({ sinceMs: nowMs, lastIndex: index });
  }
}
