import { batchRecords, Fetcher, type KafkaClient, type ReadPosition, visibleBatches } from '../../client/index.ts';
import { batchHeader, iterateBatches, type KafkaRecord, validateBatch } from '../../protocol/index.ts';

const FETCH_BYTES = 4 * 1024 * 1024;

/** Reads the batches that a consumer of committed records gets from one partition, and checks their checksums. */
export class BatchCursor {
  /** The log start offset of the last fetch. */
  logStartOffset = 0;
  /** The first offset that was skipped only because of empty responses, with no later batch. */
  unreadFrom: number | undefined;
  /** Number of records in all fetched batches, including markers and aborted records. */
  stored = 0;
  readonly #fetcher: Fetcher;
  readonly #position: ReadPosition;
  #nextOffset: number;
  #batches: Buffer[] = [];

  constructor(client: KafkaClient, position: ReadPosition) {
    this.#fetcher = new Fetcher(client);
    this.#position = position;
    this.#nextOffset = position.offset;
  }

  /** The first batch that ends at or after `from` and begins before `to`. Throws if the partition ends before `to`. */
  async batch(from: number, to: number): Promise<Buffer | undefined> {
    for (;;) {
      while (this.#batches.length > 0 && batchHeader.lastOffset(this.#batches.at(-1)!, 0) < from) this.#batches.pop();
      const first = this.#batches.at(-1);
      if (first !== undefined) return batchHeader.baseOffset(first, 0) < to ? first : undefined;
      const offset = Math.max(from, this.#nextOffset);
      if (offset >= to) return undefined;
      const fetched = await this.#fetcher.read({ ...this.#position, offset }, { maxBytes: FETCH_BYTES });
      if (fetched.nextOffset === offset) throw new Error(`the partition ends at offset ${offset}, not at ${to}`);
      this.logStartOffset = Math.max(this.logStartOffset, fetched.logStartOffset);
      this.#nextOffset = fetched.nextOffset;
      if (fetched.bytes.length === 0 && fetched.logStartOffset <= offset) this.unreadFrom ??= offset;
      for (const at of iterateBatches(fetched.bytes)) this.stored += batchHeader.recordsCount(fetched.bytes, at);
      this.#batches = visibleBatches(fetched)
        .flatMap((bytes) =>
          [...iterateBatches(bytes)].map((at) => bytes.subarray(at, at + validateBatch(bytes, at, bytes.length))),
        )
        .reverse();
    }
  }
}

/** The records of a batch in [from, to). */
export function recordsOf(batch: Buffer | undefined, from: number, to: number): KafkaRecord[] {
  return batch === undefined ? [] : [...batchRecords(batch, 0, from, to)].flat();
}
