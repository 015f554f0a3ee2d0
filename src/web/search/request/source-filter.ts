import type { Document } from '../document/document.ts';
import { isLeaf } from '../document/values.ts';
import { isObject, listOf } from './json-object.ts';
import { SearchError } from './search-error.ts';

/** Returns the `_source` of a hit; undefined if none is wanted. */
export type SourceFilter = (document: Document) => Readonly<Record<string, unknown>> | undefined;

/** Names with `*`, such as `value.customer.*`. Fields of the value can be named without `value.` in front. */
export function parseSource(setting: unknown): SourceFilter {
  if (setting === false || setting === 'false') return () => undefined;
  if (setting === undefined || setting === null || setting === true || setting === 'true') return sourceOf;
  const { includes, include, excludes, exclude, ...rest } = isObject(setting) ? setting : { includes: setting };
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined) throw new SearchError(`[_source] does not support [${unknown}]`);
  const wanted = listOf(includes ?? include).flatMap(patterns);
  const unwanted = listOf(excludes ?? exclude).flatMap(patterns);
  const keeps = (path: string): boolean =>
    (wanted.length === 0 || wanted.some((pattern) => pattern.test(path))) &&
    !unwanted.some((pattern) => pattern.test(path));
  return (document) => (filtered(sourceOf(document), '', keeps) ?? {}) as Readonly<Record<string, unknown>>;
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

function patterns(given: unknown): readonly RegExp[] {
  return String(given)
    .split(',')
    .map((name) => {
      const plain = name.trim().replace(/^_(?=topic|partition|offset|timestamp|key|value|headers)/, '');
      const escaped = plain.replace(/[\\^$.+?()[\]{}|]/g, '\\$&').replace(/\*+/g, '.*');
      return new RegExp(`^(?:value\\.)?${escaped}(?:\\.|$)`, 's');
    });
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
  return kept.length > 0 || (Object.keys(value).length === 0 && keeps(path)) ? Object.fromEntries(kept) : undefined;
}
