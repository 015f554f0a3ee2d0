import { childrenOf, functionName, type SyntaxNode, visit } from '../engine/nodes.ts';
import type { Scope } from './scope.ts';
import { Statements } from './statements.ts';
import { UNKNOWN, type Value, ZONED } from './value.ts';

/** DuckDB subtracts two instants by their local calendar, which is an hour off over a change of the clocks. */
export const ELAPSED = `(timezone('UTC', $1::TIMESTAMPTZ) - timezone('UTC', $2::TIMESTAMPTZ))`;

/** For operands with `columns(…)`, whose types differ from column to column. */
const ELAPSED_IF_ZONED = `(case when typeof($1) = '${ZONED}' and typeof($2) = '${ZONED}'
  then cast_to_type(${ELAPSED.replaceAll(/(\$\d)::TIMESTAMPTZ/g, 'try_cast($1 as TIMESTAMPTZ)')}, $1 - $2) else $1 - $2 end)`;

function isDifference(node: SyntaxNode): boolean {
  return ['-', 'subtract'].includes(functionName(node)) && childrenOf(node).length === 2;
}

export function hasDifference(statement: SyntaxNode): boolean {
  let isFound = false;
  visit(statement, (node) => {
    isFound ||= isDifference(node);
  });
  return isFound;
}

/** DuckDB's dialect in a time zone, except that the difference of two instants is the time that has passed. */
export class ElapsedTimes extends Statements {
  hasChanged = false;

  protected async rewrite(node: SyntaxNode, scope: Scope): Promise<Value | undefined> {
    if (!isDifference(node)) return undefined;
    const operands = childrenOf(node);
    const values = await this.values(operands, scope);
    const isTime = ({ own, literal }: Value): boolean =>
      own === UNKNOWN ? /^\s*\d{4}-/.test(literal ?? '') : /^(TIMESTAMP|DATE)[^[]*$/.test(own);
    const hasStar = values.some(({ own, sql }) => own === '' && sql.includes('COLUMNS('));
    if (!hasStar && (!values.every(isTime) || !values.some(({ own }) => own === ZONED)))
      return this.native(node, scope, new Map(operands.map((each, at) => [each, values[at]!])));
    this.hasChanged = true;
    const sql = (hasStar ? ELAPSED_IF_ZONED : ELAPSED).replaceAll(
      /\$(\d)/g,
      (_, number) => `(${values[number - 1]!.sql})`,
    );
    return { sql, own: hasStar ? '' : 'INTERVAL' };
  }

  /** The query itself reports the name. */
  protected unresolved(sql: string): Value {
    return { sql, own: '' };
  }

  protected async aliasOf(item: SyntaxNode, { sql }: Value): Promise<string> {
    const isNamed =
      item['alias'] !== '' || item.class === 'COLUMN_REF' || (item.class !== 'SUBQUERY' && sql.includes('COLUMNS('));
    return isNamed || item.class === 'STAR' ? (item['alias'] as string) : this.printer.expression(item);
  }
}
