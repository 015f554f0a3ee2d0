import type { SyntaxNode } from '../engine/nodes.ts';
import type { Syntax } from '../engine/syntax.ts';
import type { SqlColumn } from '../messages.ts';

/** Names the result of a function after it, as PostgreSQL does: `count`, where DuckDB has `count_star()`. */
export function withPostgresNames(columns: readonly SqlColumn[], { statement }: Syntax): readonly SqlColumn[] {
  const selected = (statement['select_list'] ?? []) as readonly SyntaxNode[];
  if (selected.length !== columns.length) return columns;
  return columns.map((column, at) => {
    const { alias, function_name: name } = selected[at]!;
    const isCall = alias === '' && /^"?\w+"?\(/.test(column.name) && typeof name === 'string';
    // The name would show how a parameter is bound.
    if (alias === '' && !isCall && /\$p\d/.test(column.name)) return { ...column, name: '?column?' };
    return isCall ? { ...column, name: name === 'count_star' ? 'count' : name } : column;
  });
}
