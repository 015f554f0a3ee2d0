import type { Clock } from './clock.ts';

export function sleep(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => void clock.setTimer(delayMs, resolve));
}

/**
 * Settles like `work`, or after `timeoutMs` with what `onTimeout` returns or throws. The work then goes on, and its
 * result or failure is ignored.
 */
export function withTimeout<Result, Late>(
  clock: Clock,
  timeoutMs: number,
  work: Promise<Result>,
  onTimeout: () => Late,
): Promise<Result | Late> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(timeoutMs, () => {
      try {
        resolve(onTimeout());
      } catch (error) {
        reject(error);
      }
    });
    const cancel = (): void => timer.cancel();
    work.then(cancel, cancel);
    work.then(resolve, reject);
  });
}

/** Whether `work` succeeds within `timeoutMs`. It goes on after that. */
export function succeedsWithin(clock: Clock, timeoutMs: number, work: Promise<unknown>): Promise<boolean> {
  const succeeded = work.then(
    () => true,
    () => false,
  );
  return withTimeout(clock, timeoutMs, succeeded, () => false);
}

/** Adds a listener and returns a function that removes it. */
type EventSource = (listener: () => void) => () => void;

export function abortOf(signal: AbortSignal): EventSource {
  return (listener) => {
    signal.addEventListener('abort', listener);
    return () => signal.removeEventListener('abort', listener);
  };
}

/** Resolves with true at the first event after which `condition` holds, or with false after `timeoutMs`. */
export function holdsWithin(
  clock: Clock,
  timeoutMs: number,
  condition: () => boolean,
  ...sources: readonly EventSource[]
): Promise<boolean> {
  return new Promise((resolve) => {
    const done = (holds: boolean): void => {
      for (const stop of stops) stop();
      timer.cancel();
      resolve(holds);
    };
    const check = (): void => {
      if (condition()) done(true);
    };
    const stops = sources.map((listen) => listen(check));
    const timer = clock.setTimer(timeoutMs, () => done(false));
  });
}

/** Resolves at the next event of any source, or after `timeoutMs`. */
export async function nextEvent(clock: Clock, timeoutMs: number, ...sources: readonly EventSource[]): Promise<void> {
  await holdsWithin(clock, timeoutMs, () => true, ...sources);
}
