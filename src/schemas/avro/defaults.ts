import { isObject, numberOf } from '../json-text.ts';
import type { AvroType } from './types.ts';

const INT_MAX = 2 ** 31;
const LONG_MAX = 2 ** 63;

/**
 * Why a JSON value cannot be the default of a field of this type; undefined if it can. In a union, any branch may fit.
 */
export function defaultProblem(type: AvroType, value: unknown): string | undefined {
  return fitsDefault(type, value)
    ? undefined
    : `${JSON.stringify(value)} is no ${'fullName' in type ? type.fullName : type.kind}`;
}

export function fitsDefault(type: AvroType, value: unknown): boolean {
  switch (type.kind) {
    case 'null':
      return value === null;
    case 'boolean':
      return typeof value === 'boolean';
    case 'int':
      return isInteger(value, INT_MAX);
    case 'long':
      return isInteger(value, LONG_MAX);
    case 'float':
    case 'double':
      return numberOf(value) !== undefined || value === 'NaN' || value === 'Infinity' || value === '-Infinity';
    case 'bytes':
    case 'string':
    case 'fixed':
      return typeof value === 'string';
    case 'enum':
      return type.symbols.includes(value as string);
    case 'array':
      return Array.isArray(value) && value.every((each) => fitsDefault(type.items, each));
    case 'map':
      return isObject(value) && Object.values(value).every((each) => fitsDefault(type.values, each));
    case 'union':
      return type.branches.some((branch) => fitsDefault(branch, value));
    case 'record':
      return (
        isObject(value) &&
        type.fields.every(({ name, type, defaultValue }) =>
          Object.hasOwn(value, name) ? fitsDefault(type, value[name]) : defaultValue !== undefined,
        )
      );
  }
}

function isInteger(value: unknown, limit: number): boolean {
  const number = numberOf(value);
  return number !== undefined && Number.isInteger(number) && number >= -limit && number <= limit;
}
