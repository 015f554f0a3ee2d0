import { DuckError } from '../engine/duck-thread.ts';
import { constantOf, type SyntaxNode, visit } from '../engine/nodes.ts';
import { stateError } from '../sql-error.ts';
import { columnSql, Expressions } from './expressions.ts';
import type { Scope } from './scope.ts';
import { UNKNOWN, type Value } from './value.ts';

/** Where the columns of a query go: to the client, into a table of an outer query, or into an expression. */
export type Place = 'result' | 'table' | 'expression';

/** A translated query whose columns can still be converted. */
export interface Query {
  /** Undefined if a star hides them. */
  readonly columns: readonly Value[] | undefined;
  readonly finish: (convert?: (value: Value, index: number) => Value) => SyntaxNode;
}

/** Walks a statement, and translates each expression in its scope. */
export abstract class Statements extends Expressions {
  /** The alias for an item of a select list; empty if it needs none. */
  protected abstract aliasOf(item: SyntaxNode, value: Value): Promise<string>;

  /** Returns the conversion to one type for values that share a column. */
  protected unifier(_values: readonly Value[]): (value: Value) => Value {
    return (value) => value;
  }

  /** The form in which the client gets a value, if that differs from the one to sort and group by. */
  protected shown(_value: Value): string | undefined {
    return undefined;
  }

  /** A name in the form in which the dialect compares it. */
  protected written(name: string): string {
    return name.toLowerCase();
  }

  /** A column of the first part of a recursive query, in a type that also holds the later values. */
  protected recurring(value: Value): Value {
    return value;
  }

  /** The operand of LIMIT or OFFSET. */
  protected count(value: Value): Value {
    return value;
  }

  async query(given: SyntaxNode, outer: Scope, place: Place): Promise<Query> {
    const map: SyntaxNode[] = [];
    let scope = outer;
    for (const { key, value } of (given['cte_map'] as { map: { key: string; value: SyntaxNode }[] }).map) {
      const entry = (query_node: SyntaxNode): SyntaxNode => ({ key, value: { ...value, query_node } });
      map.push(entry(await this.#common(value['query_node'] as SyntaxNode, scope, entry)));
      scope = scope.with(await this.printer.withClause(map.slice(-1)));
    }
    const node = { ...given, cte_map: { map } };
    return given.type === 'SELECT_NODE' ? this.#select(node, scope, place) : this.#setOperation(node, scope);
  }

  /** The query of a WITH. The recursive part sees the columns of the first part. */
  async #common(node: SyntaxNode, scope: Scope, entry: (query: SyntaxNode) => SyntaxNode): Promise<SyntaxNode> {
    if (node.type !== 'RECURSIVE_CTE_NODE') return (await this.query(node, scope, 'table')).finish();
    const first = await this.query(node['left'] as SyntaxNode, scope, 'table');
    const left = first.finish((value) => this.recurring(value));
    const inner = scope.with(await this.printer.withClause([entry(left)]));
    const later = await this.query(node['right'] as SyntaxNode, inner, 'table');
    if (first.columns === undefined && later.columns?.some((value) => this.recurring(value) !== value))
      throw stateError(
        '0A000',
        'a recursive query with numerics that begins with VALUES or * is not supported',
        'begin with SELECT and a list',
      );
    return { ...node, left, right: later.finish() };
  }

  async #setOperation(node: SyntaxNode, scope: Scope): Promise<Query> {
    const parts: Query[] = [];
    for (const child of node['children'] as readonly SyntaxNode[]) parts.push(await this.query(child, scope, 'table'));
    const width = parts[0]!.columns?.length;
    const isAligned = node['setop_type'] !== 'UNION_BY_NAME' && parts.every(({ columns }) => columns?.length === width);
    const first = isAligned ? parts[0]!.columns : undefined;
    const unifiers = first?.map((_, at) => this.unifier(parts.map(({ columns }) => columns![at]!)));
    const unify = (value: Value, at: number): Value => unifiers?.[at]?.(value) ?? value;
    const columns = first?.map(unify);
    const modifiers = await this.#modifiers(node, scope, async (order) => ({
      sql: await this.printer.expression(order),
      own: '',
    }));
    const finish: Query['finish'] = (convert = (value) => value) => {
      const children = parts.map((part) => part.finish((value, at) => convert(unify(value, at), at)));
      return { ...node, modifiers, children };
    };
    return { columns, finish };
  }

  async #select(node: SyntaxNode, outer: Scope, place: Place): Promise<Query> {
    const from_table = await this.table(node['from_table'] as SyntaxNode, outer);
    const scope = outer.inner(from_table.type === 'EMPTY' ? '' : await this.printer.tables(from_table));
    const items = node['select_list'] as readonly SyntaxNode[];
    await learnColumns(node, scope);
    let [values, aliases] = await this.#items(items, scope);
    const itemAt = (key: SyntaxNode): number => (hasStar(items) ? -1 : (constantOf(key) ?? 0) - 1);
    const group_expressions: SyntaxNode[] = [];
    for (const key of node['group_expressions'] as readonly SyntaxNode[]) {
      const value = await this.value(key, scope);
      const named = aliases.findIndex((alias) => alias !== '' && alias.toLowerCase() === bareName(key));
      for (const each of [value, values[itemAt(key)], values[named]]) if (each?.forms) scope.groupKeys.add(each.sql);
      group_expressions.push(this.printer.node(value.sql));
    }
    if (scope.groupKeys.size > 0) [values, aliases] = await this.#items(items, scope);
    const { where_clause, having, qualify } = node;
    const conditions = await this.withValues({ where_clause, having, qualify }, scope);
    const shown = values.map((value, at) => {
      const sql = place === 'result' ? this.shown(value) : undefined;
      return sql !== undefined && isOnlySortedBy(node, items[at]!) ? sql : undefined;
    });
    const names = items.map((item, at) => this.written(aliases[at] || (lastName(item) ?? '')));
    if (place === 'table' && new Set(names).size > new Set(names.map((name) => name.toLowerCase())).size)
      throw stateError('0A000', 'an inner query with columns that differ only in case is not supported', 'rename one');
    const modifiers = await this.#modifiers(node, scope, async (key) => {
      const name = bareName(key) && this.written(lastName(key)!);
      const at = name === undefined ? itemAt(key) : names.indexOf(name);
      if (at < 0 || at >= items.length) {
        const value = await this.value(key, scope);
        // The engine would take a bare name for an alias that differs only in case.
        const isHidden = aliases.some((alias) => alias.toLowerCase() === name?.toLowerCase());
        return isHidden ? { ...value, sql: `coalesce(${value.sql})` } : value;
      }
      const isByValue = shown[at] !== undefined || (name !== undefined && aliases[at] === '');
      return isByValue ? values[at]! : { ...values[at]!, sql: await this.printer.expression(key) };
    });
    const needsAliases = place !== 'expression' || modifiers.length + group_expressions.length > 0;
    const finish: Query['finish'] = (convert = (value) => value) => {
      const select_list = values.map((value, at) => {
        const sql = shown[at] ?? convert(value, at).sql;
        const alias = aliases[at] || (sql === value.sql ? '' : (lastName(items[at]!) ?? ''));
        return this.printer.node(sql, needsAliases || items[at]!['alias'] !== '' ? alias : '');
      });
      return { ...node, ...conditions, from_table, select_list, group_expressions, modifiers };
    };
    return { columns: hasStar(items) ? undefined : values, finish };
  }

  async #items(items: readonly SyntaxNode[], scope: Scope): Promise<[Value[], string[]]> {
    const [values, aliases]: [Value[], string[]] = [[], []];
    for (const item of items) {
      const value = await this.value(item, scope);
      const alias = await this.aliasOf(item, value);
      values.push(value);
      aliases.push(alias);
      // The engine has no alias for `customer.city`.
      const name = alias || lastName(item);
      const reference = alias === '' ? value : { sql: columnSql({ column_names: [alias] }), own: value.own };
      if (name !== undefined) scope.aliases.set(name.toLowerCase(), value.own === UNKNOWN ? value : reference);
    }
    return [values, aliases];
  }

  /** `keyOf` translates an entry of ORDER BY or DISTINCT ON. */
  async #modifiers(node: SyntaxNode, scope: Scope, keyOf: (key: SyntaxNode) => Promise<Value>): Promise<SyntaxNode[]> {
    const modifiers: SyntaxNode[] = [];
    for (const modifier of node['modifiers'] as readonly SyntaxNode[]) {
      const values = new Map<SyntaxNode, Value>();
      for (const key of keysOf(modifier)) values.set(key, await keyOf(key));
      for (const count of [modifier['limit'], modifier['offset']] as (SyntaxNode | null | undefined)[])
        if (count != null) values.set(count, this.count(await this.value(count, scope)));
      modifiers.push(await this.withValues(modifier, scope, values));
    }
    return modifiers;
  }

  protected async table(node: SyntaxNode, scope: Scope): Promise<SyntaxNode> {
    const inner = async (query: unknown): Promise<SyntaxNode> =>
      (await this.query(query as SyntaxNode, scope, 'table')).finish();
    switch (node.type) {
      case 'SUBQUERY': {
        const subquery = node['subquery'] as SyntaxNode;
        return { ...node, subquery: { ...subquery, node: await inner(subquery['node']) } };
      }
      case 'SHOW_REF':
        return node['query'] == null ? node : { ...node, query: await inner(node['query']) };
      case 'TABLE_FUNCTION':
        return { ...node, function: await this.withValues(node['function'] as SyntaxNode, scope) };
      case 'EXPRESSION_LIST': {
        const rows: Value[][] = [];
        for (const row of node['values'] as readonly SyntaxNode[][]) rows.push(await this.values(row, scope));
        const unifiers = rows[0]!.map((_, at) => this.unifier(rows.flatMap((row) => row[at] ?? [])));
        const values = rows.map((row) =>
          row.map((value, at) => this.printer.node((unifiers[at]?.(value) ?? value).sql)),
        );
        return { ...node, values };
      }
      case 'JOIN': {
        const left = await this.table(node['left'] as SyntaxNode, scope);
        const leftText = await this.printer.tables(left);
        const right = await this.table(node['right'] as SyntaxNode, scope.inner(leftText));
        const { condition, ranking_expression } = node;
        const both = scope.inner(`${leftText}, ${await this.printer.tables(right)}`);
        await learnColumns({ condition }, both);
        return { ...node, left, right, ...(await this.withValues({ condition, ranking_expression }, both)) };
      }
      case 'PIVOT': {
        const source = await this.table(node['source'] as SyntaxNode, scope);
        const aggregates = { aggregates: node['aggregates'] };
        return {
          ...node,
          source,
          ...(await this.withValues(aggregates, scope.inner(await this.printer.tables(source)))),
        };
      }
      default:
        return node;
    }
  }

  protected async subquery(node: SyntaxNode, scope: Scope): Promise<Value> {
    const query = await this.query((node['subquery'] as SyntaxNode)['node'] as SyntaxNode, scope, 'expression');
    const operand = node['child'] == null ? undefined : await this.value(node['child'] as SyntaxNode, scope);
    const [column, second] = query.columns ?? [];
    const unify = this.unifier(column === undefined || second !== undefined ? [] : [column, operand ?? column]);
    const child = operand && this.printer.node(unify(operand).sql);
    const subquery = { node: query.finish(unify), named_param_map: [] };
    const sql = await this.printer.expression({ ...node, child, subquery });
    if (node['subquery_type'] !== 'SCALAR') return { sql, own: 'BOOLEAN' };
    const own = column && unify(column).own;
    return { sql, own: own === undefined || own === UNKNOWN ? await scope.typeOf(sql) : own };
  }
}

/** Asks for the types of a query's columns in one call. If one is missing, the call for it alone reports that. */
async function learnColumns(node: SyntaxNode, scope: Scope): Promise<void> {
  const columns = new Map<string, string>();
  const others = new Set<string>();
  const collect = (part: unknown): void => {
    if (typeof part !== 'object' || part === null) return;
    const each = part as SyntaxNode;
    const [name] = (each['column_names'] ?? []) as readonly string[];
    if (name !== undefined) columns.set(columnSql(each), name.toLowerCase());
    if (each.class !== undefined && each['alias'] !== lastName(each)) others.add(String(each['alias']).toLowerCase());
    for (const [key, inner] of Object.entries(each))
      if (!['subquery', 'from_table', 'cte_map', 'expr'].includes(key)) collect(inner);
  };
  collect(node);
  await scope.learn([...columns].flatMap(([sql, name]) => (others.has(name) ? [] : sql))).catch((error: unknown) => {
    if (!(error instanceof DuckError)) throw error;
  });
}

function keysOf(modifier: SyntaxNode): SyntaxNode[] {
  const orders = (modifier['orders'] ?? []) as readonly { readonly expression: SyntaxNode }[];
  return [...orders.map(({ expression }) => expression), ...((modifier['distinct_on_targets'] ?? []) as SyntaxNode[])];
}

/** Whether nothing refers to an item of a select list, except whole entries of its ORDER BY. */
function isOnlySortedBy(node: SyntaxNode, item: SyntaxNode): boolean {
  const modifiers = node['modifiers'] as readonly SyntaxNode[];
  const keys = modifiers.flatMap(keysOf);
  const items = node['select_list'] as readonly SyntaxNode[];
  if (modifiers.some(({ type }) => type === 'DISTINCT_MODIFIER') || node['aggregate_handling'] !== 'STANDARD_HANDLING')
    return false;
  if (hasStar(keys) || (hasStar(items) && keys.some((key) => constantOf(key) !== undefined))) return false;
  const alias = String(item['alias']).toLowerCase();
  const others = [items.filter((each) => each !== item), keys.filter((key) => bareName(key) === undefined)];
  let isUsed = false;
  visit(alias === '' ? [] : [others, node['having'], node['qualify'], node['where_clause']], (each) => {
    isUsed ||= bareName(each) === alias;
  });
  return !isUsed;
}

function hasStar(nodes: readonly SyntaxNode[]): boolean {
  return nodes.some((node) => node.class === 'STAR');
}

function lastName(node: SyntaxNode): string | undefined {
  return (node['column_names'] as readonly string[] | undefined)?.at(-1);
}

/** The name in lower case, if the expression is one without a qualifier. */
function bareName(node: SyntaxNode): string | undefined {
  const names = node['column_names'] as readonly string[] | undefined;
  return names?.length === 1 ? names[0]!.toLowerCase() : undefined;
}
