import { batchHeader, ErrorCode, errorInfo } from '../../protocol/index.ts';

/** Maximum number of batches kept for a connection. Beyond it, an old one is forgotten. */
const KEPT_MAX = 10_000;
/** No topic has a longer name; limits the size of the keys. */
const TOPIC_LENGTH_MAX = 249;
const SEQUENCES = 2 ** 31;

interface Refused {
  readonly arrival: number;
  readonly producerEpoch: number;
  readonly nextSequence: number;
}

/**
 * The latest batch of each idempotent producer and partition on one connection, if it must be sent again; see
 * `AppendOptions.followsUnacknowledged`. Kept by connection, since a batch can be refused before this node has its
 * partition. A batch that waits needs no note: it is in the log, or has a gap before it already.
 *
 * A batch that is sent again does not follow the latest one, so a real gap is reported at the second attempt at the
 * latest.
 */
export class RefusedBatches {
  /** By partition first, so that the batches of other partitions need no key. */
  readonly #byPartition = new Map<number, Map<string, Refused>>();
  #count = 0;
  #requests = 0;

  /** Returns the `arrival` of the connection's next request. */
  nextArrival(): number {
    return ++this.#requests;
  }

  /** Whether the batch directly follows a refused one, which is forgotten. `topic` is a name or an id. */
  takeBefore(topic: string, partition: number, records: Buffer): boolean {
    if (this.#count === 0 || !this.#byPartition.has(partition)) return false;
    const key = keyOf(topic, records);
    const refused = key === undefined ? undefined : this.#byPartition.get(partition)!.get(key);
    if (refused === undefined) return false;
    this.#forget(partition, key!);
    const { producerEpoch, nextSequence } = refused;
    return (
      producerEpoch === batchHeader.producerEpoch(records, 0) && nextSequence === batchHeader.baseSequence(records, 0)
    );
  }

  /** Notes a batch that has failed, unless a later one has failed before it. */
  note(topic: string, partition: number, records: Buffer, arrival: number, errorCode: number): void {
    const key = isSentAgain(errorCode) ? keyOf(topic, records) : undefined;
    if (key === undefined) return;
    const ofPartition = this.#byPartition.getOrInsertComputed(partition, () => new Map());
    const other = ofPartition.get(key);
    if (other !== undefined && other.arrival > arrival) return;
    const nextSequence = (batchHeader.lastSequence(records, 0) + 1) % SEQUENCES;
    ofPartition.set(key, { arrival, producerEpoch: batchHeader.producerEpoch(records, 0), nextSequence });
    if (other !== undefined || ++this.#count <= KEPT_MAX) return;
    const [oldest, batches] = this.#byPartition.entries().next().value!;
    this.#forget(oldest, batches.keys().next().value!);
  }

  #forget(partition: number, key: string): void {
    const ofPartition = this.#byPartition.get(partition)!;
    ofPartition.delete(key);
    if (ofPartition.size === 0) this.#byPartition.delete(partition);
    this.#count--;
  }
}

/** Undefined if the batch has no producer id. */
function keyOf(topic: string, records: Buffer): string | undefined {
  if (records.length < batchHeader.HEADER_BYTES || topic.length > TOPIC_LENGTH_MAX) return undefined;
  const producerId = batchHeader.exactProducerId(records, 0);
  return producerId < 0 ? undefined : `${producerId} ${topic}`;
}

/** Java's producer splits a batch that is too large, and sends the parts with the same sequence numbers. */
function isSentAgain(errorCode: number): boolean {
  return errorInfo.get(errorCode)?.retriable === true || errorCode === ErrorCode.MESSAGE_TOO_LARGE;
}
