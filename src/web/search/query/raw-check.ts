import type { Decoder, Side } from '../../../decoding/index.ts';
import { batchHeader, type KafkaRecord, RecordsError, VarintCursor } from '../../../protocol/index.ts';
import type { Analyzer } from '../../values/index.ts';
import type { Prefilter } from './prefilter.ts';
import { type RawFilter, rawFilter } from './raw-words.ts';

/** Suffix of the headers that name a key's or value's schema; such a payload has no schema id prefix. */
const SCHEMA_HEADER = '_schema_id';
const SCHEMA_PREFIX_BYTES = 5;
/** Maximum number of schemas whose records can be skipped. */
const SCHEMAS_MAX = 100;

/** How keys and values are written, in the order of what their bytes can hide. */
const PLAIN = 0;
const WITH_SCHEMA = 1;
const UNKNOWN = 2;

/**
 * Skips batches and records whose bytes lack the words of a query. Text and JSON contain all their words. Avro and
 * Protobuf contain their strings, but keep symbols and defaults in the schema, and numbers in binary.
 */
export class RawCheck {
  readonly #prefilter: Prefilter;
  readonly #analyzer: Analyzer;
  readonly #decoder: Decoder;
  readonly #plain: RawFilter;
  /** Knows the texts of all schemas met so far. */
  #withSchema: RawFilter | undefined;
  readonly #texts: Buffer[] = [];
  readonly #schemas = { key: new Set<number>(), value: new Set<number>() };

  /** Undefined if no word helps. `decoder` is that of the topic. */
  static of(prefilter: Prefilter, analyzer: Analyzer, decoder: Decoder): RawCheck | undefined {
    const plain = rawFilter(prefilter, analyzer);
    return plain && new RawCheck(prefilter, analyzer, decoder, plain);
  }

  private constructor(prefilter: Prefilter, analyzer: Analyzer, decoder: Decoder, plain: RawFilter) {
    this.#prefilter = prefilter;
    this.#analyzer = analyzer;
    this.#decoder = decoder;
    this.#plain = plain;
  }

  /** For uncompressed batches. */
  canSkip(batches: Buffer): boolean {
    if (this.#plain([batches]) || batches.includes(SCHEMA_HEADER)) return false;
    const form = this.#formOfBatches(batches);
    return form === PLAIN || (form === WITH_SCHEMA && this.#withSchema?.([batches]) === false);
  }

  canSkipRecord({ key, value, headers }: KafkaRecord): boolean {
    const form = Math.max(this.#formOf('key', key), this.#formOf('value', value));
    const mayMatch = form === PLAIN ? this.#plain : form === WITH_SCHEMA ? this.#withSchema : undefined;
    if (mayMatch === undefined || headers.some((header) => header.key.endsWith(SCHEMA_HEADER))) return false;
    return !mayMatch([key, value, ...headers.map((header) => header.value)].filter((part) => part !== null));
  }

  /** Text and JSON begin with a printable character or whitespace. A zero byte is the prefix of a schema id. */
  #formOf(side: Side, bytes: Buffer | null, from = 0, to = bytes?.length ?? 0): number {
    if (bytes === null || from >= to) return PLAIN;
    const first = bytes[from]!;
    if ((first >= 0x20 && first < 0x7f) || first === 0x0a || first === 0x0d || first === 0x09) return PLAIN;
    if (first !== 0 || to - from < SCHEMA_PREFIX_BYTES) return UNKNOWN;
    const id = bytes.readInt32BE(from + 1);
    if (this.#schemas[side].has(id)) return WITH_SCHEMA;
    const text = this.#texts.length < SCHEMAS_MAX ? this.#decoder.ownText(side, id) : undefined;
    if (text === undefined) return UNKNOWN;
    this.#schemas[side].add(id);
    this.#texts.push(Buffer.from(text));
    this.#withSchema = rawFilter(this.#prefilter, this.#analyzer, this.#texts);
    return WITH_SCHEMA;
  }

  #formOfBatches(batches: Buffer): number {
    const cursor = new VarintCursor(batches, 0, batches.length);
    let form = PLAIN;
    try {
      while (cursor.position < batches.length) {
        if (batches.length - cursor.position < batchHeader.HEADER_BYTES) return UNKNOWN;
        const count = batchHeader.recordsCount(batches, cursor.position);
        cursor.position += batchHeader.HEADER_BYTES;
        for (let index = 0; index < count; index++) {
          form = Math.max(form, this.#formOfNextRecord(cursor));
          if (form === UNKNOWN) return UNKNOWN;
        }
      }
    } catch (error) {
      if (error instanceof RecordsError) return UNKNOWN;
      throw error;
    }
    return cursor.position === batches.length ? form : UNKNOWN;
  }

  #formOfNextRecord(cursor: VarintCursor): number {
    const length = cursor.varint();
    const end = cursor.position + length;
    if (length < 0 || end > cursor.end) return UNKNOWN;
    // Attributes, timestamp and offset.
    cursor.position++;
    cursor.varlong();
    cursor.varint();
    const form = Math.max(this.#formOfNext('key', cursor), this.#formOfNext('value', cursor));
    cursor.position = end;
    return form;
  }

  #formOfNext(side: Side, cursor: VarintCursor): number {
    const length = cursor.varint();
    if (length < 0) return PLAIN;
    const from = cursor.position;
    cursor.position += length;
    return cursor.position > cursor.end ? UNKNOWN : this.#formOf(side, cursor.bytes, from, cursor.position);
  }
}
