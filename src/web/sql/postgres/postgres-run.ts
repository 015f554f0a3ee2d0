import type { EngineParts } from '../engine/parts.ts';
import { QueryRun } from '../engine/query-run.ts';
import type { RowOutbox } from '../engine/row-outbox.ts';
import { positionBefore } from '../engine/short-names.ts';
import type { EngineQuery, PostgresRequest, SqlEnd } from '../messages.ts';
import { SqlError } from '../sql-error.ts';
import { Catalogue } from './catalogue.ts';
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
  async run(query: Query, outbox: RowOutbox, signal: AbortSignal): Promise<SqlEnd> {
    const { isDescription } = query.postgres;
    const tokens = [...tokensOf(query.sql)];
    if (await isAboutCatalogue(query.sql, tokens, this.#parts))
      return this.#catalogue.run(query.sql, tokens, query.postgres, outbox, signal);
    const types = await this.#parameterTypes(query, tokens, signal);
    if (!isDescription) return this.#bound(query, tokens, types, signal, (run) => run.stream(outbox));
    const columns = await this.#bound(query, tokens, types, signal, (run) => run.describe('columns'));
    this.#parts.send({ kind: 'parameters', types });
    this.#parts.send({ kind: 'columns', columns });
    return { rowCount: 0, isTruncated: false };
  }

  /**
   * Chooses the types that the client has left open. To run a query, only lists need one: the engine treats other
   * values as it does a literal in quotes.
   */
  async #parameterTypes(query: Query, tokens: readonly Token[], signal: AbortSignal): Promise<readonly number[]> {
    const { types, isDescription } = query.postgres;
    const lists = new Set<number>();
    const operands = new Set<number>();
    let { sql } = query;
    for (const [at, { kind, text }] of tokens.entries()) {
      if (kind !== 'parameter' || !isUntyped(types[Number(text) - 1]!)) continue;
      if ([tokens[at - 1], tokens[at + 1]].some(isArithmetic)) operands.add(Number(text) - 1);
      if (!isListAt(tokens, at)) continue;
      lists.add(Number(text) - 1);
      // The engine infers no type for `x = any($1)`, but that of the items for `x = ($1)`.
      const { start, end } = tokens[at - 2]!;
      sql = sql.slice(0, start) + ' '.repeat(end - start) + sql.slice(end);
    }
    const mayHaveList = lists.size > 0 || query.postgres.values.some((value) => value?.[0] === '{'.charCodeAt(0));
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
    try {
      return await use(new QueryRun(this.#parts, { ...query, sql, parameters }, signal));
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      throw new SqlError({ ...error.failure, position: positionBefore(insertions, error.failure.position) });
    }
  }
}

function isArithmetic(token: Token | undefined): boolean {
  return token?.kind === 'sign' && '+-*/%'.includes(token.text);
}
