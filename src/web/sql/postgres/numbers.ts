// Floats in PostgreSQL's text format, and numerics in its binary format.
import { Fields, int16 } from './wire.ts';

/** A numeric is stored in groups of four digits. */
const GROUP = 4;
const NEGATIVE = 0x4000;
const NOT_FINITE: Readonly<Record<number, string>> = { 49152: 'NaN', 53248: 'Infinity', 61440: '-Infinity' };

/** The shortest text that reads back as this double. From `plainBelow` on, it has an exponent. */
export function doubleText(value: number, plainBelow = 1e15): string {
  const size = Math.abs(value);
  if ((size >= 1e-4 && size < plainBelow) || !Number.isFinite(value)) return String(value);
  if (size === 0) return Object.is(value, -0) ? '-0' : '0';
  return value.toExponential().replace(/e([+-])(\d)$/, 'e$10$2');
}

export function floatText(value: number): string {
  for (let digits = 1; Number.isFinite(value) && value !== 0; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return doubleText(short, 1e6);
  }
  return doubleText(value);
}

/** `text` is a decimal without an exponent. */
export function numericBytes(text: string): Buffer {
  const [whole = '', fraction = ''] = text.replace('-', '').split('.');
  const wholeGroups = Math.ceil(whole.length / GROUP);
  const digits =
    whole.padStart(wholeGroups * GROUP, '0') + fraction.padEnd(Math.ceil(fraction.length / GROUP) * GROUP, '0');
  const all = digits.match(/\d{4}/g)!.map(Number);
  const first = all.findIndex((group) => group !== 0);
  const groups = all.slice(first, all.findLastIndex((group) => group !== 0) + 1);
  const weight = first < 0 ? 0 : wholeGroups - 1 - first;
  const sign = text.startsWith('-') ? NEGATIVE : 0;
  return Buffer.concat([groups.length, weight, sign, fraction.length, ...groups].map(int16));
}

export function numericText(bytes: Buffer): string {
  const fields = new Fields(bytes);
  const [count, weight, sign, scale] = [fields.int16(), fields.int16(), fields.int16() & 0xffff, fields.int16()];
  const groups = Array.from({ length: count }, () => String(fields.int16()).padStart(GROUP, '0'));
  const digits = '0000'.repeat(Math.max(0, -weight)) + groups.join('');
  const point = GROUP * (Math.max(0, weight) + 1);
  const all = digits.padEnd(point + scale, '0');
  const fraction = scale > 0 ? `.${all.slice(point, point + scale)}` : '';
  return NOT_FINITE[sign] ?? `${sign === NEGATIVE ? '-' : ''}${BigInt(all.slice(0, point))}${fraction}`;
}
