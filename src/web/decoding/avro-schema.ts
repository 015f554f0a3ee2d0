import type { StoredSchema } from '../api/index.ts';
import { parseJson } from './json.ts';

/** What an Avro type's bytes mean beyond the type itself. `units` is that of times, per second. */
export interface Logical {
  readonly kind: 'date' | 'time' | 'timestamp' | 'local-timestamp' | 'decimal' | 'uuid' | 'duration';
  readonly units: number;
  readonly scale: number;
}

export interface AvroField {
  readonly name: string;
  readonly type: AvroType;
  /** As JSON; undefined if there is none. */
  readonly fallback: unknown;
}

type Primitive = 'null' | 'boolean' | 'int' | 'long' | 'float' | 'double' | 'bytes' | 'string';

/** A type of an Avro schema. Names are resolved: a type that contains itself is a cycle of objects. */
export type AvroType =
  | { readonly kind: Primitive; readonly logical?: Logical | undefined }
  | { readonly kind: 'fixed'; readonly name: string; readonly size: number; readonly logical?: Logical | undefined }
  | { readonly kind: 'enum'; readonly name: string; readonly symbols: readonly string[] }
  | { readonly kind: 'record'; readonly name: string; readonly fields: readonly AvroField[] }
  | { readonly kind: 'array' | 'map'; readonly items: AvroType }
  | { readonly kind: 'union'; readonly types: readonly AvroType[] };

const PRIMITIVES = new Set<unknown>(['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']);
const FIXED_BYTES_MAX = 16 * 1024 * 1024;
const UNITS: Readonly<Record<string, number>> = { millis: 1_000, micros: 1_000_000, nanos: 1_000_000_000 };

type Json = Readonly<Record<string, unknown>>;

/** Reads a schema and those that it names. Throws an error that says what is wrong with it. */
export function parseAvroSchema({ schema, references }: Pick<StoredSchema, 'schema' | 'references'>): AvroType {
  return new SchemaParser(references).type(parseJson(schema), '');
}

class SchemaParser {
  readonly #types = new Map<string, AvroType>();
  readonly #references: StoredSchema['references'][number][];

  constructor(references: StoredSchema['references']) {
    this.#references = [...references];
  }

  type(schema: unknown, namespace: string): AvroType {
    if (typeof schema === 'string')
      return PRIMITIVES.has(schema) ? { kind: schema as Primitive } : this.#named(schema, namespace);
    if (Array.isArray(schema)) return { kind: 'union', types: schema.map((each) => this.type(each, namespace)) };
    if (typeof schema !== 'object' || schema === null) throw new Error(`${String(schema)} is no Avro type`);
    const json = schema as Json;
    switch (json['type']) {
      case 'record':
      case 'error':
        return this.#record(json, namespace);
      case 'enum':
        return this.#add(json, namespace, (name) => ({
          kind: 'enum',
          name,
          symbols: list(json, 'symbols').map(String),
        }));
      case 'fixed': {
        const size = Number(json['size']);
        if (!(Number.isInteger(size) && size >= 0 && size <= FIXED_BYTES_MAX))
          throw new Error('a fixed type has no valid size');
        return this.#add(json, namespace, (name) => ({ kind: 'fixed', name, size, logical: logicalOf(json) }));
      }
      case 'array':
        return { kind: 'array', items: this.type(json['items'], namespace) };
      case 'map':
        return { kind: 'map', items: this.type(json['values'], namespace) };
      default: {
        const type = this.type(json['type'], namespace);
        const logical = logicalOf(json);
        return PRIMITIVES.has(type.kind) && logical !== undefined ? ({ ...type, logical } as AvroType) : type;
      }
    }
  }

  #record(json: Json, namespace: string): AvroType {
    const fields: AvroField[] = [];
    const record = this.#add(json, namespace, (name) => ({ kind: 'record', name, fields }));
    const inner = namespaceOf((record as { readonly name: string }).name);
    for (const each of list(json, 'fields') as Json[]) {
      fields.push({ name: String(each['name']), type: this.type(each['type'], inner), fallback: each['default'] });
    }
    return record;
  }

  #add(json: Json, namespace: string, make: (name: string) => AvroType): AvroType {
    const name = json['name'];
    if (typeof name !== 'string') throw new Error(`a type of the kind ${json['type']} has no name`);
    const own = typeof json['namespace'] === 'string' ? json['namespace'] : namespace;
    const fullName = qualified(name, own);
    const type = make(fullName);
    this.#types.set(fullName, type);
    return type;
  }

  #named(name: string, namespace: string): AvroType {
    const names = [qualified(name, namespace), name];
    for (;;) {
      const known = names.map((each) => this.#types.get(each)).find((each) => each !== undefined);
      if (known !== undefined) return known;
      // The name of a reference is that of its type, as a rule; otherwise one of the others has it.
      const index = Math.max(
        0,
        this.#references.findIndex((each) => names.includes(each.name)),
      );
      const [reference] = this.#references.splice(index, 1);
      if (reference === undefined) throw new Error(`the schema does not define the type ${names[0]}`);
      this.type(parseJson(reference.schema), '');
    }
  }
}

function list(json: Json, name: string): unknown[] {
  const value = json[name];
  if (!Array.isArray(value)) throw new Error(`the ${json['type']} ${String(json['name'])} has no ${name}`);
  return value;
}

function qualified(name: string, namespace: string): string {
  return name.includes('.') || namespace === '' ? name : `${namespace}.${name}`;
}

function namespaceOf(name: string): string {
  return name.slice(0, Math.max(0, name.lastIndexOf('.')));
}

/** Unknown logical types, and those on a type where they mean nothing, are ignored, as Avro's specification asks. */
function logicalOf(json: Json): Logical | undefined {
  const name = String(json['logicalType']);
  const type = json['type'];
  const [, kind, unit = ''] = /^(timestamp|local-timestamp|time)-(millis|micros|nanos)$/.exec(name) ?? [];
  if (kind !== undefined && (type === 'long' || type === 'int'))
    return { kind: kind as Logical['kind'], units: UNITS[unit]!, scale: 0 };
  const scale = Number(json['scale'] ?? 0);
  const fits =
    (name === 'date' && type === 'int') ||
    (name === 'decimal' &&
      (type === 'bytes' || type === 'fixed') &&
      Number.isInteger(scale) &&
      scale >= 0 &&
      scale <= 1_000) ||
    (name === 'uuid' && (type === 'string' || (type === 'fixed' && json['size'] === 16))) ||
    (name === 'duration' && type === 'fixed' && json['size'] === 12);
  return fits ? { kind: name as Logical['kind'], units: 1, scale } : undefined;
}
