import { type Clock, systemClock, type Timer } from '../../base/index.ts';

interface Alarm {
  readonly dueMs: number;
  readonly callback: () => void;
  timer: Timer;
}

/**
 * The time that a test has skipped. Raft, sessions and the timestamps of records keep the real time, so only the parts
 * that expire something get to see this.
 */
export class TestClock implements Clock {
  readonly #alarms = new Set<Alarm>();
  /** The jumps since the last reset, with the real times at which they were made. */
  #jumps: { readonly atMs: number; readonly ms: number }[] = [];
  /** Of all tests, because a monotonic clock never goes back. */
  #totalMs = 0;

  /** Since the last reset. */
  get skippedMs(): number {
    return this.#jumps.reduce((sum, { ms }) => sum + ms, 0);
  }

  /** Real, because it is compared with timestamps that clients have set. */
  wallMs(): number {
    return systemClock.wallMs();
  }

  monotonicMs(): number {
    return systemClock.monotonicMs() + this.#totalMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const dueMs = this.monotonicMs() + delayMs;
    const alarm: Alarm = { dueMs, callback, timer: systemClock.setTimer(delayMs, () => this.#ring(alarm)) };
    this.#alarms.add(alarm);
    return { cancel: () => this.#remove(alarm) };
  }

  /** Stops at each timer, so that a delay that begins with the end of a lock passes too. */
  advance(ms: number): void {
    this.#jumps.push({ atMs: this.wallMs(), ms });
    const endMs = this.#totalMs + ms;
    for (;;) {
      const [next] = [...this.#alarms].sort((a, b) => a.dueMs - b.dueMs);
      const neededMs = next === undefined ? endMs : Math.ceil(next.dueMs - systemClock.monotonicMs());
      if (next === undefined || neededMs > endMs) break;
      this.#totalMs = Math.max(this.#totalMs, neededMs);
      this.#ring(next);
    }
    this.#totalMs = endMs;
    for (const alarm of this.#alarms) {
      alarm.timer.cancel();
      alarm.timer = systemClock.setTimer(alarm.dueMs - this.monotonicMs(), () => this.#ring(alarm));
    }
  }

  /** Real timestamps below the result are older than `ageMs`. A jump ages only what existed when it was made. */
  timestampOfAge(ageMs: number): number {
    let timestamp = this.wallMs() - ageMs;
    for (const { atMs, ms } of this.#jumps.toReversed()) {
      if (timestamp > atMs) break;
      timestamp = Math.min(timestamp + ms, atMs + 1);
    }
    return timestamp;
  }

  nextTest(): void {
    this.#jumps = [];
  }

  #ring(alarm: Alarm): void {
    this.#remove(alarm);
    alarm.callback();
  }

  #remove(alarm: Alarm): void {
    alarm.timer.cancel();
    this.#alarms.delete(alarm);
  }
}
