import type { EngineParts } from '../engine/parts.ts';
import { QueryRun } from '../engine/query-run.ts';
import type { RowOutbox } from '../engine/row-outbox.ts';
import { type Lengthened, positionBefore } from '../engine/short-names.ts';
import type { EngineQuery, PostgresRequest, SqlEnd } from '../messages.ts';
import { SqlError } from '../sql-error.ts';
import { Catalogue } from './catalogue.ts';
import { inEngineDialect, refuseSimilarTo } from './dialect.ts';
import { bind, isListAt, isUntyped } from './parameters.ts';
import { isAboutCatalogue } from './routing.ts';
import { type Token, tokensOf } from './tokens.ts';
import { postgresType, typeFor } from './types.ts';

type Query = EngineQuery & { readonly postgres: PostgresRequest };

/** Answers the queries of PostgreSQL's clients in an engine process. */
export class PostgresQueries {
  readonly #parts: EngineParts;
  readonly #catalogue: Catalogue;

  constructor(parts: EngineParts) {
    this.#parts = parts;
    this.#catalogue = new Catalogue(parts);
  }

  /** Sends the columns and rows of a query, or the parameters and columns of its description. Throws as QueryRun. */
  async run(given: Query, outbox: RowOutbox, signal: AbortSignal): Promise<SqlEnd> {
    const tokens = [...tokensOf(given.sql)];
    const { sql, insertions } = inEngineDialect(given.sql, tokens);
    if (await isAboutCatalogue(sql, tokens, this.#parts))
      return this.#catalogue.run(given.sql, tokens, given.postgres, outbox, signal);
    refuseSimilarTo(tokens);
    const own = insertions.length === 0 ? tokens : [...tokensOf(sql)];
    return this.#inEngine({ ...given, sql }, own, outbox, signal).catch(failBefore(insertions));
  }

  async #inEngine(query: Query, tokens: readonly Token[], outbox: RowOutbox, signal: AbortSignal): Promise<SqlEnd> {
    const types = await this.#parameterTypes(query, tokens, signal);
    if (!query.postgres.isDescription) return this.#bound(query, tokens, types, signal, (run) => run.stream(outbox));
    const columns = await this.#bound(query, tokens, types, signal, (run) => run.describe('columns'));
    this.#parts.send({ kind: 'parameters', types });
    this.#parts.send({ kind: 'columns', columns });
    return { rowCount: 0, isTruncated: false };
  }

  /**
   * Chooses the types that the client has left open. To run a query, only lists and operands of arithmetic need one:
   * the engine treats other values as it does a literal in quotes.
   */
  async #parameterTypes(query: Query, tokens: readonly Token[], signal: AbortSignal): Promise<readonly number[]> {
    const { values, isDescription } = query.postgres;
    const types = [...query.postgres.types];
    const lists = new Set<number>();
    const operands = new Set<number>();
    let { sql } = query;
    for (const [at, { kind, text }] of tokens.entries()) {
      if (kind !== 'parameter' || !isUntyped(types[Number(text) - 1]!)) continue;
      if (isOperandAt(tokens, at)) operands.add(Number(text) - 1);
      if (!isListAt(tokens, at)) continue;
      lists.add(Number(text) - 1);
      // The engine infers no type for `x = any($1)`, but that of the items for `x = ($1)`.
      const { start, end } = tokens[at - 2]!;
      sql = sql.slice(0, start) + ' '.repeat(end - start) + sql.slice(end);
    }
    for (const index of operands) types[index] = numberType(values[index]) ?? types[index]!;
    const mayHaveList = lists.size > 0 || values.some((value) => value?.[0] === '{'.charCodeAt(0));
    if (!types.some(isUntyped) || !(isDescription || mayHaveList)) return types;
    const found = await this.#bound({ ...query, sql }, tokens, types, signal, (run) => run.describe('parameters'));
    const names = new Map(found.map(({ name, type }) => [Number(name.slice(1)) - 1, type]));
    return types.map((oid, index) => {
      if (!isUntyped(oid)) return oid;
      // The engine infers no type for the arguments of operators and functions that have several forms.
      const { scalar, isArray } = typeFor(names.get(index) ?? (operands.has(index) ? 'DECIMAL' : 'VARCHAR'));
      const type = postgresType(scalar, isArray || lists.has(index));
      return isDescription || type.isArray ? type.oid : oid;
    });
  }

  async #bound<Result>(
    query: Query,
    tokens: readonly Token[],
    types: readonly number[],
    signal: AbortSignal,
    use: (run: QueryRun) => Promise<Result>,
  ): Promise<Result> {
    const { sql, parameters, insertions } = bind(query.sql, tokens, { ...query.postgres, types });
    return use(new QueryRun(this.#parts, { ...query, sql, parameters }, signal)).catch(failBefore(insertions));
  }
}

/** Throws an error again, with its position in the text before these insertions. */
function failBefore(insertions: readonly Omit<Lengthened, 'sql'>[]): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof SqlError)) throw error;
    throw new SqlError({ ...error.failure, position: positionBefore(insertions, error.failure.position) });
  };
}

/** Whether the parameter at this index stands beside a sign of arithmetic, and has no cast. */
function isOperandAt(tokens: readonly Token[], index: number): boolean {
  const [before, after, next] = [-1, 1, 2].map((distance) => {
    const token = tokens[index + distance];
    return token?.kind === 'sign' ? token.text : ' ';
  });
  return !['::', '->'].includes(after! + next!) && /[-+*/%]/.test(before! + after!);
}

/** The OID that a literal of this text has; undefined if it is no number. */
function numberType(value: Uint8Array | null | undefined): number | undefined {
  const text = Buffer.from(value ?? []).toString();
  if (/^[+-]?\d{1,18}$/.test(text)) return postgresType(Math.abs(Number(text)) < 2 ** 31 ? 'int4' : 'int8').oid;
  const number = /^[+-]?\d+(?:\.\d+)?(e[+-]?\d+)?$/i.exec(text);
  return number === null ? undefined : postgresType(number[1] === undefined ? 'numeric' : 'float8').oid;
}
