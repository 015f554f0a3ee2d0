import type { StoredSchema } from '../../../schemas/index.ts';
import {
  type AvroType,
  avroType,
  InvalidSchemaError,
  type MessageField,
  type MessageType,
  protobufTypes,
} from '../../../schemas/index.ts';
import {
  BOOLEAN,
  commonType,
  DATE,
  DEPTH_MAX,
  DOUBLE,
  decimalType,
  type FieldType,
  INTEGER,
  LOCAL_TIMESTAMP,
  NULL,
  objectType,
  TIMESTAMP,
} from './field-type.ts';
import { jsonSchemaType } from './json-schema.ts';

/** Maximum number of fields visited in a schema, which can reuse a type many times. Further ones are typed by value. */
const FIELDS_MAX = 2_000;
/** Maximum depth to which a recursive type is expanded. */
const RECURSIONS_MAX = 3;
/** Well-known types, whose decoded values differ from their declared fields. */
const WELL_KNOWN = /^(google\.(protobuf|type)|confluent\.type)\./;
const WRAPPER = /^google\.protobuf\.(Double|Float|U?Int\d\d|Bool)Value$/;

/**
 * Derives the type from a schema, since values do not always show it: 1.0 is not an integer, and 0.10 not a double.
 * Strings are typed by their values, since they may be times. `name` selects a Protobuf message other than the first.
 */
export async function declaredType({ type, schema, references }: StoredSchema, name?: string): Promise<FieldType> {
  try {
    if (type === 'AVRO') return fieldTypeOf(await avroType(schema, references));
    if (type === 'JSON') return jsonSchemaType(schema, references);
    const types = await protobufTypes(schema, references);
    const message = name === undefined ? types.at([0]) : types.find(name);
    return message === undefined ? NULL : fieldTypeOf(message);
  } catch (error) {
    // Decoding reports an invalid schema.
    if (error instanceof InvalidSchemaError || error instanceof SyntaxError) return NULL;
    throw error;
  }
}

export function fieldTypeOf(type: AvroType | MessageType): FieldType {
  return 'kind' in type ? new Walk().avro(type, 0) : new Walk().message(type, 0);
}

class Walk {
  readonly #around: string[] = [];
  #fieldsLeft = FIELDS_MAX;

  avro(type: AvroType, depth: number): FieldType {
    if (depth > DEPTH_MAX) return NULL;
    switch (type.kind) {
      case 'record': {
        const fields = type.fields.filter((field) => !('change' in field && field.change === 'dropped'));
        return this.#record(type.fullName, fields, depth, (field) => this.avro(field.type, depth + 1));
      }
      case 'array':
        return { kind: 'list', item: this.avro(type.items, depth + 1) };
      case 'map':
        return { kind: 'map', item: this.avro(type.values, depth + 1) };
      case 'union': {
        // Infer a union of unrelated types from the values, since often only one member is used.
        const common = type.branches.map((each) => this.avro(each, depth)).reduce(commonType, NULL);
        return common.kind === 'text' || common.kind === 'json' ? NULL : common;
      }
      case 'enum':
        return NULL;
      default:
        return avroScalar(type);
    }
  }

  message(type: MessageType, depth: number): FieldType {
    if (depth > DEPTH_MAX) return NULL;
    if (type.name === 'google.protobuf.Timestamp') return TIMESTAMP;
    if (WRAPPER.test(type.name)) return this.#protobufValue(type.fields[0]!, depth);
    if (WELL_KNOWN.test(type.name)) return NULL;
    return this.#record(type.name, type.fields, depth, (field) => {
      const kind = field.keyType !== undefined ? 'map' : field.isRepeated ? 'list' : undefined;
      if (kind === undefined) return this.#protobufValue(field, depth + 1);
      return depth < DEPTH_MAX ? { kind, item: this.#protobufValue(field, depth + 2) } : NULL;
    });
  }

  #protobufValue({ type, message }: MessageField, depth: number): FieldType {
    if (type === 'message') return this.message(message(), depth);
    if (type === 'double' || type === 'float') return DOUBLE;
    if (type === 'bool') return BOOLEAN;
    return /(32|64)$/.test(type) ? INTEGER : NULL;
  }

  #record<Field extends { readonly name: string }>(
    name: string,
    fields: readonly Field[],
    depth: number,
    typeOf: (field: Field) => FieldType,
  ): FieldType {
    const recursions = this.#around.filter((each) => each === name).length;
    if (recursions >= RECURSIONS_MAX || this.#fieldsLeft <= 0) return NULL;
    this.#fieldsLeft -= fields.length;
    this.#around.push(name);
    const types = new Map(fields.map((field) => [field.name, typeOf(field)]));
    this.#around.pop();
    // The table limits its own columns.
    return depth === 0 ? { kind: 'struct', fields: types } : objectType(types);
  }
}

function avroScalar(
  type: Exclude<AvroType, { readonly kind: 'record' | 'array' | 'map' | 'union' | 'enum' }>,
): FieldType {
  const { kind, logical } = type;
  if (logical?.kind === 'date') return DATE;
  if (logical?.kind === 'timestamp') return TIMESTAMP;
  if (logical?.kind === 'local-timestamp') return LOCAL_TIMESTAMP;
  if (logical?.kind === 'decimal') {
    const declared = decimalType(logical.precision! - logical.scale, logical.scale);
    // Infer an oversized decimal's digits from the values, which rarely use the full precision.
    return declared.kind === 'decimal' ? declared : decimalType(0, 0);
  }
  if (logical !== undefined) return NULL;
  if (kind === 'int' || kind === 'long') return 'promotedTo' in type ? DOUBLE : INTEGER;
  if (kind === 'float' || kind === 'double') return DOUBLE;
  return kind === 'boolean' ? BOOLEAN : NULL;
}
