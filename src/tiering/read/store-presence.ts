import { type Clock, withTimeout } from '../../base/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';

const ANSWER_MS_MAX = 1_000;
/** Without an answer, nothing is asked for this long: retention goes through the logs one after the other. */
const PAUSE_MS = 10_000;

/** Finds out whether this node's store is the one to which a partition was uploaded, perhaps by another node. */
export class StorePresence {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(store: ObjectStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Whether the store has this manifest or one that has replaced it. Undefined if it does not answer. */
  async has(manifest: string): Promise<boolean | undefined> {
    const clock = this.#clock;
    if (clock.monotonicMs() < this.#pausedUntilMs) return undefined;
    const asking = findsManifest(this.#store, manifest).catch(() => undefined);
    const answer = await withTimeout(clock, ANSWER_MS_MAX, asking, () => undefined);
    if (answer === undefined) this.#pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
    return answer;
  }
}

/** Whether the store has this manifest or one that has replaced it. Rejects with ObjectStoreError. */
export async function findsManifest(store: ObjectStore, manifest: string, signal?: AbortSignal): Promise<boolean> {
  // First, because listings may lag.
  if (await hasObject(store, manifest, signal)) return true;
  const prefix = manifest.slice(0, manifest.lastIndexOf('/') + 1);
  for await (const { key } of store.list(prefix)) if (key >= manifest) return true;
  return false;
}

/** An object without bytes counts as absent. Rejects with ObjectStoreError. */
export async function hasObject(store: ObjectStore, key: string, signal?: AbortSignal): Promise<boolean> {
  try {
    await store.get(key, { from: 0, to: 1 }, signal);
    return true;
  } catch (error) {
    if (error instanceof ObjectStoreError && (error.reason === 'missing' || error.reason === 'invalid')) return false;
    throw error;
  }
}
