import type { EngineParts } from '../engine/parts.ts';
import { QueryRun } from '../engine/query-run.ts';
import type { RowOutbox } from '../engine/row-outbox.ts';
import { positionBefore } from '../engine/short-names.ts';
import type { EngineQuery, PostgresRequest, SqlEnd } from '../messages.ts';
import { SqlError } from '../sql-error.ts';
import { Catalogue } from './catalogue.ts';
import { refuseSyntax, respelled } from './dialect/spelling.ts';
import { isUntyped } from './parameters.ts';
import { isAboutCatalogue } from './routing.ts';
import { tokensOf } from './tokens.ts';
import { postgresType, type ScalarName } from './types.ts';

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
    const { sql, insertions } = respelled(given.sql, tokens);
    if (await isAboutCatalogue(sql, tokens, this.#parts))
      return this.#catalogue.run(given.sql, tokens, given.postgres, outbox, signal);
    refuseSyntax(given.sql, tokens);
    const run = new QueryRun(this.#parts, { ...given, sql }, signal);
    try {
      return await (given.postgres.isDescription ? this.#describe(run, given.postgres) : run.stream(outbox));
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      throw new SqlError({ ...error.failure, position: positionBefore(insertions, error.failure.position) });
    }
  }

  async #describe(run: QueryRun, request: PostgresRequest): Promise<SqlEnd> {
    const { columns, parameterTypes } = await run.describe();
    const types = request.types.map((oid, index) => {
      const [scalar, list] = (parameterTypes?.get(index) ?? 'text').split('[');
      return isUntyped(oid) ? postgresType(scalar as ScalarName, list !== undefined).oid : oid;
    });
    this.#parts.send({ kind: 'parameters', types });
    this.#parts.send({ kind: 'columns', columns });
    return { rowCount: 0, isTruncated: false };
  }
}
