/** Prints the closing line of a program. The exit code becomes 1 if a check has failed, or none has run. */
export function printTotals(passed: number, failed: number): void {
  console.log(`${passed} passed, ${failed} failed`);
  if (failed > 0 || passed === 0) process.exitCode = 1;
}

/** On SIGINT and SIGTERM, cleans up and ends the process with 1. */
export function onInterrupt(cleanUp: () => Promise<unknown>): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(signal, () => void cleanUp().then(() => process.exit(1)));
}

export interface SingleCheck {
  /** Throws if the check fails. */
  readonly run: () => Promise<void>;
  /** Ends the processes that `run` has started. */
  readonly end: () => Promise<void>;
  /** The end of the servers' logs, printed after a failure. */
  readonly logs: () => string | undefined;
  /** The folder of data and logs. It stays after a failure, and with `keep`. */
  readonly directory: { readonly path: string; remove(): void };
  readonly keep?: boolean;
  readonly seed?: number;
}

/** Runs a program that is one check, cleans up however it ends, and prints the verdict. */
export async function runSingleCheck({ run, end, logs, directory, keep, seed }: SingleCheck): Promise<void> {
  let isInterrupted = false;
  let ending: Promise<void> | undefined;
  const endOnce = (): Promise<void> => (ending ??= end());
  onInterrupt(async () => {
    isInterrupted = true;
    await endOnce();
    directory.remove();
  });
  let hasFailed = false;
  try {
    await run();
  } catch (error) {
    hasFailed = true;
    console.error(`FAILED${seed === undefined ? '' : ` with seed ${seed}`}: ${(error as Error).message}`);
    console.error(logs() ?? '');
  }
  await endOnce();
  if ((hasFailed || keep) && !isInterrupted) console.log(`data and logs are kept in ${directory.path}`);
  else directory.remove();
  printTotals(hasFailed ? 0 : 1, hasFailed ? 1 : 0);
}
