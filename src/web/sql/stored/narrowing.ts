import type { ScanRange } from '../../scan/index.ts';
import type { DuckThread } from '../engine/duck-thread.ts';
import { firstRowsOf } from '../engine/first-rows.ts';
import { type SyntaxNode, visit } from '../engine/nodes.ts';
import { isFilled, parseQuery, type Syntax, serialized } from '../engine/syntax.ts';
import type { Parameter, Parameters } from '../messages.ts';

/** Maximum number of records that are looked up for a query. */
const RECORDS_MAX = 10_000;
/** Reading one more range takes about as long as to scan this many records. */
const RANGE_RECORDS = 2_000;
/** Functions whose results differ between the search for the records and the query itself. */
const VOLATILE = /random|uuid|nextval|currval|setseed/i;

/** A query for the places of the records that another query needs. */
export interface Probe {
  readonly sql: string;
  readonly syntax: Syntax;
  readonly parameters: readonly Parameter[];
}

/**
 * For a query that needs whole records, such as `select * from orders where id = 7`: its conditions and its order can be
 * evaluated in the columns, so that only the matching records are read from the log. Undefined if it has neither.
 * `hasHiddenRows`: the query sees fewer rows than the probe, so its LIMIT does not apply.
 */
export async function probeOf(
  syntax: Syntax,
  parameters: Parameters,
  duck: DuckThread,
  hasHiddenRows: boolean,
): Promise<Probe | undefined> {
  const [table, ...others] = syntax.tables;
  if (table === undefined || others.length > 0 || syntax.parts.has(table.name.toLowerCase())) return undefined;
  let select: SyntaxNode | undefined;
  visit(syntax.statement, (node) => {
    if (node.type === 'SELECT_NODE' && node['from_table'] === table.node) select = node;
  });
  if (select === undefined || select['sample'] != null || table.node['sample'] != null) return undefined;
  const modifiers = (hasHiddenRows ? undefined : firstRowsOf(syntax)?.modifiers) ?? [];
  const condition = select['where_clause'];
  if ((condition == null && modifiers.length === 0) || isFilled(table.node['column_name_alias'])) return undefined;
  const { statement: plain } = await parseQuery(duck, 'select _partition, _offset');
  const numbers = new Map<string, number>();
  let isStable = true;
  const text = serialized({ ...plain, from_table: table.node, where_clause: condition, modifiers }, (node) => {
    isStable &&= !VOLATILE.test(String(node['function_name']));
    if (node.class !== 'PARAMETER') return node;
    const name = String(node['identifier']);
    numbers.set(name, numbers.get(name) ?? numbers.size + 1);
    return { ...node, identifier: String(numbers.get(name)) };
  });
  const values = [...numbers.keys()].map((name) => parameterOf(parameters, name));
  if (!isStable || values.includes(undefined)) return undefined;
  const sql = await duck.print(text);
  return { sql, syntax: await parseQuery(duck, sql), parameters: values as Parameter[] };
}

function parameterOf(parameters: Parameters, name: string): Parameter | undefined {
  if (Array.isArray(parameters)) return (parameters as readonly Parameter[])[Number(name) - 1];
  return Object.entries(parameters).find(([own]) => own.toLowerCase() === name.toLowerCase())?.[1] as
    | Parameter
    | undefined;
}

/** The ranges that hold the records which the probe finds. Undefined if they are so many that a scan is faster. */
export async function probedRanges(
  { sql, parameters }: Probe,
  offsetCount: number,
  duck: DuckThread,
): Promise<ScanRange[] | undefined> {
  const places = await duck.ask(`from (from (${sql}) limit ${RECORDS_MAX + 1}) order by all`, parameters);
  if (places.length > RECORDS_MAX) return undefined;
  const ranges: ScanRange[] = [];
  for (const [partition, offset] of places.map((row) => row.map(Number)) as [number, number][]) {
    const last = ranges.at(-1);
    const isNear = last?.partition === partition && offset - last.to < RANGE_RECORDS / 10;
    ranges.push({ partition, from: isNear ? ranges.pop()!.from : offset, to: offset + 1 });
  }
  return ranges.length <= Math.max(20, offsetCount / RANGE_RECORDS) ? ranges : undefined;
}

/** Joins ranges that overlap or touch, and sorts them. */
export function joinedRanges(all: readonly ScanRange[]): ScanRange[] {
  const joined: ScanRange[] = [];
  for (const range of all.toSorted((a, b) => a.partition - b.partition || a.from - b.from)) {
    const last = joined.at(-1);
    if (last?.partition !== range.partition || range.from > last.to) joined.push(range);
    else joined[joined.length - 1] = { ...last, to: Math.max(last.to, range.to) };
  }
  return joined;
}
