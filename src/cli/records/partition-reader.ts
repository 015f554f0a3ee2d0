import { setTimeout as sleep } from 'node:timers/promises';
import {
  existingTopics,
  Fetcher,
  type KafkaClient,
  KafkaError,
  type ReadPosition,
  visibleRecords,
} from '../../client/index.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { ErrorCode, type KafkaRecord } from '../../protocol/index.ts';
import { CommandError, explain } from '../failure.ts';
import { note } from '../output/output.ts';
import type { ConsumedRecord } from './record.ts';

/** How far a partition was read. Without `endOffset`, reading never ends. */
export interface Position extends ReadPosition {
  offset: number;
  readonly endOffset: number | undefined;
}

/** The cluster, and its address as the user gave it, for messages. */
export interface RecordSource {
  readonly client: KafkaClient;
  readonly bootstrap: string;
}

const FETCH_BYTES_MAX = 8 * 1024 * 1024;
/** Retry timeout; long enough for a leader election or a node's restart. */
const RETRY_TIMEOUT_MS = 30_000;
/** After this time the user is told why nothing arrives. */
const SILENT_MS_MAX = 5_000;
/** How often a group member without partitions looks for new ones. */
const IDLE_MS = 100;

export async function consumedTopic(client: KafkaClient, topic: string): Promise<MetadataResponseTopic> {
  try {
    return (await existingTopics(client, [topic]))[0]!;
  } catch (error) {
    const isUnknown = error instanceof KafkaError && error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    throw isUnknown ? new CommandError(`Unknown topic ${topic}.`) : error;
  }
}

/** Reads partitions without a group, a batch at a time, until each has reached its end or the caller stops. */
export async function* readPartitions(
  source: RecordSource,
  positions: readonly Position[],
): AsyncGenerator<readonly ConsumedRecord[]> {
  for await (const { records, position } of readBatches(source, unfinished(positions)))
    yield consumedRecords(records, position);
}

/** For `readBatches`: the positions that have not reached their end. */
export function unfinished(positions: readonly Position[]): () => Promise<readonly Position[] | undefined> {
  return async () => {
    const open = positions.filter(({ offset, endOffset }) => endOffset === undefined || offset < endOffset);
    return open.length === 0 ? undefined : open;
  };
}

/** Reads from the positions that `next` returns before each fetch, and advances them, until it returns undefined. */
export async function* readBatches(
  { client, bootstrap }: RecordSource,
  next: () => Promise<readonly Position[] | undefined>,
): AsyncGenerator<{ readonly records: readonly KafkaRecord[]; readonly position: Position }> {
  let toldMs = Number.NEGATIVE_INFINITY;
  const onRetry = (error: Error, failingMs: number): void => {
    if (failingMs <= SILENT_MS_MAX || performance.now() - toldMs < RETRY_TIMEOUT_MS) return;
    toldMs = performance.now();
    note(`${explain(error, bootstrap)}; trying again`);
  };
  const fetcher = new Fetcher(client, { retryTimeoutMs: RETRY_TIMEOUT_MS, waitsForCluster: true, onRetry });
  for (let open = await next(); open !== undefined; open = await next()) {
    if (open.length === 0) await sleep(IDLE_MS);
    for (const fetched of await fetcher.poll(open, { maxBytes: FETCH_BYTES_MAX })) {
      const { position, logStartOffset } = fetched;
      if (logStartOffset > position.offset && fetched.bytes.length === 0)
        note(
          `${position.topic}-${position.partition}: the records before offset ${logStartOffset} were deleted meanwhile`,
        );
      for (const records of visibleRecords(fetched, position.endOffset)) yield { records, position };
      position.offset = fetched.nextOffset;
    }
  }
}

export function consumedRecords(records: readonly KafkaRecord[], { topic, partition }: Position): ConsumedRecord[] {
  return records.map(({ offset, timestamp, key, value, headers }) => ({
    topic,
    partition,
    offset: BigInt(offset),
    timestamp: BigInt(timestamp),
    key,
    value,
    headers: headers.map((header) => [header.key, header.value] as const),
  }));
}
