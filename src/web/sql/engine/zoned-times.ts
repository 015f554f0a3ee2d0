import { isoTimeText, parseIsoTime } from '../../../base/index.ts';
import type { Parameter, Parameters } from '../messages.ts';
import { positionIn } from './failures.ts';
import { castTarget, childrenOf, constantText, functionName, type SyntaxNode, visit } from './nodes.ts';
import { aliasesOf, originOf, sidesOf } from './origins.ts';

const COMPARING = /^(greatest|least|nullif|date_?diff|date_?sub|age|list_contains)$/;
/** Functions that return a timestamp if their first argument is one. */
const KEEPING_FIRST =
  /^(arg_?(min|max)|(min|max)(_by)?|first|last|(any|first|last|nth)_value|lag|lead|median|mode|quantile\w*|list_(min|max))$/;
/** Functions that return a timestamp if any argument is one. */
const KEEPING_ANY = /^(date_?trunc|time_bucket|date_add|greatest|least|nullif|[+-])$/;

interface Statement {
  readonly sql: string;
  readonly parameters: Parameters;
}

/**
 * The engine drops the offset of a text such as '2026-03-10T18:30:00+01:00' when it compares that with a timestamp. So
 * texts and parameters that are compared with one of `timestamps`, or with a time computed from it, are converted to
 * UTC. Positions in the query text do not change.
 */
export function withTimesInUtc(query: Statement, statement: SyntaxNode, timestamps: ReadonlySet<string>): Statement {
  let { sql } = query;
  const parameters = structuredClone(query.parameters) as Record<string, Parameter>;
  const names = new Set(timestamps);
  const aliases = aliasesOf(statement);
  // An alias may stand for another one.
  for (let size = -1; size < names.size;) {
    size = names.size;
    for (const [name, node] of aliases) if (isTimestamp(node, names)) names.add(name);
  }
  visit(statement, (node) => {
    const isComparison = /^(COMPARE_|OPERATOR_COALESCE)/.test(String(node.type)) || COMPARING.test(functionName(node));
    const sides = isComparison ? sidesOf(node) : [];
    for (const side of sides.some((each) => isTimestamp(each, names)) ? sides : []) {
      if (side.class === 'PARAMETER') {
        const name = String(side['identifier']);
        const key = Array.isArray(parameters) ? Number(name) - 1 : name;
        if (key in parameters) parameters[key] = inUtc(parameters[key]) ?? parameters[key]!;
      } else if (side.class === 'CONSTANT') {
        const value = constantText(side);
        const at = positionIn(sql, Number(side['query_location']));
        const [old, utc] = [`'${value}'`, inUtc(value)];
        if (utc !== undefined && utc.length <= value!.length && at !== undefined && sql.startsWith(old, at))
          sql = sql.slice(0, at) + `'${utc}'`.padEnd(old.length) + sql.slice(at + old.length);
      }
    }
  });
  return { sql, parameters };
}

function isTimestamp(node: SyntaxNode, names: ReadonlySet<string>): boolean {
  const isOneOf = (nodes: readonly unknown[]): boolean => nodes.some((each) => isTimestamp(each as SyntaxNode, names));
  const origin = originOf(node);
  if (origin !== undefined) return names.has(origin);
  if (node.class === 'CAST') return /^TIMESTAMP(_\w+)?$/.test(castTarget(node)!);
  if (node.class === 'CASE')
    return isOneOf([node['else_expr'], ...(node['case_checks'] as SyntaxNode[]).map((each) => each['then_expr'])]);
  if (node.class === 'SUBQUERY')
    return isOneOf((((node['subquery'] as SyntaxNode)['node'] as SyntaxNode)['select_list'] ?? []) as SyntaxNode[]);
  if (KEEPING_FIRST.test(functionName(node))) return isOneOf(childrenOf(node).slice(0, 1));
  return (node.type === 'OPERATOR_COALESCE' || KEEPING_ANY.test(functionName(node))) && isOneOf(childrenOf(node));
}

/** Converts a time with a UTC offset to UTC; undefined for any other value. */
function inUtc(value: unknown): string | undefined {
  const time = typeof value === 'string' ? parseIsoTime(value) : undefined;
  if (time?.hasZone !== true) return undefined;
  // Without its Z, and without seconds if it had none, the text is no longer than before.
  return isoTimeText(time).slice(0, time.hasSeconds ? -1 : -4);
}
