import type { Controller } from '../../metadata/index.ts';

/** Number of ids that a node reserves at a time, as in Kafka. The unused ones are lost when it stops. */
const BLOCK_SIZE = 1_000;
/** When so few ids are left, the next block is fetched, as in Kafka. */
const PREFETCH_LEFT = BLOCK_SIZE / 10;

interface Block {
  next: number;
  readonly end: number;
}

/**
 * The producer ids of one node. Reserves them from the controller in blocks and ahead of need, so that producers rarely
 * wait.
 */
export class ProducerIds {
  readonly #controller: Controller;
  #current: Block = { next: 0, end: 0 };
  #following: Block | undefined;
  #fetching: Promise<void> | undefined;

  constructor(controller: Controller) {
    this.#controller = controller;
  }

  /** Returns an id that no producer of the cluster has ever had; undefined if none is reserved now. */
  takeNow(): number | undefined {
    if (this.#current.next === this.#current.end && this.#following !== undefined) {
      this.#current = this.#following;
      this.#following = undefined;
    }
    const isEmpty = this.#current.next === this.#current.end;
    const id = isEmpty ? undefined : this.#current.next++;
    if (this.#current.end - this.#current.next <= PREFETCH_LEFT && this.#following === undefined) {
      // If this fails, the next call that finds no id fetches again and reports the error.
      this.#fetch().catch(() => {});
    }
    return id;
  }

  /**
   * Resolves when ids are reserved; returns undefined if some already are. Rejects with ApiError if the controller
   * allocates none.
   */
  reserve(): Promise<void> | undefined {
    const isEmpty = this.#current.next === this.#current.end && this.#following === undefined;
    return isEmpty ? this.#fetch() : undefined;
  }

  /** Concurrent callers share one fetch. */
  #fetch(): Promise<void> {
    this.#fetching ??= this.#controller
      .allocateProducerIds(BLOCK_SIZE)
      .then(({ first, count }) => {
        this.#following = { next: first, end: first + count };
      })
      .finally(() => {
        this.#fetching = undefined;
      });
    return this.#fetching;
  }
}
