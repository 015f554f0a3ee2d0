import { isUtf8 } from 'node:buffer';
import { ByteReader } from './byte-reader.ts';
import { readCbor } from './cbor.ts';
import { parseJson } from './json.ts';
import { readMessagePack } from './msgpack.ts';
import type { Decoded } from './types.ts';

/** Control characters that no text has; tabs, line ends and escape sequences of terminals are allowed. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it looks for
const CONTROL = /[\0-\x08\x0b\x0c\x0e-\x1a\x1c-\x1f\x7f]/;

/** Recognizes what needs no schema. Undefined: it is binary, as far as anyone can tell. */
export function recognize(bytes: Buffer): Decoded | undefined {
  return decodeText(bytes) ?? decodeStructure(bytes);
}

/**
 * JSON if it is an object, array or string, else text. A bare number stays text: the keys "007" and "7" are different, and a filter
 * compares both with numbers all the same.
 */
function decodeText(bytes: Buffer): Decoded | undefined {
  if (!isUtf8(bytes)) return undefined;
  const text = bytes.toString('utf8');
  if (/^\s*[[{"]/.test(text)) {
    try {
      return { format: 'json', schemaId: null, value: parseJson(text), source: text };
    } catch {
      // It only begins like JSON.
    }
  }
  return CONTROL.test(text) ? undefined : { format: 'text', schemaId: null, value: text };
}

/**
 * CBOR and MessagePack have no mark, and almost any byte is a value in both. So only maps with names count, or arrays of them, that take all
 * bytes.
 */
function decodeStructure(bytes: Buffer): Decoded | undefined {
  const first = bytes[0]!;
  const isArray = first > 0x80 && first < 0xa0;
  const formats = {
    msgpack: isArray || first === 0x80 || (first >= 0xdc && first <= 0xdf),
    // 0xd9d9f7 is the mark that CBOR may have.
    cbor: isArray || (first > 0xa0 && first < 0xc0) || (first === 0xd9 && bytes[1] === 0xd9 && bytes[2] === 0xf7),
  };
  for (const format of ['msgpack', 'cbor'] as const) {
    if (!formats[format]) continue;
    const value = decodeAll(format, bytes);
    if (!(value instanceof Error) && hasNames(value)) return { format, schemaId: null, value };
  }
  return undefined;
}

/** The value, or why the bytes are none. */
export function decodeAll(format: 'cbor' | 'msgpack', bytes: Buffer): unknown {
  const reader = new ByteReader(bytes);
  try {
    const value = format === 'cbor' ? readCbor(reader) : readMessagePack(reader);
    return reader.left === 0 ? value : new Error(`${reader.left} bytes are left over`);
  } catch (error) {
    return error;
  }
}

function hasNames(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > 0 && value.every((each) => !Array.isArray(each) && hasNames(each));
  if (value === null || typeof value !== 'object' || value.constructor !== Object) return false;
  const names = Object.keys(value);
  return names.length > 0 && names.every((name) => /\p{L}/u.test(name) && !CONTROL.test(name));
}
