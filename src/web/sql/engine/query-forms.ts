// Recognizes forms of queries that allow a faster way. Missing one only costs time.
import { childrenOf, constantText, isRowLimit, type SyntaxNode, visit } from './nodes.ts';
import { isSubscript } from './origins.ts';
import { isFilled, type Syntax } from './syntax.ts';

/** Whether the query shows `*` of its only table, which includes the original values. */
export function showsWholeRecords({ statement, tables }: Syntax): boolean {
  if (statement.type !== 'SELECT_NODE' || statement['from_table'] !== tables[0]?.node) return false;
  const isWhole = (node: SyntaxNode): boolean =>
    node.class === 'STAR' &&
    node['columns'] !== true &&
    !isFilled(node['exclude_list']) &&
    !isFilled(node['replace_list']);
  return (statement['select_list'] as readonly SyntaxNode[]).some(isWhole);
}

/** Whether the query ends as soon as it has some rows, so that a scan reads only a few records. */
export function endsEarly({ statement, tables }: Syntax): boolean {
  if (statement.type !== 'SELECT_NODE' || statement['from_table'] !== tables[0]?.node) return false;
  const isPlain = (node: SyntaxNode): boolean => node.class === 'STAR' || node.class === 'COLUMN_REF';
  const modifiers = statement['modifiers'] as readonly SyntaxNode[];
  const isGrouped = isFilled(statement['group_expressions']) || statement['aggregate_handling'] !== 'STANDARD_HANDLING';
  const isLimited = modifiers.length > 0 && modifiers.every(isRowLimit) && statement['qualify'] == null;
  return isLimited && !isGrouped && (statement['select_list'] as readonly SyntaxNode[]).every(isPlain);
}

export function isOnlyTestedForNull(syntax: Syntax, name: string): boolean {
  const isTest = (node: SyntaxNode): boolean =>
    /^OPERATOR_IS_(NOT_)?NULL$/.test(String(node.type)) && isNamed(childrenOf(node)[0], name);
  return onlyUses(syntax, name, (node) => (isTest(node) ? '' : undefined)) !== undefined;
}

/** The constant keys of `name['key']` and `name.key`; undefined if the query does anything else with the name. */
export function lookedUpKeys(syntax: Syntax, name: string): readonly string[] | undefined {
  return onlyUses(syntax, name, (node) => {
    const [map, key] = childrenOf(node);
    if (isSubscript(node)) return isNamed(map, name) ? constantText(key) : undefined;
    const names = node.type === 'COLUMN_REF' ? (node['column_names'] as readonly string[]) : [];
    const at = names.findIndex((each) => each.toLowerCase() === name.toLowerCase());
    return at < 0 ? undefined : names[at + 1];
  });
}

function isNamed(node: SyntaxNode | undefined, name: string): boolean {
  const names = node?.type === 'COLUMN_REF' ? (node['column_names'] as readonly string[]) : [];
  return names.at(-1)?.toLowerCase() === name.toLowerCase();
}

/** What `useOf` returns for the nodes that use the name, provided that the query has the name nowhere else. */
function onlyUses(
  { statement, hasStar }: Syntax,
  name: string,
  useOf: (node: SyntaxNode) => string | undefined,
): string[] | undefined {
  const uses: string[] = [];
  let mentions = 0;
  visit(statement, (node) => {
    const use = useOf(node);
    if (use !== undefined) uses.push(use);
    for (const each of Object.values(node).flat())
      if (typeof each === 'string' && each.toLowerCase() === name.toLowerCase()) mentions++;
  });
  return hasStar || uses.length === 0 || mentions !== uses.length ? undefined : [...new Set(uses)];
}
