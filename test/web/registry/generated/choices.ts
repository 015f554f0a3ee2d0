/**
 * Seeded decisions for generators. Each has its own place in a tree, so a variant that decides otherwise at a few places gives a
 * schema that is the same everywhere else.
 */
export class Choices {
  readonly #place: number;
  /** One of so many decisions is made anew; 0: none. */
  readonly #changeOneIn: number;

  constructor(seed: number, changeOneIn = 0) {
    this.#place = seed;
    this.#changeOneIn = changeOneIn;
  }

  at(name: string | number): Choices {
    let place = this.#place;
    for (const letter of `/${name}`) place = mixed(place + letter.charCodeAt(0));
    return new Choices(place, this.#changeOneIn);
  }

  /** The same in both schemas of a pair. */
  get fixed(): Choices {
    return new Choices(this.#place);
  }

  below(name: string, limit: number): number {
    const place = this.at(name).#place;
    const isChanged = this.#changeOneIn > 0 && mixed(place + 1) % this.#changeOneIn === 0;
    return (isChanged ? mixed(place + 2) : place) % limit;
  }

  chance(name: string, percent: number): boolean {
    return this.below(name, 100) < percent;
  }

  pick<const Item>(name: string, items: readonly Item[]): Item {
    return items[this.below(name, items.length)]!;
  }

  /** Each item is there with this chance. */
  some<const Item>(name: string, items: readonly Item[], percent: number): Item[] {
    return items.filter((_, index) => this.chance(`${name} ${index}`, percent));
  }

  /** An object with one field, or none. */
  maybe(name: string, percent: number, make: (choices: Choices) => unknown): object {
    return this.chance(`has ${name}`, percent) ? { [name]: make(this.at(name)) } : {};
  }
}

function mixed(value: number): number {
  let bits = Math.imul(value ^ (value >>> 16), 0x21f0aaad);
  bits = Math.imul(bits ^ (bits >>> 15), 0x735a2d97);
  return (bits ^ (bits >>> 15)) >>> 0;
}

export interface Pair {
  readonly before: string;
  readonly after: string;
}

/** Pairs of schemas that differ, mostly in one or two places. */
export function pairsOf(generate: (choices: Choices) => string, count: number, firstSeed = 1): Pair[] {
  const pairs: Pair[] = [];
  for (let seed = firstSeed; pairs.length < count; seed++) {
    const [before, after] = [0, 10 + (seed % 40)].map((oneIn) => generate(new Choices(mixed(seed), oneIn)));
    if (before !== after) pairs.push({ before: before!, after: after! });
  }
  return pairs;
}
