import { AssertionError } from '../base/index.ts';

/** Formats an error from the source or the controller for a link's status. Rethrows assertion errors. */
export function reasonOf(error: unknown): string {
  if (error instanceof AssertionError) throw error;
  if (error instanceof AggregateError && error.errors.length > 0)
    return [...new Set(error.errors.map(reasonOf))].join('; ');
  return error instanceof Error ? error.message : String(error);
}
