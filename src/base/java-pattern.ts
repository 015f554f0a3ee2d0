import { namedClass } from './java-classes.ts';

const VERTICAL_SPACE = '\\n-\\r\\x85\\u2028\\u2029';
const HORIZONTAL_SPACE = '\\t\\u180e\\p{Zs}';
/** Escapes that JavaScript lacks, or understands in another way. */
const ESCAPES: Readonly<Record<string, string>> = {
  A: '(?<![\\s\\S])',
  z: '(?![\\s\\S])',
  Z: '(?=(?:\\r\\n|[\\n\\r\\x85\\u2028\\u2029])?(?![\\s\\S]))',
  R: `(?:\\r\\n|[${VERTICAL_SPACE}])`,
  v: `[${VERTICAL_SPACE}]`,
  V: `[^${VERTICAL_SPACE}]`,
  h: `[${HORIZONTAL_SPACE}]`,
  H: `[^${HORIZONTAL_SPACE}]`,
  a: '\\x07',
  t: '\\x09',
  n: '\\x0a',
  f: '\\x0c',
  r: '\\x0d',
  e: '\\x1b',
};
/** Escapes that stand for a named class; the capital letter negates it. */
const SHORTHANDS: Readonly<Record<string, string>> = { d: 'Digit', s: 'Space', w: 'Word' };
/** Matches the translation of a single character. */
const LITERAL = /^\\[xu]/;

/** A Java regular expression, translated to JavaScript. */
export interface JavaPattern {
  /** Pattern source for the flag v. Java's group number N becomes the named group gN. */
  readonly source: string;
  readonly groupCount: number;
  /** The numbers of the groups that have names. */
  readonly names: ReadonlyMap<string, number>;
}

/**
 * Translates a pattern of java.util.regex. Throws SyntaxError for what is invalid or has no counterpart. Unlike in
 * Java, `$` does not match before a final line break, and a reference to an unmatched group matches the empty text.
 */
export function translateJavaPattern(pattern: string): JavaPattern {
  const translation = new Translation(pattern);
  const source = translation.whole();
  new RegExp(source, 'v');
  return { source, groupCount: translation.groupCount, names: translation.names };
}

class Translation {
  groupCount = 0;
  readonly names = new Map<string, number>();
  #rest: string;
  #atomicCount = 0;
  #isInLookbehind = false;

  constructor(pattern: string) {
    // Resolve \Q…\E quoting first, as Java does.
    this.#rest = pattern.replaceAll(/\\Q(.*?)(?:\\E|$)|\\./gs, (escaped, quoted?: string) =>
      quoted === undefined ? escaped : [...quoted].map((each) => `\\x{${hex(each)}}`).join(''),
    );
  }

  whole(): string {
    const source = this.#alternatives('');
    if (this.#rest !== '') throw new SyntaxError('a parenthesis is closed that is not open');
    return source;
  }

  #take(expected: RegExp): RegExpExecArray | null {
    const match = expected.exec(this.#rest);
    if (match !== null) this.#rest = this.#rest.slice(match[0].length);
    return match;
  }

  /** Skips white space and comments if the flag x is set. */
  #skipIgnored(flags: string): void {
    if (flags.includes('x')) this.#take(/^(?:[ \t-\r]|#.*)*/);
  }

  /** Translates up to the end of the group. `(?i)` applies from its position on, so each atom carries its own flags. */
  #alternatives(inherited: string): string {
    let [source, flags] = ['', inherited];
    for (this.#skipIgnored(flags); this.#rest !== '' && !this.#rest.startsWith(')'); this.#skipIgnored(flags)) {
      const change = this.#take(/^\(\?([a-zA-Z-]*)\)/);
      if (change !== null) flags = changedFlags(flags, change[1]!);
      else if (this.#take(/^\|/) !== null) source += '|';
      else source += this.#quantified(this.#atom(flags), flags);
    }
    return source;
  }

  #quantified(atom: string, flags: string): string {
    this.#skipIgnored(flags);
    const [, count, mode] = this.#take(/^([*+?]|\{\d+(?:,\d*)?\})([?+]?)/) ?? [];
    if (count === undefined) return atom;
    // JavaScript repeats an assertion only inside a group.
    const repeated = LITERAL.test(atom) || /^[[.]/.test(atom) ? `${atom}${count}` : `(?:${atom})${count}`;
    return mode === '+' ? this.#atomic(repeated) : `${repeated}${mode}`;
  }

  /** Emulates an atomic group with a lookahead, which never backtracks. */
  #atomic(source: string): string {
    // JavaScript matches a lookbehind from right to left, and would reach the reference before its group.
    if (this.#isInLookbehind)
      throw new SyntaxError('atomic groups and possessive quantifiers are not supported in a lookbehind');
    const name = `a${++this.#atomicCount}`;
    return `(?:(?=(?<${name}>${source}))\\k<${name}>)`;
  }

  #atom(flags: string): string {
    if (this.#take(/^\(/) !== null) return this.#group(flags);
    if (/^[*+?{]/.test(this.#rest)) throw new SyntaxError(`${this.#rest[0]} repeats nothing`);
    const source = this.#take(/^[.^$]/)?.[0] ?? this.#member(flags);
    const modifiers = flags.replaceAll(/[xU]/g, '');
    return modifiers === '' ? source : `(?${modifiers}:${source})`;
  }

  #group(flags: string): string {
    const [, look, atomic, change, name] =
      this.#take(/^\?(?:(<?[=!])|(>)|([a-zA-Z-]*):|<([a-zA-Z][a-zA-Z0-9]*)>)/) ?? [];
    const number = (look ?? atomic ?? change) === undefined ? ++this.groupCount : undefined;
    if (name !== undefined) this.names.set(name, number!);
    const wasInLookbehind = this.#isInLookbehind;
    if (look !== undefined) this.#isInLookbehind = look.startsWith('<');
    const inner = this.#alternatives(changedFlags(flags, change ?? ''));
    this.#isInLookbehind = wasInLookbehind;
    if (this.#take(/^\)/) === null) throw new SyntaxError('a parenthesis is not closed');
    if (atomic !== undefined) return this.#atomic(inner);
    return `(?${number === undefined ? (look ?? ':') : `<g${number}>`}${inner})`;
  }

  /** A character, an escape or a class. */
  #member(flags: string): string {
    if (this.#take(/^\[/) !== null) return this.#characterClass(flags);
    if (this.#take(/^\\/) !== null) return this.#codeEscape() ?? this.#backreference() ?? this.#escape(flags);
    return literal(this.#character().codePointAt(0)!);
  }

  #character(): string {
    const character = this.#take(/^./su)?.[0];
    if (character === undefined) throw new SyntaxError('it ends too early');
    return character;
  }

  #characterClass(flags: string): string {
    const negation = this.#take(/^\^?/)![0];
    const operands: string[][] = [[]];
    this.#skipIgnored(flags);
    // A bracket in the first position is a member.
    do {
      if (this.#take(/^&&/) !== null) operands.push([]);
      else operands.at(-1)!.push(this.#range(flags));
      this.#skipIgnored(flags);
    } while (this.#take(/^\]/) === null);
    const unions = operands.filter((members) => members.length > 0).map((members) => `[${members.join('')}]`);
    return `[${negation}${unions.join('&&')}]`;
  }

  /** A range, or a single member. A hyphen after a range or a class is a member itself. */
  #range(flags: string): string {
    const first = this.#member(flags);
    this.#skipIgnored(flags);
    if (!LITERAL.test(first) || this.#take(/^-(?![\][]|\\[dDsSwWpP])/) === null) return first;
    this.#skipIgnored(flags);
    return `${first}-${this.#member(flags)}`;
  }

  /** An escape that gives the code of a character. */
  #codeEscape(): string | undefined {
    const [, high, low] = this.#take(/^u([dD][89abAB][\da-fA-F]{2})\\u([dD][c-fC-F][\da-fA-F]{2})/) ?? [];
    if (high !== undefined && low !== undefined)
      return literal(String.fromCharCode(Number.parseInt(high, 16), Number.parseInt(low, 16)).codePointAt(0)!);
    const code = this.#take(/^(?:[xu]\{([\da-fA-F]+)\}|x([\da-fA-F]{2})|u([\da-fA-F]{4}))/);
    if (code !== null) return literal(Number.parseInt(code[1] ?? code[2] ?? code[3]!, 16));
    const octal = this.#take(/^0([0-3][0-7]{2}|[0-7]{1,2})/);
    if (octal !== null) return literal(Number.parseInt(octal[1]!, 8));
    return this.#take(/^c/) === null ? undefined : literal(this.#character().codePointAt(0)! ^ 0x40);
  }

  /** A number takes further digits while it names a group that has begun. */
  #backreference(): string | undefined {
    const [, digit, name] = this.#take(/^(?:([1-9])|k<(\w+)>)/) ?? [];
    if (name !== undefined) return `\\k<g${this.names.get(name)}>`;
    if (digit === undefined) return undefined;
    let digits = digit;
    while (/^\d/.test(this.#rest) && Number(digits + this.#rest.charAt(0)) <= this.groupCount)
      digits += this.#character();
    return `\\k<g${digits}>`;
  }

  #escape(flags: string): string {
    const isUnicode = flags.includes('U');
    const named = (name: string, isNegated: boolean): string =>
      `[${isNegated ? '^' : ''}${namedClass(name, isUnicode)}]`;
    const property = this.#take(/^([pP])(?:\{([\w= -]+)\}|(\w))/);
    if (property !== null) return named(property[2] ?? property[3]!, property[1] === 'P');
    const character = this.#character();
    if (/^[^a-zA-Z0-9]/.test(character)) return literal(character.codePointAt(0)!);
    const shorthand = SHORTHANDS[character.toLowerCase()];
    if (shorthand !== undefined) return named(shorthand, character !== character.toLowerCase());
    if (character === 'b' || character === 'B') {
      if (!isUnicode) return `\\${character}`;
      const word = named('Word', false);
      return `(?${character === 'b' ? '=' : '!'}(?<=${word})(?!${word})|(?<!${word})(?=${word}))`;
    }
    const replacement = ESCAPES[character];
    if (replacement === undefined) throw new SyntaxError(`\\${character} is not supported`);
    return replacement;
  }
}

/** `change` as in `i-s`. The flag u needs no translation: case is always that of Unicode here. */
function changedFlags(flags: string, change: string): string {
  const unknown = /[^imsuxU-]/.exec(change)?.[0];
  if (unknown !== undefined) throw new SyntaxError(`the flag ${unknown} is not supported`);
  const [added = '', removed = ''] = change.split('-');
  return [...'imsxU'].filter((flag) => (flags + added).includes(flag) && !removed.includes(flag)).join('');
}

function literal(code: number): string {
  return code <= 0xff ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u{${code.toString(16)}}`;
}

function hex(character: string): string {
  return character.codePointAt(0)!.toString(16);
}
