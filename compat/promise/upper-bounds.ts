// Most lines of the interface say what must stay. An upper bound says what must not be added, as in
// `export ChronikTopic needs only [name]`: it holds as long as its list does not grow.

const BOUND = /^(.* only) \[(.*)\]$/;

/** Collects the items of each subject, such as the results of all overloads of a function. */
export class UpperBounds {
  readonly #items = new Map<string, readonly string[]>();

  add(subject: `${string} only`, items: readonly string[]): void {
    this.#items.set(subject, [...new Set([...(this.#items.get(subject) ?? []), ...items])]);
  }

  lines(): string[] {
    return [...this.#items].map(([subject, items]) => `${subject} [${items.toSorted().join(' ')}]`);
  }
}

/** The `promised` lines that do not hold for an interface with the lines `found`. */
export function brokenLines(promised: readonly string[], found: ReadonlySet<string>): string[] {
  const present = new Map([...found].flatMap(boundOf));
  const isWithin = ([subject, allowed]: [string, string[]]): boolean =>
    present.get(subject)?.every((item) => allowed.includes(item)) === true;
  return promised.filter((line) => !found.has(line) && !boundOf(line).some(isWithin));
}

function boundOf(line: string): [subject: string, items: string[]][] {
  const [, subject, items] = BOUND.exec(line) ?? [];
  return subject === undefined ? [] : [[subject, items!.match(/\S+/g) ?? []]];
}
