// Follows expressions and aliases back to the column or field that their value comes from. All names are in lower case.
import {
  castTarget,
  childrenOf,
  constantText,
  functionName,
  type SyntaxNode,
  statementInWith,
  visit,
} from './nodes.ts';

/** Functions that return their first argument, or an element of it. */
const PASSING_FUNCTION = /^(unnest|list_extract|list_filter|to_json|map_values)$/;

/** The operands of a comparison, or the arguments of a function. */
export function sidesOf(node: SyntaxNode): SyntaxNode[] {
  const sides = ['left', 'right', 'input', 'lower', 'upper'].flatMap((name) => (node[name] ?? []) as SyntaxNode[]);
  return [...sides, ...childrenOf(node)];
}

/** Matches `value['name']`, `value[1]` and `(value).name`. */
export function isSubscript({ type }: SyntaxNode): boolean {
  return type === 'ARRAY_EXTRACT' || type === 'STRUCT_EXTRACT';
}

/** The column or field that an expression refers to, directly or through one of its elements. */
export function originOf(node: SyntaxNode | undefined): string | undefined {
  if (node === undefined) return undefined;
  if (node.type === 'COLUMN_REF') return (node['column_names'] as readonly string[]).at(-1)!.toLowerCase();
  if (castTarget(node) === 'JSON') return originOf(node['child'] as SyntaxNode);
  const [first, second] = childrenOf(node);
  if (isSubscript(node)) return constantText(second)?.toLowerCase() ?? originOf(first);
  return PASSING_FUNCTION.test(functionName(node)) ? originOf(first) : undefined;
}

/** The aliases of a query, each with its expression. A lambda's parameter is an alias of the list. */
export function aliasesOf(statement: SyntaxNode): (readonly [string, SyntaxNode])[] {
  const aliases: (readonly [string, SyntaxNode])[] = [];
  const add = (name: string | undefined, node: SyntaxNode | undefined): void => {
    if (name && node !== undefined) aliases.push([name.toLowerCase(), node]);
  };
  const addColumns = (names: unknown, query: unknown): void => {
    const columns = (query as SyntaxNode)['select_list'] as readonly SyntaxNode[] | undefined;
    for (const [index, name] of (names as readonly string[]).entries()) add(name, columns?.[index]);
  };
  visit(statement, (node) => {
    if (node.class !== undefined) add(node['alias'] as string, node);
    else if (node.type === 'TABLE_FUNCTION')
      add((node['column_name_alias'] as readonly string[])[0], node['function'] as SyntaxNode);
    else if (node.type === 'SUBQUERY') addColumns(node['column_name_alias'], (node['subquery'] as SyntaxNode)['node']);
    else if (statementInWith(node) !== undefined) addColumns(node['aliases'], statementInWith(node));
    const [list, lambda] = childrenOf(node);
    if (lambda?.class === 'LAMBDA') add(originOf(lambda['lhs'] as SyntaxNode), list);
  });
  return aliases;
}

/** Returns a function that maps a name to itself and all names that it is an alias of. */
export function originsIn(statement: SyntaxNode): (name: string) => ReadonlySet<string> {
  const byName = Map.groupBy(aliasesOf(statement), ([name]) => name);
  return (name) => {
    const found = new Set([name]);
    for (const each of found) for (const [, node] of byName.get(each) ?? []) found.add(originOf(node) ?? each);
    return found;
  };
}
