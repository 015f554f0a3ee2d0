import { isObject } from '../../../decoding/index.ts';
import {
  type AvroType,
  avroType,
  type Logical,
  type MessageField,
  type MessageType,
  protobufTypes,
  type StoredSchema,
} from '../../../schemas/index.ts';
import { DECIMAL_DIGITS, decimal, type Primitive } from '../format/schema.ts';
import { ANY_DECIMAL, common, DEPTH_MAX, type Shape } from './shape.ts';

/** Maximum number of types visited in a schema, which can use one many times. Further ones become JSON text. */
const VISITS_MAX = 5_000;
const NANOS_PER_SECOND = 1_000_000_000;

const PROTOBUF_SCALARS: Readonly<Record<string, Primitive>> = {
  double: 'double',
  float: 'double',
  bool: 'boolean',
  bytes: 'binary',
  string: 'string',
  enum: 'string',
  uint64: decimal(0),
  fixed64: decimal(0),
};

/** Messages that are not decoded as their fields. */
const PROTOBUF_KNOWN: ReadonlyMap<string, Primitive> = new Map([
  ['confluent.type.Decimal', ANY_DECIMAL],
  ['google.protobuf.Timestamp', 'timestamptz'],
  ...['Any', 'Duration', 'FieldMask', 'ListValue', 'Struct', 'Value'].map(
    (name) => [`google.protobuf.${name}`, 'string'] as const,
  ),
]);
const PROTOBUF_WRAPPER = /^google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/;

const JSON_SCALARS: Readonly<Record<string, Primitive>> = { boolean: 'boolean', integer: 'long', number: 'double' };

/** The shape of a schema's values, as they are decoded. `name` selects a Protobuf message. */
export async function declaredShape({ type, schema, references }: StoredSchema, name = ''): Promise<Shape> {
  const walk = new Walk();
  if (type === 'AVRO') return avroShape(await avroType(schema, references));
  if (type === 'PROTOBUF') {
    const message = (await protobufTypes(schema, references)).find(name);
    return message && walk.message(message);
  }
  const root = JSON.parse(schema) as unknown;
  return walk.json(root, root, new Map(references.map((each) => [each.name, JSON.parse(each.schema)])));
}

export function avroShape(type: AvroType): Shape {
  return new Walk().avro(type);
}

class Walk {
  readonly #around: unknown[] = [];
  #visitsLeft = VISITS_MAX;

  avro(type: AvroType): Shape {
    switch (type.kind) {
      case 'null':
        return undefined;
      case 'record':
        return this.#within(type, () => this.#struct(type.fields.map((each) => [each.name, this.avro(each.type)])));
      case 'array':
        return this.#within(type, () => ({ kind: 'list', item: this.avro(type.items) ?? 'string' }));
      case 'map':
        return this.#within(type, () => ({ kind: 'map', item: this.avro(type.values) ?? 'string' }));
      case 'union':
        return type.branches.map((each) => this.avro(each)).reduce(common, undefined);
      case 'enum':
        return 'string';
      default:
        if (type.logical !== undefined) return this.#logical(type.logical);
        if (type.kind === 'int' || type.kind === 'long') return 'long';
        if (type.kind === 'float' || type.kind === 'double') return 'double';
        return type.kind === 'bytes' || type.kind === 'fixed' ? 'binary' : type.kind;
    }
  }

  message(type: MessageType): Shape {
    if (PROTOBUF_WRAPPER.test(type.name)) return this.#protobufValue(type.fields[0]!);
    const fieldShape = (field: MessageField): Shape => {
      const item = this.#protobufValue(field);
      if (field.keyType !== undefined) return { kind: 'map', item };
      return field.isRepeated ? { kind: 'list', item } : item;
    };
    return (
      PROTOBUF_KNOWN.get(type.name) ??
      this.#within(type, () => this.#struct(type.fields.map((field) => [field.name, fieldShape(field)])))
    );
  }

  /** What a JSON Schema leaves open is undefined, and inferred from the values. */
  json(schema: unknown, root: unknown, files: ReadonlyMap<string, unknown>): Shape {
    if (!isObject(schema)) return undefined;
    return this.#within(schema, () => {
      const inner = (part: unknown): Shape => this.json(part, root, files);
      const { $ref, properties, additionalProperties, items, format } = schema;
      const shapes = ['allOf', 'anyOf', 'oneOf'].flatMap((keyword) => [schema[keyword]].flat().map(inner));
      if (typeof $ref === 'string') {
        const [file = '', pointer = ''] = $ref.split('#');
        const document = file === '' ? root : files.get(file);
        shapes.push(this.json(pointedAt(document, pointer), document, files));
      }
      if (isObject(properties)) {
        const fields = new Map(Object.entries(properties).map(([name, each]) => [name, inner(each)]));
        shapes.push({ kind: 'struct', fields, isDeclared: true });
      } else if (isObject(additionalProperties)) shapes.push({ kind: 'map', item: inner(additionalProperties) });
      if (isObject(items) && schema['prefixItems'] === undefined) shapes.push({ kind: 'list', item: inner(items) });
      const text = format === 'date-time' ? 'timestamptz' : format === 'date' ? 'date' : 'string';
      for (const type of [schema['type']].flat()) shapes.push(type === 'string' ? text : JSON_SCALARS[String(type)]);
      return shapes.reduce(common, undefined);
    });
  }

  #logical({ kind, units, scale, precision = 0 }: Logical): Shape {
    switch (kind) {
      case 'timestamp':
      case 'local-timestamp':
        // Format version 2 has no nanoseconds; the text keeps them.
        return units === NANOS_PER_SECOND ? 'string' : kind === 'timestamp' ? 'timestamptz' : 'timestamp';
      case 'decimal':
        return precision > DECIMAL_DIGITS ? 'string' : decimal(scale);
      case 'big-decimal':
        return ANY_DECIMAL;
      case 'duration':
        return this.#struct(['months', 'days', 'millis'].map((name) => [name, 'long']));
      // Spark refuses every table that has a column of the type `time`.
      case 'time':
      case 'uuid':
        return 'string';
      default:
        return kind;
    }
  }

  #protobufValue({ type, message }: MessageField): Shape {
    return type === 'message' ? this.message(message()) : (PROTOBUF_SCALARS[type] ?? 'long');
  }

  #struct(fields: readonly (readonly [string, Shape])[]): Shape {
    // Parquet has no group without fields.
    if (fields.every(([, shape]) => shape === undefined) && this.#around.length > 1) return 'string';
    return { kind: 'struct', fields: new Map(fields), isDeclared: true };
  }

  /** A type becomes JSON text where it contains itself, and beyond the limits. */
  #within(type: unknown, shape: () => Shape): Shape {
    if (this.#around.includes(type) || this.#around.length > DEPTH_MAX || this.#visitsLeft-- <= 0) return 'string';
    this.#around.push(type);
    const found = shape();
    this.#around.pop();
    return found;
  }
}

/** Follows a JSON pointer. Undefined for an anchor. */
function pointedAt(document: unknown, pointer: string): unknown {
  if (pointer !== '' && !pointer.startsWith('/')) return undefined;
  const names = pointer.split('/').slice(1);
  return names.reduce(
    (part, name) => (part as Record<string, unknown> | undefined)?.[name.replaceAll('~1', '/').replaceAll('~0', '~')],
    document,
  );
}
