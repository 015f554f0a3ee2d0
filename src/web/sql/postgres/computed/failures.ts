import { type SqlError, stateError } from '../../sql-error.ts';

/** For what PostgreSQL can do, and Chronik cannot. */
export function unsupported(what: string, hint?: string): SqlError {
  return stateError('0A000', `${what} is not supported`, hint);
}

export function invalidInput(type: string, text: string, example?: string): SqlError {
  const hint = example === undefined ? undefined : `write it as in '${example}'`;
  return stateError('22P02', `invalid or unsupported input syntax for type ${type}: "${text}"`, hint);
}
