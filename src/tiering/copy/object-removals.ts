import type { Clock } from '../../base/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import type { CopyMetrics } from './copy-metrics.ts';
import type { StoreHealth } from './store-health.ts';

/** More than that are left to the search for orphans. */
const WAITING_MAX = 100_000;
const BATCH_MAX = 1_000;

export interface UnneededObject {
  readonly key: string;
  readonly sizeBytes: number;
}

/** Deletes objects that no manifest will name again. After a restart, the search for orphans finds the rest. */
export class ObjectRemovals {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #health: StoreHealth;
  readonly #metrics: CopyMetrics;
  readonly #waiting = new Map<string, { readonly sizeBytes: number; readonly dueMs: number }>();
  #isRunning = false;

  constructor(store: ObjectStore, clock: Clock, health: StoreHealth, metrics: CopyMetrics) {
    this.#store = store;
    this.#clock = clock;
    this.#health = health;
    this.#metrics = metrics;
  }

  get waitingObjects(): number {
    return this.#waiting.size;
  }

  get waitingBytes(): number {
    let sum = 0;
    for (const { sizeBytes } of this.#waiting.values()) sum += sizeBytes;
    return sum;
  }

  has(key: string): boolean {
    return this.#waiting.has(key);
  }

  /** `delayMs`: readers that know only the previous manifest still find the objects for that long. */
  add(objects: Iterable<UnneededObject>, delayMs: number): void {
    const dueMs = this.#clock.monotonicMs() + delayMs;
    for (const { key, sizeBytes } of objects) {
      if (this.#waiting.size >= WAITING_MAX) return;
      if (!this.#waiting.has(key)) this.#waiting.set(key, { sizeBytes, dueMs });
    }
  }

  clear(): void {
    this.#waiting.clear();
  }

  /** Deletes what is due. Errors are counted, and the next run tries again. */
  async run(): Promise<void> {
    if (this.#isRunning || this.#waiting.size === 0) return;
    this.#isRunning = true;
    try {
      const nowMs = this.#clock.monotonicMs();
      const due = [...this.#waiting].filter(([, { dueMs }]) => dueMs <= nowMs).map(([key]) => key);
      for (let at = 0; at < due.length; at += BATCH_MAX) {
        const keys = due.slice(at, at + BATCH_MAX);
        await this.#store.remove(keys);
        this.#health.succeeded();
        this.#metrics.deletions += keys.length;
        for (const key of keys) this.#waiting.delete(key);
      }
    } catch (error) {
      this.#metrics.deletionErrors++;
      if (error instanceof ObjectStoreError) this.#health.failed(error);
    } finally {
      this.#isRunning = false;
    }
  }
}
