import type { KafkaRecord } from '../../protocol/index.ts';
import type { TopicPartition } from '../partitions/partition-offsets.ts';

/** The writer of a dead letter: a share group (KIP-1191), Spring for Apache Kafka, or a connector of Kafka Connect. */
export type DeadLetterSource = 'share-group' | 'spring' | 'connect';

/** A record that could not be processed, with what its headers tell about its origin. */
export interface DeadLetter {
  readonly source: DeadLetterSource;
  /** The group whose member gave up, or the connector; empty if the headers name none. */
  readonly name: string;
  readonly origin: TopicPartition;
  /** Id of the topic that the record came from, if the letter has it: Chronik's share groups add it. */
  readonly originId: string | undefined;
  /** Offset of the original record. */
  readonly offset: number;
  readonly record: KafkaRecord;
}

interface Form {
  readonly source: DeadLetterSource;
  /** Prefix of all added headers. */
  readonly prefix: string;
  readonly topic: string;
  readonly partition: string;
  readonly offset: string;
  readonly name: string;
  readonly number: (bytes: Buffer) => number;
}

const textNumber = (bytes: Buffer): number => (bytes.length === 0 ? Number.NaN : Number(bytes.toString()));

const FORMS: readonly Form[] = [
  {
    source: 'share-group',
    prefix: '__dlq.errors.',
    topic: 'topic',
    partition: 'partition',
    offset: 'offset',
    name: 'group',
    number: textNumber,
  },
  {
    source: 'spring',
    prefix: 'kafka_dlt-',
    topic: 'original-topic',
    partition: 'original-partition',
    offset: 'original-offset',
    name: 'original-consumer-group',
    // Spring writes numbers as Java's binary int or long.
    number: (bytes) =>
      bytes.length === 4 || bytes.length === 8 ? Number(BigInt(`0x${bytes.toString('hex')}`)) : Number.NaN,
  },
  {
    source: 'connect',
    prefix: '__connect.errors.',
    topic: 'topic',
    partition: 'partition',
    offset: 'offset',
    name: 'connector.name',
    number: textNumber,
  },
];

/** Parses the headers of a dead letter. Undefined for other records, or if the origin is missing. */
export function deadLetterOf(record: KafkaRecord): DeadLetter | undefined {
  // A letter that failed again has several sets of headers; the last one names its last origin.
  const formOf = (key: string): Form | undefined => FORMS.find(({ prefix, topic }) => key === `${prefix}${topic}`);
  const last = record.headers.findLast(({ key, value }) => value !== null && formOf(key) !== undefined);
  if (last === undefined) return undefined;
  const form = formOf(last.key)!;
  const header = (name: string): Buffer | undefined =>
    record.headers.findLast(({ key }) => key === `${form.prefix}${name}`)?.value ?? undefined;
  const topic = last.value!.toString();
  const [partition, offset] = [form.partition, form.offset].map((name) => form.number(header(name) ?? Buffer.alloc(0)));
  if (!Number.isSafeInteger(partition) || !Number.isSafeInteger(offset)) return undefined;
  const name = header(form.name)?.toString() ?? '';
  const originId = header('topic.id')?.toString();
  return { source: form.source, name, origin: { topic, partition: partition! }, originId, offset: offset!, record };
}

/** Returns the headers of the original record, without the added ones. */
export function originalHeaders({ source, record }: DeadLetter): KafkaRecord['headers'] {
  const { prefix } = FORMS.find((form) => form.source === source)!;
  return record.headers.filter(({ key }) => !key.startsWith(prefix));
}
