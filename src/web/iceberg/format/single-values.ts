// Bounds in Iceberg's binary form (specification, appendix D).
import { signedBytes } from '../../../decoding/index.ts';
import type { Primitive } from './schema.ts';

/** Dates are days, times are microseconds, and decimals are unscaled. */
export type Scalar = boolean | number | bigint | string;

/** Length of string bounds in code points, as in Iceberg's Java library. */
export const BOUND_CHARACTERS = 16;
const CODE_POINT_MAX = 0x10ffff;
const [SURROGATE_FIRST, SURROGATE_LAST] = [0xd800, 0xdfff];

export function singleValue(type: Primitive, value: Scalar): Buffer {
  const bytes = Buffer.alloc(type === 'int' || type === 'date' ? 4 : 8);
  switch (type) {
    case 'boolean':
      return Buffer.of(Number(value));
    case 'string':
      return Buffer.from(value as string);
    case 'int':
    case 'date':
      bytes.writeInt32LE(Number(value));
      return bytes;
    case 'double':
      bytes.writeDoubleLE(value as number);
      return bytes;
    case 'long':
    case 'time':
    case 'timestamp':
    case 'timestamptz':
      bytes.writeBigInt64LE(BigInt(value));
      return bytes;
    default:
      return signedBytes(BigInt(value))!;
  }
}

/** Iceberg orders -0 before 0, which the minimum of a column does not. */
export function lowerBound(type: Primitive, min: Scalar): Buffer {
  if (typeof min === 'string') return Buffer.from([...min].slice(0, BOUND_CHARACTERS).join(''));
  return singleValue(type, type === 'double' && min === 0 ? -0 : min);
}

/** Undefined for a long string that no shorter one follows. */
export function upperBound(type: Primitive, max: Scalar): Buffer | undefined {
  if (typeof max !== 'string') return singleValue(type, type === 'double' && max === 0 ? 0 : max);
  const points = [...max].map((character) => character.codePointAt(0)!);
  if (points.length <= BOUND_CHARACTERS) return Buffer.from(max);
  const last = points.slice(0, BOUND_CHARACTERS).findLastIndex((point) => point < CODE_POINT_MAX);
  if (last < 0) return undefined;
  const next = points[last]! + 1 === SURROGATE_FIRST ? SURROGATE_LAST + 1 : points[last]! + 1;
  return Buffer.from(String.fromCodePoint(...points.slice(0, last), next));
}

/** Compares two values of a column in Iceberg's order, which for strings is that of their bytes. */
export function compareValues(a: Scalar, b: Scalar): number {
  if (typeof a === 'string') return Buffer.compare(Buffer.from(a), Buffer.from(b as string));
  return a < b ? -1 : Number(a > b);
}
