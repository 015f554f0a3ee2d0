import { isUtf8 } from 'node:buffer';
import { Decimal, describe, integerOf, numberText, quotedNumber, toJson, unscaled } from '../../../decoding/index.ts';
import type { Vector } from '../../duckdb/index.ts';
import { EpochTime } from '../../values/index.ts';
import { daysOf, microsOf, timeOfDay, withoutNanos } from '../columns/conversions.ts';
import { isDouble, isNumeric } from '../columns/shape.ts';
import { DECIMAL_DIGITS, type Primitive, scaleOf } from '../format/schema.ts';
import type { Scalar } from '../format/single-values.ts';
import { Slots, Strings, type Usage } from './vectors.ts';

/** What the builders of a table share. */
export interface RowContext extends Usage {
  /** The first reason why the columns do not have the current record's value exactly. */
  misfit: string | undefined;
  /** Lists take no further items of the current record when `bytes` exceeds this. */
  bytesMax: number;
  /** The builders of primitive fields, by id. */
  readonly scalars: Map<number, ScalarBuilder>;
}

/** Collects the values of a column. A value that does not fit becomes null, or the nearest one that does. */
export interface Builder {
  readonly length: number;
  /** Takes a decoded value, or null. */
  put(value: unknown): void;
  /** Whether the value is of the column's type, apart from the fields of structs. */
  fits(value: unknown): boolean;
  /** Whether the value has content in a field without a column that it fits. */
  lacks(value: unknown): boolean;
  /** The value without the fields that need no further column. */
  lacking(value: unknown): unknown;
  moveTo(vector: Vector): void;
}

export interface ScalarBuilder extends Builder {
  /** The newest value, for partitioning. */
  readonly last: Scalar | null;
  /** Takes a value that needs no conversion. */
  store(value: Scalar | null): void;
}

interface Layout {
  readonly width: number;
  /** Undefined if the column cannot have exactly this value. */
  exact(value: unknown): Scalar | undefined;
  nearest?(value: unknown): Scalar | undefined;
  write(view: DataView, at: number, value: Scalar): void;
}

const DECIMAL_END = 10n ** BigInt(DECIMAL_DIGITS);
const WORD = 2 ** 32;

const writeInt: Layout['write'] = (view, at, value) => view.setInt32(at, value as number, true);

const writeLong: Layout['write'] = (view, at, value) => {
  if (typeof value === 'bigint') view.setBigInt64(at, value, true);
  else {
    view.setUint32(at, (value as number) >>> 0, true);
    view.setInt32(at + 4, Math.floor((value as number) / WORD), true);
  }
};

export const isNumber = (value: unknown): boolean =>
  typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal;

function exactDouble(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  const double = isNumber(value) ? Number(value) : Number.NaN;
  if (!Number.isFinite(double)) return undefined;
  return (value instanceof Decimal ? isDouble(value) : BigInt(double) === value) ? double : undefined;
}

const TIMESTAMP: Layout = {
  width: 8,
  exact: microsOf,
  nearest: (value) => microsOf(withoutNanos(value)),
  write: writeLong,
};

const LAYOUTS: Readonly<Partial<Record<Primitive, Layout>>> = {
  boolean: {
    width: 1,
    exact: (value) => (typeof value === 'boolean' ? value : undefined),
    write: (view, at, value) => view.setUint8(at, Number(value)),
  },
  int: { width: 4, exact: (value) => value as number, write: writeInt },
  long: {
    width: 8,
    exact: (value) => {
      if (Number.isSafeInteger(value)) return value as number;
      if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value ? value : undefined;
      return isNumber(value) ? integerOf(value, 64) : undefined;
    },
    write: writeLong,
  },
  double: {
    width: 8,
    exact: exactDouble,
    nearest: (value) => (isNumber(value) ? Number(value) : undefined),
    write: (view, at, value) => view.setFloat64(at, value as number, true),
  },
  date: { width: 4, exact: daysOf, write: writeInt },
  time: { width: 8, exact: timeOfDay, write: writeLong },
  timestamp: TIMESTAMP,
  timestamptz: TIMESTAMP,
};

function decimalLayout(scale: number): Layout {
  const shortScale = Math.min(scale, 6);
  const [unit, factor] = [Number(`1e${shortScale}`), 10n ** BigInt(scale - shortScale)];
  return {
    width: 16,
    exact: (value) => {
      // Fast path: a double that a number of up to 15 digits rounds to is printed as that number.
      const short = typeof value === 'number' && scale <= 18 ? Math.round(value * unit) : Number.NaN;
      if (Math.abs(short) < 1e15 && short / unit === value) return BigInt(short) * factor;
      const digits = isNumber(value) ? unscaled(numberText(value) ?? '', scale) : undefined;
      return digits !== undefined && digits < DECIMAL_END && digits > -DECIMAL_END ? digits : undefined;
    },
    write: (view, at, value) => {
      view.setBigUint64(at, value as bigint, true);
      view.setBigInt64(at + 8, (value as bigint) >> 64n, true);
    },
  };
}

/** `place` names the column in reasons. */
export function scalarBuilder(type: Primitive, place: string, context: RowContext): ScalarBuilder {
  if (type === 'string' || type === 'binary') return new StringBuilder(type, place, context);
  return new FixedBuilder(type, place, context);
}

export function mismatch(place: string, type: string, value: unknown): string {
  return `${place} has the type ${type}, which cannot hold ${value instanceof Uint8Array ? 'bytes' : describe(value)}`;
}

class FixedBuilder implements ScalarBuilder {
  last: Scalar | null = null;
  readonly #type: Primitive;
  readonly #place: string;
  readonly #context: RowContext;
  readonly #layout: Layout;
  readonly #slots: Slots;

  constructor(type: Primitive, place: string, context: RowContext) {
    this.#type = type;
    this.#place = place;
    this.#context = context;
    const layout = LAYOUTS[type] ?? decimalLayout(scaleOf(type)!);
    const exact = (value: unknown) => layout.exact(typeof value === 'string' ? (quotedNumber(value) ?? value) : value);
    this.#layout = isNumeric(type) ? { ...layout, exact } : layout;
    this.#slots = new Slots(this.#layout.width, context);
  }

  get length(): number {
    return this.#slots.length;
  }

  put(value: unknown): void {
    let stored = value === null ? null : this.#layout.exact(value);
    if (stored === undefined) {
      this.#context.misfit ??= mismatch(this.#place, this.#type, value);
      stored = this.#layout.nearest?.(value) ?? null;
    }
    this.store(stored);
  }

  store(value: Scalar | null): void {
    this.last = value;
    const at = this.#slots.add(value !== null);
    if (value !== null) this.#layout.write(this.#slots.view, at, value);
  }

  fits(value: unknown): boolean {
    // A column of numbers keeps getting them, but a time needs a column of its own.
    if (value instanceof EpochTime && this.#layout !== TIMESTAMP) return false;
    return value === null || this.#layout.exact(value) !== undefined;
  }

  lacks(): boolean {
    return false;
  }

  lacking(value: unknown): unknown {
    return value;
  }

  moveTo(vector: Vector): void {
    this.#slots.moveTo(vector);
  }
}

/** A string column takes other values as JSON text. Text and bytes convert by UTF-8, as when an Avro schema evolves. */
class StringBuilder implements ScalarBuilder {
  last: string | null = null;
  readonly #isBinary: boolean;
  readonly #place: string;
  readonly #context: RowContext;
  readonly #strings: Strings;

  constructor(type: 'string' | 'binary', place: string, context: RowContext) {
    this.#isBinary = type === 'binary';
    this.#place = place;
    this.#context = context;
    this.#strings = new Strings(context);
  }

  get length(): number {
    return this.#strings.slots.length;
  }

  put(value: unknown): void {
    if (value === null) this.store(null);
    else if (typeof value === 'string') {
      const isUnicode = value.isWellFormed();
      if (!isUnicode) this.#context.misfit ??= `${this.#place} has half of a surrogate pair, which UTF-8 cannot hold`;
      this.store(isUnicode ? value : value.toWellFormed());
    } else if (value instanceof Uint8Array) {
      if (this.#isBinary) this.#strings.add(value);
      else if (isUtf8(value)) this.store(Buffer.from(value).toString());
      else {
        this.#context.misfit ??= mismatch(this.#place, 'string', value);
        this.store(Buffer.from(value).toString('base64'));
      }
    } else if (this.#isBinary) {
      this.#context.misfit ??= mismatch(this.#place, 'binary', value);
      this.store(null);
    } else this.store(toJson(value));
  }

  store(value: Scalar | null): void {
    this.last = value as string | null;
    if (this.last === null) this.#strings.slots.add(false);
    else this.#strings.add(this.last);
  }

  fits(value: unknown): boolean {
    if (value instanceof Uint8Array) return this.#isBinary || isUtf8(value);
    return !this.#isBinary || value === null || typeof value === 'string';
  }

  lacks(): boolean {
    return false;
  }

  lacking(value: unknown): unknown {
    return value;
  }

  moveTo(vector: Vector): void {
    this.#strings.moveTo(vector);
  }
}
