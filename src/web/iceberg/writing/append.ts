import type { PartitionTerm } from '../../../config/index.ts';
import { type Decoded, Decoder, isObject } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import { type SchemaSource, schemaMethods } from '../../../schemas/index.ts';
import { declaredShape } from '../columns/declared.ts';
import { evolved } from '../columns/evolution.ts';
import { RECORD_TYPE, SCHEMA_ID, valueFields, WHOLE_VALUE } from '../columns/record-columns.ts';
import { common, type Shape, type StructShape, shapeOf, withFractions } from '../columns/shape.ts';
import { specFor } from '../format/partition-spec.ts';
import { type Columns, columnsOf, withColumns, withSpec } from '../format/table-metadata.ts';
import type { ParquetEngine } from '../parquet/engine.ts';
import { RowBuffer, type RowValue } from '../parquet/row-buffer.ts';
import type { Commit } from './commit.ts';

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
}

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
  readonly #decoder: Decoder;
  /** The schemas whose columns exist, by id and message, and whether their values are one column as a whole. */
  readonly #isWhole = new Map<string, boolean>();
  /** The id or GUID by which the newest value has named its schema. */
  #schemaKey: number | string = 0;
  #rows!: RowBuffer;
  #hasFields = false;
  #stagedBytes = 0;
  #files = 0;

  private constructor(commit: Commit, terms: readonly PartitionTerm[], parts: Parts) {
    this.#commit = commit;
    this.#terms = terms;
    this.#parts = parts;
    this.#decoder = new Decoder(parts.schemas, { needsRegistry: true, topic: parts.topic });
    this.#decoder.onSchema = (key) => {
      this.#schemaKey = key;
    };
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
      const decoding = this.#decoder.value(record);
      const decoded = decoding instanceof Promise ? await decoding : decoding;
      const value = this.#valueOf(decoded) ?? (await this.#declare(decoded));
      const isClosed = decoded.format === 'avro' || decoded.format === 'protobuf';
      if (!isClosed && !hasInferred && value.fields !== undefined && this.#rows.lacks(value.fields)) {
        // An append of a single record must not need the columns of the next ones.
        await this.#infer(this.#parts.limits.bytesMax === 1 ? [record] : records.slice(at));
        hasInferred = true;
      }
      this.#put(partition, record, value);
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

  #put(partition: number, record: KafkaRecord, value: RowValue): void {
    const error = this.#rows.put(partition, record, value);
    if (error !== undefined) {
      this.misfits++;
      this.firstMisfit ??= `offset ${record.offset} of partition ${partition}`;
    }
    if (this.#rows.isFull) this.#stage();
  }

  /** Undefined if the value has a schema whose columns may be missing. */
  #valueOf({ format, value, schemaId, type, reason }: Decoded): RowValue | undefined {
    if (format === 'null') return NO_VALUE;
    if (format === 'binary' || format === 'text' || format === 'empty') {
      if (reason !== undefined) return { error: `the value cannot be decoded: ${reason}` };
      return this.#hasFields ? { error: `the value is ${format}, and has no fields` } : NO_VALUE;
    }
    const isWhole = schemaId === null ? false : this.#isWhole.get(`${this.#schemaKey} ${type}`);
    if (isWhole === undefined) return undefined;
    const origin = schemaId === null ? undefined : { [SCHEMA_ID]: schemaId, [RECORD_TYPE]: type };
    return { fields: !isWhole && isObject(value) ? value : { [WHOLE_VALUE]: value }, origin };
  }

  /** Adds the columns of the newest value's schema. */
  async #declare(decoded: Decoded): Promise<RowValue> {
    const { schemas, topic } = this.#parts;
    const key = this.#schemaKey;
    const schema = await schemaMethods(schemas).schema({ key, topic });
    if (schema === undefined) throw new Error(`schema ${key} has just been deleted`);
    const shape = await declaredShape(schema, decoded.type);
    const isStruct = typeof shape === 'object' && shape.kind === 'struct';
    this.#isWhole.set(`${key} ${decoded.type}`, shape !== undefined && !isStruct);
    const fields = new Map<string, Shape>([
      [SCHEMA_ID, 'long'],
      [RECORD_TYPE, decoded.type === undefined ? undefined : 'string'],
      ...(isStruct ? shape.fields : [[WHOLE_VALUE, shape] as const]),
    ]);
    await this.#evolve({ kind: 'struct', fields, isDeclared: true });
    return this.#valueOf(decoded)!;
  }

  /** Adds columns for the fields of these records. Values are decoded again later, since they can be large. */
  async #infer(records: readonly KafkaRecord[]): Promise<void> {
    let shape: Shape;
    for (const record of records) {
      const decoded = await this.#decoder.value(record);
      const { fields } = this.#valueOf(decoded) ?? (await this.#declare(decoded));
      if (fields === undefined || !this.#rows.lacks(fields)) continue;
      const sample = decoded.format === 'json' ? (await this.#sampleOf(record.value!))! : fields;
      shape = common(shape, shapeOf(this.#rows.lacking(sample)));
    }
    if (shape !== undefined) await this.#evolve(shape as StructShape);
  }

  /** The fields of a plain JSON value, as far as their types are concerned. */
  async #sampleOf(value: Uint8Array): Promise<RowValue['fields']> {
    const text = withFractions(new TextDecoder().decode(value));
    return this.#valueOf(await this.#decoder.decode(Buffer.from(text), 'json'))!.fields;
  }

  async #evolve(shape: StructShape): Promise<void> {
    const known = columnsOf(this.#commit.metadata);
    const columns = evolved(known, shape);
    if (columns === known) return;
    await this.finish();
    await this.#use(columns);
  }

  async #use(columns: Columns): Promise<void> {
    const commit = this.#commit;
    const { spec } = specFor(this.#terms, { type: 'struct', ...columns }, commit.metadata['partition-specs']);
    commit.metadata = withSpec(withColumns(commit.metadata, columns), spec);
    this.#rows = new RowBuffer(columns, spec);
    this.#hasFields = valueFields(columns).length > 0;
    await this.#parts.engine.begin(columns.fields);
  }

  #stage(): void {
    this.#stagedBytes += this.#rows.sizeBytes;
    this.#parts.engine.stage(this.#rows);
  }
}
