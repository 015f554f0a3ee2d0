import { isUtf8 } from 'node:buffer';
import type { Decoded } from '../types.ts';
import { ByteReader } from '../values/byte-reader.ts';
import { parseJson } from '../values/json.ts';
import { readCbor } from './cbor.ts';
import { readMessagePack } from './msgpack.ts';

/** Control characters that do not occur in text. Tabs, line ends and terminal escape sequences are allowed. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it looks for
const CONTROL = /[\0-\x08\x0b\x0c\x0e-\x1a\x1c-\x1f\x7f]/;

/** Detects formats that need no schema. Returns undefined if the bytes appear to be binary. */
export function recognize(bytes: Buffer): Decoded | undefined {
  return decodeText(bytes) ?? decodeStructure(bytes);
}

/**
 * Decodes objects, arrays and strings as JSON, anything else as text. A bare number stays text, because the keys "007"
 * and "7" differ; a filter still compares both with numbers.
 */
function decodeText(bytes: Buffer): Decoded | undefined {
  if (!isUtf8(bytes)) return undefined;
  const text = bytes.toString('utf8');
  if (/^\s*[[{"]/.test(text)) {
    try {
      return { format: 'json', schemaId: null, value: parseJson(text), source: text };
    } catch {
      // The text starts like JSON, but is not valid JSON.
    }
  }
  return CONTROL.test(text) ? undefined : { format: 'text', schemaId: null, value: text };
}

/**
 * Detects CBOR and MessagePack. Neither has a magic number, and almost any byte is a valid value in both. So only maps
 * with string keys, or arrays of them, are accepted, and only if they span all bytes.
 */
function decodeStructure(bytes: Buffer): Decoded | undefined {
  const first = bytes[0]!;
  const isArray = first > 0x80 && first < 0xa0;
  const formats = {
    msgpack: isArray || first === 0x80 || (first >= 0xdc && first <= 0xdf),
    // 0xd9d9f7 is CBOR's optional self-describe tag.
    cbor: isArray || (first > 0xa0 && first < 0xc0) || (first === 0xd9 && bytes[1] === 0xd9 && bytes[2] === 0xf7),
  };
  for (const format of ['msgpack', 'cbor'] as const) {
    if (!formats[format]) continue;
    const value = decodeAll(format, bytes);
    if (!(value instanceof Error) && hasNames(value)) return { format, schemaId: null, value };
  }
  return undefined;
}

/** Returns the decoded value, or an Error if the bytes are not exactly one value. */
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
