import type { AvroType } from './avro/types.ts';
import { InvalidSchemaError } from './errors.ts';
import { jsonOutline, type Outline, type OutlineLimits, outlineOf } from './outline.ts';
import type { ProtobufTypes } from './protobuf/message-types.ts';
import type { SchemaType, StoredSchema } from './source.ts';
import type { NamedText, ParsedSchema } from './types.ts';

export { fitsDefault as fitsAvroDefault } from './avro/defaults.ts';
export type { Logical } from './avro/logical.ts';
export {
  type AvroType,
  isNameMatch as isAvroNameMatch,
  isPromotion as isAvroPromotion,
  nameOf as avroName,
} from './avro/types.ts';
export { InvalidSchemaError, RegistryError } from './errors.ts';
export { compilePattern } from './json/pattern.ts';
export { type Outline, type OutlineLimits, outlineOf } from './outline.ts';
export type { MessageField, MessageType, ProtobufTypes } from './protobuf/message-types.ts';
export {
  isKeySubject,
  remoteSchemas,
  type SchemaMethods,
  type SchemaSource,
  type SchemaType,
  type StoredSchema,
  schemaMethods,
} from './source.ts';
export type { NamedText, ParsedSchema, Policy, Problem, Tagged } from './types.ts';

export const SCHEMA_TYPES: readonly SchemaType[] = ['JSON', 'PROTOBUF', 'AVRO'];
/** Maximum length of a schema's text, which must fit into one record of the schemas topic. */
const CHARACTERS_MAX = 1_000_000;

interface Engine {
  parse(text: string, references: readonly NamedText[], isNewSchema: boolean): ParsedSchema;
}

/** Parsers by schema type. Each needs its own library, so it is loaded at first use. */
const engines: Readonly<Record<SchemaType, () => Promise<Engine>>> = {
  AVRO: () => import('./avro/index.ts'),
  JSON: () => import('./json/index.ts'),
  PROTOBUF: () => import('./protobuf/index.ts'),
};

/**
 * Parses a schema. `references` are all schemas that it needs, in dependency order. A new schema is checked more
 * strictly than one that a registry has already accepted. Throws InvalidSchemaError.
 */
export async function parseSchema(
  type: SchemaType,
  text: string,
  references: readonly NamedText[],
  isNewSchema = false,
): Promise<ParsedSchema> {
  if (text.length > CHARACTERS_MAX) throw new InvalidSchemaError(`it is longer than ${CHARACTERS_MAX} characters`);
  const engine = await engines[type]();
  try {
    return engine.parse(text, references, isNewSchema);
  } catch (error) {
    if (error instanceof RangeError) throw new InvalidSchemaError('it is nested too deeply');
    throw error;
  }
}

/** The model of an Avro schema, for decoding and encoding. Throws InvalidSchemaError. */
export async function avroType(text: string, references: readonly NamedText[]): Promise<AvroType> {
  return (await import('./avro/parse.ts')).parseWithReferences(text, references, { isLenient: true }).root;
}

/** The messages of a Protobuf schema, for decoding and encoding. Throws InvalidSchemaError. */
export async function protobufTypes(text: string, references: readonly NamedText[]): Promise<ProtobufTypes> {
  return new (await import('./protobuf/message-types.ts')).ProtobufTypes(text, references);
}

/** What a schema says about its values. `name` selects a Protobuf message other than the first. Throws InvalidSchemaError. */
export async function schemaOutline(
  { type, schema, references }: StoredSchema,
  name: string | undefined,
  limits: OutlineLimits,
): Promise<Outline> {
  if (type === 'AVRO') return outlineOf(await avroType(schema, references), limits);
  if (type === 'JSON') {
    const { root, documents } = (await import('./json/document.ts')).readDocuments(schema, references);
    return jsonOutline(root, documents, limits);
  }
  const types = await protobufTypes(schema, references);
  const message = name === undefined ? types.at([0]) : types.find(name);
  return message === undefined ? { kind: 'unknown' } : outlineOf(message, limits);
}
