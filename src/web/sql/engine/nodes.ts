// Reads the nodes of DuckDB's syntax trees.

/** A node of the engine's syntax tree for a query. */
export interface SyntaxNode {
  readonly class?: string;
  readonly type?: unknown;
  readonly [property: string]: unknown;
}

/** The tree keeps the name of a type as it was written. Only text and times matter to the callers. */
const TYPE_ALIASES: Readonly<Record<string, string>> = {
  TEXT: 'VARCHAR',
  STRING: 'VARCHAR',
  BPCHAR: 'VARCHAR',
  NVARCHAR: 'VARCHAR',
  JSONB: 'JSON',
  DATETIME: 'TIMESTAMP',
};

/** The operands of an operator, or the arguments of a function. */
export function childrenOf(node: SyntaxNode): readonly SyntaxNode[] {
  const named = node['arguments'] as readonly { readonly expression: SyntaxNode }[] | undefined;
  return named?.map(({ expression }) => expression) ?? ((node['children'] ?? []) as readonly SyntaxNode[]);
}

export function functionName(node: SyntaxNode): string {
  return String(node['function_name'] ?? '').toLowerCase();
}

/** The kind of a constant, such as STRING or INTEGER, and its text; undefined for any other expression. */
export function literalOf(node: SyntaxNode | null | undefined): { kind: string; text: string } | undefined {
  return node?.class === 'CONSTANT' ? (node['literal'] as { kind: string; text: string }) : undefined;
}

export function constantText(node: SyntaxNode | undefined): string | undefined {
  const literal = literalOf(node);
  return literal?.kind === 'STRING' ? literal.text : undefined;
}

/** The value of an integer constant; undefined for any other expression. */
export function constantOf(node: SyntaxNode | null | undefined): number | undefined {
  const literal = literalOf(node);
  const number = literal?.kind === 'INTEGER' ? Number(literal.text.replaceAll('_', '')) : undefined;
  return Number.isSafeInteger(number) ? number : undefined;
}

/** The name of the type that a node casts to, in upper case. */
export function castTarget(node: SyntaxNode): string | undefined {
  if (node.class !== 'CAST') return undefined;
  const written = (node['type_expr'] as { readonly type_name: string }).type_name.toUpperCase();
  return TYPE_ALIASES[written] ?? written;
}

/** Whether a node has a `table_name` that may be a topic. `show orders` has no inner query. */
export function namesTable(node: SyntaxNode): boolean {
  return node.type === 'BASE_TABLE' || node['show_type'] === 'SHOW';
}

/** Whether a modifier is a LIMIT that counts rows, not percent. */
export function isRowLimit(modifier: SyntaxNode): boolean {
  return modifier.type === 'LIMIT_MODIFIER' && modifier['limit_type'] !== 'PERCENTAGE';
}

/** The statement of a common table expression (WITH); undefined for any other node. */
export function statementInWith(node: SyntaxNode): SyntaxNode | undefined {
  return Array.isArray(node['aliases']) ? (node['query_node'] as SyntaxNode) : undefined;
}

/** Calls `look` for each node of a tree. */
export function visit(value: unknown, look: (node: SyntaxNode) => void): void {
  if (typeof value !== 'object' || value === null) return;
  if (!Array.isArray(value)) look(value as SyntaxNode);
  for (const each of Object.values(value)) visit(each, look);
}
