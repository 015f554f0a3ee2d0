/** Java's POSIX character classes, which match only ASCII. */
const POSIX_CLASSES: Readonly<Record<string, string>> = {
  Lower: '[a-z]',
  Upper: '[A-Z]',
  Alpha: '[a-zA-Z]',
  Digit: '[0-9]',
  Alnum: '[a-zA-Z0-9]',
  XDigit: '[0-9a-fA-F]',
  ASCII: '[\\x00-\\x7f]',
  Punct: '[\\x21-\\x2f\\x3a-\\x40\\x5b-\\x60\\x7b-\\x7e]',
  Graph: '[\\x21-\\x7e]',
  Print: '[\\x20-\\x7e]',
  Blank: '[ \\t]',
  Cntrl: '[\\x00-\\x1f\\x7f]',
  Space: '[ \\t-\\r]',
};
/** Escapes that JavaScript lacks, or understands in another way. */
const ESCAPES: Readonly<Record<string, string>> = {
  A: '(?<![^])',
  z: '(?![^])',
  Z: '(?=\\n?(?![^]))',
  s: '[ \\t-\\r]',
  S: '[^ \\t-\\r]',
  h: '[\\t\\p{Zs}]',
  H: '[^\\t\\p{Zs}]',
};

/** A Java regular expression, translated to JavaScript. */
export interface JavaPattern {
  /** Pattern source for the flag v. Java's group number N becomes the named group gN. */
  readonly source: string;
  readonly groupCount: number;
  /** The numbers of the groups that have names. */
  readonly names: ReadonlyMap<string, number>;
}

/** Translates a pattern of java.util.regex. Throws SyntaxError for what is invalid or has no counterpart. */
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

  /** Translates up to the end of the group. `(?i)` applies from its position on, so each atom carries its own flags. */
  #alternatives(inherited: string): string {
    let [source, flags] = ['', inherited];
    while (this.#rest !== '' && !this.#rest.startsWith(')')) {
      const change = this.#take(/^\(\?([a-zA-Z-]*)\)/);
      if (change !== null) flags = changedFlags(flags, change[1]!);
      else if (this.#take(/^\|/) !== null) source += '|';
      else source += this.#quantified(this.#atom(flags));
    }
    return source;
  }

  #quantified(atom: string): string {
    const [, count, mode] = this.#take(/^([*+?]|\{\d+(?:,\d*)?\})([?+]?)/) ?? [];
    if (count === undefined) return atom;
    return mode === '+' ? this.#atomic(`(?:${atom})${count}`) : `(?:${atom})${count}${mode}`;
  }

  /** Emulates an atomic group with a lookahead, which never backtracks. */
  #atomic(source: string): string {
    const name = `a${++this.#atomicCount}`;
    return `(?:(?=(?<${name}>${source}))\\k<${name}>)`;
  }

  #atom(flags: string): string {
    if (this.#take(/^\(/) !== null) return this.#group(flags);
    if (/^[*+?{]/.test(this.#rest)) throw new SyntaxError(`${this.#rest[0]} repeats nothing`);
    const source = this.#take(/^[.^$]/)?.[0] ?? this.#member();
    return flags === '' ? source : `(?${flags}:${source})`;
  }

  #group(flags: string): string {
    const [, look, atomic, change, name] =
      this.#take(/^\?(?:(<?[=!])|(>)|([a-zA-Z-]*):|<([a-zA-Z][a-zA-Z0-9]*)>)/) ?? [];
    const number = (look ?? atomic ?? change) === undefined ? ++this.groupCount : undefined;
    if (name !== undefined) this.names.set(name, number!);
    const inner = this.#alternatives(changedFlags(flags, change ?? ''));
    if (this.#take(/^\)/) === null) throw new SyntaxError('a parenthesis is not closed');
    if (atomic !== undefined) return this.#atomic(inner);
    return `(?${number === undefined ? (look ?? ':') : `<g${number}>`}${inner})`;
  }

  /** A character, an escape or a class. */
  #member(): string {
    if (this.#take(/^\[/) !== null) return this.#characterClass();
    if (this.#take(/^\\/) !== null) return this.#escape();
    const character = this.#take(/^./su)?.[0];
    if (character === undefined) throw new SyntaxError('it ends too early');
    return `\\u{${hex(character)}}`;
  }

  #characterClass(): string {
    const negation = this.#take(/^\^?/)![0];
    let source = this.#member();
    while (this.#take(/^\]/) === null) {
      if (this.#take(/^&&/) !== null) source += ']&&[';
      else if (source.endsWith('}') && this.#take(/^-(?![\][]|\\[dDsSwWpP])/) !== null) source += `-${this.#member()}`;
      else source += this.#member();
    }
    return `[${negation}[${source}]]`;
  }

  #escape(): string {
    const property = this.#take(/^([pP])(?:\{(?:Is)?([\w=]+)\}|(\w))/);
    if (property !== null) {
      const name = property[2] ?? property[3]!;
      return `[${property[1] === 'P' ? '^' : ''}${POSIX_CLASSES[name] ?? `\\p{${name}}`}]`;
    }
    const code = this.#take(/^(?:x\{([\da-fA-F]+)\}|x([\da-fA-F]{2})|u([\da-fA-F]{4}))/);
    if (code !== null) return `\\u{${code[1] ?? code[2] ?? code[3]}}`;
    const reference = this.#take(/^(?:([1-9])|k<(\w+)>)/);
    if (reference !== null) return `\\k<g${reference[1] ?? this.names.get(reference[2]!)}>`;
    const character = this.#take(/^./su)?.[0] ?? '';
    if (/^[dDwWbBtnrf]$/.test(character)) return `\\${character}`;
    if (/^[^a-zA-Z0-9]/.test(character)) return `\\u{${hex(character)}}`;
    const replacement = ESCAPES[character];
    if (replacement === undefined) throw new SyntaxError(`\\${character} is not supported`);
    return replacement;
  }
}

/** `change` as in `i-s`. The flag u needs no translation: case is always that of Unicode here. */
function changedFlags(flags: string, change: string): string {
  const unknown = /[^imsu-]/.exec(change)?.[0];
  if (unknown !== undefined) throw new SyntaxError(`the flag ${unknown} is not supported`);
  const [added = '', removed = ''] = change.split('-');
  return [...'ims'].filter((flag) => (flags + added).includes(flag) && !removed.includes(flag)).join('');
}

function hex(character: string): string {
  return character.codePointAt(0)!.toString(16);
}
