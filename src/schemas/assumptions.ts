/**
 * Pairs that were found compatible, or are being compared: recursive schemas contain themselves, so a pair counts as compatible while
 * its parts are compared. If it is not, everything found since then may have relied on it, and is forgotten.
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

/** Numbers for objects, to name pairs of them. */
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
