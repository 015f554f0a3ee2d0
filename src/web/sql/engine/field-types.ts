import { Decimal } from '../../decoding/index.ts';

/**
 * The type of a column for a field of the values. One that fits all values of the sample is chosen, and a wider one when another value
 * comes. In VARCHAR, which everything fits, strings are as they are and all else is JSON text. JSON is for objects, JSON[] for arrays.
 */
export type FieldType = 'BIGINT' | 'HUGEINT' | 'DOUBLE' | 'BOOLEAN' | 'TIMESTAMP' | 'VARCHAR' | 'JSON' | 'JSON[]';

const INT64_MAX = 2n ** 63n - 1n;
const INT64_MIN = -(2n ** 63n);
const INT128_MAX = 2n ** 127n - 1n;
/** Only times that say that they are in UTC; others depend on what their author meant. */
const TIMESTAMP = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,6})?Z$/;

/** The narrowest type for a decoded value; undefined for null, which fits all. */
export function typeOfValue(value: unknown): FieldType | undefined {
  switch (typeof value) {
    case 'number':
      return Number.isInteger(value) ? (Number.isSafeInteger(value) ? 'BIGINT' : 'DOUBLE') : 'DOUBLE';
    case 'bigint':
      if (value >= INT64_MIN && value <= INT64_MAX) return 'BIGINT';
      return value <= INT128_MAX && value >= -INT128_MAX ? 'HUGEINT' : 'VARCHAR';
    case 'boolean':
      return 'BOOLEAN';
    case 'string':
      return TIMESTAMP.test(value) && !Number.isNaN(Date.parse(value)) ? 'TIMESTAMP' : 'VARCHAR';
  }
  if (value === null || value === undefined) return undefined;
  if (value instanceof Decimal) return Number.isFinite(Number(value)) ? 'DOUBLE' : 'VARCHAR';
  if (Array.isArray(value)) return 'JSON[]';
  return value instanceof Uint8Array ? 'VARCHAR' : 'JSON';
}

/** The narrowest type that values of both fit without a loss. */
export function commonType(a: FieldType | undefined, b: FieldType | undefined): FieldType | undefined {
  if (a === undefined || a === b) return b;
  if (b === undefined) return a;
  const pair = new Set([a, b]);
  if (pair.has('BIGINT') && pair.has('HUGEINT')) return 'HUGEINT';
  // Integers that a double does not hold are found when they come.
  if (pair.has('BIGINT') && pair.has('DOUBLE')) return 'DOUBLE';
  if (pair.has('JSON') && pair.has('JSON[]')) return 'JSON';
  return 'VARCHAR';
}
