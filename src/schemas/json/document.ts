import { InvalidSchemaError } from '../errors.ts';
import { isObject, type JsonObject, numberOf, parseExact } from '../json-text.ts';
import type { NamedText } from '../types.ts';
import { NUMBERS, TYPES, WITH_LIST, WITH_NAMES, WITH_SCHEMA } from './keywords.ts';
import { compilePattern } from './pattern.ts';

/** A schema, or a part of one. true allows everything, false nothing. */
export type Node = JsonObject | boolean;

const DEPTH_MAX = 200;
const NODES_MAX = 100_000;
/** URLs of the meta-schemas. A reference to one accepts any value. */
const META_SCHEMA = /^https?:\/\/json-schema\.org\//;

/** A schema or subschema with its own URI, to which its references are relative. */
interface Resource {
  readonly uri: string;
  readonly root: Node;
  readonly anchors: Map<string, Node>;
}

/** A schema with all referenced schemas; resolves their references. */
export class Documents {
  readonly #resources = new Map<string, Resource>();
  readonly #resourceOf = new WeakMap<object, Resource>();
  readonly #references: { readonly from: JsonObject; readonly target: string }[] = [];
  readonly #isStrict: boolean;
  #nodesCount = 0;

  /** Without `isStrict`, invalid keyword values are accepted, since other registries have stored such schemas. */
  constructor(isStrict: boolean) {
    this.#isStrict = isStrict;
  }

  /** Reads a schema that is referenced by `name`, and those within it. */
  add(name: string, text: string): Node {
    let json: unknown;
    try {
      json = parseExact(text);
    } catch (error) {
      throw new InvalidSchemaError(`no JSON: ${(error as Error).message}`);
    }
    const resource: Resource = { uri: name, root: json as Node, anchors: new Map() };
    this.#resources.set(name, resource);
    this.#visit(json, resource, '#', 0);
    return json as Node;
  }

  /** Throws if a reference cannot be resolved. */
  checkReferences(): void {
    for (const { from, target } of this.#references) this.resolve(from, target);
  }

  /** The schema that `$ref: target` in a part of a schema stands for. */
  resolve(from: JsonObject, target: string): Node {
    if (META_SCHEMA.test(target)) return true;
    const [address = '', fragment = ''] = target.split('#', 2);
    const own = this.#resourceOf.get(from)!;
    const resource =
      address === '' ? own : (this.#resources.get(absolute(address, own.uri)) ?? this.#resources.get(address));
    const found = resource === undefined ? undefined : findIn(resource, fragment);
    // A pointer may lead outside the known keywords, such as to `components/schemas`.
    if (typeof found === 'object' && !this.#resourceOf.has(found)) this.#visit(found, resource!, target, 0);
    if (found !== undefined) return found;
    throw new InvalidSchemaError(`$ref "${target}" leads nowhere. Is a reference missing?`);
  }

  /** Validates a subschema recursively, and records the resource of each part. */
  #visit(json: unknown, outer: Resource, path: string, depth: number): void {
    if (typeof json === 'boolean') return;
    if (!isObject(json)) throw new InvalidSchemaError(`${path} is neither an object nor true or false`);
    if (depth > DEPTH_MAX) throw new InvalidSchemaError(`it is nested more than ${DEPTH_MAX} deep`);
    if (++this.#nodesCount > NODES_MAX) throw new InvalidSchemaError(`it has more than ${NODES_MAX} parts`);
    const id = json['$id'] ?? json['id'];
    let resource = outer;
    if (typeof id === 'string' && id.startsWith('#')) setFirst(outer.anchors, id.slice(1), json);
    else if (typeof id === 'string') resource = this.#identified(id.replace(/#$/, ''), json, outer);
    this.#resourceOf.set(json, resource);
    for (const keyword of ['$anchor', '$dynamicAnchor'])
      if (typeof json[keyword] === 'string') setFirst(resource.anchors, json[keyword] as string, json);
    const target = json['$ref'] ?? json['$dynamicRef'];
    if (typeof target === 'string') this.#references.push({ from: json, target });
    if (this.#isStrict) checkKeywords(json, path);
    for (const [part, at] of partsOf(json, path)) this.#visit(part, resource, at, depth + 1);
  }

  #identified(id: string, json: JsonObject, outer: Resource): Resource {
    const uri = absolute(id, outer.uri);
    if (json !== outer.root) {
      const inner: Resource = { uri, root: json, anchors: new Map() };
      setFirst(this.#resources, uri, inner);
      return inner;
    }
    // Register the root both under its id and under the name by which it is referenced.
    const resource = { ...outer, uri };
    this.#resources.set(uri, resource);
    this.#resources.set(outer.uri, resource);
    return resource;
  }
}

/** A repeated id or anchor stands for its first use, as in the validation of values. */
function setFirst<Value>(map: Map<string, Value>, key: string, value: Value): void {
  if (!map.has(key)) map.set(key, value);
}

/** Yields the direct subschemas, with their paths. */
function* partsOf(json: JsonObject, path: string): Generator<readonly [unknown, string]> {
  for (const keyword of WITH_SCHEMA) {
    const value = json[keyword];
    if (value !== undefined && !Array.isArray(value)) yield [value, `${path}/${keyword}`];
  }
  for (const keyword of WITH_LIST) {
    const value = json[keyword];
    if (Array.isArray(value)) for (const [index, each] of value.entries()) yield [each, `${path}/${keyword}/${index}`];
    else if (value !== undefined && keyword !== 'items') throw new InvalidSchemaError(`${path}/${keyword} is no list`);
  }
  for (const keyword of WITH_NAMES) {
    const value = json[keyword];
    if (value === undefined) continue;
    if (!isObject(value)) throw new InvalidSchemaError(`${path}/${keyword} is no object`);
    for (const [name, each] of Object.entries(value))
      if (!(keyword === 'dependencies' && Array.isArray(each))) yield [each, `${path}/${keyword}/${name}`];
  }
}

function checkKeywords(json: JsonObject, path: string): void {
  const { type, required, pattern, enum: values } = json;
  const check = (isValid: boolean, what: string): void => {
    if (!isValid) throw new InvalidSchemaError(`${path}/${what}`);
  };
  if (type !== undefined)
    check(
      [type].flat().every((each) => TYPES.includes(each as string)),
      `type is ${JSON.stringify(type)}; there are ${TYPES.join(', ')}`,
    );
  // A boolean was possible in draft 3, and is harmless.
  if (required !== undefined && typeof required !== 'boolean')
    check(
      Array.isArray(required) && required.every((each) => typeof each === 'string'),
      'required is no list of names',
    );
  if (values !== undefined) check(Array.isArray(values), 'enum is no list');
  for (const keyword of NUMBERS)
    if (json[keyword] !== undefined) check(numberOf(json[keyword]) !== undefined, `${keyword} is no number`);
  if (pattern === undefined) return;
  check(typeof pattern === 'string', 'pattern is no regular expression');
  try {
    compilePattern(pattern as string);
  } catch (error) {
    throw new InvalidSchemaError(`${path}/pattern ${(error as Error).message}`);
  }
}

function absolute(address: string, base: string): string {
  return (URL.parse(address, base) ?? URL.parse(address))?.href ?? address;
}

function findIn({ root, anchors }: Resource, fragment: string): Node | undefined {
  if (fragment === '') return root;
  if (!fragment.startsWith('/')) return anchors.get(fragment);
  let found: unknown = root;
  for (const part of fragment.slice(1).split('/')) {
    const name = decoded(part).replaceAll('~1', '/').replaceAll('~0', '~');
    if (typeof found !== 'object' || found === null || !Object.hasOwn(found, name)) return undefined;
    found = (found as Record<string, unknown>)[name];
  }
  return isObject(found) || typeof found === 'boolean' ? found : undefined;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Reads a schema with those that it references. */
export function readDocuments(
  text: string,
  references: readonly NamedText[],
  isStrict = false,
): { root: Node; documents: Documents } {
  const documents = new Documents(isStrict);
  for (const { name, schema } of references) documents.add(name, schema);
  return { root: documents.add('', text), documents };
}
