import { isUtf8 } from 'node:buffer';
import { type Decoder, type Projection, toJson } from '../../../decoding/index.ts';
import { batchHeader, decompress, VarintCursor } from '../../../protocol/index.ts';
import { headersJson, whyUndecoded } from '../../store/index.ts';
import type { Page, ScanColumn, TextColumn, TextType } from '../duck/types.ts';
import { exactJson, MisfitError } from '../types/exact-json.ts';
import type { FieldType } from '../types/field-type.ts';
import { headersAt, type SchemaHeader, schemaHeaders } from './headers.ts';
import { TextArena } from './text-arena.ts';

/** A page is emitted at this many rows or bytes; a single batch may exceed the limits. */
const PAGE_ROWS = 16_384;
const PAGE_BYTES = 1024 * 1024;
const UNCOMPRESSED_BYTES_MAX = 256 * 1024 * 1024;

/** A key or value is not valid UTF-8, in a column that had only text so far. */
export class NoTextError extends Error {
  readonly column: 'key' | 'value';
  constructor(column: 'key' | 'value') {
    super(`a ${column} is no text`);
    this.column = column;
  }
}

/** A record does not fit a decimal field. */
export class NoDecimalError extends Error {
  readonly partition: number;
  readonly offset: number;
  constructor(partition: number, offset: number) {
    super('a value does not fit its decimal');
    this.partition = partition;
    this.offset = offset;
  }
}

export interface PageNeeds {
  readonly columns: ReadonlySet<ScanColumn>;
  readonly keyType: TextType;
  readonly valueType: TextType;
  /** For the columns `json` and `keyJson`. */
  readonly decoder: Decoder;
  readonly format?: 'connect' | undefined;
  /** The types of keys and values that have decimals. */
  readonly exact?: Readonly<Record<'key' | 'value', FieldType | undefined>>;
  /** The fields that the column `json` needs. */
  readonly projection?: Projection | undefined;
  readonly onUnresolved?: (why: string) => void;
  readonly onUndecoded?: (part: 'key' | 'value', place: string, reason: string) => void;
}

/** Turns the record batches of a partition into columns, without an object for each record. */
export class PageBuilder {
  readonly #partition: number;
  readonly #needs: PageNeeds;
  /** Whether only the number of records matters. */
  readonly #isCount: boolean;
  #page: Draft | undefined;

  constructor(partition: number, needs: PageNeeds) {
    this.#partition = partition;
    this.#needs = needs;
    this.#isCount = needs.columns.size === 0 || (needs.columns.size === 1 && needs.columns.has('partition'));
  }

  /**
   * Adds the records of the batch at `at` whose offsets are in [from, to), and returns a page when there is enough for
   * one.
   */
  async add(batches: Buffer, at: number, from: number, to: number): Promise<Page | undefined> {
    const count = batchHeader.recordsCount(batches, at);
    const isWhole = batchHeader.baseOffset(batches, at) >= from && batchHeader.lastOffset(batches, at) < to;
    if (this.#isCount && isWhole) {
      const page = this.#page ?? new Draft(0, 0);
      this.#page = page;
      page.rowCount += count;
      return page.rowCount >= PAGE_ROWS ? this.take() : undefined;
    }
    const end = at + batchHeader.sizeBytes(batches, at);
    const stored = batches.subarray(at + batchHeader.HEADER_BYTES, end);
    const bytes = decompress(batchHeader.compression(batches, at), stored, UNCOMPRESSED_BYTES_MAX);
    const full = this.#page?.hasRoom(count, bytes.length) === false ? await this.take() : undefined;
    this.#page ??= new Draft(Math.max(PAGE_ROWS, count), Math.max(PAGE_BYTES, bytes.length));
    this.#read(this.#page, batches, at, bytes, from, to);
    return full;
  }

  /** The rows since the last page; undefined if there are none. */
  async take(): Promise<Page | undefined> {
    const draft = this.#page;
    this.#page = undefined;
    if (draft === undefined || draft.rowCount === 0) return undefined;
    const { columns, keyType, valueType } = this.#needs;
    const { rowCount, offsets, timestamps, appendTimes, key, headers, value, valueBytes, valueStarts, valueLengths } =
      draft;
    if (columns.has('key') && keyType === 'VARCHAR' && !isUtf8(key.bytes.subarray(0, key.used)))
      throw new NoTextError('key');
    if (columns.has('value') && valueType === 'VARCHAR' && !isUtf8(valueBytes.subarray(0, value)))
      throw new NoTextError('value');
    const page: Page = {
      partition: this.#partition,
      rowCount,
      ...(columns.has('offset') ? { offsets } : {}),
      ...(columns.has('timestamp') ? { timestamps } : {}),
      ...(columns.has('timestampType') ? { appendTimes } : {}),
      ...(columns.has('key') ? { key: key.column() } : {}),
      ...(columns.has('headers') ? { headers: headers.column() } : {}),
      ...(columns.has('json') ? { json: await this.#decoded(draft, 'value') } : {}),
      ...(columns.has('keyJson') ? { keyJson: await this.#decoded(draft, 'key') } : {}),
      ...(columns.has('value') ? { value: { bytes: valueBytes, starts: valueStarts, lengths: valueLengths } } : {}),
    };
    return page;
  }

  #read(page: Draft, batches: Buffer, at: number, stored: Buffer, from: number, to: number): void {
    const { columns } = this.#needs;
    const hasJson = columns.has('json');
    const hasValue = columns.has('value') || hasJson;
    const hasKeyJson = columns.has('keyJson');
    const hasKey = columns.has('key') || hasKeyJson;
    const hasHeaders = columns.has('headers');
    const baseOffset = batchHeader.baseOffset(batches, at);
    const baseTimestamp = batchHeader.baseTimestamp(batches, at);
    const isAppendTime = batchHeader.isLogAppendTime(batches, at);
    const batchTimestamp = batchHeader.maxTimestamp(batches, at);
    // Values keep their positions in the batch, and the bytes between them are zeroed, because the engine accepts only
    // valid UTF-8.
    let bytes = stored;
    let position = 0;
    if (hasValue) {
      bytes = Buffer.from(page.valueBytes.buffer, page.valueBytes.byteOffset, page.valueBytes.length);
      position = page.value;
      page.valueBytes.set(stored, position);
    }
    const end = position + stored.length;
    const reader = new VarintCursor(bytes, position, end);
    for (let index = batchHeader.recordsCount(batches, at); index > 0; index--) {
      const start = reader.position;
      const length = reader.varint();
      const recordEnd = skipTo(reader.position, length, end);
      reader.position++;
      const timestamp = baseTimestamp + reader.varlong();
      const offset = baseOffset + reader.varint();
      const keyLength = reader.varint();
      const keyStart = reader.position;
      reader.position = skipTo(keyStart, Math.max(0, keyLength), recordEnd);
      const valueLength = reader.varint();
      const valueStart = reader.position;
      const valueEnd = skipTo(valueStart, Math.max(0, valueLength), recordEnd);
      const isWanted = offset >= from && offset < to;
      if (isWanted) {
        const row = page.rowCount++;
        page.offsets[row] = offset;
        page.timestamps[row] = isAppendTime ? batchTimestamp : timestamp;
        page.appendTimes[row] = isAppendTime ? 1 : 0;
        if (hasKey) {
          if (keyLength < 0) page.key.addNull(row);
          else page.key.add(row, bytes, keyStart, keyStart + keyLength);
        }
        if (hasHeaders) page.headers.addText(row, headersJson(headersAt(bytes, valueEnd, recordEnd)));
        if (hasJson || hasKeyJson) page.schemaHeaders[row] = schemaHeaders(bytes, valueEnd, recordEnd);
        page.valueStarts[row] = valueStart;
        page.valueLengths[row] = valueLength;
      }
      if (hasValue) {
        for (let each = start; each < valueStart; each++) bytes[each] = 0;
        for (let each = isWanted ? valueEnd : valueStart; each < recordEnd; each++) bytes[each] = 0;
      }
      reader.position = recordEnd;
    }
    if (hasValue) page.value = end;
  }

  async #decoded(draft: Draft, part: 'key' | 'value'): Promise<TextColumn> {
    const { decoder, exact, onUndecoded, onUnresolved } = this.#needs;
    const projection = part === 'value' ? this.#needs.projection : undefined;
    const { bytes, starts, lengths } =
      part === 'key'
        ? draft.key.column()
        : { bytes: draft.valueBytes, starts: draft.valueStarts, lengths: draft.valueLengths };
    const type = exact?.[part];
    const json = new TextArena(draft.rowsMax);
    const { buffer, byteOffset } = bytes;
    let unresolved: string | undefined;
    for (let row = 0; row < draft.rowCount; row++) {
      const own = lengths[row]! < 0 ? null : Buffer.from(buffer, byteOffset + starts[row]!, lengths[row]!);
      const record = { key: own, value: own, headers: draft.schemaHeaders[row]! };
      const decoding = decoder[part](record, this.#needs.format, projection);
      const decoded = decoding instanceof Promise ? await decoding : decoding;
      unresolved ??= decoded.unresolved;
      const reason = whyUndecoded(decoded);
      if (reason !== undefined)
        onUndecoded?.(part, `partition ${this.#partition}, offset ${draft.offsets[row]}`, reason);
      const { format, value, source } = decoded;
      try {
        if (format === 'binary' || format === 'null' || (format === 'empty' && part === 'value')) json.addNull(row);
        else json.addText(row, wellFormed(type === undefined ? (source ?? toJson(value)) : exactJson(value, type)));
      } catch (error) {
        throw error instanceof MisfitError ? new NoDecimalError(this.#partition, draft.offsets[row]!) : error;
      }
    }
    if (unresolved !== undefined) onUnresolved?.(unresolved);
    return json.column();
  }
}

/**
 * Replaces lone surrogates with U+FFFD. The engine rejects them, and programs write them when they cut a string inside
 * an emoji.
 */
function wellFormed(json: string): string {
  if (!json.includes('\\u')) return json;
  return json.replace(/\\ud[89ab]..\\ud[c-f]..|\\(ud[89a-f]..)|\\\\/gi, (all, half) =>
    half === undefined ? all : '\\ufffd',
  );
}

/** A page under construction. */
class Draft {
  readonly rowsMax: number;
  rowCount = 0;
  readonly offsets: Float64Array<ArrayBuffer>;
  readonly timestamps: Float64Array<ArrayBuffer>;
  readonly appendTimes: Uint8Array<ArrayBuffer>;
  readonly key: TextArena;
  readonly headers: TextArena;
  readonly valueBytes: Uint8Array<ArrayBuffer>;
  readonly valueStarts: Int32Array<ArrayBuffer>;
  readonly valueLengths: Int32Array<ArrayBuffer>;
  readonly schemaHeaders: (readonly SchemaHeader[])[] = [];
  /** Bytes of `valueBytes` in use. */
  value = 0;

  constructor(rowsMax: number, bytesMax: number) {
    this.rowsMax = rowsMax;
    this.offsets = new Float64Array(rowsMax);
    this.timestamps = new Float64Array(rowsMax);
    this.appendTimes = new Uint8Array(rowsMax);
    this.key = new TextArena(rowsMax);
    this.headers = new TextArena(rowsMax);
    this.valueBytes = new Uint8Array(bytesMax);
    this.valueStarts = new Int32Array(rowsMax);
    this.valueLengths = new Int32Array(rowsMax);
  }

  hasRoom(rows: number, bytes: number): boolean {
    return this.rowCount + rows <= this.rowsMax && this.value + bytes <= this.valueBytes.length;
  }
}

/** The position after `length` bytes. Throws if that is past the end. */
function skipTo(position: number, length: number, end: number): number {
  const next = position + length;
  if (length >= 0 && next <= end) return next;
  throw new Error('a record batch is damaged: a record does not have the length that it states');
}
