import { isUtf8 } from 'node:buffer';
import { batchRecords, eachRecord } from '../../../client/index.ts';
import { iterateBatches, type KafkaRecord } from '../../../protocol/index.ts';
import type { Decoder } from '../../decoding/index.ts';
import { readBatches, type ScanRange, type ScanSource } from '../../scan/index.ts';
import type { TextType } from '../duck/types.ts';
import { commonType, type FieldType, typeOfValue } from './field-types.ts';

/** Fields beyond these have no column of their own. */
const FIELDS_MAX = 500;
const NESTED_FIELDS_MAX = 2_000;
/** Of nested fields that have a type. */
const DEPTH_MAX = 4;
/** Between the names of nested fields. */
const SEPARATOR = '\0';
/** Of one partition in a sample. */
const SAMPLE_BYTES = 4 * 1024 * 1024;

/** The columns that every topic has. */
export const RECORD_COLUMNS = [
  '_partition',
  '_offset',
  '_timestamp',
  '_key',
  '_value',
  '_headers',
  '_timestamp_type',
  '_topic',
] as const;

export interface FieldColumn {
  /** Names of the fields that lead to it: one for those of the value itself. */
  readonly path: readonly string[];
  /** The field's name, with a number if another column has it already; the engine does not tell capitals from small letters. */
  readonly name: string;
  readonly type: FieldType;
}

/** What is known about the values of a topic. It only ever becomes wider. */
export class TopicTable {
  readonly topic: string;
  readonly topicId: string;
  keyType: TextType = 'VARCHAR';
  valueType: TextType = 'VARCHAR';
  /** Values have another format than JSON or text. */
  isDecoded = false;
  /** Some values are no JSON. */
  isMixed = false;
  sampledMs = Number.NEGATIVE_INFINITY;
  readonly #fields = new Map<string, FieldType | undefined>();

  constructor(topic: string, topicId: string) {
    this.topic = topic;
    this.topicId = topicId;
  }

  /** Columns for the fields of the values. A field that was always null is text. */
  fieldColumns(): FieldColumn[] {
    const names = new Set<string>(RECORD_COLUMNS);
    const fields = [...this.#fields].filter(([key]) => !key.includes(SEPARATOR));
    return fields.map(([field, type = 'VARCHAR']) => {
      let name = field;
      for (let number = 2; names.has(name.toLowerCase()); number++) name = `${field}_${number}`;
      names.add(name.toLowerCase());
      return { path: [field], name, type };
    });
  }

  typeOf(path: readonly string[]): FieldType | undefined {
    return this.#fields.get(path.join(SEPARATOR));
  }

  /** For a value that no sample explains: 1.0 is an integer for JavaScript, but not for the engine. */
  widen(path: readonly string[]): void {
    this.#fields.set(path.join(SEPARATOR), this.typeOf(path) === 'BIGINT' ? 'DOUBLE' : 'VARCHAR');
  }

  /** Looks at the first records of some ranges. */
  async sample(source: ScanSource, ranges: readonly ScanRange[], decoder: Decoder, signal: AbortSignal): Promise<void> {
    const read = ranges.map((range) => this.#firstRecords(source, range, signal));
    for (const records of await Promise.all(read)) for (const record of records) await this.#learn(record, decoder);
  }

  async #firstRecords(
    source: ScanSource,
    { partition, from, to }: ScanRange,
    signal: AbortSignal,
  ): Promise<KafkaRecord[]> {
    const found: KafkaRecord[] = [];
    let bytes = 0;
    for await (const batches of readBatches(source, { topic: this.topic, partition }, from, to, signal)) {
      for (const at of iterateBatches(batches)) {
        for (const record of eachRecord(batchRecords(batches, at, from, to))) {
          if (bytes > SAMPLE_BYTES) break;
          bytes += record.value?.length ?? 0;
          found.push(record);
        }
      }
      if (bytes > SAMPLE_BYTES) break;
    }
    return found;
  }

  async #learn(record: KafkaRecord, decoder: Decoder): Promise<void> {
    const { key, value } = record;
    if (key !== null && !isUtf8(key)) this.keyType = 'BLOB';
    if (value === null || value.length === 0) return;
    if (!isUtf8(value)) this.valueType = 'BLOB';
    const { format, value: decoded } = await decoder.value(record);
    if (format === 'text' || format === 'binary') this.isMixed = true;
    else if (format !== 'json') this.isDecoded = true;
    this.#learnFields(decoded, '', 1);
  }

  #learnFields(value: unknown, prefix: string, depth: number): void {
    if (typeof value !== 'object' || value === null || Array.isArray(value) || value instanceof Uint8Array) return;
    for (const [field, each] of Object.entries(value)) {
      const key = prefix + field;
      if (field === '' || field.includes(SEPARATOR)) continue;
      if (!this.#fields.has(key) && this.#fields.size >= (depth === 1 ? FIELDS_MAX : NESTED_FIELDS_MAX)) continue;
      const type = typeOfValue(each);
      this.#fields.set(key, commonType(this.#fields.get(key), type));
      if (type === 'JSON' && depth < DEPTH_MAX) this.#learnFields(each, key + SEPARATOR, depth + 1);
    }
  }
}
