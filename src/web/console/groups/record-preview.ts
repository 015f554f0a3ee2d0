import { firstRecord, type KafkaClient, type TopicPartition } from '../../../client/index.ts';
import { type Decoder, toJson } from '../../../decoding/index.ts';

/** Maximum characters of a key or value; the record's own page shows all. */
const LENGTH_MAX = 300;

export interface RecordPreview {
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: string | null;
  readonly value: string | null;
}

/** The first record at or after an offset, shortened; null if there is none, or if it can't be read now. */
export async function recordAt(
  client: KafkaClient,
  decoder: Decoder,
  partition: TopicPartition,
  offset: number,
): Promise<RecordPreview | null> {
  const record = await firstRecord(client, { ...partition, offset }).catch(() => undefined);
  if (record === undefined) return null;
  const own = decoder.forTopic(partition.topic);
  const [key, value] = await Promise.all([own.key(record), own.value(record)]);
  const { offset: at, timestamp } = record;
  return { offset: at, timestampMs: timestamp, key: textOf(key.value), value: textOf(value.value) };
}

function textOf(value: unknown): string | null {
  if (value === null) return null;
  const text = typeof value === 'string' ? value : toJson(value);
  return text.length > LENGTH_MAX ? `${text.slice(0, LENGTH_MAX)}…` : text;
}
