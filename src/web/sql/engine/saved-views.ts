import { tokensOf } from '../postgres/tokens.ts';
import { queryError } from '../sql-error.ts';
import { bareStatement } from '../statement-text.ts';
import { quoted } from '../table-names.ts';
import type { DuckThread } from './duck-thread.ts';
import { positionIn } from './failures.ts';
import type { EngineParts } from './parts.ts';
import type { Lengthened } from './short-names.ts';
import { parseQuery, type Syntax, type TableReference } from './syntax.ts';

/** The alias of a view's text in a query. That text keeps DuckDB's meaning, also for a client of PostgreSQL. */
export const VIEW_ALIAS = 'chronik_saved_view';
/** Views that use other views several times grow exponentially. */
const LENGTH_MAX = 1_000_000;
const DESCRIBES = /^\s*(?:describe|desc|summarize)\s+(?=[\w".-]+$)/i;

/** Replaces the names of saved queries by their text, so that their topics are read like any others. */
export class SavedViews {
  readonly #duck: DuckThread;
  readonly #catalog: EngineParts['catalog'];
  readonly #views: ReadonlyMap<string, string>;

  constructor({ duck, catalog }: EngineParts, views: Iterable<readonly [name: string, sql: string]>) {
    this.#duck = duck;
    this.#catalog = catalog;
    this.#views = new Map(views);
  }

  /** Returns the steps of the replacement; the last has the result. `within` are the views around `sql`,
   * and `outer` the names of their WITH clauses. Throws SqlError. */
  async expand(
    sql: string,
    syntax: Syntax,
    within: readonly string[],
    outer: ReadonlySet<string>,
  ): Promise<Lengthened[]> {
    const found: (readonly [TableReference, view: string])[] = [];
    for (const table of syntax.tables.filter((each) => mayBeView(each, syntax))) {
      if (table.schema === '' && outer.has(table.name.toLowerCase()))
        throw queryError(`the view ${within.at(-1)} reads ${table.name}, which a WITH of the query hides: rename that`);
      const view = await this.#viewOf(table.name, within);
      if (view !== undefined) found.push([table, view]);
    }
    const prefix = DESCRIBES.exec(sql)?.[0];
    if (found.length > 0 && prefix !== undefined) {
      const added = 'select * from ';
      const whole = { sql: prefix + added + sql.slice(prefix.length), position: prefix.length, added: added.length };
      return [whole, ...(await this.expand(whole.sql, await parseQuery(this.#duck, whole.sql), within, outer))];
    }
    const steps: Lengthened[] = [];
    const placeOf = ({ node }: TableReference): number => Number(node['query_location']);
    for (const [table, view] of found.sort(([a], [b]) => placeOf(b) - placeOf(a))) {
      const position = positionIn(sql, placeOf(table));
      if (position === undefined) throw queryError(`a view cannot stand here: write select * from ${table.name}`);
      const text = await this.#textOf(view, within, outer.union(syntax.parts));
      const alias = table.node['alias'] === '' ? ` as ${quoted(table.name)}` : '';
      const before = steps.at(-1)?.sql ?? sql;
      const rest = before.slice(position + nameLength(sql.slice(position)));
      const after = `${before.slice(0, position)}(select * from (${text}\n) as ${VIEW_ALIAS})${alias}${rest}`;
      if (after.length > LENGTH_MAX) throw queryError(`with its views, the query has over ${LENGTH_MAX} characters`);
      steps.push({ sql: after, position, added: after.length - before.length });
    }
    return steps;
  }

  /** A topic hides a view of its name. As for topics, `_` can stand for `-`. */
  async #viewOf(written: string, within: readonly string[]): Promise<string | undefined> {
    const [name, all] = [written.toLowerCase(), [...within, ...this.#views.keys()]];
    const view = all.includes(name) ? name : all.find((each) => each.replaceAll('-', '_') === name);
    if (view === undefined || (await this.#catalog.find(written)) !== undefined) return undefined;
    if (within.includes(view)) throw queryError(`the view ${view} uses itself: ${[...within, view].join(' → ')}`);
    return view;
  }

  async #textOf(view: string, within: readonly string[], outer: ReadonlySet<string>): Promise<string> {
    const sql = bareStatement(this.#views.get(view)!);
    const syntax = await parseQuery(this.#duck, sql);
    return (await this.expand(sql, syntax, [...within, view], outer)).at(-1)?.sql ?? sql;
  }
}

export function mayBeView({ schema, name }: TableReference, { parts }: Syntax): boolean {
  return schema === '' ? !parts.has(name.toLowerCase()) : schema.toLowerCase() === 'public';
}

/** The length of the name, with its schema, at the start of a text. */
function nameLength(text: string): number {
  const [first, dot, second] = tokensOf(text).take(3);
  return (dot?.kind === 'sign' && dot.text === '.' ? second! : first!).end;
}
