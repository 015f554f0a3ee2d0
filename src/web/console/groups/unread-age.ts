import { minOf } from '../../../base/index.ts';
import { firstRecord, type KafkaClient, partitionKey } from '../../../client/index.ts';
import type { GroupPartition } from '../../../diagnosis/index.ts';

/** Maximum number of partitions read, highest lag first. */
const PARTITIONS_MAX = 3;
const KEPT_MAX = 10_000;

/** Finds the age of the records that a group reads next, which is its lag in time. */
export class UnreadAge {
  readonly #client: KafkaClient;
  /** Caches, by partition, the timestamp of the record at an offset. Null if there was no record. */
  readonly #known = new Map<string, { readonly offset: number; readonly timestampMs: number | null }>();

  constructor(client: KafkaClient) {
    this.#client = client;
  }

  /** Timestamp of the oldest unread record, in epoch milliseconds. Null if all are read, or if it is unknown. */
  async oldest(partitions: readonly GroupPartition[]): Promise<number | null> {
    const behind = partitions
      .filter(({ lag, committed, stableOffset }) => {
        // A consumer that waits for an open transaction has nothing to read.
        return (lag ?? 0) > 0 && committed !== null && (stableOffset === null || committed < stableOffset);
      })
      .sort((a, b) => b.lag! - a.lag!)
      .slice(0, PARTITIONS_MAX);
    const times = await Promise.all(behind.map((each) => this.#timeOf(each, each.committed!)));
    const known = times.filter((time) => time !== null);
    return known.length === 0 ? null : minOf(known);
  }

  async #timeOf(partition: GroupPartition, offset: number): Promise<number | null> {
    const key = partitionKey(partition);
    const known = this.#known.get(key);
    if (known?.offset === offset) return known.timestampMs;
    const record = await firstRecord(this.#client, { ...partition, offset }).catch(() => undefined);
    const timestampMs = record?.timestamp ?? null;
    if (this.#known.size >= KEPT_MAX) this.#known.clear();
    this.#known.set(key, { offset, timestampMs });
    return timestampMs;
  }
}
