import type { Document, Place } from './document.ts';
import { type NameTest, namePattern } from './name-pattern.ts';
import { eachLeaf, isLeaf, type Leaf } from './values.ts';

/** What the index knows of a document without its record. */
export type PlaceField = keyof Place;

/** A field that a request names. It stands for everything at and below it. */
export interface Field {
  /** As the request names it. */
  readonly asked: string;
  /** Its only name in the index: `value.customer.name`, whichever way it was asked for. `*` is everything. */
  readonly name: string;
  /** Asked for as `name.keyword`: only whole values count, not their words. */
  readonly isKeyword: boolean;
  /** Set if the field is part of the place of the record. */
  readonly place?: PlaceField;
  leaves(document: Document): readonly Leaf[];
}

const PLACES: ReadonlyMap<string, PlaceField> = new Map([
  ['_index', 'topic'],
  ['_topic', 'topic'],
  ['topic', 'topic'],
  ['_partition', 'partition'],
  ['partition', 'partition'],
  ['_offset', 'offset'],
  ['offset', 'offset'],
  ['_timestamp', 'timestamp'],
  ['@timestamp', 'timestamp'],
  ['timestamp', 'timestamp'],
]);
const ROOT = /^_?(key|value|headers)(?=\.|$)/;
const KEYWORD = '.keyword';
const EVERYTHING = new Set(['', '*', '_all']);

export function findField(asked: string): Field {
  const place = PLACES.get(asked);
  if (place !== undefined)
    return { asked, name: place, place, isKeyword: true, leaves: (document) => [document[place]] };
  // As in Elasticsearch's usual mapping, where a text field has a second form for whole values.
  const isKeyword = asked.length > KEYWORD.length && asked.endsWith(KEYWORD);
  const plain = isKeyword ? asked.slice(0, -KEYWORD.length) : asked;
  if (EVERYTHING.has(plain)) return { asked, name: '*', isKeyword, leaves: allLeaves };
  const name = ROOT.test(plain) ? plain.replace(/^_/, '') : `value.${plain}`;
  if (name.includes('*')) return { asked, name, isKeyword, leaves: matchingLeaves(namePattern(name, true)) };
  const parts = name.split('.');
  const read = (document: Document): readonly Leaf[] => {
    const found: Leaf[] = [];
    descend(document, parts, 0, found);
    return found;
  };
  return { asked, name, isKeyword, leaves: read };
}

/** Whether the field named `name` is at or below `field`. */
export function covers(field: Pick<Field, 'name'>, name: string): boolean {
  if (field.name === '*') return true;
  if (field.name.includes('*')) return namePattern(field.name, true)(name);
  return name === field.name || name.startsWith(`${field.name}.`);
}

/** A name may itself contain points: `{"a.b": 1}` and `{"a": {"b": 1}}` both have a.b. */
function descend(value: unknown, parts: readonly string[], at: number, found: Leaf[]): void {
  if (at === parts.length) {
    eachLeaf(value, (leaf) => found.push(leaf));
    return;
  }
  if (value === null || value === undefined || isLeaf(value)) return;
  if (Array.isArray(value)) {
    for (const each of value) descend(each, parts, at, found);
    return;
  }
  let name = parts[at]!;
  for (let next = at + 1; ; next++) {
    if (Object.hasOwn(value, name)) descend((value as Record<string, unknown>)[name], parts, next, found);
    if (next >= parts.length) return;
    name += `.${parts[next]}`;
  }
}

function allLeaves({ key, value, headers }: Document): readonly Leaf[] {
  const found: Leaf[] = [];
  const add = (leaf: Leaf): void => void found.push(leaf);
  eachLeaf(key, add);
  eachLeaf(value, add);
  eachLeaf(headers, add);
  return found;
}

function matchingLeaves(matches: NameTest): Field['leaves'] {
  return (document) => {
    const found: Leaf[] = [];
    eachNamedLeaf(document, (name, leaf) => {
      if (matches(name)) found.push(leaf);
    });
    return found;
  };
}

/** Calls `visit` for each leaf of key, value and headers with the name of its field. */
export function eachNamedLeaf(
  { key, value, headers }: Pick<Document, 'key' | 'value' | 'headers'>,
  visit: (name: string, leaf: Leaf) => void,
): void {
  walk('key', key, visit);
  walk('value', value, visit);
  walk('headers', headers, visit);
}

function walk(name: string, value: unknown, visit: (name: string, leaf: Leaf) => void): void {
  if (value === null || value === undefined) return;
  if (isLeaf(value)) visit(name, value);
  else if (Array.isArray(value)) for (const each of value) walk(name, each, visit);
  else for (const [part, each] of Object.entries(value)) walk(`${name}.${part}`, each, visit);
}
