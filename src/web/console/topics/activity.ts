import { type KafkaClient, offsetsAt, partitionKey } from '../../../client/index.ts';
import type { TopicSnapshot } from '../snapshot/index.ts';

const PERIOD_MS = 3_600_000;
const INTERVALS_MAX = 60;
const INTERVALS_MIN = 12;
/** Look-ups in the time indexes of the log, for one chart. */
const LOOKUPS_MAX = 1_200;
const PARTITIONS_MAX = LOOKUPS_MAX / INTERVALS_MIN;
const KEPT_MS = 30_000;
const KEPT_MAX = 200;

export interface Activity {
  /** Beginnings of the intervals. */
  readonly times: readonly number[];
  /** Written in each of them. */
  readonly messages: readonly number[];
}

const NOTHING: Activity = { times: [], messages: [] };

/** How much was written to a topic during the last hour. The log knows it: nobody had to measure. */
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
    // Whole intervals, so that the bars of two looks have the same height, except for the last one, which is not over.
    const endMs = Math.ceil(Date.now() / intervalMs) * intervalMs;
    const times = Array.from({ length: intervals + 1 }, (_, at) => endMs - (intervals - at) * intervalMs);
    const asked = partitions.map(({ partition }) => ({ topic: name, partition }));
    const offsets = await Promise.all(times.map((timestampMs) => offsetsAt(this.#client, asked, timestampMs)));
    const positions = offsets.map((found) =>
      partitions.reduce((sum, { partition, endOffset }) => {
        const offset = found.get(partitionKey({ topic: name, partition }));
        // Without a record as new as that, the end is there.
        return sum + (typeof offset === 'number' && offset >= 0 ? offset : (endOffset ?? 0));
      }, 0),
    );
    return {
      times: times.slice(0, -1),
      messages: times.slice(0, -1).map((_, at) => Math.max(0, positions[at + 1]! - positions[at]!)),
    };
  }
}
