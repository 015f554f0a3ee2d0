import { withoutComments } from '../../base/index.ts';
import { InvalidSchemaError } from '../errors.ts';
import { isObject, type JsonObject, numberOf, parseExact } from '../json-text.ts';
import type { NamedText } from '../types.ts';
import { defaultProblem } from './defaults.ts';
import { logicalOf } from './logical.ts';
import {
  type AvroType,
  type EnumType,
  type Field,
  type FixedType,
  namespaceOf,
  PRIMITIVES,
  type Primitive,
  type Properties,
  type RecordType,
} from './types.ts';

const NAME = /^[A-Za-z_][A-Za-z0-9_]*$/;
const DEPTH_MAX = 200;
const NAMED = new Set(['record', 'error', 'enum', 'fixed']);
const TYPE_ATTRIBUTES = ['type', 'name', 'namespace', 'doc', 'aliases'];
const FIELD_ATTRIBUTES = ['name', 'type', 'doc', 'default', 'order', 'aliases'];

/** Named types by their full name. */
export type Names = Map<string, AvroType>;

interface ParseOptions {
  /** Named types of referenced schemas. Parsing adds this schema's types. */
  readonly names?: Names;
  /** Accept illegal and repeated names, and defaults that don't fit their type, as older registries did. */
  readonly isLenient?: boolean;
}

/** Parses an Avro schema. Throws InvalidSchemaError. */
export function parseAvro(text: string, options: ParseOptions = {}): AvroType {
  let json: unknown;
  try {
    // Avro's Java parser allows comments.
    json = parseExact(withoutComments(text));
  } catch (error) {
    // A bare name such as `string` is accepted by all registries.
    if (!NAME.test(text.trim())) throw new InvalidSchemaError(`no JSON: ${(error as Error).message}`);
    json = text.trim();
  }
  return new Parser(options).type(json, '', 0);
}

/** Parses a schema with its references, which must be in dependency order. `known` lists the names that they define. */
export function parseWithReferences(
  text: string,
  references: readonly NamedText[],
  options: Omit<ParseOptions, 'names'>,
): { readonly root: AvroType; readonly known: readonly string[] } {
  const names: Names = new Map();
  // One schema may be referenced under several names.
  for (const schema of new Set(references.map((each) => each.schema))) parseAvro(schema, { names, isLenient: true });
  const known = [...names.keys()];
  return { root: parseAvro(text, { ...options, names }), known };
}

class Parser {
  readonly #names: Names;
  readonly #isLenient: boolean;

  constructor({ names = new Map(), isLenient = false }: ParseOptions) {
    this.#isLenient = isLenient;
    this.#names = names;
  }

  type(json: unknown, namespace: string, depth: number): AvroType {
    if (depth > DEPTH_MAX) throw new InvalidSchemaError(`types are nested more than ${DEPTH_MAX} deep`);
    if (typeof json === 'string') return this.#named(json, namespace);
    if (Array.isArray(json)) return this.#union(json, namespace, depth);
    if (!isObject(json)) throw new InvalidSchemaError(`${JSON.stringify(json)} is no type`);
    const { type } = json;
    if (type === undefined) throw new InvalidSchemaError(`no type in ${shorten(json)}`);
    if (typeof type !== 'string') return this.type(type, namespace, depth + 1);
    if (NAMED.has(type)) return this.#definition(type, json, namespace, depth);
    if (type === 'array') {
      const items = this.type(required(json, 'items'), namespace, depth + 1);
      return { kind: 'array', items, properties: propertiesOf(json, ['type', 'items']) };
    }
    if (type === 'map') {
      const values = this.type(required(json, 'values'), namespace, depth + 1);
      return { kind: 'map', values, properties: propertiesOf(json, ['type', 'values']) };
    }
    const found = this.#named(type, namespace);
    const properties = propertiesOf(json, ['type']);
    return isPrimitive(found) && properties.length > 0 ? { ...found, properties, logical: logicalOf(json) } : found;
  }

  #named(name: string, namespace: string): AvroType {
    const primitive = PRIMITIVES.find((each) => each === name);
    if (primitive !== undefined) return { kind: primitive, properties: [] };
    const found = this.#names.get(qualified(name, namespace)) ?? this.#names.get(name);
    if (found === undefined)
      throw new InvalidSchemaError(`Undefined schema: ${qualified(name, namespace)}. Is a reference missing?`);
    return found;
  }

  #union(json: readonly unknown[], namespace: string, depth: number): AvroType {
    const branches = json.map((each) => this.type(each, namespace, depth + 1));
    const seen = new Set<string>();
    for (const branch of branches) {
      if (branch.kind === 'union') throw new InvalidSchemaError('a union must not directly contain another one');
      const name = 'fullName' in branch ? branch.fullName : branch.kind;
      if (seen.has(name)) throw new InvalidSchemaError(`a union has ${name} twice`);
      seen.add(name);
    }
    return { kind: 'union', branches };
  }

  #definition(kind: string, json: JsonObject, outer: string, depth: number): AvroType {
    const { name, namespace, doc } = json;
    if (typeof name !== 'string' || name === '') throw new InvalidSchemaError(`no name in ${shorten(json)}`);
    const fullName = qualified(name, typeof namespace === 'string' ? namespace : outer);
    for (const part of fullName.split('.')) this.#checkName(part);
    if (!this.#isLenient && this.#names.has(fullName)) throw new InvalidSchemaError(`${fullName} is defined twice`);
    const space = namespaceOf(fullName);
    const shared = {
      fullName,
      doc: typeof doc === 'string' ? doc : undefined,
      aliases: strings(json['aliases']).map((alias) => qualified(alias, space)),
    };
    if (kind === 'enum') return this.#enum(json, shared);
    if (kind === 'fixed') return this.#fixed(json, shared);
    // Register the record first, because its fields may refer to it.
    const fields: Field[] = [];
    const properties = propertiesOf(json, [...TYPE_ATTRIBUTES, 'fields']);
    const record: RecordType = { kind: 'record', ...shared, isError: kind === 'error', fields, properties };
    this.#names.set(fullName, record);
    const list = required(json, 'fields');
    if (!Array.isArray(list)) throw new InvalidSchemaError(`the fields of ${fullName} are no list`);
    const names = new Set<string>();
    for (const each of list) {
      const field = this.#field(each, record, depth);
      if (names.has(field.name)) throw new InvalidSchemaError(`${fullName} has the field ${field.name} twice`);
      names.add(field.name);
      fields.push(field);
    }
    return record;
  }

  #field(json: unknown, { fullName }: RecordType, depth: number): Field {
    if (!isObject(json)) throw new InvalidSchemaError(`a field of ${fullName} is no object`);
    const { name, doc, order } = json;
    if (typeof name !== 'string') throw new InvalidSchemaError(`a field of ${fullName} has no name`);
    this.#checkName(name);
    const type = this.type(required(json, 'type'), namespaceOf(fullName), depth + 1);
    const defaultValue = json['default'];
    if (!this.#isLenient && defaultValue !== undefined) {
      const problem = defaultProblem(type, defaultValue);
      if (problem !== undefined)
        throw new InvalidSchemaError(`the default of ${fullName}.${name} is invalid: ${problem}`);
    }
    return {
      name,
      type,
      doc: typeof doc === 'string' ? doc : undefined,
      defaultValue,
      order: typeof order === 'string' && order.toLowerCase() !== 'ascending' ? order.toLowerCase() : undefined,
      aliases: strings(json['aliases']),
      properties: propertiesOf(json, FIELD_ATTRIBUTES),
    };
  }

  #enum(json: JsonObject, shared: Omit<EnumType, 'kind' | 'symbols' | 'defaultSymbol' | 'properties'>): EnumType {
    const symbols = strings(required(json, 'symbols'));
    for (const symbol of symbols) this.#checkName(symbol);
    if (new Set(symbols).size < symbols.length) throw new InvalidSchemaError(`${shared.fullName} has a symbol twice`);
    const symbol = json['default'];
    const isSymbol = symbols.includes(symbol as string);
    if (symbol !== undefined && !isSymbol && !this.#isLenient)
      throw new InvalidSchemaError(`the default ${JSON.stringify(symbol)} is no symbol of ${shared.fullName}`);
    const properties = propertiesOf(json, [...TYPE_ATTRIBUTES, 'symbols', 'default']);
    const type: EnumType = {
      kind: 'enum',
      ...shared,
      symbols,
      defaultSymbol: isSymbol ? (symbol as string) : undefined,
      properties,
    };
    this.#names.set(shared.fullName, type);
    return type;
  }

  #checkName(name: string): void {
    if (!this.#isLenient && !NAME.test(name))
      throw new InvalidSchemaError(`illegal name "${name}": only letters, digits and _ are allowed`);
  }

  #fixed(json: JsonObject, shared: Omit<FixedType, 'kind' | 'size' | 'properties'>): FixedType {
    const size = numberOf(json['size']);
    if (size === undefined || !Number.isInteger(size) || size < 0)
      throw new InvalidSchemaError(`${shared.fullName} has no valid size`);
    const type: FixedType = {
      kind: 'fixed',
      ...shared,
      size,
      logical: logicalOf(json),
      properties: propertiesOf(json, [...TYPE_ATTRIBUTES, 'size']),
    };
    this.#names.set(shared.fullName, type);
    return type;
  }
}

function isPrimitive(type: AvroType): type is Primitive {
  return (PRIMITIVES as readonly string[]).includes(type.kind);
}

function qualified(name: string, namespace: string): string {
  return name.includes('.') || namespace === '' ? name : `${namespace}.${name}`;
}

function required(json: JsonObject, name: string): unknown {
  const value = json[name];
  if (value === undefined) throw new InvalidSchemaError(`no ${name} in ${shorten(json)}`);
  return value;
}

function strings(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((each): each is string => typeof each === 'string') : [];
}

function propertiesOf(json: JsonObject, known: readonly string[]): Properties {
  return Object.entries(json).filter(([name]) => !known.includes(name));
}

function shorten(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length > 100 ? `${text.slice(0, 100)}…` : text;
}
