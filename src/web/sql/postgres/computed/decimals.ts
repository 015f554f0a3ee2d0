// Arithmetic on PostgreSQL's numeric, which has any number of digits and a scale of its own in each value.
import { invalidInput, unsupported } from './failures.ts';

/** The number `units` / 10^`scale`. */
export interface Decimal {
  readonly units: bigint;
  readonly scale: number;
}

/** PostgreSQL's limit for the scale of a quotient. */
const DIGITS_MAX = 1_000;
/** A double holds this many digits exactly. */
export const DOUBLE_DIGITS = 15;
const QUOTIENT_DIGITS_MIN = 16;
/** PostgreSQL stores groups of four digits, and estimates a quotient's size from the first groups. */
const GROUP = 4;

const power = (exponent: number): bigint => 10n ** BigInt(exponent);
const magnitude = (units: bigint): bigint => (units < 0n ? -units : units);

export function readDecimal(text: string): Decimal {
  const [, sign, whole, fraction = '', exponent = 0] =
    /^\s*([+-]?)(?=\.?\d)(\d*)\.?(\d*)(?:e([+-]?\d+))?\s*$/i.exec(text.replaceAll('_', '')) ?? [];
  if (/^\s*[+-]?(nan|inf)/i.test(text)) throw unsupported(`the numeric ${text}`, 'use float8');
  if (whole === undefined) throw invalidInput('numeric', text);
  const scale = fraction.length - Number(exponent);
  if (Math.abs(scale) > DIGITS_MAX) throw unsupported(`a numeric of more than ${DIGITS_MAX} digits`);
  return rounded({ units: BigInt(sign + whole + fraction), scale }, Math.max(scale, 0));
}

export function decimalText({ units, scale }: Decimal): string {
  const digits = String(magnitude(units)).padStart(scale + 1, '0');
  return (units < 0n ? '-' : '') + (scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`);
}

/** The digits before the point; negative for the zeros after it. */
export function wholeDigits({ units, scale }: Decimal): number {
  return units === 0n ? 0 : String(magnitude(units)).length - scale;
}

export type Rounding = 'round' | 'even' | 'trunc' | 'floor' | 'ceil';

/** `round` takes a half away from zero, and `even` to the even neighbour. */
function divided(dividend: bigint, divisor: bigint, rounding: Rounding): bigint {
  if (divisor === 0n) throw new Error('division by zero');
  const [quotient, rest] = [dividend / divisor, magnitude(dividend % divisor)];
  const away = dividend < 0n === divisor < 0n ? 1n : -1n;
  const beyondHalf = 2n * rest - magnitude(divisor);
  const isNearer = beyondHalf > 0n || (beyondHalf === 0n && (rounding === 'round' || quotient % 2n !== 0n));
  const isAway = rounding === 'round' || rounding === 'even' ? isNearer : rounding === (away > 0n ? 'ceil' : 'floor');
  return isAway && rest !== 0n ? quotient + away : quotient;
}

/** A negative scale rounds before the point. */
export function rounded({ units, scale: own }: Decimal, wanted: number, rounding: Rounding = 'round'): Decimal {
  const scale = Math.min(Math.max(wanted, -DIGITS_MAX), DIGITS_MAX);
  const scaled = scale >= own ? units * power(scale - own) : divided(units, power(own - scale), rounding);
  return scale >= 0 ? { units: scaled, scale } : { units: scaled * power(-scale), scale: 0 };
}

function aligned(combine: (a: bigint, b: bigint) => bigint): (a: Decimal, b: Decimal) => Decimal {
  return (a, b) => {
    const scale = Math.max(a.scale, b.scale);
    return { units: combine(rounded(a, scale).units, rounded(b, scale).units), scale };
  };
}

/** The position of a number's first group, and that group. */
function firstGroup(number: Decimal): readonly [weight: number, group: bigint] {
  if (number.units === 0n) return [0, 0n];
  const weight = Math.floor((wholeDigits(number) - 1) / GROUP);
  return [weight, magnitude(rounded({ ...number, scale: number.scale + GROUP * weight }, 0, 'trunc').units)];
}

export const ARITHMETIC: Readonly<Record<string, (a: Decimal, b: Decimal) => Decimal>> = {
  '+': aligned((a, b) => a + b),
  '-': aligned((a, b) => a - b),
  '%': aligned((a, b) => a - b * divided(a, b, 'trunc')),
  '*': (a, b) => ({ units: a.units * b.units, scale: a.scale + b.scale }),
  '/'(a, b) {
    const [[weightA, groupA], [weightB, groupB]] = [firstGroup(a), firstGroup(b)];
    const weight = weightA - weightB - (groupA <= groupB ? 1 : 0);
    const scale = Math.min(Math.max(QUOTIENT_DIGITS_MIN - GROUP * weight, a.scale, b.scale), DIGITS_MAX);
    return { units: divided(a.units * power(scale + b.scale), b.units * power(a.scale), 'round'), scale };
  },
};

/** The engine's error for a numeric that does not fit the scale of the attempt. The word after it says what it needs. */
export const RESCALE = 'chronik-rescale';
/** A numeric may be rounded to the engine's scale if it keeps this many significant digits. */
const KEPT_DIGITS_MIN = 15;
export const PRECISION_MAX = 38;

/** The text of a number for the type DECIMAL(38, scale). */
export function fitted(number: Decimal, scale: number): string {
  const fit = rounded(number, scale);
  if (wholeDigits(fit) > PRECISION_MAX - scale) throw new Error(`${RESCALE} whole`);
  const isExact = ARITHMETIC['-']!(number, fit).units === 0n;
  if (!isExact && wholeDigits(number) + scale < KEPT_DIGITS_MIN) throw new Error(`${RESCALE} fraction`);
  return decimalText(fit);
}
