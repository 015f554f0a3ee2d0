import { namePattern } from '../../base/index.ts';
import { parseJsonAsWritten, toJson } from '../../decoding/index.ts';
import { isObject, SearchError } from '../search/index.ts';

/** Maximum length of `filter_path`; each path is compared with each name of the response. */
const LENGTH_MAX = 1_000;

type Path = readonly ((name: string) => boolean)[];

/** Compiles the parameter `filter_path` to a function that cuts a response in JSON down to those paths. */
export function pathFilter(parameter: string | undefined): (text: string) => string {
  if (parameter === undefined || parameter === '') return (text) => text;
  if (parameter.length > LENGTH_MAX || /(^|,)\s*-|\*\*/.test(parameter))
    throw new SearchError(
      `[filter_path] takes up to ${LENGTH_MAX} characters of paths to keep, such as hits.hits._id; no - and no **`,
      'illegal_argument_exception',
    );
  const compile = (path: string): Path => path.split('.').map((part) => namePattern(part.trim(), false));
  const paths = parameter.split(',').map(compile);
  return (text) => toJson(kept(parseJsonAsWritten(text), paths) ?? {});
}

/** Undefined if nothing is left: as in Elasticsearch, objects and arrays that become empty are dropped. */
function kept(value: unknown, paths: readonly Path[]): unknown {
  if (paths.length === 0) return undefined;
  if (paths.some((path) => path.length === 0)) return value;
  if (Array.isArray(value)) {
    const items = value.map((item) => kept(item, paths)).filter((item) => item !== undefined);
    return items.length === 0 ? undefined : items;
  }
  if (!isObject(value)) return undefined;
  const below = (name: string): Path[] => paths.filter((path) => path[0]!(name)).map((path) => path.slice(1));
  const entries = Object.entries(value)
    .map(([name, each]) => [name, kept(each, below(name))] as const)
    .filter(([, each]) => each !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
