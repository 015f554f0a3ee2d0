import { childrenOf, functionName, type SyntaxNode } from '../../engine/nodes.ts';
import type { Written } from './written.ts';

/** A name of an operand is strong. It wins over the weak name of a cast or a CASE around it. */
type Name = readonly [name: string, isStrong: boolean];

const OPERATORS: Readonly<Record<string, string>> = {
  OPERATOR_COALESCE: 'coalesce',
  ARRAY_CONSTRUCTOR: 'array',
  GROUPING_FUNCTION: 'grouping',
};

/** The name that PostgreSQL gives to an item of a select list that has no alias. */
export function columnName(node: SyntaxNode, written: Written): string {
  return nameOf(node, written)?.[0] ?? '?column?';
}

function nameOf(node: SyntaxNode, written: Written): Name | undefined {
  const around = (inner: unknown, weak: string): Name => {
    const name = nameOf(inner as SyntaxNode, written);
    return name?.[1] ? name : [weak, false];
  };
  const [first, second] = childrenOf(node);
  if (String(node.type) in OPERATORS) return [OPERATORS[String(node.type)]!, true];
  if (node.type === 'STRUCT_EXTRACT') return [(second!['literal'] as { text: string }).text, true];
  if (node.type === 'ARRAY_EXTRACT' || node.type === 'ARRAY_SLICE') return nameOf(first!, written);
  switch (node.class) {
    case 'COLUMN_REF':
      return [written.name((node['column_names'] as readonly string[]).at(-1)!), true];
    case 'COLLATE':
      return nameOf(node['child'] as SyntaxNode, written);
    case 'CAST':
      if (written.isDateCall(node)) return ['date', true];
      return around(node['child'], written.type(node)?.name ?? '?column?');
    case 'CASE':
      return around(node['else_expr'], 'case');
    case 'SUBQUERY':
      return subqueryName(node, written);
    case 'FUNCTION':
    case 'WINDOW':
      if (node['is_operator'] === true || !/^\w/.test(functionName(node))) return undefined;
      // The engine turns `interval '1' day` into a call of `to_days`.
      if (/^interval\b/i.test(written.text(node))) return ['interval', false];
      return [written.function(node), true];
    default:
      return undefined;
  }
}

function subqueryName(node: SyntaxNode, written: Written): Name | undefined {
  if (node['subquery_type'] === 'EXISTS') return ['exists', true];
  if (node['subquery_type'] !== 'SCALAR') return undefined;
  if (/^array\b/i.test(written.text(node))) return ['array', true];
  let query = (node['subquery'] as SyntaxNode)['node'] as SyntaxNode;
  while (query.type === 'SET_OPERATION_NODE') query = childrenOf(query)[0]!;
  const [item] = query['select_list'] as readonly SyntaxNode[];
  return [item!['alias'] === '' ? columnName(item!, written) : written.name(item!['alias'] as string), true];
}
