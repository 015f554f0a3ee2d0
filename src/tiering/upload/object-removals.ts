import type { Clock, Limits } from '../../base/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import type { PointServices, Unneeded } from './point-services.ts';
import type { StoreHealth } from './store-health.ts';
import type { UploadMetrics } from './upload-metrics.ts';

/** More than that are left to the search for orphans. */
const WAITING_MAX = 100_000;

export interface UnneededObject {
  readonly key: string;
  readonly sizeBytes: number;
}

interface Waiting extends UnneededObject, Unneeded {
  readonly firstDueMs: number;
  dueMs: number;
}

/** Deletes objects that no manifest will name again, and no recovery point needs. After a restart, the search for orphans finds the rest. */
export class ObjectRemovals {
  readonly #store: ObjectStore;
  readonly #limits: Limits;
  readonly #clock: Clock;
  readonly #health: StoreHealth;
  readonly #metrics: UploadMetrics;
  readonly #waiting = new Map<string, Waiting>();
  readonly #points: PointServices;
  #isRunning = false;

  constructor(
    store: ObjectStore,
    clock: Clock,
    health: StoreHealth,
    metrics: UploadMetrics,
    points: PointServices,
    limits: Limits,
  ) {
    this.#limits = limits;
    this.#points = points;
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

  /** `delayMs`: readers that know only the previous manifest still find the objects for that long. `since`: see Unneeded. */
  add(objects: Iterable<UnneededObject>, delayMs: number, since?: string): void {
    const dueMs = this.#clock.monotonicMs() + delayMs;
    for (const { key, sizeBytes } of objects) {
      if (this.#waiting.size >= WAITING_MAX) return;
      if (!this.#waiting.has(key)) this.#waiting.set(key, { key, sizeBytes, since, dueMs, firstDueMs: dueMs });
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
      const due = [...this.#waiting.values()].filter(({ dueMs }) => dueMs <= nowMs);
      for (let at = 0; at < due.length; at += this.#limits.objectRemovalBatchMax) {
        const batch = due.slice(at, at + this.#limits.objectRemovalBatchMax);
        const released = new Set(await this.#points.release(batch.map(({ key, since }) => ({ key, since }))));
        // Points can be kept for days, so the questions about an object get rarer.
        for (const each of batch) if (!released.has(each.key)) each.dueMs = nowMs + (nowMs - each.firstDueMs) / 10;
        const keys = [...released].filter((key) => this.#waiting.has(key));
        if (keys.length === 0) continue;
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
