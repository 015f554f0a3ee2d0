import { type EngineFailure, positionIn } from './failures.ts';
import { type SyntaxNode, visit } from './nodes.ts';
import { identifier } from './typed-values.ts';

/** A query in which `added` characters were inserted after `position`. */
export interface Lengthened {
  readonly sql: string;
  readonly position: number;
  readonly added: number;
}

/** The position in the original query of one in the lengthened query. `insertions` has the latest first. */
export function positionBefore(insertions: readonly Omit<Lengthened, 'sql'>[], at?: number): number | undefined {
  if (at === undefined) return undefined;
  return insertions.reduce((now, { position, added }) => (now > position ? Math.max(position, now - added) : now), at);
}

/**
 * Expands a short column name that the engine could not resolve: `select customer.city` yields a column `city`, but the
 * engine rejects `order by city`. Returns undefined if the failure has another cause.
 */
export function withFullName(sql: string, statement: SyntaxNode, failure: EngineFailure): Lengthened | undefined {
  const position = failure.position === undefined ? undefined : positionIn(sql, failure.position);
  if (failure.subtype !== 'COLUMN_NOT_FOUND' || position === undefined) return undefined;
  let prefix: string | undefined;
  // The innermost SELECT around the name comes last.
  visit(statement, (select) => {
    if (select.type !== 'SELECT_NODE') return;
    let missed: string | undefined;
    visit(
      [select['modifiers'], select['group_expressions'], select['having'], select['where_clause'], select['qualify']],
      (node) => {
        const names = node['column_names'] as readonly string[] | undefined;
        if (names?.length === 1 && node['query_location'] === failure.position) missed = names[0]!.toLowerCase();
      },
    );
    if (missed === undefined) return;
    const names = (select['select_list'] as readonly SyntaxNode[])
      .map((node) => (node['alias'] === '' ? ((node['column_names'] ?? []) as readonly string[]) : []))
      .find((each) => each.length > 1 && each.at(-1)!.toLowerCase() === missed);
    prefix = names
      ?.slice(0, -1)
      .map((name) => `${identifier(name)}.`)
      .join('');
  });
  if (prefix === undefined) return undefined;
  return { sql: sql.slice(0, position) + prefix + sql.slice(position), position, added: prefix.length };
}
