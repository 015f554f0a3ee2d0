import { LATENCY_BOUNDS_SECONDS } from '../../base/index.ts';
import type { RequestMetrics } from '../../broker/index.ts';
import { ApiKey } from '../../protocol/index.ts';

/** Sums over all APIs of a broker since its start. */
export class RequestTotals {
  requests = 0;
  errors = 0;
  bytesIn = 0;
  bytesOut = 0;
  readonly #metrics: Pick<RequestMetrics, 'apis'>;
  /** Latency histograms of Produce requests, at the latest and the previous call of `produceQuantileMs`. */
  #durations = new Float64Array(LATENCY_BOUNDS_SECONDS.length + 2);
  #before = new Float64Array(LATENCY_BOUNDS_SECONDS.length + 2);

  constructor(metrics: Pick<RequestMetrics, 'apis'>) {
    this.#metrics = metrics;
  }

  update(): void {
    this.requests = this.errors = this.bytesIn = this.bytesOut = 0;
    for (const api of this.#metrics.apis.values()) {
      this.requests += api.requests;
      this.errors += api.errors;
      this.bytesIn += api.bytesIn;
      this.bytesOut += api.bytesOut;
    }
  }

  /** Returns a latency quantile of the Produce requests since the last call; NaN if there were none. */
  produceQuantileMs(quantile: number): number {
    [this.#before, this.#durations] = [this.#durations, this.#before.fill(0)];
    this.#metrics.apis.get(ApiKey.Produce)?.latencySeconds.addTo(this.#durations);
    let total = 0;
    for (let at = 0; at <= LATENCY_BOUNDS_SECONDS.length; at++) total += this.#countAt(at);
    if (total === 0) return Number.NaN;
    let rest = total * quantile;
    for (const [at, bound] of LATENCY_BOUNDS_SECONDS.entries()) {
      const count = this.#countAt(at);
      const from = LATENCY_BOUNDS_SECONDS[at - 1] ?? 0;
      // Requests are taken to be spread evenly between two bounds, as Prometheus does.
      if (rest <= count) return (from + ((bound - from) * rest) / count) * 1_000;
      rest -= count;
    }
    return LATENCY_BOUNDS_SECONDS.at(-1)! * 1_000;
  }

  #countAt(at: number): number {
    return this.#durations[at]! - this.#before[at]!;
  }
}
