import { Decimal, exactNumber } from './decimal.ts';

/** Maximum nesting depth, so that decoded values can be traversed recursively. */
export const DEPTH_MAX = 200;

type Reviver = (key: string, value: unknown, context: { readonly source?: string }) => unknown;
const parse = JSON.parse as (text: string, reviver?: Reviver) => unknown;

/**
 * Parses JSON without changing a number: integers beyond 2^53 are bigint, other numbers that no double equals are
 * {@link Decimal}. Throws SyntaxError.
 */
export function parseJson(text: string): unknown {
  if (isDeep(text)) throw new SyntaxError(`the JSON is nested more than ${DEPTH_MAX} levels deep`);
  return mayBeInexact(text) ? parse(text, exactly) : parse(text);
}

/**
 * Like {@link parseJson}, for values that will be serialized again: a number whose spelling would change, such as
 * 10.50, also becomes a Decimal.
 */
export function parseJsonAsWritten(text: string): unknown {
  if (isDeep(text)) throw new SyntaxError(`the JSON is nested more than ${DEPTH_MAX} levels deep`);
  if (!/\.\d*0(?!\d)|\d[eE][+-]?\d+\s*(?:[,\]}]|$)|0\.0{6}/.test(text) && !mayBeInexact(text)) return parse(text);
  return parse(text, (_, value, { source = '' }) => {
    if (typeof value !== 'number' || String(value) === source) return value;
    return /^-?\d+$/.test(source) ? exactNumber(source, value) : new Decimal(source);
  });
}

/** Number of decimal digits that a double always preserves. */
const DIGITS_SAFE = 15;

/**
 * Whether some number may have more digits than a double keeps, or an exponent of three digits. A loop, because it
 * costs a tenth of a regular expression, which takes as long as JSON.parse.
 */
function mayBeInexact(text: string): boolean {
  let digits = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text.charCodeAt(at);
    if ((character >= 0x30 && character <= 0x39) || character === 0x2e) {
      if (++digits > DIGITS_SAFE) return true;
    } else {
      if (digits > 0 && (character | 0x20) === 0x65 && /^[+-]?\d{3}/.test(text.slice(at + 1, at + 5))) return true;
      digits = 0;
    }
  }
  return false;
}

function exactly(_key: string, value: unknown, { source }: { readonly source?: string }): unknown {
  return typeof value === 'number' && source !== undefined ? exactNumber(source, value) : value;
}

export function isDeep(text: string): boolean {
  // Each level takes two characters.
  if (text.length <= 2 * DEPTH_MAX) return false;
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text.charCodeAt(at);
    if (character === 0x22) {
      for (at++; at < text.length && text.charCodeAt(at) !== 0x22; at++) if (text.charCodeAt(at) === 0x5c) at++;
    } else if (character === 0x7b || character === 0x5b) {
      if (++depth > DEPTH_MAX) return true;
    } else if (character === 0x7d || character === 0x5d) depth--;
  }
  return false;
}

/** Valid JSON that {@link toJson} writes unchanged. */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/**
 * A decoded value as JSON, with all digits of its numbers. Bytes are Base64; non-finite numbers are strings, such as
 * "NaN".
 */
export function toJson(value: unknown, indent = 0): string {
  if (indent === 0 && isOrdinary(value)) return JSON.stringify(value);
  return write(value, indent === 0 ? undefined : ' '.repeat(indent), '\n');
}

/** Whether JSON.stringify, which is several times faster, writes the same. */
function isOrdinary(value: unknown): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== 'object') return false;
  if (Array.isArray(value)) return value.every(isOrdinary);
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const name in value) if (!isOrdinary((value as Record<string, unknown>)[name])) return false;
  return true;
}

function write(value: unknown, indent: string | undefined, line: string): string {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value);
    case 'number':
      if (Object.is(value, -0)) return '-0';
      return Number.isFinite(value) ? String(value) : `"${value}"`;
    case 'bigint':
    case 'boolean':
      return String(value);
    case 'object':
      break;
    default:
      return 'null';
  }
  if (value === null) return 'null';
  if (value instanceof Decimal || value instanceof JsonText) return value.text;
  if (value instanceof Uint8Array)
    return `"${Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64')}"`;
  if (value instanceof Date) return JSON.stringify(value);
  const isArray = Array.isArray(value);
  const inner = indent === undefined ? '' : line + indent;
  const colon = indent === undefined ? ':' : ': ';
  const parts = isArray
    ? value.map((each) => write(each, indent, inner))
    : Object.entries(value).map(([name, each]) => `${JSON.stringify(name)}${colon}${write(each, indent, inner)}`);
  const [open, close] = isArray ? '[]' : '{}';
  if (parts.length === 0) return `${open}${close}`;
  return `${open}${inner}${parts.join(`,${inner}`)}${indent === undefined ? '' : line}${close}`;
}
