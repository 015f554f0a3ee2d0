import type { KafkaClient } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { takeSnapshot } from './take-snapshot.ts';
import type { ClusterSnapshot } from './types.ts';

/** Age up to which a snapshot is reused without a refresh. */
const FRESH_MS = 2_000;
const FRESH_MS_MAX = 15_000;
/** If the last refresh took no longer than this, callers wait for the next one. */
const QUICK_MS = 300;
/** After a slower refresh, a snapshot up to this age is returned while the next one is taken. */
const STALE_MS = 15_000;
/** Delay before the second snapshot, which rates need; longer if snapshots are slow. */
const SECOND_MS = 1_000;
/** Maximum share of time spent taking snapshots, unless an unresponsive node delays them. */
const SHARE_MAX = 0.05;

/** The latest snapshot of the cluster. Refreshed only on request, when it is too old; less often in a large cluster. */
export class ClusterSnapshots {
  readonly #client: KafkaClient;
  readonly #schemasTopic: string | undefined;
  #latest: ClusterSnapshot | undefined;
  #next: Promise<ClusterSnapshot> | undefined;
  #changes = 0;

  constructor(client: KafkaClient, schemasTopic?: string) {
    this.#client = client;
    this.#schemasTopic = schemasTopic;
  }

  /** Counts the changes to the cluster, so that dependent caches know when to reload. */
  get changes(): number {
    return this.#changes;
  }

  async latest(): Promise<ClusterSnapshot> {
    const latest = this.#latest;
    if (latest === undefined) return this.#take();
    const ageMs = Date.now() - latest.takenMs;
    const freshMs = Math.min(FRESH_MS_MAX, Math.max(FRESH_MS, latest.costMs / SHARE_MAX));
    if (ageMs < freshMs) return latest;
    const next = this.#take();
    if (latest.costMs <= QUICK_MS || ageMs > freshMs + STALE_MS) return next;
    // The next request sees whether the refresh failed.
    next.catch(() => {});
    return latest;
  }

  /** Takes a new snapshot after a change to the cluster. */
  async renew(): Promise<ClusterSnapshot> {
    this.#changes++;
    await this.#next?.catch(() => {});
    return this.#take();
  }

  #take(): Promise<ClusterSnapshot> {
    this.#next ??= this.#look().finally(() => {
      this.#next = undefined;
    });
    return this.#next;
  }

  async #look(): Promise<ClusterSnapshot> {
    const changes = this.#changes;
    const snapshot = await takeSnapshot(this.#client, this.#latest, this.#schemasTopic);
    const isFirst = this.#latest === undefined;
    if (changes === this.#changes) this.#latest = snapshot;
    if (isFirst) setTimeout(() => void this.#take().catch(() => {}), Math.max(SECOND_MS, 4 * snapshot.costMs)).unref();
    return snapshot;
  }
}

const createSnapshots = ({ kafka, config }: WebServices): ClusterSnapshots =>
  new ClusterSnapshots(kafka, config.string('kafkastore.topic'));

/** Each user has separate snapshots, because their content depends on the ACLs. */
export function snapshotsOf(services: WebServices): ClusterSnapshots {
  return services.own.get(createSnapshots);
}
