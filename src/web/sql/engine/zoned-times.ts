import type { Parameter, Parameters } from '../messages.ts';
import { parseTime } from '../types/times.ts';
import { positionIn } from './failures.ts';
import { type SyntaxNode, visit } from './syntax.ts';

interface Statement {
  readonly sql: string;
  readonly parameters: Parameters;
}

/**
 * The engine drops the offset of a text such as '2026-03-10T18:30:00+01:00' when it compares that with a timestamp. So texts and parameters
 * that are compared with one of `timestamps` are given in UTC. Everything keeps its position in the query.
 */
export function withTimesInUtc(query: Statement, statement: SyntaxNode, timestamps: ReadonlySet<string>): Statement {
  let { sql } = query;
  const parameters = structuredClone(query.parameters) as Record<string, Parameter>;
  visit(statement, (node) => {
    if (!String(node.type).startsWith('COMPARE_')) return;
    const sides = ['left', 'right', 'input', 'lower', 'upper', 'children'].flatMap(
      (name) => (node[name] ?? []) as SyntaxNode[],
    );
    const isTimestamp = (side: SyntaxNode): boolean =>
      side.type === 'COLUMN_REF' && timestamps.has((side['column_names'] as string[]).at(-1)!.toLowerCase());
    for (const side of sides.some(isTimestamp) ? sides : []) {
      if (side.class === 'PARAMETER') {
        const name = String(side['identifier']);
        const key = Array.isArray(parameters) ? Number(name) - 1 : name;
        if (key in parameters) parameters[key] = inUtc(parameters[key]) ?? parameters[key]!;
      } else if (side.class === 'CONSTANT') {
        const { value } = side['value'] as { readonly value?: unknown };
        const at = positionIn(sql, Number(side['query_location']));
        const [old, utc] = [`'${value}'`, inUtc(value)];
        if (utc !== undefined && at !== undefined && sql.startsWith(old, at))
          sql = sql.slice(0, at) + `'${utc}'`.padEnd(old.length) + sql.slice(at + old.length);
      }
    }
  });
  return { sql, parameters };
}

/** Undefined for all but times with an offset. */
function inUtc(value: unknown): string | undefined {
  const time = typeof value === 'string' && !value.endsWith('Z') ? parseTime(value) : undefined;
  if (time === undefined) return undefined;
  return `${new Date(time.ms).toISOString().slice(0, -5)}${time.fraction === '' ? '' : `.${time.fraction}`}Z`;
}
