import { setTimeout as sleep } from 'node:timers/promises';
import type { MessageToProduce, Producer } from '@platformatic/kafka';
import { partitionForKey } from '../../protocol/index.ts';
import { CommandError } from '../failure.ts';
import type { RecordContent } from './record.ts';

export type RecordProducer = Producer<Buffer, Buffer, Buffer, Buffer>;
type Message = MessageToProduce<Buffer, Buffer, Buffer, Buffer>;

/** Maximum number of records in a batch. */
const BATCH_RECORDS = 1_000;
/** Maximum batch size, unless a single record is larger. */
const BATCH_BYTES = 512 * 1024;
/** Maximum bytes queued or in flight for all partitions; may be exceeded by one record. */
const BUFFERED_BYTES = 32 * 1024 * 1024;
/** Delay before a partial batch is sent, in milliseconds. */
const LINGER_MS = 10;
/** Timeout for a batch including its retries, like Kafka's delivery.timeout.ms. */
export const DELIVERY_MS = 120_000;
const BATCH_HEADER_BYTES = 61;
/** Upper bound for a record's lengths, offset, timestamp and attributes. */
const RECORD_OVERHEAD_BYTES = 36;
const HEADER_OVERHEAD_BYTES = 10;
/** Maximum timestamp delta within a batch; the client library encodes larger ones wrongly. */
const TIME_DIFFERENCE_MS_MAX = 2n ** 31n - 1n;

export interface Destination {
  readonly topic: string;
  readonly partitions: number;
  /** The topic's max.message.bytes, if it is known. */
  readonly batchBytesMax: number | undefined;
  readonly acks: number;
}

/** The queued records of one partition; `sending` is the batch in flight. */
interface Queue {
  readonly partition: number;
  messages: Message[];
  bytes: number;
  /** Timestamp of the first queued message. */
  firstTimestamp: bigint;
  sending: Promise<void> | undefined;
}

/**
 * Sends records in batches. Each partition has one batch in flight, in its own request, so that retries keep the order,
 * and a leader change in one partition does not delay the others.
 */
export class RecordSender {
  readonly #producer: RecordProducer;
  readonly #destination: Destination;
  readonly #onSent: (records: number) => void;
  readonly #queues = new Map<number, Queue>();
  readonly #batchBytes: number;
  #bufferedBytes = 0;
  /** Round-robin counter for records without a key. Starts at 0, so that scripts get repeatable results. */
  #nextPartition = 0;
  #linger: NodeJS.Timeout | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(producer: RecordProducer, destination: Destination, onSent: (records: number) => void) {
    this.#producer = producer;
    this.#destination = destination;
    this.#onSent = onSent;
    this.#batchBytes = Math.min(BATCH_BYTES, destination.batchBytesMax ?? BATCH_BYTES);
  }

  /** Queues a record, and waits while too much is in flight. Throws if an earlier record could not be sent. */
  async add(record: RecordContent): Promise<void> {
    this.#throwFailure();
    const queue = this.#queue(record.partition ?? this.#partitionFor(record.key));
    const bytes = recordBytes(record);
    const timestamp = record.timestamp ?? BigInt(Date.now());
    if (
      queue.messages.length >= BATCH_RECORDS ||
      BATCH_HEADER_BYTES + queue.bytes + bytes > this.#batchBytes ||
      (queue.messages.length > 0 && isFar(timestamp, queue.firstTimestamp))
    ) {
      await this.#send(queue);
    }
    if (queue.messages.length === 0) queue.firstTimestamp = timestamp;
    queue.messages.push(this.#message(record, timestamp, queue.partition));
    queue.bytes += bytes;
    this.#bufferedBytes += bytes;
    if (this.#bufferedBytes > BUFFERED_BYTES) await this.flush();
    else this.#linger ??= setTimeout(() => void this.#sendAll(), LINGER_MS);
  }

  /** Resolves when every record is acknowledged. Throws if one could not be sent. */
  async flush(): Promise<void> {
    await this.#sendAll();
    await Promise.all([...this.#queues.values()].map((queue) => queue.sending));
    this.#throwFailure();
  }

  async #sendAll(): Promise<void> {
    clearTimeout(this.#linger);
    this.#linger = undefined;
    await Promise.all([...this.#queues.values()].map((queue) => this.#send(queue)));
  }

  /** Waits for the previous batch's acknowledgement, and resolves when the next batch is in flight. */
  async #send(queue: Queue): Promise<void> {
    while (queue.sending !== undefined) await queue.sending;
    const { messages, bytes } = queue;
    if (messages.length === 0) return;
    queue.messages = [];
    queue.bytes = 0;
    if (this.#failure !== undefined) return;
    queue.sending = this.#deliver(messages)
      .then(
        () => this.#onSent(messages.length),
        (error: unknown) => {
          this.#failure ??= { error };
        },
      )
      .finally(() => {
        this.#bufferedBytes -= bytes;
        queue.sending = undefined;
      });
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  #partitionFor(key: Buffer | null): number {
    const { partitions } = this.#destination;
    if (key !== null) return partitionForKey(key, partitions);
    const partition = this.#nextPartition;
    this.#nextPartition = (partition + 1) % partitions;
    return partition;
  }

  #queue(partition: number): Queue {
    let queue = this.#queues.get(partition);
    if (queue === undefined) {
      queue = { partition, messages: [], bytes: 0, firstTimestamp: 0n, sending: undefined };
      this.#queues.set(partition, queue);
    }
    return queue;
  }

  /** Sends a batch with an overall timeout: the library only counts attempts, and each can take long. */
  async #deliver(messages: Message[]): Promise<void> {
    const { acks, topic } = this.#destination;
    const late = new AbortController();
    const limit = sleep(DELIVERY_MS, undefined, { signal: late.signal }).then(() => {
      throw new CommandError(
        `no acknowledgement from the leader of ${topic}-${messages[0]!.partition} in ${DELIVERY_MS / 1_000} seconds`,
      );
    });
    try {
      await Promise.race([this.#producer.send({ messages, acks }), limit]);
    } finally {
      late.abort();
      limit.catch(() => undefined);
    }
  }

  #message({ key, value, headers }: RecordContent, timestamp: bigint, partition: number): Message {
    const message: Message = { topic: this.#destination.topic, partition, timestamp };
    if (key !== null) message.key = key;
    if (value !== null) message.value = value;
    // Separate buffers as keys allow repeated header names. The library's encoder accepts null, unlike its type.
    if (headers.length > 0) {
      message.headers = new Map(headers.map(([name, content]) => [Buffer.from(name), content as Buffer]));
    }
    return message;
  }
}

function isFar(a: bigint, b: bigint): boolean {
  const difference = a - b;
  return difference > TIME_DIFFERENCE_MS_MAX || difference < -TIME_DIFFERENCE_MS_MAX;
}

/** Upper bound for a record's size in a batch. */
function recordBytes({ key, value, headers }: RecordContent): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const [name, content] of headers) {
    bytes += HEADER_OVERHEAD_BYTES + Buffer.byteLength(name) + (content?.length ?? 0);
  }
  return bytes;
}
