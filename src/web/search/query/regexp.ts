// Lucene's regular expressions. They match a whole word or value, so `^` and `$` are plain characters.
import { SearchError } from '../request/search-error.ts';
import { type Expression, Expressions, type Language, type Ranges } from './regexp-derivatives.ts';

/** Elasticsearch's index.max_regex_length. */
const LENGTH_MAX = 1_000;
/** Limits the alternatives that are followed at once: the number of characters with all repetitions written out. */
const SIZE_MAX = 2_000;
const DEPTH_MAX = 32;

/** The operators that `flags` can turn off. */
const OPTIONAL = { INTERSECTION: '&', EMPTY: '#', ANYSTRING: '@', INTERVAL: '<' } as const;
/** As Java's and Go's clients send them. */
const FLAG_BITS = { INTERSECTION: 1, EMPTY: 4, ANYSTRING: 8, INTERVAL: 16 } as const;
const CLASSES: Readonly<Record<string, Ranges>> = {
  d: [[48, 57]],
  s: [
    [9, 10],
    [13, 13],
    [32, 32],
  ],
  w: [
    [48, 57],
    [65, 90],
    [95, 95],
    [97, 122],
  ],
};

/** The optional operators of `flags`, such as `INTERSECTION|INTERVAL`, or of `flags_value`. Throws SearchError. */
export function operatorsOf(flags = 'ALL', bits?: number): string {
  const names = flags
    .toUpperCase()
    .split('|')
    .filter((name) => name !== '' && name !== 'NONE');
  const unknown = names.find((name) => name !== 'ALL' && !Object.hasOwn(OPTIONAL, name));
  if (unknown !== undefined) throw new SearchError(`[regexp] does not support the flag [${unknown}]`);
  const isOn = (name: keyof typeof OPTIONAL): boolean =>
    bits === undefined ? flags === '' || names.includes('ALL') || names.includes(name) : (bits & FLAG_BITS[name]) > 0;
  return (Object.keys(OPTIONAL) as (keyof typeof OPTIONAL)[])
    .map((name) => (isOn(name) ? OPTIONAL[name] : ''))
    .join('');
}

/** Throws SearchError. */
export function regexpLanguage(pattern: string, ignoresCase: boolean, operators = operatorsOf()): Language {
  const expressions = new Expressions();
  const root = new RegexpParser(pattern, expressions, ignoresCase, operators).parse();
  return { expressions, root, key: `regexp ${ignoresCase} ${operators} ${pattern}` };
}

class RegexpParser {
  readonly #pattern: string;
  readonly #expressions: Expressions;
  readonly #ignoresCase: boolean;
  readonly #operators: string;
  #at = 0;
  #depth = 0;
  #size = 0;

  constructor(pattern: string, expressions: Expressions, ignoresCase: boolean, operators: string) {
    this.#pattern = pattern;
    this.#expressions = expressions;
    this.#ignoresCase = ignoresCase;
    this.#operators = operators;
  }

  parse(): Expression {
    if (this.#pattern.length > LENGTH_MAX) throw this.#wrong(`more than ${LENGTH_MAX} characters`);
    const expression = this.#pattern === '' ? this.#expressions.empty : this.#union();
    if (this.#at < this.#pattern.length) throw this.#wrong('a closing bracket without an opening one');
    return expression;
  }

  #union(): Expression {
    if (++this.#depth > DEPTH_MAX) throw this.#wrong(`more than ${DEPTH_MAX} brackets within each other`);
    const expression = this.#joined('or', '|', () => this.#joined('and', '&', () => this.#sequence()));
    this.#depth--;
    return expression;
  }

  #joined(kind: 'or' | 'and', sign: string, next: () => Expression): Expression {
    const all = [next()];
    while (this.#takes(sign)) all.push(next());
    return this.#expressions.join(kind, all);
  }

  #sequence(): Expression {
    const all = [this.#repeated()];
    while (this.#at < this.#pattern.length && ![...')|&'].some((sign) => this.#isAt(sign))) all.push(this.#repeated());
    return this.#expressions.sequenceOf(all);
  }

  #repeated(): Expression {
    const before = this.#size++;
    let expression = this.#single();
    for (let found = this.#take(/[?*+{]/y); found !== undefined; found = this.#take(/[?*+{]/y)) {
      const [min, max] =
        found[0] === '{' ? this.#counts() : [Number(found[0] === '+'), found[0] === '?' ? 1 : Infinity];
      this.#size += (this.#size - before) * Math.max(0, (max === Infinity ? min : max) - 1) + 1;
      if (this.#size > SIZE_MAX) throw this.#wrong(`repetitions of more than ${SIZE_MAX} characters`);
      expression = this.#expressions.repeat(expression, min, max);
    }
    return expression;
  }

  #counts(): readonly [number, number] {
    const [, min, comma, max] = this.#take(/(\d+)(,?)(\d*)\}/y) ?? [];
    if (min === undefined || (max !== '' && Number(max) < Number(min)))
      throw this.#wrong('a repetition that is not of the form {2,5}');
    return [Number(min), comma === '' ? Number(min) : Number(max || Infinity)];
  }

  #single(): Expression {
    const expressions = this.#expressions;
    if (this.#takes('.')) return expressions.set([], true);
    if (this.#takes('#')) return expressions.nothing;
    if (this.#takes('@')) return expressions.anyText();
    if (this.#takes('[')) return this.#class();
    if (this.#take(/\(\)/y) !== undefined) return expressions.empty;
    if (this.#takes('(')) {
      const expression = this.#union();
      if (!this.#takes(')')) throw this.#wrong('a bracket that is not closed');
      return expression;
    }
    if (this.#takes('"')) {
      const text = this.#take(/([^"]*)"/y)?.[1];
      if (text === undefined) throw this.#wrong('a quote that is not closed');
      return [...text].reduceRight(
        (rest, each) => expressions.sequence(expressions.set(this.#cases(each.codePointAt(0)!)), rest),
        expressions.empty,
      );
    }
    if (this.#takes('<')) {
      const [, low, high = ''] = this.#take(/(\d{1,10})-(\d{1,10})>/y) ?? [];
      if (low === undefined) throw this.#wrong('an interval that is not of the form <10-99>');
      const ends = [Number(low), Number(high)];
      return expressions.number(Math.min(...ends), Math.max(...ends), low.length === high.length ? low.length : 0);
    }
    return expressions.set(this.#named() ?? this.#cases(this.#character()));
  }

  #class(): Expression {
    const isNegated = this.#takes('^');
    const ranges: Ranges[] = [];
    do ranges.push(this.#named() ?? this.#range());
    while (!this.#takes(']'));
    return this.#expressions.set(ranges.flat(), isNegated);
  }

  #range(): Ranges {
    const first = this.#character();
    if (!this.#takes('-')) return this.#cases(first);
    const last = this.#character();
    if (last < first) throw this.#wrong('a range of characters that ends before it begins');
    return [[first, last]];
  }

  /** `\d`, `\s` and `\w`, and their opposites in capitals. */
  #named(): Ranges | undefined {
    const letter = this.#take(/\\([a-z])/iy)?.[1];
    if (letter === undefined) return undefined;
    const ranges = CLASSES[letter.toLowerCase()];
    if (ranges === undefined) throw this.#wrong(`\\${letter}, which is no class of characters`);
    if (letter in CLASSES) return ranges;
    return [...ranges, [0x110000, 0] as const].map(([first], at) => [(ranges[at - 1]?.[1] ?? -1) + 1, first - 1]);
  }

  #character(): number {
    const code = this.#take(/\\(.)|([^\\])/suy)
      ?.findLast(Boolean)
      ?.codePointAt(0);
    if (code === undefined) throw this.#wrong('nothing where a character should be');
    return code;
  }

  #cases(code: number): Ranges {
    const own = String.fromCodePoint(code);
    const all = this.#ignoresCase ? [own, own.toLowerCase(), own.toUpperCase()] : [own];
    return all.filter((each) => each.length === own.length).map((each) => [each.codePointAt(0)!, each.codePointAt(0)!]);
  }

  #isAt(sign: string): boolean {
    const isOff = Object.values<string>(OPTIONAL).includes(sign) && !this.#operators.includes(sign);
    return !isOff && this.#pattern[this.#at] === sign;
  }

  #takes(sign: string): boolean {
    const isThere = this.#isAt(sign);
    if (isThere) this.#at++;
    return isThere;
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#pattern) ?? undefined;
    this.#at += found?.[0].length ?? 0;
    return found;
  }

  #wrong(what: string): SearchError {
    return new SearchError(
      `the regular expression [${this.#pattern.slice(0, 200)}] has ${what}`,
      'query_shard_exception',
    );
  }
}
