import { type Clock, TokenBucket } from '../../base/index.ts';
import type { ConnectionLimits } from './limits.ts';

/** Counts how fast connections arrive (KIP-612): at the node and at each listener. */
export class ConnectionRates {
  readonly #limits: ConnectionLimits;
  readonly #clock: Clock;
  readonly #listeners = new Map<string, TokenBucket>();

  constructor(limits: ConnectionLimits, clock: Clock) {
    this.#limits = limits;
    this.#clock = clock;
  }

  /** Counts a connection of the listener. Returns for how long it has to wait until it is served, in milliseconds. */
  delayMs(listener: string): number {
    const { connectionRateMax, listeners } = this.#limits;
    const ofListener = listeners.get(listener)?.connectionRateMax;
    return Math.max(this.#use('', connectionRateMax), ofListener === undefined ? 0 : this.#use(listener, ofListener));
  }

  #use(name: string, rate: number): number {
    if (rate === Number.POSITIVE_INFINITY) return 0;
    const nowMs = this.#clock.monotonicMs();
    let counter = this.#listeners.get(name);
    if (counter === undefined) {
      counter = new TokenBucket(rate, nowMs);
      this.#listeners.set(name, counter);
    }
    counter.rate = rate;
    return counter.use(1, nowMs);
  }
}
