/** Returns the candidates in the order of their loads, smallest first; of equals, those that come first in the list. */
export class LeastLoaded {
  readonly #candidates: readonly string[];
  readonly #loads: Map<string, number>;
  /** A binary heap of positions in the list. */
  readonly #heap: number[];

  constructor(candidates: readonly string[], loads: Map<string, number>) {
    this.#candidates = candidates;
    this.#loads = loads;
    this.#heap = candidates.map((_, position) => position);
    for (let at = (this.#heap.length >> 1) - 1; at >= 0; at--) this.#sink(at);
  }

  /** Returns the next candidate and increases its load by one. */
  take(): string {
    const memberId = this.#candidates[this.#heap[0]!]!;
    this.#loads.set(memberId, this.#loads.get(memberId)! + 1);
    this.#sink(0);
    return memberId;
  }

  #sink(from: number): void {
    const heap = this.#heap;
    for (let at = from; ;) {
      const left = 2 * at + 1;
      let first = at;
      for (const child of [left, left + 1]) {
        if (child < heap.length && this.#isBefore(heap[child]!, heap[first]!)) first = child;
      }
      if (first === at) return;
      [heap[at], heap[first]] = [heap[first]!, heap[at]!];
      at = first;
    }
  }

  #isBefore(one: number, other: number): boolean {
    const difference = this.#loads.get(this.#candidates[one]!)! - this.#loads.get(this.#candidates[other]!)!;
    return difference === 0 ? one < other : difference < 0;
  }
}
