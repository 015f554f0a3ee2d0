import type { ScanHit } from '../types.ts';
import type { PartitionSlices } from './partition-slices.ts';

/** Merges the hits of all partitions by time. A hit is held back until no partition can yield one that precedes it. */
export class HitMerge {
  readonly #partitions: readonly PartitionSlices[];
  readonly #isNewestFirst: boolean;

  constructor(partitions: readonly PartitionSlices[], isNewestFirst: boolean) {
    this.#partitions = partitions;
    this.#isNewestFirst = isNewestFirst;
  }

  /** Whether `take` would return something. */
  get hasNext(): boolean {
    const bound = this.#bound();
    return this.#partitions.some(({ nextHitMs }) => nextHitMs !== undefined && !this.#isBefore(bound, nextHitMs));
  }

  /** Whether `a` comes before `b` in the order of the scan. */
  #isBefore(a: number, b: number): boolean {
    return this.#isNewestFirst ? a > b : a < b;
  }

  take(countMax: number): ScanHit[] {
    const hits: ScanHit[] = [];
    let bound = this.#bound();
    // Sorted in reverse, so that the partition with the next hit is last.
    const ready = this.#partitions
      .filter(({ nextHitMs }) => nextHitMs !== undefined)
      .sort((a, b) => (this.#isNewestFirst ? a.nextHitMs! - b.nextHitMs! : b.nextHitMs! - a.nextHitMs!));
    while (hits.length < countMax) {
      const partition = ready.at(-1);
      if (partition === undefined || this.#isBefore(bound, partition.nextHitMs!)) break;
      hits.push(partition.takeHit());
      const nextMs = partition.nextHitMs;
      const before = ready.at(-2)?.nextHitMs;
      if (nextMs !== undefined && (before === undefined || !this.#isBefore(before, nextMs))) continue;
      ready.pop();
      if (nextMs !== undefined) this.#insert(ready, partition, nextMs);
      else if (!partition.isFinished && this.#isBefore(partition.edgeMs, bound)) bound = partition.edgeMs;
    }
    return hits;
  }

  #insert(ready: PartitionSlices[], partition: PartitionSlices, nextMs: number): void {
    let low = 0;
    let high = ready.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#isBefore(ready[middle]!.nextHitMs!, nextMs)) high = middle;
      else low = middle + 1;
    }
    ready.splice(low, 0, partition);
  }

  /** The first time, in scan order, at which a partition may still have an undiscovered hit. */
  #bound(): number {
    let bound = this.#isNewestFirst ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
    for (const partition of this.#partitions) {
      if (partition.nextHitMs !== undefined || partition.isFinished) continue;
      if (this.#isBefore(partition.edgeMs, bound)) bound = partition.edgeMs;
    }
    return bound;
  }
}
