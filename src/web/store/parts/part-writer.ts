import { closeSync, openSync, renameSync, rmSync, writevSync } from 'node:fs';
import { crc32c } from '@node-rs/crc32';
import { ByteWriter } from 'hyparquet-writer/src/bytewriter.js';
import { writeMetadata } from 'hyparquet-writer/src/metadata.js';
import { Analyzer } from '../../values/index.ts';
import { timeBounds } from '../columns/bounds.ts';
import { withoutCodes } from '../columns/dictionary.ts';
import type { ColumnData } from '../columns/levels.ts';
import { type Chunk, encodeChunk, type Section, sectionOf } from '../columns/pages.ts';
import {
  columnName,
  type Kind,
  listDepth,
  type Path,
  REST,
  type Shape,
  shapeAt,
  VALUE_KINDS,
  type ValueKind,
} from '../columns/shape.ts';
import type { Texts } from '../columns/texts.ts';
import { timesOf } from '../columns/times.ts';
import { encodeTerms } from '../terms/terms-writer.ts';
import { type Description, descriptionText, FORMAT, HEAD_BYTES, MAGIC, type Origin } from './part-file.ts';

type Metadata = Parameters<typeof writeMetadata>[1];
type SchemaElement = Metadata['schema'][number];

const DRAFT_SUFFIX = '.draft';
/** A replica writes its own revision into a copy, whose columns have to stay where they are. */
const REVISION_ROOM = 24;
/** A block of terms up to this size may lie between the indexes. */
const BESIDE_BYTES_MAX = 4_096;
/** The top-level fields whose strings have terms. */
const SEARCHED: readonly Path[number][] = ['key', 'value', 'headers', '_key_word', REST];

/** The rows for a new file. */
export interface Rows extends Pick<Description, 'rowCount' | 'bytes' | 'undecoded'> {
  readonly shape: Shape<unknown>;
  dataOf(path: Path, kind: ValueKind): ColumnData;
}

/**
 * Writes a Parquet file with one row group, and terms between its columns. It is not synced: after a power loss, its checksums tell whether it has to
 * be built again.
 */
export function writePart(path: string, origin: Origin, rows: Rows): void {
  const { rowCount, bytes, undecoded } = rows;
  const layout = new Layout(rows, new Analyzer(origin.analyzer));
  const { shape, dataBytes } = layout.result;
  // The footer has the places of the columns, which depend on the length of the description.
  const footerBytes = layout.footer(2 ** 32).length;
  const facts = { dataBytes, footerBytes, hasKeys: shapeAt(shape, ['_key']) !== undefined, times: timeBounds(shape) };
  const description: Description = { format: FORMAT, ...origin, rowCount, bytes, undecoded, ...facts, shape };
  const text = Buffer.from(descriptionText(description) + ' '.repeat(REVISION_ROOM));
  const footer = layout.footer(HEAD_BYTES + text.length);
  const head = Buffer.alloc(HEAD_BYTES);
  head.write(MAGIC);
  for (const [at, number] of [text.length, crc32c(text), crc32c(footer)].entries())
    head.writeUInt32LE(number, 4 + 4 * at);
  writeWhole(path, [head, text, ...layout.pieces, footer]);
}

/** The file appears only when it is complete. */
export function writeWhole(path: string, pieces: readonly Uint8Array[]): void {
  const draft = path + DRAFT_SUFFIX;
  try {
    writeAll(draft, pieces);
    renameSync(draft, path);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}

function writeAll(path: string, pieces: readonly Uint8Array[]): void {
  const handle = openSync(path, 'wx', 0o400);
  try {
    // Node.js writes until all is written or an error occurs, and reports that only if nothing was written before.
    const written = writevSync(handle, pieces);
    if (written < pieces.reduce((sum, { length }) => sum + length, 0))
      throw new Error(`the disk has no room for ${path}`);
  } finally {
    closeSync(handle);
  }
}

/** Different texts can stand for the same number, so these get a dictionary of their own. */
function withValues({ codes, ...levels }: ColumnData, values: Float64Array): ColumnData {
  return { ...levels, values: withoutCodes({ values, codes }) };
}

/** The columns of a row or of a list's item, which Parquet calls a group. */
interface Group {
  readonly element: SchemaElement;
  readonly names: readonly string[];
}

/** Encodes the columns in the order of the Parquet schema. */
class Layout {
  readonly pieces: Uint8Array[] = [];
  readonly result: Pick<Description, 'shape' | 'dataBytes'>;
  readonly #rows: Rows;
  readonly #analyzer: Analyzer;
  readonly #schema: SchemaElement[] = [{ name: 'record', num_children: 0 }];
  readonly #chunks: { readonly names: string[]; readonly chunk: Chunk }[] = [];
  /** The indexes of terms lie together, so that a search in all fields takes one request to an object store. */
  readonly #indexes = new Map<{ at: number; blocksAt: number }, readonly [index: Uint8Array, block?: Uint8Array]>();
  #bytes = 0;

  constructor(rows: Rows, analyzer: Analyzer) {
    this.#analyzer = analyzer;
    this.#rows = rows;
    const shape = this.#field(rows.shape, [], { element: this.#schema[0]!, names: [] });
    for (const [terms, [index, block]] of this.#indexes) {
      terms.at = this.#section(index).at;
      if (block !== undefined) terms.blocksAt = this.#section(block).at;
    }
    this.result = { shape, dataBytes: this.#bytes };
  }

  #field(
    { columns, fields, item, gap, isAltered, hasDots, hasDottedNulls }: Shape<unknown>,
    path: Path,
    group: Group,
  ): Shape<Chunk> {
    const shape: Shape<Chunk> = {
      columns: {},
      ...(gap && { gap }),
      ...(isAltered && { isAltered }),
      ...(hasDots && { hasDots }),
      ...(hasDottedNulls && { hasDottedNulls }),
    };
    const add = (kind: Kind, data: ColumnData, hasTerms = false): void => {
      shape.columns[kind] = this.#column(path, kind, data, group, hasTerms);
    };
    for (const kind of VALUE_KINDS.filter((each) => columns[each] !== undefined)) {
      const data = this.#rows.dataOf(path, kind);
      const times = kind === 'string' ? timesOf(data.values as Texts) : undefined;
      add(kind, data, kind === 'string' && times?.hasText !== false && SEARCHED.includes(path[0]!));
      if (times !== undefined) add('micros', withValues(data, times.micros));
      if (times?.hasZones === true) shape.hasZones = true;
      if (times?.nanos.some((each) => each > 0) === true) add('nanos', withValues(data, times.nanos));
    }
    if (fields !== undefined)
      shape.fields = fields.map(([name, each]) => [name, this.#field(each, [...path, name], group)]);
    if (item !== undefined) shape.item = this.#field(item, [...path, null], this.#list(path, group));
    return shape;
  }

  #list(path: Path, parent: Group): Group {
    const name = columnName(path, 'list');
    const element: SchemaElement = { name: 'element', repetition_type: 'REQUIRED', num_children: 0 };
    parent.element.num_children!++;
    this.#schema.push(
      { name, repetition_type: 'OPTIONAL', converted_type: 'LIST', num_children: 1 },
      { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
      element,
    );
    return { element, names: [...parent.names, name, 'list', 'element'] };
  }

  #column(path: Path, kind: Kind, data: ColumnData, group: Group, hasTerms: boolean): Chunk {
    const name = columnName(path, kind);
    const { chunk, pieces, values } = encodeChunk(kind, data, listDepth(path), this.#bytes);
    const { type } = chunk;
    const converted = type === 'BYTE_ARRAY' ? 'UTF8' : kind === 'micros' ? 'TIMESTAMP_MICROS' : undefined;
    group.element.num_children!++;
    this.#schema.push({ name, type, repetition_type: 'OPTIONAL', ...(converted && { converted_type: converted }) });
    this.#chunks.push({ names: [...group.names, name], chunk });
    this.pieces.push(...pieces);
    for (const { length } of pieces) this.#bytes += length;
    if (!hasTerms) return chunk;
    const { index, blocks, blockCount, filterCells, lengths, hasDates } = encodeTerms(values as Texts, this.#analyzer);
    const terms = {
      ...sectionOf(index, 0),
      blocksAt: this.#bytes,
      blocks: blockCount,
      filterCells,
      ...(hasDates && { hasDates }),
    };
    // A single block has no Bloom filter, so each search reads it.
    const isBeside = blockCount === 1 && blocks.length <= BESIDE_BYTES_MAX;
    this.#indexes.set(terms, isBeside ? [index, blocks] : [index]);
    if (!isBeside) {
      this.pieces.push(blocks);
      this.#bytes += blocks.length;
    }
    const [first = 0] = lengths;
    const areEqual = lengths.every((each) => each === first);
    return { ...chunk, terms, lengths: areEqual ? first : this.#section(new Uint8Array(lengths.buffer)) };
  }

  #section(bytes: Uint8Array): Section {
    this.pieces.push(bytes);
    this.#bytes += bytes.length;
    return sectionOf(bytes, this.#bytes - bytes.length);
  }

  footer(dataAt: number): Buffer {
    const columns = this.#chunks.map(({ names, chunk }) => columnMetadata(names, chunk, dataAt + chunk.at));
    const rowCount = BigInt(this.#rows.rowCount);
    const writer = new ByteWriter();
    writeMetadata(writer, {
      version: 1,
      schema: this.#schema,
      num_rows: rowCount,
      row_groups: [{ columns, total_byte_size: BigInt(this.#bytes), num_rows: rowCount }],
      created_by: 'Chronik',
      metadata_length: 0,
    });
    // The library writes no `column_orders`. They go before the byte that ends the metadata, and its length.
    const metadata = [writer.getBytes().subarray(0, -5), columnOrders(columns.length), Buffer.of(0)];
    const length = Buffer.alloc(4);
    length.writeUInt32LE(metadata.reduce((sum, bytes) => sum + bytes.length, 0));
    return Buffer.concat([...metadata, length, Buffer.from(MAGIC)]);
  }
}

/**
 * Field 7 of FileMetaData in Thrift's compact protocol, after field 6. It says that each column has the order of its
 * type; without it, readers must ignore the bounds.
 */
function columnOrders(count: number): Uint8Array {
  const [NEXT_FIELD, LIST, STRUCT, LONG_LIST, STOP] = [0x10, 9, 12, 0xf0, 0];
  const writer = new ByteWriter();
  writer.appendUint8(NEXT_FIELD | LIST);
  writer.appendUint8((count < 15 ? count << 4 : LONG_LIST) | STRUCT);
  if (count >= 15) writer.appendVarInt(count);
  for (let column = 0; column < count; column++) writer.appendBytes(Uint8Array.of(NEXT_FIELD | STRUCT, STOP, STOP));
  return writer.getBytes();
}

function columnMetadata(names: string[], chunk: Chunk, at: number): Metadata['row_groups'][number]['columns'][number] {
  const { type, dictionary, hasDeltas, entries, values, min, max } = chunk;
  const bound = (value: number): number | bigint => (type === 'INT64' ? BigInt(value) : value);
  const hasBounds = min !== undefined && max !== undefined && type !== 'DOUBLE';
  return {
    file_offset: BigInt(at),
    meta_data: {
      type,
      encodings: dictionary ? ['PLAIN', 'RLE', 'RLE_DICTIONARY'] : [hasDeltas ? 'DELTA_BINARY_PACKED' : 'PLAIN', 'RLE'],
      path_in_schema: names,
      codec: chunk.isCompressed ? 'ZSTD' : 'UNCOMPRESSED',
      num_values: BigInt(entries),
      total_uncompressed_size: BigInt(chunk.uncompressedLength),
      total_compressed_size: BigInt(chunk.length),
      data_page_offset: BigInt(at + (dictionary?.[2] ?? 0)),
      ...(dictionary && { dictionary_page_offset: BigInt(at) }),
      statistics: {
        null_count: BigInt(entries - values),
        ...(hasBounds && { min_value: bound(min), max_value: bound(max) }),
      },
    },
  };
}
