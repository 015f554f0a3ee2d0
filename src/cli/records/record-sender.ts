import { batchHeader, buildBatch, type Compression, partitionForKey } from '../../protocol/index.ts';
import type { RecordContent } from './record.ts';

/** Resolves when the broker has acknowledged the batch. */
export type SendBatch = (partition: number, batch: Buffer) => Promise<unknown>;
type Message = RecordContent & { readonly timestamp: bigint };

/** Maximum number of records in a batch. */
const BATCH_RECORDS = 1_000;
/** Maximum batch size, unless a single record is larger. */
const BATCH_BYTES = 512 * 1024;
/** Maximum bytes queued or in flight for all partitions; may be exceeded by one record. */
const BUFFERED_BYTES = 32 * 1024 * 1024;
/** Delay before a partial batch is sent, in milliseconds. */
const LINGER_MS = 10;
const BATCH_HEADER_BYTES = 61;
/** Upper bound for a record's lengths, offset, timestamp and attributes. */
const RECORD_OVERHEAD_BYTES = 36;
const HEADER_OVERHEAD_BYTES = 10;
/** A record with a timestamp beyond this gets a batch of its own, since the differences in a batch are numbers. */
const TIMESTAMP_MS_MAX = 2n ** 51n;

export interface Destination {
  readonly topic: string;
  readonly partitions: number;
  /** The topic's max.message.bytes, if it is known. */
  readonly batchBytesMax: number | undefined;
  readonly needsKey?: boolean | undefined;
}

/** The queued records of one partition; `sending` is the batch in flight. */
interface Queue {
  readonly partition: number;
  messages: Message[];
  bytes: number;
  sending: Promise<void> | undefined;
}

/**
 * Sends records in batches. Each partition has one batch in flight, in its own request, so that retries keep the order,
 * and a leader change in one partition does not delay the others.
 */
export class RecordSender {
  readonly #sendBatch: SendBatch;
  readonly #compression: Compression;
  readonly #destination: Destination;
  readonly #onSent: (records: number) => void;
  readonly #queues = new Map<number, Queue>();
  readonly #batchBytes: number;
  #bufferedBytes = 0;
  /** Round-robin counter for records without a key. Starts at 0, so that scripts get repeatable results. */
  #nextPartition = 0;
  #linger: NodeJS.Timeout | undefined;
  readonly #failure: AbortController;

  /** `failure` is aborted with the error of the first batch that cannot be sent. */
  constructor(
    sendBatch: SendBatch,
    destination: Destination,
    compression: Compression,
    onSent: (records: number) => void,
    failure = new AbortController(),
  ) {
    this.#failure = failure;
    this.#sendBatch = sendBatch;
    this.#compression = compression;
    this.#destination = destination;
    this.#onSent = onSent;
    this.#batchBytes = Math.min(BATCH_BYTES, destination.batchBytesMax ?? BATCH_BYTES);
  }

  /** Queues a record, and waits while too much is in flight. Throws if an earlier record could not be sent. */
  async add(record: RecordContent): Promise<void> {
    this.#failure.signal.throwIfAborted();
    const queue = this.#queue(record.partition ?? this.#partitionFor(record.key));
    const bytes = recordBytes(record);
    const timestamp = record.timestamp ?? BigInt(Date.now());
    if (
      queue.messages.length >= BATCH_RECORDS ||
      BATCH_HEADER_BYTES + queue.bytes + bytes > this.#batchBytes ||
      isExtreme(timestamp) ||
      isExtreme(queue.messages[0]?.timestamp ?? 0n)
    ) {
      await this.#send(queue);
    }
    queue.messages.push({ ...record, timestamp });
    queue.bytes += bytes;
    this.#bufferedBytes += bytes;
    if (this.#bufferedBytes > BUFFERED_BYTES) await this.flush();
    else this.#linger ??= setTimeout(() => void this.#sendAll(), LINGER_MS);
  }

  /** Resolves when every record is acknowledged. Throws if one could not be sent. */
  async flush(): Promise<void> {
    await this.#sendAll();
    await Promise.all([...this.#queues.values()].map((queue) => queue.sending));
    this.#failure.signal.throwIfAborted();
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
    if (this.#failure.signal.aborted) return;
    queue.sending = this.#deliver(queue.partition, messages)
      .then(
        () => this.#onSent(messages.length),
        (error: unknown) => this.#failure.abort(error),
      )
      .finally(() => {
        this.#bufferedBytes -= bytes;
        queue.sending = undefined;
      });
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
      queue = { partition, messages: [], bytes: 0, sending: undefined };
      this.#queues.set(partition, queue);
    }
    return queue;
  }

  async #deliver(partition: number, messages: readonly Message[]): Promise<void> {
    const records = messages.map(({ key, value, headers, timestamp }) => ({
      key,
      value,
      headers: headers.map(([name, content]) => ({ key: name, value: content })),
      timestamp: isExtreme(timestamp) ? 0 : Number(timestamp),
    }));
    const batch = buildBatch(records, { compression: this.#compression });
    if (isExtreme(messages[0]!.timestamp)) batchHeader.setExactTimestamp(batch, messages[0]!.timestamp);
    await this.#sendBatch(partition, batch);
  }
}

function isExtreme(timestamp: bigint): boolean {
  return timestamp > TIMESTAMP_MS_MAX || timestamp < -TIMESTAMP_MS_MAX;
}

/** Upper bound for a record's size in a batch. */
function recordBytes({ key, value, headers }: RecordContent): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const [name, content] of headers) {
    bytes += HEADER_OVERHEAD_BYTES + Buffer.byteLength(name) + (content?.length ?? 0);
  }
  return bytes;
}
