import type { Partition } from '../../replication/index.ts';

/**
 * Tracks how long replicas have been without a leader. During an election, which is short, clients stay; a replica that
 * is cut off from the others must not keep them for ever.
 */
export class LeaderContact {
  readonly #lost = new WeakMap<Partition, { readonly leaderEpoch: number; readonly sinceMs: number }>();
  readonly #staleReads = new WeakMap<Partition, number>();

  /** Number of reads that were rejected because this replica may be stale. */
  staleReads(partition: Partition): number {
    return this.#staleReads.get(partition) ?? 0;
  }

  noteStaleRead(partition: Partition): void {
    this.#staleReads.set(partition, this.staleReads(partition) + 1);
  }

  /**
   * Whether the replica has had no leader for `patienceMs`, counted from the first call that found none. `nowMs` is
   * monotonic.
   */
  isLost(partition: Partition, nowMs: number, patienceMs: number): boolean {
    const { leaderEpoch, leaderId, isLeader } = partition.leadership;
    if (isLeader || leaderId >= 0) {
      this.#lost.delete(partition);
      return false;
    }
    const lost = this.#lost.get(partition);
    // A newer epoch means that there was an election in between.
    if (lost?.leaderEpoch === leaderEpoch) return nowMs - lost.sinceMs >= patienceMs;
    this.#lost.set(partition, { leaderEpoch, sinceMs: nowMs });
    return patienceMs <= 0;
  }
}
