import { type NameTest, namePattern } from '../../../base/index.ts';
import { JsonText } from '../../../decoding/index.ts';
import { DOCUMENT_HEADER, isLeaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { findField } from '../document/field.ts';
import { shortNamePattern } from '../document/name-pattern.ts';
import { isObject, listOf, type Options } from './json-object.ts';
import { SearchError } from './search-error.ts';

const NAMES_MAX = 1_024;
const EVENT_TIME = findField('@timestamp');

/** `document`: the source of a record with that header is its value. `record`: every source is the whole record. */
const SOURCE_FORMS = ['document', 'record'] as const;

/** Returns the `_source` of a hit; undefined if none is wanted. */
export type SourceFilter = (document: Document) => object | undefined;

/** A name without a pattern that can only mean a field of the value. */
const VALUE_FIELD = /^(?!_?(?:topic|partition|offset|timestamp|key|value|headers)(?:\.|$))[^*]+$/;

export interface Source {
  readonly source: SourceFilter;
  /** The fields of the value that `source` keeps; undefined if it may keep anything else. */
  readonly sourceNames: readonly string[] | undefined;
}

/**
 * Names with `*`, such as `value.customer.*`. Fields of the value can be named without `value.` in front. No field is
 * stored apart from the source, so `stored_fields` only turns off a source that is not asked for, as in Elasticsearch.
 */
export function parseSource(options: Options): Source {
  const [given, storedFields] = [options.any('_source'), options.any('stored_fields')];
  const form = options.choice('source_form', SOURCE_FORMS);
  const isSent = ({ headers, value }: Document): boolean =>
    form === 'document' && DOCUMENT_HEADER in headers && isObject(value);
  const stored = listOf(storedFields);
  if (stored.includes('_none_'))
    throw new SearchError('[stored_fields] does not support [_none_]: set [_source] to false');
  const setting = given ?? (storedFields === undefined || storedFields === null || stored.includes('_source'));
  if (setting === false || setting === 'false') return { source: () => undefined, sourceNames: [] };
  if (setting === true || setting === 'true')
    return { source: (document) => (isSent(document) ? asSent(document) : sourceOf(document)), sourceNames: undefined };
  const { includes, include, excludes, exclude, ...rest } = isObject(setting) ? setting : { includes: setting };
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined) throw new SearchError(`[_source] does not support [${unknown}]`);
  const names = namesIn(includes ?? include);
  const unwanted = namesIn(excludes ?? exclude);
  const whole = names.includes(EVENT_TIME.name) ? withEventTime : sourceOf;
  const [keeps, keepsSent] = [keeper(names, unwanted, patternOf), keeper(names, unwanted, sentPatternOf)];
  const source: SourceFilter = (document) =>
    (isSent(document) ? filtered(document.value, '', keepsSent) : filtered(whole(document), '', keeps)) ?? {};
  const short = names.map((name) => name.replace(/^value\./, ''));
  return { source, sourceNames: short.length > 0 && short.every((name) => VALUE_FIELD.test(name)) ? short : undefined };
}

/** Line ends can only be spaces in JSON, and would split a line of a streamed answer. */
function asSent({ json, value }: Document): object {
  return json === undefined ? (value as object) : new JsonText(json.replace(/[\r\n]/g, ' '));
}

export function sourceOf({
  topic,
  partition,
  offset,
  timestamp,
  key,
  value,
  headers,
}: Document): Record<string, unknown> {
  return { topic, partition, offset, timestamp, key, value, headers };
}

/** The mapping lists `@timestamp` as a field of its own, so programs that ask for it look at the top of the source. */
function withEventTime(document: Document): Record<string, unknown> {
  const [time] = EVENT_TIME.leaves(document);
  return { ...sourceOf(document), [EVENT_TIME.name]: typeof time === 'number' ? new Date(time).toJSON() : time };
}

function namesIn(setting: unknown): readonly string[] {
  const names = listOf(setting).flatMap((each) => String(each).split(',', NAMES_MAX + 1));
  if (names.length > NAMES_MAX) throw new SearchError(`[_source] may have ${NAMES_MAX} names`);
  return names.map((name) => name.trim());
}

function keeper(wanted: readonly string[], unwanted: readonly string[], compile: (name: string) => NameTest): NameTest {
  const [some, none] = [wanted.map(compile), unwanted.map(compile)];
  const keeps: NameTest = (path) =>
    (some.length === 0 || some.some((matches) => matches(path))) && !none.some((matches) => matches(path));
  // The hits of an answer mostly have the same fields.
  const known = new Map<string, boolean>();
  return (path) => (known.size < NAMES_MAX ? known.getOrInsertComputed(path, keeps) : keeps(path));
}

/** The mapping has `value.` before the fields of a document. */
function sentPatternOf(name: string): NameTest {
  const [plain, short] = [namePattern(name, true), namePattern(name.replace(/^value\./, ''), true)];
  return (path) => plain(path) || short(path);
}

function patternOf(name: string): NameTest {
  return shortNamePattern(name.replace(/^_(?=topic|partition|offset|timestamp|key|value|headers)/, ''), true);
}

/** Keeps a value if it or anything below it is wanted. */
function filtered(value: unknown, path: string, keeps: (path: string) => boolean): unknown {
  if (value === null || value === undefined || isLeaf(value)) return keeps(path) ? value : undefined;
  if (Array.isArray(value)) {
    const kept = value.map((each) => filtered(each, path, keeps)).filter((each) => each !== undefined);
    return kept.length > 0 || (value.length === 0 && keeps(path)) ? kept : undefined;
  }
  const kept = Object.entries(value)
    .map(([name, each]) => [name, filtered(each, path === '' ? name : `${path}.${name}`, keeps)] as const)
    .filter(([, each]) => each !== undefined);
  return kept.length > 0 || keeps(path) ? Object.fromEntries(kept) : undefined;
}
