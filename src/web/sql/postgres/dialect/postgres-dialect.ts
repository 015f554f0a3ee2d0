import type { DuckThread } from '../../engine/duck-thread.ts';
import { childrenOf, functionName, literalOf, type SyntaxNode } from '../../engine/nodes.ts';
import { VIEW_ALIAS } from '../../engine/saved-views.ts';
import { isFilled } from '../../engine/syntax.ts';
import { identifier } from '../../engine/typed-values.ts';
import type { PostgresRequest } from '../../messages.ts';
import { SqlError } from '../../sql-error.ts';
import { TAKES_LAMBDA } from '../../translation/expressions.ts';
import type { Scope } from '../../translation/scope.ts';
import { Statements } from '../../translation/statements.ts';
import { UNKNOWN, type Value } from '../../translation/value.ts';
import { unsupported } from '../computed/failures.ts';
import { parameterValue } from '../parameters.ts';
import { EXACT_NUMERIC } from '../types.ts';
import { applied, ROW_FUNCTIONS, rowFor } from './calls.ts';
import { Casts, commonType } from './casts.ts';
import { columnName } from './column-names.ts';
import { among, anyItem, COMPARISONS, comparable, compared, comparedWithAny, nullIfEqual } from './comparisons.ts';
import { keywordValue, madeInterval, typeTitle } from './keywords.ts';
import { Numerics } from './numerics.ts';
import { QUANTIFIERS } from './spelling.ts';
import { JSONB_ITEM_TEXT, strict } from './translations.ts';
import { filled, textValue, typeOf } from './values.ts';
import { Written } from './written.ts';
import { writtenCast } from './written-casts.ts';

const EACH = ['json_each', 'json_each_text', 'jsonb_each', 'jsonb_each_text'];
/** The functions that a FROM may have besides DuckDB's. They become calls of those. */
export const TABLE_FUNCTIONS = [...ROW_FUNCTIONS, ...EACH];

const truth = (sql: string): Value => ({ sql, own: 'BOOLEAN' });

/** Translates a query of PostgreSQL into one that gives the same answer in DuckDB. Throws SqlError where it cannot. */
export class PostgresDialect extends Statements {
  readonly casts: Casts;
  readonly #request: PostgresRequest;
  readonly #written: Written;
  /** What the tables so far return, by their aliases in lower case. */
  readonly #tables = new Map<string, 'rows' | 'scalars'>();

  constructor(duck: DuckThread, sql: string, request: PostgresRequest, numericScale: number) {
    super(duck);
    this.casts = new Casts(new Numerics(numericScale));
    this.#request = request;
    this.#written = new Written(sql);
  }

  protected async rewrite(node: SyntaxNode, scope: Scope): Promise<Value | undefined> {
    try {
      return await this.#rewrite(node, scope);
    } catch (error) {
      if (!(error instanceof SqlError) || error.failure.position !== undefined) throw error;
      throw new SqlError({ ...error.failure, position: this.#written.position(node) });
    }
  }

  /** Without its type, an expression around it could not be translated. */
  protected unresolved(_sql: string, error: Error): Value {
    throw error;
  }

  protected async aliasOf(item: SyntaxNode, { sql }: Value): Promise<string> {
    if (item['alias'] !== '') return this.#written.name(item['alias'] as string);
    const isPlain =
      item.class === 'STAR' || sql.includes('COLUMNS(') || (item.class === 'COLUMN_REF' && sql.startsWith('"'));
    return isPlain ? '' : columnName(item, this.#written);
  }

  protected override unifier(values: readonly Value[]): (value: Value) => Value {
    // An outer set operation may still give a type to literals.
    const isOpen = values.every(({ own }) => own === UNKNOWN);
    return (isOpen ? undefined : this.casts.unifier(values)) ?? ((value) => value);
  }

  protected override shown(value: Value): string | undefined {
    if (value.forms?.fields !== undefined) throw unsupported('a row as the value of a column', 'select its fields');
    if (value.forms?.items !== undefined && value.own.endsWith('][]'))
      throw unsupported('an array with several dimensions');
    if (value.literal === null && value.own === UNKNOWN) return textValue(null).sql;
    if (value.forms?.digits === undefined) return undefined;
    const exact = `case when d is not null then struct_pack(${EXACT_NUMERIC} := d) end`;
    return `list_transform([${this.casts.numerics.text(value)}], lambda d: ${exact})[1]`;
  }

  protected override written(name: string): string {
    return this.#written.name(name);
  }

  /** The engine gives a recursive query the types of its first part. */
  protected override recurring(value: Value): Value {
    return typeOf(value) === 'numeric' ? this.casts.numerics.ofDigits(this.casts.numerics.digits(value)) : value;
  }

  protected override count(value: Value): Value {
    // DuckDB's LIMIT also takes percent.
    if (typeOf(value) === 'numeric') return value;
    const count = this.casts.cast(value, 'int8');
    return typeof count.literal === 'string' ? { ...count, sql: count.literal } : count;
  }

  /** Nulls are the highest values. Records without a timestamp stay last, or the newest could not be found at the end. */
  protected override ordered(order: SyntaxNode, value: Value): SyntaxNode {
    if (/^jsonb?$/.test(typeOf(value)))
      throw unsupported('the order of JSON values', 'sort by a field, with ->> and a cast');
    const isDefault = order['null_order'] === 'ORDER_DEFAULT' && order.type === 'DESCENDING';
    return isDefault && !/(^|\.)"_(timestamp|offset)"$/.test(value.sql)
      ? { ...order, null_order: 'NULLS_FIRST' }
      : order;
  }

  protected override async table(node: SyntaxNode, scope: Scope): Promise<SyntaxNode> {
    if (node['alias'] === VIEW_ALIAS) return node;
    const names = ((node['column_name_alias'] ?? []) as readonly string[]).map((name) => this.#written.name(name));
    if (node.type === 'EXPRESSION_LIST') {
      const columns = (node['values'] as readonly unknown[][])[0]!.map((_, at) => `col${at} as column${at + 1}`);
      const rows = await this.printer.tables(await super.table({ ...node, alias: 'chronik_values' }, scope));
      return this.printer.table(`(select ${columns.join(', ')} from ${rows})`, { ...node, column_name_alias: [] });
    }
    const call = node.type === 'TABLE_FUNCTION' ? (node['function'] as SyntaxNode) : {};
    const name = functionName(call);
    const named = { ...node, ...('column_name_alias' in node && { column_name_alias: names }) };
    const kind = ROW_FUNCTIONS.includes(name) ? 'scalars' : 'rows';
    this.#tables.set(String(node['alias'] || (node['table_name'] ?? name)).toLowerCase(), kind);
    if (!TABLE_FUNCTIONS.includes(name)) return super.table(named, scope);
    const alias = this.#written.name(node['alias'] as string) || name;
    if (EACH.includes(name)) {
      const json = this.casts.cast(
        await this.value(childrenOf(call)[0]!, scope),
        name.startsWith('jsonb') ? 'jsonb' : 'json',
      );
      const text = name.startsWith('jsonb') ? filled(JSONB_ITEM_TEXT, 'value') : "value ->> '$'";
      const value = name.endsWith('text') ? text : 'value';
      return this.printer.table(`(select key, ${value} as value from json_each(${json.sql}))`, { ...named, alias });
    }
    const { forms, own } = await this.value(call, scope);
    if (forms?.rows === undefined) return super.table(named, scope);
    const hasOrdinality = node['with_ordinality'] === 'WITH_ORDINALITY';
    // A series is streamed. The engine has only one of BIGINT.
    let rows = name === 'generate_series' ? forms.rows : `unnest(${forms.rows})`;
    if (own === 'INTEGER' && name.startsWith('generate') && !hasOrdinality) rows = `(select #1::INTEGER from ${rows})`;
    if (hasOrdinality) rows += ' with ordinality';
    const column = name.includes('_elements') ? 'value' : alias;
    return this.printer.table(rows, { ...node, alias, column_name_alias: names.length > 0 ? names : [column] });
  }

  async #rewrite(node: SyntaxNode, scope: Scope): Promise<Value | undefined> {
    const { casts } = this;
    const operands = (...names: string[]): Promise<Value[]> =>
      this.values(
        names.map((name) => node[name] as SyntaxNode),
        scope,
      );
    switch (node.class) {
      case 'CONSTANT':
        return this.#constant(node);
      case 'PARAMETER':
        return parameterValue(this.#request, Number(node['identifier']), casts);
      case 'COLUMN_REF':
        return this.#name(node, scope);
      case 'CAST': {
        const type = node['try_cast'] === true ? undefined : this.#written.type(node);
        const [value] = await operands('child');
        return (
          (type && writtenCast(value!, type, casts)) ??
          this.native(node, scope, new Map([[node['child'] as SyntaxNode, value!]]))
        );
      }
      case 'COLLATE':
        if (/^(C|POSIX|default|ucs_basic)$/.test(String(node['collation']))) return (await operands('child'))[0];
        if (/^(nocase|noaccent|nfc|\.)+$/i.test(String(node['collation']))) return undefined;
        throw unsupported(`the collation ${node['collation']}`);
      case 'COMPARISON': {
        const [left, right] = await operands('left', 'right');
        return truth(compared(COMPARISONS[String(node.type)]!, left!, right!, casts));
      }
      case 'BETWEEN': {
        const [value, lower, upper] = comparable(await operands('input', 'lower', 'upper'), casts, true);
        return truth(`(${value} between ${lower} and ${upper})`);
      }
      case 'CONJUNCTION': {
        const parts = (await this.values(childrenOf(node), scope)).map((each) => this.#condition(each));
        return truth(`(${parts.join(node.type === 'CONJUNCTION_AND' ? ' and ' : ' or ')})`);
      }
      case 'CASE':
        return this.#case(node, scope);
      case 'SUBQUERY':
        return this.#any(node, scope);
      case 'OPERATOR':
        return this.#operator(node, scope);
      case 'FUNCTION':
      case 'WINDOW':
        return this.#call(node, scope);
      default:
        return undefined;
    }
  }

  #constant(node: SyntaxNode): Value | undefined {
    const { kind, text } = literalOf(node)!;
    const given = { sql: '', own: UNKNOWN, literal: text };
    if (kind === 'HEX' || kind === 'BIT') throw unsupported('a bit string');
    if (kind === 'BOOLEAN') return { ...truth(text), literal: text };
    if (kind === 'NUMERIC') return this.casts.cast(given, 'numeric');
    if (kind !== 'INTEGER') return undefined;
    const number = BigInt(text.replaceAll('_', ''));
    if (BigInt.asIntN(64, number) !== number) return this.casts.cast(given, 'numeric');
    // Without a cast, the number can also be the position of a column.
    const isSmall = number >= 0n && number < 2n ** 31n;
    return isSmall
      ? { sql: `${number}`, own: 'INTEGER', literal: `${number}` }
      : this.casts.cast(given, BigInt.asIntN(32, number) === number ? 'int4' : 'int8');
  }

  /** A keyword, or the name of a table in place of its row. */
  async #name(node: SyntaxNode, scope: Scope): Promise<Value | undefined> {
    const keyword = keywordValue(this.#written.text(node).toLowerCase(), this.#request.session);
    const [name, field] = node['column_names'] as readonly string[];
    if (keyword !== undefined || field !== undefined || !this.#tables.has(name!.toLowerCase())) return keyword;
    const sql = identifier(name!);
    const fields = await scope.fieldsOfTable(sql);
    if (fields === undefined) return undefined;
    const values = fields.map(([each, own]) => ({ sql: `${sql}.${identifier(each)}`, own }));
    // The row of a function that returns scalars is that scalar.
    if (this.#tables.get(name!.toLowerCase()) === 'scalars' && values.length === 1)
      return { ...values[0]!, sql: `(${values[0]!.sql})` };
    // The row that an outer join adds is null as a whole.
    const row = `(case when ${values.map((each) => `${each.sql} is not null`).join(' or ')} then ${sql} end)`;
    return { sql: row, own: await scope.typeOf(sql), forms: { fields: values, names: fields.map(([each]) => each) } };
  }

  #condition(value: Value): string {
    return value.own === UNKNOWN ? this.casts.cast(value, 'bool').sql : value.sql;
  }

  /** An expression that returns one of several values, in their common type. Undefined if they have none. */
  #choice(values: readonly Value[], write: (texts: readonly string[]) => string, hasDigits = true): Value | undefined {
    const unify = this.casts.unifier(values);
    if (unify === undefined) return undefined;
    const unified = values.map(unify);
    const value = { sql: write(unified.map(({ sql }) => sql)), own: unified[0]!.own };
    if (typeOf(unified[0]!) === 'jsonb') return { ...value, forms: { json: value.sql } };
    if (!hasDigits || unified.every(({ forms }) => forms?.digits === undefined)) return value;
    return { ...value, forms: { digits: write(unified.map((each) => this.casts.numerics.digits(each))) } };
  }

  async #case(node: SyntaxNode, scope: Scope): Promise<Value> {
    const checks = node['case_checks'] as readonly { readonly when_expr: SyntaxNode; readonly then_expr: SyntaxNode }[];
    const tests = checks.map(({ when_expr }) => when_expr);
    const results = [...checks.map(({ then_expr }) => then_expr), node['else_expr'] as SyntaxNode];
    const [conditions, values] = [await this.values(tests, scope), await this.values(results, scope)];
    const write = (texts: readonly string[]): string =>
      `(case ${conditions.map((each, at) => `when ${this.#condition(each)} then ${texts[at]}`).join(' ')} else ${texts.at(-1)} end)`;
    return this.#choice(values, write) ?? this.#native(node, scope, [...tests, ...results], [...conditions, ...values]);
  }

  /** The parser turns `x = any(array)` into a subquery, which knows neither a null array nor one in quotes. */
  async #any(node: SyntaxNode, scope: Scope): Promise<Value | undefined> {
    const query = (node['subquery'] as SyntaxNode)['node'] as SyntaxNode;
    const [item] = (query['select_list'] ?? []) as readonly SyntaxNode[];
    if (
      node['subquery_type'] !== 'ANY' ||
      item === undefined ||
      functionName(item) !== 'unnest' ||
      this.#written.text(item) !== ''
    )
      return undefined;
    const [value, array] = await this.values([node['child'] as SyntaxNode, childrenOf(item)[0]!], scope);
    return truth(comparedWithAny(COMPARISONS[String(node['comparison_type'])]!, value!, array!, this.casts));
  }

  async #operator(node: SyntaxNode, scope: Scope): Promise<Value> {
    const operands = childrenOf(node);
    const values = await this.values(operands, scope);
    const [first, ...rest] = values as [Value, ...Value[]];
    const isSubscript = (): boolean =>
      first.own.endsWith(']') &&
      rest.every((each) => /^(int\d|unknown)$/.test(typeOf(each)) || each.sql === 'list_value()');
    const index = (value: Value): Value => this.casts.cast(value, 'int8');
    let value: Value | undefined;
    if (node.type === 'OPERATOR_NOT') value = truth(`(not ${this.#condition(first)})`);
    else if (node.type === 'COMPARE_IN') value = truth(among(first, rest, this.casts));
    else if (node.type === 'COMPARE_NOT_IN') value = truth(`(not ${among(first, rest, this.casts)})`);
    else if (/^OPERATOR_IS_(NOT_)?NULL$/.test(String(node.type))) {
      const test = node.type === 'OPERATOR_IS_NULL' ? 'is null' : 'is not null';
      value = truth(
        `(${(first.forms?.fields ?? [first]).map((each) => `${each.forms?.digits ?? each.sql} ${test}`).join(' and ')})`,
      );
    } else if (node.type === 'OPERATOR_COALESCE')
      value = this.#choice(values, (texts) => `coalesce(${texts.join(', ')})`);
    else if (node.type === 'ARRAY_CONSTRUCTOR') {
      const type = commonType(values.map(typeOf));
      if (type !== undefined && !type.startsWith('other')) value = this.casts.array(values, type);
    } else if (node.type === 'ARRAY_EXTRACT' && isSubscript())
      value = {
        sql: filled('list_extract($1, greatest($2, 0))', first, index(rest[0]!)),
        own: first.own.replace(/\[\d*\]$/, ''),
      };
    else if (node.type === 'ARRAY_SLICE' && rest.length === 2 && isSubscript()) {
      const [from, to] = rest.map((each, at) => (each.sql === 'list_value()' ? ['1', '2147483647'][at]! : index(each)));
      value = {
        sql: filled(strict('list_slice($1, greatest($2, 1), greatest($3, 0))'), first, from!, to!),
        own: first.own,
      };
    }
    value ??= await this.#native(node, scope, operands, values);
    return node.type === 'GROUPING_FUNCTION' ? { sql: `${value.sql}::INTEGER`, own: 'INTEGER' } : value;
  }

  async #call(node: SyntaxNode, scope: Scope): Promise<Value | undefined> {
    const name = this.#written.function(node);
    const names = ((node['arguments'] ?? []) as readonly { readonly name: string }[]).map((each) => each.name);
    const named = names.some((each) => each !== '');
    // `a.f()` is DuckDB's way to write `f(a)`.
    if (TAKES_LAMBDA.test(name) || !['', 'pg_catalog', 'main'].includes(String(node['schema']))) return undefined;
    const operands = childrenOf(node);
    if (QUANTIFIERS.includes(functionName(operands[1] ?? {}))) return this.#quantified(name, operands, scope);
    const given = await this.values(operands, scope);
    if (name === 'make_interval') return madeInterval(given, names, this.casts);
    const special = named ? undefined : await this.#special(name, node, given, scope);
    const choice = special === undefined && !named ? rowFor(name, given) : undefined;
    if (choice === undefined) {
      const own = /^\w/.test(name) ? node : { ...node, function_name: name, qualified_name: { path: [name] } };
      return special ?? this.#native(own, scope, operands, given);
    }
    const isOrdered = isFilled((node['order_bys'] as SyntaxNode | undefined)?.['orders']);
    const hasClauses = node.class === 'WINDOW' || node['distinct'] === true || node['filter'] != null || isOrdered;
    const mark = this.printer.mark;
    const bare = { ...node, function_name: mark, schema: '', qualified_name: { path: [mark] }, arguments: [] };
    const marked = {
      ...(hasClauses ? await this.withValues(bare, scope) : bare),
      arguments: [{ name: '', expression: this.printer.node(mark) }],
    };
    const [before, between, after] = (hasClauses ? await this.printer.expression(marked) : `${mark}(${mark})`).split(
      mark,
    );
    // PostgreSQL finds the distinct values by sorting them.
    const sorts = name.endsWith('_agg') && node['distinct'] === true && !isOrdered;
    const invoke = (own: string, ...texts: readonly string[]): string =>
      `${before}${own}${between}${texts.join(', ')}${sorts ? ` order by ${texts[0]}` : ''}${after}`;
    return applied(choice, { name, given, casts: this.casts, invoke });
  }

  /** `text LIKE ANY (patterns)`, and the like. */
  async #quantified(name: string, [operand, quantifier]: readonly SyntaxNode[], scope: Scope): Promise<Value> {
    const [text, patterns] = await this.values([operand!, childrenOf(quantifier!)[0]!], scope);
    const isAll = functionName(quantifier!) === QUANTIFIERS[1];
    const given = ['pair.a', 'chronik_item'].map((sql) => ({ sql, own: 'VARCHAR' }));
    const test = applied(rowFor(name, given)!, { name, given, casts: this.casts, invoke: String }).sql;
    const any = anyItem(
      this.casts.cast(text!, 'text').sql,
      this.casts.cast(patterns!, 'text[]').sql,
      isAll ? `not ${test}` : test,
    );
    return truth(isAll ? `(not ${any})` : any);
  }

  /** The calls that are syntax in PostgreSQL. */
  async #special(name: string, node: SyntaxNode, values: readonly Value[], scope: Scope): Promise<Value | undefined> {
    const { casts } = this;
    const [first, second] = values;
    switch (name) {
      case 'row':
        return { ...(await this.#native(node, scope, childrenOf(node), values)), forms: { fields: values } };
      case 'greatest':
      case 'least':
        if (values.some((each) => typeOf(each).startsWith('json'))) throw unsupported('the order of JSON values');
        return this.#choice(values, (texts) => `${name}(${texts.join(', ')})`, false);
      case 'nullif':
        return values.length === 2 && first!.own !== '' ? nullIfEqual(first!, second!, casts) : undefined;
      case 'percentile_cont': {
        const { expression } = (
          (node['order_bys'] as SyntaxNode)['orders'] as readonly { expression: SyntaxNode }[]
        )[0]!;
        const sorted = await this.value(expression, scope);
        const isInterval = typeOf(sorted) === 'interval';
        const number = isInterval
          ? { sql: `epoch_us(${sorted.sql})::DOUBLE`, own: 'DOUBLE' }
          : casts.cast(sorted, 'float8');
        const part = first!.own === UNKNOWN ? casts.cast(first!, 'float8') : first!;
        const result = await this.#native(node, scope, [...childrenOf(node), expression], [part, number]);
        // The difference of two timestamps has whole days, as the usual operands have.
        const span = `(make_timestamp((${result.sql})::BIGINT) - make_timestamp(0::BIGINT))`;
        return isInterval ? { sql: span, own: 'INTERVAL' } : result;
      }
      case 'pg_typeof':
        return first && typeTitle(first);
      default:
        return values.length === 0 ? keywordValue(name, this.#request.session) : undefined;
    }
  }

  #native(node: SyntaxNode, scope: Scope, operands: readonly SyntaxNode[], values: readonly Value[]): Promise<Value> {
    return this.native(node, scope, new Map(operands.map((operand, at) => [operand, values[at]!])));
  }
}
