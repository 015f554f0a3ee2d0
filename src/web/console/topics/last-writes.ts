import { type KafkaClient, MAX_TIMESTAMP } from '../../../client/index.ts';
import { listOffsetsApi } from '../../../protocol/generated/list-offsets.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { ClusterSnapshot, TopicSnapshot } from '../snapshot/index.ts';

const KEPT_MAX = 50_000;

interface Known {
  readonly end: number;
  /** When all partitions were last seen with this end, so that any later record was written after it; else 0. */
  seenMs: number;
  /** Null for an empty topic. */
  readonly lastMs: number | null;
}

/** The timestamp of each topic's newest record. It is requested again whenever the topic has grown. */
export class LastWrites {
  readonly #client: KafkaClient;
  readonly #known = new Map<string, Known>();

  constructor(client: KafkaClient) {
    this.#client = client;
  }

  /** Returns the times by topic name, omitting topics whose leaders do not respond. */
  async of(topics: readonly TopicSnapshot[], snapshot: ClusterSnapshot): Promise<ReadonlyMap<string, number | null>> {
    if (this.#known.size > KEPT_MAX) this.#known.clear();
    const missing = topics.filter((topic) => endOf(topic) > (this.#known.get(keyOf(topic))?.end ?? -1));
    const written = missing.filter(({ records }) => records > 0);
    const newest = written.length === 0 ? new Map<string, number>() : await this.#newestOf(written, snapshot);
    for (const topic of missing) {
      const lastMs = topic.records + topic.unmeasured === 0 ? null : newest.get(topic.name);
      if (lastMs === undefined) continue;
      // Producers may give their records older timestamps.
      const seenMs = this.#known.get(keyOf(topic))?.seenMs ?? 0;
      this.#known.set(keyOf(topic), { end: endOf(topic), seenMs: 0, lastMs: lastMs && Math.max(lastMs, seenMs) });
    }
    for (const topic of topics) {
      const known = this.#known.get(keyOf(topic));
      if (known?.end === endOf(topic) && topic.unmeasured === 0) known.seenMs = snapshot.takenMs;
    }
    return new Map(
      topics.flatMap((topic) => {
        const known = this.#known.get(keyOf(topic));
        return known === undefined ? [] : [[topic.name, known.lastMs]];
      }),
    );
  }

  async #newestOf(topics: readonly TopicSnapshot[], { brokers }: ClusterSnapshot): Promise<Map<string, number>> {
    const newest = new Map<string, number>();
    await Promise.allSettled(
      brokers.map(async (broker) => {
        const asked = topics
          .map(({ name, partitions }) => ({
            name,
            partitions: partitions
              .filter(({ leader }) => leader === broker.nodeId)
              .map(({ partition }) => ({ partitionIndex: partition, timestamp: MAX_TIMESTAMP })),
          }))
          .filter(({ partitions }) => partitions.length > 0);
        if (asked.length === 0) return;
        const connection = await this.#client.broker(broker);
        const answer = await connection.ask(listOffsetsApi, { replicaId: -1, topics: asked });
        for (const { name, partitions } of answer.topics)
          for (const { errorCode, timestamp } of partitions)
            if (errorCode === ErrorCode.NONE) newest.set(name, Math.max(newest.get(name) ?? -1, timestamp));
      }),
    );
    return newest;
  }
}

function keyOf({ id, name }: TopicSnapshot): string {
  return `${id} ${name}`;
}

function endOf({ partitions }: TopicSnapshot): number {
  return partitions.reduce((sum, { endOffset }) => sum + (endOffset ?? 0), 0);
}
