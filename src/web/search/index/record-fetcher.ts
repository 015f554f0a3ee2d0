import {
  type BrokerAddress,
  fetchLoaded,
  groupByLeader,
  KafkaClient,
  KafkaError,
  partitionKey,
  type TopicPartition,
} from '../../../client/index.ts';
import { type FetchResponsePartitionData, fetchApi } from '../../../protocol/generated/fetch.ts';
import { batchHeader, ErrorCode, iterateBatches, readRecords } from '../../../protocol/index.ts';
import type { Decoder } from '../../decoding/index.ts';
import { VisibleBatches } from '../../scan/index.ts';
import { type Document, type Place, toDocument } from '../document/document.ts';

/** Requests at the same time. */
const PARALLEL = 8;
/** The last version that names topics instead of their ids. */
const FETCH_VERSION_MAX = 12;
const READ_COMMITTED = 1;
/** Of one answer with new records. */
const TAIL_BYTES = 1024 * 1024;
const NOTHING = Buffer.alloc(0);
const UNCOMPRESSED_BYTES_MAX = 128 * 1024 * 1024;

/** Reads single records that an index has found, over one connection to each leader. */
export class RecordFetcher {
  readonly #kafka: KafkaClient;
  readonly #decoder: Decoder;
  readonly #leaders = new Map<string, BrokerAddress>();

  constructor(address: BrokerAddress, decoder: Decoder) {
    this.#kafka = new KafkaClient([address], 'chronik-search');
    this.#decoder = decoder;
  }

  /** Calls `visit` for each record that is still there, in any order. Throws KafkaError. */
  async read(places: readonly Place[], visit: (document: Document) => void, isStopped: () => boolean): Promise<void> {
    const sorted = [...places].sort((a, b) => a.partition - b.partition || a.offset - b.offset);
    // Neighbours are often in one batch, so that each reader gets those that belong together.
    const share = Math.ceil(sorted.length / PARALLEL);
    const parts = Array.from({ length: PARALLEL }, (_, index) => sorted.slice(index * share, (index + 1) * share));
    await Promise.all(parts.map((part) => this.#readInOrder(part, visit, isStopped)));
  }

  async #readInOrder(
    places: readonly Place[],
    visit: (document: Document) => void,
    isStopped: () => boolean,
  ): Promise<void> {
    for (let at = 0; at < places.length && !isStopped(); ) {
      const { topic, partition, offset } = places[at]!;
      const batches = (await this.#fetch({ topic, partition }, offset, 1))?.records ?? NOTHING;
      // Without a batch, or with a later one only, the record was deleted.
      let last = offset;
      for (const batch of iterateBatches(batches)) last = Math.max(last, batchHeader.lastOffset(batches, batch));
      const wanted = new Set<number>();
      for (; at < places.length && places[at]!.partition === partition && places[at]!.offset <= last; at++)
        wanted.add(places[at]!.offset);
      for (const batch of iterateBatches(batches)) {
        if (batchHeader.isControl(batches, batch)) continue;
        for (const record of readRecords(batches, batch, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX })) {
          if (!wanted.has(record.offset)) continue;
          const document = toDocument(record, topic, partition, this.#decoder);
          visit(document instanceof Promise ? await document : document);
        }
      }
    }
  }

  /** Some committed batches of [from, to), and where to go on. `next` is `from` if there is nothing more. */
  async next(
    partition: TopicPartition,
    from: number,
    to: number,
  ): Promise<{ readonly batches: readonly Buffer[]; readonly next: number }> {
    const found = await this.#fetch(partition, from, TAIL_BYTES);
    const records = found?.records ?? NOTHING;
    let next = from;
    for (const batch of iterateBatches(records)) next = batchHeader.lastOffset(records, batch) + 1;
    return { batches: new VisibleBatches().of(records, found?.abortedTransactions ?? [], from, to), next };
  }

  close(): void {
    this.#kafka.close();
  }

  /** Whole batches from the one with this offset on, at least one; undefined if the offset does not exist. */
  #fetch(partition: TopicPartition, offset: number, bytesMax: number): Promise<FetchResponsePartitionData | undefined> {
    const wanted = { partition: partition.partition, fetchOffset: offset, partitionMaxBytes: bytesMax };
    const request = {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: bytesMax,
      isolationLevel: READ_COMMITTED,
      topics: [{ topic: partition.topic, partitions: [wanted] }],
    };
    const key = partitionKey(partition);
    const fetch = async (): Promise<FetchResponsePartitionData | undefined> => {
      const leader = this.#leaders.get(key) ?? (await this.#findLeader(partition));
      try {
        const answer = await (await this.#kafka.broker(leader)).ask(fetchApi, request, FETCH_VERSION_MAX);
        const found = answer.responses[0]?.partitions[0];
        const errorCode = answer.errorCode || (found?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
        if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return undefined;
        if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, key);
        return found;
      } catch (error) {
        this.#leaders.delete(key);
        throw error;
      }
    };
    return this.#kafka.retry(() => fetchLoaded(this.#kafka, partition, offset, fetch));
  }

  async #findLeader(partition: TopicPartition): Promise<BrokerAddress> {
    const leaders = await groupByLeader(this.#kafka, [partition], (_, error) => {
      throw error;
    });
    const [leader] = leaders.keys();
    this.#leaders.set(partitionKey(partition), leader!);
    return leader!;
  }
}
