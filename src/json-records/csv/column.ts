import { HttpError } from '../../base/index.ts';

/** The character before a number's fraction. */
export type DecimalMark = '.' | ',';

/**
 * A number that JSON writes in the same way, and that programs do not round. An exponent without a fraction or a minus is
 * more likely a code, such as 12E3.
 */
const PLAIN = /^-?(?:0|[1-9]\d{0,14})(?:\.\d{1,30}(?:[eE][+-]?\d{1,2})?|[eE]-\d{1,2})?$/;
const WITH_MARK: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^-?[1-9]\d{0,2}(?:,\d{3})+(?:\.\d+)?$/,
  ',': /^-?(?:\d+|[1-9]\d{0,2}(?:[.\s]\d{3})+)(?:,\d+(?:[eE][+-]?\d+)?)?$/,
};
/** Is 1.234 or 1234, depending on the country. */
const AMBIGUOUS = /^-?[1-9]\d{0,2}\.\d{3}$/;
/** Addresses, lists and telephone numbers are also written in several groups, or with ordinary spaces. */
const CODE_LIKE = /^\d+(?:(?: \d{3})+|(?:[.,]\d{3}){2,})$/;
const WITH_UNIT = /^-?\p{Sc} ?[\d.,]+$|^-?[\d.,]+\s?[%\p{Sc}]$/u;
const BOOLEAN = /^(?:true|false)$/i;
const SHOWN_LENGTH = 40;

export function looksNumeric(cell: string): boolean {
  const text = cell.trim();
  return PLAIN.test(text) || WITH_MARK['.'].test(text) || WITH_MARK[','].test(text);
}

/** A column has one type, so that `007` and `123` are both text. `see` gets all cells before `json` gets the first. */
export class Column {
  readonly name: string;
  readonly #decimal: DecimalMark | undefined;
  /** Whether the file may come from a country that groups digits with points. */
  readonly #mayGroup: boolean;
  readonly #isText: boolean;
  readonly #isNumber: boolean;
  #cells = 0;
  #numbers = 0;
  #numeric = 0;
  #withUnit = 0;
  #booleans = 0;
  #hasSureFraction = false;
  #firstOther: string | undefined;
  #firstAmbiguous: string | undefined;
  #firstRewritten: string | undefined;

  constructor(
    name: string,
    options: { decimal: DecimalMark | undefined; separator: string; isText: boolean; isNumber: boolean },
  ) {
    this.name = name;
    this.#decimal = options.decimal;
    this.#mayGroup = options.decimal === undefined && options.separator === ';';
    this.#isText = options.isText;
    this.#isNumber = options.isNumber;
  }

  get isEmpty(): boolean {
    return this.#cells === 0;
  }

  get type(): 'text' | 'number' | 'boolean' {
    if (this.#isText || this.isEmpty) return 'text';
    if (this.#booleans === this.#cells) return 'boolean';
    const isAmbiguous = this.#firstAmbiguous !== undefined && !this.#hasSureFraction && !this.#isNumber;
    return this.#numbers === this.#cells && !isAmbiguous ? 'number' : 'text';
  }

  /** The name, and an example if numbers are not stored as they are written. */
  get label(): string {
    const text = this.#firstRewritten;
    return text === undefined ? this.name : `${this.name} (${text} becomes ${this.#numberOf(text)})`;
  }

  /** Why a column of mostly numbers is text. */
  get warning(): string | undefined {
    if (this.#isText || this.isEmpty || this.type !== 'text' || 2 * (this.#numeric + this.#withUnit) < this.#cells)
      return undefined;
    const needsMark = this.#numeric === this.#cells && this.#decimal === undefined;
    let advice = this.#numbers === this.#cells ? ' To store it as numbers, name it in the option number.' : '';
    if (needsMark) advice = ' To store numbers with decimal commas or grouped digits, set the option decimal.';
    return `The column ${this.name} is stored as text, because ${this.#firstOther ?? this.#firstAmbiguous}.${advice}`;
  }

  see(cell: string, line: number): void {
    const text = cell.trim();
    if (text === '') return;
    this.#cells++;
    const number = this.#numberOf(text);
    if (number === undefined) {
      if (this.#isNumber)
        throw new HttpError(
          400,
          `line ${line} has ${shown(text)} in the column ${this.name}, which is no plain number`,
        );
      this.#firstOther ??= `line ${line} has ${shown(text)}`;
      if (BOOLEAN.test(text)) this.#booleans++;
      else if (/\D/.test(text) && looksNumeric(text)) this.#numeric++;
      else if (WITH_UNIT.test(text)) this.#withUnit++;
      return;
    }
    this.#numbers++;
    this.#numeric++;
    if (number !== text) {
      this.#firstRewritten ??= text;
      if (text.includes(this.#decimal!)) this.#hasSureFraction = true;
      else if (CODE_LIKE.test(text)) this.#firstAmbiguous ??= `${text} in line ${line} may be an address or a code`;
    }
    if (!this.#mayGroup || !text.includes('.')) return;
    if (AMBIGUOUS.test(text)) this.#firstAmbiguous ??= `the point in line ${line}, ${text}, may group thousands`;
    else this.#hasSureFraction = true;
  }

  /** Returns the function that writes a cell as JSON. An empty one is null. */
  writer(): (cell: string) => string {
    const { type } = this;
    if (type === 'text') return (cell) => (cell === '' ? 'null' : JSON.stringify(cell));
    if (type === 'boolean') return (cell) => cell.trim().toLowerCase() || 'null';
    return (cell) => this.#numberOf(cell.trim()) ?? 'null';
  }

  /** The number in JSON, with all its digits. */
  #numberOf(text: string): string | undefined {
    const decimal = this.#decimal;
    let plain = text;
    if (decimal === ',') plain = WITH_MARK[','].test(text) ? text.replace(/[.\s]/g, '').replace(',', '.') : '';
    else if (decimal === '.' && WITH_MARK['.'].test(text)) plain = text.replaceAll(',', '');
    return PLAIN.test(plain) ? plain : undefined;
  }
}

function shown(text: string): string {
  return JSON.stringify(text.slice(0, SHOWN_LENGTH));
}
