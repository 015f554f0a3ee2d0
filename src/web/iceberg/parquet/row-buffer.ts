import type { DuckDBDataChunk } from '@duckdb/node-api';
import type { KafkaRecord } from '../../../protocol/index.ts';
import { chunkVector } from '../../duckdb/index.ts';
import { inRange } from '../columns/conversions.ts';
import { DECODED_KEY, RECORD_COLUMNS, valueFields } from '../columns/record-columns.ts';
import { type PartitionSpec, type PartitionValues, partitionKey, transformed } from '../format/partition-spec.ts';
import type { Columns } from '../format/table-metadata.ts';
import { builderOf, FieldBuilders } from './nested-builders.ts';
import { type Builder, type RowContext, type ScalarBuilder, scalarBuilder } from './scalar-builders.ts';

/** The capacity of DuckDB's chunks. */
const ROWS_MAX = 2_048;
const BYTES_MAX = 4 * 1024 * 1024;
/** What a row may take beyond twice its record. A list of many small items of a type with many fields could take far more. */
const ROW_EXCESS_BYTES = 16 * 1024 * 1024;

/** A record's value, as far as it could be decoded. */
export interface RowValue {
  readonly fields?: Readonly<Record<string, unknown>> | undefined;
  /** Fields that say which schema the value has. */
  readonly origin?: Readonly<Record<string, unknown>> | undefined;
  /** Why the value could not be decoded. */
  readonly error?: string | undefined;
}

type RecordBuilders = readonly [
  partition: ScalarBuilder,
  offset: ScalarBuilder,
  timestamp: ScalarBuilder,
  key: Builder,
  headers: Builder,
  isTombstone: ScalarBuilder,
  value: Builder,
  error: Builder,
];

/** Turns records into rows, a chunk at a time. A last column has the index of the row's partition in `partitions`. */
export class RowBuffer {
  /** The table partitions of all rows so far. */
  readonly partitions: PartitionValues[] = [];
  readonly #context: RowContext = { bytes: 0, bytesMax: 0, misfit: undefined, scalars: new Map() };
  readonly #spec: PartitionSpec;
  readonly #own: RecordBuilders;
  readonly #values: FieldBuilders;
  readonly #group: ScalarBuilder;
  readonly #groups = new Map<string, number>();

  constructor(columns: Columns, spec: PartitionSpec) {
    const context = this.#context;
    this.#spec = spec;
    const own = RECORD_COLUMNS.fields.map(({ id, type, name }) => builderOf(id, type, name, context));
    this.#own = own as unknown as RecordBuilders;
    this.#values = new FieldBuilders(valueFields(columns), '', context);
    this.#group = scalarBuilder('int', '', context);
  }

  get rows(): number {
    return this.#group.length;
  }

  get sizeBytes(): number {
    return this.#context.bytes;
  }

  get isFull(): boolean {
    return this.rows === ROWS_MAX || this.sizeBytes >= BYTES_MAX;
  }

  /** Whether new columns are needed for these fields. */
  lacks(fields: Readonly<Record<string, unknown>>): boolean {
    return this.#values.lacks(fields);
  }

  /** The parts of these fields for which new columns are needed. */
  lacking(fields: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
    return this.#values.lacking(fields);
  }

  /** Returns the `_error` of the row. */
  put(
    partition: number,
    record: KafkaRecord,
    { fields, origin, error }: RowValue,
    decodedKey?: unknown,
  ): string | undefined {
    const [context, own] = [this.#context, this.#own];
    context.bytesMax = context.bytes + ROW_EXCESS_BYTES + 2 * (record.value?.length ?? 0);
    if (decodedKey !== undefined) this.#values.putOne(DECODED_KEY, decodedKey, fields);
    // A key that does not fit makes no misfit, since `_key` has its bytes.
    context.misfit = error;
    this.#values.put(fields, this.rows + 1, origin);
    context.bytesMax = Number.POSITIVE_INFINITY;
    const micros = record.timestamp < 0 ? null : inRange(BigInt(record.timestamp) * 1_000n);
    if (micros === undefined) context.misfit ??= `the timestamp ${record.timestamp} is after the year 9999`;
    own[0].store(partition);
    own[1].store(record.offset);
    own[2].store(micros ?? null);
    own[3].put(record.key);
    own[4].put(record.headers.map(({ key, value }) => ({ key, value })));
    own[5].store(record.value === null);
    const { misfit } = context;
    own[6].put(fields === undefined || misfit !== undefined ? record.value : null);
    own[7].put(misfit?.toWellFormed() ?? null);
    this.#group.store(this.#groupOfRow());
    return misfit;
  }

  /** Moves the rows to an empty chunk. */
  moveTo(chunk: DuckDBDataChunk): void {
    chunk.rowCount = this.rows;
    for (const [index, builder] of [...this.#own, ...this.#values.builders, this.#group].entries())
      builder.moveTo(chunkVector(chunk.chunk, index));
    this.#context.bytes = 0;
  }

  #groupOfRow(): number {
    const { fields } = this.#spec;
    const values = fields.map((field) =>
      transformed(field.transform, this.#context.scalars.get(field['source-id'])!.last),
    );
    const key = partitionKey(values);
    let group = this.#groups.get(key);
    if (group === undefined) {
      group = this.partitions.push(Object.fromEntries(fields.map(({ name }, at) => [name, values[at]!]))) - 1;
      this.#groups.set(key, group);
    }
    return group;
  }
}
