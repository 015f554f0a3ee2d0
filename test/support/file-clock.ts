import { type Clock, systemClock, type Timer } from '../../src/base/index.ts';

const pending = new Set<Timer>();

/**
 * The system's clock, with timers that end with the test file. The timers of a log that a test leaves open would keep
 * its buffers in the shared process, until V8 does nothing but collect garbage.
 */
export const fileClock: Clock = {
  ...systemClock,
  setTimer(delayMs, callback) {
    const timer = systemClock.setTimer(delayMs, () => {
      pending.delete(timer);
      callback();
    });
    pending.add(timer);
    return {
      cancel() {
        pending.delete(timer);
        timer.cancel();
      },
    };
  },
};

export function cancelFileTimers(): void {
  for (const timer of pending) timer.cancel();
  pending.clear();
}
