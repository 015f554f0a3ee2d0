import type { Document } from '../document/document.ts';
import { eachNamedLeaf, findField } from '../document/field.ts';
import { shortNamePattern } from '../document/name-pattern.ts';
import type { Leaf } from '../document/values.ts';
import { isObject, listOf, Options } from './json-object.ts';

/** Values of single fields, each as a list, by the name that the request uses. */
export type FieldReader = (document: Document) => Readonly<Record<string, readonly Leaf[]>> | undefined;

const FIELDS_MAX = 100;

/** `fields` and `docvalue_fields`: names, or objects with a name in `field`. With `*`, all that match. */
export function parseFieldList(...lists: readonly unknown[]): FieldReader | undefined {
  const names = lists.flatMap(listOf).map((entry) => {
    if (!isObject(entry)) return String(entry);
    const options = new Options(entry, 'fields');
    const name = options.string('field');
    options.accept('format');
    options.end();
    if (name === undefined) throw options.wrong('field', 'a name');
    return name;
  });
  if (names.length === 0) return undefined;
  if (names.length > FIELDS_MAX) throw new Options({}, 'search').wrong('fields', `at most ${FIELDS_MAX} names`);
  const single = names.filter((name) => !name.includes('*')).map((name) => ({ name, field: findField(name) }));
  const patterns = names.filter((name) => name.includes('*')).map((name) => shortNamePattern(name, false));
  return (document) => {
    const found: Record<string, Leaf[]> = {};
    for (const { name, field } of single) {
      const leaves = field.leaves(document);
      if (leaves.length > 0) found[name] = [...leaves];
    }
    if (patterns.length > 0)
      eachNamedLeaf(document, (name, leaf) => {
        if (!patterns.some((matches) => matches(name))) return;
        found[name] ??= [];
        found[name].push(leaf);
      });
    return found;
  };
}
