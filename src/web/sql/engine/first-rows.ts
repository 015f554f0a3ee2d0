import { constantOf, isRowLimit, type SyntaxNode, visit } from './nodes.ts';
import { isFilled, type Syntax } from './syntax.ts';

const ROWS_MAX = 10_000;

export interface FirstRows {
  readonly orders: readonly SyntaxNode[];
  /** The rows of the result, and those that its OFFSET skips. */
  readonly rowCount: number;
  /** An ORDER BY and a LIMIT for these rows, which do not depend on the select list. */
  readonly modifiers: readonly [order: SyntaxNode, limit: SyntaxNode];
}

/**
 * Recognizes a query for the first rows of one table in some order. Each row must be one record, so that reading fewer
 * cannot change a row.
 */
export function firstRowsOf({ statement, tables, parts }: Syntax): FirstRows | undefined {
  if (statement.type !== 'SELECT_NODE' || tables.length !== 1 || parts.size > 0) return undefined;
  const table = statement['from_table'] as SyntaxNode;
  if (table !== tables[0]!.node || table['sample'] != null || statement['sample'] != null) return undefined;
  const isPlain = !isFilled(statement['group_expressions']) && statement['having'] == null;
  const [order, limit, ...rest] = statement['modifiers'] as readonly SyntaxNode[];
  if (statement['aggregate_handling'] !== 'STANDARD_HANDLING' || isFilled(table['column_name_alias'])) return undefined;
  if (!isPlain || statement['qualify'] != null || order?.type !== 'ORDER_MODIFIER' || rest.length > 0) return undefined;
  if (limit === undefined || !isRowLimit(limit)) return undefined;
  const offset = limit['offset'] == null ? 0 : constantOf(limit['offset'] as SyntaxNode);
  const count = constantOf(limit['limit'] as SyntaxNode);
  if (count === undefined || offset === undefined || count + offset < 1 || count + offset > ROWS_MAX) return undefined;
  const orders = order['orders'] as readonly SyntaxNode[];
  const names = orders.map(columnNamesIn);
  let isSimple = names.every((each) => each.length > 0);
  visit([statement['select_list'], orders], (node) => {
    const renames = isFilled(node['replace_list']) || isFilled(node['rename_list']);
    // A record with an empty list has no row.
    if (/^(unnest|unlist|generate_subscripts|regexp_split_to_table)$/i.test(String(node['function_name'])))
      isSimple = false;
    const isRenamed = names.flat().includes(String(node['alias'] ?? '').toLowerCase());
    if (node.class === 'WINDOW' || node.class === 'SUBQUERY' || renames || isRenamed) isSimple = false;
  });
  if (!isSimple) return undefined;
  const rowCount = count + offset;
  const literal = { kind: 'INTEGER', text: String(rowCount) };
  const limited = { ...limit, offset: null, limit: { ...(limit['limit'] as SyntaxNode), literal } };
  return { orders, rowCount, modifiers: [order, limited] };
}

function columnNamesIn(expression: SyntaxNode): string[] {
  const names: string[] = [];
  visit(expression, (node) => {
    if (node.type === 'COLUMN_REF') names.push(...(node['column_names'] as string[]).map((name) => name.toLowerCase()));
  });
  return names;
}
