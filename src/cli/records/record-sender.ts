import { setTimeout as sleep } from 'node:timers/promises';
import type { MessageToProduce, Producer } from '@platformatic/kafka';
import { partitionForKey } from '../../protocol/index.ts';
import { CommandError } from '../failure.ts';
import type { RecordContent } from './record.ts';

export type RecordProducer = Producer<Buffer, Buffer, Buffer, Buffer>;
type Message = MessageToProduce<Buffer, Buffer, Buffer, Buffer>;

/** Records that are sent together, at most. */
const BATCH_RECORDS = 1_000;
/** Bytes that are sent together, at most, or one record. */
const BATCH_BYTES = 512 * 1024;
/** Bytes that wait or are on their way for all partitions, at most, and one record. */
const BUFFERED_BYTES = 32 * 1024 * 1024;
/** A batch that is not full leaves after this long, milliseconds. */
const LINGER_MS = 10;
/** Timeout for sending a batch again, as with Kafka's delivery.timeout.ms. */
export const DELIVERY_MS = 120_000;
const BATCH_HEADER_BYTES = 61;
/** Lengths, offset, timestamp and attributes of a record, at most. */
const RECORD_OVERHEAD_BYTES = 36;
const HEADER_OVERHEAD_BYTES = 10;
/** A batch holds times relative to its first; the client library writes greater differences wrongly. */
const TIME_DIFFERENCE_MS_MAX = 2n ** 31n - 1n;

export interface Destination {
  readonly topic: string;
  readonly partitions: number;
  /** The topic's max.message.bytes, if it is known. */
  readonly batchBytesMax: number | undefined;
  readonly acks: number;
}

/** What waits for one partition; `sending` is the batch on its way. */
interface Queue {
  readonly partition: number;
  messages: Message[];
  bytes: number;
  /** Of the first message that waits. */
  firstTimestamp: bigint;
  sending: Promise<void> | undefined;
}

/**
 * Sends records in batches. Each partition has one batch on its way at a time, in a request of its own: so its records keep their order
 * when a batch must be sent again, and a partition whose leader changes holds up no other.
 */
export class RecordSender {
  readonly #producer: RecordProducer;
  readonly #destination: Destination;
  readonly #onSent: (records: number) => void;
  readonly #queues = new Map<number, Queue>();
  readonly #batchBytes: number;
  #bufferedBytes = 0;
  /** For records without a key. Always from partition 0 on, so that a script finds its records where it did before. */
  #nextPartition = 0;
  #linger: NodeJS.Timeout | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(producer: RecordProducer, destination: Destination, onSent: (records: number) => void) {
    this.#producer = producer;
    this.#destination = destination;
    this.#onSent = onSent;
    this.#batchBytes = Math.min(BATCH_BYTES, destination.batchBytesMax ?? BATCH_BYTES);
  }

  /** Waits while too much is on its way. Throws why an earlier record could not be sent. */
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

  /** Resolves when every record was acknowledged. Throws why one was not. */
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

  /** Resolves when the batch is on its way; the one before it has arrived then. */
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

  /** The library counts attempts, and one that nobody answers is long. */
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
    // Each name is a buffer of its own, so that a name may come repeatedly; the library's type knows no null, its encoder does.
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

/** What a record takes in a batch, at most. */
function recordBytes({ key, value, headers }: RecordContent): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const [name, content] of headers) {
    bytes += HEADER_OVERHEAD_BYTES + Buffer.byteLength(name) + (content?.length ?? 0);
  }
  return bytes;
}
