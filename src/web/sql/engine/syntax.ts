import { Decimal } from '../../../decoding/index.ts';
import { queryError } from '../sql-error.ts';
import { RESERVED } from '../table-names.ts';
import type { DuckThread } from './duck-thread.ts';
import { positionIn } from './failures.ts';
import { constantOf, functionName, isRowLimit, namesTable, type SyntaxNode, statementInWith, visit } from './nodes.ts';

/** A table in a FROM. Its schema is empty if the query does not name one. */
export interface TableReference {
  readonly schema: string;
  readonly name: string;
  /** The name that qualifies the table's columns. */
  readonly alias: string;
  readonly node: SyntaxNode;
}

export interface Syntax {
  readonly statement: SyntaxNode;
  readonly tables: readonly TableReference[];
  /** All identifiers and string literals in the query, in lower case. */
  readonly words: ReadonlySet<string>;
  /** The query may use columns that it does not name. */
  readonly hasStar: boolean;
  /** The query uses columns without a name or a star: as whole rows, by position, or in a natural join. */
  readonly hasHiddenUses: boolean;
  /** A star leaves columns out or changes them. */
  readonly choosesColumns: boolean;
  /** DESCRIBE or SUMMARIZE. */
  readonly isDescription: boolean;
  /** Names of common table expressions (WITH), in lower case. */
  readonly parts: ReadonlySet<string>;
  /** The LIMIT of the whole query, if it is a number. */
  readonly limit: number | undefined;
}

interface Serialized {
  readonly error: boolean;
  readonly error_type?: string;
  readonly error_message?: string;
  readonly position?: string;
  readonly statements?: readonly { readonly node: SyntaxNode }[];
}

/** Allowed table functions. Others read files, change the engine's state, or run SQL that is not checked here. */
const TABLE_FUNCTIONS = [
  'range',
  'generate_series',
  'unnest',
  'repeat',
  'repeat_row',
  'json_each',
  'json_tree',
  'summary',
  'duckdb_functions',
  'duckdb_keywords',
  'duckdb_types',
  'icu_calendar_names',
  'pg_timezone_names',
];

/** The statements that only read. DuckDB also takes INSERT, UPDATE, DELETE and COPY inside WITH. */
const QUERY_NODES: readonly unknown[] = ['SELECT_NODE', 'SET_OPERATION_NODE', 'RECURSIVE_CTE_NODE', 'CTE_NODE'];
const ONLY_QUERIES = 'only queries work here: nothing can be changed with SQL';

/**
 * Parses a query. Throws SqlError for syntax errors and for statements other than queries. `translated` are table
 * functions that never reach the engine.
 */
export async function parseQuery(duck: DuckThread, sql: string, translated: readonly string[] = []): Promise<Syntax> {
  const parsed = JSON.parse(await duck.parse(sql), keepDigits as never) as Serialized;
  if (parsed.error) {
    // DuckDB's error type for statements other than queries.
    if (parsed.error_type === 'not implemented') {
      const isPivot = /\bpivot\b/i.test(sql);
      throw queryError(ONLY_QUERIES, {
        sqlState: '25006',
        hint: isPivot
          ? 'PIVOT needs its values: PIVOT … ON column IN (value, …)'
          : 'begin with SELECT, FROM, WITH, DESCRIBE, SUMMARIZE or EXPLAIN',
      });
    }
    const position = parsed.position === undefined ? undefined : positionIn(sql, Number(parsed.position));
    const hint = hintFor(sql, position) ?? longNameHint(sql);
    throw queryError(parsed.error_message ?? 'the query has a mistake', { position, hint, sqlState: '42601' });
  }
  const [first, ...others] = parsed.statements!;
  if (first === undefined) throw queryError('there is no query');
  if (others.length > 0) throw queryError('only one query at a time: there is something after the semicolon');
  return readSyntax(first.node, translated);
}

/** Keeps numbers exact, because a subtree may be turned back into a statement. */
function keepDigits(key: string, value: unknown, { source }: { readonly source: string }): unknown {
  const isChanged = typeof value === 'number' && key !== 'query_location' && String(value) !== source;
  return isChanged ? new Decimal(source) : value;
}

function hintFor(sql: string, position: number | undefined): string | undefined {
  if (position === undefined) return undefined;
  const [before, after] = [sql.slice(0, position), sql.slice(position)];
  if (/^[-.]/.test(after) && /[\w"]$/.test(before))
    return 'names with dashes or dots need double quotes, as in "my-topic"';
  const [word] = /^\w+/.exec(after) ?? [];
  if (word === undefined || !RESERVED.has(word.toLowerCase())) return undefined;
  return /[-.]$/.test(before)
    ? 'names with dashes or dots need double quotes, as in "my-topic"'
    : `if ${word} is a name here, write it in double quotes, as in "${word}"`;
}

/** The parser takes at most three parts in a table's name. */
function longNameHint(sql: string): string | undefined {
  const [, name] = /\b(?:from|join|describe|summarize)\s+([\w-]+(?:\.[\w-]+){3,})/i.exec(sql) ?? [];
  return name === undefined ? undefined : `names with dots need double quotes: write "${name}"`;
}

function readSyntax(statement: SyntaxNode, translated: readonly string[]): Syntax {
  const tables: TableReference[] = [];
  const words = new Set<string>();
  const parts = new Set<string>();
  const wholeRows: string[] = [];
  let hasStar = false;
  let hasHiddenUses = false;
  let choosesColumns = false;
  let isDescription = false;
  visit(statement, (node) => {
    for (const value of Object.values(node)) if (typeof value === 'string') words.add(value.toLowerCase());
    if (namesTable(node)) {
      const name = String(node['table_name']);
      tables.push({ schema: String(node['schema_name']), name, alias: String(node['alias']) || name, node });
    }
    if (node.type === 'TABLE_FUNCTION') checkTableFunction(node, translated);
    // The function binds the SQL in its argument, which is not checked here.
    if (functionName(node) === 'json_serialize_plan')
      throw queryError('the function json_serialize_plan is disabled here');
    const inner = statementInWith(node);
    if (inner !== undefined && !QUERY_NODES.includes(inner.type)) throw queryError(ONLY_QUERIES, { sqlState: '25006' });
    if (node.type === 'SHOW_REF') isDescription = true;
    if (node.type === 'SHOW_REF' && namesTable(node)) hasHiddenUses = true;
    if (node.class === 'STAR') hasStar = true;
    if (node['columns'] === true || (node.class === 'STAR' && node['expr'] != null)) choosesColumns = true;
    const isByPosition =
      node.class === 'POSITIONAL_REFERENCE' || (node.type === 'BASE_TABLE' && isFilled(node['column_name_alias']));
    if (isByPosition || node['ref_type'] === 'NATURAL' || node.type === 'PIVOT') hasHiddenUses = true;
    const columns = node['column_names'];
    if (Array.isArray(columns) && columns.length === 1) wholeRows.push(String(columns[0]).toLowerCase());
    for (const list of Object.values(node))
      if (Array.isArray(list)) for (const each of list) if (typeof each === 'string') words.add(each.toLowerCase());
    const ctes = (node['cte_map'] as { readonly map?: readonly { readonly key: string }[] } | undefined)?.map ?? [];
    for (const { key } of ctes) parts.add(key.toLowerCase());
  });
  // `select o from orders o` has the whole row in one value.
  if (
    tables.some(({ alias, name }) => wholeRows.includes(alias.toLowerCase()) || wholeRows.includes(name.toLowerCase()))
  )
    hasHiddenUses = true;
  hasStar ||= hasHiddenUses;
  choosesColumns ||= words.has('_topic');
  return {
    statement,
    tables,
    words,
    hasStar,
    hasHiddenUses,
    choosesColumns,
    isDescription,
    parts,
    limit: limitOf(statement),
  };
}

export function isFilled(list: unknown): boolean {
  return Array.isArray(list) && list.length > 0;
}

function checkTableFunction(node: SyntaxNode, translated: readonly string[]): void {
  const name = functionName(node['function'] as SyntaxNode);
  if (TABLE_FUNCTIONS.includes(name) || translated.includes(name)) return;
  throw queryError(`the table function ${name} is disabled here`, { hint: `there are ${TABLE_FUNCTIONS.join(', ')}` });
}

function limitOf(statement: SyntaxNode): number | undefined {
  const modifiers = (statement['modifiers'] ?? []) as readonly SyntaxNode[];
  const limit = modifiers.find(isRowLimit)?.['limit'];
  return constantOf(limit as SyntaxNode | undefined);
}

/** Serializes a syntax tree for the engine. Omits text positions, some of which exceed JavaScript's safe integers. */
export function serialized(node: SyntaxNode, change = (each: SyntaxNode): SyntaxNode => each): string {
  const tree = { error: false, statements: [{ node, named_param_map: [] }] };
  return JSON.stringify(tree, (key, value: SyntaxNode | null) => {
    if (key.startsWith('query_location')) return undefined;
    return value?.class === undefined ? value : change(value);
  });
}

/** A query of these expressions, without a table. */
export function selectOf(select_list: readonly SyntaxNode[]): SyntaxNode {
  return {
    type: 'SELECT_NODE',
    modifiers: [],
    cte_map: { map: [] },
    select_list,
    from_table: { type: 'EMPTY', alias: '', sample: null },
    where_clause: null,
    group_expressions: [],
    group_sets: [],
    aggregate_handling: 'STANDARD_HANDLING',
    having: null,
    sample: null,
    qualify: null,
  };
}
