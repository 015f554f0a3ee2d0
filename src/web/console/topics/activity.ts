import { type KafkaClient, offsetsAt, partitionKey } from '../../../client/index.ts';
import type { TopicSnapshot } from '../snapshot/index.ts';

const PERIOD_MS = 3_600_000;
const INTERVALS_MAX = 60;
const INTERVALS_MIN = 12;
/** Maximum time index lookups for one chart. */
const LOOKUPS_MAX = 1_200;
const PARTITIONS_MAX = LOOKUPS_MAX / INTERVALS_MIN;
const KEPT_MS = 30_000;
const KEPT_MAX = 200;

export interface Activity {
  /** Beginnings of the intervals. */
  readonly times: readonly number[];
  /** Records written in each interval. */
  readonly messages: readonly number[];
}

const NOTHING: Activity = { times: [], messages: [] };

/** A topic's writes during the last hour, derived from the log's time index without sampling. */
export class Activities {
  readonly #client: KafkaClient;
  readonly #known = new Map<string, { readonly atMs: number; readonly activity: Promise<Activity> }>();

  constructor(client: KafkaClient) {
    this.#client = client;
  }

  /** Empty for topics with too many partitions. */
  of(topic: TopicSnapshot): Promise<Activity> {
    const known = this.#known.get(topic.id);
    if (known !== undefined && performance.now() - known.atMs < KEPT_MS) return known.activity;
    if (this.#known.size >= KEPT_MAX) this.#known.clear();
    const activity = topic.partitions.length > PARTITIONS_MAX ? Promise.resolve(NOTHING) : this.#look(topic);
    this.#known.set(topic.id, { atMs: performance.now(), activity });
    activity.catch(() => this.#known.delete(topic.id));
    return activity;
  }

  async #look({ name, partitions }: TopicSnapshot): Promise<Activity> {
    const intervals = Math.max(INTERVALS_MIN, Math.min(INTERVALS_MAX, Math.floor(LOOKUPS_MAX / partitions.length)));
    const intervalMs = PERIOD_MS / intervals;
    // Align the intervals, so that bars keep their height between requests, except the last, unfinished one.
    const endMs = Math.ceil(Date.now() / intervalMs) * intervalMs;
    const times = Array.from({ length: intervals + 1 }, (_, at) => endMs - (intervals - at) * intervalMs);
    const asked = partitions.map(({ partition }) => ({ topic: name, partition }));
    const offsets = await Promise.all(times.map((timestampMs) => offsetsAt(this.#client, asked, timestampMs)));
    const positions = offsets.map((found) =>
      partitions.reduce((sum, { partition, endOffset }) => {
        const offset = found.get(partitionKey({ topic: name, partition }));
        // If no record is that new, use the end offset.
        return sum + (typeof offset === 'number' && offset >= 0 ? offset : (endOffset ?? 0));
      }, 0),
    );
    return {
      times: times.slice(0, -1),
      messages: times.slice(0, -1).map((_, at) => Math.max(0, positions[at + 1]! - positions[at]!)),
    };
  }
}
