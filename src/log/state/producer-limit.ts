import type { TimestampMs } from '../types.ts';

/** The producers of one log, as the limit of the node needs them. */
export interface LimitedProducers {
  /** When the producer that has been idle longest wrote last; undefined if none can be dropped. */
  idleSinceMs(): TimestampMs | undefined;
  /** Forgets that producer. */
  dropIdlest(): void;
}

interface Candidate {
  readonly producers: LimitedProducers;
  /** Never later than the current result of `idleSinceMs()`, as long as timestamps increase. */
  idleSinceMs: TimestampMs;
}

/**
 * Limits how many producers the logs of a node remember. Above the limit, the log with the producer that has
 * been idle longest forgets it. A heap finds this log; the times in it may be outdated, and are updated only
 * when they reach the top.
 */
export class ProducerLimit {
  readonly perLogMax: number;
  /** The wall clock: the timestamps of records may be old, and do not tell when their producer was active. */
  readonly nowMs: () => TimestampMs;
  readonly #totalMax: number;
  readonly #heap: Candidate[] = [];
  readonly #queued = new Set<LimitedProducers>();
  #count = 0;

  constructor(totalMax = Number.POSITIVE_INFINITY, perLogMax = Number.POSITIVE_INFINITY, nowMs = () => 0) {
    this.#totalMax = totalMax;
    this.perLogMax = perLogMax;
    this.nowMs = nowMs;
  }

  get count(): number {
    return this.#count;
  }

  /** `producers` remembers `by` more (fewer if negative). */
  changed(producers: LimitedProducers, by: number): void {
    this.#count += by;
    if (by <= 0 || this.#totalMax === Number.POSITIVE_INFINITY) return;
    if (!this.#queued.has(producers)) this.#push({ producers, idleSinceMs: Number.NEGATIVE_INFINITY });
    while (this.#count > this.#totalMax && this.#dropOne());
  }

  /** Returns false if no producer can be dropped. */
  #dropOne(): boolean {
    for (let top = this.#heap[0]; top !== undefined; top = this.#heap[0]) {
      const idleSinceMs = top.producers.idleSinceMs();
      if (idleSinceMs === undefined) {
        this.#pop();
      } else if (idleSinceMs > top.idleSinceMs) {
        top.idleSinceMs = idleSinceMs;
        this.#sink();
      } else {
        top.producers.dropIdlest();
        return true;
      }
    }
    return false;
  }

  #push(candidate: Candidate): void {
    this.#queued.add(candidate.producers);
    let at = this.#heap.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (this.#heap[parent]!.idleSinceMs <= candidate.idleSinceMs) break;
      this.#heap[at] = this.#heap[parent]!;
      at = parent;
    }
    this.#heap[at] = candidate;
  }

  #pop(): void {
    this.#queued.delete(this.#heap[0]!.producers);
    const last = this.#heap.pop()!;
    if (this.#heap.length === 0) return;
    this.#heap[0] = last;
    this.#sink();
  }

  /** Moves the top to its position in the heap. */
  #sink(): void {
    const heap = this.#heap;
    const candidate = heap[0]!;
    let at = 0;
    for (;;) {
      let child = at * 2 + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && heap[child + 1]!.idleSinceMs < heap[child]!.idleSinceMs) child++;
      if (heap[child]!.idleSinceMs >= candidate.idleSinceMs) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = candidate;
  }
}
