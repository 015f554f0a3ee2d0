import { isObject, type JsonObject, parseExact } from '../json-text.ts';
import { retag, tagsIn } from '../tags.ts';
import type { Tagged } from '../types.ts';
import { named, requiredOf } from './content.ts';
import type { Node } from './document.ts';
import { COMBINATIONS } from './shapes.ts';

interface Place {
  /** A path such as `object.address.oneof.1.object.street`. */
  readonly path: string;
  readonly isField: boolean;
  readonly node: JsonObject;
}

export function jsonTags(root: Node): Tagged[] {
  const seen = new Set<JsonObject>();
  // A property that is an object has two paths, and its tags are those of the field.
  return placesIn(root, '')
    .filter(({ node }) => tagsIn(node).length > 0 && !seen.has(node) && seen.add(node))
    .map(({ path, isField, node }) => ({ path, isField, tags: tagsIn(node) }));
}

export function withJsonTags(text: string, added: readonly Tagged[], removed: readonly Tagged[]): string {
  const json = parseExact(text);
  const nodes = new Map(placesIn(json, '').map(({ path, node }) => [path, node]));
  for (const [path, node] of nodes)
    for (const keyword of ['definitions', '$defs'])
      for (const [name, each] of Object.entries(named(node, keyword)))
        if (isObject(each)) nodes.set(`${path}.${keyword}.${name}`, each);
  retag(added, removed, ({ path }) => nodes.get(path.replace(/^\./, '')));
  return JSON.stringify(json);
}

function placesIn(node: unknown, scope: string): Place[] {
  if (!isObject(node)) return [];
  const branches = COMBINATIONS.flatMap((keyword) => {
    const list = Array.isArray(node[keyword]) ? inOrder(node[keyword]) : [];
    return list.flatMap((each, index) => placesIn(each, `${scope}${keyword.toLowerCase()}.${index}.`));
  });
  const conditional = ['if', 'then', 'else'].flatMap((each) => placesIn(node[each], `${scope}conditional.${each}.`));
  return [
    ...objectPlaces(node, `${scope}object`),
    ...placesIn(node['items'], `${scope}array.`),
    ...placesIn(node['not'], `${scope}not.`),
    ...branches,
    ...conditional,
  ];
}

function objectPlaces(node: JsonObject, path: string): Place[] {
  const fields = Object.entries(named(node, 'properties')).flatMap(([name, each]) =>
    isObject(each)
      ? [{ path: `${path}.${name}`, isField: true, node: each }, ...placesIn(each, `${path}.${name}.`)]
      : [],
  );
  const defined = ['definitions', '$defs'].flatMap((keyword) =>
    Object.entries(named(node, keyword)).flatMap(([name, each]) => placesIn(each, `${path}.${keyword}.${name}.`)),
  );
  return kindOf(node) === 'object' || fields.length > 0
    ? [{ path, isField: false, node }, ...fields, ...defined]
    : defined;
}

/** Paths count the branches in Confluent's order: by kind, title, description, default, and the names of properties. */
function inOrder(branches: readonly unknown[]): unknown[] {
  const list = (names: readonly string[]): string =>
    `${String(names.length).padStart(9)}${names.toSorted().join('\0')}`;
  const keyOf = (node: unknown): string => {
    if (!isObject(node)) return String(node);
    const names = [Object.keys(named(node, 'properties')), requiredOf(node)].map(list);
    return [kindOf(node), node['title'], node['description'], node['default'], ...names].join('\0');
  };
  const keyed = branches.map((node) => ({ node, key: keyOf(node) }));
  return keyed.sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key)).map(({ node }) => node);
}

function kindOf(node: JsonObject): string {
  if (node['$ref'] !== undefined) return 'reference';
  const { type } = node;
  const others = [...COMBINATIONS, 'const', 'enum', 'not'].filter((keyword) => node[keyword] !== undefined);
  if (Array.isArray(type) || others.length + Number(type !== undefined) > 1) return 'combined';
  if (others[0] !== undefined) return COMBINATIONS.includes(others[0]) ? 'combined' : others[0];
  return type === 'integer' ? 'number' : String(type ?? (node['properties'] === undefined ? 'empty' : 'object'));
}
