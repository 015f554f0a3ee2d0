// Reads some fields of a JSON object from its bytes, and checks the rest without building strings or objects.
import { isUtf8 } from 'node:buffer';
import { Projection } from '../projection.ts';
import { setField, textOf } from './byte-reader.ts';
import { DEPTH_MAX, parseJson } from './json.ts';

const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const DOT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const LIST_START = 0x5b;
const BACKSLASH = 0x5c;
const LIST_END = 0x5d;
const OBJECT_START = 0x7b;
const OBJECT_END = 0x7d;
/** The position after something that is no JSON. */
const INVALID = -1;
/** Number of decimal digits that a double always preserves. */
const DIGITS_SAFE = 15;
const UNICODE_ESCAPE = /^u[\da-fA-F]{4}/;
const ONE_LETTER_ESCAPES = new Set(Buffer.from('"\\/bfnrt'));
const LITERALS = ['true', 'false', 'null'].map((text) => Buffer.from(text));

interface Wanted {
  readonly name: string;
  readonly bytes: Buffer;
  /** Undefined if the whole field is needed. */
  readonly within: readonly Wanted[] | undefined;
}

const compiled = new WeakMap<Projection, readonly Wanted[] | undefined>();
const NONE: readonly Wanted[] = [];

function wantedOf({ fields }: Projection): readonly Wanted[] | undefined {
  return fields && [...fields].map(([name, part]) => ({ name, bytes: Buffer.from(name), within: wantedOf(part) }));
}

/** The needed fields of a JSON object. Undefined if the bytes are anything else, or a complete parse is needed. */
export function projectJson(bytes: Buffer, projection: Projection): unknown {
  if (projection === Projection.WHOLE || projection.needsSource || bytes[0] !== OBJECT_START) return undefined;
  const wanted = compiled.get(projection) ?? compiled.set(projection, wantedOf(projection)).get(projection);
  if (wanted === undefined) return undefined;
  const scan = new JsonScan(bytes);
  const end = scan.object(0, 1, wanted);
  if (end === INVALID || skipSpace(bytes, end) !== bytes.length) return undefined;
  return scan.isAscii || isUtf8(bytes) ? scan.value : undefined;
}

/** Each method takes the position of a value, and returns the position after it. */
class JsonScan {
  readonly #bytes: Buffer;
  /** The value that was read last. */
  value: unknown;
  isAscii = true;
  /** Whether the last string had an escape. */
  #hasEscape = false;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  object(start: number, depth: number, wanted: readonly Wanted[]): number {
    const bytes = this.#bytes;
    const object: Record<string, unknown> | undefined = wanted === NONE ? undefined : {};
    let at = skipSpace(bytes, start + 1);
    if (bytes[at] !== OBJECT_END)
      for (;;) {
        const from = at + 1;
        if (bytes[at] !== QUOTE) return INVALID;
        at = this.#string(at);
        if (at === INVALID || (this.#hasEscape && object !== undefined)) return INVALID;
        const to = at - 1;
        at = skipSpace(bytes, at);
        if (bytes[at] !== COLON) return INVALID;
        at = skipSpace(bytes, at + 1);
        const field = findField(wanted, bytes, from, to);
        if (field === undefined) at = this.#skip(at, depth);
        else {
          const isDotted = field.bytes.length < to - from;
          at = this.#read(at, depth, isDotted ? undefined : field.within);
          setField(object!, isDotted ? textOf(bytes, from, to) : field.name, this.value);
        }
        if (at === INVALID) return INVALID;
        at = skipSpace(bytes, at);
        if (bytes[at] !== COMMA) break;
        at = skipSpace(bytes, at + 1);
      }
    this.value = object;
    return bytes[at] === OBJECT_END ? at + 1 : INVALID;
  }

  #list(start: number, depth: number, wanted: readonly Wanted[]): number {
    const bytes = this.#bytes;
    const items: unknown[] | undefined = wanted === NONE ? undefined : [];
    let at = skipSpace(bytes, start + 1);
    if (bytes[at] !== LIST_END)
      for (;;) {
        at = items === undefined ? this.#skip(at, depth) : this.#read(at, depth, wanted);
        if (at === INVALID) return INVALID;
        items?.push(this.value);
        at = skipSpace(bytes, at);
        if (bytes[at] !== COMMA) break;
        at = skipSpace(bytes, at + 1);
      }
    this.value = items;
    return bytes[at] === LIST_END ? at + 1 : INVALID;
  }

  #nested(at: number, depth: number, wanted: readonly Wanted[]): number {
    if (depth >= DEPTH_MAX) return INVALID;
    return this.#bytes[at] === OBJECT_START ? this.object(at, depth + 1, wanted) : this.#list(at, depth + 1, wanted);
  }

  #skip(at: number, depth: number): number {
    const first = this.#bytes[at];
    if (first === QUOTE) return this.#string(at);
    if (first === OBJECT_START || first === LIST_START) return this.#nested(at, depth, NONE);
    return first === MINUS || isDigit(first) ? skipNumber(this.#bytes, at) : skipLiteral(this.#bytes, at);
  }

  #read(at: number, depth: number, wanted: readonly Wanted[] | undefined): number {
    const bytes = this.#bytes;
    const first = bytes[at];
    if (wanted !== undefined && (first === OBJECT_START || first === LIST_START))
      return this.#nested(at, depth, wanted);
    const end = this.#skip(at, depth);
    if (end === INVALID) return INVALID;
    if (first === QUOTE && !this.#hasEscape) this.value = textOf(bytes, at + 1, end - 1);
    else this.value = shortNumber(bytes, at, end) ?? parseJson(textOf(bytes, at, end));
    return end;
  }

  #string(start: number): number {
    const bytes = this.#bytes;
    const { length } = bytes;
    this.#hasEscape = false;
    for (let at = start + 1; at < length; at++) {
      const byte = bytes[at]!;
      if (byte > QUOTE && byte < 0x80 && byte !== BACKSLASH) continue;
      if (byte === QUOTE) return at + 1;
      if (byte < 0x20) return INVALID;
      if (byte >= 0x80) this.isAscii = false;
      else if (byte === BACKSLASH) {
        this.#hasEscape = true;
        at++;
        if (!ONE_LETTER_ESCAPES.has(bytes[at]!) && !UNICODE_ESCAPE.test(textOf(bytes, at, Math.min(length, at + 5))))
          return INVALID;
      }
    }
    return INVALID;
  }
}

/** The field with this name, or else one whose name it continues with a dot: see `Projection.part`. */
function findField(wanted: readonly Wanted[], bytes: Buffer, from: number, to: number): Wanted | undefined {
  for (let index = 0; index < wanted.length; index++) {
    const name = wanted[index]!.bytes;
    const { length } = name;
    if (length !== to - from && (length > to - from || bytes[from + length] !== DOT)) continue;
    let at = 0;
    while (at < length && name[at] === bytes[from + at]) at++;
    if (at === length) return wanted[index];
  }
  return undefined;
}

function skipSpace(bytes: Buffer, start: number): number {
  let at = start;
  for (; at < bytes.length; at++) {
    const byte = bytes[at]!;
    if (byte > 0x20 || (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09)) break;
  }
  return at;
}

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte >= ZERO && byte <= ZERO + 9;
}

function skipDigits(bytes: Buffer, start: number): number {
  let at = start;
  while (isDigit(bytes[at])) at++;
  return at === start ? INVALID : at;
}

function skipNumber(bytes: Buffer, start: number): number {
  let at = bytes[start] === MINUS ? start + 1 : start;
  at = bytes[at] === ZERO ? at + 1 : skipDigits(bytes, at);
  if (at !== INVALID && bytes[at] === DOT) at = skipDigits(bytes, at + 1);
  if (at === INVALID || (bytes[at]! | 0x20) !== 0x65) return at;
  return skipDigits(bytes, bytes[at + 1] === MINUS || bytes[at + 1] === 0x2b ? at + 2 : at + 1);
}

function skipLiteral(bytes: Buffer, start: number): number {
  for (const literal of LITERALS) {
    let at = 0;
    while (at < literal.length && literal[at] === bytes[start + at]) at++;
    if (at === literal.length) return start + at;
  }
  return INVALID;
}

/** The value of a number without an exponent, if its digits and their scale are exact doubles. */
function shortNumber(bytes: Buffer, from: number, to: number): number | undefined {
  if (to - from > DIGITS_SAFE) return undefined;
  const isNegative = bytes[from] === MINUS;
  let digits = 0;
  let scale = 0;
  for (let at = isNegative ? from + 1 : from; at < to; at++) {
    const byte = bytes[at]!;
    if (byte === DOT) scale = 1;
    else if (!isDigit(byte)) return undefined;
    else {
      digits = digits * 10 + byte - ZERO;
      scale *= 10;
    }
  }
  const value = scale === 0 ? digits : digits / scale;
  return isNegative ? -value : value;
}
