import type { Clock, Timer } from './clock.ts';

const LOOK_EVERY_MS = 60_000;

/** A timer for an interval that is a live setting. If that is lowered meanwhile, it applies within a minute. */
export function setIntervalTimer(clock: Clock, intervalMs: () => number, callback: () => void): Timer {
  const sinceMs = clock.monotonicMs();
  let timer: Timer;
  const wait = (leftMs: number): void => {
    const look = (): void => wait(Math.max(0, sinceMs + intervalMs() - clock.monotonicMs()));
    timer = leftMs > LOOK_EVERY_MS ? clock.setTimer(LOOK_EVERY_MS, look) : clock.setTimer(leftMs, callback);
  };
  wait(intervalMs());
  return { cancel: () => timer.cancel() };
}
