// Regular expressions that are matched by their derivatives: a character turns an expression into that of the rest.
// Nothing is ever tried twice, so no pattern can take exponential time.

/** The caches are emptied at this many derivatives. */
const CACHED_MAX = 50_000;

export type Ranges = readonly (readonly [first: number, last: number])[];

type Shape =
  | { readonly kind: 'set'; readonly ranges: Ranges; readonly isNegated: boolean }
  | { readonly kind: 'then' | 'or' | 'and'; readonly of: readonly Expression[] }
  | { readonly kind: 'repeat'; readonly of: readonly [Expression]; readonly min: number; readonly max: number }
  /** Decimal numbers. `digits` is 0 if their number is free. `value` is that of the `count` digits so far. */
  | ({ readonly kind: 'number' } & Readonly<Record<'min' | 'max' | 'digits' | 'value' | 'count', number>>);

export type Expression = Shape & { readonly id: number; readonly matchesEmpty: boolean };

/** Builds expressions, so that equal ones are the same object. */
export class Expressions {
  readonly #byName = new Map<string, Expression>();
  readonly #derived = new Map<number, Expression>();
  #nextId = 0;
  readonly nothing = this.#interned({ kind: 'or', of: [] }, false);
  readonly empty = this.#interned({ kind: 'then', of: [] }, true);

  set(ranges: Ranges, isNegated = false): Expression {
    return this.#interned({ kind: 'set', ranges, isNegated }, false);
  }

  anyText(): Expression {
    return this.repeat(this.set([], true), 0, Number.POSITIVE_INFINITY);
  }

  sequenceOf(all: readonly Expression[]): Expression {
    return all.reduceRight((rest, first) => this.sequence(first, rest), this.empty);
  }

  sequence(first: Expression, rest: Expression): Expression {
    if (first === this.nothing || rest === this.nothing) return this.nothing;
    if (first === this.empty || rest === this.empty) return first === this.empty ? rest : first;
    return this.#interned({ kind: 'then', of: [first, rest] }, first.matchesEmpty && rest.matchesEmpty);
  }

  join(kind: 'or' | 'and', expressions: readonly Expression[]): Expression {
    if (kind === 'and' && expressions.includes(this.nothing)) return this.nothing;
    const flat = expressions.flatMap((expression) => (expression.kind === kind ? expression.of : expression));
    const of = [...new Set(flat)].sort((a, b) => a.id - b.id);
    if (of.length <= 1) return of[0] ?? this.nothing;
    return this.#interned(
      { kind, of },
      of[kind === 'or' ? 'some' : 'every']((expression) => expression.matchesEmpty),
    );
  }

  repeat(expression: Expression, min: number, max: number): Expression {
    if (max === 0) return this.empty;
    return this.#interned(
      { kind: 'repeat', of: [expression], min: expression.matchesEmpty ? 0 : min, max },
      min === 0 || expression.matchesEmpty,
    );
  }

  number(min: number, max: number, digits: number, value = 0, count = 0): Expression {
    if (value > max || (digits > 0 && count > digits)) return this.nothing;
    const isComplete = value >= min && (digits > 0 ? count === digits : count > 0);
    return this.#interned(
      { kind: 'number', min, max, digits, value, count: digits > 0 ? count : Math.min(1, count) },
      isComplete,
    );
  }

  matches(expression: Expression, text: string): boolean {
    let rest = expression;
    for (const character of text) {
      rest = this.after(rest, character.codePointAt(0)!);
      if (rest === this.nothing) return false;
    }
    return rest.matchesEmpty;
  }

  /** The expression for what can follow a code point. */
  after(expression: Expression, code: number): Expression {
    if (this.#derived.size > CACHED_MAX) for (const cache of [this.#derived, this.#byName]) cache.clear();
    return this.#after(expression, code);
  }

  #after(expression: Expression, code: number): Expression {
    const key = expression.id * 0x110000 + code;
    const known = this.#derived.get(key) ?? this.#derive(expression, code);
    this.#derived.set(key, known);
    return known;
  }

  #derive(expression: Expression, code: number): Expression {
    switch (expression.kind) {
      case 'set':
        return expression.ranges.some(([first, last]) => code >= first && code <= last) === expression.isNegated
          ? this.nothing
          : this.empty;
      case 'number': {
        const { min, max, digits, value, count } = expression;
        return code >= 48 && code <= 57
          ? this.number(min, max, digits, 10 * value + code - 48, count + 1)
          : this.nothing;
      }
      case 'repeat':
        return this.#followed(
          this.#after(expression.of[0], code),
          this.repeat(expression.of[0], Math.max(0, expression.min - 1), expression.max - 1),
        );
      case 'then': {
        const [first, rest] = expression.of;
        if (first === undefined) return this.nothing;
        const within = this.#followed(this.#after(first, code), rest!);
        return first.matchesEmpty ? this.join('or', [within, this.#after(rest!, code)]) : within;
      }
      default:
        return this.join(
          expression.kind,
          expression.of.map((each) => this.#after(each, code)),
        );
    }
  }

  /** Alternatives stay at the top, where equal ones merge. */
  #followed(first: Expression, rest: Expression): Expression {
    return this.join(
      'or',
      (first.kind === 'or' ? first.of : [first]).map((each) => this.sequence(each, rest)),
    );
  }

  #interned(shape: Shape, matchesEmpty: boolean): Expression {
    const name = JSON.stringify('of' in shape ? { ...shape, of: shape.of.map(({ id }) => id) } : shape);
    const expression = this.#byName.get(name) ?? { ...shape, id: this.#nextId++, matchesEmpty };
    this.#byName.set(name, expression);
    return expression;
  }
}

/** An expression with its builder. Languages with the same key have the same texts. */
export interface Language {
  readonly expressions: Expressions;
  readonly root: Expression;
  readonly key: string;
}
