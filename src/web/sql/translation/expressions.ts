import { DuckError, type DuckThread } from '../engine/duck-thread.ts';
import { childrenOf, functionName, literalOf, type SyntaxNode, visit } from '../engine/nodes.ts';
import { identifier, literal } from '../engine/typed-values.ts';
import { Printer } from './printer.ts';
import type { Scope } from './scope.ts';
import { UNKNOWN, type Value } from './value.ts';

/** The functions that take a lambda. Elsewhere `->` is the operator for JSON. */
export const TAKES_LAMBDA = /^((list|array)_)?(transform|apply|filter|reduce)$|^columns$/;

/** Gives each expression its type, and leaves it as it is. A dialect overrides `rewrite`. */
export abstract class Expressions {
  readonly printer: Printer;
  readonly #duck: DuckThread;
  /** The types of expressions whose columns are replaced by nulls. */
  readonly #shapes = new Map<string, string>();

  constructor(duck: DuckThread) {
    this.#duck = duck;
    this.printer = new Printer(duck);
  }

  /** The translation of an expression that DuckDB would compute differently; otherwise undefined. */
  protected abstract rewrite(node: SyntaxNode, scope: Scope): Promise<Value | undefined>;

  protected abstract subquery(node: SyntaxNode, scope: Scope): Promise<Value>;

  /** For a name that the engine does not find. */
  protected abstract unresolved(sql: string, error: DuckError): Value;

  /** The entry of an ORDER BY with the dialect's order of nulls. */
  protected ordered(order: SyntaxNode, _value: Value): SyntaxNode {
    return order;
  }

  async value(node: SyntaxNode, scope: Scope): Promise<Value> {
    const value = (await this.rewrite(node, scope)) ?? (await this.#unchanged(node, scope));
    // The engine finds a key of GROUP BY only in the form in which it stands there.
    return value.forms !== undefined && scope.groupKeys.has(value.sql) ? { ...value, forms: undefined } : value;
  }

  async values(nodes: readonly SyntaxNode[], scope: Scope): Promise<Value[]> {
    const values: Value[] = [];
    for (const node of nodes) values.push(await this.value(node, scope));
    return values;
  }

  async #unchanged(node: SyntaxNode, scope: Scope): Promise<Value> {
    const { kind, text } = literalOf(node) ?? {};
    if (kind === 'STRING') return { sql: literal(text!), own: UNKNOWN, literal: text };
    if (kind === 'NULL_LITERAL') return { sql: 'NULL', own: UNKNOWN, literal: null };
    if (node.class === 'PARAMETER') return { sql: `$${node['identifier']}`, own: UNKNOWN };
    if (node.class === 'COLUMN_REF') return this.#column(node, scope);
    if (node.class === 'SUBQUERY') return this.subquery(node, scope);
    return this.native(node, scope);
  }

  async #column(node: SyntaxNode, scope: Scope): Promise<Value> {
    const sql = columnSql(node);
    const [first, ...fields] = node['column_names'] as readonly string[];
    const name = first!.toLowerCase();
    const within = async (own: string): Promise<Value> => {
      if (fields.length === 0) return { sql, own };
      return { sql, own: await this.#typeOf(`(NULL::${own}).${fields.map(identifier).join('.')}`) };
    };
    if (scope.variables.has(name)) return within(scope.variables.get(name)!);
    try {
      return { sql, own: await scope.typeOf(sql) };
    } catch (error) {
      const alias = scope.aliases.get(name);
      if (!(error instanceof DuckError)) throw error;
      if (alias === undefined) return this.unresolved(sql, error);
      return fields.length === 0 ? alias : within(alias.own);
    }
  }

  /** The expression with DuckDB's meaning. `known` has the operands that are translated already. */
  async native(node: SyntaxNode, scope: Scope, known: ReadonlyMap<SyntaxNode, Value> = new Map()): Promise<Value> {
    const values = new Map(known);
    const withOperands = (text: (operand: SyntaxNode, value: Value) => string): Promise<SyntaxNode> =>
      this.withValues(node, scope, values, text);
    const sql = await this.printer.expression(await withOperands((_, value) => value.sql));
    // A star, such as `columns('a.*')`, stands for several values.
    if (node.class === 'STAR' || values.values().some(({ own }) => own === '')) return { sql, own: '' };
    const shape = await withOperands((operand, value) => {
      if (operand.class === 'PARAMETER' && value.literal === undefined) return 'NULL';
      return isConstant(operand) || value.own === UNKNOWN ? value.sql : `NULL::${value.own}`;
    });
    return { sql, own: await this.#typeOf(await this.printer.expression(shape)) };
  }

  /** A copy of a node in which its operands are text. `values` gets their translations. */
  async withValues(
    node: SyntaxNode,
    scope: Scope,
    values = new Map<SyntaxNode, Value>(),
    text = (_operand: SyntaxNode, value: Value): string => value.sql,
  ): Promise<SyntaxNode> {
    const copy = async (part: unknown): Promise<unknown> => {
      if (typeof part !== 'object' || part === null) return part;
      const each = part as SyntaxNode;
      if (each.class === 'TYPE') return each;
      if (each.class === 'LAMBDA' && TAKES_LAMBDA.test(functionName(node))) {
        const outer = scope.variables;
        scope.variables = new Map([...outer, ...lambdaVariables(node, each, values)]);
        const expr = await copy(each['expr']);
        scope.variables = outer;
        return { ...each, expr };
      }
      if (each.class === undefined) return within(each);
      if (!values.has(each)) values.set(each, await this.value(each, scope));
      // The engine prints the name of a struct's field only from a constant.
      if (each.class === 'CONSTANT' && values.get(each)!.own === UNKNOWN) return each;
      return this.printer.node(text(each, values.get(each)!), each['alias'] as string);
    };
    const within = async (part: SyntaxNode): Promise<SyntaxNode> => {
      const entries: [string, unknown][] = [];
      for (const [key, inner] of Object.entries(part)) entries.push([key, await copy(inner)]);
      if (Array.isArray(part)) return entries.map(([, inner]) => inner) as never;
      const whole = Object.fromEntries(entries);
      return 'null_order' in part ? this.ordered(whole, values.get(part['expression'] as SyntaxNode)!) : whole;
    };
    return within(node);
  }

  /** Empty for an expression that the engine refuses: the query itself then reports that. */
  async #typeOf(shape: string): Promise<string> {
    if (!this.#shapes.has(shape)) {
      const [[, type] = []] = await this.#duck.ask(`describe select ${shape}`).catch((error: unknown) => {
        if (error instanceof DuckError) return [];
        throw error;
      });
      this.#shapes.set(shape, type ?? '');
    }
    return this.#shapes.get(shape)!;
  }
}

export function columnSql(node: SyntaxNode): string {
  return (node['column_names'] as readonly string[]).map(identifier).join('.');
}

/** The type of a list's items; empty if it is no list. */
export function itemType(own: string): string {
  return /^(.*)\[\d*\]$/s.exec(own)?.[1] ?? '';
}

function isConstant(node: SyntaxNode): boolean {
  let isFound = false;
  visit(node, (each) => {
    isFound ||= ['COLUMN_REF', 'SUBQUERY', 'POSITIONAL_REFERENCE'].includes(each.class!);
  });
  return !isFound;
}

/** The parameters get the list's items, except the last of two or three, which is the index. */
function lambdaVariables(
  call: SyntaxNode,
  lambda: SyntaxNode,
  values: ReadonlyMap<SyntaxNode, Value>,
): [string, string][] {
  const item = itemType(values.get(childrenOf(call)[0]!)?.own ?? 'VARCHAR[]');
  const itemCount = functionName(call).endsWith('reduce') ? 2 : 1;
  const names: string[] = [];
  visit(lambda['lhs'], (each) => {
    if (each.class === 'COLUMN_REF') names.push((each['column_names'] as readonly string[])[0]!.toLowerCase());
  });
  return names.map((name, at) => [name, at < itemCount ? item : 'BIGINT']);
}
