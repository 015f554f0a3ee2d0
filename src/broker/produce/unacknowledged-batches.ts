import { batchHeader, ErrorCode, errorInfo } from '../../protocol/index.ts';

/** Maximum number of partitions tracked for a connection. Beyond it, the oldest is forgotten. */
const TRACKED_MAX = 10_000;
/** No topic has a longer name; limits the size of the keys. */
const TOPIC_LENGTH_MAX = 249;
const SEQUENCES = 2 ** 31;

export interface TrackedBatch {
  readonly key: string;
  readonly producerEpoch: number;
  readonly nextSequence: number;
  /** See AppendOptions.followsUnacknowledged. */
  readonly followsUnacknowledged: boolean;
}

/**
 * The latest batch of each idempotent producer and partition on one connection, while it has no response or must be
 * sent again. Kept by connection, since a batch can be refused before this node has its partition.
 *
 * A batch that is sent again does not follow the latest one, so a real gap is reported at the second attempt at the
 * latest.
 */
export class UnacknowledgedBatches {
  readonly #latest = new Map<string, TrackedBatch>();

  /** Notes a batch in the order of arrival. `topic` is a name or an id. Undefined: the batch has no producer id. */
  add(topic: string, partition: number, records: Buffer | null): TrackedBatch | undefined {
    if (records === null || records.length < batchHeader.HEADER_BYTES) return undefined;
    const producerId = batchHeader.exactProducerId(records, 0);
    if (producerId < 0 || topic.length > TOPIC_LENGTH_MAX) return undefined;
    const key = `${producerId} ${partition} ${topic}`;
    const producerEpoch = batchHeader.producerEpoch(records, 0);
    const previous = this.#latest.get(key);
    const batch = {
      key,
      producerEpoch,
      nextSequence: (batchHeader.lastSequence(records, 0) + 1) % SEQUENCES,
      followsUnacknowledged:
        previous?.producerEpoch === producerEpoch && previous.nextSequence === batchHeader.baseSequence(records, 0),
    };
    this.#latest.set(key, batch);
    if (this.#latest.size > TRACKED_MAX) this.#latest.delete(this.#latest.keys().next().value!);
    return batch;
  }

  settle(batch: TrackedBatch, errorCode: number): void {
    if (!isSentAgain(errorCode) && this.#latest.get(batch.key) === batch) this.#latest.delete(batch.key);
  }
}

/** Java's producer splits a batch that is too large, and sends the parts with the same sequence numbers. */
function isSentAgain(errorCode: number): boolean {
  return errorInfo.get(errorCode)?.retriable === true || errorCode === ErrorCode.MESSAGE_TOO_LARGE;
}
