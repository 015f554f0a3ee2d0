import { HttpError } from '../base/index.ts';
import { isRetriable, type KafkaClient, KafkaError, RefusedRecordsError, sendBatch } from '../client/index.ts';
import { partitionForKey, RecordBatchBuilder } from '../protocol/index.ts';
import type { OutgoingRecord } from './input-record.ts';

export interface SentRecord {
  readonly partition: number;
  readonly offset: number;
}

/** Records without a key are sent to the next partition after this many. */
const KEYLESS_RECORDS = 100;
/** A batch is complete at this size, which is well below the default `max.message.bytes`. */
const BATCH_BYTES = 512 * 1024;

interface Batch {
  readonly builder: RecordBatchBuilder;
  /** Of its records in the request. */
  readonly indexes: number[];
}

/** The records of a request, encoded as batches: as objects, short records would take many times their size. */
export class Outbox {
  readonly #topic: string;
  readonly #partitions: number;
  readonly #batches = new Map<number, Batch[]>();
  #keyless: number;
  #count = 0;

  /** Records without a key begin in the partition `first`. */
  constructor(topic: string, partitions: number, first = Math.floor(Math.random() * partitions)) {
    this.#topic = topic;
    this.#partitions = partitions;
    this.#keyless = KEYLESS_RECORDS * first;
  }

  /** Returns the size of the encoded record. Throws HttpError, which begins with `place`, if its partition does not exist. */
  add(record: OutgoingRecord, place: string): number {
    const { partition, key, value } = record;
    const count = this.#partitions;
    if (partition !== undefined && partition >= count)
      throw new HttpError(
        400,
        `${place}${this.#topic} has no partition ${partition}: it has ${count}, and they count from 0`,
      );
    const chosen =
      partition ?? (key ? partitionForKey(key, count) : Math.floor(this.#keyless++ / KEYLESS_RECORDS) % count);
    const batches = this.#batches.get(chosen) ?? [];
    this.#batches.set(chosen, batches);
    const sizeBytes =
      (batches.at(-1)?.builder.sizeBytes ?? Number.POSITIVE_INFINITY) + (key?.length ?? 0) + (value?.length ?? 0);
    if (sizeBytes > BATCH_BYTES) batches.push({ builder: new RecordBatchBuilder(), indexes: [] });
    const { builder, indexes } = batches.at(-1)!;
    const before = builder.sizeBytes;
    builder.append(record);
    indexes.push(this.#count++);
    return builder.sizeBytes - before;
  }

  /** Returns where each record is. Those of one partition keep their order. An error says which records were stored before it. */
  async send(kafka: KafkaClient): Promise<SentRecord[]> {
    const sent = new Array<SentRecord>(this.#count);
    const stored = new Map<number, number>();
    const unsure: string[] = [];
    let failure: { readonly error: Error; readonly indexes: readonly number[] } | undefined;
    await Promise.all(
      [...this.#batches].map(async ([partition, batches]) => {
        for (let batch = batches.shift(); batch !== undefined && failure === undefined; batch = batches.shift()) {
          const { builder, indexes } = batch;
          try {
            const baseOffset = await sendBatch(kafka, { topic: this.#topic, partition }, builder.build());
            for (const [position, index] of indexes.entries())
              sent[index] = { partition, offset: baseOffset + position };
            stored.set(partition, (stored.get(partition) ?? 0) + indexes.length);
          } catch (error) {
            failure ??= { error: error as Error, indexes };
            if (!(error instanceof KafkaError) || isRetriable(error.code))
              unsure.push(`the next ${indexes.length} for partition ${partition}`);
          }
        }
      }),
    );
    if (failure === undefined) return sent;
    const { error, indexes } = failure;
    if (error instanceof RefusedRecordsError && this.#count > 1)
      error.message = `record ${indexes[Math.min(...error.faults.keys())]! + 1} of the request: ${error.message}`;
    if (stored.size > 0) {
      const parts = [...stored].map(([partition, count]) => `the first ${count} for partition ${partition}`);
      error.message += `. Other records of the request were stored: ${parts.join(', ')}`;
    }
    if (unsure.length > 0 && this.#count > 1) error.message += `. These may have been stored: ${unsure.join(', ')}`;
    throw error;
  }
}
