import { InvalidSchemaError } from '../errors.ts';

const TOKEN =
  /\s+|\/\/[^\n]*|\/\*[\s\S]*?\*\/|(?<string>"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')|(?<word>\.?[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*|0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?f?|[{}()[\]<>=;:,./+-])/y;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', a: '\x07', b: '\b', f: '\f', v: '\v' };

interface Token {
  readonly text: string;
  readonly isString: boolean;
  readonly at: number;
}

/** Words and strings of a .proto file, without comments. */
export class Tokens {
  readonly #text: string;
  readonly #tokens: Token[] = [];
  #next = 0;

  constructor(text: string) {
    this.#text = text;
    TOKEN.lastIndex = 0;
    while (TOKEN.lastIndex < text.length) {
      const at = TOKEN.lastIndex;
      const groups = TOKEN.exec(text)?.groups;
      if (groups === undefined) throw this.#error(at, `unexpected ${JSON.stringify(text.slice(at, at + 20))}`);
      const { string, word } = groups;
      if (string !== undefined) this.#tokens.push({ text: unescaped(string.slice(1, -1)), isString: true, at });
      else if (word !== undefined) this.#tokens.push({ text: word, isString: false, at });
    }
  }

  get isAtEnd(): boolean {
    return this.#next >= this.#tokens.length;
  }

  /** Returns an upcoming word (0 is the next); undefined for a string and at the end. */
  peek(ahead = 0): string | undefined {
    const token = this.#tokens[this.#next + ahead];
    return token === undefined || token.isString ? undefined : token.text;
  }

  get isString(): boolean {
    return this.#tokens[this.#next]?.isString === true;
  }

  /** Takes the next word if it is this one. */
  skip(word: string): boolean {
    if (this.peek() !== word) return false;
    this.#next++;
    return true;
  }

  expect(word: string): void {
    if (!this.skip(word)) throw this.error(`expected "${word}"`);
  }

  word(what: string, pattern = /^[\w.]+$/): string {
    const word = this.peek();
    if (word === undefined || !pattern.test(word)) throw this.error(`expected ${what}`);
    this.#next++;
    return word;
  }

  /** Reads a string, concatenating adjacent literals. */
  string(): string {
    if (!this.isString) throw this.error('expected a string');
    let text = '';
    while (this.isString) text += this.#tokens[this.#next++]!.text;
    return text;
  }

  integer(): number {
    const sign = this.skip('-') ? -1 : 1;
    const word = this.word('a number', /^\d/);
    const value = /^0[0-7]+$/.test(word) ? Number.parseInt(word, 8) : Number(word);
    if (!Number.isSafeInteger(value)) throw this.error(`${word} is no valid number`);
    return sign * value;
  }

  error(message: string): InvalidSchemaError {
    const token = this.#tokens[this.#next];
    if (token === undefined) return this.#error(this.#text.length, `${message}, but the text ends`);
    return this.#error(token.at, `${message} instead of ${JSON.stringify(token.text)}`);
  }

  #error(at: number, message: string): InvalidSchemaError {
    const lines = this.#text.slice(0, at).split('\n');
    return new InvalidSchemaError(`line ${lines.length}, column ${lines.at(-1)!.length + 1}: ${message}`);
  }
}

function unescaped(text: string): string {
  if (!text.includes('\\')) return text;
  return text.replace(/\\([xX][\da-fA-F]{1,2}|[0-7]{1,3}|.)/g, (_, code: string) => {
    if (/^[xX]./.test(code)) return String.fromCharCode(Number.parseInt(code.slice(1), 16));
    if (/^[0-7]/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
    return ESCAPES[code] ?? code;
  });
}
