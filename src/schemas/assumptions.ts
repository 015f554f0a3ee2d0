/**
 * Pairs of schemas that are known or assumed to be compatible. Recursive schemas contain themselves, so a pair counts
 * as compatible while its parts are compared. If it turns out not to be, all later results are dropped, since they may
 * have relied on it.
 */
export class Assumptions {
  readonly #pairs = new Set<string>();
  readonly #inOrder: string[] = [];

  /** Runs `compare`, which returns whether the pair is compatible, unless that is known or assumed. */
  run(pair: string, compare: () => boolean): void {
    if (this.#pairs.has(pair)) return;
    this.#pairs.add(pair);
    const place = this.#inOrder.push(pair) - 1;
    if (compare()) return;
    for (const each of this.#inOrder.splice(place)) this.#pairs.delete(each);
  }
}

/** Assigns numbers to objects, to build keys for pairs of them. */
export class Numbering {
  readonly #numbers = new WeakMap<object, number>();
  #next = 0;

  of(value: object): number {
    const known = this.#numbers.get(value);
    if (known !== undefined) return known;
    this.#numbers.set(value, this.#next);
    return this.#next++;
  }
}
