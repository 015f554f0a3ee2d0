import type { DuckThread } from './duck-thread.ts';
import { constantOf, type SyntaxNode, visit } from './nodes.ts';
import { isFilled, selectOf, serialized, type TableReference } from './syntax.ts';

/** Bounds of the records that a query can need from a topic. */
export interface Bounds {
  readonly partitions?: ((partition: number) => boolean) | undefined;
  /** `toOffset` is exclusive. */
  readonly fromOffset: number;
  readonly toOffset: number;
  readonly fromMs: number;
  /** What each row of the result meets, also in its other columns. */
  readonly conditions: readonly Condition[];
}

export const NO_BOUNDS: Bounds = {
  fromOffset: 0,
  toOffset: Number.POSITIVE_INFINITY,
  fromMs: Number.NEGATIVE_INFINITY,
  conditions: [],
};

type Limits = readonly [min: number, max: number];
type PartitionTest = (partition: number) => boolean;
type Comparison = '=' | '<' | '<=' | '>' | '>=';
export interface Condition {
  /** In lower case. */
  readonly column: string;
  readonly comparison: Comparison;
  readonly value: SyntaxNode;
}

const COMPARISONS: Readonly<Record<string, Comparison>> = {
  COMPARE_EQUAL: '=',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>=',
};
const MIRRORED: Readonly<Record<Comparison, Comparison>> = { '=': '=', '<': '>', '<=': '>=', '>': '<', '>=': '<=' };

/** Before the query runs, these return an earlier time. That only widens a lower bound. */
const CLOCKS = new Set(
  'now get_current_timestamp current_timestamp transaction_timestamp today current_date'.split(' '),
);
/** Functions that are safe to evaluate before the query runs, given constant arguments. */
const CONSTANT_FUNCTIONS = new Set(
  '+ - * / trunc to_milliseconds to_seconds to_minutes to_hours to_days to_weeks to_months to_years date_trunc epoch_ms to_timestamp make_date make_timestamp make_timestamptz timezone chronik_postgres to_microseconds year month day hour minute microsecond'.split(
    ' ',
  ),
);

/**
 * Derives partition, offset and time bounds from the WHERE clauses, for a table that occurs once in the query. Uses
 * only plain comparisons joined by AND; the engine checks every condition anyway, so missing one only costs time.
 */
export async function boundsOf(statement: SyntaxNode, table: TableReference, duck: DuckThread): Promise<Bounds> {
  let conditions: Condition[] = [];
  const partitionTests: PartitionTest[] = [];
  visit(statement, (node) => {
    if (node.type !== 'SELECT_NODE') return;
    const leaves = fromLeaves(node['from_table'] as SyntaxNode);
    // A sample is taken before the conditions are checked.
    if (!leaves.includes(table.node) || table.node['sample'] != null || node['sample'] != null) return;
    if (isFilled(table.node['column_name_alias']) || pairsByOrder(node['from_table'] as SyntaxNode)) return;
    const isMine = (expression: SyntaxNode): string | undefined => columnOf(expression, table, leaves.length === 1);
    for (const each of conjunction(node['where_clause'] as SyntaxNode | null)) {
      conditions = [...conditions, ...comparisonsOf(each, isMine)];
      const test = partitionTest(each, isMine);
      if (test !== undefined) partitionTests.push(test);
    }
  });
  const starts = conditions.filter(({ column, comparison }) => column === '_timestamp' && !comparison.includes('<'));
  const [fromMs] = await timeLimits(starts, duck);
  const partitions = (partition: number): boolean => partitionTests.every((test) => test(partition));
  const bounds = { ...NO_BOUNDS, partitions, fromMs, conditions };
  for (const { column, comparison, value } of conditions) {
    const number = constantOf(value);
    if (number === undefined || column !== '_offset') continue;
    const from = comparison === '>' ? number + 1 : number;
    const to = comparison === '<' ? number : number + 1;
    if (comparison !== '<' && comparison !== '<=') bounds.fromOffset = Math.max(bounds.fromOffset, from);
    if (comparison !== '>' && comparison !== '>=') bounds.toOffset = Math.min(bounds.toOffset, to);
  }
  return bounds;
}

/** No value that meets these conditions on one column of numbers is outside these. */
export function numberLimits(conditions: readonly Condition[]): Limits {
  return limitsOf(
    conditions,
    conditions.map(({ value }) => constantOf(value)),
  );
}

/** The same for times, in milliseconds. */
export async function timeLimits(conditions: readonly Condition[], duck: DuckThread): Promise<Limits> {
  const times = conditions.map(({ comparison, value }) => milliseconds(value, comparison.includes('>'), duck));
  return limitsOf(conditions, await Promise.all(times));
}

function limitsOf(conditions: readonly Condition[], values: readonly (number | undefined)[]): Limits {
  let [min, max] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (const [at, { comparison }] of conditions.entries()) {
    if (!comparison.includes('<')) min = Math.max(min, values[at] ?? min);
    if (!comparison.includes('>')) max = Math.min(max, values[at] ?? max);
  }
  return [min, max];
}

/** The tables and subqueries of a FROM. */
export function fromLeaves(from: SyntaxNode): SyntaxNode[] {
  if (from.type !== 'JOIN') return [from];
  return [...fromLeaves(from['left'] as SyntaxNode), ...fromLeaves(from['right'] as SyntaxNode)];
}

/** Whether there is an ASOF, POSITIONAL or NEAREST join, in which a row's partner depends on the other rows. */
function pairsByOrder(from: SyntaxNode): boolean {
  if (from.type !== 'JOIN') return false;
  const isOrdered = ['ASOF', 'POSITIONAL', 'NEAREST'].includes(String(from['ref_type']));
  return isOrdered || pairsByOrder(from['left'] as SyntaxNode) || pairsByOrder(from['right'] as SyntaxNode);
}

function conjunction(condition: SyntaxNode | null): SyntaxNode[] {
  if (condition === null) return [];
  if (condition.type !== 'CONJUNCTION_AND') return [condition];
  return (condition['children'] as readonly SyntaxNode[]).flatMap(conjunction);
}

/** The name of the column if the expression can only be one of this table, provided that it has one of that name. */
function columnOf(expression: SyntaxNode, table: TableReference, isAlone: boolean): string | undefined {
  if (expression.type !== 'COLUMN_REF') return undefined;
  const names = (expression['column_names'] as readonly string[]).map((name) => name.toLowerCase());
  const column = names.at(-1)!;
  const isMine =
    names.length === 1
      ? isAlone
      : [table.alias, `${table.schema}.${table.name}`].some(
          (own) => own.toLowerCase() === names.slice(0, -1).join('.'),
        );
  return isMine ? column : undefined;
}

function comparisonsOf(node: SyntaxNode, columnOf: (expression: SyntaxNode) => string | undefined): Condition[] {
  if (node.type === 'COMPARE_BETWEEN') {
    const column = columnOf(node['input'] as SyntaxNode);
    if (column === undefined) return [];
    return [
      { column, comparison: '>=', value: node['lower'] as SyntaxNode },
      { column, comparison: '<=', value: node['upper'] as SyntaxNode },
    ];
  }
  const comparison = COMPARISONS[String(node.type)];
  if (comparison === undefined) return [];
  const left = node['left'] as SyntaxNode;
  const right = node['right'] as SyntaxNode;
  const [column, mirrored] = [columnOf(left), columnOf(right)];
  if (column !== undefined) return [{ column, comparison, value: right }];
  return mirrored === undefined ? [] : [{ column: mirrored, comparison: MIRRORED[comparison], value: left }];
}

/** Evaluates a condition that compares only `_partition` with constants; undefined for any other. */
function partitionTest(
  node: SyntaxNode,
  columnOf: (expression: SyntaxNode) => string | undefined,
): PartitionTest | undefined {
  const children = (node['children'] ?? []) as readonly SyntaxNode[];
  const not = (test: PartitionTest | undefined): PartitionTest | undefined => test && ((partition) => !test(partition));
  if (node.type === 'OPERATOR_NOT') return not(partitionTest(children[0]!, columnOf));
  if (node.type === 'COMPARE_NOTEQUAL') return not(partitionTest({ ...node, type: 'COMPARE_EQUAL' }, columnOf));
  if (node.type === 'COMPARE_NOT_IN') return not(partitionTest({ ...node, type: 'COMPARE_IN' }, columnOf));
  if (node.type === 'CONJUNCTION_OR' || node.type === 'CONJUNCTION_AND') {
    const tests = children.map((each) => partitionTest(each, columnOf));
    const method = node.type === 'CONJUNCTION_OR' ? 'some' : 'every';
    return tests.includes(undefined) ? undefined : (partition) => tests[method]((test) => test!(partition));
  }
  if (node.type === 'COMPARE_IN') {
    const numbers = children.slice(1).map(constantOf);
    const isKnown = columnOf(children[0]!) === '_partition' && !numbers.includes(undefined);
    return isKnown ? (partition) => numbers.includes(partition) : undefined;
  }
  const conditions = comparisonsOf(node, columnOf).map((each) => ({ ...each, number: constantOf(each.value) }));
  if (
    conditions.length === 0 ||
    conditions.some(({ column, number }) => column !== '_partition' || number === undefined)
  )
    return undefined;
  return (partition) =>
    conditions.every(({ comparison, number }) =>
      comparison.includes(partition < number! ? '<' : partition > number! ? '>' : '='),
    );
}

/** Lets the engine evaluate a constant time expression; undefined if the expression is not constant. */
async function milliseconds(
  expression: SyntaxNode,
  mayBeEarly: boolean,
  duck: DuckThread,
): Promise<number | undefined> {
  let isConstant = true;
  visit(expression, (node) => {
    const isValue = node.class === undefined || ['CONSTANT', 'CAST', 'TYPE'].includes(node.class);
    const name = String(node['function_name']);
    const isFunction = node.class === 'FUNCTION' && (CONSTANT_FUNCTIONS.has(name) || (mayBeEarly && CLOCKS.has(name)));
    if (!isValue && !isFunction) isConstant = false;
  });
  if (!isConstant) return undefined;
  try {
    const sql = await duck.print(serialized(selectOf([expression])));
    const [[ms] = []] = await duck.ask(`select epoch_ms(time::${duck.timeType}) from (${sql}) as t(time)`);
    return ms == null ? undefined : Number(ms);
  } catch {
    // The query itself will report the error.
    return undefined;
  }
}
