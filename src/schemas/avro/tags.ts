import { isObject, parseExact } from '../json-text.ts';
import { retag, type Taggable, tagsIn } from '../tags.ts';
import type { Tagged } from '../types.ts';

interface Place {
  /** `namespace.Record` or `namespace.Record.field`. */
  readonly path: string;
  /** `path` without the namespace. */
  readonly shortPath: string;
  readonly isField: boolean;
  readonly node: Taggable;
}

/** Lists the tags of a schema. Here and below, `text` is the output of `writeAvro`. */
export function avroTags(text: string): Tagged[] {
  return placesIn(parseExact(text), '')
    .map(({ path, isField, node }) => ({ path, isField, tags: tagsIn(node) }))
    .filter(({ tags }) => tags.length > 0);
}

export function withAvroTags(text: string, added: readonly Tagged[], removed: readonly Tagged[]): string {
  const json = parseExact(text);
  const places = placesIn(json, '').reverse();
  const nodes = new Map([
    ...places.map(({ isField, shortPath, node }) => [`${isField} ${shortPath}`, node] as const),
    ...places.map(({ isField, path, node }) => [`${isField} ${path}`, node] as const),
  ]);
  retag(added, removed, ({ isField, path }) => nodes.get(`${isField} ${path.replace(/^\./, '')}`));
  return JSON.stringify(json);
}

function placesIn(json: unknown, outer: string): Place[] {
  if (Array.isArray(json)) return json.flatMap((branch) => placesIn(branch, outer));
  if (!isObject(json)) return [];
  if (json['type'] === 'array') return placesIn(json['items'], outer);
  if (json['type'] === 'map') return placesIn(json['values'], outer);
  if (json['type'] !== 'record' && json['type'] !== 'error') return [];
  const namespace = String(json['namespace'] ?? outer);
  const place = (shortPath: string, isField: boolean, node: Taggable): Place => ({
    path: namespace === '' ? shortPath : `${namespace}.${shortPath}`,
    shortPath,
    isField,
    node,
  });
  const fields = (json['fields'] as Taggable[]).flatMap((field) => [
    place(`${json['name']}.${field['name']}`, true, field),
    ...placesIn(field['type'], namespace),
  ]);
  return [place(String(json['name']), false, json), ...fields];
}
