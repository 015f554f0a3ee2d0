import { Fetcher, type ReadNetwork, visibleRecords } from '../../../client/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import { type Document, type Place, toDocument } from '../document/document.ts';

/** Maximum number of concurrent requests. */
const PARALLEL = 8;

/** Reads single records that an index has found, over one connection to each leader. */
export class RecordFetcher {
  readonly #topicId: string;
  readonly #decoder: Decoder;
  readonly #fetcher: Fetcher;

  constructor(network: ReadNetwork, topicId: string, decoder: Decoder) {
    this.#fetcher = new Fetcher(network);
    this.#topicId = topicId;
    this.#decoder = decoder;
  }

  /** Calls `visit` for each record that is still there, in any order. Throws KafkaError. */
  async read(places: readonly Place[], visit: (document: Document) => void, isStopped: () => boolean): Promise<void> {
    const sorted = [...places].sort((a, b) => a.partition - b.partition || a.offset - b.offset);
    // Neighboring records often share a batch, so each reader gets a contiguous part.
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
      const fetched = await this.#fetcher.read(
        { topic, topicId: this.#topicId, partition, offset },
        { maxBytes: 1, maxWaitMs: 0 },
      );
      const end = Math.max(offset + 1, fetched.nextOffset);
      const wanted = new Set<number>();
      for (; at < places.length && places[at]!.partition === partition && places[at]!.offset < end; at++)
        wanted.add(places[at]!.offset);
      for (const records of visibleRecords(fetched)) {
        for (const record of records) {
          if (!wanted.has(record.offset)) continue;
          const document = toDocument(record, topic, partition, this.#decoder);
          visit(document instanceof Promise ? await document : document);
        }
      }
    }
  }
}
