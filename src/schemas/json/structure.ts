import type { JsonObject } from '../json-text.ts';
import type { Comparison } from '../types.ts';
import type { Conjunction } from './conjunction.ts';
import { dependenciesOf, itemsOf, mayOverlap, named, Patterns, requiredOf, restOf, schemasFor } from './content.ts';
import type { Node } from './document.ts';

/** Compares whole schemas. */
export interface Inclusion {
  check(reader: Node, writer: Conjunction, path: string, found: Comparison): void;
  /** Builds the conjunction of the writer's subschemas. */
  written(nodes: readonly Node[]): Conjunction;
  /** The comparison with reader and writer swapped. */
  readonly reverse: Inclusion;
}

/** Compares objects, property by property, and what is allowed besides the named ones: the content model. */
export function compareProperties(
  inclusion: Inclusion,
  reader: JsonObject,
  writer: readonly JsonObject[],
  path: string,
  found: Comparison,
): void {
  const patterns = new Patterns();
  const own = named(reader, 'properties');
  const names = new Set([...Object.keys(own), ...writer.flatMap((node) => Object.keys(named(node, 'properties')))]);
  for (const name of names) {
    found.step(path);
    const at = `${path}/properties/${name}`;
    const isRead = Object.hasOwn(own, name);
    const isWritten = writer.some((node) => Object.hasOwn(named(node, 'properties'), name));
    const written = inclusion.written(writer.flatMap((node) => schemasFor(node, name, patterns)));
    const attempt = isRead && isWritten ? found : found.nested();
    for (const schema of schemasFor(reader, name, patterns)) inclusion.check(schema, written, at, attempt);
    if (attempt === found || attempt.count === 0) continue;
    if (isRead) found.add(...addedProperty(name, at, writer));
    else found.add(...removedProperty(name, at, restOf(reader)));
  }
  compareRequired(reader, writer, path, found);
  comparePatterns(inclusion, reader, writer, path, found);
}

type Finding = Parameters<Comparison['add']>;

function addedProperty(name: string, at: string, writer: readonly JsonObject[]): Finding {
  if (writer.every((node) => restOf(node) === true))
    return [
      'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
      at,
      `The property '${name}' of the reading schema is missing in the writing schema, whose open content model allows any value for it`,
    ];
  return [
    'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    at,
    `The property '${name}' of the reading schema does not accept all additional properties that the writing schema allows`,
  ];
}

function removedProperty(name: string, at: string, rest: Node): Finding {
  if (rest === false)
    return [
      'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
      at,
      `The property '${name}' of the writing schema is missing in the reading schema, whose closed content model does not allow it`,
    ];
  return [
    'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    at,
    `The property '${name}' of the writing schema is missing in the reading schema, which does not accept it as additional property`,
  ];
}

function compareRequired(reader: JsonObject, writer: readonly JsonObject[], path: string, found: Comparison): void {
  const written = new Set(writer.flatMap(requiredOf));
  const own = named(reader, 'properties');
  for (const name of requiredOf(reader)) {
    const schema = own[name];
    const hasDefault = typeof schema === 'object' && schema['default'] !== undefined;
    if (written.has(name) || hasDefault) continue;
    const isKnown = writer.some((node) => Object.hasOwn(named(node, 'properties'), name));
    found.add(
      isKnown ? 'REQUIRED_ATTRIBUTE_ADDED' : 'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL',
      `${path}/required/${name}`,
      `The property '${name}' is required in the reading schema, has no default, and is not required in the writing schema`,
    );
  }
  const dependencies = writer.map(dependenciesOf);
  for (const [name, needed] of dependenciesOf(reader)) {
    const known = dependencies.flatMap((each) => each.get(name) ?? []);
    if (needed.every((each) => known.includes(each) || written.has(each) || each === name)) continue;
    const change = known.length === 0 ? 'ADDED' : 'EXTENDED';
    found.add(
      `DEPENDENCY_ARRAY_${change}`,
      `${path}/dependencies/${name}`,
      `With '${name}', the reading schema requires more properties than the writing schema`,
    );
  }
}

/** Compares properties that neither schema names. */
function comparePatterns(
  inclusion: Inclusion,
  reader: JsonObject,
  writer: readonly JsonObject[],
  path: string,
  found: Comparison,
): void {
  const own = named(reader, 'patternProperties');
  const rest = writer.map(restOf);
  const written = writer.map((node) => named(node, 'patternProperties'));
  for (const [pattern, schema] of Object.entries(own)) {
    const same = written.map((each, index) => each[pattern] ?? rest[index]!);
    const at = `${path}/patternProperties/${pattern}`;
    inclusion.check(schema, inclusion.written(same), at, found);
    if (written.some((each) => Object.hasOwn(each, pattern))) continue;
    // A name may match a new pattern and an old one.
    for (const [other, each] of written.flatMap(Object.entries))
      if (mayOverlap(pattern, other)) inclusion.check(schema, inclusion.written([each]), at, found);
  }
  for (const pattern of new Set(written.flatMap(Object.keys))) {
    if (Object.hasOwn(own, pattern)) continue;
    const all = written.map((each, index) => each[pattern] ?? (Object.keys(each).length === 0 ? rest[index]! : true));
    inclusion.check(restOf(reader), inclusion.written(all), `${path}/patternProperties/${pattern}`, found);
  }
  const at = `${path}/additionalProperties`;
  const attempt = found.nested();
  inclusion.check(restOf(reader), inclusion.written(rest), at, attempt);
  if (attempt.count === 0) return;
  if (restOf(reader) !== false)
    for (const each of attempt.problems) found.add(each.errorType, each.path, each.description);
  else
    found.add(
      'ADDITIONAL_PROPERTIES_REMOVED',
      at,
      `Additional properties at ${path} are not allowed in the reading schema, but in the writing schema`,
    );
}

/** Compares arrays item by item, and what is allowed after the items that have a schema of their own. */
export function compareItems(
  inclusion: Inclusion,
  reader: JsonObject,
  writer: readonly JsonObject[],
  path: string,
  found: Comparison,
): void {
  const own = itemsOf(reader);
  const written = writer.map(itemsOf);
  const count = Math.max(own.first.length, ...written.map(({ first }) => first.length));
  for (let index = 0; index < count; index++) {
    const items = inclusion.written(written.map(({ first, rest }) => first[index] ?? rest));
    const attempt = found.nested();
    inclusion.check(own.first[index] ?? own.rest, items, `${path}/items/${index}`, attempt);
    if (attempt.count === 0) continue;
    if (own.first[index] === undefined && own.rest === false)
      found.add(
        'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL',
        `${path}/items/${index}`,
        `Item ${index} of the writing schema is missing in the reading schema, whose closed content model does not allow it`,
      );
    else for (const each of attempt.problems) found.add(each.errorType, each.path, each.description);
  }
  inclusion.check(own.rest, inclusion.written(written.map(({ rest }) => rest)), `${path}/items`, found);
}
