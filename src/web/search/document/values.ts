import { Decimal } from '../../decoding/index.ts';
import { normalText, wordsOf } from '../text/words.ts';

/** A single value in a document: neither a list nor an object, nor null. */
export type Leaf = string | number | bigint | boolean | Decimal | Uint8Array;

/** What a leaf is in sorting and aggregations: plain data, which can be sent between threads. */
export type Scalar = string | number | boolean;

const NUMERIC = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

/** Calls `visit` for each leaf in a decoded value. Decoders limit the depth. */
export function eachLeaf(value: unknown, visit: (leaf: Leaf) => void): void {
  if (value === null || value === undefined) return;
  if (isLeaf(value)) visit(value);
  else for (const each of Array.isArray(value) ? value : Object.values(value)) eachLeaf(each, visit);
}

export function isLeaf(value: NonNullable<unknown>): value is Leaf {
  return typeof value !== 'object' || value instanceof Uint8Array || value instanceof Decimal;
}

/** A number is one word, with its sign. */
export function wordsOfLeaf(leaf: Leaf): readonly string[] {
  if (typeof leaf === 'string') return wordsOf(leaf);
  return leaf instanceof Uint8Array ? [] : [String(leaf)];
}

/** The words to look for when a request asks for this text: a number finds numbers. */
export function askedWords(text: string): readonly string[] {
  const words = wordsOf(text);
  if (!NUMERIC.test(text) || words[0] === text) return words;
  return [String(exactly(text))];
}

/** The number that a leaf is, or that its text writes. Undefined for anything else. */
export function numberOf(leaf: Leaf): number | bigint | undefined {
  if (typeof leaf === 'number' || typeof leaf === 'bigint') return leaf;
  if (leaf instanceof Decimal) return leaf.valueOf();
  return typeof leaf === 'string' && NUMERIC.test(leaf) ? exactly(leaf) : undefined;
}

function exactly(text: string): number | bigint {
  const number = Number(text);
  return Number.isSafeInteger(number) || !/^-?\d{1,1000}$/.test(text) ? number : BigInt(text);
}

/** Text for comparisons of whole values; undefined for bytes. */
export function textOf(leaf: Leaf): string | undefined {
  if (typeof leaf === 'string') return normalText(leaf);
  return leaf instanceof Uint8Array ? undefined : String(leaf);
}

export function scalarOf(leaf: Leaf): Scalar | undefined {
  if (typeof leaf === 'string' || typeof leaf === 'number' || typeof leaf === 'boolean') return leaf;
  return leaf instanceof Uint8Array ? undefined : Number(leaf);
}

/** Orders numbers before text, and false before true. */
export function compareScalars(a: Scalar, b: Scalar): number {
  if (typeof a === typeof b) return a < b ? -1 : a > b ? 1 : 0;
  return rank(a) - rank(b);
}

function rank(value: Scalar): number {
  return typeof value === 'number' ? 0 : typeof value === 'boolean' ? 1 : 2;
}
