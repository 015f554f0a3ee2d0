import { isoTimeText, type NameTest, namePattern } from '../../../base/index.ts';
import type { TimeUnit } from '../../../config/index.ts';
import { eachLeaf, epochTime, ID_HEADER, isLeaf, isText, type Leaf } from '../../values/index.ts';
import { type Document, type FieldNames, idOf, type Place } from './document.ts';
import type { FieldType } from './field-types.ts';

/** What the index knows of a document without its record. */
export type PlaceField = keyof Place;

/** A field that a request names, including all fields nested in it. */
export interface Field {
  /** The name as written in the request. */
  readonly asked: string;
  /**
   * The canonical name in the index, such as `value.customer.name`. `*` means all fields. A field that is asked for by
   * a former name has two: see {@link namesOf}.
   */
  readonly name: string;
  /** Declared a keyword, or asked for as `name.keyword`: only whole values count, not their words. */
  readonly isKeyword: boolean;
  /** Only a rule for strings makes it a keyword. See {@link forOrder}. */
  readonly mayBeDate?: boolean | undefined;
  /** The field that its leaves are made from, such as the one whose numbers give these times. */
  readonly converts?: Field;
  /** The unit of those numbers. */
  readonly unit?: TimeUnit;
  /** Set if the field is the record's topic, partition, offset or timestamp. */
  readonly place?: PlaceField;
  /** Whether the field is part of key, value or headers, whose words are indexed. */
  readonly isContent: boolean;
  /** Whether the field's numbers are timestamps in milliseconds. */
  readonly isTime: boolean;
  /** See {@link singleField}. */
  readonly isSingle: boolean;
  /** Whether patterns match only the field's words, not whole values. */
  readonly hasOnlyWords: boolean;
  /** Set if `leaves` has only the values that pass this test. */
  readonly keeps?: ((leaf: Leaf) => boolean) | undefined;
  /** Whether a full field name is this field or nested in it. */
  readonly covers: NameTest;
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
  ['timestamp', 'timestamp'],
]);
const ROOT = /^_?(key|value|headers)(?=\.|$)/;
const KEYWORD = '.keyword';
/** Longer text has no `.keyword` in Elasticsearch, so a pattern for fields must not score it twice. */
const KEYWORD_LENGTH_MAX = 256;
const EVERYTHING = new Set(['', '*', '_all']);
const EVENT_TIME = '@timestamp';
const NO_LEAVES: readonly Leaf[] = [];

/** Requests find their fields through `RequestFields`. `current` replaces former names in a canonical name. */
export function findField(asked: string, current = (name: string) => name): Field {
  const place = PLACES.get(asked);
  if (place !== undefined)
    return { ...recordField(asked, place, (document) => [document[place]]), place, isTime: place === 'timestamp' };
  if (asked === '_id')
    return { ...recordField(asked, asked, (document) => [givenId(document) ?? idOf(document)]), converts: GIVEN_ID };
  if (asked === EVENT_TIME) return { ...recordField(asked, asked, eventTime), isKeyword: false, isTime: true };
  // As in Elasticsearch's usual mapping, where a text field has a second form for whole values.
  const isKeyword = asked.length > KEYWORD.length && asked.endsWith(KEYWORD);
  const plain = isKeyword ? asked.slice(0, -KEYWORD.length) : asked;
  const written = EVERYTHING.has(plain) ? '*' : ROOT.test(plain) ? plain.replace(/^_/, '') : `value.${plain}`;
  const name = current(written) === written ? written : JSON.stringify([current(written), written]);
  const covers = coverTest(name);
  const leaves = name === '*' ? allLeaves : name.includes('*') ? matchingLeaves(covers) : leavesBelow(name);
  return { ...CONTENT, asked, name, isKeyword, covers, leaves: orStored({ name, covers }, leaves) };
}

/** Applies a declared type. The field's leaves stay as they are, unless they are times in another unit. */
export function typedField(field: Field, type: FieldType): Field {
  if (type.kind !== 'time') return { ...field, isKeyword: type.kind === 'keyword', mayBeDate: type.isInferred };
  const isEventTime = field.name === EVENT_TIME;
  if (type.unit === 'ms') return isEventTime ? field : { ...field, isTime: true };
  const converts = isEventTime ? OWN_EVENT_TIME : field;
  const convert = (leaf: Leaf): Leaf => {
    const time = epochTime(leaf, type.unit);
    return time === undefined ? leaf : time.nanos === 0 ? time.ms : isoTimeText(time);
  };
  const leaves: Field['leaves'] = (document) => {
    const own = converts.leaves(document);
    return own.length === 0 && isEventTime ? [document.timestamp] : own.map(convert);
  };
  return { ...recordField(field.asked, field.name, leaves), isKeyword: false, isTime: true, converts, unit: type.unit };
}

/** A number in a query has the unit of its field, unless the query names a format. Other values stay as they are. */
export function inUnitOf<Value>({ unit }: Field, value: Value, hasFormat: boolean | undefined): Value | string {
  const time = unit === undefined || hasFormat ? undefined : epochTime(value, unit);
  return time === undefined
    ? value
    : new Temporal.Instant(BigInt(time.ms) * 1_000_000n + BigInt(time.nanos)).toString({ fractionalSecondDigits: 9 });
}

/** For ranges, sorting and aggregations, in which dates that no mapping names stay dates. */
export function forOrder(field: Field): Field {
  return field.mayBeDate === true ? { ...field, isKeyword: false } : field;
}

/**
 * The full names or patterns of a `Field.name`. A former name stands for the current one and for itself, because
 * records without a schema keep the name with which they were written.
 */
export function namesOf(name: string): readonly string[] {
  return name.startsWith('[') ? (JSON.parse(name) as string[]) : [name];
}

function orStored(field: FieldNames, ofRecord: Field['leaves']): Field['leaves'] {
  return (document) => {
    const { stored, row } = document;
    if (stored === undefined) return ofRecord(document);
    const leaves: Leaf[] = [];
    for (const name of stored.names(field)) stored.addLeaves(name, row!, leaves);
    return leaves;
  };
}

/** The full names that belong to a field, and have values in the document. */
export function namesIn(document: Document, field: FieldNames): readonly string[] {
  if (document.stored === undefined) return [...leavesByName(document).keys()].filter(field.covers);
  return document.stored.names(field).filter((name) => leavesNamed(document, name).length > 0);
}

/** The values under one of these names, without nested fields. */
export function leavesNamed(document: Document, name: string): readonly Leaf[] {
  return document.stored?.addLeaves(name, document.row!, []) ?? leavesByName(document).get(name) ?? NO_LEAVES;
}

/** One of the fields that a pattern matches, without its nested fields. */
export function singleField(name: string, isKeyword: boolean): Field {
  const covers: NameTest = (other) => other === name;
  const all: Field['leaves'] = (document) => leavesNamed(document, name);
  const isShort = (leaf: Leaf): boolean => isText(leaf) && leaf.length <= KEYWORD_LENGTH_MAX;
  const leaves: Field['leaves'] = isKeyword ? (document) => all(document).filter(isShort) : all;
  const keeps = isKeyword ? isShort : undefined;
  return { ...CONTENT, asked: name, name, isKeyword, isSingle: true, hasOnlyWords: !isKeyword, keeps, covers, leaves };
}

const CONTENT = { isContent: true, isTime: false, isSingle: false, hasOnlyWords: false } as const;

function recordField(asked: string, name: string, leaves: Field['leaves']): Field {
  return { ...CONTENT, asked, name, isKeyword: true, isContent: false, covers: () => false, leaves };
}

export const OWN_EVENT_TIME = findField(`value.${EVENT_TIME}`);

export const GIVEN_ID = findField(`headers.${ID_HEADER}${KEYWORD}`);

export function givenId(document: Document): string | undefined {
  return GIVEN_ID.leaves(document).at(-1) as string | undefined;
}

/** Log shippers put the event time into the value. Without one, the record's timestamp applies. */
function eventTime(document: Document): readonly Leaf[] {
  const own = OWN_EVENT_TIME.leaves(document);
  return own.length === 0 ? [document.timestamp] : own;
}

/** Returns a test for whether a full field name is `name` or nested in it. */
export function coverTest(name: string): NameTest {
  if (name === '*') return () => true;
  const [current, former] = namesOf(name).map((each) => namePattern(each, true));
  return former === undefined ? current! : (other) => current!(other) || former(other);
}

function leavesBelow(name: string): Field['leaves'] {
  // V8 compares the names of properties by reference, but the results of `split` by their characters.
  const paths = namesOf(name).map((each) => each.split('.').map((part) => Object.keys({ [part]: 0 })[0]!));
  return ({ key, value, headers }) => {
    const found: Leaf[] = [];
    for (const parts of paths)
      descend(parts[0] === 'value' ? value : parts[0] === 'key' ? key : headers, parts, 1, found);
    return found;
  };
}

let groupedDocument: Document | undefined;
let grouped = new Map<string, Leaf[]>();

/** A document's leaves by full field name. All clauses request the same document in succession. */
export function leavesByName(document: Document): ReadonlyMap<string, readonly Leaf[]> {
  if (document === groupedDocument) return grouped;
  groupedDocument = document;
  grouped = new Map();
  eachNamedLeaf(document, (name, leaf) => {
    if (grouped.get(name)?.push(leaf) === undefined) grouped.set(name, [leaf]);
  });
  return grouped;
}

/** A name may itself contain dots: `{"a.b": 1}` and `{"a": {"b": 1}}` both have a.b. */
function descend(value: unknown, parts: readonly string[], at: number, found: Leaf[]): void {
  if (at === parts.length) {
    if (typeof value === 'string' || typeof value === 'number') found.push(value);
    else addLeaves(value, found);
    return;
  }
  if (value === null || value === undefined || isLeaf(value)) return;
  if (Array.isArray(value)) {
    for (const each of value) descend(each, parts, at, found);
    return;
  }
  let name = parts[at]!;
  // Most objects have no name with a dot, and a loop finds a field faster than a look-up by a varying name.
  let own: unknown;
  let hasDots = false;
  for (const other in value)
    if (other === name) own = (value as Record<string, unknown>)[other];
    else hasDots ||= other.length > name.length && other.charCodeAt(name.length) === 0x2e;
  if (!hasDots) {
    descend(own, parts, at + 1, found);
    return;
  }
  for (let next = at + 1; ; next++) {
    if (Object.hasOwn(value, name)) descend((value as Record<string, unknown>)[name], parts, next, found);
    if (next >= parts.length) break;
    name += `.${parts[next]}`;
  }
  // The field a.b is nested in a, however it is written.
  for (const other in value)
    if (other[name.length] === '.' && other.startsWith(name))
      descend((value as Record<string, unknown>)[other], parts, parts.length, found);
}

function addLeaves(value: unknown, found: Leaf[]): void {
  eachLeaf(value, (leaf) => found.push(leaf));
}

function allLeaves({ key, value, headers }: Document): readonly Leaf[] {
  const found: Leaf[] = [];
  for (const part of [key, value, headers]) addLeaves(part, found);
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
