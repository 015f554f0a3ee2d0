import { type ExactNumber, exactNumber } from './decimal.ts';

/** Longer integers stay bytes, because converting them to decimal takes more than linear time. */
const BYTES_MAX = 400;

/** Maximum scale of decimals that carry their own scale. */
export const SCALE_MAX = 1_000;

/** The powers of ten that a double holds exactly. */
export const POWERS_OF_TEN = Array.from({ length: 23 }, (_, exponent) => Number(`1e${exponent}`));

/** An integer in two's complement, most significant byte first; undefined if it is too long to be a number. */
export function signedInteger(bytes: Buffer): bigint | undefined {
  if (bytes.length > BYTES_MAX) return undefined;
  return bytes.length === 0 ? 0n : BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`));
}

export function unsignedInteger(bytes: Buffer): bigint | undefined {
  if (bytes.length > BYTES_MAX) return undefined;
  return bytes.length === 0 ? 0n : BigInt(`0x${bytes.toString('hex')}`);
}

/** `unscaled` * 10^-scale. */
export function scaled(unscaled: bigint, scale: number): ExactNumber {
  if (scale <= 0) return exactNumber(scale === 0 ? String(unscaled) : `${unscaled}e${-scale}`);
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  return exactNumber(`${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`);
}

/** Unscaled value of a decimal number at a given scale; undefined if the text is not a number or has more decimals. */
export function unscaled(text: string, scale: number): bigint | undefined {
  const [, sign, whole = '', fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d{1,3}))?$/.exec(text) ?? [];
  if (sign === undefined) return undefined;
  const shift = scale + Number(exponent) - fraction.length;
  const digits = `${whole}${fraction}`;
  if (shift < 0 && !/^0*$/.test(digits.slice(shift))) return undefined;
  const shifted = shift < 0 ? digits.slice(0, shift) || '0' : digits.padEnd(digits.length + shift, '0');
  return BigInt(`${sign}${shifted}`);
}

/** Unscaled value and scale of a number as written; undefined if the text is not a number. */
export function decimalParts(text: string): { readonly digits: bigint; readonly scale: number } | undefined {
  const [, fraction = '', exponent = '0'] = /(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text)!;
  const scale = fraction.length - Number(exponent);
  const digits = Math.abs(scale) > SCALE_MAX ? undefined : unscaled(text, scale);
  return digits === undefined ? undefined : { digits, scale };
}

/** The shortest two's complement, or exactly `length` bytes; undefined if it does not fit. */
export function signedBytes(value: bigint, length?: number): Buffer | undefined {
  let size = length ?? 1;
  if (length === undefined) while (BigInt.asIntN(8 * size, value) !== value) size++;
  else if (BigInt.asIntN(8 * size, value) !== value) return undefined;
  return Buffer.from(
    BigInt.asUintN(8 * size, value)
      .toString(16)
      .padStart(2 * size, '0'),
    'hex',
  );
}
