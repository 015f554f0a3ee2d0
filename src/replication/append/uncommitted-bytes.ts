import type { Clock } from '../../base/index.ts';
import { type Index, Inflights } from '../../raft/index.ts';

/**
 * A group accepts no more records if it has this many uncommitted bytes and has committed nothing for this long,
 * because all groups share the memory.
 */
const STALLED_AFTER_MS = 500;
const STALLED_BYTES = 16 << 20;

/**
 * Counts the bytes that a leader has proposed and that are not committed, to limit what a group without a quorum
 * accepts.
 */
export class UncommittedBytes {
  readonly #clock: Clock;
  readonly #batches = new Inflights(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
  #movedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get sizeBytes(): number {
    return this.#batches.bytes;
  }

  get lacksQuorum(): boolean {
    return this.sizeBytes >= STALLED_BYTES && this.#clock.monotonicMs() - this.#movedMs > STALLED_AFTER_MS;
  }

  add(index: Index, sizeBytes: number): void {
    if (this.sizeBytes === 0) this.#movedMs = this.#clock.monotonicMs();
    this.#batches.add(index, sizeBytes);
  }

  committed(index: Index): void {
    this.#batches.freeUpTo(index);
    if (this.sizeBytes > 0) this.#movedMs = this.#clock.monotonicMs();
  }

  clear(): void {
    this.#batches.clear();
  }
}
