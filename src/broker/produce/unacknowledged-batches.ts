import { batchHeader, ErrorCode, errorInfo } from '../../protocol/index.ts';

/** Maximum number of partitions tracked for a connection. Beyond it, the oldest is forgotten. */
const TRACKED_MAX = 10_000;
/** No topic has a longer name; limits the size of the keys. */
const TOPIC_LENGTH_MAX = 249;
const SEQUENCES = 2 ** 31;

/** The batches of one producer for one topic. */
interface Series {
  readonly key: string;
  readonly producerId: number | bigint;
  readonly topic: string;
  /** By partition. */
  readonly latest: Map<number, TrackedBatch>;
}

export interface TrackedBatch {
  readonly series: Series;
  readonly partition: number;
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
  /** Only the recent one can be empty. */
  readonly #series = new Map<string, Series>();
  /** Saves making and hashing a key for each batch. */
  #recent: Series | undefined;
  #batches = 0;

  /** Notes a batch in the order of arrival. `topic` is a name or an id. Undefined: the batch has no producer id. */
  add(topic: string, partition: number, records: Buffer | null): TrackedBatch | undefined {
    if (records === null || records.length < batchHeader.HEADER_BYTES) return undefined;
    const producerId = batchHeader.exactProducerId(records, 0);
    if (producerId < 0 || topic.length > TOPIC_LENGTH_MAX) return undefined;
    const series = this.#seriesOf(producerId, topic);
    const producerEpoch = batchHeader.producerEpoch(records, 0);
    const previous = series.latest.get(partition);
    const batch = {
      series,
      partition,
      producerEpoch,
      nextSequence: (batchHeader.lastSequence(records, 0) + 1) % SEQUENCES,
      followsUnacknowledged:
        previous?.producerEpoch === producerEpoch && previous.nextSequence === batchHeader.baseSequence(records, 0),
    };
    series.latest.set(partition, batch);
    if (previous === undefined) this.#batches++;
    if (this.#batches > TRACKED_MAX) this.#forget(this.#series.values().next().value!.latest.values().next().value!);
    return batch;
  }

  settle(batch: TrackedBatch, errorCode: number): void {
    if (!isSentAgain(errorCode) && batch.series.latest.get(batch.partition) === batch) this.#forget(batch);
  }

  #seriesOf(producerId: number | bigint, topic: string): Series {
    if (this.#recent?.producerId !== producerId || this.#recent.topic !== topic) {
      if (this.#recent?.latest.size === 0) this.#series.delete(this.#recent.key);
      const key = `${producerId} ${topic}`;
      this.#recent = this.#series.getOrInsertComputed(key, () => ({ key, producerId, topic, latest: new Map() }));
    }
    return this.#recent;
  }

  #forget({ series, partition }: TrackedBatch): void {
    series.latest.delete(partition);
    this.#batches--;
    if (series.latest.size === 0 && series !== this.#recent) this.#series.delete(series.key);
  }
}

/** Java's producer splits a batch that is too large, and sends the parts with the same sequence numbers. */
function isSentAgain(errorCode: number): boolean {
  return errorInfo.get(errorCode)?.retriable === true || errorCode === ErrorCode.MESSAGE_TOO_LARGE;
}
