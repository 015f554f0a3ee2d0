// What a schema says about its decoded values, in one form for all formats. SQL and Iceberg derive their columns from it.
import type { Logical } from './avro/logical.ts';
import type { AvroType } from './avro/types.ts';
import { InvalidSchemaError } from './errors.ts';
import type { Documents } from './json/document.ts';
import { isObject, type JsonObject } from './json-text.ts';
import type { MessageField, MessageType } from './protobuf/message-types.ts';

export type Outline =
  /** Null, or left open by a JSON Schema. */
  | { readonly kind: 'unknown' }
  /** Anything that has no fixed fields, such as Protobuf's Any, and what is beyond the limits of the walk. */
  | { readonly kind: 'opaque' }
  /** `unsigned` has 64 bits, and `any-decimal` no fixed scale. */
  | { readonly kind: 'boolean' | 'integer' | 'unsigned' | 'double' | 'any-decimal' | 'string' | 'bytes' | 'date' }
  | { readonly kind: 'decimal'; readonly precision: number; readonly scale: number }
  /** `countsNanos`: the unit of the values is the nanosecond. */
  | { readonly kind: 'timestamp'; readonly isLocal: boolean; readonly countsNanos: boolean }
  | { readonly kind: 'struct'; readonly fields: ReadonlyMap<string, Outline> }
  | { readonly kind: 'list' | 'map'; readonly item: Outline }
  | { readonly kind: 'union'; readonly branches: readonly Outline[] };

export interface OutlineLimits {
  /** Maximum nesting of structs, lists and maps. */
  readonly depthMax: number;
  /** How often a record or message is expanded on one path. A part of a JSON Schema is expanded once. */
  readonly recursionsMax: number;
  /** Fields and subschemas that are visited, since a schema can use one type many times. */
  readonly partsMax: number;
}

const UNKNOWN: Outline = { kind: 'unknown' };
const OPAQUE: Outline = { kind: 'opaque' };
const INSTANT: Outline = { kind: 'timestamp', isLocal: false, countsNanos: false };
const NANOS_PER_SECOND = 1_000_000_000;

/** By the names of Avro, Protobuf and JSON Schema. Protobuf's other types are integers. */
const SCALARS: ReadonlyMap<unknown, Outline> = new Map(
  (
    [
      ['boolean', ['boolean', 'bool']],
      ['integer', ['int', 'long', 'integer']],
      ['unsigned', ['uint64', 'fixed64']],
      ['double', ['float', 'double', 'number']],
      ['string', ['string', 'enum']],
      ['bytes', ['bytes', 'fixed']],
    ] as const
  ).flatMap(([kind, names]) => names.map((name) => [name, { kind }] as const)),
);
const JSON_FORMATS = new Map<unknown, Outline>([
  ['date-time', INSTANT],
  ['date', { kind: 'date' }],
]);
/** Messages that are not decoded as their fields. */
const WELL_KNOWN = new Map<string, Outline>([
  ['confluent.type.Decimal', { kind: 'any-decimal' }],
  ['google.protobuf.Timestamp', INSTANT],
  ...['Any', 'Duration', 'FieldMask', 'ListValue', 'Struct', 'Value'].map(
    (name) => [`google.protobuf.${name}`, OPAQUE] as const,
  ),
]);
const WRAPPER = /^google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/;

export function outlineOf(type: AvroType | MessageType, limits: OutlineLimits): Outline {
  return 'kind' in type ? new Walk(limits).avro(type, 0) : new Walk(limits).message(type, 0);
}

export function jsonOutline(root: unknown, documents: Documents, limits: OutlineLimits): Outline {
  return new Walk(limits).json(root, documents, 0);
}

class Walk {
  readonly #limits: OutlineLimits;
  /** The names of records and messages, or the subschemas, that are being visited. */
  readonly #around: unknown[] = [];
  #partsLeft: number;

  constructor(limits: OutlineLimits) {
    this.#limits = limits;
    this.#partsLeft = limits.partsMax;
  }

  /** A type may be resolved for a reader's schema, which drops fields and promotes numbers. */
  avro(type: AvroType, depth: number): Outline {
    switch (type.kind) {
      case 'record': {
        const fields = type.fields.filter((field) => !('change' in field && field.change === 'dropped'));
        return this.#record(type.fullName, fields, depth, (field) => this.avro(field.type, depth + 1));
      }
      case 'array':
        return this.#items('list', depth, () => this.avro(type.items, depth + 1));
      case 'map':
        return this.#items('map', depth, () => this.avro(type.values, depth + 1));
      case 'union':
        return { kind: 'union', branches: type.branches.map((each) => this.avro(each, depth)) };
      default:
        if ('logical' in type && type.logical !== undefined) return logicalOutline(type.logical);
        return SCALARS.get('promotedTo' in type ? type.promotedTo : type.kind) ?? UNKNOWN;
    }
  }

  message(type: MessageType, depth: number): Outline {
    if (WRAPPER.test(type.name)) return this.#protobufValue(type.fields[0]!, depth);
    return (
      WELL_KNOWN.get(type.name) ??
      this.#record(type.name, type.fields, depth, (field) => {
        const kind = field.keyType !== undefined ? 'map' : field.isRepeated ? 'list' : undefined;
        if (kind === undefined) return this.#protobufValue(field, depth + 1);
        return this.#items(kind, depth + 1, () => this.#protobufValue(field, depth + 2));
      })
    );
  }

  json(schema: unknown, documents: Documents, depth: number): Outline {
    if (!isObject(schema)) return UNKNOWN;
    if (this.#around.includes(schema) || this.#partsLeft-- <= 0) return OPAQUE;
    this.#around.push(schema);
    const { properties, additionalProperties, items, format } = schema;
    const others = ['allOf', 'anyOf', 'oneOf'].flatMap((keyword) => schema[keyword] ?? []);
    const branches = [...others, referenced(schema, documents)].map((each) => this.json(each, documents, depth));
    const inner = (part: unknown): Outline => this.json(part, documents, depth + 1);
    if (isObject(properties)) {
      const fields = () => new Map(Object.entries(properties).map(([name, each]) => [name, inner(each)]));
      branches.push(depth > this.#limits.depthMax ? OPAQUE : { kind: 'struct', fields: fields() });
    } else if (isObject(additionalProperties))
      branches.push(this.#items('map', depth, () => inner(additionalProperties)));
    if (isObject(items) && schema['prefixItems'] === undefined)
      branches.push(this.#items('list', depth, () => inner(items)));
    const formatted = JSON_FORMATS.get(format);
    for (const type of [schema['type'] ?? (formatted && 'string')].flat())
      branches.push((type === 'string' ? formatted : undefined) ?? SCALARS.get(type) ?? UNKNOWN);
    this.#around.pop();
    return { kind: 'union', branches };
  }

  #protobufValue({ type, message }: MessageField, depth: number): Outline {
    return type === 'message' ? this.message(message(), depth) : (SCALARS.get(type) ?? { kind: 'integer' });
  }

  #items(kind: 'list' | 'map', depth: number, item: () => Outline): Outline {
    return depth > this.#limits.depthMax ? OPAQUE : { kind, item: item() };
  }

  #record<Field extends { readonly name: string }>(
    name: string,
    fields: readonly Field[],
    depth: number,
    outlineOfField: (field: Field) => Outline,
  ): Outline {
    const { depthMax, recursionsMax } = this.#limits;
    const recursions = this.#around.filter((each) => each === name).length;
    if (depth > depthMax || recursions >= recursionsMax || this.#partsLeft <= 0) return OPAQUE;
    this.#partsLeft -= fields.length;
    this.#around.push(name);
    const outlines = new Map(fields.map((field) => [field.name, outlineOfField(field)]));
    this.#around.pop();
    return { kind: 'struct', fields: outlines };
  }
}

/** Undefined without a reference, and for one that leads nowhere: other registries have stored such schemas. */
function referenced(schema: JsonObject, documents: Documents): unknown {
  try {
    return typeof schema['$ref'] === 'string' ? documents.resolve(schema, schema['$ref']) : undefined;
  } catch (error) {
    if (error instanceof InvalidSchemaError) return undefined;
    throw error;
  }
}

function logicalOutline({ kind, units, scale, precision = 0 }: Logical): Outline {
  switch (kind) {
    case 'timestamp':
    case 'local-timestamp':
      return { kind: 'timestamp', isLocal: kind !== 'timestamp', countsNanos: units === NANOS_PER_SECOND };
    case 'decimal':
      return { kind, precision, scale };
    case 'big-decimal':
      return { kind: 'any-decimal' };
    case 'duration':
      return {
        kind: 'struct',
        fields: new Map(['months', 'days', 'millis'].map((name) => [name, { kind: 'integer' }])),
      };
    // A time of day is text too: Spark refuses every table that has a column of the type `time`.
    default:
      return { kind: kind === 'date' ? kind : 'string' };
  }
}
