import { missingDuckDb } from '../duckdb/index.ts';
import { SqlError } from './sql-error.ts';

/** Throws SqlError if a module at `from` cannot load the engine. */
export function assertInstalled(from = import.meta.url): void {
  const missing = missingDuckDb(from);
  if (missing !== undefined)
    throw new SqlError({ status: 503, type: 'ServiceUnavailable', message: `SQL needs ${missing}` });
}
