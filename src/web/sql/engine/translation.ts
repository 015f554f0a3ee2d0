import type { EngineQuery } from '../messages.ts';
import { PostgresDialect } from '../postgres/dialect/postgres-dialect.ts';
import { ElapsedTimes, hasDifference } from '../translation/elapsed-time.ts';
import { Scope } from '../translation/scope.ts';
import type { DuckThread } from './duck-thread.ts';
import type { SyntaxNode } from './nodes.ts';

export interface Translated {
  readonly sql: string;
  /** PostgreSQL's types for the parameters that the client has left open, by their indexes. */
  readonly parameterTypes?: ReadonlyMap<number, string>;
}

export interface TranslationInput {
  readonly query: EngineQuery;
  readonly statement: SyntaxNode;
  readonly numericScale: number;
  /** Creates the views of the topics, so that the engine knows their columns. */
  readonly declare: () => Promise<void>;
}

/** The query as DuckDB must run it; undefined if that is how it is written. Throws SqlError and DuckError. */
export async function translate(duck: DuckThread, input: TranslationInput): Promise<Translated | undefined> {
  const { query, statement } = input;
  let declared: Promise<void> | undefined;
  const scope = new Scope(async (probe) => {
    declared ??= input.declare();
    await declared;
    return (await duck.ask(`describe ${probe}`)).map(([name, type]) => [name!, type!]);
  });
  if (query.postgres !== undefined) {
    const dialect = new PostgresDialect(duck, query.sql, query.postgres, input.numericScale);
    const sql = await dialect.printer.statement((await dialect.query(statement, scope, 'result')).finish());
    return { sql, parameterTypes: dialect.casts.parameterTypes };
  }
  if (query.timeZone === undefined || !hasDifference(statement)) return undefined;
  const dialect = new ElapsedTimes(duck);
  const { finish } = await dialect.query(statement, scope, 'result');
  return dialect.hasChanged ? { sql: await dialect.printer.statement(finish()) } : undefined;
}
