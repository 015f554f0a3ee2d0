import { compareScalars, dateOf, isText, type Leaf, type Scalar, scalarOf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Field, leavesByName } from '../document/field.ts';
import { shortNamePattern } from '../document/name-pattern.ts';
import type { RequestFields } from '../document/request-fields.ts';
import { type DateStyle, dateStyle } from '../time/date-style.ts';
import { isObject, listOf, Options } from './json-object.ts';
import { SearchError } from './search-error.ts';

/** Values of single fields, each as a list, by the name that the request uses. */
export type FieldReader = (document: Document) => Readonly<Record<string, readonly Leaf[]>> | undefined;

const FIELDS_MAX = 100;

/**
 * Parses `docvalue_fields` and `fields`: names, or objects with a name in `field`. `*` is a wildcard. Later entries
 * replace earlier ones.
 */
export function parseFieldList(
  nowMs: number,
  fields: RequestFields,
  sorted: unknown,
  plain: unknown,
): FieldReader | undefined {
  const entries = [sorted, plain].flatMap(listOf);
  if (entries.length === 0) return undefined;
  if (entries.length > FIELDS_MAX) throw new SearchError(`[fields] may have ${FIELDS_MAX} names`);
  const readers = entries.map((entry, at) => {
    const options = new Options(isObject(entry) ? entry : { field: entry }, 'fields');
    const name = options.string('field');
    const dates = dateStyle(nowMs, options.string('format'));
    // No field is mapped, and all are returned.
    options.accept('include_unmapped');
    options.end();
    if (name === undefined) throw options.wrong('field', 'a name');
    return readerOf(fields.find(name), dates, at < listOf(sorted).length);
  });
  return (document) => {
    const found = readers.flatMap((read) => read(document)).filter(([, leaves]) => leaves.length > 0);
    return found.length === 0 ? undefined : Object.fromEntries(found);
  };
}

/** `isSorted`: returns the values sorted and without duplicate strings, as Elasticsearch's `docvalue_fields` does. */
function readerOf(
  field: Field,
  dates: DateStyle,
  isSorted: boolean,
): (document: Document) => (readonly [string, readonly Leaf[]])[] {
  const name = field.asked;
  const shown = (leaf: Leaf): Leaf => {
    if (typeof leaf === 'number') return field.isTime || dates.hasFormat ? dates.print(leaf) : leaf;
    const ms = field.isKeyword || (isText(leaf) && !dates.hasFormat && !field.isTime) ? undefined : dateOf(leaf);
    return ms === undefined ? leaf : dates.print(ms);
  };
  const keyOf = (leaf: Leaf): Scalar => (field.isKeyword ? undefined : dateOf(leaf)) ?? scalarOf(leaf) ?? '';
  const all = (leaves: readonly Leaf[]): readonly Leaf[] => {
    if (!isSorted) return leaves.map(shown);
    const inOrder = leaves.toSorted((a, b) => compareScalars(keyOf(a), keyOf(b)));
    return inOrder.filter((leaf, at) => leaf !== inOrder[at - 1] || !isText(leaf)).map(shown);
  };
  if (!name.includes('*')) return (document) => [[name, all(field.leaves(document))]];
  const matches = shortNamePattern(name, false);
  return (document) =>
    [...leavesByName(document)].filter(([each]) => matches(each)).map(([each, leaves]) => [each, all(leaves)]);
}
