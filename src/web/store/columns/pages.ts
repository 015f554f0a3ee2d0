// The bytes of one column: a dictionary page if few values differ, and one data page.
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { crc32c } from '@node-rs/crc32';
import { ByteWriter } from 'hyparquet-writer/src/bytewriter.js';
import { writePageHeader } from 'hyparquet-writer/src/datapage.js';
import { encodeDeltas } from './deltas.ts';
import { dictionaryOf } from './dictionary.ts';
import { aligned, bitWidth, type ColumnData, encodeRun, packBits, unpackBits } from './levels.ts';
import type { Digits, Kind } from './shape.ts';
import { Texts } from './texts.ts';
import { encodeZones } from './zones.ts';

export type PhysicalType = 'BOOLEAN' | 'INT32' | 'INT64' | 'DOUBLE' | 'BYTE_ARRAY';

/** Bytes of a part that are read together. */
export interface Section {
  /** Counted from the end of the part's description. */
  readonly at: number;
  readonly length: number;
  readonly crc: number;
}

/** Where a column is in its part, and what is known without reading it. */
export interface Chunk extends Section, Digits {
  readonly type: PhysicalType;
  readonly uncompressedLength: number;
  readonly isCompressed: boolean;
  /** See deltas.ts. Without it and without a dictionary, values are plain. */
  readonly hasDeltas?: true;
  readonly entries: number;
  readonly values: number;
  /** Where the content of the data page begins in the chunk. */
  readonly dataAt: number;
  /** The number of values in the dictionary, and where its content lies in the chunk. */
  readonly dictionary?: readonly [size: number, from: number, to: number];
  /** Only for numbers, and only if all are finite. */
  readonly min?: number;
  readonly max?: number;
  /** The index of its terms, and the place of their blocks. Strings that searches can ask for have one, unless all are dates. */
  readonly terms?: Section & {
    readonly blocksAt: number;
    readonly blocks: number;
    readonly filterCells: number;
    readonly hasDates?: true;
  };
  /** With `terms`: the number of words of each text, or that of all. */
  readonly lengths?: Section | number;
  /**
   * For strings: the levels and codes without the texts, which is all that a match of terms needs. With a dictionary
   * that is the data page; otherwise a copy of its levels, unless each row has one value.
   */
  readonly placement?: Section & { readonly uncompressedLength: number };
  /** See zones.ts. Only for long columns of numbers without a dictionary. */
  readonly zones?: Section;
}

const FAST = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };
/** Without entropy coding, which saves little on the codes of a large dictionary and makes reading them slow. */
const FASTEST = { params: { [constants.ZSTD_c_compressionLevel]: -1 } };
/** Beginning to decompress such a column takes longer than to read it. */
const [SMALL_ENTRIES, SMALL_BYTES] = [2_048, 2_048];
const LARGE_DICTIONARY = 4_096;
/** A shorter column is decoded as fast as its zones are read. */
const ZONED_VALUES_MIN = 2_048;
/** Stands for any number of digits; no decimal has as many. */
const MANY_DIGITS = 99;

export interface EncodedChunk {
  readonly chunk: Chunk;
  /** Its pages, and then the sections that are no part of Parquet. */
  readonly pieces: readonly Uint8Array[];
  /** What `Column.values` will be. */
  readonly values: ColumnData['values'];
}

export function encodeChunk(kind: Kind, data: ColumnData, depth: number, at: number): EncodedChunk {
  const { repetitions, definitions, values } = data;
  const numbers: Partial<Chunk> = values instanceof Texts ? textDigits(kind, values) : numberFacts(kind, values);
  const type = physicalType(kind, numbers);
  const dictionary = type === 'BOOLEAN' ? undefined : dictionaryOf(data);
  const count = data.codes?.length ?? values.length;
  const deltas = dictionary === undefined ? deltasOf(type, values, numbers) : undefined;
  const width = 8 * (dictionary?.codes.BYTES_PER_ELEMENT ?? 2);
  // Searches read numbers in place. Codes and booleans shrink to a third, and those of a common value to nothing.
  const isSmall =
    definitions.length <= SMALL_ENTRIES && plain(type, dictionary?.values ?? values).length <= SMALL_BYTES;
  const isCompressed =
    !isSmall && (count < definitions.length || type === 'BYTE_ARRAY' || type === 'BOOLEAN' || dictionary !== undefined);
  const pieces: Uint8Array[] = [];
  let [length, uncompressedLength] = [0, 0];
  const compressed = (content: Buffer, level = FAST): Buffer =>
    isCompressed ? zstdCompressSync(content, { ...level, chunkSize: 64 + (content.length >> 1) }) : content;
  const addPage = (content: Buffer, header: object, level = FAST): number => {
    const stored = compressed(content, level);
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
  const levels = [
    ...(depth === 0 ? [] : withLength(encodeRun(repetitions, bitWidth(depth)))),
    ...withLength(encodeRun(definitions, bitWidth(2 * depth + 1))),
  ];
  const content = Buffer.concat([
    ...levels,
    ...(dictionary ? [Buffer.of(width), encodeRun(dictionary.codes, width)] : [deltas ?? plain(type, values)]),
  ]);
  const header = {
    data_page_header: {
      num_values: definitions.length,
      encoding: dictionary ? 'RLE_DICTIONARY' : deltas ? 'DELTA_BINARY_PACKED' : 'PLAIN',
      definition_level_encoding: 'RLE',
      repetition_level_encoding: 'RLE',
    },
  };
  const dataAt = addPage(content, header, (dictionary?.values.length ?? 0) > LARGE_DICTIONARY ? FASTEST : FAST);
  const crc = pieces.reduce((before, piece) => crc32c(piece, before), 0);
  const counts = { entries: definitions.length, values: count };
  const chunk = { type, at, length, uncompressedLength, crc, isCompressed, ...counts, dataAt };
  const sections: { placement?: NonNullable<Chunk['placement']>; zones?: Section } = {};
  if (kind === 'string' && dictionary !== undefined)
    sections.placement = { ...sectionOf(pieces.at(-1)!, at + dataAt), uncompressedLength: content.length };
  else if (kind === 'string' && (depth > 0 || values.length < definitions.length)) {
    const plainLevels = Buffer.concat(levels);
    pieces.push(compressed(plainLevels));
    sections.placement = { ...sectionOf(pieces.at(-1)!, at + length), uncompressedLength: plainLevels.length };
  } else if (dictionary === undefined && numbers.min !== undefined && values.length >= ZONED_VALUES_MIN) {
    pieces.push(new Uint8Array(encodeZones(values as Float64Array).buffer));
    sections.zones = sectionOf(pieces.at(-1)!, at + length);
  }
  return {
    chunk: {
      ...chunk,
      ...(place && { dictionary: place }),
      ...(deltas && { hasDeltas: true }),
      ...numbers,
      ...sections,
    },
    pieces,
    values: dictionary?.values ?? values,
  };
}

export function sectionOf(bytes: Uint8Array, at: number): Section {
  return { at, length: bytes.length, crc: crc32c(bytes) };
}

/** Plain numbers are faster to read, so deltas must save half of their size. */
function deltasOf(type: PhysicalType, values: ColumnData['values'], { min, max }: Partial<Chunk>): Buffer | undefined {
  if ((type !== 'INT32' && type !== 'INT64') || !Number.isSafeInteger(min) || !Number.isSafeInteger(max))
    return undefined;
  const [size, spanMax] = type === 'INT32' ? [4, 2 ** 30] : [8, 2 ** 51];
  return max! - min! < spanMax ? encodeDeltas(values as Float64Array, (values.length * size) / 2) : undefined;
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

function numberFacts(kind: Kind, values: Float64Array): Partial<Chunk> {
  if (values.length === 0 || kind === 'object' || kind === 'boolean') return {};
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  let scale = 0;
  let unit = 1;
  for (let at = 0; at < values.length; at++) {
    const value = values[at]!;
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

function textDigits(kind: Kind, texts: Texts): Digits {
  if (kind !== 'digits') return {};
  let [whole, scale] = [0, 0];
  for (let at = 0; at < texts.length; at++) {
    const text = texts.at(at);
    const [, before, after = ''] = /^-?0?(\d*)(?:\.(\d*[1-9])?0*)?$/.exec(text.length < MANY_DIGITS ? text : '?') ?? [];
    whole = Math.max(whole, before?.length ?? MANY_DIGITS);
    scale = Math.max(scale, after.length);
  }
  return { whole, scale };
}

function plain(type: PhysicalType, numbers: ColumnData['values']): Buffer {
  if (numbers instanceof Texts) return numbers.encoded;
  if (type === 'INT32') return Buffer.from(new Int32Array(numbers).buffer);
  if (type === 'DOUBLE') return Buffer.from(numbers.buffer, numbers.byteOffset, numbers.byteLength);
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

/** Values by their position. */
export type Values = Texts | Uint8Array | Int32Array | Float64Array;

export function pageContent({ isCompressed }: Chunk, stored: Buffer, bytesMax: number): Buffer {
  return isCompressed ? zstdDecompressSync(stored, { chunkSize: 64 + bytesMax }) : stored;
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
