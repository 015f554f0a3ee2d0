import { pause } from '../../../test/support/system/expect.ts';
import type { Load } from '../../../test/support/system/load.ts';

/** Transactions span all nodes, so one fault after another can hold them up for any time. */
const STANDSTILL_MS = 20_000;
/** The clients of `txload` give up a connection that hangs after at most 30 s; its transactions expire after 10 s. */
const SERVING_MS_MAX = 45_000;
const POLL_MS = 200;

/** Requires that transactions are committed and copied while all nodes serve. */
export class TransactionProgress {
  readonly #load: Load;
  readonly #changes = { acked: { count: 0, atMs: performance.now() }, read: { count: 0, atMs: performance.now() } };

  constructor(load: Load) {
    this.#load = load;
  }

  /** Whether commits or copies have stood still for so long that the next fault should wait for them. */
  get standsStill(): boolean {
    return this.#stillSince(performance.now() - STANDSTILL_MS).length > 0;
  }

  /**
   * Waits for a commit and a copy, while no fault is in force. Only time in which all nodes serve counts, and is
   * returned. Throws if that is too long, or if the nodes do not serve for `settleMs`.
   */
  async resumes(allServe: () => boolean, settleMs: number): Promise<number> {
    this.#note();
    const began = performance.now();
    for (let servingMs = 0; ;) {
      const still = this.#stillSince(began);
      if (still.length === 0) return servingMs;
      if (servingMs > SERVING_MS_MAX) {
        this.#load.explain();
        throw new Error(`transactions: no ${still.join(' and no ')} in ${SERVING_MS_MAX} ms while all nodes served`);
      }
      const before = performance.now();
      if (before - began - servingMs > settleMs) throw new Error(`not all nodes serve ${settleMs} ms after a fault`);
      await pause(POLL_MS);
      if (allServe()) servingMs += performance.now() - before;
    }
  }

  #stillSince(sinceMs: number): string[] {
    this.#note();
    const { acked, read } = this.#changes;
    return [...(acked.atMs <= sinceMs ? ['commit'] : []), ...(read.atMs <= sinceMs ? ['copy'] : [])];
  }

  #note(): void {
    for (const name of ['acked', 'read'] as const) {
      const count = this.#load.stat[name];
      if (count !== this.#changes[name].count) this.#changes[name] = { count, atMs: performance.now() };
    }
  }
}
