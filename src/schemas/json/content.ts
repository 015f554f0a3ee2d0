import { RE2JS } from 're2js';
import { isObject, type JsonObject } from '../json-text.ts';
import type { Node } from './document.ts';

/** The schema for additional properties; true allows anything. */
export function restOf(node: JsonObject): Node {
  return (node['additionalProperties'] ?? node['unevaluatedProperties'] ?? true) as Node;
}

/** Reads a keyword that maps names to schemas, such as `properties`. */
export function named(node: JsonObject, keyword: string): Readonly<Record<string, Node>> {
  const value = node[keyword];
  return isObject(value) ? (value as Readonly<Record<string, Node>>) : {};
}

/** The schemas that apply to a property: by its name, by patterns, or else the one for additional properties. */
export function schemasFor(node: JsonObject, name: string, patterns: Patterns): readonly Node[] {
  const properties = named(node, 'properties');
  const found = Object.entries(named(node, 'patternProperties'))
    .filter(([pattern]) => patterns.matches(pattern, name))
    .map(([, schema]) => schema);
  if (Object.hasOwn(properties, name)) found.push(properties[name]!);
  return found.length > 0 ? found : [restOf(node)];
}

/**
 * Matches property names against patterns with RE2, which takes linear time for any pattern. Unsupported patterns, such
 * as look-ahead, match nothing.
 */
export class Patterns {
  readonly #compiled = new Map<string, RE2JS | undefined>();

  matches(pattern: string, name: string): boolean {
    if (!this.#compiled.has(pattern)) this.#compiled.set(pattern, compiled(pattern));
    return this.#compiled.get(pattern)?.matcher(name).find() === true;
  }
}

/** Whether two patterns may match the same name; false if they require different prefixes. */
export function mayOverlap(left: string, right: string): boolean {
  const [a = '', b = ''] = [left, right].map((each) =>
    each.includes('|') ? '' : /^\^([\w-]*)(?![*?{])/.exec(each)?.[1],
  );
  return a.startsWith(b) || b.startsWith(a);
}

function compiled(pattern: string): RE2JS | undefined {
  try {
    return RE2JS.compile(pattern);
  } catch {
    return undefined;
  }
}

/** The item schemas of an array: those for the first positions, and the one for the rest. */
export function itemsOf(node: JsonObject): { readonly first: readonly Node[]; readonly rest: Node } {
  const { items, prefixItems, additionalItems, unevaluatedItems = true } = node;
  if (Array.isArray(items)) return { first: items as Node[], rest: (additionalItems ?? unevaluatedItems) as Node };
  return { first: (prefixItems ?? []) as Node[], rest: (items ?? unevaluatedItems) as Node };
}

export function requiredOf(node: JsonObject): readonly string[] {
  return Array.isArray(node['required']) ? (node['required'] as string[]) : [];
}

/** For each property, the other properties that it requires. */
export function dependenciesOf(node: JsonObject): ReadonlyMap<string, readonly string[]> {
  const all = [...Object.entries(named(node, 'dependencies')), ...Object.entries(named(node, 'dependentRequired'))];
  return new Map(all.filter(([, names]) => Array.isArray(names)) as unknown as [string, readonly string[]][]);
}

/** Schemas that hold for an object if it has a property. */
export function dependentSchemasOf(node: JsonObject): ReadonlyMap<string, Node> {
  const all = [...Object.entries(named(node, 'dependencies')), ...Object.entries(named(node, 'dependentSchemas'))];
  return new Map(all.filter(([, schema]) => !Array.isArray(schema)));
}
