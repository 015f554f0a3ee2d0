import { systemErrorCode } from '../../base/index.ts';

/**
 * Exit codes of the server process. Supervisors restart a process that exits with an error unless they are configured
 * otherwise, so errors that a restart cannot fix have a code of their own. It is 1 because invalid configuration has
 * always exited with 1. docs/runbook.md lists the codes.
 */
export const ExitCode = {
  /** Stopped by a signal. */
  Stopped: 0,
  /** An operator has to fix something first: the configuration, the data folder or the members of the cluster. */
  NeedsOperator: 1,
  /** A restart may succeed. EX_TEMPFAIL of sysexits.h. */
  StartAgain: 75,
} as const;

/** Transient system errors, such as an address in use, a name that does not resolve, or a full disk. */
const PASSING_CODES = new Set([
  'EADDRINUSE',
  'EADDRNOTAVAIL',
  'EAGAIN',
  'EAI_AGAIN',
  'EBUSY',
  'EDQUOT',
  'EIO',
  'EMFILE',
  'ENFILE',
  'ENOMEM',
  'ENOSPC',
  'ENOTFOUND',
  'ESYNC',
  'ETIMEDOUT',
]);

/** The exit code of a start that failed. */
export function exitCodeOfStart(error: Error): number {
  if (chain(error).some(({ needsOperator }) => needsOperator === false)) return ExitCode.StartAgain;
  // The innermost cause has the error code of the operating system.
  const code =
    chain(error)
      .map(systemErrorCode)
      .findLast((each) => each !== undefined) ?? '';
  return PASSING_CODES.has(code) ? ExitCode.StartAgain : ExitCode.NeedsOperator;
}

/** The exit code for an error that ends a running server. */
export function exitCodeOfFailure(error: Error): number {
  return chain(error).some(({ needsOperator }) => needsOperator === true)
    ? ExitCode.NeedsOperator
    : ExitCode.StartAgain;
}

interface Cause {
  /** Set by errors that would occur again after a restart. */
  readonly needsOperator?: boolean;
}

const CAUSES_MAX = 10;

function chain(error: Error): readonly Cause[] {
  const causes: Cause[] = [];
  for (let each: unknown = error; each instanceof Error && causes.length < CAUSES_MAX; each = each.cause) {
    causes.push(each as Cause);
  }
  return causes;
}
