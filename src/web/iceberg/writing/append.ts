import type { PartitionTerm, TimeFields } from '../../../config/index.ts';
import { type Decoded, type Format, isObject } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import type { SchemaSource } from '../../../schemas/index.ts';
import { withEpochTimes } from '../../values/index.ts';
import { hasEarlierColumn, withEarlierColumnsMarked } from '../columns/earlier-columns.ts';
import { evolved, FIELDS_MAX, sourceName } from '../columns/evolution.ts';
import { DECODED_KEY, RECORD_TYPE, SCHEMA_ID, valueFields, WHOLE_VALUE } from '../columns/record-columns.ts';
import { common, type Shape, type StructShape, shapeOf, withFractions } from '../columns/shape.ts';
import { specFor } from '../format/partition-spec.ts';
import { type Columns, columnsOf, withColumns, withSpec } from '../format/table-metadata.ts';
import type { ParquetEngine } from '../parquet/engine.ts';
import { RowBuffer, type RowValue } from '../parquet/row-buffer.ts';
import type { Commit } from './commit.ts';
import { SideReader } from './side-reader.ts';

/** A commit ends when its rows take this much memory, or need this many files. */
export interface AppendLimits {
  readonly bytesMax: number;
  readonly filesMax: number;
  /** The values are not decoded, and become misfits. */
  readonly isUntyped?: boolean;
}

interface Parts {
  readonly topic: string;
  readonly schemas: SchemaSource;
  readonly engine: ParquetEngine;
  readonly limits: AppendLimits;
  readonly timeFields?: TimeFields | undefined;
}

type Fields = NonNullable<RowValue['fields']>;

const KEY_FORMATS: ReadonlySet<Format> = new Set(['avro', 'protobuf', 'json-schema', 'connect', 'json']);
const NO_VALUE: RowValue = {};
const UNTYPED: RowValue = { error: 'the columns of the value need more memory than the writer has' };

/** Writes records to the data files of one commit, and adds the columns that they need. */
export class Append {
  /** Rows with an `_error`. */
  misfits = 0;
  /** Where the first of them is. Its `_error` may quote the record, so it is not for the log. */
  firstMisfit: string | undefined;
  readonly #commit: Commit;
  readonly #terms: readonly PartitionTerm[];
  readonly #parts: Parts;
  readonly #keys: SideReader;
  readonly #values: SideReader;
  #rows!: RowBuffer;
  #hasFields = false;
  #stagedBytes = 0;
  #files = 0;

  private constructor(commit: Commit, terms: readonly PartitionTerm[], parts: Parts) {
    this.#commit = commit;
    this.#terms = terms;
    this.#parts = parts;
    commit.metadata = withEarlierColumnsMarked(commit.metadata);
    this.#keys = new SideReader('key', parts.schemas, parts.topic);
    this.#values = new SideReader('value', parts.schemas, parts.topic, (path) =>
      hasEarlierColumn(commit.metadata, path),
    );
  }

  static async begin(commit: Commit, terms: readonly PartitionTerm[], parts: Parts): Promise<Append> {
    const append = new Append(commit, terms, parts);
    await append.#use(columnsOf(commit.metadata));
    return append;
  }

  get isFull(): boolean {
    const { bytesMax, filesMax } = this.#parts.limits;
    return (
      this.#stagedBytes + this.#rows.sizeBytes >= bytesMax || this.#files + this.#rows.partitions.length >= filesMax
    );
  }

  /** Takes records until it is full, at least one, and returns their number. */
  async add(partition: number, records: readonly KafkaRecord[]): Promise<number> {
    let hasInferred = false;
    for (let at = 0; at < records.length; at++) {
      const record = records[at]!;
      if (this.#parts.limits.isUntyped === true) {
        this.#put(partition, record, record.value === null ? NO_VALUE : UNTYPED);
        return 1;
      }
      const decoding = this.#values.read(record);
      const decoded = decoding instanceof Promise ? await decoding : decoding;
      const value = this.#valueOf(decoded) ?? (await this.#declare(decoded));
      // No schema says which numbers are times.
      const mayLack = !isClosed(decoded) || (this.#parts.timeFields?.length ?? 0) > 0;
      let isLacking = !hasInferred && mayLack && value.fields !== undefined && this.#rows.lacks(value.fields);
      let key: Fields | undefined;
      if (mayHaveStructure(record)) {
        const reading = this.#keys.read(record);
        const decodedKey = reading instanceof Promise ? await reading : reading;
        const found = this.#keyOf(decodedKey);
        key = found instanceof Promise ? await found : found;
        isLacking ||= !hasInferred && !isClosed(decodedKey) && key !== undefined && this.#rows.lacks(key);
      }
      if (isLacking) {
        // An append of a single record must not need the columns of the next ones.
        await this.#infer(this.#parts.limits.bytesMax === 1 ? [record] : records.slice(at));
        hasInferred = true;
      }
      this.#put(partition, record, value, key);
      if (this.isFull) return at + 1;
    }
    return records.length;
  }

  /** Adds the files of the rows so far to the commit. */
  async finish(): Promise<void> {
    if (this.#rows.rows > 0) this.#stage();
    const { partitions } = this.#rows;
    const specId = this.#commit.metadata['default-spec-id'];
    for (const [group, partition] of partitions.entries())
      await this.#commit.add(await this.#parts.engine.writeGroup(group), specId, partition);
    this.#files += partitions.length;
    this.#stagedBytes = 0;
  }

  #put(partition: number, record: KafkaRecord, value: RowValue, key?: Fields): void {
    const error = this.#rows.put(partition, record, value, key?.[DECODED_KEY]);
    if (error !== undefined) {
      this.misfits++;
      this.firstMisfit ??= `offset ${record.offset} of partition ${partition}`;
    }
    if (this.#rows.isFull) this.#stage();
  }

  /** Undefined if the value has a schema whose columns may be missing. */
  #valueOf(decoded: Decoded): RowValue | undefined {
    const { format, value, schemaId, type, reason } = decoded;
    if (format === 'null') return NO_VALUE;
    if (format === 'binary' || format === 'text' || format === 'empty') {
      if (reason !== undefined) return { error: `the value cannot be decoded: ${reason}` };
      return this.#hasFields ? { error: `the value is ${format}, and has no fields` } : NO_VALUE;
    }
    const isWhole = this.#values.isWhole(decoded);
    if (isWhole === undefined) return undefined;
    const origin = schemaId === null && type === undefined ? undefined : { [SCHEMA_ID]: schemaId, [RECORD_TYPE]: type };
    if (isWhole || !isObject(value)) return { fields: { [WHOLE_VALUE]: value }, origin };
    return { fields: withEpochTimes(value, this.#parts.timeFields ?? []), origin };
  }

  /** Adds the columns of the newest value's schema. */
  async #declare(decoded: Decoded): Promise<RowValue> {
    const shape = await this.#values.declare(decoded);
    const isStruct = typeof shape === 'object' && shape.kind === 'struct';
    const fields = new Map<string, Shape>([
      [SCHEMA_ID, decoded.schemaId === null ? undefined : 'long'],
      [RECORD_TYPE, decoded.type === undefined ? undefined : 'string'],
      ...(isStruct ? shape.fields : [[WHOLE_VALUE, shape] as const]),
    ]);
    await this.#evolve({ kind: 'struct', fields, isDeclared: true });
    return this.#valueOf(decoded)!;
  }

  /** The key as a field, with the columns of its schema. A key that cannot be decoded is no misfit, since `_key` has it. */
  #keyOf(decoded: Decoded): Fields | undefined | Promise<Fields> {
    const { format, value } = decoded;
    if (!KEY_FORMATS.has(format)) return undefined;
    const key = { [DECODED_KEY]: value };
    if (this.#keys.isWhole(decoded) !== undefined) return key;
    return this.#keys.declare(decoded).then(async (shape) => {
      await this.#evolve({ kind: 'struct', fields: new Map([[DECODED_KEY, shape]]), isDeclared: true });
      return key;
    });
  }

  /** Adds columns for the fields of these records. Values are decoded again later, since they can be large. */
  async #infer(records: readonly KafkaRecord[]): Promise<void> {
    let shape: Shape;
    for (const record of records) shape = common(shape, await this.#lackingShape(record));
    if (shape === undefined || !(await this.#evolve(shape as StructShape))) return;
    // Mixed values have only text in common, and the numbers among them still need their columns.
    for (const record of records) {
      if (this.#commit.metadata['last-column-id'] >= FIELDS_MAX) return;
      const left = await this.#lackingShape(record);
      if (left !== undefined) await this.#evolve(left as StructShape);
    }
  }

  /** The shape of those parts of a record's key and value that need new columns. */
  async #lackingShape(record: KafkaRecord): Promise<Shape> {
    const key = mayHaveStructure(record) ? await this.#keyOf(await this.#keys.read(record)) : undefined;
    const ofKey = key !== undefined && this.#rows.lacks(key) ? shapeOf(this.#rows.lacking(key)) : undefined;
    const decoded = await this.#values.read(record);
    const { fields } = this.#valueOf(decoded) ?? (await this.#declare(decoded));
    if (fields === undefined || !this.#rows.lacks(fields)) return ofKey;
    const sample = decoded.format === 'json' ? (await this.#sampleOf(record.value!))! : fields;
    return common(ofKey, shapeOf(this.#rows.lacking(sample)));
  }

  /** The fields of a plain JSON value, as far as their types are concerned. */
  async #sampleOf(value: Uint8Array): Promise<RowValue['fields']> {
    const text = withFractions(new TextDecoder().decode(value));
    return this.#valueOf(await this.#values.decoder.decode(Buffer.from(text), 'json'))!.fields;
  }

  /** Returns whether it added columns. */
  async #evolve(shape: StructShape): Promise<boolean> {
    const known = columnsOf(this.#commit.metadata);
    const columns = evolved(known, shape);
    if (columns === known) return false;
    await this.finish();
    await this.#use(columns);
    return true;
  }

  async #use(columns: Columns): Promise<void> {
    const commit = this.#commit;
    const { spec } = specFor(this.#terms, { type: 'struct', ...columns }, commit.metadata['partition-specs']);
    commit.metadata = withSpec(withColumns(commit.metadata, columns), spec);
    this.#rows = new RowBuffer(columns, spec);
    this.#hasFields = valueFields(columns).some((field) => sourceName(field) !== DECODED_KEY);
    await this.#parts.engine.begin(columns.fields);
  }

  #stage(): void {
    this.#stagedBytes += this.#rows.sizeBytes;
    this.#parts.engine.stage(this.#rows);
  }
}

/** Whether a key begins like a schema id or a JSON object, or may name its schema in a header. Saves decoding the others. */
function mayHaveStructure({ key, headers }: KafkaRecord): boolean {
  return key !== null && (key[0]! <= 1 || key[0] === 0x7b || headers.some((each) => each.key === '__key_schema_id'));
}

/** Whether the schema's columns hold every value. Connect's dates may be infinite, and its decimals of any length. */
function isClosed({ format }: Decoded): boolean {
  return format === 'avro' || format === 'protobuf';
}
