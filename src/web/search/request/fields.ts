import type { Document } from '../document/document.ts';
import { findField, leavesByName } from '../document/field.ts';
import { shortNamePattern } from '../document/name-pattern.ts';
import { dateOf, isText, type Leaf } from '../document/values.ts';
import { type DateStyle, dateStyle } from '../time/date-style.ts';
import { isObject, listOf, Options } from './json-object.ts';
import { SearchError } from './search-error.ts';

/** Values of single fields, each as a list, by the name that the request uses. */
export type FieldReader = (document: Document) => Readonly<Record<string, readonly Leaf[]>> | undefined;

const FIELDS_MAX = 100;

/** `docvalue_fields` and `fields`: names, or objects with a name in `field`. With `*`, all that match. Later ones replace earlier ones. */
export function parseFieldList(nowMs: number, ...lists: readonly unknown[]): FieldReader | undefined {
  const entries = lists.flatMap(listOf);
  if (entries.length === 0) return undefined;
  if (entries.length > FIELDS_MAX) throw new SearchError(`[fields] may have ${FIELDS_MAX} names`);
  const readers = entries.map((entry) => {
    const options = new Options(isObject(entry) ? entry : { field: entry }, 'fields');
    const name = options.string('field');
    const dates = dateStyle(nowMs, options.string('format'));
    // No field is mapped, and all are returned.
    options.accept('include_unmapped');
    options.end();
    if (name === undefined) throw options.wrong('field', 'a name');
    return readerOf(name, dates);
  });
  return (document) => {
    const found = readers.flatMap((read) => read(document)).filter(([, leaves]) => leaves.length > 0);
    return found.length === 0 ? undefined : Object.fromEntries(found);
  };
}

function readerOf(name: string, dates: DateStyle): (document: Document) => (readonly [string, readonly Leaf[]])[] {
  const field = findField(name);
  const shown = (leaf: Leaf): Leaf => {
    if (typeof leaf === 'number') return field.isTime || dates.hasFormat ? dates.print(leaf) : leaf;
    const ms = field.isKeyword || (isText(leaf) && !dates.hasFormat) ? undefined : dateOf(leaf);
    return ms === undefined ? leaf : dates.print(ms);
  };
  if (!name.includes('*')) return (document) => [[name, field.leaves(document).map(shown)]];
  const matches = shortNamePattern(name, false);
  return (document) =>
    [...leavesByName(document)].filter(([each]) => matches(each)).map(([each, leaves]) => [each, leaves.map(shown)]);
}
