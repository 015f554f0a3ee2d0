import { Decimal } from '../../decoding/index.ts';
import type { Analyzer } from './analyzer.ts';
import { parseDate } from './dates.ts';
import { STOP_MARK } from './english.ts';

/** A single value in a document: neither a list nor an object, nor null. */
export type Leaf = string | number | bigint | boolean | Decimal | Uint8Array;

/**
 * A leaf value for sorting and aggregations, which can be sent between threads. Only integers beyond 2^53 are bigint.
 */
export type Scalar = string | number | bigint | boolean;

const NUMERIC = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;
const DATE_LENGTH_MAX = 100;
const NO_WORDS: readonly string[] = [];

/** In a prefilter, these stand before a number or boolean, and for a date. No word contains them. */
export const VALUE_MARK = '\u00a4';
export const DATE_MARK = '\u00a7';
/**
 * The last term of a stored text whose terms may lack some of its ASCII letters and digits, or have others: it has a colour
 * sequence, a truncated word, a combining accent, or a letter whose lower case is ASCII.
 */
export const IRREGULAR_MARK = '\u00ac';
const MARK_CODES = [VALUE_MARK, DATE_MARK, IRREGULAR_MARK, STOP_MARK].map((mark) => mark.charCodeAt(0));

/** Calls `visit` for each leaf in a decoded value. Decoders limit the depth. */
export function eachLeaf(value: unknown, visit: (leaf: Leaf) => void): void {
  if (value === null || value === undefined) return;
  if (isLeaf(value)) visit(value);
  else for (const each of Array.isArray(value) ? value : Object.values(value)) eachLeaf(each, visit);
}

export function isLeaf(value: NonNullable<unknown>): value is Leaf {
  return typeof value !== 'object' || value instanceof Uint8Array || value instanceof Decimal;
}

/** The timestamp of a string that is a date with at least a day. */
export function dateOf(leaf: Leaf): number | undefined {
  if (typeof leaf !== 'string' || leaf.length < 10) return undefined;
  if (isLogTime(leaf)) return parseDate(leaf);
  const sign = leaf.charCodeAt(4);
  return (sign === 0x2d || sign === 0x2f) && leaf.charCodeAt(7) === sign ? parseDate(leaf) : undefined;
}

/** False for most of the texts for which `dateOf` is undefined, and for no other. */
export function mayBeDate(bytes: Uint8Array, from: number, to: number): boolean {
  if (to - from < 10 || to - from > DATE_LENGTH_MAX) return false;
  const sign = bytes[from + 4];
  return (
    ((sign === 0x2d || sign === 0x2f) && bytes[from + 7] === sign) ||
    (bytes[from + 2] === 0x2f && bytes[from + 6] === 0x2f)
  );
}

/** Whether a text may be the time of an access log, such as `31/Jan/2026:12:00:00 +0100`. */
function isLogTime(text: string): boolean {
  return text.charCodeAt(2) === 0x2f && text.charCodeAt(6) === 0x2f;
}

/** Text has words; dates have none. `2026-01-31 12:00:00` and times of access logs are both: Elasticsearch takes them for text. */
export function isText(leaf: Leaf): leaf is string {
  return (
    typeof leaf === 'string' && (isLogTime(leaf) || dateOf(leaf) === undefined || (leaf[4] === '-' && leaf[10] === ' '))
  );
}

export function wordsOfLeaf(leaf: Leaf, analyzer: Analyzer): readonly string[] {
  return isText(leaf) ? analyzer.words(leaf) : NO_WORDS;
}

/** The canonical index word for a number or boolean, independent of its notation. */
export function valueWord(leaf: Exclude<Leaf, string | Uint8Array>): string {
  return VALUE_MARK + (leaf instanceof Decimal ? numberText(leaf.text) : String(leaf));
}

/** The index word for a request's text, if that text is a number or boolean. */
export function askedValueWord(text: string): string | undefined {
  if (text === 'true' || text === 'false') return VALUE_MARK + text;
  return NUMERIC.test(text) ? VALUE_MARK + numberText(text) : undefined;
}

function numberText(text: string): string {
  const short = withoutZeros(text);
  const number = exactly(short);
  const hasMoreDigits =
    typeof number === 'number' && short.length > String(number).length && /^[^e]{18,}$/i.test(short);
  return hasMoreDigits ? short : String(number);
}

function withoutZeros(text: string): string {
  if (!/^-?\d+\.\d+$/.test(text)) return text;
  let end = text.length;
  while (text[end - 1] === '0') end--;
  return text.slice(0, text[end - 1] === '.' ? end - 1 : end);
}

/** The numeric value of a number or numeric string; otherwise undefined. */
export function numberOf(leaf: Leaf): number | bigint | undefined {
  if (typeof leaf === 'number') return leaf;
  if (typeof leaf === 'bigint') return Number.isSafeInteger(Number(leaf)) ? Number(leaf) : leaf;
  if (leaf instanceof Decimal) return exactly(withoutZeros(leaf.text));
  return typeof leaf === 'string' && NUMERIC.test(leaf) ? exactly(leaf) : undefined;
}

function exactly(text: string): number | bigint {
  const number = Number(text);
  return Number.isSafeInteger(number) || !/^-?\d{1,1000}$/.test(text) ? number : BigInt(text);
}

/** Text for comparisons of whole values; undefined for bytes. */
export function textOf(leaf: Leaf): string | undefined {
  return leaf instanceof Uint8Array ? undefined : String(leaf);
}

export function scalarOf(leaf: Leaf): Scalar | undefined {
  return typeof leaf === 'string' || typeof leaf === 'boolean' ? leaf : numberOf(leaf);
}

/** Orders numbers before text, NaN after the other numbers, and false before true. */
export function compareScalars(a: Scalar, b: Scalar): number {
  if (typeof a === 'string' && typeof b === 'string') return compareTexts(a, b);
  return rank(a) - rank(b) || (a < b ? -1 : a > b ? 1 : 0);
}

/** Compares by code point, which is UTF-8 byte order. `<` would put emoji before the characters from U+E000 on. */
export function compareTexts(a: string, b: string): number {
  if (a === b) return 0;
  let at = 0;
  while (a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

function rank(value: Scalar): number {
  return typeof value === 'string' ? 3 : typeof value === 'boolean' ? 2 : Number(Number.isNaN(value));
}

/** Whether a term with this first code point is a mark or a stop word, which no pattern matches. */
export function isMarkCode(code: number): boolean {
  return MARK_CODES.includes(code);
}
