import { counted, HttpError } from '../base/index.ts';
import { isRetriable, type KafkaClient, KafkaError, RefusedRecordsError, sendBatch } from '../client/index.ts';
import { buildBatch, partitionForKey, RecordBatchBuilder } from '../protocol/index.ts';
import type { OutgoingRecord } from './input-record.ts';
import { NO_RULES, type TopicRules } from './topic-rules.ts';
import { type Outcome, type SentRecord, SHARED_RECORD_BYTES_MAX, sendValidRecords } from './valid-records.ts';

/** Records without a key are sent to the next partition after this many. */
const KEYLESS_RECORDS = 100;
/** A batch is usually complete at this size, which is well below the default `max.message.bytes`. */
const BATCH_BYTES = 512 * 1024;
/** Upper bounds for what a record and a header take in a batch besides their bytes. */
const RECORD_BYTES = 36;
const HEADER_BYTES = 10;
/** For one UTF-16 unit. */
const UTF8_BYTES_MAX = 3;

interface Batch {
  readonly builder: RecordBatchBuilder;
  /** Of its records in the request. */
  readonly indexes: number[];
  /** 0 for a batch that takes no second record. */
  readonly bytesMax: number;
}

/** The records of a request, encoded as batches: as objects, short records would take many times their size. */
export class Outbox {
  /** Whether `send` has stored a record, or may have. */
  mayHaveStored = false;
  /** Records that retention deletes as soon as they are stored. */
  expiredCount = 0;
  /** Whether `sendValid` had to split a batch that was too large for the topic. */
  hasSplit = false;
  readonly #rules: TopicRules;
  readonly #batchBytes: number;
  readonly #topic: string;
  readonly #partitions: number;
  readonly #batches = new Map<number, Batch[]>();
  #keyless: number;
  #count = 0;
  #expectedBytes: number;

  /** Records without a key begin in the partition `first`. `expectedBytes` of all records spares the batches from growing. */
  constructor(
    topic: string,
    partitions: number,
    {
      first = Math.floor(Math.random() * partitions),
      rules = NO_RULES,
      expectedBytes = 0,
      batchBytes = BATCH_BYTES,
    } = {},
  ) {
    this.#batchBytes = Math.min(batchBytes, rules.batchBytesMax);
    this.#rules = rules;
    this.#expectedBytes = expectedBytes;
    this.#topic = topic;
    this.#partitions = partitions;
    this.#keyless = KEYLESS_RECORDS * first;
  }

  /** Returns the size of the encoded record. Throws HttpError, which begins with `place`, if the topic would refuse it. */
  add(record: OutgoingRecord, place: string): number {
    const { partition, key, value, headers = [], timestamp = -1 } = record;
    const count = this.#partitions;
    if (partition !== undefined && partition >= count)
      throw new HttpError(
        400,
        `${place}${this.#topic} has no partition ${partition}: it has ${count}, and they count from 0`,
      );
    let bytes = RECORD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
    for (const header of headers)
      bytes += HEADER_BYTES + UTF8_BYTES_MAX * header.key.length + (header.value?.length ?? 0);
    const refusal = this.#refusalOf(record, bytes);
    if (refusal !== undefined) throw new HttpError(400, `${place}${refusal}`);
    if (timestamp >= 0 && timestamp < this.#rules.retainedFromMs) this.expiredCount++;
    const chosen =
      partition ?? (key ? partitionForKey(key, count) : Math.floor(this.#keyless++ / KEYLESS_RECORDS) % count);
    const batches = this.#batches.get(chosen) ?? this.#batches.set(chosen, []).get(chosen)!;
    const last = batches.at(-1);
    if (bytes > SHARED_RECORD_BYTES_MAX) batches.push(this.#newBatch(0));
    else if (last === undefined || last.builder.sizeBytes + bytes > last.bytesMax)
      batches.push(this.#newBatch(this.#batchBytes));
    const { builder, indexes } = batches.at(-1)!;
    const before = builder.sizeBytes;
    builder.append(record);
    indexes.push(this.#count++);
    return builder.sizeBytes - before;
  }

  /** The encoded records of one partition, cut off at `bytesMax`. Only before they are sent. */
  sample(bytesMax: number): Buffer {
    const [batches = []] = this.#batches.values();
    const pieces = batches.map(({ builder }) => builder.encodedRecords);
    const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
    return Buffer.concat(pieces, Math.min(length, bytesMax));
  }

  #newBatch(bytesMax: number): Batch {
    const capacity = Math.min(bytesMax, Math.ceil(this.#expectedBytes / this.#partitions));
    this.#expectedBytes -= capacity;
    return { builder: new RecordBatchBuilder({}, capacity), indexes: [], bytesMax };
  }

  /** `bytes` is an upper bound for the record's size. */
  #refusalOf(record: OutgoingRecord, bytes: number): string | undefined {
    const { needsKey, batchBytesMax, earliestMs, latestMs } = this.#rules;
    const { key, timestamp = -1 } = record;
    const topic = this.#topic;
    if (needsKey && (key ?? null) === null) return `the record has no key, which the compacted topic ${topic} needs`;
    if (timestamp !== -1 && (timestamp < earliestMs || timestamp > latestMs))
      return `the timestamp is too far from now for ${topic} (message.timestamp.${timestamp > latestMs ? 'after' : 'before'}.max.ms)`;
    const size = 2 * bytes + RECORD_BYTES > batchBytesMax ? buildBatch([record]).length : 0;
    if (size <= batchBytesMax) return undefined;
    return `the record needs ${size} bytes; ${topic} takes ${batchBytesMax} at most (max.message.bytes)`;
  }

  /**
   * Returns where each record is. Those of one partition keep their order. An error says which records were stored
   * before it. `signal` stops it after the batches in flight.
   */
  async send(kafka: KafkaClient, signal?: AbortSignal): Promise<SentRecord[]> {
    const sent = new Array<SentRecord>(this.#count);
    const stored = new Map<number, number>();
    const unsure: string[] = [];
    let failure: { readonly error: Error; readonly indexes: readonly number[] } | undefined;
    await Promise.all(
      [...this.#batches].map(async ([partition, batches]) => {
        for (let batch = batches.shift(); batch !== undefined && failure === undefined; batch = batches.shift()) {
          const { builder, indexes } = batch;
          if (signal?.aborted === true) {
            failure = { error: new HttpError(409, 'the request was cancelled'), indexes };
            return;
          }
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
    this.mayHaveStored = stored.size > 0 || unsure.length > 0;
    if (failure === undefined) return sent;
    const { error, indexes } = failure;
    if (error instanceof RefusedRecordsError && this.#count > 1)
      error.message = `record ${indexes[Math.min(...error.faults.keys())]! + 1} of the request: ${error.message}`;
    if (stored.size > 0) {
      const parts = [...stored].map(([partition, count]) => `the first ${count} for partition ${partition}`);
      const count = [...stored.values()].reduce((sum, each) => sum + each);
      error.message += `. It has stored ${count.toLocaleString('en-US')} of its ${counted(this.#count, 'record')}: ${parts.join(', ')}`;
    }
    if (unsure.length > 0 && this.#count > 1) error.message += `. These may have been stored: ${unsure.join(', ')}`;
    throw error;
  }

  /** As `send`, for logs: batches are compressed, and a record that the broker refuses has its error in the result, while the others are stored. */
  async sendValid(kafka: KafkaClient, signal: AbortSignal): Promise<Outcome[]> {
    const outcomes = new Array<Outcome>(this.#count);
    const failed = new AbortController();
    const stop = AbortSignal.any([signal, failed.signal]);
    const onTooLarge = (): void => {
      this.hasSplit = true;
    };
    await Promise.all(
      [...this.#batches].map(async ([partition, batches]) => {
        try {
          for (let batch = batches.shift(); batch !== undefined; batch = batches.shift()) {
            const to = { topic: this.#topic, partition };
            const own = await sendValidRecords(batch.builder, { kafka, to, signal: stop, onTooLarge });
            for (const [position, index] of batch.indexes.entries()) outcomes[index] = own[position]!;
          }
        } catch (error) {
          failed.abort(error);
        }
      }),
    );
    failed.signal.throwIfAborted();
    return outcomes;
  }
}
