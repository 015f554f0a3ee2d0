import { setTimeout as sleep } from 'node:timers/promises';

/**
 * How long a test waits for an event before it fails with the name of what is missing. It says nothing about speed: a
 * busy machine may be a hundred times slower than an idle one. Below the time limit of a test (tools/run-tests.ts),
 * which would end it without that name.
 */
export const PATIENCE_MS = 120_000;
const POLL_MS = 20;

/** Rejects with `what` if the promise does not settle in time. */
export async function within<T>(promise: Promise<T>, what: string): Promise<T> {
  const abort = new AbortController();
  const tooLate = sleep(PATIENCE_MS, undefined, { signal: abort.signal }).then(() => {
    throw new Error(`too late: ${what}`);
  });
  tooLate.catch(() => {});
  try {
    return await Promise.race([promise, tooLate]);
  } finally {
    abort.abort();
  }
}

/** Repeats `attempt` until it returns something other than undefined or false. Rejects with `what` if that takes too long. */
export async function eventually<T>(
  attempt: () => T | Promise<T>,
  what: string,
): Promise<Exclude<T, undefined | false>> {
  const deadlineMs = performance.now() + PATIENCE_MS;
  for (;;) {
    const result = await attempt();
    if (result !== undefined && result !== false) return result as Exclude<T, undefined | false>;
    if (performance.now() > deadlineMs) throw new Error(`too late: ${what}`);
    await sleep(POLL_MS);
  }
}
