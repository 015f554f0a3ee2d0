/** A login module of a JAAS configuration, as sasl.jaas.config has it. */
export interface LoginModule {
  /** Name of the Java class. */
  readonly name: string;
  readonly options: ReadonlyMap<string, string>;
}

const SKIPPED = /^(?:\s+|\/\/[^\n]*|\/\*.*?\*\/)*/s;
const QUOTED = /^(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)')/s;
const NAME = /^[^\s=;{}"'/]+/;
/** An unquoted value. Java accepts only plain words here. */
const BARE_VALUE = /^[^\s;"]+/;
const FLAG = /^(?:required|requisite|sufficient|optional)\b/i;
const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
const FORM = 'it must be: CLASS required NAME="VALUE" …; with a semicolon at the end';

/**
 * Parses the value of sasl.jaas.config, which names one module:
 * `org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";`. Returns a
 * sentence that says what is wrong, without its values, which are secret.
 */
export function parseJaas(text: string): LoginModule | string {
  const words = new Words(text);
  const module = readModule(words);
  return typeof module === 'string' || words.take(/^;*\s*$/) !== undefined ? module : 'it must name one login module';
}

/**
 * Parses a JAAS file: `KafkaServer { MODULE; MODULE; };`. Returns the modules of each section, or what is wrong in a
 * sentence.
 */
export function parseJaasFile(text: string): ReadonlyMap<string, readonly LoginModule[]> | string {
  const words = new Words(text);
  const sections = new Map<string, LoginModule[]>();
  while (words.take(/^$/) === undefined) {
    const name = words.word(NAME);
    if (name === undefined || words.take(/^\{/) === undefined)
      return `in line ${words.line}, NAME { must begin a section`;
    const modules: LoginModule[] = [];
    while (words.take(/^\}\s*;?/) === undefined) {
      const module = readModule(words);
      if (typeof module === 'string') return `in line ${words.line}, ${module}`;
      modules.push(module);
    }
    sections.set(name, modules);
  }
  return sections;
}

function readModule(words: Words): LoginModule | string {
  const name = words.word(NAME);
  if (name === undefined || words.take(FLAG) === undefined) return FORM;
  const options = new Map<string, string>();
  while (words.take(/^;/) === undefined) {
    if (words.take(/^$/) !== undefined) return FORM;
    const key = words.word(NAME);
    const value = key === undefined || words.take(/^=/) === undefined ? undefined : words.word(BARE_VALUE);
    if (value === undefined)
      return `after the option ${[...options.keys()].at(-1) ?? '(none)'} something is not NAME="VALUE"`;
    options.set(key!, value);
  }
  return { name, options };
}

/** Tokenizes text as Java's StreamTokenizer does for JAAS: with both kinds of quotes, escapes and comments. */
class Words {
  readonly #text: string;
  #position = 0;

  constructor(text: string) {
    this.#text = text;
  }

  get line(): number {
    return this.#text.slice(0, this.#position).split('\n').length;
  }

  take(expected: RegExp): RegExpExecArray | undefined {
    this.#position += SKIPPED.exec(this.#text.slice(this.#position))![0].length;
    const match = expected.exec(this.#text.slice(this.#position)) ?? undefined;
    this.#position += match?.[0].length ?? 0;
    return match;
  }

  /** A text in quotes, or else what `bare` matches. */
  word(bare: RegExp): string | undefined {
    const quoted = this.take(QUOTED);
    if (quoted === undefined) return this.take(bare)?.[0];
    // Drop a line break before the closing quote: it comes from a secret that a template inserted.
    return (quoted[1] ?? quoted[2]!)
      .replace(/\r?\n$/, '')
      .replaceAll(/\\([0-3][0-7]{2}|[0-7]{1,2}|.)/gs, (_, escaped: string) =>
        /^[0-7]/.test(escaped) ? String.fromCharCode(Number.parseInt(escaped, 8)) : (ESCAPES[escaped] ?? escaped),
      );
  }
}
