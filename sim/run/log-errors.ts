import { AssertionError, type LogFields } from '../../src/base/index.ts';
import { DiskError } from '../../src/log/index.ts';
import { check } from './violation.ts';

/** Fails the run if no fault can have caused an error of the log. The log reports these like errors of the disk. */
export function checkCause(nodeId: number, error: Error): void {
  const cause = error.cause ?? error;
  if (cause instanceof AssertionError) throw cause;
  const isMissing = cause instanceof DiskError && cause.code === 'ENOENT';
  check(!isMissing, 'recovery keeps what was synced', () => `node ${nodeId} misses a file: ${error.message}`);
}

/** Whether a log line reports a broken invariant or an unexpected error, which fails a run even if the server caught it. */
export function reportsDefect({ event, err }: LogFields): boolean {
  return err instanceof AssertionError || event === 'internal error';
}
