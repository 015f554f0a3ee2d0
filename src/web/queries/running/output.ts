import { HttpError } from '../../../base/index.ts';
import { createTopics, existingTopics, type KafkaClient, topicRefusal } from '../../../client/index.ts';
import { ErrorCode, partitionForKey, RecordBatchBuilder } from '../../../protocol/index.ts';
import { ALERTS_TOPIC, type Commit, type Definition } from '../../../saved-queries/index.ts';

const { TOPIC_AUTHORIZATION_FAILED } = ErrorCode;
/** Well below the default `max.message.bytes`. */
const BATCH_BYTES = 512 * 1024;
/** Without the lag, a key's former rows would stay until their segment is full. */
const COMPACTED = [
  ['cleanup.policy', 'compact'],
  ['max.compaction.lag.ms', '600000'],
] as const;

export interface Row {
  readonly key: string | null;
  readonly value: string;
}

/** Creates the topic `into` with the user's rights unless it exists. Returns its number of partitions. */
export async function openOutput(kafka: KafkaClient, { into, key }: Definition, validateOnly = false): Promise<number> {
  if (into === undefined) return 1;
  const [known] = (await kafka.metadata([into])).topics;
  if (known!.errorCode === TOPIC_AUTHORIZATION_FAILED)
    throw new HttpError(403, `this needs Write on the topic ${into}`);
  if (known!.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return (await existingTopics(kafka, [into]))[0]!.partitions.length;
  const topic = { name: into, partitions: 1, replicationFactor: -1, settings: key === undefined ? [] : COMPACTED };
  const [result] = await createTopics(kafka, [topic], validateOnly);
  if (result!.errorCode === TOPIC_AUTHORIZATION_FAILED)
    throw new HttpError(403, `this needs Create on the topic ${into}`);
  if (result!.errorCode !== ErrorCode.NONE) throw topicRefusal(result!);
  return 1;
}

/** Encodes the records of one run. Those without a key stay together, in a partition that changes with `serial`. */
export function outputOf(
  { into = ALERTS_TOPIC }: Definition,
  rows: readonly Row[],
  { partitions, serial, timestamp }: Readonly<Record<'partitions' | 'serial' | 'timestamp', number>>,
): Pick<Commit, 'output'> {
  const builders = new Map<number, RecordBatchBuilder[]>();
  for (const row of rows) {
    const [key, value] = [row.key === null ? null : Buffer.from(row.key), Buffer.from(row.value)];
    const partition = key === null ? serial % partitions : partitionForKey(key, partitions);
    const own = builders.getOrInsert(partition, []);
    if ((own.at(-1)?.sizeBytes ?? BATCH_BYTES) + value.length > BATCH_BYTES)
      own.push(new RecordBatchBuilder({ transactional: true, producerId: 0, producerEpoch: 0, baseSequence: 0 }));
    own.at(-1)!.append({ key, value, timestamp });
  }
  const batches = [...builders].flatMap(([partition, own]) =>
    own.map((builder) => [partition, builder.build().toString('base64')] as const),
  );
  return rows.length === 0 ? {} : { output: { topic: into, batches } };
}
