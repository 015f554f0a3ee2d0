import { existingTopics, type KafkaClient, sendRecords } from '../../../client/index.ts';
import { partitionForKey } from '../../../protocol/index.ts';
import { HttpError } from '../../api/index.ts';
import type { OutgoingRecord } from './input-record.ts';

export interface SentRecord {
  readonly partition: number;
  readonly offset: number;
}

/** Records without a key are sent to the next partition after so many. */
const KEYLESS_RECORDS = 100;

/**
 * Sends records and returns where each of them is. Those of one partition keep their order. `places` says where a record comes from, for
 * errors. Throws KafkaError and HttpError; nothing is sent if a partition does not exist.
 */
export async function send(
  kafka: KafkaClient,
  topic: string,
  records: readonly OutgoingRecord[],
  placeOf: (index: number) => string,
): Promise<SentRecord[]> {
  const [description] = await existingTopics(kafka, [topic]);
  const count = description!.partitions.length;
  let keyless = KEYLESS_RECORDS * Math.floor(Math.random() * count);
  const byPartition = new Map<number, number[]>();
  for (const [index, { partition, key }] of records.entries()) {
    if (partition !== undefined && partition >= count)
      throw new HttpError(
        400,
        `${placeOf(index)}${topic} has no partition ${partition}: it has ${count}, and they count from 0`,
      );
    const chosen = partition ?? (key ? partitionForKey(key, count) : Math.floor(keyless++ / KEYLESS_RECORDS) % count);
    const mine = byPartition.get(chosen);
    if (mine === undefined) byPartition.set(chosen, [index]);
    else mine.push(index);
  }
  const sent = new Array<SentRecord>(records.length);
  await Promise.all(
    [...byPartition].map(async ([partition, indexes]) => {
      const offsets = await sendRecords(
        kafka,
        { topic, partition },
        indexes.map((index) => records[index]!),
      );
      for (const [position, index] of indexes.entries()) sent[index] = { partition, offset: offsets[position]! };
    }),
  );
  return sent;
}
