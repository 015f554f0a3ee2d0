/** Integers with more digits stay text: converting them takes more than linear time. */
const BIGINT_DIGITS_MAX = 1_000;

/**
 * A number with more digits than a double holds, or beyond its range. Arithmetic and comparisons use the nearest
 * double.
 */
export class Decimal {
  /** The number in JSON syntax. */
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  valueOf(): number {
    return Number(this.text);
  }

  toString(): string {
    return this.text;
  }

  /** Keeps its digits in JSON.stringify. */
  toJSON(): unknown {
    return (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(this.text);
  }
}

export type ExactNumber = number | bigint | Decimal;

/** Parses a JSON number exactly: as a double if that loses nothing, otherwise as a bigint or Decimal. */
export function exactNumber(text: string, double = Number(text)): ExactNumber {
  if (/^-?\d+$/.test(text)) {
    if (Number.isSafeInteger(double)) return double;
    return text.length > BIGINT_DIGITS_MAX ? new Decimal(text) : BigInt(text);
  }
  const shortest = String(double);
  const isExact = Number.isFinite(double) && (text === shortest || normalized(text) === normalized(shortest));
  return isExact ? double : new Decimal(text);
}

/** Normal form for comparing numbers: the digits without leading and trailing zeros, and the exponent. */
export function normalized(text: string): string {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] =
    /^(-?)(\d*)\.?(\d*)(?:[eE]([+-]?\d+))?$/.exec(text) ?? [];
  const digits = `${whole}${fraction}`.replace(/^0+/, '');
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  const significant = digits.slice(0, end);
  if (significant === '') return '0';
  return `${sign}${significant}e${Number(exponent) - fraction.length + digits.length - significant.length}`;
}

/** A number as JSON writes it, also for DuckDB. `007` is none: its zeros may have a meaning. */
export const NUMBER_PATTERN = String.raw`-?(?:0|[1-9]\d{0,37})(?:\.\d{1,38})?(?:[eE][+-]?\d{1,2})?`;
const NUMBER = new RegExp(`^${NUMBER_PATTERN}$`);

/** The number that a string has in quotes, if it is one. */
export function quotedNumber(text: string): ExactNumber | undefined {
  return NUMBER.test(text) ? exactNumber(text) : undefined;
}
