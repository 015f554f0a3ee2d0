import { isUtf8 } from 'node:buffer';
import type { TimeFields } from '../../../config/index.ts';
import type { Decoded, Decoder } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import type { AvroType } from '../../../schemas/index.ts';
import { withEpochTimes } from '../../values/index.ts';
import type { TextType } from '../duck/types.ts';
import { declaredType, fieldTypeOf } from '../types/declared.ts';
import {
  commonType,
  DOUBLE,
  FIELDS_MAX,
  type FieldType,
  isPossibleName,
  JSON_TEXT,
  MIXED,
  NULL,
  partsOf,
  withPart,
} from '../types/field-type.ts';
import { fitValue, isObject } from '../types/fit-value.ts';
import type { TopicSchemas } from './topic-schemas.ts';
import { type Check, sqlNames } from './typed-values.ts';

/** Maximum number of type nodes of a topic, nested ones included. More would slow down query planning. */
const PARTS_MAX = 3_000;

export const DECODED_KEY = '_decoded_key';
export const DECODED_VALUE = '_decoded_value';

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

/** The inferred types of a topic. They are only ever widened; a new schema or unit of time needs a new table. */
export class TopicTable {
  readonly topic: string;
  readonly topicId: string;
  readonly schemas: TopicSchemas;
  /** In which keys and values are decoded. */
  readonly format: 'connect' | undefined;
  readonly timeFields: TimeFields;
  keyType: TextType = 'VARCHAR';
  valueType: TextType = 'VARCHAR';
  /** Values must be decoded for the engine, because some are not JSON or contain decimals. */
  isDecoded: boolean;
  /** Some fields have no column. */
  hasMoreFields = false;
  /** Some keys can only be read when they are decoded. */
  hasEncodedKeys = false;
  /** Some values without fields, such as an Avro string, can only be read when they are decoded. */
  hasEncodedScalars = false;
  key: FieldType = NULL;
  /** Type of the whole value; null while all values are objects. */
  value: FieldType = NULL;
  readonly fields = new Map<string, FieldType>();
  /** Incremented on each change of the types. */
  version = 0;
  sampledMs = Number.NEGATIVE_INFINITY;
  readonly #decoder: Decoder;
  /** The sample had no values, so the columns come from the schema alone. */
  isOnlyDeclared = false;
  readonly #declared = new Set<string>();
  #hasValues = false;
  #hasJsonSchema = false;
  readonly #connectTypes = { key: new WeakSet<AvroType>(), value: new WeakSet<AvroType>() };

  constructor(
    topic: string,
    topicId: string,
    decoder: Decoder,
    schemas: TopicSchemas,
    format?: 'connect',
    timeFields: TimeFields = [],
  ) {
    this.timeFields = timeFields;
    this.format = format;
    this.isDecoded = format !== undefined;
    this.topic = topic;
    this.topicId = topicId;
    this.#decoder = decoder.forTopic(topic);
    this.schemas = schemas;
  }

  /** Maps field names to column names. */
  columnNames(): Map<string, string> {
    return sqlNames(this.fields.keys(), [...RECORD_COLUMNS, DECODED_KEY, DECODED_VALUE]);
  }

  /**
   * Widens the types until the records fit. `wanted`: lower-case names that get a column even beyond the field limit.
   */
  async learn(records: readonly KafkaRecord[], wanted?: ReadonlySet<string>): Promise<void> {
    const { version } = this;
    for (const record of records) {
      if (record.key !== null) await this.#learnKey(record);
      if (record.value !== null && record.value.length > 0) await this.#learnValue(record, wanted);
    }
    if (this.version !== version) this.#limitParts();
  }

  #limitParts(): void {
    const sizes = [...this.fields].map(([name, type]) => ({ name, size: [...partsOf(type)].length }));
    let total = sizes.reduce((sum, { size }) => sum + size, 0);
    for (const { name, size } of sizes.sort((a, b) => b.size - a.size)) {
      if (total <= PARTS_MAX || size === 1) break;
      this.fields.set(name, JSON_TEXT);
      total -= size - 1;
    }
    for (const root of ['key', 'value'] as const)
      if ([...partsOf(this[root])].length > PARTS_MAX) this[root] = JSON_TEXT;
  }

  /**
   * After the first sample: adds the columns that the current schema has, and no value has shown. A JSON Schema gives
   * types only to these, since it rarely says as much as the values.
   */
  async declareRest(): Promise<void> {
    const { key, value } = this.schemas;
    if (this.#hasValues && !this.#hasJsonSchema) return;
    if (!this.#hasValues && key !== undefined && this.key === NULL) {
      this.isOnlyDeclared = this.hasEncodedKeys = true;
      this.key = await declaredType(key);
    }
    if (value === undefined) return;
    const declared = await declaredType(value);
    if (!this.#hasValues) this.isOnlyDeclared = this.isDecoded = true;
    if (declared.kind === 'struct') {
      for (const [name, type] of declared.fields) this.#change(name, (old) => (old === NULL ? type : old), undefined);
    } else if (!this.#hasValues) {
      this.hasEncodedScalars = true;
      this.value = declared;
    }
    this.#limitParts();
  }

  /** Widens the type of a value that fits it in JavaScript but not in the engine, such as the integer 1.0. */
  widen({ root, path }: Check): void {
    const wider = (type: FieldType): FieldType => {
      if (type.kind === 'integer') return commonType(type, DOUBLE);
      if (
        type.kind === 'double' &&
        type.isLarge !== true &&
        type.isRounded !== true &&
        (root === 'key' || this.isDecoded)
      )
        return { ...type, isLarge: true };
      // The engine accepts more as JSON than the decoder does, and uses the first of two fields with the same name.
      return root === 'key' || this.isDecoded ? MIXED : type;
    };
    const [field, ...rest] = path;
    const old = this.fields.get(field ?? '') ?? NULL;
    if (root === 'key') this.key = withPart(this.key, path, wider);
    else if (typeof field === 'string' && this.fields.has(field)) {
      let isChanged = false;
      const type = withPart(old, rest, (part) => {
        isChanged = wider(part) !== part;
        return wider(part);
      });
      this.fields.set(field, type);
      if (!isChanged) this.isDecoded = true;
    } else if (!this.isDecoded) this.isDecoded = true;
    else if (this.value.kind !== 'null' && this.value !== MIXED) this.value = withPart(this.value, path, wider);
    else this.hasMoreFields = true;
  }

  async #learnKey(record: KafkaRecord): Promise<void> {
    if (!isUtf8(record.key!)) this.#set('keyType', 'BLOB');
    const decoded = await this.#decoder.key(record, this.format);
    if (!hasValue(decoded)) return;
    if (isEncoded(decoded)) this.#set('hasEncodedKeys', true);
    const declared = await this.#newDeclaration('key', record, decoded);
    this.#set('key', fitValue(commonType(this.key, declared), decoded.value));
  }

  async #learnValue(record: KafkaRecord, wanted: ReadonlySet<string> | undefined): Promise<void> {
    if (!isUtf8(record.value!)) this.#set('valueType', 'BLOB');
    const decoded = await this.#decoder.value(record, this.format);
    if (decoded.format !== 'json') this.#set('isDecoded', true);
    if (!hasValue(decoded)) return;
    this.#hasValues = true;
    this.#hasJsonSchema ||= decoded.format === 'json-schema';
    const { value } = decoded;
    const declared = await this.#newDeclaration('value', record, decoded);
    if (declared.kind === 'struct')
      for (const [name, type] of declared.fields) this.#change(name, (old) => commonType(old, type), wanted);
    if (isObject(value)) {
      for (const [name, each] of Object.entries(withEpochTimes(value, this.timeFields)))
        this.#change(name, (old) => fitValue(old, each), wanted);
      if (this.value.kind !== 'null') this.#set('value', MIXED);
    } else {
      if (isEncoded(decoded) && value !== null) this.#set('hasEncodedScalars', true);
      this.#set('value', this.fields.size > 0 ? MIXED : fitValue(commonType(this.value, declared), value));
    }
  }

  /** The type that the current schema and that of a key or value declare, the first time that one is seen. */
  async #newDeclaration(root: Check['root'], record: KafkaRecord, decoded: Decoded): Promise<FieldType> {
    const { format, schemaId, type, declared } = decoded;
    if (declared !== undefined) {
      if (this.#connectTypes[root].has(declared)) return NULL;
      this.#connectTypes[root].add(declared);
      return fieldTypeOf(declared);
    }
    const name = `${root} ${schemaId} ${type}`;
    if (schemaId === null || format === 'json-schema' || this.#declared.has(name)) return NULL;
    const own = await this.#decoder.typeOf(record, root, type);
    const current = this.schemas[root];
    // In Connect's format, the types that the schema declares may have other meanings.
    const isFollowed = this.format === undefined && current?.type.toLowerCase() === format;
    const newest = isFollowed ? await declaredType(current, type) : NULL;
    this.#declared.add(name);
    const written = own === undefined ? NULL : fieldTypeOf(own);
    // The columns of a table are in the order of the current schema, and more than a struct may have.
    if (newest.kind !== 'struct' || written.kind !== 'struct' || root === 'key')
      return newest.kind === written.kind ? commonType(newest, written) : written;
    const fields = new Map(newest.fields);
    for (const [field, each] of written.fields) fields.set(field, commonType(fields.get(field) ?? NULL, each));
    return { kind: 'struct', fields };
  }

  #change(name: string, change: (old: FieldType) => FieldType, wanted: ReadonlySet<string> | undefined): void {
    const old = this.fields.get(name);
    const hasRoom = (): boolean => this.fields.size < FIELDS_MAX || wanted?.has(name.toLowerCase()) === true;
    if (old === undefined && !(hasRoom() && isPossibleName(name))) {
      this.#set('hasMoreFields', true);
      return;
    }
    const type = change(old ?? NULL);
    if (type === old) return;
    this.fields.set(name, type);
    this.version++;
  }

  #set<Name extends keyof TopicTable>(name: Name, value: this[Name]): void {
    if (this[name] === value) return;
    this[name] = value;
    this.version++;
  }
}

export function hasValue({ format }: Decoded): boolean {
  return format !== 'binary' && format !== 'null';
}

function isEncoded({ format }: Decoded): boolean {
  return format !== 'json' && format !== 'text' && format !== 'empty';
}
