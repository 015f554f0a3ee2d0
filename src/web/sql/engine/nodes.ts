// Reads the parts of a syntax tree that DuckDB 1.5 and 2.0 serialize differently. The tree itself stays as the engine
// wrote it, because parts of it are turned back into statements.

/** A node of the engine's syntax tree for a query. */
export interface SyntaxNode {
  readonly class?: string;
  readonly type?: unknown;
  readonly [property: string]: unknown;
}

/** 1.5 has a constant's typed `value`, 2.0 its `literal` text. */
interface Constant extends SyntaxNode {
  readonly value?: { readonly type: { readonly id: string }; readonly value?: unknown };
  readonly literal?: { readonly kind: string; readonly text: string };
}

/** 2.0 keeps the name of a type as it was written. Only text and times matter to the callers. */
const TYPE_ALIASES: Readonly<Record<string, string>> = {
  TEXT: 'VARCHAR',
  STRING: 'VARCHAR',
  BPCHAR: 'VARCHAR',
  NVARCHAR: 'VARCHAR',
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

export function constantText(node: SyntaxNode | undefined): string | undefined {
  if (node?.class !== 'CONSTANT') return undefined;
  const { value, literal } = node as Constant;
  if (literal?.kind === 'STRING') return literal.text;
  return typeof value?.value === 'string' ? value.value : undefined;
}

/** The value of an integer constant; undefined for any other expression. */
export function constantOf(node: SyntaxNode | null | undefined): number | undefined {
  if (node?.class !== 'CONSTANT') return undefined;
  const { value, literal } = node as Constant;
  // The value of a decimal is its digits without the point.
  if (value?.type.id === 'DECIMAL') return undefined;
  const number = literal?.kind === 'INTEGER' ? Number(literal.text.replaceAll('_', '')) : value?.value;
  return Number.isSafeInteger(number) ? (number as number) : undefined;
}

/** An integer constant in the same form as `constant`. */
export function integerLike(constant: SyntaxNode, value: number): SyntaxNode {
  if ('literal' in constant) return { ...constant, literal: { kind: 'INTEGER', text: String(value) } };
  return { ...constant, value: { type: { id: 'INTEGER', type_info: null }, is_null: false, value } };
}

/** The name of the type that a node casts to, in upper case. */
export function castTarget(node: SyntaxNode): string | undefined {
  if (node.class !== 'CAST') return undefined;
  const written = (node['type_expr'] as { readonly type_name: string } | undefined)?.type_name.toUpperCase();
  if (written !== undefined) return TYPE_ALIASES[written] ?? written;
  const { id, type_info } = node['cast_type'] as { readonly id: string; readonly type_info?: { name?: string } };
  return (id === 'UNBOUND' ? type_info?.name : id)?.toUpperCase();
}

/** Whether a node has a `table_name` that may be a topic. In 2.0, `show orders` has no inner query. */
export function namesTable(node: SyntaxNode): boolean {
  return node.type === 'BASE_TABLE' || node['show_type'] === 'SHOW';
}

/** Whether a modifier is a LIMIT that counts rows, not percent. */
export function isRowLimit(modifier: SyntaxNode): boolean {
  return modifier.type === 'LIMIT_MODIFIER' && modifier['limit_type'] !== 'PERCENTAGE';
}

/** The statement of a common table expression (WITH); undefined for any other node. */
export function statementInWith(node: SyntaxNode): SyntaxNode | undefined {
  if (!Array.isArray(node['aliases'])) return undefined;
  return (node['query_node'] ?? (node['query'] as SyntaxNode | undefined)?.['node']) as SyntaxNode | undefined;
}
