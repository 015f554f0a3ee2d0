import { FairSteps } from '../../base/index.ts';
import type { HandlerServices } from '../types.ts';
import type { FetchSet } from './fetch-set.ts';
import type { FetchTerms } from './fetch-terms.ts';
import type { PartitionFetch } from './partition-fetch.ts';

/** Partitions that are read without a look at the clock, which takes far less than a millisecond. */
const PARTITIONS_AT_ONCE = 50;

/** Reads the partitions of one fetch, and knows whether there is enough for the response. */
export class FetchReader {
  readonly services: HandlerServices;
  readonly terms: FetchTerms;
  readonly set: FetchSet;
  #sizeBytes = 0;
  /** Some records had to be loaded from an object store first. The others do not wait for them. */
  #hasLoads = false;

  constructor(services: HandlerServices, terms: FetchTerms, set: FetchSet) {
    this.services = services;
    this.terms = terms;
    this.set = set;
  }

  /** There is nothing to return but what an object store is being asked for. */
  get waitsForStore(): boolean {
    return this.#hasLoads && this.#sizeBytes === 0 && this.set.fetches.some(({ loading }) => loading !== undefined);
  }

  /** Whether the response need not wait for more. */
  get isEnough(): boolean {
    const { maxWaitMs, minBytes, maxBytes } = this.terms;
    const { waitsForStore } = this;
    if (this.set.empty || (maxWaitMs <= 0 && !waitsForStore)) return true;
    for (const fetch of this.set.fetches) {
      // Waiting for `minBytes` would limit a consumer that is behind to one read in each `maxWaitMs`.
      if (fetch.urgent || (fetch.hasBacklog && this.#sizeBytes > 0)) return true;
    }
    return !waitsForStore && this.#sizeBytes >= Math.min(minBytes, maxBytes);
  }

  /**
   * Reads partitions one after the other, because each may only use the space that those before it left. Synchronous if
   * there are few and their records are in memory.
   */
  read(fetches: readonly PartitionFetch[]): undefined | Promise<void> {
    for (let index = 0; index < fetches.length; index++) {
      const reading = this.#readOne(fetches[index]!);
      if (reading !== undefined || index >= PARTITIONS_AT_ONCE) return this.#readRest(fetches, index + 1, reading);
    }
    return undefined;
  }

  /** Lets the event loop run in between. */
  async #readRest(
    fetches: readonly PartitionFetch[],
    start: number,
    reading: undefined | Promise<void>,
  ): Promise<void> {
    await reading;
    const steps = new FairSteps(this.services.clock);
    for (let index = start; index < fetches.length; index++) {
      if (steps.isOver) await steps.next();
      const next = this.#readOne(fetches[index]!);
      if (next !== undefined) await next;
    }
  }

  #readOne(fetch: PartitionFetch): undefined | Promise<void> {
    const earlierBytes = fetch.usefulBytes;
    const bytesMax = this.terms.maxBytes - this.#sizeBytes;
    const reading = fetch.advance(this.services, this.terms, bytesMax, this.#sizeBytes === 0);
    if (fetch.loading !== undefined) this.#hasLoads = true;
    if (reading !== undefined) {
      return reading.then(() => {
        this.#sizeBytes += fetch.usefulBytes - earlierBytes;
      });
    }
    this.#sizeBytes += fetch.usefulBytes - earlierBytes;
    return undefined;
  }
}
