import { literal } from '../../engine/typed-values.ts';
import type { Value } from '../../translation/value.ts';
import {
  DOUBLE_DIGITS,
  decimalText,
  PRECISION_MAX,
  type Rounding,
  readDecimal,
  wholeDigits,
} from '../computed/decimals.ts';
import { COMPUTED_FUNCTION, computed } from '../computed/index.ts';
import { isVaryingScale } from '../types.ts';
import { filled } from './values.ts';

/** The digits before and after the point. */
interface Size {
  readonly whole: number;
  readonly scale: number;
}

const INTEGER_DIGITS: Readonly<Record<string, number>> = { TINYINT: 3, SMALLINT: 5, INTEGER: 10, BIGINT: 19 };
/** A product with a larger scale would leave too few digits before the point. */
const FIXED_SCALE_MAX = 18;

/** Undefined if the scale varies. */
function sizeOf({ own }: Value): Size | undefined {
  if (isVaryingScale(own)) return undefined;
  const [, precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(own) ?? [];
  if (precision === undefined) return { whole: INTEGER_DIGITS[own] ?? PRECISION_MAX, scale: 0 };
  return { whole: Number(precision) - Number(scale), scale: Number(scale) };
}

/** The factor that does the work of a constant divisor such as 100, if a short one does so exactly. */
function reciprocal(divisor: string | null | undefined): string | undefined {
  const { units, scale } = readDecimal(divisor ?? '0');
  for (let places = 0; places <= 10 && units !== 0n; places++) {
    const one = 10n ** BigInt(scale + places);
    if (one % units === 0n) return decimalText({ units: one / units, scale: places });
  }
  return undefined;
}

function fixed(sql: string, { whole, scale }: Size): Value {
  const own = `DECIMAL(${Math.min(PRECISION_MAX, Math.max(1, whole) + scale)},${scale})`;
  return { sql: `(${sql})::${own}`, own };
}

/**
 * PostgreSQL's numeric in DuckDB. Where the query fixes its scale, it is a DECIMAL. Otherwise it is computed as text,
 * with all its digits, and becomes a DECIMAL of one wide scale only to be compared, aggregated or passed to another query.
 */
export class Numerics {
  readonly #scale: number;
  readonly #own: string;

  /** `scale` is one of VARYING_SCALES. */
  constructor(scale: number) {
    this.#scale = scale;
    this.#own = `DECIMAL(${PRECISION_MAX},${scale})`;
  }

  literal(text: string | null): Value {
    if (text === null) return { ...fixed('NULL', { whole: 1, scale: 0 }), literal: null };
    const number = readDecimal(text);
    const size = { whole: wholeDigits(number), scale: number.scale };
    const fits = size.scale <= FIXED_SCALE_MAX && size.whole + size.scale <= PRECISION_MAX;
    return { ...(fits ? fixed(literal(text), size) : this.ofDigits(literal(text))), literal: text };
  }

  ofInteger(value: Value): Value {
    return value.literal === undefined ? fixed(value.sql, sizeOf(value)!) : this.literal(value.literal);
  }

  /** PostgreSQL keeps the digits that the float is sure to have. */
  ofFloat(sql: string, digits = DOUBLE_DIGITS): Value {
    return this.ofDigits(`printf('%.${digits}g', ${sql})`);
  }

  ofDigits(digits: string): Value {
    const own = this.#own;
    const fits = String.raw`-?\d{1,${PRECISION_MAX - this.#scale}}(\.\d{1,${this.#scale}})?`;
    const text = `case when regexp_full_match(d, '${fits}') then d else ${computed('fit', 'd', `'${this.#scale}'`)} end`;
    return { sql: `list_transform([${digits}], lambda d: ${text})[1]::${own}`, own, forms: { digits } };
  }

  /** Any text that has the number. */
  digits(value: Value): string {
    const text = `(${value.sql})::VARCHAR`;
    return value.forms?.digits ?? (sizeOf(value) === undefined ? `rtrim(rtrim(${text}, '0'), '.')` : text);
  }

  /** The number as PostgreSQL writes it. */
  text(value: Value): string {
    const digits = this.digits(value);
    const isPlain =
      value.forms?.digits === undefined ? sizeOf(value)?.whole !== 0 : digits.startsWith(COMPUTED_FUNCTION);
    return isPlain ? digits : computed('input', "'numeric'", digits);
  }

  /** The source for a cast to a float or an integer. The engine's cast of a long DECIMAL to a float is not exact. */
  source(value: Value): string {
    const size = sizeOf(value);
    return size !== undefined && size.whole + size.scale <= DOUBLE_DIGITS ? value.sql : this.digits(value);
  }

  withSize(value: Value, size: Size): Value {
    if (sizeOf(value) !== undefined) return fixed(value.sql, size);
    // The engine rounds a text many times faster to a DECIMAL of 64 bits.
    const { own } = fixed('', size);
    const narrow = `try_cast(d as DECIMAL(18,${Math.min(size.scale, 18)}))`;
    const cast = size.scale > 18 ? `d::${own}` : `coalesce(${narrow}::${own}, d::${own})`;
    return { sql: `list_transform([${this.digits(value)}], lambda d: ${cast})[1]`, own };
  }

  /** The conversion of several numerics to one type. Each keeps its own digits for display. */
  unifier(values: readonly Value[]): (value: Value) => Value {
    const sizes = values.map(sizeOf);
    const highest = (part: keyof Size): number => sizes.reduce((most, size) => Math.max(most, size![part]), 0);
    const size = sizes.includes(undefined) ? undefined : { whole: highest('whole'), scale: highest('scale') };
    const isAlike = size !== undefined && sizes.every((each) => each!.scale === size.scale);
    return (value) => {
      if (size === undefined) return value.own === this.#own ? value : this.ofDigits(this.digits(value));
      const unified = values.every(({ own }) => own === value.own) ? value : fixed(value.sql, size);
      return isAlike ? unified : { ...unified, forms: { digits: this.digits(value) } };
    };
  }

  arithmetic(operator: string, a: Value, b: Value): Value {
    const [x, y] = [sizeOf(a), sizeOf(b)];
    const exact = this.ofDigits(computed('arithmetic', literal(operator), this.digits(a), this.digits(b)));
    if (x === undefined || y === undefined) return exact;
    const factor = operator === '/' ? reciprocal(b.literal) : undefined;
    if (factor !== undefined) return { ...this.arithmetic('*', a, this.literal(factor)), forms: exact.forms };
    if (operator === '/') return { ...exact, forms: { ...exact.forms, quotient: [a, b] } };
    const isProduct = operator === '*';
    const size = isProduct
      ? { whole: x.whole + y.whole, scale: x.scale + y.scale }
      : { whole: Math.max(x.whole, y.whole) + 1, scale: Math.max(x.scale, y.scale) };
    if (size.scale > FIXED_SCALE_MAX) return exact;
    // The engine computes in the width of its operands.
    const left = fixed(a.sql, isProduct ? { whole: size.whole + y.scale, scale: x.scale } : size);
    const result = fixed(`${left.sql} ${operator} ${fixed(b.sql, isProduct ? y : size).sql}`, size);
    return (a.forms?.digits ?? b.forms?.digits) === undefined ? result : { ...result, forms: exact.forms };
  }

  /** Applies `-` or `abs`. */
  signed(name: string, value: Value): Value {
    const digits = value.forms?.digits;
    const bare = `ltrim(trim(${digits}), '+-')`;
    const changed = name === 'abs' ? bare : computed('arithmetic', "'-'", "'0'", `${digits}`);
    return {
      sql: `(${name}(${value.sql}))`,
      own: value.own,
      forms: digits === undefined ? undefined : { digits: changed },
    };
  }

  rounded(rounding: Rounding, value: Value, places?: Value): Value {
    const scale = places === undefined ? 0 : Number(places.literal ?? Number.NaN);
    const size = sizeOf(value);
    const result = { whole: (size?.whole ?? PRECISION_MAX) + 1, scale };
    const isFixed = scale >= 0 && scale <= FIXED_SCALE_MAX;
    if (isFixed && rounding === 'round') return this.withSize(value, result);
    if (scale === 0 && size !== undefined) return fixed(`${rounding}(${fixed(value.sql, size).sql})`, result);
    if (scale === 0 && value.forms?.quotient !== undefined)
      return this.#wholeQuotient(rounding, ...value.forms.quotient);
    const digits = computed('round', literal(rounding), this.digits(value), `(${places?.sql ?? 0})::VARCHAR`);
    return isFixed ? fixed(digits, result) : this.ofDigits(digits);
  }

  /** Dashboards put each row into a bucket like this, so it runs in the engine, on integers. */
  #wholeQuotient(rounding: Rounding, a: Value, b: Value): Value {
    const [x, y] = [sizeOf(a)!, sizeOf(b)!];
    const factor = this.literal(`1${'0'.repeat(Math.max(x.scale, y.scale))}`);
    const units = (value: Value): string => `${this.arithmetic('*', value, factor).sql}::HUGEINT`;
    const away = {
      floor: '- ($1 % $2 <> 0 and ($1 < 0) <> ($2 < 0))::INTEGER',
      ceil: '+ ($1 % $2 <> 0 and ($1 < 0) = ($2 < 0))::INTEGER',
    };
    const sql = filled(`$1 // $2 ${away[rounding as keyof typeof away] ?? ''}`, units(a), units(b));
    return fixed(sql, { whole: x.whole + y.scale + 1, scale: 0 });
  }

  /** The type of a sum. */
  summed(sql: string, value: Value): Value {
    const size = sizeOf(value);
    return size === undefined ? { sql, own: value.own } : fixed(sql, { whole: PRECISION_MAX, scale: size.scale });
  }
}
