import { setTimeout as sleep } from 'node:timers/promises';
import { type Fetched, Fetcher, type ReadNetwork } from '../../../client/index.ts';

/** Maximum pause after a read. The pause is as long as the read took, so that the leader can serve others. */
const PAUSE_MS_MAX = 20;

export interface ReadPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly readUncommitted: boolean;
}

/** Reads a partition from its leader with pauses, so that a scan leaves time for Kafka clients. */
export class LeaderReader {
  readonly #fetcher: Fetcher;
  readonly #partition: ReadPartition;
  #pauseEndMs = 0;

  constructor(network: ReadNetwork, partition: ReadPartition) {
    this.#fetcher = new Fetcher(network, { readUncommitted: partition.readUncommitted });
    this.#partition = partition;
  }

  /** Reads about `maxBytes` from the batch with `offset` on, or one batch. Throws KafkaError. */
  async read(offset: number, maxBytes: number): Promise<Fetched> {
    const pauseMs = this.#pauseEndMs - performance.now();
    if (pauseMs > 0) await sleep(pauseMs);
    const startMs = performance.now();
    const fetched = await this.#fetcher.read({ ...this.#partition, offset }, { maxBytes });
    const endMs = performance.now();
    this.#pauseEndMs = endMs + Math.min(endMs - startMs, PAUSE_MS_MAX);
    return fetched;
  }
}
