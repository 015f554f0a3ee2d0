// Reads some fields of a JSON object from its bytes, and checks the rest without building strings or objects.
import { isUtf8 } from 'node:buffer';
import { Projection } from '../projection.ts';
import { setField, textOf } from './byte-reader.ts';
import { parseJson } from './json.ts';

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
/** Limit for the needed levels, and for those below them. The complete parser decides about deeper values. */
const DEPTH_MAX = 29;
/** The position after something that is no JSON, or that is left to the complete parser. */
const INVALID = -1;
/** Number of decimal digits that a double always preserves. */
const DIGITS_SAFE = 15;
const UNICODE_ESCAPE = /^u[\da-fA-F]{4}/;
const ONE_LETTER_ESCAPES = new Set(Buffer.from('"\\/bfnrt'));
/** Marks the bytes that need no attention in a string. */
const IS_ORDINARY = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte >= 0x20 && byte < 0x80 && byte !== QUOTE && byte !== BACKSLASH),
);
const LITERALS = ['true', 'false', 'null'].map((text) => Buffer.from(text));

interface Wanted {
  readonly name: string;
  readonly bytes: Buffer;
  /** Undefined if the whole field is needed. */
  readonly within: readonly Wanted[] | undefined;
}

const compiled = new WeakMap<Projection, readonly Wanted[] | undefined>();

function wantedOf(projection: Projection): readonly Wanted[] | undefined {
  const names = projection.fields?.keys().toArray();
  return names?.map((name) => ({ name, bytes: Buffer.from(name), within: wantedOf(projection.part(name)) }));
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
  readonly #view: DataView;
  /** The value that was read last. */
  value: unknown;
  isAscii = true;
  /** Set by each string with an escape. */
  #hasEscape = false;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  object(start: number, depth: number, wanted: readonly Wanted[]): number {
    const bytes = this.#bytes;
    const object: Record<string, unknown> = {};
    let at = skipSpace(bytes, start + 1);
    if (bytes[at] !== OBJECT_END)
      for (;;) {
        const from = at + 1;
        if (bytes[at] !== QUOTE) return INVALID;
        this.#hasEscape = false;
        at = this.#string(at);
        if (at === INVALID || this.#hasEscape) return INVALID;
        const to = at - 1;
        at = skipColon(bytes, at);
        if (at === INVALID) return INVALID;
        const field = findField(wanted, bytes, from, to);
        if (field === undefined) at = this.#skip(at);
        else {
          const isDotted = field.bytes.length < to - from;
          at = this.#read(at, depth, isDotted ? undefined : field.within);
          setField(object, isDotted ? textOf(bytes, from, to) : field.name, this.value);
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
    const items: unknown[] = [];
    let at = skipSpace(bytes, start + 1);
    if (bytes[at] !== LIST_END)
      for (;;) {
        at = this.#read(at, depth, wanted);
        if (at === INVALID) return INVALID;
        items.push(this.value);
        at = skipSpace(bytes, at);
        if (bytes[at] !== COMMA) break;
        at = skipSpace(bytes, at + 1);
      }
    this.value = items;
    return bytes[at] === LIST_END ? at + 1 : INVALID;
  }

  #read(at: number, depth: number, wanted: readonly Wanted[] | undefined): number {
    const bytes = this.#bytes;
    const first = bytes[at];
    if (wanted !== undefined && (first === OBJECT_START || first === LIST_START)) {
      if (depth >= DEPTH_MAX) return INVALID;
      return first === OBJECT_START ? this.object(at, depth + 1, wanted) : this.#list(at, depth + 1, wanted);
    }
    this.#hasEscape = false;
    const end = this.#skip(at);
    if (end === INVALID) return INVALID;
    if (first === QUOTE && !this.#hasEscape) this.value = textOf(bytes, at + 1, end - 1);
    else this.value = shortNumber(bytes, at, end) ?? parseJson(textOf(bytes, at, end));
    return end;
  }

  /** One loop instead of recursion, since most of the time is spent here. */
  #skip(start: number): number {
    const bytes = this.#bytes;
    let at = start;
    // After a leading 1, a bit for each open list (0) or object (1).
    let open = 1;
    for (;;) {
      if ((open & 1) === 1 && open > 1) {
        at = bytes[at] === QUOTE ? this.#string(at) : INVALID;
        if (at !== INVALID) at = skipColon(bytes, at);
        if (at === INVALID) return INVALID;
      }
      const first = bytes[at];
      if (first === QUOTE) at = this.#string(at);
      else if (first === OBJECT_START || first === LIST_START) {
        if (open >= 1 << DEPTH_MAX) return INVALID;
        at = skipSpace(bytes, at + 1);
        if (bytes[at] !== (first === OBJECT_START ? OBJECT_END : LIST_END)) {
          open = (open << 1) | (first === OBJECT_START ? 1 : 0);
          continue;
        }
        at++;
      } else at = first === MINUS || isDigit(first) ? skipNumber(bytes, at) : skipLiteral(bytes, at);
      for (;;) {
        if (at === INVALID || open === 1) return at;
        at = skipSpace(bytes, at);
        const next = bytes[at++];
        if (next === COMMA) break;
        if (next !== ((open & 1) === 1 ? OBJECT_END : LIST_END)) return INVALID;
        open >>= 1;
      }
      at = skipSpace(bytes, at);
    }
  }

  #string(start: number): number {
    const bytes = this.#bytes;
    let at = start + 1;
    for (const last = bytes.length - 4; at <= last && arePlain(this.#view.getInt32(at, true));) at += 4;
    while (at < bytes.length && IS_ORDINARY[bytes[at]!] === 1) at++;
    return bytes[at] === QUOTE ? at + 1 : this.#restOfString(at);
  }

  #restOfString(start: number): number {
    const bytes = this.#bytes;
    const { length } = bytes;
    for (let at = start; at < length; at++) {
      const byte = bytes[at]!;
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

/** Whether four bytes are ASCII, and none is a control, a quote or a backslash. Each of these makes its subtraction borrow. */
export function arePlain(four: number): boolean {
  const borrows = (four - 0x20202020) | ((four ^ 0x22222222) - 0x01010101) | ((four ^ 0x5c5c5c5c) - 0x01010101);
  return ((four | borrows) & 0x80808080) === 0;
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

function skipSpace(bytes: Buffer, at: number): number {
  return at >= bytes.length || bytes[at]! > 0x20 ? at : skipSomeSpace(bytes, at);
}

function skipSomeSpace(bytes: Buffer, start: number): number {
  let at = start;
  while (bytes[at] === 0x20 || bytes[at] === 0x0a || bytes[at] === 0x0d || bytes[at] === 0x09) at++;
  return at;
}

function skipColon(bytes: Buffer, start: number): number {
  const at = skipSpace(bytes, start);
  return bytes[at] === COLON ? skipSpace(bytes, at + 1) : INVALID;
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
