import { isUtf8 } from 'node:buffer';
import { counted, HttpError, listed } from '../../base/index.ts';
import {
  chosenPartitions,
  eachRecord,
  Fetcher,
  type KafkaClient,
  KafkaError,
  visibleRecords,
} from '../../client/index.ts';
import type { SchemaSource } from '../../decoding/index.ts';
import { ErrorCode, type KafkaRecord } from '../../protocol/index.ts';
import type { Fields } from '../../seed/index.ts';
import type { TestNodes } from './nodes.ts';
import { unsettledWrites } from './settle.ts';
import { WAIT_MS, waitUntil } from './wait.ts';

export const READ_FIELDS = ['topic', 'partition', 'count', 'timeoutMs', 'isolation', 'keyFormat', 'valueFormat'];

const RECORDS_MAX = 100_000;
const FETCH = { maxBytes: 1 << 20, maxWaitMs: 0 };

/** JSON text that goes into a response as it is, so that large numbers keep their digits. */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Reads all records of a topic, ordered by partition and offset. Waits until there are at least `count`. */
export async function readRecords(
  nodes: TestNodes,
  client: KafkaClient,
  schemas: SchemaSource,
  fields: Fields,
): Promise<JsonText> {
  const { FORMATS, jsonOf, RecordSides } = await import('../../decoding/index.ts');
  const [topic, only, count = 0] = [
    fields.requiredText('topic'),
    fields.integer('partition'),
    fields.integer('count', 0, RECORDS_MAX),
  ];
  const formats = { key: fields.choice('keyFormat', FORMATS), value: fields.choice('valueFormat', FORMATS) };
  const readUncommitted = fields.choice('isolation', ['read_committed', 'read_uncommitted']) === 'read_uncommitted';
  const fetcher = new Fetcher(client, { readUncommitted });
  const read = new Map<number, { offset: number; readonly records: KafkaRecord[] }>();
  let total = 0;
  const look = async (): Promise<string | undefined> => {
    const partitions = await chosenPartitions(client, topic, only === undefined ? undefined : [only]).catch((error) => {
      // The application may be about to create the topic.
      if (count > 0 && error instanceof KafkaError && error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) return error;
      throw error;
    });
    if (partitions instanceof KafkaError) return partitions.message;
    for (const { partition } of partitions) {
      const state = read.getOrInsertComputed(partition, () => ({ offset: 0, records: [] }));
      for (let end = Number.POSITIVE_INFINITY; state.offset < end;) {
        const fetched = await fetcher.read({ topic, partition, offset: state.offset }, FETCH);
        for (const record of eachRecord(visibleRecords(fetched))) {
          if (++total > RECORDS_MAX)
            throw new HttpError(413, `${topic} has more than ${RECORDS_MAX} records: use a consumer`);
          state.records.push(record);
        }
        state.offset = fetched.nextOffset;
        end = Math.min(end, readUncommitted ? fetched.highWatermark : fetched.lastStableOffset);
      }
    }
    const each = [...read].map(([partition, { records }]) => `${records.length} in partition ${partition}`);
    return total >= count ? undefined : `it has ${total} (${listed(each, 10)})`;
  };
  const goal = `${count === 0 ? 'the records' : counted(count, 'record')} in ${topic}`;
  const timeoutMs = fields.integer('timeoutMs');
  const unsettled = unsettledWrites(nodes, (name, partition) => name === topic && partition === (only ?? partition));
  await waitUntil(goal, unsettled, Math.max(timeoutMs ?? 0, WAIT_MS));
  await waitUntil(goal, look, timeoutMs);
  const { decoder } = new RecordSides(schemas, { topic });
  const texts: string[] = [];
  for (const [partition, { records }] of read)
    for (const record of records) {
      const { offset, timestamp } = record;
      const [key, value] = [await decoder.key(record, formats.key), await decoder.value(record, formats.value)];
      const plain = JSON.stringify({
        topic,
        partition,
        offset,
        timestamp,
        keyFormat: key.format,
        valueFormat: value.format,
        ...headerFields(record),
      });
      texts.push(`${plain.slice(0, -1)},"key":${jsonOf(key)},"value":${jsonOf(value)}}`);
    }
  return new JsonText(`{"records":[${texts.join(',')}]}`);
}

/** As in the HTTP API, headers that an object would change are also given as a list. */
function headerFields(record: KafkaRecord): object {
  const headerList = record.headers.map(({ key, value }) => ({
    name: key,
    value: value?.toString() ?? null,
    ...(value !== null && !isUtf8(value) && { valueBase64: value.toString('base64') }),
  }));
  const headers = Object.fromEntries(headerList.map(({ name, value }) => [name, value]));
  const names = Object.keys(headers);
  const isExact = headerList.every((each, index) => each.name === names[index] && !('valueBase64' in each));
  return isExact ? { headers } : { headers, headerList };
}
