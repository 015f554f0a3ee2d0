import { isObject, Options, onlyEntry } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import type { Clause } from './clause.ts';
import type { QueryContext } from './context.ts';

/** Shared state for compiling the clauses of a query. */
export interface Compiler {
  readonly context: QueryContext;
  /** Returns the text, after counting it: each of its words becomes a clause for each field. */
  counted(text: string, fields?: number): string;
  /** One query or a list of them. */
  list(queries: unknown): readonly Clause[];
  /** Like `list`, without scoring. */
  filters(queries: unknown): readonly Clause[];
  /** Reads the options that every query has, and refuses those that are left. */
  finish(options: Options, make: () => Clause): Clause;
}

export type Compile = (value: unknown, compiler: Compiler) => Clause;

export function tooLarge(message: string): SearchError {
  return new SearchError(message, 'too_many_clauses');
}

/** `{ "field": "text" }` or `{ "field": { "query": "text", … } }`. */
export function fieldOptions(value: unknown, query: string, main: string): readonly [field: string, options: Options] {
  const [field, given] = onlyEntry(value, query);
  return [field, new Options(isObject(given) ? given : { [main]: given }, query)];
}

/** The number of positions by which the words of a phrase may be moved. */
export function slopIn(options: Options, name = 'slop'): number {
  return options.integer(name, 0, 2 ** 31 - 1) ?? 0;
}

export function textIn(options: Options, name: string): string {
  const text = options.string(name);
  if (text === undefined) throw options.wrong(name, 'text');
  return text;
}
