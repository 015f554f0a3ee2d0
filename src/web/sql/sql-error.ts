import type { SqlFailure } from './messages.ts';

/** A query failure, with details for the query's author. */
export class SqlError extends Error {
  override readonly name = 'SqlError';
  readonly failure: SqlFailure;

  constructor(failure: SqlFailure) {
    super(failure.message);
    this.failure = failure;
  }

  get statusCode(): number {
    return this.failure.status;
  }
}

export function queryError(message: string, more: Partial<SqlFailure> = {}): SqlError {
  return new SqlError({ status: 400, type: 'QueryError', message, ...more });
}

/** An error for PostgreSQL's clients, with its SQLSTATE. */
export function stateError(sqlState: string, message: string, hint?: string): SqlError {
  return queryError(message, { sqlState, hint });
}

/** Begins the engine's message for a failure in one of our functions, which follows as JSON. */
export const OWN_FAILURE = 'chronik-failure ';
