import type { StoredSchema } from '../../../schemas/index.ts';
import { type AvroType, avroType, type MessageField, type MessageType, protobufTypes } from '../../../schemas/index.ts';

/** Maximum depth of a sample. Schemas can be recursive, and can use a type many times. */
const DEPTH_MAX = 6;
const VALUES_MAX = 500;
const TIME = '2026-01-31T12:00:00Z';
const LOGICAL = {
  date: TIME.slice(0, 10),
  time: TIME.slice(11, -1),
  timestamp: TIME,
  'local-timestamp': TIME.slice(0, -1),
  decimal: 0,
  'big-decimal': 0,
  uuid: '00000000-0000-4000-8000-000000000000',
  duration: { months: 0, days: 0, millis: 0 },
};
const FORMATS: Readonly<Record<string, string>> = { 'date-time': TIME, date: LOGICAL.date, uuid: LOGICAL.uuid };

// biome-ignore lint/suspicious/noExplicitAny: any JSON
type JsonSchema = any;

/** A sample value for a schema, as a template for a new record. Ignores constraints such as patterns. */
export async function sampleValue({ type, schema, references }: StoredSchema): Promise<unknown> {
  if (type === 'AVRO') return new Sample().avro(await avroType(schema, references), 0);
  if (type === 'JSON') return new Sample().json(JSON.parse(schema), JSON.parse(schema), 0);
  const message = (await protobufTypes(schema, references)).at([0]);
  return message === undefined ? {} : new Sample().message(message, 0);
}

class Sample {
  #valuesLeft = VALUES_MAX;

  avro(type: AvroType, depth: number): unknown {
    if (--this.#valuesLeft < 0) return null;
    if ('logical' in type && type.logical !== undefined) return LOGICAL[type.logical.kind];
    const isDeep = depth >= DEPTH_MAX;
    switch (type.kind) {
      case 'record':
        return Object.fromEntries(type.fields.map(({ name, type }) => [name, this.avro(type, depth + 1)]));
      case 'union': {
        const branch = type.branches.find(({ kind }) => (kind === 'null') === isDeep) ?? type.branches[0];
        return branch === undefined ? null : this.avro(branch, depth);
      }
      case 'array':
        return isDeep ? [] : [this.avro(type.items, depth + 1)];
      case 'map':
        return isDeep ? {} : { key: this.avro(type.values, depth + 1) };
      case 'enum':
        return type.symbols[0];
      case 'fixed':
        return Buffer.alloc(Math.min(type.size, VALUES_MAX)).toString('base64');
      case 'null':
        return null;
      default:
        return type.kind === 'boolean' ? false : type.kind === 'string' || type.kind === 'bytes' ? '' : 0;
    }
  }

  /** Fields that can be absent are null, since only one member of a `oneof` may be set. */
  message({ fields }: MessageType, depth: number): object {
    const entries = fields.map((field) => {
      if (field.keyType !== undefined) return [field.name, {}];
      if (field.hasPresence || --this.#valuesLeft < 0 || depth >= DEPTH_MAX) return [field.name, null];
      const value = this.#protobufValue(field, depth);
      return [field.name, field.isRepeated ? [value].filter((each) => each !== undefined) : value];
    });
    return Object.fromEntries(entries);
  }

  #protobufValue({ type, message, symbols }: MessageField, depth: number): unknown {
    if (type === 'message')
      return message().name.startsWith('google.') ? undefined : this.message(message(), depth + 1);
    if (type === 'enum') return [...symbols.values()][0];
    return type === 'bool' ? false : type === 'string' || type === 'bytes' ? '' : 0;
  }

  json(schema: JsonSchema, root: JsonSchema, depth: number): unknown {
    if (typeof schema !== 'object' || schema === null || --this.#valuesLeft < 0 || depth > DEPTH_MAX) return null;
    const given = [schema.const, schema.examples?.[0], schema.default, schema.enum?.[0]].find(
      (each) => each !== undefined,
    );
    if (given !== undefined) return given;
    const path = /^#(\/.*)?$/.test(schema.$ref) ? (schema.$ref as string).split('/').slice(1) : undefined;
    const other = path?.reduce((at, name) => at?.[name], root) ?? (schema.oneOf ?? schema.anyOf)?.[0];
    if (other !== undefined) return this.json(other, root, depth + 1);
    const type = [schema.type].flat().find((each) => each !== 'null') ?? (schema.properties && 'object');
    if (type === 'array') return [this.json(schema.items, root, depth + 1)].filter((each) => each !== null);
    if (type === 'string') return FORMATS[schema.format] ?? '';
    if (type === 'integer' || type === 'number') return schema.minimum ?? 0;
    if (type !== 'object') return type === 'boolean' ? false : null;
    const properties = Object.entries(schema.properties ?? {});
    return Object.fromEntries(properties.map(([name, each]) => [name, this.json(each, root, depth + 1)]));
  }
}
