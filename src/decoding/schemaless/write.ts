// Libraries encode CBOR and MessagePack; this file converts exact numbers for them.
import { decimalParts } from '../values/big-numbers.ts';
import {
  EncodeError,
  fieldPlace,
  integerOf,
  isNumber,
  mismatch,
  numberText,
  ROOT,
  utf8Of,
} from '../values/byte-writer.ts';
import { Decimal, type ExactNumber, exactNumber } from '../values/decimal.ts';
import { DEPTH_MAX } from '../values/json.ts';

const [TAG_POSITIVE, TAG_NEGATIVE, TAG_DECIMAL] = [2, 3, 4];

/** Throws EncodeError. */
export async function writeCbor(value: unknown): Promise<Buffer> {
  const { encode, Tagged } = await import('cborg');
  const integer = (number: bigint): unknown => {
    const size = number < 0n ? -1n - number : number;
    if (size < 2n ** 64n) return number;
    const hex = size.toString(16);
    return new Tagged(number < 0n ? TAG_NEGATIVE : TAG_POSITIVE, Buffer.from(hex.length % 2 ? `0${hex}` : hex, 'hex'));
  };
  const converted = withNumbers(value, ROOT, (number, place) => {
    if (!(number instanceof Decimal)) return typeof number === 'bigint' ? integer(number) : number;
    const parts = decimalParts(numberText(number) ?? '');
    if (parts === undefined) throw mismatch(place, 'a number with fewer digits', number);
    return new Tagged(TAG_DECIMAL, [0 - parts.scale, integer(parts.digits)]);
  });
  // Keep the order of the fields.
  return Buffer.from(encode(converted, { mapSorter: () => 0 }));
}

/** Throws EncodeError. */
export async function writeMessagePack(value: unknown): Promise<Buffer> {
  const { encode } = await import('@msgpack/msgpack');
  const converted = withNumbers(value, ROOT, (number, place) => {
    if (typeof number !== 'bigint' && !Number.isSafeInteger(number)) {
      if (!Number.isFinite(Number(number))) throw mismatch(place, 'a number that fits a double', number);
      return Number(number);
    }
    // The library writes other integers as doubles, unless they are bigint.
    if (typeof number === 'number' && number >= -(2 ** 31) && number < 2 ** 32) return number;
    const integer = integerOf(number, 64, Number(number) > 0);
    if (integer === undefined) throw mismatch(place, 'an integer of 64 bits at most', number);
    return integer;
  });
  return Buffer.from(encode(converted, { useBigInt64: true, maxDepth: DEPTH_MAX + 1 }));
}

function withNumbers(value: unknown, place: string, convert: (number: ExactNumber, place: string) => unknown): unknown {
  if (isNumber(value)) return convert(value instanceof Decimal ? exactNumber(value.text) : value, place);
  if (typeof value === 'string' && !value.isWellFormed()) utf8Of(value, place);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((each, index) => withNumbers(each, `${place}[${index}]`, convert));
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => {
      if (!name.isWellFormed()) throw new EncodeError(`a name in ${place} has half of a surrogate pair`);
      return [name, withNumbers(each, fieldPlace(place, name), convert)];
    }),
  );
}
