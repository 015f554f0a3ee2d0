import { Fetcher, type KafkaClient, partitionKey, type TopicPartition, visibleRecords } from '../client/index.ts';
import { SILENT_MS } from './situation.ts';

const FETCH_BYTES = 1024 * 1024;
/** Maximum number of fetches to find a record after aborted transactions. */
const FETCHES_MAX = 4;
/** Maximum partitions read per call. With transactions, thousands of idle partitions can each have a lag of 1. */
const PARTITIONS_MAX = 5;
const RETRY_MS = 1_000;

/** A partition with lag, and the offset that the group reads next. */
export interface Behind extends TopicPartition {
  readonly offset: number;
  readonly lag: number;
}

/**
 * Checks whether a consumer without recent commits has had anything to read, since many clients commit only after a
 * record. Returns, by partition key, since when the next record has waited: 0 if its time is unknown, and null if there
 * are only transaction markers and aborted or open transactions. Only the partitions with the most lag are read. The
 * others are omitted if a record has waited, and otherwise count as having new records.
 */
export async function nextRecords(
  client: KafkaClient,
  partitions: readonly Behind[],
  nowMs: number,
): Promise<Map<string, number | null>> {
  const fetcher = new Fetcher(client, { retryTimeoutMs: RETRY_MS });
  const found = new Map<string, number | null>();
  const sorted = partitions.toSorted((a, b) => b.lag - a.lag);
  for (const each of sorted.slice(0, PARTITIONS_MAX)) {
    // For a user who may not read the topic, a lag of 1 is most likely a transaction marker.
    const timestampMs = await timeOfNext(fetcher, each).catch(() => (each.lag > 1 ? 0 : nowMs));
    // A timestamp in the future does not tell when the record arrived.
    found.set(partitionKey(each), timestampMs !== null && timestampMs - nowMs >= SILENT_MS ? 0 : timestampMs);
  }
  if ([...found.values()].every((sinceMs) => sinceMs === null || nowMs - sinceMs < SILENT_MS))
    for (const each of sorted.slice(PARTITIONS_MAX)) found.set(partitionKey(each), nowMs);
  return found;
}

/** The next record's timestamp; null if no committed record follows, 0 if none was found (as after retention). */
async function timeOfNext(fetcher: Fetcher, { topic, partition, offset }: Behind): Promise<number | null> {
  for (let fetches = 0; fetches < FETCHES_MAX; fetches++) {
    // One batch is usually enough.
    const limits = { maxBytes: fetches === 0 ? 1 : FETCH_BYTES, maxWaitMs: 0 };
    const fetched = await fetcher.read({ topic, partition, offset }, limits);
    for (const [record] of visibleRecords(fetched)) if (record !== undefined) return record.timestamp;
    if (offset < fetched.logStartOffset) break;
    if (fetched.nextOffset >= fetched.lastStableOffset) return null;
    offset = fetched.nextOffset;
  }
  return 0;
}
