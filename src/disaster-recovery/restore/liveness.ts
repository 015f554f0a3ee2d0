import { type Clock, sleep, type Uuid } from '../../base/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { type Alive, decodeAlive } from '../format/alive.ts';
import { CLUSTERS } from '../format/keys.ts';
import { SnapshotError } from '../format/packed-lines.ts';
import { type ListedSnapshot, listClusters } from '../source/cluster-listing.ts';

/** A cluster that has not written for this many intervals is not running. */
const INTERVALS = 2;
/** Additional time, to allow for a slow store. */
const GRACE_MS = 2_000;
const POLL_INTERVAL_MS = 1_000;
/** Heartbeat interval to assume if the heartbeat object cannot be read. */
const INTERVAL_DEFAULT_MS = 60_000;

export interface LivenessOptions {
  readonly store: ObjectStore;
  readonly clusterId: Uuid;
  /** Returns the current time by the store's clock. */
  readonly storeMs: () => number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * Watches until it is certain whether a cluster runs. Yields first how many seconds that can take; returns whether it
 * runs. Rejects with ObjectStoreError.
 */
export async function* watchLiveness(options: LivenessOptions): AsyncGenerator<number, boolean> {
  const { store, storeMs, clock, signal } = options;
  const first = await newestAlive(options);
  if (first === undefined) return false;
  const silentMs = INTERVALS * (await intervalOf(store, first)) + GRACE_MS;
  // A heartbeat from a clock that was ahead counts as written now.
  const endMs = clock.monotonicMs() + Math.min(silentMs, first.modifiedMs + silentMs - storeMs());
  for (let isFirst = true; ; isFirst = false) {
    const leftMs = endMs - clock.monotonicMs();
    if (leftMs <= 0 || signal.aborted) return false;
    if (isFirst) yield Math.ceil(leftMs / 1_000);
    await sleep(clock, Math.min(leftMs, POLL_INTERVAL_MS));
    const newest = await newestAlive(options);
    if (newest !== undefined && newest.key !== first.key) return true;
  }
}

async function newestAlive({ store, clusterId }: LivenessOptions): Promise<ListedSnapshot | undefined> {
  return (await listClusters(store, clusterId)).get(clusterId)?.copies.get('alive')?.[0];
}

async function intervalOf(store: ObjectStore, { key }: ListedSnapshot): Promise<number> {
  try {
    const alive: Alive = decodeAlive(await store.get(key));
    return alive.intervalMs;
  } catch (error) {
    if (error instanceof SnapshotError) return INTERVAL_DEFAULT_MS;
    throw error;
  }
}

/**
 * How far the clock of `source` is ahead of this node's, in milliseconds; undefined unless it is this cluster's own
 * store. Writes an object to find out, since two services can have buckets of the same name.
 */
export async function clockDifference(
  own: ObjectStore,
  source: ObjectStore,
  ownId: Uuid,
  clock: Clock,
): Promise<number | undefined> {
  if (source.description !== own.description) return undefined;
  const key = `${CLUSTERS}${ownId}/clock`;
  const sentMs = clock.wallMs();
  await own.put(key, Buffer.from(`${sentMs}\n`));
  for await (const found of source.list(key)) if (found.key === key) return found.modifiedMs - sentMs;
  return undefined;
}
