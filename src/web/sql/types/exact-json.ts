import { quotedNumber, toJson } from '../../../decoding/index.ts';
import { type FieldType, NULL } from './field-type.ts';
import { type Digits, digitsOf, isNumeric, isObject } from './fit-value.ts';

/** A value does not fit its decimal field. */
export class MisfitError extends Error {}

/**
 * Serializes a decoded value for the engine. Decimal fields become strings, since the engine would round JSON numbers
 * to doubles. Throws MisfitError.
 */
export function exactJson(value: unknown, type: FieldType): string {
  if (value === null || value === undefined) return 'null';
  if (type.kind === 'decimal') {
    const number = typeof value === 'string' ? quotedNumber(value) : value;
    const digits = isNumeric(number) ? digitsOf(number) : undefined;
    if (digits === undefined || digits.whole > type.whole || digits.scale > type.scale) throw new MisfitError();
    return `"${Number(value) < 0 ? '-' : ''}${withoutExponent(digits)}"`;
  }
  if (type.kind === 'list' && Array.isArray(value))
    return `[${value.map((each) => exactJson(each, type.item)).join(',')}]`;
  if ((type.kind !== 'struct' && type.kind !== 'map') || !isObject(value)) return toJson(value);
  let text = '';
  for (const [name, each] of Object.entries(value)) {
    const its = type.kind === 'struct' ? (type.fields.get(name) ?? NULL) : type.item;
    text += `,${JSON.stringify(name)}:${exactJson(each, its)}`;
  }
  return `{${text.slice(1)}}`;
}

/** The engine refuses some decimals with an exponent. */
function withoutExponent({ significant, point }: Digits): string {
  if (point <= 0) return `0.${'0'.repeat(-point)}${significant || '0'}`;
  return `${significant.slice(0, point).padEnd(point, '0')}.${significant.slice(point) || '0'}`;
}
