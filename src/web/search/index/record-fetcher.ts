import { Fetcher, type ReadNetwork, recordsAt } from '../../../client/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import { type Document, type Place, toDocument } from '../document/document.ts';

/** Maximum number of concurrent requests. */
const PARALLEL = 8;
/** Records that are at most this many offsets apart are fetched together, since a request costs more than their bytes. */
const NEAR_OFFSETS = 500;
const FETCH_BYTES_MAX = 2 ** 19;
/** The assumed size of a record in the log, until a fetch has shown it. */
const RECORD_BYTES = 200;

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
    const runs: Place[][] = [];
    for (const place of sorted) {
      const last = runs.at(-1)?.at(-1);
      if (last?.partition === place.partition && place.offset - last.offset <= NEAR_OFFSETS) runs.at(-1)!.push(place);
      else runs.push([place]);
    }
    const work = async (): Promise<void> => {
      for (let run = runs.pop(); run !== undefined; run = runs.pop()) await this.#readRun(run, visit, isStopped);
    };
    await Promise.all(Array.from({ length: Math.min(PARALLEL, runs.length) }, work));
  }

  async #readRun(run: readonly Place[], visit: (document: Document) => void, isStopped: () => boolean): Promise<void> {
    const { topic, partition } = run[0]!;
    let recordBytes = RECORD_BYTES;
    for (let left = run.map(({ offset }) => offset); left.length > 0 && !isStopped();) {
      const offset = left[0]!;
      // A leader sends at least one batch.
      const maxBytes = Math.min(FETCH_BYTES_MAX, 1 + Math.ceil((left.at(-1)! - offset) * recordBytes));
      const position = { topic, topicId: this.#topicId, partition, offset };
      const fetched = await this.#fetcher.read(position, { maxBytes, maxWaitMs: 0 });
      for (const record of recordsAt(fetched, left)) {
        const document = toDocument(record, topic, partition, this.#decoder);
        visit(document instanceof Promise ? await document : document);
      }
      const end = Math.max(offset + 1, fetched.nextOffset);
      recordBytes = Math.max(recordBytes, fetched.bytes.length / (end - offset));
      left = left.filter((each) => each >= end);
    }
  }
}
