import { isObject, type JsonObject } from '../json-text.ts';
import type { Comparison } from '../types.ts';
import { dependenciesOf, dependentSchemasOf, named, Patterns, requiredOf } from './content.ts';
import type { Shape } from './shapes.ts';

/** Compares whole schemas by Confluent's rules. */
export interface Rules {
  check(reader: Shape, writer: Shape, path: string, found: Comparison): void;
  allows(reader: Shape, writer: Shape, path: string, found: Comparison): boolean;
}

/** The rule for additional properties or items: true allows any, false allows none, and a schema restricts them. */
type Rest = boolean | JsonObject;

function restIn(value: unknown): Rest {
  return isObject(value) ? value : value !== false;
}

/** Confluent's rules for properties and the content model. */
export function checkObjects(rules: Rules, reader: Shape, writer: Shape, path: string, found: Comparison): void {
  const [own, others] = [named(reader.node, 'properties'), named(writer.node, 'properties')];
  const [required, wasRequired] = [new Set(requiredOf(reader.node)), new Set(requiredOf(writer.node))];
  const isLenient = found.policy === 'LENIENT';
  const patterns = new Patterns();
  for (const name of new Set([...Object.keys(own), ...Object.keys(others)])) {
    found.step(path);
    const at = `${path}/properties/${name}`;
    const refuse = (errorType: string, why: string): void => found.add(errorType, at, `The property '${name}' ${why}`);
    if (!Object.hasOwn(own, name)) {
      const rest = unnamed(reader.node, name, patterns);
      if (isObject(rest)) rules.check(reader.of(rest), writer.of(others[name]), at, found);
      else if (!rest && !isLenient && others[name] !== false)
        refuse(
          'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
          'is missing in the reading schema, whose content model is not open',
        );
      continue;
    }
    const shape = reader.of(own[name]);
    const isNeeded = required.has(name) && !(isObject(own[name]) && own[name]['default'] !== undefined);
    if (Object.hasOwn(others, name)) {
      rules.check(shape, writer.of(others[name]), at, found);
      if (isNeeded && !wasRequired.has(name))
        refuse('REQUIRED_ATTRIBUTE_ADDED', 'is required in the reading schema only');
      continue;
    }
    const rest = unnamed(writer.node, name, patterns);
    if (isObject(rest)) rules.check(shape, writer.of(rest), at, found);
    if (rest === true && shape.kind === 'empty') continue;
    const model = rest === true ? 'OPEN' : 'UNOPEN';
    if (isNeeded)
      refuse(
        `REQUIRED_PROPERTY_ADDED_TO_${model}_CONTENT_MODEL`,
        'is required in the reading schema, has no default, and is missing in the writing schema',
      );
    else if (rest === true && !isLenient)
      refuse('PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL', 'is missing in the writing schema, whose content model is open');
  }
  for (const keyword of ['additionalProperties', 'unevaluatedProperties']) {
    const [rest, before] = [restIn(reader.node[keyword]), restIn(writer.node[keyword])];
    if (!isLenient || (isObject(rest) && isObject(before)))
      checkRest(rules, [reader, rest], [writer, before], `${path}/${keyword}`, found);
  }
  checkDependencies(rules, reader, writer, path, found);
}

/** The rule for a property that the object schema does not list. With patterns, its content model is not open. */
function unnamed(node: JsonObject, name: string, patterns: Patterns): Rest {
  const all = Object.entries(named(node, 'patternProperties'));
  const matching = all.find(([pattern]) => patterns.matches(pattern, name))?.[1];
  if (matching !== undefined) return matching === true ? {} : matching;
  const additional = restIn(node['additionalProperties']);
  const rest = additional === true ? restIn(node['unevaluatedProperties']) : additional;
  return rest === true ? all.length === 0 : rest;
}

function checkRest(
  rules: Rules,
  [reader, rest]: readonly [Shape, Rest],
  [writer, before]: readonly [Shape, Rest],
  path: string,
  found: Comparison,
): void {
  if (rest === true || before === false) return;
  if (isObject(rest) && isObject(before)) rules.check(reader.of(rest), writer.of(before), path, found);
  else {
    const name = path
      .slice(path.lastIndexOf('/') + 1)
      .replace(/[A-Z]/g, '_$&')
      .toUpperCase();
    found.add(
      `${name}_${rest === false ? 'REMOVED' : 'NARROWED'}`,
      path,
      `The reading schema allows less at ${path} than the writing schema`,
    );
  }
}

function checkDependencies(rules: Rules, reader: Shape, writer: Shape, path: string, found: Comparison): void {
  const refuse = (errorType: string, name: string): void =>
    found.add(
      errorType,
      `${path}/dependencies/${name}`,
      `With '${name}', the reading schema asks for more than the writing schema`,
    );
  const lists = dependenciesOf(writer.node);
  for (const [name, needed] of dependenciesOf(reader.node))
    if (!needed.every((each) => lists.get(name)?.includes(each)))
      refuse(`DEPENDENCY_ARRAY_${lists.has(name) ? 'EXTENDED' : 'ADDED'}`, name);
  const schemas = dependentSchemasOf(writer.node);
  for (const [name, schema] of dependentSchemasOf(reader.node))
    if (schemas.has(name))
      rules.check(reader.of(schema), writer.of(schemas.get(name)), `${path}/dependencies/${name}`, found);
    else refuse('DEPENDENCY_SCHEMA_ADDED', name);
}

/** Reads the item schemas of an array: one for all items, or those for the first positions and the rest. */
function itemsIn({ items, prefixItems, additionalItems, unevaluatedItems }: JsonObject) {
  const first: readonly unknown[] = [prefixItems, items].find(Array.isArray) ?? [];
  const isTuple = Array.isArray(prefixItems);
  const additional = restIn(isTuple ? items : additionalItems);
  return {
    all: isTuple || Array.isArray(items) ? undefined : items,
    first,
    additional,
    unevaluated: restIn(unevaluatedItems),
    rest: additional === true ? restIn(unevaluatedItems) : additional,
  };
}

/** Confluent's rules for items. */
export function checkArrays(rules: Rules, reader: Shape, writer: Shape, path: string, found: Comparison): void {
  const [own, other] = [itemsIn(reader.node), itemsIn(writer.node)];
  if (own.all !== undefined && other.all !== undefined)
    rules.check(reader.of(own.all), writer.of(other.all), `${path}/items`, found);
  else if (own.all !== undefined)
    found.add('SCHEMA_ADDED', `${path}/items`, `Only the reading schema has a schema for all items at ${path}`);
  for (let index = 0; index < Math.max(own.first.length, other.first.length); index++) {
    const at = `${path}/items/${index}`;
    const [item, before] = [reader.of(own.first[index] ?? own.rest), writer.of(other.first[index] ?? other.rest)];
    rules.check(item, before, at, found);
  }
  checkRest(rules, [reader, own.additional], [writer, other.additional], `${path}/additionalItems`, found);
  checkRest(rules, [reader, own.unevaluated], [writer, other.unevaluated], `${path}/unevaluatedItems`, found);
}
