// Regular expressions as terms that are matched by their derivatives: a character turns a term into that of the rest.
// Nothing is ever tried twice, so no pattern can take exponential time.

/** The caches are emptied at this many derivatives. */
const CACHED_MAX = 50_000;

export type Ranges = readonly (readonly [first: number, last: number])[];

type Shape =
  | { readonly kind: 'set'; readonly ranges: Ranges; readonly isNegated: boolean }
  | { readonly kind: 'then' | 'or' | 'and'; readonly of: readonly Term[] }
  | { readonly kind: 'repeat'; readonly of: readonly [Term]; readonly min: number; readonly max: number }
  /** Decimal numbers. `digits` is 0 if their number is free. `value` is that of the `count` digits so far. */
  | ({ readonly kind: 'number' } & Readonly<Record<'min' | 'max' | 'digits' | 'value' | 'count', number>>);

export type Term = Shape & { readonly id: number; readonly matchesEmpty: boolean };

/** Builds terms, so that equal ones are the same object. */
export class Terms {
  readonly #byName = new Map<string, Term>();
  readonly #derived = new Map<number, Term>();
  #nextId = 0;
  readonly nothing = this.#term({ kind: 'or', of: [] }, false);
  readonly empty = this.#term({ kind: 'then', of: [] }, true);

  set(ranges: Ranges, isNegated = false): Term {
    return this.#term({ kind: 'set', ranges, isNegated }, false);
  }

  sequence(first: Term, rest: Term): Term {
    if (first === this.nothing || rest === this.nothing) return this.nothing;
    if (first === this.empty || rest === this.empty) return first === this.empty ? rest : first;
    return this.#term({ kind: 'then', of: [first, rest] }, first.matchesEmpty && rest.matchesEmpty);
  }

  join(kind: 'or' | 'and', terms: readonly Term[]): Term {
    if (kind === 'and' && terms.includes(this.nothing)) return this.nothing;
    const flat = terms.flatMap((term) => (term.kind === kind ? term.of : term));
    const of = [...new Set(flat)].sort((a, b) => a.id - b.id);
    if (of.length <= 1) return of[0] ?? this.nothing;
    return this.#term(
      { kind, of },
      of[kind === 'or' ? 'some' : 'every']((term) => term.matchesEmpty),
    );
  }

  repeat(term: Term, min: number, max: number): Term {
    if (max === 0) return this.empty;
    return this.#term(
      { kind: 'repeat', of: [term], min: term.matchesEmpty ? 0 : min, max },
      min === 0 || term.matchesEmpty,
    );
  }

  number(min: number, max: number, digits: number, value = 0, count = 0): Term {
    if (value > max || (digits > 0 && count > digits)) return this.nothing;
    const isComplete = value >= min && (digits > 0 ? count === digits : count > 0);
    return this.#term(
      { kind: 'number', min, max, digits, value, count: digits > 0 ? count : Math.min(1, count) },
      isComplete,
    );
  }

  matches(term: Term, text: string): boolean {
    let rest = term;
    for (const character of text) {
      if (this.#derived.size > CACHED_MAX) for (const cache of [this.#derived, this.#byName]) cache.clear();
      rest = this.#after(rest, character.codePointAt(0)!);
      if (rest === this.nothing) return false;
    }
    return rest.matchesEmpty;
  }

  #after(term: Term, code: number): Term {
    const key = term.id * 0x110000 + code;
    const known = this.#derived.get(key) ?? this.#derive(term, code);
    this.#derived.set(key, known);
    return known;
  }

  #derive(term: Term, code: number): Term {
    switch (term.kind) {
      case 'set':
        return term.ranges.some(([first, last]) => code >= first && code <= last) === term.isNegated
          ? this.nothing
          : this.empty;
      case 'number': {
        const { min, max, digits, value, count } = term;
        return code >= 48 && code <= 57
          ? this.number(min, max, digits, 10 * value + code - 48, count + 1)
          : this.nothing;
      }
      case 'repeat':
        return this.#followed(
          this.#after(term.of[0], code),
          this.repeat(term.of[0], Math.max(0, term.min - 1), term.max - 1),
        );
      case 'then': {
        const [first, rest] = term.of;
        if (first === undefined) return this.nothing;
        const within = this.#followed(this.#after(first, code), rest!);
        return first.matchesEmpty ? this.join('or', [within, this.#after(rest!, code)]) : within;
      }
      default:
        return this.join(
          term.kind,
          term.of.map((each) => this.#after(each, code)),
        );
    }
  }

  /** Alternatives stay at the top, where equal ones merge. */
  #followed(first: Term, rest: Term): Term {
    return this.join(
      'or',
      (first.kind === 'or' ? first.of : [first]).map((each) => this.sequence(each, rest)),
    );
  }

  #term(shape: Shape, matchesEmpty: boolean): Term {
    const name = JSON.stringify('of' in shape ? { ...shape, of: shape.of.map(({ id }) => id) } : shape);
    const term = this.#byName.get(name) ?? { ...shape, id: this.#nextId++, matchesEmpty };
    this.#byName.set(name, term);
    return term;
  }
}
