import type { NameTest } from '../../../base/index.ts';
import { isLeaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { findField } from '../document/field.ts';
import { shortNamePattern } from '../document/name-pattern.ts';
import { isObject, listOf } from './json-object.ts';
import { SearchError } from './search-error.ts';

const NAMES_MAX = 1_024;
const EVENT_TIME = findField('@timestamp');

/** Returns the `_source` of a hit; undefined if none is wanted. */
export type SourceFilter = (document: Document) => Readonly<Record<string, unknown>> | undefined;

/**
 * Names with `*`, such as `value.customer.*`. Fields of the value can be named without `value.` in front. No field is
 * stored apart from the source, so `stored_fields` only turns off a source that is not asked for, as in Elasticsearch.
 */
export function parseSource(given: unknown, storedFields: unknown): SourceFilter {
  const stored = listOf(storedFields);
  if (stored.includes('_none_'))
    throw new SearchError('[stored_fields] does not support [_none_]: set [_source] to false');
  const setting = given ?? (storedFields === undefined || storedFields === null || stored.includes('_source'));
  if (setting === false || setting === 'false') return () => undefined;
  if (setting === true || setting === 'true') return sourceOf;
  const { includes, include, excludes, exclude, ...rest } = isObject(setting) ? setting : { includes: setting };
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined) throw new SearchError(`[_source] does not support [${unknown}]`);
  const names = namesIn(includes ?? include);
  const wanted = names.map(patternOf);
  const unwanted = namesIn(excludes ?? exclude).map(patternOf);
  const whole = names.includes(EVENT_TIME.name) ? withEventTime : sourceOf;
  const keeps = (path: string): boolean =>
    (wanted.length === 0 || wanted.some((matches) => matches(path))) && !unwanted.some((matches) => matches(path));
  return (document) => (filtered(whole(document), '', keeps) ?? {}) as Readonly<Record<string, unknown>>;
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
