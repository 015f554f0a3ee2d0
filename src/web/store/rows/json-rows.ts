// Adds JSON to columns straight from its bytes. It takes only valid JSON whose fields the columns know already, and leaves
// all else to the decoder. So that it can give up anywhere, it notes the values first, and adds them at the end.
import { isUtf8 } from 'node:buffer';
import { arePlain, DELETE_MARKS, exactNumber } from '../../../decoding/index.ts';
import { LIMITS, VECTOR_LENGTH_MIN } from '../columns/shape.ts';
import { areEqual, viewOf } from '../columns/texts.ts';
import type { Field } from './field.ts';
import { RepeatedObjects, type RepeatedValue } from './repeated-objects.ts';
import { type RowBuilder, WholeDouble } from './row-builder.ts';

const codeOf = (sign: string): number => sign.charCodeAt(0);
const [QUOTE, BACKSLASH, COLON, COMMA, POINT, MINUS, ZERO, OPEN, CLOSE, OPEN_LIST, CLOSE_LIST] = [
  ...'"\\:,.-0{}[]',
].map(codeOf);
const [NULL, TRUE, FALSE] = ['null', 'true', 'false'].map((text) => Buffer.from(text)) as [Buffer, Buffer, Buffer];
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/;
/** Maximum number of values in a record, of names in all records, and of the characters of a number. */
const [NOTES_MAX, NAMES_MAX, NUMBER_BYTES] = [8_192, 4 * LIMITS.fields, 64];
/** A double holds each number of this many digits, and each of these powers. */
const DIGITS_MAX = 15;
const POWERS = Array.from({ length: DIGITS_MAX + 1 }, (_, digits) => Number(`1e${digits}`));
/** A shorter object is parsed as fast as it is looked up. */
const REPEATED_BYTES_MIN = 64;
/** A field's objects are no longer looked up after so many more misses than hits. */
const MISSES_MAX = 1_024;
/** In place of the position behind what was read. */
const GIVEN_UP = -1;

const [TEXT, INTEGER, DOUBLE, BOOLEAN, OBJECT, LIST, ITEM, DECODED, REPEATED] = [0, 1, 2, 3, 4, 5, 6, 7, 8];
const KINDS = ['string', 'integer', 'double', 'boolean', 'object'] as const;

/** A name in an object, or the items of a list. Unlike a field, it exists even if all of its values are null. */
class Name {
  readonly text: string;
  readonly hasDot: boolean;
  /** With its quotes. */
  readonly bytes: DataView;
  readonly length: number;
  /** The first byte of a text that makes the record one of Debezium's deletes. */
  readonly deleteMark: number;
  readonly parent: Name | undefined;
  readonly depth: number;
  /** The number of lists around it. */
  readonly level: number;
  readonly nested = new Map<string, Name>();
  item: Name | undefined;
  field: Field | undefined;
  /** The name that came first in its last object, and the one that came after it last time. */
  first: Name | undefined;
  next: Name | undefined;
  /** The number of the last object that had it. */
  seenIn = 0;
  misses = 0;

  constructor(parent: Name | undefined, text: string, isItem = false) {
    this.text = text;
    this.hasDot = text.includes('.');
    this.bytes = viewOf(Buffer.from(`"${text}"`));
    this.length = this.bytes.byteLength;
    this.deleteMark = codeOf(DELETE_MARKS.find(({ field }) => field === text)?.text ?? '\0');
    this.parent = parent;
    this.depth = (parent?.depth ?? 0) + 1;
    this.level = (parent?.level ?? 0) + Number(isItem);
  }
}

/** For each note: its kind, and its number or the bounds of its text. Only one record is read at a time. */
const [kinds, numbers, ends] = [new Uint8Array(NOTES_MAX), new Float64Array(NOTES_MAX), new Int32Array(NOTES_MAX)];

export class JsonRows {
  readonly #rows: RowBuilder;
  readonly #root: Name;
  readonly #repeated: RepeatedObjects;
  /** The objects of the record that may be repeated: their bytes, and their notes. */
  readonly #newObjects: (readonly [from: number, to: number, first: number, end: number])[] = [];
  readonly #names: Name[] = [];
  readonly #decoded: NonNullable<unknown>[] = [];
  /** The current slot of each level. */
  readonly #slots = new Int32Array(LIMITS.depth + 1);
  #count = 0;
  #nameCount = 0;
  #objectCount = 0;
  /** All bits of the bytes in strings. */
  #bits = 0;
  /** All of the memory in which the record is, and where it begins. The records of a batch share it. */
  #memory: DataView = new DataView(new ArrayBuffer(0));
  #start = 0;

  constructor(rows: RowBuilder, name: string) {
    this.#rows = rows;
    this.#repeated = new RepeatedObjects(rows);
    this.#root = new Name(undefined, name);
  }

  /** Does what `set` would do with the decoded object. False if it has done nothing. */
  add(bytes: Buffer): boolean {
    const root = this.#root;
    root.field ??= this.#rows.shape.byName.get(root.text);
    // Each loop below stops at the last byte.
    const last = lastSign(bytes);
    if (root.field === undefined || last < 1 || bytes[0] !== OPEN || bytes[last] !== CLOSE) return false;
    this.#count = this.#bits = 0;
    if (this.#newObjects.length > 0) this.#newObjects.length = 0;
    if (bytes.buffer !== this.#memory.buffer) this.#memory = new DataView(bytes.buffer);
    this.#start = bytes.byteOffset;
    if (this.#value(root, bytes, 0, last) !== last + 1 || (this.#bits > 0x7f && !isUtf8(bytes))) return false;
    this.#addNoted();
    for (const each of this.#newObjects) this.#learn(...each);
    return true;
  }

  #addNoted(): void {
    const rows = this.#rows;
    const slots = this.#slots;
    slots[0] = rows.rowCount;
    let size = 0;
    for (let at = 0; at < this.#count; at++) {
      const { field, level, depth } = this.#names[at]!;
      const kind = kinds[at]!;
      const slot = slots[level]!;
      if (kind === TEXT) {
        const from = numbers[at]! | 0;
        rows.addBytes(field!.cellsOf('string'), slot, this.#memory, this.#start + from, this.#start + ends[at]!);
      } else if (kind <= OBJECT) {
        field!.cellsOf(KINDS[kind]!).addNumber(slot, numbers[at]!);
        size += 4;
      } else if (kind === LIST) {
        field!.lists.addNumber(slot, numbers[at]!);
        size += 4 + numbers[at]!;
      } else if (kind === ITEM) slots[level + 1] = field!.itemCount++;
      else if (kind === REPEATED) this.#repeated.add(numbers[at]!, slot);
      else rows.add(field!, this.#decoded[at]!, slot, depth);
    }
    rows.keptBytes += size;
  }

  #learn(from: number, to: number, first: number, end: number): void {
    const values: RepeatedValue[] = [];
    for (let at = first; at < end; at++) {
      const cells = this.#names[at]!.field!.cellsOf(KINDS[kinds[at]!]!);
      if (kinds[at] !== TEXT) values.push({ cells, number: numbers[at]!, from: -1, to: -1 });
      else values.push({ cells, number: cells.lastCode, from: (numbers[at]! | 0) - from, to: ends[at]! - from });
    }
    this.#repeated.learn(this.#names[first]!, this.#memory, this.#start + from, this.#start + to, values);
  }

  #note(name: Name, kind: number, number: number): void {
    this.#names[this.#count] = name;
    kinds[this.#count] = kind;
    numbers[this.#count++] = number;
  }

  /** Each of these methods returns the position behind what it has read. */
  #value(name: Name, bytes: Buffer, at: number, last: number): number {
    const first = bytes[at]!;
    if (first === NULL[0])
      return name.hasDot && name.parent!.field!.hasDottedNulls !== true ? GIVEN_UP : after(NULL, bytes, at, last);
    name.field ??= name.parent!.item === name ? name.parent!.field!.item : name.parent!.field!.byName.get(name.text);
    if (name.field === undefined || name.field.gap === 'all' || this.#count >= NOTES_MAX) return GIVEN_UP;
    if (first === QUOTE) return this.#string(name, bytes, at, last);
    if (first === OPEN || first === OPEN_LIST) {
      if (name.depth >= LIMITS.depth) return GIVEN_UP;
      return first === OPEN ? this.#objectOrRepeated(name, bytes, at, last) : this.#list(name, bytes, at, last);
    }
    if (first !== TRUE[0] && first !== FALSE[0]) return this.#number(name, bytes, at, last);
    this.#note(name, BOOLEAN, first === TRUE[0] ? 1 : 0);
    return first === name.deleteMark ? GIVEN_UP : after(first === TRUE[0] ? TRUE : FALSE, bytes, at, last);
  }

  #objectOrRepeated(name: Name, bytes: Buffer, from: number, last: number): number {
    if (name.parent === undefined || name.level > 0 || name.misses > MISSES_MAX || this.#rows.hasLeftOut)
      return this.#object(name, bytes, from, last);
    const to = bytes.indexOf(CLOSE!, from) + 1;
    const isLong = to - from >= REPEATED_BYTES_MIN;
    const known = isLong ? this.#repeated.find(name, this.#memory, this.#start + from, this.#start + to) : -1;
    name.misses += known < 0 ? 1 : -1;
    if (known >= 0) {
      this.#note(name, REPEATED, known);
      return to;
    }
    const first = this.#count;
    const end = this.#object(name, bytes, from, last);
    if (isLong && end === to && kinds.subarray(first, this.#count).every((kind) => kind <= OBJECT))
      this.#newObjects.push([from, to, first, this.#count]);
    return end;
  }

  #object(parent: Name, bytes: Buffer, from: number, last: number): number {
    this.#note(parent, OBJECT, 1);
    const object = ++this.#objectCount;
    let at = skipSpace(bytes, from + 1, last);
    if (bytes[at] === CLOSE) return at + 1;
    for (let before: Name | undefined; ; at = skipSpace(bytes, at + 1, last)) {
      let name = before === undefined ? parent.first : before.next;
      if (name === undefined || !this.#isAt(name, at, last)) {
        name = this.#nameAt(parent, bytes, at, last);
        if (before === undefined) parent.first = name;
        else before.next = name;
      }
      if (name === undefined || name.seenIn === object) return GIVEN_UP;
      name.seenIn = object;
      before = name;
      at = skipSpace(bytes, at + name.length, last);
      if (bytes[at] !== COLON) return GIVEN_UP;
      at = this.#value(name, bytes, skipSpace(bytes, at + 1, last), last);
      if (at === GIVEN_UP || at > last) return GIVEN_UP;
      at = skipSpace(bytes, at, last);
      if (bytes[at] !== COMMA) return bytes[at] === CLOSE ? at + 1 : GIVEN_UP;
    }
  }

  #nameAt(parent: Name, bytes: Buffer, at: number, last: number): Name | undefined {
    if (bytes[at] !== QUOTE) return undefined;
    let end = at + 1;
    for (; end < last && bytes[end] !== QUOTE; end++)
      if (bytes[end]! < 0x20 || bytes[end] === BACKSLASH) return undefined;
    const text = bytes.toString('utf8', at + 1, end);
    if (!parent.nested.has(text) && text.length <= LIMITS.nameLength && this.#nameCount++ < NAMES_MAX)
      parent.nested.set(text, new Name(parent, text));
    const name = parent.nested.get(text);
    // Bytes that are no UTF-8 differ from those of their text.
    return name !== undefined && this.#isAt(name, at, last) ? name : undefined;
  }

  #isAt({ bytes, length }: Name, at: number, last: number): boolean {
    return at + length <= last && areEqual(bytes, 0, this.#memory, this.#start + at, length);
  }

  #list(name: Name, bytes: Buffer, from: number, last: number): number {
    if (name.field!.item === undefined) return GIVEN_UP;
    name.item ??= new Name(name, '', true);
    const own = this.#count;
    this.#note(name, LIST, 0);
    let at = skipSpace(bytes, from + 1, last);
    if (bytes[at] === CLOSE_LIST) return at + 1;
    for (let isVector = true; this.#count < NOTES_MAX; at = skipSpace(bytes, at + 1, last)) {
      this.#note(name, ITEM, 0);
      isVector &&= bytes[at] === MINUS || isDigit(bytes[at]!);
      at = this.#value(name.item, bytes, at, last);
      if (at === GIVEN_UP || at > last || (++numbers[own]! >= VECTOR_LENGTH_MIN && isVector)) break;
      at = skipSpace(bytes, at, last);
      if (bytes[at] !== COMMA) return bytes[at] === CLOSE_LIST ? at + 1 : GIVEN_UP;
    }
    return GIVEN_UP;
  }

  #string(name: Name, bytes: Buffer, from: number, last: number): number {
    let bits = 0;
    let hasEscapes = false;
    let at = from + 1;
    while (at + 4 <= last && arePlain(this.#memory.getInt32(this.#start + at, true))) at += 4;
    for (; at < last; at++) {
      const byte = bytes[at]!;
      bits |= byte;
      if (byte > QUOTE! && byte !== BACKSLASH) continue;
      if (byte === QUOTE) break;
      if (byte < 0x20) return GIVEN_UP;
      if (byte !== BACKSLASH) continue;
      hasEscapes = true;
      at++;
    }
    this.#bits |= bits;
    if (at >= last || (name.deleteMark !== 0 && (hasEscapes || bytes[from + 1] === name.deleteMark))) return GIVEN_UP;
    try {
      if (hasEscapes) this.#decoded[this.#count] = JSON.parse(bytes.toString('utf8', from, at + 1));
    } catch {
      return GIVEN_UP;
    }
    ends[this.#count] = at;
    this.#note(name, hasEscapes ? DECODED : TEXT, from + 1);
    return at + 1;
  }

  #number(name: Name, bytes: Buffer, from: number, last: number): number {
    const start = bytes[from] === MINUS ? from + 1 : from;
    let at = start;
    let value = 0;
    for (; isDigit(bytes[at]!); at++) value = 10 * value + (bytes[at]! - ZERO!);
    const point = at;
    if (bytes[at] === POINT) for (at++; isDigit(bytes[at]!); at++) value = 10 * value + (bytes[at]! - ZERO!);
    // DuckDB reads -0 differently, so its record gets a mark.
    const isMinusZero = start > from && bytes[start] === ZERO && (value === 0 || at === point);
    if (point === start || at === point + 1 || (bytes[start] === ZERO && point > start + 1) || isMinusZero)
      return GIVEN_UP;
    if (at - start > DIGITS_MAX || (bytes[at]! | 0x20) === 0x65) {
      const [text] = NUMBER.exec(bytes.toString('latin1', from, Math.min(last, from + NUMBER_BYTES)))!;
      const exact = exactNumber(text);
      this.#decoded[this.#count] =
        Number.isSafeInteger(exact) && /[.e]/i.test(text) ? new WholeDouble(exact as number) : exact;
      this.#note(name, DECODED, 0);
      return from + text.length;
    }
    if (at > point) value /= POWERS[at - point - 1]!;
    this.#note(name, at > point ? DOUBLE : INTEGER, start > from ? -value : value);
    return at;
  }
}

function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}

function isSpace(byte: number): boolean {
  return byte <= 0x20 && (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09);
}

function skipSpace(bytes: Buffer, from: number, last: number): number {
  let at = from;
  while (at < last && isSpace(bytes[at]!)) at++;
  return at;
}

function lastSign(bytes: Buffer): number {
  let at = bytes.length - 1;
  while (at > 0 && isSpace(bytes[at]!)) at--;
  return at;
}

/** The position behind `expected`, if that is what follows. */
function after(expected: Buffer, bytes: Buffer, from: number, last: number): number {
  if (from + expected.length > last) return GIVEN_UP;
  for (let at = 0; at < expected.length; at++) if (bytes[from + at] !== expected[at]) return GIVEN_UP;
  return from + expected.length;
}
