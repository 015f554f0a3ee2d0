// The bytes of one column: a dictionary page if few values differ, and one data page.
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { crc32c } from '@node-rs/crc32';
import { ByteWriter } from 'hyparquet-writer/src/bytewriter.js';
import { writePageHeader } from 'hyparquet-writer/src/datapage.js';
import { aligned, bitWidth, type ColumnData, encodeRun, packBits, unpackBits, type Value } from './levels.ts';
import type { Digits, Kind } from './shape.ts';

export type PhysicalType = 'BOOLEAN' | 'INT32' | 'INT64' | 'DOUBLE' | 'BYTE_ARRAY';

/** Where a column is in its file, and what is known without reading it. */
export interface Chunk extends Digits {
  readonly type: PhysicalType;
  /** Counted from the end of the file's description. */
  readonly at: number;
  readonly length: number;
  readonly uncompressedLength: number;
  readonly crc: number;
  readonly isCompressed: boolean;
  readonly entries: number;
  readonly values: number;
  /** Where the content of the data page begins in the chunk. */
  readonly dataAt: number;
  /** The number of values in the dictionary, and where its content lies in the chunk. */
  readonly dictionary?: readonly [size: number, from: number, to: number];
  /** Only for numbers, and only if all are finite. */
  readonly min?: number;
  readonly max?: number;
}

const DICTIONARY_MAX = 65_536;
/** After this many values, a column in which nearly all differ gets no dictionary. */
const DICTIONARY_TRIAL = 4_096;
const FAST = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };
/** Stands for any number of digits; no decimal has as many. */
const MANY_DIGITS = 99;

export function encodeChunk(kind: Kind, data: ColumnData, depth: number, at: number): [Chunk, Buffer] {
  const { repetitions, definitions, values } = data;
  const numbers = kind === 'digits' ? textDigits(values as string[]) : numberFacts(kind, values as number[]);
  const type = physicalType(kind, numbers);
  const dictionary = type === 'BOOLEAN' ? undefined : dictionaryOf(values);
  // Searches read numbers and codes in place, which is several times faster than to decompress them.
  const isCompressed = values.length < definitions.length || (type === 'BYTE_ARRAY' && (dictionary?.width ?? 16) > 8);
  const pieces: Uint8Array[] = [];
  let [length, uncompressedLength] = [0, 0];
  const addPage = (content: Buffer, header: object): number => {
    const stored = isCompressed ? zstdCompressSync(content, FAST) : content;
    const writer = new ByteWriter(64);
    const sizes = { uncompressed_page_size: content.length, compressed_page_size: stored.length };
    writePageHeader(writer, { type: 'DATA_PAGE', ...sizes, ...header });
    pieces.push(writer.getBytes(), stored);
    uncompressedLength += writer.offset + content.length;
    length += writer.offset + stored.length;
    return length - stored.length;
  };
  let place: Chunk['dictionary'];
  if (dictionary !== undefined) {
    const header = { num_values: dictionary.values.length, encoding: 'PLAIN' };
    const from = addPage(plain(type, dictionary.values), { type: 'DICTIONARY_PAGE', dictionary_page_header: header });
    place = [dictionary.values.length, from, length];
  }
  const content = Buffer.concat([
    ...(depth === 0 ? [] : withLength(encodeRun(repetitions, bitWidth(depth)))),
    ...withLength(encodeRun(definitions, bitWidth(2 * depth + 1))),
    ...(dictionary === undefined
      ? [plain(type, values)]
      : [Buffer.of(dictionary.width), encodeRun(dictionary.codes, dictionary.width)]),
  ]);
  const dataAt = addPage(content, {
    data_page_header: {
      num_values: definitions.length,
      encoding: dictionary === undefined ? 'PLAIN' : 'RLE_DICTIONARY',
      definition_level_encoding: 'RLE',
      repetition_level_encoding: 'RLE',
    },
  });
  const bytes = Buffer.concat(pieces);
  const counts = { entries: definitions.length, values: values.length };
  const chunk = { type, at, length, uncompressedLength, crc: crc32c(bytes), isCompressed, ...counts, dataAt };
  return [{ ...chunk, ...(place && { dictionary: place }), ...numbers }, bytes];
}

function withLength(run: Buffer): Buffer[] {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(run.length);
  return [length, run];
}

function physicalType(kind: Kind, { min = 0, max = 0 }: Partial<Chunk>): PhysicalType {
  if (kind === 'object' || kind === 'boolean') return 'BOOLEAN';
  if (kind === 'double') return 'DOUBLE';
  if (kind === 'integer' || kind === 'nanos') return min >= -(2 ** 31) && max < 2 ** 31 ? 'INT32' : 'INT64';
  return kind === 'micros' ? 'INT64' : 'BYTE_ARRAY';
}

function numberFacts(kind: Kind, values: readonly number[]): Partial<Chunk> {
  if (typeof values[0] !== 'number' || kind === 'object' || kind === 'boolean') return {};
  let [min, max, scale, unit] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 0, 1];
  for (const value of values) {
    if (!Number.isFinite(value)) return { whole: MANY_DIGITS };
    if (value < min) min = value;
    if (value > max) max = value;
    for (; kind === 'double' && scale <= 15 && Math.round(value * unit) / unit !== value; unit *= 10) scale++;
  }
  const size = Math.max(-min, max);
  const whole = size < 1 ? 0 : size < 1e21 ? String(Math.floor(size)).length : MANY_DIGITS;
  // Beyond 15 digits, the conversion of a double to a decimal may not give the digits that were written.
  return { min, max, whole, scale: kind === 'double' && whole + scale > 15 ? MANY_DIGITS : scale };
}

function textDigits(texts: readonly string[]): Digits {
  let [whole, scale] = [0, 0];
  for (const text of texts) {
    const [, before, after = ''] = /^-?0?(\d*)(?:\.(\d*[1-9])?0*)?$/.exec(text.length < MANY_DIGITS ? text : '?') ?? [];
    whole = Math.max(whole, before?.length ?? MANY_DIGITS);
    scale = Math.max(scale, after.length);
  }
  return { whole, scale };
}

function dictionaryOf(
  values: readonly Value[],
): { readonly values: Value[]; readonly codes: Uint8Array | Uint16Array; readonly width: number } | undefined {
  if (values.length === 0) return undefined;
  const sizeMax = Math.min(DICTIONARY_MAX, values.length / (typeof values[0] === 'string' ? 2 : 8));
  const known = new Map<Value, number>();
  const codes = new Uint16Array(values.length);
  for (let at = 0; at < values.length; at++) {
    const value = values[at]!;
    let code = known.get(value);
    // A Map does not tell 0 from -0.
    if (value === 0 && Object.is(value, -0)) return undefined;
    if (code === undefined) {
      code = known.size;
      if (code >= sizeMax || (at >= DICTIONARY_TRIAL && code > at * 0.95)) return undefined;
      known.set(value, code);
    }
    codes[at] = code;
  }
  const isSmall = known.size <= 256;
  return { values: [...known.keys()], codes: isSmall ? new Uint8Array(codes) : codes, width: isSmall ? 8 : 16 };
}

function plain(type: PhysicalType, values: readonly Value[]): Buffer {
  if (type === 'BYTE_ARRAY') return plainTexts(values as string[]);
  const numbers = values as number[];
  if (type === 'INT32') return Buffer.from(new Int32Array(numbers).buffer);
  if (type === 'DOUBLE') return Buffer.from(new Float64Array(numbers).buffer);
  if (type === 'BOOLEAN') {
    const bytes = Buffer.alloc(Math.ceil(numbers.length / 8));
    packBits(numbers, 1, bytes);
    return bytes;
  }
  const halves = new Int32Array(numbers.length * 2);
  for (let at = 0; at < numbers.length; at++) {
    halves[2 * at] = numbers[at]!;
    halves[2 * at + 1] = Math.floor(numbers[at]! / 2 ** 32);
  }
  return Buffer.from(halves.buffer);
}

/** One call encodes all texts, with room for their lengths, which is much faster than a call for each. */
function plainTexts(texts: readonly string[]): Buffer {
  const joined = `\0\0\0\0${texts.join('\0\0\0\0')}`;
  const bytes = texts.length === 0 ? Buffer.alloc(0) : Buffer.from(joined);
  const isAscii = bytes.length === joined.length;
  let at = 0;
  for (const text of texts) {
    const length = isAscii ? text.length : Buffer.byteLength(text);
    bytes.writeUInt32LE(length, at);
    at += 4 + length;
  }
  return bytes;
}

/** Values by their position. */
export type Values = Texts | Uint8Array | Int32Array | Float64Array;

/** Strings that are decoded when they are asked for. */
export class Texts {
  readonly bytes: Buffer;
  readonly #starts: Int32Array;

  constructor(bytes: Buffer, count: number) {
    this.bytes = bytes;
    this.#starts = new Int32Array(count + 1);
    for (let [index, at] = [0, 0]; index < count; index++) {
      at += 4 + (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16));
      this.#starts[index + 1] = at;
    }
  }

  get length(): number {
    return this.#starts.length - 1;
  }

  at(index: number): string {
    return this.bytes.toString('utf8', this.startOf(index), this.endOf(index));
  }

  startOf(index: number): number {
    return this.#starts[index]! + 4;
  }

  endOf(index: number): number {
    return this.#starts[index + 1]!;
  }
}

export function pageContent({ isCompressed, uncompressedLength }: Chunk, stored: Buffer): Buffer {
  return isCompressed ? zstdDecompressSync(stored, { chunkSize: Math.max(64, uncompressedLength) }) : stored;
}

export function decodePlain(type: PhysicalType, bytes: Buffer, count: number): Values {
  if (type === 'BYTE_ARRAY') return new Texts(bytes, count);
  if (type === 'BOOLEAN') return unpackBits(bytes, 1, count);
  if (type === 'INT32') return new Int32Array(...aligned(bytes, 4), count);
  if (type === 'DOUBLE') return new Float64Array(...aligned(bytes, 8), count);
  const halves = new Int32Array(...aligned(bytes, 4), 2 * count);
  const numbers = new Float64Array(count);
  for (let at = 0; at < count; at++) numbers[at] = halves[2 * at + 1]! * 2 ** 32 + (halves[2 * at]! >>> 0);
  return numbers;
}
