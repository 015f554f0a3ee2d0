import {
  BIGINT,
  BOOLEAN,
  DECIMAL,
  DOUBLE,
  type DuckDBConnection,
  DuckDBDecimalValue,
  type DuckDBType,
  type DuckDBValue,
  HUGEINT,
  SQLNULL,
  VARCHAR,
} from '@duckdb/node-api';
import type { Parameter } from '../messages.ts';
import type { DuckRun } from './types.ts';

type Bound = Parameters<DuckDBConnection['run']>;

const DECIMAL_DIGITS_MAX = 38;

/** Parameter values with explicit types, since a JavaScript number may be an integer or a float. */
export function boundValues(parameters: DuckRun['parameters']): [Bound[1]?, Bound[2]?] {
  if (Object.keys(parameters).length === 0) return [];
  if (Array.isArray(parameters)) {
    const bound = parameters.map(boundValue);
    return [bound.map(([value]) => value), bound.map(([, type]) => type)];
  }
  const bound = Object.entries(parameters).map(([name, value]) => [name, ...boundValue(value)] as const);
  return [
    Object.fromEntries(bound.map(([name, value]) => [name, value])),
    Object.fromEntries(bound.map(([name, , type]) => [name, type])),
  ];
}

function boundValue(value: Parameter): readonly [DuckDBValue, DuckDBType] {
  if (value === null) return [null, SQLNULL];
  if (typeof value === 'boolean') return [value, BOOLEAN];
  if (typeof value === 'string') return [value, VARCHAR];
  if (typeof value === 'number') return Number.isSafeInteger(value) ? [BigInt(value), BIGINT] : [value, DOUBLE];
  if (typeof value === 'object') return boundDigits(value.digits);
  if (BigInt.asIntN(64, value) === value) return [value, BIGINT];
  // Longer integers are text in columns too.
  return BigInt.asIntN(128, value) === value ? [value, HUGEINT] : [String(value), VARCHAR];
}

/** Binds a number as the engine parses a literal: as a decimal if it fits, otherwise as a double. */
function boundDigits(digits: string): readonly [DuckDBValue, DuckDBType] {
  const [, sign, whole = '', fraction = ''] = /^(-?)0?(\d*)\.(\d+)$/.exec(digits) ?? [];
  const width = whole.length + fraction.length;
  if (sign === undefined || width > DECIMAL_DIGITS_MAX) return [Number(digits), DOUBLE];
  const value = new DuckDBDecimalValue(BigInt(`${sign}${whole}${fraction}`), width, fraction.length);
  return [value, DECIMAL(width, fraction.length)];
}
